#!/usr/bin/env python3
"""Draws faults for pairs as `hactl init` sets them up, and compares what the suite says with what a client gets.

Each pair has a process and a network of its own. Its draws depend only on the seed and on --draws, so --pair repeats
them. The last line is "N passed, N failed"; exit code 77, with the reason, where this machine cannot do it.
"""
import collections
import concurrent.futures
import json
import os
import random
import signal
import subprocess
import sys
import time

from admin_hosts import PATIENCE, c, machine
from blind_faults import FAULTS, Admin
from blind_judge import DELAY, SILENCE, Draw, Span, judge, outages
from blind_pair import PROGRAMS, BlindPair
from blind_services import SERVICES
from clean_hosts import prepare_root
from hosts_test import debs_in
from web_hosts import arguments

# A false alarm has come by then: a deadtime of 5 s, and the 10 s for which a problem has to last.
ALARM_TIME = 22
HEALING_TIME = 30  # the suite gets this long to end an outage that it has reported
ALL_CLEAR_TIME = 30


def draws_of(name, given):
    """Returns whether the pair has a witness, and its faults. None comes twice before all have come once."""
    chance = random.Random(f'{given.seed} {name}')
    has_witness = chance.random() < 0.5 or name == 'postgresql-replicated'
    count = len(range(list(SERVICES).index(name), given.draws, len(SERVICES)))
    kinds = [kind for _ in range(0, count, len(FAULTS)) for kind in chance.sample(list(FAULTS), len(FAULTS))]
    drawn = [f'{kind}:{"standby" if chance.random() < 1 / 3 and FAULTS[kind].fits_standby(SERVICES[name]) else "owner"}'
             for kind in kinds[:count]]
    return has_witness, given.fault or drawn


class Play:
    """One draw, from "All well" to "All well"."""

    def __init__(self, pair, words):
        kind, _, role = words.partition(':')
        self.pair, self.world = pair, pair.world
        owner = pair.holder()
        host = pair.nodes[pair.other(owner.name)] if role == 'standby' else owner
        self.fault = FAULTS[kind](pair, host)
        self.is_named_blind_spot = self.fault.blind_spot in pair.blind_spots(host)
        self.admin = Admin(pair, self.fault, self.note)
        self.statuses, self.notes, self.problems = [], [], {}
        self.began, self.journal_began = time.time(), time.monotonic()
        self.note(f'{kind} on {host.name}')

    def note(self, text):
        self.notes.append((time.time(), text))

    def messages(self):
        return [message for message in self.world.messages if message.at >= self.began]

    def is_alarmed(self):
        return any(message.health != 'good' for message in self.messages()[-1:])

    def look(self):
        """Returns the status of each node, and whether all of them say "All well"."""
        statuses = self.pair.statuses()
        for name, status in statuses.items():
            problems = {p['id']: f'{p["text"]} => {p["remedy"]}' for p in status['problems']} if status else {}
            if problems.keys() != self.problems.get(name, {}).keys():
                self.note(f'the status on {name}: {problems or "no problem"}')
            self.problems[name] = problems
        is_well = all(status and not status['problems'] and not status['in_progress'] for status in statuses.values())
        self.statuses.append((time.time(), is_well))
        return statuses, is_well

    def is_decided(self, is_well):
        now = time.time()
        gaps = outages(self.world.answers, Span(self.began, now))
        if self.world.unserved_for() > SILENCE + 2 or now > self.began + 2 * SILENCE:
            return True
        if gaps and gaps[-1].end > now - DELAY:
            return self.is_alarmed() and not is_well and now > self.began + HEALING_TIME
        return now > self.began + ALARM_TIME

    def watch(self):
        while not self.is_decided(self.look()[1]):
            time.sleep(2)

    def follow_remedies(self):
        until = time.time() + PATIENCE
        well_since = None
        while time.time() < until:
            statuses, is_well = self.look()
            well_since = (well_since or time.time()) if is_well else None
            if not is_well:
                self.admin.follow(statuses)
            elif self.admin.repaired_at is None:
                self.admin.repair('although the suite has nothing to say')
                well_since = None
            elif self.world.unserved_for() < 1 and time.time() > well_since + (
                    ALL_CLEAR_TIME if self.is_alarmed() else DELAY):
                return
            time.sleep(1.5)

    def clean_up(self):
        """The next draw needs a sound pair, whatever this one has left."""
        if not self.statuses[-1][1] or self.world.unserved_for() > 1:
            self.admin.repair('too late')
            for node in self.pair.nodes.values():
                self.pair.service.repair(node)
                node.call('hactl', 'cleanup')
            self.pair.wait_well()
            if self.world.unserved_for() > 1:
                self.pair.holder().call('hactl', 'restart', c.ADDRESS)
            self.pair.wait(lambda: self.world.unserved_for() < 1, 'the client is served again')

    def story(self, draw):
        lines = [*self.notes,
                 *((m.at, f'MESSAGE from {m.sender}, {m.health}: {m.subject}') for m in draw.messages),
                 *((gap.begin, f'CLIENT unserved for {gap.length:.1f} s') for gap in outages(draw.answers, draw.span)),
                 *((span.begin, f'RECORD of {node}: {span.length:.1f} s') for node, span in draw.records)]
        return [f'{at - self.began:7.1f} {text}' for at, text in sorted(lines)]

    def journal(self):
        return [f'{e.at - self.journal_began:7.1f} {e.node}: {e.fields.get("MESSAGE")}'
                for e in sorted(self.pair.watch.so_far(), key=lambda e: e.at)
                if e.at >= self.journal_began and e.kind == 'journal' and e.what]

    def run(self):
        self.fault.strike()
        self.watch()
        self.follow_remedies()
        span = Span(self.began, time.time())
        draw = Draw(span, list(self.world.answers), self.messages(), self.statuses, self.pair.records(self.began),
                    is_named_blind_spot=self.is_named_blind_spot)
        if self.fault.cut_off_since:
            draw.cut_off[self.fault.host.name] = Span(self.fault.cut_off_since, self.admin.repaired_at or span.end)
        verdict = judge(draw)
        return {'lies': verdict.lies, 'excuses': verdict.excuses, 'seconds': span.length, 'story': self.story(draw),
                'journal': self.journal()}


def play_pair(name, given):
    """Prints one JSON object for each draw."""
    machine.enter_namespaces()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    has_witness, faults = draws_of(name, given)
    pair = BlindPair(given.roots / 'blind', given.packages, SERVICES[name])
    try:
        pair.set_up(has_witness)
        for words in faults:
            play = Play(pair, words)
            print(json.dumps({'draw': f'{name}{" with a witness" * has_witness}, {words}', **play.run()}), flush=True)
            play.clean_up()
    finally:
        pair.close()


def show(result, is_verbose):
    lines = [f'{"FAILED" if result["lies"] else "ok    "} {result["draw"]} ({result["seconds"]:.0f} s)',
             *(f'    {kind}: {text}' for kind, text in result['lies']),
             *(f'    excused as {kind}: {text}' for kind, text in result['excuses'])]
    if result['lies'] or is_verbose:
        lines += (f'    {line}' for line in result['story'])
    if result['lies']:
        lines += ['    The log of the suite:', *(f'    {line}' for line in result['journal'])]
    print('\n'.join(lines), flush=True)


def run_pair(name, given):
    results = []
    with subprocess.Popen([sys.executable, *sys.argv, '--inside', name], stdout=subprocess.PIPE, text=True,
                          preexec_fn=machine.die_with_parent) as process:
        for line in process.stdout:
            results.append(json.loads(line))
            show(results[-1], given.verbose)
    for words in draws_of(name, given)[1][len(results):]:
        print(f'FAILED {name}, {words}: the pair did not get this far', flush=True)
        results.append({'lies': [('not-played', '')], 'excuses': []})
    return results


def main():
    parser = arguments(__doc__)
    parser.add_argument('--seed', type=int, default=1)
    parser.add_argument('--draws', type=int, default=100, help='for all pairs together')
    parser.add_argument('--pair', action='append', choices=SERVICES, help='play only this pair; may be repeated')
    parser.add_argument('--fault', action='append', metavar='FAULT:ROLE', help='play this instead of drawing; '
                        f'may be repeated. FAULT is one of {", ".join(FAULTS)}, and ROLE is owner or standby',
                        choices=[f'{kind}:{role}' for kind in FAULTS for role in ('owner', 'standby')])
    parser.add_argument('--at-once', type=int, default=3 * len(os.sched_getaffinity(0)), help='so many pairs')
    parser.add_argument('--verbose', action='store_true', help='also tell the story of a draw that passes')
    parser.add_argument('--inside', help='how this program starts the process of a pair')
    given = parser.parse_args()
    if given.inside:
        return play_pair(given.inside, given)
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        return 77
    prepare_root(given.roots / 'blind', 'bookworm', debs_in(given.packages), ['--no-install-recommends'], PROGRAMS)
    names = [name for name in given.pair or SERVICES if draws_of(name, given)[1]]
    with concurrent.futures.ThreadPoolExecutor(given.at_once) as pool:
        results = [result for some in pool.map(lambda name: run_pair(name, given), names) for result in some]
    for title in 'lies', 'excuses':
        kinds = collections.Counter(kind for result in results for kind in {kind for kind, _ in result[title]})
        print(f'draws with {title}: {", ".join(f"{count} {kind}" for kind, count in kinds.items()) or "none"}')
    failed = sum(bool(result['lies']) for result in results)
    print(f'{len(results) - failed} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
