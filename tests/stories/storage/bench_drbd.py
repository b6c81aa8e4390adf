#!/usr/bin/env python3
"""How long a DRBD pair is without service after a power failure, with Heartbeat 3.0.6 and with the suite.

    drbd_bench.py BUILD_DIRECTORY KERNEL_DIRECTORY [RUNS [heartbeat|suite]...]

Both get the same machines and the same files, with dopd's lines and `fencing resource-only`. The time runs
from the power failure of the primary to the first acknowledged record of the other node. Heartbeat mounts
and adds the address with two short scripts, which are quicker than its own agents.
"""
import os
import pathlib
import statistics
import sys
import tempfile
import time

import drbd_pair
from drbd_pair import NODES, Pair

FILES = drbd_pair.configuration('auto_failback off\n' + drbd_pair.DOPD, drbd_pair.OLD_HARESOURCES, 'resource-only')
STARTS = {
    'heartbeat': Pair.start_heartbeat,
    'suite': lambda pair: pair.start_suite(*NODES) and pair.gets_two_copies('node1'),
}


def failover(image, start):
    with Pair(image, FILES) as pair:
        if pair.on(*NODES) and pair.make_copies() and start(pair) and pair.writes('node1', 10):
            began = time.monotonic()
            pair.off('node1')
            if pair.writes('node2', 1) and not pair.lacks('node2'):
                return next(when for name, _, when in pair.acknowledged if name == 'node2') - began
        sys.exit('\n'.join([*pair.story, 'node2 did not take over with every record']))


def main():
    if len(sys.argv) < 3 or set(sys.argv[4:]) - set(STARTS):
        sys.exit(__doc__)
    build, kernel = (pathlib.Path(a).absolute() for a in sys.argv[1:3])
    times = {name: [] for name in sys.argv[4:] or STARTS}
    os.umask(0o022)
    drbd_pair.make_network()
    with tempfile.TemporaryDirectory() as directory:
        image = drbd_pair.Image(build, kernel, pathlib.Path(directory))
        # They take turns, so that a change of this machine's load meets both.
        for _ in range(int(sys.argv[3]) if len(sys.argv) > 3 else 3):
            for name, measured in times.items():
                measured.append(failover(image, STARTS[name]))
                print(f'{name}: {measured[-1]:.2f} s', flush=True)
    medians = {name: statistics.median(measured) for name, measured in times.items()}
    for name, median in medians.items():
        print(f'median of {name} at deadtime {drbd_pair.DEADTIME} s: {median:.2f} s')
    if len(medians) == len(STARTS):
        print(f'suite / heartbeat: {medians["suite"] / medians["heartbeat"]:.2f}')


if __name__ == '__main__':
    main()
