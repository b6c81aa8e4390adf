#!/usr/bin/env python3
"""What a run of `meson test` found: results.py LOGBASE

Reads LOGBASE.junit.xml, where each case is, and LOGBASE.json, which alone tells of a program that was stopped.
First "PASSED FAILED SKIPPED", then, for each failure, its name behind "failed: ", what it says, and the end
of what its program printed. A case that was skipped for a reason that tests/skips.txt lacks has failed.
The exit code is 1 if any has.
"""
import json
import sys
import textwrap
import xml.etree.ElementTree as tree

import skips

LINES = 25


def end_of(text: str | None) -> str:
    lines = (text or '').strip('\n').splitlines()
    return textwrap.indent('\n'.join(line[:300] for line in lines[-LINES:]), '    ', lambda _: True)


def objection_to_skip(case: tree.Element) -> str:
    """Empty if the case ran, or may be skipped."""
    skipped = case.find('skipped')
    if skipped is None and case.get('status') != 'notrun':
        return ''
    if skipped is not None and (message := skipped.get('message')):
        return skips.objection(message.partition('\n')[2])  # GoogleTest puts file and line first
    return skips.objection(skips.reason_in('\n'.join(child.text or '' for child in case)))


def outcome(case: tree.Element) -> str:
    tags = {child.tag for child in case}
    if tags & {'failure', 'error'} or objection_to_skip(case):
        return 'failed'
    return 'skipped' if 'skipped' in tags or case.get('status') == 'notrun' else 'passed'


def failures_of(suite: tree.Element) -> list[str]:
    found = []
    for case in suite.findall('testcase'):
        if outcome(case) != 'failed':
            continue
        found.append(f'failed: {suite.get("name", "").split(":")[-1]}: {case.get("name")}')
        found.append(end_of(objection_to_skip(case)))
        found += [end_of(child.text or child.get('message')) for child in case
                  if child.tag in ('failure', 'error', 'system-out', 'system-err')]
    if found:
        found += [end_of(child.text) for child in suite if child.tag in ('system-out', 'system-err')]
    return [text for text in found if text.strip()]


def stopped_programs(log: str) -> list[str]:
    found = []
    with open(log, encoding='utf-8', errors='replace') as lines:
        for run in map(json.loads, lines):
            if run['result'] in ('TIMEOUT', 'INTERRUPT'):
                found += [f'failed: {run["name"].split(" / ")[-1]}: stopped after {run["duration"]:.0f} s',
                          end_of(run.get('stdout')), end_of(run.get('stderr'))]
    return [text for text in found if text.strip()]


def main() -> int:
    root = tree.parse(sys.argv[1] + '.junit.xml').getroot()
    outcomes = [outcome(case) for case in root.iter('testcase')]
    stopped = stopped_programs(sys.argv[1] + '.json')
    failures = [text for suite in root.iter('testsuite') for text in failures_of(suite)] + stopped
    print(outcomes.count('passed'), outcomes.count('failed') + len(stopped), outcomes.count('skipped'))
    for text in failures:
        print(text)
    return 1 if failures else 0


if __name__ == '__main__':
    sys.exit(main())
