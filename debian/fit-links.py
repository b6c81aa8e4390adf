"""Fits the links of the shipped pages to the packages, which have only a part of the source tree.

A link to a file that the package lacks becomes text that names the file.
"""
import os
import pathlib
import re


def fit(shipped: dict[str, pathlib.Path]) -> None:
    """Takes the installed path of each file, by its path in the source tree."""
    for source, page in shipped.items():
        def fitted(link: re.Match[str]) -> str:
            text, file, anchor = link.groups()
            target = os.path.normpath(os.path.join(os.path.dirname(source), file))
            if target in shipped:
                return f'[{text}]({os.path.relpath(shipped[target], page.parent)}{anchor})'
            return f'{text} (`{target}` in the source)'

        if page.suffix == '.md' and page.exists():  # DEB_BUILD_OPTIONS=nodoc leaves pages out
            before = page.read_text(encoding='utf-8')
            page.write_text(re.sub(r'\[([^][]*)\]\(([^):#\s]+)((?:#[^)]*)?)\)', fitted, before), encoding='utf-8')


SUITE = pathlib.Path('debian/ha-suite/usr/share/doc/ha-suite')
fit({'README.md': SUITE / 'README.md', 'docs/index.md': SUITE / 'index.md',
     **{f'docs/{path.relative_to(SUITE)}': path for path in SUITE.glob('*/*')}})
fit({'docs/guide/witness.md': pathlib.Path('debian/ha-suite-witness/usr/share/doc/ha-suite-witness/witness.md')})
