"""A move and a failover of a new pair. The story is the same for both values of --back-end."""
import pytest

from hosts import namespaces
from hosts.installed_pair import InstalledPair, meson_install
from hosts.qemu import DebianPair
from hosts.qemu_images import DebianImage
from stories.recipes import forget_pair


@pytest.fixture
def pair(build, scratch, request):
    if request.config.getoption('back_end') == 'qemu':
        with DebianPair(DebianImage(build, scratch, 'bookworm', modules=['tcp_diag'])) as pair:
            yield pair
    else:
        with namespaces.private() as memory, InstalledPair(meson_install(build), memory) as pair:
            yield pair


def serves(pair, host):
    return f' {pair.address}/' in host.run('ip -o address') and host.succeeds('systemctl is-active small.service')


def test_the_survivor_of_a_power_cut_has_the_address(pair):
    first, second = pair.nodes.values()
    pair.boot()
    forget_pair(pair)
    for node in first, second:
        node.write('/etc/systemd/system/small.service', '[Service]\nExecStart=/bin/sleep infinity\n')
    pair.begin(first, 'hactl', 'init', '--address', f'{pair.address}/24', 'small.service')
    second.run(*pair.invitation(first))
    pair.wait_well()
    assert serves(pair, first) and not serves(pair, second)

    first.run('hactl move small node2')
    assert pair.wait_for_owner() is second
    assert serves(pair, second) and not serves(pair, first)

    second.power_off()
    pair.wait(lambda: serves(pair, first), 'the survivor has the address and runs the unit')
