"""What steps and jobs need before they can run. Each function is called at most once in a check."""
import fcntl
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from runs import HOUR, PROCESSORS, Failed, Run, introspect, tests_of

BUILD = 'build-check'
SANITIZED = 'build-fuzz'
# All clones on a machine share this directory, and ccache's. Both may be deleted between two checks.
CACHE = pathlib.Path(os.environ.get('XDG_CACHE_HOME') or pathlib.Path.home() / '.cache') / 'ha-suite'
HUGE_PAGES = {'GLIBC_TUNABLES': 'glibc.malloc.hugetlb=1'}  # compilers fill gigabytes
ASSERTIONS = '-D_GLIBCXX_ASSERTIONS'  # an empty optional or a wrong index ends the program


def library_of_gcc() -> str:
    """An option of clang, which would otherwise take the older C++ library that Debian installs with it."""
    libgcc = subprocess.check_output(['g++', '-print-libgcc-file-name'], text=True)
    return f'--gcc-install-dir={pathlib.Path(libgcc).parent.resolve()}'


def lock(folder: pathlib.Path) -> None:
    """Until this process ends. Two checks in one folder would spoil each other's builds and results."""
    folder.mkdir(exist_ok=True)
    descriptor = os.open(folder, os.O_RDONLY)
    os.set_inheritable(descriptor, True)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit(f'Another tools/check or tools/demo is using {folder}. Wait for it, or use another clone.')


def claim() -> None:
    """Takes the build directory for this process, and lets ccache share its objects with other clones."""
    lock(pathlib.Path(BUILD))
    os.environ.update(CCACHE_BASEDIR=os.getcwd(), CCACHE_NOHASHDIR='1', CCACHE_SLOPPINESS='locale')


def configure(run: Run, build: str, options: list[str], env: dict[str, str]) -> None:
    """Meson looks for compilers and ccache only once, so other options need a new directory."""
    wanted = repr((options, env, shutil.which('ccache')))
    stamp = pathlib.Path(build, 'check-options')
    if not stamp.exists() or stamp.read_text(encoding='utf-8') != wanted:
        shutil.rmtree(f'{build}/meson-private', ignore_errors=True)
        run.call('meson', 'setup', build, *options, env=env)
        stamp.write_text(wanted, encoding='utf-8')
    run.call('ninja', '-C', build, 'build.ninja')


def compile_targets(run: Run, build: str, targets: list[str]) -> None:
    try:
        run.call('ninja', '-C', build, '-j', PROCESSORS, '-k', 0, *targets, seconds=2 * HOUR, env=HUGE_PAGES)
    except Failed as failure:
        # Only the end of the text is shown, and the progress after an early error would fill it.
        raise Failed(re.sub(r'^\[\d+/\d+\] .*\n', '', str(failure), flags=re.MULTILINE)) from failure


def targets_of(build: str, *suites: str) -> list[str]:
    wanted = {target for test in tests_of(build, list(suites)) for target in test['depends']}
    return sorted(os.path.relpath(file, os.path.realpath(build)) for target in introspect(build, '--targets')
                  if target['id'] in wanted for file in target['filename'])


def packages(run: Run) -> None:
    run.call('tools/install-deps')


def configured(run: Run) -> None:
    run.call('tools/install-deps', 'build', 'run', 'demo', 'test-build')
    options = run.call('tools/fast-options', 'g++', ASSERTIONS).splitlines()
    configure(run, BUILD, [*options, '-Dwerror=true', '-Dportable=true'], {})


def programs(run: Run) -> None:
    """The servers and tools for the tests are installed meanwhile. If that fails, packages() says why."""
    configured(run)
    with subprocess.Popen('tools/install-deps', stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          stderr=subprocess.DEVNULL):
        compile_targets(run, BUILD, ['all', *targets_of(BUILD, 'unit', 'golden')])


def corpus_runner(run: Run) -> None:
    configured(run)
    compile_targets(run, BUILD, targets_of(BUILD, 'fuzz'))


def quick_tests(run: Run) -> None:
    configured(run)
    compile_targets(run, BUILD, targets_of(BUILD, 'unit', 'golden', 'few-seeds', 'scenarios'))


def sanitized(run: Run, *suites: str) -> None:
    """A build by clang with AddressSanitizer and UBSan, as libFuzzer wants it. g++ checks the format strings."""
    packages(run)
    options = run.call('tools/fast-options', 'clang', '-g1', ASSERTIONS, '-DFMT_CONSTEVAL=').splitlines()
    configure(run, SANITIZED, [*options, '-Doptimization=1', '-Dfuzz=true'],
              {'CXX': f'ccache clang++-22 {library_of_gcc()}', 'CXX_LD': 'lld'})
    compile_targets(run, SANITIZED, targets_of(SANITIZED, *suites))


def sanitized_unit_tests(run: Run) -> None:
    sanitized(run, 'unit', 'golden')


def sanitized_programs(run: Run) -> None:
    sanitized(run, 'few-seeds', 'scenes', 'sim', 'scenarios', 'netns', 'lab', 'slow')


def fuzzers(run: Run) -> None:
    sanitized(run, 'fuzz')


def debs(run: Run) -> None:
    shutil.rmtree(f'{BUILD}/debs', ignore_errors=True)
    run.call('tools/packaging/make-debs', BUILD, f'{BUILD}/debs', env={'DPKG_DEB_COMPRESSOR_TYPE': 'none'})
    # Releases are compiled on Debian 12. A later C library has later versions of its symbols.
    if pathlib.Path('/etc/debian_version').read_text(encoding='utf-8').startswith('12.'):
        run.call('tools/packaging/check-portable', *pathlib.Path(BUILD, 'debs').glob('*.deb'))


def old_releases(run: Run) -> None:
    """They are built once on a machine. The hosts of the lab see only the build directory."""
    run.call('tools/install-deps', 'package')
    CACHE.mkdir(parents=True, exist_ok=True)
    shutil.rmtree(f'{BUILD}/releases', ignore_errors=True)
    run.call('flock', CACHE / 'releases.lock', 'sh', '-ec',
             'python3 tests/packaging/build_releases.py "$0"; cp -a "$0" "$1"', CACHE / 'releases', BUILD,
             seconds=3 * HOUR)


def debian_package(run: Run) -> None:
    """It is made by dpkg-buildpackage, and judged by lintian."""
    run.call('tools/install-deps', 'package', 'package-test')
    run.call('python3', 'tests/packaging/build_package.py', f'{BUILD}/package')


def release(run: Run) -> None:
    """A release of the last commit, with a key that is thrown away."""
    made = pathlib.Path(BUILD, 'release')
    run.call('tools/install-deps', 'release', 'package-test')
    commit = made / 'COMMIT'
    if commit.exists() and commit.read_text(encoding='utf-8') == run.call('git', 'rev-parse', 'HEAD'):
        return
    shutil.rmtree(made, ignore_errors=True)
    with tempfile.TemporaryDirectory() as keys:
        env, key = {'GNUPGHOME': keys}, 'test@example.org'
        try:
            run.call('gpg', '--batch', '--passphrase', '', '--quick-generate-key', key, 'rsa3072', 'sign', env=env)
            run.call('tools/release', '--key', key, made, seconds=2 * HOUR, env=env)
        finally:
            run.call('gpgconf', '--kill', 'all', env=env)


def unpack_package(run: Run, package: str, into: pathlib.Path) -> None:
    with tempfile.TemporaryDirectory(dir=into.parent) as work:
        run.call('env', '--chdir', work, 'sh', '-ec', 'apt-get -q download "$0"; dpkg-deb -x ./*.deb files', package)
        pathlib.Path(work, 'files').rename(into)


def kernel(run: Run) -> None:
    """For virtual machines. Nothing of it is installed on this machine."""
    run.call('tools/install-deps', 'vm')
    folder = pathlib.Path(BUILD, 'vm')
    folder.mkdir(exist_ok=True)
    image, *_ = re.findall(r'Depends: (linux-image-\S+)', run.call('apt-cache', 'depends', 'linux-image-amd64'))
    for package, name in (image, 'kernel'), ('drbd-utils', 'drbd-utils'):
        if not (folder / name).exists():
            unpack_package(run, package, folder / name)
    run.call('tools/fetch-heartbeat', folder / 'heartbeat')
