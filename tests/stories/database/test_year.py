#!/usr/bin/env python3
"""A year of a database admin, on hosts with systemd and Debian's packages, while a client writes.

    year_test.py ROOTS PACKAGES [CASE]...

The hosts run Debian 13, and begin with the PostgreSQL of Debian 12, because no Debian has two major
versions. The commands come from docs/guide/replication.md. Each case goes on from the one before it. The last line
is "N passed, N failed"; exit code 77, with the reason, where this machine cannot do it.
"""
import concurrent.futures
import json
import os
import pathlib
import re
import sys
import time

from clean_hosts import PACKAGES, TREE, CleanHosts, c, machine, prepare_root

import cases
import recipes
from cases import check
from hosts_test import debs_in, printed

OLD, NEW = 15, 17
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
SCHEMA = """create role shop login password 'secret'; create extension hstore;
create table orders (n int primary key, more hstore); grant all on orders to shop;
create function fill() returns trigger language plpgsql as 'begin new.more = hstore(''a'', ''b''); return new; end';
create trigger fill before insert on orders for each row execute function fill()"""
BACKREST = f'''[global]
repo1-path=/srv/test/repository
start-fast=y
[db]
pg1-path=/var/lib/postgresql/{OLD}/main
'''
SHOP = f'host={c.ADDRESS} user=shop password=secret dbname=postgres sslmode=require connect_timeout=2'
# A late client is killed, so that it never cancels a commit.
WRITER = f'''n=0; while n=$((n + 1)); do sleep 0.1
    ! timeout -s KILL 3 psql -Xq '{SHOP}' -c "insert into orders values ($n)" || echo $n >>/srv/test/acknowledged
done 2>/dev/null'''


def manual(title, begins):
    return recipes.Recipe(title, 'docs/guide/replication.md').shows(begins)


def shell(node, text):
    return node.run('env', 'DEBIAN_FRONTEND=noninteractive', 'sh', '-ec', text)


def sql(node, text):
    return node.run('runuser', '-u', 'postgres', '--', 'env', '-C', '/', 'psql', '-XAtqc', text).strip()


def on_both(year, text):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: shell(node, text), year.nodes.values()))


def minor_versions(root):
    said = machine.run(TREE / 'tools/packaging/in-root', root, 'apt-cache', 'madison', f'postgresql-{OLD}')
    found = re.findall(r'\| *(\S+) *\|', said)
    return found[-1], found[0]


def old_packages(version):
    return [f'postgresql-{OLD}={version}', f'postgresql-client-{OLD}={version}']


class Year(CleanHosts):
    def __init__(self, root, packages, scratch):
        self.first_minor, self.last_minor = os.environ['YEAR_VERSIONS'].split()
        super().__init__([root, root], packages, scratch)
        self.shared.chmod(0o1777)
        self.third = self.make_host('third', 3)
        self.given_up = set()

    def close(self):
        self.third.power_off()
        super().close()

    def wait(self, holds, why, seconds=90):
        return self.poll(lambda: holds() or None, seconds, why)

    def acknowledged(self):
        return [int(line) for line in (self.shared / 'acknowledged').read_text().split()]

    def primary(self):
        node = next(node for node in self.nodes.values() if node.is_on())
        return self.nodes[self.wait(lambda: json.loads(node.run('hactl', 'status', '--json'))['data'][0]['primary'],
                                    'there is a primary')]

    def replica(self):
        return self.nodes[self.other(self.primary().name)]

    def judge(self, node):
        wanted = set(self.acknowledged()) - self.given_up
        lost = wanted - set(map(int, sql(node, 'select n from orders').split()))
        check(not lost, f'{node.name} lacks the commits {sorted(lost)}')

    def wait_writes(self):
        count = len(self.acknowledged())
        self.wait(lambda: len(self.acknowledged()) > count + 2, 'the client writes')
        self.judge(self.primary())

    def wait_well(self):
        for node in self.nodes.values():
            node.run('hactl', 'status', '--check', '--wait', '--timeout', '90')
        self.wait_writes()


def a_tuned_database_is_adopted(year):
    first, second = year.nodes.values()
    year.third.boot()
    year.wait_booted(year.third)
    shell(year.third, f'apt install {PACKAGES}/ha-suite-witness_*.deb postgresql-client-{NEW}')
    on_both(year, f'apt install {PACKAGES}/ha-suite_*.deb {" ".join(old_packages(year.first_minor))} pgbackrest')
    first.write(f'{ETC}/conf.d/tuning.conf', TUNING)
    recipes.append(first, f'{ETC}/pg_hba.conf', 'hostssl all shop,feed 10.77.0.0/24 scram-sha-256')
    shell(first, f'cd {ETC}; openssl req -new -x509 -nodes -subj /CN=db -keyout server.key -out server.crt; '
                 'chown postgres server.*; systemctl restart postgresql')
    sql(first, SCHEMA)
    init = re.search('hactl init.*', manual('Setting it up', 'node1#'))[0].replace('w.example.org', '10.77.0.3')
    first.run('systemd-run', '--quiet', '--property=StandardOutput=file:/run/init', *init.split())
    year.wait(lambda: 'hactl join' in first.call('cat', '/run/init')[1], 'hactl init prints its line')
    second.call(*printed('hactl join', first.run('cat', '/run/init')).split())
    year.wait(lambda: 'hb-witness add' in first.run('cat', '/run/init'), 'hactl init names the witness')
    year.third.run(*printed('hb-witness add', first.run('cat', '/run/init')).split())
    (year.shared / 'acknowledged').touch()
    year.third.write('/root/writer', WRITER)
    year.third.run('systemd-run', '--quiet', 'sh', '/root/writer')
    year.wait_well()
    check(manual('Changing a setting', 'files db') in first.run('cat', '/etc/ha.d/ha.cf'), 'ha.cf lacks the line')
    check(sql(second, 'show timezone') == 'Europe/Berlin', 'the replica has other settings')


def a_setting_is_changed(year):
    primary, replica = year.primary(), year.replica()
    recipes.append(replica, f'{ETC}/conf.d/tuning.conf', 'work_men = 8MB')
    check(replica.call('hactl', 'apply')[0] != 0, 'a mistake was applied')
    check(replica.call('systemctl', 'reload', 'postgresql')[0] != 0, 'the reload of a mistake has worked')
    check(primary.call('hactl', 'data', 'restart', 'db')[0] == 3, 'a server with a mistake is restarted')
    check(primary.call('hactl', 'move', 'db', replica.name)[0] == 3, 'the group moves to a mistake')
    shell(replica, f'sed -i s/work_men/work_mem/ {ETC}/conf.d/tuning.conf; systemctl reload postgresql')
    year.wait(lambda: 'work_men' not in replica.run('hactl', 'status', '--json'), 'the repair is noticed')
    check(sql(replica, 'show work_mem') == '8MB', 'systemctl has reloaded nothing')
    shell(replica, f'umask 077; echo "work_mem = 9MB" >{ETC}/conf.d/host.conf')
    year.wait(lambda: 'data-not-ready' in primary.run('hactl', 'status', '--json'), 'a file of root is noticed')
    shell(replica, f'chmod 644 {ETC}/conf.d/host.conf')
    year.wait(lambda: 'data-not-ready' not in primary.run('hactl', 'status', '--json'), 'its repair is noticed')
    for node in primary, replica:
        node.write('/etc/pgbackrest.conf', BACKREST)
    shell(primary, 'install -d -o postgres /srv/test/repository; '
                   'runuser -u postgres -- pgbackrest --stanza=db stanza-create')
    recipes.append(replica, f'{ETC}/conf.d/tuning.conf', manual('Backups', 'archive_mode = on\n'))
    apply, restart = manual('Changing a setting', 'hactl apply').strip().split('\n')
    shell(replica, apply)
    year.wait(lambda: 'data-restart-due' in primary.run('hactl', 'status', '--json'), 'a restart is due')
    shell(replica, restart)
    check([sql(node, 'show archive_mode') for node in (primary, replica)] == ['on', 'on'], 'nothing was restarted')
    year.wait_well()
    check(year.primary() is primary, 'the group has moved')


def both_hosts_get_a_minor_upgrade_at_once(year):
    def starts():
        return [node.call('runuser', '-u', 'postgres', '--', 'env', '-C', '/', 'psql', '-XAtqc',
                          "select pg_postmaster_start_time(), current_setting('server_version')")
                for node in year.nodes.values()]

    before = starts()
    on_both(year, f'apt install --reinstall {" ".join(old_packages(year.last_minor))}')
    year.wait(lambda: all(code == 0 and year.last_minor in text and (code, text) not in before
                          for code, text in starts()), 'both servers run the new programs')
    year.wait_well()


def a_backup_outlasts_a_move_and_a_power_cut(year):
    first, second = year.primary(), year.replica()
    shell(first, 'runuser -u postgres -- pgbackrest --stanza=db backup')
    shell(first, manual('Moving the primary', 'hactl move').replace('node2', second.name))
    year.wait_well()
    for _ in range(3):
        sql(second, 'insert into orders select min(n) - 1 from orders; select pg_switch_wal()')
    second.power_off()
    year.wait_writes()
    year.boot(second.name)
    year.wait_well()
    shell(first, 'chmod 0 /srv/test/repository')
    sql(first, 'insert into orders select min(n) - 1 from orders; select pg_switch_wal()')
    first.run('hactl', 'move', 'db', second.name)
    year.wait(lambda: 'unarchived' in second.run('hactl', 'status', '--json'), 'the backlog is reported')
    check(second.call('hactl', 'data', 'remove', 'db', '--yes')[0] == 3, 'unarchived WAL is left behind')
    shell(first, 'chmod 755 /srv/test/repository')
    year.wait_well()


def the_database_is_restored_to_a_time_after_both(year):
    primary = year.primary()
    wanted = set(year.acknowledged())
    target = sql(primary, 'select now()')
    time.sleep(0.01)
    sql(primary, 'delete from orders')
    command = manual('Restoring a backup', "hactl data restore db 'pgbackrest").strip().replace(EXAMPLE_TIME, target)
    shell(primary, f'{command} --dry-run')
    check(sql(primary, f'select count(*) from orders where n = {min(wanted)}') == '0', 'the dry run has restored')
    shell(primary, f'{command} --yes')
    year.given_up = set(year.acknowledged()) - wanted
    year.wait_well()
    for node in year.nodes.values():
        shell(node, f'ls -d /var/lib/postgresql/{OLD}/main.ha-suite/kept-newer-1/base')
    year.judge(year.replica())
    # The same once more, but the admin presses Ctrl-C while the database is stopped.
    primary.write('/root/restore', f'echo $$ >/run/restore.pid; exec env --default-signal {command} --yes')
    shell(primary, 'sh /root/restore | while read -r line; do case $line in *"is in maintenance") '
                   'kill -INT $(cat /run/restore.pid); rm /run/restore.pid;; esac; done; test ! -e /run/restore.pid')
    year.given_up = set(year.acknowledged()) - wanted
    year.wait_well()


def the_major_version_is_upgraded_on_the_node_that_is_not_preferred(year):
    primary, replica = year.primary(), year.replica()
    check(primary.name == 'node2', 'the preferred node is the primary')
    shell(primary, f"sed -i '/^archive_/d; /^restore_/d' {ETC}/conf.d/tuning.conf; hactl apply; hactl data restart db")
    on_both(year, f'apt install postgresql-{NEW}')
    shell(primary, manual('Giving a database back', 'hactl data remove db').strip() + ' --yes')
    year.judge(primary)
    if primary.call('test', '-d', f'/etc/postgresql/{NEW}/main')[0] == 0:
        shell(primary, manual('Major upgrades', 'pg_dropcluster --stop'))
    shell(primary, manual('Major upgrades', 'pg_upgradecluster'))
    shell(replica, manual('Major upgrades', '[ -d'))
    primary.run('sed', '-i', '-E', rf's,^#(.*postgresql(::|/)){OLD}/main,\1{NEW}/main,',
                '/etc/ha.d/ha.cf', '/etc/ha.d/haresources')
    primary.run('hactl', 'apply', 'ha.cf', 'haresources')
    shell(primary, manual('Major upgrades', 'hactl apply --files'))
    year.wait_well()
    check(sql(replica, 'show server_version_num').startswith(str(NEW)), 'the replica has the old version')
    check(sql(replica, 'show wal_level') == 'logical', 'the settings are lost')
    check(year.primary() is primary, 'the upgraded node is not the primary')


def a_subscriber_follows_a_move_and_a_power_cut(year):
    def has_all():
        wanted = set(year.acknowledged()) - year.given_up
        year.wait(lambda: wanted <= set(map(int, sql(year.third, 'select n from orders').split())),
                  'the subscriber has every commit')

    def wait_ready():
        year.wait_well()  # after a boot, the replica does not answer at once
        year.wait(lambda: sql(year.replica(), 'select 1 from pg_replication_slots where synced and not temporary'),
                  'the replica has the slot')
        year.wait_well()

    shell(year.third, f'apt install postgresql-{NEW}; [ -d /etc/postgresql/{NEW}/main ] || '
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
    year.boot(dead.name)
    wait_ready()
    sql(year.third, 'drop subscription feed')


def the_database_leaves_the_suite(year):
    primary = year.primary()
    shell(primary, manual('Giving a database back', 'hactl data remove db').strip() + ' --yes')
    on_both(year, 'apt purge ha-suite')
    primary.power_off()
    year.boot(primary.name)
    year.wait(lambda: primary.call('pg_isready')[0] == 0, 'Debian starts the database')
    sql(primary, 'insert into orders values (-1000)')
    year.judge(primary)
    left = primary.call('grep', '-rl', 'ha-suite', f'/etc/postgresql/{NEW}')[1]
    check(not left, f'the suite is still in {left}')


CASES = [a_tuned_database_is_adopted, a_setting_is_changed, both_hosts_get_a_minor_upgrade_at_once,
         a_backup_outlasts_a_move_and_a_power_cut, the_database_is_restored_to_a_time_after_both,
         the_major_version_is_upgraded_on_the_node_that_is_not_preferred,
         a_subscriber_follows_a_move_and_a_power_cut, the_database_leaves_the_suite]


def main():
    roots, packages = (pathlib.Path(name).resolve() for name in sys.argv[1:3])
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        return 77
    root = roots / 'year'
    if not os.environ.get(machine.ENTERED):
        prepare_root(root, 'trixie', debs_in(packages), [])
        (root / 'etc/apt/sources.list.d/bookworm.list').write_text(SOURCES)
        prepare_root(root, 'trixie', debs_in(packages), [f'postgresql-{NEW}', 'pgbackrest', 'openssl'])
        versions = minor_versions(root)
        os.environ['YEAR_VERSIONS'] = ' '.join(versions)
        for version in versions:
            prepare_root(root, 'trixie', debs_in(packages), old_packages(version))
    machine.enter_namespaces()
    return cases.run_all(Year(root, packages, machine.scratch_directory()), CASES, sys.argv[3:])


if __name__ == '__main__':
    sys.exit(main())
