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
from nginx_events import REINSTALLED, STANDALONE, Nginx
from services_test import problems
from web_hosts import arguments
from web_moves import wait_drained

# certbot's own server needs port 80, which nginx has on this standby. And if nginx is stopped for it on the owner, the
# address leaves that host before the challenge, unless the group is in maintenance. On a frozen disk, nginx hangs.
UNFIT = ['the_standby_has_a_certificate_of_its_own_for_a_while', 'certbot_stops_nginx_to_use_its_port',
         'a_snapshot_freezes_each_disk']
ENDINGS = ['the_standby_serves_the_newest_certificate_when_the_lease_ends', 'a_deployment_fails_and_is_taken_back',
           'the_name_of_a_backend_resolves_late']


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

    def add_worker(self):
        self.hosts.on_both('systemctl start worker')
        shell(self.owner, "echo 'health nginx interval=200ms service worker.service' >>/etc/ha.d/ha.cf; hactl apply")
        for node, peer in (self.owner, self.standby), (self.standby, self.owner):
            node.run('hactl', 'init', '--on-both', 'worker.service', '--peer', peer.name)

    def remove_worker(self):
        shell(self.owner, "sed -i '/worker.service/d' /etc/ha.d/ha.cf; hactl apply")
        self.hosts.on_both('systemctl disable --now worker')

    def check_standby_is_idle(self):
        self.wait_whole(self.standby)
        wait_drained(self.hosts)


@OnBoth.event
def certbot_stops_nginx_during_a_maintenance(site):
    def get_certificate(host):
        shell(host, STANDALONE.format(name=f'{host.name}.example.test'))
        if host is site.owner:
            site.hosts.wait(lambda: 'health-fails' not in problems(host), 'the health check passes again')
            shell(host, 'hactl maintenance off; hactl apply')

    site.owner.run('hactl', 'maintenance', 'on')
    Nginx.disturb(site, get_certificate)


@OnBoth.event
def a_snapshot_freezes_each_disk_for_a_moment(site):
    site.hosts.freeze_disk(site.standby, 3)
    site.hosts.freeze_disk(site.owner, 3)


@OnBoth.event
def a_snapshot_freezes_the_disk_until_nginx_counts_as_hung(site):
    site.disturb(lambda host: site.hosts.freeze_disk(host, 15))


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
