#!/usr/bin/env python3
"""docs/guide/drbd.md with a running compose stack, whose PostgreSQL has its data in a named volume.

    stack_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

The hosts have Debian 13. A client writes rows from before the change until after a power failure. The host that
has failed then returns with a new disk. The last line is "N passed, N failed".
"""
import contextlib
import itertools
import os
import pathlib
import subprocess
import sys
import tempfile
import threading

import debian_pair
import drbd_pair
from application_vm import DISK, FILES, LONG_TIMERS, Admin, WikiPair, is_well, lines_in
from debian_pair import PATIENCE, manual
from drbd_pair import NODES, SERVICE, call, eventually

PACKAGES = ['drbd-utils', 'rsync', 'docker.io', 'docker-cli', 'docker-compose', 'postgresql']
BRINGING, STACK = ('drbd.md', 'Bringing a service and its data'), ('drbd.md', 'A compose stack')
# There is no registry, so the image is nearly empty, and takes its programs from the host.
COMPOSE_FILE = '''services:
  db:
    image: localhost/db
    user: postgres
    network_mode: host
    restart: unless-stopped
    stop_signal: SIGINT
    environment: {PGDATA: /var/lib/postgresql/data, PATH: "/usr/lib/postgresql/17/bin:/usr/bin"}
    command:
      - sh
      - -ec
      - |
        [ -e $$PGDATA/PG_VERSION ] || { initdb --wal-segsize=1; echo host all all all trust >>$$PGDATA/pg_hba.conf; }
        exec postgres -h 0.0.0.0 -k ''
    volumes: ["/usr:/usr:ro", "db:/var/lib/postgresql/data"]
volumes:
  db:
'''
DOCKER = '{"storage-driver": "vfs", "bridge": "none", "iptables": false, "ip6tables": false}\n'
MAKE_IMAGE = '''pg_dropcluster --stop 17 main
cd $(mktemp -d); chmod 755 .; mkdir etc; cp /etc/passwd /etc/group etc; ln -s usr/bin usr/lib usr/lib64 .
mkdir -p var/lib/postgresql; install -d -o postgres -m 700 var/lib/postgresql/data
tar -c . | docker import - localhost/db
'''


class StackPair(WikiPair):
    """Its acknowledged records are the rows of the client."""

    DATA = '200M'
    address = '10.0.0.1'

    def ask(self, statement):
        """A late client is killed, and its row counts as not acknowledged."""
        return subprocess.run(['timeout', '-s', 'KILL', '60', 'chroot', self.image.root,
                               '/usr/lib/postgresql/17/bin/psql', '-XqAtc', statement,
                               f'host={self.address} user=postgres connect_timeout=10'],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)

    @contextlib.contextmanager
    def client(self):
        done = threading.Event()

        def insert():
            for row in itertools.count():
                if self.ask(f'insert into orders values ({row})').returncode == 0:
                    self.acknowledged.append(str(row))
                if done.wait(1):
                    return
        thread = threading.Thread(target=insert)
        thread.start()
        try:
            yield
        finally:
            done.set()
            thread.join()

    def has_every_row(self):
        count = len(self.acknowledged)
        if not eventually(lambda: len(self.acknowledged) > count + 5, patience=PATIENCE):
            return False
        wanted = set(self.acknowledged)
        lost = wanted - set(self.ask('select n from orders').stdout.split())
        self.note('test', f'the database lacks {len(lost)} of {len(wanted)} rows: {sorted(lost)}')
        return not lost


def for_stack(command):
    return command.replace('app.service', 'Compose::/srv/app')


def story(pair):
    admin = Admin(pair)
    yield 'both hosts boot', pair.on(*NODES) and all(pair.pastes(name, MAKE_IMAGE) for name in NODES)
    yield 'node1 runs the stack', (
        admin.adds('node1', '/srv/app/compose.yaml', COMPOSE_FILE)
        and pair.does('node1', 'cd /srv/app; docker compose up -d')
        and eventually(lambda: pair.ask('create table orders (n int)').returncode == 0, 5, PATIENCE)
        and pair.has_every_row())
    yield 'r0.res', all(admin.adds(name, '/etc/drbd.d/r0.res', manual(*DISK, 'resource r0')) for name in NODES)
    yield from admin.follows(DISK, 'both#')
    where, question = lines_in(manual(*BRINGING, 'node1# hactl init --dry-run'))[0]
    yield 'the dry run names the volume', 'app_db' in pair.run(where, for_stack(question))[1]
    yield from admin.follows(STACK, 'node1# mount')
    changed = COMPOSE_FILE.replace('db:/var/lib/postgresql/data', manual_mount())
    yield 'both hosts get the changed file', pair.does('node1', 'rm /srv/app/compose.yaml') and all(
        admin.adds(name, '/srv/app/compose.yaml', changed) for name in NODES)
    pair.address = '10.0.0.5'
    for where, command in lines_in(manual(*BRINGING, 'node1#   mount'))[-3:]:
        yield f'{where}# {for_stack(command)}', admin.types(where, for_stack(command))
    yield 'the hosts get long timers', pair.pastes('node1', LONG_TIMERS)
    yield 'node1 has every row', pair.has_every_row() and is_well(pair) and pair.does('node1', 'hactl here files')
    pair.off('node1')
    yield 'node1 loses power, and node2 has every row', pair.has_every_row()

    call('truncate', '--size=0', pair.directory / 'node1.data')
    call('truncate', f'--size={pair.DATA}', pair.directory / 'node1.data')
    yield 'node1 returns with a new disk, and the status names the steps', pair.on('node1') and eventually(
        lambda: 'drbdadm create-md r0' in pair.run('node2', 'hactl status --check')[1], 10, PATIENCE)
    yield 'they make all well', pair.does('node1', 'drbdadm create-md r0 && drbdadm attach r0') and is_well(pair)
    yield 'the client still writes', pair.has_every_row()


def manual_mount():
    text = (debian_pair.TREE / 'docs/guide/drbd.md').read_text(encoding='utf-8')
    return text.split('change `db:/var/lib/postgresql/data` to')[1].split('`')[1]


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    os.umask(0o022)
    files = {**FILES, '/etc/docker/daemon.json': DOCKER, '/srv/app/.env': ''}
    with tempfile.TemporaryDirectory() as directory:
        image = debian_pair.Image(build / 'debs', kernel, 'trixie', pathlib.Path(directory), PACKAGES,
                                  drbd_pair.MODULES, files.items())
        drbd_pair.make_network()
        drbd_pair.ip(f'address add 10.0.0.3/24 dev net{SERVICE}')
        with StackPair(image, {}) as pair, pair.client():
            return debian_pair.play(pair, story(pair), 'cat /proc/drbd /run/init; timeout 60 hactl status')


if __name__ == '__main__':
    sys.exit(main())
