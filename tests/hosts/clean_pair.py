"""Hosts that boot a fresh Debian with systemd, and have no ha-suite yet.

They cannot reach a mirror. apt has its lists there, and has downloaded what the tests will install.
"""
import fcntl
import shutil

import pytest

from hosts.host import TREE, run
from hosts.namespaces import Image, why_not
from hosts.systemd_pair import SystemdPair, give_network

PACKAGES = '/srv/ha-suite'  # as in docs/guide/installing.md
BOOTABLE = ('systemd', 'systemd-sysv', 'dbus', 'iproute2', 'curl')

# A container engine needs the settings of its host's own network, which are read-only on the hosts of these tests.
# If Docker had to turn forwarding on, it would also drop the packets for Podman's containers.
WRITABLE_NETWORK = '''[Service]
ExecStartPre=/bin/sh -c 'mkdir /run/proc; mount -t proc proc /run/proc; mount --bind /run/proc/sys/net /proc/sys/net'
ExecStartPre=/bin/sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
'''


def architecture():
    return run('dpkg', '--print-architecture').strip()


def debs_in(packages):
    return [next(packages.rglob(f'{name}_*_{architecture()}.deb')) for name in ('ha-suite', 'ha-suite-witness')]


def prepare_root(root, suite, debs, others, installed=(), base=BOOTABLE):
    """Returns the root, which is kept for the next run. This needs the machine's own network."""
    if reason := why_not():
        pytest.skip(reason)
    root.parent.mkdir(parents=True, exist_ok=True)
    with open(root.with_suffix('.lock'), 'w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        stamp = root / 'etc/test-installed'
        if stamp.exists() and stamp.read_text().split() != list(installed):
            shutil.rmtree(root)
        if not root.exists():
            draft = root.with_suffix('.new')
            shutil.rmtree(draft, ignore_errors=True)
            draft.mkdir()
            run(TREE / 'tools/packaging/make-root', draft, suite, architecture(), *base, *installed)
            draft.rename(root)
        stamp.write_text(' '.join(installed))
        for deb in debs:
            shutil.copy(deb, root / 'tmp')
        run(TREE / 'tools/packaging/in-root', root, 'sh', '-ec',
            'apt-get update; apt-get install --yes --download-only "$@"; rm /tmp/*.deb', 'sh',
            *(f'/tmp/{deb.name}' for deb in debs), *others)
    return root


class CleanPair(SystemdPair):
    """node1 boots the first root, and all other hosts boot the second."""

    def __init__(self, roots, packages, scratch):
        self.roots, self.packages = roots, packages
        super().__init__(scratch)

    def image_for(self, number):
        image = Image(self.scratch / f'image{number}', self.roots[number > 1])
        shutil.copytree(self.packages, image.path(PACKAGES))
        image.write('/etc/apt/apt.conf.d/test', 'APT::Get::Assume-Yes "true"; Acquire::Retries "0";\n')
        image.write('/etc/resolv.conf', '')
        give_network(image)
        image.chroot('systemctl', 'add-wants', 'multi-user.target', 'test-network.service')
        self.furnish(image)
        image.freeze()
        return image

    def furnish(self, image):
        """A test may add what all of its hosts have."""
