"""The recipe for MariaDB on DRBD (docs/guide/mariadb.md), on two hosts with Debian, while a client writes.

Because the hosts are emulated, they begin with all packages installed, and as a pair with long timers.
"""
import pytest

from hosts.qemu import LONG_PATIENCE, WITNESS, DebianPair
from hosts.qemu_images import DebianImage
from hosts.waiting import wait
from stories.database.row_client import RowClient
from stories.guide import lines_in, manual, pasted
from stories.storage import drbd, drbd_guide
from stories.storage.drbd import wait_for_two_copies

RECIPE = ('mariadb.md', 'MariaDB on DRBD')
SCHEMA = """create database shop; create table shop.orders (n int primary key);
create user shop identified by 'secret'; grant all on shop.* to shop"""
CLIENT = 'mariadb --host=10.0.0.5 --user=shop --password=secret --connect-timeout=10 shop -Ne'
FILES = {
    '/etc/ha.d/ha.cf': 'node node1 node2\nkeepalive 2\ndeadtime 30\ninitdead 60\nbcast eth0\nauto_failback off\n',
    '/etc/ha.d/haresources': 'node1 db = 10.0.0.5/24\n',
    '/etc/drbd.d/r0.res': manual(*drbd_guide.DISK, 'resource r0'),
}


@pytest.fixture(scope='module')
def pair(build, scratch, request):
    image = DebianImage(build, scratch, request.config.getoption('debian'), ['drbd-utils', 'mariadb-server'],
                        drbd.MODULES)
    with DebianPair(image, drbd_guide.FILES | FILES, WITNESS) as pair:
        for node in pair.both:
            node.add_disk('data', '300M')
        pair.client = RowClient(pair, CLIENT.split, 0.1)
        yield pair


def check_serves(pair, host):
    wait(lambda: pair.client.ask('select @@hostname') == [host.name], f'{host.name} answers', LONG_PATIENCE, 2)
    pair.client.check_every_row(20, pair.patience)


def test_the_database_is_handed_to_the_suite(pair):
    node1, node2 = pair.both
    pair.boot()
    node1.run('mariadb', '-e', SCHEMA)
    node2.run('systemctl stop mariadb; usermod --uid 900 mysql; chown -R mysql /var/lib/mysql /run/mysqld')
    for where, command in lines_in(manual(*drbd_guide.DISK, 'both#')):
        for node in pair.both if where == 'both' else [pair.nodes[where]]:
            node.run(*pasted(command))
    pair.on_both(*pasted(manual(*RECIPE, 'apt install')))
    node1.run(*pasted(manual(*RECIPE, 'mount')))
    node1.write('/etc/ha.d/haresources', manual(*RECIPE, 'node1 db'))
    node1.append('/etc/ha.d/ha.cf', manual(*RECIPE, 'agent_timeout').strip())
    node1.run('hactl apply --restart')
    check_serves(pair, node1)
    wait_for_two_copies(pair, node1)


def test_no_server_starts_on_the_standby(pair):
    pair.node2.run('cp -a /var/lib/mysql /srv/db/; systemctl start mariadb; ! pidof mariadbd')


def test_a_move_loses_no_row(pair):
    pair.node1.run('hactl move db node2')
    check_serves(pair, pair.node2)
    wait_for_two_copies(pair, pair.node2)


def test_a_power_failure_loses_no_row(pair):
    pair.node2.power_off()
    check_serves(pair, pair.node1)
    pair.boot(pair.node2)
    wait_for_two_copies(pair, pair.node1)
    check_serves(pair, pair.node1)
    pair.node1.wait_well(120)
