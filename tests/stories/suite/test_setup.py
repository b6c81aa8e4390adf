"""Everyday work on hosts with systemd: nodes that come and go."""
import contextlib
import re
import signal
import subprocess
import time

import cluster as c
from cases import check
from machine import run

WAIT_UNTIL_WELL = ('hactl', 'status', '--check', '--wait')


def add(cluster, member, host):
    """Adds the host with Heartbeat's command, which calls `hactl node add`."""
    member.run('rm', '-f', '/run/adding')
    member.run('systemd-run', '--quiet', '--property=StandardOutput=file:/run/adding',
               '/usr/share/heartbeat/hb_addnode', host.name)
    line = cluster.poll(lambda: re.search(r'hactl join .*', member.call('cat', '/run/adding')[1]), c.PATIENCE,
                        'hactl node add prints its line')
    check('All well' in host.run(*line[0].split()), f'{host.name} has not joined')
    member.run(*WAIT_UNTIL_WELL)


def fresh_host(cluster, name, number):
    host = cluster.make_host(name, number)
    (host.root / 'etc/ha.d/ha.cf').unlink()
    host.boot()
    cluster.wait_booted(host)
    host.run('systemctl', 'start', 'test-network.service')
    return host


@contextlib.contextmanager
def client_that_loses_nothing():
    """A client on the switch asks every millisecond. Only its last request may still be on its way."""
    run('ip', 'address', 'add', '10.77.0.200/24', 'dev', 'br-eth0')
    with subprocess.Popen(['ping', '-q', '-i', '0.001', '-w', '600', c.ADDRESS], stdout=subprocess.PIPE,
                          text=True) as ping:
        try:
            yield
        finally:
            ping.send_signal(signal.SIGINT)
            said = ping.communicate()[0]
            run('ip', 'address', 'del', '10.77.0.200/24', 'dev', 'br-eth0')
    sent, answered = map(int, re.search(r'(\d+) packets transmitted, (\d+) received', said).groups())
    print(f'the client got {answered} answers to {sent} requests')
    check(answered > 0 and sent - answered <= 1, said)


def change_the_nodes(cluster):
    """Two nodes become three, the third is replaced, and three become two. The address never leaves."""
    owner = cluster.nodes[cluster.settle()]
    owner.run(*WAIT_UNTIL_WELL)
    unit_began = owner.show(c.DAEMON, 'ActiveEnterTimestampMonotonic')
    began = time.monotonic()
    with client_that_loses_nothing(), contextlib.ExitStack() as at_the_end:
        for number in (4, 5):
            host = fresh_host(cluster, f'node{number}', number)
            at_the_end.callback(host.power_off)
            add(cluster, owner, host)
            if number == 4:
                host.power_off()
                cluster.journal(owner.name, 'node-dead', began, HB_NODE='node4')
                cluster.poll(lambda: owner.call('hactl', 'node', 'remove', 'node4', '--dry-run')[1].count('not learn')
                             or None, c.PATIENCE, 'node4 has left the view')
            owner.run('hactl', 'node', 'remove', host.name, '--yes')
            owner.run(*WAIT_UNTIL_WELL)
    moves = [e for e in cluster.watch.so_far() if e.kind == 'address' and c.ADDRESS in e.what and e.at >= began]
    check(not moves, f'the address has moved: {moves}')
    check(owner.show(c.DAEMON, 'ActiveEnterTimestampMonotonic') == unit_began, 'the service was restarted')
