"""What all events of no_harm_test.py have in common: a site on the pair and on the plain host, and the verdict."""
import collections
import functools
import time

from admin_hosts import AFTERMATH, PLAIN, SUITE, Client, at_once, c, check, install, shell

STARTS = '/srv/runs/starts'  # each service adds its name whenever it starts


def starts(host):
    return collections.Counter(host.run('cat', STARTS).split())


class Site:
    """A subclass says how one host gets the service, and how the pair takes it over."""

    def __init__(self, hosts):
        hosts.start_afresh()
        self.hosts, self.outside = hosts, hosts.outside
        self.owner, self.standby = hosts.nodes.values()
        self.due_starts = collections.Counter()  # what the current event starts even without the suite
        self.served_since = 0.0
        for host in hosts.every_host():
            host.write(STARTS, '')
        at_once(hosts.nodes.values(), lambda node: install(node, SUITE))
        self.set_up_pair()
        self.client = Client(hosts, c.ADDRESS)
        self.wait_whole(self.owner)
        self.client.wait_served(self.owner)
        self.wait_well()

    def wait_well(self):
        self.hosts.wait_well()

    @functools.cached_property
    def plain_client(self):
        self.hosts.switch_on(self.hosts.plain)
        self.set_up_plain(self.hosts.plain)
        self.wait_whole(self.hosts.plain)
        return Client(self.hosts, PLAIN)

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
                shell(host, work)
            self.hosts.check_no_move(began)
            self.wait_whole(host)
            client.wait_served(host)
            print(f'       {host.name} has lost {client.answers(began).count("-")} requests', flush=True)
            return starts(host) - before

        self.due_starts += play(self.hosts.plain, self.plain_client)
        self.client.check_served(self.owner, self.served_since)
        play(self.owner, self.client)
        self.served_since = time.monotonic()

    def judge(self, event):
        def suites():
            return [node.show(c.UNIT, 'InvocationID') for node in (self.owner, self.standby)]

        began = self.served_since = time.monotonic()
        self.due_starts.clear()
        before, running = starts(self.owner), suites()
        event(self)
        time.sleep(AFTERMATH)
        self.hosts.check_no_move(began)
        self.wait_well()
        self.wait_whole(self.owner)
        self.check_standby_is_idle()
        started = starts(self.owner) - before
        check(started == self.due_starts, f'the starts were {dict(started)}, and not {dict(self.due_starts)}')
        self.client.check_served(self.owner, self.served_since)
        self.hosts.check_no_move(began)
        check(suites() == running, 'the suite has been restarted')

    @classmethod
    def take(cls, hosts):
        """An event hands its site on only if it has passed, so that its failure cannot spoil the next one."""
        site, hosts.site = hosts.site, None
        return site if isinstance(site, cls) else cls(hosts)

    @classmethod
    def event(cls, function):
        """A decorator for what must do no harm."""
        @functools.wraps(function)
        def case(hosts):
            site = cls.take(hosts)
            site.judge(function)
            hosts.site = site
        cls.cases.append(case)

    @classmethod
    def ending(cls, function):
        """A decorator for a real failure, which shows the damage that no client has met so far."""
        cls.cases.append(functools.wraps(function)(lambda hosts: function(cls.take(hosts))))
