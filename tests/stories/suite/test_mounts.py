"""systemd mounts a disk for any unit that needs it. It must not do so beside the owner of the disk's group."""
import os

import pytest

from hosts.host import run
from hosts.installed_pair import HA_CF
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait

# In a namespace, systemd skips the lines of fstab that begin with /dev, so the source is a link.
FSTAB = '/lun /srv/data ext4 noauto 0 0\n'
SHOP = '[Unit]\n{}\n[Service]\nExecStart=/bin/sleep infinity\n'
JOB = '[Service]\nType=oneshot\nWorkingDirectory=/srv/data\nExecStart=/bin/true\n'
FILESYSTEM = 'Filesystem::/dev/lun::/srv/data::ext4'


@pytest.fixture(scope='module', autouse=True)
def disks(pair, scratch):
    """A loop device for each host, which goes with its last user."""
    opened = []
    pair.settle()
    for node in pair.nodes.values():
        run('mkfs.ext4', '-q', scratch / node.name, '8M')
        loop = run('losetup', '--find', '--show', scratch / node.name).strip()
        opened.append(os.open(loop, os.O_RDONLY))
        run('losetup', '--detach', loop)
        number = os.stat(loop).st_rdev
        node.run(f'mknod /dev/lun b {os.major(number)} {os.minor(number)}; ln -s /dev/lun /lun; mkdir -p /srv/data')
        node.run('rm', '/etc/systemd/system-generators/systemd-fstab-generator')  # these hosts have masked it
        node.write('/etc/systemd/system/shop.service', SHOP.format('RequiresMountsFor=/srv/data'))
    write_on_both(pair, '/etc/fstab', FSTAB)
    yield
    for descriptor in opened:
        os.close(descriptor)


def write_on_both(pair, name, text):
    for node in pair.nodes.values():
        node.write(name, text)
        node.run('systemctl', 'daemon-reload')


def apply(pair, resources, ha_cf=''):
    first = pair.nodes['node1']
    first.write('/etc/ha.d/ha.cf', HA_CF + ha_cf)
    first.write('/etc/ha.d/haresources', f'node1 {ADDRESS}/24/eth0 {resources}\n')
    return first.call('hactl', 'apply', '--yes')[0]


def is_mounted(node):
    return node.succeeds('findmnt', '/srv/data')


def wait_for_problems(pair, *names):
    wait(lambda: all(set(node.problems()) == set(names) for node in pair.nodes.values()), f'the problems {names}')


def move(pair):
    owner, standby = pair.owner_and_standby()
    owner.run('hactl', 'move', ADDRESS, standby.name)
    assert standby.show('shop.service', 'ActiveState') == 'active', 'the service has not started'
    assert is_mounted(standby) and not is_mounted(owner), 'the disk has not moved'


def test_a_disk_that_the_group_does_not_list_is_refused_or_else_moves_too(pair):
    assert apply(pair, 'shop.service') == 3, 'the service was added'
    assert apply(pair, 'shop.service', 'local_data /srv/data\n') == 0
    wait_for_problems(pair)
    assert apply(pair, 'shop.service') == 0, 'what runs already has blocked a change'
    for node in pair.nodes.values():
        wait(lambda: node.succeeds('test', '-s', '/run/ha-suite/unlisted-mounts'), 'the look at the units')
    wait_for_problems(pair, 'disk-not-listed')
    move(pair)
    move(pair)


def test_a_mount_unit_is_a_shared_disk_unless_each_host_has_its_own(pair):
    assert apply(pair, 'srv-data.mount shop.service') == 0
    wait_for_problems(pair, 'disk-unprotected')
    assert apply(pair, 'srv-data.mount shop.service', 'local_data /srv/data\n') == 0
    wait_for_problems(pair)


def test_a_job_that_would_pull_the_mount_in_is_a_problem(pair):
    write_on_both(pair, '/etc/systemd/system/job.service', JOB)
    assert apply(pair, 'srv-data.mount shop.service', 'accept_disk_risk on\n') == 0
    wait_for_problems(pair, 'mount-pulled-in')


@pytest.mark.parametrize('need', ['RequiresMountsFor=/srv/data', 'BindsTo=srv-data.mount\nAfter=srv-data.mount'])
def test_the_line_of_a_filesystem_becomes_a_comment_while_its_service_runs(pair, need):
    write_on_both(pair, '/etc/systemd/system/shop.service', SHOP.format(need))
    assert apply(pair, f'{FILESYSTEM} shop.service', 'accept_disk_risk on\n') == 0
    wait_for_problems(pair)
    owner, standby = pair.owner_and_standby()
    wait(lambda: owner.show('shop.service', 'ActiveState') == 'active', 'the service')
    started = owner.show('shop.service', 'InvocationID')
    write_on_both(pair, '/etc/fstab', FSTAB)
    for node in owner, standby:
        wait(lambda: node.run('cat', '/etc/fstab').startswith('#'), 'the edit')
        wait(lambda: node.show('srv-data.mount', 'FragmentPath') == '', 'the reload of systemd')
        assert node.run('cat', '/etc/fstab.before-ha-suite') == FSTAB, 'the old file is not kept'
        node.run('systemctl', 'start', 'job.service')
    assert is_mounted(owner) and not is_mounted(standby), 'systemd has mounted or unmounted the disk'
    assert owner.show('shop.service', 'InvocationID') == started, 'the service was stopped'
    move(pair)


def test_what_the_suite_must_not_edit_is_a_problem(pair):
    standby = pair.owner_and_standby()[1]
    line = '/lun /srv/backups ext4 noauto 0 0\n'
    unit = '[Mount]\nWhat=/lun\nWhere=/srv/data\n'
    for name, text in ('/etc/fstab', line), ('/etc/systemd/system/srv-data.mount', unit):
        standby.write(name, text)
        standby.run('hactl', 'reload')
        wait_for_problems(pair, 'mounted-at-boot')
        assert standby.run('cat', name) == text, 'the file was edited'
        standby.run(f'rm {name}; hactl reload')
        wait_for_problems(pair)
