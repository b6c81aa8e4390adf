#!/usr/bin/env python3
"""ha-suite as a service: two nodes with systemd as process 1, the real unit, the installed tree.

    service_test.py BUILD_DIRECTORY [CASE]...

The last line is "N passed, N failed". Exit code 77, with the reason, where this machine cannot do it.
"""
import contextlib
import json
import pathlib
import re
import sys
import time

import cases
import cluster as c
import defaults
import everyday
import machine
import playbook
import recipes
import web_pair
import workers
from cases import check

CASES = []


def case(function):
    CASES.append(function)
    return function


def monotonic(node, unit, name):
    """When something happened to a unit, in seconds of CLOCK_MONOTONIC."""
    return int(node.show(unit, name)) / 1e6


@contextlib.contextmanager
def dropped_in(node, text):
    """The unit with another setting, for a while."""
    directory = f'/etc/systemd/system/{c.UNIT}.d'
    node.write(f'{directory}/test.conf', text)
    node.run('systemctl', 'daemon-reload')
    try:
        yield
    finally:
        node.run('rm', '-r', directory)
        node.run('systemctl', 'daemon-reload')


@case
def boots_after_the_network_and_is_ready_when_it_is_up(cluster):
    for name, node in cluster.nodes.items():
        # hb-comm's own lines count: hb-membership hears of the media, and logs 'up', in its own time.
        media = [cluster.journal(name, 'medium-started', 0, HB_LINK=link) for link in ('eth0', 'eth1')]
        opened = max(medium.at for medium in media)
        cluster.journal(name, 'local-status', 0, HB_STATUS='up')
        cluster.wait_active(node)
        ready = monotonic(node, c.UNIT, 'ActiveEnterTimestampMonotonic')
        began = monotonic(node, c.UNIT, 'ExecMainStartTimestampMonotonic')
        network = monotonic(node, 'network-online.target', 'ActiveEnterTimestampMonotonic')
        check(network <= began, f'{name}: started {network - began} s before the network was there')
        check(opened <= ready, f'{name}: READY {opened - ready} s before its media were open')
        check(node.show(c.UNIT, 'NRestarts') == '0', f'{name}: it was restarted')
        node.run('systemctl', 'is-active', 'heartbeat.service')  # as Heartbeat's users call it
        complaints = node.run('systemd-analyze', 'verify', c.UNIT)
        check(not complaints, complaints)
    owner = cluster.wait_for_owner()
    cluster.check_one_owner()
    print(f'    the group runs on {owner}')


@case
def the_journal_explains_its_lines(cluster):
    for name, node in cluster.nodes.items():
        cluster.wait_active(node)
        text = node.run('journalctl', '-x', '-t', 'hb-membership', '--no-pager')
        for words in ('Subject: local-status of ha-suite', "Local status now set to: 'active'",
                      'Meaning: The status', 'means that this node has opened its heartbeat links'):
            check(words in text, f'{name}: journalctl -x does not say "{words}":\n{text}')
        text = node.run('journalctl', '-x', '-t', 'hb-master', '--no-pager')
        check('Subject: suite-ready of ha-suite' in text, text)


@case
def reload_rereads_the_keys_and_touches_nothing(cluster):
    owner = cluster.settle()
    began = time.monotonic()
    for name, node in cluster.nodes.items():
        master = node.show(c.UNIT, 'MainPID')
        node.run('systemctl', 'reload', c.UNIT)
        cluster.journal(name, 'keys-reread', began)
        check(node.show(c.UNIT, 'MainPID') == master, f'{name}: another master after the reload')
        cluster.wait_active(node)
        # A wrong file is refused, by the command too, and what runs goes on.
        node.write('/etc/ha.d/ha.cf', c.HA_CF + 'deadtimer 5\n')
        code, _ = node.call('systemctl', 'reload', c.UNIT)
        check(code != 0, f'{name}: a reload of a wrong file succeeds')
        cluster.journal(name, 'reload-refused', began)
        node.write('/etc/ha.d/ha.cf', c.HA_CF)
        node.run('systemctl', 'reload', c.UNIT)
        check(node.show(c.UNIT, 'MainPID') == master, f'{name}: another master after the reload')
    check(cluster.wait_for_owner() == owner, 'the group moved')
    check(not cluster.scripts(began), f'the service was told {cluster.scripts(began)}')


@case
def a_unit_that_is_started_on_the_standby_is_stopped(cluster):
    owner = cluster.settle()
    standby = cluster.nodes[cluster.other(owner)]
    for _ in range(2):
        began = time.monotonic()
        standby.run('systemctl', 'start', c.DAEMON)
        cluster.journal(standby.name, 'copy-found', began)
        cluster.poll(lambda: standby.show(c.DAEMON, 'ActiveState') == 'inactive' or None, c.PATIENCE,
                     'the copy is stopped')
        check(not cluster.scripts(began), f'the group was touched: {cluster.scripts(began)}')
    check(cluster.owner() == owner, 'the group has moved')


@case
def a_unit_loses_only_the_links_that_a_boot_follows(cluster):
    standby = cluster.nodes[cluster.other(cluster.settle())]
    links = {unit: f'/etc/systemd/system/{unit}.wants/{c.DAEMON}'
             for unit in ('network-online.target', 'sleep.target', 'test-network.service')}
    for unit in links:
        standby.run('systemctl', 'add-wants', unit, c.DAEMON)
    began = time.monotonic()
    standby.run('hactl', 'reload')
    cluster.journal(standby.name, 'unit-disabled', began)
    said = standby.run('hactl', 'check')
    check([unit for unit in links if unit in said] == ['test-network.service'], said)
    check(standby.call('test', '-L', links.pop('network-online.target'))[0] != 0, 'the unit still starts at boot')
    standby.run('rm', *links.values())
    standby.run('systemctl', 'daemon-reload')


@case
def a_unit_that_cannot_start_is_a_problem_until_it_is_repaired(cluster):
    owner = cluster.nodes[cluster.settle()]
    standby = cluster.nodes[cluster.other(owner.name)]
    unit = f'/etc/systemd/system/{c.DAEMON}'
    owner.run(*everyday.WAIT_UNTIL_WELL)
    began = time.monotonic()

    def problems():
        return json.loads(owner.call('hactl', 'status', '--json')[1])['problems']

    for node in standby, owner:
        masked, removed, broken = f'ln -sf /dev/null {unit}', f'rm {unit}', f'echo [Service] >{unit}'
        for damage in (masked, removed, broken) if node is standby else (masked, removed):
            node.run('sh', '-ec', f'cp {unit} /run/good-unit; {damage}; systemctl daemon-reload')
            found = cluster.poll(lambda: problems() or None, c.PATIENCE, f'{damage} is noticed')
            check([p['id'] for p in found] == ['unit-missing'], found)
            check(node.name in found[0]['text'] and c.DAEMON in found[0]['text'], found)
            if node is standby:
                code, said = owner.call('hactl', 'move', c.ADDRESS, standby.name)
                check(code == 3 and c.DAEMON in said, f'{code}: {said}')
            node.run('sh', '-ec', f'mv /run/good-unit {unit}; systemctl daemon-reload')
            cluster.poll(lambda: not problems() or None, c.PATIENCE, 'the repair is noticed')
    check(cluster.owner() == owner.name, 'the group has moved')
    check(not cluster.scripts(began), f'the group was touched: {cluster.scripts(began)}')


@case
def others_may_restart_a_unit_of_the_group(cluster):
    owner = cluster.nodes[cluster.settle()]
    began = time.monotonic()
    for _ in range(16):
        owner.run('systemctl', 'reset-failed', c.DAEMON)  # systemd's own limit on starts
        owner.run('systemctl', 'restart', c.DAEMON)
    owner.run('sh', '-c', f'systemctl stop {c.DAEMON} && systemctl start {c.DAEMON}')
    check(cluster.owner() == owner.name, 'the group has moved')
    check(not cluster.scripts(began), f'the group was touched: {cluster.scripts(began)}')


@case
def stop_hands_over_before_it_returns(cluster):
    owner = cluster.settle()
    node, heir = cluster.nodes[owner], cluster.other(owner)
    group = node.unit_group(c.UNIT)
    began = time.monotonic()
    node.run('systemctl', 'stop', c.UNIT)
    stopped = cluster.script('stop', began, owner, 1)
    started = cluster.script('start', began, heir, c.GRACE)
    print(f'    an outage of {started.at - stopped.at:.3f} s')
    check(started.at - stopped.at < c.DEADTIME, 'the heir waited, as if this had been a crash')
    check(node.show(c.UNIT, 'Result') == 'success', node.show(c.UNIT, 'Result'))
    check(node.show(c.UNIT, 'ActiveState') == 'inactive', node.show(c.UNIT, 'ActiveState'))
    check(not machine.processes(group), f'still there: {machine.processes(group)}')
    cluster.check_one_owner()
    node.run('systemctl', 'start', c.UNIT)
    check(cluster.wait_for_owner() == heir, 'auto_failback is off')


@case
def restart_moves_the_group_and_comes_back(cluster):
    owner = cluster.settle()
    began = time.monotonic()
    cluster.nodes[owner].run('systemctl', 'restart', c.UNIT)
    cluster.script('start', began, cluster.other(owner), c.GRACE)
    check(cluster.wait_for_owner() == cluster.other(owner), 'it went back')
    cluster.check_one_owner()


@case
def the_init_script_and_service_mean_the_unit(cluster):
    owner = cluster.settle()
    node, heir = cluster.nodes[owner], cluster.other(owner)
    script = '/etc/init.d/heartbeat'

    def typed(code, *command):
        got, out = node.call(*command)
        check(got == code, f'{" ".join(command)}: exit code {got}, not {code}: {out}')
        return out

    def running():
        pid = node.show(c.UNIT, 'MainPID')
        return f'heartbeat OK [pid {pid} et al] is running on {owner} [{owner}]...'

    check(running() in typed(0, script, 'status'), 'it runs, and the script does not say so')
    typed(0, 'service', 'heartbeat', 'status')
    master = node.show(c.UNIT, 'MainPID')
    for verb in ('reload', 'force-reload', 'start'):
        check('Done.' in typed(0, script, verb), f'{verb}: not done')
    check(node.show(c.UNIT, 'MainPID') == master, 'another master after reload and start')
    began = time.monotonic()
    typed(0, script, 'standby')
    cluster.script('start', began, heir, c.GRACE)
    check(cluster.wait_for_owner() == heir, 'standby moved nothing')

    check('Done.' in typed(0, script, 'stop'), 'stop: not done')
    check(node.show(c.UNIT, 'ActiveState') == 'inactive', node.show(c.UNIT, 'ActiveState'))
    check('heartbeat is stopped. No process' in typed(3, script, 'status'), 'it does not say that it is stopped')
    typed(3, 'service', 'heartbeat', 'status')
    check('[rc=7]' in typed(7, script, 'reload'), 'a reload of what does not run')
    typed(0, script, 'stop')
    typed(0, script, 'start')
    check(running() in typed(0, script, 'status'), 'it was started, and the script does not say so')
    typed(0, script, 'restart')
    check(running() in typed(0, script, 'status'), 'it was restarted, and the script does not say so')
    typed(0, 'service', 'heartbeat', 'stop')
    check(node.show(c.UNIT, 'ActiveState') == 'inactive', node.show(c.UNIT, 'ActiveState'))
    typed(0, 'service', 'heartbeat', 'start')
    cluster.wait_active(node)
    typed(1, script, 'nonsense')
    # What fails, and stays failed, is told apart from what was stopped.
    typed(0, script, 'stop')
    good = node.run('cat', '/etc/ha.d/ha.cf')
    node.write('/etc/ha.d/ha.cf', good + 'nonsense\n')
    typed(6, script, 'start')
    check(f'heartbeat is stopped. {c.UNIT} has failed' in typed(1, script, 'status'), 'a failed unit')
    node.write('/etc/ha.d/ha.cf', good)
    typed(0, script, 'start')
    cluster.wait_for_owner()
    cluster.check_one_owner()


@case
def kill_9_of_everything_is_cleaned_up_and_taken_over(cluster):
    owner = cluster.settle()
    node = cluster.nodes[owner]
    began = time.monotonic()
    group = node.unit_group(c.UNIT)
    killed = machine.processes(group)
    (group / 'cgroup.kill').write_text('1')
    # Right to left: the service is told to stop while the address is there, and then that goes.
    cluster.script('stop', began, owner, c.DEADTIME + c.GRACE)
    gone = cluster.address('-', began, owner, c.DEADTIME + c.GRACE)
    started = cluster.script('start', began, None, c.DEADTIME + c.GRACE)
    print(f'    {len(killed)} processes killed; the address was gone after {gone.at - began:.3f} s, '
          f'the group runs on {started.node} after {started.at - began:.3f} s')
    check(started.at - began <= c.DEADTIME + c.GRACE, 'too late')
    check(cluster.wait_for_owner() == started.node, 'and then it moved')
    for name, where in cluster.nodes.items():
        there = c.ADDRESS in where.run('ip', '-o', 'addr', 'show')
        check(there == (name == started.node), f'{name} has the address: {there}')
    left = killed & machine.processes(group)
    check(not left, f'survived: {left}')
    cluster.check_one_owner()


@case
def kill_9_without_a_new_start_is_taken_over_by_the_other(cluster):
    owner = cluster.settle()
    node, heir = cluster.nodes[owner], cluster.other(owner)
    with dropped_in(node, '[Service]\nRestart=no\n'):
        began = time.monotonic()
        (node.unit_group(c.UNIT) / 'cgroup.kill').write_text('1')
        cluster.script('stop', began, owner, c.DEADTIME + c.GRACE)
        cluster.address('-', began, owner, c.DEADTIME + c.GRACE)
        started = cluster.script('start', began, None, c.DEADTIME + c.GRACE)
        print(f'    {started.node} runs the group after {started.at - began:.3f} s')
        check(started.node == heir, f'{started.node} runs it')
        check(started.at - began <= c.DEADTIME + c.GRACE, 'too late')
        check(node.show(c.UNIT, 'ActiveState') == 'failed', node.show(c.UNIT, 'ActiveState'))
        cluster.check_one_owner()
    node.run('systemctl', 'start', c.UNIT)
    check(cluster.wait_for_owner() == heir, 'auto_failback is off')


@case
def the_timeline_tells_what_both_nodes_saw(cluster):
    owner = cluster.settle()
    node, heir = cluster.nodes[owner], cluster.nodes[cluster.other(owner)]
    began = time.monotonic()
    node.run('systemctl', 'stop', c.UNIT)
    cluster.journal(heir.name, 'group-runs', began)
    told = heir.run('hactl', 'timeline', '--since', '1h')
    check(f'runs on {heir.name}, ' in told and f'after {owner} released it' in told, told)
    heir.write('/root/there.json', node.run('hactl', 'timeline', '--json'))
    both = heir.run('hactl', 'timeline', '--with', '/root/there.json')
    check(all(f'  {name}  ' in both for name in cluster.nodes), both)
    blind = heir.run('sh', '-c', 'runuser -u nobody -- hactl timeline 2>&1 || true')
    check('you are not allowed to read the journal' in blind, blind)
    heir.run('hactl', 'timeline', '--html', '/root/report.html')
    check(f'runs on {heir.name}' in heir.run('cat', '/root/report.html'), 'the page does not say it')
    node.run('systemctl', 'start', c.UNIT)
    cluster.wait_for_owner()


@case
def a_master_that_hangs_is_killed_and_replaced(cluster):
    owner = cluster.settle()
    node, heir = cluster.nodes[owner], cluster.other(owner)
    with dropped_in(node, '[Service]\nWatchdogSec=2s\n'):
        # It learns the interval when it starts.
        node.run('systemctl', 'restart', c.UNIT)
        check(cluster.wait_for_owner() == heir, 'the group is where it was')
        node.run('hactl', 'takeover')
        owner = cluster.wait_for_owner()
        check(cluster.nodes[owner] is node, 'a takeover that did not take')
        master = node.show(c.UNIT, 'MainPID')
        began = time.monotonic()
        node.run('kill', '-STOP', master)
        cluster.script('stop', began, owner)
        started = cluster.script('start', began)
        print(f'    {started.node} runs the group after {started.at - began:.3f} s')
        cluster.wait_active(node)
        check(node.show(c.UNIT, 'MainPID') not in ('0', master), 'no new master')
        cluster.wait_for_owner()
        cluster.check_one_owner()


@case
def a_wrong_configuration_stays_stopped(cluster):
    owner = cluster.settle()
    name = cluster.other(owner)
    node = cluster.nodes[name]
    node.run('systemctl', 'stop', c.UNIT)
    node.write('/etc/ha.d/ha.cf', c.HA_CF.replace('deadtime', 'deadtime soon #'))
    code, _ = node.call('systemctl', 'start', c.UNIT)
    check(code != 0, 'it started')
    check(node.show(c.UNIT, 'ExecMainStatus') == '6', node.show(c.UNIT, 'ExecMainStatus'))
    check(node.show(c.UNIT, 'ActiveState') == 'failed', node.show(c.UNIT, 'ActiveState'))
    check(node.show(c.UNIT, 'NRestarts') == '0', 'it is tried again and again')
    code, said = node.call('hactl', 'status')
    check(code != 0 and 'ha.cf:' in said and 'soon' in said, f'the status does not name the error: {said}')
    node.write('/etc/ha.d/ha.cf', c.HA_CF)
    node.run('sh', '-c', re.search(r"'(systemctl [^']*)'", node.call('hactl', 'status')[1])[1])
    check(cluster.wait_for_owner() == owner, 'the group moved')


@case
def a_slow_journal_has_the_reason_for_a_refused_start(cluster):
    node = cluster.nodes[cluster.other(cluster.settle())]
    node.run('systemctl', 'stop', c.UNIT)
    node.write('/etc/ha.d/ha.cf', c.HA_CF.replace('deadtime', 'deadtime eventually #'))
    node.run('sh', '-c', 'kill -STOP "$1"; systemctl start --no-block "$2"; sleep 0.5; kill -CONT "$1"',
             'sh', node.show('systemd-journald', 'MainPID'), c.UNIT)
    cluster.poll(lambda: node.show(c.UNIT, 'ActiveState') == 'failed' or None, c.PATIENCE, 'the start is refused')
    node.run('journalctl', '--sync')
    errors = node.run('journalctl', '--unit', c.UNIT, '--priority', 'err')
    node.write('/etc/ha.d/ha.cf', c.HA_CF)
    node.run('systemctl', 'start', c.UNIT)
    check('eventually' in errors, f'the log of the unit lacks the wrong value: {errors}')


@case
def each_daemon_has_its_lines_in_the_journal(cluster):
    for name, node in cluster.nodes.items():
        for daemon in ('hb-master', 'hb-comm', 'hb-membership', 'hb-resource'):
            lines = node.run('journalctl', '-t', daemon, '-o', 'json').splitlines()
            check(lines, f'{name}: journalctl -t {daemon} is empty')
        for event in cluster.watch.so_far():
            if event.node != name or event.kind != 'journal' or not event.what:
                continue
            unit = event.fields.get('_SYSTEMD_UNIT')
            check(unit == c.UNIT, f'{name}: {event.what} is from unit {unit}')
        there = {e.fields.get('HB_NODE') for e in cluster.watch.so_far() if e.what == 'node-status'}
        check(there == set(cluster.nodes), f'HB_NODE of node-status: {there}')


@case
def a_service_that_logs_much_does_not_silence_the_suite(cluster):
    node = cluster.nodes[cluster.settle()]
    limit = '/etc/systemd/journald.conf.d/test.conf'
    node.write(limit, '[Journal]\nRateLimitBurst=100\n')  # else it takes 100000 lines
    node.run('systemctl', 'restart', 'systemd-journald')
    # What an agent started is in the unit's control group, and journald counts the lines of a unit.
    node.run('sh', '-c', 'mkdir "$1" && echo $$ >"$1/cgroup.procs" && seq 5000 | systemd-cat -t chatty',
             'sh', f'/sys/fs/cgroup{node.show(c.UNIT, "ControlGroup")}/chatty')
    began = time.monotonic()
    node.run('systemctl', 'reload', c.UNIT)
    cluster.journal(node.name, 'keys-reread', began, 10)
    node.run('rm', limit)
    node.run('systemctl', 'restart', 'systemd-journald')


@case
def what_hears_the_network_is_confined_and_what_a_group_runs_is_not(cluster):
    node = cluster.nodes[cluster.settle()]

    def said(process, name):
        text = node.run('sh', '-c', f'grep ^{name}: /proc/{process}/status')
        return text.split()[1]

    for daemon, capabilities in (('hb-comm', 'NET_RAW, NET_BIND_SERVICE'), ('hb-membership', 'none')):
        pid = node.run('pidof', daemon).strip()
        check(node.run('ps', '-o', 'user:20=', '-p', pid).strip() == 'hacluster', f'{daemon}: its user')
        mask = {'none': 0, 'NET_RAW, NET_BIND_SERVICE': 1 << 13 | 1 << 10}[capabilities]
        check(int(said(pid, 'CapEff'), 16) == mask, f'{daemon}: capabilities are not {capabilities}')
        check(int(said(pid, 'CapBnd'), 16) == 0, f'{daemon}: can get capabilities')
        check(said(pid, 'Seccomp') == '2', f'{daemon}: no system call filter')
    service = node.run('cat', '/run/recorder.pid').strip()
    check(said(service, 'Seccomp') == '0' and said(service, 'NoNewPrivs') == '0', 'a service is bound')
    check(said(service, 'CapBnd') == said('1', 'CapBnd'), 'a service lacks what others have')
    check(int(node.run('cat', f'/proc/{service}/oom_score_adj')) >= 0, 'a service is hidden from the OOM killer')


@case
def the_group_leaves_a_node_where_a_unit_is_not_active(cluster):
    owner = cluster.settle()
    heir = cluster.other(owner)
    for node in cluster.nodes.values():
        node.write('/etc/systemd/system/proxy.service', '[Service]\nExecStart=/bin/sleep infinity\n')
        node.run('systemctl', 'daemon-reload')
        node.run('systemctl', 'start', 'proxy')
        node.write('/etc/ha.d/ha.cf', f'{c.HA_CF}health all interval=200ms fall=2 unit proxy\n')
        node.run('hactl', 'reload')
        said = node.run('hactl', 'health', 'test')
        check(re.search(r"'unit proxy\.service' \(line \d+ of ha\.cf\) passed in ", said), said)
    began = time.monotonic()
    cluster.nodes[owner].run('systemctl', 'stop', 'proxy')
    cluster.journal(owner, 'health-fails', began)
    cluster.journal(heir, 'group-runs', began)
    code, said = cluster.nodes[owner].call('hactl', 'health', 'test')
    check(code == 7 and re.search(r'failed after [\d.]+ ms: the unit is inactive \(dead\)', said), f'{code}: {said}')
    for node in cluster.nodes.values():
        node.write('/etc/ha.d/ha.cf', f'{c.HA_CF}health all unit no-such-unit\n')
    code, said = cluster.nodes[owner].call('hactl', 'health', 'test')
    check(code == 7 and re.search(r'failed after [\d.]+ ms: this host has no such unit', said), f'{code}: {said}')
    _, said = cluster.nodes[owner].call('hactl', 'check')
    check("the systemd unit 'no-such-unit.service' does not exist on this host yet" in said, said)
    for node in cluster.nodes.values():
        node.write('/etc/ha.d/ha.cf', c.HA_CF)
        node.run('hactl', 'reload')


CASES += workers.CASES + defaults.CASES


@case
def bash_completes_commands_options_nodes_and_groups(cluster):
    node = cluster.nodes[cluster.settle()]
    script = (". /usr/share/bash-completion/completions/hactl; COMP_WORDS=(hactl \"$@\"); COMP_CWORD=$#;"
              ' _hactl; printf "%s\\n" "${COMPREPLY[@]}"')
    group = f'{c.ADDRESS}/24/eth0'
    for words, wanted in ((['mai'], ['maintenance']), (['maintenance', ''], ['on', 'off']),
                          (['maintenance', 'on', '10'], [group]), (['fence', 'no'], ['node1', 'node2']),
                          (['fence', 'con'], ['confirm']), (['standby', '--st'], ['--stay']),
                          (['standby', 'loc'], ['local']), (['standby', '--group', ''], [group]),
                          (['move', group, 'node'], ['node1', 'node2'])):
        said = node.run('bash', '-c', script, 'bash', *words).split()
        check(set(wanted) <= set(said), f'hactl {" ".join(words)}: {said}')


@case
def a_missing_watchdog_device_has_softdog_loaded(cluster):
    owner = cluster.settle()
    name = cluster.other(owner)
    node = cluster.nodes[name]
    # A kernel that has the module, as far as the unit can see.
    node.write('/usr/sbin/modprobe', '#!/bin/sh\necho "$(uname -n) modprobe $*" >/srv/test/events\n', 0o755)
    for line, loads in (('watchdog /dev/none', True), ('watchdog /dev/null', False), ('', False)):
        # A start would otherwise join systemd's own next attempt, which may have read the file before this one.
        node.run('systemctl', 'stop', c.UNIT)
        node.write('/etc/ha.d/ha.cf', f'{c.HA_CF}{line}\n')
        began = time.monotonic()
        code, _ = node.call('systemctl', 'start', c.UNIT)
        check((code == 0) == (line == ''), f"'{line}': start returned {code}")
        told = [e.what for e in cluster.watch.so_far() if e.at >= began and 'modprobe' in e.what]
        check(told == (['modprobe -q softdog'] if loads else []), f"'{line}': {told}")
        if line and not loads:
            node.run('sh', '-c', f'until [ $(systemctl show -P NRestarts {c.UNIT}) -gt 1 ]; do sleep 0.1; done')
            node.run('sh', '-c', f'until systemctl status --lines=0 {c.UNIT} | grep -q "sleep 5"; do sleep 0.1; done')
            for _ in range(5):
                said = node.call('hactl', 'status')[1]
                check('/dev/null' in said, said)
    check(cluster.wait_for_owner() == owner, 'the group moved')


@case
def power_off_hands_over_while_the_network_is_there(cluster):
    owner = cluster.settle()
    node, heir = cluster.nodes[owner], cluster.other(owner)
    # The tunnel is ordered after a unit of the group, as wg-quick is after a name server.
    node.write('/etc/systemd/system/wg-quick@.service',
               f'[Unit]\nAfter={c.DAEMON}\n[Service]\nType=oneshot\nRemainAfterExit=yes\n'
               "ExecStop=/bin/sh -c 'ip -o address >/var/addresses-at-end-of-%i'\n")
    node.run('systemctl', 'daemon-reload')
    node.run('systemctl', 'start', 'wg-quick@any')
    cluster.poll(lambda: node.show('ha-suite-hold@wg-quick@any.service.service', 'ActiveState') == 'active' or None,
                 c.PATIENCE, 'the tunnel is held')
    began = time.monotonic()
    node.call('systemctl', 'poweroff', '--no-block')
    stopped = cluster.script('stop', began, owner)
    started = cluster.script('start', began, heir)
    print(f'    an outage of {started.at - stopped.at:.3f} s')
    node.wait_gone()
    cluster.check_one_owner()
    cluster.boot(owner)
    cluster.wait_active(node)
    addresses = node.run('cat', '/var/addresses-at-end-of-any')
    check('10.77.1.' in addresses and c.ADDRESS not in addresses, f'the tunnel has stopped too early: {addresses}')
    check(cluster.wait_for_owner() == heir, 'auto_failback is off')


@case
def two_fresh_hosts_become_a_cluster(cluster):
    """As a new user does it: `hactl init`, and what it prints on the other host."""
    first, second = cluster.nodes['node1'], cluster.nodes['node2']
    for node in cluster.nodes.values():
        node.run('systemctl', 'disable', '--now', '--quiet', c.UNIT)
        node.run('sh', '-c', 'rm -f /etc/ha.d/ha.cf /etc/ha.d/haresources /etc/ha.d/authkeys')
    code, said = first.call('hactl', 'init')
    check(code == 2 and '--address is missing' in said, said)
    code, said = first.call('hactl', 'init', '--address', f'{c.ADDRESS}/24', 'nothing.service')
    check(code == 6 and 'nothing.service' in said, f'{code}: {said}')

    began = time.monotonic()
    first.run('systemd-run', '--quiet', '--unit=first-host', '--property=StandardOutput=file:/run/first-host',
              'hactl', 'init', '--address', f'{c.ADDRESS}/24', c.DAEMON)
    line = invitation(first)
    code, said = second.call('hactl', 'join', line[2], '0' * 32)
    check(code == 3 and 'not using the same secret' in said, f'{code}: {said}')
    said = second.run(*line)
    print(f'    from the first command to the last answer: {time.monotonic() - began:.1f} s')
    check('All well: 2 nodes, 1 group.' in said and 'test-daemon is running on node1' in said, said)
    check(cluster.wait_for_owner() == 'node1', 'it does not run on the first host')
    second.run('hactl', 'takeover', 'test')
    check(cluster.wait_for_owner() == 'node2', 'it was not taken over')

    # Again: the files stay, and a host that lost them gets them back.
    before = first.run('cat', '/etc/ha.d/ha.cf', '/etc/ha.d/haresources', '/etc/ha.d/authkeys')
    second.run('systemctl', 'stop', c.UNIT)
    second.run('rm', '-r', '/etc/ha.d/ha.cf', '/etc/ha.d/authkeys')
    first.run('rm', '/run/first-host')
    first.run('systemd-run', '--quiet', '--unit=first-host-again',
              '--property=StandardOutput=file:/run/first-host', 'hactl', 'init')
    check('All well' in second.run(*invitation(first)), 'the repaired host is not back')
    after = first.run('cat', '/etc/ha.d/ha.cf', '/etc/ha.d/haresources', '/etc/ha.d/authkeys')
    check(after == before, 'the files of the first host have changed')


@case
def the_playbook_of_the_manual_sets_a_pair_up_and_changes_it(cluster):
    playbook.play_the_playbook(cluster)


@case
def nodes_come_and_go_while_the_service_runs(cluster):
    everyday.change_the_nodes(cluster)


@case
def a_witness_is_set_up_as_the_readme_says(cluster):
    owner = cluster.nodes[cluster.settle()]
    other = cluster.nodes[cluster.other(owner.name)]
    third = cluster.make_host('third', 3)
    (third.root / 'etc/ha.d/ha.cf').unlink()
    third.boot()
    try:
        cluster.wait_booted(third)
        third.run('systemctl', 'start', 'test-network.service')
        began = time.monotonic()
        third.run('systemctl', 'enable', '--now', 'hb-witness')
        said = owner.run('hactl', 'witness', 'add', '10.77.0.3')
        line = next(line.split() for line in said.splitlines() if 'hb-witness add' in line)
        third.run(*line)
        other.run('hactl', 'witness', 'add', *line)
        for node in (owner, other):
            node.run('hactl', 'reload')
        for node in (owner, other):
            cluster.journal(node.name, 'witness-counts', began)
        print(f'    from the first command until it counts: {time.monotonic() - began:.1f} s')
        moves = [e for e in cluster.watch.so_far()
                 if e.kind == 'address' and c.ADDRESS in e.what and e.at >= began]
        check(not moves, f'the address moved: {moves}')
        cluster.poll(lambda: 'votes for neither node' in third.run('hb-witness', 'list') or None, c.PATIENCE,
                     'the witness has begun a round')
        cluster.poll(lambda: ', in use' in other.run('hactl', 'status') or None, c.PATIENCE, 'the status shows it')
        owner.power_off()
        cluster.journal(other.name, 'witness-vote', began)
        cluster.address('+', began, other.name)
    finally:
        third.power_off()


def sql(node, statement):
    return node.run('runuser', '-u', 'postgres', '--', 'psql', '-XAtq', '-c', statement).splitlines()[-1:]


def give_fresh_postgresql(node):
    """The host is as after `apt install postgresql ha-suite`: Debian's own unit runs the database."""
    node.run('systemctl', 'disable', '--now', '--quiet', c.UNIT)
    node.run('sh', '-ec', '''
        rm -rf /etc/ha.d/ha.cf /etc/ha.d/haresources /etc/ha.d/authkeys /var/lib/ha-suite/* /run/first-host
        rm -rf /etc/postgresql/* /var/lib/postgresql/*
        version=$(ls /usr/lib/postgresql | sort -n | tail -n 1)
        pg_createcluster $version main -p 5432 -o shared_buffers=8MB -- --no-sync --wal-segsize=1
        systemctl enable --quiet postgresql
        systemctl start postgresql@$version-main''')


def wait_for_two_copies(cluster, primary):
    """The answer has to hold for a second, because a yield shows only when it is on the disk."""
    good_since = None

    def are_two():
        nonlocal good_since
        answers = [node.call('hactl', 'data') for node in cluster.nodes.values()]
        is_good = all(code == 0 and f'{primary.name}  primary' in text for code, text in answers)
        good_since = (good_since or time.monotonic()) if is_good else None
        return is_good and time.monotonic() - good_since >= 1 or None
    cluster.poll(are_two, 3 * c.PATIENCE, f'{primary.name} is primary, and its replica is in sync')


@case
def the_postgresql_of_debian_is_replicated_as_the_manual_says(cluster):
    first, second = cluster.nodes.values()
    for node in first, second:
        if not node.is_on():
            cluster.boot(node.name)
    for node in first, second:
        give_fresh_postgresql(node)
    sql(first, 'create table t as select 1 as n')
    sql(second, 'analyze')  # as autovacuum does after a minute, which uses up object numbers
    witness = cluster.make_host('witness', 4)
    (witness.root / 'etc/ha.d/ha.cf').unlink()
    witness.boot()
    try:
        cluster.wait_booted(witness)
        witness.run('systemctl', 'start', 'test-network.service', 'hb-witness')
        first.run('systemd-run', '--quiet', '--property=StandardOutput=file:/run/first-host', 'hactl', 'init',
                  '--name', 'db', '--replicated', 'postgresql', '--witness', '10.77.0.4',
                  '--address', f'{c.ADDRESS}/24')
        code, said = second.call(*invitation(first))
        check(code == 0 and "If 'hactl init' printed an 'hb-witness add' command" in said,
              f'{code}: {said}')
        witness.run(*invitation(first, 'hb-witness add '))
        wait_for_two_copies(cluster, first)
        for node in first, second:
            failed = node.run('systemctl', 'list-units', '--failed', '--no-legend', 'postgresql*')
            check(not failed, f'{node.name}: {failed}')
        sql(first, 'insert into t values (2)')

        first.call('systemctl', 'poweroff', '--no-block')
        first.wait_gone()
        cluster.boot(first.name)
        wait_for_two_copies(cluster, second)
        sql(second, 'insert into t values (3)')

        began = time.monotonic()
        second.power_off()
        cluster.address('+', began, first.name)
        cluster.boot(second.name)
        wait_for_two_copies(cluster, first)
        check(sql(first, 'select sum(n) from t') == ['6'], 'a row is lost')
    finally:
        witness.power_off()


@case
def a_postgresql_with_the_layout_of_pgdgs_rpms_is_taken_from_its_unit(cluster):
    first, second = cluster.nodes.values()
    recipes.forget_pair(cluster)
    version = max(first.run('ls', '/usr/lib/postgresql').split(), key=int)
    programs, data = f'/usr/lib/postgresql/{version}/bin', f'/var/lib/pgsql/{version}/data'
    unit = f'postgresql-{version}.service'
    for node in first, second:
        node.write(f'/etc/systemd/system/{unit}', '[Service]\nType=notify\nUser=postgres\nKillSignal=SIGINT\n'
                   f'KillMode=mixed\nExecStart={programs}/postgres -D {data}\n[Install]\nWantedBy=multi-user.target\n')
        node.run('sh', '-ec', f'''rm -rf /etc/postgresql/* /run/first-host
            install -d -m 700 -o postgres /var/lib/pgsql /var/lib/pgsql/{version}
            runuser -u postgres -- {programs}/initdb --no-sync --wal-segsize=1 --auth-local=peer {data}
            echo 'logging_collector = on' >>{data}/postgresql.conf
            systemctl enable --now {unit}''')
    sql(first, 'create table t as select 1 as n')
    first.run('systemd-run', '--quiet', '--property=StandardOutput=file:/run/first-host', 'hactl', 'init',
              '--replicated', 'postgresql', '--address', f'{c.ADDRESS}/24')
    _, said = second.call(*invitation(first))
    check('hactl data force' not in said, said)
    first.run('hactl', 'move', 'db', second.name)
    check(sql(second, 'select n from t') == ['1'], 'the row is lost')
    for node in first, second:
        state = node.show(unit, 'ActiveState'), node.show(unit, 'UnitFileState')
        check(state == ('inactive', 'disabled'), f'{unit} on {node.name} is {state}')


@case
def the_first_five_minutes_work_as_the_readme_says(cluster):
    recipes.play_the_first_five_minutes(cluster)


@case
def a_new_site_survives_a_failover_unless_the_service_dies_of_it(cluster):
    owner, standby = web_pair.owner_and_standby(cluster)
    site, dies = '/etc/nginx/conf.d/added.conf', '/run/systemd/system/nginx.service.d/dies.conf'
    # nginx also listens on all addresses, so it does not bind this one.
    recipes.append(owner, site, f'server {{ listen {c.ADDRESS}:80; return 200 added; }}')
    owner.run('mkdir', '-p', dies.rpartition('/')[0])
    recipes.append(owner, dies, '[Service]\nExecReload=\nExecReload=/usr/bin/systemd-run --on-active=200ms '
                   '--timer-property=AccuracySec=1ms /bin/kill $MAINPID')
    owner.run('systemctl', 'daemon-reload')
    code, said = owner.call('hactl', 'apply', '--files', 'nginx')
    check(code == 3 and standby.call('test', '-e', site)[0] != 0, f'{code}: {said}')
    owner.run('sh', '-c', f'rm {dies}; systemctl daemon-reload')
    recipes.wait_for_page(cluster, standby, '/', 'added')
    owner.run('hactl', 'apply')
    owner.power_off()
    recipes.wait_for_page(cluster, standby, '/', 'added')
    cluster.boot(owner.name)
    standby.run(*everyday.WAIT_UNTIL_WELL)
    standby.run('sh', '-c', f'rm {site}; hactl apply')
    check(owner.call('test', '-e', site)[0] != 0, 'the removal has not travelled')


CASES += web_pair.CASES


@case
def init_names_the_files_of_nginx_and_join_marks_its_own_as_new(cluster):
    first, second = cluster.nodes.values()
    recipes.forget_pair(cluster)
    first.run('sh', '-c', 'rm -f /run/first-host; mkdir -p /etc/letsencrypt')
    first.run('systemd-run', '--quiet', '--property=StandardOutput=file:/run/first-host', 'hactl', 'init',
              '--no-start', '--address', f'{c.ADDRESS}/24', 'nginx.service')
    check('/var/lib/ha-suite/replaced-files' in second.run(*invitation(first), '--no-start'), 'join is silent')
    line = 'files nginx /etc/nginx /etc/letsencrypt test="nginx -t" reload=nginx.service'
    for node in first, second:
        check(line in node.run('cat', '/etc/ha.d/ha.cf').splitlines(), f'{node.name} lacks the line')
    modes = second.run('find', '/var/lib/ha-suite/group-files', '-printf', '%m ')
    check(modes.split() == ['700', '700', '600'], modes)
    check(first.call('test', '-e', '/var/lib/ha-suite/group-files')[0] != 0, 'the first host has a record')
    check(line not in first.run('hactl', 'check'), 'a line is suggested that ha.cf has')
    first.run('sed', '-i', '/^files /d', '/etc/ha.d/ha.cf')
    check(line in first.run('hactl', 'check'), 'the line is not suggested')
    recipes.append(first, '/etc/ha.d/ha.cf', f'{line} user=no-such-user')
    code, said = first.call('hactl', 'check')
    check(code == 6 and 'no-such-user' in said, f'{code}: {said}')
    first.call('rmdir', '/etc/letsencrypt')


@case
def join_does_not_stop_a_site_that_only_its_host_has(cluster):
    first, second = cluster.nodes.values()
    site = '/etc/nginx/conf.d/shop.conf'
    recipes.forget_pair(cluster)
    recipes.append(second, site, 'server { listen 8080; return 200 shop; }')
    second.run('systemctl', 'restart', 'nginx')

    def join(*options):
        first.run('sh', '-c', 'systemctl stop first-host; rm -f /run/first-host')
        first.run('systemd-run', '--quiet', '--collect', '--unit=first-host',
                  '--property=StandardOutput=file:/run/first-host', 'hactl', 'init', '--address', f'{c.ADDRESS}/24',
                  'nginx.service')
        return second.call(*invitation(first), *options)

    code, said = join()
    check(code == 6 and site in said and 'mime.types' not in said, f'{code}: {said}')
    check(second.show('nginx', 'ActiveState') == 'active', 'the site was stopped')
    second.run('test', '-e', site, '-a', '!', '-e', '/etc/ha.d/ha.cf')
    code, said = join('--replace-files')
    check(code == 0, f'{code}: {said}')
    first.run(*everyday.WAIT_UNTIL_WELL)
    second.run('test', '!', '-e', site)


@case
def haproxy_is_set_up_as_its_recipe_says(cluster):
    recipes.play_haproxy(cluster)


@case
def a_second_address_and_fence_devices_are_added_as_the_recipes_say(cluster):
    recipes.play_two_addresses_and_fence_devices(cluster)


def invitation(node, command='hactl join '):
    """The command that `hactl init` prints there, once it listens."""
    until = time.monotonic() + 30
    while time.monotonic() < until:
        _, said = node.call('cat', '/run/first-host')
        for line in said.splitlines():
            if line.strip().startswith(command):
                return line.split()
        time.sleep(0.05)
    raise AssertionError(f'hactl init prints no line: {said}')


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        return 77
    machine.enter_namespaces()
    cluster = c.Cluster(c.meson_install(build), machine.scratch_directory())
    return cases.run_all(cluster, CASES, sys.argv[2:], check_safety=cluster.check_one_owner)


if __name__ == '__main__':
    sys.exit(main())
