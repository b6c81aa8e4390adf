"""The Galera recipe of docs/guide/mariadb.md, on hosts with systemd and Debian's packages, while a client writes.

A host that loses power here keeps what was in the page cache. Choose the Debian of the hosts with -k.
"""
import contextlib
import re
import time

import pytest

from hosts import namespaces
from hosts.clean_pair import PACKAGES, CleanPair, debs_in, prepare_root
from hosts.host import run
from hosts.pair import printed
from hosts.systemd_pair import ADDRESS
from hosts.waiting import PATIENCE
from stories import recipes

PAGE = 'docs/guide/mariadb.md'
GALERA, RESTART = 'An address in front of Galera', 'Starting Galera after both servers were off'
SCHEMA = """create database shop; create table shop.orders (n int primary key);
create user shop identified by 'secret'; grant all on shop.* to shop"""
# A late client is killed, and its row counts as not acknowledged.
CLIENT = f'timeout -s KILL 5 mariadb --host={ADDRESS} --user=shop --password=secret --connect-timeout=2 shop -Ne'
WRITER = f'''n=$(cat /root/last || echo 0); while n=$((n + 1)); do echo $n >/root/next; mv /root/next /root/last
    ! {CLIENT} "insert into orders values ($n)" || echo $n >>/srv/test/acknowledged; sleep 0.1
done 2>/dev/null'''


def manual(title, begins):
    return recipes.Recipe(title, PAGE).shows(begins).replace('10.0.0.', '10.77.0.')


def galera_says(node, name):
    code, text = node.call('mariadb', '-Ne', f"show status like 'wsrep_{name}'")
    return text.partition('\t')[2].strip() if code == 0 else None


def has_address(node):
    return node.is_on() and bool(node.run('ip', '-o', 'address', 'show', 'to', ADDRESS))


class Galera(CleanPair):
    patience = 180

    def __init__(self, root, packages, scratch):
        super().__init__([root, root], packages, scratch)
        self.third = self.make_host('third', 3)
        (self.shared / 'acknowledged').touch()

    def roles(self):
        """Returns the node that has the address, and the other one."""
        owner = self.wait(lambda: next(filter(has_address, self.nodes.values()), None), 'a node has the address')
        return owner, self.other(owner)

    def acknowledged(self):
        return set((self.shared / 'acknowledged').read_text().split())

    def start_writer(self):
        self.third.run('systemd-run', '--quiet', 'sh', '/root/writer')

    def serves(self, node):
        """The client writes to that node, which has every row that was ever acknowledged."""
        self.wait(lambda: list(filter(has_address, self.nodes.values())) == [node], f'{node.name} has the address')
        count = len(self.acknowledged())
        self.wait(lambda: len(self.acknowledged()) > count + 10, 'the client writes')
        self.judge(node)

    def judge(self, node):
        wanted = self.acknowledged()
        lost = wanted - set(node.run('mariadb', '-Ne', 'select n from shop.orders').split())
        assert not lost, f'{node.name} lacks the rows {sorted(lost)}'

    def wait_well(self):
        for node in self.nodes.values():
            self.wait(lambda: galera_says(node, 'local_state_comment') == 'Synced'
                      and galera_says(node, 'cluster_size') == '3', f'{node.name} is one of three members')
        super().wait_well()
        owner, other = self.roles()
        self.serves(owner)
        self.judge(other)

    def check_never_got_address(self, node, since):
        got = [e for e in self.watch.so_far() if (e.node, e.what) == (node.name, f'+{ADDRESS}') and e.at >= since]
        assert not got, f'{node.name} got the address'

    @contextlib.contextmanager
    def cut_between_the_nodes(self):
        """Both nodes still reach the third machine."""
        def isolate(word):
            for name in self.nodes:
                for cable in namespaces.CABLES:
                    run('bridge', 'link', 'set', 'dev', f'{name}-{cable}', 'isolated', word)
        isolate('on')
        try:
            yield
        finally:
            isolate('off')

    def start_again(self):
        """Returns the node that the page has chosen."""
        self.third.run(manual(RESTART, 'systemctl stop garb'))
        numbers = [int(re.search(r':(-?\d+)\S*\s*$', text)[1])
                   for text in self.on_both(manual(RESTART, 'systemctl stop mariadb'))]
        newest = list(self.nodes.values())[numbers.index(max(numbers))]
        newest.run(manual(RESTART, 'sed -i'))
        self.serves(newest)
        self.other(newest).run(manual(RESTART, 'systemctl start mariadb'))
        self.third.run(manual(RESTART, 'systemctl start garb'))
        self.wait_well()
        return newest


@pytest.fixture(scope='module', params=['bookworm', 'trixie'])
def galera(request, build):
    root = prepare_root(build / f'roots/mariadb-{request.param}', request.param, debs_in(build / 'debs'),
                        ['mariadb-server', 'mariadb-backup', 'galera-arbitrator-4'])
    with namespaces.private() as scratch, Galera(root, build / 'debs', scratch) as galera:
        galera.boot(*galera.hosts)
        yield galera


def test_the_recipe_is_followed(galera):
    first, second = galera.nodes.values()
    galera.third.run(f'apt install {PACKAGES}/ha-suite-witness_*.deb mariadb-client')
    galera.on_both(f'apt install {PACKAGES}/ha-suite_*.deb')
    recipes.create_pair(galera, recipes.Recipe('Before you begin', PAGE))
    said = first.run('hactl', 'witness', 'add', '10.77.0.3')
    galera.third.run(*printed('hb-witness add', said).split())
    first.run(*printed('hactl apply', said).split())

    galera.on_both(manual(GALERA, 'apt install mariadb-server'))
    first.run(manual(GALERA, 'galera_new_cluster'))
    first.run('mariadb', '-e', SCHEMA)
    second.run(manual(GALERA, 'systemctl start mariadb'))
    galera.third.run(manual(GALERA, 'apt install galera-arbitrator'))
    first.write('/etc/ha.d/haresources', manual(GALERA, 'node1 db'))
    first.append('/etc/ha.d/ha.cf', manual(GALERA, 'health db'))
    first.run('hactl', 'apply')
    galera.third.write('/root/writer', WRITER)
    galera.start_writer()
    galera.wait_well()


def test_a_planned_move_loses_no_row(galera):
    owner, other = galera.roles()
    owner.run('hactl', 'move', 'db', other.name)
    galera.serves(other)
    galera.wait_well()


def test_a_power_failure_of_the_owner_loses_no_row(galera):
    owner, other = galera.roles()
    owner.power_off()
    galera.serves(other)
    galera.boot(owner)
    galera.wait_well()


def test_the_address_leaves_a_stopped_server_and_stays_on_its_donor(galera):
    joiner, donor = galera.roles()
    began = time.monotonic()
    joiner.run('systemctl', 'stop', 'mariadb')
    galera.serves(donor)
    # Only one backup runs at a time, so the transfer lasts until this session ends.
    donor.run('systemd-run', '--quiet', '--unit=backup', 'sh', '-c',
              '{ echo "backup stage start; select 1;"; sleep infinity; } | mariadb -n >/run/backup')
    try:
        galera.wait(lambda: donor.succeeds('test', '-s', '/run/backup'), 'the backup has begun')
        joiner.run('rm /var/lib/mysql/grastate.dat; systemctl start --no-block mariadb')
        galera.wait(lambda: 'Donor' in galera_says(donor, 'local_state_comment'), f'{donor.name} is the donor')
        galera.serves(donor)
        donor.run('hactl', 'health', 'test')
        assert donor.call('hactl', 'move', 'db', joiner.name)[0] == 3, 'the move to a joiner is not refused'
        galera.serves(donor)
        assert 'Donor' in galera_says(donor, 'local_state_comment'), 'the transfer has ended too early'
        galera.check_never_got_address(joiner, began)
    finally:
        donor.run('systemctl', 'stop', 'backup')
    galera.wait_well()


def test_the_client_writes_on_after_a_cut_between_the_nodes(galera):
    owner, _ = galera.roles()
    began = time.monotonic()
    with galera.cut_between_the_nodes():
        galera.journal(owner, 'node-dead', began, PATIENCE)
        # Writes go on only when Galera has dealt with the cut, too.
        count = len(galera.acknowledged())
        galera.wait(lambda: len(galera.acknowledged()) > count + 100, 'the client writes')
        galera.serves(galera.roles()[0])
    owner.run(manual(GALERA, 'hactl cleanup'))
    galera.wait_well()


def test_the_address_follows_galera_when_the_witness_prefers_the_other_side(galera):
    owner, other = galera.roles()
    rule = ['to', f'10.77.0.{owner.number}', 'ipproto', '6', 'blackhole']  # TCP; the witness uses UDP
    began = time.monotonic()
    with galera.cut_between_the_nodes():
        galera.journal(owner, 'node-dead', began, PATIENCE)
        galera.serves(owner)
        galera.third.run('ip', 'rule', 'add', *rule)
        try:
            galera.wait(lambda: galera_says(owner, 'cluster_status') == 'non-Primary', 'Galera drops the owner')
            galera.serves(other)
        finally:
            galera.third.run('ip', 'rule', 'del', *rule)
    owner.run(manual(GALERA, 'hactl cleanup'))
    galera.wait_well()


def test_the_newest_server_starts_after_all_hosts_lost_power(galera):
    """The preferred node is the one that lacks rows."""
    stale, newest = galera.nodes.values()
    stale.power_off()
    galera.serves(newest)
    newest.power_off()
    galera.third.power_off()
    began = time.monotonic()
    galera.boot(*galera.hosts)
    galera.start_writer()
    for node in stale, newest:
        galera.journal(node, 'start-failed', began)
        assert not has_address(node), f'{node.name} has the address without a server'
    assert galera.start_again() is newest, 'the stale node has the higher position'


def test_the_servers_start_after_both_were_shut_down(galera):
    """The arbitrator stays up, and is all that is left of the old cluster."""
    owner, other = galera.roles()
    owner.run('systemctl', 'stop', 'mariadb')
    galera.serves(other)
    other.run('systemctl', 'stop', 'mariadb')
    galera.wait(lambda: not any(map(has_address, galera.nodes.values())), 'no node has the address')
    assert galera.start_again() is other, 'the stale node has the higher position'
