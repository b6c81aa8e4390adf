"""Drains with Debian 12's kernel and nftables: the moves of test_moves.py on virtual machines.

Because the hosts are emulated, they begin as a pair with long timers, and get fewer clients.
"""
import sys

import pytest

from hosts.qemu import CLIENT, LONG_PATIENCE, PATIENCE, SERVICE, DebianPair, ip
from hosts.qemu_images import DebianImage
from stories.web import web_app, web_clients
from stories.web.web_moves import Drains, DrainsToTheDeadline, Moves, other, wait_drained

ADDRESSES = ('10.0.0.5', 'fd00::5')
CLIENTS = {'crowd': {'new': 2, 'busy': 4, 'http2': 4, 'pausing': 16}, 'patience': 60}
DOWNLOAD_SECONDS = 60
SHORT_DRAIN = 10
# A reload of nginx closes the connections whose request is not at the application just then. The emulator stretches
# the rest of a request's way, so the page is slower too.
PAGE_SECONDS = 2
FILES = {
    '/etc/ha.d/ha.cf': 'node node1 node2\nkeepalive 2\ndeadtime 30\ninitdead 60\nbcast eth0\nauto_failback off\n'
                       'drain 300s\ndrain_reload on\n'
                       'files nginx /etc/nginx test="nginx -t" reload=nginx.service on=all\n',
    '/etc/ha.d/haresources': f'node1 nginx = {ADDRESSES[0]}/24 IPv6addr::{ADDRESSES[1]}/64/eth0\n',
}
PREPARE = f'''uname -n >/var/www/html/name; truncate --size={web_clients.DOWNLOAD_SIZE} /var/www/html/big
ip address add fd00::$(uname -n | tr -dc 0-9)/64 dev eth0 nodad; systemctl restart nginx'''


class DrainingPair(DebianPair):
    interface, client_address = f'net{SERVICE}', CLIENT
    patience = LONG_PATIENCE


@pytest.fixture(scope='module')
def pair(build, scratch):
    image = DebianImage(build, scratch, 'bookworm', ['nginx', 'nftables'], ['tun'],
                        ['kernel/net', 'kernel/lib', 'kernel/crypto'])
    site = {web_clients.CERTIFICATE: web_clients.make_certificate(),
            '/etc/nginx/sites-enabled/tls': web_clients.site(CLIENT)}
    with DrainingPair(image, FILES | site) as pair:
        ip(f'address add fd00::9/64 dev {pair.interface} nodad')
        # The application runs here, because the emulated hosts are too slow for it.
        pair.start('application', sys.executable, web_app.__file__, CLIENT, str(web_clients.APP_PORT),
                   str(PAGE_SECONDS))
        yield pair


def move_twice(moves):
    with moves:
        moves.move('nginx')
        moves.move('nginx')


def test_both_hosts_run_nginx(pair):
    pair.boot()
    pair.on_both(PREPARE)
    for node in pair.both:
        node.wait_well(PATIENCE // 2)


def test_the_first_drain_of_each_host_loads_its_modules(pair):
    """In an emulator that can take longer than the suite waits for a drain, so these moves may reset clients."""
    def can_forward(name):
        return 'nft_fwd_netdev' in pair.nodes[name].run('cat /proc/modules').split()

    def move(old):
        pair.nodes[old].run(f'hactl move nginx {other(old)}')
        pair.wait(lambda: can_forward(old), f'{old} loads the module that forwards packets')

    assert not any(map(can_forward, pair.nodes))
    with Moves(pair, ADDRESSES[0], **CLIENTS) as moves:
        for _ in pair.both:
            moves.play(move)
            wait_drained(pair)


@pytest.mark.parametrize('address', ADDRESSES)
def test_moves_let_the_clients_go(pair, address):
    move_twice(Drains(pair, address, DOWNLOAD_SECONDS, **CLIENTS))


def test_clients_that_stay_are_reset_at_the_deadline(pair):
    pair.node1.run(f'sed -i "/^drain_/d; s/^drain .*/drain {SHORT_DRAIN}s/" /etc/ha.d/ha.cf; hactl apply')
    move_twice(DrainsToTheDeadline(pair, ADDRESSES[0], SHORT_DRAIN, **CLIENTS))
    pair.node1.wait_well(PATIENCE // 2)
