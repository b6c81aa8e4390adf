"""What the clients of a web pair see, with the suite and with keepalived: the table "web pair" of ha-lab bench.

    PYTHONPATH=tests /usr/bin/python3 -m stories.web.web_bench ROOTS PACKAGES

The JSON has `table`, the text; `kept`, whether all targets are; and `set_ups`. Those that are compared at rest have
`idle_ms`, the CPU time of both hosts in a minute. For each run of each event, a set-up has the `outage` in seconds, the
`failed` requests, the `broken` connections and the fate of the `download`.
"""
import argparse
import contextlib
import functools
import json
import multiprocessing
import os
import pathlib
import random
import signal
import socket
import statistics
import sys
import time

from hosts.admin_pair import PROGRAMS
from hosts.clean_pair import debs_in, prepare_root
from hosts.namespaces import processes, why_not
from hosts.systemd_pair import ADDRESS
from hosts.waiting import PATIENCE
from stories.web.web_clients import CROWD, PATIENCE_OF_CLIENTS, Download, Load, has_failed
from stories.web.web_moves import NAMES, other
from stories.web.web_pair import web_pair
from stories.web.web_tools import Keepalived, Pacemaker, Suite

PROBES_A_SECOND = 100
DOWNLOAD_SECONDS = 6
PAUSE_SECONDS = 2
IDLE_SECONDS = 60
KILLS = 10  # keepalived's figures depend much on the moment
MOVE, REBOOT, KILL, POWER = 'planned move', 'reboot of the owner, and its return', 'nginx is killed', 'power failure'
PAUSE, CUT = f'the owner is paused for {PAUSE_SECONDS} s', f'the standby has no network for {PAUSE_SECONDS} s'
OURS, OURS_TUNED, ONE_NGINX = '--on-both', '--on-both, 1 s', 'one nginx'
THEIRS, THEIRS_TUNED = 'keepalived', 'keepalived, 1 s'
PACEMAKER = 'Pacemaker'
# Each set-up has its tool, and the events that would tell nothing new with it.
SET_UPS = {OURS: (Suite, []), OURS_TUNED: (functools.partial(Suite, is_tuned=True), [MOVE, REBOOT, KILL]),
           ONE_NGINX: (functools.partial(Suite, is_on_both=False), [PAUSE, CUT]),
           THEIRS: (Keepalived, []), THEIRS_TUNED: (functools.partial(Keepalived, is_tuned=True), [MOVE, REBOOT]),
           PACEMAKER: (Pacemaker, [])}
ETH_P_ALL, IPPROTO_VRRP = 3, 112
HEARTBEAT_PORTS = 694, 5405  # of the suite and of corosync


def wait_for_heartbeat(name):
    """Returns when the host has sent a packet of VRRP, or one to a port for heartbeats."""
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as port:
        port.bind((f'{name}-eth0', ETH_P_ALL))
        until = time.monotonic() + PATIENCE
        while time.monotonic() < until:
            packet, (_, protocol, direction, *_) = port.recvfrom(24)
            if protocol == 0x0800 and direction != socket.PACKET_OUTGOING and (
                    packet[9] == IPPROTO_VRRP
                    or (packet[9] == socket.IPPROTO_UDP and int.from_bytes(packet[22:]) in HEARTBEAT_PORTS)):
                return
    raise AssertionError(f'{name} sends no heartbeat')


class Bench:
    def __init__(self, pair, tool):
        self.pair, self.tool = pair, tool
        self.heartbeat_seconds = 0

    def come_to_rest(self):
        for node in self.pair.nodes.values():
            if not node.is_on():
                self.pair.boot(node)
        self.tool.repair()
        self.tool.settle()

    def measure(self, event, phase):
        """The event begins at this fraction of the time between two heartbeats, and returns who may serve after it."""
        with Load(ADDRESS, {**CROWD, 'probe': PROBES_A_SECOND}) as load:
            owner = load.wait_served(*NAMES).server
            load.wait_all_served(owner)
            time.sleep(random.random())  # it meets any phase of the checks
            download = Download(ADDRESS, DOWNLOAD_SECONDS, PATIENCE_OF_CLIENTS)
            wait_for_heartbeat(owner)
            time.sleep(phase * self.heartbeat_seconds)
            servers = event(owner)
            load.wait_all_served(*servers, since=time.monotonic())
            download.wait()
        requests = load.take()
        failures = [request for request in requests if has_failed(request)]
        answers = sorted(request.ended for request in requests if request.kind == 'probe' and not has_failed(request))
        fate = 'hangs' if isinstance(download.error, TimeoutError) else 'is cut' if download.error else 'ends'
        return {'outage': max(b - a for a, b in zip(answers, answers[1:])),
                'failed': sum(request.kind != 'idle' for request in failures),
                'broken': len({request.opened for request in failures}) + bool(download.error), 'download': fate}

    def move(self, owner):
        self.tool.move(owner)
        return [other(owner)]

    def reboot(self, owner):
        self.pair.reboot(self.pair.nodes[owner])
        self.tool.settle()
        return [other(owner)]

    def kill(self, owner):
        for pid in processes(self.pair.nodes[owner].unit_group('nginx')):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        return NAMES

    def cut_power(self, owner):
        self.pair.nodes[owner].power_off()
        return [other(owner)]

    def pause(self, owner):
        return self.cut_off(owner, True)

    def cut_standby(self, owner):
        return self.cut_off(other(owner), False)

    def cut_off(self, name, is_frozen):
        """The clients also see how the pair comes to rest afterwards."""
        self.pair.cut_off(name, PAUSE_SECONDS, is_frozen)
        time.sleep(PAUSE_SECONDS)
        self.tool.settle()
        return NAMES

    def run(self, runs, left_out):
        """Only the events that depend on the phase of a timer are repeated. Their runs are spread evenly over it."""
        self.tool.set_up()
        self.heartbeat_seconds = self.tool.heartbeat_seconds()
        figures = {}
        for name, event, count in ((MOVE, self.move, 1), (REBOOT, self.reboot, 1), (PAUSE, self.pause, runs),
                                   (CUT, self.cut_standby, runs), (POWER, self.cut_power, runs),
                                   (KILL, self.kill, KILLS)):
            for number in range(0 if name in left_out else count):
                figures.setdefault(name, []).append(self.measure(event, (number + 0.5) / count))
                print(name, figures[name][-1], flush=True)
                self.come_to_rest()
        return figures


def used_ms(pair):
    """Whole hosts count, because a check also costs the server and systemd something."""
    return sum(int((node.cgroup / 'cpu.stat').read_text().split()[1]) for node in pair.nodes.values()) / 1000


def idle_ms_side_by_side(make_pair, tools):
    """Returns the CPU time of each tool's idle pair, in ms a minute.

    The same work takes more CPU time while the machine's neighbours are busy, so all pairs are measured in one window.
    Each needs a process of its own, for its network and its control groups.
    """
    context = multiprocessing.get_context('fork')
    together, figures = context.Barrier(len(tools)), context.Array('d', len(tools))

    def measure(place):
        try:
            with make_pair() as pair:
                tools[place](pair).set_up()
                together.wait()
                time.sleep(IDLE_SECONDS)  # the work of a boot and a first start is not counted
                before = used_ms(pair)
                time.sleep(IDLE_SECONDS)
                figures[place] = (used_ms(pair) - before) * 60 / IDLE_SECONDS
                together.wait()
        except BaseException:
            together.abort()
            raise

    children = [context.Process(target=measure, args=[place], daemon=True) for place in range(len(tools))]
    for child in children:
        child.start()
    for child in children:
        child.join()
    assert not any(child.exitcode for child in children), 'an idle pair has failed; see above'
    return list(figures)


def median(runs, figure):
    return statistics.median_low(run[figure] for run in runs)


def most_broken(runs):
    return max(run['broken'] for run in runs)


def targets_of(set_ups):
    """Yields the name, the suite's figure and its limit."""
    def beside(event, figure, share=1.0, ours=OURS, theirs=THEIRS):
        return (f'{event}: {figure}{", beside 1 s" if theirs == THEIRS_TUNED else ""}',
                median(set_ups[ours][event], figure), share * median(set_ups[theirs][event], figure))

    for event in MOVE, REBOOT, KILL:
        yield beside(event, 'outage')
        yield beside(event, 'failed')
    yield beside(KILL, 'failed', theirs=THEIRS_TUNED)
    yield beside(POWER, 'outage', 1.1)
    yield beside(POWER, 'outage', 1.1, OURS_TUNED, THEIRS_TUNED)
    for event in PAUSE, CUT:
        yield f'{event}: broken', most_broken(set_ups[OURS][event]), 0
    yield 'CPU time of the idle pair', set_ups[OURS]['idle_ms'], set_ups[THEIRS]['idle_ms']


def report(set_ups):
    def row(title, event, cell):
        return [title, *(cell(each[event]) if event in each else '-' for each in set_ups.values())]

    rows = [['seconds of outage / failed requests', *set_ups]]
    rows += [row(event, event, lambda runs: f'{median(runs, "outage"):.2f} / {median(runs, "failed")}')
             for event in (MOVE, REBOOT, KILL, POWER)]
    rows += [row(f'the download in the {name}', event, lambda runs: runs[0]['download'])
             for event, name in ((MOVE, 'move'), (REBOOT, 'reboot'))]
    rows += [row(event, event, lambda runs: f'{most_broken(runs)} broken') for event in (PAUSE, CUT)]
    rows.append(row('CPU time of the idle pair, ms a minute', 'idle_ms', lambda ms: f'{ms:.0f}'))
    targets = list(targets_of(set_ups))
    lines = [f'{row[0]:<40}' + ''.join(f'{cell:>16}' for cell in row[1:]) for row in rows]
    lines += ['', f'{"targets":<48}{OURS:>10}{"at most":>10}']
    lines += [f'{name:<48}{value:>10.2f}{limit:>10.2f}  {"kept" if value <= limit else "NOT KEPT"}'
              for name, value, limit in targets]
    return {'table': '\n'.join(lines), 'kept': all(value <= limit for _, value, limit in targets), 'set_ups': set_ups}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, what in ('roots', 'where the root of the hosts is kept'), ('packages', 'the directory of the packages'):
        parser.add_argument(name, type=lambda path: pathlib.Path(path).resolve(), help=what)
    parser.add_argument('--runs', type=int, default=3, help='of a power failure, and of each pause')
    parser.add_argument('--pacemaker', action='store_true', help='also run it; it has taken whole machines down')
    parser.add_argument('--json', action='store_true', help='print the JSON instead of the table')
    given = parser.parse_args()
    if reason := why_not():
        print(f'skipped: {reason}')
        return 77
    others = ['nftables', 'keepalived', *(Pacemaker.PACKAGES if given.pacemaker else [])]
    root = prepare_root(given.roots / 'admin', 'trixie', debs_in(given.packages),
                        ['--no-install-recommends', *others], PROGRAMS)
    make_pair = functools.partial(web_pair, root, given.packages)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with contextlib.redirect_stdout(sys.stderr):
        idle = {}
        for names in (OURS, THEIRS), (OURS_TUNED, THEIRS_TUNED):
            idle.update(zip(names, idle_ms_side_by_side(make_pair, [SET_UPS[name][0] for name in names])))
        with make_pair() as pair:
            set_ups = {name: Bench(pair, tool(pair)).run(given.runs, left_out)
                       for name, (tool, left_out) in SET_UPS.items() if given.pacemaker or name != PACEMAKER}
    for name, ms in idle.items():
        set_ups[name]['idle_ms'] = ms
    result = report(set_ups)
    print(json.dumps(result) if given.json else result['table'])
    return 0 if given.json or result['kept'] else 1


if __name__ == '__main__':
    sys.exit(main())
