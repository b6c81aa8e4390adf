"""Workers at the end of a group: systemd says which exits are normal, and a broken one stops nothing else."""
from hosts.installed_pair import DAEMON, HA_CF, HARESOURCES
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait

WORKER = 'worker.service'
# It exits after each batch of jobs, and fails while /run/broken exists.
WORKER_UNIT = """[Unit]
StartLimitIntervalSec=0
[Service]
ExecStart=/bin/sh -c 'echo >>/run/batches; sleep 0.2; ! test -e /run/broken'
Restart=always
RestartSec={pause}
"""


def install_worker(pair, pause, unit=WORKER_UNIT):
    for node in pair.nodes.values():
        node.write(f'/etc/systemd/system/{WORKER}', unit.format(pause=pause))
        node.run(': >/run/batches; systemctl daemon-reload')


def apply(node, haresources, more=''):
    node.write('/etc/ha.d/haresources', haresources)
    node.write('/etc/ha.d/ha.cf', HA_CF + more)
    node.run('hactl', 'apply')


def wait_for_batches(pair, node, count):
    node.run('sh', '-c', ': >/run/batches')
    wait(lambda: len(node.run('cat', '/run/batches')) >= count, f'{count} batches')


def test_a_worker_may_exit_after_each_batch_and_a_broken_one_stops_nothing(pair):
    first, second = pair.settle()
    line = f'node1 {ADDRESS}/24/eth0 {DAEMON}'
    install_worker(pair, '0')
    apply(first, f'{line} {WORKER}\n')
    wait_for_batches(pair, first, 6)
    install_worker(pair, '500ms')
    wait_for_batches(pair, first, 5)
    assert pair.owner() is first and not first.problems(), f'the exits count as failures: {first.problems()}'

    for node in first, second:
        node.run('touch', '/run/broken')
    wait(lambda: 'resource-restarting' in first.problems(), 'the worker is missed')
    assert pair.owner() is second, 'the group has not been tried on both nodes'
    daemon = second.show(DAEMON, 'InvocationID')
    for node in first, second:
        node.run('rm', '/run/broken')
    wait(lambda: 'resource-restarting' not in first.problems(), 'the worker is back')
    assert second.show(DAEMON, 'InvocationID') == daemon != '', 'the service before the worker was restarted'
    first.run('hactl', 'cleanup')
    apply(first, HARESOURCES)
    first.wait_well()


def test_a_worker_may_be_ended_by_its_time_limit(pair):
    owner, _ = pair.settle()
    install_worker(pair, '200ms', WORKER_UNIT.replace('sleep 0.2', 'sleep 600') + 'RuntimeMaxSec=500ms\n')
    apply(owner, f'node1 {ADDRESS}/24/eth0 {DAEMON} {WORKER}\n')
    wait_for_batches(pair, owner, 6)
    assert pair.owner() is owner and not owner.problems(), f'the ends count as failures: {owner.problems()}'
    apply(owner, HARESOURCES)
    owner.wait_well()


def test_a_worker_on_both_hosts_passes_its_check_between_two_batches(pair):
    owner, _ = pair.settle()
    install_worker(pair, '1h')
    owner.write('/etc/ha.d/ha.cf', f'{HA_CF}health all unit {WORKER}\n')
    for damage, code in ('true', 0), ('touch /run/broken', 7):
        owner.run(f'{damage}; systemctl restart {WORKER}')
        wait(lambda: owner.show(WORKER, 'SubState') == 'auto-restart', 'the batch ends')
        result = owner.call('hactl', 'health', 'test')
        assert result[0] == code, result
    owner.write('/etc/ha.d/ha.cf', HA_CF)
    owner.run(f'rm /run/broken; systemctl stop {WORKER}')
