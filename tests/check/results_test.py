#!/usr/bin/env python3
"""How tools/check counts cases, which skips it accepts, and which failures it plays once more."""
import pathlib
import tempfile
import unittest

import skips
from runs import Run

LISTED, UNLISTED = 'the nonce is random', 'nobody felt like it'
FAILURE = '<failure>no</failure>'
TIME_OUT = 'time-out: 100.0 130.0'
STALL = [(110.0, 111.0)]


def report(inside, status='run', code=0, says=''):
    """The script of a GoogleTest program with one case."""
    return (f'''echo '<testsuites><testcase classname="A" name="b" status="{status}">{inside}</testcase>'''
            f"</testsuites>' >report.xml; echo '{says}'; exit {code}")


def judged(first, second='exit 0', stalls=()):
    """Returns how many cases passed, failed and were skipped, and how often the program ran."""
    with tempfile.TemporaryDirectory() as directory:
        run = Run(pathlib.Path(directory, 'log'))
        command = ['sh', '-c', f'echo >>runs; if [ $(wc -l <runs) = 1 ]; then {first}; else {second}; fi', 'sh']
        if 'report.xml' in first:
            command.append('--gtest_output=xml:report.xml')
        run.judge(run.execute(command, 60, directory=directory), list(stalls), 60)
        runs = pathlib.Path(directory, 'runs').stat().st_size
    assert len(run.remarks) == runs - 1
    return run.results.passed, len(run.results.failures), run.results.skipped, runs


def skipped_case(reason):
    return report(f'<skipped message="a_test.cpp:7&#x0A;{reason}"/>')


def skipped_program(reason):
    return f'echo Note; echo skipped: {reason} >&2; exit 77'


class Counts(unittest.TestCase):
    def test_a_program_counts_its_own_cases(self):
        self.assertEqual(judged('echo 7 passed, 0 failed'), (7, 0, 0, 1))

    def test_either_the_count_or_the_exit_code_fails_it(self):
        for script in 'echo 7 passed, 1 failed', 'echo 7 passed, 0 failed; exit 1', report('', code=1), 'kill -9 $$':
            self.assertEqual(judged(script)[1], 1, script)

    def test_a_program_that_reports_no_case_fails(self):
        for script in 'echo 0 passed, 0 failed', ': report.xml', 'echo "<" >report.xml':
            self.assertEqual(judged(script), (0, 1, 0, 1), script)


class Skips(unittest.TestCase):
    def test_a_listed_reason_passes(self):
        for skipped in skipped_case, skipped_program:
            self.assertEqual(judged(skipped(LISTED)), (0, 0, 1, 1))

    def test_another_reason_or_none_fails(self):
        for script in (skipped_case(UNLISTED), skipped_program(UNLISTED), skipped_case(''), report('<skipped/>'),
                       report('', 'notrun'), 'exit 77'):
            self.assertEqual(judged(script), (0, 1, 0, 1), script)

    def test_only_a_star_stands_for_other_text(self):
        self.assertFalse(skips.objection('namespaces or overlays: mount failed\nand why'))
        self.assertFalse(skips.objection('no btrfs here (btrfs-progs)'))
        self.assertTrue(skips.objection(LISTED + ', I think'))

    def test_root_has_fewer_excuses(self):
        self.assertFalse(skips.objection('the lab needs root', is_root=False))
        self.assertTrue(skips.objection('the lab needs root', is_root=True))


class Stalls(unittest.TestCase):
    CASE = report(FAILURE, code=1, says=f'{TIME_OUT} A.b')
    PROGRAM = f'echo {TIME_OUT}; exit 1'

    def test_a_time_out_during_a_stall_is_played_again(self):
        self.assertEqual(judged(self.CASE, f'[ $2 = --gtest_filter=A.b ] && {report("")}', STALL), (1, 0, 0, 2))
        self.assertEqual(judged(self.PROGRAM, stalls=STALL), (1, 0, 0, 2))

    def test_the_second_result_stands(self):
        for script in self.CASE, self.PROGRAM:
            self.assertEqual(judged(script, script, STALL), (0, 1, 0, 2))

    def test_a_stall_at_another_time_excuses_nothing(self):
        self.assertEqual(judged(self.CASE, stalls=[(80.0, 90.0), (131.0, 140.0)]), (0, 1, 0, 1))

    def test_no_other_failure_is_played_again(self):
        for script in ('exit 1', f'echo {TIME_OUT}; kill -9 $$', report(FAILURE, code=1),
                       report(2 * FAILURE, code=1, says=f'{TIME_OUT} A.b'),
                       report(FAILURE, code=1, says=f'{TIME_OUT} A.other')):
            self.assertEqual(judged(script, stalls=STALL), (0, 1, 0, 1), script)


if __name__ == '__main__':
    unittest.main()
