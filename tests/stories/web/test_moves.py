#!/usr/bin/env python3
"""What planned moves and reboots of the README's pair cost real clients, beside keepalived.

Several pairs play side by side, each in a process and a network of its own. Each case can be played alone. The last
line is "N passed, N failed"; exit code 77, with the reason, where this machine cannot do it.
"""
import argparse
import concurrent.futures
import functools
import json
import math
import pathlib
import re
import subprocess
import sys
import tempfile

from admin_hosts import at_once, c, install, machine
from cases import check
from web_clients import WebSocket
from web_hosts import ADDRESS_V6, arguments, make_hosts, make_root
from web_moves import BUSY, PAUSING, Drains, DrainsToTheDeadline, other
from web_tools import Keepalived, Suite

SOME = 4
SHORT_DRAIN = 3
ZONE = '''<zone>
  <service name="http"/><service name="https"/><port port="694" protocol="udp"/>
</zone>
'''
IDLE_CLOSE = 'option idle-close-on-response'
# By what factor keepalived's failed requests must exceed the suite's, for the busy and for the pausing clients.
FACTORS = {'nginx': (20, 4), 'HAProxy': (20, 4), f'HAProxy and {IDLE_CLOSE}': (20, 20)}


def case(function):
    """A case hands its pair on only if it has passed, so that its failure cannot spoil the next one."""
    @functools.wraps(function)
    def on_sound_pair(hosts):
        if not hosts.is_sound:
            hosts.tool.set_up()
            hosts.outside.power_off()
        hosts.is_sound = False
        function(hosts, hosts.tool)
        hosts.tool.settle()
        hosts.is_sound = True
    return on_sound_pair


def move_and_reboot(hosts, tool, name, moves, reboots):
    """Leaves the numbers of failed requests under `name`, for the comparison of the tools."""
    def reboot(owner):
        hosts.reboot(owner)
        tool.settle()

    with tool.Moves(hosts, c.ADDRESS) as played:
        for what, event, count in ('moves', tool.move, moves), ('reboots', reboot, reboots):
            for _ in range(count):
                played.play(event)
            failed = [played.failed(BUSY), played.failed(PAUSING)]
            print(f'       {name}: after {count} {what}, the busy and HTTP/2 clients have failed {failed[0]} requests '
                  f'in all, and the pausing ones {failed[1]}', flush=True)
        (hosts.given.counts / f'{type(tool).__name__} {name}').write_text(json.dumps(failed))


def share_for_haproxy(given):
    return math.ceil(given.moves / 5), math.ceil(given.reboots * 3 / 10)


def move_often(moves, count=SOME):
    with moves:
        for _ in range(count):
            moves.move('nginx')


@case
def moves_and_reboots_with_nginx(hosts, tool):
    move_and_reboot(hosts, tool, 'nginx', hosts.given.moves, hosts.given.reboots)


@case
def moves_and_reboots_with_haproxy(hosts, tool):
    move_and_reboot(hosts, tool, 'HAProxy', *share_for_haproxy(hosts.given))


@case
def haproxy_closes_no_idle_connection(hosts, tool):
    tool.change_server(f'sed -i "/^frontend/a {IDLE_CLOSE}" /etc/haproxy/haproxy.cfg')
    tool.settle()
    move_and_reboot(hosts, tool, f'HAProxy and {IDLE_CLOSE}', *share_for_haproxy(hosts.given))


@case
def a_long_download_survives_a_move(hosts, tool):
    with Drains(hosts, c.ADDRESS, hosts.given.download) as moves:
        moves.play(tool.move)


@case
def standby(hosts, _tool):
    with Drains(hosts, c.ADDRESS) as moves:
        for _ in range(2):
            moves.play(lambda owner: hosts.sh(owner, 'hactl standby --stay; hactl active'))


@case
def moves_over_ipv6(hosts, _tool):
    hosts.edit('haresources', f'/^node/s|{c.ADDRESS}/24|& IPv6addr::{ADDRESS_V6}/64/eth0|')
    move_often(Drains(hosts, ADDRESS_V6))
    hosts.edit('haresources', 's| IPv6addr::[^ ]*||')


@case
def clients_that_stay_are_reset_at_the_deadline(hosts, _tool):
    hosts.edit('ha.cf', f's/^drain_/#was &/; s/^drain .*/drain {SHORT_DRAIN}s\\n#was &/')
    move_often(DrainsToTheDeadline(hosts, c.ADDRESS, SHORT_DRAIN))
    hosts.edit('ha.cf', '/^drain /d; s/^#was //')


@case
def a_drain_activates_no_edit(hosts, tool):
    """certbot reloads nginx behind systemd's back, which counts as well as any other reload."""
    def reloads_on(name):
        return hosts.sh(name, 'journalctl -u ha-suite -o json').count('"drain-reloaded"')

    hosts.sh('node1', 'hactl move nginx node1 --wait-drained')
    for change, reloads in ('touch /etc/nginx/nginx.conf', 0), ('nginx -s reload; sleep 1', 1):
        before = reloads_on('node1')
        hosts.sh('node1', change)
        websocket = WebSocket(c.ADDRESS)
        tool.move('node1')
        websocket.close()
        hosts.sh('node1', 'hactl move nginx node2 --wait-drained; hactl move nginx node1 --wait-drained')
        check(not websocket.error, f'the move has broken the WebSocket: {websocket.error!r}')
        hosts.wait(lambda: reloads_on('node1') == before + reloads, f'{reloads} reloads follow "{change}"')


@case
def moves_with_firewalld(hosts, _tool):
    for node in hosts.nodes.values():
        node.write('/etc/firewalld/zones/public.xml', ZONE)
    at_once(hosts.nodes.values(), lambda node: install(node, 'firewalld'))
    hosts.on_both('systemctl start firewalld; nft list table inet firewalld')
    hosts.wait_well()
    move_often(Drains(hosts, c.ADDRESS))
    with Drains(hosts, c.ADDRESS) as moves:
        moves.move('nginx', lambda old: hosts.sh(old, 'firewall-cmd --reload'))
        moves.move('nginx', lambda old: hosts.sh(other(old), 'firewall-cmd --reload'))


WITH_HAPROXY = [moves_and_reboots_with_haproxy, haproxy_closes_no_idle_connection]
PAIRS = {
    'nginx': (Suite, 'nginx', [moves_and_reboots_with_nginx]),
    'nginx, keepalived': (Keepalived, 'nginx', [moves_and_reboots_with_nginx]),
    'HAProxy': (Suite, 'haproxy', [*WITH_HAPROXY, a_long_download_survives_a_move]),
    'HAProxy, keepalived': (Keepalived, 'haproxy', WITH_HAPROXY),
    'nginx, other cases': (Suite, 'nginx', [a_long_download_survives_a_move, standby, moves_over_ipv6,
                                            clients_that_stay_are_reset_at_the_deadline, a_drain_activates_no_edit,
                                            moves_with_firewalld]),
}


def chosen_cases(given, pair):
    return [function for function in PAIRS[pair][2] if not given.cases or function.__name__ in given.cases]


def play_pair(given):
    tool, server, _ = PAIRS[given.pair]
    hosts = make_hosts(given)
    hosts.tool, hosts.is_sound = tool(hosts, server), False
    return hosts.play(chosen_cases(given, given.pair), [])


def play_apart(pair, counts):
    """Plays a pair in a process of its own. Returns how many of its cases have passed."""
    passed = 0
    command = ['setpriv', '--pdeathsig', 'TERM', 'unshare', '--net', '--mount', '--propagation', 'private', '--',
               sys.executable, *sys.argv, '--pair', pair, '--counts', counts]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        for line in process.stdout:
            if total := re.fullmatch(r'(\d+) passed, \d+ failed\n', line):
                passed = int(total[1])
            else:
                print(f'{pair + ":":<21}{line}', end='', flush=True)
    return passed


def compare(counts):
    """Yields whether each ratio is kept. A case that has left no numbers has failed already, or was not chosen."""
    for name, factors in FACTORS.items():
        files = [counts / f'{tool.__name__} {name}' for tool in (Suite, Keepalived)]
        if not all(file.exists() for file in files):
            continue
        for clients, factor, ours, theirs in zip(('busy and HTTP/2', 'pausing'), factors,
                                                 *(json.loads(file.read_text()) for file in files)):
            is_kept = theirs > 0 and ours * factor <= theirs
            print(f'{"ok    " if is_kept else "FAILED"} with {name}, {clients} clients failed {ours} requests, and '
                  f'{theirs} under keepalived; the limit is 1/{factor} of that')
            yield is_kept


def main():
    parser = arguments(__doc__)
    parser.add_argument('cases', nargs='*')
    parser.add_argument('--moves', type=int, default=100, help='with nginx; HAProxy gets a fifth of them')
    parser.add_argument('--reboots', type=int, default=10, help='with nginx; HAProxy gets three tenths of them')
    parser.add_argument('--download', type=float, default=300, help='the seconds of the long download')
    parser.add_argument('--pair', help=argparse.SUPPRESS)
    parser.add_argument('--counts', type=pathlib.Path, help=argparse.SUPPRESS)
    given = parser.parse_intermixed_args()
    if given.pair:
        return play_pair(given)
    names = dict.fromkeys(function.__name__ for _, _, functions in PAIRS.values() for function in functions)
    if unknown := set(given.cases) - set(names):
        raise SystemExit('\n  '.join([f'There is no case {min(unknown)}. The cases are:', *names]))
    make_root(given, ['firewalld', 'haproxy', 'keepalived'])
    machine.enter_namespaces()
    pairs = [pair for pair in PAIRS if chosen_cases(given, pair)]
    with tempfile.TemporaryDirectory() as counts, concurrent.futures.ThreadPoolExecutor(len(pairs)) as pool:
        passed = sum(pool.map(lambda pair: play_apart(pair, counts), pairs))
        ratios = list(compare(pathlib.Path(counts)))
    failed = sum(len(chosen_cases(given, pair)) for pair in pairs) - passed + ratios.count(False)
    print(f'{passed + ratios.count(True)} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
