"""Two virtual machines with Debian, systemd and the suite's package, on which a test follows the manual."""
import base64
import pathlib
import re
import shutil
import subprocess
import textwrap

import drbd_pair
import machine
from drbd_pair import Host, Pair, call, eventually, write

TREE = pathlib.Path(__file__).resolve().parents[2]
PACKAGES = ['systemd-sysv', 'udev', 'dbus', 'iproute2', 'kmod', 'e2fsprogs']
PATIENCE = 3 * drbd_pair.PATIENCE  # for a boot, and for the start of a server

# The first process. The files of the pair, if it has a disk with any, are unpacked at the first boot only.
INIT = '''#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
modprobe -a {modules}
mount -t ext4 /dev/vda /root
[ -e /root/etc/ha.d/ha.cf ] || [ ! -e /dev/vdc ] || (cd /root && cpio -idu < /dev/vdc)
echo "node$number" > /root/etc/hostname
ip link set lo up
for card in 0 1 2; do
    ip link set "eth$card" address "52:54:00:00:0$number:0$card" up
    ip address add "10.0.$card.$number/24" brd + dev "eth$card"
done
exec switch_root /root /sbin/init
'''
# The other end of Host.run().
ORDERS = '''#!/bin/bash
exec < /dev/ttyS1 > /dev/ttyS1
stty raw -echo
echo "VM: ready" > /dev/console
while read -r word serial order; do
    [ "$word" = run ] || continue
    (eval "$order") < /dev/null > /run/answer 2>&1
    code=$?
    echo "@@BEGIN $serial"
    cat /run/answer
    echo "@@END $serial $code"
done
'''
HOST_FILES = {
    '/usr/local/bin/orders': ORDERS,
    '/etc/systemd/system/orders.service': '[Service]\nExecStart=/usr/local/bin/orders\n',
    '/etc/systemd/journald.conf.d/console.conf': '[Journal]\nForwardToConsole=yes\nMaxLevelConsole=info\n',
}


def manual(page, title, begins):
    """The block of that section that begins with these words."""
    text = (TREE / 'docs/guide' / page).read_text(encoding='utf-8').split(f'\n## {title}\n')[1].split('\n## ')[0]
    blocks = map(textwrap.dedent, re.findall(r'```\n(.*?) *```', text, re.S))
    return next(block for block in blocks if block.startswith(begins))


class Image:
    """A disk with Debian, the suite, and more packages and files. Its files stay in `root`, for a client.

    `modules` are loaded at boot. The kernel loads those in the directories `more_modules` when it needs them.
    """

    def __init__(self, debs, kernel, suite, scratch, packages, modules, files=(), more_modules=()):
        self.scratch, self.saved, self.root = scratch, scratch / 'saved', scratch / 'root'
        for deb in debs.glob('*.deb'):
            call('dpkg-deb', '-x', deb, scratch / 'programs')
        self.hactl, self.witness = (next((scratch / 'programs/usr').glob(f'*bin/{name}'))
                                    for name in ('hactl', 'hb-witness'))
        drbd_pair.unpack_kernel(kernel, scratch)
        write(scratch, 'init', INIT.format(modules=' '.join(modules)))
        machine.make_initramfs(None, kernel, scratch / 'first', scratch / 'initramfs', scratch / 'init', modules)
        call(TREE / 'tools/packaging/make-root', self.root, suite, 'amd64', *PACKAGES, *packages)
        for name, text in [*HOST_FILES.items(), *files]:
            write(self.root, name, text)
        if more_modules:
            source = next((kernel / 'lib/modules').iterdir())
            for directory in more_modules:
                shutil.copytree(source / directory, self.root / 'lib/modules' / source.name / directory)
            call('depmod', '--basedir', self.root, source.name, stderr=subprocess.DEVNULL)
        shutil.copy(next(debs.glob('ha-suite_*.deb')), self.root / 'root/suite.deb')
        call(TREE / 'tools/packaging/in-root', self.root, 'sh', '-ec', '''exec 2>&1
            apt-get install --yes --no-install-recommends /root/suite.deb
            apt-get clean; rm -r /var/lib/apt/lists/*
            systemctl add-wants multi-user.target orders.service
            systemctl mask serial-getty@ttyS0.service getty.target timers.target''')
        call('mke2fs', '-q', '-t', 'ext4', '-d', self.root, scratch / 'disk', '2G')


class DebianPair(Pair):
    """Its hosts really boot."""

    MEMORY = '768'

    def kernel_options(self, name):
        return f'{drbd_pair.KERNEL_OPTIONS} net.ifnames=0 number={name[-1]}'

    def save(self):
        pass

    def switch_on(self, name):
        return Host(self, name)

    def on(self, *names):
        for name in names:
            self.hosts[name] = self.switch_on(name)
        return all(self.hosts[name].says('VM: ready', PATIENCE)
                   and eventually(lambda: self.does(name, '! systemctl is-system-running | grep starting'), 5, PATIENCE)
                   for name in names)

    def pastes(self, name, text):
        """Every command has to succeed, also within a list."""
        script = re.sub(r'(?m)^.* && .*$', r'\g<0> || exit', text)
        return self.does(name, f'bash -exc "$(echo {base64.b64encode(script.encode()).decode()} | base64 -d)"')


def play(pair, story, last_look):
    """No step follows one that has failed; each host then runs `last_look`. Returns the exit code."""
    passed = failed = 0
    for what, good in story:
        print(f'{"ok    " if good else "FAILED"} {what}', flush=True)
        passed += good
        failed += not good
        if not good:
            for name in list(pair.hosts):
                pair.run(name, last_look)
            print(*pair.story, sep='\n')
            break
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0
