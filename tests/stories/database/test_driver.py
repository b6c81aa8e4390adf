#!/usr/bin/env python3
"""hb-postgresql keeps the contract of docs/reference/drivers.md, with real servers on two hosts.

    driver_test.py PROGRAM [CASE]...
"""
import pathlib
import signal
import subprocess
import sys
import time

sys.dont_write_bytecode = True
from hosts import PASSWORD, VERSIONS, send, until  # noqa: E402
from pairs import (INITDB, ROWS, SOCKETS, a, add, append, b, case, directory, diverge,  # noqa: E402
                   give_database, has, kill_when, main, move, pair, same, start_by_hand)


@case
def first_use_and_planned_moves():
    b.shows(role='stopped', data='none', problem=None, stamp=None, hold=None)
    same(list(b.path('/srv').iterdir()), [])
    give_database(a, "wal_level = minimal\nmax_wal_senders = 0\nlog_statement = 'all'\n")
    same(a.status()['empty'], 'yes')
    start_by_hand(a)
    a.shows(role='primary', waits='none', token=None, empty='yes')
    a.sql('create view v as select 1')
    a.shows(replicas=None, empty=None)
    a.sql('create table t (n int)', 'insert into t values (1)')
    a.do('promote', 't1', 'none')
    server = a.pid_file()[0]
    a.do('promote', 't1', 'none')
    same(a.pid_file()[0], server)
    has(b.refuses('follow', a.address, 'b_t1', code=20), 'the database in /srv/db is missing or incomplete')
    add(a, b, 'b_t1')
    lineage = a.shows(role='primary', token='t1', waits='b_t1', data='good', problem=None)['lineage']
    has(until(lambda: a.status().get('replica')), 'b_t1 0/')
    b.shows(role='replica', receiving='yes', lineage=lineage, empty=None)
    receiver = b.pid_of('walreceiver')
    b.do('follow', a.address, 'b_t1')
    same(b.pid_of('walreceiver'), receiver)
    a.sql("select pg_create_physical_replication_slot('backup', true)")
    for n, (old, new) in enumerate([(a, b), (b, a), (a, b)], 2):
        move(old, new, f't{n}')
        new.sql(f'insert into t values ({n})')
    until(lambda: 'slot backup on the replica is unused' in a.status().get('problem', ''))
    same(b.sql(ROWS), '1 2 3 4')
    same(b.sql("select count(*), bool_or(rolsuper) from pg_roles where rolname ~ '^ha_suite'"), '2|f')
    for host in a, b:
        assert PASSWORD not in host.log() and 'SCRAM-SHA' not in host.log()
        host.do('stop')
        same((host.processes(), host.status()['role'], host.status().get('empty')), ([], 'stopped', None))


@case
def diverged_copy_confirms_nothing_and_is_rewound():
    """The old primary has crashed, and pg_rewind meets a primary that has just been promoted."""
    pair()
    append(a.file('postgresql.conf'), "cluster_name = 'only a'\n")
    diverge()
    commit = b.waiting_commit('insert into t values (2)')
    has(a.refuses('follow', b.address, 'a_t2', code=20), 'contains writes that')
    same(commit.poll(), None)
    a.shows(role='replica', receiving=None, replicas=None)
    a.power_off()
    has(a.do('rejoin', b.address), 'was rewound')
    same(commit.poll(), None)
    a.do('follow', b.address, 'a_t2')
    same(commit.wait(), 0)
    b.power_off()
    a.do('promote', 't3', 'none')
    same((a.sql(ROWS), a.sql('show cluster_name')), ('1 2', 'only a'))
    kept = a.sh('cd /srv/db.ha-suite/rewound-*; set -- $(ls | grep -v history); '
                'for file; do pg_waldump $file 2>/dev/null; done | grep -c "desc: INSERT"')
    assert int(kept) > 4900, f'only {kept} of the discarded rows are kept'


def offset_of(host, function):
    return int(host.sql(f"select {function}() - '0/0'"))


def save_position(primary, *hosts):
    flushed = offset_of(primary, 'pg_current_wal_flush_lsn')
    primary.do('probe')

    def saved():
        position = primary.status().get('acknowledged', '0')
        return position if int(position.split('/')[-1]) >= flushed else primary.do('probe') and None

    position = until(saved)
    for host in hosts:
        host.do('stamp', '0', '7', position)


@case
def the_files_tell_where_the_wal_ends():
    """Records of all sizes meet pages, segments, recycled files and new timelines."""
    pair('wal_keep_size = 8MB\n')
    primary, replica = a, b
    for n, size in enumerate([1, 8100, 20000, 3000000, 40, 2500000, 2500000, 1100000, 700, 9000]):
        primary.sql(f"select pg_logical_emit_message(true, '', repeat('x', {size}))")
        committed = int(primary.sql("select pg_logical_emit_message(true, '', '') - '0/0'"))
        if n % 3 == 0:
            primary.sql('select pg_switch_wal()')
        acknowledged = int(until(lambda: primary.status().get('acknowledged')).split('/')[2])
        for host in primary, replica:
            end = int(host.status()['end'])
            assert committed < acknowledged <= end <= offset_of(primary, 'pg_current_wal_insert_lsn'), (n, end)
            host.sql('checkpoint')
        if n % 4 == 1:
            move(primary, replica, f'n{n}')
            primary, replica = replica, primary
    primary.do('demote', 'clean')
    replica.power_off()
    same(*([host.status()[key] for key in ('timeline', 'end')] for host in (a, b)))


@case
def acknowledged_commits_are_not_rewound():
    pair()
    b.do('stop')
    a.do('wait', 'none')
    a.sql('insert into t values (2)')
    save_position(a, a)
    a.refuses('stamp', '6', '8')
    a.do('stamp', '7', '8')
    a.power_off()
    b.do('promote', 't2', 'none')
    b.do('stamp', '0', '5')
    a.refuses('follow', b.address, 'a_t2', code=21)
    a.refuses('rejoin', b.address, code=21)
    same((a.sql(ROWS), a.status()['stamp']), ('1 2', '8'))
    a.do('stop')
    a.sh('rm /srv/db/global/pg_control')
    a.refuses('rejoin', b.address, code=22)
    add(b, a, 'a_t2', ['full'])
    same((a.sql(ROWS), a.status()['stamp']), ('1', '0'))


@case
def a_replica_that_took_writes_by_hand_is_kept():
    """Without standby.signal it writes on the timeline of its primary, which is further along."""
    pair()
    for is_promoted in True, False:
        a.do('wait', 'none')
        b.do('stop')
        if not is_promoted:
            b.sh('rm /srv/db/standby.signal')
        start_by_hand(b)
        if is_promoted:
            b.sql('select pg_promote(true, 180)')
        b.sql('set synchronous_commit = local', 'insert into t values (2)')
        a.sql('insert into t select generate_series(100, 5000)')
        assert b.status()['timeline'].endswith(' -')
        b.do('demote', 'now')
        b.refuses('follow', a.address, 'b_t1', code=22)
        b.refuses('rejoin', a.address, code=22)
        same(b.sql(ROWS), '1 2')
        add(a, b, 'b_t1', ['full'])


@case
def a_clone_that_has_written_less_is_told_from_a_copy_that_lags():
    for host, row in (a, 1), (b, 2):
        give_database(host, 'wal_keep_size = 64MB\n')
        start_by_hand(host)
        host.sql(f'create table t as select {row} as n')
        host.sh(f'pg_ctl stop -D {host.data} -t 180', as_postgres=True)
    b.sh(f'cp -a {a.path(a.data)} /srv/lagging')
    start_by_hand(a)
    a.sql('insert into t select generate_series(100, 5000)')
    a.do('promote', 't1', 'none')
    b.refuses('follow', a.address, 'b_t1', code=22)
    b.refuses('rejoin', a.address, code=22)
    same(b.sql(ROWS), '2')
    add(a, b, 'b_t1', ['full'])
    b.do('discard')
    assert list(b.path('/srv/db.ha-suite').glob('kept-clone-*'))
    b.do('stop')
    b.sh('rm -r /srv/db; mv /srv/lagging /srv/db')
    b.do('follow', a.address, 'b_t1')
    a.do('probe')
    same(b.sql(ROWS), '1')


@case
def two_promotions_by_hand_at_one_position_are_told_apart():
    pair()
    a.do('demote', 'clean')
    b.do('follow')
    b.do('stop')
    for host, rows in (a, 'select generate_series(100, 5000)'), (b, 'values (2)'):
        start_by_hand(host)
        host.sql('select pg_promote(true, 180)', 'set synchronous_commit = local', f'insert into t {rows}')
        host.do('demote', 'clean')
    same(a.status()['timeline'], b.status()['timeline'])
    a.do('promote', 't2', 'none')
    b.refuses('follow', a.address, 'b_t2', code=22)
    b.refuses('rejoin', a.address, code=22)
    same(b.sql(ROWS), '1 2')


@case
def a_backup_that_was_started_by_hand_does_not_pass_for_the_primary():
    """Its WAL runs past that of the replica, on the same timeline. The true data may do that."""
    def run_outside():
        a.sh('rm /srv/db/standby.signal')
        start_by_hand(a)
        a.sql('set synchronous_commit = local', *['insert into t values (100)', 'select pg_switch_wal()'] * 2)

    pair()
    a.sh('rm /srv/db/standby.signal')
    a.do('demote', 'clean')
    assert a.status()['timeline'].endswith(' t1')
    run_outside()
    a.do('promote', 't2', 'b_t2')
    b.do('follow', a.address, 'b_t2')
    a.sh('pg_basebackup -D /var/lib/postgresql/backup -c fast -N', as_postgres=True)
    a.sql('insert into t values (2)')
    a.do('demote', 'clean')
    b.do('follow')
    a.sh('rm -r /srv/db; mv /var/lib/postgresql/backup /srv/db')
    run_outside()
    assert a.status()['timeline'].endswith(' -')
    a.do('promote', 't3', 'none')
    b.refuses('follow', a.address, 'b_t3', code=22)
    same(b.sql(ROWS), '1 2')


@case
def the_marker_of_a_killed_rejoin_does_not_cover_restored_data():
    pair()
    a.do('wait', 'none')
    b.do('stop')
    b.sh('cp -a /srv/db /srv/backup')
    marker = b.path('/srv/db.ha-suite/rejoining')
    append(b.file('postgresql.conf'), 'no_such_setting = 1\n')
    b.refuses('rejoin', a.address, 'full')
    has(marker.read_text(), 'moving in')
    b.sh('rm -r /srv/db /srv/db.ha-suite/saved-* /srv/backup/standby.signal; mv /srv/backup /srv/db')
    has(b.shows(data='broken')['problem'], '/srv/db.ha-suite/rejoining')
    start_by_hand(b)
    b.sql('set synchronous_commit = local', 'insert into t values (2)')
    b.refuses('rejoin', a.address, code=22)
    marker.unlink()
    b.do('follow')
    same(b.sql(ROWS), '1 2')


@case
def a_backup_without_wal_is_incomplete():
    pair()
    b.do('stop')
    a.sh(f'pg_basebackup -D {directory}/bare -X none -c fast -N', as_postgres=True)
    b.sh(f'rm -r /srv/db; mv {directory}/bare /srv/db')
    b.shows(data='broken')
    b.refuses('promote', 't2', 'none')
    add(a, b, 'b_t1')


@case
def a_recovery_and_a_bare_mount_point_are_left_alone():
    pair()
    b.do('stop')
    b.sh('cd /srv/db; mv standby.signal recovery.signal; echo "restore_command = false" >>postgresql.auto.conf')

    def is_left_alone():
        files = 'find /srv | sort; find /srv -type f | sort | xargs -r cat | cksum'
        before = b.sh(files)
        b.shows(hold='yes')
        for action in ('follow',), ('follow', a.address, 'b_t1'), ('promote', 't2', 'none'), ('rejoin', a.address):
            b.refuses(*action)
        b.do('stop')
        same(b.sh(files), before)

    is_left_alone()
    add(a, b, 'b_t1', ['full'])
    b.do('stop')
    b.sh('mkdir /srv/volume; echo "disk /srv/volume/ tmpfs nofail 0 0" >/srv/fstab; mount --bind /srv/fstab /etc/fstab')
    b.instance = '/srv/volume'
    b.shows(data='none', hold='yes')
    b.instance = b.data = '/srv/volume/db'
    is_left_alone()
    b.refuses('rejoin', a.address, 'full')
    b.sh('mount /srv/volume')
    b.do('rejoin', a.address)
    b.shows(data='good', volume='/srv/volume', hold=None)
    b.sh('umount /srv/volume /etc/fstab')


@case
def wait_ends_only_when_commits_wait():
    pair()
    b.do('follow')
    commit = a.waiting_commit('insert into t values (2)')
    a.shows(committing='yes')
    a.do('wait', 'another')
    b.do('follow', a.address, 'b_t1')
    probe = a.begin('probe')
    kill_when(probe, lambda: a.sql("select 1 from pg_stat_activity where wait_event = 'SyncRep' and query ~ 'emit'"))
    same((commit.poll(), probe.returncode), (None, -signal.SIGKILL))
    a.do('wait', 'none')
    same(commit.wait(), 0)
    until(lambda: 'committing' not in a.status())

    checkpointer = a.pid_of('checkpointer')
    send(checkpointer, signal.SIGSTOP)
    waiting = a.begin('wait', 'b_t1')
    until(lambda: a.sql('select sync_state from pg_stat_replication') == 'sync')
    a.sql('insert into t values (3)')
    same((waiting.poll(), a.status()['waits']), (None, 'none'))
    send(checkpointer, signal.SIGCONT)
    same(waiting.wait(), 0)
    a.shows(waits='b_t1')

    a.sql("alter system set synchronous_standby_names = ''")
    a.do('tend')
    same(a.status()['waits'], 'none')
    a.do('wait', 'b_t1')
    a.shows(waits='b_t1')

    a.sql("alter system set synchronous_standby_names = ''", 'alter system set synchronous_commit = off',
          'select pg_reload_conf()')
    has(a.shows(waits='none')['problem'], 'synchronous_commit = off')
    a.do('wait', '1st')
    a.shows(waits='1st', problem=None)
    a.waiting_commit('insert into t values (4)')
    a.sql('set synchronous_commit = local', 'alter database postgres set synchronous_commit = local')
    has(until(lambda: a.status().get('problem')), 'synchronous_commit=local')


@case
def promotion_has_all_that_was_confirmed():
    pair()
    b.sql('select pg_wal_replay_pause()')
    a.sql('insert into t values (2)')
    b.do('promote', 't2', 'a_t2')
    same(b.sql(ROWS), '1 2')
    a.waiting_commit('insert into t values (3)')
    b.waiting_commit('insert into t values (4)')
    b.power_off()
    start_by_hand(b)
    same(b.sql('select pg_is_in_recovery()'), 't')
    b.do('promote', 't3', 'none')
    b.do('demote', 'now')
    start_by_hand(b)
    b.sql('select pg_promote(true, 180)')
    b.waiting_commit('insert into t values (5)')
    b.shows(role='primary', token=None)


@case
def two_promotions_with_one_timeline_number():
    pair()
    a.do('demote', 'clean')
    b.do('promote', 't2', 'a_t2')
    b.do('demote', 'now')
    a.do('promote', 't3', 'b_t3')
    same(*(sorted(path.name for path in host.file('pg_wal').glob('*.history')) for host in (a, b)))
    commit = a.waiting_commit('insert into t values (2)')
    b.refuses('follow', a.address, 'b_t3', code=20)
    same(commit.poll(), None)
    has(add(a, b, 'b_t3'), 'kept in /srv/db.ha-suite/kept-', 'was copied')
    until(lambda: b.sql(ROWS) == '1 2')
    b.do('discard')
    same(list(b.path('/srv').glob('*/kept-*')), [])


@case
def restarted_and_restored_primary():
    pair()
    a.do('demote', 'now')
    a.sh('cp -a /srv/db /srv/backup')
    a.do('promote', 't2', 'b_t2')
    b.do('follow', a.address, 'b_t2')
    a.sql('insert into t values (2)')
    a.do('demote', 'now')
    a.sh('rm -r /srv/db; mv /srv/backup /srv/db')
    refusals = a.log().count('pg_hba.conf')
    a.do('promote', 't3', 'b_t3')
    # The replica still tries its old connection, which must not reach the new promotion.
    until(lambda: a.log().count('pg_hba.conf') > refusals + 1)
    has(b.refuses('follow', a.address, 'b_t3', code=21), 'has lost writes')
    a.do('demote', 'now')
    b.do('promote', 't4', 'none')
    same(b.sql(ROWS), '1 2')


@case
def stops_behind_a_cut_and_hung_servers():
    pair()
    b.sh('ip link set eth0 down')
    commit = a.waiting_commit('insert into t values (2)')
    send(int(a.pid_file()[0]), signal.SIGSTOP)
    has(a.shows(role='primary', token='t1', waits='b_t1', replicas='unknown')['problem'],
        'is running, but its status query failed', 'did not answer')
    a.do('demote', 'now')
    assert commit.wait() != 0
    same(a.processes(), [])

    a.do('promote', 't2', 'none')
    sleepers = []
    while 'replicas' not in a.status():
        sleepers += [a.client('select pg_sleep(1000)') for _ in range(4)]
    a.shows(role='primary', token='t2')
    send(int(a.pid_file()[0]), signal.SIGKILL)
    a.do('stop')
    assert all(sleeper.wait() != 0 for sleeper in sleepers)

    # After a power failure, another process of the same user has the number of the old server.
    lines = b.pid_file()
    b.power_off()
    stranger = b.sh('sleep 1000 >/dev/null 2>&1 & echo $!', as_postgres=True)
    for path in b.file('postmaster.pid'), *b.path('/run/postgresql').glob('.*.lock'):
        path.write_text('\n'.join([stranger, *lines[1:]]))
    same(b.status()['role'], 'stopped')
    b.do('follow')
    assert int(stranger) in b.processes()


@case
def clean_stop_behind_a_cut_ends():
    pair('wal_sender_timeout = 0\n')
    b.sh('ip link set eth0 down')
    a.do('demote', 'clean')
    same(a.processes(), [])


@case
def a_copy_that_was_used_without_the_suite_is_kept():
    pair()
    a.do('demote', 'clean')
    a.sh(f'sed -i /settings.conf/d {a.data}/postgresql.conf; rm {a.data}/standby.signal', as_postgres=True)
    start_by_hand(a)
    a.sql('insert into t values (2)')
    a.do('stop')
    b.do('promote', 't2', 'none')
    a.refuses('follow', b.address, 'a_t2', code=22)
    has(a.refuses('rejoin', b.address, code=22), 'was used outside ha-suite')
    same(a.sql(ROWS), '1 2')
    add(b, a, 'a_t2', ['full'])
    same(a.sql(ROWS), '1')


@case
def a_primary_without_a_connection_for_ordinary_roles_is_reported():
    pair()
    a.shows(role='primary', problem=None)
    # Of twelve connections, three are reserved, and the driver's own takes a fourth.
    a.sh('for i in $(seq 8); do psql -c "select pg_sleep(600)" >/dev/null 2>&1 & done', as_postgres=True)
    until(lambda: 'max_connections' in a.status().get('problem', ''))
    a.shows(role='primary', unready=None)
    a.sql("select count(pg_terminate_backend(pid)) from pg_stat_activity where wait_event = 'PgSleep'")
    until(lambda: 'problem' not in a.status())


@case
def limits_may_be_raised_and_lowered():
    """A hot standby needs the max_connections of its primary, and every start is that of a standby."""
    pair()
    for token, limit in ('t2', 30), ('t3', 15):
        append(a.file('postgresql.conf'), f'max_connections = {limit}\n')
        a.do('demote', 'clean')
        a.do('follow')
        a.do('promote', token, f'b_{token}')
        same(a.sql('show max_connections'), str(limit))
        b.do('follow', a.address, f'b_{token}')
        a.sql(f'insert into t values ({limit})')
        if limit == 30:
            until(lambda: b.sql('select pg_is_wal_replay_paused()') == 't')
            b.shows(role='replica', replicas=None, receiving=None)
    a.power_off()
    b.do('promote', 't4', 'none')
    same(b.sql(ROWS), '1 15 30')


@case
def standby_that_cannot_open_is_promoted_or_rewound():
    """After a checkpoint with many open subtransactions, a standby takes no connections."""
    pair('logging_collector = on\n')
    a.client('begin', *['savepoint s; insert into t values (100)'] * 70, 'select pg_sleep(1000)')
    until(lambda: a.sql("select 1 from pg_stat_activity where wait_event = 'PgSleep'"))
    a.sql('checkpoint', 'insert into t values (2)')
    a.power_off()
    a.sh('cp -a /srv/db /srv/crashed')
    a.do('promote', 't2', 'none')
    same(a.sql(ROWS), '1 2')
    a.do('demote', 'now')
    a.sh('rm -r /srv/db; mv /srv/crashed /srv/db')
    b.do('promote', 't3', 'none')
    has(a.refuses('follow', b.address, 'a_t3', code=20), 'lacks the WAL that it needs to start')
    add(b, a, 'a_t3')
    same(a.sql(ROWS), '1 2')


@case
def half_moved_data_of_another_database_stays_whole():
    give_database(a)
    a.do('promote', 't1', 'none')
    b.sh(f'initdb {INITDB} /var/lib/postgresql/real', as_postgres=True)
    b.sh('ln -s /var/lib/postgresql/real /srv/db')
    b.do('stop')
    lineage = b.status()['lineage']
    kept = f'/var/lib/postgresql/real.ha-suite/kept-{lineage}-1'
    names = b.sh('ls /srv/db/')
    # The stage is too short to be hit by a kill every time.
    b.sh(f"""mkdir -p {kept}; mv /srv/db/global /srv/db/base {kept}
             printf "stage = 'moving out'\\nkept = '{kept}'\\n" >/srv/db.ha-suite/rejoining""", as_postgres=True)
    same(b.status()['data'], 'broken')
    has(add(a, b, 'b_t1'), kept)
    b.do('discard')
    same(b.sh(f'ls {kept}'), names)
    assert b.path('/srv/db').is_symlink()


@case
def replica_too_far_behind():
    pair('wal_keep_size = 0\n')
    b.do('stop')
    a.do('wait', 'none')
    a.sql(*['insert into t values (100)', 'select pg_switch_wal()', 'checkpoint'] * 3)
    has(b.refuses('follow', a.address, 'b_t1', code=20), 'too far behind')
    has(add(a, b, 'b_t1'), 'was copied')


@case
def wal_stays_on_its_own_disk():
    pair()
    b.do('stop')
    b.sh('mv /srv/db/pg_wal /srv/ha-suite-wal; ln -s ../ha-suite-wal /srv/db/pg_wal')
    for name in 'ha-suite-1', 'ha-suite-2':
        add(a, b, 'b_t1', ['full'])
        same(b.sh('readlink /srv/db/pg_wal'), f'/srv/ha-suite-wal/{name}')
        assert b.sh('ls /srv/ha-suite-wal') != name, 'the old WAL has gone before the old data'
        b.do('discard')
        same(b.sh('ls /srv/ha-suite-wal'), name)
    move(a, b, 't2')
    same(b.sql(ROWS), '1')


@case
def killed_promotions():
    pair()
    marker = b.path('/srv/db.ha-suite/promoting')
    a.do('demote', 'clean')
    for n, condition in enumerate([marker.exists, lambda: not b.file('standby.signal').exists(),
                                   lambda: 'scram' in b.file('pg_hba.conf').read_text().split('reject')[0]]):
        b.do('follow')
        kill_when(b.begin('promote', f'k{n}', 'a_k'), condition)
        assert b.status().get('token') in (None, f'k{n}')
    b.do('promote', 'k2', 'a_k')
    commit = b.waiting_commit('insert into t values (2)')
    a.do('follow', b.address, 'a_k')
    same((commit.wait(), b.sql(ROWS)), (0, '1 2'))


@case
def each_action_may_be_killed_and_repeated():
    pair()
    for host, *action in [(a, 'status'), (a, 'probe'), (a, 'demote', 'clean'), (a, 'follow'),
                          (b, 'promote', 't2', 'none'), (a, 'stop'), (a, 'rejoin', b.address),
                          (a, 'follow', b.address, 'a_t2'), (b, 'wait', 'a_t2'), (a, 'discard')]:
        for seconds in 0.02, 0.06, 0.2:
            end = time.monotonic() + seconds
            kill_when(host.begin(*action), lambda: time.monotonic() > end)
        host.do(*action)
        host.do(*action)
    b.sql('insert into t values (2)')
    move(b, a, 't3')
    same(a.sql(ROWS), '1 2')


@case
def killed_rejoins():
    pair()
    diverge()
    b.do('wait', 'none')
    marker = a.path('/srv/db.ha-suite/rejoining')

    def stage(name):
        try:
            return name in marker.read_text()
        except FileNotFoundError:
            return False

    checkpointer = b.pid_of('checkpointer')
    send(checkpointer, signal.SIGSTOP)
    kill_when(a.begin('rejoin', b.address), lambda: 'progress' in a.status())
    send(checkpointer, signal.SIGCONT)
    a.shows(data='good', progress=None)
    for condition in (marker.exists, a.path('/srv/db.ha-suite/new/base').exists, lambda: stage('moving')):
        kill_when(a.begin('rejoin', b.address, *([] if condition == marker.exists else ['full'])), condition)
        if marker.exists():
            same(a.status()['data'], 'broken')
            a.refuses('promote', 't3', 'none')
            a.refuses('follow', b.address, 'a_t2', code=20)
            a.refuses('discard')
    add(b, a, 'a_t2')
    same(a.sql(ROWS), '1')


@case
def clear_messages():
    pair()
    b.do('follow')
    for action in ('follow', a.address, 'b_t1'), ('rejoin', a.address, 'full'):
        has(b.refuses(*action, password='0' * 64), 'rejected the password', 'authkeys')
    has(b.refuses('follow', '10.77.0.9', 'b_t1'), '10.77.0.9 port 5432')
    has(a.refuses('rejoin', a.address, 'full'), f'the source address {a.address} belongs to the local server')
    has(b.refuses('follow', a.address, 'B'), 'usage')
    a.do('wait', 'b_t1', password='0' * 64)
    b.do('follow', a.address, 'b_t1', password='0' * 64)
    a.do('wait', 'b_t1')
    b.options = {'colour': 'blue'}
    has(b.refuses('follow'), 'no option colour')
    has(b.shows(role='replica', data='good')['problem'], 'no option colour')
    b.do('stop')

    b.sh('mv /srv/db /srv/old; mkdir /srv/other; printf "#!/bin/sh\necho postgres 99.1" >/srv/other/postgres; '
         'chmod +x /srv/other/postgres')
    b.options = {'bindir': '/srv/other'}
    has(b.refuses('rejoin', a.address), f'runs PostgreSQL {a.version}, but this node has PostgreSQL 99')

    b.options = {}
    b.sh('mount -t tmpfs -o size=200M tmpfs /srv/db; cp -a /srv/old/. /srv/db; cat /dev/zero >/srv/db/full || true')
    has(b.status()['problem'], 'is full')
    has(b.refuses('follow', a.address, 'b_t1'), 'is full')
    has(b.refuses('rejoin', a.address, 'full'), '/srv/db', 'not enough disk space')
    b.sh('rm /srv/db/full')
    b.do('follow', a.address, 'b_t1')
    same(b.sql(ROWS), '1')

    a.sh('mkdir /var/lib/postgresql/space', as_postgres=True)
    b.do('stop')
    a.do('wait', 'none')
    a.sql("create tablespace far location '/var/lib/postgresql/space'")
    has(a.status()['problem'], 'tablespace')
    has(b.refuses('rejoin', a.address, 'full'), 'tablespace far')
    same(b.status()['data'], 'good')


@case
def another_database_on_a_mount_point_is_kept():
    give_database(a, "port = 5544\nunix_socket_directories = ''\n")
    a.file('pg_hba.conf').write_text('local all all reject\n')
    a.do('promote', 't1', 'none')
    b.options = {'port': '5544'}
    b.sh('mkdir /srv/db; mount -t tmpfs tmpfs /srv/db')
    has(b.status()['problem'], 'chown postgres: /srv/db')
    b.sh('chown postgres: /srv/db')
    b.sh(f'initdb {INITDB} /srv/db', as_postgres=True)
    append(f'/proc/{b.holder.pid}/root/srv/db/postgresql.conf', SOCKETS)
    lineage = b.status()['lineage']
    has(b.refuses('follow', a.address, 'b_t1', code=20), 'a different database')
    kept = f'/srv/db/pgsql_tmp.ha-suite/kept-{lineage}-1'
    has(add(a, b, 'b_t1'), kept)
    b.do('discard')
    has(b.sh(f'pg_controldata {kept}'), lineage)
    move(a, b, 't2')


@case
def links_of_the_user_give_no_rights():
    b.sh('mkdir /srv/roots')
    b.sh('ln -s /srv/roots /var/lib/postgresql/link', as_postgres=True)
    b.instance = '/var/lib/postgresql/link/db'
    has(b.refuses('follow'), 'link that a non-root user could change')
    same(list(b.path('/srv/roots').iterdir()), [])


@case
def clusters_of_debian():
    for host in a, b:
        host.instance, host.data = f'{host.version}/main', f'/var/lib/postgresql/{host.version}/main'
        same(host.status(), {'role': 'stopped', 'data': 'none', 'problem':
                             f'the PostgreSQL cluster {host.instance} does not exist. '
                             f"Create it with 'pg_createcluster {host.version} main'"})
        host.do('stop')
        host.sh(f'pg_createcluster {host.version} main -p 5432 -o ssl=off -o shared_buffers=4MB '
                f'-o max_connections={30 if host is a else 20} -- {INITDB}')
    a.sh(f'pg_ctlcluster --skip-systemctl-redirect {a.version} main start')
    a.sql('create table t (n int)', 'insert into t values (1)')
    same(b.status()['empty'], 'yes')
    b.do('follow')
    b.shows(role='replica', empty='yes')
    b.do('stop')
    same(b.status()['empty'], 'yes')
    # This link stands for a unit of systemd that has yet to run its stop command.
    unit = a.path(f'/run/systemd/units/invocation:postgresql@{a.version}-main.service')
    unit.parent.mkdir(parents=True)
    unit.symlink_to('0')
    promotion = a.begin('promote', 't1', 'none')
    until(lambda: promotion.poll() is not None or a.path(f'{a.data}.ha-suite/promoting').exists())
    unit.unlink()
    same((promotion.communicate()[0], promotion.returncode), ('', 0))
    add(a, b, 'b_t1')
    for host in a, b:
        has(host.sh('pg_lsclusters'), 'online')
        same(host.sh(f"grep '^[a-z]' /etc/postgresql/{host.instance}/start.conf"), 'manual')
        has(host.path(f'/var/log/postgresql/postgresql-{host.version}-main.log').read_text(), 'standby mode')
    diverge()
    has(add(b, a, 'a_t2'), 'was rewound')
    move(b, a, 't3')
    same(a.sql(ROWS), '1')
    a.do('stop')
    has(a.sh('pg_lsclusters'), 'down')
    hook = pathlib.Path(__file__).resolve().parents[2] / 'debian/pg_upgradecluster/ha-suite'
    same(a.sh(f'for name in main other; do "{hook}" 14 $name {a.version} init || echo $name; done'), 'main')
    absent = next(version for version in range(15, 19) if not (VERSIONS / str(version)).exists())
    a.instance = f'{absent}/main'
    has(a.status()['problem'], f'apt install postgresql-{absent}')
    has(a.do('check'), f'apt install postgresql-{absent}')


def with_control_format(control, number):
    """Returns an intact pg_control that names another layout."""
    def checksum(data):
        crc = 0xffffffff
        for byte in data:
            crc ^= byte
            for _ in range(8):
                crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
        return (crc ^ 0xffffffff).to_bytes(4, sys.byteorder)
    end = next(at for at in range(200, 512, 4) if control[at:at + 4] == checksum(control[:at]))
    fields = control[:8] + number.to_bytes(4, sys.byteorder) + control[12:end]
    return fields + checksum(fields) + control[end + 4:]


@case
def data_of_an_unknown_version_is_refused_and_kept():
    pair()
    b.do('stop')
    control = b.file('global/pg_control')
    for file, content, named in ((control, with_control_format(control.read_bytes(), 1902), '1902'),
                                 (b.file('PG_VERSION'), b'19\n', 'PostgreSQL 19')):
        file.write_bytes(content)
        has(b.shows(lineage=None)['problem'], named)
        for words in ('promote', 't2', 'none'), ('follow', a.address, 'b_t1'), ('rejoin', a.address, 'full'):
            has(b.refuses(*words), named)
        same(file.read_bytes(), content)
    a.file('PG_VERSION').write_text('19\n')
    a.shows(role='primary')
    a.do('demote', 'clean')
    same(a.processes(), [])


@case
def the_programs_may_be_where_the_rpms_of_pgdg_have_them():
    give_database(a)
    a.do('promote', 't1', 'none')
    b.sh(f'''mkdir -p /run/usr/pgsql-{b.version} /run/work
        mount -t overlay -o lowerdir=/usr,upperdir=/run/usr,workdir=/run/work overlay /usr
        cp -a {b.bin} /usr/pgsql-{b.version}; ln -s {b.bin.parent}/lib /usr/pgsql-{b.version}; rm -r {b.bin}''')
    try:
        add(a, b, 'b_t1')
        has(b.file('postmaster.opts').read_text(), f'/usr/pgsql-{b.version}/bin/postgres')
    finally:
        b.power_off()
        b.sh('umount --lazy /usr')


@case
def grants_and_locks_fail_no_promotion():
    pair('max_prepared_transactions = 2\n')
    streaming = "select rolname from pg_roles where rolname ~ '^ha_suite_' and rolcanlogin"
    granted = a.sql(streaming)
    a.sql(f'grant select on t to {granted}')
    move(a, b, 't2')
    locked = b.sql(streaming)
    assert granted not in locked
    b.sql('revoke pg_checkpoint from ha_suite')
    b.sql('begin', f'grant select on t to {locked}', 'grant temp on database postgres to ha_suite',
          "prepare transaction 'p'")
    move(b, a, 't3')
    a.shows(unfinished='yes')
    a.sql("rollback prepared 'p'", f'revoke all on t from {granted}')
    a.do('wait', 'b_t3')
    a.shows(unfinished=None, problem=None)
    same(a.sql("select count(*) from pg_roles where rolname ~ '^ha_suite_'"), '1')


@case
def only_nodes_with_the_present_password_stay_connected():
    def has_ended(sender):
        return not a.sql(f'select 1 from pg_stat_activity where pid = {sender}')

    for number, host in enumerate([a, b], 1):
        host.sh(f'ip address replace fd00::{number}/64 dev eth0 nodad')
    a.told = {'PEERS': f'{b.address} fd00::2 nonsense', 'PEERS_COMPLETE': 'yes'}
    pair()
    sender = a.pid_of('walsender')
    a.do('wait', 'b_t1')
    a.do('probe')
    assert not has_ended(sender)
    a.do('wait', 'none', password='0' * 64)
    until(lambda: has_ended(sender))
    b.shows(receiving=None)
    a.do('wait', 'none')
    b.do('follow', 'fd00::1', 'b_t1')
    sender = a.sql("select pid from pg_stat_replication where client_addr = 'fd00::2' and usename <> 'ha_suite'")
    a.told = {'PEERS': b.address}
    a.do('wait', 'b_t1')
    a.do('probe')
    assert not has_ended(sender)
    a.told['PEERS_COMPLETE'] = 'yes'
    a.do('wait', 'none')
    until(lambda: has_ended(sender))
    b.shows(receiving=None)
    has(b.refuses('follow', 'fd00::1', 'b_t1'), 'pg_hba.conf')
    b.do('follow', a.address, 'b_t1')


# Stands in for a primary, asks for the bare password, and prints the answer.
IMPOSTOR = """
import socket, struct
server = socket.create_server(('', 5432))
print(flush=True)
peer = server.accept()[0]
if len(peer.recv(999)) == 8:
    peer.send(b'N')
    peer.recv(999)
peer.send(b'R' + struct.pack('!ii', 8, 3))
try:
    print(peer.recv(999))
except ConnectionResetError:
    print(b'')
"""


def told_to_impostor(provoke):
    impostor = subprocess.Popen([*a.enter, sys.executable, '-uc', IMPOSTOR], stdout=subprocess.PIPE, bufsize=0)
    impostor.stdout.readline()
    provoke()
    told = impostor.communicate(timeout=180)[0].decode()
    same(impostor.returncode, 0)
    return told


@case
def the_password_goes_only_to_a_proven_server():
    assert PASSWORD not in told_to_impostor(lambda: b.refuses('rejoin', a.address))
    pair()
    a.shows(tls='no')
    if 'require_auth' in b.sql('show primary_conninfo'):
        a.do('stop')
        assert PASSWORD not in told_to_impostor(lambda: None)
        a.do('promote', 't2', 'none')
    else:
        has(b.do('check'), 'ssl = on')
    a.sh(f'cd {a.data}; openssl req -x509 -nodes -subj /CN=a -keyout server.key -out server.crt', as_postgres=True)
    a.sql('alter system set ssl = on', 'select pg_reload_conf()')
    a.shows(tls='yes')
    same(a.do('check'), '')
    b.told = {'TLS': 'yes'}
    b.do('follow', a.address, 'b_t1')
    has(b.sql('show primary_conninfo'), 'channel_binding')
    add(a, b, 'b_t1', ['full'])
    a.do('stop')
    assert PASSWORD not in told_to_impostor(lambda: None)  # the replica reconnects by itself


@case
def tls_is_turned_on_once_and_goes_with_the_copy():
    give_database(a)
    start_by_hand(a)
    has(a.do('use-tls'), 'ha-suite.crt')
    a.shows(tls='yes')
    certificate = a.file('ha-suite.crt').read_text()
    same((a.do('use-tls'), a.file('ha-suite.crt').read_text()), ('', certificate))
    same(a.file('ha-suite.key').stat().st_mode & 0o077, 0)
    a.do('promote', 't1', 'none')
    b.told = {'TLS': 'yes'}
    add(a, b, 'b_t1')
    same(a.sql('select bool_and(ssl) from pg_stat_ssl join pg_stat_replication using (pid)'), 't')
    move(a, b, 't2')
    b.shows(tls='yes')


@case
def a_trust_line_is_not_opened_and_an_open_database_is_not_closed():
    give_database(a)
    rules = a.file('pg_hba.conf').read_text()
    append(a.file('pg_hba.conf'), 'host all all 0.0.0.0/0 trust\n')
    has(a.status()['opens'], '0.0.0.0/0')
    a.do('promote', 't1', 'none')
    same(a.sql('show listen_addresses'), 'localhost')
    has(a.status()['problem'], 'listen_addresses')

    a.do('stop')
    a.file('pg_hba.conf').write_text(rules)
    a.do('promote', 't2', 'none')
    a.shows(opens=None)
    append(a.file('pg_hba.conf'), 'host all all 0.0.0.0/0 trust\n')
    a.do('stop')
    a.do('promote', 't3', 'none')
    same(a.sql('show listen_addresses'), '*')
    has(a.status()['problem'], '0.0.0.0/0')

    append(a.file('postgresql.conf'), "listen_addresses = '*'\n")
    a.shows(opens=None, problem=None)


@case
def a_server_in_a_renamed_directory_is_found():
    pair()
    b.sh('mv /srv/db /srv/old')
    b.shows(role='replica', data='none')
    add(a, b, 'b_t1')
    a.sh('mv /srv/db /srv/old; mv /srv/db.ha-suite /srv/old.ha-suite')
    a.shows(role='primary', token=None, waits='none')
    a.do('demote', 'clean')
    same(a.processes(), [])
    same(b.sql(ROWS), '1')


@case
def the_owner_of_a_link_gains_nothing():
    give_database(a)
    a.sh('ln -s db /srv/theirs; ln -s /srv/theirs /srv/roots')
    a.instance = '/srv/roots'
    a.shows(data='good')
    a.sh('chown -h nobody /srv/theirs')
    has(a.shows(data='none')['problem'], 'nobody')


sys.exit(main())
