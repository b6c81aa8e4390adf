"""Hosts that boot a fresh Debian with systemd, and have no ha-suite yet.

They cannot reach a mirror. apt has its lists there, and has downloaded what the tests will install.
"""
import os
import pathlib
import shutil
import sys

TREE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(TREE / 'tests/systemd'))
import cluster as c  # noqa: E402
import machine  # noqa: E402

PACKAGES = '/srv/ha-suite'  # as in docs/guide/installing.md


def prepare_root(root, suite, debs, others, installed=()):
    """A root is kept for the next run. This needs the machine's own network."""
    if os.environ.get(machine.ENTERED):
        return
    stamp = root / 'etc/test-installed'
    if stamp.exists() and stamp.read_text().split() != list(installed):
        shutil.rmtree(root)
    if not root.exists():
        draft = root.with_suffix('.new')
        shutil.rmtree(draft, ignore_errors=True)
        draft.mkdir(parents=True)
        machine.run(TREE / 'tools/packaging/make-root', draft, suite, architecture(),
                    'systemd', 'systemd-sysv', 'dbus', 'iproute2', 'curl', *installed)
        draft.rename(root)
    stamp.write_text(' '.join(installed))
    for deb in debs:
        shutil.copy(deb, root / 'tmp')
    machine.run(TREE / 'tools/packaging/in-root', root, 'sh', '-ec',
                'apt-get update; apt-get install --yes --download-only "$@"; rm /tmp/*.deb', 'sh',
                *(f'/tmp/{deb.name}' for deb in debs), *others)


def architecture():
    return machine.run('dpkg', '--print-architecture').strip()


class CleanHosts(c.Cluster):
    """node1 boots the first root, and all other hosts boot the second."""

    def __init__(self, roots, packages, scratch):
        self.roots, self.packages = roots, packages
        super().__init__(None, scratch)

    def image_for(self, number):
        image = machine.Image(self.scratch / f'image{number}', self.roots[number > 1])
        shutil.copytree(self.packages, image.path(PACKAGES))
        image.write('/etc/apt/apt.conf.d/test', 'APT::Get::Assume-Yes "true"; Acquire::Retries "0";\n')
        image.write('/etc/resolv.conf', '')
        c.give_network(image)
        image.chroot('systemctl', 'add-wants', 'multi-user.target', 'test-network.service')
        self.furnish(image)
        image.freeze()
        return image

    def furnish(self, image):
        """A test may add what all of its hosts have."""
