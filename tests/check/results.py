"""What a test program or a run of `meson test` has found.

A case that was skipped for a reason that tests/skips.txt lacks has failed.
"""
import dataclasses
import json
import pathlib
import re
import textwrap
import xml.etree.ElementTree as tree

import skips

LINES = 25
SKIPPED = 77  # the exit code
REPORT = '--gtest_output=xml:'


@dataclasses.dataclass
class Results:
    passed: int = 0
    skipped: int = 0
    is_partial: bool = False  # another machine, or root, would have skipped less
    failures: list[tuple[str, str]] = dataclasses.field(default_factory=list)  # each name, and what it said

    def add(self, other: 'Results') -> None:
        self.passed += other.passed
        self.skipped += other.skipped
        self.is_partial |= other.is_partial
        self.failures += other.failures


@dataclasses.dataclass
class Ended:
    """A test program that has run."""
    name: str
    command: list[str]
    code: int
    output: str
    env: dict[str, str] | None = None
    directory: str = '.'

    def report_path(self) -> pathlib.Path | None:
        """Where GoogleTest has written its cases."""
        return next((pathlib.Path(self.directory, word.removeprefix(REPORT))
                     for word in self.command if word.startswith(REPORT)), None)


def end_of(text: str, lines: int = LINES) -> str:
    return textwrap.indent('\n'.join(line[:300] for line in text.strip('\n').splitlines()[-lines:]), '    ')


def of_skip(name: str, reason: str) -> Results:
    if objection := skips.objection(reason):
        return Results(failures=[(name, end_of(objection))])
    return Results(skipped=1, is_partial=not skips.is_listed(reason))


def cases_of(ended: Ended) -> dict[str, tree.Element] | None:
    """None if the program is not GoogleTest's, or did not get as far as its report."""
    path = ended.report_path()
    if not path or ended.code not in (0, 1):
        return None
    try:
        return {f'{case.get("classname")}.{case.get("name")}': case for case in tree.parse(path).iter('testcase')}
    except (OSError, tree.ParseError):
        return None


def of_case(name: str, case: tree.Element) -> Results:
    if failures := case.findall('failure'):
        return Results(failures=[(name, '\n'.join(end_of(each.text or '') for each in failures[:5]))])
    if (skipped := case.find('skipped')) is not None:
        return of_skip(name, skipped.get('message', '').partition('\n')[2])  # file and line come first
    return of_skip(name, '') if case.get('status') == 'notrun' else Results(passed=1)


def of_program(ended: Ended) -> Results:
    """A program counts as one case, unless it has GoogleTest's report or ends with "N passed, N failed"."""
    if ended.code == SKIPPED:
        return of_skip(ended.name, skips.reason_in(ended.output))
    results, has_failed = Results(), ended.code != 0
    if ended.report_path():
        cases = cases_of(ended)
        has_failed |= cases is None
        for name, case in (cases or {}).items():
            results.add(of_case(name, case))
    elif counted := re.search(r'^(\d+) passed, (\d+) failed.*\s*\Z', ended.output, re.MULTILINE):
        results.passed = int(counted[1])
        has_failed |= int(counted[2]) > 0 or results.passed == 0
    else:
        results.passed = int(not has_failed)
    if has_failed and not results.failures:
        named = re.findall(r'^(?:FAILED |failed: ).*', ended.output, re.MULTILINE)
        said = '\n'.join([*named[:LINES], *ended.output.splitlines()[-3 * LINES:]])
        results.failures.append((ended.name, end_of(f'{said}\nexit code {ended.code}', 5 * LINES)))
    return results


def of_meson(log: pathlib.Path, build: str, google_tests: set[str]) -> list[Ended]:
    """Reads the JSON log of `meson test`. A program that Meson has stopped may still have exited with 0."""
    programs = []
    for run in map(json.loads, filter(None, log.read_text(encoding='utf-8', errors='replace').split('\n'))):
        name, command = run['name'].split(' / ')[-1], run['command']
        if name in google_tests:  # Meson adds this option, and does not log it
            command.append(f'{REPORT}{name}.xml')
        code = 124 if run['result'] in ('TIMEOUT', 'INTERRUPT') else run['returncode']
        output = (run.get('stdout') or '') + (run.get('stderr') or '')
        programs.append(Ended(name, command, code, output, run['env'], build))
    return programs
