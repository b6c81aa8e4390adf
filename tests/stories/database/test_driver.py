"""hb-postgresql keeps the contract of docs/interfaces/drivers.md, with real servers on two hosts."""
import signal
import subprocess
import sys
import time

import pytest

from hosts.bare_pair import SHARED
from hosts.host import TREE
from stories.database.driver import (AS_POSTGRES, INITDB, PASSWORD, ROWS, SOCKETS, VERSIONS, add, diverge,
                                     give_database, has, kill_when, move, offset_of, replicate, start_by_hand, wait)


def test_first_use_and_planned_moves(a, b):
    b.shows(role='stopped', data='none', problem=None, stamp=None, hold=None)
    assert list(b.path('/srv').iterdir()) == []
    give_database(a, "wal_level = minimal\nmax_wal_senders = 0\nlog_statement = 'all'\n")
    assert a.status()['empty'] == 'yes'
    start_by_hand(a)
    a.shows(role='primary', waits='none', token=None, empty='yes')
    a.sql('create view v as select 1')
    a.shows(replicas=None, empty=None)
    a.sql('create table t (n int)', 'insert into t values (1)')
    a.do('promote', 't1', 'none')
    server = a.pid_file()[0]
    a.do('promote', 't1', 'none')
    assert a.pid_file()[0] == server
    assert 'the database in /srv/db is missing or incomplete' in b.refuses('follow', a.address, 'b_t1', code=20)
    add(a, b, 'b_t1')
    lineage = a.shows(role='primary', token='t1', waits='b_t1', data='good', problem=None)['lineage']
    assert 'b_t1 0/' in wait(lambda: a.status().get('replica'), 'a names its replica')
    b.shows(role='replica', receiving='yes', lineage=lineage, empty=None)
    receiver = b.pid_of('walreceiver')
    b.do('follow', a.address, 'b_t1')
    assert b.pid_of('walreceiver') == receiver
    a.sql("select pg_create_physical_replication_slot('backup', true)")
    for n, (old, new) in enumerate([(a, b), (b, a), (a, b)], 2):
        move(old, new, f't{n}')
        new.sql(f'insert into t values ({n})')
    wait(lambda: 'slot backup on the replica is unused' in a.status().get('problem', ''), 'the unused slot is named')
    assert b.sql(ROWS) == '1 2 3 4'
    assert b.sql("select count(*), bool_or(rolsuper) from pg_roles where rolname ~ '^ha_suite'") == '2|f'
    for host in a, b:
        assert PASSWORD not in host.log() and 'SCRAM-SHA' not in host.log()
        host.do('stop')
        assert (host.processes(), host.status()['role'], host.status().get('empty')) == ([], 'stopped', None)


def test_diverged_copy_confirms_nothing_and_is_rewound(a, b):
    """The old primary has crashed, and pg_rewind meets a primary that has just been promoted."""
    replicate(a, b)
    a.append(a.file('postgresql.conf'), "cluster_name = 'only a'")
    diverge(a, b)
    commit = b.waiting_commit('insert into t values (2)')
    assert 'contains writes that' in a.refuses('follow', b.address, 'a_t2', code=20)
    assert commit.poll() is None
    a.shows(role='replica', receiving=None, replicas=None)
    a.power_off()
    assert 'was rewound' in a.do('rejoin', b.address)
    assert commit.poll() is None
    a.do('follow', b.address, 'a_t2')
    assert commit.wait() == 0
    b.power_off()
    a.do('promote', 't3', 'none')
    assert (a.sql(ROWS), a.sql('show cluster_name')) == ('1 2', 'only a')
    kept = a.run('cd /srv/db.ha-suite/rewound-*; set -- $(ls | grep -v history); '
                 'for file; do pg_waldump $file 2>/dev/null; done | grep -c "desc: INSERT"')
    assert int(kept) > 4900, f'only {kept} of the discarded rows are kept'


def save_position(primary, *hosts):
    flushed = offset_of(primary, 'pg_current_wal_flush_lsn')
    primary.do('probe')

    def saved():
        position = primary.status().get('acknowledged', '0')
        return position if int(position.split('/')[-1]) >= flushed else primary.do('probe') and None

    position = wait(saved, 'the position is acknowledged')
    for host in hosts:
        host.do('stamp', '0', '7', position)


def test_the_files_tell_where_the_wal_ends(a, b):
    """Records of all sizes meet pages, segments, recycled files and new timelines."""
    replicate(a, b, 'wal_keep_size = 8MB\n')
    primary, replica = a, b
    for n, size in enumerate([1, 8100, 20000, 3000000, 40, 2500000, 2500000, 1100000, 700, 9000]):
        primary.sql(f"select pg_logical_emit_message(true, '', repeat('x', {size}))")
        committed = int(primary.sql("select pg_logical_emit_message(true, '', '') - '0/0'"))
        if n % 3 == 0:
            primary.sql('select pg_switch_wal()')
        acknowledged = int(wait(lambda: primary.status().get('acknowledged'), 'a has a position').split('/')[2])
        for host in primary, replica:
            end = int(host.status()['end'])
            assert committed < acknowledged <= end <= offset_of(primary, 'pg_current_wal_insert_lsn'), (n, end)
            host.sql('checkpoint')
        if n % 4 == 1:
            move(primary, replica, f'n{n}')
            primary, replica = replica, primary
    primary.do('demote', 'clean')
    replica.power_off()
    for key in 'timeline', 'end':
        assert a.status()[key] == b.status()[key]


def test_acknowledged_commits_are_not_rewound(a, b):
    replicate(a, b)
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
    assert (a.sql(ROWS), a.status()['stamp']) == ('1 2', '8')
    a.do('stop')
    a.run('rm /srv/db/global/pg_control')
    a.refuses('rejoin', b.address, code=22)
    add(b, a, 'a_t2', ['full'])
    assert (a.sql(ROWS), a.status()['stamp']) == ('1', '0')


def test_a_replica_that_took_writes_by_hand_is_kept(a, b):
    """Without standby.signal it writes on the timeline of its primary, which is further along."""
    replicate(a, b)
    for is_promoted in True, False:
        a.do('wait', 'none')
        b.do('stop')
        if not is_promoted:
            b.run('rm /srv/db/standby.signal')
        start_by_hand(b)
        if is_promoted:
            b.sql('select pg_promote(true, 180)')
        b.sql('set synchronous_commit = local', 'insert into t values (2)')
        a.sql('insert into t select generate_series(100, 5000)')
        assert b.status()['timeline'].endswith(' -')
        b.do('demote', 'now')
        b.refuses('follow', a.address, 'b_t1', code=22)
        b.refuses('rejoin', a.address, code=22)
        assert b.sql(ROWS) == '1 2'
        add(a, b, 'b_t1', ['full'])


def test_a_clone_that_has_written_less_is_told_from_a_copy_that_lags(a, b):
    for host, row in (a, 1), (b, 2):
        give_database(host, 'wal_keep_size = 64MB\n')
        start_by_hand(host)
        host.sql(f'create table t as select {row} as n')
        host.run(*AS_POSTGRES, f'pg_ctl stop -D {host.data} -t 180')
    b.run(f'cp -a {a.path(a.data)} /srv/lagging')
    start_by_hand(a)
    a.sql('insert into t select generate_series(100, 5000)')
    a.do('promote', 't1', 'none')
    b.refuses('follow', a.address, 'b_t1', code=22)
    b.refuses('rejoin', a.address, code=22)
    assert b.sql(ROWS) == '2'
    add(a, b, 'b_t1', ['full'])
    b.do('discard')
    assert list(b.path('/srv/db.ha-suite').glob('kept-clone-*'))
    b.do('stop')
    b.run('rm -r /srv/db; mv /srv/lagging /srv/db')
    b.do('follow', a.address, 'b_t1')
    a.do('probe')
    assert b.sql(ROWS) == '1'


def test_two_promotions_by_hand_at_one_position_are_told_apart(a, b):
    replicate(a, b)
    a.do('demote', 'clean')
    b.do('follow')
    b.do('stop')
    for host, rows in (a, 'select generate_series(100, 5000)'), (b, 'values (2)'):
        start_by_hand(host)
        host.sql('select pg_promote(true, 180)', 'set synchronous_commit = local', f'insert into t {rows}')
        host.do('demote', 'clean')
    assert a.status()['timeline'] == b.status()['timeline']
    a.do('promote', 't2', 'none')
    b.refuses('follow', a.address, 'b_t2', code=22)
    b.refuses('rejoin', a.address, code=22)
    assert b.sql(ROWS) == '1 2'


def test_a_backup_that_was_started_by_hand_does_not_pass_for_the_primary(a, b):
    """Its WAL runs past that of the replica, on the same timeline. The true data may do that."""
    def run_outside():
        a.run('rm /srv/db/standby.signal')
        start_by_hand(a)
        a.sql('set synchronous_commit = local', *['insert into t values (100)', 'select pg_switch_wal()'] * 2)

    replicate(a, b)
    a.run('rm /srv/db/standby.signal')
    a.do('demote', 'clean')
    assert a.status()['timeline'].endswith(' t1')
    run_outside()
    a.do('promote', 't2', 'b_t2')
    b.do('follow', a.address, 'b_t2')
    a.run(*AS_POSTGRES, 'pg_basebackup -D /var/lib/postgresql/backup -c fast -N')
    a.sql('insert into t values (2)')
    a.do('demote', 'clean')
    b.do('follow')
    a.run('rm -r /srv/db; mv /var/lib/postgresql/backup /srv/db')
    run_outside()
    assert a.status()['timeline'].endswith(' -')
    a.do('promote', 't3', 'none')
    b.refuses('follow', a.address, 'b_t3', code=22)
    assert b.sql(ROWS) == '1 2'


def test_the_marker_of_a_killed_rejoin_does_not_cover_restored_data(a, b):
    replicate(a, b)
    a.do('wait', 'none')
    b.do('stop')
    b.run('cp -a /srv/db /srv/backup')
    marker = b.path('/srv/db.ha-suite/rejoining')
    b.append(b.file('postgresql.conf'), 'no_such_setting = 1')
    b.refuses('rejoin', a.address, 'full')
    assert 'moving in' in marker.read_text()
    b.run('rm -r /srv/db /srv/db.ha-suite/saved-* /srv/backup/standby.signal; mv /srv/backup /srv/db')
    assert '/srv/db.ha-suite/rejoining' in b.shows(data='broken')['problem']
    start_by_hand(b)
    b.sql('set synchronous_commit = local', 'insert into t values (2)')
    b.refuses('rejoin', a.address, code=22)
    marker.unlink()
    b.do('follow')
    assert b.sql(ROWS) == '1 2'


def test_a_backup_without_wal_is_incomplete(a, b):
    replicate(a, b)
    b.do('stop')
    a.run(*AS_POSTGRES, f'pg_basebackup -D {SHARED}/bare -X none -c fast -N')
    b.run(f'rm -r /srv/db; mv {SHARED}/bare /srv/db')
    b.shows(data='broken')
    b.refuses('promote', 't2', 'none')
    add(a, b, 'b_t1')


def test_a_recovery_and_a_bare_mount_point_are_left_alone(a, b):
    replicate(a, b)
    b.do('stop')
    b.run('cd /srv/db; mv standby.signal recovery.signal; echo "restore_command = false" >>postgresql.auto.conf')

    def is_left_alone():
        files = 'find /srv | sort; find /srv -type f | sort | xargs -r cat | cksum'
        before = b.run(files)
        b.shows(hold='yes')
        for action in ('follow',), ('follow', a.address, 'b_t1'), ('promote', 't2', 'none'), ('rejoin', a.address):
            b.refuses(*action)
        b.do('stop')
        assert b.run(files) == before

    is_left_alone()
    add(a, b, 'b_t1', ['full'])
    b.do('stop')
    b.run('mkdir /srv/volume; echo "disk /srv/volume/ tmpfs nofail 0 0" >/srv/fstab; '
          'mount --bind /srv/fstab /etc/fstab')
    b.instance = '/srv/volume'
    b.shows(data='none', hold='yes')
    b.instance = b.data = '/srv/volume/db'
    is_left_alone()
    b.refuses('rejoin', a.address, 'full')
    b.run('mount /srv/volume')
    b.do('rejoin', a.address)
    b.shows(data='good', volume='/srv/volume', hold=None)
    b.run('umount /srv/volume /etc/fstab')


def test_wait_ends_only_when_commits_wait(a, b):
    replicate(a, b)
    b.do('follow')
    commit = a.waiting_commit('insert into t values (2)')
    a.shows(committing='yes')
    a.do('wait', 'another')
    b.do('follow', a.address, 'b_t1')
    probe = a.begin('probe')
    kill_when(probe, lambda: a.sql("select 1 from pg_stat_activity where wait_event = 'SyncRep' and query ~ 'emit'"))
    assert (commit.poll(), probe.returncode) == (None, -signal.SIGKILL)
    a.do('wait', 'none')
    assert commit.wait() == 0
    wait(lambda: 'committing' not in a.status(), 'no commit waits')

    checkpointer = a.pid_of('checkpointer')
    a.kill(checkpointer, signal.SIGSTOP)
    waiting = a.begin('wait', 'b_t1')
    wait(lambda: a.sql('select sync_state from pg_stat_replication') == 'sync', 'the replica is synchronous')
    a.sql('insert into t values (3)')
    assert (waiting.poll(), a.status()['waits']) == (None, 'none')
    a.kill(checkpointer, signal.SIGCONT)
    assert waiting.wait() == 0
    a.shows(waits='b_t1')

    a.sql("alter system set synchronous_standby_names = ''")
    a.do('tend')
    assert a.status()['waits'] == 'none'
    a.do('wait', 'b_t1')
    a.shows(waits='b_t1')

    a.sql("alter system set synchronous_standby_names = ''", 'alter system set synchronous_commit = off',
          'select pg_reload_conf()')
    assert 'synchronous_commit = off' in a.shows(waits='none')['problem']
    a.do('wait', '1st')
    a.shows(waits='1st', problem=None)
    a.waiting_commit('insert into t values (4)')
    a.sql('set synchronous_commit = local', 'alter database postgres set synchronous_commit = local')
    assert 'synchronous_commit=local' in wait(lambda: a.status().get('problem'), 'a has a problem')


def test_promotion_has_all_that_was_confirmed(a, b):
    replicate(a, b)
    b.sql('select pg_wal_replay_pause()')
    a.sql('insert into t values (2)')
    b.do('promote', 't2', 'a_t2')
    assert b.sql(ROWS) == '1 2'
    a.waiting_commit('insert into t values (3)')
    b.waiting_commit('insert into t values (4)')
    b.power_off()
    start_by_hand(b)
    assert b.sql('select pg_is_in_recovery()') == 't'
    b.do('promote', 't3', 'none')
    b.do('demote', 'now')
    start_by_hand(b)
    b.sql('select pg_promote(true, 180)')
    b.waiting_commit('insert into t values (5)')
    b.shows(role='primary', token=None)


def test_two_promotions_with_one_timeline_number(a, b):
    replicate(a, b)
    a.do('demote', 'clean')
    b.do('promote', 't2', 'a_t2')
    b.do('demote', 'now')
    a.do('promote', 't3', 'b_t3')
    of_a, of_b = (sorted(path.name for path in host.file('pg_wal').glob('*.history')) for host in (a, b))
    assert of_a == of_b
    commit = a.waiting_commit('insert into t values (2)')
    b.refuses('follow', a.address, 'b_t3', code=20)
    assert commit.poll() is None
    assert has(add(a, b, 'b_t3'), 'kept in /srv/db.ha-suite/kept-', 'was copied')
    wait(lambda: b.sql(ROWS) == '1 2', 'b has the rows')
    b.do('discard')
    assert list(b.path('/srv').glob('*/kept-*')) == []


def test_restarted_and_restored_primary(a, b):
    replicate(a, b)
    a.do('demote', 'now')
    a.run('cp -a /srv/db /srv/backup')
    a.do('promote', 't2', 'b_t2')
    b.do('follow', a.address, 'b_t2')
    a.sql('insert into t values (2)')
    a.do('demote', 'now')
    a.run('rm -r /srv/db; mv /srv/backup /srv/db')
    refusals = a.log().count('pg_hba.conf')
    a.do('promote', 't3', 'b_t3')
    # The replica still tries its old connection, which must not reach the new promotion.
    wait(lambda: a.log().count('pg_hba.conf') > refusals + 1, 'a refuses b twice')
    assert 'has lost writes' in b.refuses('follow', a.address, 'b_t3', code=21)
    a.do('demote', 'now')
    b.do('promote', 't4', 'none')
    assert b.sql(ROWS) == '1 2'


def test_stops_behind_a_cut_and_hung_servers(a, b):
    replicate(a, b)
    b.run('ip link set eth0 down')
    commit = a.waiting_commit('insert into t values (2)')
    a.kill(a.pid_file()[0], signal.SIGSTOP)
    assert has(a.shows(role='primary', token='t1', waits='b_t1', replicas='unknown')['problem'],
               'is running, but its status query failed', 'did not answer')
    a.do('demote', 'now')
    assert commit.wait() != 0
    assert a.processes() == []

    a.do('promote', 't2', 'none')
    sleepers = []
    while 'replicas' not in a.status():
        sleepers += [a.client('select pg_sleep(1000)') for _ in range(4)]
    a.shows(role='primary', token='t2')
    a.kill(a.pid_file()[0], signal.SIGKILL)
    a.do('stop')
    assert all(sleeper.wait() != 0 for sleeper in sleepers)

    # After a power failure, another process of the same user has the number of the old server.
    lines = b.pid_file()
    b.power_off()
    stranger = b.run(*AS_POSTGRES, 'sleep 1000 >/dev/null 2>&1 & echo $!').strip()
    for path in b.file('postmaster.pid'), *b.path('/run/postgresql').glob('.*.lock'):
        path.write_text('\n'.join([stranger, *lines[1:]]))
    assert b.status()['role'] == 'stopped'
    b.do('follow')
    assert int(stranger) in b.processes()


def test_clean_stop_behind_a_cut_ends(a, b):
    replicate(a, b, 'wal_sender_timeout = 0\n')
    b.run('ip link set eth0 down')
    a.do('demote', 'clean')
    assert a.processes() == []


def test_a_copy_that_was_used_without_the_suite_is_kept(a, b):
    replicate(a, b)
    a.do('demote', 'clean')
    a.run(*AS_POSTGRES, f'sed -i /settings.conf/d {a.data}/postgresql.conf; rm {a.data}/standby.signal')
    start_by_hand(a)
    a.sql('insert into t values (2)')
    a.do('stop')
    b.do('promote', 't2', 'none')
    a.refuses('follow', b.address, 'a_t2', code=22)
    assert 'was used outside ha-suite' in a.refuses('rejoin', b.address, code=22)
    assert a.sql(ROWS) == '1 2'
    add(b, a, 'a_t2', ['full'])
    assert a.sql(ROWS) == '1'


def test_a_primary_without_a_connection_for_ordinary_roles_is_reported(a, b):
    replicate(a, b)
    a.shows(role='primary', problem=None)
    # Of twelve connections, three are reserved, and the driver's own takes a fourth.
    a.run(*AS_POSTGRES, 'for i in $(seq 8); do psql -c "select pg_sleep(600)" >/dev/null 2>&1 & done')
    wait(lambda: 'max_connections' in a.status().get('problem', ''), 'the limit is named')
    a.shows(role='primary', unready=None)
    a.sql("select count(pg_terminate_backend(pid)) from pg_stat_activity where wait_event = 'PgSleep'")
    wait(lambda: 'problem' not in a.status(), 'the problem ends')


def test_limits_may_be_raised_and_lowered(a, b):
    """A hot standby needs the max_connections of its primary, and every start is that of a standby."""
    replicate(a, b)
    for token, limit in ('t2', 30), ('t3', 15):
        a.append(a.file('postgresql.conf'), f'max_connections = {limit}')
        a.do('demote', 'clean')
        a.do('follow')
        a.do('promote', token, f'b_{token}')
        assert a.sql('show max_connections') == str(limit)
        b.do('follow', a.address, f'b_{token}')
        a.sql(f'insert into t values ({limit})')
        if limit == 30:
            wait(lambda: b.sql('select pg_is_wal_replay_paused()') == 't', 'b pauses its replay')
            b.shows(role='replica', replicas=None, receiving=None)
    a.power_off()
    b.do('promote', 't4', 'none')
    assert b.sql(ROWS) == '1 15 30'


def test_standby_that_cannot_open_is_promoted_or_rewound(a, b):
    """After a checkpoint with many open subtransactions, a standby takes no connections."""
    replicate(a, b, 'logging_collector = on\n')
    a.client('begin', *['savepoint s; insert into t values (100)'] * 70, 'select pg_sleep(1000)')
    wait(lambda: a.sql("select 1 from pg_stat_activity where wait_event = 'PgSleep'"), 'the transaction sleeps')
    a.sql('checkpoint', 'insert into t values (2)')
    a.power_off()
    a.run('cp -a /srv/db /srv/crashed')
    a.do('promote', 't2', 'none')
    assert a.sql(ROWS) == '1 2'
    a.do('demote', 'now')
    a.run('rm -r /srv/db; mv /srv/crashed /srv/db')
    b.do('promote', 't3', 'none')
    assert 'lacks the WAL that it needs to start' in a.refuses('follow', b.address, 'a_t3', code=20)
    add(b, a, 'a_t3')
    assert a.sql(ROWS) == '1 2'


def test_half_moved_data_of_another_database_stays_whole(a, b):
    give_database(a)
    a.do('promote', 't1', 'none')
    b.run(*AS_POSTGRES, f'initdb {INITDB} /var/lib/postgresql/real')
    b.run('ln -s /var/lib/postgresql/real /srv/db')
    b.do('stop')
    lineage = b.status()['lineage']
    kept = f'/var/lib/postgresql/real.ha-suite/kept-{lineage}-1'
    names = b.run('ls /srv/db/')
    # The stage is too short to be hit by a kill every time.
    b.run(*AS_POSTGRES, f"""mkdir -p {kept}; mv /srv/db/global /srv/db/base {kept}
             printf "stage = 'moving out'\\nkept = '{kept}'\\n" >/srv/db.ha-suite/rejoining""")
    assert b.status()['data'] == 'broken'
    assert kept in add(a, b, 'b_t1')
    b.do('discard')
    assert b.run(f'ls {kept}') == names
    assert b.path('/srv/db').is_symlink()


def test_replica_too_far_behind(a, b):
    replicate(a, b, 'wal_keep_size = 0\n')
    b.do('stop')
    a.do('wait', 'none')
    a.sql(*['insert into t values (100)', 'select pg_switch_wal()', 'checkpoint'] * 3)
    assert 'too far behind' in b.refuses('follow', a.address, 'b_t1', code=20)
    assert 'was copied' in add(a, b, 'b_t1')


def test_wal_stays_on_its_own_disk(a, b):
    replicate(a, b)
    b.do('stop')
    b.run('mv /srv/db/pg_wal /srv/ha-suite-wal; ln -s ../ha-suite-wal /srv/db/pg_wal')
    for name in 'ha-suite-1', 'ha-suite-2':
        add(a, b, 'b_t1', ['full'])
        assert b.run('readlink /srv/db/pg_wal').strip() == f'/srv/ha-suite-wal/{name}'
        assert b.run('ls /srv/ha-suite-wal').strip() != name, 'the old WAL has gone before the old data'
        b.do('discard')
        assert b.run('ls /srv/ha-suite-wal').strip() == name
    move(a, b, 't2')
    assert b.sql(ROWS) == '1'


def test_killed_promotions(a, b):
    replicate(a, b)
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
    assert (commit.wait(), b.sql(ROWS)) == (0, '1 2')


def test_each_action_may_be_killed_and_repeated(a, b):
    replicate(a, b)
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
    assert a.sql(ROWS) == '1 2'


def test_killed_rejoins(a, b):
    replicate(a, b)
    diverge(a, b)
    b.do('wait', 'none')
    marker = a.path('/srv/db.ha-suite/rejoining')

    def stage(name):
        try:
            return name in marker.read_text()
        except FileNotFoundError:
            return False

    checkpointer = b.pid_of('checkpointer')
    b.kill(checkpointer, signal.SIGSTOP)
    kill_when(a.begin('rejoin', b.address), lambda: 'progress' in a.status())
    b.kill(checkpointer, signal.SIGCONT)
    a.shows(data='good', progress=None)
    for condition in (marker.exists, a.path('/srv/db.ha-suite/new/base').exists, lambda: stage('moving')):
        kill_when(a.begin('rejoin', b.address, *([] if condition == marker.exists else ['full'])), condition)
        if marker.exists():
            assert a.status()['data'] == 'broken'
            a.refuses('promote', 't3', 'none')
            a.refuses('follow', b.address, 'a_t2', code=20)
            a.refuses('discard')
    add(b, a, 'a_t2')
    assert a.sql(ROWS) == '1'


def test_clear_messages(a, b):
    replicate(a, b)
    b.do('follow')
    for action in ('follow', a.address, 'b_t1'), ('rejoin', a.address, 'full'):
        assert has(b.refuses(*action, password='0' * 64), 'rejected the password', 'authkeys')
    assert '10.77.0.9 port 5432' in b.refuses('follow', '10.77.0.9', 'b_t1')
    assert f'the source address {a.address} belongs to the local server' in a.refuses('rejoin', a.address, 'full')
    assert 'usage' in b.refuses('follow', a.address, 'B')
    a.do('wait', 'b_t1', password='0' * 64)
    b.do('follow', a.address, 'b_t1', password='0' * 64)
    a.do('wait', 'b_t1')
    b.options = {'colour': 'blue'}
    assert 'no option colour' in b.refuses('follow')
    assert 'no option colour' in b.shows(role='replica', data='good')['problem']
    b.do('stop')

    b.run('mv /srv/db /srv/old; mkdir /srv/other; printf "#!/bin/sh\necho postgres 99.1" >/srv/other/postgres; '
          'chmod +x /srv/other/postgres')
    b.options = {'bindir': '/srv/other'}
    assert f'runs PostgreSQL {a.version}, but this node has PostgreSQL 99' in b.refuses('rejoin', a.address)

    b.options = {}
    b.run('mount -t tmpfs -o size=200M tmpfs /srv/db; cp -a /srv/old/. /srv/db; cat /dev/zero >/srv/db/full || true')
    assert 'is full' in b.status()['problem']
    assert 'is full' in b.refuses('follow', a.address, 'b_t1')
    assert has(b.refuses('rejoin', a.address, 'full'), '/srv/db', 'not enough disk space')
    b.run('rm /srv/db/full')
    b.do('follow', a.address, 'b_t1')
    assert b.sql(ROWS) == '1'

    a.run(*AS_POSTGRES, 'mkdir /var/lib/postgresql/space')
    b.do('stop')
    a.do('wait', 'none')
    a.sql("create tablespace far location '/var/lib/postgresql/space'")
    assert 'tablespace' in a.status()['problem']
    assert 'tablespace far' in b.refuses('rejoin', a.address, 'full')
    assert b.status()['data'] == 'good'


def test_another_database_on_a_mount_point_is_kept(a, b):
    give_database(a, "port = 5544\nunix_socket_directories = ''\n")
    a.file('pg_hba.conf').write_text('local all all reject\n')
    a.do('promote', 't1', 'none')
    b.options = {'port': '5544'}
    b.run('mkdir /srv/db; mount -t tmpfs tmpfs /srv/db')
    assert 'chown postgres: /srv/db' in b.status()['problem']
    b.run('chown postgres: /srv/db')
    b.run(*AS_POSTGRES, f'initdb {INITDB} /srv/db')
    b.append('/srv/db/postgresql.conf', SOCKETS)
    lineage = b.status()['lineage']
    assert 'a different database' in b.refuses('follow', a.address, 'b_t1', code=20)
    kept = f'/srv/db/pgsql_tmp.ha-suite/kept-{lineage}-1'
    assert kept in add(a, b, 'b_t1')
    b.do('discard')
    assert lineage in b.run(f'pg_controldata {kept}')
    move(a, b, 't2')


def test_links_of_the_user_give_no_rights(b):
    b.run('mkdir /srv/roots')
    b.run(*AS_POSTGRES, 'ln -s /srv/roots /var/lib/postgresql/link')
    b.instance = '/var/lib/postgresql/link/db'
    assert 'link that a non-root user could change' in b.refuses('follow')
    assert list(b.path('/srv/roots').iterdir()) == []


def test_clusters_of_debian(a, b):
    for host in a, b:
        host.instance, host.data = f'{host.version}/main', f'/var/lib/postgresql/{host.version}/main'
        assert host.status() == {'role': 'stopped', 'data': 'none', 'problem':
                                 f'the PostgreSQL cluster {host.instance} does not exist. '
                                 f"Create it with 'pg_createcluster {host.version} main'"}
        host.do('stop')
        host.run(f'pg_createcluster {host.version} main -p 5432 -o ssl=off -o shared_buffers=4MB '
                 f'-o max_connections={30 if host is a else 20} -- {INITDB}')
    a.run(f'pg_ctlcluster --skip-systemctl-redirect {a.version} main start')
    a.sql('create table t (n int)', 'insert into t values (1)')
    assert b.status()['empty'] == 'yes'
    b.do('follow')
    b.shows(role='replica', empty='yes')
    b.do('stop')
    assert b.status()['empty'] == 'yes'
    # This link stands for a unit of systemd that has yet to run its stop command.
    unit = a.path(f'/run/systemd/units/invocation:postgresql@{a.version}-main.service')
    unit.parent.mkdir(parents=True)
    unit.symlink_to('0')
    promotion = a.begin('promote', 't1', 'none')
    wait(lambda: promotion.poll() is not None or a.path(f'{a.data}.ha-suite/promoting').exists(),
         'the promotion begins')
    unit.unlink()
    assert (promotion.communicate()[0], promotion.returncode) == ('', 0)
    add(a, b, 'b_t1')
    for host in a, b:
        assert 'online' in host.run('pg_lsclusters')
        assert host.run(f"grep '^[a-z]' /etc/postgresql/{host.instance}/start.conf").strip() == 'manual'
        assert 'standby mode' in host.path(f'/var/log/postgresql/postgresql-{host.version}-main.log').read_text()
    diverge(a, b)
    assert 'was rewound' in add(b, a, 'a_t2')
    move(b, a, 't3')
    assert a.sql(ROWS) == '1'
    a.do('stop')
    assert 'down' in a.run('pg_lsclusters')
    hook = TREE / 'debian/pg_upgradecluster/ha-suite'
    refused = a.run(f'for name in main other; do "{hook}" 14 $name {a.version} init 2>/dev/null || echo $name; done')
    assert refused.strip() == 'main'
    absent = next(version for version in range(15, 19) if not (VERSIONS / str(version)).exists())
    a.instance = f'{absent}/main'
    assert f'apt install postgresql-{absent}' in a.status()['problem']
    assert f'apt install postgresql-{absent}' in a.do('check')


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


def test_data_of_an_unknown_version_is_refused_and_kept(a, b):
    replicate(a, b)
    b.do('stop')
    control = b.file('global/pg_control')
    for file, content, named in ((control, with_control_format(control.read_bytes(), 1902), '1902'),
                                 (b.file('PG_VERSION'), b'19\n', 'PostgreSQL 19')):
        file.write_bytes(content)
        assert named in b.shows(lineage=None)['problem']
        for words in ('promote', 't2', 'none'), ('follow', a.address, 'b_t1'), ('rejoin', a.address, 'full'):
            assert named in b.refuses(*words)
        assert file.read_bytes() == content
    a.file('PG_VERSION').write_text('19\n')
    a.shows(role='primary')
    a.do('demote', 'clean')
    assert a.processes() == []


def test_the_programs_may_be_where_the_rpms_of_pgdg_have_them(a, b):
    give_database(a)
    a.do('promote', 't1', 'none')
    b.run(f'''mkdir -p /run/usr/pgsql-{b.version} /run/work
        mount -t overlay -o lowerdir=/usr,upperdir=/run/usr,workdir=/run/work overlay /usr
        cp -a {b.bin} /usr/pgsql-{b.version}; ln -s {b.bin.parent}/lib /usr/pgsql-{b.version}; rm -r {b.bin}''')
    try:
        add(a, b, 'b_t1')
        assert f'/usr/pgsql-{b.version}/bin/postgres' in b.file('postmaster.opts').read_text()
    finally:
        b.power_off()
        b.run('umount --lazy /usr')


def test_grants_and_locks_fail_no_promotion(a, b):
    replicate(a, b, 'max_prepared_transactions = 2\n')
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
    assert a.sql("select count(*) from pg_roles where rolname ~ '^ha_suite_'") == '1'


def test_only_nodes_with_the_present_password_stay_connected(a, b):
    def has_ended(sender):
        return not a.sql(f'select 1 from pg_stat_activity where pid = {sender}')

    for number, host in enumerate([a, b], 1):
        host.run(f'ip address replace fd00::{number}/64 dev eth0 nodad')
    a.told = {'PEERS': f'{b.address} fd00::2 nonsense', 'PEERS_COMPLETE': 'yes'}
    replicate(a, b)
    sender = a.pid_of('walsender')
    a.do('wait', 'b_t1')
    a.do('probe')
    assert not has_ended(sender)
    a.do('wait', 'none', password='0' * 64)
    wait(lambda: has_ended(sender), 'the sender ends')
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
    wait(lambda: has_ended(sender), 'the sender ends')
    b.shows(receiving=None)
    assert 'pg_hba.conf' in b.refuses('follow', 'fd00::1', 'b_t1')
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


def told_to_impostor(a, provoke):
    impostor = subprocess.Popen([*a.enter, sys.executable, '-uc', IMPOSTOR], stdout=subprocess.PIPE, bufsize=0)
    impostor.stdout.readline()
    provoke()
    told = impostor.communicate(timeout=180)[0].decode()
    assert impostor.returncode == 0
    return told


def test_the_password_goes_only_to_a_proven_server(a, b):
    assert PASSWORD not in told_to_impostor(a, lambda: b.refuses('rejoin', a.address))
    replicate(a, b)
    a.shows(tls='no')
    if 'require_auth' in b.sql('show primary_conninfo'):
        a.do('stop')
        assert PASSWORD not in told_to_impostor(a, lambda: None)
        a.do('promote', 't2', 'none')
    else:
        assert 'ssl = on' in b.do('check')
    a.run(*AS_POSTGRES, f'cd {a.data}; openssl req -x509 -nodes -subj /CN=a -keyout server.key -out server.crt')
    a.sql('alter system set ssl = on', 'select pg_reload_conf()')
    a.shows(tls='yes')
    assert a.do('check') == ''
    b.told = {'TLS': 'yes'}
    b.do('follow', a.address, 'b_t1')
    assert 'channel_binding' in b.sql('show primary_conninfo')
    add(a, b, 'b_t1', ['full'])
    a.do('stop')
    assert PASSWORD not in told_to_impostor(a, lambda: None)  # the replica reconnects by itself


def test_tls_is_turned_on_once_and_goes_with_the_copy(a, b):
    give_database(a)
    start_by_hand(a)
    assert 'ha-suite.crt' in a.do('use-tls')
    a.shows(tls='yes')
    certificate = a.file('ha-suite.crt').read_text()
    assert (a.do('use-tls'), a.file('ha-suite.crt').read_text()) == ('', certificate)
    assert a.file('ha-suite.key').stat().st_mode & 0o077 == 0
    a.do('promote', 't1', 'none')
    b.told = {'TLS': 'yes'}
    add(a, b, 'b_t1')
    assert a.sql('select bool_and(ssl) from pg_stat_ssl join pg_stat_replication using (pid)') == 't'
    move(a, b, 't2')
    b.shows(tls='yes')


@pytest.mark.parametrize('method', ['trust', 'ident'])
def test_a_line_without_a_password_is_not_opened_and_an_open_database_is_not_closed(a, method):
    give_database(a)
    rules = a.file('pg_hba.conf').read_text()
    a.append(a.file('pg_hba.conf'), f'host all all 0.0.0.0/0 {method}')
    assert '0.0.0.0/0' in a.status()['opens']
    a.do('promote', 't1', 'none')
    assert a.sql('show listen_addresses') == 'localhost'
    assert 'listen_addresses' in a.status()['problem']

    a.do('stop')
    a.file('pg_hba.conf').write_text(rules)
    a.do('promote', 't2', 'none')
    a.shows(opens=None)
    a.append(a.file('pg_hba.conf'), f'host all all 0.0.0.0/0 {method}')
    a.do('stop')
    a.do('promote', 't3', 'none')
    assert a.sql('show listen_addresses') == '*'
    assert '0.0.0.0/0' in a.status()['problem']

    a.append(a.file('postgresql.conf'), "listen_addresses = '*'")
    a.shows(opens=None, problem=None)


def test_a_server_in_a_renamed_directory_is_found(a, b):
    replicate(a, b)
    b.run('mv /srv/db /srv/old')
    b.shows(role='replica', data='none')
    add(a, b, 'b_t1')
    a.run('mv /srv/db /srv/old; mv /srv/db.ha-suite /srv/old.ha-suite')
    a.shows(role='primary', token=None, waits='none')
    a.do('demote', 'clean')
    assert a.processes() == []
    assert b.sql(ROWS) == '1'


def test_the_owner_of_a_link_gains_nothing(a):
    give_database(a)
    a.run('ln -s db /srv/theirs; ln -s /srv/theirs /srv/roots')
    a.instance = '/srv/roots'
    a.shows(data='good')
    a.run('chown -h nobody /srv/theirs')
    assert 'nobody' in a.shows(data='none')['problem']
