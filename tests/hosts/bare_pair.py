"""The back end without systemd, for stories that call one program and need fresh hosts within milliseconds.

A host is a network and a few directories of its own. All else is this machine's.
"""
import contextlib
import os
import pathlib
import signal
import subprocess
import time

from hosts import namespaces
from hosts.host import Host, run
from hosts.pair import Pair

SHARED = namespaces.SCRATCH  # all hosts and all users can write there
CLONE_NEWIPC, CLONE_NEWPID = 0x8000000, 0x20000000


def why_not():
    if os.geteuid() != 0:
        return 'needs root'
    trial = subprocess.run('unshare --mount --net --ipc --pid --fork --mount-proc true'.split(), capture_output=True,
                           text=True, check=False)
    return f'no namespaces of our own: {trial.stderr.strip()}' if trial.returncode else ''


@contextlib.contextmanager
def private():
    """As namespaces.private(). The processes that start meanwhile see no others, and end with it."""
    with namespaces.private(why_not), open('/proc/self/ns/pid') as pids, open('/proc/self/ns/ipc') as ipc:
        run(f'chmod 1777 {SHARED}; mount -t tmpfs -o mode=1777 tmpfs /dev/shm')
        namespaces.system_call('unshare', CLONE_NEWPID | CLONE_NEWIPC)
        # The shell is process 1, and collects the servers that have ended. It ends when its input is closed.
        first = subprocess.Popen(['sh', '-c', 'cat; exit'], stdin=subprocess.PIPE)
        try:
            yield
        finally:
            first.stdin.close()
            for namespace in pids, ipc:
                namespaces.system_call('setns', namespace.fileno(), 0)


def send(process, number):
    """A process is named by its directory, because its number on a host is not its number here."""
    with contextlib.suppress(ProcessLookupError, FileNotFoundError):
        descriptor = os.open(process, os.O_RDONLY)
        try:
            signal.pidfd_send_signal(descriptor, number)
        finally:
            os.close(descriptor)


def processes_where(proc, is_wanted):
    found = []
    for process in pathlib.Path(proc).glob('[0-9]*'):
        with contextlib.suppress(OSError):
            if is_wanted(process):
                found.append(int(process.name))
    return found


def kill_with_children(pid):
    """For a process that the story has started itself."""
    send(f'/proc/{pid}', signal.SIGSTOP)
    for child in processes_where('/proc', lambda process: f'\nPPid:\t{pid}\n' in (process / 'status').read_text()):
        kill_with_children(child)
    send(f'/proc/{pid}', signal.SIGKILL)


class BareHost(Host):
    """It is always ready for a command, and a power failure ends only its processes."""

    own_places = ['/run', '/srv']
    environment = {'PATH': namespaces.PATH}

    def __init__(self, name, number):
        self.name, self.address = name, f'10.77.0.{number}'
        self.home = SHARED / name
        script = ''
        for place in self.own_places:
            self.path(place).mkdir(parents=True)
            script += f'mount --bind {self.path(place)} {place}; '
        holder = subprocess.Popen(['unshare', '--mount', '--net', '--mount-proc', 'sh', '-ec',
                                   script + 'ip link set lo up; echo $$; exec sleep infinity'], stdout=subprocess.PIPE)
        self.holder = int(holder.stdout.readline())
        self.root = pathlib.Path(f'/proc/{holder.pid}/root')  # unlike path(), it has what the host has mounted
        self.network = f'/proc/{holder.pid}/ns/net'
        # Debian 13's nsenter looks for a --target in its own PID namespace, where the number is another process's.
        self.enter = ['nsenter', f'--mount=/proc/{holder.pid}/ns/mnt', f'--net={self.network}']

    def path(self, place):
        """The name by which a story reaches a file in the host's own places."""
        return self.home / str(place).lstrip('/')

    def boot(self):
        pass

    def is_on(self):
        return True

    def execute(self, words):
        done = subprocess.run([*self.enter, *words], env=self.environment, stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=BarePair.patience, check=False)
        return done.returncode, done.stdout

    def write(self, name, text, mode=0o644):
        namespaces.write(self.path(name), text, mode)

    def processes(self):
        network = os.readlink(self.network)
        return processes_where(self.root / 'proc', lambda process: os.readlink(process / 'ns/net') == network
                               and int(process.name) != self.holder)

    def kill(self, pid, number):
        send(self.root / f'proc/{pid}', number)

    def power_off(self):
        while pids := self.processes():
            for number in signal.SIGSTOP, signal.SIGKILL:
                for pid in pids:
                    self.kill(pid, number)
            time.sleep(0.005)


class BarePair(Pair):
    """One cable connects its hosts."""

    patience = 180

    def __init__(self, first, second):
        self.nodes = {host.name: host for host in (first, second)}
        run(f'ip link add eth0 netns {first.network} type veth peer name eth0 netns {second.network}')
        for host in first, second:
            host.run(f'ip address add {host.address}/24 dev eth0; ip link set eth0 up')

    def wait_booted(self, host):
        pass

    def report(self, since):
        return '\n'.join(f'{log}: {line}' for host in self.nodes.values() for log in host.home.rglob('*.log')
                         for line in log.read_text(errors='replace').splitlines()[-15:])
