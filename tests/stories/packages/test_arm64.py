#!/usr/bin/env python3
"""The package for arm64 fails over in an emulated machine. qemu's user emulation could not run its seccomp filters.

    arm64_vm.py PACKAGE

The last line is "N passed, N failed".
"""
import pathlib
import queue
import shutil
import subprocess
import sys
import tempfile

import machine

ACCOUNTS = {'passwd': 'root:x:0:0::/root:/bin/sh\nhacluster:x:101:101::/:/bin/false\n'
                      'hareader:x:102:102::/:/bin/false\n',
            'group': 'root:x:0:\nhaclient:x:101:\nhareader:x:102:\n'}


def unpack_debian(directory, packages):
    subprocess.run(['mmdebstrap', '--quiet', '--variant=extract', '--architectures=arm64', '--skip=check/qemu',
                    f'--include={",".join(packages)}', 'bookworm', directory], check=True)


def make_machine(package, scratch):
    """Returns qemu's command line."""
    root, kernel, archive = scratch / 'root', scratch / 'kernel', scratch / 'initramfs'
    depends = subprocess.check_output(['dpkg-deb', '--field', package, 'Depends'], text=True).split(', ')
    libraries = [entry.split()[0] for entry in depends if entry.startswith('lib')]
    unpack_debian(root, ['busybox-static', 'iproute2', *libraries])
    unpack_debian(kernel, ['linux-image-cloud-arm64'])
    subprocess.run(['dpkg-deb', '-x', package, root], check=True)
    shutil.rmtree(root / 'usr/share')
    for directory in 'proc', 'sys', 'dev', 'run':
        (root / directory).mkdir(exist_ok=True)
    for name, text in ACCOUNTS.items():
        (root / 'etc' / name).write_text(text)
    machine.put(root, pathlib.Path(__file__).with_name('arm64_init.sh'), '/init').chmod(0o755)
    machine.put_modules(kernel, root, ['veth', 'bridge', 'tcp_diag'])
    machine.pack(root, archive)
    return ['qemu-system-aarch64', '-machine', 'virt', '-cpu', 'cortex-a72', '-m', '1024', '-nographic', '-no-reboot',
            '-nodefaults', '-serial', 'stdio', '-kernel', next(kernel.glob('boot/vmlinuz-*')), '-initrd', archive,
            '-append', 'console=ttyAMA0 quiet panic=-1']


def story(lines):
    def says(*texts):
        return machine.wait_for(lines, [('arm64', f'VM: {text}') for text in texts],
                                never=[('arm64', 'VM: killed'), ('arm64', 'Kernel panic')])
    yield 'the first node serves a client', says('node1 serves on aarch64')
    yield 'the second node takes over', says('node2 serves on aarch64')
    yield 'the filters are on', says(*(f'hb-{name} is filtered' for name in ('comm', 'membership', 'web')))
    yield 'no filter has killed a daemon', says('no filter has killed')


def main():
    lines = queue.Queue()
    with tempfile.TemporaryDirectory() as directory:
        scratch = pathlib.Path(directory)
        scratch.chmod(0o755)  # apt downloads as another user
        command = make_machine(sys.argv[1], scratch)
        return machine.play(story(lines), {'arm64': machine.Machine('arm64', command, lines)})


if __name__ == '__main__':
    sys.exit(main())
