"""The tools that move the address of a web pair. Tests and the bench treat all of them alike."""
import re

from hosts.admin_pair import SUITE
from hosts.systemd_pair import ADDRESS
from stories.web.web_clients import Load
from stories.web.web_moves import Drains, Moves, other, wait_drained
from stories.web.web_pair import words_of_the_readme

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
# The timers are corosync's defaults. The two options of `system` are for hosts that are containers.
COROSYNC = '''totem {
    version: 2
    cluster_name: web
}
system {
    move_to_root_cgroup: no
    allow_knet_handle_fallback: yes
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
nodelist {
''' + ''.join(f'''    node {{
        name: node{number}
        nodeid: {number}
        ring0_addr: 10.77.0.{number}
        ring1_addr: 10.77.1.{number}
    }}
''' for number in (1, 2)) + '}\n'
# A check every 2 s is frequent for Pacemaker. There is no fencing, because the other pairs have none either.
CIB = f'''<configuration>
  <crm_config><cluster_property_set id="options">
    <nvpair id="fencing" name="stonith-enabled" value="false"/>
  </cluster_property_set></crm_config>
  <resources>
    <clone id="servers"><primitive id="nginx" class="systemd" type="nginx">
      <operations><op id="check" name="monitor" interval="2s"/></operations>
    </primitive></clone>
    <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="values"><nvpair id="ip" name="ip" value="{ADDRESS}"/></instance_attributes>
      <meta_attributes id="meta"><nvpair id="stays" name="resource-stickiness" value="100"/></meta_attributes>
      <operations><op id="monitor" name="monitor" interval="10s"/></operations>
    </primitive>
  </resources>
  <constraints><rsc_colocation id="with" rsc="address" with-rsc="servers" score="INFINITY"/></constraints>
</configuration>
'''


class Suite:
    """The README's pair. If it is tuned, it has the timers that `hactl init` gives to physical hosts."""
    Moves = Drains

    def __init__(self, pair, server='nginx', is_tuned=False, is_on_both=True):
        self.pair, self.server, self.is_tuned = pair, server, is_tuned
        self.words = [word.replace('nginx', server) for word in words_of_the_readme()
                      if is_on_both or word != '--on-both']

    def set_up(self):
        self.pair.start_with(SUITE, self.server)
        self.pair.create_pair(*self.words)
        self.settle()
        if self.is_tuned:
            self.pair.edit('ha.cf', 's/^keepalive .*/keepalive 200ms/; s/^warntime .*/warntime 500ms/; '
                                    's/^deadtime .*/deadtime 1s/')

    def heartbeat_seconds(self):
        said = self.pair.nodes['node1'].run('grep ^keepalive /etc/ha.d/ha.cf')
        number, is_ms = re.search(r'(\d+)(ms)?', said).groups()
        return int(number) / (1000 if is_ms else 1)

    def change_server(self, script):
        self.pair.nodes['node1'].run(f'{script}; hactl apply')

    def move(self, owner):
        self.pair.nodes[owner].run(f'hactl move {self.server} {other(owner)}')

    def settle(self):
        wait_drained(self.pair)
        self.pair.wait_well()

    def repair(self):
        self.pair.on_both('hactl cleanup')


class Keepalived:
    """The backup waits for three intervals and 0.61 of a fourth, which is 1 s if it is tuned."""
    Moves = Moves

    def __init__(self, pair, server='nginx', is_tuned=False):
        self.pair, self.server, self.is_tuned = pair, server, is_tuned

    def set_up(self):
        self.pair.start_with('keepalived', self.server)
        timers = f'version 3\n    advert_int {self.heartbeat_seconds()}' if self.is_tuned else ''
        for node in self.pair.nodes.values():
            node.write('/etc/keepalived/keepalived.conf',
                       KEEPALIVED.format(server=self.server, timers=timers, address=ADDRESS))
            node.run('systemctl', 'enable', '--now', 'keepalived')
            with Load(ADDRESS, {'new': 5}) as load:
                load.wait_served('node1')
        self.settle()

    def heartbeat_seconds(self):
        return 0.28 if self.is_tuned else 1

    def change_server(self, script):
        self.pair.on_both(f'{script}; systemctl reload {self.server}')

    def move(self, owner):
        """A keepalived that stops tells the backup, which then waits only for the fraction of an interval."""
        self.pair.nodes[owner].run('systemctl stop keepalived')
        self.pair.wait(lambda: self.state(other(owner)) == 'MASTER', f'{other(owner)} takes the address')
        self.pair.nodes[owner].run('systemctl start keepalived')
        self.settle()

    def state(self, name):
        for event in reversed(self.pair.watch.so_far()):
            found = re.search(r'Entering (\w+) STATE|Starting Keepalived', str(event.fields.get('MESSAGE')))
            if found and event.node == name:
                return found[1]
        return None

    def settle(self):
        self.pair.wait(lambda: {self.state(name) for name in self.pair.nodes} == {'MASTER', 'BACKUP'},
                       'keepalived has a master and a backup')

    def repair(self):
        self.pair.on_both(f'systemctl start {self.server} keepalived')


class Pacemaker:
    """nginx is a clone, and the address goes with it."""
    PACKAGES = ['corosync', 'pacemaker', 'pacemaker-cli-utils', 'resource-agents']

    def __init__(self, pair):
        self.pair = pair

    def set_up(self):
        self.pair.start_with(' '.join(self.PACKAGES))
        self.pair.on_both('systemctl stop pacemaker corosync; systemctl disable nginx; '
                          'rm -f /var/lib/pacemaker/cib/* /var/lib/corosync/*')
        for node in self.pair.nodes.values():
            node.write('/etc/corosync/corosync.conf', COROSYNC)
        self.pair.on_both('systemctl start corosync pacemaker')
        self.pair.wait(lambda: self.status().count('online="true"') == 2, 'Pacemaker has two nodes')
        self.pair.nodes['node1'].run('cibadmin', '--modify', '--allow-create', '--xml-text', CIB)
        self.settle()

    def heartbeat_seconds(self):
        return 0.75  # knet pings four times within the token timeout of 3 s

    def move(self, owner):
        self.pair.nodes[owner].run(f'crm_resource --resource address --move --node {other(owner)}; '
                                   'crm_resource --wait; crm_resource --resource address --clear')

    def status(self):
        return self.pair.nodes['node1'].call('crm_mon', '--output-as=xml')[1]

    def settle(self):
        self.pair.wait(lambda: self.status().count(' role="Started"') == 3, 'Pacemaker runs all three resources')
        self.pair.nodes['node1'].run('crm_resource --wait')

    def repair(self):
        self.settle()
        self.pair.nodes['node1'].run('crm_resource --cleanup')
