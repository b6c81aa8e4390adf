#!/usr/bin/env python3
"""A serial line between two virtual machines, with the kernel's own driver at both ends.

    serial_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

It is the only thing between them. node1 gets the group, node2 does not while it hears node1; then
node1 is switched off, and node2 takes over. The last line is "N passed, N failed".
"""
import pathlib
import queue
import sys
import tempfile

import machine
from machine import Machine, wait_for


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    passed = failed = 0
    machines = {}
    lines = queue.Queue()

    def judge(what, good):
        nonlocal passed, failed
        print(f'{"ok    " if good else "FAILED"} {what}', flush=True)
        passed += good
        failed += not good
        return good

    with tempfile.TemporaryDirectory() as scratch:
        archive = pathlib.Path(scratch) / 'initramfs'
        machine.make_initramfs(build, kernel, pathlib.Path(scratch) / 'root', archive)
        line = pathlib.Path(scratch) / 'line'
        ends = {'node1': f'socket,id=line,path={line},server=on,wait=off',
                'node2': f'socket,id=line,path={line},reconnect=1'}
        try:
            for name, end in ends.items():
                machines[name] = Machine(name, machine.command(
                    kernel, archive, f'case=serial node={name}',
                    ['-chardev', end, '-serial', 'chardev:line']), lines)
            up = {('node1', 'Link node2:/dev/ttyS1 up.'), ('node2', 'Link node1:/dev/ttyS1 up.')}
            taken = {('node2', 'node2 has the group')}
            if judge('they hear each other, and node1 has the group',
                     wait_for(lines, up | {('node1', 'node1 has the group')}, taken)):
                machines['node1'].off()
                judge('node1 is off, and node2 takes over', wait_for(lines, taken))
        finally:
            for m in machines.values():
                m.off()
    return machine.conclude(machines.values(), passed, failed)


if __name__ == '__main__':
    sys.exit(main())
