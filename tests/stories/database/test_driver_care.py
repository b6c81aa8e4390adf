"""hb-postgresql in the everyday life of a database: settings, restarts, the archive, slots and restores."""
import fcntl

from hosts.bare_pair import SHARED
from stories.database import driver
from stories.database.driver import (AS_POSTGRES, ROWS, add, diverge, give_database, has, kill_when, move, replicate,
                                     wait)

ARCHIVE = SHARED / 'archive'  # both hosts see it
BACKUP = SHARED / 'backup'
SWITCH = ('insert into t values (100)', 'select pg_walfile_name(pg_switch_wal())')


def archive_settings(a, mode='on'):
    """The command is that of PostgreSQL's manual. It fails while the file `off` exists."""
    a.run(f'rm -rf {ARCHIVE} {BACKUP}; install -d -o postgres {ARCHIVE} {BACKUP}')
    return (f"archive_mode = {mode}\nrestore_command = 'cp {ARCHIVE}/%f %p'\n"
            f"archive_command = 'test ! -e {ARCHIVE}/off && test ! -f {ARCHIVE}/%f && cp %p {ARCHIVE}/%f'\n")


def tended(host):
    host.told['COPIES'] = '2'
    return driver.tended(host)


def finds(host, key, *parts):
    wait(lambda: all(part in tended(host).get(key, '') for part in parts),
         f'{key} of {host.name} has {parts}', pause=0.2)


def traits(host):
    return sorted(line for line in host.do('status').splitlines() if line.startswith('trait='))


def archive_all(host):
    wait(lambda: not tended(host).get('chores') and not list(host.home.rglob('*unarchived/0*')),
         f'{host.name} has archived all', pause=0.2)


def test_mistakes_and_differences_in_the_configuration_are_named(a, b):
    replicate(a, b)
    for host in a, b:
        assert (tended(host).get('ready'), host.status().get('chores')) == ('yes', None)
    assert traits(a) == traits(b)
    for name, line, part in [('postgresql.conf', 'work_men = 8MB', 'postgresql.conf:'),
                             ('postgresql.conf', 'work_mem = much', 'work_mem'),
                             ('postgresql.conf', "shared_preload_libraries = 'absent'", 'absent'),
                             ('postgresql.conf', "listen_addresses = 'localhost, 10.77.0.1'", '10.77.0.1'),
                             ('postgresql.conf', 'ssl = on', 'server.crt'),
                             ('pg_hba.conf', 'host all all 10.0.0.0/99 trust', 'pg_hba.conf:')]:
        before = b.file(name).read_text()
        b.append(b.file(name), line)
        assert part in b.shows(ready=None)['unready']
        assert part in b.status()['no_restart']
        assert part in b.refuses('test')
        b.file(name).write_text(before)
    b.shows(ready='yes')
    for host in a, b:
        host.append(host.file('postgresql.conf'), "include_if_exists 'host.conf'")
    b.run(*AS_POSTGRES, f'echo "work_mem = 1MB" > {b.data}/host.conf')
    assert traits(a) == traits(b)
    a.sql("alter system set application_name = 'a secret'")
    only_here, = set(traits(a)) - set(traits(b))
    assert only_here.startswith('trait=application_name ') and 'secret' not in only_here, only_here


def test_a_file_that_only_root_can_read_is_a_mistake_and_no_more(a, b):
    replicate(a, b, "include_if_exists 'host.conf'\n")
    for host in a, b:
        host.run(f'umask 077; echo "work_mem = 9MB" > {host.data}/host.conf')
        assert 'host.conf' in host.shows(ready=None)['unready']
    a.do('probe')
    a.do('demote', 'clean')
    b.do('stop')
    b.shows(role='stopped')


def test_a_certificate_must_fit_its_key(a, b):
    def certify(key):
        b.run(*AS_POSTGRES, f'cd {b.data}; openssl req -new -x509 -nodes -subj /CN=db -keyout {key} -out server.crt')

    replicate(a, b)
    b.append(b.file('postgresql.conf'), 'ssl = on')
    certify('server.key')
    b.do('test')
    b.file('server.key').chmod(0o644)
    assert has(b.refuses('test'), 'server.key', '0600')
    b.file('server.key').chmod(0o600)
    finds(b, 'ready', 'yes')
    certify('other.key')
    assert has(b.shows(ready=None)['no_restart'], 'server.crt', 'server.key')


def test_commits_that_hang_behind_a_mistake_are_reported(a, b):
    replicate(a, b)
    before = a.file('postgresql.conf').read_text()
    a.append(a.file('postgresql.conf'), 'work_men = 8MB')
    b.power_off()
    commit = a.waiting_commit('insert into t values (2)')
    assert 'work_men' in a.refuses('wait', 'none')
    a.shows(blocked='yes')
    a.file('postgresql.conf').write_text(before)
    a.do('wait', 'none')
    assert (commit.wait(), a.status().get('blocked')) == (0, None)


def test_what_the_replicas_host_lacks_is_named(a, b):
    replicate(a, b)
    library = "create function f() returns int language c as '/srv/own', 'plpgsql_call_handler'"
    a.run(f'cp {a.bin}/../lib/plpgsql.so /srv/own.so || cp {a.bin}/../lib/postgresql/plpgsql.so /srv/own.so')
    a.sql('create database shop', r'\c shop', library)
    finds(b, 'unready', 'shop', '/srv/own')
    a.sql('drop database shop')
    finds(b, 'ready', 'yes')
    a.sql('create database shop')
    for change, part in [("datcollate = 'xx_YY.UTF-8'", 'xx_YY'),
                         ("datcollate = 'C', datlocprovider = 'c', datcollversion = null", None)]:
        a.sql(f"update pg_database set {change} where datname = 'shop'")
        finds(b, *(('unready', part) if part else ('ready', 'yes')))
    a.sql('create database words template template0 encoding utf8', r'\c words',
          "create collation old (provider = icu, locale = 'de', version = '1')", 'create table c (t text collate old)')
    finds(b, 'unready', 'version 1 ')
    a.sql(r'\c words', 'drop table c')
    finds(b, 'ready', 'yes')
    b.sql('select pg_wal_replay_pause()')
    a.sql('insert into t values (2)')
    assert int(b.shows(ready=None)['unapplied']) > 0


def test_access_rules_of_a_template_get_the_lines_of_the_suite_back(a, b):
    replicate(a, b)
    b.do('stop')
    a.file('pg_hba.conf').write_text('local all all peer\n')
    a.sql('select pg_reload_conf()')
    a.shows(chores='yes')
    tended(a)
    b.do('follow', a.address, 'b_t1')


def with_own_programs(host):
    """A copy of the server that the test can replace, as dpkg does."""
    host.run(f'mkdir -p /srv/p{host.bin}; cp {host.bin}/postgres /srv/p{host.bin}; '
             f'ln -s {host.bin}/pg_* /srv/p{host.bin}; ln -s {host.bin}/../lib /srv/p{host.bin}/../lib; '
             'ln -s /usr/share /srv/p/usr/share')
    host.options['bindir'] = f'/srv/p{host.bin}'


def test_a_restart_keeps_the_promotion_and_waits_for_dpkg(a, b):
    with_own_programs(a)
    replicate(a, b)
    a.sql('create unlogged table u as select 1')
    before = a.shows(restart=None, upgraded=None)
    a.run(f'cd {a.options["bindir"]}; cp postgres new; mv new postgres')
    a.shows(upgraded='auto', no_restart=None)
    a.run('touch /srv/lock; mount --bind /srv/lock /var/lib/dpkg/lock-frontend')
    try:
        with open(a.path('/srv/lock'), 'w') as lock:
            fcntl.lockf(lock, fcntl.LOCK_EX)
            assert a.status()['no_restart']
            a.refuses('restart')
    finally:
        a.run('umount /var/lib/dpkg/lock-frontend')
    a.append(a.file('postgresql.conf'), 'shared_buffers = 5MB')
    assert 'shared_buffers' in a.shows(upgraded='manual', ready='yes')['restart']
    b.do('stop')
    a.do('restart')
    after = a.shows(role='primary', token='t1', waits='b_t1', timeline=before['timeline'], restart=None)
    assert after['server'] != before['server'] and a.file('standby.signal').exists()
    assert (a.sql('table u'), a.sql('show shared_buffers')) == ('1', '5MB')
    commit = a.waiting_commit('insert into t values (2)')
    b.do('follow', a.address, 'b_t1')
    assert commit.wait() == 0
    kill_when(a.begin('restart'), lambda: not a.file('standby.signal').exists())
    a.power_off()
    b.do('promote', 't2', 'a_t2')
    add(b, a, 'a_t2')
    assert b.sql(ROWS) == '1 2'


def test_readers_do_not_delay_a_promotion(a, b):
    replicate(a, b, 'max_standby_streaming_delay = -1\n')
    idle = b.client(r'\! while [ ! -e /srv/go ]; do sleep 0.1; done', 'select 1')
    report = b.client('select count(*), pg_sleep(600) from t')
    wait(lambda: b.sql("select 1 from pg_stat_activity where wait_event = 'PgSleep'"), 'the report runs')
    a.sql('alter table t add column more int', 'insert into t values (2)')
    a.power_off()
    b.do('promote', 't2', 'none')
    b.path('/srv/go').touch()
    assert (b.sql(ROWS), report.wait() != 0, idle.wait()) == ('1 2', True, 0)


def test_a_former_primary_archives_its_wal_whatever_happens_to_its_data(a, b):
    replicate(a, b, archive_settings(a) + 'wal_keep_size = 0\n')
    wanted = []
    steps = [(a, b, 'move'), (b, a, 'rewind'), (a, b, 'copy')]
    for n, (old, new, how) in enumerate(steps, 2):
        (ARCHIVE / 'off').touch()
        written = [old.sql(*SWITCH) for _ in range(4)]
        contents = {name: old.file(f'pg_wal/{name}').read_bytes() for name in written}
        finds(old, 'problem', 'archiver')
        if how == 'move':
            move(old, new, f't{n}')
        else:
            new.do('follow')
            old.waiting_commit('insert into t values (100)')
            old.power_off()
            new.do('promote', f't{n}', 'none')
            assert 'was ' in add(new, old, f'{old.name}_t{n}', ['full'] if how == 'copy' else [])
        new.sql(*(*SWITCH, 'checkpoint') * 4)
        old.sql('checkpoint')
        finds(old, 'problem', 'unarchived')
        (ARCHIVE / 'off').unlink()
        archive_all(old)
        assert all((ARCHIVE / name).read_bytes() == text for name, text in contents.items()), how
        wanted.append(f'{n + 1:08X}.history')
        wait(lambda: not list(new.file('pg_wal/archive_status').glob('*.ready')) or new.sql(*SWITCH) and None,
             f'{new.name} has archived all', pause=0.5)
    for name in wanted:
        assert (ARCHIVE / name).read_text() == b.file(f'pg_wal/{name}').read_text()


def test_the_wal_of_a_fresh_copy_is_left_to_the_archiver_of_the_primary(a, b):
    give_database(a, archive_settings(a))
    a.do('promote', 't1', 'none')
    # It is a matter of timing whether pg_basebackup marks its last segment as archived.
    with_own_programs(b)
    wrapper = b.path(f'{b.options["bindir"]}/pg_basebackup')
    wrapper.unlink()
    wrapper.write_text(f'#!/bin/sh\n{b.bin}/pg_basebackup "$@" && cd "$2/pg_wal" && rm -f archive_status/* && '
                       f'ls 0??????????????????????? >{BACKUP}/copied\n')
    wrapper.chmod(0o755)
    b.do('rejoin', a.address)
    b.do('follow')
    copied = (BACKUP / 'copied').read_text().split()
    assert [name for name in copied if not b.file(f'pg_wal/archive_status/{name}.done').exists()] == []


def test_the_new_primary_names_a_gap_in_the_archive(a, b):
    replicate(a, b, archive_settings(a))
    (ARCHIVE / 'off').touch()
    a.sql(*SWITCH * 2)
    move(a, b, 't2')
    assert a.status()['weakness']
    (ARCHIVE / 'off').unlink()
    b.run(f'touch -d -1min {b.data}.ha-suite/archive-gaps/*')
    finds(b, 'problem', 'archive-gaps')
    archive_all(a)
    wait(lambda: not tended(b).get('problem') or b.sql(*SWITCH) and None, 'the gap is closed', pause=0.5)
    assert a.status().get('weakness') is None


def test_a_history_file_is_archived_only_with_its_mark(a, b):
    archive_settings(a)
    replicate(a, b, f"archive_mode = always\narchive_command = 'cp %p {ARCHIVE}/$$-%f'\n")
    for n, (old, new) in enumerate([(a, b), (b, a)] * 2, 2):
        move(old, new, f't{n}')
        wait(lambda: len(list(ARCHIVE.glob(f'*-{n + 1:08X}.history'))) == 2, 'both hosts archive the history')
        wait(lambda: all(f'promotion t{n} ' in path.read_text() for path in ARCHIVE.glob(f'*-{n + 1:08X}.history')),
             'the history has its mark')


def write_past_checkpoints(host, segments):
    host.sql(*(*SWITCH, 'checkpoint') * segments)


def test_an_absent_replica_catches_up_from_the_slot_and_then_from_the_archive(a, b):
    replicate(a, b, archive_settings(a) + 'wal_keep_size = 0\nmax_slot_wal_keep_size = 8MB\n')
    tended(a)
    b.do('stop')
    a.do('wait', 'none')
    write_past_checkpoints(a, 4)
    tended(a)
    b.do('follow', a.address, 'b_t1')
    b.do('stop')
    write_past_checkpoints(a, 24)
    wait(lambda: a.sql('checkpoint', "select count(*) < 16 from pg_ls_waldir()") == 't', 'old WAL is removed')
    a.sql('insert into t values (2)')
    b.refuses('follow', a.address, 'b_t1', code=20)
    assert 'from the archive' in add(a, b, 'b_t1')
    wait(lambda: b.sql(ROWS) == '1 2', 'b has the rows')
    wait(lambda: tended(a) and a.sql('select wal_status from pg_replication_slots') == 'reserved',
         'the slot is good again')
    a.do('stop')
    assert list(a.file('pg_replslot').glob('ha_suite')) == []


def test_a_rejoin_keeps_the_keys_logs_and_host_settings_of_the_node(a, b):
    replicate(a, b, "include_if_exists 'host.conf'\n")
    for host in a, b:
        host.run(*AS_POSTGRES,
                 f'cd {host.data}; mkdir log; echo "# {host.name}" | tee server.key log/same log/{host.name}')
    b.run(*AS_POSTGRES, f'echo "cluster_name = b" > {b.data}/host.conf')
    diverge(a, b)
    for full, word in ([], 'rewound'), (['full'], 'copied'):
        assert word in add(b, a, 'a_t2', full)
        assert a.run(f'cd {a.data}; ls log/*; test ! -e host.conf; cat server.key log/same').split() == \
            ['log/a', 'log/same', '#', 'a', '#', 'a']


def test_a_copy_is_deleted_first_only_while_the_primary_takes_writes(a, b):
    give_database(a)
    a.do('promote', 't1', 'none')
    a.sql('create table t as select 1 n')
    b.run('mkdir /srv/db; mount -t tmpfs -o size=80M,mode=700 tmpfs /srv/db; chown postgres /srv/db')
    add(a, b, 'b_t1')
    b.do('stop')
    b.run(*AS_POSTGRES, 'head -c 40M /dev/zero > /srv/db/base/filler')
    assert '--delete-first' in b.refuses('rejoin', a.address, 'full')
    b.told['DELETE_FIRST'] = 'yes'
    assert 'test write' in b.refuses('rejoin', a.address, 'full')
    b.shows(data='good')
    a.do('wait', 'none')
    add(a, b, 'b_t1', ['full'])
    assert b.sql(ROWS) == '1'


def test_a_restore_reaches_its_target_and_both_nodes_keep_their_newer_data(a, b):
    replicate(a, b, archive_settings(a))
    a.run(*AS_POSTGRES, f'pg_basebackup -D {BACKUP} -c fast -N')
    move(a, b, 't2')
    archive_all(a)
    b.sql('insert into t values (2)')
    before_mistake = b.sql('select now()')
    b.sql('delete from t', 'insert into t values (5)')
    after_mistake = b.sql('select now()')
    copy = f'cp -a {BACKUP}/. .'
    for command, time, part in [('false', '', 'failed'), ('true', '', 'data directory'), (copy, 'noon', 'noon'),
                                (f'cp -a {BACKUP}/. {b.data}', '', b.data), (copy, '2200-01-01', 'target')]:
        assert part in b.refuses('restore', command, time)
    b.refuses('use-restored')
    b.do('restore', copy, before_mistake)
    b.sql('insert into t values (3)')
    assert b.sql(ROWS) == '3 5'
    b.do('use-restored')
    b.do('promote', 't3', 'none')
    assert b.sql(ROWS) == '1 2'
    a.refuses('follow', b.address, 'a_t3', code=20)
    add(b, a, 'a_t3')
    assert a.sql(ROWS) == '1 2'
    for host in a, b:
        host.do('discard')
        assert host.path(f'{host.data}.ha-suite/kept-newer-1/base').exists()
        archive_all(host)
    # The archive leads through the first restore.
    b.sql('insert into t values (4)')
    b.do('restore', copy, '')
    b.do('use-restored')
    b.do('promote', 't4', 'none')
    assert b.sql(ROWS) == '1 2 4'
    # What the first restore has given up can be had again.
    kept = f'cp -a {b.data}.ha-suite/kept-newer-1/. .'
    for n, (command, time, rows) in enumerate([(copy, after_mistake, '5'), (kept, '', '3 5')], 5):
        b.do('restore', command, time)
        b.do('use-restored')
        b.do('promote', f't{n}', 'none')
        assert b.sql(ROWS) == rows


def test_a_database_is_given_back_unchanged(a, b):
    give_database(a, archive_settings(a))
    files = {name: a.file(name).read_text() for name in ('postgresql.conf', 'pg_hba.conf')}
    a.do('promote', 't1', 'none')
    a.sql('create table t as select 1 n', 'create unlogged table u as select 1')
    add(a, b, 'b_t1')
    tended(a)
    (ARCHIVE / 'off').touch()
    last = a.sql(*SWITCH)
    a.refuses('release')
    a.do('demote', 'clean')
    b.do('stop')
    b.refuses('release')
    (ARCHIVE / 'off').unlink()
    for action in 'release', 'forget', 'release', 'forget':
        a.do(action)
    assert {name: a.file(name).read_text() for name in files} == files
    assert a.sql('insert into t values (2)', ROWS, 'table u', 'table pg_replication_slots',
                 "select rolname from pg_roles where rolname ~ 'ha_suite'") == '1 2\n1'
    wait((ARCHIVE / last).exists, 'the last segment is archived')
    a.do('promote', 't2', 'none')
    add(a, b, 'b_t2')
    wait(lambda: b.sql(ROWS) == '1 2', 'b has the rows')


def test_a_slot_that_stays_behind_is_named(a, b):
    replicate(a, b, 'wal_level = logical\n')
    assert tended(a).get('weakness') is None
    a.sql("select pg_create_logical_replication_slot('feed', 'pgoutput')")
    finds(a, 'weakness', 'feed')
