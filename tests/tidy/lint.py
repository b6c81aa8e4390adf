#!/usr/bin/env python3
"""Formatters and linters, on the files that were added since the release.

    lint.py BUILD_DIRECTORY [FILE]...

clang-format and the checks of clang-tidy for C++, shellcheck for shell scripts, flake8 for Python, and
mypy for Python outside the tests. Several
files are read as one, since most of the time goes into headers. clangd makes these checks: unlike
clang-tidy it leaves out what a file includes, and needs a quarter of the time. The build directory says with which
flags a file is compiled. The last line is "N passed, N failed": files, and findings. Exit code 77, with the
reason, where git does not know the release.

What has passed on this machine is not read again until it changes (passes.py).
"""
import concurrent.futures
import itertools
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

from passes import Passes

RELEASE = 'f724cc6'
BEFORE_FOLDERS = '942283ed'  # most files were moved after this commit
ROOT = pathlib.Path(__file__).resolve().parents[2]
CODE = ('.cpp', '.hpp', '.h')

sys.path.insert(0, str(ROOT / 'tests' / 'unit'))
sys.path.insert(0, str(ROOT / 'tests' / 'check'))
from builds import library_of_gcc  # noqa: E402
from join import joined  # noqa: E402


def git(*words):
    return subprocess.run(['git', '-C', ROOT, *words], capture_output=True, text=True, check=False)


def added_since_release(*commit):
    return git('diff', '--diff-filter=A', '--find-renames=40%', '-l0', '--name-only', '-z', RELEASE, *commit)


def moved_old_files():
    """Many of them had grown too much for git to recognize them, so each move is followed in its own commit."""
    old = set(git('ls-tree', '-r', '--name-only', BEFORE_FOLDERS).stdout.splitlines())
    old -= set(added_since_release(BEFORE_FOLDERS).stdout.split('\0'))
    moves = git('log', '--reverse', '--format=', '--diff-filter=R', '-M', '-l0', '--name-status', f'{BEFORE_FOLDERS}..')
    moved = set()
    for before, after in re.findall(r'^R\d+\t(.+)\t(.+)$', moves.stdout, re.MULTILINE):
        if before in old or before in moved:
            moved.add(after)
    return moved


def added_files():
    """Those of the release that were only moved are none."""
    committed = added_since_release()
    fresh = git('ls-files', '--others', '--exclude-standard', '-z')
    if committed.returncode != 0:
        return None
    return sorted({name for name in (committed.stdout + fresh.stdout).split('\0')
                   if name and (ROOT / name).is_file() and not (ROOT / name).is_symlink()} - moved_old_files())


def compile_flags(build):
    """Include paths and definitions of all targets: a file may be in any of them. The build has checked
    the format strings."""
    commands = subprocess.run(['ninja', '-C', build, '-t', 'compdb'], capture_output=True, check=True).stdout
    flags = {}
    for entry in json.loads(commands):
        if not entry['output'].endswith('.o'):
            continue
        words = shlex.split(entry['command'])
        for at, word in enumerate(words):
            if word in ('-isystem', '-I'):
                flags[f'{word} {words[at + 1]}'] = [word, words[at + 1]]
            elif word.startswith(('-I', '-D', '-isystem')) and '.p' not in word:
                flags[word] = [word]
    return ['-std=c++23', library_of_gcc(), '-DFMT_CONSTEVAL=', *(word for flag in flags.values() for word in flag)]


def shebang(name):
    with open(ROOT / name, 'rb') as file:
        return file.readline(80).decode(errors='replace')


# clangd lacks this check, and leaves out others that it calls slow until it is told not to.
ONLY_IN_CLANG_TIDY = 'bugprone-use-after-move'
MOVES = re.compile(r'\b(move|forward)\b\s*[(<]')  # without one that check has nothing to find
CLANGD_SETTINGS = 'Diagnostics:\n  ClangTidy:\n    FastCheckFilter: None\n'
CLASH = '([Rr]edefinition|ambiguous)'
OUR_HEADER = re.compile(r'^#include "(.+\.hpp)".*$', re.MULTILINE)
OTHER_HEADER = re.compile(r'^#include (?:<.+>|".+\.pb\.h").*$', re.MULTILINE)


def source_texts(names):
    """(name, text) of each, so that they can stand in one file. One program has one main."""
    for place, name in enumerate(names):
        text = (joined(ROOT / name).partition('\n')[2] if name.endswith('_test.cpp') else
                (ROOT / name).read_text(encoding='utf-8'))
        yield name, text.replace('int main(', f'int main_{place}(')


def header_texts(names):
    """The same of headers: first what they need of libraries, then each behind those that it includes."""
    texts = {}

    def add(name):
        if name not in texts and (ROOT / name).exists():  # else the build makes it
            text = (ROOT / name).read_text(encoding='utf-8')
            for included in OUR_HEADER.findall(text):
                add(included)
            texts[name] = text

    for name in names:
        add(name)
    yield '', '\n'.join(dict.fromkeys(OTHER_HEADER.findall(''.join(texts.values()))))
    for name, text in texts.items():
        text = OUR_HEADER.sub(lambda line: '' if line[1] in texts else line[0], text)
        text = text.replace('#pragma once', '')
        yield name, text if name in names else f'/* NOLINTBEGIN */ {text}// NOLINTEND'


class Together:
    """Some sources or headers as one file."""

    def __init__(self, path, names, only_moves=False):
        self.path = path
        self.names = names
        self.only_moves = only_moves
        self.begins = []  # (line, name)
        whole = ''
        for name, text in (header_texts if path.suffix == '.hpp' else source_texts)(names):
            self.begins.append((whole.count('\n'), name))
            whole += text + '\n'
        path.write_text(whole, encoding='utf-8')

    def call(self, flags):
        """The tool, as a command."""
        if self.only_moves:
            return ['clang-tidy-22', '--quiet', str(self.path), f'--checks=-*,{ONLY_IN_CLANG_TIDY}',
                    '--', f'-I{ROOT}', *flags]
        return ['clangd-22', '--log=error', '--check-locations=0', f'--check={self.path}']

    def where(self, found):
        """What a tool says of this file, said of the source."""
        line = int(found[1])
        begins, name = max(begin for begin in self.begins if begin[0] < line)
        return f'{ROOT / name}:{line - begins}:'

    def told(self, output):
        return re.sub(rf'(?:{re.escape(str(self.path))}:|\bLine )(\d+):', self.where, output)


def together(names, build, flags):
    """The files to read, in a folder with what clangd looks for. Precompiled headers (.h) are includes only."""
    folder = pathlib.Path(build) / 'lint'
    folder.mkdir(exist_ok=True)
    sources = sorted(name for name in names if name.endswith('.cpp'))
    moving = [name for name in sources if MOVES.search((ROOT / name).read_text(encoding='utf-8'))]
    files = [Together(folder / f'{part}{"-moves" if only_moves else ""}.cpp', list(among), only_moves)
             for only_moves, some in ((False, sources), (True, moving))
             for part, among in itertools.groupby(some, lambda name: name.split('/')[0])]
    if headers := [name for name in names if name.endswith('.hpp')]:
        files.append(Together(folder / 'headers.hpp', headers))
    (folder / '.clangd').write_text(CLANGD_SETTINGS, encoding='utf-8')
    compiler = ['clang++-22', '-w', f'-I{ROOT}', *flags]  # the compiler's own warnings are the build's matter
    (folder / 'compile_commands.json').write_text(json.dumps([
        {'directory': build, 'file': str(one.path), 'arguments': [*compiler, str(one.path)]} for one in files
    ]), encoding='utf-8')
    files.sort(key=lambda one: -one.path.stat().st_size)  # so that no processor waits for the last one
    return files


def tools_for(name):
    """Each as a command."""
    if name.endswith(CODE):
        return [('clang-format-22', '--dry-run', '--Werror')]
    if name.endswith('.py') or 'python' in shebang(name):
        return [('flake8',)] + ([] if name.startswith('tests/') else [('mypy', '--strict')])
    if name.endswith('.sh') or shebang(name).startswith(('#!/bin/sh', '#!/bin/bash')):
        return [('shellcheck',)]
    return []


def run(command, folder):
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False,
                          env=dict(os.environ, GLIBC_TUNABLES='glibc.malloc.hugetlb=1'))  # clang fills gigabytes


def simple_findings(names, build):
    """Yields each file that a tool objects to, with its words. A tool first gets all its files at once, since
    most of its time goes into starting."""
    for tool in sorted({tool for name in names for tool in tools_for(name)}):
        its = [name for name in names if tool in tools_for(name)]
        if run([*tool, *(ROOT / name for name in its)], build).returncode == 0:
            continue
        for name in its:
            if (done := run([*tool, ROOT / name], build)).returncode != 0:
                yield [name], f'--- {tool[0]}: {name}\n{done.stdout}{done.stderr}'


def tidy_findings(names, build, flags):
    """The same for clang-tidy. A finding spoils all files that were read as one.

    Two files may define one name. Whether they are read together depends on what has changed, so that is
    no finding: the later file is read apart."""
    files = together(names, build, flags)
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        outcomes = list(pool.map(lambda one: run(one.call(flags), build), files))
    for one, done in zip(files, outcomes):
        if done.returncode == 0:
            continue
        said = one.told(done.stdout + done.stderr)
        clashes = [name for name in one.names[1:] if re.search(rf'/{re.escape(name)}:\d+:.*{CLASH}', said)]
        if clashes:
            yield from tidy_findings([name for name in one.names if name not in clashes], build, flags)
            yield from tidy_findings(clashes, build, flags)
        else:
            yield one.names, f'--- clang-tidy: {one.path.stem}\n{said}'


def main():
    build = os.path.realpath(sys.argv[1])
    names = sys.argv[2:] or added_files()
    if names is None:
        print(f'skipped: git does not know {RELEASE}, the release: which files are new?')
        return 77
    flags = compile_flags(build) if any(name.endswith(CODE) for name in names) else []
    names = [name for name in names if tools_for(name)]
    passes = Passes(ROOT)
    todo = [name for name in names if not passes.has(name)]
    print(f'{len(todo)} of {len(names)} files are new to this machine.', flush=True)
    findings = [*simple_findings(todo, build), *tidy_findings(todo, build, flags)]
    spoilt = {name for among, _ in findings for name in among}
    passes.add(set(todo) - spoilt)
    for _, said in findings:
        print(said)
    print(f'{len(names) - len(spoilt)} passed, {len(findings)} failed')
    return 1 if findings else 0


if __name__ == '__main__':
    sys.exit(main())
