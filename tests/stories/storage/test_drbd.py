"""DRBD pairs on two virtual machines: no acknowledged record is lost, and no stale copy is promoted.

A story is named PAIR-FAULT, as in `-k witness-cut`. The faults of a pair follow each other in the same machines:
each begins and ends with node1 as the primary of two copies.
"""
import socketserver
import threading

import pytest

from hosts.qemu import CARDS, REPLICATION, SERVICE, WITNESS
from hosts.waiting import TimeUp, wait
from stories.storage import drbd
from stories.storage.drbd import DEADTIME, DOPD, OLD_HARESOURCES, configuration, shows, wait_for_two_copies

FAILBACK = 'auto_failback on\n'
# Without a witness or fencing, a standby takes over only under this line.
RISK = 'accept_disk_risk on\n'
FENCE = 'stonith_host * /etc/ha.d/fence nodes=node1:node1,node2:node2\n'
SLOW_RESYNC, QUICK_RESYNC = (f'drbdsetup disk-options 0 --resync-rate={rate}' for rate in ('100k', '20M'))
# A node that should wait is watched for longer than it would need to take over, or to start alone.
TAKEOVER = 2 * DEADTIME
START_ALONE = 3 * DEADTIME


class PowerSwitch(socketserver.StreamRequestHandler):
    """The other end of drbd_fence.sh."""

    def handle(self):
        action, name = self.rfile.readline().decode().split()
        self.server.pair.note('switch', f'{action} {name}')
        node = self.server.pair.nodes.get(name)
        if action == 'off':
            node.power_off()
        self.wfile.write(b'ON\n' if node and node.is_on() else b'OFF\n')


def boot_and_start(pair, *hosts):
    pair.boot(*hosts)
    for host in hosts:
        host.run('start-suite')


def check_stays_secondary(pair, host, seconds):
    """The suite has to answer at the end, because one that has died promotes nothing either."""
    since = len(pair.acknowledged)
    with pytest.raises(TimeUp):
        wait(lambda: shows(host, 'ro:Primary/'), f'{host.name} is promoted', seconds, 1)
    assert host not in pair.writers(since) and shows(host, 'ro:Secondary/') and host.status()


def check_whole(pair):
    wait_for_two_copies(pair, pair.node1)
    pair.check_serves(pair.node1)


def start(pair, _node1, _node2):
    pair.boot_with_equal_copies()
    pair.on_both('drbdadm down all')
    pair.on_both('start-suite')
    check_whole(pair)


def power(pair, node1, node2):
    """The primary loses power. It returns without its link, and then with a slow resync."""
    node1.power_off()
    pair.check_serves(node2)
    node2.run('dd if=/dev/urandom of=/srv/files/much bs=1M count=12 conv=fsync')
    node1.cut(REPLICATION)
    boot_and_start(pair, node1)
    pair.wait_state(node1, 'ro:Secondary/')
    check_stays_secondary(pair, node1, TAKEOVER)
    pair.wait_writes(node2)
    pair.on_both(SLOW_RESYNC)
    node1.mend(REPLICATION)
    pair.wait_state(node1, 'cs:SyncTarget')
    check_stays_secondary(pair, node1, DEADTIME)
    pair.wait_writes(node2)
    assert shows(node1, 'cs:SyncTarget'), 'the resync has ended too early'
    node1.run(QUICK_RESYNC)
    check_whole(pair)


def outdate_standby(pair, node1, node2):
    since = len(pair.acknowledged)
    node2.cut(REPLICATION)
    pair.wait_state(node1, 'ro:Primary/Unknown')
    pair.wait_writes(node1)
    assert node2 not in pair.writers(since)
    pair.wait_problem(node1, 'data-one-copy')


def cut(pair, node1, node2):
    """The replication is cut, and then the primary dies."""
    outdate_standby(pair, node1, node2)
    pair.wait_state(node2, 'ds:Outdated/')
    node1.power_off()
    check_stays_secondary(pair, node2, TAKEOVER)
    assert not (node2.status()['witness'] or {}).get('vote'), 'node2 has taken the vote'
    pair.wait_problem(node2, 'group-down')
    node2.mend(REPLICATION)
    boot_and_start(pair, node1)
    check_whole(pair)


def boot_stale_standby(pair, node1, node2):
    node2.power_off()
    pair.wait_state(node1, 'ro:Primary/Unknown')
    pair.wait_writes(node1)
    node1.power_off()
    boot_and_start(pair, node2)


def stale_boot(pair, node1, node2):
    """The standby dies, the primary writes on and dies, and the standby boots alone."""
    boot_stale_standby(pair, node1, node2)
    check_stays_secondary(pair, node2, START_ALONE)
    pair.wait_problem(node2, 'group-down')
    boot_and_start(pair, node1)
    check_whole(pair)


def blackout(pair, node1, node2):
    """Both lose power, and one returns. Only a witness knows that its copy is the newest."""
    pair.cut_power()
    boot_and_start(pair, node2)
    if not pair.witness:
        check_stays_secondary(pair, node2, START_ALONE)
        node2.run('hactl data force files --yes')
    pair.check_serves(node2)
    boot_and_start(pair, node1)
    check_whole(pair)


def lost(pair, node1, node2):
    """The primary writes alone and dies. The admin gives it up, and it returns with its newer data."""
    since = len(pair.acknowledged)
    boot_stale_standby(pair, node1, node2)
    del pair.acknowledged[since:]
    pair.wait_problem(node2, 'group-down')
    check_stays_secondary(pair, node2, START_ALONE)
    assert node2.call('hactl lost node1 --yes')[0] == 3, 'the loss needs consent'
    node2.run('hactl lost node1 --yes --accept-data-loss')
    pair.check_serves(node2)
    boot_and_start(pair, node1)
    pair.wait_problem(node1, 'data-split-brain')
    check_stays_secondary(pair, node1, TAKEOVER)
    pair.check_serves(node2)
    node1.run('hactl data rebuild files --yes')
    check_whole(pair)


def disk(pair, node1, node2):
    """The disk of the primary fails until its next boot, and then the host with the only good copy."""
    node1.tell_emulator('drive_del data')
    pair.wait_state(node1, 'ds:Diskless/')
    pair.check_serves(node2)
    pair.wait_problem(node2, 'data-trouble', 'data-one-copy', 'data-needs-admin')
    node2.power_off()
    check_stays_secondary(pair, node1, TAKEOVER)
    pair.wait_problem(node1, 'group-down')
    node1.power_off()
    boot_and_start(pair, node1, node2)
    check_whole(pair)


def crossover(pair, node1, node2):
    """The heartbeats and the replication are cut, and clients still reach both hosts."""
    outdate_standby(pair, node1, node2)
    check_stays_secondary(pair, node2, TAKEOVER)
    pair.wait_writes(node1)
    node1.power_off()
    check_stays_secondary(pair, node2, TAKEOVER)
    node2.mend(REPLICATION)
    boot_and_start(pair, node1)
    check_whole(pair)


def isolation(pair, node1, node2):
    """The primary loses all cables, and a witness keeps it from writing alone."""
    node1.cut(*CARDS)
    pair.check_serves(node2)
    pair.wait_state(node1, 'ro:Secondary/')
    node1.mend(*CARDS)
    check_whole(pair)


def split_brain(pair, node1, node2):
    """The primary loses all cables, and nothing keeps it from writing alone."""
    node1.cut(*CARDS)
    pair.wait_writes(node2)
    pair.wait_writes(node1)
    node1.mend(*CARDS)
    for node in pair.both:
        pair.wait_problem(node, 'data-split-brain')
    pair.wait(lambda: sum(shows(node, 'ro:Primary/') for node in pair.both) == 1, 'one node gives way')
    survivor = node1 if shows(node1, 'ro:Primary/') else node2
    pair.wait_writes(survivor)
    gone = pair.lacks(survivor)
    assert not [record for host, record, _ in pair.acknowledged if host is survivor and record in gone]
    pair.acknowledged[:] = [each for each in pair.acknowledged if each[1] not in gone]
    pair.other(survivor).run('hactl data rebuild files --yes')
    check_whole(pair)


def fenced(pair, node1, node2):
    """The primary keeps only its way to the fence device."""
    node1.cut(SERVICE, REPLICATION)
    pair.wait(lambda: node1.is_on() != node2.is_on(), 'one host is switched off', 0.1)
    survivor = node1 if node1.is_on() else node2
    pair.check_serves(survivor)
    node1.mend(SERVICE, REPLICATION)
    boot_and_start(pair, pair.other(survivor))
    check_whole(pair)


def move(pair, node1, node2):
    """A planned move works, but not to a stale copy."""
    node1.run('hactl move files node2')
    pair.check_serves(node2)
    wait_for_two_copies(pair, node2)
    node2.run('hactl move files node1')
    check_whole(pair)
    outdate_standby(pair, node1, node2)
    writer = node1.run('cat /run/writer')
    assert not node1.succeeds('hactl move files node2')
    pair.wait_writes(node1)
    assert node1.run('cat /run/writer') == writer, 'the service was stopped'
    node2.mend(REPLICATION)
    check_whole(pair)


def broken_file(pair, node1, node2):
    """An error in drbd.conf is shown, and stops neither a move nor the writes after a cut."""
    pair.on_both('echo "x {" >> /etc/drbd.conf')
    pair.wait_problem(node1, 'data-trouble')
    node1.run('hactl move files node2')
    pair.check_serves(node2)
    node1.run("sed -i '$d' /etc/drbd.conf")
    node1.cut(REPLICATION)
    pair.wait_state(node2, 'ro:Primary/Unknown')
    pair.wait_writes(node2)
    node2.run("sed -i '$d' /etc/drbd.conf")
    node1.mend(REPLICATION)
    wait_for_two_copies(pair, node2)
    node1.run('hactl failback')
    check_whole(pair)


def takeover(pair, node1, node2):
    """Every resource of drbd.conf follows the group."""
    assert not shows(node1, 'ro:Secondary/')
    node1.power_off()
    pair.check_serves(node2)
    assert not shows(node2, 'ro:Secondary/')


def start_from_heartbeat(pair, node1, node2):
    pair.boot_with_equal_copies()
    pair.start_heartbeat()
    for node in node2, node1:
        node.run('old-heartbeat remove')
        pair.check_serves(pair.other(node))
        node.append('/etc/ha.d/ha.cf', RISK.strip())
        node.run('start-suite')
        check_stays_secondary(pair, node, START_ALONE)
    wait_for_two_copies(pair, node2)
    node2.run('hactl standby')
    check_whole(pair)


def start_from_recipe(pair, node1, node2):
    """These are the commands of docs/guide/drbd.md. The first resync is slow, so that the suite starts during it."""
    pair.boot()
    pair.on_both('drbdadm create-md r0; drbdadm up r0')
    pair.on_both(SLOW_RESYNC)
    node1.run('drbdadm primary --force r0; mkfs.ext4 /dev/drbd0; drbdadm secondary r0')
    pair.on_both('start-suite')
    pair.wait_writes(node1)
    node2.run(QUICK_RESYNC)
    check_whole(pair)


def spelled(word, resources=1):
    """The files of an old pair that has another word for its DRBD resource."""
    return configuration(RISK + DOPD, OLD_HARESOURCES.replace('drbddisk::r0', word), resources=resources)


def with_heartbeats_beside_replication(files):
    return {**files, '/etc/ha.d/ha.cf': files['/etc/ha.d/ha.cf'].replace('bcast eth0', 'bcast eth1')}


ROWS = [power, cut, stale_boot, blackout, lost, disk]
# Each pair has the arguments of DrbdPair, the way in which it starts, and its faults.
PAIRS = {
    'witness': ({'files': configuration(FAILBACK), 'witness': WITNESS}, start, [*ROWS, isolation, move, broken_file]),
    'plain': ({'files': configuration(FAILBACK + RISK + DOPD)}, start, [*ROWS, split_brain]),
    'witness-one-cable': ({'files': with_heartbeats_beside_replication(configuration(FAILBACK)), 'witness': WITNESS},
                          start, [crossover]),
    'plain-one-cable': ({'files': with_heartbeats_beside_replication(configuration(FAILBACK + RISK + DOPD))},
                        start, [crossover]),
    'device': ({'files': {**configuration(FAILBACK + FENCE),
                          '/etc/ha.d/fence': (drbd.HERE / 'drbd_fence.sh').read_text(encoding='utf-8')}},
               start, [fenced]),
    'no-policy': ({'files': configuration(FAILBACK + RISK, policy=None)}, start, [cut]),
    'drbddisk': ({'files': spelled('drbddisk', resources=2)}, start, [takeover]),
    'datadisk': ({'files': spelled('datadisk::drbd0')}, start, [takeover]),
    'heartbeat': ({'files': configuration('auto_failback off\n' + DOPD, OLD_HARESOURCES, 'resource-only')},
                  start_from_heartbeat, [takeover]),
    'recipe': ({'files': configuration(FAILBACK + RISK), 'empty': True}, start_from_recipe, [takeover]),
}


@pytest.fixture(scope='module')
def image(build, scratch):
    return drbd.make_image(build, scratch)


@pytest.fixture(scope='module')
def pair(image, request):
    arguments, begin, _ = PAIRS[request.param]
    with drbd.DrbdPair(image, **arguments) as pair, socketserver.TCPServer((WITNESS, 7790), PowerSwitch) as switch:
        pair.first_steps, switch.pair = begin, pair
        threading.Thread(target=switch.serve_forever, daemon=True).start()
        yield pair
        switch.shutdown()


@pytest.mark.parametrize('pair, fault', [(name, fault) for name, (_, _, faults) in PAIRS.items() for fault in faults],
                         indirect=['pair'], scope='module')
def test_fault(pair, fault):
    if not pair.acknowledged:
        pair.first_steps(pair, *pair.both)
    fault(pair, *pair.both)
