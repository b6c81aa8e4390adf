"""Whether a test may be skipped for the reason that it gives: tests/skips.txt lists those reasons."""
import os
import pathlib
import re

LIST = pathlib.Path(__file__).resolve().parents[1] / 'skips.txt'


def listed(sections: list[str]) -> list[str]:
    section, reasons = '', []
    for line in LIST.read_text(encoding='utf-8').splitlines():
        if line.startswith('['):
            section = line
        elif line and not line.startswith('#') and section in sections:
            reasons.append(line)
    return reasons


def reason_in(output: str) -> str:
    """A program that skips all its cases says "skipped: REASON", and ha-lab begins with its name."""
    found = re.search(r'^(?:skipped|ha-lab): (.*)', output, re.MULTILINE)
    return found[1] if found else ''


def is_listed(reason: str, *sections: str) -> bool:
    patterns = ('.*'.join(map(re.escape, line.split('*'))) for line in listed(['[always]', *sections]))
    return any(re.fullmatch(pattern, reason.strip(), re.DOTALL) for pattern in patterns)


def objection(reason: str, is_root: bool = os.geteuid() == 0) -> str:
    """Empty if the reason is listed."""
    if is_listed(reason, '[some machines]') or (not is_root and is_listed(reason, '[without root]')):
        return ''
    return (f'skipped: {reason.strip() or "it gives no reason"}\n'
            'Give the test what it needs or, if some machines cannot, add its reason to tests/skips.txt.')
