#!/usr/bin/env python3
"""The polite reviewer: what a machine can see of docs/internals/hacking.md. Run as `meson test --suite unit tidy`.

Each finding names the file, what is wrong, and what would be right. folders.py checks the includes.
"""
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(sys.argv[1])
CODE = ('.cpp', '.hpp')
FILE_LINES = 800
LINE_COLUMNS = 100


def files():
    out = subprocess.run(['git', '-C', str(ROOT), 'ls-files', '-z'], capture_output=True, check=True).stdout
    return [f for f in out.decode().split('\0') if f and (ROOT / f).is_file()]


def check_text(name, text, complain):
    lines = text.split('\n')
    if len(lines) > FILE_LINES:
        complain(name, f'{len(lines)} lines: more than {FILE_LINES}; has it learned a second job?')
    for number, line in enumerate(lines, 1):
        if len(line) > LINE_COLUMNS and 'http' not in line:
            complain(f'{name}:{number}', f'{len(line)} columns: clang-format knows better')
        if re.search(r'\b(TODO|FIXME|XXX|HACK)\b', line):
            complain(f'{name}:{number}', 'something left open: finish it, or write a decision')
        if not name.startswith('tests/') and re.search(r'\bstd::(stoi|stol|stoul)\b', line):
            complain(f'{name}:{number}', 'throws on bad input: std::from_chars')
        if name.startswith(('tests/lab/', 'tests/ha-lab/')) and re.search(r'(!|_FALSE\()[\w().>-]*(has|lacks)_problem\(', line):
            complain(f'{name}:{number}', 'a silent node would pass: use has_problem or lacks_problem without negation')
    if name.endswith('.hpp') and not text.startswith('//'):
        complain(name, 'a header opens with its contract: what it is, owns, never does')
    if name.endswith('.hpp') and '#pragma once' not in text:
        complain(name, 'no #pragma once')


# Every event has its row in tools/hb-manual/journal-catalog.md, of which the catalogue is made.
EVENTS = [
    re.compile(r'Level::k[A-Z]\w+,\s*"([a-z][a-z0-9]*(?:-[a-z0-9]+)*)"\s*,'),
    re.compile(r'"([a-z][a-z0-9]*(?:-[a-z0-9]+)*)"(?:\s*:\s*"([a-z][a-z0-9-]*)")?\s*,\s*(?:\w[^,;]*\?\s*)?Level::k'),
    re.compile(r'(?:say|say_group)\(\s*(?:[^;"]*?),?\s*"([a-z][a-z0-9]*(?:-[a-z0-9]+)+)"'),
    re.compile(r'Event\{\s*"([a-z][a-z0-9]*(?:-[a-z0-9]+)+)"'),
]
# For listeners, `notify` programs and the status page only.
NOT_LOGGED = {'group-state', 'group-failed', 'group-reason', 'group-removed', 'group-role', 'group-runs-there', 'unwatched',
              'frames-refused', 'program-back', 'group-unserved', 'group-stopped', 'group-served'}


def check_event_ids(sources, complain):
    page = (ROOT / 'tools/hb-manual/journal-catalog.md').read_text()
    rows = {event for row in re.findall(r'^\| (`[^|]*)\|', page, re.M)
            for event in re.findall(r'`([a-z][a-z0-9-]*)`', row)}
    seen = 0
    for name, text in sources.items():
        if not name.startswith(('daemons/', 'common/')):
            continue
        for event in {e for p in EVENTS for found in p.finditer(text) for e in found.groups() if e}:
            seen += 1
            if event not in rows | NOT_LOGGED:
                complain(name, f'event "{event}" has no row in tools/hb-manual/journal-catalog.md')
    if seen < len(rows) / 2:
        complain('tests/tidy/tidy.py', f'finds {seen} events only: are they said in another way now?')


# Lines of Heartbeat's log that tests/golden/heartbeat-logs/verdicts.md calls the same are said by a program, with
# that event; what stands between two capitalised words has to be in its texts.
def check_kept_lines(sources, complain):
    texts = {name: re.sub(r'"\s*"', '', text) for name, text in sources.items()
             if name.startswith(('daemons/', 'common/'))}
    whole = '\n'.join(texts.values())
    page = 'tests/golden/heartbeat-logs/verdicts.md'
    for row in re.findall(r'^\| (`.*) \| (same|like) \| (.*) \|$', (ROOT / page).read_text(), re.M):
        lines, verdict, events = row
        for event in re.findall(r'`([a-z]+(?:-[a-z]+)*)`', events):
            if f'"{event}"' not in whole:
                complain(page, f'nobody says "{event}"')
        if verdict == 'like':
            continue
        for line in re.findall(r'`([^`]*)`', lines):
            for part in re.split(r"'?\b[A-Z]+\b'?", line.replace('"', '\\"')):
                if len(part.strip()) >= 6 and part.strip() not in whole:
                    complain(page, f'nobody says "{part.strip()}" any more, of "{line}"')


# Logs that people know by heart: each line has its row in the tables of tests/golden/heartbeat-logs/verdicts.md,
# with a verdict; what is the same is among the lines that check_kept_lines holds programs to.
def check_logs_line_by_line(complain):
    page = 'tests/golden/heartbeat-logs/verdicts.md'
    catalogue, _, tables = (ROOT / page).read_text().partition('## Two logs, line by line')
    same = []
    for row in re.findall(r'^\| (`.*) \| same \| .* \|$', catalogue, re.M):
        for line in re.findall(r'`([^`]*)`', row):
            fixed = re.split(r"'?\b[A-Z]+\b'?(?: '?\b[A-Z]+\b'?)*", line)
            same.append('.+'.join(re.escape(part) for part in fixed))
    rows = {}
    for line, verdict in re.findall(r'^\| `(.*?)` \| (.*) \|$', tables, re.M):
        rows.setdefault(line, []).append(verdict)
        kind, _, why = verdict.partition(': ')
        if kind not in ('same', 'like', 'absent') or len(why) < 7:
            complain(page, f'no verdict on "{line}": same, like or absent, and who or why')
        if kind == 'same' and not any(re.fullmatch(pattern, line) for pattern in same):
            complain(page, f'"{line}" is the same as no line that is kept')
    logs = sorted((ROOT / 'tests/golden/heartbeat-logs').glob('*.txt'))
    known = set()
    for log in logs:
        for line in log.read_text().splitlines():
            known.add(line)
            if line not in rows:
                complain(f'{page}', f'says nothing of "{line}" ({log.name})')
    for line in rows:
        if line not in known:
            complain(page, f'"{line}" is in no log of tests/golden/heartbeat-logs')


# The commands and options in hactl(8) are generated. Its exit codes are not.
def check_manual(complain):
    page = (ROOT / 'docs/man/hactl.8.in').read_text()
    codes = (ROOT / 'daemons/lib/control/exit_code.hpp').read_text()
    for code in re.findall(r'= (\d+),', codes):
        if f'.TP\n.B {code}\n' not in page:
            complain('docs/man/hactl.8.in', f'says nothing of exit status {code}')


# The pages for newcomers name code: functions on the way of a heartbeat, and rules by their numbers.
def check_pages_name_code(sources, complain):
    product = '\n'.join(text for name, text in sources.items() if name.startswith(('common/', 'daemons/')))
    page = 'docs/internals/architecture.md'
    way = (ROOT / page).read_text().partition('## From a heartbeat to an address')[2].partition('\n## ')[0]
    functions = re.findall(r'`([A-Za-z_:]{4,})`', way)
    if len(functions) < 10:
        complain(page, 'does not follow a heartbeat to the address any more')
    for function in functions:
        if not re.search(rf'\b{function}\b', product):
            complain(page, f'names `{function}`, which is gone: what does its work now?')
    page = 'docs/internals/protocol.md'
    protocol = (ROOT / page).read_text()
    for rule in sorted(set(re.findall(r'\b[GILMOTVX][1-9][0-9]?\b', product))):
        if not re.search(rf'^(\* )?(\*\*|\| ){rule}\b', protocol, re.M):
            complain(page, f'does not say what {rule} is, which the code quotes')


def check_security_page(sources, complain):
    page = 'docs/reference/security.md'
    text = (ROOT / page).read_text()
    tests = '\n'.join(source for name, source in sources.items() if name.startswith('tests/'))
    index = 'tests/promises.md'
    shown_by = dict(re.findall(r'^\| (.*?) \| (.*) \|$', (ROOT / index).read_text(), re.M))
    table = text.partition('## Who can do what')[2].partition('\n## ')[0]
    rows = re.findall(r'^\| (.*?) \|', table, re.M)[2:]
    if not rows:
        complain(page, 'does not say who can do what')
    for who in rows:
        named = re.findall(r'`(\w+)\.(\w+)`', shown_by.get(who, ''))
        if not named:
            complain(index, f'names no test for {who}')
        for suite, case in named:
            if not re.search(rf'TEST(_[FP])?\({suite},\s+{case}\)', tests):
                complain(index, f'names the test {suite}.{case}, which is not there')
    for program in re.findall(r'\{Role::k\w+, +"([^"]+)"', sources['daemons/lib/skeleton/program_table.hpp']):
        if f'\n| {program} |' not in text:
            complain(page, f'has no row for {program}')


def without_examples(text):
    return re.sub(r'^ *```.*?^ *```', '', text, flags=re.M | re.S)


# These are the anchors that GitHub gives to headings.
def anchors(page):
    headings = re.findall(r'^#+ (.*)', without_examples(page.read_text()), re.M)
    return {re.sub(r'[^\w -]', '', heading.lower()).replace(' ', '-') for heading in headings}


def check_links(name, text, complain):
    # If this file differs from the released one, dpkg stops the upgrade of a host that has edited it.
    if str(name) == 'debian/ha-suite.default':
        return
    page = ROOT / name
    links = []
    if page.suffix == '.md':
        links += [(page.parent, link) for link in re.findall(r'\]\(([^):\s]+)\)', without_examples(text))]
    # Manual pages and installed scripts name a page as the package has it, without "docs/".
    shipped = re.findall(r'(?:guide|reference)/[\w-]+\.md(?:#[\w-]+)?', text.replace('\\-', '-'))
    links += [(ROOT / 'docs', link) for link in shipped if page.suffix != '.md']
    links += [(ROOT, link) for link in re.findall(r'(?<![\w/])docs/[\w/.#-]*\w', text)]
    broken = {}
    for base, link in links:
        file, _, anchor = link.partition('#')
        target = base / file if file else page
        if not target.exists():
            broken[target, anchor] = f'points to {link}, which does not exist'
        elif anchor and anchor not in anchors(target):
            broken[target, anchor] = f'points to {link}, but that page has no such heading'
    for finding in broken.values():
        complain(name, finding)


def check_index(complain):
    index = (ROOT / 'docs/index.md').read_text()
    for page in sorted(ROOT.glob('docs/*/*.md')):
        if f']({page.relative_to(ROOT / "docs")})' not in index:
            complain('docs/index.md', f'has no link to {page.relative_to(ROOT)}')


# Tables and examples cannot be wrapped.
def check_wrapped(name, text, complain):
    in_example = False
    for number, line in enumerate(text.split('\n'), 1):
        in_example ^= line.lstrip().startswith('```')
        if len(line) > LINE_COLUMNS and not in_example and not line.startswith(('|', '#', '    ')):
            complain(f'{name}:{number}', f'{len(line)} columns: wrap text at {LINE_COLUMNS}')


def main():
    findings = []
    complain = lambda where, what: findings.append(f'{where}: {what}')
    sources = {}
    for name in files():
        path = ROOT / name
        try:
            text = path.read_text()
        except UnicodeDecodeError:
            continue
        if path.suffix == '.md' and name.startswith(('docs/', 'README')):
            check_wrapped(name, text, complain)
        if not re.match(r'tests/releases/\w+/', name):  # the samples of a release never change
            check_links(name, text, complain)
        if path.suffix in CODE:
            sources[name] = text
            check_text(name, text, complain)
    check_event_ids(sources, complain)
    check_manual(complain)
    check_index(complain)
    check_kept_lines(sources, complain)
    check_logs_line_by_line(complain)
    check_pages_name_code(sources, complain)
    check_security_page(sources, complain)
    for finding in findings:
        print(finding)
    print(f'{len(sources)} source files, {len(findings)} findings')
    return 1 if findings or not sources else 0


sys.exit(main())
