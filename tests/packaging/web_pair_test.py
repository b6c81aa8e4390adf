#!/usr/bin/env python3
"""Planned moves and reboots of the README's pair break no connection, and fail no request before the deadline.

The clients send 200 requests a second, and have a TLS download and a WebSocket open in each move. Each case can be
played alone. The last line is "N passed, N failed"; exit code 77, with the reason, where this machine cannot do it.
"""
import functools
import sys

from admin_hosts import SUITE, at_once, c, install
from web_hosts import ADDRESS_V6, arguments, make_hosts, words_of_the_readme
from web_moves import Moves, other

import web_clients

SOME = 4
SHORT_DRAIN = 3
ZONE = '''<zone>
  <service name="http"/><service name="https"/><port port="694" protocol="udp"/>
</zone>
'''
HAPROXY = f'''frontend web
    bind :80
    bind :443 ssl crt {web_clients.CERTIFICATE}
    default_backend nginx
backend nginx
    server nginx 127.0.0.1:8080
'''
CASES = []


def with_nginx(function):
    """A case hands its pair on only if it has passed, so that its failure cannot spoil the next one."""
    @functools.wraps(function)
    def case(hosts):
        if not hosts.is_sound:
            hosts.follow_the_readme()
        hosts.is_sound = False
        function(hosts)
        hosts.wait_well()
        hosts.is_sound = True
    CASES.append(case)


def move_often(hosts, count, group='nginx', address=c.ADDRESS, **options):
    with Moves(hosts, address, **options) as moves:
        for _ in range(count):
            moves.move(group)


def reboot_often(hosts, count):
    def reboot(name):
        hosts.reboot(name)
        hosts.wait_well()

    with Moves(hosts, c.ADDRESS) as moves:
        for _ in range(count):
            moves.play(reboot)


@with_nginx
def planned_moves(hosts):
    move_often(hosts, hosts.given.moves)


@with_nginx
def reboots(hosts):
    reboot_often(hosts, hosts.given.reboots)


@with_nginx
def standby(hosts):
    def step_back(name):
        hosts.sh(name, 'hactl standby --stay; hactl active')

    with Moves(hosts, c.ADDRESS) as moves:
        for _ in range(2):
            moves.play(step_back)


@with_nginx
def moves_over_ipv6(hosts):
    hosts.edit('haresources', f'/^node/s|{c.ADDRESS}/24|& IPv6addr::{ADDRESS_V6}/64/eth0|')
    move_often(hosts, SOME, address=ADDRESS_V6)
    hosts.edit('haresources', 's| IPv6addr::[^ ]*||')


@with_nginx
def clients_that_stay_are_reset_at_the_deadline(hosts):
    hosts.edit('ha.cf', f's/^drain .*/drain {SHORT_DRAIN}s\\n#was &/')
    move_often(hosts, SOME, drain=SHORT_DRAIN)
    hosts.edit('ha.cf', '/^drain /d; s/^#was //')


@with_nginx
def moves_with_firewalld(hosts):
    for node in hosts.nodes.values():
        node.write('/etc/firewalld/zones/public.xml', ZONE)
    at_once(hosts.nodes.values(), lambda node: install(node, 'firewalld'))
    hosts.on_both('systemctl start firewalld; nft list table inet firewalld')
    hosts.wait_well()
    move_often(hosts, SOME)
    with Moves(hosts, c.ADDRESS) as moves:
        moves.move('nginx', lambda old: hosts.sh(old, 'firewall-cmd --reload'))
        moves.move('nginx', lambda old: hosts.sh(other(old), 'firewall-cmd --reload'))


def moves_with_haproxy(hosts):
    """Its back end is on the same host, and has to outlast the drain of a shutdown."""
    hosts.is_sound = False
    hosts.start_with(SUITE)
    for node in hosts.nodes.values():
        node.write('/etc/nginx/sites-enabled/tls', web_clients.site(hosts.client_address, ['127.0.0.1:8080']))
        node.write('/root/frontend', HAPROXY)
    at_once(hosts.nodes.values(), lambda node: install(node, 'haproxy'))
    hosts.on_both('rm /etc/nginx/sites-enabled/default; cat /root/frontend >>/etc/haproxy/haproxy.cfg; '
                  'systemctl restart nginx; systemctl restart haproxy')
    hosts.create_pair(*(word.replace('nginx', 'haproxy') for word in words_of_the_readme()))
    hosts.wait_well()
    move_often(hosts, SOME, 'haproxy')
    reboot_often(hosts, 2)


def main():
    parser = arguments(__doc__)
    parser.add_argument('cases', nargs='*')
    parser.add_argument('--moves', type=int, default=100)
    parser.add_argument('--reboots', type=int, default=10)
    given = parser.parse_intermixed_args()
    hosts = make_hosts(given, ['firewalld', 'haproxy'])
    hosts.is_sound = False
    return hosts.play([*CASES, moves_with_haproxy], given.cases)


if __name__ == '__main__':
    sys.exit(main())
