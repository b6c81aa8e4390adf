"""A client on this machine that inserts one row after the other into the table `orders` of a DebianPair."""
import itertools
import subprocess
import threading

from hosts.waiting import wait


class RowClient:
    """`command` returns the words of a program of the hosts' Debian, which takes a statement as its last one."""

    def __init__(self, pair, command, pause):
        self.root, self.command, self.pause = pair.image.debian, command, pause
        self.acknowledged, self.done = [], threading.Event()
        thread = threading.Thread(target=self.insert)
        thread.start()
        pair.cleanup.callback(thread.join)
        pair.cleanup.callback(self.done.set)

    def ask(self, statement):
        """Returns the words of the answer, or None. A late client is killed, and its row is not acknowledged."""
        done = subprocess.run(['timeout', '-s', 'KILL', '60', 'chroot', self.root, *self.command(), statement],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        return None if done.returncode else done.stdout.split()

    def insert(self):
        for row in itertools.count():
            if self.ask(f'insert into orders values ({row})') is not None:
                self.acknowledged.append(str(row))
            if self.done.wait(self.pause):
                return

    def check_every_row(self, more, seconds):
        """The database takes more rows, and has each one that was ever acknowledged."""
        count = len(self.acknowledged)
        wait(lambda: len(self.acknowledged) > count + more, 'the client writes', seconds)
        assert not set(self.acknowledged) - set(self.ask('select n from orders') or ()), 'rows are lost'
