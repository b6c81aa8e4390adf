"""Cases of a test: functions that get the cluster, one after the other, each from where the last one left it."""
import contextlib
import signal
import sys
import time
import traceback

from watch import TimeUp


def check(condition, text):
    if not condition:
        raise AssertionError(text)


def run_cases(subject, functions, chosen, explain=lambda since, problem: None):
    """Runs all cases, or those that were chosen: how many passed, and how many failed."""
    passed = failed = 0
    for function in functions:
        if chosen and function.__name__ not in chosen:
            continue
        began = time.monotonic()
        try:
            function(subject)
            passed += 1
            print(f'ok     {function.__name__} ({time.monotonic() - began:.1f} s)', flush=True)
        except (AssertionError, RuntimeError) as problem:
            failed += 1
            traceback.print_exc(file=sys.stdout)
            print(f'FAILED {function.__name__}: {problem}', flush=True)
            explain(began, problem)
    return passed, failed


def run_all(cluster, functions, chosen, passed=0, failed=0, check_safety=None):
    """Boots the cluster, runs its cases, and says how many passed, with those before. An exit code.

    If the only failure is a time-out, and `check_safety` has no objection, tests/check/stalls.py is told so.
    """
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    time_outs = []

    def explain(since, problem):
        cluster.print_journals(since)
        if check_safety and isinstance(problem, TimeUp):
            with contextlib.suppress(AssertionError):  # the case has failed already, and stays so
                check_safety()
                time_outs.append(problem)

    try:
        cluster.boot()
        more = run_cases(cluster, functions, chosen, explain)
    finally:
        cluster.close()
    if time_outs and failed + more[1] == 1:
        print(f'time-out: {time_outs[0].since:.3f} {time_outs[0].until:.3f}')
    print(f'{passed + more[0]} passed, {failed + more[1]} failed')
    return 1 if failed + more[1] else 0
