"""The recipe for a shared disk with a witness and watchdogs (docs/guide/recipes.md), on two hosts with Debian.

The service appends records to a file on the disk, and acknowledges each after fsync. Who writes to the disk, and
whose watchdog fires, is asked of the emulators and not of the hosts. The times are printed, not judged.
"""
import contextlib
import itertools
import shlex
import threading
import time

import pytest

from hosts.host import run
from hosts.qemu import CARDS, WITNESS, DebianPair, Gone
from hosts.qemu_images import DebianImage
from stories.guide import manual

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
    block = manual('recipes.md', 'A shared disk without a fence device', begins)
    return block.replace('DISK', 'virtio-shared').replace('10.0.0.9', WITNESS)


class SharedDiskPair(DebianPair):
    memory = 512

    def __init__(self, image):
        super().__init__(image, FILES)
        self.disk = self.directory / 'shared'
        self.spans, self.watchers, self.hanging = [], {}, set()
        self.owners, self.resets = [self.node1], dict.fromkeys(self.both, 0)  # as the story expects them
        for node in self.both:
            node.add_disk('shared', '64M', self.disk, 'cache=none,file.locking=off', ',serial=shared')
            node.options += ['-device', 'i6300esb']

    def boot(self, *hosts):
        for host in hosts:
            host.boot()
            self.watchers[host] = threading.Thread(target=self.watch, args=(host,), daemon=True)
            self.watchers[host].start()
        for host in hosts:
            self.wait_booted(host)

    def watch(self, host):
        """Notes each span of time in which a write to the shared disk has ended."""
        count, since = 0, time.monotonic()
        with contextlib.suppress(Gone):
            while True:
                asked, drives = time.monotonic(), host.ask_emulator('query-blockstats')
                writes = next(drive for drive in drives if drive['device'] == 'shared')['stats']['wr_operations']
                if writes != count:
                    self.spans.append((time.monotonic(), since, host.name))
                count, since = writes, asked
                time.sleep(0.1)
        # An emulator that ends lets the writes through that it has held back.
        if host in self.hanging:
            self.hanging.remove(host)
            host.process.wait()
            self.spans.append((time.monotonic(), time.monotonic(), host.name))

    def turns(self):
        """The hosts in the order in which they wrote. A write counts as a new turn only if it was surely later."""
        turns, began = [], 0
        for end, begin, name in sorted(self.spans):
            if not turns or (name != turns[-1] and begin > began):
                turns.append(name)
                began = end
        return turns

    def begin_on_terminal(self, command):
        self.node1.run('set +e; rm -f /run/keys /run/code; mkfifo /run/keys; : > /run/init; '
                       f'(EDITOR=/usr/local/bin/editor script -qec {shlex.quote(command)} /dev/null 0<> /run/keys '
                       '> /run/init 2>&1; echo $? > /run/code) &')

    def finish_on_terminal(self):
        """Agrees to the command's question, if it has one, and waits for its end."""
        self.node1.run('echo yes 1<> /run/keys')
        self.wait(lambda: self.node1.succeeds('[ -s /run/code ]'), 'the command ends')
        self.node1.run('cat /run/init; exit "$(cat /run/code)"')

    def edit(self, command, lines):
        self.node1.write('/run/edit', lines)
        self.begin_on_terminal(command)
        self.finish_on_terminal()


@pytest.fixture(scope='module')
def pair(build, scratch):
    with SharedDiskPair(DebianImage(build, scratch, 'bookworm', modules=['tcp_diag', 'i6300esb'])) as pair:
        yield pair


def test_the_recipe(pair):
    node1, node2 = pair.both
    mkfs, init, add_witness = recipe('mkfs').splitlines()
    pair.boot(node1, node2)
    pair.on_both('ls /dev/watchdog')
    node1.run(mkfs)
    pair.begin_on_terminal(init)
    node2.run(*pair.invitation(node1))
    pair.finish_on_terminal()
    pair.edit('hactl edit ha.cf', TIMERS)
    pair.begin_on_terminal(add_witness)
    pair.start_witness(pair.invitation(node1, 'hb-witness add'))
    pair.finish_on_terminal()
    pair.edit('hactl edit ha.cf', recipe('watchdog'))
    pair.edit('hactl edit', recipe('node1'))
    pair.wait_writes(node1)
    pair.wait_well()


def cut_off_with_hanging_stop(pair, host):
    host.run(': > /run/stop-hangs')
    host.cut(*CARDS)


def hang_path(pair, host):
    pair.hanging.add(host)
    host.limit_disk('shared', 1)


# What happens to the owner, how that is done, and how its host fares.
STAYS, ENDS, IS_RESET = 'stays up', 'goes down without its watchdog', 'is reset by its watchdog'
EVENTS = {
    'gives the group away': (lambda pair, host: host.run(f'hactl move app {pair.other(host).name}'), STAYS),
    'is rebooted': (lambda pair, host: host.run('systemd-run --on-active=1 systemctl reboot'), ENDS),
    'is cut off': (lambda pair, host: host.cut(*CARDS), STAYS),
    'is cut off, and its stop hangs': (cut_off_with_hanging_stop, IS_RESET),
    'has a frozen suite': (lambda pair, host: host.run('systemctl kill --signal=STOP ha-suite'), IS_RESET),
    'has a hanging path to the disk': (hang_path, IS_RESET),
    'loses power': (lambda pair, host: host.power_off(), ENDS),
}


@pytest.mark.parametrize('happen, fate', EVENTS.values(), ids=EVENTS)
def test_the_owner(pair, happen, fate):
    old = pair.owners[-1]
    new = pair.other(old)
    pair.owners.append(new)
    pair.resets[old] += fate == IS_RESET
    happen(pair, old)
    pair.wait_writes(new)
    pauses = [then - at for (one, _, at), (other, _, then) in itertools.pairwise(pair.acknowledged) if one is not other]
    print(f'{new.name} serves after a pause of {pauses[-1]:.0f} s')
    if fate == STAYS:
        assert old.is_on()
    else:
        pair.wait(lambda: not old.is_on(), f'{old.name} {fate}')
        pair.watchers[old].join()
    assert {node: node.resets for node in pair.both} == pair.resets
    assert not pair.records() - set(new.run('cat /srv/app/records').split())

    # A frozen file system is complete on the disk, so it can be checked while it is mounted.
    new.run('fsfreeze --freeze /srv/app')
    run('e2fsck', '-fn', pair.disk)
    new.run('fsfreeze --unfreeze /srv/app')

    old.mend(*CARDS)
    if fate != STAYS:
        pair.boot(old)
    pair.wait_well()
    assert pair.turns() == [host.name for host in pair.owners], 'the hosts have written at the same time'
    assert {node: node.resets for node in pair.both} == pair.resets
