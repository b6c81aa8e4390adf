"""Hosts on which a story calls hb-postgresql itself, and the usual steps with them."""
import functools
import os
import pathlib
import shutil
import subprocess

from hosts import waiting
from hosts.bare_pair import SHARED, BareHost, BarePair, kill_with_children
from hosts.namespaces import PATH

PASSWORD = '5e' * 32
VERSIONS = pathlib.Path('/usr/lib/postgresql')
DRIVER, TEMPLATE = SHARED / 'hb-postgresql', SHARED / 'template'
INITDB = '--no-sync --wal-segsize=1 --locale=C'
SMALL = 'shared_buffers = 4MB\nmax_connections = 12\nmin_wal_size = 2MB\nautovacuum = off\n'
SOCKETS = "unix_socket_directories = '/run/postgresql'\n"  # some builds use /tmp, which the hosts share
ROWS = "select string_agg(n::text, ' ' order by n) from t where n < 100"
SETPRIV = ['setpriv', '--reuid=postgres', '--regid=postgres', '--init-groups']
AS_POSTGRES = [*SETPRIV, 'sh', '-ec']

wait = functools.partial(waiting.wait, seconds=BarePair.patience, pause=0.02)


class DriverHost(BareHost):
    own_places = ['/etc/postgresql', '/var/lib/postgresql', '/var/log/postgresql', '/run', '/srv']

    def __init__(self, name, number):
        super().__init__(name, number)
        self.version = max(int(path.parent.parent.name) for path in VERSIONS.glob('*/bin/postgres'))
        self.bin = VERSIONS / str(self.version) / 'bin'
        self.environment = {'PATH': f'{self.bin}:{PATH}', 'PGHOST': '/run/postgresql'}

    def file(self, name):
        return self.path(self.data) / name

    def wipe(self):
        self.power_off()
        self.run('ip link set eth0 up; if mountpoint -q /srv/db; then umount /srv/db; fi')
        for place in self.own_places:
            for entry in self.path(place).iterdir():
                shutil.rmtree(entry) if entry.is_dir() and not entry.is_symlink() else entry.unlink()
        self.path('/run/postgresql').mkdir()
        for place in '/run/postgresql', '/var/lib/postgresql', '/var/log/postgresql':
            shutil.chown(self.path(place), 'postgres', 'postgres')
        self.instance = self.data = '/srv/db'
        self.options, self.told = {}, {}

    def begin(self, action, *arguments, password=PASSWORD):
        environment = {'HA_DATA_NODE': self.name, 'PATH': os.environ['PATH'], 'PGPORT': '1',
                       **{f'HA_DATA_{key}': value for key, value in self.told.items()},
                       **{f'HA_DATA_OPTION_{key}': value for key, value in self.options.items()}}
        reading, writing = os.pipe()
        os.write(writing, f'{password}\n'.encode())
        os.close(writing)
        process = subprocess.Popen([*self.enter, DRIVER, action, self.instance, *arguments], env=environment,
                                   stdin=reading, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        os.close(reading)
        return process

    def do(self, *words, code=0, password=PASSWORD):
        """Returns the output of an action. Its end shows that no server has kept the pipe."""
        process = self.begin(*words, password=password)
        output = process.communicate(timeout=BarePair.patience)[0]
        assert process.returncode == code, f'{self.name}: {words} exits with {process.returncode}: {output}'
        return output

    def refuses(self, *words, code=1, password=PASSWORD):
        return self.do(*words, code=code, password=password).splitlines()[-1]

    def status(self):
        return dict(line.split('=', 1) for line in self.do('status').splitlines())

    def shows(self, **wanted):
        """A loaded server may miss the time limit of one status, so this waits for the lines."""
        return wait(lambda: (lines := self.status()) and all(lines.get(k) == v for k, v in wanted.items()) and lines,
                    f'{self.name} shows {wanted}')

    def pid_file(self):
        return pathlib.Path(f'{self.root}{self.data}/postmaster.pid').read_text().split('\n')

    def client(self, *statements):
        _, _, _, port, sockets, *_ = self.pid_file()
        return subprocess.Popen([*self.enter, *SETPRIV, self.bin / 'psql', '-XAtq', '-v', 'ON_ERROR_STOP=1',
                                 '-h', sockets, '-p', port, *(f'--command={text}' for text in statements)],
                                env={'PATH': os.environ['PATH']},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def sql(self, *statements):
        client = self.client(*statements)
        output = client.communicate(timeout=BarePair.patience)[0]
        assert client.returncode == 0, f'{self.name}: {statements}: {output}'
        return output.strip()

    def waiting_commit(self, statement):
        """Returns the client, when its commit has been seen to wait for a replica."""
        client = self.client(statement)
        query = f"select 1 from pg_stat_activity where wait_event = 'SyncRep' and query = $${statement}$$"
        wait(lambda: client.poll() is not None or self.sql(query), 'the commit waits or ends')
        assert client.poll() is None, f'{self.name}: {statement} did not wait: {client.communicate()[0]}'
        return client

    def pid_of(self, kind):
        return int(self.sql(f"select pid from pg_stat_activity where backend_type = '{kind}'"))

    def log(self):
        return ''.join(path.read_text() for path in self.home.rglob('postgresql*.log'))


def has(text, *parts):
    return all(part in text for part in parts)


def give_database(host, settings=''):
    host.run(f'mkdir -p {host.data}; cp -a {TEMPLATE}/. {host.data}')
    host.append(host.file('postgresql.conf'), (SMALL + SOCKETS + settings).rstrip())


def start_by_hand(host):
    host.run(*AS_POSTGRES, f'pg_ctl start -D {host.data} -l /var/log/postgresql/postgresql-hand.log -t 180')


def add(primary, replica, name, full=()):
    output = replica.do('rejoin', primary.address, *full)
    replica.do('follow', primary.address, name)
    primary.do('wait', name)
    primary.do('probe')
    return output


def replicate(a, b, settings=''):
    """The primary a waits for b, and both have the row 1."""
    give_database(a, settings)
    a.do('promote', 't1', 'none')
    a.sql('create table t (n int)', 'insert into t values (1)')
    add(a, b, 'b_t1')


def move(old, new, token):
    old.do('demote', 'clean')
    starting = old.begin('follow')
    new.do('promote', token, f'{old.name}_{token}')
    assert (starting.communicate()[0], starting.returncode) == ('', 0)
    old.do('follow', new.address, f'{old.name}_{token}')
    new.do('probe')


def diverge(a, b):
    """The host a has died with rows that b never got, and b has been promoted."""
    b.do('follow')
    a.waiting_commit('insert into t select generate_series(50, 5000)')
    a.power_off()
    b.do('promote', 't2', 'a_t2')


def kill_when(process, condition):
    wait(lambda: process.poll() is not None or condition(), 'the moment for the kill comes', pause=0.001)
    if process.poll() is None:
        kill_with_children(process.pid)
    process.communicate()


def tended(host):
    host.do('tend')
    return host.status()


def offset_of(host, function):
    return int(host.sql(f"select {function}() - '0/0'"))
