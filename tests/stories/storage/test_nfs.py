#!/usr/bin/env python3
"""The recipe for NFS (docs/guide/recipes.md), on two hosts with Debian and systemd, and a client.

    nfs_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

The hosts are virtual machines that share a disk. The client writes a line each second; then the host that
serves it is switched off. The last line is "N passed, N failed".
"""
import pathlib
import queue
import re
import shutil
import subprocess
import sys
import tempfile

import machine
from machine import Machine, wait_for

TREE = pathlib.Path(__file__).resolve().parents[2]
PACKAGES = ['systemd-sysv', 'udev', 'dbus', 'iproute2', 'kmod', 'nfs-kernel-server', 'psmisc']
MODULES = ['virtio_pci', 'virtio_net', 'virtio_blk', 'crc32c_generic', 'ext4', 'nfsd', 'nfsv4', 'softdog']
PORTS = {'node1': 'a', 'node2': 'b', 'client': 'c'}

HA_CF = '''node node1 node2
keepalive 2s
deadtime 30s
initdead 60s
bcast eth0
auto_failback off
'''
# Of a host: its address, before the suite begins.
NETWORK = '''[Unit]
DefaultDependencies=no
Before=network.target
After=sys-subsystem-net-devices-eth0.device
Wants=sys-subsystem-net-devices-eth0.device
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'ip addr add 10.0.0.$(hostname | tail -c 2)/24 brd + dev eth0; ip link set eth0 up'
[Install]
WantedBy=multi-user.target
'''
# First process of each machine: the client stays in it, a host goes on to Debian.
INIT = '''#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
for module in MODULES; do modprobe $module; done
if ! grep -q client /proc/cmdline; then
    mount -t ext4 /dev/vda /root
    exec switch_root /root /sbin/init
fi
ip address add 10.0.0.9/24 broadcast 10.0.0.255 dev eth0
ip link set eth0 up
mkdir -p /mnt
until mount -t nfs4 -o vers=4.2,addr=10.0.0.5,clientaddr=10.0.0.9 10.0.0.5:/ /mnt; do sleep 5; done
echo "VM: mounted"
line=0
while :; do
    line=$((line + 1))
    echo $line >> /mnt/all/lines && sync && echo "VM: wrote line $line"
    [ $((line % 20)) != 0 ] || [ "$(wc -l < /mnt/all/lines)" != $line ] || echo "VM: all lines are there"
    sleep 1
done
'''


def recipe(begins):
    """The block of the recipe that begins so."""
    text = (TREE / 'docs/guide/recipes.md').read_text(encoding='utf-8').split('## Files over NFS')[1]
    return next(block for block in re.findall(r'```\n(.*?)```', text, re.S) if block.startswith(begins))


def make_host(build, kernel, scratch):
    """A disk with Debian, the suite and the files of the recipe."""
    root = scratch / 'host'
    subprocess.run(['mmdebstrap', '--quiet', '--variant=minbase', f'--include={",".join(PACKAGES)}', 'bookworm', root],
                   check=True)
    subprocess.run(['meson', 'install', '-C', build, '--no-rebuild', '--quiet', '--destdir', root], check=True)
    for program in ('usr/lib/ha-suite/hb-suite', 'usr/bin/hactl'):
        for library in machine.libraries(root / program):
            if not (root / library[1:]).exists():
                machine.put(root, library, library)
        subprocess.run(['strip', root / program], check=True)
    machine.put_modules(kernel, root, MODULES)
    files = {
        '/etc/exports': recipe('/srv/nfs'),
        '/etc/nfs.conf.d/ha.conf': recipe('[nfsdcld]'),
        '/etc/ha.d/haresources': recipe('node1').replace('/dev/disk/by-id/DISK', '/dev/vdb'),
        '/etc/ha.d/ha.cf': HA_CF,
        '/etc/ha.d/authkeys': 'auth 1\n1 hmac-sha256 a-key-of-the-virtual-machine-4f9c27d1e8b3065a\n',
        '/etc/systemd/system/address.service': NETWORK,
        '/etc/systemd/journald.conf.d/console.conf': '[Journal]\nForwardToConsole=yes\nMaxLevelConsole=info\n',
    }
    for name, text in files.items():
        (root / name[1:]).parent.mkdir(parents=True, exist_ok=True)
        (root / name[1:]).write_text(text, encoding='utf-8')
    (root / 'etc/ha.d/authkeys').chmod(0o600)
    (root / 'srv/nfs').mkdir()
    for words in (['systemd-sysusers'], ['systemctl', 'disable', 'nfs-server', 'nfsdcld'],
                  ['systemctl', 'mask', 'serial-getty@ttyS0', 'rpcbind.socket', 'rpcbind'],
                  ['systemctl', 'enable', 'ha-suite', 'address']):
        subprocess.run(['chroot', root, *words], check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    disk = scratch / 'host.img'
    subprocess.run(['mke2fs', '-q', '-t', 'ext4', '-d', root, disk, '1500M'], check=True)
    shutil.rmtree(root)
    return disk


def make_shared_disk(scratch):
    files = scratch / 'files'
    (files / '.clients').mkdir(parents=True)
    (files / 'all').mkdir()
    (files / 'all').chmod(0o777)
    disk = scratch / 'shared.img'
    subprocess.run(['mke2fs', '-q', '-t', 'ext4', '-d', files, disk, '64M'], check=True)
    return disk


def story(machines, lines, start):
    """What is to be, and whether it is; each step needs those before it."""
    for name in PORTS:
        machines[name] = Machine(name, start(name), lines)
    yield 'node1 serves the files, and the client writes', wait_for(
        lines, {('node1', 'files runs on node1'), ('client', 'VM: wrote line 5')}, {('node2', 'files runs on')})
    machines['node1'].off()
    yield 'node1 is off, and node2 takes over', wait_for(lines, {('node2', 'files runs on node2')})
    yield 'the client goes on, and has lost no line', wait_for(lines, {('client', 'VM: all lines are there')})


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    machines = {}
    with tempfile.TemporaryDirectory() as directory:
        scratch = pathlib.Path(directory)
        host, shared = make_host(build, kernel, scratch), make_shared_disk(scratch)
        archive = scratch / 'initramfs'
        init = scratch / 'init'
        init.write_text(INIT.replace('MODULES', ' '.join(MODULES)), encoding='utf-8')
        machine.make_initramfs(None, kernel, scratch / 'root', archive, init, MODULES)
        wires = machine.switch(scratch, PORTS.values())

        def start(name):
            disks = ['-drive', f'file={host},if=virtio,format=raw,snapshot=on',
                     '-drive', f'file={shared},if=virtio,format=raw,file.locking=off']
            return machine.command(kernel, archive, f'systemd.hostname={name} net.ifnames=0 quiet', [
                *machine.cards(scratch, list(PORTS).index(name) + 1, [PORTS[name]]),
                *(disks if name != 'client' else [])])

        return machine.play(story(machines, queue.Queue(), start), machines, wires)


if __name__ == '__main__':
    sys.exit(main())
