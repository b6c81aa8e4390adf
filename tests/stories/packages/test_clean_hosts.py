#!/usr/bin/env python3
"""A new user installs the packages on clean hosts, and follows the README.

    hosts_test.py ROOTS PACKAGES SUITE SUITE [CASE]...

PACKAGES has the two Debian packages, or is a directory of tools/release. Each SUITE names the Debian of one
node, whose root is kept in ROOTS. The last line is "N passed, N failed"; exit code 77, with the reason, where
this machine cannot do it.
"""
import json
import pathlib
import re
import sys
import time

from clean_hosts import PACKAGES, CleanHosts, architecture, c, machine, prepare_root

import cases
import every_command
import recipes
from cases import check
from everyday import WAIT_UNTIL_WELL
from package_test import repacked


def is_release(packages):
    return (packages / 'apt').exists()


def apt_install(cluster, host, name, *others):
    if is_release(cluster.packages):
        host.run('sh', '-ec', recipes.Recipe('With apt', 'docs/guide/installing.md').shows('install'))
    else:
        name = f'{PACKAGES}/{name}_*.deb'
    host.run('sh', '-c', ' '.join(['apt install', name, *others]))


def printed(command, text):
    found = re.search(rf'^ +({command} .*)', text, re.M)
    check(found, f'there is no line with {command} in: {text}')
    return found[1]


def apt_installs_the_suite(cluster):
    for node in cluster.nodes.values():
        apt_install(cluster, node, 'ha-suite', 'nginx')
        check(node.show(c.UNIT, 'UnitFileState') == 'enabled', 'the unit is not enabled')
        programs = node.run('sh', '-c', 'realpath -e /usr/lib/ha-suite/* /usr/lib/heartbeat/*').split()
        check(all(path.startswith(('/usr/libexec/', '/usr/bin/')) for path in programs), f'they lead to {programs}')
        versions = node.run('dpkg-query', '-Wf', '${Static-Built-Using}', 'ha-suite')
        for library in 'fmt', 'protobuf', 'sodium':
            check(library in versions, f'{library} is not among {versions}')
            node.run('test', '-s', f'/usr/share/doc/ha-suite/linked-in/lib{library}/copyright')


def the_first_five_minutes_work(cluster):
    recipes.play_the_first_five_minutes(cluster)


def a_witness_is_added_and_every_command_runs(cluster):
    first, third = cluster.nodes['node1'], cluster.make_host('third', 3)
    third.boot()
    try:
        cluster.wait_booted(third)
        apt_install(cluster, third, 'ha-suite-witness')
        began = time.monotonic()
        said = first.run('hactl', 'witness', 'add', '10.77.0.3')
        third.run(*printed('hb-witness add', said).split())
        first.run(*printed('hactl apply', said).split())
        cluster.journal(first.name, 'witness-counts', began)
        every_command.play(first)
    finally:
        third.power_off()


def the_printed_commands_open_firewalld(cluster):
    first, second = cluster.nodes.values()
    recipes.forget_pair(cluster)
    for node in first, second:
        node.run('apt', 'install', 'firewalld')
    try:
        first.run('systemd-run', '--quiet', '--property=StandardOutput=file:/run/init',
                  'hactl', 'init', '--address', f'{c.ADDRESS}/24', 'nginx.service')

        def invitation(number):
            lines = re.findall(r'^ +hactl join .*', first.call('cat', '/run/init')[1], re.M)
            return lines[number].split() if len(lines) > number else None
        join = cluster.poll(lambda: invitation(0), c.PATIENCE, 'hactl init prints its line')
        check(second.call(*join)[0] != 0, 'the firewall was open from the start')
        first.run('sh', '-c', printed('firewall-cmd', first.run('cat', '/run/init')))
        second.run('sh', '-c', printed('firewall-cmd', second.call(*join)[1]))
        second.run(*cluster.poll(lambda: invitation(1), c.PATIENCE, 'hactl init prints a new line'))
        first.run(*WAIT_UNTIL_WELL)
    finally:
        for node in first, second:
            node.run('apt', 'purge', 'firewalld')


def the_printed_command_opens_ufw(cluster):
    first, second = cluster.nodes.values()
    init = ['hactl', 'init', '--peer', 'node2']
    first.run('apt', 'install', 'ufw')
    check('ufw' not in first.run(*init), 'a disabled ufw is named')
    first.run('ufw', '--force', 'enable')
    first.run('sh', '-c', printed('ufw', first.run(*init)))
    second.run('systemctl', 'restart', c.UNIT)
    first.run(*WAIT_UNTIL_WELL)
    first.run('ufw', 'disable')


def a_purge_names_what_it_leaves_disabled(cluster):
    node = cluster.nodes['node1']
    said = node.run('dpkg', '--purge', 'ha-suite')
    check('systemctl enable --now nginx.service' in said, said)


def rpm_installs_upgrades_and_removes(cluster):
    """rpm knows nothing of Debian's libraries, so it is told not to look for them."""
    node, peer = cluster.nodes.values()
    node.run('apt', 'install', 'rpm')
    node.run('sed', '-i', '/^hareader:/d', '/etc/passwd')
    node.run('rpm', '--import', f'{PACKAGES}/ha-suite.asc')

    def rpm(words):
        said = node.run('sh', '-c', f'rpm --nodeps {words}')
        check('scriptlet failed' not in said and 'NOKEY' not in said, said)

    rpm(f'--install {PACKAGES}/rpm/*.$(uname -m).rpm')
    check(node.show(c.UNIT, 'UnitFileState') == 'enabled', 'the unit is not enabled')
    check(node.show('hb-witness', 'ActiveState') == 'active', 'the witness does not run')
    node.run('sh', '-ec', 'id hareader; test -d /run/ha-suite-drbd; rpm --verify --nodeps ha-suite')
    cluster.settle()
    node.run('hactl', 'move', 'nginx', node.name)

    later = cluster.shared / 'later'
    later.mkdir()
    machine.run(recipes.TREE / 'tools/packaging/make-rpms',
                *(repacked(deb, '9.0.0', later) for deb in debs_in(cluster.packages)), later)
    nginx, master = node.show('nginx', 'MainPID'), node.show(c.UNIT, 'MainPID')
    rpm('--upgrade /srv/test/later/*.rpm')
    check(node.show(c.UNIT, 'MainPID') == master, 'the upgrade has restarted the suite')
    cluster.poll(lambda: json.loads(node.run('hactl', 'status', '--json'))['nodes'][0]['restart_due'] or None,
                 c.PATIENCE, 'the status asks for the restart')
    node.write('/etc/default/ha-suite', 'UPGRADE=keep\n')
    rpm(f'--upgrade --oldpackage {PACKAGES}/rpm/*.$(uname -m).rpm')
    check(node.show(c.UNIT, 'MainPID') != master, 'UPGRADE=keep has not restarted the suite')
    node.run(*WAIT_UNTIL_WELL)
    check(node.show('nginx', 'MainPID') == nginx, 'the service was restarted')
    check(node.show(c.UNIT, 'UnitFileState') == 'enabled', 'the upgrade has disabled the unit')

    rpm('--erase ha-suite ha-suite-witness')
    recipes.wait_for_page(cluster, node, '/', 'nginx')
    check(peer.show('nginx', 'ActiveState') == 'active', 'the peer has not taken over')
    left = node.call('sh', '-c', 'pidof hb-master hb-witness; find /usr /etc/systemd -name "*ha-suite*"')[1]
    check(not left, f'this is left: {left}')
    node.run('test', '-s', '/etc/ha.d/authkeys')


def debs_in(packages):
    return [next(packages.rglob(f'{name}_*_{architecture()}.deb')) for name in ('ha-suite', 'ha-suite-witness')]


def main():
    roots, packages = (pathlib.Path(name).resolve() for name in sys.argv[1:3])
    suites = sys.argv[3:5]
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        return 77
    chosen = [apt_installs_the_suite, the_first_five_minutes_work, a_witness_is_added_and_every_command_runs,
              a_purge_names_what_it_leaves_disabled]
    others = ['nginx']
    if is_release(packages) and suites[0] != suites[1]:
        chosen[-1:-1] = [the_printed_commands_open_firewalld, the_printed_command_opens_ufw]
        chosen.append(rpm_installs_upgrades_and_removes)
        others += ['firewalld', 'ufw', 'rpm']
    for suite in set(suites):
        prepare_root(roots / suite, suite, debs_in(packages), others)
    machine.enter_namespaces()
    cluster = CleanHosts([roots / suite for suite in suites], packages, machine.scratch_directory())
    return cases.run_all(cluster, chosen, sys.argv[5:])


if __name__ == '__main__':
    sys.exit(main())
