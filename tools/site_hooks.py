"""Fits the pages, which are written to be read as files and on GitHub, to MkDocs. mkdocs.yml names this file."""
import os
import re
from typing import Any


def anchor(heading: str, separator: str) -> str:
    """This is GitHub's rule, by which tests/tidy/tidy.py checks the links. That of MkDocs merges hyphens."""
    return re.sub(r'[^\w -]', '', heading.lower()).replace(' ', separator)


def on_config(config: Any) -> None:
    config['mdx_configs']['toc']['slugify'] = anchor


def on_files(files: Any, config: Any) -> None:
    """A browser cannot show the sources of the manual pages."""
    for file in list(files):
        if file.src_uri.startswith('man/') or file.src_uri == 'meson.build':
            files.remove(file)


def on_page_markdown(markdown: str, page: Any, config: Any, files: Any) -> str:
    """A link to a file that only the source tree has becomes text, as in the packages."""
    def fitted(link: re.Match[str]) -> str:
        target = os.path.normpath(os.path.join(os.path.dirname(page.file.src_uri), link[2]))
        if files.get_file_from_path(target) or not os.path.exists(os.path.join(config['docs_dir'], target)):
            return link[0]  # MkDocs reports a broken one
        return f'{link[1]} (`{os.path.normpath(os.path.join("docs", target))}` in the source)'

    def unescaped(row: re.Match[str]) -> str:
        """GitHub needs a backslash before a bar in a table's code, which MkDocs would show."""
        parts = row[0].split('`')
        parts[1::2] = [code.replace(r'\|', '|') for code in parts[1::2]]
        return '`'.join(parts)

    markdown = re.sub(r'\[([^][]*)\]\(([^):#\s]+)(?:#[^)]*)?\)', fitted, markdown)
    return re.sub(r'^\|.*', unescaped, markdown, flags=re.MULTILINE)
