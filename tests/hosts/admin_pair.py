"""Clean hosts with Debian 13 and the programs of a web admin, which a test can replace by fresh ones.

Beside the two nodes, `outside` is the gateway and everything behind it, and `plain` never gets the suite.
"""
import concurrent.futures
import json
import pathlib
import shutil
import subprocess
import time

from clean_hosts import PACKAGES, CleanHosts, c, machine, prepare_root

import cases
from cases import check
from hosts_test import printed
from services_test import WRITABLE_NETWORK, shell

PROGRAMS = ['nginx', 'certbot', 'python3-certbot-nginx', 'pebble', 'docker.io', 'docker-cli', 'docker-compose',
            'iptables', 'busybox-static', 'ansible-core', 'openssh-server', 'git', 'logrotate', 'needrestart', 'ufw',
            'fail2ban', 'postgresql', 'procps']
UNITS = ['nginx', 'docker', 'docker.socket', 'containerd', 'ssh', 'fail2ban', 'postgresql']
SUITE = f'{PACKAGES}/ha-suite_*.deb'
OUTSIDE, PLAIN = '10.77.0.3', '10.77.0.4'
REMOTE = '10.99.0.1'  # the client's address, which a server reaches only by a route
GATEWAY = '/etc/systemd/system/test-network.service.d/gateway.conf'
PATIENCE = 120
# This covers the suite's monitor interval, and its grace for a lost route.
AFTERMATH = 13
# For a virtual machine, `hactl init` writes timers that also suit a busy test machine.
VIRTUAL_MACHINE = '#!/bin/sh\n[ "$*" = --vm ] || exec /usr/bin/systemd-detect-virt "$@"\necho kvm\n'


def prepare(roots, debs, others=()):
    prepare_root(roots / 'admin', 'trixie', debs, ['--no-install-recommends', *others], PROGRAMS)
    return roots / 'admin'


def at_once(hosts, work):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(work, hosts))


def install(host, packages):
    shell(host, f'NEEDRESTART_SUSPEND=1 apt-get install --no-install-recommends {packages}')


def status(node):
    return json.loads(node.run('hactl', 'status', '--json'))


def build_image(host, release='first'):
    shell(host, f'cd $(mktemp -d); uname -n >name; echo {release} >release; mkdir bin; cp /bin/busybox bin; '
                'ln -s busybox bin/sh; tar -c . | docker import - localhost/web')


def give_stack(host, text):
    host.write('/srv/app/compose.yaml', text)
    host.run('systemctl', 'enable', '--now', 'docker')
    build_image(host)


class Client:
    """It runs until its host is switched off."""

    def __init__(self, hosts, server):
        self.hosts, self.log = hosts, hosts.shared / f'answers-{server}'
        self.log.write_text('')
        hosts.outside.run('systemd-run', 'python3', '/srv/test/busy_client.py', REMOTE, server,
                          f'/srv/test/{self.log.name}')

    def answers(self, since):
        lines = (line.partition(' ') for line in self.log.read_text().split('\n')[:-1])
        return [name for began, _, name in lines if float(began) >= since]

    def wait_served(self, host):
        now = time.monotonic()
        self.hosts.wait(lambda: host.name in self.answers(now), f'{host.name} serves the client')

    def check_served(self, host, since):
        self.wait_served(host)
        others = [name for name in self.answers(since) if name != host.name]
        check(not others, f'{host.name} has not answered {len(others)} requests: {set(others)}')


class AdminHosts(CleanHosts):
    def __init__(self, root, packages, scratch):
        self.made = []  # the watch may still read the pipes of a host that has been replaced
        self.is_used = False
        super().__init__([root, root], packages, scratch)
        self.outside, self.plain = self.make_host('outside', 3), self.make_host('plain', 4)
        shutil.copy(pathlib.Path(__file__).with_name('busy_client.py'), self.shared)

    def image_for(self, number):
        self.image = self.image or super().image_for(number)
        return self.image

    def furnish(self, image):
        image.chroot('env', 'SYSTEMCTL_SKIP_SYSV=1', 'systemctl', 'disable', *UNITS)
        image.chroot('systemctl', 'mask', 'ldconfig', 'console-getty')
        image.remove('/etc/systemd/system/timers.target.wants')
        image.write('/usr/local/bin/systemd-detect-virt', VIRTUAL_MACHINE, 0o755)
        image.write('/etc/systemd/system/test-network.service.d/writable.conf', WRITABLE_NETWORK)
        image.write('/etc/docker/daemon.json', json.dumps({'storage-driver': 'vfs', 'dns': [OUTSIDE]}))

    def make_host(self, name, number):
        """Each host has a disk of its own, which can be frozen."""
        machine.run('sh', '-ec', 'mkdir -p $0; truncate -s 2G $0.disk; mkfs.ext4 -q $0.disk; '
                                 'mount -o loop,noatime $0.disk $0; rm $0.disk', self.scratch / name)
        host = super().make_host(name, number)
        words = f'address add {REMOTE} dev lo' if name == 'outside' else f'route add default via {OUTSIDE}'
        host.write(GATEWAY, f'[Service]\nExecStart=ip {words}\n')
        host.write('/var/www/html/name', name)
        self.made.append(host)
        return host

    def freeze_disk(self, host, seconds):
        """The disk thaws even if the test is killed."""
        subprocess.run(['setsid', '--fork', '--wait', 'sh', '-ec', f'fsfreeze -f $0; sleep {seconds}; fsfreeze -u $0',
                        self.scratch / host.name], check=True)

    def every_host(self):
        return [*self.nodes.values(), self.outside, self.plain]

    def switch_on(self, host):
        host.boot()
        self.wait_booted(host)

    def close(self):
        for host in self.every_host():
            host.power_off()

    def start_afresh(self):
        if self.is_used:
            self.close()
            for host in self.every_host():
                machine.run('umount', '--lazy', self.scratch / host.name)
            *nodes, self.outside, self.plain = [self.make_host(host.name, host.number) for host in self.every_host()]
            self.nodes = {node.name: node for node in nodes}
            self.boot()
        self.is_used = True
        self.switch_on(self.outside)

    def on_both(self, text):
        return at_once(self.nodes.values(), lambda node: shell(node, text))

    def wait(self, holds, why):
        """Unlike poll(), this does not ask again at each line of the journals, which its question may cause."""
        until = time.monotonic() + PATIENCE
        while not holds():
            check(time.monotonic() < until, f'not within {PATIENCE} s: {why}')
            time.sleep(0.5)

    def create_pair(self, *words):
        first, second = self.nodes.values()

        def line_of_init(command):
            self.wait(lambda: f'  {command} ' in first.call('cat', '/run/init')[1], f'hactl init prints {command}')
            return printed(command, first.run('cat', '/run/init')).split()

        first.run('systemd-run', '--unit=init', '--property=StandardOutput=file:/run/init',
                  'hactl', 'init', '--address', f'{c.ADDRESS}/24', *words)
        code, said = second.call(*line_of_init('hactl join'))
        check(code in (0, 4), said)  # 4: the group does not run yet
        if '--witness' in words:
            self.outside.run(*line_of_init('hb-witness add'))
        self.wait(lambda: first.show('init', 'ActiveState') != 'active', 'hactl init ends')

    def wait_well(self):
        for node in self.nodes.values():
            node.run('hactl', 'status', '--check', '--wait', '--timeout', str(PATIENCE))

    def check_no_move(self, since):
        changes = [f'{e.node} {e.what}' for e in self.watch.so_far()
                   if e.kind == 'address' and e.what[1:] == c.ADDRESS and e.at >= since]
        check(not changes, f'the address has not stayed: {changes}')

    def play(self, functions, chosen):
        names = [function.__name__ for function in functions]
        if unknown := set(chosen) - set(names):
            raise SystemExit('\n  '.join([f'There is no case {min(unknown)}. The cases are:', *names]))
        return cases.run_all(self, functions, chosen)
