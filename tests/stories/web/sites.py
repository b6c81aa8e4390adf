"""An ordinary year of a web pair: the suite must add no outage, no move and no alarm that lasts.

This is what all its events have in common: a site on the pair and on the plain host, and the verdict.
"""
import collections
import functools
import pathlib
import shutil
import time

from hosts.admin_pair import AFTERMATH, PLAIN, REMOTE, SUITE, install
from hosts.host import UNIT
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS

STARTS = '/srv/runs/starts'  # each service adds its name whenever it starts


def starts(host):
    return collections.Counter(host.run('cat', STARTS).split())


class Client:
    """It runs until its host is switched off."""

    def __init__(self, pair, server):
        self.pair, self.log = pair, pair.shared / f'answers-{server}'
        self.log.write_text('')
        shutil.copy(pathlib.Path(__file__).with_name('busy_client.py'), pair.outside.root / 'root')
        pair.outside.run('systemd-run', 'python3', '/root/busy_client.py', REMOTE, server, f'/srv/test/{self.log.name}')

    def answers(self, since):
        lines = (line.partition(' ') for line in self.log.read_text().split('\n')[:-1])
        return [name for began, _, name in lines if float(began) >= since]

    def wait_served(self, host):
        now = time.monotonic()
        self.pair.wait(lambda: host.name in self.answers(now), f'{host.name} serves the client')

    def check_served(self, host, since):
        self.wait_served(host)
        others = [name for name in self.answers(since) if name != host.name]
        assert not others, f'{host.name} has not answered {len(others)} requests: {set(others)}'


class Site:
    """A subclass says how one host gets the service, and how the pair takes it over."""

    def __init__(self, pair):
        pair.start_afresh()
        self.pair, self.outside = pair, pair.outside
        self.owner, self.standby = pair.nodes.values()
        self.due_starts = collections.Counter()  # what the current event starts even without the suite
        self.served_since = self.moved_back_at = 0.0
        for host in pair.every_host():
            host.write(STARTS, '')
        at_once(pair.nodes.values(), lambda node: install(node, SUITE))
        self.set_up_pair()
        self.client = Client(pair, ADDRESS)
        self.wait_whole(self.owner)
        self.client.wait_served(self.owner)
        self.wait_well()

    def wait_well(self):
        self.pair.wait_well()

    def check_no_move(self, since):
        self.pair.check_no_move(max(since, self.moved_back_at))

    @functools.cached_property
    def plain_client(self):
        self.pair.boot(self.pair.plain)
        self.set_up_plain(self.pair.plain)
        self.wait_whole(self.pair.plain)
        return Client(self.pair, PLAIN)

    def disturb(self, work):
        """Does what disturbs the client even without the suite. `work` is a script, or a function of a host.

        The plain host shows which services this starts anew. The owner may lose requests until it first answers again.
        """
        def play(host, client):
            client.wait_served(host)
            before, began = starts(host), time.monotonic()
            if callable(work):
                work(host)
            else:
                host.run(work)
            self.check_no_move(began)
            self.wait_whole(host)
            client.wait_served(host)
            print(f'       {host.name} has lost {client.answers(began).count("-")} requests', flush=True)
            return starts(host) - before

        self.due_starts += play(self.pair.plain, self.plain_client)
        self.client.check_served(self.owner, self.served_since)
        play(self.owner, self.client)
        self.served_since = time.monotonic()

    def judge(self, event):
        def suites():
            return [node.show(UNIT, 'InvocationID') for node in (self.owner, self.standby)]

        began = self.served_since = time.monotonic()
        self.due_starts.clear()
        before, running = starts(self.owner), suites()
        event(self)
        time.sleep(AFTERMATH)
        self.check_no_move(began)
        self.wait_well()
        self.wait_whole(self.owner)
        self.check_standby_is_idle()
        started = starts(self.owner) - before
        assert started == self.due_starts, f'the starts were {dict(started)}, and not {dict(self.due_starts)}'
        self.client.check_served(self.owner, self.served_since)
        self.check_no_move(began)
        assert suites() == running, 'the suite has been restarted'


def harmless(event):
    """A decorator for a test that must do no harm. Only if it passes, the next test gets the same site.

    The tests without it are real failures, which show the damage that no client has met so far.
    """
    @functools.wraps(event)
    def test(site):
        site.judge(event)
        site.pair.sound_site = site
    return test
