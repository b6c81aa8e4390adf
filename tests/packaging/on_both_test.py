#!/usr/bin/env python3
"""The ordinary year of no_harm_test.py, for a pair whose nginx runs on both hosts.

Here the address follows the health of nginx. So it may move in an event that disturbs the client even without the
suite, and in no other. The last line is "N passed, N failed"; exit code 77, with the reason, where this machine
cannot do it.
"""
import sys
import time

from admin_hosts import AdminHosts, at_once, install, machine, prepare, shell
from hosts_test import debs_in
from nginx_events import REINSTALLED, Nginx
from web_hosts import arguments
from web_moves import wait_drained

# certbot's own server needs port 80, which nginx has on this standby.
UNFIT = ['the_standby_has_a_certificate_of_its_own_for_a_while']
ENDINGS = ['the_standby_serves_the_newest_certificate_when_the_lease_ends']


class BothHosts(AdminHosts):
    site = None
    moved_back_at = 0.0

    def sh(self, name, text):
        return shell(self.nodes[name], text)

    def create_pair(self, *words):
        super().create_pair('--on-both', *words)

    def check_no_move(self, since):
        super().check_no_move(max(since, self.moved_back_at))


class OnBoth(Nginx):
    cases = []

    def set_up_pair(self):
        at_once(self.hosts.nodes.values(), lambda node: install(node, 'nftables'))
        super().set_up_pair()

    def disturb(self, work):
        def work_and_move_back(host):
            if callable(work):
                work(host)
            else:
                shell(host, work)
            if host is self.owner:
                self.hosts.wait_well()
                host.run('hactl', 'move', 'nginx', host.name)
                wait_drained(self.hosts)
                self.hosts.moved_back_at = time.monotonic()
        super().disturb(work_and_move_back)

    def check_standby_is_idle(self):
        self.wait_whole(self.standby)
        wait_drained(self.hosts)


for case in Nginx.cases:
    if case.__name__ not in UNFIT:
        (OnBoth.ending if case.__name__ in ENDINGS else OnBoth.event)(case.__wrapped__)


def main():
    parser = arguments(__doc__)
    parser.add_argument('events', nargs='*')
    given = parser.parse_args()
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        return 77
    root = prepare(given.roots, debs_in(given.packages), ['--reinstall', 'nftables', *REINSTALLED])
    machine.enter_namespaces()
    return BothHosts(root, given.packages, machine.scratch_directory()).play(OnBoth.cases, given.events)


if __name__ == '__main__':
    sys.exit(main())
