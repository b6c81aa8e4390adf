"""All tests: the steps of the default check, the jobs of the release check, and the optional jobs."""
import builds as b
from builds import BUILD, SANITIZED
from rows import Program, Row, Suites, stories
from runs import PROCESSORS

SIM = f'{BUILD}/tests/sim/ha-sim --jobs {PROCESSORS}'
# Stories and histories mostly wait, so several of them share a processor.
STORIES = '--num-processes 8'
CHAOS = f'{BUILD}/tests/ha-lab/ha-lab chaos --jobs {min(3 * PROCESSORS, 64)} --logs {BUILD}/check/chaos'
SLOWER = '--timeout-multiplier 5'
LAB = [b.programs, b.packages]
HOSTS = [*LAB, b.debs]


def in_vm(name: str, minutes: int, about: str, files: str) -> Row:
    return Row(f'vm-{name}', minutes, about, [*HOSTS, b.kernel], [stories(files, '--back-end=qemu')])


def upgraded(name: str, version: str, commit: str) -> Row:
    return Row(name, 15, f'four kinds of pairs of {version} behave after the upgrade as before it',
               [*HOSTS, b.old_releases], [stories('packages/test_upgraded', f'-k {commit} --maxfail=0')])


def port(name: str, minutes: int, about: str) -> Row:
    """It compiles in a root of its own, so its minutes include the build."""
    return Row(name, minutes, about, [b.packages], [Program(f'tests/ports/check {name}')])


# The default check is QUICK and then REST.
QUICK = [
    Row('quick-build', 0, 'the programs and their short tests, by g++', [b.quick_tests], []),
    Row('unit', 1, 'unit and golden tests', [b.quick_tests], [Suites('unit golden')]),
    Row('few-seeds', 1, 'the simulator with its first 200 seeds', [b.quick_tests], [Suites('few-seeds')]),
    Row('scenarios', 1, 'short stories with the real programs', [b.quick_tests], [Suites('scenarios', STORIES)]),
]

REST = [
    Row('build', 0, 'the programs and all their tests, by g++', [b.programs], []),
    Row('deps', 0, 'the Debian packages that the tests need', [b.packages], []),
    Row('lint', 13, 'formatters and linters, on what has changed since the last release', LAB,
        [Program(f'python3 tests/tidy/lint.py {BUILD}')]),
    Row('scenes', 1, "the simulator's scenes and scripts", [b.programs], [Suites('scenes')]),
    Row('lab', 9, 'the real programs on hosts of their own', LAB, [Suites('runtime netns lab', STORIES)]),
    Row('systemd', 3, 'two hosts with the installed service', LAB,
        [stories('suite/test_service suite/test_workers suite/test_defaults suite/test_setup suite/test_playbook '
                 'suite/test_mounts suite/test_failover database/test_setup web/test_setup')]),
]

# The release check may take four hours besides its builds, so a new job joins it with one short case.
RELEASE = [
    Row('install', 0, 'what is put on a host, and how large it is', [b.programs],
        [Program(f'tests/packaging/staged-install {BUILD}')]),
    Row('corpora', 1, "the fuzzers' corpora", [b.corpus_runner], [Suites('fuzz')]),
    Row('sim', 3, 'the simulator with more fixed seeds', [b.programs], [Suites('sim')]),
    Row('seeds', 15, 'the mixed profile of the simulator', [b.programs], [Program(f'{SIM} --seeds SEEDS:20000')]),
    Row('matrix', 15, 'each single fault with each kind of arbiter', [b.programs],
        [Program(f'{SIM} --matrix --seeds SEEDS:20000')]),
    Row('profiles', 15, 'the simulator with five nodes, lost hosts, changes, many groups and disks', [b.programs],
        [Program(f'{SIM} {options} --seeds SEEDS:{count}') for options, count in (
            ('--nodes 5', 1000), ('--profile losses', 3000), ('--profile changes', 2000),
            ('--profile many-groups', 300), ('--profile reservations', 2000))]),
    Row('rules', 10, 'the simulator must notice each rule that is dropped', [b.programs], [Suites('rules')]),
    Row('chaos', 20, 'random faults and commands against the real programs', LAB,
        [Program(f'{CHAOS} --seeds SEEDS:10000 --minutes 15')]),
    Row('known-faults', 7, 'chaos must find the known faults of earlier releases', [*LAB, b.old_releases],
        [Program(f'{CHAOS} --known-faults {BUILD}/releases')]),
    *Row('slow', 12, 'the longest stories of the lab', LAB, [Suites('slow', STORIES)]).in_parts(2),
    Row('asan', 5, 'unit and golden tests under the sanitizers', [b.sanitized_unit_tests],
        [Suites('unit golden', SLOWER, SANITIZED)]),

    Row('portable', 2, 'the package on two clean hosts with Debian 13, and every hactl command', HOSTS,
        [stories('packages/test_clean_hosts', '-k debs')]),
    Row('image', 10, "the suite's own image in Docker, with the manual's commands", HOSTS,
        [stories('containers/test_image')]),
    Row('many-services', 10, 'one pair gets four groups from the manual, and then a playbook takes it over', HOSTS,
        [stories('suite/test_many_services')]),
    Row('networks', 10, "the README's pair on OVN, on EVPN and behind proxy ARP, beside keepalived", HOSTS,
        [stories('network/test_networks', '--maxfail=0')]),
    Row('blind-faults', 20, '100 random faults: status and alerts must agree with a real client', HOSTS,
        [stories('web/test_blind_faults', '--seed SEED --maxfail=0')]),
    Row('upgrade', 8, 'the rolling upgrade, and the stopped one from older releases; needs Debian 12',
        [*LAB, b.old_releases], [Suites('upgrade')]),
    upgraded('upgraded', '0.6.0', '83a7929f'),

    in_vm('watchdog', 3, "the kernel's software watchdog", 'suite/test_watchdog'),
    in_vm('serial', 3, 'heartbeats on a serial line', 'network/test_serial'),
    in_vm('interfaces', 3, 'bonds, VLANs and dummy interfaces', 'network/test_interfaces'),
    in_vm('disk', 3, 'a file system that becomes read-only', 'storage/test_read_only'),
    in_vm('reservation', 15, "Heartbeat's tutorial with a shared disk, on storage with and without reservations",
          'storage/test_reservation'),
    in_vm('postgresql', 10, 'power failures of PostgreSQL', 'database/test_power_failures'),
    in_vm('drbd', 20, 'DRBD 8.4', 'storage/test_drbd'),
    in_vm('mariadb', 15, 'MariaDB on DRBD', 'database/test_mariadb_on_drbd'),

    Row('package', 5, 'the package of dpkg-buildpackage, also over each release; needs Debian 12',
        [b.packages, b.old_releases, b.debian_package],
        [stories('packages/test_package')]),
    Row('release-hosts', 15, 'the repositories of tools/release on clean hosts', [b.packages, b.release],
        [stories('packages/test_release'), stories('packages/test_clean_hosts', '-k release')]),
    Row('release-arm64', 15, 'its arm64 package in an emulated machine', [b.packages, b.release],
        [stories('packages/test_arm64')]),
    port('debian12-readme', 55, "the README's two commands and the default check on a fresh Debian 12"),
]

# docs/internals/testing.md says after which changes each of these is due.
OPTIONAL = [
    Row('shared-disk', 15, '100 random histories with a shared disk, fence devices and watchdogs', LAB,
        [Program(f'{CHAOS} --seeds SEEDS:10000 --workload shared-disk --rounds 1 --histories 100')]),
    Row('year', 15, "a year of a PostgreSQL admin, with the manual's commands", HOSTS,
        [stories('database/test_year')]),
    *(Row(f'mariadb-{suite}', 10, "the manual's recipe for Galera", HOSTS,
          [stories('database/test_galera', f'-k {suite}')])
      for suite in ('bookworm', 'trixie')),
    Row('services', 20, 'the recipes for containers and providers', HOSTS, [stories('containers/test_services')]),
    Row('no-harm', 20, 'an ordinary year of a web pair, beside a host without the suite', HOSTS,
        [stories('web/test_nginx_year web/test_stack_year', '-k not(OnBoth) --maxfail=0')]),
    Row('no-harm-on-both', 15, 'the same year with nginx on both hosts', HOSTS,
        [stories('web/test_nginx_year', '-k OnBoth --maxfail=0')]),
    Row('web-pair', 15, 'what 100 planned moves and 10 reboots cost real clients, beside keepalived', HOSTS,
        [stories('web/test_moves', '--maxfail=0')]),
    Row('full-load', 12, 'ten minutes of full CPU and disk load move nothing', HOSTS, [stories('web/test_full_load')]),
    Row('soak', 25, '120 planned events lose no commit, raise no alarm and leak nothing', HOSTS,
        [stories('web/test_soak')]),
    upgraded('from-0.5', '0.5.0', '010415e6'),

    in_vm('nfs', 10, 'the recipe for NFS, and the failover of a new pair', 'storage/test_nfs suite/test_failover'),
    in_vm('shared-disk', 15, 'a shared disk with a witness and watchdogs', 'storage/test_shared_disk'),
    in_vm('lvs', 5, 'a pair of LVS directors', 'network/test_lvs'),
    in_vm('sick', 5, 'sick hosts', 'database/test_sick_disk'),
    in_vm('application', 20, "the manual's application on two hosts, with MediaWiki", 'web/test_application'),
    in_vm('stack', 15, "a running compose stack gets its database's volume onto DRBD", 'containers/test_stack_on_drbd'),

    Row('fuzz', 18, 'libFuzzer on every target', [b.fuzzers],
        [Suites('fuzz', SLOWER, SANITIZED), Program(f'tests/fuzz/run-all {SANITIZED} 15 SEED')]),
    Row('sanitized-sim', 15, 'the simulator under the sanitizers', [b.sanitized_programs],
        [Suites('few-seeds scenes sim', SLOWER, SANITIZED)]),
    *Row('sanitized-lab', 20, 'the lab under the sanitizers', [b.sanitized_programs],
         [Suites('scenarios netns lab slow', f'{SLOWER} --num-processes 3', SANITIZED)]).in_parts(6),

    port('debian13-readme', 55, "the README's two commands and the default check on a fresh Debian 13"),
    port('debian13-package', 30, 'dpkg-buildpackage there'),
]
