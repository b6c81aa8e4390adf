#!/usr/bin/env python3
"""What the clients of a web pair see, with the suite and with keepalived: the table "web pair" of ha-lab bench.

The JSON has `table`, the text; `kept`, whether all targets are; and `set_ups`. Each of these has `idle_ms`, the CPU
time of both hosts in a minute, and for each event the `outage` in seconds, the `failed` requests and the fate of the
`download` in each run.
"""
import contextlib
import json
import os
import random
import signal
import statistics
import sys
import time

from admin_hosts import SUITE, c, machine
from web_clients import Download, Load, has_failed
from web_hosts import arguments, make_hosts, words_of_the_readme
from web_moves import NAMES, other, wait_drained

PATIENCE_OF_CLIENTS = 2
IDLE_SECONDS = 20
KILLS = 10  # keepalived's figures depend much on the moment
MOVE, REBOOT, KILL, POWER = 'planned move', 'reboot of the owner, and its return', 'nginx is killed', 'power failure'
KEEPALIVED = '''global_defs {{
    enable_script_security
    script_user root
}}
vrrp_script nginx {{
    script "/usr/bin/pgrep -x nginx"
}}
vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    {timers}
    virtual_ipaddress {{
        {address}/24
    }}
    track_script {{
        nginx
    }}
}}
'''
# The backup waits for three intervals and 0.61 of a fourth.
ONE_SECOND = 'version 3\n    advert_int 0.28'


class Suite:
    def __init__(self, hosts, words):
        self.hosts, self.words = hosts, words

    def set_up(self):
        self.hosts.start_with(SUITE)
        self.hosts.create_pair(*self.words)

    def move(self, owner):
        self.hosts.sh(owner, f'hactl move nginx {other(owner)}')

    def settle(self, _load):
        wait_drained(self.hosts)
        self.hosts.wait_well()

    def repair(self):
        self.hosts.on_both('hactl cleanup')


class Keepalived:
    """node1 has the higher priority, and so takes the address back."""

    def __init__(self, hosts, timers):
        self.hosts, self.timers = hosts, timers

    def set_up(self):
        self.hosts.start_with('keepalived')
        for node in self.hosts.nodes.values():
            node.write('/etc/keepalived/keepalived.conf',
                       KEEPALIVED.format(priority=102 - node.number, timers=self.timers, address=c.ADDRESS))
        self.hosts.on_both('systemctl enable keepalived')
        self.repair()

    def move(self, owner):
        self.hosts.sh(owner, 'systemctl stop keepalived')

    def settle(self, load):
        load.wait_served('node1')

    def repair(self):
        self.hosts.on_both('systemctl start nginx keepalived')


class Bench:
    def __init__(self, hosts, tool):
        self.hosts, self.tool = hosts, tool

    def come_to_rest(self):
        self.tool.repair()
        with Load(c.ADDRESS, 20, PATIENCE_OF_CLIENTS) as load:
            self.tool.settle(load)

    def measure(self, event):
        """The event is a generator. The download may hurry to its end at the yield."""
        with Load(c.ADDRESS, patience=PATIENCE_OF_CLIENTS) as load:
            owner = load.wait_served(*NAMES).server
            download = Download(c.ADDRESS, PATIENCE_OF_CLIENTS)
            time.sleep(0.5 + random.random())  # the event meets any phase of the heartbeats and checks
            for _ in event(owner, load):
                time.sleep(0.5)
                download.finish()
            load.wait_served(*NAMES)
        requests = [request for request in load.take() if request.kind != 'idle']
        answers = sorted(request.ended for request in requests if request.kind == 'new' and not has_failed(request))
        fate = 'hangs' if isinstance(download.error, TimeoutError) else 'is cut' if download.error else 'ends'
        return {'outage': max(b - a for a, b in zip(answers, answers[1:])),
                'failed': sum(map(has_failed, requests)), 'download': fate}

    def move(self, owner, load):
        self.tool.move(owner)
        load.wait_served(other(owner))
        yield
        wait_drained(self.hosts)

    def reboot(self, owner, load):
        node = self.hosts.nodes[owner]
        node.call('systemctl', 'reboot')
        load.wait_served(other(owner))
        yield
        self.hosts.wait(lambda: not node.is_on(), f'{owner} shuts down')
        node.power_off()
        self.hosts.switch_on(node)
        self.tool.settle(load)

    def kill(self, owner, load):
        for pid in machine.processes(self.hosts.nodes[owner].unit_group('nginx')):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        load.wait_served(*NAMES)
        yield

    def cut_power(self, owner, load):
        self.hosts.nodes[owner].power_off()
        load.wait_served(other(owner))
        yield

    def idle_ms(self):
        """Whole hosts count, because a check also costs the server and systemd something."""
        def used():
            return sum(int((node.cgroup / 'cpu.stat').read_text().split()[1]) for node in self.hosts.nodes.values())
        before = used()
        time.sleep(IDLE_SECONDS)
        return (used() - before) / 1000 * 60 / IDLE_SECONDS

    def run(self, runs):
        """Only the events that depend on the phase of a timer are repeated."""
        self.tool.set_up()
        self.come_to_rest()
        figures = {}
        for name, event, count in ((MOVE, self.move, 1), (REBOOT, self.reboot, 1), (POWER, self.cut_power, runs),
                                   (KILL, self.kill, KILLS)):
            for _ in range(count):
                figures.setdefault(name, []).append(self.measure(event))
                print(name, figures[name][-1], flush=True)
                for node in self.hosts.nodes.values():
                    if not node.is_on():
                        self.hosts.switch_on(node)
                self.come_to_rest()
        return {**figures, 'idle_ms': self.idle_ms()}


def median(runs, figure):
    return statistics.median_low(run[figure] for run in runs)


def report(set_ups):
    ours, theirs = set_ups['--on-both'], set_ups['keepalived']
    targets = [(f'{event}: {figure}', median(ours[event], figure), share * median(theirs[event], figure))
               for event, figure, share in ((MOVE, 'outage', 1), (MOVE, 'failed', 1), (REBOOT, 'outage', 1),
                                            (REBOOT, 'failed', 1), (KILL, 'outage', 1), (KILL, 'failed', 1),
                                            (POWER, 'outage', 0.4))]
    targets.append((f'{KILL}: failed, beside 1 s', median(ours[KILL], 'failed'),
                    median(set_ups['keepalived, 1 s'][KILL], 'failed')))
    targets.append(('CPU time of the idle pair', ours['idle_ms'], theirs['idle_ms']))
    rows = [['seconds of outage / failed requests', *set_ups]]
    for event in MOVE, REBOOT, KILL, POWER:
        rows.append([event, *(f'{median(each[event], "outage"):.2f} / {median(each[event], "failed")}'
                              for each in set_ups.values())])
    for event, name in (MOVE, 'move'), (REBOOT, 'reboot'):
        rows.append([f'the download in the {name}', *(each[event][0]['download'] for each in set_ups.values())])
    rows.append(['CPU time of the idle pair, ms a minute', *(f'{each["idle_ms"]:.0f}' for each in set_ups.values())])
    lines = [f'{row[0]:<40}' + ''.join(f'{cell:>18}' for cell in row[1:]) for row in rows]
    lines += ['', f'{"targets, as shares of keepalived":<48}{"--on-both":>10}{"at most":>10}']
    lines += [f'{name:<48}{value:>10.2f}{limit:>10.2f}  {"kept" if value <= limit else "NOT KEPT"}'
              for name, value, limit in targets]
    return {'table': '\n'.join(lines), 'kept': all(value <= limit for _, value, limit in targets), 'set_ups': set_ups}


def main():
    parser = arguments(__doc__)
    parser.add_argument('--runs', type=int, default=3, help='of a power failure')
    parser.add_argument('--json', action='store_true', help='print the JSON instead of the table')
    given = parser.parse_args()
    hosts = make_hosts(given, ['keepalived'])
    words = words_of_the_readme()
    tools = {'--on-both': Suite(hosts, words), 'one nginx': Suite(hosts, [w for w in words if w != '--on-both']),
             'keepalived': Keepalived(hosts, ''), 'keepalived, 1 s': Keepalived(hosts, ONE_SECOND)}
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with contextlib.closing(hosts), contextlib.redirect_stdout(sys.stderr):
        hosts.boot()
        result = report({name: Bench(hosts, tool).run(given.runs) for name, tool in tools.items()})
    print(json.dumps(result) if given.json else result['table'])
    return 0 if given.json or result['kept'] else 1


if __name__ == '__main__':
    sys.exit(main())
