"""A cluster is set up, and gets and loses nodes and a witness."""
import contextlib
import re
import signal
import subprocess
import time

from hosts.host import UNIT, run
from hosts.installed_pair import DAEMON
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait


def test_two_fresh_hosts_become_a_cluster(pair):
    """As a new user does it: `hactl init`, and what it prints on the other host."""
    first, second = pair.nodes['node1'], pair.nodes['node2']
    for node in pair.nodes.values():
        node.run('systemctl', 'disable', '--now', '--quiet', UNIT)
        node.run('sh', '-c', 'rm -f /etc/ha.d/ha.cf /etc/ha.d/haresources /etc/ha.d/authkeys')
    code, said = first.call('hactl', 'init')
    assert code == 2 and '--address is missing' in said, said
    code, said = first.call('hactl', 'init', '--address', f'{ADDRESS}/24', 'nothing.service')
    assert code == 6 and 'nothing.service' in said, f'{code}: {said}'

    began = time.monotonic()
    pair.begin(first, 'hactl', 'init', '--address', f'{ADDRESS}/24', DAEMON)
    line = pair.invitation(first)
    code, said = second.call('hactl', 'join', line[2], '0' * 32)
    assert code == 3 and 'not using the same secret' in said, f'{code}: {said}'
    said = second.run(*line)
    print(f'    from the first command to the last answer: {time.monotonic() - began:.1f} s')
    assert 'All well: 2 nodes, 1 group.' in said and 'test-daemon is running on node1' in said, said
    assert pair.wait_for_owner() is first, 'it does not run on the first host'
    second.run('hactl', 'takeover', 'test')
    assert pair.wait_for_owner() is second, 'it was not taken over'

    # Again: the files stay, and a host that lost them gets them back.
    before = first.run('cat', '/etc/ha.d/ha.cf', '/etc/ha.d/haresources', '/etc/ha.d/authkeys')
    second.run('systemctl', 'stop', UNIT)
    second.run('rm', '-r', '/etc/ha.d/ha.cf', '/etc/ha.d/authkeys')
    pair.begin(first, 'hactl', 'init')
    assert 'All well' in second.run(*pair.invitation(first)), 'the repaired host is not back'
    after = first.run('cat', '/etc/ha.d/ha.cf', '/etc/ha.d/haresources', '/etc/ha.d/authkeys')
    assert after == before, 'the files of the first host have changed'


def add(pair, member, host):
    """Adds the host with Heartbeat's command, which calls `hactl node add`."""
    pair.begin(member, '/usr/share/heartbeat/hb_addnode', host.name)
    assert 'All well' in host.run(*pair.invitation(member)), f'{host.name} has not joined'
    member.wait_well()


@contextlib.contextmanager
def client_that_loses_nothing():
    """A client on the switch asks every millisecond. Only its last request may still be on its way."""
    run('ip', 'address', 'add', '10.77.0.200/24', 'dev', 'br-eth0')
    with subprocess.Popen(['ping', '-q', '-i', '0.001', '-w', '600', ADDRESS], stdout=subprocess.PIPE,
                          text=True) as ping:
        try:
            yield
        finally:
            ping.send_signal(signal.SIGINT)
            said = ping.communicate()[0]
            run('ip', 'address', 'del', '10.77.0.200/24', 'dev', 'br-eth0')
    sent, answered = map(int, re.search(r'(\d+) packets transmitted, (\d+) received', said).groups())
    print(f'the client got {answered} answers to {sent} requests')
    assert answered > 0 and sent - answered <= 1, said


def test_nodes_come_and_go_while_the_service_runs(pair):
    """Two nodes become three, the third is replaced, and three become two. The address never leaves."""
    owner, _ = pair.settle()
    owner.wait_well()
    unit_began = owner.show(DAEMON, 'ActiveEnterTimestampMonotonic')
    began = time.monotonic()
    with client_that_loses_nothing(), contextlib.ExitStack() as at_the_end:
        for number in (4, 5):
            host = pair.fresh_host(f'node{number}', number)
            at_the_end.callback(host.power_off)
            add(pair, owner, host)
            if number == 4:
                host.power_off()
                pair.journal(owner, 'node-dead', began, HB_NODE='node4')
                wait(lambda: owner.call('hactl', 'node', 'remove', 'node4', '--dry-run')[1].count('not learn'),
                     'node4 has left the view')
            owner.run('hactl', 'node', 'remove', host.name, '--yes')
            owner.wait_well()
    pair.check_no_move(began)
    assert owner.show(DAEMON, 'ActiveEnterTimestampMonotonic') == unit_began, 'the service was restarted'


def test_a_witness_is_set_up_as_the_readme_says(pair):
    owner, other = pair.settle()
    third = pair.fresh_host('third', 3)
    began = time.monotonic()
    third.run('systemctl', 'enable', '--now', 'hb-witness')
    said = owner.run('hactl', 'witness', 'add', '10.77.0.3')
    line = next(line.split() for line in said.splitlines() if 'hb-witness add' in line)
    third.run(*line)
    other.run('hactl', 'witness', 'add', *line)
    for node in (owner, other):
        node.run('hactl', 'reload')
    for node in (owner, other):
        pair.journal(node, 'witness-counts', began)
    print(f'    from the first command until it counts: {time.monotonic() - began:.1f} s')
    pair.check_no_move(began)
    wait(lambda: 'votes for neither node' in third.run('hb-witness', 'list'), 'the witness has begun a round')
    wait(lambda: ', in use' in other.run('hactl', 'status'), 'the status shows it')
    owner.power_off()
    pair.journal(other, 'witness-vote', began)
    pair.address_change('+', began, other)
