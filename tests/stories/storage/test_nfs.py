"""The recipe for NFS (docs/guide/recipes.md), on two hosts with Debian that share a disk, and a client."""
import pytest

from hosts.host import run
from hosts.qemu import DebianPair
from hosts.qemu_images import DebianImage, Image
from stories.guide import manual

RECIPE = ('recipes.md', 'Files over NFS')
# The hosts have no fence device, and the disk has no reservations.
HA_CF = 'node node1 node2\nkeepalive 2s\ndeadtime 30s\ninitdead 60s\nbcast eth0\nauto_failback off\n' \
        'accept_disk_risk on\n'
CLIENT = '''#!/bin/sh
mkdir -p /mnt
until mount -t nfs4 -o vers=4.2,addr=10.0.0.5,clientaddr=10.0.0.8 10.0.0.5:/ /mnt; do sleep 5; done
line=0
while :; do
    line=$((line + 1))
    echo $line >> /mnt/all/lines && sync && echo "VM: wrote line $line"
    [ $((line % 20)) != 0 ] || [ "$(wc -l < /mnt/all/lines)" != $line ] || echo "VM: all lines are there"
    sleep 1
done
'''


@pytest.fixture
def pair(build, scratch):
    image = DebianImage(build, scratch, 'bookworm', ['nfs-kernel-server', 'psmisc'], ['nfsd', 'softdog'])
    image.chroot('mkdir /srv/nfs; systemctl disable nfs-server nfsdcld; systemctl mask rpcbind.socket rpcbind')
    run('mkdir -p files/.clients; mkdir -m 777 files/all; mke2fs -q -t ext4 -d files shared 64M', cwd=scratch)
    files = {'/etc/exports': manual(*RECIPE, '/srv/nfs'), '/etc/nfs.conf.d/ha.conf': manual(*RECIPE, '[nfsdcld]'),
             '/etc/ha.d/haresources': manual(*RECIPE, 'node1').replace('/dev/disk/by-id/DISK', '/dev/vdb'),
             '/etc/ha.d/ha.cf': HA_CF}
    with DebianPair(image, files) as pair:
        pair.patience = 400
        for node in pair.both:
            node.add_disk('shared', file=scratch / 'shared', drive='file.locking=off')
        pair.make_host('client', 8, Image(build, scratch / 'client', ['nfsv4'], {'/usr/bin/client': CLIENT}))
        yield pair


def test_a_client_loses_no_line_in_a_failover(pair):
    node1, node2, client = pair.hosts
    pair.boot(*pair.hosts)
    client.run('client > /run/log 2>&1 &')
    pair.wait_said(node1, 'files runs on node1')
    pair.wait_said(client, 'VM: wrote line 5')
    assert not node2.has_said('files runs on node2')
    node1.power_off()
    pair.wait_said(node2, 'files runs on node2')
    pair.wait_said(client, 'VM: all lines are there', since=len(client.console))
