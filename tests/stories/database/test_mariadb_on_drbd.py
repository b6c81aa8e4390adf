#!/usr/bin/env python3
"""The recipe for MariaDB on DRBD (docs/guide/mariadb.md), on two hosts with Debian and systemd, while a client writes.

    mariadb_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY [SUITE]

The suite's packages are in BUILD_DIRECTORY/debs. SUITE names the Debian of the hosts, by default trixie. The
commands come from docs/guide/drbd.md and docs/guide/mariadb.md. Because the hosts are emulated, they begin with
all packages installed, and as a pair with long timers. The last line is "N passed, N failed".
"""
import contextlib
import itertools
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import threading

import debian_pair
import drbd_pair
from debian_pair import PATIENCE, manual
from drbd_pair import NODES, SERVICE, call, eventually

PACKAGES = ['drbd-utils', 'mariadb-server']
DEVICE, RECIPE = ('drbd.md', 'Making the disk'), ('mariadb.md', 'MariaDB on DRBD')
SCHEMA = """create database shop; create table shop.orders (n int primary key);
create user shop identified by 'secret'; grant all on shop.* to shop"""

FILES = {
    '/etc/ha.d/ha.cf': 'node node1 node2\nkeepalive 2\ndeadtime 30\ninitdead 60\nbcast eth0\nauto_failback off\n',
    '/etc/ha.d/haresources': 'node1 db = 10.0.0.5/24\n',
    '/etc/drbd.d/global_common.conf': '''global { usage-count no; cmd-timeout-short 0; }
common { net { ping-timeout 100; timeout 90; } disk { c-plan-ahead 0; resync-rate 20M; } }
''',
}


class MariadbPair(debian_pair.DebianPair):
    """Its acknowledged records are the rows of the client."""

    DISKS = ('root', 'data', 'files')

    def make_disks(self, files, _empty):
        for name in NODES:
            call('cp', '--sparse=always', self.image.scratch / 'disk', self.directory / f'{name}.root')
            call('truncate', '--size=300M', self.directory / f'{name}.data')
            (self.directory / f'{name}.files').write_bytes(files.ljust(1 << 20, b'\0'))

    def ask(self, statement):
        """A late client is killed, and its row counts as not acknowledged."""
        return subprocess.run(['timeout', '-s', 'KILL', '60', 'chroot', self.image.root, 'mariadb', '--host=10.0.0.5',
                               '--user=shop', '--password=secret', '--connect-timeout=10', 'shop', '-Ne', statement],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)

    @contextlib.contextmanager
    def client(self):
        done = threading.Event()

        def insert():
            for row in itertools.count():
                if self.ask(f'insert into orders values ({row})').returncode == 0:
                    self.acknowledged.append(str(row))
                if done.wait(0.1):
                    return
        thread = threading.Thread(target=insert)
        thread.start()
        try:
            yield
        finally:
            done.set()
            thread.join()

    def serves(self, name):
        """The client writes to that host, which has every row that was ever acknowledged."""
        if not eventually(lambda: self.ask('select @@hostname').stdout.strip() == name, 2, PATIENCE):
            return False
        count = len(self.acknowledged)
        if not eventually(lambda: len(self.acknowledged) > count + 20):
            return False
        wanted = set(self.acknowledged)
        lost = wanted - set(self.ask('select n from orders').stdout.split())
        self.note('test', f'{name} lacks {len(lost)} of {len(wanted)} rows: {sorted(lost)}')
        return not lost


def story(pair):
    yield 'both hosts boot', pair.on(*NODES)
    yield 'node1 has a database', pair.pastes('node1', f'mariadb -e "{SCHEMA}"')
    yield 'the user mysql has another number on node2', pair.pastes(
        'node2', 'systemctl stop mariadb; usermod --uid 900 mysql; chown -R mysql /var/lib/mysql /run/mysqld')
    for line in manual(*DEVICE, 'both#').splitlines():
        where, command = re.split('# +', line)
        yield line, all(pair.pastes(name, command) for name in NODES if where in ('both', name))
    for name in NODES:
        yield f'{name} is prepared', pair.pastes(name, manual(*RECIPE, 'apt install'))
    yield 'the database is copied to the device', pair.pastes('node1', manual(*RECIPE, 'mount'))
    yield 'the database is handed to the suite', pair.pastes('node1', (
        f'cat >/etc/ha.d/haresources <<END\n{manual(*RECIPE, "node1 db")}END\n'
        f'cat >>/etc/ha.d/ha.cf <<END\n{manual(*RECIPE, "agent_timeout")}END\nhactl apply --restart\n'))
    yield 'the client writes to node1', pair.serves('node1')
    yield 'there are two copies', pair.gets_two_copies('node1')
    yield 'no server starts on the standby', pair.pastes(
        'node2', 'cp -a /var/lib/mysql /srv/db/; systemctl start mariadb; ! pidof mariadbd')
    yield 'the group is moved', pair.does('node1', 'hactl move db node2')
    yield 'node2 has every row', pair.serves('node2')
    yield 'there are two copies again', pair.gets_two_copies('node2')
    pair.off('node2')
    yield 'node2 loses power, and node1 takes over with every row', pair.serves('node1')
    yield 'node2 returns as the standby', pair.on('node2') and pair.gets_two_copies('node1')
    yield 'the client still writes', pair.serves('node1')
    yield 'all is well', pair.does('node1', 'hactl status --check --wait --timeout 120')


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    os.umask(0o022)
    with tempfile.TemporaryDirectory() as directory:
        image = debian_pair.Image(build / 'debs', kernel, (sys.argv[3:] or ['trixie'])[0], pathlib.Path(directory),
                                  PACKAGES, drbd_pair.MODULES)
        drbd_pair.make_network()
        drbd_pair.ip(f'address add 10.0.0.9/24 dev net{SERVICE}')
        files = {**FILES, '/etc/drbd.d/r0.res': manual(*DEVICE, 'resource r0')}
        with MariadbPair(image, files, witness=True) as pair, pair.client():
            return debian_pair.play(pair, story(pair), 'cat /proc/drbd; timeout 60 hactl status')


if __name__ == '__main__':
    sys.exit(main())
