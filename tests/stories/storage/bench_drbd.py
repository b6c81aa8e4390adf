"""How long a DRBD pair is without service after a power failure, with Heartbeat 3.0.6 and with the suite.

    pytest-3 tests/stories/storage/bench_drbd.py [--build=DIRECTORY] [--runs=3]

Both get the same machines and the same files, with dopd's lines and `fencing resource-only`. The time runs
from the power failure of the primary to the first acknowledged record of the other node. Heartbeat mounts
and adds the address with two short scripts, which are quicker than its own agents.
"""
import statistics
import time

from stories.storage import drbd

FILES = drbd.configuration('auto_failback off\n' + drbd.DOPD, drbd.OLD_HARESOURCES, 'resource-only')


def start_suite(pair):
    """Like Heartbeat, it is to take over without a proof."""
    pair.on_both('echo accept_disk_risk on >> /etc/ha.d/ha.cf; start-suite')
    drbd.wait_for_two_copies(pair, pair.node1)


def failover(image, start):
    with drbd.DrbdPair(image, FILES) as pair:
        pair.boot_with_equal_copies()
        start(pair)
        pair.wait_writes(pair.node1, 10)
        began = time.monotonic()
        pair.node1.power_off()
        pair.check_serves(pair.node2)
        return next(when for host, _, when in pair.acknowledged if host is pair.node2) - began


def test_failover(build, scratch, request):
    """They take turns, so that a change of this machine's load meets both."""
    image, starts = drbd.make_image(build, scratch), {'heartbeat': drbd.DrbdPair.start_heartbeat, 'suite': start_suite}
    times = {name: [] for name in starts}
    for _ in range(request.config.getoption('runs')):
        for name, start in starts.items():
            times[name].append(failover(image, start))
            print(f'{name}: {times[name][-1]:.2f} s')
    heartbeat, suite = map(statistics.median, times.values())
    print(f'medians at deadtime {drbd.DEADTIME} s: heartbeat {heartbeat:.2f} s, suite {suite:.2f} s; '
          f'suite / heartbeat: {suite / heartbeat:.2f}')
