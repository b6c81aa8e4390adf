#!/usr/bin/env python3
"""An hour of full CPU and disk load moves nothing in the README's pair, and fails no request.

The last line is "N passed, N failed"; exit code 77, with the reason, where this machine cannot do it.
"""
import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile
import time

from admin_hosts import c, check, machine
from web_clients import PATIENCE, Load, has_failed
from web_hosts import arguments, make_hosts

SPINNER = 'while True: pass'
# It writes one file of that many MiB again and again.
WRITER = '''import os, sys
block = os.urandom(1 << 20)
while True:
    with open(sys.argv[1], 'wb', buffering=0) as file:
        for _ in range(int(sys.argv[2])):
            file.write(block)
        os.fsync(file.fileno())
'''


def step_back():
    """Where the kernel shares the processors by session, the priority of a process counts only within its own."""
    machine.die_with_parent()
    os.setsid()
    with contextlib.suppress(FileNotFoundError):
        pathlib.Path('/proc/self/autogroup').write_text('19', encoding='utf-8')


@contextlib.contextmanager
def hogs(hosts):
    """The hosts' own disks are in memory, so the disk that has their programs gets a writer too."""
    lowest = ['chrt', '--idle', '0', 'ionice', '--class', 'idle'] if hosts.given.polite else []
    before = step_back if hosts.given.polite else machine.die_with_parent
    with tempfile.NamedTemporaryFile(dir=hosts.given.roots) as file, contextlib.ExitStack() as stack:
        for words in [*[[SPINNER]] * 2 * os.cpu_count(), [WRITER, file.name, '256'],
                      *([WRITER, node.root / 'var/tmp/load', '64'] for node in hosts.nodes.values())]:
            process = stack.enter_context(subprocess.Popen([*lowest, sys.executable, '-c', *words], preexec_fn=before))
            stack.callback(lambda hog=process: check(hog.poll() is None, f'{hog.args} has ended') or hog.kill())
        yield


def idle_and_all_ticks():
    ticks = list(map(int, pathlib.Path('/proc/stat').read_text(encoding='utf-8').split()[1:9]))
    return ticks[3] + ticks[4], sum(ticks)


def full_load_moves_nothing(hosts):
    hosts.follow_the_readme()
    answered, slowest = 0, 0.0

    def judge():
        nonlocal answered, slowest
        hosts.check_no_move(began)
        for request in load.take():
            check(not has_failed(request) and request.server == owner, f'{owner} has not answered {request}')
            answered, slowest = answered + 1, max(slowest, request.ended - request.began)

    with Load(c.ADDRESS, patience=PATIENCE) as load, hogs(hosts):
        owner, began, before = load.wait_served(*hosts.nodes).server, time.monotonic(), idle_and_all_ticks()
        while time.monotonic() < began + 60 * hosts.given.minutes:
            time.sleep(5)
            judge()
        idle, ticks = (now - then for now, then in zip(idle_and_all_ticks(), before))
    judge()
    hosts.wait_well()
    warnings = [e for e in hosts.watch.so_far()
                if e.at >= began and e.what and e.kind == 'journal' and int(e.fields['PRIORITY']) <= 4]
    print(f'       {answered} requests answered, the slowest in {slowest:.2f} s; the processors were '
          f'{100 - 100 * idle / ticks:.1f} % busy; the suite warned {len(warnings)} times:',
          *sorted({e.what for e in warnings}), flush=True)


def main():
    parser = arguments(__doc__)
    parser.add_argument('--minutes', type=float, default=60)
    parser.add_argument('--polite', action='store_true',
                        help='give the load the lowest priority, on a machine that other work keeps busy')
    return make_hosts(parser.parse_args()).play([full_load_moves_nothing], [])


if __name__ == '__main__':
    sys.exit(main())
