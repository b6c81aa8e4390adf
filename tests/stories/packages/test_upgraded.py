"""Pairs that an earlier release has set up must move and fail over after the upgrade as they did before it."""
import itertools
import shutil
import time

import pytest

from hosts import namespaces
from hosts.admin_pair import (AFTERMATH, GATEWAY, OUTSIDE, PROGRAMS, REMOTE, SUITE, AdminPair, give_stack, install,
                              prepare)
from hosts.clean_pair import PACKAGES, prepare_root
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories.containers.stacks import STACK
from stories.database.postgresql import sql


@pytest.fixture(scope='module', params=['010415e6', '83a7929f'])
def hosts(build, request):
    root, old = prepare(build), build / f'releases/{request.param}.deb'
    prepare_root(root, 'trixie', [old], ['--no-install-recommends'], PROGRAMS)
    with namespaces.private() as scratch, AdminPair(root, build / 'debs', scratch) as hosts:
        shutil.copy(old, hosts.shared / 'old.deb')
        yield hosts


class Upgrade:
    """Its group is on node1 before and after each play."""

    def __init__(self, hosts, processes):
        hosts.start_afresh()
        self.hosts, self.processes = hosts, processes
        self.first, self.second = hosts.nodes.values()
        at_once(hosts.nodes.values(), lambda node: install(node, '/srv/test/old.deb'))

    def server(self):
        return self.hosts.outside.call('curl', '-sm5', '--interface', REMOTE, f'{ADDRESS}/name')[1].strip()

    def wait_served(self, node):
        self.hosts.wait(lambda: self.server() == node.name, f'{node.name} serves the client')

    def stays_on(self, node, work=lambda: None):
        """The node serves, nothing moves or restarts, and no problem lasts."""
        self.wait_served(node)
        self.hosts.wait_well()
        began, before = time.monotonic(), node.run(self.processes)
        work()
        time.sleep(AFTERMATH)
        self.hosts.wait_well()
        self.wait_served(node)
        self.hosts.check_no_move(began)
        assert node.run(self.processes) == before, f'the service on {node.name} has been restarted'

    def move(self, where):
        self.first.run('hactl', 'move', self.first.status()['groups'][0]['name'], where)

    def leave_second(self):
        self.move('node1')

    def play(self):
        self.move('node2')
        self.stays_on(self.second)
        self.leave_second()
        self.wait_served(self.first)
        self.hosts.wait_well()
        self.move('--back')
        self.first.power_off()
        self.wait_served(self.second)
        self.hosts.boot(self.first)
        self.come_back()

    def come_back(self):
        if '\nauto_failback off' in self.first.run('cat', '/etc/ha.d/ha.cf'):  # as init writes it for some pairs
            self.stays_on(self.second)
            self.move('--back')
        self.stays_on(self.first)

    def upgrade(self):
        files = 'cd /etc/ha.d; cat ha.cf haresources'
        before, old = self.hosts.on_both(files), self.first.status()['nodes'][0]['version']
        at_once(self.hosts.nodes.values(), lambda node: install(node, SUITE))
        self.hosts.wait(lambda: all(node['restart_due'] for node in self.first.status()['nodes']), 'a restart is due')
        self.first.run('hactl', 'upgrade', '--yes')
        self.hosts.wait(lambda: not {old, None} & {node['version'] for node in self.first.status()['nodes']},
                        'both nodes run the new version')
        assert self.hosts.on_both(files) == before, 'the upgrade has changed the configuration'

    def compare(self):
        self.wait_served(self.first)
        self.hosts.wait_well()
        self.play()
        print('       the old release has passed', flush=True)
        self.stays_on(self.first, self.upgrade)
        self.play()


class WebServers(Upgrade):
    def leave_second(self):
        """A certificate is renewed or a file is edited at some time."""
        self.second.run('echo "# an edit" >>/etc/nginx/nginx.conf; hactl apply')
        assert len(set(self.hosts.on_both('cat /etc/nginx/nginx.conf'))) == 1, 'the edit has not travelled'
        super().leave_second()


class Routers(Upgrade):
    def leave_second(self):
        self.second.run('touch', '/run/sick')
        self.wait_served(self.first)
        self.move('--back')
        self.second.run('rm', '/run/sick')


class Database(Upgrade):
    def __init__(self, hosts):
        super().__init__(hosts, 'head -1 /var/lib/postgresql/*/main/postmaster.pid')
        self.numbers, self.acknowledged = itertools.count(), set()

    def server(self):
        """The server has to commit. A late client is killed, so that it never cancels a commit."""
        number = next(self.numbers)
        code, said = self.hosts.outside.call(
            'timeout', '--foreground', '-sKILL', '10', 'psql', '-h', ADDRESS, '-U', 'postgres', '-XAtqc',
            f"insert into orders values ({number}) returning pg_read_file('/etc/hostname')")
        if code == 0:
            self.acknowledged.add(str(number))
        return said.strip()

    def come_back(self):
        self.stays_on(self.second)  # init has written auto_failback off
        self.move('node1')
        self.wait_served(self.first)
        lost = self.acknowledged - set(sql(self.first, 'select n from orders').split())
        assert not lost, f'the commits {lost} are lost'

    def writes_nothing(self):
        before = sql(self.first, 'select pg_current_wal_insert_lsn()')
        time.sleep(25)
        return sql(self.first, 'select pg_current_wal_insert_lsn()') == before


def test_a_web_pair(hosts):
    pair = WebServers(hosts, 'cat /run/nginx.pid')
    hosts.on_both('systemctl enable --now nginx')
    hosts.create_pair('nginx.service')
    pair.compare()


def test_a_router_pair(hosts):
    """The default route belongs to the group. Both hosts run nginx, whose answer needs that route."""
    pair = Routers(hosts, 'cat /run/nginx.pid')
    hosts.on_both(f'rm {GATEWAY}; ip route del default; systemctl enable --now nginx')
    hosts.create_pair(f'VirtualRoute::default,via,{OUTSIDE}')
    hosts.wait_well()
    pair.first.append('/etc/ha.d/ha.cf', 'health all interval=2s timeout=2s script /bin/test ! -e /run/sick')
    pair.first.run('hactl', 'apply')
    pair.compare()


def test_a_stack(hosts):
    pair = Upgrade(hosts, 'docker inspect --format={{.State.Pid}} app-web-1 app-worker-1')
    at_once(hosts.nodes.values(), lambda node: give_stack(node, STACK.replace('/busybox', 'busybox')))
    hosts.create_pair('Compose::/srv/app')
    pair.compare()
    assert not pair.second.run('docker', 'ps', '--quiet'), 'a container is left on the standby'


def test_a_database(hosts):
    pair = Database(hosts)
    install(hosts.outside, f'{PACKAGES}/ha-suite-witness_*.deb')
    pair.second.run('pg_dropcluster 17 main; pg_createcluster 17 main')  # it was a clone of the first
    hosts.on_both(f'echo host all postgres {OUTSIDE}/32 trust >>/etc/postgresql/17/main/pg_hba.conf; '
                  "pg_conftool set listen_addresses '*'; pg_conftool set autovacuum off; "
                  'systemctl enable --now postgresql')
    sql(pair.first, 'create table orders (n int)')
    hosts.create_pair('--replicated', 'postgresql', '--witness', OUTSIDE)
    pair.compare()
    hosts.wait(pair.writes_nothing, 'the idle database has nothing to archive')
