#!/usr/bin/env python3
"""The recipe for LVS (docs/guide/load-balancers.md): two directors with Debian, two real servers and a client.

    lvs_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

Each is a virtual machine with a shell on its console. The last line is "N passed, N failed".
"""
import itertools
import pathlib
import queue
import re
import shutil
import subprocess
import sys
import tempfile

import machine
from machine import Machine, wait_for
from nfs_vm import NETWORK, TREE

PACKAGES = ['systemd-sysv', 'udev', 'dbus', 'iproute2', 'kmod', 'ldirectord']
BOOT_MODULES = ['virtio_pci', 'virtio_net', 'virtio_blk', 'crc32c_generic', 'ext4']
DIRECTORS = ['node1', 'node2']
OTHERS = {'web1': '10.0.0.11', 'web2': '10.0.0.12', 'client': '10.0.0.9'}
NAMES = [*DIRECTORS, *OTHERS]
# With random addresses qemu would translate the libraries again for every process.
KERNEL = 'quiet net.ifnames=0 norandmaps mitigations=off cryptomgr.notests no_timer_check'
# Each call of ldirectord compiles its Perl, which can take an emulated processor more than a minute.
EMULATED = '''agent_timeout start 300s
agent_timeout stop 300s
agent_timeout status 300s
monitor 60s
'''

# The first process of each machine; a director goes on to Debian. The kernel's command line sets $name and $address.
INIT = '''#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
for module in MODULES; do modprobe $module; done
if [ -z "$address" ]; then
    mount -t ext4 /dev/vda /root
    exec switch_root /root /sbin/init
fi
ip address add $address/24 dev eth0
ip link set lo up
ip link set eth0 up
if [ $name != client ]; then
    REAL_SERVER
    mkdir -p /www/cgi-bin
    echo $name > /www/index.html
    echo alive > /www/alive.html
    # The end of this download exceeds TCP's window: it arrives only if a director forwards the acknowledgements.
    cat > /www/cgi-bin/download <<END
#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
until [ -e /finish ]; do seq 500; sleep 1; done
seq 100000
echo complete
END
    chmod +x /www/cgi-bin/download
    httpd -h /www
fi
echo "VM: ready"
exec sh
'''
HA_CF = 'node node1 node2\nbcast eth0\nkeepalive 1s\ndeadtime 10s\ninitdead 120s\nauto_failback off\n'


def recipe(begins):
    """The block of the recipe that begins with these words."""
    text = (TREE / 'docs/guide/load-balancers.md').read_text(encoding='utf-8').split('## A pair of LVS directors')[1]
    return next(block for block in re.findall(r'```\n(.*?)```', text, re.S) if block.startswith(begins))


def make_director(build, kernel, scratch):
    """A disk with Debian, the suite and the files of the recipe."""
    root = scratch / 'director'
    subprocess.run(['mmdebstrap', '--quiet', '--variant=minbase', f'--include={",".join(PACKAGES)}', 'bookworm', root],
                   check=True)
    subprocess.run(['meson', 'install', '-C', build, '--no-rebuild', '--quiet', '--destdir', root], check=True)
    for program in ('usr/lib/ha-suite/hb-suite', 'usr/bin/hactl'):
        for library in machine.libraries(root / program):
            if not (root / library[1:]).exists():
                machine.put(root, library, library)
        subprocess.run(['strip', root / program], check=True)
    machine.put_modules(kernel, root, ['ip_vs', 'ip_vs_rr'])
    files = {
        'etc/ha.d/ha.cf': HA_CF + EMULATED,
        'etc/ha.d/haresources': recipe('node1').replace('Delay::2::', 'Delay::20::'),  # emulation is slower
        'etc/ha.d/ldirectord.cf': recipe('checkinterval'),
        'etc/default/ipvsadm': recipe('AUTO'),
        'etc/ha.d/authkeys': 'auth 1\n1 hmac-sha256 a-key-of-the-virtual-machine-4f9c27d1e8b3065a\n',
        'etc/systemd/system/address.service': NETWORK,
        # The sync daemons need eth0, and are ordered after this target.
        'etc/systemd/system/address.service.d/online.conf': '[Unit]\nBefore=network-online.target\n',
        'etc/systemd/journald.conf.d/console.conf': '[Journal]\nForwardToConsole=yes\nMaxLevelConsole=info\n',
    }
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, encoding='utf-8')
    (root / 'etc/ha.d/authkeys').chmod(0o600)
    version = next((kernel / 'lib/modules').iterdir()).name
    for words in (['depmod', version], ['systemd-sysusers'], ['systemctl', 'disable', 'ldirectord'],
                  ['systemctl', 'mask', 'getty.target', 'serial-getty@ttyS0', 'e2scrub_reap', 'timers.target'],
                  ['systemctl', 'enable', 'ha-suite', 'address']):
        subprocess.run(['chroot', root, *words], check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    disk = scratch / 'director.img'
    subprocess.run(['mke2fs', '-q', '-t', 'ext4', '-d', root, disk, '1500M'], check=True)
    shutil.rmtree(root)
    return disk


class Consoles:
    """Runs commands in the shells of the machines."""

    def __init__(self, machines, lines):
        self.machines = machines
        self.lines = lines
        self.numbers = itertools.count()

    def run(self, name, command):
        """Whether the command succeeds. The quotes keep the console's echo from counting as the answer."""
        mark = f'VM: command {next(self.numbers)}'
        self.machines[name].type(f'{command} && echo "{mark}" passed || echo "{mark}" failed')
        return wait_for(self.lines, {(name, f'{mark} passed')}, {(name, f'{mark} failed')})

    def wait(self, name, condition):
        return self.run(name, f'until {condition}; do sleep 3; done')

    def spreads(self, director, servers):
        """Waits until the director is ready. Then each of the servers has to answer its share of six requests."""
        answers = ' '.join(sorted(servers * (6 // len(servers))))
        return (self.wait(director, 'ip address show eth0 | grep -qF 10.0.0.5/')
                and self.wait(director, f'[ $(ipvsadm -Ln | grep -c "Route *1 ") = {len(servers)} ]')
                and self.run('client', 'got=$(for i in $(seq 6); do wget -qO- http://10.0.0.5/; done | sort | xargs); '
                                       f'echo $got; [ "$got" = "{answers}" ]'))


def story(machines, lines, start):
    """Yields each step and whether it was seen; each step needs those before it."""
    for name in NAMES:
        machines[name] = Machine(name, start(name), lines)
    shell = Consoles(machines, lines)
    both = ['web1', 'web2']
    yield 'node1 becomes the director', wait_for(
        lines, {('node1', 'lvs runs on node1'), *((name, 'VM: ready') for name in OTHERS)})
    yield 'hactl check accepts the files', shell.run('node1', 'hactl check')
    yield 'node1 spreads requests over both servers', shell.spreads('node1', both)
    yield 'a dead server is taken out', shell.run('web1', 'killall httpd') and shell.spreads('node1', ['web2'])
    yield 'the repaired server is used again', shell.run('web1', 'httpd -h /www') and shell.spreads('node1', both)

    yield 'node2 spreads requests after a planned move', (
        shell.run('node1', 'hactl move --timeout 300 lvs node2') and shell.spreads('node2', both))
    yield 'node1 has emptied its table', shell.wait('node1', '! ipvsadm -Ln | grep -qF 10.0.0.5:80')

    yield 'a download begins, and node1 learns of its connection', (
        shell.run('client', '(wget -qO /download http://10.0.0.5/cgi-bin/download &)')
        and shell.wait('client', '[ "$(grep -cx 500 /download)" -ge 5 ]')
        and shell.wait('node1', 'ipvsadm -Lnc | grep ESTABLISHED'))
    machines['node2'].off()
    yield 'node2 is off, and node1 spreads requests', shell.spreads('node1', both)
    yield 'the download survives the failover', (
        all(shell.run(name, 'touch /finish') for name in both) and shell.wait('client', 'grep complete /download'))


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    machines = {}
    with tempfile.TemporaryDirectory() as directory:
        scratch = pathlib.Path(directory)
        disk = make_director(build, kernel, scratch)
        archive = scratch / 'initramfs'
        init = scratch / 'init'
        init.write_text(INIT.replace('MODULES', ' '.join(BOOT_MODULES)).replace('REAL_SERVER', recipe('sysctl')),
                        encoding='utf-8')
        machine.make_initramfs(None, kernel, scratch / 'root', archive, init, BOOT_MODULES)
        wires = machine.switch(scratch, NAMES)

        def start(name):
            card = machine.cards(scratch, NAMES.index(name) + 1, [name])
            if name in OTHERS:
                return machine.command(kernel, archive, f'name={name} address={OTHERS[name]} {KERNEL}', card)
            return machine.command(
                kernel, archive, f'systemd.hostname={name} systemd.debug_shell=ttyS0 {KERNEL}',
                [*card, '-drive', f'file={disk},if=virtio,format=raw,snapshot=on'])

        return machine.play(story(machines, queue.Queue(), start), machines, wires)


if __name__ == '__main__':
    sys.exit(main())
