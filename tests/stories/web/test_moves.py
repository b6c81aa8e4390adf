"""What planned moves and reboots of the README's pair cost real clients, beside keepalived."""
import math

import pytest

from hosts.admin_pair import install, prepare
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories.web.side_by_side import attempt, side_by_side
from stories.web.web_clients import WebSocket
from stories.web.web_moves import BUSY, PAUSING, Drains, DrainsToTheDeadline, other
from stories.web.web_pair import ADDRESS_V6, web_pair
from stories.web.web_tools import Keepalived, Suite

SOME = 4
SHORT_DRAIN = 3
ZONE = '''<zone>
  <service name="http"/><service name="https"/><port port="694" protocol="udp"/>
</zone>
'''
IDLE_CLOSE = 'option idle-close-on-response'


def move_and_reboot(pair, tool, moves, reboots):
    """Returns the numbers of failed requests, for the comparison of the tools."""
    def reboot(owner):
        pair.reboot(pair.nodes[owner])
        tool.settle()

    with tool.Moves(pair, ADDRESS) as played:
        for what, event, count in ('moves', tool.move, moves), ('reboots', reboot, reboots):
            for _ in range(count):
                played.play(event)
            failed = [played.failed(BUSY), played.failed(PAUSING)]
            print(f'       after {count} {what}, the busy and HTTP/2 clients have failed {failed[0]} requests '
                  f'in all, and the pausing ones {failed[1]}', flush=True)
    return failed


def share_for_haproxy(given):
    return math.ceil(given.moves / 5), math.ceil(given.reboots * 3 / 10)


def move_often(moves, count=SOME):
    with moves:
        for _ in range(count):
            moves.move('nginx')


def moves_and_reboots_with_nginx(pair, tool):
    return move_and_reboot(pair, tool, pair.given.moves, pair.given.reboots)


def moves_and_reboots_with_haproxy(pair, tool):
    return move_and_reboot(pair, tool, *share_for_haproxy(pair.given))


def haproxy_closes_no_idle_connection(pair, tool):
    tool.change_server(f'sed -i "/^frontend/a {IDLE_CLOSE}" /etc/haproxy/haproxy.cfg')
    tool.settle()
    return move_and_reboot(pair, tool, *share_for_haproxy(pair.given))


def a_long_download_survives_a_move(pair, tool):
    with Drains(pair, ADDRESS, pair.given.download) as moves:
        moves.play(tool.move)


def standby(pair, _tool):
    with Drains(pair, ADDRESS) as moves:
        for _ in range(2):
            moves.play(lambda owner: pair.nodes[owner].run('hactl standby --stay; hactl active'))


def moves_over_ipv6(pair, _tool):
    pair.edit('haresources', f'/^node/s|{ADDRESS}/24|& IPv6addr::{ADDRESS_V6}/64/eth0|')
    move_often(Drains(pair, ADDRESS_V6))
    pair.edit('haresources', 's| IPv6addr::[^ ]*||')


def clients_that_stay_are_reset_at_the_deadline(pair, _tool):
    pair.edit('ha.cf', f's/^drain_/#was &/; s/^drain .*/drain {SHORT_DRAIN}s\\n#was &/')
    move_often(DrainsToTheDeadline(pair, ADDRESS, SHORT_DRAIN))
    pair.edit('ha.cf', '/^drain /d; s/^#was //')


def a_drain_activates_no_edit(pair, tool):
    """certbot reloads nginx behind systemd's back, which counts as well as any other reload."""
    def reloads_on(name):
        return pair.nodes[name].run('journalctl -u ha-suite -o json').count('"drain-reloaded"')

    pair.nodes['node1'].run('hactl move nginx node1 --wait-drained')
    for change, reloads in ('touch /etc/nginx/nginx.conf', 0), ('nginx -s reload; sleep 1', 1):
        before = reloads_on('node1')
        pair.nodes['node1'].run(change)
        websocket = WebSocket(ADDRESS)
        tool.move('node1')
        websocket.close()
        pair.nodes['node1'].run('hactl move nginx node2 --wait-drained; hactl move nginx node1 --wait-drained')
        assert not websocket.error, f'the move has broken the WebSocket: {websocket.error!r}'
        pair.wait(lambda: reloads_on('node1') == before + reloads, f'{reloads} reloads follow "{change}"')


def moves_with_firewalld(pair, _tool):
    for node in pair.nodes.values():
        node.write('/etc/firewalld/zones/public.xml', ZONE)
    at_once(pair.nodes.values(), lambda node: install(node, 'firewalld'))
    pair.on_both('systemctl start firewalld; nft list table inet firewalld')
    pair.wait_well()
    move_often(Drains(pair, ADDRESS))
    with Drains(pair, ADDRESS) as moves:
        moves.move('nginx', lambda old: pair.nodes[old].run('firewall-cmd --reload'))
        moves.move('nginx', lambda old: pair.nodes[other(old)].run('firewall-cmd --reload'))


WITH_HAPROXY = [moves_and_reboots_with_haproxy, haproxy_closes_no_idle_connection]
PAIRS = {
    'nginx': (Suite, 'nginx', [moves_and_reboots_with_nginx]),
    'nginx-keepalived': (Keepalived, 'nginx', [moves_and_reboots_with_nginx]),
    'haproxy': (Suite, 'haproxy', [*WITH_HAPROXY, a_long_download_survives_a_move]),
    'haproxy-keepalived': (Keepalived, 'haproxy', WITH_HAPROXY),
    'nginx-others': (Suite, 'nginx', [a_long_download_survives_a_move, standby, moves_over_ipv6,
                                      clients_that_stay_are_reset_at_the_deadline, a_drain_activates_no_edit,
                                      moves_with_firewalld]),
}


def play(name, stories, root, packages, given):
    """A story hands its pair on only if it has passed, so that its failure cannot spoil the next one."""
    def on_sound_pair(story):
        if not is_sound:
            tool.set_up()
            pair.outside.power_off()
        value = story(pair, tool)
        tool.settle()
        return value

    kind, server, _ = PAIRS[name]
    with web_pair(root, packages) as pair:
        pair.given, tool = given, kind(pair, server)
        outcomes, is_sound = {}, False
        for story in stories:
            outcomes[story] = attempt(pair, on_sound_pair, story)
            is_sound = not outcomes[story].failure
        return outcomes


@pytest.fixture(scope='module')
def value_of(request, build):
    root = prepare(build, ['nftables', 'firewalld', 'haproxy', 'keepalived'])
    with side_by_side(request, play, len(PAIRS), root, build / 'debs', request.config.option) as value_of:
        yield value_of


@pytest.mark.parametrize('name, story', [(name, story) for name in PAIRS for story in PAIRS[name][2]])
def test_pair(value_of, name, story):
    value_of(name, story)


@pytest.mark.parametrize('clients', [0, 1], ids=['busy', 'pausing'])
@pytest.mark.parametrize('server, compared, factors', [('nginx', moves_and_reboots_with_nginx, (20, 4)),
                                                       ('haproxy', moves_and_reboots_with_haproxy, (20, 4)),
                                                       ('haproxy', haproxy_closes_no_idle_connection, (20, 20))])
def test_keepalived_fails_more_requests_by_a_factor(value_of, server, compared, factors, clients):
    ours, theirs = (value_of(name, compared)[clients] for name in (server, f'{server}-keepalived'))
    assert theirs > 0 and ours * factors[clients] <= theirs
