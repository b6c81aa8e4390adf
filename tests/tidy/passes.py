"""Remembers, for all clones on this machine, which files the linters have passed.

A pass holds for one content of the file, of our headers that it includes, and of the linters and their settings.
The last release has passed them too, so a file needs no mark while none of these has changed since.
"""
import fnmatch
import functools
import hashlib
import pathlib
import re
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'check'))
from builds import CACHE  # noqa: E402

SETTINGS = ('*.clang-format', '*.clang-tidy', '.flake8', 'tests/tidy/lint.py', 'tests/unit/join.py')
TOOLS = ('clang-format-22', 'clang-tidy-22', 'clangd-22', 'flake8', 'mypy', 'shellcheck')
KEPT = 60 * 86400  # seconds after its last use


def git(root, *words):
    return subprocess.check_output(['git', '-C', root, *words, '-z'], text=True).split('\0')[:-1]


def unchanged_since_release(root):
    """The files that the last release had just so. There are none if git does not know that release."""
    lines = (root / 'tests/releases.txt').read_text(encoding='utf-8').splitlines()
    release = [word for line in lines for word in line.partition('#')[0].split()][-1]
    try:
        released = git(root, 'ls-tree', '-r', '--name-only', release)
    except subprocess.CalledProcessError:
        return set()
    changed = git(root, 'diff', '--name-only', '--no-renames', release)
    changed += git(root, 'ls-files', '--others', '--exclude-standard')
    if any(fnmatch.filter(changed, pattern) for pattern in SETTINGS):
        return set()
    return set(released) - set(changed)


class Contents:
    """The files of a tree, as they were when they were first asked for."""

    def __init__(self, root):
        self.root = root
        self.read = functools.cache(self._read)
        settings = subprocess.check_output(['git', '-C', root, 'ls-files', *SETTINGS], text=True).split()
        self.linters = (subprocess.run(['dpkg-query', '--show', *TOOLS], capture_output=True, check=False).stdout +
                        b''.join(self.read(name)[0] for name in settings))

    def _read(self, name):
        """Returns its digest, and our files that it includes or imports."""
        text = (self.root / name).read_bytes()
        words = text.decode(errors='replace')
        named = [f'{pathlib.PurePath(name).parent}/{module}.py'
                 for module in re.findall(r'^(?:from|import) (\w+)', words, re.MULTILINE)]
        named += re.findall(r'^#include "(.+?)"', words, re.MULTILINE)
        return hashlib.sha256(text).digest(), {each for each in named if (self.root / each).is_file()}

    def with_headers(self, name):
        found, unread = {name}, [name]
        while unread:
            more = self.read(unread.pop())[1] - found
            found |= more
            unread += more
        return found

    def key(self, name):
        digests = b''.join(self.read(each)[0] for each in sorted(self.with_headers(name)))
        return hashlib.sha256(self.linters + name.encode() + digests).hexdigest()


class Passes:
    def __init__(self, root):
        self.contents = Contents(root)
        self.released = unchanged_since_release(root)
        self.folder = CACHE / 'lint'
        self.folder.mkdir(parents=True, exist_ok=True)

    def has(self, name):
        if self.contents.with_headers(name) <= self.released:
            return True
        mark = self.folder / self.contents.key(name)
        if mark.exists():
            mark.touch()
        return mark.exists()

    def add(self, names):
        """A file that was edited while the linters ran has not passed in either form."""
        now = Contents(self.contents.root)
        for name in names:
            if (key := now.key(name)) == self.contents.key(name):
                (self.folder / key).touch()
        for mark in self.folder.iterdir():
            if mark.stat().st_mtime < time.time() - KEPT:
                mark.unlink(missing_ok=True)
