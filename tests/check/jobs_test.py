#!/usr/bin/env python3
"""The table has every test. The runner, in a repository with a few small jobs, chooses and records them."""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import record
import table
from builds import BUILD
from rows import Program, Suites
from runs import introspect

HERE = pathlib.Path(__file__).resolve().parent
SMALL_TABLE = '''from rows import Program, Row
QUICK, REST = ([Row(name, 0, '', [], [Program(f'sh job {name} 1')])] for name in ('first', 'second'))
RELEASE, OPTIONAL = ([Row(name, 0, '', [], [Program('true'), Program(f'sh job {name} SEED')]) for name in names]
                     for names in ('abc', ['other']))
'''
JOB = '''echo $1 $2 >>$PLAYED
[ $1 != "$INTERRUPTS" ] || { kill $(cut -d ' ' -f 4 /proc/$PPID/stat); exec sleep 60; }
[ $1 != "$SKIPS" ] || { echo skipped: no mounts of our own here; exit 77; }
[ $1 != "$EDITS" ] || touch stray
[ $1 != "$FAILS" ]
'''


class Table(unittest.TestCase):
    TESTS = [test for row in table.QUICK + table.REST + table.RELEASE + table.OPTIONAL for test in row.tests]

    def test_every_suite_is_run(self):
        run = {name for test in self.TESTS if isinstance(test, Suites) and test.build == BUILD
               for name in test.names.split()}
        tests = introspect(os.environ['BUILD'], '--tests')
        self.assertEqual({suite.rpartition(':')[2] for test in tests for suite in test['suite']}, run)

    def test_the_default_check_runs_no_suite_twice(self):
        run = [name for row in table.QUICK + table.REST for test in row.tests if isinstance(test, Suites)
               for name in test.names.split()]
        self.assertCountEqual(run, set(run))

    def test_the_manual_says_when_each_optional_job_is_due(self):
        page = (HERE.parents[1] / 'docs/internals/testing.md').read_text(encoding='utf-8')
        section = page.partition('### The optional jobs')[2].partition('\n#')[0]
        names = re.findall(r'`(.+?)`', ' '.join(re.findall(r'^\| (.+?) \|', section, re.MULTILINE)))
        jobs = table.RELEASE + table.OPTIONAL
        self.assertEqual([row.name for row in jobs if any(map(row.is_called, names))],
                         [row.name for row in table.OPTIONAL])

    def test_every_program_with_hosts_is_run(self):
        lines = ' '.join(test.line for test in self.TESTS if isinstance(test, Program))
        stories = list(HERE.parent.glob('stories/*/test_*.py'))
        self.assertTrue(stories)
        for path in stories:
            if not path.name.startswith('test_driver'):  # Meson runs those
                self.assertIn(str(path.relative_to(HERE.parent)), lines)


class Runner(unittest.TestCase):
    def setUp(self):
        self.tree = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(HERE, self.tree / 'tests/check', ignore=shutil.ignore_patterns('__pycache__'))
        shutil.copy(HERE.parent / 'skips.txt', self.tree / 'tests')
        for name, text in {'tests/check/table.py': SMALL_TABLE, 'job': JOB,
                           '.gitignore': 'build*/\n__pycache__\nplayed\n'}.items():
            (self.tree / name).write_text(text, encoding='utf-8')
        self.commit()

    def commit(self):
        subprocess.run('git init -q && git add . && git -c user.name=a -c user.email=a@example.org commit -qm a',
                       shell=True, cwd=self.tree, check=True)

    def check(self, *words, code=0, **env):
        """Returns the jobs that ran, in order, with their seeds."""
        played = self.tree / 'played'
        played.write_text('', encoding='utf-8')
        done = subprocess.run([sys.executable, 'tests/check/main.py', *words], cwd=self.tree, text=True,
                              env=dict(PATH=os.environ['PATH'], PLAYED=played, **env), capture_output=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.said = done.stdout
        return dict(line.split() for line in played.read_text(encoding='utf-8').splitlines())

    def behind(self):
        self.check('--behind', code=1)
        return [line.split()[0] for line in self.said.splitlines()]

    def test_quick_and_the_rest_make_the_default_check(self):
        self.assertEqual(list(self.check('quick')), ['first'])
        self.assertEqual(list(self.check('rest')), ['second'])
        self.assertEqual(list(self.check()), ['first', 'second'])

    def test_the_release_check_is_recorded_when_all_of_it_has_passed(self):
        self.assertEqual(list(self.check('--release', code=1, FAILS='b')), ['a', 'b', 'c'])
        self.assertFalse((self.tree / record.PATH).exists())
        self.assertEqual(list(self.check('--release')), ['b'])
        self.assertTrue(self.said.endswith('\n2 passed, 0 failed\n'))
        self.check('--behind')

    def test_no_other_run_is_recorded(self):
        self.assertEqual(list(self.check('a', 'b', 'c', 'other')), ['a', 'b', 'c', 'other'])
        self.assertFalse((self.tree / record.PATH).exists())
        self.assertEqual(list(self.check('--release')), ['a', 'b', 'c'])

    def test_it_goes_on_after_an_interruption(self):
        self.assertEqual(list(self.check('--release', code=130, INTERRUPTS='b')), ['a', 'b'])
        self.assertEqual(list(self.check('--release')), ['b', 'c'])

    def test_after_a_fix_the_failed_job_comes_first_and_keeps_its_seed(self):
        first = self.check('--release', code=1, FAILS='b')
        self.assertIn(first['b'], self.said)
        self.assertEqual(self.check('b', '--seed', first['b']), {'b': first['b']})
        (self.tree / 'fix').touch()
        self.commit()
        second = self.check('--release')
        self.assertEqual(list(second), ['b', 'a', 'c'])
        self.assertEqual([job for job in first if first[job] == second[job]], ['b'])

    def test_only_a_change_of_the_sources_puts_jobs_behind(self):
        self.check('--release')
        self.commit()
        self.check('--behind')
        self.assertFalse(self.check('--release'))
        (self.tree / 'new').touch()
        self.commit()
        self.assertEqual(self.behind(), ['a', 'b', 'c'])

    def test_an_edit_is_not_taken_for_the_commit(self):
        (self.tree / 'job').write_text('true', encoding='utf-8')
        self.check('--release', code=1, FAILS='a')

    def test_a_job_that_changes_the_sources_does_not_pass(self):
        self.check('--release', code=1, EDITS='c')
        self.assertEqual(list(self.check('--release')), ['c'])

    def test_a_job_that_was_partly_skipped_does_not_pass(self):
        self.check('b', SKIPS='b')
        self.check('--release', code=1, SKIPS='b')
        self.assertEqual(list(self.check('--release')), ['b'])

    def test_a_damaged_record_is_not_taken_for_a_pass(self):
        (self.tree / record.PATH).write_text('<<<<<<< HEAD\n', encoding='utf-8')
        self.check('--behind', code=1)


if __name__ == '__main__':
    unittest.main()
