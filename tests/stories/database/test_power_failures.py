#!/usr/bin/env python3
"""Replicated PostgreSQL on two virtual machines that lose power, and with it their page cache.

    postgresql_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

The witness and the clients run on this machine, in a network namespace of the test. First the primary
loses power, then both hosts. The last line is "N passed, N failed".
"""
import ctypes
import json
import os
import pathlib
import queue
import re
import secrets
import shutil
import subprocess
import sys
import tempfile
import time

import machine
import postgresql_clients
from machine import Machine, wait_for

MODULES = ['virtio_pci', 'virtio_net', 'virtio_blk', 'crc32c_generic', 'ext4']
NODES = {'node1': '10.0.0.1', 'node2': '10.0.0.2'}
ADDRESS = '10.0.0.5'
WITNESS = '10.0.0.9'
DATA = '/var/lib/postgresql/data'
CLONE_NEWNET = 0x40000000
PATIENCE = 600  # seconds; a copy of the database takes minutes on a busy host
# With random addresses qemu would translate the driver and its libraries again for each call.
KERNEL_OPTIONS = 'quiet cryptomgr.notests mitigations=off norandmaps'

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
HARESOURCES = f'node1 db = Replicated::postgresql::{DATA}::patience=60s {ADDRESS}/24/eth0\n'
SETTINGS = '''shared_buffers = 16MB
listen_addresses = '*'
timezone = GMT
log_timezone = GMT
jit = off
autovacuum = off
wal_sender_timeout = 60s
wal_receiver_timeout = 60s
'''


def newest_postgresql():
    """Returns the directory of its programs."""
    return max(pathlib.Path('/usr/lib/postgresql').glob('*/bin/postgres'), key=lambda p: int(p.parts[-3])).parent


def make_network():
    """The namespace goes when the test ends, and nothing in it can reach another host."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), 'a network namespace cannot be made')
    orders = ['link set lo up', 'link add switch address 52:54:00:00:09:00 type bridge',
              f'address add {WITNESS}/24 dev switch', 'link set switch up']
    for name in NODES:
        orders += [f'tuntap add {name} mode tap', f'link set {name} master switch up']
    subprocess.run(['ip', '-batch', '-'], input='\n'.join(orders), text=True, check=True)


def configure(build, directory, witness):
    """Writes the files of both nodes, and tells the witness about them."""
    directory.mkdir(parents=True)
    files = {'ha.cf': HA_CF, 'haresources': HARESOURCES, 'authkeys': f'auth 1\n1 hmac-sha256 {secrets.token_hex(32)}\n'}
    for name, text in files.items():
        (directory / name).write_text(text, encoding='utf-8')
    (directory / 'authkeys').chmod(0o600)
    said = subprocess.run([build / 'tools/hactl/hactl', 'witness', 'add', WITNESS, '--config-dir', directory],
                          stdout=subprocess.PIPE, text=True, check=True).stdout
    subprocess.run([*witness, *re.search(r'hb-witness (add .*)', said).group(1).split()],
                   stdout=subprocess.DEVNULL, check=True)


def put_programs(build, programs, root):
    """Adds the programs that the other stories do not need."""
    ours = [build / 'daemons/agents/hb-postgresql/hb-postgresql', build / 'tools/hactl/hactl']
    for program in ours:
        subprocess.run(['strip', machine.put(root, program, f'/suite/{program.name}')], check=True)
    theirs = [*(programs / name for name in ('postgres', 'pg_basebackup', 'pg_rewind')),
              programs.parent / 'lib/libpqwalreceiver.so']
    zones = pathlib.Path('/usr/share/postgresql', programs.parent.name, 'timezonesets/Default')
    for file in {*theirs, zones}.union(*map(machine.libraries, ours + theirs)):
        machine.put(root, file, str(file))


def make_database(programs, data):
    """In an emulated machine initdb would take minutes."""
    as_postgres = {'user': 'postgres', 'group': 'postgres', 'cwd': '/', 'stdout': subprocess.DEVNULL, 'check': True}
    subprocess.run([programs / 'initdb', '--no-sync', '--no-locale', '--auth=trust', '--wal-segsize=1', data],
                   **as_postgres)
    with open(data / 'postgresql.conf', 'a', encoding='utf-8') as file:
        file.write(SETTINGS)
    with open(data / 'pg_hba.conf', 'a', encoding='utf-8') as file:
        file.write(f'host postgres postgres {WITNESS}/32 trust\n')
    subprocess.run([programs / 'postgres', '--single', '-F', '-D', data, '-c', 'log_checkpoints=off', 'postgres'],
                   input=postgresql_clients.TABLE, text=True, **as_postgres)


def make_disk(programs, scratch, name):
    """Only node1 has a database."""
    files = scratch / name
    data = files / pathlib.Path(DATA).relative_to('/var')
    data.parent.mkdir(parents=True)
    shutil.chown(data.parent, 'postgres', 'postgres')
    if name == 'node1':
        make_database(programs, data)
    subprocess.run(['mke2fs', '-q', '-t', 'ext4', '-E', 'lazy_itable_init=0', '-d', files, scratch / f'{name}.img',
                    '1G'], stdout=subprocess.DEVNULL, check=True)


def eventually(holds):
    deadline = time.monotonic() + PATIENCE
    while not holds():
        if time.monotonic() > deadline:
            return False
        time.sleep(5)
    return True


class Hosts:
    """The two machines. `machines` has one entry for each boot, so that a failure shows all consoles."""

    def __init__(self, kernel, scratch):
        self.kernel, self.scratch = kernel, scratch
        self.machines, self.running, self.lines = {}, {}, {}

    def boot(self, *names):
        for name in names:
            self.lines[name] = queue.Queue()
            command = machine.command(self.kernel, self.scratch / 'initramfs', f'node={name} {KERNEL_OPTIONS}', [
                # Only the guest loses power, so this machine need not flush its own cache.
                '-drive', f'file={self.scratch}/{name}.img,if=virtio,format=raw,cache=unsafe',
                '-monitor', f'unix:{self.scratch}/{name}.monitor,server,nowait',
                '-netdev', f'tap,id=cable,ifname={name},script=no,downscript=no',
                '-device', f'virtio-net-pci,netdev=cable,mac=52:54:00:00:0{name[-1]}:00,romfile='])
            self.running[name] = self.machines[len(self.machines)] = Machine(name, command, self.lines[name])
        return all(wait_for(self.lines[name], {(name, 'VM: ready')}) for name in names)

    def cut_power(self, *names):
        """Each host first writes a file without fsync, to show afterwards that its page cache was lost."""
        for name in names:
            self.ask(name, 'echo cached > /var/unsynced')
        for name in names:
            self.running[name].process.kill()
        for name in names:
            self.running[name].off()

    def lost_cache(self, *names):
        return all(self.ask(name, 'grep -q cached /var/unsynced || echo lost') == 'lost' for name in names)

    def ask(self, name, order):
        """Returns the output of a shell command without its white space, or None if the host is silent."""
        node = self.running[name]
        begin = len(node.story)
        node.type(order)
        if not wait_for(self.lines[name], {(name, 'VM: answer')}):
            return None
        return next(line for line in node.story[begin:] if 'VM: answer' in line).split('VM: answer')[1].strip()

    def have_two_copies(self, primary=None):
        """Both nodes have to say so, and the witness has to count, or the next failure needs an admin."""
        for name in NODES:
            status = json.loads(self.ask(name, 'hactl status --json') or '{}')
            if not status.get('data') or not (status['witness'] or {}).get('counts'):
                return False
            data = status['data'][0]
            roles = sorted(copy['role'] for copy in data['copies'] if copy['in_sync'])
            if roles != ['primary', 'replica'] or data['writes_wait'] or primary not in (None, data['primary']):
                return False
        return True


def story(hosts, clients, programs):
    """Yields each expectation and whether it holds; each step needs those before it."""
    def clients_write():
        mark = clients.mark()
        clients.go.set()
        return eventually(lambda: clients.acknowledged_after(mark) >= 50)

    def has_all_commits(name):
        """A replica shows a row only when it has replayed it."""
        acknowledged = set(clients.acknowledged)
        return eventually(lambda: acknowledged <= (postgresql_clients.read_rows(programs, NODES[name]) or set()))

    yield 'both hosts boot', hosts.boot(*NODES)
    yield 'node1 is primary, and node2 gets a copy', eventually(lambda: hosts.have_two_copies('node1'))
    yield 'the clients write', clients_write()
    hosts.cut_power('node1')
    yield 'node1 loses power, and the clients write on node2', clients_write()
    yield 'node2 has every acknowledged commit', has_all_commits('node2')
    clients.go.clear()  # an emulated primary is too slow to serve the clients and a rejoin at once
    yield 'node1 comes back without its page cache', hosts.boot('node1') and hosts.lost_cache('node1')
    yield 'node1 rejoins as the replica', eventually(lambda: hosts.have_two_copies('node2'))
    yield 'the clients write to both copies', clients_write()
    hosts.cut_power(*NODES)
    yield 'both lose power, and come back without their page cache', hosts.boot(*NODES) and hosts.lost_cache(*NODES)
    yield 'the clients write again', clients_write()
    clients.go.clear()
    yield 'there are two copies again', eventually(hosts.have_two_copies)
    for name in NODES:
        yield f'{name} has all {len(clients.acknowledged)} acknowledged commits', has_all_commits(name)


def main(steps=story, add_files=lambda root: None):
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    programs = newest_postgresql()
    os.umask(0o022)
    make_network()
    with tempfile.TemporaryDirectory() as directory:
        scratch = pathlib.Path(directory)
        scratch.chmod(0o755)  # initdb runs as postgres
        root = scratch / 'root'
        (scratch / 'witness').mkdir()
        witness = [build / 'daemons/guards/hb-witness/hb-witness', '--state-dir', scratch / 'witness']
        configure(build, root / 'etc/ha.d', witness)
        put_programs(build, programs, root)
        add_files(root)
        machine.make_initramfs(build, kernel, root, scratch / 'initramfs',
                               pathlib.Path(__file__).with_name('postgresql_init.sh'), MODULES)
        for name in NODES:
            make_disk(programs, scratch, name)
        hosts = Hosts(kernel, scratch)
        hosts.machines['witness'] = Machine('witness', witness, queue.Queue())
        clients = postgresql_clients.Clients(programs, ADDRESS, 3)
        try:
            return machine.play(steps(hosts, clients, programs), hosts.machines)
        finally:
            clients.stop()


if __name__ == '__main__':
    sys.exit(main())
