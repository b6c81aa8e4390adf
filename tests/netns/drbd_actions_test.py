#!/usr/bin/env python3
"""hb-drbd's actions give the right orders, and in the right sequence, to tools that replay recorded states.

    drbd_actions_test.py PROGRAM
"""
import os
import pathlib
import subprocess
import sys
import unittest

RECORDED = pathlib.Path(__file__).resolve().parents[1] / 'golden/drbd'
RUN = pathlib.Path('/run')
TOOL = """#!/bin/sh
case $1 in events2 | show) exec cat /run/$1 ;; esac
echo $1 >>/run/orders
[ ! -e /run/refuses-$1 ] || { echo 'State change failed' >&2; exit 11; }
[ ! -e /run/after-$1 ] || cp /run/after-$1 /run/events2
"""


class Actions(unittest.TestCase):
    def setUp(self):
        subprocess.run(['mount', '-t', 'tmpfs', 'none', RUN], check=True)
        for name in 'drbdadm', 'drbdsetup':
            (RUN / name).write_text(TOOL)
            (RUN / name).chmod(0o755)
        self.replay('show', 'safe.show')

    def replay(self, name, recording):
        (RUN / name).write_text((RECORDED / f'8.4-{recording}').read_text())

    def orders(self, state, action, *arguments, code=0):
        self.replay('events2', f'{state}.events')
        (RUN / 'orders').write_text('')
        ended = subprocess.run([sys.argv[1], action, 'r0', *arguments], env={'PATH': '/run:/usr/bin:/bin'})
        self.assertEqual(ended.returncode, code)
        return (RUN / 'orders').read_text().split()

    def test_what_is_done_already_is_not_done_again(self):
        for action in 'up', 'demote', 'outdate', 'abandon':
            self.assertEqual(self.orders('secondary-in-sync', action), [])

    def test_a_connected_copy_is_disconnected_before_it_is_outdated(self):
        self.assertEqual(self.orders('secondary-in-sync', 'outdate', 'force'), ['disconnect', 'outdate', 'connect'])
        self.assertEqual(self.orders('secondary-link-lost', 'outdate'), ['outdate'])

    def test_a_refused_demotion_is_repeated_and_then_fails(self):
        self.assertEqual(self.orders('primary-in-sync', 'demote'), ['secondary'])
        (RUN / 'refuses-secondary').touch()
        self.assertGreater(self.orders('primary-in-sync', 'demote', code=1).count('secondary'), 1)

    def test_abandoned_writes_resume_only_without_the_disk(self):
        self.assertEqual(self.orders('primary-frozen', 'abandon', code=1), ['detach'])
        self.replay('after-detach', 'primary-frozen-diskless.events')
        self.assertEqual(self.orders('primary-frozen', 'abandon'), ['detach', 'resume-io'])
        self.assertEqual(self.orders('after-letting-go', 'up'), ['down', 'up'])

    def test_only_a_verdict_that_releases_resumes_writes(self):
        self.assertEqual(self.orders('primary-frozen', 'wait', 'peer'), [])
        self.assertEqual(self.orders('primary-frozen', 'wait', 'outdated'), ['resume-io'])

    def test_a_rejoin_leaves_a_resynchronization_alone(self):
        self.assertEqual(self.orders('sync-target', 'rejoin'), [])
        self.assertEqual(self.orders('secondary-in-sync', 'rejoin'), ['invalidate'])


def main():
    if sys.argv[-1] != '--inside':
        if subprocess.run(['unshare', '--mount', 'true']).returncode != 0:
            print('skipped: needs root and a mount namespace')
            sys.exit(77)
        os.execvp('unshare', ['unshare', '--mount', sys.executable, *sys.argv, '--inside'])
    subprocess.run(['mount', '-t', 'tmpfs', 'none', '/proc'], check=True)
    pathlib.Path('/proc/drbd').write_text('version: 8.4.11\n')
    unittest.main(argv=sys.argv[:1])


if __name__ == '__main__':
    main()
