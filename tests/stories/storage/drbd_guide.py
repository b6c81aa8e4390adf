"""An admin who follows the manual's pages about DRBD on two hosts with Debian."""
import re

from hosts.pair import printed
from hosts.qemu import LONG_PATIENCE, SERVICE, DebianPair, ip
from hosts.waiting import wait
from stories.guide import lines_in, manual

DISK = ('drbd.md', 'Making the disk')
FILES = {'/etc/drbd.d/global_common.conf': '''global { usage-count no; cmd-timeout-short 0; }
common { net { ping-timeout 100; timeout 90; } disk { c-plan-ahead 0; resync-rate 20M; } }
'''}
LONG_TIMERS = '''sed -i 's/^keepalive.*/keepalive 2s/; s/^deadtime.*/deadtime 30s/; s/^warntime.*/warntime 15s/
    s/^initdead.*/initdead 60s/' /etc/ha.d/ha.cf
echo handover 30s >>/etc/ha.d/ha.cf
hactl apply --restart ha.cf'''


def check_calm(said):
    assert not re.search('(?i)warn(ing)?:', said), said


class GuidePair(DebianPair):
    """Each host has an empty disk of that size, and this machine is the manual's witness. It counts what is done."""

    memory = 1280

    def __init__(self, image, files, size):
        super().__init__(image, FILES | files)
        self.commands, self.edited = [], set()
        self.disks = [node.add_disk('data', size) for node in self.both]
        ip(f'address add 10.0.0.3/24 dev net{SERVICE}')

    def wait_well(self):
        for node in self.both:
            wait(lambda: node.succeeds('hactl status --check --wait --timeout 100'), 'all is well', LONG_PATIENCE, 5)

    def add_text(self, host, path, text):
        self.edited.add((host, path))
        host.append(path, text.removesuffix('\n'))

    def follow_line(self, where, command):
        """The command has to succeed, and must not warn of anything."""
        def said_by_init():
            return self.node1.call('cat', '/run/init')[1]

        if command.startswith(('hactl', 'hb-witness')):
            self.commands.append(command)
        if command.endswith(' ...'):
            command = self.wait(lambda: printed(command.removesuffix(' ...'), said_by_init()), f'init prints {command}')
        if command.startswith('hactl init'):
            self.nodes[where].run('bash', '-c', f'({command}; echo "exit $?") >/run/init 2>&1 &')
        elif where == 'witness':
            self.start_witness(command.split())
            self.wait(lambda: '\nexit ' in said_by_init(), 'hactl init ends')
            check_calm(self.node1.run('cat /run/init; grep -qx "exit 0" /run/init'))
        elif command.startswith('rsync') and '--delete' not in command:
            # The service is running, and 24 says that one of its files has vanished.
            assert self.nodes[where].call('bash', '-c', command)[0] in (0, 24)
        else:
            for node in self.both if where == 'both' else [self.nodes[where]]:
                said = node.run('bash', '-c', command)
                if 'update.php' not in command:  # MediaWiki warns of its own indexes on any host
                    check_calm(said)

    def follow(self, section, begins):
        for where, command in lines_in(manual(*section, begins)):
            self.follow_line(where, command)

    def make_the_disk(self):
        for node in self.both:
            self.add_text(node, '/etc/drbd.d/r0.res', manual(*DISK, 'resource r0'))
        self.follow(DISK, 'both#')
