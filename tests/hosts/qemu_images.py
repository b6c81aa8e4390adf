"""What the guests of qemu.py boot: Debian's kernel with BusyBox in memory, or with a whole Debian on a disk."""
import lzma
import pathlib
import re
import shutil

from hosts import namespaces
from hosts.host import TREE, run

MODULES = ['virtio_pci', 'virtio_net', 'crc32c_generic', 'ext4']
DAEMONS = ['hb-master/hb-master', 'hb-comm/hb-comm', 'hb-membership/hb-membership', 'hb-resource/hb-resource',
           'hb-resource/hb-agent', 'hb-ipfail/hb-ipfail', 'guards/hb-fence/hb-fence']
PACKAGES = ['systemd-sysv', 'udev', 'dbus', 'iproute2', 'kmod', 'e2fsprogs']

# The other end of Guest.execute(). The output goes to a file, because a daemon would keep a pipe open.
ORDERS = '''#!/bin/sh
exec < "$1" > "$1"
stty raw -echo
echo "@@END 0 0"
while read -r serial order; do
    (eval "$(printf %b "$order")") < /dev/null > "/run/answer.$serial" 2>&1
    code=$?
    cat "/run/answer.$serial"
    echo "@@END $serial $code"
done
'''
# A saved machine has not looked at a disk and has no name, so it can go on as any host.
IDENTIFY = '''#!/bin/sh -e
hostname "$1"
modprobe virtio_blk
ip link set lo up
for card in 0 1 2; do
    ip link set "eth$card" address "$(printf 52:54:00:00:%02d:%02d "$2" $card)" up
    ip address add "10.0.$card.$2/24" brd + dev "eth$card"
done
'''
START_SUITE = '''#!/bin/sh
/usr/lib/ha-suite/hb-master --config-dir /etc/ha.d --state-dir /var/lib/ha-suite --run-dir /run/ha-suite \\
    --libexec-dir /usr/lib/ha-suite --log stderr > /run/log 2>&1 &
echo $! > /run/master
'''
# The numbers are high, because files from this machine keep their owners.
BUSYBOX_FILES = {
    '/usr/sbin/orders': ORDERS, '/usr/sbin/identify': IDENTIFY, '/usr/sbin/start-suite': START_SUITE,
    '/etc/passwd': 'root:x:0:0::/root:/bin/sh\nhacluster:x:64000:64000::/:/bin/false\n'
                   'hareader:x:64001:64001::/:/bin/false\n',
    '/etc/group': 'root:x:0:\nhaclient:x:64000:\nhareader:x:64001:\n',
}
DEBIAN_FILES = {
    '/usr/local/bin/orders': ORDERS,
    '/etc/systemd/system/orders.service': '[Service]\nExecStart=/usr/local/bin/orders /dev/ttyS1\n',
    '/etc/systemd/journald.conf.d/console.conf': '[Journal]\nForwardToConsole=yes\nMaxLevelConsole=info\n',
}


def mode_of(name, text):
    return 0o755 if text.startswith('#!') else 0o600 if name.endswith(('/authkeys', '.key')) else 0o644


def write_files(root, files):
    for name, text in files.items():
        namespaces.write(root / name.lstrip('/'), text, mode_of(name, text))


def libraries(program):
    """What the dynamic loader wants, and the loader."""
    return re.findall(r'(/[^ ]+) \(0x', run('ldd', program))


class Image:
    """BusyBox, and what is put into `root` before the first boot. The `modules` are loaded at boot."""

    def __init__(self, build, scratch, modules=(), files=None, kernel=None, architecture='amd64'):
        self.build, self.kernel, self.architecture = build, kernel or build / 'vm/kernel', architecture
        self.root, self.saved, self.linux = scratch / 'root', scratch / 'saved', scratch / 'linux'
        for directory in ('usr/bin usr/sbin usr/lib usr/lib64 dev proc sys root run tmp var/lib/ha-suite var/lock '
                          'var/log').split():
            (self.root / directory).mkdir(parents=True)
        for link in 'bin', 'sbin', 'lib', 'lib64':
            (self.root / link).symlink_to(f'usr/{link}')
        (self.root / 'var/run').symlink_to('../run')
        self.put('/bin/busybox')
        self.put(pathlib.Path(__file__).with_name('qemu_init.sh'), '/init').chmod(0o755)
        write_files(self.root, {**BUSYBOX_FILES, '/etc/modules': '\n'.join([*MODULES, *modules, '']), **(files or {})})
        self.put_modules([*MODULES, 'virtio_blk', *modules])
        linux = next(self.kernel.glob('boot/vmlinuz-*')).read_bytes()
        if self.architecture == 'amd64':  # an emulated machine would take long to unpack it
            linux = lzma.LZMADecompressor().decompress(linux[linux.index(b'\xfd7zXZ\0'):])
        self.linux.write_bytes(linux)

    def put(self, source, target=None):
        """Copies a file of this machine, by default to the same place."""
        path = self.root / str(target or source).lstrip('/')
        path.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(source, path)
        return path

    def put_program(self, source, target=None):
        """The guest has no ld.so.conf, so its loader finds libraries only in the standard places."""
        for library in map(pathlib.Path, libraries(source)):
            self.put(library, library if library.name.startswith('ld-') else f'/usr/lib/{library.name}')
        return self.put(source, target)

    def put_modules(self, missing):
        """With what they depend on, where the guest's modprobe looks for them."""
        directory = next(self.kernel.glob('lib/modules/*'))
        found = set(re.findall(r'([^/]+)\.ko', (directory / 'modules.builtin').read_text()))
        while missing:
            if (name := missing.pop()) not in found:
                found.add(name)
                file = next(directory.rglob(f'{name}.ko*'))
                self.put(file, f'/lib/modules/{directory.name}/{file.name}')
                missing += re.findall(r'[^,\s]+', run('modinfo', '-F', 'depends', file))
        run('busybox', 'depmod', '-b', self.root, directory.name)

    def put_suite(self, *agents):
        """Most daemons are names of one program, and stay so, because a guest has little memory."""
        suite = self.root / 'usr/lib/ha-suite'
        daemons = [*DAEMONS, *(f'agents/{agent}/{agent}' for agent in agents)]
        for built in self.build / 'tools/hactl/hactl', *(self.build / 'daemons' / name for name in daemons):
            program = suite / built.resolve().name
            if not program.exists():
                run('strip', self.put_program(built, f'/usr/lib/ha-suite/{program.name}'))
            if program.name != built.name:
                (suite / built.name).symlink_to(program.name)
        (self.root / 'usr/sbin/hactl').symlink_to('../lib/ha-suite/hactl')
        return self

    def initramfs(self):
        archive = self.root.with_name('initramfs')
        if not archive.exists():
            run('find . -mindepth 1 -print0 | cpio --quiet -0 -o -H newc -R 0:0 > ../initramfs', cwd=self.root)
        return archive


class DebianImage(Image):
    """BusyBox hands over to the Debian in `debian`, which has systemd, the suite's package, and more `packages`.

    The kernel loads the modules in the directories `more_modules` when it needs them.
    """

    def __init__(self, build, scratch, suite, packages=(), modules=(), more_modules=()):
        super().__init__(build, scratch, modules)
        self.debian = scratch / 'debian'
        run(TREE / 'tools/packaging/make-root', self.debian, suite, 'amd64', *PACKAGES, *packages)
        write_files(self.debian, DEBIAN_FILES)
        source = next(self.kernel.glob('lib/modules/*'))
        for directory in more_modules:
            shutil.copytree(source / directory, self.debian / 'lib/modules' / source.name / directory)
        if more_modules:
            run('depmod', '--basedir', self.debian, source.name)
        shutil.copy(next(build.glob('debs/ha-suite_*.deb')), self.debian / 'root/suite.deb')
        self.chroot('''apt-get install --yes --no-install-recommends /root/suite.deb
            apt-get clean; rm -r /var/lib/apt/lists/*
            systemctl add-wants multi-user.target orders.service
            systemctl mask serial-getty@ttyS0.service getty.target timers.target''')

    def chroot(self, script):
        run(TREE / 'tools/packaging/in-root', self.debian, 'sh', '-ec', script)
