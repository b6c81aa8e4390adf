"""The package of dpkg-buildpackage is installed, upgraded, removed and purged.

This happens first in a root where systemd does not run, and then on two hosts whose cluster is up.
"""
import re
import shutil
import time

import pytest

from hosts import namespaces
from hosts.host import TREE, UNIT, run
from hosts.installed_pair import AUTHKEYS, DEADTIME, GRACE, HA_CF, HARESOURCES, InstalledPair
from stories.packages.debs import repacked

OLD, NEW = '0.0.9', '9.0.0'
RELEASES = re.findall(r'^\w+', (TREE / 'tests/releases.txt').read_text(encoding='utf-8'), re.M)
OLDEST_PEER = RELEASES.index('010415e6')  # a pair of an older release is upgraded while the suite is stopped


def fake_heartbeat(directory):
    """What matters of Debian's heartbeat: its version, its files at the same places, its stop."""
    tree = directory / 'heartbeat'
    for name, text in {'DEBIAN/control': 'Package: heartbeat\nVersion: 1:3.0.6-13\nArchitecture: all\n'
                                         'Maintainer: nobody <nobody@example.org>\nDescription: -\n',
                       'DEBIAN/conffiles': '/etc/ha.d/resource.d/IPaddr\n/etc/init.d/heartbeat\n',
                       'etc/ha.d/resource.d/IPaddr': '#!/bin/sh\n',
                       'etc/init.d/heartbeat': '#!/bin/sh\n# of heartbeat\n',
                       'usr/bin/cl_status': '#!/bin/sh\n# of heartbeat\n'}.items():
        namespaces.write(tree / name, text)
    namespaces.write(tree / 'DEBIAN/prerm', '#!/bin/sh\necho "$*" >/heartbeat-prerm\n', 0o755)
    target = directory / 'heartbeat.deb'
    run('dpkg-deb', '--root-owner-group', '-b', tree, target)
    shutil.rmtree(tree)
    return target


class Root:
    """A root directory of its own, without systemd running in it."""

    def __init__(self, debs, scratch):
        self.image = namespaces.Image(scratch)
        self.image.forget_services()
        for name in ('/usr/sbin/policy-rc.d', '/etc/ha.d', '/var/lib/ha-suite'):
            self.image.remove(name)
        run('mount', '-t', 'proc', 'proc', self.image.path('/proc'))
        (self.image.path('/srv/test')).mkdir(parents=True, exist_ok=True)
        run('mount', '--bind', debs, self.image.path('/srv/test'))

    def dpkg(self, *arguments):
        return self.image.chroot('dpkg', '--no-triggers', '--force-confold', *arguments)

    def install(self, name):
        return self.dpkg('-i', f'/srv/test/{name}')

    def apt_install(self, name):
        """From the file alone: this machine's sources are left out."""
        return self.image.chroot('env', 'LC_ALL=C', 'apt-get', '--yes', '--no-install-recommends',
                                 '-o', 'Dir::Etc::SourceList=-', '-o', 'Dir::Etc::SourceParts=-',
                                 '-o', 'DPkg::Options::=--force-confold', '-o', 'DPkg::Use-Pty=false',
                                 'install', f'/srv/test/{name}')

    def field(self, name):
        """Of the installed package."""
        return self.image.chroot('dpkg-query', '-W', '-f', f'${{{name}}}', 'ha-suite')

    def has(self, name):
        path = self.image.path(name)
        return path.exists() or path.is_symlink()

    def state(self, package):
        return self.image.chroot('dpkg-query', '-W', '-f', '${db:Status-Abbrev}', package).strip()


@pytest.fixture(scope='module')
def debs(build):
    """A directory with all packages, inside the scratch directory of the hosts."""
    package = next(build.glob('package/ha-suite_*.deb'))
    with namespaces.private() as scratch:
        debs = scratch / 'debs'
        debs.mkdir()
        for version in (OLD, NEW):
            repacked(package, version, debs)
        fake_heartbeat(debs)
        shutil.copy2(package, debs / 'ha-suite.deb')
        for release in RELEASES:
            shutil.copy2(build / f'releases/{release}.deb', debs)
        shutil.copy2(next(build.glob('package/ha-suite-witness_*.deb')), debs / 'ha-suite-witness.deb')
        yield debs


@pytest.fixture(scope='module')
def root(debs):
    return Root(debs, debs.parent / 'offline')


@pytest.fixture(scope='module')
def pair(debs):
    def install(image):
        image.path('/srv/test').mkdir(parents=True, exist_ok=True)
        shutil.copy2(debs / f'ha-suite_{OLD}.deb', image.path('/srv/test'))
        image.chroot('dpkg', '--no-triggers', '-i', f'/srv/test/ha-suite_{OLD}.deb')

    with InstalledPair(install, debs.parent) as pair:
        for deb in debs.iterdir():
            (pair.shared / deb.name).hardlink_to(deb)
        pair.boot()
        yield pair


ENABLED = ['/etc/systemd/system/multi-user.target.wants/ha-suite.service',
           '/etc/systemd/system/heartbeat.service']
ADMINS = {'/etc/ha.d/ha.cf': HA_CF, '/etc/ha.d/haresources': HARESOURCES, '/etc/ha.d/authkeys': AUTHKEYS}


def test_the_witness_needs_no_suite(root):
    root.install('ha-suite-witness.deb')
    assert not root.has('/usr/lib/ha-suite/hb-master'), 'the suite is installed too'
    for name in ('/usr/sbin/hb-witness', '/usr/lib/systemd/system/hb-witness.service',
                 '/usr/share/man/man8/hb-witness.8.gz', '/usr/share/doc/ha-suite-witness/witness.md',
                 '/etc/systemd/system/multi-user.target.wants/hb-witness.service'):
        assert root.has(name), f'{name} is not there'
    root.image.chroot('hb-witness', 'add', 'host', 'a,b', 'ab' * 32)
    assert root.image.chroot('hb-witness', 'list').startswith('a+b-'), 'it does not serve a and b'
    root.dpkg('--purge', 'ha-suite-witness')
    for name in ('/usr/sbin/hb-witness', '/var/lib/hb-witness'):
        assert not root.has(name), f'{name} is left'


def test_installs_on_a_clean_host(root):
    print(''.join(f'    {line}\n' for line in root.install(f'ha-suite_{OLD}.deb').splitlines()), end='')
    for name in ('/usr/bin/hactl', '/usr/lib/ha-suite/hb-master', '/usr/share/man/man8/hactl.8.gz',
                 '/usr/lib/systemd/catalog/ha-suite.catalog',
                 '/usr/share/doc/ha-suite/examples/ha.cf', '/usr/share/bash-completion/completions/hactl',
                 '/etc/ha.d/resource.d', '/etc/ha.d/rc.d', '/var/lib/ha-suite', '/etc/default/ha-suite', *ENABLED):
        assert root.has(name), f'{name} is not there'
    root.image.chroot('hactl', '--version')
    identity = root.image.chroot('id', 'hacluster')
    assert '(haclient)' in identity, identity
    assert (root.image.path('/var/lib/ha-suite').stat().st_mode & 0o777) == 0o700, 'its mode'
    assert not root.has('/etc/ha.d/ha.cf'), 'a configuration that nobody wrote'
    for package in ('resource-agents', 'curl'):
        assert package in root.field('Suggests'), f'{package} is not suggested'
        wanted = re.split(r'[\s,|]+', f"{root.field('Depends')} {root.field('Recommends')}")
        assert package not in wanted, f'apt would install {package}'


def test_an_upgrade_keeps_what_the_admin_wrote(root):
    for name, text in ADMINS.items():
        root.image.write(name, text, 0o600)
    root.image.write('/etc/default/ha-suite', 'UPGRADE=keep\n')
    root.image.write('/var/lib/ha-suite/generation', 'precious\n')
    root.install(f'ha-suite_{NEW}.deb')
    assert root.field('Version') == NEW, 'the version'
    for name, text in ADMINS.items():
        assert root.image.path(name).read_text() == text, f'{name} has changed'
    assert root.image.path('/etc/default/ha-suite').read_text() == 'UPGRADE=keep\n', 'the defaults changed'
    assert root.has('/var/lib/ha-suite/generation'), 'the generation is lost'


def test_remove_keeps_configuration_and_state(root):
    root.dpkg('--remove', 'ha-suite')
    assert root.state('ha-suite')[1] == 'c', root.state('ha-suite')
    assert not root.has('/usr/lib/ha-suite/hb-master') and not root.has('/usr/bin/hactl'), 'programs are left'
    for name in [*ADMINS, '/etc/default/ha-suite', '/var/lib/ha-suite/generation']:
        assert root.has(name), f'{name} is gone'


def test_purge_leaves_the_admins_files_and_nothing_else(root):
    root.dpkg('--purge', 'ha-suite')
    for name in ADMINS:
        assert root.has(name), f'{name} is gone'
    for name in ['/var/lib/ha-suite', '/etc/default/ha-suite', *ENABLED]:
        assert not root.has(name), f'{name} is left'


def test_without_files_of_an_admin_nothing_is_left(root):
    for name in ADMINS:
        root.image.remove(name)
    root.install(f'ha-suite_{NEW}.deb')
    root.dpkg('--purge', 'ha-suite')
    assert not root.has('/etc/ha.d'), '/etc/ha.d is left'


def test_apt_upgrades_every_release(root):
    for release in RELEASES:
        root.install(f'{release}.deb')
        for name, text in ADMINS.items():
            root.image.write(name, text, 0o600)
        root.image.write('/var/lib/ha-suite/generation', 'precious\n')
        before = root.field('Version')
        paths = [name for name in root.dpkg('-L', 'ha-suite').split() if not name.startswith('/usr/share/doc')]
        root.apt_install('ha-suite.deb')
        after = root.field('Version')
        root.image.chroot('stat', '--dereference', *(name for name in paths if '/man/' not in name))
        # apt installs a file of the same version too, but would never offer it.
        run('dpkg', '--compare-versions', after, 'gt', before)
        assert root.state('ha-suite') == 'ii', f'after {release} it is {root.state("ha-suite")}'
        told = root.image.chroot('hactl', '--version').strip()
        assert told == after, f'the package is {after} by debian/changelog, its programs are {told}'
        for name, text in ADMINS.items():
            assert root.image.path(name).read_text() == text, f'after {release} {name} has changed'
        for name in ('/var/lib/ha-suite/generation', *ENABLED):
            assert root.has(name), f'after {release} {name} is gone'
        root.dpkg('--purge', 'ha-suite')
    for name in ADMINS:
        root.image.remove(name)


def test_takes_the_place_of_heartbeat(root):
    root.install('heartbeat.deb')
    root.image.write('/etc/ha.d/ha.cf', HA_CF)
    root.install(f'ha-suite_{NEW}.deb')
    assert root.state('heartbeat')[1] == 'c', f'heartbeat is {root.state("heartbeat")}'
    assert root.image.path('/heartbeat-prerm').read_text().startswith('remove'), 'it was not stopped'
    assert root.image.path('/etc/ha.d/ha.cf').read_text() == HA_CF, 'ha.cf has changed'
    assert root.image.path('/usr/bin/cl_status').read_bytes().startswith(b'\x7fELF'), "heartbeat's cl_status"
    root.dpkg('--purge', 'heartbeat')
    assert root.has('/etc/ha.d/ha.cf'), 'ha.cf went with heartbeat'
    for name in ('/usr/bin/cl_status', '/etc/init.d/heartbeat', *ENABLED):
        assert root.has(name), f'{name} went with heartbeat'
    assert 'ha-suite.service' in root.image.chroot('cat', '/etc/init.d/heartbeat'), "heartbeat's init script"


def upgrade(node, policy, version):
    node.write('/etc/default/ha-suite', f'UPGRADE={policy}\n')
    text = node.run('dpkg', '--no-triggers', '--force-confold', '--force-downgrade', '-i',
                    f'/srv/test/ha-suite_{version}.deb')
    print(''.join(f'    {line}\n' for line in text.splitlines() if line.startswith('ha-suite:')), end='')
    return text


def in_maintenance(pair):
    return all(node.status()['groups'][0]['maintenance'] for node in pair.nodes.values())


def test_an_upgrade_restarts_nothing_by_itself(pair):
    node, _ = pair.settle()
    master, began = node.show(UNIT, 'MainPID'), time.monotonic()
    text = upgrade(node, 'later', NEW)
    assert 'hactl upgrade' in text, 'it does not say what is left to do'
    assert node.show(UNIT, 'MainPID') == master, 'it was restarted'
    assert pair.wait_for_owner() is node and not pair.scripts(began), 'the group was touched'
    assert f'ha-suite needs a restart on {node.name},' in node.run('hactl', 'status'), \
        'the status does not ask for the restart'
    node.run('systemctl', 'restart', UNIT)
    pair.settle()
    assert 'needs a restart' not in node.run('hactl', 'status'), 'the status still asks for a restart'


def test_handover_moves_the_group_and_restarts(pair):
    node, heir = pair.settle()
    master, began = node.show(UNIT, 'MainPID'), time.monotonic()
    upgrade(node, 'handover', OLD)
    pair.wait_active(node)
    assert node.show(UNIT, 'MainPID') != master, 'it was not restarted'
    assert pair.wait_for_owner() is heir, 'the group is where it was'
    told = [(where, verb) for where, verb, *_ in pair.scripts(began)]
    assert told == [(node.name, 'stop'), (heir.name, 'start')], f'the service was told {told}'


def test_handover_of_the_last_node_is_refused(pair):
    node, away = pair.settle()
    away.run('systemctl', 'stop', UNIT)
    master, began = node.show(UNIT, 'MainPID'), time.monotonic()
    text = upgrade(node, 'handover', NEW)
    assert 'not restarted' in text, 'it does not say that it was not restarted'
    assert node.show(UNIT, 'MainPID') == master, 'it was restarted'
    assert not pair.scripts(began), f'the service was told {pair.scripts(began)}'
    pair.settle()


def test_keep_restarts_and_the_group_runs_on(pair):
    node, _ = pair.settle()
    service, master = node.run('cat', '/run/recorder.pid'), node.show(UNIT, 'MainPID')
    began = time.monotonic()
    upgrade(node, 'keep', OLD)
    assert node.show(UNIT, 'MainPID') != master, 'it was not restarted'
    assert pair.wait_for_owner() is node, 'the group moved'
    assert node.run('cat', '/run/recorder.pid') == service, 'another service'
    assert not pair.scripts(began), f'the service was told {pair.scripts(began)}'
    assert not in_maintenance(pair), 'the maintenance was not ended'
    # It is looked after again.
    node.run('kill $(cat /run/recorder.pid)')
    pair.script('start', began, node)


def test_keep_leaves_an_admins_maintenance_alone(pair):
    node, _ = pair.settle()
    node.run('hactl', 'maintenance', 'on')
    master = node.show(UNIT, 'MainPID')
    upgrade(node, 'keep', NEW)
    assert node.show(UNIT, 'MainPID') != master, 'it was not restarted'
    assert pair.wait_for_owner() is node, 'the group moved'
    assert in_maintenance(pair), 'the maintenance of an admin was ended'
    node.run('hactl', 'maintenance', 'off')


def test_a_running_release_that_is_too_old_refuses_the_package(pair):
    package = f'/srv/test/ha-suite_{NEW}.deb'
    for release in RELEASES[:OLDEST_PEER]:
        for node in pair.nodes.values():
            node.run('dpkg', '--no-triggers', '--purge', 'ha-suite')
            node.run('dpkg', '--no-triggers', '-i', f'/srv/test/{release}.deb')
        owner, _ = pair.settle()
        began = time.monotonic()
        first = next(iter(pair.nodes.values()))
        assert first.call('dpkg', '--no-triggers', '-i', package)[0] != 0, f'{release} has been replaced'
        first.run('hactl', 'maintenance', 'on')
        for words in (('systemctl', 'stop', UNIT), ('dpkg', '--no-triggers', '-i', package),
                      ('systemctl', 'start', '--no-block', UNIT)):
            for node in pair.nodes.values():
                node.run(*words)
        for node in pair.nodes.values():
            pair.wait_active(node)
        first.run('hactl', 'maintenance', 'off')
        assert pair.wait_for_owner() is owner, f'after {release}, the group moved'
        assert not pair.scripts(began), f'over {release}, the service was told {pair.scripts(began)}'


def test_installing_over_each_release_keeps_the_group_running(pair):
    for release in RELEASES[OLDEST_PEER:]:
        for node in pair.nodes.values():
            node.run('dpkg', '--no-triggers', '--purge', 'ha-suite')
            node.run('dpkg', '--no-triggers', '-i', f'/srv/test/{release}.deb')
        owner, _ = pair.settle()
        began = time.monotonic()
        for node in pair.nodes.values():
            upgrade(node, 'later', NEW)
        assert pair.wait_for_owner() is owner, f'over {release}, the group moved'
        for node in pair.nodes.values():
            master = node.show(UNIT, 'MainPID')
            upgrade(node, 'keep', NEW)
            assert node.show(UNIT, 'MainPID') != master, f'{release} was not restarted'
            assert pair.wait_for_owner() is owner, f'after {release}, the group moved'
        assert not pair.scripts(began), f'over {release}, the service was told {pair.scripts(began)}'


def test_hactl_upgrade_goes_on_with_the_files_that_the_package_has_converted(pair):
    for node in pair.nodes.values():
        node.run('dpkg', '--no-triggers', '--purge', 'ha-suite')
        node.run('dpkg', '--no-triggers', '-i', f'/srv/test/{RELEASES[OLDEST_PEER]}.deb')
        (node.root / 'etc/ha.d/ha.cf').write_text(HA_CF, encoding='utf-16')
        (node.root / 'etc/ha.d/haresources').write_text(HARESOURCES.replace('::service', '::büro'), encoding='latin-1')
    owner, _ = pair.settle()
    began = time.monotonic()
    for node in pair.nodes.values():
        upgrade(node, 'later', NEW)
    owner.run('timeout', pair.patience, 'hactl', 'upgrade', '--yes')
    assert pair.wait_for_owner() is owner and not in_maintenance(pair)
    assert pair.on_both('cat /etc/ha.d/ha.cf') == [HA_CF] * 2
    assert not pair.scripts(began), f'the service was told {pair.scripts(began)}'


def test_removal_hands_over_first(pair):
    node, heir = pair.settle()
    began = time.monotonic()
    node.run('dpkg', '--no-triggers', '--remove', 'ha-suite')
    stopped = pair.script('stop', began, node)
    started = pair.script('start', began, heir, GRACE)
    assert started.at - stopped.at < DEADTIME, 'the heir waited, as if this had been a crash'
    assert not node.call('pidof', 'hb-master')[1].strip(), 'it still runs'
    pair.check_one_owner()
    # And back: installed, it waits to be started.
    began = time.monotonic()
    text = upgrade(node, 'later', NEW)
    assert 'hactl check' in text, 'it does not say what to do next'
    assert node.show(UNIT, 'ActiveState') == 'inactive', 'it started unasked'
    node.run('systemctl', 'start', UNIT)
    assert pair.wait_for_owner() is heir, 'the group moved'
