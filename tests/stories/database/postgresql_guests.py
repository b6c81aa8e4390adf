"""Replicated PostgreSQL on two guests with BusyBox. The witness, and clients that note each commit, run here."""
import itertools
import pathlib
import pwd
import shutil
import subprocess
import threading

from hosts.host import run
from hosts.qemu import CLIENT, QemuPair
from hosts.qemu_images import Image

DATA = '/var/lib/postgresql/data'
PAUSE = 0.1  # seconds between two commits of a client
# An emulated machine on a busy host stands still for seconds.
HA_CF = '''node node1 node2
keepalive 2s
deadtime 30s
initdead 60s
bcast eth0
auto_failback off
agent_timeout start 300s
agent_timeout stop 300s
agent_timeout status 120s
'''
HARESOURCES = f'node1 db = Replicated::postgresql::{DATA}::patience=60s {QemuPair.address}/24/eth0\n'
SETTINGS = '''shared_buffers = 16MB
listen_addresses = '*'
timezone = GMT
log_timezone = GMT
jit = off
autovacuum = off
wal_sender_timeout = 60s
wal_receiver_timeout = 60s
'''
# The disk is /var, with the database and the state of the suite. The kernel writes nothing back by itself, so a
# missing fsync shows in every run.
BOOT = '''mkdir -p /dev/shm /run/postgresql
chmod 1777 /dev/shm /run/postgresql /tmp
echo 0 > /proc/sys/vm/dirty_writeback_centisecs
echo 80 > /proc/sys/vm/dirty_ratio
echo 70 > /proc/sys/vm/dirty_background_ratio
mount -t ext4 -o commit=3600,noauto_da_alloc /dev/vda /var
ln -sfn /run /var/run
start-suite
'''


def newest_postgresql():
    """Returns the directory of its programs."""
    return max(pathlib.Path('/usr/lib/postgresql').glob('*/bin/postgres'), key=lambda p: int(p.parts[-3])).parent


def make_image(build, scratch):
    image, programs = Image(build, scratch).put_suite('hb-postgresql'), newest_postgresql()
    for name in 'bin/postgres', 'bin/pg_basebackup', 'bin/pg_rewind', 'lib/libpqwalreceiver.so':
        image.put_program(programs.parent / name)
    image.put(f'/usr/share/postgresql/{programs.parent.name}/timezonesets/Default')
    account = pwd.getpwnam('postgres')
    with open(image.root / 'etc/passwd', 'a', encoding='utf-8') as file:
        file.write(f'postgres:x:{account.pw_uid}:{account.pw_gid}::/var/lib/postgresql:/bin/sh\n')
    return image


def make_database(data):
    """In an emulated machine initdb would take minutes."""
    programs, as_postgres = newest_postgresql(), {'user': 'postgres', 'group': 'postgres', 'cwd': '/'}
    run(programs / 'initdb', '--no-sync', '--no-locale', '--auth=trust', '--wal-segsize=1', data, **as_postgres)
    with open(data / 'postgresql.conf', 'a', encoding='utf-8') as file:
        file.write(SETTINGS)
    with open(data / 'pg_hba.conf', 'a', encoding='utf-8') as file:
        file.write(f'host postgres postgres {CLIENT}/32 trust\n')
    run(programs / 'postgres', '--single', '-F', '-D', data, '-c', 'log_checkpoints=off', 'postgres',
        input='CREATE TABLE rows (n bigint PRIMARY KEY)', **as_postgres)


def psql(address):
    """The keepalives end a connection whose server has lost power."""
    return [newest_postgresql() / 'psql', '--no-psqlrc', '--quiet', '--no-align', '--tuples-only',
            '--set=ON_ERROR_STOP=1',
            f'host={address} user=postgres sslmode=disable gssencmode=disable connect_timeout=20 '
            'keepalives_idle=2 keepalives_interval=2 tcp_user_timeout=20000']


def read_rows(address):
    """There are none if the server does not answer."""
    done = subprocess.run(psql(address), input='SELECT n FROM rows', capture_output=True, text=True)
    return set() if done.returncode else {int(word) for word in done.stdout.split()}


class Clients:
    """Each inserts one row after the other. A number is sent once, whatever becomes of it."""

    def __init__(self, address, count):
        self.command = psql(address)
        self.acknowledged = []
        self.numbers = itertools.count()
        self.go = threading.Event()  # they write only while it is set
        self.ends = threading.Event()
        self.processes = {}
        self.threads = [threading.Thread(target=self.write, args=(n,), daemon=True) for n in range(count)]
        for thread in self.threads:
            thread.start()

    def write(self, client):
        while not self.ends.wait(1):
            if not self.go.is_set():
                continue
            with subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                  stderr=subprocess.DEVNULL, bufsize=0) as process:
                self.processes[client] = process
                while not self.ends.wait(PAUSE) and self.go.is_set() and self.insert(process):
                    pass

    def insert(self, process):
        number = next(self.numbers)
        try:
            process.stdin.write(b'INSERT INTO rows VALUES (%d) RETURNING n;\n' % number)
        except BrokenPipeError:
            return False
        if process.stdout.readline() != b'%d\n' % number:
            return False
        self.acknowledged.append(number)
        return True

    def mark(self):
        """Rows with a higher number are sent after this call."""
        return next(self.numbers)

    def acknowledged_after(self, mark):
        return sum(number > mark for number in self.acknowledged)

    def stop(self):
        self.ends.set()
        for process in list(self.processes.values()):
            process.kill()
        for thread in self.threads:
            thread.join()


class PostgresqlPair(QemuPair):
    """Only node1 has a database at first."""

    patience = 600  # a copy of the database takes minutes on a busy host

    def __init__(self, image, ha_cf=HA_CF, haresources=HARESOURCES):
        super().__init__(image, {'/etc/ha.d/ha.cf': ha_cf, '/etc/ha.d/haresources': haresources}, CLIENT)
        self.directory.chmod(0o755)
        for node in self.both:
            files = self.directory / node.name
            data = files / DATA.removeprefix('/var/')
            data.parent.mkdir(parents=True)
            shutil.chown(data.parent, 'postgres', 'postgres')
            if node is self.node1:
                make_database(data)
            run('mke2fs', '-q', '-t', 'ext4', '-E', 'lazy_itable_init=0', '-d', files, node.add_disk('var'), '1G')
        self.clients = Clients(self.address, 3)
        self.cleanup.callback(self.clients.stop)

    def wait_booted(self, host):
        super().wait_booted(host)
        host.run(BOOT)

    def wait_for_two_copies(self, primary=None):
        """Both nodes have to say so, and the witness has to count, or the next failure needs an admin."""
        def agrees(status):
            if not status.get('data') or not (status['witness'] or {}).get('counts'):
                return False
            data = status['data'][0]
            return (sorted(copy['role'] for copy in data['copies'] if copy['in_sync']) == ['primary', 'replica']
                    and not data['writes_wait'] and (not primary or primary.name == data['primary']))
        self.wait(lambda: all(agrees(node.status()) for node in self.both), 'there are two copies', 5)

    def let_clients_write(self):
        mark = self.clients.mark()
        self.clients.go.set()
        self.wait(lambda: self.clients.acknowledged_after(mark) >= 50, 'the clients write')

    def wait_for_all_commits(self, *hosts):
        """A replica shows a row only when it has replayed it."""
        for host in hosts:
            wanted = set(self.clients.acknowledged)
            self.wait(lambda: wanted <= read_rows(f'10.0.0.{host.number}'), f'{host.name} has {len(wanted)} commits', 5)
