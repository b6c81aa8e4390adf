"""Two hosts of the back end with systemd in namespaces, on two switches, and what happens on them."""
import abc

from hosts.host import UNIT
from hosts.namespaces import Node, lay_cables
from hosts.pair import Pair
from hosts.watch import Watch

ADDRESS = '10.77.0.100'

# `hactl init` is to write the same short timers wherever the tests run.
NO_VIRTUAL_MACHINE = '''#!/bin/sh
[ "$*" != --vm ] && exec /usr/bin/systemd-detect-virt "$@"
'''

# What ifupdown, networkd or NetworkManager do on a real host.
NETWORK_UNIT = '''[Unit]
Description=Addresses of the test's host
DefaultDependencies=no
After=systemd-remount-fs.service
Before=network.target network-online.target shutdown.target
Wants=network.target
Conflicts=shutdown.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c '. /etc/test-network; for i in 0 1; do \
    ip link set eth$i up; ip addr add 10.77.$i.$NUMBER/24 dev eth$i; done'
ExecStop=/bin/sh -c 'for i in 0 1; do ip link set eth$i down; done'

[Install]
WantedBy=network-online.target
'''


def give_network(image):
    """Also makes the image behave as a host that the test can follow."""
    image.write('/etc/systemd/system/test-network.service', NETWORK_UNIT)
    image.write('/etc/hosts', '127.0.0.1 localhost\n10.77.0.1 node1\n10.77.0.2 node2\n')
    image.write('/usr/local/bin/systemd-detect-virt', NO_VIRTUAL_MACHINE, 0o755)
    image.remove('/var/log/journal')
    image.remove('/usr/sbin/policy-rc.d')
    image.chroot('systemctl', 'enable', '--quiet', 'test-network.service')


class SystemdPair(Pair):
    address = ADDRESS

    def __init__(self, scratch):
        """`scratch` is the directory of namespaces.private()."""
        self.scratch = scratch
        self.shared = scratch / 'shared'  # /srv/test on the hosts
        self.shared.mkdir()
        lay_cables()
        self.watch = Watch(self.shared / 'events')
        self.hosts = []  # all that were ever made
        self.nodes = {f'node{number}': self.make_host(f'node{number}', number) for number in (1, 2)}

    @abc.abstractmethod
    def image_for(self, number):
        pass

    def make_host(self, name, number):
        host = Node(name, number, self.image_for(number), self.scratch / name, self.shared)
        host.write('/etc/test-network', f'NUMBER={number}\n')
        self.hosts.append(host)
        return host

    def wait_booted(self, host):
        """From then on the host is followed, and its journal is read from the beginning."""
        while host.call('systemctl', 'is-system-running', '--wait')[1].strip() not in ('running', 'degraded'):
            if not host.is_on():
                raise RuntimeError(f'{host.name} went off while it booted')
        self.watch.follow(host)

    def close(self):
        self.watch.close()
        for host in self.hosts:
            host.power_off()

    def journal(self, host, event, since, seconds=None, **fields):
        """Waits for that line of the suite's log."""
        return self.watch.wait(
            lambda e: e.kind == 'journal' and e.node == host.name and e.what == event and e.at >= since
            and all(e.fields.get(k) == v for k, v in fields.items()),
            seconds or self.patience, f'{event} {fields} on {host.name}')

    def address_change(self, sign, since, host, seconds=None):
        """Waits until the host gets (+) or loses (-) the address."""
        return self.watch.wait(
            lambda e: e.kind == 'address' and e.what == sign + ADDRESS and e.at >= since and e.node == host.name,
            seconds or self.patience, f'{sign}{ADDRESS} on {host.name}')

    def check_no_move(self, since):
        changes = [f'{e.node} {e.what}' for e in self.watch.so_far()
                   if e.kind == 'address' and e.what[1:] == ADDRESS and e.at >= since]
        assert not changes, f'the address has not stayed: {changes}'

    def wait_active(self, host):
        self.wait(lambda: host.show(UNIT, 'ActiveState') == 'active', f'{UNIT} is active on {host.name}')

    def report(self, since):
        return '\n'.join(f'{e.at - since:8.3f} {e.node} {e.fields.get("SYSLOG_IDENTIFIER", e.kind)}: '
                         f'{e.fields.get("MESSAGE", e.what)}' for e in self.watch.so_far() if e.at >= since)
