#!/usr/bin/env python3
"""Heartbeats and addresses on a bond, a VLAN device and a dummy interface, in virtual machines.

    interfaces_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

Two machines have two cards each, all at one switch (a third qemu without a machine in it), and a bond
of both. node1 gets three groups, each with an address on another kind of interface. It loses a card,
which moves nothing; then it is switched off, and node2 takes over. The last line is
"N passed, N failed".
"""
import pathlib
import queue
import sys
import tempfile

import machine
from machine import Machine, wait_for

GROUPS = ('on-bond', 'on-vlan', 'on-dummy')
# As `ip -o address` says it.
ADDRESSES = ('bond0    inet 10.1.1.100/24 ', 'bond0.10    inet 10.1.2.100/24 ', 'dummy0    inet 10.1.3.100/32 ')
LINKS = ('bond0', 'bond0.10')
CARDS = {'node1': ('a', 'b'), 'node2': ('c', 'd')}


def is_up(console, link):
    """By what was said of it last."""
    words = [line for line in console if f'Link {link} up.' in line or f'Link {link} dead.' in line]
    return bool(words) and ' up.' in words[-1]


def story(machines, lines, start):
    """What is to be, and whether it is; each step needs those before it."""
    pairs = (('node1', 'node2'), ('node2', 'node1'))
    for name in CARDS:
        machines[name] = Machine(name, start(name), lines)
    up = {(name, f'Link {peer}:{link} up.') for link in LINKS for name, peer in pairs}
    started = {name: {(name, f'VM: started {group}') for group in GROUPS} for name in CARDS}
    stopped = {('node1', f'VM: stopped {group}') for group in GROUPS}

    def has_addresses(name):
        machines[name].type('ip -o address')
        return wait_for(lines, {(name, address) for address in ADDRESSES})

    yield ('they hear each other over the bond and its VLAN, and node1 has all groups',
           wait_for(lines, up | started['node1'], started['node2']))
    yield 'the addresses are on the right interfaces', has_addresses('node1')

    # Longer than the deadtime: what was lost would be missed by then.
    machines['node1'].type('cd /sys/class/net/bond0/bonding; was=$(cat active_slave); ip link set $was down; '
                           'sleep 45; [ $(cat active_slave) = $was ] || echo VM: another card carries')
    yield ('a card of its bond is down, and nothing moves',
           wait_for(lines, {('node1', 'VM: another card carries')}, started['node2'] | stopped)
           and has_addresses('node1'))
    yield 'they still hear each other on both ways', all(
        is_up(machines[name].story, f'{peer}:{link}') for link in LINKS for name, peer in pairs)

    machines['node1'].off()
    yield 'node1 is off, and node2 takes over', wait_for(lines, started['node2'])
    yield 'the addresses are on the right interfaces there', has_addresses('node2')


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    machines = {}
    with tempfile.TemporaryDirectory() as directory:
        scratch = pathlib.Path(directory)
        archive = scratch / 'initramfs'
        machine.make_initramfs(build, kernel, scratch / 'root', archive)
        wires = machine.switch(scratch, sum(CARDS.values(), ()))

        def start(name):
            return machine.command(kernel, archive, f'case=interfaces node={name}',
                                   machine.cards(scratch, name[-1], CARDS[name]))

        return machine.play(story(machines, queue.Queue(), start), machines, wires)


if __name__ == '__main__':
    sys.exit(main())
