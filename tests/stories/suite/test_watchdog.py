"""The kernel's softdog. Each story boots a node that is alone, and what is judged is whether the kernel resets it."""
import pytest

from hosts.waiting import wait
from stories.things import ALONE, ThingPair

HARMLESS = {
    'runs': ':',
    'clock': "date -s '2031-01-01 00:00:00'; sleep 5; date -s '2001-01-01 00:00:00'; sleep 5; [ -e /run/thing ]; "
             'ip address show dev eth0 | grep -q 10.0.0.5/',
    'stop': 'kill $(cat /run/master); while [ -e /proc/$(cat /run/master) ]; do sleep 1; done',
}
FATAL = {
    'killed': 'kill -9 $(pidof hb-master hb-comm hb-membership hb-resource)',
    'master': 'kill -9 $(cat /run/master)',
    'hangs': 'killall -STOP hb-resource',
    'stuck-stop': ': > /run/stuck; kill $(cat /run/master)',
}


@pytest.fixture(scope='module')
def pair(build, scratch):
    with ThingPair(build, scratch, ALONE + 'watchdog /dev/watchdog\n') as pair:
        pair.node1.save()
        yield pair


def boot_and_run(pair, script):
    pair.node1.power_off()
    pair.boot(pair.node1)
    pair.node1.run('start-suite')
    wait(lambda: pair.node1.has_said('VM: started thing'), 'the suite starts its group')
    pair.node1.run(script)


@pytest.mark.parametrize('case', HARMLESS)
def test_the_machine_is_not_reset(pair, case):
    boot_and_run(pair, HARMLESS[case])
    pair.node1.run('sleep 30')


@pytest.mark.parametrize('case', FATAL)
def test_the_machine_is_reset(pair, case):
    """The device runs off after eleven seconds, and a stop that fails is tried for some ten more."""
    boot_and_run(pair, FATAL[case])
    wait(lambda: not pair.node1.is_on(), 'the machine is reset', 90)
