"""The options and fixtures of all stories, and the lines by which tools/check reads their results."""
import contextlib
import os
import pathlib
import signal
import tempfile
import time

import pytest

from hosts import namespaces
from hosts.host import TREE
from hosts.installed_pair import InstalledPair, meson_install
from hosts.pair import Pair
from hosts.waiting import TimeUp

SKIPPED = 77  # the exit code
outcomes = {'passed': [], 'failed': [], 'skipped': []}


def pytest_addoption(parser):
    parser.addoption('--build', default=TREE / 'build-check', help='the build directory, as tools/check leaves it')
    parser.addoption('--back-end', choices=['systemd', 'qemu'], default='systemd', help='of a story that takes either')
    parser.addoption('--runs', type=int, default=3, help='of the benchmark for DRBD')
    parser.addoption('--debian', default='trixie', help='of the hosts with MariaDB on DRBD')
    parser.addoption('--events', type=int, default=120, help='of the soak, at least 4')
    parser.addoption('--seconds', type=float, default=10, help='from one event of the soak to the next')
    parser.addoption('--minutes', type=float, default=10, help='of full load')
    parser.addoption('--polite', action='store_true', help='give that load the lowest priority, on a busy machine')
    parser.addoption('--moves', type=int, default=100, help='of a web pair with nginx; HAProxy gets a fifth of them')
    parser.addoption('--reboots', type=int, default=10, help='the same; HAProxy gets three tenths of them')
    parser.addoption('--download', type=float, default=300, help="the seconds of a web pair's long download")
    parser.addoption('--seed', type=int, default=1, help='of the blind faults')
    parser.addoption('--draws', type=int, default=100, help='of the blind faults, for all pairs together')
    parser.addoption('--fault', action='append', metavar='FAULT:ROLE', help='instead of the draws; may be repeated')
    parser.addoption('--at-once', type=int, help='so many pairs with blind faults; by default 3 for each processor')


@pytest.fixture(scope='session')
def build(request):
    return pathlib.Path(request.config.getoption('build')).resolve()


@pytest.fixture(scope='module')
def scratch():
    """A directory on a disk, for the images of guests. apt and initdb enter it as other users."""
    os.umask(0o022)
    with tempfile.TemporaryDirectory() as directory:
        os.chmod(directory, 0o755)
        yield pathlib.Path(directory)


@pytest.fixture(scope='module')
def pair(build):
    """Two hosts with systemd that run the build with one group, unless a file has its own. Its stories share them."""
    with namespaces.private() as scratch, InstalledPair(meson_install(build), scratch) as pair:
        pair.boot()
        yield pair


def pytest_configure():
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the hosts are switched off


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    report = (yield).get_result()
    if report.failed or report.skipped or call.when == 'call':
        outcomes[report.outcome].append(report)
    if not report.failed:
        return
    for pair in {each for each in item.funcargs.values() if isinstance(each, Pair)}:
        report.sections.append(('the hosts', pair.report(time.monotonic() - (time.time() - call.start))))
        if isinstance(pair, InstalledPair) and call.excinfo.errisinstance(TimeUp):
            with contextlib.suppress(AssertionError):  # see tests/check/stalls.py
                pair.check_one_owner()
                print(f'\ntime-out: {call.excinfo.value.since:.3f} {call.excinfo.value.until:.3f}')


def pytest_sessionfinish(session):
    if outcomes['skipped'] and session.exitstatus == 0:
        print(f'\nskipped: {outcomes["skipped"][0].longrepr[2].removeprefix("Skipped: ")}')
        session.exitstatus = SKIPPED


def pytest_unconfigure():
    print(f'{len(outcomes["passed"])} passed, {len(outcomes["failed"])} failed')
