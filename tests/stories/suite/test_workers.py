"""Workers at the end of a group: systemd says which exits are normal, and a broken one stops nothing else."""
import cluster as c
from cases import check
from everyday import WAIT_UNTIL_WELL
from web_pair import problems

WORKER = 'worker.service'
# It exits after each batch of jobs, and fails while /run/broken exists.
WORKER_UNIT = """[Unit]
StartLimitIntervalSec=0
[Service]
ExecStart=/bin/sh -c 'echo >>/run/batches; sleep 0.2; ! test -e /run/broken'
Restart=always
RestartSec={pause}
"""


def install_worker(cluster, pause, unit=WORKER_UNIT):
    for node in cluster.nodes.values():
        node.write(f'/etc/systemd/system/{WORKER}', unit.format(pause=pause))
        node.run('sh', '-ec', ': >/run/batches; systemctl daemon-reload')


def apply(node, haresources, more=''):
    node.write('/etc/ha.d/haresources', haresources)
    node.write('/etc/ha.d/ha.cf', c.HA_CF + more)
    node.run('hactl', 'apply')


def wait_for_batches(cluster, node, count):
    node.run('sh', '-c', ': >/run/batches')
    cluster.poll(lambda: len(node.run('cat', '/run/batches')) >= count or None, c.PATIENCE, f'{count} batches')


def a_worker_may_exit_after_each_batch_and_a_broken_one_stops_nothing(cluster):
    first = cluster.nodes[cluster.settle()]
    second = cluster.nodes[cluster.other(first.name)]
    line = f'node1 {c.ADDRESS}/24/eth0 {c.DAEMON}'
    install_worker(cluster, '0')
    apply(first, f'{line} {WORKER}\n')
    wait_for_batches(cluster, first, 6)
    install_worker(cluster, '500ms')
    wait_for_batches(cluster, first, 5)
    check(cluster.owner() == first.name and not problems(first), f'the exits count as failures: {problems(first)}')

    for node in first, second:
        node.run('touch', '/run/broken')
    cluster.poll(lambda: 'resource-restarting' in problems(first) or None, c.PATIENCE, 'the worker is missed')
    check(cluster.owner() == second.name, 'the group has not been tried on both nodes')
    daemon = second.show(c.DAEMON, 'InvocationID')
    for node in first, second:
        node.run('rm', '/run/broken')
    cluster.poll(lambda: 'resource-restarting' not in problems(first) or None, c.PATIENCE, 'the worker is back')
    check(second.show(c.DAEMON, 'InvocationID') == daemon != '', 'the service before the worker was restarted')
    first.run('hactl', 'cleanup')
    apply(first, c.HARESOURCES)
    first.run(*WAIT_UNTIL_WELL)


def a_worker_may_be_ended_by_its_time_limit(cluster):
    owner = cluster.nodes[cluster.settle()]
    install_worker(cluster, '200ms', WORKER_UNIT.replace('sleep 0.2', 'sleep 600') + 'RuntimeMaxSec=500ms\n')
    apply(owner, f'node1 {c.ADDRESS}/24/eth0 {c.DAEMON} {WORKER}\n')
    wait_for_batches(cluster, owner, 6)
    check(cluster.owner() == owner.name and not problems(owner), f'the ends count as failures: {problems(owner)}')
    apply(owner, c.HARESOURCES)
    owner.run(*WAIT_UNTIL_WELL)


def a_worker_on_both_hosts_passes_its_check_between_two_batches(cluster):
    owner = cluster.nodes[cluster.settle()]
    install_worker(cluster, '1h')
    owner.write('/etc/ha.d/ha.cf', f'{c.HA_CF}health all unit {WORKER}\n')
    for damage, code in ('true', 0), ('touch /run/broken', 7):
        owner.run('sh', '-ec', f'{damage}; systemctl restart {WORKER}')
        cluster.poll(lambda: owner.show(WORKER, 'SubState') == 'auto-restart' or None, c.PATIENCE, 'the batch ends')
        result = owner.call('hactl', 'health', 'test')
        check(result[0] == code, result)
    owner.write('/etc/ha.d/ha.cf', c.HA_CF)
    owner.run('sh', '-ec', f'rm /run/broken; systemctl stop {WORKER}')


CASES = [a_worker_may_exit_after_each_batch_and_a_broken_one_stops_nothing,
         a_worker_may_be_ended_by_its_time_limit,
         a_worker_on_both_hosts_passes_its_check_between_two_batches]
