#!/usr/bin/env python3
"""The Debian package: installed, upgraded, removed and purged, first on a root without systemd running, then
on two hosts whose cluster is up (tests/systemd).

    package_test.py DIRECTORY RELEASES [CASE]...

DIRECTORY has the package (build_package.py), RELEASES those of earlier releases (build_releases.py). The last
line is "N passed, N failed"; exit code 77, with the reason, where this machine cannot do it.
"""
import pathlib
import re
import shutil
import sys
import time

from build_releases import OLDEST_PEER, releases

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'systemd'))
import cases  # noqa: E402
import cluster as c  # noqa: E402
import machine  # noqa: E402
from cases import check  # noqa: E402

OLD, NEW = '0.0.9', '9.0.0'
OFFLINE, ONLINE = [], []


def offline(function):
    OFFLINE.append(function)
    return function


def online(function):
    ONLINE.append(function)
    return function


def repacked(package, version, directory):
    """The same package under another version."""
    tree = directory / f'tree-{version}'
    machine.run('dpkg-deb', '-R', package, tree)
    control = tree / 'DEBIAN/control'
    lines = control.read_text(encoding='utf-8').splitlines(keepends=True)
    control.write_text(''.join(f'Version: {version}\n' if line.startswith('Version:') else line
                               for line in lines), encoding='utf-8')
    target = directory / f'{package.name.split("_")[0]}_{version}.deb'
    machine.run('dpkg-deb', '--root-owner-group', '-Znone', '-b', tree, target)
    shutil.rmtree(tree)
    return target


def fake_heartbeat(directory):
    """What matters of Debian's heartbeat: its version, its files at the same places, its stop."""
    tree = directory / 'heartbeat'
    for name, text in {'DEBIAN/control': 'Package: heartbeat\nVersion: 1:3.0.6-13\nArchitecture: all\n'
                                         'Maintainer: nobody <nobody@example.org>\nDescription: -\n',
                       'DEBIAN/conffiles': '/etc/ha.d/resource.d/IPaddr\n/etc/init.d/heartbeat\n',
                       'etc/ha.d/resource.d/IPaddr': '#!/bin/sh\n',
                       'etc/init.d/heartbeat': '#!/bin/sh\n# of heartbeat\n',
                       'usr/bin/cl_status': '#!/bin/sh\n# of heartbeat\n'}.items():
        machine.write(tree / name, text)
    machine.write(tree / 'DEBIAN/prerm', '#!/bin/sh\necho "$*" >/heartbeat-prerm\n', 0o755)
    target = directory / 'heartbeat.deb'
    machine.run('dpkg-deb', '--root-owner-group', '-b', tree, target)
    shutil.rmtree(tree)
    return target


class Root:
    """A root directory of its own, without systemd running in it."""

    def __init__(self, debs, scratch):
        self.debs = debs
        self.image = machine.Image(scratch)
        self.image.forget_services()
        for name in ('/usr/sbin/policy-rc.d', '/etc/ha.d', '/var/lib/ha-suite'):
            self.image.remove(name)
        machine.run('mount', '-t', 'proc', 'proc', self.image.path('/proc'))
        (self.image.path('/srv/test')).mkdir(parents=True, exist_ok=True)
        machine.run('mount', '--bind', debs, self.image.path('/srv/test'))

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


ENABLED = ['/etc/systemd/system/multi-user.target.wants/ha-suite.service',
           '/etc/systemd/system/heartbeat.service']
ADMINS = {'/etc/ha.d/ha.cf': c.HA_CF, '/etc/ha.d/haresources': c.HARESOURCES, '/etc/ha.d/authkeys': c.AUTHKEYS}


@offline
def the_witness_needs_no_suite(root):
    root.install('ha-suite-witness.deb')
    check(not root.has('/usr/lib/ha-suite/hb-master'), 'the suite is installed too')
    for name in ('/usr/sbin/hb-witness', '/usr/lib/systemd/system/hb-witness.service',
                 '/usr/share/man/man8/hb-witness.8.gz', '/usr/share/doc/ha-suite-witness/witness.md',
                 '/etc/systemd/system/multi-user.target.wants/hb-witness.service'):
        check(root.has(name), f'{name} is not there')
    root.image.chroot('hb-witness', 'add', 'host', 'a,b', 'ab' * 32)
    check(root.image.chroot('hb-witness', 'list').startswith('a+b-'), 'it does not serve a and b')
    root.dpkg('--purge', 'ha-suite-witness')
    for name in ('/usr/sbin/hb-witness', '/var/lib/hb-witness'):
        check(not root.has(name), f'{name} is left')


@offline
def installs_on_a_clean_host(root):
    print(''.join(f'    {line}\n' for line in root.install(f'ha-suite_{OLD}.deb').splitlines()), end='')
    for name in ('/usr/bin/hactl', '/usr/lib/ha-suite/hb-master', '/usr/share/man/man8/hactl.8.gz',
                 '/usr/lib/systemd/catalog/ha-suite.catalog',
                 '/usr/share/doc/ha-suite/examples/ha.cf', '/usr/share/bash-completion/completions/hactl',
                 '/etc/ha.d/resource.d', '/etc/ha.d/rc.d', '/var/lib/ha-suite', '/etc/default/ha-suite', *ENABLED):
        check(root.has(name), f'{name} is not there')
    root.image.chroot('hactl', '--version')
    identity = root.image.chroot('id', 'hacluster')
    check('(haclient)' in identity, identity)
    check((root.image.path('/var/lib/ha-suite').stat().st_mode & 0o777) == 0o700, 'its mode')
    check(not root.has('/etc/ha.d/ha.cf'), 'a configuration that nobody wrote')
    for package in ('resource-agents', 'curl'):
        check(package in root.field('Suggests'), f'{package} is not suggested')
        wanted = re.split(r'[\s,|]+', f"{root.field('Depends')} {root.field('Recommends')}")
        check(package not in wanted, f'apt would install {package}')


@offline
def an_upgrade_keeps_what_the_admin_wrote(root):
    for name, text in ADMINS.items():
        root.image.write(name, text, 0o600)
    root.image.write('/etc/default/ha-suite', 'UPGRADE=keep\n')
    root.image.write('/var/lib/ha-suite/generation', 'precious\n')
    root.install(f'ha-suite_{NEW}.deb')
    check(root.field('Version') == NEW, 'the version')
    for name, text in ADMINS.items():
        check(root.image.path(name).read_text() == text, f'{name} has changed')
    check(root.image.path('/etc/default/ha-suite').read_text() == 'UPGRADE=keep\n', 'the defaults changed')
    check(root.has('/var/lib/ha-suite/generation'), 'the generation is lost')


@offline
def remove_keeps_configuration_and_state(root):
    root.dpkg('--remove', 'ha-suite')
    check(root.state('ha-suite')[1] == 'c', root.state('ha-suite'))
    check(not root.has('/usr/lib/ha-suite/hb-master') and not root.has('/usr/bin/hactl'), 'programs are left')
    for name in [*ADMINS, '/etc/default/ha-suite', '/var/lib/ha-suite/generation']:
        check(root.has(name), f'{name} is gone')


@offline
def purge_leaves_the_admins_files_and_nothing_else(root):
    root.dpkg('--purge', 'ha-suite')
    for name in ADMINS:
        check(root.has(name), f'{name} is gone')
    for name in ['/var/lib/ha-suite', '/etc/default/ha-suite', *ENABLED]:
        check(not root.has(name), f'{name} is left')


@offline
def without_files_of_an_admin_nothing_is_left(root):
    for name in ADMINS:
        root.image.remove(name)
    root.install(f'ha-suite_{NEW}.deb')
    root.dpkg('--purge', 'ha-suite')
    check(not root.has('/etc/ha.d'), '/etc/ha.d is left')


@offline
def apt_upgrades_every_release(root):
    for release in releases():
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
        machine.run('dpkg', '--compare-versions', after, 'gt', before)
        check(root.state('ha-suite') == 'ii', f'after {release} it is {root.state("ha-suite")}')
        told = root.image.chroot('hactl', '--version').strip()
        check(told == after, f'the package is {after} by debian/changelog, its programs are {told}')
        for name, text in ADMINS.items():
            check(root.image.path(name).read_text() == text, f'after {release} {name} has changed')
        for name in ('/var/lib/ha-suite/generation', *ENABLED):
            check(root.has(name), f'after {release} {name} is gone')
        root.dpkg('--purge', 'ha-suite')
    for name in ADMINS:
        root.image.remove(name)


@offline
def takes_the_place_of_heartbeat(root):
    root.install('heartbeat.deb')
    root.image.write('/etc/ha.d/ha.cf', c.HA_CF)
    root.install(f'ha-suite_{NEW}.deb')
    check(root.state('heartbeat')[1] == 'c', f'heartbeat is {root.state("heartbeat")}')
    check(root.image.path('/heartbeat-prerm').read_text().startswith('remove'), 'it was not stopped')
    check(root.image.path('/etc/ha.d/ha.cf').read_text() == c.HA_CF, 'ha.cf has changed')
    check(root.image.path('/usr/bin/cl_status').read_bytes().startswith(b'\x7fELF'), "heartbeat's cl_status")
    root.dpkg('--purge', 'heartbeat')
    check(root.has('/etc/ha.d/ha.cf'), 'ha.cf went with heartbeat')
    for name in ('/usr/bin/cl_status', '/etc/init.d/heartbeat', *ENABLED):
        check(root.has(name), f'{name} went with heartbeat')
    check('ha-suite.service' in root.image.chroot('cat', '/etc/init.d/heartbeat'), "heartbeat's init script")


def upgrade(node, policy, version):
    node.write('/etc/default/ha-suite', f'UPGRADE={policy}\n')
    text = node.run('dpkg', '--no-triggers', '--force-confold', '--force-downgrade', '-i',
                    f'/srv/test/ha-suite_{version}.deb')
    print(''.join(f'    {line}\n' for line in text.splitlines() if line.startswith('ha-suite:')), end='')
    return text


@online
def an_upgrade_restarts_nothing_by_itself(cluster):
    owner = cluster.settle()
    node = cluster.nodes[owner]
    master, began = node.show(c.UNIT, 'MainPID'), time.monotonic()
    text = upgrade(node, 'later', NEW)
    check('hactl upgrade' in text, 'it does not say what is left to do')
    check(node.show(c.UNIT, 'MainPID') == master, 'it was restarted')
    check(cluster.wait_for_owner() == owner and not cluster.scripts(began), 'the group was touched')
    check(f'ha-suite needs a restart on {owner},' in node.run('hactl', 'status'),
          'the status does not ask for the restart')
    node.run('systemctl', 'restart', c.UNIT)
    cluster.settle()
    check('needs a restart' not in node.run('hactl', 'status'), 'the status still asks for a restart')


@online
def handover_moves_the_group_and_restarts(cluster):
    owner = cluster.settle()
    node, heir = cluster.nodes[owner], cluster.other(owner)
    master, began = node.show(c.UNIT, 'MainPID'), time.monotonic()
    upgrade(node, 'handover', OLD)
    cluster.wait_active(node)
    check(node.show(c.UNIT, 'MainPID') != master, 'it was not restarted')
    check(cluster.wait_for_owner() == heir, 'the group is where it was')
    told = [(where, verb) for where, verb, *_ in cluster.scripts(began)]
    check(told == [(owner, 'stop'), (heir, 'start')], f'the service was told {told}')


@online
def handover_of_the_last_node_is_refused(cluster):
    owner = cluster.settle()
    node, away = cluster.nodes[owner], cluster.nodes[cluster.other(owner)]
    away.run('systemctl', 'stop', c.UNIT)
    master, began = node.show(c.UNIT, 'MainPID'), time.monotonic()
    text = upgrade(node, 'handover', NEW)
    check('not restarted' in text, 'it does not say that it was not restarted')
    check(node.show(c.UNIT, 'MainPID') == master, 'it was restarted')
    check(not cluster.scripts(began), f'the service was told {cluster.scripts(began)}')
    cluster.settle()


@online
def keep_restarts_and_the_group_runs_on(cluster):
    owner = cluster.settle()
    node = cluster.nodes[owner]
    service, master = node.run('cat', '/run/recorder.pid'), node.show(c.UNIT, 'MainPID')
    began = time.monotonic()
    upgrade(node, 'keep', OLD)
    check(node.show(c.UNIT, 'MainPID') != master, 'it was not restarted')
    check(cluster.wait_for_owner() == owner, 'the group moved')
    check(node.run('cat', '/run/recorder.pid') == service, 'another service')
    check(not cluster.scripts(began), f'the service was told {cluster.scripts(began)}')
    check(not cluster.in_maintenance(), 'the maintenance was not ended')
    # It is looked after again.
    node.run('sh', '-c', 'kill $(cat /run/recorder.pid)')
    cluster.script('start', began, owner)


@online
def keep_leaves_an_admins_maintenance_alone(cluster):
    owner = cluster.settle()
    node = cluster.nodes[owner]
    node.run('hactl', 'maintenance', 'on')
    master = node.show(c.UNIT, 'MainPID')
    upgrade(node, 'keep', NEW)
    check(node.show(c.UNIT, 'MainPID') != master, 'it was not restarted')
    check(cluster.wait_for_owner() == owner, 'the group moved')
    check(cluster.in_maintenance(), 'the maintenance of an admin was ended')
    node.run('hactl', 'maintenance', 'off')


@online
def a_running_release_that_is_too_old_refuses_the_package(cluster):
    package = f'/srv/test/ha-suite_{NEW}.deb'
    for release in releases()[:releases().index(OLDEST_PEER)]:
        for node in cluster.nodes.values():
            node.run('dpkg', '--no-triggers', '--purge', 'ha-suite')
            node.run('dpkg', '--no-triggers', '-i', f'/srv/test/{release}.deb')
        owner = cluster.settle()
        began = time.monotonic()
        first = next(iter(cluster.nodes.values()))
        check(first.call('dpkg', '--no-triggers', '-i', package)[0] != 0, f'{release} has been replaced')
        first.run('hactl', 'maintenance', 'on')
        for words in (('systemctl', 'stop', c.UNIT), ('dpkg', '--no-triggers', '-i', package),
                      ('systemctl', 'start', '--no-block', c.UNIT)):
            for node in cluster.nodes.values():
                node.run(*words)
        for node in cluster.nodes.values():
            cluster.wait_active(node)
        first.run('hactl', 'maintenance', 'off')
        check(cluster.wait_for_owner() == owner, f'after {release}, the group moved')
        check(not cluster.scripts(began), f'over {release}, the service was told {cluster.scripts(began)}')


@online
def installing_over_each_release_keeps_the_group_running(cluster):
    for release in releases()[releases().index(OLDEST_PEER):]:
        for node in cluster.nodes.values():
            node.run('dpkg', '--no-triggers', '--purge', 'ha-suite')
            node.run('dpkg', '--no-triggers', '-i', f'/srv/test/{release}.deb')
        owner = cluster.settle()
        began = time.monotonic()
        for node in cluster.nodes.values():
            upgrade(node, 'later', NEW)
        check(cluster.wait_for_owner() == owner, f'over {release}, the group moved')
        for node in cluster.nodes.values():
            master = node.show(c.UNIT, 'MainPID')
            upgrade(node, 'keep', NEW)
            check(node.show(c.UNIT, 'MainPID') != master, f'{release} was not restarted')
            check(cluster.wait_for_owner() == owner, f'after {release}, the group moved')
        check(not cluster.scripts(began), f'over {release}, the service was told {cluster.scripts(began)}')


@online
def removal_hands_over_first(cluster):
    owner = cluster.settle()
    node, heir = cluster.nodes[owner], cluster.other(owner)
    began = time.monotonic()
    node.run('dpkg', '--no-triggers', '--remove', 'ha-suite')
    stopped = cluster.script('stop', began, owner)
    started = cluster.script('start', began, heir, c.GRACE)
    check(started.at - stopped.at < c.DEADTIME, 'the heir waited, as if this had been a crash')
    check(not node.call('pidof', 'hb-master')[1].strip(), 'it still runs')
    cluster.check_one_owner()
    # And back: installed, it waits to be started.
    began = time.monotonic()
    text = upgrade(node, 'later', NEW)
    check('hactl check' in text, 'it does not say what to do next')
    check(node.show(c.UNIT, 'ActiveState') == 'inactive', 'it started unasked')
    node.run('systemctl', 'start', c.UNIT)
    check(cluster.wait_for_owner() == heir, 'the group moved')


def main():
    directory, released = (pathlib.Path(name).resolve() for name in sys.argv[1:3])
    package = next(p for p in directory.glob('ha-suite_*.deb'))
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        return 77
    machine.enter_namespaces()
    scratch = machine.scratch_directory()
    debs = scratch / 'debs'
    debs.mkdir()
    for version in (OLD, NEW):
        repacked(package, version, debs)
    fake_heartbeat(debs)
    shutil.copy2(package, debs / 'ha-suite.deb')
    for release in releases():
        shutil.copy2(released / f'{release}.deb', debs)
    shutil.copy2(next(directory.glob('ha-suite-witness_*.deb')), debs / 'ha-suite-witness.deb')
    root = Root(debs, scratch / 'offline')
    passed, failed = cases.run_cases(root, OFFLINE, sys.argv[3:])

    def install(image):
        image.path('/srv/test').mkdir(parents=True, exist_ok=True)
        shutil.copy2(debs / f'ha-suite_{OLD}.deb', image.path('/srv/test'))
        image.chroot('dpkg', '--no-triggers', '-i', f'/srv/test/ha-suite_{OLD}.deb')

    cluster = c.Cluster(install, scratch)
    for deb in debs.iterdir():
        shutil.move(deb, cluster.shared)
    return cases.run_all(cluster, ONLINE, sys.argv[3:], passed, failed)


if __name__ == '__main__':
    sys.exit(main())
