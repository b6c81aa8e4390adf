#!/usr/bin/env python3
"""Checks that each file keeps the promise of its folder (docs/internals/hacking.md#layout).

Includes run one way, pure code makes no system call, and only common/compat compares releases.
This script reads the sources; core_symbols.py looks at what the compiler has made of the cores.
"""
import collections
import pathlib
import posixpath
import re
import sys

PURE, SYSTEM = True, False
PLACES = '(?:guards|reporters|helpers|agents)'  # of the smaller programs, below daemons/

# A file may include its own folder and those before it. Folders that are joined by + count as one.
ORDER = [
    ('common', PURE, 'fmt base model compat config+config/agents+config/drivers wire ipc status change'),
    ('common', SYSTEM, 'runtime log net config/host config/checks'),
    ('proto', PURE, '.'),
    ('daemons', SYSTEM, '. lib/control lib/skeleton'),
    ('daemons/lib/shared', PURE, 'addresses data'),
    ('daemons/lib/shared', SYSTEM, 'network .'),
    ('daemons/hb-comm', PURE, 'compat links core'),
    ('daemons/hb-comm', SYSTEM, 'media probes .'),
    ('daemons/hb-master', PURE, 'core group_files change'),
    ('daemons/hb-master', SYSTEM, 'state hb-files watchdog .'),
    ('daemons/hb-membership', PURE, 'views history control'),
    ('daemons/hb-membership', SYSTEM, '.'),
    ('daemons/hb-resource', PURE, 'groups data ownership'),
    ('daemons/hb-resource', SYSTEM, 'host observers kinds .'),
    ('daemons', SYSTEM, 'hb-ipfail+*/hb-*'),
    ('tools', SYSTEM, '. control heartbeat'),
    ('tools/hactl', SYSTEM,
     'frame show host diagnose change data operate ../keepalived setup ../rehearsal . ../hb-manual'),
    ('tests/ha-lab', SYSTEM, 'lab scenarios chaos .'),
]

# Pure code may include these headers of other folders. They declare the interfaces through which a
# shell reaches the system, or plain values, and are checked as pure code themselves.
INTERFACES = {
    'common/log/rate_limiter.hpp', 'common/net/kernel_table.hpp', 'common/runtime/clock.hpp',
    'common/runtime/send_result.hpp', 'common/runtime/unique_fd.hpp', 'daemons/lib/skeleton/host.hpp',
    'daemons/lib/skeleton/messages.hpp', 'daemons/lib/skeleton/shell.hpp', 'daemons/lib/shared/mount_table.hpp',
}

# Pure code takes only constants, types and computations from these headers.
NO_CALLS = {
    'common/base/ip_address.cpp': '<arpa/inet.h>',
    'common/config/agents/signals.cpp': '<signal.h>',
    'common/config/drivers/postgresql.cpp': '<filesystem>',
    'common/config/ha_cf_files.cpp': '<filesystem>',
    'common/runtime/clock.hpp': 'common/runtime/system_clock.hpp',
    'common/runtime/unique_fd.hpp': '<unistd.h>',  # a shell passes descriptors on, and may close one
    'daemons/hb-comm/links/interface_table.cpp': '<linux/if_addr.h>',
    'daemons/hb-master/group_files/tree_merge.cpp': '<filesystem>',
    'daemons/hb-master/group_files/tree_rules.cpp': '<sys/stat.h>',
    'daemons/lib/shared/addresses/address_agent.cpp': '<linux/if_addr.h> <net/if.h>',
    'daemons/lib/shared/addresses/address_words.cpp': '<linux/if_addr.h>',
}

LIBRARY_USERS = {
    r'<event2/': ('common/runtime/',),
    r'\.pb\.h"': ('proto/',),
    r'<netlink/': ('common/net/', 'daemons/lib/shared/network/', 'daemons/agents/hb-agent/', 'daemons/hb-resource/',
                   'daemons/guards/hb-health/', 'tests/ha-lab/lab/', 'tests/lab/', 'tests/netns/', 'tests/unit/'),
}

SYSTEM_HEADER = re.compile(r'<((arpa|event2|linux|net|netinet|netlink|sys|systemd)/.*|csignal|filesystem|fstream'
                           r'|iostream|thread|(dirent|fcntl|grp|ifaddrs|netdb|poll|pwd|signal|spawn|unistd)\.h)>')
# These are declared by headers that pure code may include.
CALLS_SYSTEM = re.compile(r'runtime::(?:now|wall_time)\b|std::filesystem(?!::path\b)|\b(?:fopen|getenv|popen)\b')
READS_CLOCK = re.compile(r'(steady_clock|system_clock)::now\(|clock_gettime\(')
VERSION = r'(\bkUntoldVersion|(?<!::)\bkVersion|\brelease\.version)\b(?!\.)'
COMPARISON = r'\s([=!<>]=|[<>])\s+'
COMPARES_RELEASES = re.compile(rf'strverscmp|{VERSION}{COMPARISON}|{COMPARISON}\S*{VERSION}|(?<! = )"\d+\.\d+\.\d+"')

Folder = collections.namedtuple('Folder', 'rank is_pure')
LAYERS = [(parent, is_pure, layer) for parent, is_pure, layers in ORDER for layer in layers.split()]
FOLDERS = {posixpath.normpath(f'{parent}/{name}'): Folder(rank, is_pure)
           for rank, (parent, is_pure, layer) in enumerate(LAYERS) for name in layer.split('+')}


def folder_of(name):
    path = posixpath.dirname(name)
    return FOLDERS.get(path) or FOLDERS.get(re.sub(rf'^daemons/{PLACES}/hb-\w+$', 'daemons/*/hb-*', path))


def in_pure_folder(name):
    return folder_of(name) is not None and folder_of(name).is_pure


def daemon_of(name):
    found = re.match(rf'daemons/(?:{PLACES}/)?(hb-\w+)/', name)
    return found and found[1]


def without_comments(text):
    return re.sub(r'(?<!\S)//.*', '', text)


def includes(text):
    return re.findall(r'^#include *([<"].+?[>"])', text, re.MULTILINE)


def own_includes(text):
    return [header[1:-1] for header in includes(text) if re.match(r'"(common|daemons|proto|tests|tools)/', header)]


def check_direction(name, text):
    for header in own_includes(text):
        if not folder_of(header) or folder_of(header).rank > folder_of(name).rank:
            yield f'includes {header}, whose folder does not come before its own'
        elif daemon_of(header) not in (None, daemon_of(name)) and not name.startswith('tests/ha-lab/'):
            yield f'includes {header} of another program: move what both need to daemons/lib/shared'


def check_libraries(name, text):
    for header in includes(text):
        for library, users in LIBRARY_USERS.items():
            if re.search(library, header) and not name.startswith(users):
                yield f'includes {header}, which belongs in {", ".join(users)}'


def check_words(name, text):
    code = without_comments(text)
    if READS_CLOCK.search(code) and not name.startswith(('common/runtime/', 'tools/', 'tests/ha-lab/')):
        yield 'reads the clock: time is an argument'
    if COMPARES_RELEASES.search(code) and not name.startswith(('common/compat/', 'tests/ha-lab/')):
        yield 'compares releases: give the difference a name in common/compat/releases.hpp'


def check_purity(name, text, pure):
    used = [header for header in includes(text) if SYSTEM_HEADER.match(header)]
    used += [header for header in own_includes(text) if header not in pure and not in_pure_folder(header)]
    used += CALLS_SYSTEM.findall(without_comments(text))
    for what in used:
        if what not in NO_CALLS.get(name, '').split():
            yield f'is pure, but uses {what}: let its caller ask the system'


def check_simulator(text):
    for header in filter(SYSTEM_HEADER.match, includes(text)):
        yield f'includes {header}, but a seed must replay exactly: leave the system to tests/sim/main.cpp'


def pure_files(sources, simulated):
    """The top folder of a daemon may also hold a core, or a shell that the simulator runs. These are
    pure too, and so are the headers beside them that they include."""
    pure = {name for name in sources if in_pure_folder(name)} | INTERFACES
    unread = {name for name in sources if name in simulated or (daemon_of(name) and '_core' in name)}
    while unread:
        name = unread.pop()
        pure.add(name)
        unread |= {header for header in own_includes(sources.get(name, ''))
                   if posixpath.dirname(header) == posixpath.dirname(name)} - pure
    return pure


def findings(sources, simulated=()):
    """`sources` has the text of each file by its path, and `simulated` names those of hb_core."""
    pure = pure_files(sources, simulated)
    for name, text in sorted(sources.items()):
        found = list(check_libraries(name, text))
        if folder_of(name):
            found += [*check_direction(name, text), *check_words(name, text)]
        elif not name.startswith('tests/'):
            found.append('its folder has no place in the table of tests/tidy/folders.py')
        if name.startswith('tests/sim/') and not name.endswith(('/main.cpp', '_test.cpp')):
            found += check_simulator(text)
        if name in pure:
            found += check_purity(name, text, pure)
        yield from (f'{name}: {finding}' for finding in found)


def main():
    root = pathlib.Path(__file__).resolve().parents[2]
    sources = {str(path.relative_to(root)): path.read_text(encoding='utf-8')
               for top in ('common', 'daemons', 'proto', 'tests', 'tools') for path in (root / top).rglob('*.[ch]pp')}
    cores = re.search(r'core_sources \+= files\((.*?)\)', (root / 'daemons/meson.build').read_text(), re.DOTALL)
    found = list(findings(sources, {f'daemons/{name}' for name in re.findall(r"'(.+?)'", cores[1])}))
    found += [f'{name}: is gone, but tests/tidy/folders.py names it'
              for name in [*FOLDERS, *INTERFACES, *NO_CALLS] if not any(root.glob(name))]
    print(*found, f'{len(sources)} source files, {len(found)} findings', sep='\n')
    return 1 if found else 0


if __name__ == '__main__':
    sys.exit(main())
