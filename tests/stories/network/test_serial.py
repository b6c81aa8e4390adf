"""A serial line is the only thing between two virtual machines, with the kernel's own driver at both ends."""
import pytest

from hosts.qemu import CARDS
from stories.things import TOGETHER, ThingPair


@pytest.fixture
def pair(build, scratch):
    with ThingPair(build, scratch, TOGETHER + 'baud 19200\nserial /dev/ttyS3\n') as pair:
        for node, end in zip(pair.both, ('server=on,wait=off', 'reconnect=1')):
            node.cut(*CARDS)
            node.options += ['-chardev', f'socket,id=line,path={scratch}/line,{end}',
                             '-device', 'isa-serial,chardev=line,index=3,irq=5']
        yield pair


def test_heartbeats_on_a_serial_line(pair):
    node1, node2 = pair.both
    pair.boot()
    pair.on_both('start-suite')
    pair.wait_said(node1, 'Link node2:/dev/ttyS3 up.', 'VM: started thing')
    pair.wait_said(node2, 'Link node1:/dev/ttyS3 up.')
    assert not node2.has_said('VM: started thing')
    node1.power_off()
    pair.wait_said(node2, 'VM: started thing')
