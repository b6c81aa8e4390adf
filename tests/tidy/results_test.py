#!/usr/bin/env python3
"""How tools/check judges tests that were skipped (tests/results.py, tests/skips.py)."""
import pathlib
import subprocess
import sys
import tempfile
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS))
import skips  # noqa: E402

LISTED, UNLISTED = 'the nonce is random', 'nobody felt like it'


def run(program, files, argument):
    with tempfile.TemporaryDirectory() as directory:
        for name, text in files.items():
            (pathlib.Path(directory) / name).write_text(text, encoding='utf-8')
        done = subprocess.run([sys.executable, TESTS / program, argument], cwd=directory, capture_output=True,
                              text=True, check=False)
    return done.returncode, done.stdout


def results(inside, status='run'):
    """Of a case that passed, and one with these elements."""
    junit = (f'<testsuites><testsuite name="unit"><testcase name="good"/><testcase name="odd" status="{status}">'
             f'{inside}</testcase></testsuite></testsuites>')
    return run('results.py', {'log.junit.xml': junit, 'log.json': ''}, 'log')


def of_a_case(reason):
    return f'<skipped message="a_test.cpp:7&#x0A;{reason}"/>'


def of_a_program(reason):
    return f'<skipped/><system-out>Note</system-out><system-err>skipped: {reason}</system-err>'


class Skips(unittest.TestCase):
    def test_a_listed_reason_passes(self):
        for skipped in (of_a_case, of_a_program):
            self.assertEqual(results(skipped(LISTED)), (0, '1 0 1\n'))

    def test_another_reason_fails_and_is_shown(self):
        for skipped in (of_a_case, of_a_program):
            code, text = results(skipped(UNLISTED))
            self.assertEqual((code, text.splitlines()[:3]),
                             (1, ['1 1 0', 'failed: unit: odd', f'    skipped: {UNLISTED}']))

    def test_no_reason_fails(self):
        for code, text in (results(of_a_case('')), results('<skipped/>'), results('', 'notrun')):
            self.assertEqual(code, 1)
            self.assertIn('it gives no reason', text)

    def test_a_step_is_judged_by_its_output(self):
        for output, code in ((f'skipped: {LISTED}\n', 0), (f'skipped: {UNLISTED}\n', 1), ('', 1)):
            self.assertEqual(run('skips.py', {'log': output}, 'log')[0], code, output)

    def test_only_a_star_stands_for_other_text(self):
        self.assertFalse(skips.objection('namespaces or overlays: mount failed\nand why'))
        self.assertFalse(skips.objection('no btrfs here (btrfs-progs)'))
        self.assertTrue(skips.objection(LISTED + ', I think'))

    def test_root_has_fewer_excuses(self):
        self.assertFalse(skips.objection('the lab needs root', is_root=False))
        self.assertTrue(skips.objection('the lab needs root', is_root=True))


if __name__ == '__main__':
    unittest.main()
