"""Variants of a Debian package."""
import shutil

from hosts.host import run


def repacked(package, version, directory):
    """The same package under another version."""
    tree = directory / f'tree-{version}'
    run('dpkg-deb', '-R', package, tree)
    control = tree / 'DEBIAN/control'
    lines = control.read_text(encoding='utf-8').splitlines(keepends=True)
    control.write_text(''.join(f'Version: {version}\n' if line.startswith('Version:') else line
                               for line in lines), encoding='utf-8')
    target = directory / f'{package.name.split("_")[0]}_{version}.deb'
    run('dpkg-deb', '--root-owner-group', '-Znone', '-b', tree, target)
    shutil.rmtree(tree)
    return target
