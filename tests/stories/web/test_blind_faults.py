"""Draws faults for pairs as `hactl init` sets them up, and compares what the suite says with what a client gets.

The draws of a pair depend only on --seed and --draws, so -k with its name repeats them.
"""
import collections
import os
import random
import time

import pytest

from hosts import namespaces
from hosts.clean_pair import debs_in, prepare_root
from hosts.systemd_pair import ADDRESS
from stories.web.blind_faults import FAULTS, Admin
from stories.web.blind_judge import DELAY, SILENCE, Draw, Span, judge, outages
from stories.web.blind_pair import PROGRAMS, BlindPair
from stories.web.blind_services import SERVICES
from stories.web.side_by_side import attempt, side_by_side

# A false alarm has come by then: a deadtime of 5 s, and the 10 s for which a problem has to last.
ALARM_TIME = 22
HEALING_TIME = 30  # the suite gets this long to end an outage that it has reported
ALL_CLEAR_TIME = 30


def draws_of(name, given):
    """Returns whether the pair has a witness, and its numbered faults. None comes twice before all have come once."""
    chance = random.Random(f'{given.seed} {name}')
    has_witness = chance.random() < 0.5 or name == 'postgresql-replicated'
    count = len(range(list(SERVICES).index(name), given.draws, len(SERVICES)))
    fitting = [kind for kind, fault in FAULTS.items() if fault.fits(SERVICES[name])]
    kinds = [kind for _ in range(0, count, len(fitting)) for kind in chance.sample(fitting, len(fitting))]
    drawn = [f'{kind}:{"standby" if chance.random() < 1 / 3 and FAULTS[kind].fits_standby(SERVICES[name]) else "owner"}'
             for kind in kinds[:count]]
    return has_witness, [f'{number}-{words}' for number, words in enumerate(given.fault or drawn, 1)]


class Play:
    """One draw, from "All well" to "All well"."""

    def __init__(self, pair, words):
        kind, role = words.partition('-')[2].split(':')
        assert role in ('owner', 'standby'), f'there is no role {role}'
        self.pair, self.world = pair, pair.world
        owner = pair.holder()
        if pair.service.on_both:
            pair.bring_oracle_to(owner)
        host = pair.other(owner) if role == 'standby' else owner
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
        until = time.time() + self.pair.patience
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
                self.pair.holder().call('hactl', 'restart', ADDRESS)
            self.pair.wait(lambda: self.world.unserved_for() < 1, 'the client is served again')

    def story(self, draw):
        lines = [*self.notes,
                 *((m.at, f'MESSAGE from {m.sender}, {m.health}: {m.subject}') for m in draw.messages),
                 *((gap.begin, f'CLIENT unserved for {gap.length:.1f} s') for gap in outages(draw.answers, draw.span)),
                 *((gap.begin, f'KEEPALIVED unserved for {gap.length:.1f} s')
                   for gap in (outages(draw.oracle_answers, draw.span) if draw.oracle_answers else ())),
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
                    is_named_blind_spot=self.is_named_blind_spot,
                    oracle_answers=list(self.world.oracle_answers) if self.pair.service.on_both else None)
        if self.fault.cut_off_since:
            draw.cut_off[self.fault.host.name] = Span(self.fault.cut_off_since, self.admin.repaired_at or span.end)
        verdict = judge(draw)
        print(*self.story(draw), *(f'excused as {kind}: {text}' for kind, text in verdict.excuses), sep='\n')
        if verdict.lies:
            print('The log of the suite:', *self.journal(), sep='\n')
        return verdict


def play(name, stories, root, packages, given):
    def draw(words):
        if plays:
            plays[-1].clean_up()
        else:
            pair.set_up(has_witness)
        print('with a witness' if has_witness else 'without a witness')
        plays.append(Play(pair, words))
        return plays[-1].run()

    has_witness, plays, outcomes = draws_of(name, given)[0], [], {}
    with namespaces.private() as scratch, BlindPair(root, packages, scratch, SERVICES[name]) as pair:
        for words in stories:
            outcomes[words] = attempt(pair, draw, words)
            if outcomes[words].failure:
                break
    return outcomes


def pytest_generate_tests(metafunc):
    metafunc.parametrize('name, story', [(name, words) for name in SERVICES
                                         for words in draws_of(name, metafunc.config.option)[1]])


@pytest.fixture(scope='module')
def value_of(request, build):
    given, packages = request.config.option, build / 'debs'
    root = prepare_root(build / 'roots/blind', 'bookworm', debs_in(packages), ['--no-install-recommends'], PROGRAMS)
    at_once = given.at_once or 3 * len(os.sched_getaffinity(0))
    with side_by_side(request, play, at_once, root, packages, given) as value_of:
        yield value_of


@pytest.fixture(scope='module')
def verdicts():
    found = []
    yield found
    excuses = collections.Counter(kind for verdict in found for kind in dict(verdict.excuses))
    print(f'\ndraws with excuses: {dict(excuses)}')
    ours, theirs = (sum(verdict.unserved[tool] for verdict in found) for tool in (0, 1))
    if theirs:
        print(f'clients were unserved for {ours:.0f} s, and for {theirs:.0f} s with keepalived: {ours / theirs:.2f}')


def test_the_suite_tells_no_lie(value_of, verdicts, name, story):
    verdicts.append(value_of(name, story))
    assert not verdicts[-1].lies
