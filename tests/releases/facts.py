"""Reduces what a program writes to facts on which other programs may rely. Pure.

A fact is a pair of a place and a statement, such as ('.nodes[node2]', 'status="dead"'). An addition to a
format adds facts, and every other change removes one. Of sentences, times and counts only the type is a fact.
"""
import fnmatch
import json
import re

# These members hold words that programs compare. Other strings are sentences, times or random ids.
KEYWORDS = set('''about blocked_by cause check config_differs coordinator event failover fault file group host id kind
    label level link members name node not_compared owner preferred primary role seen_by severity state status verdict
    vote what at before after change node1 node2 node3 HB_GROUP HB_NODE HB_STATE HB_LINK HB_DATA HB_AFTER
    by target'''.split())
FIXED_NUMBERS = {'version', 'line', 'column', 'present', 'needed', 'more'}
# These are null until they have been measured, which may not happen before a peer dies.
MEASURED = {'round_trip_us', 'round_trip_ms', 'lost_there_percent', 'newest_ms_ago'}
# The first of these members names an element of a list.
IDENTITIES = ('event', 'id', 'kind', 'name', 'node', 'what', 'severity')
SENTENCES_BY_NODE = ('.cannot_run', '.health_fails')


def of_json(value, place='', member=''):
    if isinstance(value, dict):
        inner = f'{place}.{member}' if member else place
        found = {(place or '.', f'{member}:object')} if member else set()
        return found.union(*(of_json(each, inner, name) for name, each in value.items()))
    if isinstance(value, list):
        found = {(place or '.', f'{member}:list')}
        for each in value:
            if isinstance(each, dict):
                identity = next((each[name] for name in IDENTITIES if name in each), '')
                found |= of_json(each, f'{place}.{member}[{identity}]')
            else:
                found |= of_json(each, place, member)
        return found
    if isinstance(value, str) and (member not in KEYWORDS or place.endswith(SENTENCES_BY_NODE)):
        return {(place or '.', f'{member}:string')}
    if member in MEASURED and (value is None or type(value) in (int, float)):
        return {(place, f'{member}:number or null')}
    if type(value) in (int, float) and member not in FIXED_NUMBERS:
        return {(place or '.', f'{member}:number')}
    return {(place or '.', f'{member}={json.dumps(value)}')}


def of_events(events, names):
    """A busy machine adds events of its own, so only those count that the story is sure to cause."""
    return set().union(*(of_json(event, event['event']) for event in events if event['event'] in names))


def of_metrics(text):
    """A series is one fact with all its labels, because a further label makes it another series.

    The story `phrases` has the values of the label `cause`.
    """
    found = {(name, kind) for name, kind in re.findall(r'^# TYPE (\S+) (\S+)$', text, re.M)}
    for name, labels, value in re.findall(r'^(\w+)(?:\{(.*)\})? (\S+)$', text, re.M):
        pairs = sorted(re.findall(r'(\w+)=("(?:[^"\\]|\\.)*")', labels))
        series = ','.join(key if key in ('version', 'cause') else f'{key}={word}' for key, word in pairs)
        is_measured = name.endswith(('_total', '_seconds', '_ratio', '_bytes'))
        found.add((name, f'{{{series}}}' + ('' if is_measured else f'={value}')))
    return found


def masked(text):
    """Each number, digest and random id becomes N."""
    return re.sub(r'(?<![A-Za-z0-9.])(?:[0-9a-f]{8,}|\d+)(?![A-Za-z0-9]|\.\d)', 'N', text)


def of_file(name, text):
    place = masked(name)
    lines = [line for line in text.splitlines() if line and not line.startswith('#')]
    said = {'exists'}
    if heading := re.match(r'ha-suite [a-z ]+\d+', text):
        said.add(heading[0])  # the format and its version
    if name.endswith(('/files', '/change')):
        # Readers skip unknown words of the form NAME=VALUE.
        for line in lines:
            said.add(masked(re.sub(r' \w+=\S*', '', line)))
            said.update(f'{line.split()[0]} {key}=' for key in re.findall(r' (\w+)=', line))
    elif name.endswith(('/settings.conf', '/server')):
        said.update(line.split()[0] for line in lines)
    elif name.endswith('/pgpass'):
        said.update(lines)  # a peer of another release derives the same password from the key
    elif not name.endswith('.json'):
        said.update(masked(line) for line in lines)
    if name.endswith(('/generations', '/data', '.ballot')):
        # A release refuses these files if they have a line of an unknown kind.
        said.add('only ' + ','.join(sorted({line.split()[0] for line in lines})))
    return {(place, each) for each in said}


def to_text(probes):
    """`probes` has the facts of each probe. A line holds a place and its statements, with tabs between them."""
    lines = []
    for probe, found in probes.items():
        lines.append(f'== {probe}')
        for place in sorted({place for place, _ in found}):
            lines.append('\t'.join([place, *sorted(said for where, said in found if where == place)]))
    return '\n'.join(lines) + '\n'


def from_text(text):
    probes = {}
    for line in text.splitlines():
        if line.startswith('== '):
            found = probes[line[3:]] = set()
        else:
            place, *statements = line.split('\t')
            found.update((place, said) for said in statements)
    return probes


def full_name(release, story, probe, fact):
    return ' | '.join([release, story, probe, *fact])


def patterns_of(differences):
    return [line for line in differences.splitlines() if line and not line.startswith('#')]


def matches(pattern, name):
    return fnmatch.fnmatchcase(name, pattern.replace('[', '[[]'))
