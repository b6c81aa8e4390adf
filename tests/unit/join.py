#!/usr/bin/env python3
"""Several test files as one: headers are read and templates compiled once for all of them.

    join.py OUTPUT FILE...

What a file has in an anonymous namespace stays its own: the namespace gets the file's name.
"""
import pathlib
import re
import sys


def joined(path):
    name = re.sub(r'\W', '_', path.stem)
    text = path.read_text(encoding='utf-8')
    text = re.sub(r'^namespace \{$', f'namespace in_{name} {{', text, flags=re.MULTILINE)
    return f'#line 1 "{path}"\n{text}'


if __name__ == '__main__':
    output, *files = map(pathlib.Path, sys.argv[1:])
    output.write_text('\n'.join(joined(file) for file in files), encoding='utf-8')
