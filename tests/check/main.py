"""Installs what is missing, builds with warnings as errors, and runs tests.

Without arguments, the steps of the default check run. The name `quick` stands for the first of them,
which need no server, browser or linter, and `rest` for the others. All other tests are jobs. Those of
the release check run with --release, and the optional ones only by their names. A name also stands for
all names that continue it with a hyphen.

If one step fails, the others still run. The output of each is kept in build-check/check/NAME.log.
The last line is "N passed, N failed", and the exit code says whether all passed.
"""
import argparse
import os
import pathlib
import random
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Callable

import record
import table
from builds import BUILD, claim, lock
from results import Results, end_of
from rows import Row
from runs import Failed, Run

JOBS_CLONE = pathlib.Path('build-jobs')
PROGRESS = pathlib.Path(BUILD, 'release-check.txt')  # in that clone


class Check:
    def __init__(self, seed: int | None) -> None:
        self.seed = seed
        self.total = Results()
        self.failed: list[str] = []
        self.met: dict[Callable[[Run], None], bool] = {}

    def meet_needs(self, row: Row, run: Run) -> None:
        for need in row.needs:
            if need not in self.met:
                self.met[need] = False
                need(run)
                self.met[need] = True
            if not self.met[need]:
                raise Failed(f'It needs "{need.__name__}", which has failed above.')

    def seed_for(self, row: Row) -> int | None:
        return (self.seed or random.randrange(10**6, 10**9)) if row.takes_seed() else None

    def play(self, row: Row) -> None:
        seed = self.seed_for(row)
        print(f'{row.name:17}', '' if seed is None else f'--seed {seed}: ', end='', flush=True)
        run = Run(pathlib.Path(os.environ.get('CHECK_LOGS', f'{BUILD}/check'), f'{row.name}.log'), seed or 0)
        began = built = time.monotonic()
        try:
            self.meet_needs(row, run)
            built = time.monotonic()
            for test in row.tests:
                test(run, row.limit())
            if not row.tests:
                run.results.passed = 1
            if run.results == Results():
                raise Failed('No test has run.')
        except Failed as failure:
            run.results.failures.append((row.name, end_of(str(failure), int(os.environ.get('CHECK_TAIL', 80)))))
        except Exception:  # the other rows still run
            run.results.failures.append((row.name, end_of(traceback.format_exc())))
        self.note(row, run, seed, time.monotonic() - built)
        self.tell(row, run, time.monotonic() - began)

    def note(self, row: Row, run: Run, seed: int | None, seconds: float) -> None:
        """Only the release check keeps its results."""

    def tell(self, row: Row, run: Run, seconds: float) -> None:
        found = run.results
        self.total.add(found)
        rest = f'{f", {found.skipped} skipped" if found.skipped else ""} ({seconds:.0f} s)'
        if found.failures:
            self.failed.append(row.name)
            print(f'FAILED: {found.passed} passed, {len(found.failures)} failed{rest}; see {run.log.resolve()}')
        else:
            print(f'{"ok" if found.passed else "skipped"}: {found.passed} passed{rest}')
        for remark in run.remarks:
            print(f'  {remark}')
        for name, said in found.failures:
            print(f'  failed: {name}\n{said}')

    def end(self) -> int:
        if self.total.skipped:
            print(f'skipped: {self.total.skipped} test(s); the logs say why')
        for name, _ in self.total.failures:
            print('failed:', name)
        if self.failed:
            print('failed steps:', *self.failed)
        print(f'{self.total.passed} passed, {len(self.total.failures)} failed')
        return 1 if self.failed else 0


class ReleaseCheck(Check):
    """It plays the jobs that have yet to pass on this commit, so the same command resumes it."""

    def __init__(self, progress: record.Record) -> None:
        super().__init__(None)
        self.progress = progress
        self.commit = record.clean_commit()

    def seed_for(self, row: Row) -> int | None:
        """A job that has failed keeps its seed, because a fresh one could hide the fault."""
        kept = self.progress.read()[row.name].failed_seed
        return super().seed_for(row) if kept == record.NONE else int(kept)

    def note(self, row: Row, run: Run, seed: int | None, seconds: float) -> None:
        found = run.results
        if not self.commit or self.commit != record.clean_commit():
            found.failures.append((row.name, end_of(f'The files in {JOBS_CLONE} are no longer those of the commit.')))
        elif found.failures:
            self.progress.failed(row.name, self.commit, seed)
        elif found.is_partial or not found.passed:
            found.failures.append((row.name, end_of('This machine cannot run all of it, and a release needs all.')))
        else:
            self.progress.passed(row.name, self.commit, seconds)

    def play_all(self, final: record.Record) -> None:
        rows = {row.name: row for row in table.RELEASE}
        behind = self.progress.behind()
        print(f'{len(rows) - len(behind)} of {len(rows)} jobs have already passed on these sources.')
        for name in behind:
            self.play(rows[name])
        if not self.progress.behind():
            final.write(self.progress.read())
            print(f'The release check has passed. Commit {record.PATH}.')


def go_on_in_clone() -> None:
    """The release check tests the last commit in a clone of their own, so that work can go on here."""
    lock(JOBS_CLONE)
    for words in (['init'], ['fetch', '--update-shallow', '..', 'HEAD'], ['checkout', '--force', 'FETCH_HEAD'],
                  ['clean', '--force', '-d']):
        if subprocess.run(['git', '-C', JOBS_CLONE, *words, '--quiet'], check=False).returncode != 0:
            sys.exit(f'check: cannot put the last commit into {JOBS_CLONE}')
    path = os.path.abspath(record.PATH)
    os.chdir(JOBS_CLONE)
    print(f'The release check tests commit {record.clean_commit()}, in {JOBS_CLONE}.')
    os.execv(sys.executable, [sys.executable, 'tests/check/main.py', *sys.argv[1:], '--record', path])


def parse_arguments() -> tuple[argparse.Namespace, list[Row]]:
    groups = {'quick': table.QUICK, 'rest': table.REST, 'the release check': table.RELEASE,
              'optional': table.OPTIONAL}
    parser = argparse.ArgumentParser(
        'tools/check', description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False,
        epilog='\n\n'.join(f'{title}:' + ''.join(f'\n  {row.name:17} {row.about}' for row in rows)
                           for title, rows in groups.items()))
    parser.add_argument('names', nargs='*', metavar='NAME', help='run only these steps and jobs')
    parser.add_argument('--release', action='store_true', help='run or resume the release check, on the last commit')
    parser.add_argument('--seed', type=int, help='give the jobs this seed instead of a fresh one')
    parser.add_argument('--behind', action='store_true', help=f'list the jobs that {record.PATH} lacks for this commit')
    parser.add_argument('--record', type=pathlib.Path, help=argparse.SUPPRESS)
    given = parser.parse_intermixed_args()
    every = [row for rows in groups.values() for row in rows]
    parts = {part: [row.name for row in groups[part]] for part in ('quick', 'rest')}
    given.names = [each for name in given.names for each in parts.get(name, [name])]
    if unknown := [name for name in given.names if not any(row.is_called(name) for row in every)]:
        parser.error(f'there is no step or job {", ".join(unknown)} (try --help)')
    if given.release and (given.names or given.seed is not None):
        parser.error('--release chooses the jobs and their seeds itself')
    if given.seed is not None and not 0 < given.seed <= 10**9:
        parser.error(f'--seed takes a number from 1 to {10**9}, not {given.seed}')
    if given.names:
        return given, [row for row in every if any(map(row.is_called, given.names))]
    return given, table.QUICK + table.REST


def main() -> int:
    sys.stdout.reconfigure(line_buffering=True)
    given, rows = parse_arguments()
    jobs = [row.name for row in table.RELEASE]
    final = record.Record(given.record or pathlib.Path(record.PATH), jobs)
    if given.behind:
        behind = [f'{job:17} {why}' for job, why in final.behind().items()]
        print('\n'.join(behind) or 'The release check has passed on these sources.')
        return 1 if behind else 0
    if given.release and not given.record:
        go_on_in_clone()
    claim()
    for name in [name for name in os.environ if name.startswith(('GTEST_', 'HA_LAB_'))]:
        del os.environ[name]  # they choose among the tests
    os.environ.update(UBSAN_OPTIONS='print_stacktrace=1', ASAN_OPTIONS='detect_leaks=1:strict_string_checks=1')
    for number in signal.SIGTERM, signal.SIGHUP:
        if signal.getsignal(number) != signal.SIG_IGN:  # as under nohup
            signal.signal(number, signal.default_int_handler)
    try:
        if given.release:
            check = ReleaseCheck(record.Record(PROGRESS, jobs))
            check.play_all(final)
        else:
            check = Check(given.seed)
            for row in rows:
                check.play(row)
    except KeyboardInterrupt:
        print('interrupted')
        return 130
    return check.end()


if __name__ == '__main__':
    sys.exit(main())
