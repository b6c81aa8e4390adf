"""A year of a database admin, on hosts with systemd and Debian's packages, while a client writes.

The hosts run Debian 13, and begin with the PostgreSQL of Debian 12, because no Debian has two major
versions. The commands come from docs/guide/replication.md.
"""
import re
import time

import pytest

from hosts import namespaces
from hosts.clean_pair import PACKAGES, CleanPair, debs_in, prepare_root
from hosts.host import TREE, run
from stories import recipes
from stories.database.postgresql import NEW, SCHEMA, SHOP, WRITER, sql

OLD = 15
ETC = f'/etc/postgresql/{OLD}/main'
EXAMPLE_TIME = '2026-05-01 14:30:00+02'
SOURCES = '''deb http://deb.debian.org/debian bookworm main
deb http://deb.debian.org/debian-security bookworm-security main
'''
TUNING = """listen_addresses = '*'
shared_buffers = 64MB
shared_preload_libraries = 'pg_stat_statements'
wal_level = logical
timezone = 'Europe/Berlin'
ssl_cert_file = '/etc/postgresql/server.crt'
ssl_key_file = '/etc/postgresql/server.key'
""".replace('/etc/postgresql', ETC)
BACKREST = f'''[global]
repo1-path=/srv/test/repository
start-fast=y
[db]
pg1-path=/var/lib/postgresql/{OLD}/main
'''


def manual(title, begins):
    return recipes.Recipe(title, 'docs/guide/replication.md').shows(begins)


def minor_versions(root):
    said = run(TREE / 'tools/packaging/in-root', root, 'apt-cache', 'madison', f'postgresql-{OLD}')
    found = re.findall(r'\| *(\S+) *\|', said)
    return found[-1], found[0]


def old_packages(version):
    return [f'postgresql-{OLD}={version}', f'postgresql-client-{OLD}={version}']


class Year(CleanPair):
    patience = 90

    def __init__(self, root, packages, scratch, versions):
        super().__init__([root, root], packages, scratch)
        self.first_minor, self.last_minor = versions
        self.shared.chmod(0o1777)
        self.third = self.make_host('third', 3)
        self.given_up = set()

    def acknowledged(self):
        return [int(line) for line in (self.shared / 'acknowledged').read_text().split()]

    def primary(self):
        node = next(node for node in self.nodes.values() if node.is_on())
        return self.nodes[self.wait(lambda: node.status()['data'][0]['primary'],
                                    'there is a primary')]

    def replica(self):
        return self.other(self.primary())

    def judge(self, node):
        wanted = set(self.acknowledged()) - self.given_up
        lost = wanted - set(map(int, sql(node, 'select n from orders').split()))
        assert not lost, f'{node.name} lacks the commits {sorted(lost)}'

    def wait_writes(self):
        count = len(self.acknowledged())
        self.wait(lambda: len(self.acknowledged()) > count + 2, 'the client writes')
        self.judge(self.primary())

    def wait_well(self):
        super().wait_well()
        self.wait_writes()


@pytest.fixture(scope='module')
def year(build):
    root, debs = build / 'roots/year', debs_in(build / 'debs')
    prepare_root(root, 'trixie', debs, [])
    (root / 'etc/apt/sources.list.d/bookworm.list').write_text(SOURCES)
    prepare_root(root, 'trixie', debs, [f'postgresql-{NEW}', 'pgbackrest', 'openssl'])
    versions = minor_versions(root)
    for version in versions:
        prepare_root(root, 'trixie', debs, old_packages(version))
    with namespaces.private() as scratch, Year(root, build / 'debs', scratch, versions) as year:
        year.boot(*year.hosts)
        yield year


def test_a_tuned_database_is_adopted(year):
    first, second = year.nodes.values()
    year.third.run(f'apt install {PACKAGES}/ha-suite-witness_*.deb postgresql-client-{NEW}')
    year.on_both(f'apt install {PACKAGES}/ha-suite_*.deb {" ".join(old_packages(year.first_minor))} pgbackrest')
    first.write(f'{ETC}/conf.d/tuning.conf', TUNING)
    first.append(f'{ETC}/pg_hba.conf', 'hostssl all shop,feed 10.77.0.0/24 scram-sha-256')
    first.run(f'cd {ETC}; openssl req -new -x509 -nodes -subj /CN=db -keyout server.key -out server.crt; '
              'chown postgres server.*; systemctl restart postgresql')
    sql(first, SCHEMA)
    init = re.search('hactl init.*', manual('Setting it up', 'node1#'))[0].replace('w.example.org', '10.77.0.3')
    year.begin(first, *init.split())
    second.call(*year.invitation(first))
    year.third.run(*year.invitation(first, 'hb-witness add'))
    (year.shared / 'acknowledged').touch()
    year.third.write('/root/writer', WRITER)
    year.third.run('systemd-run', '--quiet', 'sh', '/root/writer')
    year.wait_well()
    assert manual('Changing a setting', 'files db') in first.run('cat', '/etc/ha.d/ha.cf'), 'ha.cf lacks the line'
    assert sql(second, 'show timezone') == 'Europe/Berlin', 'the replica has other settings'


def test_a_setting_is_changed(year):
    primary, replica = year.primary(), year.replica()
    replica.append(f'{ETC}/conf.d/tuning.conf', 'work_men = 8MB')
    assert not replica.succeeds('hactl', 'apply'), 'a mistake was applied'
    assert not replica.succeeds('systemctl', 'reload', 'postgresql'), 'the reload of a mistake has worked'
    assert primary.call('hactl', 'data', 'restart', 'db')[0] == 3, 'a server with a mistake is restarted'
    assert primary.call('hactl', 'move', 'db', replica.name)[0] == 3, 'the group moves to a mistake'
    replica.run(f'sed -i s/work_men/work_mem/ {ETC}/conf.d/tuning.conf; systemctl reload postgresql')
    year.wait(lambda: 'work_men' not in replica.run('hactl', 'status', '--json'), 'the repair is noticed')
    assert sql(replica, 'show work_mem') == '8MB', 'systemctl has reloaded nothing'
    replica.run(f'umask 077; echo "work_mem = 9MB" >{ETC}/conf.d/host.conf')
    year.wait(lambda: 'data-not-ready' in primary.run('hactl', 'status', '--json'), 'a file of root is noticed')
    replica.run(f'chmod 644 {ETC}/conf.d/host.conf')
    year.wait(lambda: 'data-not-ready' not in primary.run('hactl', 'status', '--json'), 'its repair is noticed')
    for node in primary, replica:
        node.write('/etc/pgbackrest.conf', BACKREST)
    primary.run('install -d -o postgres /srv/test/repository; '
                'runuser -u postgres -- pgbackrest --stanza=db stanza-create')
    replica.append(f'{ETC}/conf.d/tuning.conf', manual('Backups', 'archive_mode = on\n'))
    apply, restart = manual('Changing a setting', 'hactl apply').strip().split('\n')
    replica.run(apply)
    year.wait(lambda: 'data-restart-due' in primary.run('hactl', 'status', '--json'), 'a restart is due')
    replica.run(restart)
    assert [sql(node, 'show archive_mode') for node in (primary, replica)] == ['on', 'on'], 'nothing was restarted'
    year.wait_well()
    assert year.primary() is primary, 'the group has moved'


def test_both_hosts_get_a_minor_upgrade_at_once(year):
    def starts():
        return [node.call('runuser', '-u', 'postgres', '--', 'env', '-C', '/', 'psql', '-XAtqc',
                          "select pg_postmaster_start_time(), current_setting('server_version')")
                for node in year.nodes.values()]

    before = starts()
    year.on_both(f'apt install --reinstall {" ".join(old_packages(year.last_minor))}')
    year.wait(lambda: all(code == 0 and year.last_minor in text and (code, text) not in before
                          for code, text in starts()), 'both servers run the new programs')
    year.wait_well()


def test_a_backup_outlasts_a_move_and_a_power_cut(year):
    first, second = year.primary(), year.replica()
    first.run('runuser -u postgres -- pgbackrest --stanza=db backup')
    first.run(manual('Moving the primary', 'hactl move').replace('node2', second.name))
    year.wait_well()
    for _ in range(3):
        sql(second, 'insert into orders select min(n) - 1 from orders; select pg_switch_wal()')
    second.power_off()
    year.wait_writes()
    year.boot(second)
    year.wait_well()
    first.run('chmod 0 /srv/test/repository')
    sql(first, 'insert into orders select min(n) - 1 from orders; select pg_switch_wal()')
    first.run('hactl', 'move', 'db', second.name)
    year.wait(lambda: 'unarchived' in second.run('hactl', 'status', '--json'), 'the backlog is reported')
    assert second.call('hactl', 'data', 'remove', 'db', '--yes')[0] == 3, 'unarchived WAL is left behind'
    first.run('chmod 755 /srv/test/repository')
    year.wait_well()


def test_the_database_is_restored_to_a_time_after_both(year):
    primary = year.primary()
    wanted = set(year.acknowledged())
    target = sql(primary, 'select now()')
    time.sleep(0.01)
    sql(primary, 'delete from orders')
    command = manual('Restoring a backup', "hactl data restore db 'pgbackrest").strip().replace(EXAMPLE_TIME, target)
    primary.run(f'{command} --dry-run')
    assert sql(primary, f'select count(*) from orders where n = {min(wanted)}') == '0', 'the dry run has restored'
    primary.run(f'{command} --yes')
    year.given_up = set(year.acknowledged()) - wanted
    year.wait_well()
    for node in year.nodes.values():
        node.run(f'ls -d /var/lib/postgresql/{OLD}/main.ha-suite/kept-newer-1/base')
    year.judge(year.replica())
    # The same once more, but the admin presses Ctrl-C while the database is stopped.
    primary.write('/root/restore', f'echo $$ >/run/restore.pid; exec env --default-signal {command} --yes')
    primary.run('sh /root/restore | while read -r line; do case $line in *"is in maintenance") '
                'kill -INT $(cat /run/restore.pid); rm /run/restore.pid;; esac; done; test ! -e /run/restore.pid')
    year.given_up = set(year.acknowledged()) - wanted
    year.wait_well()


def test_the_major_version_is_upgraded_on_the_node_that_is_not_preferred(year):
    primary, replica = year.primary(), year.replica()
    assert primary.name == 'node2', 'the preferred node is the primary'
    primary.run(f"sed -i '/^archive_/d; /^restore_/d' {ETC}/conf.d/tuning.conf; hactl apply; hactl data restart db")
    year.on_both(f'apt install postgresql-{NEW}')
    primary.run(manual('Giving a database back', 'hactl data remove db').strip() + ' --yes')
    year.judge(primary)
    if primary.succeeds('test', '-d', f'/etc/postgresql/{NEW}/main'):
        primary.run(manual('Major upgrades', 'pg_dropcluster --stop'))
    primary.run(manual('Major upgrades', 'pg_upgradecluster'))
    replica.run(manual('Major upgrades', '[ -d'))
    primary.run('sed', '-i', '-E', rf's,^#(.*postgresql(::|/)){OLD}/main,\1{NEW}/main,',
                '/etc/ha.d/ha.cf', '/etc/ha.d/haresources')
    primary.run('hactl', 'apply', 'ha.cf', 'haresources')
    primary.run(manual('Major upgrades', 'hactl apply --files'))
    year.wait_well()
    assert sql(replica, 'show server_version_num').startswith(str(NEW)), 'the replica has the old version'
    assert sql(replica, 'show wal_level') == 'logical', 'the settings are lost'
    assert year.primary() is primary, 'the upgraded node is not the primary'


def test_a_subscriber_follows_a_move_and_a_power_cut(year):
    def has_all():
        wanted = set(year.acknowledged()) - year.given_up
        year.wait(lambda: wanted <= set(map(int, sql(year.third, 'select n from orders').split())),
                  'the subscriber has every commit')

    def wait_ready():
        year.wait_well()  # after a boot, the replica does not answer at once
        year.wait(lambda: sql(year.replica(), 'select 1 from pg_replication_slots where synced and not temporary'),
                  'the replica has the slot')
        year.wait_well()

    year.third.run(f'apt install postgresql-{NEW}; [ -d /etc/postgresql/{NEW}/main ] || '
                   f'pg_createcluster --start {NEW} main')
    sql(year.primary(), "create role feed login replication password 'secret'; grant select on orders to feed; "
                        'create publication orders for table orders (n)')
    sql(year.third, 'create table orders (n int primary key)')
    sql(year.third, f"create subscription feed connection '{SHOP.replace('shop', 'feed')} tcp_user_timeout=3000 "
                    "keepalives_idle=1' publication orders with (failover)")
    wait_ready()
    year.primary().run('hactl', 'move', 'db', year.replica().name)
    wait_ready()
    has_all()
    dead = year.primary()
    dead.power_off()
    year.wait_writes()
    has_all()
    year.boot(dead)
    wait_ready()
    sql(year.third, 'drop subscription feed')


def test_the_database_leaves_the_suite(year):
    primary = year.primary()
    primary.run(manual('Giving a database back', 'hactl data remove db').strip() + ' --yes')
    year.on_both('apt purge ha-suite')
    primary.power_off()
    year.boot(primary)
    year.wait(lambda: primary.succeeds('pg_isready'), 'Debian starts the database')
    sql(primary, 'insert into orders values (-1000)')
    year.judge(primary)
    left = primary.call('grep', '-rl', 'ha-suite', f'/etc/postgresql/{NEW}')[1]
    assert not left, f'the suite is still in {left}'
