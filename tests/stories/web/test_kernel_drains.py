#!/usr/bin/env python3
"""Drains with Debian 12's kernel and nftables: the moves of tests/packaging/web_pair_test.py on virtual machines.

    web_pair_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

The suite's packages are in BUILD_DIRECTORY/debs. Because the hosts are emulated, they begin as a pair with long
timers, and get fewer clients. The last line is "N passed, N failed".
"""
import os
import pathlib
import subprocess
import sys
import tempfile

import debian_pair
import drbd_pair
from debian_pair import PATIENCE
from drbd_pair import NODES, SERVICE, call, eventually

sys.path += [str(debian_pair.TREE / 'tests' / folder) for folder in ('packaging', 'systemd')]
import web_app  # noqa: E402
import web_clients  # noqa: E402
from cases import check  # noqa: E402
from web_moves import Drains, DrainsToTheDeadline  # noqa: E402

ADDRESSES = ('10.0.0.5', 'fd00::5')
CLIENT = '10.0.0.9'
CLIENTS = {'crowd': {'new': 2, 'busy': 4, 'http2': 4, 'pausing': 16}, 'patience': web_clients.PATIENCE}
DOWNLOAD_SECONDS = 60
SHORT_DRAIN = 10
BOOT_MODULES = ['virtio_pci', 'virtio_net', 'virtio_blk', 'crc32c_generic', 'ext4', 'tun']
FILES = {
    '/etc/ha.d/ha.cf': 'node node1 node2\nkeepalive 2\ndeadtime 30\ninitdead 60\nbcast eth0\nauto_failback off\n'
                       'drain 300s\ndrain_reload on\n'
                       'files nginx /etc/nginx test="nginx -t" reload=nginx.service on=all\n',
    '/etc/ha.d/haresources': f'node1 nginx = {ADDRESSES[0]}/24 IPv6addr::{ADDRESSES[1]}/64/eth0\n',
}
PREPARE = f'''uname -n >/var/www/html/name; truncate --size={web_clients.DOWNLOAD_SIZE} /var/www/html/big
ip address add fd00::$(uname -n | tr -dc 0-9)/64 dev eth0 nodad; systemctl restart nginx'''
WELL = f'hactl status --check --wait --timeout {drbd_pair.PATIENCE // 2}'


class WebPair(debian_pair.DebianPair):
    DISKS = ('root', 'data', 'files')
    interface, client_address = f'net{SERVICE}', CLIENT

    def make_disks(self, files, _empty):
        for name in NODES:
            call('cp', '--sparse=always', self.image.scratch / 'disk', self.directory / f'{name}.root')
            call('truncate', '--size=1M', self.directory / f'{name}.data')
            (self.directory / f'{name}.files').write_bytes(files.ljust(1 << 20, b'\0'))

    def sh(self, name, text):
        code, said = self.run(name, text)
        check(code == 0, f'{name}: {text}: {said}')
        return said

    def wait(self, holds, why):
        check(eventually(holds, 1, PATIENCE), f'not within {PATIENCE} s: {why}')

    def moves_twice(self, kind, address, seconds):
        try:
            with kind(self, address, seconds, **CLIENTS) as moves:
                moves.move('nginx')
                moves.move('nginx')
        except AssertionError as problem:
            print(problem)
            return False
        return True


def story(pair):
    yield 'both hosts boot', pair.on(*NODES)
    yield 'both run nginx', all(pair.pastes(name, PREPARE) for name in NODES)
    yield 'all is well', all(pair.does(name, WELL) for name in NODES)
    for address in ADDRESSES:
        yield f'moves of {address} let the clients go', pair.moves_twice(Drains, address, DOWNLOAD_SECONDS)
    yield 'the deadline is shortened, and the server no longer told', pair.pastes(
        'node1', f'sed -i "/^drain_/d; s/^drain .*/drain {SHORT_DRAIN}s/" /etc/ha.d/ha.cf; hactl apply')
    yield 'clients that stay are reset at the deadline', pair.moves_twice(
        DrainsToTheDeadline, ADDRESSES[0], SHORT_DRAIN)
    yield 'all is still well', pair.does('node1', WELL)


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    os.umask(0o022)
    site = {web_clients.CERTIFICATE: web_clients.make_certificate(),
            '/etc/nginx/sites-enabled/tls': web_clients.site(CLIENT)}
    with tempfile.TemporaryDirectory() as directory:
        image = debian_pair.Image(build / 'debs', kernel, 'bookworm', pathlib.Path(directory), ['nginx', 'nftables'],
                                  BOOT_MODULES, site.items(), ['kernel/net', 'kernel/lib', 'kernel/crypto'])
        drbd_pair.make_network()
        drbd_pair.ip(f'address add {CLIENT}/24 dev net{SERVICE}', f'address add fd00::9/64 dev net{SERVICE} nodad')
        # The application runs here, because the emulated hosts are too slow for it.
        subprocess.Popen(['setpriv', '--pdeathsig', 'KILL', sys.executable, web_app.__file__, CLIENT,
                          str(web_clients.APP_PORT)])
        with WebPair(image, FILES) as pair:
            return debian_pair.play(pair, story(pair), 'nft list ruleset; ip address; timeout 60 hactl status')


if __name__ == '__main__':
    sys.exit(main())
