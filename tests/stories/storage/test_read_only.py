"""An ext4 that accepts no writes after an error. Debian's kernel goes on showing such a mount as `rw`."""
import pytest

from hosts.host import run
from stories.things import ALONE, ThingPair

WRITE = 'mktemp /data/XXXXXX'


@pytest.fixture
def pair(build, scratch):
    with ThingPair(build, scratch, ALONE + 'accept_disk_risk on\n',
                   'node1 Filesystem::/dev/vda::/data::ext4 thing\n') as pair:
        run('mke2fs', '-q', '-t', 'ext4', '-e', 'remount-ro', pair.node1.add_disk('data'), '16M')
        yield pair


def test_the_disk_is_mounted_again(pair):
    node = pair.node1
    pair.boot(node)
    node.run('start-suite')
    pair.wait_said(node, 'VM: started thing')
    node.run(WRITE)
    since = len(node.console)
    node.run('killall -STOP hb-resource; echo trial > /sys/fs/ext4/vda/trigger_fs_error')
    assert not node.succeeds(WRITE)
    node.run('killall -CONT hb-resource')
    pair.wait_said(node, 'VM: stopped thing', 'VM: started thing', since=since)
    node.run(f'[ -e /run/thing ]; {WRITE}')
