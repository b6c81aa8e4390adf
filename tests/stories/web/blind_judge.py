"""Compares what the suite has said about one fault with what a client got. Pure: it is not told what the fault did.

All times are seconds on one clock.
"""
import dataclasses
import itertools

SILENCE = 60.0  # no client may be unserved for so long while all is said to be well
LEAST_GAP = 0.75  # the client asks four times a second, so a shorter pause between two answers is no outage
DELAY = 5.0  # a message may describe what was true this long before or after it arrives
SLACK, FACTOR = 2.0, 2.0  # a recorded outage may differ by either
LONGER_THAN_ORACLE = 10.0  # the suite's client must not be unserved for so much longer than keepalived's


@dataclasses.dataclass(frozen=True)
class Span:
    begin: float
    end: float

    @property
    def length(self):
        return self.end - self.begin

    def touches(self, other, margin):
        return self.begin - margin <= other.end and other.begin <= self.end + margin


@dataclasses.dataclass(frozen=True)
class Message:
    at: float
    sender: str
    health: str  # 'good', 'at risk' or 'outage'
    subject: str = ''
    text: str = ''


@dataclasses.dataclass
class Draw:
    span: Span  # from the fault, before which all was well, until the admin has finished or given up
    answers: list[float]  # when the client got one
    messages: list[Message] = dataclasses.field(default_factory=list)
    statuses: list[tuple[float, bool]] = dataclasses.field(default_factory=list)  # whether it said "All well"
    records: list[tuple[str, Span]] = dataclasses.field(default_factory=list)  # the outages that each node has
    cut_off: dict[str, Span] = dataclasses.field(default_factory=dict)  # when a node had no network at all
    is_named_blind_spot: bool = False
    oracle_answers: list[float] | None = None  # when keepalived's client got one, if there is one


@dataclasses.dataclass
class Verdict:
    """Both lists have pairs of a kind and a sentence."""
    lies: list[tuple[str, str]] = dataclasses.field(default_factory=list)
    excuses: list[tuple[str, str]] = dataclasses.field(default_factory=list)
    unserved: tuple[float, float] = (0, 0)  # the clients of the suite and of keepalived, if both took part


def pauses(answers, span):
    times = [span.begin, *sorted(at for at in answers if span.begin < at < span.end), span.end]
    return [Span(*pair) for pair in itertools.pairwise(times)]


def outages(answers, span):
    return [pause for pause in pauses(answers, span) if pause.length >= LEAST_GAP]


def well_spans(news, span):
    """Each piece of news, a time and whether all is well, holds until the next one."""
    spans, since = [], span.begin
    for at, is_well in sorted(news):
        if not is_well and since is not None:
            spans.append(Span(since, at))
            since = None
        elif is_well and since is None:
            since = at
    return spans if since is None else [*spans, Span(since, span.end)]


def news_of(messages):
    return [(message.at, message.health == 'good') for message in messages]


def judge_silence(draw, gaps, verdict):
    for source, news in ('the messages', news_of(draw.messages)), ('the status', draw.statuses):
        longest = max((min(gap.end, well.end) - max(gap.begin, well.begin)
                       for gap in gaps for well in well_spans(news, draw.span)), default=0)
        if longest < SILENCE:
            continue
        text = f'the client was unserved for {longest:.0f} s while all was well according to {source}'
        if draw.is_named_blind_spot:
            verdict.excuses.append(('named-blind-spot', text))
        else:
            verdict.lies.append(('silent-outage', text))
        return


def judge_alarms(draw, gaps, verdict):
    for message in draw.messages:
        moment = Span(message.at, message.at)
        if message.health != 'outage' or any(gap.touches(moment, DELAY) for gap in gaps):
            continue
        text = f'{message.sender} reported an outage while the client was served: {message.subject}'
        if message.sender in draw.cut_off and draw.cut_off[message.sender].touches(moment, DELAY):
            verdict.excuses.append(('cut-off', text))
        else:
            verdict.lies.append(('false-outage', text))


def judge_records(draw, gaps, verdict):
    for node, record in draw.records:
        real = (sum(gap.length for gap in gaps if gap.touches(record, SLACK))
                or max((pause.length for pause in pauses(draw.answers, draw.span) if pause.touches(record, 0)),
                       default=0))
        if abs(record.length - real) > SLACK and not real / FACTOR <= record.length <= real * FACTOR:
            text = f'{node} recorded {record.length:.1f} s, and the client had no answer for {real:.1f} s'
            verdict.lies.append(('wrong-length', text))


def judge_end(draw, gaps, verdict):
    if not draw.statuses or not max(draw.statuses)[1]:
        verdict.lies.append(('no-remedy', 'the printed remedies did not lead back to "All well"'))
    elif gaps and gaps[-1].end == draw.span.end and gaps[-1].length > DELAY:
        verdict.lies.append(('no-remedy', 'the client is still unserved after the printed remedies'))
    elif draw.messages and not max(news_of(draw.messages))[1]:
        verdict.lies.append(('no-all-clear', 'all is well again, but the last message says otherwise'))


def judge_by_oracle(draw, gaps, verdict):
    if draw.oracle_answers is None:
        return
    ours, theirs = (sum(gap.length for gap in each) for each in (gaps, outages(draw.oracle_answers, draw.span)))
    verdict.unserved = ours, theirs
    if ours >= theirs + LONGER_THAN_ORACLE:
        verdict.lies.append(('worse-than-keepalived', f'unserved for {ours:.1f} s, against {theirs:.1f} s'))


def judge(draw):
    verdict, gaps = Verdict(), outages(draw.answers, draw.span)
    for criterion in judge_silence, judge_alarms, judge_records, judge_end, judge_by_oracle:
        criterion(draw, gaps, verdict)
    return verdict
