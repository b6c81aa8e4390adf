"""Commands and files from the pages of docs/guide, for guests, whose network has the addresses of those pages."""
import re
import textwrap

from hosts.host import TREE


def manual(page, title, begins):
    """The block of that section that begins with these words."""
    text = (TREE / 'docs/guide' / page).read_text(encoding='utf-8').split(f'\n## {title}\n')[1].split('\n## ')[0]
    blocks = map(textwrap.dedent, re.findall(r'```\n(.*?) *```', text, re.S))
    return next(block for block in blocks if block.startswith(begins))


def pasted(text):
    """The words that run a block as an admin's shell would. Every command has to succeed, also within a list."""
    return 'bash', '-exc', re.sub(r'(?m)^.* && .*$', r'\g<0> || exit', text)


def lines_in(block):
    """Returns the host and the command of each line."""
    return [re.split('# +', line, maxsplit=1) for line in re.sub(r'\\\n *', '', block).splitlines()]
