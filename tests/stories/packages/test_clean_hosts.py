"""A new user installs the packages on clean hosts, and follows the README.

The name of a pair says where in the build directory its packages are, and which Debian each node runs.
Choose pairs with -k.
"""
import re
import time

import pytest

from hosts import namespaces
from hosts.clean_pair import PACKAGES, CleanPair, debs_in, prepare_root
from hosts.host import TREE, UNIT, run
from hosts.pair import printed
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait
from stories import recipes
from stories.packages import every_command
from stories.packages.debs import repacked

MIXED = 'release-bookworm-trixie'
# pytest keeps the stories of a pair in order only if that pair has the same place in both lists.
PAIRS = [MIXED, 'release-bookworm-bookworm', 'release-trixie-trixie', 'debs-trixie-trixie']
only_mixed = pytest.mark.parametrize('pair', [MIXED], indirect=True)


@pytest.fixture(scope='module', params=PAIRS)
def pair(request, build):
    folder, *suites = request.param.split('-')
    others = ['nginx', 'firewalld', 'ufw', 'rpm'] if request.param == MIXED else ['nginx']
    roots = {suite: prepare_root(build / 'roots' / suite, suite, debs_in(build / folder), others)
             for suite in set(suites)}
    with namespaces.private() as scratch, CleanPair([roots[each] for each in suites], build / folder, scratch) as pair:
        pair.boot()
        yield pair


def apt_install(pair, host, name, *others):
    if (pair.packages / 'apt').exists():
        host.run(recipes.Recipe('With apt', 'docs/guide/installing.md').shows('install'))
    else:
        name = f'{PACKAGES}/{name}_*.deb'
    host.run(' '.join(['apt install', name, *others]))


def test_apt_installs_the_suite(pair):
    for node in pair.nodes.values():
        apt_install(pair, node, 'ha-suite', 'nginx')
        assert node.show(UNIT, 'UnitFileState') == 'enabled', 'the unit is not enabled'
        programs = node.run('realpath -e /usr/lib/ha-suite/* /usr/lib/heartbeat/*').split()
        assert all(path.startswith(('/usr/libexec/', '/usr/bin/')) for path in programs), f'they lead to {programs}'
        versions = node.run('dpkg-query', '-Wf', '${Static-Built-Using}', 'ha-suite')
        for library in 'fmt', 'protobuf', 'sodium':
            assert library in versions, f'{library} is not among {versions}'
            node.run('test', '-s', f'/usr/share/doc/ha-suite/linked-in/lib{library}/copyright')


def test_the_first_five_minutes_work(pair):
    recipes.play_the_first_five_minutes(pair)


def test_a_witness_is_added_and_every_command_runs(pair):
    first, third = pair.nodes['node1'], pair.make_host('third', 3)
    pair.boot(third)
    apt_install(pair, third, 'ha-suite-witness')
    began = time.monotonic()
    said = first.run('hactl', 'witness', 'add', '10.77.0.3')
    third.run(*printed('hb-witness add', said).split())
    first.run(*printed('hactl apply', said).split())
    pair.journal(first, 'witness-counts', began)
    every_command.play(first)
    third.power_off()


@only_mixed
def test_the_printed_commands_open_firewalld(pair):
    first, second = pair.nodes.values()
    recipes.forget_pair(pair)
    for node in first, second:
        node.run('apt', 'install', 'firewalld')
    pair.begin(first, 'hactl', 'init', '--address', f'{ADDRESS}/24', 'nginx.service')

    def invitation(number):
        lines = re.findall(r'^ +hactl join .*', first.call('cat', '/run/init')[1], re.M)
        return lines[number].split() if len(lines) > number else None
    join = wait(lambda: invitation(0), 'hactl init prints its line')
    assert second.call(*join)[0] != 0, 'the firewall was open from the start'
    first.run(printed('firewall-cmd', first.run('cat', '/run/init')))
    second.run(printed('firewall-cmd', second.call(*join)[1]))
    second.run(*wait(lambda: invitation(1), 'hactl init prints a new line'))
    first.wait_well()
    for node in first, second:
        node.run('apt', 'purge', 'firewalld')


@only_mixed
def test_the_printed_command_opens_ufw(pair):
    first, second = pair.nodes.values()
    init = ['hactl', 'init', '--peer', 'node2']
    first.run('apt', 'install', 'ufw')
    assert 'ufw' not in first.run(*init), 'a disabled ufw is named'
    first.run('ufw', '--force', 'enable')
    first.run(printed('ufw', first.run(*init)))
    second.run('systemctl', 'restart', UNIT)
    first.wait_well()
    first.run('ufw', 'disable')


def test_a_purge_names_what_it_leaves_disabled(pair):
    node = pair.nodes['node1']
    said = node.run('dpkg', '--purge', 'ha-suite')
    assert 'systemctl enable --now nginx.service' in said, said


@only_mixed
def test_rpm_installs_upgrades_and_removes(pair):
    """rpm knows nothing of Debian's libraries, so it is told not to look for them."""
    node, peer = pair.nodes.values()
    node.run('apt', 'install', 'rpm')
    node.run('sed', '-i', '/^hareader:/d', '/etc/passwd')
    node.run('rpm', '--import', f'{PACKAGES}/ha-suite.asc')

    def rpm(words):
        said = node.run(f'rpm --nodeps {words}')
        assert 'scriptlet failed' not in said and 'NOKEY' not in said, said

    rpm(f'--install {PACKAGES}/rpm/*.$(uname -m).rpm')
    assert node.show(UNIT, 'UnitFileState') == 'enabled', 'the unit is not enabled'
    assert node.show('hb-witness', 'ActiveState') == 'active', 'the witness does not run'
    node.run('id hareader; test -d /run/ha-suite-drbd; rpm --verify --nodeps ha-suite')
    pair.on_both('systemctl', 'start', UNIT)
    pair.wait_for_owner()
    node.run('hactl', 'move', 'nginx', node.name)

    later = pair.shared / 'later'
    later.mkdir()
    run(TREE / 'tools/packaging/make-rpms',
        *(repacked(deb, '9.0.0', later) for deb in debs_in(pair.packages)), later)
    nginx, master = node.show('nginx', 'MainPID'), node.show(UNIT, 'MainPID')
    rpm('--upgrade /srv/test/later/*.rpm')
    assert node.show(UNIT, 'MainPID') == master, 'the upgrade has restarted the suite'
    wait(lambda: node.status()['nodes'][0]['restart_due'], 'the status asks for the restart')
    node.write('/etc/default/ha-suite', 'UPGRADE=keep\n')
    rpm(f'--upgrade --oldpackage {PACKAGES}/rpm/*.$(uname -m).rpm')
    assert node.show(UNIT, 'MainPID') != master, 'UPGRADE=keep has not restarted the suite'
    node.wait_well()
    assert node.show('nginx', 'MainPID') == nginx, 'the service was restarted'
    assert node.show(UNIT, 'UnitFileState') == 'enabled', 'the upgrade has disabled the unit'

    rpm('--erase ha-suite ha-suite-witness')
    recipes.wait_for_page(node, '/', 'nginx')
    assert peer.show('nginx', 'ActiveState') == 'active', 'the peer has not taken over'
    left = node.call('pidof hb-master hb-witness || true; find /usr /etc/systemd -name "*ha-suite*"')[1]
    assert not left, f'this is left: {left}'
    node.run('test', '-s', '/etc/ha.d/authkeys')
