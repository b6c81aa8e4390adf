"""Clean hosts with Debian 13 and the programs of a web admin, which a test can replace by fresh ones.

Beside the two nodes, `outside` is the gateway and everything behind it, and `plain` never gets the suite.
"""
import json
import subprocess

from hosts.clean_pair import PACKAGES, WRITABLE_NETWORK, CleanPair, debs_in, prepare_root
from hosts.host import run

PROGRAMS = ['nginx', 'certbot', 'python3-certbot-nginx', 'pebble', 'docker.io', 'docker-cli', 'docker-compose',
            'iptables', 'busybox-static', 'ansible-core', 'openssh-server', 'git', 'logrotate', 'needrestart', 'ufw',
            'fail2ban', 'postgresql', 'procps']
UNITS = ['nginx', 'docker', 'docker.socket', 'containerd', 'ssh', 'fail2ban', 'postgresql']
SUITE = f'{PACKAGES}/ha-suite_*.deb'
OUTSIDE, PLAIN = '10.77.0.3', '10.77.0.4'
REMOTE = '10.99.0.1'  # the client's address, which a server reaches only by a route
GATEWAY = '/etc/systemd/system/test-network.service.d/gateway.conf'
# This covers the suite's monitor interval, and its grace for a lost route.
AFTERMATH = 13
# For a virtual machine, `hactl init` writes timers that also suit a busy test machine.
VIRTUAL_MACHINE = '#!/bin/sh\n[ "$*" = --vm ] || exec /usr/bin/systemd-detect-virt "$@"\necho kvm\n'


def prepare(build, others=()):
    """Returns the root. `others` are the packages that the story will install."""
    return prepare_root(build / 'roots/admin', 'trixie', debs_in(build / 'debs'), ['--no-install-recommends', *others],
                        PROGRAMS)


def install(host, packages):
    host.run(f'NEEDRESTART_SUSPEND=1 apt-get install --no-install-recommends {packages}')


def build_image(host, release='first'):
    host.run(f'cd $(mktemp -d); uname -n >name; echo {release} >release; mkdir bin; cp /bin/busybox bin; '
             'ln -s busybox bin/sh; tar -c . | docker import - localhost/web')


def give_stack(host, text):
    host.write('/srv/app/compose.yaml', text)
    host.run('systemctl', 'enable', '--now', 'docker')
    build_image(host)


class AdminPair(CleanPair):
    """start_afresh() boots it."""
    patience = 120
    units, name_server = UNITS, OUTSIDE

    def __init__(self, root, packages, scratch):
        self.image = None
        self.is_used = False
        super().__init__([root, root], packages, scratch)
        self.outside, self.plain = self.make_host('outside', 3), self.make_host('plain', 4)

    def image_for(self, number):
        self.image = self.image or super().image_for(number)
        return self.image

    def furnish(self, image):
        image.chroot('env', 'SYSTEMCTL_SKIP_SYSV=1', 'systemctl', 'disable', *self.units)
        image.chroot('systemctl', 'mask', 'ldconfig', 'console-getty')
        image.remove('/etc/systemd/system/timers.target.wants')
        image.write('/usr/local/bin/systemd-detect-virt', VIRTUAL_MACHINE, 0o755)
        image.write('/etc/systemd/system/test-network.service.d/writable.conf', WRITABLE_NETWORK)
        image.write('/etc/docker/daemon.json', json.dumps({'storage-driver': 'vfs', 'dns': [self.name_server]}))

    def make_host(self, name, number):
        """Each host has a disk of its own, which can be frozen."""
        run('sh', '-ec', 'mkdir -p $0; truncate -s 2G $0.disk; mkfs.ext4 -q $0.disk; '
                         'mount -o loop,noatime $0.disk $0; rm $0.disk', self.scratch / name)
        host = super().make_host(name, number)
        words = f'address add {REMOTE} dev lo' if name == 'outside' else f'route add default via {OUTSIDE}'
        host.write(GATEWAY, f'[Service]\nExecStart=ip {words}\n')
        host.write('/var/www/html/name', name)
        return host

    def freeze_disk(self, host, seconds):
        """The disk thaws even if the test is killed."""
        subprocess.run(['setsid', '--fork', '--wait', 'sh', '-ec', f'fsfreeze -f $0; sleep {seconds}; fsfreeze -u $0',
                        self.scratch / host.name], check=True)

    def every_host(self):
        return [*self.nodes.values(), self.outside, self.plain]

    def start_afresh(self):
        """Boots all hosts but the plain one. None of them has been used before."""
        if self.is_used:
            for host in self.every_host():
                host.power_off()
                run('umount', '--lazy', self.scratch / host.name)
            *nodes, self.outside, self.plain = [self.make_host(host.name, host.number) for host in self.every_host()]
            self.nodes = {node.name: node for node in nodes}
        self.is_used = True
        self.boot(*self.nodes.values(), self.outside)

    def wait(self, look, why, pause=0.5):
        """Many of these questions are costly."""
        return super().wait(look, why, pause)

    def report(self, since):
        """If `hactl init` has refused something, the journal does not say why."""
        return f'{super().report(since)}\n{self.nodes["node1"].call("cat", "/run/init")[1]}'

    def reboot(self, host):
        host.call('systemctl', 'reboot')  # the shutdown may end this command too
        self.wait(lambda: not host.is_on(), f'{host.name} shuts down')
        host.power_off()
        self.boot(host)

    def create_pair(self, *words):
        first, second = self.nodes.values()
        self.begin(first, 'hactl', 'init', '--address', f'{self.address}/24', *words)
        code, said = second.call(*self.invitation(first))
        assert code in (0, 4), said  # 4: the group does not run yet
        if '--witness' in words:
            self.outside.run(*self.invitation(first, 'hb-witness add'))
        self.wait(lambda: first.show('test-init', 'ActiveState') != 'active', 'hactl init ends')
