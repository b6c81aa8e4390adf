"""Two hosts for driver_test.py: each has its own network, and its own directories of PostgreSQL."""
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time

PASSWORD = '5e' * 32
VERSIONS = pathlib.Path('/usr/lib/postgresql')
PATIENCE = 180  # only a test that fails waits so long
PRIVATE = ['/etc/postgresql', '/var/lib/postgresql', '/var/log/postgresql', '/run', '/srv']


def skip(reason):
    print(f'skipped: {reason}')
    sys.exit(77)


def enter_namespaces():
    """Runs the program again where all its processes and mounts end with it. Returns a directory in memory."""
    if 'DRIVER_TEST_DIRECTORY' in os.environ:
        directory = os.environ['DRIVER_TEST_DIRECTORY']
        for place in directory, '/dev/shm':
            subprocess.run(['mount', '-t', 'tmpfs', '-o', 'mode=1777', 'tmpfs', place], check=True)
        return pathlib.Path(directory)
    if os.geteuid() != 0:
        skip('needs root')
    if not list(VERSIONS.glob('*/bin/postgres')):
        skip('PostgreSQL is not installed')
    unshare = ['unshare', '--mount', '--net', '--ipc', '--pid', '--kill-child', '--mount-proc']
    trial = subprocess.run([*unshare, 'true'], capture_output=True, text=True)
    if trial.returncode != 0:
        skip(f'no namespaces of our own: {trial.stderr.strip()}')
    with tempfile.TemporaryDirectory() as directory:
        # The shell is process 1, and collects the servers that have ended.
        code = subprocess.run([*unshare, 'sh', '-c', '"$@"; exit $?', 'sh', sys.executable, *sys.argv],
                              env={**os.environ, 'DRIVER_TEST_DIRECTORY': directory}).returncode
    sys.exit(code)


def until(condition, pause=0.02):
    end = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < end, f'the condition in line {condition.__code__.co_firstlineno} never came true'
        time.sleep(pause)
    return result


def send(pid, number):
    try:
        os.kill(pid, number)
    except ProcessLookupError:
        pass


def processes_where(is_wanted):
    found = []
    for process in pathlib.Path('/proc').glob('[0-9]*'):
        try:
            if is_wanted(process):
                found.append(int(process.name))
        except OSError:
            pass
    return found


def kill_with_children(pid):
    send(pid, signal.SIGSTOP)
    for child in processes_where(lambda process: f'\nPPid:\t{pid}\n' in (process / 'status').read_text()):
        kill_with_children(child)
    send(pid, signal.SIGKILL)


class Host:
    def __init__(self, name, number, directory, driver):
        self.name, self.address, self.driver = name, f'10.77.0.{number}', driver
        self.version = max(int(path.parent.parent.name) for path in VERSIONS.glob('*/bin/postgres'))
        self.bin = VERSIONS / str(self.version) / 'bin'
        self.home = directory / name
        self.instance = self.data = None
        self.options, self.told = {}, {}
        mounts = ''
        for place in PRIVATE:
            self.path(place).mkdir(parents=True)
            mounts += f'mount --bind {self.path(place)} {place} && '
        self.holder = subprocess.Popen(
            ['unshare', '--mount', '--net', 'sh', '-c', mounts + 'ip link set lo up && echo && exec sleep infinity'],
            stdout=subprocess.PIPE)
        assert self.holder.stdout.readline()
        self.network = os.readlink(f'/proc/{self.holder.pid}/ns/net')
        self.enter = ['nsenter', '--target', str(self.holder.pid), '--mount', '--net']

    def connect(self, other):
        self.sh(f'ip link add eth0 type veth peer name eth0 netns {other.holder.pid}')
        for host in self, other:
            host.sh(f'ip address add {host.address}/24 dev eth0 && ip link set eth0 up')

    def path(self, place):
        """The name by which this program reaches a file of the host."""
        return self.home / str(place).lstrip('/')

    def file(self, name):
        return self.path(self.data) / name

    def as_postgres(self):
        return [*self.enter, 'setpriv', '--reuid=postgres', '--regid=postgres', '--init-groups']

    def sh(self, command, as_postgres=False):
        done = subprocess.run([*(self.as_postgres() if as_postgres else self.enter), 'sh', '-ec', command],
                              env={'PATH': f'{self.bin}:/usr/sbin:/usr/bin:/sbin:/bin', 'PGHOST': '/run/postgresql'},
                              capture_output=True, text=True, timeout=PATIENCE)
        assert done.returncode == 0, f'{self.name}: {command}: {done.stdout}{done.stderr}'
        return done.stdout.strip()

    def processes(self):
        return processes_where(lambda process: os.readlink(process / 'ns/net') == self.network
                               and process.name != str(self.holder.pid))

    def power_off(self):
        while pids := self.processes():
            for number in signal.SIGSTOP, signal.SIGKILL:
                for pid in pids:
                    send(pid, number)
            time.sleep(0.005)

    def wipe(self):
        self.power_off()
        self.sh('ip link set eth0 up; if mountpoint -q /srv/db; then umount /srv/db; fi')
        for place in PRIVATE:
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
        process = subprocess.Popen([*self.enter, self.driver, action, self.instance, *arguments], env=environment,
                                   stdin=reading, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        os.close(reading)
        return process

    def do(self, *words, code=0, password=PASSWORD):
        """Returns the output of an action. Its end shows that no server has kept the pipe."""
        process = self.begin(*words, password=password)
        output = process.communicate(timeout=PATIENCE)[0]
        assert process.returncode == code, f'{self.name}: {words} exits with {process.returncode}: {output}'
        return output

    def refuses(self, *words, code=1, password=PASSWORD):
        return self.do(*words, code=code, password=password).splitlines()[-1]

    def status(self):
        return dict(line.split('=', 1) for line in self.do('status').splitlines())

    def shows(self, **wanted):
        """A loaded server may miss the time limit of one status, so this waits for the lines."""
        return until(lambda: (lines := self.status()) and all(lines.get(k) == v for k, v in wanted.items()) and lines)

    def pid_file(self):
        return pathlib.Path(f'/proc/{self.holder.pid}/root{self.data}/postmaster.pid').read_text().split('\n')

    def client(self, *statements):
        _, _, _, port, sockets, *_ = self.pid_file()
        return subprocess.Popen([*self.as_postgres(), self.bin / 'psql', '-XAtq', '-v', 'ON_ERROR_STOP=1',
                                 '-h', sockets, '-p', port, *(f'--command={text}' for text in statements)],
                                env={'PATH': os.environ['PATH']},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def sql(self, *statements):
        client = self.client(*statements)
        output = client.communicate(timeout=PATIENCE)[0]
        assert client.returncode == 0, f'{self.name}: {statements}: {output}'
        return output.strip()

    def waiting_commit(self, statement):
        """Returns the client, when its commit has been seen to wait for a replica."""
        client = self.client(statement)
        query = f"select 1 from pg_stat_activity where wait_event = 'SyncRep' and query = $${statement}$$"
        until(lambda: client.poll() is not None or self.sql(query))
        assert client.poll() is None, f'{self.name}: {statement} did not wait: {client.communicate()[0]}'
        return client

    def pid_of(self, kind):
        return int(self.sql(f"select pid from pg_stat_activity where backend_type = '{kind}'"))

    def log(self):
        return ''.join(path.read_text() for path in self.home.rglob('postgresql*.log'))
