#!/usr/bin/env python3
"""DRBD pairs on two virtual machines: no acknowledged record is lost, and no stale copy is promoted.

    drbd_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY [STORY]...

A story is named PAIR or PAIR:FAULT, for example `witness` or `plain:cut`; a wrong name lists them all.
The unpacked packages drbd-utils and heartbeat lie beside KERNEL_DIRECTORY. The faults of a pair follow each
other in the same machines: each begins and ends with node1 as the primary of two copies. After a failure
the next one gets new machines. The last line is "N passed, N failed".
"""
import contextlib
import os
import pathlib
import socketserver
import sys
import tempfile
import threading
import time

import drbd_pair
from drbd_pair import CARDS, DEADTIME, DOPD, NODES, REPLICATION, SERVICE, Pair, configuration, eventually

FAILBACK = 'auto_failback on\n'
# Without a witness or fencing, a standby takes over only under this line.
RISK = 'accept_disk_risk on\n'
FENCE = 'stonith_host * /etc/ha.d/fence nodes=node1:node1,node2:node2\n'
GIVE_UP_NODE1 = 'hactl lost node1 --yes --accept-data-loss'
RESYNC_RATE = 'drbdsetup disk-options 0 --resync-rate='
# A node that should wait is watched for longer than it would need to take over, or to start alone.
TAKEOVER = 2 * DEADTIME
START_ALONE = 3 * DEADTIME


class PowerSwitch(socketserver.StreamRequestHandler):
    """The other end of drbd_fence.sh."""

    def handle(self):
        pair = self.server.pair
        action, name = self.rfile.readline().decode().split()
        pair.note('switch', f'{action} {name}')
        if action == 'off':
            pair.off(name)
        self.wfile.write(b'ON\n' if name in pair.hosts else b'OFF\n')


def boots(pair, *names):
    return pair.on(*names) and pair.start_suite(*names)


def reports(pair, name, *problems):
    """One of these problems comes to be in the status of that node."""
    return eventually(lambda: any(each['id'] in problems for each in pair.status(name).get('problems', ())), pause=1)


def serves(pair, name):
    return pair.writes(name) and not pair.lacks(name)


def stays_secondary(pair, name, seconds):
    """The suite has to answer at the end, because one that has died promotes nothing either."""
    since = len(pair.acknowledged)
    promoted = eventually(lambda: pair.shows(name, 'ro:Primary/'), pause=1, patience=seconds)
    return (not promoted and name not in pair.writers(since) and pair.shows(name, 'ro:Secondary/')
            and bool(pair.status(name)))


def is_whole(pair):
    yield 'node1 is the primary of two copies', pair.gets_two_copies('node1')
    yield 'it writes, and has every record', serves(pair, 'node1')


def start(pair):
    yield 'both hosts boot with equal copies', pair.on(*NODES) and pair.make_copies()
    yield 'DRBD is taken down', all(pair.does(name, 'drbdadm down all') for name in NODES)
    yield 'the suite starts', pair.start_suite(*NODES)
    yield from is_whole(pair)


def power(pair):
    """The primary loses power. It returns without its link, and then with a slow resync."""
    pair.off('node1')
    yield 'node1 loses power, and node2 takes over with every record', serves(pair, 'node2')
    yield 'node2 writes much', pair.does('node2', 'dd if=/dev/urandom of=/srv/files/much bs=1M count=12 conv=fsync')
    pair.cut('node1', REPLICATION)
    yield 'node1 returns without its link', boots(pair, 'node1') and pair.reaches('node1', 'ro:Secondary/')
    yield 'it does not get the group back', stays_secondary(pair, 'node1', TAKEOVER) and pair.writes('node2')
    slow, quick = RESYNC_RATE + '100k', RESYNC_RATE + '20M'
    yield 'the resync is slowed down', all(pair.does(name, slow) for name in NODES)
    pair.mend('node1', REPLICATION)
    yield 'the link returns, and the resync begins', pair.reaches('node1', 'cs:SyncTarget')
    yield 'the failback waits', stays_secondary(pair, 'node1', DEADTIME) and pair.writes('node2')
    yield 'the resync still runs, and is let go', pair.shows('node1', 'cs:SyncTarget') and pair.does('node1', quick)
    yield from is_whole(pair)


def outdate_standby(pair, *cards):
    since = len(pair.acknowledged)
    pair.cut('node2', *cards)
    yield 'the link is cut, and node1 notices', pair.reaches('node1', 'ro:Primary/Unknown')
    yield 'node1 goes on writing', pair.writes('node1') and 'node2' not in pair.writers(since)
    yield 'its status says that there is one copy', reports(pair, 'node1', 'data-one-copy')


def cut(pair):
    """The replication is cut, and then the primary dies."""
    yield from outdate_standby(pair, REPLICATION)
    yield 'the copy of node2 is outdated', pair.reaches('node2', 'ds:Outdated/')
    pair.off('node1')
    yield 'node1 loses power, and node2 waits', stays_secondary(pair, 'node2', TAKEOVER)
    yield 'it has not taken the vote', not (pair.status('node2')['witness'] or {}).get('vote')
    yield 'its status says so', reports(pair, 'node2', 'group-down')
    pair.mend('node2', REPLICATION)
    yield 'node1 returns', boots(pair, 'node1')
    yield from is_whole(pair)


def stale_boot(pair):
    """The standby dies, the primary writes on and dies, and the standby boots alone."""
    pair.off('node2')
    yield 'node2 loses power, and node1 writes on', pair.reaches('node1', 'ro:Primary/Unknown') and pair.writes('node1')
    pair.off('node1')
    yield 'node1 loses power, and node2 boots alone', boots(pair, 'node2')
    yield 'node2 waits', stays_secondary(pair, 'node2', START_ALONE)
    yield 'its status says so', reports(pair, 'node2', 'group-down')
    yield 'node1 returns', boots(pair, 'node1')
    yield from is_whole(pair)


def blackout(pair):
    """Both lose power, and one returns. Only a witness knows that its copy is the newest."""
    pair.off(*NODES)
    yield 'both lose power, and node2 boots alone', boots(pair, 'node2')
    if not pair.witness:
        yield 'node2 waits', stays_secondary(pair, 'node2', START_ALONE)
        yield 'the admin forces it', pair.does('node2', 'hactl data force files --yes')
    yield 'node2 starts with every record', serves(pair, 'node2')
    yield 'node1 returns', boots(pair, 'node1')
    yield from is_whole(pair)


def lost(pair):
    """The primary writes alone and dies. The admin gives it up, and it returns with its newer data."""
    since = len(pair.acknowledged)
    pair.off('node2')
    yield 'node2 loses power, and node1 writes on', pair.reaches('node1', 'ro:Primary/Unknown') and pair.writes('node1')
    pair.off('node1')
    del pair.acknowledged[since:]
    yield 'node1 loses power, and node2 boots alone', boots(pair, 'node2') and reports(pair, 'node2', 'group-down')
    yield 'node2 waits', stays_secondary(pair, 'node2', START_ALONE)
    yield 'the loss needs consent', pair.run('node2', 'hactl lost node1 --yes')[0] == 3
    yield 'the admin goes on without node1', pair.does('node2', GIVE_UP_NODE1)
    yield 'node2 starts with the earlier records', serves(pair, 'node2')
    yield 'node1 returns', boots(pair, 'node1') and reports(pair, 'node1', 'data-split-brain')
    yield 'it does not get the group back', stays_secondary(pair, 'node1', TAKEOVER) and serves(pair, 'node2')
    yield 'the admin discards its copy', pair.does('node1', 'hactl data rebuild files --yes')
    yield from is_whole(pair)


def disk(pair):
    """The disk of the primary fails, and then the host with the only good copy."""
    pair.break_disk('node1')
    yield 'the disk of node1 fails', pair.reaches('node1', 'ds:Diskless/')
    yield 'the group moves to node2 with every record', serves(pair, 'node2')
    yield 'the status names the trouble', reports(pair, 'node2', 'data-trouble', 'data-one-copy', 'data-needs-admin')
    pair.off('node2')
    yield 'node2 loses power, and node1 waits', stays_secondary(pair, 'node1', TAKEOVER)
    yield 'its status says so', reports(pair, 'node1', 'group-down')
    pair.off('node1')
    yield 'both return, and the disk works again', boots(pair, *NODES)
    yield from is_whole(pair)


def crossover(pair):
    """The heartbeats and the replication are cut, and clients still reach both hosts."""
    yield from outdate_standby(pair, REPLICATION)
    yield 'node2 does not take over', stays_secondary(pair, 'node2', TAKEOVER) and pair.writes('node1')
    pair.off('node1')
    yield 'nor does it when node1 loses power', stays_secondary(pair, 'node2', TAKEOVER)
    pair.mend('node2', REPLICATION)
    yield 'node1 returns', boots(pair, 'node1')
    yield from is_whole(pair)


def isolation(pair):
    """The primary loses all cables, and a witness keeps it from writing alone."""
    pair.cut('node1', *CARDS)
    yield 'node1 loses all cables, and node2 takes over with every record', serves(pair, 'node2')
    yield 'node1 lets go', pair.reaches('node1', 'ro:Secondary/')
    pair.mend('node1', *CARDS)
    yield from is_whole(pair)


def split_brain(pair):
    """The primary loses all cables, and nothing keeps it from writing alone."""
    pair.cut('node1', *CARDS)
    yield 'node1 loses all cables, and both write', pair.writes('node2') and pair.writes('node1')
    pair.mend('node1', *CARDS)
    yield 'the cables return, and both show the split brain', all(reports(pair, n, 'data-split-brain') for n in NODES)
    yield 'one node gives way', eventually(lambda: sum(pair.shows(n, 'ro:Primary/') for n in NODES) == 1, pause=1)
    survivor, loser = NODES if pair.shows('node1', 'ro:Primary/') else reversed(NODES)
    yield f'{survivor} goes on', pair.writes(survivor)
    lost = pair.lacks(survivor)
    yield 'it has its own records', not any(n == survivor and record in lost for n, record, _ in pair.acknowledged)
    pair.acknowledged[:] = [each for each in pair.acknowledged if each[1] not in lost]
    yield f'the admin discards the copy of {loser}', pair.does(loser, 'hactl data rebuild files --yes')
    yield from is_whole(pair)


def fenced(pair):
    """The primary keeps only its way to the fence device."""
    pair.cut('node1', SERVICE, REPLICATION)
    yield 'the hosts lose each other, and one is switched off', eventually(lambda: len(pair.hosts) == 1)
    survivor, loser = NODES if 'node1' in pair.hosts else reversed(NODES)
    yield f'{survivor} writes, and has every record', serves(pair, survivor)
    pair.mend('node1', SERVICE, REPLICATION)
    yield f'{loser} returns', boots(pair, loser)
    yield from is_whole(pair)


def move(pair):
    """A planned move works, but not to a stale copy."""
    yield 'the group is moved to node2', pair.does('node1', 'hactl move files node2') and serves(pair, 'node2')
    yield 'there are two copies', pair.gets_two_copies('node2')
    yield 'it is moved back', pair.does('node2', 'hactl move files node1')
    yield from is_whole(pair)
    yield from outdate_standby(pair, REPLICATION)
    writer = pair.run('node1', 'cat /run/writer')
    yield 'a move is refused', pair.run('node1', 'hactl move files node2')[0] not in (0, None)
    yield 'the service was not even stopped', pair.writes('node1') and pair.run('node1', 'cat /run/writer') == writer
    pair.mend('node2', REPLICATION)
    yield from is_whole(pair)


def broken_file(pair):
    """An error in drbd.conf is shown, and stops neither a move nor the writes after a cut."""
    yield 'drbd.conf is broken on both', all(pair.does(n, 'echo "x {" >> /etc/drbd.conf') for n in NODES)
    yield 'the status says so', reports(pair, 'node1', 'data-trouble')
    yield 'the group is moved to node2', pair.does('node1', 'hactl move files node2') and serves(pair, 'node2')
    yield 'drbd.conf is repaired on node1', pair.does('node1', "sed -i '$d' /etc/drbd.conf")
    pair.cut('node1', REPLICATION)
    yield 'the link is cut, and node2 writes on', pair.reaches('node2', 'ro:Primary/Unknown') and pair.writes('node2')
    yield 'drbd.conf is repaired on node2', pair.does('node2', "sed -i '$d' /etc/drbd.conf")
    pair.mend('node1', REPLICATION)
    yield 'the group goes home', pair.gets_two_copies('node2') and pair.does('node1', 'hactl failback')
    yield from is_whole(pair)


def takeover(pair):
    """Every resource of drbd.conf follows the group."""
    yield 'all resources are primary on node1', not pair.shows('node1', 'ro:Secondary/')
    pair.off('node1')
    yield 'node1 loses power, and node2 takes over with every record', serves(pair, 'node2')
    yield 'all resources are primary on node2', not pair.shows('node2', 'ro:Secondary/')


def start_from_heartbeat(pair):
    yield 'both hosts boot with equal copies', pair.on(*NODES) and pair.make_copies()
    yield 'Heartbeat runs the service on node1', pair.start_heartbeat()
    for name, writer in (('node2', 'node1'), ('node1', 'node2')):
        yield f'Heartbeat is removed from {name}', pair.does(name, 'old-heartbeat remove')
        yield f'{writer} writes, and has every record', serves(pair, writer)
        yield f'{name} accepts the risk', pair.does(name, f'echo {RISK.strip()} >>/etc/ha.d/ha.cf')
        yield f'the suite starts on {name}', pair.start_suite(name)
        yield f'{name} stays the standby', stays_secondary(pair, name, START_ALONE)
    yield 'node2 is the primary of two copies', pair.gets_two_copies('node2')
    yield 'node2 gives the group away', pair.does('node2', 'hactl standby')
    yield from is_whole(pair)


def start_from_recipe(pair):
    """These are the commands of docs/guide/drbd.md. The first resync is slow, so that the suite starts during it."""
    yield 'both hosts boot with empty disks', pair.on(*NODES)
    for name in NODES:
        yield f'{name} brings r0 up', pair.does(name, 'drbdadm create-md r0 && drbdadm up r0')
    yield 'the resync is slowed down', all(pair.does(name, RESYNC_RATE + '100k') for name in NODES)
    for order in ('drbdadm primary --force r0', 'mkfs.ext4 /dev/drbd0', 'drbdadm secondary r0'):
        yield f'node1 runs {order}', pair.does('node1', order)
    yield 'the suite starts, and node1 writes', pair.start_suite(*NODES) and pair.writes('node1')
    yield 'the resync is let go', pair.does('node2', RESYNC_RATE + '20M')
    yield from is_whole(pair)


def spelled(word, resources=1):
    """The files of an old pair that has another word for its DRBD resource."""
    return configuration(RISK + DOPD, drbd_pair.OLD_HARESOURCES.replace('drbddisk::r0', word), resources=resources)


def with_heartbeats_beside_replication(files):
    return {**files, '/etc/ha.d/ha.cf': files['/etc/ha.d/ha.cf'].replace('bcast eth0', 'bcast eth1')}


ROWS = [power, cut, stale_boot, blackout, lost, disk]
# Each pair has the arguments of Pair, the way in which it starts, and its faults.
PAIRS = {
    'witness': ({'files': configuration(FAILBACK), 'witness': True}, start, [*ROWS, isolation, move, broken_file]),
    'plain': ({'files': configuration(FAILBACK + RISK + DOPD)}, start, [*ROWS, split_brain]),
    'witness-one-cable': ({'files': with_heartbeats_beside_replication(configuration(FAILBACK)), 'witness': True},
                          start, [crossover]),
    'plain-one-cable': ({'files': with_heartbeats_beside_replication(configuration(FAILBACK + RISK + DOPD))},
                        start, [crossover]),
    'device': ({'files': {**configuration(FAILBACK + FENCE),
                          '/etc/ha.d/fence': (drbd_pair.HERE / 'drbd_fence.sh').read_text(encoding='utf-8')}},
               start, [fenced]),
    'no-policy': ({'files': configuration(FAILBACK + RISK, policy=None)}, start, [cut]),
    'drbddisk': ({'files': spelled('drbddisk', resources=2)}, start, [takeover]),
    'datadisk': ({'files': spelled('datadisk::drbd0')}, start, [takeover]),
    'heartbeat': ({'files': configuration('auto_failback off\n' + DOPD, drbd_pair.OLD_HARESOURCES, 'resource-only')},
                  start_from_heartbeat, [takeover]),
    'recipe': ({'files': configuration(FAILBACK + RISK), 'empty': True}, start_from_recipe, [takeover]),
}


def play(title, steps, pair, results):
    """No step follows one that failed. Returns whether all held."""
    began = time.monotonic()
    pair.note('test', f'the story {title} begins')
    for what, good in steps:
        print(f'{"ok    " if good else "FAILED"} {title}: {what}', flush=True)
        pair.note('test', f'{"ok" if good else "FAILED"}: {what}')
        results.append(good)
        if not good:
            for name in list(pair.hosts):
                pair.run(name, 'cat /proc/drbd; timeout 10 hactl status; timeout 10 hactl data')
            print(f'--- consoles of {title}', *pair.story, '--- end of the consoles', sep='\n', flush=True)
            return False
    print(f'       {title} took {time.monotonic() - began:.0f} s', flush=True)
    return True


def play_pair(image, switch, name, faults, results):
    arguments, begin, _ = PAIRS[name]
    while faults:
        with Pair(image, **arguments) as switch.pair:
            pair = switch.pair
            if not play(name, begin(pair), pair, results):
                return
            while faults:
                fault = faults.pop(0)
                if not play(f'{name}:{fault.__name__}', fault(pair), pair, results):
                    break


@contextlib.contextmanager
def power_switch():
    with socketserver.TCPServer((drbd_pair.THIS_MACHINE, 7790), PowerSwitch) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


def main():
    stories = [f'{name}:{fault.__name__}' for name, (_, _, faults) in PAIRS.items() for fault in faults]
    wanted = set(sys.argv[3:] or PAIRS)
    if len(sys.argv) < 3 or wanted - {*PAIRS, *stories}:
        sys.exit('\n'.join([__doc__, *stories]))
    build, kernel = (pathlib.Path(a).absolute() for a in sys.argv[1:3])
    results = []
    os.umask(0o022)
    drbd_pair.make_network()
    with tempfile.TemporaryDirectory() as directory, power_switch() as switch:
        image = drbd_pair.Image(build, kernel, pathlib.Path(directory))
        for name, (_, _, faults) in PAIRS.items():
            chosen = [fault for fault in faults if wanted & {name, f'{name}:{fault.__name__}'}]
            play_pair(image, switch, name, chosen, results)
    print(f'{results.count(True)} passed, {results.count(False)} failed')
    return 0 if all(results) else 1


if __name__ == '__main__':
    sys.exit(main())
