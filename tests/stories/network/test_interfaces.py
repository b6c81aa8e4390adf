"""Heartbeats and addresses on a bond of two cards, a VLAN device on it, and a dummy interface."""
import pytest

from hosts.qemu import REPLICATION, SERVICE, ip
from stories.things import TOGETHER, ThingPair

HARESOURCES = 'node1 10.1.1.100 on-bond\nnode1 10.1.2.100 on-vlan\nnode1 10.1.3.100/32/dummy0 on-dummy\n'
STARTED = [f'VM: started on-{kind}' for kind in ('bond', 'vlan', 'dummy')]
# As `ip -o address` says it.
ADDRESSES = ('bond0    inet 10.1.1.100/24 ', 'bond0.10    inet 10.1.2.100/24 ', 'dummy0    inet 10.1.3.100/32 ')
LINKS = ('bond0', 'bond0.10')
NETWORK = '''modprobe dummy numdummies=1
modprobe bonding mode=active-backup miimon=100
ip link set bond0 up
for card in eth0 eth1; do ip address flush dev $card; ip link set $card down; ip link set $card master bond0; done
ip link add link bond0 name bond0.10 type vlan id 10
subnet=1
for interface in bond0 bond0.10 dummy0; do
    ip address add 10.1.$subnet.$(hostname | tr -dc 0-9)/24 brd + dev $interface
    ip link set $interface up
    subnet=$((subnet + 1))
done
'''


@pytest.fixture(scope='module')
def pair(build, scratch):
    with ThingPair(build, scratch, TOGETHER + 'bcast bond0 bond0.10\n', HARESOURCES, ['8021q']) as pair:
        pair.image.put_modules(['dummy', 'bonding'])
        ip(*(f'link set {name}-{REPLICATION} master net{SERVICE}' for name in pair.nodes))
        yield pair


def check_addresses(host):
    shown = host.run('ip -o address')
    assert all(address in shown for address in ADDRESSES), shown


def all_links_are_up(pair):
    """By what was said of each one last."""
    def is_up(host, link):
        said = [line for line in host.console if f'Link {link} up.' in line or f'Link {link} dead.' in line]
        return said and ' up.' in said[-1]
    return all(is_up(node, f'{pair.other(node).name}:{link}') for node in pair.both for link in LINKS)


def test_each_address_is_on_its_interface(pair):
    pair.boot()
    pair.on_both(NETWORK)
    pair.on_both('start-suite')
    pair.wait(lambda: all_links_are_up(pair), 'they hear each other over the bond and its VLAN')
    pair.wait_said(pair.node1, *STARTED)
    assert not pair.node2.has_said('VM: started')
    check_addresses(pair.node1)


def test_the_loss_of_a_card_moves_nothing(pair):
    """It lasts longer than the deadtime, so what was lost would be missed by then."""
    since = len(pair.node1.console)
    pair.node1.run('cd /sys/class/net/bond0/bonding; was=$(cat active_slave); ip link set $was down; sleep 45; '
                   '[ "$(cat active_slave)" != $was ]')
    assert not pair.node2.has_said('VM: started') and not pair.node1.has_said('VM: stopped', since)
    check_addresses(pair.node1)
    assert all_links_are_up(pair)


def test_node2_takes_over(pair):
    pair.node1.power_off()
    pair.wait_said(pair.node2, *STARTED)
    check_addresses(pair.node2)
