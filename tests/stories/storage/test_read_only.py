#!/usr/bin/env python3
"""An ext4 that accepts no writes after an error, on Debian's kernel in a virtual machine.

    disk_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

That kernel goes on showing such a mount as `rw`. The suite has to notice the failure all the same, and
to mount the disk again. The last line is "N passed, N failed".
"""
import pathlib
import queue
import subprocess
import sys
import tempfile

import machine
from machine import Machine, wait_for

MODULES = [*machine.MODULES, 'virtio_blk', 'crc32c_generic', 'ext4']
WRITE = 'if mktemp /data/XXXXXX; then echo VM: written; else echo VM: refused; fi'


def story(node, lines):
    """Yields each expectation and whether it holds; each step needs those before it."""
    started, stopped, written, refused = (
        {(node.name, f'VM: {word}')} for word in ('started thing', 'stopped thing', 'written', 'refused'))
    yield 'the group starts', wait_for(lines, started)
    node.type(WRITE)
    yield 'its disk accepts a write', wait_for(lines, written, refused)
    node.type('killall -STOP hb-resource; echo trial > /sys/fs/ext4/vda/trigger_fs_error; '
              f'{WRITE}; killall -CONT hb-resource')
    yield 'after an error it accepts none', wait_for(lines, refused, written)
    yield 'the group is restarted in place', wait_for(lines, stopped) and wait_for(lines, started)
    node.type(WRITE)
    yield 'the disk accepts writes again', wait_for(lines, written, refused)


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    with tempfile.TemporaryDirectory() as directory:
        scratch = pathlib.Path(directory)
        archive, disk = scratch / 'initramfs', scratch / 'disk.img'
        machine.make_initramfs(build, kernel, scratch / 'root', archive, modules=MODULES)
        subprocess.run(['mke2fs', '-q', '-t', 'ext4', '-e', 'remount-ro', disk, '16M'], check=True)
        lines = queue.Queue()
        drive = ['-drive', f'file={disk},if=virtio,format=raw']
        node = Machine('node1', machine.command(kernel, archive, 'case=disk', drive), lines)
        return machine.play(story(node, lines), {node.name: node})


if __name__ == '__main__':
    sys.exit(main())
