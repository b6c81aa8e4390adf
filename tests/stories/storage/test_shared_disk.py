#!/usr/bin/env python3
"""The recipe for a shared disk with a witness and watchdogs (docs/guide/recipes.md), on two hosts with Debian.

    shared_disk_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

The suite's packages are in BUILD_DIRECTORY/debs. The service appends records to a file on the disk, and
acknowledges each after fsync. Who writes to the disk, and whose watchdog fires, is asked of the emulators and
not of the hosts. The times are printed, not judged. The last line is "N passed, N failed".
"""
import json
import os
import pathlib
import queue
import re
import shlex
import socket
import subprocess
import sys
import tempfile
import threading
import time

import debian_pair
import drbd_pair
from drbd_pair import CARDS, NODES, THIS_MACHINE, Host, call, eventually, listen

MODULES = ['virtio_pci', 'virtio_net', 'virtio_blk', 'crc32c_generic', 'ext4', 'tcp_diag', 'i6300esb']
# An emulated machine on a busy host stands still for longer than the timers of `hactl init` allow.
TIMERS = 'keepalive 1s\nwarntime 5s\ndeadtime 10s\ninitdead 30s\n'
FILES = {
    '/usr/local/bin/app': '''#!/bin/bash
read -r run < /proc/sys/kernel/random/uuid
for ((count = 1; ; count++)); do
    echo "${run%%-*}-$count" >> records && sync records . && echo "ACK ${run%%-*}-$count" > /dev/ttyS2
    sleep 0.3
done
''',
    # The service goes on writing while its stop hangs.
    '/etc/systemd/system/app.service': '''[Service]
WorkingDirectory=/srv/app
ExecStart=/usr/local/bin/app
ExecStop=/bin/sh -c 'while [ -e /run/stop-hangs ]; do sleep 1; done'
TimeoutStopSec=infinity
''',
    # It takes the lines of /run/edit in place of those that begin with the same word.
    '/usr/local/bin/editor': '''#!/bin/sh
while read -r word _; do sed -i "/^$word /d" "$1"; done < /run/edit
cat /run/edit >> "$1"
''',
}


def recipe(begins):
    block = debian_pair.manual('recipes.md', 'A shared disk without a fence device', begins)
    return block.replace('DISK', 'virtio-shared').replace('10.0.0.9', THIS_MACHINE)


def peer_of(name):
    return NODES[1 - NODES.index(name)]


class WatchedHost(Host):
    """It has a watchdog and the shared disk, and its emulator tells what happens to them."""

    def __init__(self, pair, name):
        self.pair, self.path_hangs = pair, False
        self.replies, self.asking = queue.Queue(), threading.Lock()
        path = pair.directory / 'qmp'
        with socket.socket(socket.AF_UNIX) as server:
            server.bind(str(path))
            server.listen()
            server.settimeout(drbd_pair.PATIENCE)
            # The high slot puts the disk behind that of the system.
            super().__init__(pair, name, '-qmp', f'unix:{path}', '-device', 'i6300esb',
                             '-drive', f'id=shared,file={pair.disk},if=none,format=raw,cache=none,file.locking=off',
                             '-device', 'virtio-blk-pci,drive=shared,serial=shared,addr=0x10')
            self.qmp = server.accept()[0]
        path.unlink()
        self.readers += [listen(self.qmp.makefile('rb'), self.hear), threading.Thread(target=self.watch, daemon=True)]
        self.ask('qmp_capabilities')
        self.readers[-1].start()

    def hear(self, line):
        message = json.loads(line) if line.endswith('}') else {}  # a power failure can cut a line short
        if message.get('event') == 'WATCHDOG':
            self.pair.resets.append(self.name)
            self.pair.note('test', f'the watchdog resets {self.name}')
        elif 'return' in message or 'error' in message:
            self.replies.put(message)

    def has_ended(self):
        return self.process.poll() is not None

    def ask(self, command, **arguments):
        """Returns None if the emulator has ended."""
        with self.asking:
            try:
                self.qmp.sendall(json.dumps({'execute': command, 'arguments': arguments}).encode())
            except OSError:
                return None
            eventually(lambda: not self.replies.empty() or self.has_ended(), pause=0.01)
            return None if self.replies.empty() else self.replies.get()['return']

    def watch(self):
        """Notes each span of time in which a write to the shared disk has ended."""
        count, since = 0, time.monotonic()
        while True:
            asked = time.monotonic()
            if (drives := self.ask('query-blockstats')) is None:
                break
            writes = next(drive for drive in drives if drive['device'] == 'shared')['stats']['wr_operations']
            if writes != count:
                self.pair.spans.append((time.monotonic(), since, self.name))
            count, since = writes, asked
            time.sleep(0.1)
        # An emulator that ends lets the writes through that it has held back.
        if self.path_hangs:
            self.process.wait()
            self.pair.spans.append((time.monotonic(), time.monotonic(), self.name))

    def hang_path(self):
        """At one byte a second, a request waits for hours."""
        self.path_hangs = True
        return self.ask('block_set_io_throttle', device='shared', bps=1, bps_rd=0, bps_wr=0, iops=0, iops_rd=0,
                        iops_wr=0) is not None

    def off(self):
        super().off()
        self.qmp.close()


class SharedDiskPair(debian_pair.DebianPair):
    MEMORY = '512'
    DISKS = ('root',)

    def __init__(self, image):
        self.disk = image.scratch / 'shared'
        self.spans, self.resets = [], []
        self.owners = []  # as the story expects them, in order
        super().__init__(image, {})

    def make_disks(self, _files, _empty):
        call('truncate', '--size=64M', self.disk)
        for name in NODES:
            call('cp', '--sparse=always', self.image.scratch / 'disk', self.directory / f'{name}.root')

    def switch_on(self, name):
        return WatchedHost(self, name)

    def types(self, command):
        """Starts a command on a terminal of node1."""
        return self.does('node1', 'rm -f /run/keys /run/code; mkfifo /run/keys; : > /run/screen; '
                         f'(EDITOR=/usr/local/bin/editor script -qec {shlex.quote(command)} /dev/null 0<> /run/keys '
                         '> /run/screen 2>&1; echo $? > /run/code) &')

    def prints(self, words):
        """Returns the line that the command gives for another machine, or the empty text."""
        def line():
            return re.search(rf'(?m)^ +({words} .*)', self.run('node1', 'cat /run/screen', quiet=True)[1])
        return line()[1] if eventually(line, pause=2) else ''

    def succeeds(self):
        """Agrees to the command's question, if it has one, and waits for its end."""
        return (self.does('node1', 'echo yes 1<> /run/keys')
                and eventually(lambda: self.run('node1', '[ -s /run/code ]', quiet=True)[0] == 0, pause=1)
                and self.does('node1', 'cat /run/screen; exit "$(cat /run/code)"'))

    def edits(self, command, lines):
        return (self.pastes('node1', f'printf %s {shlex.quote(lines)} > /run/edit') and self.types(command)
                and self.succeeds())

    def is_well(self):
        return all(self.does(name, f'hactl status --check --wait --timeout {drbd_pair.PATIENCE - 30}')
                   for name in NODES)

    def turns(self):
        """The hosts in the order in which they wrote. A write counts as a new turn only if it was surely later."""
        turns, began = [], 0
        for end, begin, name in sorted(self.spans):
            if not turns or (name != turns[-1] and begin > began):
                turns.append(name)
                began = end
        self.note('test', f'the disk was written by {turns}')
        return turns

    def pause(self):
        """The seconds without an acknowledgement when the service last changed its host."""
        times = zip(self.acknowledged, self.acknowledged[1:])
        return [0, *(round(then - at) for (one, _, at), (other, _, then) in times if one != other)][-1]

    def has_all_records(self, name):
        wanted = {record for _, record, _ in self.acknowledged}
        lost = wanted - set(self.run(name, 'cat /srv/app/records', quiet=True)[1].split())
        self.note('test', f'{name} lacks {len(lost)} of {len(wanted)} records: {sorted(lost)}')
        return not lost

    def is_clean(self, name):
        """A frozen file system is complete on the disk, so it can be checked while it is mounted."""
        if not self.does(name, 'fsfreeze --freeze /srv/app'):
            return False
        check = subprocess.run(['e2fsck', '-fn', self.disk], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                               text=True, check=False)
        self.note('test', check.stdout)
        return self.does(name, 'fsfreeze --unfreeze /srv/app') and check.returncode == 0


def set_up(pair):
    mkfs, init, add_witness = recipe('mkfs').splitlines()
    yield 'both hosts boot with a watchdog', pair.on(*NODES) and all(pair.does(n, 'ls /dev/watchdog') for n in NODES)
    yield mkfs, pair.does('node1', mkfs)
    join = pair.types(init) and pair.prints('hactl join')
    yield f'{init}, and the join', bool(join) and pair.does('node2', join) and pair.succeeds()
    yield 'the timers are made longer', pair.edits('hactl edit ha.cf', TIMERS)
    if entry := pair.types(add_witness) and pair.prints('hb-witness add'):
        pair.start_witness(entry)
    yield add_witness, bool(entry) and pair.succeeds()
    yield 'the watchdogs are added', pair.edits('hactl edit ha.cf', recipe('watchdog'))
    yield 'the disk and the service are added', pair.edits('hactl edit', recipe('node1'))
    pair.owners.append('node1')
    yield 'node1 serves, and all is well', pair.writes('node1') and pair.is_well()


def freeze_suite(pair, name):
    return pair.does(name, 'systemctl kill --signal=STOP ha-suite')


def cut(pair, name):
    pair.cut(name, *CARDS)
    return True


def lose_power(pair, name):
    pair.hosts[name].process.kill()
    return True


# What happens to the owner, how that is done, and how its host fares.
STAYS, ENDS, IS_RESET = 'stays up', 'goes down without its watchdog', 'is reset by its watchdog'
EVENTS = [
    ('gives the group away', lambda pair, name: pair.does(name, f'hactl move app {peer_of(name)}'), STAYS),
    ('is rebooted', lambda pair, name: pair.does(name, 'systemd-run --on-active=1 systemctl reboot'), ENDS),
    ('is cut off', cut, STAYS),
    ('is cut off, and its stop hangs', lambda pair, name: pair.does(name, ': > /run/stop-hangs') and cut(pair, name),
     IS_RESET),
    ('has a frozen suite', freeze_suite, IS_RESET),
    ('has a hanging path to the disk', lambda pair, name: pair.hosts[name].hang_path(), IS_RESET),
    ('loses power', lose_power, ENDS),
]


def change_owner(pair, what, happen, fate):
    old = pair.owners[-1]
    new, host = peer_of(old), pair.hosts[old]
    pair.owners.append(new)
    pair.note('test', f'{old} {what}')
    resets = pair.resets + [old] * (fate == IS_RESET)
    yield f'{old} {what}', happen(pair, old)
    serves = pair.writes(new)
    yield f'  {new} serves after a pause of {pair.pause() if serves else "?"} s', serves
    has_ended = host.has_ended() if fate == STAYS else eventually(host.has_ended)
    yield f'  {old} {fate}', has_ended == (fate != STAYS) and pair.resets == resets
    yield f'  {new} has all {len(pair.acknowledged)} acknowledged records', pair.has_all_records(new)
    yield '  fsck finds nothing', pair.is_clean(new)
    pair.mend(old, *CARDS)
    if has_ended:
        pair.off(old)
    yield f'  {old} is the standby, and all is well', (not has_ended or pair.on(old)) and pair.is_well()
    yield '  the hosts have never written at the same time', pair.turns() == pair.owners and pair.resets == resets


def story(pair):
    yield from set_up(pair)
    for event in EVENTS:
        yield from change_owner(pair, *event)


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    os.umask(0o022)
    with tempfile.TemporaryDirectory() as directory:
        image = debian_pair.Image(build / 'debs', kernel, 'bookworm', pathlib.Path(directory), [], MODULES,
                                  FILES.items())
        drbd_pair.make_network()
        with SharedDiskPair(image) as pair:
            return debian_pair.play(pair, story(pair), 'cat /run/screen; timeout 60 hactl status')


if __name__ == '__main__':
    sys.exit(main())
