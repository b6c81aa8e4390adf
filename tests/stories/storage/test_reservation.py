"""A tutorial of Heartbeat with a shared disk, on two hosts with Debian and without a witness or a fence device.

The disk is first on a third machine, which is an iSCSI target of Linux (LIO). Then it is a disk of the emulators,
which has no reservations. On each host a program makes files whenever the disk is mounted, ignores errors, and
acknowledges each file after fsync. The times are printed, not judged.
"""
import pathlib
import re
import tempfile
import time

import pytest

from hosts.host import TREE, run
from hosts.qemu import OUTSIDE, REPLICATION, SERVICE, DebianPair, ip
from hosts.qemu_images import DebianImage, Image
from hosts.waiting import TimeUp, wait

TUTORIAL = TREE / 'tests/golden/config/052-article-webserver-and-disk'
HEARTBEATS = REPLICATION  # the tutorial has 'bcast eth1'
DEADTIME = 8
TIMERS = {'keepalive': 1, 'warntime': 4, 'deadtime': DEADTIME, 'initdead': 2 * DEADTIME, 'failback_delay': 5}
MODULES = ['virtio_scsi', 'tcp_diag', 'softdog', 'sd_mod', 'iscsi_tcp']
TARGET_MODULES = ['target_core_iblock', 'iscsi_target_mod']
NAME, PORTAL = 'iqn.2027-01.test.lab', '10.0.2.3'
FIRST_SECTOR = 4096  # of /dev/sdb5
COUNT_MOUNTS = 'dmesg | grep -c "sdb5.*: mounted"'

# It does not load the saved keys, so it is storage that forgets them in a restart.
TARGET = f'''mkdir -p /etc/target/pr
modprobe -a {' '.join(TARGET_MODULES)}
mount -t configfs none /sys/kernel/config
cd /sys/kernel/config/target
disk=$PWD/core/iblock_0/disk group=$PWD/iscsi/{NAME}:disk/tpgt_1
mkdir -p $disk
echo udev_path=/dev/vda > $disk/control; echo 1 > $disk/enable; echo 0123456789abcdef > $disk/wwn/vpd_unit_serial
mkdir -p $group/lun/lun_0 $group/np/{PORTAL}:3260
ln -s $disk $group/lun/lun_0/disk
echo 0 > $group/attrib/authentication
for node in node1 node2; do
    mkdir -p $group/acls/{NAME}:$node/lun_0
    ln -s $group/lun/lun_0 $group/acls/{NAME}:$node/lun_0/disk
done
echo 1 > $group/enable
'''
FILES = {
    '/usr/local/bin/writer': '''#!/bin/bash
read -r run < /proc/sys/kernel/random/uuid
for ((count = 1; ; count++)); do
    file=${run%%-*}-$count
    cd /webdata && [ -d lost+found ] && echo "$file" > "$file" && sync "$file" . && echo "ACK $file" > /dev/ttyS2
    cd /
    sleep 0.3
done 2> /dev/null
''',
    '/etc/systemd/system/writer.service': '[Service]\nExecStart=/usr/local/bin/writer\nRestart=always\n',
    '/usr/local/bin/attach': f'''#!/bin/bash -e
ip address add "192.168.60.1${{HOSTNAME#node}}/24" dev eth0
echo "InitiatorName={NAME}:$HOSTNAME" > /etc/iscsi/initiatorname.iscsi
systemctl restart iscsid
iscsiadm -m node -T {NAME}:disk -p {PORTAL} -o new
iscsiadm -m node -T {NAME}:disk -p {PORTAL} -l
until [ -b /dev/sdb ]; do sleep 1; done
udevadm settle
mkdir -p /webdata
systemctl start writer
''',
}


def tutorial():
    files = {f'/etc/ha.d/{name}': (TUTORIAL / name).read_text(encoding='utf-8')
             for name in ('ha.cf', 'haresources', 'authkeys')}
    others = re.sub(rf'(?m)^({"|".join(TIMERS)}) .*\n', '', files['/etc/ha.d/ha.cf'])
    return files | {'/etc/ha.d/ha.cf': others + ''.join(f'{word} {seconds}\n' for word, seconds in TIMERS.items())}


@pytest.fixture(scope='module')
def pair(build, scratch):
    image = DebianImage(build, scratch, 'bookworm', ['fdisk', 'open-iscsi', 'sg3-utils'], MODULES)
    target = Image(build, scratch / 'target')
    target.put_modules([*TARGET_MODULES])
    with StoragePair(image, target) as pair:
        yield pair


class StoragePair(DebianPair):
    memory = 512

    def __init__(self, image, target_image):
        super().__init__(image, FILES)
        self.target = self.make_host('target', 3, target_image)
        self.disk = self.target.add_disk('shared', '64M')
        for node in self.both:  # an empty disk takes the name sda
            node.options += ['-device', 'virtio-scsi-pci,addr=0x10', '-device', 'scsi-hd,drive=empty',
                             '-blockdev', 'null-co,node-name=empty,size=1048576,read-zeroes=on']
        ip(f'address add 192.168.60.1/24 dev net{SERVICE}')

    def start_target(self):
        """A host that reached a half-made target would be refused."""
        self.target.cut(OUTSIDE)
        self.boot(self.target)
        self.target.run(TARGET)
        self.target.mend(OUTSIDE)

    def stop_suites(self):
        for node in reversed(self.both):
            node.run('systemctl stop ha-suite')

    def keep_apart(self, on):
        """Both hosts still reach the ping node and the storage."""
        ip(*(f'link set {name}-{card} type bridge_slave isolated {"on" if on else "off"}'
             for name in self.nodes for card in (SERVICE, HEARTBEATS)))

    def wait_blocked(self, host, rule):
        self.wait(lambda: rule in [group['blocked_by'] for group in host.status().get('groups', [])],
                  f'{host.name} waits at {rule}')

    def wait_protected(self):
        """The cuts of the story may count as a flapping link, which is no problem of the disk."""
        def is_ready(status):
            return (status and [group['owner'] for group in status['groups']] == ['node1']
                    and all(node['in_view'] for node in status['nodes'])
                    and {each['id'] for each in status['problems']} <= {'link-flaps'})
        self.wait(lambda: all(is_ready(node.status()) for node in self.both), 'node1 has a protected disk', 2)
        self.wait_writes(self.node1)

    def check_only_writer(self, host):
        since = len(self.acknowledged)
        self.wait_writes(host, 60)
        assert set(self.writers(since)) == {host}

    def check_files(self, host):
        """A frozen file system is complete on the disk, so it can be checked while it is mounted."""
        wanted, device = self.records(), f'{self.disk}?offset={FIRST_SECTOR * 512}'
        host.run('fsfreeze --freeze /webdata')
        run('e2fsck', '-fn', device)
        with tempfile.TemporaryDirectory() as copy:
            run('debugfs', '-R', f'rdump / {copy}', device)
            assert not wanted - {file.name for file in pathlib.Path(copy).iterdir()
                                 if file.is_file() and file.read_bytes() == f'{file.name}\n'.encode()}
        host.run('fsfreeze --unfreeze /webdata')


def can_write(host):
    """The last sector is outside the partition."""
    return host.succeeds('dd if=/dev/zero of=/dev/sdb bs=512 seek=131071 count=1 oflag=direct')


def test_the_tutorial_gets_a_reserved_disk(pair):
    pair.start_target()
    pair.boot()
    pair.node1.run(f'''attach
        printf '2048,,5\\n{FIRST_SECTOR},122880,83\\n' | sfdisk --quiet /dev/sdb
        udevadm settle
        mkfs.ext3 -q -N 10000 /dev/sdb5''')
    pair.node2.run('attach')
    for name, text in tutorial().items():
        for node in pair.both:
            node.write(name, text, 0o600)
    pair.on_both('systemctl disable ha-suite; sync; systemctl start ha-suite')
    pair.wait_protected()
    assert not can_write(pair.node2) and can_write(pair.node1)


def wait_for_takeover(pair):
    began, since = time.monotonic(), len(pair.acknowledged)
    pair.wait_writes(pair.node2)
    first = next(at for host, _, at in pair.acknowledged[since:] if host is pair.node2)
    print(f'node2 serves after {first - began:.1f} s, with a deadtime of {DEADTIME} s')


def the_owner_loses_power(pair, node1, _node2):
    node1.power_off()
    wait_for_takeover(pair)
    pair.boot(node1)
    node1.run('attach; systemctl start ha-suite')


def the_owner_is_cut_off(pair, node1, _node2):
    node1.cut(SERVICE, HEARTBEATS)
    wait_for_takeover(pair)
    node1.mend(SERVICE, HEARTBEATS)


def the_standby_is_cut_off(pair, node1, node2):
    node2.cut(SERVICE, HEARTBEATS)
    pair.check_only_writer(node1)
    node2.mend(SERVICE, HEARTBEATS)


def the_hosts_lose_only_each_other(pair, node1, node2):
    pair.keep_apart(True)
    pair.wait_blocked(node2, 'G19')
    pair.check_only_writer(node1)
    pair.keep_apart(False)


def the_owner_is_paused(pair, node1, node2):
    mounts = int(node1.run(COUNT_MOUNTS))
    node1.ask_emulator('stop')
    wait_for_takeover(pair)
    pair.keep_apart(True)
    pair.wait_writes(node2, 20)
    node2.run('systemctl stop ha-suite')
    node1.ask_emulator('cont')
    pair.wait(lambda: int(node1.run(COUNT_MOUNTS)) > mounts, 'node1 has to mount the disk anew', 2)
    pair.wait_writes(node1)
    pair.keep_apart(False)
    node2.run('systemctl start ha-suite')


def both_start_at_once(pair, _node1, _node2):
    pair.stop_suites()
    pair.keep_apart(True)
    since = len(pair.acknowledged)
    pair.on_both('systemctl start --no-block ha-suite')
    pair.wait(lambda: len(pair.writers(since)) > 60, 'a host serves')
    assert len(set(pair.writers(since))) == 1
    pair.keep_apart(False)


def the_target_is_restarted(pair, node1, node2):
    pair.target.power_off()
    pair.start_target()
    pair.wait_writes(node1)
    pair.wait(lambda: not can_write(node2), 'node1 reserves the disk again', 2)


def a_maintenance(pair, node1, node2):
    node1.run('hactl maintenance on')
    pair.wait(lambda: can_write(node2), 'the disk is released')
    node1.run('hactl maintenance off')
    pair.wait(lambda: not can_write(node2), 'the disk is reserved again')


@pytest.mark.parametrize('event', [
    the_owner_loses_power, the_owner_is_cut_off, the_standby_is_cut_off, the_hosts_lose_only_each_other,
    the_owner_is_paused, both_start_at_once, the_target_is_restarted, a_maintenance])
def test_no_file_is_lost(pair, event):
    pair.node1.run(COUNT_MOUNTS)
    event(pair, *pair.both)
    pair.wait_protected()
    pair.check_files(pair.node1)


def test_the_removal_of_the_package_prints_a_command_that_clears_the_reservation(pair):
    pair.stop_suites()
    assert not can_write(pair.node2), 'the reservation does not stand'
    pair.node2.run(re.search(r'sg_persist .*', pair.node2.run('dpkg --remove ha-suite'))[0])
    assert can_write(pair.node2)
    pair.node2.run('dpkg --install /root/suite.deb')


def test_a_failover_waits_on_storage_without_reservations(pair):
    node1, node2 = pair.both
    pair.on_both('systemctl stop ha-suite; iscsiadm -m node -u')
    pair.target.power_off()
    for node in pair.both:
        node.tell_emulator(f'drive_add 0 if=none,id=plain,format=raw,file.locking=off,file={pair.disk}')
        node.tell_emulator('device_add scsi-hd,drive=plain,share-rw=on,serial=plain')
    pair.wait(lambda: all(node.succeeds('[ -b /dev/sdb5 ]') for node in pair.both), 'both see the disk')
    for node in pair.both:
        node.run('systemctl start ha-suite')
    pair.wait_writes(node1)
    for node in pair.both:
        pair.wait_problem(node, 'disk-unprotected')
    node1.power_off()
    since = len(pair.acknowledged)
    pair.wait_blocked(node2, 'G17')
    with pytest.raises(TimeUp):
        wait(lambda: pair.writers(since), 'node2 serves', 3 * DEADTIME)
    node2.run('hactl lost node1 --yes')
    pair.wait_writes(node2)
    pair.check_files(node2)
