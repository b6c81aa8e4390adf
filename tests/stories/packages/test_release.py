#!/usr/bin/env python3
"""The directory of tools/release, as gpg, dnf and rpm read it, and the guards of that command.

    release_test.py DIRECTORY

The last line is "N passed, N failed".
"""
import pathlib
import shutil
import subprocess
import sys
import tempfile

from clean_hosts import PACKAGES, TREE, machine

import cases
import recipes
from cases import check

RELEASE = pathlib.Path(sys.argv[1]).resolve()


def refusal(*command):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    check(done.returncode != 0, f'{command} succeeds')
    return done.stderr


def the_checksums_are_signed_and_cover_every_package(scratch):
    machine.run('gpg', '--homedir', scratch, '--output', scratch / 'key.gpg', '--dearmor', RELEASE / 'ha-suite.asc')
    machine.run('gpgv', '--keyring', scratch / 'key.gpg', 'SHA256SUMS.asc', 'SHA256SUMS', cwd=RELEASE)
    said = machine.run('sha256sum', '--check', 'SHA256SUMS', cwd=RELEASE)
    for ending in 'amd64.deb', 'arm64.deb', 'x86_64.rpm', 'aarch64.rpm':
        check(said.count(ending) == 2, f'there are not two packages *{ending}: {said}')


def dnf_accepts_the_repository_only_as_it_was_signed(scratch):
    copy = shutil.copytree(RELEASE, scratch / 'copy')
    lines = recipes.Recipe('With dnf', 'docs/guide/installing.md').shows('[ha-suite]')
    machine.write(scratch / 'repos/ha-suite.repo', lines.replace(PACKAGES, str(copy)))

    def query(root):
        return ['dnf', '--assumeyes', f'--installroot={scratch / root}', '--releasever=9',
                f'--setopt=reposdir={scratch}/repos', '--setopt=skip_if_unavailable=0', 'repoquery']
    check('ha-suite-witness' in machine.run(*query('good')), 'dnf does not list the packages')
    with open(copy / 'rpm/repodata/repomd.xml', 'a', encoding='utf-8') as index:
        index.write('\n')
    check('signature' in refusal(*query('bad')), 'dnf has another complaint')


def the_rpms_are_signed_and_fit_rhel(scratch):
    rpm = ['rpm', '--dbpath', scratch / 'rpmdb']
    machine.run(*rpm, '--import', RELEASE / 'ha-suite.asc')
    for package in RELEASE.glob('rpm/*.rpm'):
        check('signatures OK' in machine.run(*rpm, '--checksig', package), f'{package.name} is not signed')
        files = machine.run(*rpm, '-qpl', package).split()
        check(not [name for name in files if name.startswith(('/etc/init.d', '/lib/'))], f'it has {files}')
        check(not {'/usr/bin', '/usr/lib', '/etc'} & set(files), 'it owns directories of the system')
        check('bundled(libsodium) = 1.' in machine.run(*rpm, '-qp', '--provides', package), 'it records no version')
        check('libsodium' in machine.run(*rpm, '-qp', '--licensefiles', package), 'it carries no notice')
        check('GLIBC_2.34' in machine.run(*rpm, '-qp', '--requires', package), 'it asks for no libraries')


def a_newer_c_library_or_another_library_is_refused(scratch):
    machine.write(scratch / 'deb/DEBIAN/control',
                  'Package: greedy\nVersion: 1\nArchitecture: all\nMaintainer: -\nDescription: -\n')
    machine.write(scratch / 'greedy.cpp', '#include <stdlib.h>\nint main() { return arc4random(); }\n')
    machine.run('g++', scratch / 'greedy.cpp', '-Wl,--no-as-needed', '-lfmt', '-o', scratch / 'deb/greedy')
    machine.run('dpkg-deb', '--build', scratch / 'deb')
    said = refusal(TREE / 'tools/packaging/check-portable', scratch / 'deb.deb')
    check('GLIBC_2.36' in said and 'libfmt.so' in said, said)


def an_unknown_key_or_an_existing_directory_is_refused(scratch):
    release = ['env', f'GNUPGHOME={scratch}', TREE / 'tools/release', '--key', 'nobody@example.org']
    check('nobody@example.org' in refusal(*release, scratch / 'new'), 'the key is not named')
    check(not (scratch / 'new').exists(), 'the directory was made')
    check(str(RELEASE) in refusal(*release, RELEASE), 'the directory is not named')


def main():
    with tempfile.TemporaryDirectory() as scratch:
        passed, failed = cases.run_cases(pathlib.Path(scratch), [
            the_checksums_are_signed_and_cover_every_package, dnf_accepts_the_repository_only_as_it_was_signed,
            the_rpms_are_signed_and_fit_rhel, a_newer_c_library_or_another_library_is_refused,
            an_unknown_key_or_an_existing_directory_is_refused], [])
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
