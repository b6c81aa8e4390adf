"""The options and fixtures of all stories, and the lines by which tools/check reads their results."""
import contextlib
import pathlib
import signal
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


@pytest.fixture(scope='session')
def build(request):
    return pathlib.Path(request.config.getoption('build')).resolve()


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
