"""The tools that move the address of a web pair. Tests and the bench treat the suite and keepalived alike."""
import re

from admin_hosts import SUITE, c
from web_clients import Load
from web_hosts import words_of_the_readme
from web_moves import Drains, Moves, other, wait_drained

# As in the suite's pair, a host that returns does not take the address back.
KEEPALIVED = '''global_defs {{
    enable_script_security
    script_user root
}}
vrrp_script server {{
    script "/usr/bin/pgrep -x {server}"
}}
vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    priority 100
    nopreempt
    {timers}
    virtual_ipaddress {{
        {address}/24
    }}
    track_script {{
        server
    }}
}}
'''


class Suite:
    """The README's pair. If it is tuned, it has the timers that `hactl init` gives to physical hosts."""
    Moves = Drains

    def __init__(self, hosts, server='nginx', is_tuned=False, is_on_both=True):
        self.hosts, self.server, self.is_tuned = hosts, server, is_tuned
        self.words = [word.replace('nginx', server) for word in words_of_the_readme()
                      if is_on_both or word != '--on-both']

    def set_up(self):
        self.hosts.start_with(SUITE, self.server)
        self.hosts.create_pair(*self.words)
        self.settle()
        if self.is_tuned:
            self.hosts.edit('ha.cf', 's/^keepalive .*/keepalive 200ms/; s/^warntime .*/warntime 500ms/; '
                                     's/^deadtime .*/deadtime 1s/')

    def heartbeat_seconds(self):
        number, is_ms = re.search(r'(\d+)(ms)?', self.hosts.sh('node1', 'grep ^keepalive /etc/ha.d/ha.cf')).groups()
        return int(number) / (1000 if is_ms else 1)

    def change_server(self, script):
        self.hosts.sh('node1', f'{script}; hactl apply')

    def move(self, owner):
        self.hosts.sh(owner, f'hactl move {self.server} {other(owner)}')

    def settle(self):
        wait_drained(self.hosts)
        self.hosts.wait_well()

    def repair(self):
        self.hosts.on_both('hactl cleanup')


class Keepalived:
    """The backup waits for three intervals and 0.61 of a fourth, which is 1 s if it is tuned."""
    Moves = Moves

    def __init__(self, hosts, server='nginx', is_tuned=False):
        self.hosts, self.server, self.is_tuned = hosts, server, is_tuned

    def set_up(self):
        self.hosts.start_with('keepalived', self.server)
        timers = f'version 3\n    advert_int {self.heartbeat_seconds()}' if self.is_tuned else ''
        for node in self.hosts.nodes.values():
            node.write('/etc/keepalived/keepalived.conf',
                       KEEPALIVED.format(server=self.server, timers=timers, address=c.ADDRESS))
            node.run('systemctl', 'enable', '--now', 'keepalived')
            with Load(c.ADDRESS, {'new': 5}) as load:
                load.wait_served('node1')
        self.settle()

    def heartbeat_seconds(self):
        return 0.28 if self.is_tuned else 1

    def change_server(self, script):
        self.hosts.on_both(f'{script}; systemctl reload {self.server}')

    def move(self, owner):
        """A keepalived that stops tells the backup, which then waits only for the fraction of an interval."""
        self.hosts.sh(owner, 'systemctl stop keepalived')
        self.hosts.wait(lambda: self.state(other(owner)) == 'MASTER', f'{other(owner)} takes the address')
        self.hosts.sh(owner, 'systemctl start keepalived')
        self.settle()

    def state(self, name):
        for event in reversed(self.hosts.watch.so_far()):
            found = re.search(r'Entering (\w+) STATE|Starting Keepalived', str(event.fields.get('MESSAGE')))
            if found and event.node == name:
                return found[1]
        return None

    def settle(self):
        self.hosts.wait(lambda: {self.state(name) for name in self.hosts.nodes} == {'MASTER', 'BACKUP'},
                        'keepalived has a master and a backup')

    def repair(self):
        self.hosts.on_both(f'systemctl start {self.server} keepalived')
