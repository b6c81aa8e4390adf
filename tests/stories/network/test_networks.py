"""The README's pair on networks that answer ARP from a table, with keepalived beside it on the same hosts."""
import json
import socket
import statistics
import time

import pytest

from hosts import namespaces
from hosts.admin_pair import SUITE, AdminPair, install
from hosts.clean_pair import CleanPair, debs_in, prepare_root
from hosts.host import run
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories.network.fabrics import FABRICS, ProxyArp, mac_of
from stories.web.side_by_side import attempt, side_by_side
from stories.web.web_pair import ADDRESS_V6, words_of_the_readme

PROGRAMS = ['nginx', 'keepalived', 'nftables', 'procps', 'python3', 'ethtool', 'frr', 'ovn-central', 'ovn-host']
UNITS = ['keepalived', 'frr', 'ovn-central', 'ovn-host', 'openvswitch-switch']
# Each address of the suite, with that of keepalived.
RIVALS = {ADDRESS: '10.77.0.101', ADDRESS_V6: 'fd77::101'}
TRIALS, WORST_RATIO = 5, 1.2
GIVEN_UP = 20  # seconds
ON_BOTH = '10.77.0.200/24'
LATE, LATE_V6 = '10.77.0.102', 'fd77::102'  # the last resource of a group that starts slowly
REFUSED = 3  # the exit code

# Open vSwitch in user space does not complete checksums.
ONE_CARD = '''[Service]
ExecStart=
ExecStart=ethtool -K eth0 tx off
ExecStart=ip link set eth0 address {mac} up
ExecStart=ip address add 10.77.0.{number}/24 dev eth0
ExecStart=ip address add fd77::{number}/64 dev eth0 nodad
ExecStart=ip route add default via {gateway}
'''
KEEPALIVED = '''vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    nopreempt
    # If both have been master for a moment at the start, EVPN would otherwise keep the loser.
    garp_master_refresh 10
    unicast_peer {{
        10.77.0.{peer}
    }}
    virtual_ipaddress {{
        10.77.0.101/24
    }}
    virtual_ipaddress_excluded {{
        fd77::101/64
    }}
}}
'''
DEAD = '''add table netdev dead
add chain netdev dead i { type filter hook ingress device eth0 priority 0; policy drop; }
add chain netdev dead o { type filter hook egress device eth0 priority 0; policy drop; }'''
NO_HEARTBEATS = '''add table inet wall
add chain inet wall i { type filter hook input priority 0; }; add rule inet wall i udp dport 694 drop
add chain inet wall o { type filter hook output priority 0; }; add rule inet wall o udp dport 694 drop'''
NO_KNOCKS = '''add rule inet wall i icmp type echo-request drop; add rule inet wall i icmpv6 type echo-request drop
add rule inet wall i tcp sport 61693 drop'''
NO_PINGS_OUT = 'add rule inet wall o icmp type echo-request drop; add rule inet wall o icmpv6 type echo-request drop'
AS_BEFORE = 'nft delete table inet wall; cp /root/ha.cf /etc/ha.d; systemctl restart ha-suite'


def is_served(address):
    try:
        with socket.create_connection((address, 80), timeout=0.1):
            return True
    except OSError:
        time.sleep(0.02)
        return False


class FabricPair(AdminPair):
    units = UNITS

    def __init__(self, root, packages, scratch, kind):
        self.kind = kind
        super().__init__(root, packages, scratch)
        self.rivals = {own: rival for own, rival in RIVALS.items() if kind.has_ipv6 or own == ADDRESS}
        self.addresses = [*self.rivals, *self.rivals.values()]
        self.fabric = kind(root, scratch, [*self.addresses, LATE, LATE_V6])

    def make_host(self, name, number):
        host = CleanPair.make_host(self, name, number)
        host.write('/etc/systemd/system/test-network.service.d/cards.conf',
                   ONE_CARD.format(mac=mac_of(number), number=number, gateway=self.kind.gateway))
        host.write('/etc/keepalived/keepalived.conf', KEEPALIVED.format(peer=3 - number))
        return host

    def wait_booted(self, host):
        self.fabric.plug(f'{host.name}-eth0')
        super().wait_booted(host)

    def close(self):
        super().close()
        self.fabric.close()

    def set_up(self):
        self.boot()
        at_once(self.nodes.values(), lambda node: install(node, SUITE))
        self.create_pair(*words_of_the_readme())
        self.wait_well()
        if self.kind.has_ipv6:
            self.nodes['node1'].run(f"sed -i '$s,$, IPv6addr::{ADDRESS_V6}/64,' /etc/ha.d/haresources; hactl apply")
        self.wait_well()

    def holders(self, address):
        return [node for node in self.nodes.values() if f' {address}/' in node.run('ip', '-o', 'address')]

    def common_owner(self):
        """Both tools have to meet the fault on the same side."""
        self.on_both('systemctl start keepalived')
        self.wait_well()
        time.sleep(5)  # a keepalived that has just started may still claim the address
        owner, = self.holders(RIVALS[ADDRESS])
        if self.holders(ADDRESS) != [owner]:
            owner.run('hactl', 'move', 'nginx', owner.name, '--wait-drained')
            self.wait(lambda: self.holders(ADDRESS) == [owner], 'the end of the drain has removed the address')
        for address in self.addresses:
            self.wait(lambda: is_served(address), f'{address} is served')
        return owner

    @staticmethod
    def hang(host):
        """As after a kernel panic: its port keeps its carrier."""
        run('nsenter', '-t', host.pid, '-n', 'nft', DEAD)
        (host.cgroup / 'cgroup.freeze').write_text('1')

    @staticmethod
    def power_failure(host):
        run('nsenter', '-t', host.pid, '-n', 'ip', 'link', 'delete', 'eth0')
        (host.cgroup / 'cgroup.freeze').write_text('1')

    def outages(self, fault):
        """Returns the seconds for each address. The host is back afterwards."""
        def outage(address):
            while not is_served(address) and time.monotonic() < began + GIVEN_UP:
                pass
            return time.monotonic() - began

        owner = self.common_owner()
        fault(owner)
        began = time.monotonic()
        found = dict(zip(self.addresses, at_once(self.addresses, outage)))
        if fault is self.hang:
            self.power_failure(owner)
        (owner.cgroup / 'cgroup.freeze').write_text('0')
        owner.power_off()
        self.boot(owner)
        return found


def compare(pair, fault):
    trials = [pair.outages(fault) for _ in range(TRIALS)]
    for own, rival in pair.rivals.items():
        ours, theirs = ([trial[address] for trial in trials] for address in (own, rival))
        print(f'{own}: ha-suite', *(f'{s:.1f}' for s in ours), 's, keepalived', *(f'{s:.1f}' for s in theirs), 's')
        assert statistics.median(ours) < GIVEN_UP
        assert statistics.median(ours) <= WORST_RATIO * statistics.median(theirs)


def blocked_heartbeats(pair):
    owner = pair.common_owner()
    since = time.monotonic()
    owner.run('nft', NO_HEARTBEATS)
    pair.wait(lambda: pair.other(owner).status()['groups'][0]['owner'] != owner.name, 'the standby misses the owner')
    time.sleep(10)
    # The reply to a question from this address would stay on the owner.
    pair.on_both(f'ip address add {ON_BOTH} dev eth0')
    code, said = pair.other(owner).call('hactl', 'lost', owner.name, '--yes')
    pair.on_both(f'ip address delete {ON_BOTH} dev eth0')
    assert code == REFUSED, said
    owner.run('nft delete table inet wall')
    pair.wait_well()
    pair.check_no_move(since)


def silent_kernel(pair):
    """As while a group starts without its address, only the suite can answer for it."""
    owner = pair.common_owner()
    standby = pair.other(owner)
    since = time.monotonic()
    owner.run('nft', f'{NO_HEARTBEATS}\n{NO_KNOCKS}')
    pair.wait(lambda: standby.status()['groups'][0]['owner'] != owner.name, 'the standby misses the owner')
    time.sleep(10)
    owner.run('nft delete table inet wall')
    pair.wait_well()
    pair.check_no_move(since)


def late_answers(pair):
    """Linux's proxy delays its answers to broadcasts at random, so the standby may not learn of it in time.
    The standby's own firewall drops its pings as well."""
    pair.on_both('systemctl restart ha-suite')  # a third cut would be reported as a flapping link
    owner = pair.common_owner()
    since = time.monotonic()
    with pair.fabric.slow():
        pair.other(owner).run('nft', f'{NO_HEARTBEATS}\n{NO_PINGS_OUT}')
        time.sleep(10)
        assert pair.other(owner).status()['groups'][0]['owner'] != owner.name
    pair.other(owner).run('nft delete table inet wall')
    pair.wait_well()
    pair.check_no_move(since)


def without_ucast(node):
    node.run('''systemctl stop ha-suite keepalived; cp /etc/ha.d/ha.cf /root/ha.cf; ip neighbour flush all
        sed -i '/^ucast/d; /^initdead/d' /etc/ha.d/ha.cf; printf 'bcast eth0\\ninitdead 6\\n' >>/etc/ha.d/ha.cf''')


def start_behind_a_cut(pair):
    """The standby has no `ucast` line for its peer, and no entry in the kernel's table of neighbours."""
    owner = pair.common_owner()
    standby = pair.other(owner)
    since = time.monotonic()
    without_ucast(standby)
    with pair.fabric.slow():
        standby.run('nft', NO_HEARTBEATS)
        standby.run('systemctl start ha-suite')
        time.sleep(15)
        holders = pair.holders(ADDRESS)
    standby.run(AS_BEFORE)
    pair.wait_well()
    assert holders == [owner]
    pair.check_no_move(since)


def first_start_behind_a_cut(pair):
    """Neither node knows the other's address, so nothing connects them on isolated ports."""
    pair.common_owner()
    for node in pair.nodes.values():
        without_ucast(node)
    with pair.fabric.slow():
        pair.on_both('rm /var/lib/ha-suite/peer-addresses')
        for node in pair.nodes.values():
            node.run('nft', NO_HEARTBEATS)
        pair.on_both('systemctl start ha-suite')
        time.sleep(15)
        holders = pair.holders(ADDRESS)
        print(pair.nodes['node2'].call('hactl', 'status')[1])
    pair.on_both(AS_BEFORE)
    pair.wait_well()
    assert len(holders) == (0 if pair.kind is ProxyArp else 1)


def cut_during_a_start(pair):
    """The network still knows the old owner, and the new one has yet to announce the address."""
    def starters():
        return [e.node for e in pair.watch.so_far() if e.what == 'group-starting' and e.at >= since]

    old, new = pair.nodes.values()
    late, word = (LATE_V6, f'IPv6addr::{LATE_V6}/64') if pair.kind.has_ipv6 else (LATE, f'{LATE}/24')
    old.run(f"echo '{old.name} late = Delay::12::0 {word}' >>/etc/ha.d/haresources; hactl apply")
    pair.wait(lambda: pair.holders(late) == [old], 'the group runs')
    pair.wait_well()
    since = time.monotonic()
    old.run(f'systemd-run -q hactl move late {new.name}')
    pair.wait(starters, 'the new owner starts the group')
    new.run('nft', NO_HEARTBEATS)
    pair.wait(lambda: pair.holders(late) == [new], 'the new owner has the address')
    time.sleep(8)
    started = starters()
    new.run('nft delete table inet wall')
    pair.wait_well()
    old.run("sed -i '/ late = /d' /etc/ha.d/haresources; hactl apply --yes")
    pair.wait_well()
    assert started == [new.name]


def diagnosis(pair):
    standby = pair.other(pair.common_owner())
    pair.on_both('ip neighbour flush all')  # the owner's reply then waits for a proxy
    report = json.loads(standby.run('hactl', 'net', '--json'))
    print(standby.run('hactl', 'net'))
    assert report['addresses'][0]['network'] in pair.kind.kinds
    assert all(len(address['answered_by']) == 1 for address in report['addresses'])


STORIES = {'diagnosis': diagnosis, 'blocked-heartbeats': blocked_heartbeats, 'silent-kernel': silent_kernel,
           'late-answers': late_answers, 'start-behind-a-cut': start_behind_a_cut,
           'first-start-behind-a-cut': first_start_behind_a_cut, 'cut-during-a-start': cut_during_a_start,
           'hang': lambda pair: compare(pair, pair.hang),
           'power-failure': lambda pair: compare(pair, pair.power_failure)}


def play(name, stories, root, packages):
    with namespaces.private() as scratch, FabricPair(root, packages, scratch, FABRICS[name]) as pair:
        set_up = attempt(pair, pair.set_up)
        return {story: set_up if set_up.failure else attempt(pair, STORIES[story], pair) for story in stories}


@pytest.fixture(scope='module')
def outcome_of(request, build):
    root = prepare_root(build / 'roots/networks', 'trixie', debs_in(build / 'debs'), ['--no-install-recommends'],
                        PROGRAMS)
    with side_by_side(request, play, len(FABRICS), root, build / 'debs') as value_of:
        yield value_of


@pytest.mark.parametrize('story', STORIES)
@pytest.mark.parametrize('name', FABRICS)
def test_network(outcome_of, name, story):
    outcome_of(name, story)
