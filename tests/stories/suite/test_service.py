"""ha-suite as a service of systemd: the real unit, and the installed tree."""
import contextlib
import json
import re
import time

from hosts.host import UNIT
from hosts.installed_pair import DAEMON, DEADTIME, GRACE, HA_CF
from hosts.namespaces import processes
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait


def monotonic(node, unit, name):
    """When something happened to a unit, in seconds of CLOCK_MONOTONIC."""
    return int(node.show(unit, name)) / 1e6


@contextlib.contextmanager
def dropped_in(node, text):
    """The unit with another setting, for a while."""
    directory = f'/etc/systemd/system/{UNIT}.d'
    node.write(f'{directory}/test.conf', text)
    node.run('systemctl', 'daemon-reload')
    try:
        yield
    finally:
        node.run('rm', '-r', directory)
        node.run('systemctl', 'daemon-reload')


def test_boots_after_the_network_and_is_ready_when_it_is_up(pair):
    for name, node in pair.nodes.items():
        # hb-comm's own lines count: hb-membership hears of the media, and logs 'up', in its own time.
        media = [pair.journal(node, 'medium-started', 0, HB_LINK=link) for link in ('eth0', 'eth1')]
        opened = max(medium.at for medium in media)
        pair.journal(node, 'local-status', 0, HB_STATUS='up')
        pair.wait_active(node)
        ready = monotonic(node, UNIT, 'ActiveEnterTimestampMonotonic')
        began = monotonic(node, UNIT, 'ExecMainStartTimestampMonotonic')
        network = monotonic(node, 'network-online.target', 'ActiveEnterTimestampMonotonic')
        assert network <= began, f'{name}: started {network - began} s before the network was there'
        assert opened <= ready, f'{name}: READY {opened - ready} s before its media were open'
        assert node.show(UNIT, 'NRestarts') == '0', f'{name}: it was restarted'
        node.run('systemctl', 'is-active', 'heartbeat.service')  # as Heartbeat's users call it
        complaints = node.run('systemd-analyze', 'verify', UNIT)
        assert not complaints, complaints
    owner = pair.wait_for_owner()
    pair.check_one_owner()
    print(f'    the group runs on {owner.name}')


def test_the_journal_explains_its_lines(pair):
    for name, node in pair.nodes.items():
        pair.wait_active(node)
        text = node.run('journalctl', '-x', '-t', 'hb-membership', '--no-pager')
        for words in ('Subject: local-status of ha-suite', "Local status now set to: 'active'",
                      'Meaning: The status', 'means that this node has opened its heartbeat links'):
            assert words in text, f'{name}: journalctl -x does not say "{words}":\n{text}'
        text = node.run('journalctl', '-x', '-t', 'hb-master', '--no-pager')
        assert 'Subject: suite-ready of ha-suite' in text, text


def test_reload_rereads_the_keys_and_touches_nothing(pair):
    owner, _ = pair.settle()
    began = time.monotonic()
    for name, node in pair.nodes.items():
        master = node.show(UNIT, 'MainPID')
        node.run('systemctl', 'reload', UNIT)
        pair.journal(node, 'keys-reread', began)
        assert node.show(UNIT, 'MainPID') == master, f'{name}: another master after the reload'
        pair.wait_active(node)
        # A wrong file is refused, by the command too, and what runs goes on.
        node.write('/etc/ha.d/ha.cf', HA_CF + 'deadtimer 5\n')
        code, _ = node.call('systemctl', 'reload', UNIT)
        assert code != 0, f'{name}: a reload of a wrong file succeeds'
        pair.journal(node, 'reload-refused', began)
        node.write('/etc/ha.d/ha.cf', HA_CF)
        node.run('systemctl', 'reload', UNIT)
        assert node.show(UNIT, 'MainPID') == master, f'{name}: another master after the reload'
    assert pair.wait_for_owner() is owner, 'the group moved'
    assert not pair.scripts(began), f'the service was told {pair.scripts(began)}'


def test_a_unit_that_is_started_on_the_standby_is_stopped(pair):
    owner, standby = pair.settle()
    for _ in range(2):
        began = time.monotonic()
        standby.run('systemctl', 'start', DAEMON)
        pair.journal(standby, 'copy-found', began)
        wait(lambda: standby.show(DAEMON, 'ActiveState') == 'inactive', 'the copy is stopped')
        assert not pair.scripts(began), f'the group was touched: {pair.scripts(began)}'
    assert pair.owner() is owner, 'the group has moved'


def test_a_unit_loses_only_the_links_that_a_boot_follows(pair):
    _, standby = pair.settle()
    links = {unit: f'/etc/systemd/system/{unit}.wants/{DAEMON}'
             for unit in ('network-online.target', 'sleep.target', 'test-network.service')}
    for unit in links:
        standby.run('systemctl', 'add-wants', unit, DAEMON)
    began = time.monotonic()
    standby.run('hactl', 'reload')
    pair.journal(standby, 'unit-disabled', began)
    said = standby.run('hactl', 'check')
    assert [unit for unit in links if unit in said] == ['test-network.service'], said
    assert standby.call('test', '-L', links.pop('network-online.target'))[0] != 0, 'the unit still starts at boot'
    standby.run('rm', *links.values())
    standby.run('systemctl', 'daemon-reload')


def test_a_unit_that_cannot_start_is_a_problem_until_it_is_repaired(pair):
    owner, standby = pair.settle()
    unit = f'/etc/systemd/system/{DAEMON}'
    owner.wait_well()
    began = time.monotonic()

    def problems():
        return json.loads(owner.call('hactl', 'status', '--json')[1])['problems']

    for node in standby, owner:
        masked, removed, broken = f'ln -sf /dev/null {unit}', f'rm {unit}', f'echo [Service] >{unit}'
        for damage in (masked, removed, broken) if node is standby else (masked, removed):
            node.run(f'cp {unit} /run/good-unit; {damage}; systemctl daemon-reload')
            found = wait(lambda: problems(), f'{damage} is noticed')
            assert [p['id'] for p in found] == ['unit-missing'], found
            assert node.name in found[0]['text'] and DAEMON in found[0]['text'], found
            if node is standby:
                code, said = owner.call('hactl', 'move', ADDRESS, standby.name)
                assert code == 3 and DAEMON in said, f'{code}: {said}'
            node.run(f'mv /run/good-unit {unit}; systemctl daemon-reload')
            wait(lambda: not problems(), 'the repair is noticed')
    assert pair.owner() is owner, 'the group has moved'
    assert not pair.scripts(began), f'the group was touched: {pair.scripts(began)}'


def test_others_may_restart_a_unit_of_the_group(pair):
    owner, _ = pair.settle()
    began = time.monotonic()
    for _ in range(16):
        owner.run('systemctl', 'reset-failed', DAEMON)  # systemd's own limit on starts
        owner.run('systemctl', 'restart', DAEMON)
    owner.run('sh', '-c', f'systemctl stop {DAEMON} && systemctl start {DAEMON}')
    assert pair.owner() is owner, 'the group has moved'
    assert not pair.scripts(began), f'the group was touched: {pair.scripts(began)}'


def test_stop_hands_over_before_it_returns(pair):
    node, heir = pair.settle()
    group = node.unit_group(UNIT)
    began = time.monotonic()
    node.run('systemctl', 'stop', UNIT)
    stopped = pair.script('stop', began, node, 1)
    started = pair.script('start', began, heir, GRACE)
    print(f'    an outage of {started.at - stopped.at:.3f} s')
    assert started.at - stopped.at < DEADTIME, 'the heir waited, as if this had been a crash'
    assert node.show(UNIT, 'Result') == 'success', node.show(UNIT, 'Result')
    assert node.show(UNIT, 'ActiveState') == 'inactive', node.show(UNIT, 'ActiveState')
    assert not processes(group), f'still there: {processes(group)}'
    pair.check_one_owner()
    node.run('systemctl', 'start', UNIT)
    assert pair.wait_for_owner() is heir, 'auto_failback is off'


def test_restart_moves_the_group_and_comes_back(pair):
    owner, _ = pair.settle()
    began = time.monotonic()
    owner.run('systemctl', 'restart', UNIT)
    pair.script('start', began, pair.other(owner), GRACE)
    assert pair.wait_for_owner() is pair.other(owner), 'it went back'
    pair.check_one_owner()


def test_the_init_script_and_service_mean_the_unit(pair):
    node, heir = pair.settle()
    script = '/etc/init.d/heartbeat'

    def typed(code, *command):
        got, out = node.call(*command)
        assert got == code, f'{" ".join(command)}: exit code {got}, not {code}: {out}'
        return out

    def running():
        pid = node.show(UNIT, 'MainPID')
        return f'heartbeat OK [pid {pid} et al] is running on {node.name} [{node.name}]...'

    assert running() in typed(0, script, 'status'), 'it runs, and the script does not say so'
    typed(0, 'service', 'heartbeat', 'status')
    master = node.show(UNIT, 'MainPID')
    for verb in ('reload', 'force-reload', 'start'):
        assert 'Done.' in typed(0, script, verb), f'{verb}: not done'
    assert node.show(UNIT, 'MainPID') == master, 'another master after reload and start'
    began = time.monotonic()
    typed(0, script, 'standby')
    pair.script('start', began, heir, GRACE)
    assert pair.wait_for_owner() is heir, 'standby moved nothing'

    assert 'Done.' in typed(0, script, 'stop'), 'stop: not done'
    assert node.show(UNIT, 'ActiveState') == 'inactive', node.show(UNIT, 'ActiveState')
    assert 'heartbeat is stopped. No process' in typed(3, script, 'status'), 'it does not say that it is stopped'
    typed(3, 'service', 'heartbeat', 'status')
    assert '[rc=7]' in typed(7, script, 'reload'), 'a reload of what does not run'
    typed(0, script, 'stop')
    typed(0, script, 'start')
    assert running() in typed(0, script, 'status'), 'it was started, and the script does not say so'
    typed(0, script, 'restart')
    assert running() in typed(0, script, 'status'), 'it was restarted, and the script does not say so'
    typed(0, 'service', 'heartbeat', 'stop')
    assert node.show(UNIT, 'ActiveState') == 'inactive', node.show(UNIT, 'ActiveState')
    typed(0, 'service', 'heartbeat', 'start')
    pair.wait_active(node)
    typed(1, script, 'nonsense')
    # What fails, and stays failed, is told apart from what was stopped.
    typed(0, script, 'stop')
    good = node.run('cat', '/etc/ha.d/ha.cf')
    node.write('/etc/ha.d/ha.cf', good + 'nonsense\n')
    typed(6, script, 'start')
    assert f'heartbeat is stopped. {UNIT} has failed' in typed(1, script, 'status'), 'a failed unit'
    node.write('/etc/ha.d/ha.cf', good)
    typed(0, script, 'start')
    pair.wait_for_owner()
    pair.check_one_owner()


def test_kill_9_of_everything_is_cleaned_up_and_taken_over(pair):
    node, _ = pair.settle()
    began = time.monotonic()
    group = node.unit_group(UNIT)
    killed = processes(group)
    (group / 'cgroup.kill').write_text('1')
    # Right to left: the service is told to stop while the address is there, and then that goes.
    pair.script('stop', began, node, DEADTIME + GRACE)
    gone = pair.address_change('-', began, node, DEADTIME + GRACE)
    started = pair.script('start', began, None, DEADTIME + GRACE)
    print(f'    {len(killed)} processes killed; the address was gone after {gone.at - began:.3f} s, '
          f'the group runs on {started.node} after {started.at - began:.3f} s')
    assert started.at - began <= DEADTIME + GRACE, 'too late'
    assert pair.wait_for_owner().name == started.node, 'and then it moved'
    for name, where in pair.nodes.items():
        there = ADDRESS in where.run('ip', '-o', 'addr', 'show')
        assert there == (name == started.node), f'{name} has the address: {there}'
    left = killed & processes(group)
    assert not left, f'survived: {left}'
    pair.check_one_owner()


def test_kill_9_without_a_new_start_is_taken_over_by_the_other(pair):
    node, heir = pair.settle()
    with dropped_in(node, '[Service]\nRestart=no\n'):
        began = time.monotonic()
        (node.unit_group(UNIT) / 'cgroup.kill').write_text('1')
        pair.script('stop', began, node, DEADTIME + GRACE)
        pair.address_change('-', began, node, DEADTIME + GRACE)
        started = pair.script('start', began, None, DEADTIME + GRACE)
        print(f'    {started.node} runs the group after {started.at - began:.3f} s')
        assert started.node == heir.name, f'{started.node} runs it'
        assert started.at - began <= DEADTIME + GRACE, 'too late'
        assert node.show(UNIT, 'ActiveState') == 'failed', node.show(UNIT, 'ActiveState')
        pair.check_one_owner()
    node.run('systemctl', 'start', UNIT)
    assert pair.wait_for_owner() is heir, 'auto_failback is off'


def test_the_timeline_tells_what_both_nodes_saw(pair):
    node, heir = pair.settle()
    began = time.monotonic()
    node.run('systemctl', 'stop', UNIT)
    pair.journal(heir, 'group-runs', began)
    told = heir.run('hactl', 'timeline', '--since', '1h')
    assert f'runs on {heir.name}, ' in told and f'after {node.name} released it' in told, told
    heir.write('/root/there.json', node.run('hactl', 'timeline', '--json'))
    both = heir.run('hactl', 'timeline', '--with', '/root/there.json')
    assert all(f'  {name}  ' in both for name in pair.nodes), both
    blind = heir.run('sh', '-c', 'runuser -u nobody -- hactl timeline 2>&1 || true')
    assert 'you are not allowed to read the journal' in blind, blind
    heir.run('hactl', 'timeline', '--html', '/root/report.html')
    assert f'runs on {heir.name}' in heir.run('cat', '/root/report.html'), 'the page does not say it'
    node.run('systemctl', 'start', UNIT)
    pair.wait_for_owner()


def test_a_master_that_hangs_is_killed_and_replaced(pair):
    node, heir = pair.settle()
    with dropped_in(node, '[Service]\nWatchdogSec=2s\n'):
        # It learns the interval when it starts.
        node.run('systemctl', 'restart', UNIT)
        assert pair.wait_for_owner() is heir, 'the group is where it was'
        node.run('hactl', 'takeover')
        assert pair.wait_for_owner() is node, 'a takeover that did not take'
        master = node.show(UNIT, 'MainPID')
        began = time.monotonic()
        node.run('kill', '-STOP', master)
        pair.script('stop', began, node)
        started = pair.script('start', began)
        print(f'    {started.node} runs the group after {started.at - began:.3f} s')
        pair.wait_active(node)
        assert node.show(UNIT, 'MainPID') not in ('0', master), 'no new master'
        pair.wait_for_owner()
        pair.check_one_owner()


def test_a_wrong_configuration_stays_stopped(pair):
    owner, node = pair.settle()
    node.run('systemctl', 'stop', UNIT)
    node.write('/etc/ha.d/ha.cf', HA_CF.replace('deadtime', 'deadtime soon #'))
    code, _ = node.call('systemctl', 'start', UNIT)
    assert code != 0, 'it started'
    assert node.show(UNIT, 'ExecMainStatus') == '6', node.show(UNIT, 'ExecMainStatus')
    assert node.show(UNIT, 'ActiveState') == 'failed', node.show(UNIT, 'ActiveState')
    assert node.show(UNIT, 'NRestarts') == '0', 'it is tried again and again'
    code, said = node.call('hactl', 'status')
    assert code != 0 and 'ha.cf:' in said and 'soon' in said, f'the status does not name the error: {said}'
    node.write('/etc/ha.d/ha.cf', HA_CF)
    node.run('sh', '-c', re.search(r"'(systemctl [^']*)'", node.call('hactl', 'status')[1])[1])
    assert pair.wait_for_owner() is owner, 'the group moved'


def test_a_slow_journal_has_the_reason_for_a_refused_start(pair):
    _, node = pair.settle()
    node.run('systemctl', 'stop', UNIT)
    node.write('/etc/ha.d/ha.cf', HA_CF.replace('deadtime', 'deadtime eventually #'))
    node.run('sh', '-c', 'kill -STOP "$1"; systemctl start --no-block "$2"; sleep 0.5; kill -CONT "$1"',
             'sh', node.show('systemd-journald', 'MainPID'), UNIT)
    wait(lambda: node.show(UNIT, 'ActiveState') == 'failed', 'the start is refused')
    node.run('journalctl', '--sync')
    errors = node.run('journalctl', '--unit', UNIT, '--priority', 'err')
    node.write('/etc/ha.d/ha.cf', HA_CF)
    node.run('systemctl', 'start', UNIT)
    assert 'eventually' in errors, f'the log of the unit lacks the wrong value: {errors}'


def test_each_daemon_has_its_lines_in_the_journal(pair):
    for name, node in pair.nodes.items():
        for daemon in ('hb-master', 'hb-comm', 'hb-membership', 'hb-resource'):
            lines = node.run('journalctl', '-t', daemon, '-o', 'json').splitlines()
            assert lines, f'{name}: journalctl -t {daemon} is empty'
        for event in pair.watch.so_far():
            if event.node != name or event.kind != 'journal' or not event.what:
                continue
            unit = event.fields.get('_SYSTEMD_UNIT')
            assert unit == UNIT, f'{name}: {event.what} is from unit {unit}'
        there = {e.fields.get('HB_NODE') for e in pair.watch.so_far() if e.what == 'node-status'}
        assert there == set(pair.nodes), f'HB_NODE of node-status: {there}'


def test_a_service_that_logs_much_does_not_silence_the_suite(pair):
    node, _ = pair.settle()
    limit = '/etc/systemd/journald.conf.d/test.conf'
    node.write(limit, '[Journal]\nRateLimitBurst=100\n')  # else it takes 100000 lines
    node.run('systemctl', 'restart', 'systemd-journald')
    # What an agent started is in the unit's control group, and journald counts the lines of a unit.
    node.run('sh', '-c', 'mkdir "$1" && echo $$ >"$1/cgroup.procs" && seq 5000 | systemd-cat -t chatty',
             'sh', f'/sys/fs/cgroup{node.show(UNIT, "ControlGroup")}/chatty')
    began = time.monotonic()
    node.run('systemctl', 'reload', UNIT)
    pair.journal(node, 'keys-reread', began, 10)
    node.run('rm', limit)
    node.run('systemctl', 'restart', 'systemd-journald')


def test_what_hears_the_network_is_confined_and_what_a_group_runs_is_not(pair):
    node, _ = pair.settle()

    def said(process, name):
        text = node.run('sh', '-c', f'grep ^{name}: /proc/{process}/status')
        return text.split()[1]

    for daemon, capabilities in (('hb-comm', 'NET_RAW, NET_BIND_SERVICE'), ('hb-membership', 'none')):
        pid = node.run('pidof', daemon).strip()
        assert node.run('ps', '-o', 'user:20=', '-p', pid).strip() == 'hacluster', f'{daemon}: its user'
        mask = {'none': 0, 'NET_RAW, NET_BIND_SERVICE': 1 << 13 | 1 << 10}[capabilities]
        assert int(said(pid, 'CapEff'), 16) == mask, f'{daemon}: capabilities are not {capabilities}'
        assert int(said(pid, 'CapBnd'), 16) == 0, f'{daemon}: can get capabilities'
        assert said(pid, 'Seccomp') == '2', f'{daemon}: no system call filter'
    service = node.run('cat', '/run/recorder.pid').strip()
    assert said(service, 'Seccomp') == '0' and said(service, 'NoNewPrivs') == '0', 'a service is bound'
    assert said(service, 'CapBnd') == said('1', 'CapBnd'), 'a service lacks what others have'
    assert int(node.run('cat', f'/proc/{service}/oom_score_adj')) >= 0, 'a service is hidden from the OOM killer'


def test_the_group_leaves_a_node_where_a_unit_is_not_active(pair):
    owner, heir = pair.settle()
    for node in pair.nodes.values():
        node.write('/etc/systemd/system/proxy.service', '[Service]\nExecStart=/bin/sleep infinity\n')
        node.run('systemctl', 'daemon-reload')
        node.run('systemctl', 'start', 'proxy')
        node.write('/etc/ha.d/ha.cf', f'{HA_CF}health all interval=200ms fall=2 unit proxy\n')
        node.run('hactl', 'reload')
        said = node.run('hactl', 'health', 'test')
        assert re.search(r"'unit proxy\.service' \(line \d+ of ha\.cf\) passed in ", said), said
    began = time.monotonic()
    owner.run('systemctl', 'stop', 'proxy')
    pair.journal(owner, 'health-fails', began)
    pair.journal(heir, 'group-runs', began)
    code, said = owner.call('hactl', 'health', 'test')
    assert code == 7 and re.search(r'failed after [\d.]+ ms: the unit is inactive \(dead\)', said), f'{code}: {said}'
    for node in pair.nodes.values():
        node.write('/etc/ha.d/ha.cf', f'{HA_CF}health all unit no-such-unit\n')
    code, said = owner.call('hactl', 'health', 'test')
    assert code == 7 and re.search(r'failed after [\d.]+ ms: this host has no such unit', said), f'{code}: {said}'
    _, said = owner.call('hactl', 'check')
    assert "the systemd unit 'no-such-unit.service' does not exist on this host yet" in said, said
    for node in pair.nodes.values():
        node.write('/etc/ha.d/ha.cf', HA_CF)
        node.run('hactl', 'reload')


def test_bash_completes_commands_options_nodes_and_groups(pair):
    node, _ = pair.settle()
    script = (". /usr/share/bash-completion/completions/hactl; COMP_WORDS=(hactl \"$@\"); COMP_CWORD=$#;"
              ' _hactl; printf "%s\\n" "${COMPREPLY[@]}"')
    group = f'{ADDRESS}/24/eth0'
    for words, wanted in ((['mai'], ['maintenance']), (['maintenance', ''], ['on', 'off']),
                          (['maintenance', 'on', '10'], [group]), (['fence', 'no'], ['node1', 'node2']),
                          (['fence', 'con'], ['confirm']), (['standby', '--st'], ['--stay']),
                          (['standby', 'loc'], ['local']), (['standby', '--group', ''], [group]),
                          (['move', group, 'node'], ['node1', 'node2'])):
        said = node.run('bash', '-c', script, 'bash', *words).split()
        assert set(wanted) <= set(said), f'hactl {" ".join(words)}: {said}'


def test_a_missing_watchdog_device_has_softdog_loaded(pair):
    owner, node = pair.settle()
    # A kernel that has the module, as far as the unit can see.
    node.write('/usr/sbin/modprobe', '#!/bin/sh\necho "$(uname -n) modprobe $*" >/srv/test/events\n', 0o755)
    for line, loads in (('watchdog /dev/none', True), ('watchdog /dev/null', False), ('', False)):
        # A start would otherwise join systemd's own next attempt, which may have read the file before this one.
        node.run('systemctl', 'stop', UNIT)
        node.write('/etc/ha.d/ha.cf', f'{HA_CF}{line}\n')
        began = time.monotonic()
        code, _ = node.call('systemctl', 'start', UNIT)
        assert (code == 0) == (line == ''), f"'{line}': start returned {code}"
        told = [e.what for e in pair.watch.so_far() if e.at >= began and 'modprobe' in e.what]
        assert told == (['modprobe -q softdog'] if loads else []), f"'{line}': {told}"
        if line and not loads:
            node.run('sh', '-c', f'until [ $(systemctl show -P NRestarts {UNIT}) -gt 1 ]; do sleep 0.1; done')
            node.run('sh', '-c', f'until systemctl status --lines=0 {UNIT} | grep -q "sleep 5"; do sleep 0.1; done')
            for _ in range(5):
                said = node.call('hactl', 'status')[1]
                assert '/dev/null' in said, said
    assert pair.wait_for_owner() is owner, 'the group moved'


def test_power_off_hands_over_while_the_network_is_there(pair):
    node, heir = pair.settle()
    # The tunnel is ordered after a unit of the group, as wg-quick is after a name server.
    node.write('/etc/systemd/system/wg-quick@.service',
               f'[Unit]\nAfter={DAEMON}\n[Service]\nType=oneshot\nRemainAfterExit=yes\n'
               "ExecStop=/bin/sh -c 'ip -o address >/var/addresses-at-end-of-%i'\n")
    node.run('systemctl', 'daemon-reload')
    node.run('systemctl', 'start', 'wg-quick@any')
    wait(lambda: node.show('ha-suite-hold@wg-quick@any.service.service', 'ActiveState') == 'active',
         'the tunnel is held')
    began = time.monotonic()
    node.call('systemctl', 'poweroff', '--no-block')
    stopped = pair.script('stop', began, node)
    started = pair.script('start', began, heir)
    print(f'    an outage of {started.at - stopped.at:.3f} s')
    node.wait_gone()
    pair.check_one_owner()
    pair.boot(node)
    pair.wait_active(node)
    addresses = node.run('cat', '/var/addresses-at-end-of-any')
    assert '10.77.1.' in addresses and ADDRESS not in addresses, f'the tunnel has stopped too early: {addresses}'
    assert pair.wait_for_owner() is heir, 'auto_failback is off'
