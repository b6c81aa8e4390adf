"""Says on which commit each job of the release check has passed.

A release check keeps its progress in its build directory, and copies it to tests/jobs.txt once all jobs have passed.
"""
import dataclasses
import os
import pathlib
import subprocess
import time

PATH = 'tests/jobs.txt'
NONE = '-'
HEADING = '''# Only tools/check --release writes this file. Commit it as it is.
#
# job             passed at    on                   seconds  failed at    with seed
'''


@dataclasses.dataclass
class Entry:
    commit: str = NONE
    when: str = NONE
    seconds: str = NONE
    failed_commit: str = NONE  # these two only if the job has failed since
    failed_seed: str = NONE

    def has_failed(self) -> bool:
        return self.failed_commit != NONE


def git(*words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run(['git', *map(str, words)], capture_output=True, text=True, check=False)


def clean_commit() -> str | None:
    """The commit that the files here are equal to, if any. A result says nothing about another one."""
    changes = git('status', '--porcelain', '--', f':!{PATH}')
    if not os.path.exists('.git') or changes.returncode or changes.stdout:
        return None
    return git('rev-parse', '--short=12', 'HEAD').stdout.strip()


def why_behind(entry: Entry) -> str:
    """Empty if the job has passed on the sources of the last commit."""
    if entry.has_failed():
        return f'failed at {entry.failed_commit}'
    if entry.commit == NONE:
        return 'has not passed yet'
    is_same = git('diff', '--quiet', entry.commit, 'HEAD', '--', f':!{PATH}').returncode == 0
    return '' if is_same else f'last passed at {entry.commit}, on {entry.when[:10]}'


class Record:
    def __init__(self, path: pathlib.Path, jobs: list[str]) -> None:
        self.path, self.jobs = path, jobs

    def read(self) -> dict[str, Entry]:
        found = {}
        lines = self.path.read_text(encoding='utf-8').splitlines() if self.path.exists() else []
        for number, line in enumerate(lines, 1):
            if not (words := line.partition('#')[0].split()):
                continue
            if len(words) != 6 or not all(word == NONE or word.isdigit() for word in words[3::2]):
                raise SystemExit(f"{self.path}:{number}: '{line}' is not a line that tools/check has written. "
                                 'Delete it, or restore the file with git.')
            found[words[0]] = Entry(*words[1:])
        return {job: found.get(job, Entry()) for job in self.jobs}

    def behind(self) -> dict[str, str]:
        """The jobs that have yet to pass on the last commit, with the reasons. The failed ones come first."""
        entries = sorted(self.read().items(), key=lambda item: not item[1].has_failed())
        return {job: why for job, entry in entries if (why := why_behind(entry))}

    def passed(self, job: str, commit: str, seconds: float) -> None:
        when = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())
        self._change(job, **dataclasses.asdict(Entry(commit, when, str(round(seconds)))))

    def failed(self, job: str, commit: str, seed: int | None) -> None:
        self._change(job, failed_commit=commit, failed_seed=NONE if seed is None else str(seed))

    def _change(self, job: str, **changes: str) -> None:
        entries = self.read()
        self.write(entries | {job: dataclasses.replace(entries[job], **changes)})

    def write(self, entries: dict[str, Entry]) -> None:
        """The check may be killed at any moment, so the file is replaced whole."""
        draft = self.path.with_suffix('.new')
        draft.write_text(HEADING + ''.join(
            '{:17} {:12} {:20} {:>7}  {:12} {}\n'.format(name, *dataclasses.astuple(entry))
            for name, entry in entries.items()), encoding='utf-8')
        draft.replace(self.path)
