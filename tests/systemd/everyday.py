"""Everyday work on hosts with systemd: the playbook of the manual, and nodes that come and go."""
import concurrent.futures
import contextlib
import pathlib
import re
import signal
import subprocess
import time

import cluster as c
from cases import check
from machine import run

MANUAL = pathlib.Path(__file__).resolve().parents[2] / 'docs/guide'
FILES = ('authkeys', 'ha.cf', 'haresources')
WAIT_UNTIL_WELL = ('hactl', 'status', '--check', '--wait')


def changes_by_playbook(node):
    said = node.run('env', 'LC_ALL=C.UTF-8', 'HOME=/root', 'sh', '-c',
                    'ansible-playbook -i /root/play/hosts /root/play/ha.yml </dev/null 2>&1 | cat')
    check('failed=0' in said, said)
    return int(re.search(r'changed=(\d+)', said)[1])


def play_the_playbook(cluster):
    """Each node runs the playbook for itself, because the nodes have no ssh."""
    cluster.settle()
    playbook = re.search(r'```yaml\n(.*?)```', (MANUAL / 'ansible.md').read_text(encoding='utf-8'), re.S)[1]
    nodes = list(cluster.nodes.values())
    texts = {name: nodes[0].run('cat', f'/etc/ha.d/{name}') for name in FILES}
    for node in nodes:
        node.run('systemctl', 'stop', c.UNIT)
        node.write('/root/play/ha.yml', playbook)
        node.write('/root/play/hosts', f'[ha]\n{node.name} ansible_connection=local\n')
        for name, text in texts.items():
            node.write(f'/root/play/files/{name}', text)
            node.run('rm', f'/etc/ha.d/{name}')
    with concurrent.futures.ThreadPoolExecutor() as pool:
        check(all(pool.map(changes_by_playbook, nodes)), 'the first run has changed nothing')
        check(not any(pool.map(changes_by_playbook, nodes)), 'the second run has changed something')
    for node in nodes:
        node.run('chmod', '644', '/etc/ha.d/ha.cf', '/etc/ha.d/haresources')  # as the other cases have them
    nodes[0].write('/root/source', texts['ha.cf'] + 'deadtimer 5\n')
    code, said = nodes[0].call('hactl', 'check', '/root/source')
    check(code == 6 and 'deadtimer' in said, f'a wrong candidate: {code}: {said}')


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
