"""The traps that a default must not lead into: open secrets, local data and harmful drains."""
from hosts.host import UNIT
from hosts.installed_pair import AUTHKEYS, DAEMON, HA_CF, HARESOURCES
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait

AS_NOBODY = ('setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups')
LINE = HARESOURCES.strip()
SHOP = '[Service]\nStateDirectory=shop\nExecStart=/bin/sleep infinity\n'
NOTES = '[Service]\nUser=nobody\nWorkingDirectory=/srv/notes\nExecStart=/bin/sleep infinity\n'
BROKER = '[Service]\nExecStart=python3 -m http.server -b {address} 1883\n'


def restore(pair):
    first = pair.nodes['node1']
    first.write('/etc/ha.d/ha.cf', HA_CF)
    first.write('/etc/ha.d/haresources', HARESOURCES)
    first.run('hactl', 'apply', '--restart')
    first.wait_well()


def wait_for_problem(pair, node, name, is_wanted=True):
    wait(lambda: (name in node.problems()) == is_wanted, f'{name} is {is_wanted}')


def edit(node, name, line):
    """Appends the line with `hactl edit`, as a script would."""
    node.write('/usr/local/bin/append', f'#!/bin/sh\necho "{line}" >>"$1"\n', 0o755)
    return node.call('env', 'VISUAL=sh /usr/local/bin/append', 'hactl', 'edit', name)


def test_a_secret_is_closed_on_both_hosts_and_any_user_still_knows_where_the_group_is(pair):
    pair.settle()
    owner, standby = pair.owner_and_standby()
    for name, line in ('ha.cf', 'notify /bin/true https://127.0.0.1/T0/hunter2'), ('haresources', '# password=hunter2'):
        code, said = edit(owner, name, line)
        assert code == 0, f'{code}: {said}'
    for node, code in (owner, 0), (standby, 3):
        node.run('grep', '-q', 'hunter2', '/etc/ha.d/ha.cf')
        readable = node.call(*AS_NOBODY, 'grep', '-rls', 'hunter2', '/etc/ha.d', '/run/ha-suite')[1]
        assert not readable, f'{node.name}: {readable}'
        assert node.call(*AS_NOBODY, 'hactl', 'here', ADDRESS)[0] == code, f'{node.name} does not know'
    # The next boot, without the suite.
    standby.run(f'systemctl stop {UNIT}; rm /run/ha-suite/here; systemd-tmpfiles --create ha-suite.conf')
    assert standby.call(*AS_NOBODY, 'hactl', 'here', ADDRESS)[0] == 3, 'a boot has lost the answer'
    # The first start of this version.
    standby.run(f'chmod 644 /etc/ha.d/ha*; rm /var/lib/ha-suite/here; systemctl start {UNIT}')
    assert standby.run('stat', '-c', '%a', '/etc/ha.d/ha.cf', '/etc/ha.d/haresources').split() == ['600'] * 2, 'open'
    owner.wait_well()
    restore(pair)


def test_a_key_that_might_be_guessed_carries_no_file_and_is_replaced_while_the_group_runs(pair):
    owner, standby = pair.owner_and_standby()
    run = owner.show(DAEMON, 'InvocationID')

    def change_key(old, new):
        both = f'{old}\n{new}\n'
        for text in f'auth {old[0]}\n{both}', f'auth {new[0]}\n{both}', f'auth {new[0]}\n{new}\n':
            for node in standby, owner:
                node.write('/etc/ha.d/authkeys', text, 0o600)
                node.run('hactl', 'reload')

    strong, weak = AUTHKEYS.splitlines()[1], '5 sha1 SecretKey'
    change_key(strong, weak)
    wait_for_problem(pair, owner, 'weak-key')
    assert edit(standby, 'ha.cf', 'debug 1')[0] == 3, 'a file has travelled'
    change_key(weak, strong)
    owner.wait_well()
    assert owner.show(DAEMON, 'InvocationID') == run, 'the service was restarted'


def local_places(node):
    """The words that the remedies offer for a line in ha.cf."""
    return [problem['remedy'].split("'local_data ")[1].split("'")[0]
            for problem in node.status()['problems'] if problem['id'] == 'local-data']


def test_a_service_with_older_data_needs_a_line(pair):
    owner, standby = pair.owner_and_standby()
    for node in owner, standby:
        node.write('/etc/systemd/system/shop.service', SHOP)
    owner.write('/var/lib/shop/order', '1\n')
    owner.write('/etc/systemd/system/mq.service', '[Service]\nUser=nobody\nExecStart=/bin/sleep infinity\n')
    owner.write('/var/lib/nobody/messages.db', '1\n')
    owner.run('chown -R nobody /var/lib/nobody; systemctl daemon-reload')
    # Only this command sees a host without a cluster. The running suite needs its resource scripts.
    init = ['unshare', '--mount', 'sh', '-ec', 'mount -t tmpfs tmpfs /etc/ha.d; exec "$@"', 'sh', 'hactl', 'init',
            '--address', '10.77.0.101/24', '--peer', 'other', '--dry-run', '--run-dir', '/etc/ha.d']
    for words, place in (['shop.service'], '/var/lib/shop'), (['mq.service'], '/var/lib/nobody'):
        code, said = owner.call(*init, *words)
        assert code == 3 and place in said, said
    for option in '--local-data', '--files':
        code, said = owner.call(*init, option, '/var/lib/shop', 'shop.service')
        assert code == 0, said
    owner.run('rm', '-r', '/var/lib/nobody')

    owner.write('/etc/ha.d/haresources', f'{LINE} shop.service\n')
    assert owner.call('hactl', 'apply', '--yes', '--force')[0] == 3, 'the service was added'
    owner.run('sh', '-c', 'echo yes | script -qec "hactl apply haresources" /dev/null')
    standby.run('grep', '-qx', 'local_data /var/lib/shop', '/etc/ha.d/ha.cf')
    owner.wait_well()
    restore(pair)


def test_a_written_place_is_reported_until_it_is_cleaned_up_or_covered(pair):
    owner, standby = pair.owner_and_standby()
    for node in owner, standby:
        node.write('/etc/systemd/system/notes.service', NOTES)
        node.write('/srv/notes/code/main.py', 'old\n')
        node.run('mkdir /srv/notes/data; chown nobody /srv/notes/data; systemctl daemon-reload')
    owner.write('/etc/ha.d/haresources', f'{LINE} notes.service\n')
    owner.run('hactl', 'apply', '--yes')
    owner.wait_well()

    def look_on(node, text):
        node.run('hactl', 'reload')  # so that the node looks at once
        wait(lambda: text in node.call('cat', '/var/lib/ha-suite/local-data')[1], f'{text} is noted')

    def write_on(node):
        node.write('/srv/notes/code/main.py', 'deployed\n')
        node.run(*AS_NOBODY, 'sh', '-c', 'echo row >>/srv/notes/data/db')

    look_on(owner, '/srv/notes')
    write_on(owner)
    owner.run('hactl', 'move', ADDRESS, standby.name)
    look_on(owner, '/srv/notes/data')
    owner.run('systemctl', 'restart', UNIT)
    wait(lambda: local_places(standby) == ['/srv/notes/data'], 'the report has survived')
    standby.run('hactl', 'cleanup', '--node', owner.name)
    standby.wait_well()

    write_on(standby)
    look_on(standby, '/srv/notes/data')
    standby.run('hactl', 'move', ADDRESS, owner.name)
    write_on(owner)
    look_on(owner, '/srv/notes/data')
    assert local_places(owner) == ['/srv/notes/data'], 'the place is not named once'
    run = owner.show('notes.service', 'InvocationID')
    assert edit(standby, 'ha.cf', 'local_data /srv/notes/data')[0] == 0
    owner.wait_well()
    assert owner.show('notes.service', 'InvocationID') == run != '', 'the service was restarted'
    owner.run('hactl', 'move', ADDRESS, '--back')
    restore(pair)


def is_drained(pair, port):
    """Moves the group away from a client that is connected, and back."""
    owner, standby = pair.owner_and_standby()
    standby.run('systemd-run', '--quiet', '--collect', '--unit=client', 'bash', '-c',
                f'exec 3</dev/tcp/{ADDRESS}/{port}; sleep 60')
    wait(lambda: f'{ADDRESS}:{port}' in owner.run('ss', '-tn'), 'the client connects')
    skipped = owner.run('journalctl', '-q', 'HB_EVENT=drain-skipped')
    owner.run('hactl', 'move', ADDRESS, standby.name)
    skipped = owner.run('journalctl', '-q', 'HB_EVENT=drain-skipped').removeprefix(skipped)
    print(skipped, end='')
    standby.call('systemctl', 'stop', 'client')
    return not skipped


def test_only_a_service_that_clients_can_reach_forbids_a_drain(pair):
    first = pair.nodes['node1']
    group = f'{ADDRESS}/24/eth0'
    first.write('/etc/ha.d/haresources', f'node1 {group}\n')
    for node in pair.nodes.values():
        node.run('systemctl', 'start', 'nginx')
    for address, named, wanted in ('0.0.0.0', '', False), ('0.0.0.0', group, True), ('127.0.0.1', '', True):
        for node in pair.nodes.values():
            node.write('/etc/systemd/system/broker.service', BROKER.format(address=address))
            node.run('systemctl daemon-reload; systemctl restart broker')
            wait(lambda: f'{address}:1883' in node.run('ss', '-ltn'), 'it listens')
        first.write('/etc/ha.d/ha.cf', HA_CF)
        first.append('/etc/ha.d/ha.cf', f'health all service broker.service\ndrain 2s {named}')
        first.run('hactl', 'apply')
        first.wait_well()
        assert is_drained(pair, 80) == wanted, f'a broker on {address}, and "drain 2s {named}"'
    restore(pair)
    for node in pair.nodes.values():
        node.run('systemctl', 'stop', 'nginx', 'broker')
