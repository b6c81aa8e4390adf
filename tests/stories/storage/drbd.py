"""Two guests with Debian's kernel and its DRBD 8.4, whose service appends records to a replicated file."""
import pathlib
import re
import shutil

from hosts.host import run
from hosts.qemu import QemuPair
from hosts.qemu_images import Image, libraries

HERE = pathlib.Path(__file__).resolve().parent
MODULES = ['tcp_diag', 'drbd']
DRBD_PROGRAMS = ['sbin/drbdadm', 'sbin/drbdsetup', 'sbin/drbdmeta', 'lib/drbd/drbdadm-84', 'lib/drbd/drbdsetup-84']

DEADTIME = 8
HA_CF = f'''node node1 node2
keepalive 1
deadtime {DEADTIME}
initdead {2 * DEADTIME}
bcast eth0
'''
DOPD = 'respawn hacluster /usr/lib/heartbeat/dopd\napiauth dopd gid=haclient uid=hacluster\n'
HARESOURCES = 'node1 files = drbddisk::r0 Filesystem::/dev/drbd0::/srv/files::ext4 10.0.0.5/24 writer\n'
OLD_HARESOURCES = HARESOURCES.replace('files = ', '')
# The limit for drbdadm's own children is lifted, because an emulated host can exceed it.
DRBD_COMMON = '''global { usage-count no; cmd-timeout-short 0; }
common {
    net { protocol C; ping-int 2; ping-timeout 20; timeout 30; connect-int 4; }
    disk { c-plan-ahead 0; resync-rate 20M; }
}
'''
DRBD_RESOURCE = '''resource r{number} {{
    device /dev/drbd{number}; disk {disk}; meta-disk internal;
    {settings}
    on node1 {{ address 10.0.1.1:778{number}; }}
    on node2 {{ address 10.0.1.2:778{number}; }}
}}
'''


def drbd_conf(policy, resources=1):
    """Without a policy there is no handler either, which is DRBD's default."""
    settings = f'disk {{ fencing {policy}; }} handlers {{ fence-peer "/usr/lib/heartbeat/drbd-peer-outdater -t 5"; }}'
    return DRBD_COMMON + ''.join(DRBD_RESOURCE.format(number=number, disk=disk, settings=settings if policy else '')
                                 for number, disk in enumerate(['/dev/vda', '/dev/vdb'][:resources]))


def configuration(ha_cf='', haresources=HARESOURCES, policy='resource-and-stonith', resources=1):
    return {'/etc/ha.d/ha.cf': HA_CF + ha_cf, '/etc/ha.d/haresources': haresources,
            '/etc/drbd.conf': drbd_conf(policy, resources)}


def put_heartbeat(image, package):
    """It lies aside until drbd_heartbeat.sh installs it. What its package lacks is taken from this machine."""
    for directory in 'etc/ha.d', 'usr/lib', 'usr/libexec', 'usr/share/heartbeat':
        shutil.copytree(package / directory, image.root / 'opt/heartbeat' / directory, symlinks=True,
                        ignore=shutil.ignore_patterns('resource.d', 'cts'))
    image.put(package / 'usr/bin/cl_status', '/opt/heartbeat/usr/bin/cl_status')
    system = pathlib.Path('/usr/lib')
    for file in ('/etc/ha.d/shellfuncs', *system.glob('ocf/lib/heartbeat/ocf-*'),
                 *system.glob('*/plugins/InterfaceMgr/generic.so')):
        image.put(file, f'/opt/heartbeat{file}')
    for program in 'heartbeat', 'dopd':
        for library in libraries(package / 'usr/libexec/heartbeat' / program):
            image.put(library)
    image.put(HERE / 'drbd_heartbeat.sh', '/usr/sbin/old-heartbeat').chmod(0o755)


def make_image(build, scratch):
    image = Image(build, scratch, MODULES).put_suite('hb-drbd')
    for directory in 'srv/files', 'var/lib/drbd', 'usr/lib/heartbeat':
        (image.root / directory).mkdir(parents=True)
    (image.root / 'usr/lib/heartbeat/drbd-peer-outdater').symlink_to('../ha-suite/hb-drbd')
    image.put(HERE / 'drbd_writer.sh', '/etc/init.d/writer').chmod(0o755)
    image.put(build / 'vm/drbd-utils/etc/ha.d/resource.d/drbddisk', '/etc/ha.d/resource.d/drbddisk')
    for name in DRBD_PROGRAMS:
        image.put_program(build / 'vm/drbd-utils' / name, name)
    image.put_program('/bin/bash')
    image.put_program('/sbin/mke2fs', '/sbin/mkfs.ext4')
    put_heartbeat(image, build / 'vm/heartbeat')
    return image


def shows(host, pattern):
    """Whether DRBD itself has that state now, whatever the suite believes."""
    return bool(re.search(pattern, host.call('cat', '/proc/drbd')[1]))


def wait_for_two_copies(pair, primary):
    """Both nodes have to say so, and a witness has to count, or the next failure needs an admin."""
    def agrees(status):
        return (status.get('data') and (not pair.witness or (status['witness'] or {}).get('counts'))
                and all(sum(copy['in_sync'] for copy in data['copies']) == 2 and not data['writes_wait']
                        and data['primary'] == primary.name for data in status['data']))
    pair.wait(lambda: all(agrees(node.status()) for node in pair.both)
              and shows(primary, 'cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate'),
              f'{primary.name} is the primary of two copies')


class DrbdPair(QemuPair):
    """Unless the disks are to be `empty`, both hosts get the same file system, with room for DRBD behind it."""

    memory = 256
    signature = 'sha1'  # Heartbeat has no better one

    def __init__(self, image, files, witness=None, empty=False):
        super().__init__(image, files, witness)
        data = self.directory / 'data'
        if not empty:
            run('mke2fs', '-q', '-t', 'ext4', '-e', 'remount-ro', '-E', 'lazy_itable_init=0', data, '30M')
        run('truncate', '--size=32M', data)
        for node in self.both:
            shutil.copy(data, node.add_disk('data'))
            shutil.copy(data, node.add_disk('more'))
            run('mke2fs', '-q', '-t', 'ext4', node.add_disk('state'), '8M')
        if not image.saved.exists():
            self.node1.save()

    def wait_booted(self, host):
        """DRBD tells its story in the kernel's log."""
        super().wait_booted(host)
        host.run('mount -t ext4 /dev/vdc /var/lib/ha-suite; dmesg -n 7')

    def wait_state(self, host, pattern):
        self.wait(lambda: shows(host, pattern), f'DRBD on {host.name} shows {pattern}')

    def boot_with_equal_copies(self):
        """The disks are equal already, so DRBD is told to skip the first resync. It is left up."""
        self.boot()
        self.on_both('drbdadm -- --force create-md all; drbdadm up all')
        self.node1.run('drbdadm wait-connect all; drbdadm -- --clear-bitmap new-current-uuid all')
        for node in self.both:
            self.wait_state(node, 'ds:UpToDate/UpToDate')

    def start_heartbeat(self):
        """It has to be over its first exchange of resources, or it would not take over."""
        def holds(host, *resources):
            return host.call('cl_status', 'rscstatus')[1].strip() in resources
        self.on_both('old-heartbeat', 'start')
        self.wait_writes(self.node1)
        self.wait(lambda: holds(self.node1, 'all', 'local') and holds(self.node2, 'none', 'local'), 'Heartbeat settles')

    def lacks(self, host):
        """Returns the acknowledged records that the file of that host does not have."""
        return self.records() - set(host.run('cat', '/srv/files/records').split())

    def check_serves(self, host):
        self.wait_writes(host)
        assert not self.lacks(host), f'{host.name} lacks records'
