#!/usr/bin/env python3
"""Builds the released commits (tests/releases.txt) from git's history, each as its own debian/ builds it.

    build_releases.py DIRECTORY

Afterwards DIRECTORY has COMMIT.deb, and the files of that package below COMMIT/. A package that is there
already is not built again, so one that was really shipped can be put in its place.
"""
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

from build_package import TREE, environment

OLDEST_PEER = '010415e6'  # a pair of an older release is upgraded while the suite is stopped


def releases():
    lines = (TREE / 'tests/releases.txt').read_text(encoding='utf-8').splitlines()
    return [line for line in lines if line and not line.startswith('#')]


def is_in_history(commit):
    return subprocess.run(['git', '-C', TREE, 'cat-file', '-e', f'{commit}^{{commit}}'],
                          capture_output=True, check=False).returncode == 0


def build(commit, package):
    """Nobody measures or debugs these programs, so they get the options that compile fastest."""
    env = environment()
    env['DEB_BUILD_OPTIONS'] += ' nostrip'
    env['DEB_CXXFLAGS_SET'] = '-Og'
    env['PATH'] = '/usr/sbin:/usr/bin'  # they need Debian's g++, whose C++ library the hosts have
    with tempfile.TemporaryDirectory(dir=package.parent, prefix=f'building-{commit}-') as work:
        source = pathlib.Path(work) / 'source'
        source.mkdir()
        files = subprocess.run(['git', '-C', TREE, 'archive', commit], stdout=subprocess.PIPE, check=True).stdout
        subprocess.run(['tar', '-x', '-C', source], input=files, check=True)
        subprocess.run(['dpkg-buildpackage', '-us', '-uc', '-b', '-Pnocheck'], cwd=source, env=env, check=True)
        next(source.parent.glob('ha-suite_*.deb')).rename(package)


def main():
    directory = pathlib.Path(sys.argv[1]).resolve()
    os.umask(0o022)  # the daemons run as other users than root
    directory.mkdir(parents=True, exist_ok=True)
    for commit in releases():
        package = directory / f'{commit}.deb'
        if not package.exists():
            if not is_in_history(commit):
                print(f'git does not have the release {commit} here: in a shallow clone, run '
                      f"'git fetch --unshallow'; without git, put the package of that release at {package}")
                return 1
            build(commit, package)
        shutil.rmtree(directory / commit, ignore_errors=True)
        subprocess.run(['dpkg-deb', '-x', package, directory / commit], check=True)
    return 0


if __name__ == '__main__':
    sys.exit(main())
