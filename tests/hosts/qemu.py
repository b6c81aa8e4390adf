"""Two virtual machines with Debian's kernel and its DRBD 8.4: what the tests with DRBD share.

Each host has three cards: for clients and heartbeats, for the replication, and for the way to the witness
and the fence device. Its service appends records to a replicated file and acknowledges each after fsync.
A machine is booted once and saved; to switch a host on is to go on from there with the disks of that host.
"""
import ctypes
import json
import lzma
import os
import pathlib
import queue
import re
import secrets
import shutil
import socket
import subprocess
import threading
import time

import machine

HERE = pathlib.Path(__file__).resolve().parent
MODULES = ['virtio_pci', 'virtio_net', 'virtio_blk', 'crc32c_generic', 'ext4', 'tcp_diag', 'drbd']
DRBD_PROGRAMS = ['sbin/drbdadm', 'sbin/drbdsetup', 'sbin/drbdmeta', 'lib/drbd/drbdadm-84', 'lib/drbd/drbdsetup-84']
NODES = ('node1', 'node2')
SERVICE, REPLICATION, OUTSIDE = CARDS = range(3)
THIS_MACHINE = '10.0.2.9'
CLONE_NEWNET = 0x40000000
PATIENCE = int(os.environ.get('VM_PATIENCE', 240))  # seconds for each thing that is waited for
# With random addresses qemu would translate drbdadm and its libraries again for each call.
KERNEL_OPTIONS = 'console=ttyS0 quiet panic=-1 mitigations=off cryptomgr.notests no_timer_check nowatchdog norandmaps'

DEADTIME = 8
HA_CF = f'''node node1 node2
keepalive 1
deadtime {DEADTIME}
initdead {2 * DEADTIME}
bcast eth0
'''
DOPD = 'respawn hacluster /usr/lib/heartbeat/dopd\napiauth dopd gid=haclient uid=hacluster\n'
HARESOURCES = 'node1 files = drbddisk::r0 Filesystem::/dev/drbd0::/srv/files::ext4 10.0.0.5/24 writer\n'
OLD_HARESOURCES = HARESOURCES.replace('files = ', '')
# The limit for drbdadm's own children is lifted, because an emulated host can exceed it.
DRBD_COMMON = '''global { usage-count no; cmd-timeout-short 0; }
common {
    net { protocol C; ping-int 2; ping-timeout 20; timeout 30; connect-int 4; }
    disk { c-plan-ahead 0; resync-rate 20M; }
}
'''
DRBD_RESOURCE = '''resource r{number} {{
    device /dev/drbd{number}; disk {disk}; meta-disk internal;
    {settings}
    on node1 {{ address 10.0.1.1:778{number}; }}
    on node2 {{ address 10.0.1.2:778{number}; }}
}}
'''


def drbd_conf(policy, resources=1):
    """Without a policy there is no handler either, which is DRBD's default."""
    settings = f'disk {{ fencing {policy}; }} handlers {{ fence-peer "/usr/lib/heartbeat/drbd-peer-outdater -t 5"; }}'
    return DRBD_COMMON + ''.join(DRBD_RESOURCE.format(number=number, disk=disk, settings=settings if policy else '')
                                 for number, disk in enumerate(['/dev/vda', '/dev/vdb'][:resources]))


def configuration(ha_cf='', haresources=HARESOURCES, policy='resource-and-stonith', resources=1):
    return {'/etc/ha.d/ha.cf': HA_CF + ha_cf, '/etc/ha.d/haresources': haresources,
            '/etc/drbd.conf': drbd_conf(policy, resources)}


def call(*words, **more):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, **more).stdout


def ip(*orders):
    call('ip', '-batch', '-', input='\n'.join(orders), text=True)


def write(root, name, text):
    path = root / name.lstrip('/')
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding='utf-8')
    path.chmod(0o755 if text.startswith('#!') else 0o600 if path.name == 'authkeys' else 0o644)


def pack(root):
    names = call('find', '.', '-mindepth', '1', '-print0', cwd=root)
    return call('cpio', '--quiet', '-0', '-o', '-H', 'newc', '-R', '0:0', cwd=root, input=names)


def eventually(holds, pause=0.1, patience=PATIENCE):
    deadline = time.monotonic() + patience
    while not holds():
        if time.monotonic() > deadline:
            return False
        time.sleep(pause)
    return True


def make_network():
    """The namespace goes when the test ends, and nothing in it can reach another host."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), 'a network namespace cannot be made')
    ip('link set lo up')
    for card in CARDS:
        ip(f'link add net{card} up address 52:54:00:00:09:0{card} type bridge')
        for name in NODES:
            ip(f'tuntap add {name}-{card} mode tap', f'link set {name}-{card} up')
    ip(f'address add {THIS_MACHINE}/24 dev net{OUTSIDE}')


def put_program(root, source, target):
    machine.put(root, source, target)
    for library in machine.libraries(source):
        machine.put(root, library, library)


def put_suite(build, root):
    """Most daemons are names of one program, and stay so, because a guest has little memory."""
    suite = root / 'usr/lib/ha-suite'
    names = [*machine.PROGRAMS, 'guards/hb-fence/hb-fence', 'agents/hb-drbd/hb-drbd']
    for built in [build / 'tools/hactl/hactl', *(build / 'daemons' / name for name in names)]:
        program = suite / built.resolve().name
        if not program.exists():
            put_program(root, built, f'/usr/lib/ha-suite/{program.name}')
            call('strip', program)
        if program.name != built.name:
            (suite / built.name).symlink_to(program.name)
    (root / 'usr/sbin/hactl').symlink_to('../lib/ha-suite/hactl')
    (root / 'usr/lib/heartbeat').mkdir(exist_ok=True)
    (root / 'usr/lib/heartbeat/drbd-peer-outdater').symlink_to('../ha-suite/hb-drbd')


def put_heartbeat(package, root):
    """It lies aside until drbd_heartbeat.sh installs it. What its package lacks is taken from this machine."""
    aside = root / 'opt/heartbeat'
    for directory in ('etc/ha.d', 'usr/lib', 'usr/libexec', 'usr/share/heartbeat'):
        shutil.copytree(package / directory, aside / directory, symlinks=True,
                        ignore=shutil.ignore_patterns('resource.d', 'cts'))
    machine.put(aside, package / 'usr/bin/cl_status', '/usr/bin/cl_status')
    libraries = pathlib.Path('/usr/lib')
    for file in ('/etc/ha.d/shellfuncs', *libraries.glob('ocf/lib/heartbeat/ocf-*'),
                 *libraries.glob('*/plugins/InterfaceMgr/generic.so')):
        machine.put(aside, file, str(file))
    for program in ('heartbeat', 'dopd'):
        for library in machine.libraries(package / 'usr/libexec/heartbeat' / program):
            machine.put(root, library, library)
    machine.put(root, HERE / 'drbd_heartbeat.sh', '/usr/sbin/old-heartbeat').chmod(0o755)


def unpack_kernel(kernel, scratch):
    """An emulated machine would take long to do it."""
    packed = next((kernel / 'boot').glob('vmlinuz-*')).read_bytes()
    (scratch / 'vmlinux').write_bytes(lzma.LZMADecompressor().decompress(packed[packed.index(b'\xfd7zXZ\0'):]))


class Image:
    """What all hosts have in common: the files, and the saved machine."""

    def __init__(self, build, kernel, scratch):
        self.scratch = scratch
        self.saved = scratch / 'saved'
        # The programs for this machine are copied too, so that a build during the run changes nothing.
        self.hactl = machine.put(scratch, build / 'tools/hactl/hactl', 'hactl')
        self.witness = machine.put(scratch, build / 'daemons/guards/hb-witness/hb-witness', 'hb-witness')
        unpack_kernel(kernel, scratch)
        root = scratch / 'root'
        for directory in ('usr/bin usr/sbin usr/lib usr/lib64 dev proc sys run tmp srv/files var/lib/ha-suite '
                          'var/lib/drbd var/lock var/log').split():
            (root / directory).mkdir(parents=True)
        for link in ('bin', 'sbin', 'lib', 'lib64'):
            (root / link).symlink_to(f'usr/{link}')
        (root / 'var/run').symlink_to('../run')
        machine.put(root, '/bin/busybox', '/bin/busybox')
        machine.put(root, HERE / 'drbd_init.sh', '/init').chmod(0o755)
        machine.put(root, HERE / 'drbd_writer.sh', '/etc/init.d/writer').chmod(0o755)
        machine.put(root, kernel.parent / 'drbd-utils/etc/ha.d/resource.d/drbddisk', '/etc/ha.d/resource.d/drbddisk')
        for name in DRBD_PROGRAMS:
            put_program(root, kernel.parent / 'drbd-utils' / name, name)
        put_program(root, '/bin/bash', '/bin/bash')
        put_program(root, '/sbin/mke2fs', '/sbin/mkfs.ext4')
        put_suite(build, root)
        put_heartbeat(kernel.parent / 'heartbeat', root)
        machine.put_modules(kernel, root, MODULES)
        write(root, '/etc/passwd', 'root:x:0:0::/:/bin/sh\nhacluster:x:101:101::/:/bin/false\n')
        write(root, '/etc/group', 'root:x:0:\nhaclient:x:101:\n')
        (scratch / 'initramfs').write_bytes(pack(root))
        shutil.rmtree(root)


class Host:
    """One run of an emulator, from power on to power off."""

    def __init__(self, pair, name, *more):
        self.name, self.serial = name, 0
        self.said, self.answers = [], queue.Queue()
        ours, theirs = zip(*(socket.socketpair() for _ in range(3)))
        self.orders, self.records, self.monitor = ours
        scratch = pair.image.scratch
        # Without rdrand and vmgenid all hosts would draw the random numbers of the saved machine.
        line = ['qemu-system-x86_64', '-accel', os.environ.get('VM_ACCELERATOR', 'tcg'), '-m', pair.MEMORY,
                '-nographic', '-no-reboot', '-nodefaults', '-cpu', 'qemu64,+rdrand', '-device', 'vmgenid',
                '-serial', 'stdio', '-kernel', scratch / 'vmlinux', '-initrd', scratch / 'initramfs',
                '-append', pair.kernel_options(name), *more]
        for number, (end, use) in enumerate(zip(theirs, ('-serial', '-serial', '-monitor'))):
            line += ['-chardev', f'socket,id=end{number},fd={end.fileno()}', use, f'chardev:end{number}']
        for disk in pair.DISKS:
            # Only the guest loses power, so this machine need not flush its own cache.
            line += ['-drive', f'id={disk},file={pair.directory}/{name}.{disk},if=none,format=raw,cache=unsafe',
                     '-device', f'virtio-blk-pci,drive={disk}']
        for card in CARDS:
            line += ['-netdev', f'tap,id=card{card},ifname={name}-{card},script=no,downscript=no',
                     '-device', f'virtio-net-pci,netdev=card{card},romfile=']
        self.process = subprocess.Popen(line, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT, pass_fds=[end.fileno() for end in theirs])
        for end in theirs:
            end.close()
        self.readers = [listen(self.process.stdout, lambda line: (self.said.append(line), pair.note(name, line))),
                        listen(self.records.makefile('rb'), lambda line: pair.acknowledge(name, line)),
                        listen(self.orders.makefile('rb'), self.answers.put)]

    def says(self, text, patience=PATIENCE):
        return eventually(lambda: any(text in line for line in self.said), patience=patience)

    def go_on(self):
        """The serial port takes input only when the saved machine has been loaded, so the word is repeated."""
        def heard():
            self.orders.sendall(f'\ngo {self.name[-1]} {int(time.time())}\n'.encode())
            return self.says('VM: goes on', 0.5)
        return eventually(heard)

    def run(self, order):
        """Returns the exit code of a shell command, or None if the host is silent, and its output."""
        self.serial += 1
        deadline, text = time.monotonic() + PATIENCE, ''
        try:
            self.orders.sendall(f'\nrun {self.serial} {order}\n'.encode())
            while True:
                line = self.answers.get(timeout=max(0, deadline - time.monotonic()))
                if line is None:
                    return None, text
                if end := re.fullmatch(rf'(.*)@@END {self.serial} (\d+)', line):
                    return int(end.group(2)), text + end.group(1)
                text = '' if line.startswith('@@BEGIN') else f'{text}{line}\n'
        except (OSError, queue.Empty):
            return None, text

    def off(self):
        """Afterwards every acknowledgement that the host has sent is counted."""
        self.process.kill()
        self.process.wait()
        for reader in self.readers:
            reader.join()
        self.answers.put(None)
        for end in (self.orders, self.records, self.monitor):
            end.close()


def listen(stream, take):
    def read():
        try:
            with stream:
                for line in stream:
                    take(line.decode(errors='replace').rstrip('\r\n'))
        except ConnectionResetError:
            pass  # The emulator was killed before it had read all of its input.
    reader = threading.Thread(target=read, daemon=True)
    reader.start()
    return reader


class Pair:
    """Two hosts with their disks and cables. `story` has all consoles and all that the test did, in order."""

    MEMORY = '256'
    DISKS = ('data', 'more', 'state', 'files')

    def __init__(self, image, files, witness=False, empty=False):
        self.image, self.began = image, time.monotonic()
        self.story, self.acknowledged, self.hosts, self.witness = [], [], {}, None
        self.directory = image.scratch / 'pair'
        self.directory.mkdir()
        root = self.directory / 'files'
        for name, text in {'/etc/ha.d/authkeys': f'auth 1\n1 sha1 {secrets.token_hex(32)}\n', **files}.items():
            write(root, name, text)
        if witness:
            self.start_witness(call(image.hactl, 'witness', 'add', THIS_MACHINE, '--config-dir', root / 'etc/ha.d',
                                    text=True))
        self.make_disks(pack(root), empty)
        for name in NODES:
            self.mend(name, *CARDS)
        if not image.saved.exists():
            self.save()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.off(*self.hosts)
        if self.witness:
            self.witness.kill()
            self.witness.wait()
        shutil.rmtree(self.directory)

    def kernel_options(self, _name):
        return KERNEL_OPTIONS

    def note(self, who, text):
        self.story.append(f'{time.monotonic() - self.began:6.1f} {who}: {text}')

    def acknowledge(self, name, line):
        # A power failure can cut a line short, and what is left then names an earlier record or none.
        if re.fullmatch(r'ACK \w{8}-\d+', line):
            self.acknowledged.append((name, line[4:], time.monotonic()))
            self.note(name, line)

    def start_witness(self, said):
        """Runs the command that `hactl witness add` has printed, and starts the witness."""
        (self.directory / 'witness').mkdir()
        program = [self.image.witness, '--state-dir', self.directory / 'witness']
        call(*program, *re.search(r'hb-witness (add .*)', said).group(1).split())
        self.witness = subprocess.Popen(program, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        listen(self.witness.stdout, lambda line: self.note('witness', line))

    def make_disks(self, files, empty):
        """Unless they are to be empty, both hosts get the same file system, with room for DRBD behind it."""
        data = self.directory / 'data'
        data.touch()
        if not empty:
            call('mke2fs', '-q', '-t', 'ext4', '-e', 'remount-ro', '-E', 'lazy_itable_init=0', data, '30M')
        os.truncate(data, 32 << 20)
        for name in NODES:
            shutil.copy(data, self.directory / f'{name}.data')
            shutil.copy(data, self.directory / f'{name}.more')
            call('mke2fs', '-q', '-t', 'ext4', self.directory / f'{name}.state', '8M')
            (self.directory / f'{name}.files').write_bytes(files.ljust(1 << 20, b'\0'))

    def save(self):
        host = Host(self, 'node1')
        try:
            part = self.image.saved.with_suffix('.part')
            if host.says('VM: waits'):
                host.monitor.sendall(f'migrate "exec:cat > {part} && mv {part} {self.image.saved}"\n'.encode())
            if not eventually(self.image.saved.exists):
                raise RuntimeError('\n'.join(['the machine was not saved', *self.story]))
        finally:
            host.off()

    def on(self, *names):
        for name in names:
            self.note('test', f'{name} is switched on')
            self.hosts[name] = Host(self, name, '-incoming', f'exec:cat {self.image.saved}')
        hosts = [self.hosts[name] for name in names]
        return all(host.go_on() for host in hosts) and all(host.says('VM: ready') for host in hosts)

    def off(self, *names):
        hosts = [host for name in names if (host := self.hosts.pop(name, None))]
        for host in hosts:
            host.process.kill()
            self.note('test', f'{host.name} loses power')
        for host in hosts:
            host.off()

    def cut(self, name, *cards):
        """The carrier stays, so the host notices only the silence."""
        ip(*(f'link set {name}-{card} nomaster' for card in cards))
        self.note('test', f'{name} loses the cables {cards}')

    def mend(self, name, *cards):
        ip(*(f'link set {name}-{card} master net{card}' for card in cards))
        self.note('test', f'{name} gets the cables {cards}')

    def break_disk(self, name):
        """Every access to the disk of r0 fails until the host is switched on again."""
        self.hosts[name].monitor.sendall(b'drive_del data\n')
        self.note('test', f'the disk of {name} fails')

    def run(self, name, order, quiet=False):
        """Returns the exit code, or None if the host is off or silent, and the output."""
        host = self.hosts.get(name)
        code, text = host.run(order) if host else (None, '')
        if not quiet:
            self.note('test', f'{name}# {order}\n{text}(exit code {code})')
        return code, text

    def does(self, name, order):
        return self.run(name, order)[0] == 0

    def shows(self, name, pattern):
        """Whether DRBD itself has that state now, whatever the suite believes."""
        return bool(re.search(pattern, self.run(name, 'cat /proc/drbd', quiet=True)[1]))

    def reaches(self, name, pattern):
        return eventually(lambda: self.shows(name, pattern), pause=1)

    def make_copies(self):
        """The disks are equal already, so DRBD is told to skip the first resync. It is left up."""
        return (all(self.does(name, 'drbdadm -- --force create-md all && drbdadm up all') for name in NODES)
                and self.does('node1', 'drbdadm wait-connect all && drbdadm -- --clear-bitmap new-current-uuid all')
                and all(self.reaches(name, 'ds:UpToDate/UpToDate') for name in NODES))

    def start_suite(self, *names):
        order = ('/usr/lib/ha-suite/hb-master --config-dir /etc/ha.d --state-dir /var/lib/ha-suite --run-dir '
                 '/run/ha-suite --libexec-dir /usr/lib/ha-suite --log stderr > /run/log 2>&1 &')
        return all(self.does(name, order) for name in names)

    def start_heartbeat(self):
        """It has to be over its first exchange of resources, or it would not take over."""
        def settled(name, resources):
            return self.run(name, 'cl_status rscstatus', quiet=True)[1].strip() in resources
        return (all(self.does(name, 'old-heartbeat start') for name in NODES) and self.writes('node1')
                and eventually(lambda: settled('node1', ('all', 'local')) and settled('node2', ('none', 'local')), 1))

    def status(self, name):
        text = self.run(name, 'hactl status --json 2> /dev/null', quiet=True)[1]
        return json.loads(text) if text.startswith('{') else {}

    def has_two_copies(self, primary):
        """Both nodes have to say so, and a witness has to count, or the next failure needs an admin."""
        for name in NODES:
            status = self.status(name)
            if not status.get('data') or (self.witness and not (status['witness'] or {}).get('counts')):
                return False
            for data in status['data']:
                in_sync = [copy for copy in data['copies'] if copy['in_sync']]
                if len(in_sync) != 2 or data['writes_wait'] or data['primary'] != primary:
                    return False
        return self.shows(primary, 'cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate')

    def gets_two_copies(self, primary):
        return eventually(lambda: self.has_two_copies(primary), pause=1)

    def writers(self, since):
        """The host of each record that was acknowledged after the first `since` ones."""
        return [name for name, _, _ in self.acknowledged[since:]]

    def writes(self, name, count=4):
        since = len(self.acknowledged)
        return eventually(lambda: self.writers(since).count(name) >= count)

    def lacks(self, name, since=0):
        """Returns the acknowledged records that the file of that host does not have."""
        acknowledged = {record for _, record, _ in self.acknowledged[since:]}
        lost = acknowledged - set(self.run(name, 'cat /srv/files/records', quiet=True)[1].split())
        self.note('test', f'{name} lacks {len(lost)} of {len(acknowledged)} records: {" ".join(sorted(lost))}')
        return lost
