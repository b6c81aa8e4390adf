"""Stalls of the machine, and the only failure that they excuse.

A fixture prints "time-out: FROM UNTIL [CASE]" if a wait has run out, nothing else has failed, and it has
seen neither two owners nor a lost commit. The times are seconds of CLOCK_MONOTONIC.
"""
import re
import subprocess
import threading
import time

import results

Span = tuple[float, float]

BETWEEN_PROBES = 0.25
SHORTEST_STALL = 0.5  # half of the deadtime of most stories
BEFORE_THE_WAIT = 5.0  # a stall may spoil the step whose effect is then waited for


class StallWatch:
    """Runs a trivial program again and again, as resource scripts must, and notes when that takes long."""

    def __init__(self) -> None:
        self.stalls: list[Span] = []
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._watch, daemon=True)

    def __enter__(self) -> list[Span]:
        self._thread.start()
        return self.stalls

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._thread.join()

    def _watch(self) -> None:
        while not self._over.is_set():
            due = time.monotonic() + BETWEEN_PROBES
            self._over.wait(BETWEEN_PROBES)
            subprocess.run(['sh', '-c', ':'], check=False)
            if (now := time.monotonic()) - due >= SHORTEST_STALL:
                self.stalls.append((due, now))


def excused(ended: results.Ended, stalls: list[Span]) -> dict[str, float]:
    """The failures that may be played once more, each with the length of its stall."""
    cases = results.cases_of(ended) or {}
    found = {}
    for since, until, case in re.findall(r'^time-out: ([\d.]+) ([\d.]+) ?(.*)$', ended.output, re.MULTILINE):
        # A story may judge more after its fixture has spoken.
        is_alone = not ended.report_path() or (case in cases and len(cases[case].findall('failure')) == 1)
        during = [end - begin for begin, end in stalls
                  if begin < float(until) and end > float(since) - BEFORE_THE_WAIT]
        if ended.code == 1 and is_alone and during:
            found[case or ended.name] = max(during)
    return found
