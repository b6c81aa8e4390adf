"""The recipe for LVS (docs/guide/load-balancers.md): two directors with Debian, two real servers and a client."""
import pytest

from hosts.qemu import DebianPair
from hosts.qemu_images import DebianImage, Image
from stories.guide import manual

RECIPE = ('load-balancers.md', 'A pair of LVS directors')
# Each call of ldirectord compiles its Perl, which can take an emulated processor more than a minute.
HA_CF = '''node node1 node2
bcast eth0
keepalive 1s
deadtime 10s
initdead 120s
auto_failback off
agent_timeout start 300s
agent_timeout stop 300s
agent_timeout status 300s
monitor 60s
'''
# The end of this download exceeds TCP's window: it arrives only if a director forwards the acknowledgements.
SITE = {'/www/alive.html': 'alive\n', '/www/cgi-bin/download': '''#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
until [ -e /finish ]; do seq 500; sleep 1; done
seq 100000
echo complete
'''}


@pytest.fixture(scope='module')
def pair(build, scratch):
    image = DebianImage(build, scratch, 'bookworm', ['ldirectord'],
                        more_modules=['kernel/net', 'kernel/lib', 'kernel/crypto'])
    image.chroot('systemctl disable ldirectord; systemctl mask e2scrub_reap')
    others = Image(build, scratch / 'others', files=SITE)
    files = {'/etc/ha.d/ha.cf': HA_CF, '/etc/ha.d/ldirectord.cf': manual(*RECIPE, 'checkinterval'),
             '/etc/ha.d/haresources': manual(*RECIPE, 'node1').replace('Delay::2::', 'Delay::20::'),  # for emulation
             '/etc/default/ipvsadm': manual(*RECIPE, 'AUTO')}
    with DebianPair(image, files) as pair:
        pair.patience = 400
        pair.servers = [pair.make_host(f'web{number}', 10 + number, others) for number in (1, 2)]
        pair.client = pair.make_host('client', 8, others)
        yield pair


def wait_until(pair, host, condition):
    pair.wait(lambda: host.succeeds(condition), f'{host.name}: {condition}', 3)


def check_spreads(pair, director, servers):
    """Waits until the director is ready. Then each of the servers has to answer its share of six requests."""
    wait_until(pair, director, 'ip address show eth0 | grep -qF 10.0.0.5/')
    wait_until(pair, director, f'[ $(ipvsadm -Ln | grep -c "Route *1 ") = {len(servers)} ]')
    answers = pair.client.run('for i in $(seq 6); do wget -qO- http://10.0.0.5/; done').split()
    assert sorted(answers) == sorted([server.name for server in servers] * (6 // len(servers)))


def test_requests_are_spread_over_both_servers(pair):
    pair.boot(*pair.servers, pair.client)
    for server in pair.servers:
        server.run(manual(*RECIPE, 'sysctl') + 'hostname > /www/index.html; httpd -h /www')
    pair.boot()
    pair.wait_said(pair.node1, 'lvs runs on node1')
    pair.node1.run('hactl check')
    check_spreads(pair, pair.node1, pair.servers)


def test_a_dead_server_is_taken_out_until_it_is_repaired(pair):
    pair.servers[0].run('killall httpd')
    check_spreads(pair, pair.node1, pair.servers[1:])
    pair.servers[0].run('httpd -h /www')
    check_spreads(pair, pair.node1, pair.servers)


def test_a_planned_move(pair):
    pair.node1.run('hactl move --timeout 300 lvs node2')
    check_spreads(pair, pair.node2, pair.servers)
    wait_until(pair, pair.node1, '! ipvsadm -Ln | grep -qF 10.0.0.5:80')


def test_a_download_survives_a_failover(pair):
    pair.client.run('wget -qO /download http://10.0.0.5/cgi-bin/download &')
    wait_until(pair, pair.client, '[ "$(grep -cx 500 /download)" -ge 5 ]')
    wait_until(pair, pair.node1, 'ipvsadm -Lnc | grep ESTABLISHED')
    pair.node2.power_off()
    check_spreads(pair, pair.node1, pair.servers)
    for server in pair.servers:
        server.run('touch /finish')
    wait_until(pair, pair.client, 'grep complete /download')
