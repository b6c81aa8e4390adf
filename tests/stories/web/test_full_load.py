"""Full CPU and disk load moves nothing in the README's pair, and fails no request."""
import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile
import time

import pytest

from hosts.admin_pair import prepare
from hosts.namespaces import die_with_parent
from hosts.systemd_pair import ADDRESS
from hosts.waiting import PATIENCE
from stories.web.web_clients import Load, has_failed
from stories.web.web_pair import web_pair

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


@pytest.fixture
def pair(build):
    with web_pair(prepare(build, ['nftables']), build / 'debs') as pair:
        yield pair


def step_back():
    """Where the kernel shares the processors by session, the priority of a process counts only within its own."""
    die_with_parent()
    os.setsid()
    with contextlib.suppress(FileNotFoundError):
        pathlib.Path('/proc/self/autogroup').write_text('19', encoding='utf-8')


@contextlib.contextmanager
def hogs(pair, is_polite):
    """The hosts' own disks are in memory, so the disk that has their programs gets a writer too."""
    lowest = ['chrt', '--idle', '0', 'ionice', '--class', 'idle'] if is_polite else []
    before = step_back if is_polite else die_with_parent
    started = []
    with tempfile.NamedTemporaryFile(dir=pair.roots[0].parent) as file, contextlib.ExitStack() as stack:
        for words in [*[[SPINNER]] * 2 * os.cpu_count(), [WRITER, file.name, '256'],
                      *([WRITER, node.root / 'var/tmp/load', '64'] for node in pair.nodes.values())]:
            process = stack.enter_context(subprocess.Popen([*lowest, sys.executable, '-c', *words], preexec_fn=before))
            stack.callback(process.kill)
            started.append(process)
        yield
        assert all(hog.poll() is None for hog in started), 'a part of the load has ended'


def idle_and_all_ticks():
    ticks = list(map(int, pathlib.Path('/proc/stat').read_text(encoding='utf-8').split()[1:9]))
    return ticks[3] + ticks[4], sum(ticks)


def test_full_load_moves_nothing(pair, pytestconfig):
    pair.follow_the_readme()
    answered, slowest = 0, 0.0

    def judge():
        nonlocal answered, slowest
        pair.check_no_move(began)
        for request in load.take():
            assert not has_failed(request) and request.server == owner, f'{owner} has not answered {request}'
            answered, slowest = answered + 1, max(slowest, request.ended - request.began)

    with Load(ADDRESS, patience=PATIENCE) as load, hogs(pair, pytestconfig.option.polite):
        owner, began, before = load.wait_served(*pair.nodes).server, time.monotonic(), idle_and_all_ticks()
        while time.monotonic() < began + 60 * pytestconfig.option.minutes:
            time.sleep(5)
            judge()
        idle, ticks = (now - then for now, then in zip(idle_and_all_ticks(), before))
    judge()
    pair.wait_well()
    warnings = [e for e in pair.watch.so_far()
                if e.at >= began and e.what and e.kind == 'journal' and int(e.fields['PRIORITY']) <= 4]
    print(f'       {answered} requests answered, the slowest in {slowest:.2f} s; the processors were '
          f'{100 - 100 * idle / ticks:.1f} % busy; the suite warned {len(warnings)} times:',
          *sorted({e.what for e in warnings}), flush=True)
