#!/usr/bin/env python3
"""Records what the programs of a release write, and compares the programs of a build with such samples.

    samples.py BUILD compare STORY
    samples.py BUILD record RELEASE DIRECTORY [STORY]...

DIRECTORY has the unpacked packages of RELEASE, and must not be below /tmp or /run, which the nodes do not see.
Recording takes only the laboratory from BUILD, and never replaces a sample.
"""
import os
import pathlib
import signal
import sys
import time

import facts
from hosts import CannotRun, Failure, Hosts, wait
from probes import Probes
from stories import STORIES

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / 'packaging'))
from build_releases import OLDEST_PEER, releases  # noqa: E402

RECORDINGS = 2  # a fact has to hold in each of them
SETTLING = 4  # seconds


def releases_since(first):
    return releases()[releases().index(first):]


def recorded(story):
    """Yields the probe, the fact and its full name for each fact of each release."""
    for release in set(releases_since(STORIES[story][0])) & set(releases_since(OLDEST_PEER)):
        text = (HERE / release / f'{story}.txt').read_text(encoding='utf-8')
        for probe, found in facts.from_text(text).items():
            for fact in found:
                yield probe, fact, facts.full_name(release, story, probe, fact)


def differences():
    return facts.patterns_of((HERE / 'differences.txt').read_text(encoding='utf-8'))


class Recorder:
    def __init__(self, release):
        self.release = release
        self.probes, self.files = {}, {}
        self.settled_scene = None

    def result(self, probe, found):
        self.probes[probe] = self.probes.get(probe, found) & found

    def state(self, probe, look):
        scene = probe.partition(':')[0]
        if scene != self.settled_scene:
            time.sleep(SETTLING)
        self.settled_scene = scene
        self.result(probe, look())

    def keep(self, host, read):
        self.files.setdefault(host, {}).update(read())


class Comparer:
    def __init__(self, samples, excused):
        self.expected = {}
        self.complaints = []
        for probe, fact, name in samples:
            if not any(facts.matches(pattern, name) for pattern in excused):
                self.expected.setdefault(probe, {})[name] = fact
        self.unasked = set(self.expected)

    def complaint(self, probe, found):
        self.unasked.discard(probe)
        expected = self.expected.get(probe, {})
        gone = {name: fact for name, fact in expected.items() if fact not in found}
        if not gone:
            return ''
        return '\n'.join([f'gone: {name}' for name in sorted(gone)] +
                         [f'  new: {" | ".join(fact)}' for fact in sorted(found - set(expected.values()))])

    def result(self, probe, found):
        if complaint := self.complaint(probe, found):
            self.complaints.append(complaint)

    def state(self, probe, look):
        wait(lambda: self.complaint(probe, look()))

    def keep(self, _host, _read):
        """The files of the build are no samples."""


def play(story, judge, build, programs=None):
    with Hosts(build, programs) as hosts:
        try:
            STORIES[story][1](hosts, Probes(hosts, judge))
        except Failure:
            print(hosts.lab('log', '-n', '60', check=False).stdout, hosts.lab('status', check=False).stdout)
            raise


def record(build, release, directory, *stories):
    for story in stories or STORIES:
        recorder = Recorder(release)
        sample = HERE / release / f'{story}.txt'
        if sample.exists() or release not in releases_since(STORIES[story][0]):
            continue
        for _ in range(RECORDINGS):
            recorder.settled_scene, recorder.files = None, {}
            play(story, recorder, build, pathlib.Path(directory).resolve())
        if empty := [probe for probe, found in recorder.probes.items() if not found]:
            raise Failure(f'these probes have no steady answer: {empty}')
        sample.parent.mkdir(exist_ok=True)
        for host, files in recorder.files.items():
            folder = sample.parent / f'{story}-{host}'
            folder.mkdir()
            for path, text in files.items():
                (folder / os.path.basename(path)).write_bytes(text if isinstance(text, bytes) else text.encode())
        sample.write_text(facts.to_text(recorder.probes), encoding='utf-8')
        print(f'recorded {sample}')


def compare(build, story):
    comparer = Comparer(recorded(story), differences())
    try:
        play(story, comparer, build)
        comparer.complaints += [f'the story no longer asks: {probe}' for probe in sorted(comparer.unasked)]
    except Failure as failure:
        comparer.complaints.append(str(failure))
    if comparer.complaints:
        raise Failure('\n'.join(comparer.complaints) +
                      '\nA change that is intended belongs in tests/releases/differences.txt, with its reason.')
    print(f'{sum(map(len, comparer.expected.values()))} facts of {len(comparer.expected)} probes still hold')


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # the lab has to end with this program
    try:
        match sys.argv[1:]:
            case [build, 'compare', story] if story in STORIES:
                compare(pathlib.Path(build).resolve(), story)
            case [build, 'record', release, directory, *stories] if release in releases():
                record(pathlib.Path(build).resolve(), release, directory, *stories)
            case _:
                print(f'{__doc__}\nStories: {", ".join(STORIES)}. Releases: {", ".join(releases())}.')
                return 2
    except CannotRun as reason:
        print(f'skipped: {reason}')
        return 77
    except Failure as failure:
        print(failure)
        return 1
    return 0


if __name__ == '__main__':
    sys.exit(main())
