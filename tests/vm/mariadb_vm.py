#!/usr/bin/env python3
"""The recipe for MariaDB on DRBD (docs/guide/mariadb.md), on two hosts with Debian and systemd, while a client writes.

    mariadb_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY [SUITE]

The suite's packages are in BUILD_DIRECTORY/debs. SUITE names the Debian of the hosts, by default trixie. The
commands come from docs/guide/drbd.md and docs/guide/mariadb.md. Because the hosts are emulated, they begin with
all packages installed, and as a pair with long timers. The last line is "N passed, N failed".
"""
import base64
import contextlib
import itertools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import threading

import drbd_pair
import machine
from drbd_pair import NODES, SERVICE, Host, Pair, call, eventually, write

TREE = pathlib.Path(__file__).resolve().parents[2]
PACKAGES = ['systemd-sysv', 'udev', 'dbus', 'iproute2', 'kmod', 'e2fsprogs', 'drbd-utils', 'mariadb-server']
DEVICE, RECIPE = ('drbd.md', 'From two empty disks to a service'), ('mariadb.md', 'MariaDB on DRBD')
PATIENCE = 3 * drbd_pair.PATIENCE  # for a boot, and for the start of the server
SCHEMA = """create database shop; create table shop.orders (n int primary key);
create user shop identified by 'secret'; grant all on shop.* to shop"""

FILES = {
    '/etc/ha.d/ha.cf': 'node node1 node2\nkeepalive 2\ndeadtime 30\ninitdead 60\nbcast eth0\nauto_failback off\n',
    '/etc/ha.d/haresources': 'node1 db = 10.0.0.5/24\n',
    '/etc/drbd.d/global_common.conf': '''global { usage-count no; cmd-timeout-short 0; }
common { net { ping-timeout 100; timeout 90; } disk { c-plan-ahead 0; resync-rate 20M; } }
''',
}
# The first process. The files of the pair are unpacked at the first boot only.
INIT = f'''#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
modprobe -a {' '.join(drbd_pair.MODULES)}
mount -t ext4 /dev/vda /root
[ -e /root/etc/ha.d/ha.cf ] || (cd /root && cpio -idu < /dev/vdc)
echo "node$number" > /root/etc/hostname
ip link set lo up
for card in 0 1 2; do
    ip link set "eth$card" address "52:54:00:00:0$number:0$card" up
    ip address add "10.0.$card.$number/24" brd + dev "eth$card"
done
exec switch_root /root /sbin/init
'''
# The other end of Host.run().
ORDERS = '''#!/bin/bash
exec < /dev/ttyS1 > /dev/ttyS1
stty raw -echo
echo "VM: ready" > /dev/console
while read -r word serial order; do
    [ "$word" = run ] || continue
    (eval "$order") < /dev/null > /run/answer 2>&1
    code=$?
    echo "@@BEGIN $serial"
    cat /run/answer
    echo "@@END $serial $code"
done
'''
HOST_FILES = {
    '/usr/local/bin/orders': ORDERS,
    '/etc/systemd/system/orders.service': '[Service]\nExecStart=/usr/local/bin/orders\n',
    '/etc/systemd/journald.conf.d/console.conf': '[Journal]\nForwardToConsole=yes\nMaxLevelConsole=info\n',
}


def manual(page, title, begins):
    """The block of that section that begins with these words."""
    text = (TREE / 'docs/guide' / page).read_text(encoding='utf-8').split(f'\n## {title}\n')[1].split('\n## ')[0]
    return next(block for block in re.findall(r'```\n(.*?)```', text, re.S) if block.startswith(begins))


class Image:
    """A disk with Debian and the packages. Its files stay in `root`, where the client runs."""

    def __init__(self, debs, kernel, suite, scratch):
        self.scratch, self.saved, self.root = scratch, scratch / 'saved', scratch / 'root'
        for deb in debs.glob('*.deb'):
            call('dpkg-deb', '-x', deb, scratch / 'programs')
        self.hactl, self.witness = (next((scratch / 'programs/usr').glob(f'*bin/{name}'))
                                    for name in ('hactl', 'hb-witness'))
        drbd_pair.unpack_kernel(kernel, scratch)
        write(scratch, 'init', INIT)
        machine.make_initramfs(None, kernel, scratch / 'first', scratch / 'initramfs', scratch / 'init',
                               drbd_pair.MODULES)
        call(TREE / 'tools/packaging/make-root', self.root, suite, 'amd64', *PACKAGES)
        for name, text in HOST_FILES.items():
            write(self.root, name, text)
        shutil.copy(next(debs.glob('ha-suite_*.deb')), self.root / 'root/suite.deb')
        call(TREE / 'tools/packaging/in-root', self.root, 'sh', '-ec', '''exec 2>&1
            apt-get install --yes --no-install-recommends /root/suite.deb
            apt-get clean; rm -r /var/lib/apt/lists/*
            systemctl add-wants multi-user.target orders.service
            systemctl mask serial-getty@ttyS0.service getty.target timers.target''')
        call('mke2fs', '-q', '-t', 'ext4', '-d', self.root, scratch / 'disk', '2G')


class DebianPair(Pair):
    """Its hosts really boot, and its acknowledged records are the rows of the client."""

    MEMORY = '768'
    DISKS = ('root', 'data', 'files')

    def kernel_options(self, name):
        return f'{drbd_pair.KERNEL_OPTIONS} net.ifnames=0 number={name[-1]}'

    def make_disks(self, files, _empty):
        for name in NODES:
            call('cp', '--sparse=always', self.image.scratch / 'disk', self.directory / f'{name}.root')
            call('truncate', '--size=300M', self.directory / f'{name}.data')
            (self.directory / f'{name}.files').write_bytes(files.ljust(1 << 20, b'\0'))

    def save(self):
        pass

    def on(self, *names):
        for name in names:
            self.hosts[name] = Host(self, name)
        return all(self.hosts[name].says('VM: ready', PATIENCE)
                   and eventually(lambda: self.does(name, '! systemctl is-system-running | grep starting'), 5, PATIENCE)
                   for name in names)

    def pastes(self, name, text):
        """Every command has to succeed, also within a list."""
        script = re.sub(r'(?m)^.* && .*$', r'\g<0> || exit', text)
        return self.does(name, f'bash -exc "$(echo {base64.b64encode(script.encode()).decode()} | base64 -d)"')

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
    yield 'the database is handed to the suite', pair.pastes('node1', manual(*RECIPE, 'drbdadm primary'))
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
    passed = failed = 0
    os.umask(0o022)
    with tempfile.TemporaryDirectory() as directory:
        image = Image(build / 'debs', kernel, (sys.argv[3:] or ['trixie'])[0], pathlib.Path(directory))
        drbd_pair.make_network()
        drbd_pair.ip(f'address add 10.0.0.9/24 dev net{SERVICE}')
        files = {**FILES, '/etc/drbd.d/r0.res': manual(*DEVICE, 'resource r0')}
        with DebianPair(image, files, witness=True) as pair, pair.client():
            for what, good in story(pair):
                print(f'{"ok    " if good else "FAILED"} {what}', flush=True)
                passed += good
                failed += not good
                if not good:
                    for name in list(pair.hosts):
                        pair.run(name, 'cat /proc/drbd; timeout 60 hactl status')
                    print(*pair.story, sep='\n')
                    break
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
