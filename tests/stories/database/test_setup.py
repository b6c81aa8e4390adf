"""`hactl init --replicated postgresql` takes the database from the unit that has run it."""
import time

from hosts.host import UNIT
from hosts.systemd_pair import ADDRESS
from hosts.waiting import PATIENCE, wait
from stories import recipes


def sql(node, statement):
    return node.run('runuser', '-u', 'postgres', '--', 'psql', '-XAtq', '-c', statement).splitlines()[-1:]


def give_fresh_postgresql(node):
    """The host is as after `apt install postgresql ha-suite`: Debian's own unit runs the database."""
    node.run('systemctl', 'disable', '--now', '--quiet', UNIT)
    node.run('''
        rm -rf /etc/ha.d/ha.cf /etc/ha.d/haresources /etc/ha.d/authkeys /var/lib/ha-suite/*
        rm -rf /etc/postgresql/* /var/lib/postgresql/*
        version=$(ls /usr/lib/postgresql | sort -n | tail -n 1)
        pg_createcluster $version main -p 5432 -o shared_buffers=8MB -- --no-sync --wal-segsize=1
        systemctl enable --quiet postgresql
        systemctl start postgresql@$version-main''')


def wait_for_two_copies(pair, primary):
    """The answer has to hold for a second, because a yield shows only when it is on the disk."""
    good_since = None

    def are_two():
        nonlocal good_since
        answers = [node.call('hactl', 'data') for node in pair.nodes.values()]
        is_good = all(code == 0 and f'{primary.name}  primary' in text for code, text in answers)
        good_since = (good_since or time.monotonic()) if is_good else None
        return is_good and time.monotonic() - good_since >= 1
    wait(are_two, f'{primary.name} is primary, and its replica is in sync', 3 * PATIENCE)


def test_the_postgresql_of_debian_is_replicated_as_the_manual_says(pair):
    first, second = pair.nodes.values()
    for node in first, second:
        give_fresh_postgresql(node)
    sql(first, 'create table t as select 1 as n')
    sql(second, 'analyze')  # as autovacuum does after a minute, which uses up object numbers
    witness = pair.fresh_host('witness', 4)
    witness.run('systemctl', 'start', 'hb-witness')
    pair.begin(first, 'hactl', 'init', '--name', 'db', '--replicated', 'postgresql', '--witness', '10.77.0.4',
               '--address', f'{ADDRESS}/24')
    code, said = second.call(*pair.invitation(first))
    assert code == 0 and "If 'hactl init' printed an 'hb-witness add' command" in said, f'{code}: {said}'
    witness.run(*pair.invitation(first, 'hb-witness add'))
    wait_for_two_copies(pair, first)
    for node in first, second:
        failed = node.run('systemctl', 'list-units', '--failed', '--no-legend', 'postgresql*')
        assert not failed, f'{node.name}: {failed}'
    sql(first, 'insert into t values (2)')

    first.call('systemctl', 'poweroff', '--no-block')
    first.wait_gone()
    pair.boot(first)
    wait_for_two_copies(pair, second)
    sql(second, 'insert into t values (3)')

    began = time.monotonic()
    second.power_off()
    pair.address_change('+', began, first)
    pair.boot(second)
    wait_for_two_copies(pair, first)
    assert sql(first, 'select sum(n) from t') == ['6'], 'a row is lost'
    witness.power_off()


def test_a_postgresql_with_the_layout_of_pgdgs_rpms_is_taken_from_its_unit(pair):
    first, second = pair.nodes.values()
    recipes.forget_pair(pair)
    version = max(first.run('ls', '/usr/lib/postgresql').split(), key=int)
    programs, data = f'/usr/lib/postgresql/{version}/bin', f'/var/lib/pgsql/{version}/data'
    unit = f'postgresql-{version}.service'
    for node in first, second:
        node.write(f'/etc/systemd/system/{unit}', '[Service]\nType=notify\nUser=postgres\nKillSignal=SIGINT\n'
                   f'KillMode=mixed\nExecStart={programs}/postgres -D {data}\n[Install]\nWantedBy=multi-user.target\n')
        node.run(f'''rm -rf /etc/postgresql/*
            install -d -m 700 -o postgres /var/lib/pgsql /var/lib/pgsql/{version}
            runuser -u postgres -- {programs}/initdb --no-sync --wal-segsize=1 --auth-local=peer {data}
            echo 'logging_collector = on' >>{data}/postgresql.conf
            systemctl enable --now {unit}''')
    sql(first, 'create table t as select 1 as n')
    pair.begin(first, 'hactl', 'init', '--replicated', 'postgresql', '--address', f'{ADDRESS}/24')
    _, said = second.call(*pair.invitation(first))
    assert 'hactl data force' not in said, said
    first.run('hactl', 'move', 'db', second.name)
    assert sql(second, 'select n from t') == ['1'], 'the row is lost'
    for node in first, second:
        state = node.show(unit, 'ActiveState'), node.show(unit, 'UnitFileState')
        assert state == ('inactive', 'disabled'), f'{unit} on {node.name} is {state}'
