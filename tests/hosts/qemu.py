"""The back end with virtual machines, for stories that need a kernel of their own. The processor is emulated.

A guest has three cards, each at another switch: for clients and heartbeats, for the replication, and for the way to
the witness and the fence device. Its first serial port is the console, the second takes the test's orders, and on the
third a service may acknowledge its records.
"""
import contextlib
import json
import os
import pathlib
import queue
import re
import secrets
import shlex
import socket
import subprocess
import tempfile
import threading
import time

from hosts import namespaces
from hosts.host import Host, run
from hosts.pair import Pair, printed
from hosts.qemu_images import DebianImage, mode_of, write_files
from hosts.waiting import wait

SERVICE, REPLICATION, OUTSIDE = CARDS = range(3)
CLIENT, WITNESS = '10.0.0.9', '10.0.2.9'  # this machine, at the first and the last switch
PATIENCE = 240  # seconds
LONG_PATIENCE = 3 * PATIENCE  # for a boot of Debian, and for the start of a server
DIES_WITH_US = ['setpriv', '--pdeathsig', 'KILL']
# With random addresses qemu would translate a program and its libraries again for each call.
KERNEL_OPTIONS = 'quiet panic=-1 mitigations=off cryptomgr.notests no_timer_check nowatchdog norandmaps net.ifnames=0'
# The emulator, and where the guest finds its ports. Without rdrand and vmgenid, all hosts would draw the random
# numbers of the saved machine.
MACHINES = {
    'amd64': ('qemu-system-x86_64 -cpu qemu64,+rdrand -device vmgenid -serial chardev:orders -serial chardev:records',
              'console=ttyS0 orders_port=/dev/ttyS1'),
    'arm64': ('qemu-system-aarch64 -machine virt -cpu cortex-a72 -device pci-serial,chardev=orders',
              'console=ttyAMA0 orders_port=/dev/ttyS0'),
}


def ip(*orders):
    run('ip', '-batch', '-', input='\n'.join(orders))


def listen(stream, take, end=lambda: None):
    def read():
        # The connection is reset if the emulator is killed before it has read all of its input.
        with contextlib.suppress(ConnectionResetError), stream:
            for line in stream:
                take(line.decode(errors='replace').rstrip('\r\n'))
        end()
    reader = threading.Thread(target=read, daemon=True)
    reader.start()
    return reader


class Gone(RuntimeError):
    """A guest is off or silent. That is not an exit code, because a story may expect a command to fail."""


class Channel:
    """A socket to an emulator, for one question at a time."""

    def __init__(self, name, patience):
        self.name, self.patience = name, patience
        self.ours, self.theirs = socket.socketpair()
        self.lines, self.lock = queue.Queue(), threading.Lock()

    def listen(self, take=None):
        self.theirs.close()
        return listen(self.ours.makefile('rb'), take or self.lines.put, lambda: self.lines.put(None))

    def ask(self, question, last_line, seconds=None):
        """Returns the lines of the answer, up to the one that matches the pattern."""
        with self.lock, contextlib.suppress(OSError, queue.Empty):
            until, lines = time.monotonic() + (seconds or self.patience), []
            self.ours.sendall(question.encode())
            while (line := self.lines.get(timeout=max(0, until - time.monotonic()))) is not None:
                lines.append(line)
                if re.fullmatch(last_line, line):
                    return lines
        raise Gone(f'{self.name} does not answer {question!r}')


class Guest(Host):
    """`options` are added to the emulator's command line. A reset switches the guest off."""

    def __init__(self, pair, name, number, image):
        self.pair, self.name, self.number, self.image = pair, name, number, image
        self.options, self.process = [], None
        self.console = []  # since the last boot
        self.resets = 0  # by an emulated watchdog
        self._serial, self._ending = 0, threading.Lock()

    def add_disk(self, name, size=None, file=None, drive='cache=unsafe', device=''):
        """Returns its file. Only the guest loses power, so this machine need not flush its own cache."""
        file = file or self.pair.directory / f'{self.name}.{name}'
        if size:
            run('truncate', f'--size={size}', file)
        self.options += ['-drive', f'id={name},file={file},if=none,format=raw,{drive}',
                         '-device', f'virtio-blk-pci,drive={name}{device}']
        return file

    def boot(self):
        assert not self.is_on(), f'{self.name} is on already'
        self.power_off()
        self.pair.note('test', f'{self.name} is switched on')
        # An order may itself wait for as long as the pair does.
        self._channels = {use: Channel(self.name, self.pair.patience + 30) for use in ('orders', 'records', 'monitor')}
        machine, ports = MACHINES[self.image.architecture]
        emulator, *devices = machine.split()
        root = f'has_root=yes name={self.name} number={self.number}' if isinstance(self.image, DebianImage) else ''
        line = [*DIES_WITH_US, emulator, '-accel', os.environ.get('VM_ACCELERATOR', 'tcg'), '-m', str(self.pair.memory),
                '-nographic', '-no-reboot', '-nodefaults', '-serial', 'stdio', '-mon', 'monitor,mode=control', *devices,
                '-kernel', self.image.linux, '-initrd', self.image.initramfs(),
                '-append', f'{ports} {KERNEL_OPTIONS} {root}', *self.options]
        for use, channel in self._channels.items():
            line += ['-chardev', f'socket,id={use},fd={channel.theirs.fileno()}']
        for card in CARDS:
            line += ['-netdev', f'tap,id=card{card},ifname={self.name}-{card},script=no,downscript=no',
                     '-device', f'virtio-net-pci,netdev=card{card},romfile=']
        if self.image.saved.exists():
            line += ['-incoming', f'exec:cat {self.image.saved}']
        self.console = []
        self.process = subprocess.Popen(line, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT,
                                        pass_fds=[channel.theirs.fileno() for channel in self._channels.values()])
        self._readers = [listen(self.process.stdout, self._hear_console), self._channels['orders'].listen(),
                         self._channels['records'].listen(lambda line: self.pair.acknowledge(self, line)),
                         self._channels['monitor'].listen(self._hear_monitor)]
        self.ask_emulator('qmp_capabilities')

    def _hear_console(self, line):
        self.console.append(line)
        self.pair.note(self.name, line)

    def _hear_monitor(self, line):
        if '"event": "WATCHDOG"' in line:
            self.resets += 1
            self.pair.note('test', f'the watchdog resets {self.name}')
        self._channels['monitor'].lines.put(line)

    def wait_for_orders(self):
        """A saved machine has announced itself already, and loses input until it has been loaded."""
        if self.image.saved.exists():
            self.pair.wait(lambda: self.ask_emulator('query-status')['running'], f'{self.name} goes on', 0.1)
        else:
            self._channels['orders'].ask('', '.*@@END 0 0', LONG_PATIENCE)

    def save(self):
        """From now on, all guests of its image begin where this one takes its first order. They need its devices."""
        self.boot()
        self.wait_for_orders()
        saved = self.image.saved
        self.ask_emulator('migrate', uri=f'exec:cat > {saved}.part && mv {saved}.part {saved}')
        self.pair.wait(saved.exists, 'the machine is saved', 0.1)
        self.power_off()

    def is_on(self):
        return self.process is not None and self.process.poll() is None

    def power_off(self):
        """Afterwards every acknowledgement that the host has sent is counted."""
        with self._ending:
            if self.is_on():
                self.process.kill()
                self.pair.note('test', f'{self.name} loses power')
            if self.process:
                self.process.wait()
                for reader in self._readers:
                    reader.join()
                for channel in self._channels.values():
                    channel.ours.close()

    def execute(self, words):
        self._serial += 1
        order, end = shlex.join(words).replace('\\', '\\\\').replace('\n', '\\n'), f'@@END {self._serial} '
        lines = self._channels['orders'].ask(f'{self._serial} exec {order}\n', rf'.*{end}\d+')
        output, code = '\n'.join(lines).rsplit(end, 1)
        self.pair.note('test', f'{self.name}# {order}\n{output:.2000}(exit code {code})')
        return int(code), output

    def write(self, name, text, mode=0o644):
        self.run('sh', '-ec', f'mkdir -p "${{0%/*}}"; rm -f "$0"; printf %s "$1" >"$0"; chmod {mode:o} "$0"',
                 name, text)

    def ask_emulator(self, command, **arguments):
        """A command of qemu's machine protocol."""
        question = json.dumps({'execute': command, 'arguments': arguments})
        answer = json.loads(self._channels['monitor'].ask(question, r'\{"(return|error)".*\}')[-1])
        assert 'return' in answer, f'{question}: {answer}'
        return answer['return']

    def tell_emulator(self, line):
        """A command of qemu's monitor for humans."""
        said = self.ask_emulator('human-monitor-command', **{'command-line': line})
        self.pair.note('test', f'the emulator of {self.name}: {line}\n{said}')

    def limit_disk(self, name, rate):
        """At one byte a second, a request waits for hours. The rate 0 ends the limit."""
        self.ask_emulator('block_set_io_throttle', device=name, bps=rate, bps_rd=0, bps_wr=0, iops=0, iops_rd=0,
                          iops_wr=0)

    def cut(self, *cards):
        """The carrier stays, so the host notices only the silence."""
        ip(*(f'link set {self.name}-{card} nomaster' for card in cards))
        self.pair.note('test', f'{self.name} loses the cables {cards}')

    def mend(self, *cards):
        ip(*(f'link set {self.name}-{card} master net{card}' for card in cards))
        self.pair.note('test', f'{self.name} gets the cables {cards}')

    def has_said(self, text, since=0):
        """On its console, after the first `since` lines."""
        return any(text in line for line in self.console[since:])

    def status(self):
        """It is empty while the suite does not answer."""
        text = self.call('hactl status --json 2>/dev/null')[1]
        return json.loads(text) if text.startswith('{') else {}

    def problems(self):
        return {problem['id'] for problem in self.status().get('problems', ())}


class QemuPair(Pair):
    """Two guests that have the `files`. Until it is closed, this thread is in their network and in no other.

    `witness` is an address of this machine, at which a witness is then added to the files and started.
    """

    address = '10.0.0.5'
    patience = PATIENCE
    memory = 512  # megabytes
    signature = 'hmac-sha256'

    def __init__(self, image, files=None, witness=None):
        self.image, self.files, self.witness = image, dict(files or {}), None
        self.hosts = []  # the nodes, and the other guests
        self.acknowledged = []  # the host, the record and the time
        self._began, self._story = time.monotonic(), []
        self.cleanup = contextlib.ExitStack()
        self.directory = pathlib.Path(self.cleanup.enter_context(tempfile.TemporaryDirectory(dir=image.root.parent)))
        self._log = self.cleanup.enter_context(open(self.directory / 'log', 'wb', buffering=0))
        self.cleanup.enter_context(namespaces.private())
        ip(*(f'link add net{card} up address 52:54:00:00:09:0{card} type bridge' for card in CARDS),
           f'address add {CLIENT}/24 dev net{SERVICE}', f'address add {WITNESS}/24 dev net{OUTSIDE}')
        if '/etc/ha.d/ha.cf' in self.files:
            self.files['/etc/ha.d/authkeys'] = f'auth 1\n1 {self.signature} {secrets.token_hex(32)}\n'
        if witness:
            self.add_witness(witness)
        self.nodes = {f'node{number}': self.make_host(f'node{number}', number) for number in (1, 2)}
        self.node1, self.node2 = self.both = tuple(self.nodes.values())

    def make_host(self, name, number, image=None):
        """Its addresses end in the number."""
        host = Guest(self, name, number, image or self.image)
        ip(*(f'tuntap add {name}-{card} mode tap\nlink set {name}-{card} up master net{card}' for card in CARDS))
        self.hosts.append(host)
        return host

    def start(self, name, *command):
        """Starts a program on this machine, which ends with the pair."""
        process = subprocess.Popen([*DIES_WITH_US, *command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=subprocess.STDOUT)
        self.cleanup.callback(listen(process.stdout, lambda line: self.note(name, line)).join)
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)
        return process

    def add_witness(self, address):
        write_files(self.directory, self.files)
        directory = self.directory / 'etc/ha.d'
        said = run(self.image.build / 'tools/hactl/hactl', 'witness', 'add', address, '--config-dir', directory)
        self.files |= {f'/etc/ha.d/{file.name}': file.read_text() for file in directory.iterdir() if file.is_file()}
        self.start_witness(printed('hb-witness add', said).split())

    def start_witness(self, words):
        """`words` are the command that hactl has printed for the witness."""
        (self.directory / 'witness').mkdir()
        program = [self.image.build / 'daemons/guards/hb-witness/hb-witness', '--state-dir', self.directory / 'witness']
        run(*program, *words[1:])
        self.witness = self.start('witness', *program)

    def wait_booted(self, host):
        """A guest with BusyBox has its root in memory, so a node gets the files at each boot."""
        host.wait_for_orders()
        host.run(f'date -s @{int(time.time())}; identify {host.name} {host.number}')
        for name, text in self.files.items() if host in self.both else ():
            host.write(name, text, mode_of(name, text))

    def cut_power(self):
        """Of both nodes at the same moment."""
        for node in self.both:
            node.process.kill()
        self.note('test', 'both nodes lose power')
        for node in self.both:
            node.power_off()

    def close(self):
        for host in self.hosts:
            host.power_off()
        self.cleanup.close()

    def note(self, who, text):
        """Adds to the report, which can also be followed in the pair's directory."""
        self._story.append(line := f'{time.monotonic() - self._began:6.1f} {who}: {text}\n')
        self._log.write(line.encode())

    def report(self, since):
        """It is the whole story, because the cause often lies in an earlier step."""
        for node in filter(Guest.is_on, self.both):
            with contextlib.suppress(Gone):
                node.call('set +e; timeout 60 hactl status; cat /proc/drbd /run/init; ip -o address; nft list ruleset')
        return ''.join(self._story)

    def wait(self, look, why, pause=1):
        """Each look at a guest takes time from it."""
        return super().wait(look, why, pause)

    def wait_said(self, host, *texts, since=0):
        self.wait(lambda: all(host.has_said(text, since) for text in texts), f'{host.name} says {texts}', 0.1)

    def wait_problem(self, host, *problems):
        self.wait(lambda: host.problems() & set(problems), f'{host.name} reports one of {problems}')

    def acknowledge(self, host, line):
        # A power failure can cut a line short, and what is left then names an earlier record or none.
        if re.fullmatch(r'ACK \w{8}-\d+', line):
            self.acknowledged.append((host, line[4:], time.monotonic()))
            self.note(host.name, line)

    def records(self):
        return {record for _, record, _ in self.acknowledged}

    def writers(self, since):
        """The host of each record that was acknowledged after the first `since` ones."""
        return [host for host, _, _ in self.acknowledged[since:]]

    def wait_writes(self, host, count=4):
        since = len(self.acknowledged)
        self.wait(lambda: self.writers(since).count(host) >= count, f'{host.name} acknowledges {count} records', 0.1)


class DebianPair(QemuPair):
    """Its nodes boot a DebianImage from their first disk. Other guests have BusyBox."""

    memory = 768

    def __init__(self, image, files=None, witness=None):
        super().__init__(image, files, witness)
        write_files(image.debian, self.files)
        first, second = (node.add_disk('root') for node in self.both)
        run('mke2fs', '-q', '-t', 'ext4', '-d', image.debian, first, '2G')
        run('cp', '--sparse=always', first, second)

    def wait_booted(self, host):
        if host not in self.both:
            super().wait_booted(host)
            return
        host.wait_for_orders()
        wait(lambda: 'starting' not in host.call('systemctl', 'is-system-running')[1], f'{host.name} boots',
             LONG_PATIENCE, 5)
