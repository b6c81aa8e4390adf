#!/usr/bin/env python3
"""A tutorial of Heartbeat with a shared disk, on two hosts with Debian and without a witness or a fence device.

    reservation_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

The disk is first on a third machine, which is an iSCSI target of Linux (LIO). Then it is a disk of the emulators,
which has no reservations. On each host a program makes files whenever the disk is mounted, ignores errors, and
acknowledges each file after fsync. The times are printed, not judged. The last line is "N passed, N failed".
"""
import os
import pathlib
import queue
import re
import subprocess
import sys
import tempfile
import time

import debian_pair
import drbd_pair
import machine
from drbd_pair import NODES, OUTSIDE, REPLICATION, SERVICE, Host, call, eventually, ip, write

TUTORIAL = debian_pair.TREE / 'tests/golden/config/052-article-webserver-and-disk'
HEARTBEATS = REPLICATION  # the tutorial has 'bcast eth1'
DEADTIME = 8
TIMERS = {'keepalive': 1, 'warntime': 4, 'deadtime': DEADTIME, 'initdead': 2 * DEADTIME, 'failback_delay': 5}
MODULES = ['virtio_pci', 'virtio_net', 'virtio_blk', 'virtio_scsi', 'crc32c_generic', 'ext4', 'tcp_diag', 'softdog',
           'sd_mod', 'iscsi_tcp']
TARGET_MODULES = ['virtio_pci', 'virtio_net', 'virtio_blk', 'crc32c_generic', 'target_core_iblock', 'iscsi_target_mod']
NAME, PORTAL = 'iqn.2027-01.test.lab', '10.0.2.3'
FIRST_SECTOR = 4096  # of /dev/sdb5

# It does not load the saved keys, so it is storage that forgets them in a restart.
TARGET_INIT = f'''#!/bin/busybox sh
/bin/busybox --install -s /bin
set -e
mkdir -p /etc/target/pr
mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t devtmpfs dev /dev
modprobe -a {' '.join(TARGET_MODULES)}
mount -t configfs none /sys/kernel/config
ip address add {PORTAL}/24 dev eth0
cd /sys/kernel/config/target
disk=$PWD/core/iblock_0/disk group=$PWD/iscsi/{NAME}:disk/tpgt_1
mkdir -p $disk
echo udev_path=/dev/vda > $disk/control; echo 1 > $disk/enable; echo 0123456789abcdef > $disk/wwn/vpd_unit_serial
mkdir -p $group/lun/lun_0 $group/np/{PORTAL}:3260
ln -s $disk $group/lun/lun_0/disk
echo 0 > $group/attrib/authentication
for node in {' '.join(NODES)}; do
    mkdir -p $group/acls/{NAME}:$node/lun_0
    ln -s $group/lun/lun_0 $group/acls/{NAME}:$node/lun_0/disk
done
echo 1 > $group/enable
ip link set eth0 up
echo "VM: ready"
exec sleep 100000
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


class StoragePair(debian_pair.DebianPair):
    MEMORY = '512'
    DISKS = ('root',)

    def __init__(self, image, kernel):
        self.disk, self.kernel, self.target = image.scratch / 'shared', kernel, None
        super().__init__(image, {})
        write(image.scratch, 'target-init', TARGET_INIT)
        machine.make_initramfs(None, kernel, image.scratch / 'target-root', image.scratch / 'target',
                               image.scratch / 'target-init', TARGET_MODULES)
        ip('tuntap add target mode tap', f'link set target up master net{OUTSIDE}',
           f'address add 192.168.60.1/24 dev net{SERVICE}')

    def __exit__(self, *more):
        self.stop_target()
        super().__exit__(*more)

    def make_disks(self, _files, _empty):
        call('truncate', '--size=64M', self.disk)
        for name in NODES:
            call('cp', '--sparse=always', self.image.scratch / 'disk', self.directory / f'{name}.root')

    def switch_on(self, name):
        """An empty disk takes the name sda."""
        return Host(self, name, '-device', 'virtio-scsi-pci,addr=0x10', '-device', 'scsi-hd,drive=empty',
                    '-blockdev', 'null-co,node-name=empty,size=1048576,read-zeroes=on')

    def start_target(self):
        lines = queue.Queue()
        self.target = machine.Machine('target', machine.command(
            self.kernel, self.image.scratch / 'target', drbd_pair.KERNEL_OPTIONS,
            ['-drive', f'file={self.disk},if=virtio,format=raw,cache=unsafe',
             '-netdev', 'tap,id=card,ifname=target,script=no,downscript=no',
             '-device', 'virtio-net-pci,netdev=card,mac=52:54:00:00:03:02,romfile=']), lines)
        return machine.wait_for(lines, [('target', 'VM: ready')], [('target', 'Kernel panic')])

    def stop_target(self):
        if self.target:
            self.target.off()
            self.note('target', ''.join(self.target.story))
        self.target = None

    def tell_emulator(self, name, order):
        self.note('test', f'the emulator of {name}: {order}')
        self.hosts[name].monitor.sendall(f'{order}\n'.encode())

    def both(self, order):
        return all(self.does(name, order) for name in NODES)

    def keep_apart(self, on):
        """Both hosts still reach the ping node and the storage."""
        ip(*(f'link set {name}-{card} type bridge_slave isolated {"on" if on else "off"}'
             for name in NODES for card in (SERVICE, HEARTBEATS)))

    def reports(self, name, problem):
        def is_listed():
            return problem in [each['id'] for each in self.status(name).get('problems', [])]
        return eventually(is_listed, pause=2)

    def waits_at(self, name, rule):
        def is_blocked():
            return rule in [group['blocked_by'] for group in self.status(name).get('groups', [])]
        return eventually(is_blocked, pause=1)

    def is_protected(self):
        """The cuts of the story may count as a flapping link, which is no problem of the disk."""
        def is_ready(status):
            return (status and [group['owner'] for group in status['groups']] == ['node1']
                    and all(node['in_view'] for node in status['nodes'])
                    and {each['id'] for each in status['problems']} <= {'link-flaps'})
        return eventually(lambda: all(is_ready(self.status(name)) for name in NODES), pause=2) and self.writes('node1')

    def only_writer(self, name):
        since = len(self.acknowledged)
        return self.writes(name, 60) and set(self.writers(since)) == {name}

    def can_write(self, name):
        """The last sector is outside the partition."""
        return self.does(name, 'dd if=/dev/zero of=/dev/sdb bs=512 seek=131071 count=1 oflag=direct')

    def is_whole(self, name):
        """A frozen file system is complete on the disk, so it can be checked while it is mounted."""
        wanted = {record for _, record, _ in self.acknowledged}
        if not self.does(name, 'fsfreeze --freeze /webdata'):
            return False
        device = f'{self.disk}?offset={FIRST_SECTOR * 512}'
        check = subprocess.run(['e2fsck', '-fn', device], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                               check=False)
        with tempfile.TemporaryDirectory() as copy:
            call('debugfs', '-R', f'rdump / {copy}', device, stderr=subprocess.DEVNULL)
            lost = wanted - {file.name for file in pathlib.Path(copy).iterdir()
                             if file.is_file() and file.read_bytes() == f'{file.name}\n'.encode()}
        self.note('test', f'{check.stdout}{len(lost)} of {len(wanted)} files are lost: {sorted(lost)}')
        return self.does(name, 'fsfreeze --unfreeze /webdata') and check.returncode == 0 and not lost


def set_up(pair):
    yield 'the target and both hosts boot', pair.start_target() and pair.on(*NODES)
    yield 'node1 makes ext3 in /dev/sdb5', pair.pastes('node1', f'''attach
        printf '2048,,5\\n{FIRST_SECTOR},122880,83\\n' | sfdisk --quiet /dev/sdb
        udevadm settle
        mkfs.ext3 -q -N 10000 /dev/sdb5''') and pair.does('node2', 'attach')
    for name, text in tutorial().items():
        order = f"umask 77; cat > {name} <<'END'\n{text}END"
        yield f'both have {name}', all(pair.pastes(node, order) for node in NODES)
    yield 'the suite starts', pair.both('systemctl disable ha-suite; sync; systemctl start ha-suite')
    yield 'node1 serves, and the status has no problem with the disk', pair.is_protected()
    yield 'the storage refuses node2', not pair.can_write('node2') and pair.can_write('node1')


def takes_over(pair):
    began = time.monotonic()
    since = len(pair.acknowledged)
    serves = pair.writes('node2')
    first = next((at for name, _, at in pair.acknowledged[since:] if name == 'node2'), began)
    yield f'  node2 serves after {first - began:.1f} s, with a deadtime of {DEADTIME} s', serves


def power_cut(pair):
    pair.off('node1')
    yield from takes_over(pair)
    yield '  node1 returns', pair.on('node1') and pair.does('node1', 'attach && systemctl start ha-suite')


def cut_off_owner(pair):
    pair.cut('node1', SERVICE, HEARTBEATS)
    yield from takes_over(pair)
    pair.mend('node1', SERVICE, HEARTBEATS)


def cut_off_standby(pair):
    pair.cut('node2', SERVICE, HEARTBEATS)
    yield '  node1 goes on', pair.only_writer('node1')
    pair.mend('node2', SERVICE, HEARTBEATS)


def hosts_are_apart(pair):
    pair.keep_apart(True)
    yield '  node2 asks for the disk', pair.waits_at('node2', 'G19')
    yield '  node1 defends it, and goes on', pair.only_writer('node1')
    pair.keep_apart(False)


def long_pause(pair):
    pair.tell_emulator('node1', 'stop')
    yield from takes_over(pair)
    pair.keep_apart(True)
    yield '  the suite is stopped on node2', pair.writes('node2', 20) and pair.does('node2', 'systemctl stop ha-suite')
    pair.tell_emulator('node1', 'cont')
    yield '  node1 resumes, and has to mount the disk anew', (
        eventually(lambda: pair.does('node1', '[ "$(dmesg | grep -c "sdb5.*: mounted")" -gt "$(cat /run/mounts)" ]'), 2)
        and pair.writes('node1'))
    pair.keep_apart(False)
    yield '  node2 returns', pair.does('node2', 'systemctl start ha-suite')


def both_start(pair):
    yield '  both suites stop', all(pair.does(name, 'systemctl stop ha-suite') for name in reversed(NODES))
    pair.keep_apart(True)
    since = len(pair.acknowledged)
    yield '  both start, and cannot reach each other', pair.both('systemctl start --no-block ha-suite')
    yield '  only one of them serves', eventually(lambda: len(pair.writers(since)) > 60) and len(
        set(pair.writers(since))) == 1
    pair.keep_apart(False)


def target_restarts(pair):
    pair.stop_target()
    yield '  it is back, without its keys', pair.start_target()
    yield '  node1 serves, and reserves the disk again', pair.writes('node1') and eventually(
        lambda: not pair.can_write('node2'), 2)


def maintenance(pair):
    yield '  it releases the disk', pair.does('node1', 'hactl maintenance on') and eventually(
        lambda: pair.can_write('node2'), 1)
    yield '  its end reserves the disk again', pair.does('node1', 'hactl maintenance off') and eventually(
        lambda: not pair.can_write('node2'), 1)


EVENTS = {'the owner loses power': power_cut, 'the owner is cut off': cut_off_owner,
          'the standby is cut off': cut_off_standby, 'the hosts lose only each other': hosts_are_apart,
          'the owner is paused': long_pause, 'both start at once': both_start,
          'the target is restarted': target_restarts, 'a maintenance': maintenance}


def removal(pair):
    yield 'both suites stop', all(pair.does(name, 'systemctl stop ha-suite') for name in reversed(NODES))
    yield '  the reservation stands', not pair.can_write('node2')
    clear = re.search(r'sg_persist .*', pair.run('node2', 'dpkg --remove ha-suite')[1])
    yield '  the removal of the package prints a command that clears it', (
        bool(clear) and pair.does('node2', clear[0]) and pair.can_write('node2'))
    yield '  the package is installed again', pair.does('node2', 'dpkg --install /root/suite.deb')


def without_reservations(pair):
    pair.both('systemctl stop ha-suite; iscsiadm -m node -u')
    pair.stop_target()
    for name in NODES:
        pair.tell_emulator(name, f'drive_add 0 if=none,id=plain,format=raw,file.locking=off,file={pair.disk}')
        pair.tell_emulator(name, 'device_add scsi-hd,drive=plain,share-rw=on,serial=plain')
    yield 'the disk moves to storage without reservations', eventually(lambda: pair.both('[ -b /dev/sdb5 ]'), 1)
    yield '  node1 serves', pair.both('systemctl start ha-suite') and pair.writes('node1')
    yield '  both say that a failover would wait', all(pair.reports(name, 'disk-unprotected') for name in NODES)
    pair.run('node2', 'hactl status')
    pair.off('node1')
    since = len(pair.acknowledged)
    yield '  node1 loses power, and node2 waits', pair.waits_at('node2', 'G17') and not eventually(
        lambda: pair.writers(since), patience=3 * DEADTIME)
    yield '  it serves after `hactl lost`', pair.does('node2', 'hactl lost node1 --yes') and pair.writes('node2')
    yield f'  all {len(pair.acknowledged)} files are there, and fsck finds nothing', pair.is_whole('node2')


def story(pair):
    yield from set_up(pair)
    for what, event in EVENTS.items():
        yield what, pair.does('node1', 'dmesg | grep -c "sdb5.*: mounted" > /run/mounts')
        yield from event(pair)
        yield '  node1 serves, and the disk is protected', pair.is_protected()
        yield f'  all {len(pair.acknowledged)} files are there, and fsck finds nothing', pair.is_whole('node1')
    yield from removal(pair)
    yield from without_reservations(pair)


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    os.umask(0o022)
    with tempfile.TemporaryDirectory() as directory:
        image = debian_pair.Image(build / 'debs', kernel, 'bookworm', pathlib.Path(directory),
                                  ['fdisk', 'open-iscsi', 'sg3-utils'], MODULES, FILES.items())
        drbd_pair.make_network()
        with StoragePair(image, kernel) as pair:
            return debian_pair.play(pair, story(pair), 'timeout 60 hactl status')


if __name__ == '__main__':
    sys.exit(main())
