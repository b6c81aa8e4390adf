"""The directory of tools/release, as gpg, dnf and rpm read it, and the guards of that command."""
import shutil
import subprocess

import pytest

from hosts.clean_pair import PACKAGES
from hosts.host import TREE, run
from hosts.namespaces import write
from stories import recipes


@pytest.fixture
def release(build):
    return build / 'release'


def refusal(*command):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode != 0, f'{command} succeeds'
    return done.stderr


def test_the_checksums_are_signed_and_cover_every_package(release, tmp_path):
    run('gpg', '--homedir', tmp_path, '--output', tmp_path / 'key.gpg', '--dearmor', release / 'ha-suite.asc')
    run('gpgv', '--keyring', tmp_path / 'key.gpg', 'SHA256SUMS.asc', 'SHA256SUMS', cwd=release)
    said = run('sha256sum', '--check', 'SHA256SUMS', cwd=release)
    for ending in 'amd64.deb', 'arm64.deb', 'x86_64.rpm', 'aarch64.rpm':
        assert said.count(ending) == 2, f'there are not two packages *{ending}: {said}'


def test_dnf_accepts_the_repository_only_as_it_was_signed(release, tmp_path):
    copy = shutil.copytree(release, tmp_path / 'copy')
    lines = recipes.Recipe('With dnf', 'docs/guide/installing.md').shows('[ha-suite]')
    write(tmp_path / 'repos/ha-suite.repo', lines.replace(PACKAGES, str(copy)))

    def query(root):
        return ['dnf', '--assumeyes', f'--installroot={tmp_path / root}', '--releasever=9',
                f'--setopt=reposdir={tmp_path}/repos', '--setopt=skip_if_unavailable=0', 'repoquery']
    assert 'ha-suite-witness' in run(*query('good')), 'dnf does not list the packages'
    with open(copy / 'rpm/repodata/repomd.xml', 'a', encoding='utf-8') as index:
        index.write('\n')
    assert 'signature' in refusal(*query('bad')), 'dnf has another complaint'


def test_the_rpms_are_signed_and_fit_rhel(release, tmp_path):
    rpm = ['rpm', '--dbpath', tmp_path / 'rpmdb']
    run(*rpm, '--import', release / 'ha-suite.asc')
    for package in release.glob('rpm/*.rpm'):
        assert 'signatures OK' in run(*rpm, '--checksig', package), f'{package.name} is not signed'
        files = run(*rpm, '-qpl', package).split()
        assert not [name for name in files if name.startswith(('/etc/init.d', '/lib/'))], f'it has {files}'
        assert not {'/usr/bin', '/usr/lib', '/etc'} & set(files), 'it owns directories of the system'
        assert 'bundled(libsodium) = 1.' in run(*rpm, '-qp', '--provides', package), 'it records no version'
        assert 'libsodium' in run(*rpm, '-qp', '--licensefiles', package), 'it carries no notice'
        assert 'GLIBC_2.34' in run(*rpm, '-qp', '--requires', package), 'it asks for no libraries'


def test_a_newer_c_library_or_another_library_is_refused(tmp_path):
    write(tmp_path / 'deb/DEBIAN/control',
          'Package: greedy\nVersion: 1\nArchitecture: all\nMaintainer: -\nDescription: -\n')
    write(tmp_path / 'greedy.cpp', '#include <stdlib.h>\nint main() { return arc4random(); }\n')
    run('g++', tmp_path / 'greedy.cpp', '-Wl,--no-as-needed,-rpath,/opt', '-lfmt', '-o', tmp_path / 'deb/greedy')
    run('dpkg-deb', '--build', tmp_path / 'deb')
    said = refusal(TREE / 'tools/packaging/check-portable', tmp_path / 'deb.deb')
    assert 'GLIBC_2.36' in said and 'libfmt.so' in said and 'search path' in said, said


def test_an_unknown_key_or_an_existing_directory_is_refused(release, tmp_path):
    command = ['env', f'GNUPGHOME={tmp_path}', TREE / 'tools/release', '--key', 'nobody@example.org']
    assert 'nobody@example.org' in refusal(*command, tmp_path / 'new'), 'the key is not named'
    assert not (tmp_path / 'new').exists(), 'the directory was made'
    assert str(release) in refusal(*command, release), 'the directory is not named'
