"""What the tests of hb-postgresql share: the hosts a and b, usual steps, and the running of cases.

Importing this starts the program again in namespaces of its own. Its first argument is the driver.
"""
import shutil
import sys
import time
import traceback

from hosts import Host, enter_namespaces, kill_with_children, until

directory = enter_namespaces()
# The hosts would not see a build below /srv, because each has its own.
driver = shutil.copy(sys.argv[1], directory)
a, b = (Host(name, number, directory, driver) for number, name in enumerate('ab', 1))
a.connect(b)
TEMPLATE = directory / 'template'
INITDB = '--no-sync --wal-segsize=1 --locale=C'
SMALL = 'shared_buffers = 4MB\nmax_connections = 12\nmin_wal_size = 2MB\nautovacuum = off\n'
SOCKETS = "unix_socket_directories = '/run/postgresql'\n"  # some builds use /tmp, which the hosts share
ROWS = "select string_agg(n::text, ' ' order by n) from t where n < 100"
cases = []


def case(function):
    cases.append(function)


def append(path, text):
    with open(path, 'a') as file:
        file.write(text)


def same(found, wanted):
    assert found == wanted, f'{found!r} is not {wanted!r}'


def has(text, *parts):
    assert all(part in text for part in parts), f'{text!r} lacks one of {parts}'


def give_database(host, settings=''):
    host.sh(f'mkdir -p {host.data}; cp -a {TEMPLATE}/. {host.data}')
    append(host.file('postgresql.conf'), SMALL + SOCKETS + settings)


def start_by_hand(host):
    host.sh(f'pg_ctl start -D {host.data} -l /var/log/postgresql/postgresql-hand.log -t 180', as_postgres=True)


def add(primary, replica, name, full=()):
    output = replica.do('rejoin', primary.address, *full)
    replica.do('follow', primary.address, name)
    primary.do('wait', name)
    primary.do('probe')
    return output


def pair(settings=''):
    """The primary a waits for b, and both have the row 1."""
    give_database(a, settings)
    a.do('promote', 't1', 'none')
    a.sql('create table t (n int)', 'insert into t values (1)')
    add(a, b, 'b_t1')


def move(old, new, token):
    old.do('demote', 'clean')
    starting = old.begin('follow')
    new.do('promote', token, f'{old.name}_{token}')
    same((starting.communicate()[0], starting.returncode), ('', 0))
    old.do('follow', new.address, f'{old.name}_{token}')
    new.do('probe')


def diverge():
    """The host a has died with rows that b never got, and b has been promoted."""
    b.do('follow')
    a.waiting_commit('insert into t select generate_series(50, 5000)')
    a.power_off()
    b.do('promote', 't2', 'a_t2')


def kill_when(process, condition):
    until(lambda: process.poll() is not None or condition(), pause=0.001)
    if process.poll() is None:
        kill_with_children(process.pid)
    process.communicate()


def main():
    a.sh(f'initdb {INITDB} --auth=peer {TEMPLATE}', as_postgres=True)
    chosen = [function for function in cases if function.__name__ in sys.argv[2:] or len(sys.argv) == 2]
    failed = 0
    for function in chosen:
        for host in a, b:
            host.wipe()
        begin = time.monotonic()
        try:
            function()
            print(f'ok {function.__name__} ({time.monotonic() - begin:.1f} s)', flush=True)
        except Exception:
            failed += 1
            print(f'FAILED {function.__name__}\n{traceback.format_exc()}')
            for host in a, b:
                print(f'The log of {host.name} ends with:', *host.log().splitlines()[-15:], sep='\n', flush=True)
    return 1 if failed or not chosen else 0
