"""The hosts of the README's web pair. The test's own network namespace is a client on their network."""
import argparse
import pathlib
import shlex
import sys

from admin_hosts import SUITE, AdminHosts, at_once, c, install, machine, prepare, shell
from hosts_test import debs_in

import recipes
import web_clients

ADDRESS_V6 = 'fd77::100'
# A real host keeps its MAC address when it boots.
NETWORK = '''[Service]
ExecStartPre=ip link set eth0 address 52:54:00:00:00:0{0}
ExecStartPre=ip link set eth1 address 52:54:00:00:01:0{0}
ExecStart=ip address add fd77::{0}/64 dev eth0 nodad
'''


def words_of_the_readme():
    """What follows the address in its `hactl init`."""
    words = shlex.split(recipes.Recipe('The first five minutes', 'README.md').shows('hactl init'), comments=True)
    words.remove('--address')
    words.remove(f'{c.ADDRESS}/24')
    return words[2:]


class WebPair(AdminHosts):
    interface, client_address = 'br-eth0', '10.77.0.9'

    def __init__(self, root, given):
        self.given = given
        self.certificate = web_clients.make_certificate()
        super().__init__(root, given.packages, machine.scratch_directory())
        machine.run('ip', 'link', 'set', self.interface, 'address', '52:54:00:00:00:09')
        machine.run('ip', 'address', 'add', f'{self.client_address}/24', 'dev', self.interface)
        machine.run('ip', 'address', 'add', 'fd77::9/64', 'dev', self.interface, 'nodad')
        web_clients.start_back_end(self.client_address)

    def make_host(self, name, number):
        host = super().make_host(name, number)
        host.write('/etc/systemd/system/test-network.service.d/cards.conf', NETWORK.format(number))
        host.write(web_clients.CERTIFICATE, self.certificate, 0o600)
        host.write('/etc/nginx/sites-enabled/tls', web_clients.site(self.client_address))
        with open(host.root / 'var/www/html/big', 'wb') as big:
            big.truncate(web_clients.DOWNLOAD_SIZE)
        return host

    def sh(self, name, text):
        return shell(self.nodes[name], text)

    def start_with(self, packages):
        """Fresh hosts, on which nginx runs as apt leaves it."""
        self.start_afresh()
        at_once(self.nodes.values(), lambda node: install(node, f'{packages} nftables'))
        self.on_both('systemctl enable --now nginx')

    def follow_the_readme(self):
        self.start_with(SUITE)
        self.create_pair(*words_of_the_readme())
        self.wait_well()

    def reboot(self, name):
        node = self.nodes[name]
        node.call('systemctl', 'reboot')  # the shutdown may end this command too
        self.wait(lambda: not node.is_on(), f'{name} shuts down')
        node.power_off()
        self.switch_on(node)

    def edit(self, file, script):
        """Changes a file of the cluster with sed."""
        node = self.nodes['node1']
        node.run('sed', '-i', script, f'/etc/ha.d/{file}')
        node.run('hactl', 'apply')
        self.wait_well()


def arguments(about):
    parser = argparse.ArgumentParser(description=about, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, what in ('roots', 'where the root of the hosts is kept'), ('packages', 'the directory of the packages'):
        parser.add_argument(name, type=lambda path: pathlib.Path(path).resolve(), help=what)
    return parser


def make_hosts(given, others=()):
    """`others` are the packages that the test will install. Exits with 77 where this machine cannot do it."""
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        sys.exit(77)
    root = prepare(given.roots, debs_in(given.packages), ['nftables', *others])
    machine.enter_namespaces()
    return WebPair(root, given)
