"""docs/guide/drbd.md on Debian 13 with a running compose stack, whose PostgreSQL has its data in a named volume.

A client writes rows from before the change until after a power failure.
"""
import pytest

from hosts.host import TREE, run
from hosts.qemu import LONG_PATIENCE
from hosts.qemu_images import DebianImage
from hosts.waiting import wait
from stories.database.row_client import RowClient
from stories.guide import lines_in, manual, pasted
from stories.storage import drbd
from stories.storage.drbd_guide import LONG_TIMERS, GuidePair

PACKAGES = ['drbd-utils', 'rsync', 'docker.io', 'docker-cli', 'docker-compose', 'postgresql']
BRINGING, STACK = ('drbd.md', 'Bringing a service and its data'), ('drbd.md', 'A compose stack')
SIZE = '200M'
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


@pytest.fixture(scope='module')
def pair(build, scratch):
    image = DebianImage(build, scratch, 'trixie', PACKAGES, drbd.MODULES)
    with GuidePair(image, {'/etc/docker/daemon.json': DOCKER, '/srv/app/.env': ''}, SIZE) as pair:
        pair.server = '10.0.0.1'
        pair.client = RowClient(pair, lambda: ['/usr/lib/postgresql/17/bin/psql', '-XqAt', '-d',
                                               f'host={pair.server} user=postgres connect_timeout=10', '-c'], 1)
        yield pair


def check_every_row(pair):
    pair.client.check_every_row(5, LONG_PATIENCE)


def for_stack(command):
    return command.replace('app.service', 'Compose::/srv/app')


def manual_mount():
    text = (TREE / 'docs/guide/drbd.md').read_text(encoding='utf-8')
    return text.split('change `db:/var/lib/postgresql/data` to')[1].split('`')[1]


def test_node1_runs_the_stack(pair):
    pair.boot()
    pair.on_both(*pasted(MAKE_IMAGE))
    pair.node1.write('/srv/app/compose.yaml', COMPOSE_FILE)
    pair.node1.run('cd /srv/app; docker compose up -d')
    wait(lambda: pair.client.ask('create table orders (n int)') is not None, 'the database answers', LONG_PATIENCE, 5)
    check_every_row(pair)


def test_the_volume_comes_onto_drbd(pair):
    pair.make_the_disk()
    where, question = lines_in(manual(*BRINGING, 'node1# hactl init --dry-run'))[0]
    assert 'app_db' in pair.nodes[where].call(for_stack(question))[1], 'the dry run does not name the volume'
    pair.follow(STACK, 'node1# mount')
    for node in pair.both:
        node.write('/srv/app/compose.yaml', COMPOSE_FILE.replace('db:/var/lib/postgresql/data', manual_mount()))
    pair.server = pair.address
    for where, command in lines_in(manual(*BRINGING, 'node1#   mount'))[-3:]:
        pair.follow_line(where, for_stack(command))
    pair.node1.run(LONG_TIMERS)
    check_every_row(pair)
    pair.wait_well()
    pair.node1.run('hactl here files')


def test_a_power_failure_loses_no_row(pair):
    pair.node1.power_off()
    check_every_row(pair)


def test_the_status_names_the_steps_for_a_new_disk(pair):
    run(f'truncate --size=0 {pair.disks[0]}; truncate --size={SIZE} {pair.disks[0]}')
    pair.boot(pair.node1)
    wait(lambda: 'drbdadm create-md r0' in pair.node2.call('hactl status --check')[1], 'the status names the steps',
         LONG_PATIENCE, 10)
    pair.node1.run('drbdadm create-md r0; drbdadm attach r0')
    pair.wait_well()
    check_every_row(pair)
