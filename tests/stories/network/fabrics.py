"""Networks that answer ARP from a table. The test's own network namespace is a client on them, with the card `client`.

A network's programs come from the hosts' root, and are killed with the PID namespace of keep().
"""
import contextlib
import subprocess

from hosts.host import run
from hosts.namespaces import Image, die_with_parent
from hosts.waiting import wait

CLIENT = 9
PORTS = {'node1-eth0': 1, 'node2-eth0': 2, 'client-eth0': CLIENT}

# A switch believes the announcements on a port, also where BGP has taught it another MAC address. Linux does not.
SNOOPER = r'''
import socket, subprocess
cable = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
while True:
    frame, (port, kind, way, *_) = cable.recvfrom(2000)
    if not port.endswith('-eth0') or way == socket.PACKET_OUTGOING:
        continue
    if kind == 0x806 and frame[28:32] == frame[38:42]:
        address = socket.inet_ntoa(frame[28:32])
    elif kind == 0x86dd and frame[20] == 58 and frame[54] == 136 and frame[:2] == b'33':
        address = socket.inet_ntop(socket.AF_INET6, frame[62:78])
    else:
        continue
    subprocess.run(['ip', 'neigh', 'replace', address, 'lladdr', frame[6:12].hex(':'), 'dev', 'br', 'nud', 'reachable'])
'''


def mac_of(number):
    return f'52:54:00:00:00:{number:02x}'


class Fabric(contextlib.ExitStack):
    gateway = f'10.77.0.{CLIENT}'
    has_ipv6 = True
    kinds = {'direct'}  # as `hactl net` may call it

    def __init__(self, root, scratch, addresses):
        """`addresses` are those that move between the nodes."""
        super().__init__()
        self.addresses = addresses
        self.tools = Image(scratch / 'tools', root)
        run(f'cd {self.tools.root}; mount -t proc proc proc; mount -t sysfs -o ro sysfs sys; mount --rbind /dev dev')
        self.build()
        run(f'''ip link add client address {mac_of(CLIENT)} type veth peer name client-eth0
            ip link set client up; ip address add 10.77.0.{CLIENT}/24 dev client
            ip address add fd77::{CLIENT}/64 dev client nodad''')
        self.plug('client-eth0')
        self.tools.chroot('ethtool', '-K', 'client', 'tx', 'off')
        self.set_up_client()

    def keep(self, script, *namespaces):
        """Runs a script in the root, and keeps the daemons that it has started. Returns a process beside them."""
        process = subprocess.Popen(
            ['unshare', '--pid', '--fork', '--kill-child', *namespaces, 'chroot', self.tools.root, 'sh', '-ec',
             f'exec 3>&1 >&2\n{script}\necho ready >&3; exec sleep infinity'],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, preexec_fn=die_with_parent)
        self.callback(process.wait)
        self.callback(process.kill)
        assert process.stdout.readline() == 'ready\n', f'this has failed: {script}'
        return process.pid

    def build(self):
        pass

    def plug(self, port):
        raise NotImplementedError

    def set_up_client(self):
        pass

    def slow(self):
        """Meanwhile it answers late, if it can."""
        return contextlib.nullcontext()


class ProxyArp(Fabric):
    """The nodes' ports are isolated, and the gateway answers for the whole subnet. Linux has no such proxy for IPv6."""
    has_ipv6 = False
    kinds = {'proxy'}

    def plug(self, port):
        run(f'ip link set {port} master br-eth0 up')
        if PORTS[port] != CLIENT:
            run(f'bridge link set dev {port} isolated on')

    def set_up_client(self):
        run('sysctl -w net.ipv4.ip_forward=1 net.ipv4.conf.client.proxy_arp_pvlan=1 '
            'net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.client.send_redirects=0')

    @contextlib.contextmanager
    def slow(self):
        run('sysctl -w net.ipv4.neigh.client.proxy_delay=3000')  # in hundredths of a second
        yield
        run('sysctl -w net.ipv4.neigh.client.proxy_delay=80')


class Ovn(Fabric):
    """As OpenStack sets it up, with port security, allowed address pairs and virtual ports."""

    def build(self):
        self.keep('''mkdir -p /run/openvswitch /run/ovn /var/log/ovn /var/log/openvswitch; cd /tmp
            ovsdb-tool create vs.db /usr/share/openvswitch/vswitch.ovsschema
            ovsdb-server /tmp/vs.db --remote=punix:/run/openvswitch/db.sock --pidfile --detach
            for d in nb sb; do
                ovsdb-tool create $d.db /usr/share/ovn/ovn-$d.ovsschema
                ovsdb-server /tmp/$d.db --remote=punix:/run/ovn/ovn${d}_db.sock --unixctl=/run/ovn/$d.ctl --detach
            done
            ovs-vsctl --no-wait init -- set open . external_ids:system-id=one external_ids:ovn-encap-type=geneve \
                external_ids:ovn-remote=unix:/run/ovn/ovnsb_db.sock external_ids:ovn-encap-ip=127.0.0.1 \
                external_ids:ovn-bridge-datapath-type=netdev
            ovs-vswitchd --pidfile --detach --log-file --disable-system
            ovn-northd --pidfile --detach --log-file; ovn-controller --pidfile --detach --log-file
            ovs-vsctl --timeout=60 wait-until bridge br-int''')
        self.north('set nb_global . options:ignore_lsp_down=false -- ls-add net')
        for port, number in PORTS.items():
            own = f'{mac_of(number)} 10.77.0.{number} fd77::{number}'
            self.north(f'lsp-add net {port} -- lsp-set-addresses {port} "{own}"')
            if number != CLIENT:
                self.north(f'lsp-set-port-security {port} "{own} {" ".join(self.addresses)}"')
        for number, address in enumerate(self.addresses, 100):
            self.north(f'lsp-add net v{number} -- lsp-set-addresses v{number} "{mac_of(number)} {address}" '
                       f'-- lsp-set-type v{number} virtual '
                       f'-- lsp-set-options v{number} virtual-ip={address} virtual-parents=node1-eth0,node2-eth0')

    def north(self, words):
        self.tools.chroot('sh', '-ec', f'ovn-nbctl --timeout=30 {words}')

    def plug(self, port):
        run(f'ip link set {port} nomaster up')
        self.tools.chroot('sh', '-ec', f'''ovs-vsctl --if-exists del-port {port}
            ovs-vsctl add-port br-int {port} -- set interface {port} external_ids:iface-id={port}''')


class Evpn(Fabric):
    """A leaf with FRR for each port, as Proxmox sets up an EVPN zone. The client comes through its leaf's gateway."""
    gateway = '10.77.0.253'
    kinds = {'direct', 'any-mac'}  # older kernels also answer a question to one MAC address

    def build(self):
        self.tools.write('/root/snooper.py', SNOOPER)
        self.leaves = {port: self.make_leaf(number) for port, number in PORTS.items()}
        for port in PORTS:
            wait(lambda: self.on_leaf(port, 'bridge fdb show dev vx').count('00:00:00:00:00:00 ') == 2,
                 f'the leaf of {port} knows the others')

    def make_leaf(self, number):
        others = [f'10.78.0.{other}' for other in PORTS.values() if other != number]
        options = 'remote-as 65000', 'timers connect 2'
        lines = ['router bgp 65000', f'bgp router-id 10.78.0.{number}', 'no bgp default ipv4-unicast',
                 *(f'neighbor {other} {words}' for other in others for words in options),
                 'address-family l2vpn evpn', *(f'neighbor {other} activate' for other in others), 'advertise-all-vni']
        self.tools.write(f'/etc/frr/{number}/bgpd.conf', '\n'.join(lines) + '\n')
        self.tools.write(f'/etc/frr/{number}/zebra.conf', '')
        leaf = self.keep(f'''ip link set lo up
            ip link add name br address {mac_of(253)} type bridge forward_delay 0 mcast_snooping 0
            ip link add vx type vxlan id 100 local 10.78.0.{number} dstport 4789 nolearning
            ip link set dev vx master br up; bridge link set dev vx neigh_suppress on learning off
            ip link set dev br up; ip address add {self.gateway}/24 dev br; ip address add fd77::253/64 dev br nodad
            sysctl -qw net.ipv4.conf.br.arp_accept=1 net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 \
                net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.br.send_redirects=0
            nft 'add table ip6 t; add chain ip6 t o {{ type filter hook output priority 0; }}
                add rule ip6 t o icmpv6 type nd-redirect drop'
            mkdir -p /run/frr/{number}; chown -R frr:frr /etc/frr /run/frr
            for daemon in zebra bgpd; do
                /usr/lib/frr/$daemon -d -F datacenter -N {number} -P 0 -f /etc/frr/{number}/$daemon.conf
            done
            python3 /root/snooper.py &''', '--net')
        run(f'''ip link add up{number} mtu 1600 master br-eth1 up type veth peer name fabric mtu 1600 netns {leaf}
            nsenter -t {leaf} -n sh -ec 'ip address add 10.78.0.{number}/24 dev fabric; ip link set fabric up' ''')
        return leaf

    def on_leaf(self, port, script):
        return run('nsenter', '-t', self.leaves[port], '-n', 'sh', '-ec', script)

    def plug(self, port):
        run(f'ip link set {port} netns {self.leaves[port]}')
        self.on_leaf(port, f'ip link set {port} master br up')

    def set_up_client(self):
        for address in self.addresses:
            run('ip', 'route', 'add', address, 'via', 'fd77::253' if ':' in address else self.gateway)


FABRICS = {'ovn': Ovn, 'evpn': Evpn, 'proxy-arp': ProxyArp}
