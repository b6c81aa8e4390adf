"""hb-postgresql with a database that is full, damaged, crashed or idle."""
import contextlib
import fcntl
import os
import re
import signal
import socket
import subprocess

from stories.database.driver import (AS_POSTGRES, DRIVER, ROWS, add, diverge, give_database, has, offset_of, replicate,
                                     tended, wait)

SESSIONS = "select string_agg(pid::text, ' ') from pg_stat_activity where application_name = 'ha-suite'"


class Monitor:
    """The lasting process, as hb-resource starts and asks it."""

    def __init__(self, host):
        self.host, self.process, self.channel, self.starts = host, None, None, 0

    def start(self):
        self.channel, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        command = [*self.host.enter, DRIVER, 'monitor', self.host.instance]
        self.process = subprocess.Popen(['sh', '-c', 'exec "$@" 3<&0 </dev/null', 'sh', *command], stdin=theirs,
                                        env={'HA_DATA_NODE': self.host.name, 'PATH': os.environ['PATH']})
        theirs.close()
        self.starts += 1

    def status(self):
        """On a loaded machine the process may have ended for lack of questions."""
        while True:
            if self.process is None:
                self.start()
            try:
                self.channel.send(b'status')
                if text := self.channel.recv(65536).decode():
                    return dict(line.split('=', 1) for line in text.splitlines())
            except ConnectionError:
                pass
            assert self.process.wait() == 0
            self.process = None

    def shows(self, key, part):
        wait(lambda: part in self.status().get(key, ''), f'{key} has {part}')


def mount_volume(host, place, size):
    host.run(f'mkdir -p {place}; mount -t tmpfs -o size={size},mode=700 tmpfs {place}; chown postgres: {place}')


def fill(host, place):
    host.run(f'cat /dev/zero >>{place}/other 2>/dev/null || true')


def kill_backend(host):
    client = host.client('select pg_sleep(600)')
    sleeper = "select pid from pg_stat_activity where wait_event = 'PgSleep'"
    host.kill(wait(lambda: host.sql(sleeper), 'the client sleeps'), signal.SIGKILL)
    client.communicate()


def test_a_removed_trust_line_counts_until_the_server_is_reloaded(a, b):
    replicate(a, b)
    rules = a.file('pg_hba.conf').read_text()
    a.append(a.file('pg_hba.conf'), 'host all all 10.0.0.0/8 trust')
    a.sql('select pg_reload_conf()')
    monitor = Monitor(a)
    monitor.shows('problem', '10.0.0.0/8')
    monitor.status()
    a.file('pg_hba.conf').write_text(rules)
    monitor.shows('problem', 'until you reload')
    a.sql('select pg_reload_conf()')
    wait(lambda: 'problem' not in monitor.status(), 'the problem ends')


def test_a_full_volume_keeps_nobody_from_deleting_data(a, b):
    give_database(a)
    a.run('mv /srv/db /srv/main')
    for host in a, b:
        mount_volume(host, '/srv/db', '150M')
        host.instance = host.data = '/srv/db/main'
    a.run('mv /srv/main /srv/db; mv /srv/db/main/pg_wal /srv/wal; ln -s /srv/wal /srv/db/main/pg_wal')
    a.do('promote', 't1', 'none')
    a.sql('create table t (n int)', 'create table big as select repeat(n::text, 200) from generate_series(1, 50000) n')
    add(a, b, 'b_t1')
    a.sql('checkpoint')
    b.do('stop')
    for host in a, b:
        fill(host, '/srv/db')
        assert 'is full' in host.status()['problem']
    assert 'hactl data rebuild --delete-first' in b.status()['remedy']
    b.told['DELETE_FIRST'] = 'yes'
    a.run(*AS_POSTGRES, 'truncate -s 200M /srv/db/main/base/1/grown')
    b.refuses('rejoin', a.address, 'full')
    assert '--delete-first' not in b.shows(data='good')['remedy']
    a.run('rm /srv/db/main/base/1/grown')
    commit = a.waiting_commit('drop table big')
    # The reserve is not used up.
    for name in 'nobody', 'b_t1', 'none':
        fill(a, '/srv/db')
        a.do('wait', name)
    assert (commit.communicate()[0], commit.returncode) == ('', 0)
    a.shows(waits='none', remedy=None)
    add(a, b, 'b_t1', ['full'])
    a.sql('insert into t values (1)')
    b.shows(receiving='yes', problem=None)


def test_a_primary_that_was_stopped_on_a_full_volume_starts_again(a):
    give_database(a)
    a.run('mv /srv/db /srv/main')
    mount_volume(a, '/srv/db', '300M')
    a.instance = a.data = '/srv/db/main'
    a.run('mv /srv/main /srv/db')
    a.do('promote', 't1', 'none')
    a.sql('create table t as select 1 n', 'create table big as select generate_series(1, 50000)')
    a.do('tend')
    for token, how in ('t2', 'clean'), ('t3', 'now'):
        a.do('demote', how)
        fill(a, '/srv/db')
        a.do('promote', token, 'none')
    a.sql('drop table big')
    assert a.sql(ROWS) == '1'


def test_the_kept_wal_fits_its_volume_and_a_full_one_can_be_moved(a):
    give_database(a, 'max_wal_size = 8MB\n')
    mount_volume(a, '/run/wal', '400M')
    a.run('mv /srv/db/pg_wal /run/wal; ln -s /run/wal/pg_wal /srv/db')
    a.do('promote', 't1', 'none')
    a.sql('create table t (n int)', 'insert into t values (1)')
    assert (a.sql('show wal_keep_size'), a.status().get('problem')) == ('32MB', None)
    a.run('fallocate -l $(($(df -B1 --output=avail /run/wal | tail -1) - 36000000)) /run/wal/other')
    assert 'pg_wal is filling up' in tended(a)['problem']
    wait(lambda: a.sql('show wal_keep_size') == '4MB', 'less WAL is kept')
    fill(a, '/run/wal')
    a.client("select pg_logical_emit_message(true, 'x', repeat('x', 20000000))").communicate()
    commands = re.findall("'([^']*NEW[^']*)'", a.shows(role='stopped')['remedy'])
    a.run('; '.join([*commands, 'umount /run/wal']).replace('NEW', '/srv/wal'))
    a.do('promote', 't2', 'none')
    assert (a.sql(ROWS), a.status().get('problem')) == ('1', None)


def test_a_recovery_that_falls_short_is_not_promoted(a, b):
    replicate(a, b)
    a.sql('checkpoint', 'insert into t values (2)')
    file, offset = a.sql('select * from pg_walfile_name_offset(pg_current_wal_flush_lsn())').split('|')
    damaged = offset_of(a, 'pg_current_wal_flush_lsn')
    a.sql('insert into t select generate_series(100, 1000)', 'insert into t values (3)')
    position = wait(lambda: a.status().get('acknowledged'), 'a has a position')
    for host in a, b:
        host.power_off()
        host.told['ACKNOWLEDGED'] = position
    with open(a.file(f'pg_wal/{file}'), 'r+b') as wal:
        # The header of the next page has to stay, for only then do the pages hide the damage.
        wal.seek(int(offset) + (8 if int(offset) % 8192 < 8100 else 200))
        wal.write(b'X' * 16)
    timelines = a.status()['timeline']
    assert int(a.status()['end']) >= int(position.split('/')[2])
    a.refuses('promote', 't2', 'none')
    assert damaged <= int(a.status()['end']) < damaged + 300
    assert a.status()['timeline'] == timelines
    b.do('promote', 't3', 'none')
    add(b, a, 'a_t3')
    wait(lambda: a.sql(ROWS) == '1 2 3', 'a has the rows')
    a.told['ACKNOWLEDGED'] = wait(lambda: b.status().get('acknowledged'), 'b has a position')
    b.do('demote', 'clean')
    a.do('promote', 't4', 'none')


def test_only_a_crashed_server_comes_back_with_its_promotion(a, b):
    replicate(a, b)
    timeline = a.status()['timeline']
    for n in 2, 3:
        kill_backend(a)
        assert 'unapplied' in a.shows(role='stopped', crashed='yes')
        a.do('restart')
        a.sql(f'insert into t values ({n})')
        a.shows(role='primary', token='t1', waits='b_t1', crashed=None, timeline=timeline)
    wait(lambda: b.sql(ROWS) == '1 2 3', 'b has the rows')
    kill_backend(b)
    b.shows(role='stopped', crashed='yes')
    b.do('stop')
    a.run(*AS_POSTGRES, 'pg_ctl stop -m immediate -D /srv/db')
    for host in a, b:
        assert host.status().get('crashed') is None
        host.refuses('restart')


def test_a_preparation_leaves_little_for_the_stop(a, b):
    replicate(a, b)
    a.sql('insert into t select generate_series(100, 50000)')
    written = offset_of(a, 'pg_current_wal_flush_lsn')
    a.shows(prepare='yes')
    a.do('prepare')
    assert int(a.sql("select redo_lsn - '0/0' from pg_control_checkpoint()")) >= written
    wait(lambda: offset_of(b, 'pg_last_wal_replay_lsn') >= written, 'b has replayed all')
    b.refuses('prepare')


@contextlib.contextmanager
def held_up(file, start_writer):
    """The kernel holds up a writer that opens a file with a lease, and tells the holder."""
    signal.signal(signal.SIGIO, signal.SIG_IGN)
    with open(file) as held:
        fcntl.fcntl(held, fcntl.F_SETLEASE, fcntl.F_RDLCK)
        writer = start_writer()
        wait(lambda: fcntl.fcntl(held, fcntl.F_GETLEASE) == fcntl.F_UNLCK, 'the writer opens the file')
        yield writer


@contextlib.contextmanager
def while_the_driver_writes(a, folder, name, *action):
    draft = f'{folder}/pgsql_tmp.{name}'
    a.run(*AS_POSTGRES, f'touch {draft}')
    with held_up(a.path(draft), lambda: a.begin(*action)) as driver:
        yield
    assert (driver.communicate()[0], driver.returncode) == ('', 0)


def test_what_the_admin_sets_while_the_driver_writes_stays(a, b):
    replicate(a, b)
    with while_the_driver_writes(a, f'{a.data}.ha-suite', 'settings.conf', 'wait', 'none'):
        a.sql("alter system set max_slot_wal_keep_size = '7MB'")
        a.append(a.file('postgresql.conf'), 'work_mem = 5MB')
    assert a.sql('show max_slot_wal_keep_size', 'show work_mem').split() == ['7MB', '5MB']

    a.sql("alter system set synchronous_standby_names = ''")
    with while_the_driver_writes(a, a.data, 'postgresql.auto.conf', 'wait', 'b_t1'):
        a.sql("alter system set work_mem = '6MB'")
    assert a.sql('show synchronous_standby_names', 'show work_mem').split() == ['"b_t1"', '6MB']

    a.file('pg_hba.conf').write_text('')  # as cp begins
    with while_the_driver_writes(a, a.data, 'pg_hba.conf', 'wait', 'b_t1'):
        a.append(a.file('pg_hba.conf'), 'local all all trust')
    assert has(a.file('pg_hba.conf').read_text(), 'ha_suite', 'local all all trust')


def test_a_program_that_keeps_a_file_open_does_not_prevent_a_promotion(a, b):
    replicate(a, b)
    a.power_off()
    with open(b.file('pg_hba.conf'), 'a') as rules:
        print('local all app trust', file=rules, flush=True)
        assert 'pg_hba.conf' in b.do('promote', 't2', 'none')
    b.sql('insert into t values (2)')
    assert has(b.file('pg_hba.conf').read_text(), 'replication ha_suite all scram-sha-256', 'local all app trust')


def template_of(file):
    return re.sub(r'.*# managed by ha-suite\n', '', file.read_text())


def test_housekeeping_waits_for_a_slow_writer(a, b):
    replicate(a, b)
    for file in a.file('postgresql.conf'), a.file('pg_hba.conf'):
        template = template_of(file)
        with open(file, 'w') as slow:
            print(template, file=slow, flush=True)
            a.do('tend')
            a.shows(chores='yes')
            print('# the end', file=slow)
        a.do('tend')
        assert has(file.read_text(), '# the end', '# managed by ha-suite')


def test_housekeeping_does_not_wait_for_a_forgotten_descriptor(a, b):
    replicate(a, b)
    for file in a.file('postgresql.conf'), a.file('pg_hba.conf'):
        template = template_of(file)
        with open(file, 'w') as forgotten:
            print(template, '# the end', file=forgotten, flush=True)
            written = file.stat().st_mtime
            for minutes, is_repaired in (3, False), (6, True):
                os.utime(file, (written, written - 60 * minutes))
                a.do('tend')
                assert ('# managed by ha-suite' in file.read_text()) == is_repaired
        assert '# the end' in file.read_text()


def test_an_empty_lock_of_the_socket_is_removed_unless_it_is_being_written(a, b):
    replicate(a, b)
    b.do('stop')
    lock = '/run/postgresql/.s.PGSQL.5432.lock'
    b.run(*AS_POSTGRES, f'touch {lock}')
    with open(f'{b.root}{lock}', 'r+'):
        assert '.s.PGSQL.5432.lock' in b.refuses('follow')
    b.do('follow')
    b.shows(role='replica')


def new_log(host):
    """A file that a server has open takes no lease."""
    log = next(host.home.rglob('postgresql*.log'))
    log.rename(log.with_suffix('.old'))
    log.touch()
    log.chmod(0o666)
    return log


def test_a_server_has_the_drivers_settings_even_if_a_template_arrives_at_its_start(a, b):
    replicate(a, b)
    for host, action, waits_for in (b, 'follow', '"no-replica"'), (a, 'restart', '"b_t1"'):
        if action == 'follow':
            host.do('stop')
        file = host.file('postgresql.conf')
        with held_up(new_log(host), lambda: host.begin(action)) as driver:
            file.write_text(template_of(file))
        assert (driver.communicate()[0], driver.returncode) == ('', 0)
        assert host.sql('show listen_addresses', 'show wal_log_hints', 'show synchronous_standby_names').split() == \
            ['*', 'on', waits_for]


def test_a_template_that_arrives_at_every_start_fails_the_action_and_leaves_no_server(a, b):
    replicate(a, b)
    b.do('stop')
    file = b.file('postgresql.conf')
    with contextlib.ExitStack() as held:
        driver = held.enter_context(held_up(new_log(b), lambda: b.begin('follow')))
        for _ in range(2):
            file.write_text(template_of(file))
            this_start = held.pop_all()
            held.enter_context(held_up(new_log(b), this_start.close))
        file.write_text(template_of(file))
    assert 'postgresql.conf' in driver.communicate()[0]
    assert driver.returncode == 1
    b.shows(role='stopped', data='good')
    b.do('follow')
    assert b.sql('show listen_addresses').strip() == '*'


def test_a_template_that_arrives_before_a_reload_does_not_fail_a_promotion(a, b):
    replicate(a, b)
    a.power_off()
    file, draft = b.file('postgresql.conf'), 'pgsql_tmp.pg_hba.conf'
    b.run(*AS_POSTGRES, f'touch {b.data}/{draft}')
    with held_up(b.file(draft), lambda: b.begin('promote', 't2', 'a_t2')) as driver:
        file.write_text(template_of(file))
    assert (driver.communicate()[0], driver.returncode) == ('', 0)
    b.shows(role='primary', waits='a_t2')


def test_a_busy_checkpointer_does_not_keep_the_primary_from_going_alone(a, b):
    replicate(a, b)
    a.sql('checkpoint', 'create table held with (autovacuum_enabled = off) as select 1', 'insert into held values (2)')
    b.do('stop')
    commit = a.waiting_commit('insert into t values (2)')
    with held_up(a.file(a.sql("select pg_relation_filepath('held')")), lambda: a.client('checkpoint')) as checkpoint:
        going_alone = a.begin('wait', 'none')
        assert (commit.communicate()[0], commit.returncode) == ('', 0)
        a.sql('insert into t values (3)')
        a.shows(waits='none', blocked=None)
        assert checkpoint.poll() is None
    checkpoint.communicate()
    assert (going_alone.communicate()[0], going_alone.returncode) == ('', 0)
    assert a.sql('show synchronous_standby_names', 'select count(*) from pg_stat_replication').split() == ['0']
    a.do('wait', 'b_t1')
    later = a.waiting_commit('insert into t values (4)')
    b.do('follow', a.address, 'b_t1')
    assert (later.communicate()[0], later.returncode) == ('', 0)


def test_roles_and_grants_are_repaired(a, b):
    replicate(a, b)
    assert tended(a).get('unfinished') is None
    stream_role = a.sql("select rolname from pg_roles where rolname ~ '^ha_suite_'")
    b.do('stop')
    a.do('wait', 'none')
    for harm in (['\\c template1', 'drop database postgres', 'create database postgres template template0'],
                 [f'revoke ha_suite from {stream_role}'],
                 ["alter role ha_suite valid until '2001-01-01' connection limit 0 password 'other'"],
                 ['drop owned by ha_suite', 'drop role ha_suite']):
        a.sql(*harm)
        assert tended(a).get('unfinished') == 'yes'
        a.do('wait', 'none')
        assert tended(a).get('unfinished') is None
    add(a, b, 'b_t1', ['full'])


def test_a_replica_counts_again_after_a_dump_of_the_roles_is_restored(a, b):
    name = 'ha_2_1_t1'
    give_database(a)
    a.do('promote', 't1', 'none')
    add(a, b, name)
    a.run(*AS_POSTGRES, 'pg_dumpall --clean --roles-only | psql -q')
    assert a.sql('select usename is null from pg_stat_replication') == 't'
    assert tended(a).get('unfinished') == 'yes'
    a.do('wait', name)
    wait(lambda: name in a.status().get('replica', ''), 'the replica counts')
    a.do('probe')
    assert tended(a).get('unfinished') is None


def test_a_slot_that_has_been_idle_too_long_is_made_anew(a, b):
    if a.version < 18:
        return
    state = "select wal_status from pg_replication_slots where slot_name = 'ha_suite'"
    replicate(a, b)
    a.told['COPIES'] = '2'
    a.do('tend')
    a.sql("alter system set idle_replication_slot_timeout = '1s'", 'select pg_reload_conf()')
    wait(lambda: a.sql('checkpoint', state) == 'lost', 'the slot is lost')
    a.sql('alter system reset idle_replication_slot_timeout', 'select pg_reload_conf()')
    a.do('tend')
    assert a.sql(state) == 'reserved'


def test_the_drivers_sessions_have_no_transaction_timeout(a, b):
    if a.version < 17:
        return
    replicate(a, b)

    def outlasts_timeout(primary, begin):
        checkpointer = primary.pid_of('checkpointer')
        primary.sql("alter system set transaction_timeout = '2s'", 'select pg_reload_conf()')
        primary.kill(checkpointer, signal.SIGSTOP)
        action = begin()
        wait(lambda: action.poll() is not None or primary.sql(
            "select 1 from pg_stat_activity where query = 'CHECKPOINT' and xact_start < now() - interval '3 s'"),
             'the checkpoint outlasts the timeout')
        assert action.poll() is None, action.communicate()[0]
        primary.kill(checkpointer, signal.SIGCONT)
        assert action.wait() == 0

    outlasts_timeout(a, lambda: a.begin('prepare'))
    diverge(a, b)
    outlasts_timeout(b, lambda: a.begin('rejoin', b.address))


def test_a_checksum_failure_is_reported(a):
    give_database(a)
    a.run(*AS_POSTGRES, 'pg_checksums --no-sync --enable -D /srv/db || pg_checksums --check -D /srv/db')
    a.do('promote', 't1', 'none')
    file = a.sql('create table t as select 1 n', "select pg_relation_filepath('t')")
    a.do('stop')
    with open(a.file(file), 'r+b') as table:
        table.seek(4000)
        table.write(b'X')
    a.do('promote', 't2', 'none')
    assert 'invalid page' in a.client('table t').communicate()[0]
    wait(lambda: 'checksum' in tended(a).get('problem', ''), 'the failure is named')
    a.sql('select pg_stat_reset()')
    assert tended(a).get('problem') is None


def test_the_archive_commands_are_called_as_the_server_calls_them(a):
    a.run('install -d -o postgres /srv/archive')
    give_database(a, "archive_mode = on\narchive_command = 'test -e /srv/go && cp $PGDATA/%p /srv/archive/%f%%'\n")
    a.do('promote', 't1', 'none')
    segment = a.sql('create table t (n int)', 'select pg_walfile_name(pg_switch_wal())')
    a.do('demote', 'clean')
    a.run('touch /srv/go')
    assert tended(a).get('problem') is None
    assert a.path(f'/srv/archive/{segment}%').exists()


def test_one_session_answers_and_is_in_the_way_of_nothing(a, b):
    replicate(a, b)
    a.do('tend')
    monitor = Monitor(a)

    def sessions_of_one_life():
        life, seen = None, set()
        for _ in range(10):
            monitor.status()
            life = life or monitor.starts
            seen.add(a.sql(SESSIONS))
        monitor.status()
        return monitor.starts == life and seen
    (session,) = wait(sessions_of_one_life, 'one process answers ten times')
    assert session.isdigit(), session
    assert monitor.status() == a.status()
    a.do('wait', 'none')
    assert monitor.status()['waits'] == 'none'
    a.sql('insert into t values (2)')
    assert int(monitor.status()['end']) >= offset_of(a, 'pg_current_wal_flush_lsn') - 200

    def passes(*statements):
        client = a.client('\\c template1', *statements)
        wait(lambda: monitor.status() and client.poll() is not None, 'the client ends')
        assert (client.communicate()[0], client.returncode) == ('', 0)
    passes('create database copy template postgres', 'drop database postgres')
    monitor.shows('problem', 'CREATE DATABASE postgres')
    a.do('wait', 'b_t1')
    a.run(*AS_POSTGRES, 'createdb --maintenance-db=template1 postgres')
    wait(lambda: 'problem' not in monitor.status(), 'the problem ends')
    a.kill(a.pid_file()[0], signal.SIGSTOP)
    monitor.shows('replicas', 'unknown')
    a.kill(a.pid_file()[0], signal.SIGCONT)
    wait(lambda: 'replicas' not in monitor.status(), 'the server answers again')
    a.run(*AS_POSTGRES, 'pg_ctl stop --no-wait -m smart -D /srv/db')
    monitor.shows('role', 'stopped')
    monitor.channel.close()
    assert monitor.process.wait() == 0
