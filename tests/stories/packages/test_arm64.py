"""The release's package for arm64 fails over in emulated machines. qemu's user emulation has no seccomp filters."""
import pytest

from hosts.host import run
from hosts.qemu import QemuPair
from hosts.qemu_images import Image

FILES = {'/etc/ha.d/haresources': 'node1 web = 10.0.0.5/24/eth0\n', '/etc/ha.d/ha.cf': '''node node1 node2
keepalive 1s
deadtime 15s
initdead 60s
bcast eth0
status_page 0.0.0.0:9694
health all interval=10s timeout=8s tcp 127.0.0.1:9694
'''}
FILTERED = 'for p in /proc/[0-9]*; do ! grep -qs "Seccomp:.2" $p/status || cat $p/comm || :; done'
# The kernel logs each call that a filter has refused, with the signal that it sent.
KILLED = 'dmesg | grep "type=1326.*sig=31"'


def unpack_debian(directory, *packages):
    run('mmdebstrap', '--quiet', '--variant=extract', '--architectures=arm64', '--skip=check/qemu',
        f'--include={",".join(packages)}', 'bookworm', directory)


@pytest.fixture
def pair(build, scratch):
    package, = build.glob('release/apt/pool/ha-suite_*_arm64.deb')
    depends = run('dpkg-deb', '--field', package, 'Depends').split(', ')
    unpack_debian(scratch / 'files', 'busybox-static', *(each.split()[0] for each in depends if each.startswith('lib')))
    unpack_debian(scratch / 'kernel', 'linux-image-cloud-arm64')
    run('dpkg-deb', '-x', package, scratch / 'files')
    image = Image(build, scratch, ['tcp_diag'], kernel=scratch / 'kernel', architecture='arm64')
    run('tar -C files --exclude=./usr/share -c . | tar -C root --keep-directory-symlink -x', cwd=scratch)
    with QemuPair(image, FILES) as pair:
        pair.patience = 400
        yield pair


def wait_serves(pair, host):
    pair.wait(lambda: host.succeeds('ip address | grep -q 10.0.0.5/; timeout 10 wget -qO- http://10.0.0.5:9694/'),
              f'{host.name} serves its status page')


def test_a_failover_with_the_filters_on(pair):
    node1, node2 = pair.both
    pair.boot()
    assert pair.on_both('uname -m') == ['aarch64\n'] * 2
    node1.run('rm /etc/ha.d/authkeys; hactl keygen --output /etc/ha.d/authkeys')
    node2.write('/etc/ha.d/authkeys', node1.run('cat /etc/ha.d/authkeys'), 0o600)
    pair.on_both('start-suite')
    wait_serves(pair, node1)
    node2.run('timeout 10 wget -qO- http://10.0.0.5:9694/')
    pair.wait(lambda: node2.succeeds('hactl status --check'), 'all is well', 2)
    assert not node1.succeeds(KILLED)
    node1.power_off()
    wait_serves(pair, node2)
    assert {'hb-comm', 'hb-membership', 'hb-web'} <= set(node2.run(FILTERED).split())
    assert not node2.succeeds(KILLED)
