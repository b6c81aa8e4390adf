"""The stories that the releases and the build both play. A sample holds only as long as its story stays as it is.

To ask something new, add a story, or put the question under `since` with the next release.
"""
import glob
import pathlib
import re

from hosts import CannotRun
from probes import CURL, PAGE, json_lines

VIP = '10.77.0.100/24/eth0'
GROUP = f'.groups[{VIP}]'
STATE = '/var/lib/ha-suite'
STATUS = 'hactl status --json'
CHECK = 'hactl status --check'
BOTH = ('node1', 'node2')

# The times are long, so that a busy machine causes no failover and no late heartbeat.
HA_CF = '''keepalive 500ms
warntime 7s
deadtime 8s
initdead 120s
auto_failback off
bcast eth1
'''
AUTHKEYS = 'auth 1\n1 hmac-sha256 6b1f0c9d4e7a2358b0d6c1e9f4a7325d91c07e5a3f8b2d64a0e7c5193bd8f246\n'
SERVICE = '''#!/bin/sh
case $1 in
  start) [ ! -e /run/broken ] && touch /run/service ;;
  stop) rm -f /run/service ;;
  status) [ -e /run/service ] && echo running || echo stopped ;;
esac
'''
NOTIFY = 'notify /etc/ha.d/note\n'


def boot(hosts, more, resources, nodes=BOTH):
    hosts.boot(nodes, {'ha.cf': f'node {" ".join(nodes)}\n{HA_CF}{more}', 'haresources': f'node1 {resources}\n',
                       'authkeys': AUTHKEYS})
    hosts.install('/etc/ha.d/resource.d/service', SERVICE)
    hosts.install('/etc/ha.d/note', '#!/bin/sh\nexec cat >>/tmp/notified\n')


def runs_on(see, owner, nodes=BOTH, group=GROUP):
    see.until(f'{group} owner="{owner}"', f'{group} state="running"', '.view installed=true',
              *(f'.nodes[{node}] in_view=true' for node in nodes),
              *(f'{group}.nodes {node}="stopped"' for node in nodes if node != owner), nodes=nodes)


def status(see, by_chance=()):
    """The values of the members `by_chance` depend on the order in which timers have run out."""
    see.state(STATUS, lambda: {(place, said) for place, said in see.answer('node1', STATUS)
                               if not said.startswith(by_chance)})
    see.ask(CHECK)


def all_well(see):
    for node in BOTH:
        see.succeeds(CHECK, node)


def pair(hosts, see):
    """The everyday commands, a failed start and a power failure."""
    boot(hosts, f'{NOTIFY}ping 10.77.0.254\n', f'{VIP} service')
    hosts.shell('node1', 'cp -a /etc/ha.d /run/wrong; echo "udpport many" >>/run/wrong/ha.cf\n'
                         'cp -a /etc/ha.d /run/drafts; echo nonsense >/run/drafts/other')
    see.do(STATUS, 'hactl standby', 'cl_status hbstatus >/dev/null', 'hactl nonsense', 'hactl status --nonsense',
           'hactl --version', 'hactl keygen', 'hactl explain deadtime', 'hactl explain nonsense', 'hactl check',
           'hactl check /run/wrong', 'hactl check /run/missing', 'hactl check /run/drafts/other')
    hosts.start()
    runs_on(see, 'node1')
    see.listen()

    see.scene = 'settled'
    status(see)
    see.ask(f'hactl why {VIP} --json', 'hactl why nothing', 'hactl loglevel',
            'hactl fence history --json', 'cl_status hbstatus >/dev/null', 'cl_status listnodes',
            'cl_status nodestatus node2', 'cl_status nodetype node2', 'cl_status listhblinks node2',
            'cl_status hblinkstatus node2 eth1', 'cl_status rscstatus', 'cl_status hbparameter -p auto_failback')
    see.do('hactl move nothing node2', f'hactl move {VIP} node9', 'hactl quorum ignore')

    hosts.shell('node1', 'cp /etc/ha.d/ha.cf /run/ha.cf')
    for see.scene, line in (('a new setting', 'debug 1'), ('a new port', 'udpport 695'), ('an error', 'udpport many')):
        hosts.shell('node1', f'sed -i "1i {line}" /etc/ha.d/ha.cf')
        see.do('hactl reload --dry-run --json')
        hosts.shell('node1', 'cp /run/ha.cf /etc/ha.d/ha.cf')

    see.scene = 'on standby'
    hosts.shell('node1', ': >/tmp/notified')  # hb-notify may or may not have seen the start
    see.do('hactl reload', 'hactl standby --stay')
    runs_on(see, 'node2')
    status(see)
    see.ask('cl_status rscstatus')
    see.do('hactl active')
    see.until('.nodes[node1] standby=false', nodes=BOTH)
    see.do('hactl failback')
    runs_on(see, 'node1')

    see.scene = 'in maintenance'
    see.do('hactl maintenance on')
    see.until(f'{GROUP} maintenance=true', nodes=BOTH)
    status(see)
    see.do(f'hactl move {VIP} node2', 'hactl maintenance off')
    see.until(f'{GROUP} maintenance=false', nodes=BOTH)
    all_well(see)

    see.scene = 'a failed start'
    hosts.shell('node2', 'touch /run/broken')
    see.do(f'hactl move {VIP} node2')
    runs_on(see, 'node1')
    status(see)
    hosts.shell('node2', 'rm /run/broken')
    see.do('hactl cleanup', node='node2')
    all_well(see)
    see.do('hactl takeover', node='node2')
    runs_on(see, 'node2')

    see.scene = 'a dead peer'
    hosts.lab('power-off', 'node2')
    runs_on(see, 'node1', ['node1'])
    status(see)
    see.ask('cl_status nodestatus node2', 'cl_status hblinkstatus node2 eth1')
    see.events('/tmp/events', 'node-dead', 'link-dead', 'group-state', 'group-runs')
    see.events('/tmp/notified', 'node', 'link', 'view', 'group', 'group-runs', 'group-role')
    see.files('node1', f'{STATE}/generations')
    see.do('hactl standby', f'hactl move {VIP} node2', 'hactl fence confirm node2')


def quorum(hosts, see):
    """One of three nodes is left, and an admin lets it go on."""
    boot(hosts, '', VIP, (*BOTH, 'node3'))
    hosts.start()
    runs_on(see, 'node1', hosts.nodes)
    see.scene = 'alone'
    for node in ('node2', 'node3'):
        hosts.lab('power-off', node)
    see.until('.quorum held=false', '.quorum present=1', f'{GROUP}.nodes node1="stopped"')
    status(see, by_chance=('cause', 'down_ms'))
    see.scene = 'ignored'
    see.do('hactl quorum ignore')
    runs_on(see, 'node1', ['node1'])
    status(see, by_chance=('cause',))


FENCE_AGENT = '''#!/bin/sh
case $(sed -n 's/^action=//p') in
  off) touch /tmp/off ;;
  on) rm -f /tmp/off ;;
  status) if [ -e /tmp/off ]; then echo Status: OFF; exit 2; else echo Status: ON; fi ;;
esac
'''


def fencing(hosts, see):
    """A fence device is tested, and then used for a dead owner."""
    boot(hosts, 'stonith_host * fence_sample nodes=node1:1,node2:2\n', VIP)
    hosts.everywhere('mount -t tmpfs -o mode=755 agents /usr/local/sbin')
    hosts.install('/usr/local/sbin/fence_sample', FENCE_AGENT)
    see.do('hactl check --config-dir /etc/ha.d', 'hactl check --config-dir /run/missing')
    hosts.start()
    runs_on(see, 'node1')
    see.scene = 'settled'
    see.ask('hactl fence test node2', 'hactl fence test node9')
    see.do('hactl fence confirm node2', 'hactl standby')
    runs_on(see, 'node2')
    see.scene = 'fenced'
    hosts.lab('power-off', 'node2')
    runs_on(see, 'node1', ['node1'])
    see.ask('hactl fence history --json')


def witness(hosts, see):
    """The page, health checks, files that travel, and a vote."""
    boot(hosts, f'{NOTIFY}status_page {PAGE}\nping 10.77.0.254\n'
                'health all interval=4s timeout=4s fall=2 rise=1 script /usr/bin/test ! -e /run/sick\n',
         f'web = {VIP} service')
    hosts.add_witness()
    hosts.start()
    runs_on(see, 'node1')
    see.until('.witness counts=true', nodes=BOTH)
    all_well(see)

    see.scene = 'settled'
    status(see)
    see.ask('hactl health', 'hactl diff')
    see.metrics()
    see.pages('/', '/healthz', '/healthz/web', '/healthz/nothing', '/nothing')
    see.ask('hactl health --json', 'hactl rehearse --dry-run --json')

    see.scene = 'an edited file'
    hosts.shell('node1', 'echo "# edited" >>/etc/ha.d/haresources')
    see.ask('hactl diff')
    see.ask('hactl diff --json')
    see.do('hactl apply --json')

    see.scene = 'a sick peer'
    hosts.shell('node2', 'touch /run/sick')
    see.until('.nodes[node2].checks[] passes=false', nodes=BOTH)
    status(see)
    see.ask('hactl health')
    see.do('hactl move web node2')
    hosts.shell('node2', 'rm /run/sick')
    all_well(see)

    see.scene = 'moved'
    see.do('hactl move web node2')
    runs_on(see, 'node2')
    see.pages('/healthz', '/healthz/web')

    see.scene = 'a vote'
    see.until('.witness counts=true', nodes=BOTH)
    hosts.lab('power-off', 'node2')
    runs_on(see, 'node1', ['node1'])
    see.ask(STATUS, 'hactl diff')
    see.metrics()
    see.timeline(f'cat {STATE}/web/incidents.json', 'node-dead', 'group-runs')
    see.files('node1', *(f'{STATE}/{name}' for name in (
        'generations', 'files', 'file-history', 'witness-address', 'web/incidents.json')))
    see.witness_files()

    # The first snapshot is taken at an unknown moment of the start.
    see.scene = 'a new listener'
    hosts.shell('node1', ': >/tmp/notified')
    hosts.lab('kill', 'node1', 'hb-notify')
    see.succeeds('grep -q snapshot /tmp/notified')
    see.events('/tmp/notified', 'snapshot', 'problems', 'group-role')


def phrases(hosts, see):
    """Some values read like sentences, but are fixed, because alerts and notify programs compare them."""
    def labels():
        text = hosts.shell('node1', f'{CURL} http://{PAGE}/metrics', check=False).stdout
        return set(re.findall(r'^(\w+)\{.*?\b((?:cause|reason)="[^"]*")', text, re.M))

    def reasons():
        return {(event['event'], event['reason'])
                for event in json_lines(hosts.shell('node1', 'cat /tmp/notified').stdout)
                if event['event'] in ('node', 'group-role') and 'reason' in event}

    boot(hosts, f'{NOTIFY}status_page {PAGE}\n', f'web = {VIP}')
    hosts.start()
    runs_on(see, 'node1')
    see.succeeds(f'{CURL} http://{PAGE}/metrics | grep -q "^ha_suite_group_running.* 1$"')
    see.succeeds('grep -q \'"role":"owner"\' /tmp/notified; : >/tmp/notified')
    see.scene = 'on standby'
    see.do('hactl standby --stay')
    runs_on(see, 'node2')
    see.state('labels', labels)
    see.state('reasons', reasons)

    see.scene = 'a stopped peer'
    hosts.shell('node2', 'sed -i s/6b1f/7c2a/ /etc/ha.d/authkeys')
    see.do('hactl reload --dry-run --json', node='node2')
    hosts.lab('stop', 'node2')
    see.until('.nodes[node2] status="dead"')
    see.state('reasons', reasons)
    see.scene = 'a wrong key'
    hosts.lab('start', 'node2')
    see.state('labels', labels)


def two_copies(see, data, primary, yields=False):
    replica, = set(BOTH) - {primary}
    runs_on(see, primary, group=f'.groups[Replicated::{data}]')
    see.until(f'.data[{data}] primary="{primary}"', f'.data[{data}] writes_wait=false',
              f'.data[{data}].copies[{replica}] role="replica"', f'.data[{data}].copies[{replica}] in_sync=true',
              f'.data[{data}].copies[{replica}] yielded={str(yields).lower()}', nodes=BOTH)


def postgresql(hosts, see):
    """A database is copied, moves, and loses its primary."""
    initdb = max(glob.glob('/usr/lib/postgresql/*/bin/initdb'), default=None)
    if not initdb:
        raise CannotRun('PostgreSQL is not installed (tools/install-deps test)')
    directory = '/var/lib/database/main'
    data = f'postgresql::{directory}'
    boot(hosts, f'status_page {PAGE}\n', f'db = Replicated::{data}::patience=60s {VIP}')
    hosts.everywhere('install -d -o postgres /var/lib/database /run/postgresql')
    hosts.shell('node1', f'''runuser -u postgres -- {initdb} -D {directory} -A trust -N --no-locale --wal-segsize=1
        echo 'shared_buffers = 4MB' >>{directory}/postgresql.conf
        echo 'CREATE TABLE t ()' | runuser -u postgres -- $(dirname {initdb})/postgres --single -D {directory}''')
    hosts.add_witness()
    hosts.start()
    see.until('.witness counts=true', nodes=BOTH)
    two_copies(see, data, 'node1')
    all_well(see)
    see.listen()

    see.scene = 'two copies'
    see.ask('hactl data --json', CHECK)
    see.metrics()
    for node in BOTH:
        see.files(node, f'{STATE}/data', *(f'{directory}.ha-suite/{name}' for name in (
            'settings.conf', 'server', 'pgpass')))
        see.opaque_files(node, f'{STATE}/data-marks', f'{directory}/ha-suite.stamp')
    see.do('hactl data rebuild db --yes', 'hactl data force nothing --yes', 'hactl move db node2')
    two_copies(see, data, 'node2')
    all_well(see)

    see.scene = 'one copy'
    hosts.lab('power-off', 'node2')
    see.until(f'.data[{data}] primary="node1"', f'.groups[Replicated::{data}] state="running"')
    see.ask(STATUS, 'hactl data --json')
    see.events('/tmp/events', 'data-record')


# The example driver of aea21af0 runs behind this script, which notes how it is called.
NOTING_DRIVER = '''#!/bin/sh
read -r password
echo "$*;node $HA_DATA_NODE, port $HA_DATA_OPTION_port, password of ${#password}" >>/tmp/calls
echo "$password" | /etc/ha.d/journal "$@"
'''


def driver_calls(hosts):
    """The names and tokens are opaque to a driver. Whether a copy waits without a primary is a matter of time."""
    found = set()
    for node in BOTH:
        for line in hosts.shell(node, 'sort -u /tmp/calls').stdout.splitlines():
            call, environment = line.split(';')
            action, *arguments = call.split()
            found.add((node, environment))
            if action != 'follow' or len(arguments) > 1:
                found.add((action, ' '.join(re.sub(r'^(?=.*\d)[a-z0-9_]{1,63}$', 'WORD', word) for word in arguments)))
    return found


def driver(hosts, see):
    """A script driver of aea21af0 copies and moves its data."""
    data = 'journal::/var/lib/notes'
    boot(hosts, '', f'notes = Replicated::{data}::port=7001::patience=60s {VIP}')
    hosts.install('/etc/ha.d/journal', (pathlib.Path(__file__).parent / 'aea21af0/journal').read_text('utf-8'))
    hosts.install('/etc/ha.d/replication.d/journal', NOTING_DRIVER)
    hosts.shell('node1', 'mkdir /var/lib/notes; printf "notes\\nthe first note\\n" >/var/lib/notes/journal')
    hosts.start()
    two_copies(see, data, 'node1', yields=True)
    see.scene = 'moved'
    see.do('hactl move notes node2')
    two_copies(see, data, 'node2', yields=True)
    see.ask('hactl data --json', 'grep -q "the first note" /var/lib/notes/journal', node='node2')
    see.state('calls', lambda: driver_calls(hosts))
    see.scene = 'forced'
    hosts.lab('power-off', 'node2')
    see.until('.nodes[node2] status="dead"', '.nodes[node2] in_view=false', '.view installed=true')
    # The file has the choice only until the copy has been promoted.
    hosts.shell('node1', f'sed -i "1a grep -qs notes {STATE}/chosen-copies && cp {STATE}/chosen-copies /tmp" '
                         '/etc/ha.d/replication.d/journal')
    see.do('hactl data force notes --yes')
    see.opaque_files('node1', '/tmp/chosen-copies')


def change(hosts, see):
    """The answers for configuration management, and a change that restarts all nodes."""
    boot(hosts, '', f'web = {VIP}')
    hosts.shell('node1', 'cp -a /etc/ha.d /run/wrong; echo "udpport many" >>/run/wrong/ha.cf')
    see.do('hactl check /run/wrong --json')
    hosts.start()
    runs_on(see, 'node1')
    all_well(see)
    see.scene = 'a new port'
    see.do('hactl failback --json', 'hactl move web node9 --json', 'hactl node remove node9')
    hosts.shell('node1', 'sed -i "1i udpport 695" /etc/ha.d/ha.cf')
    see.do('hactl apply --json')
    # The file has both sets of configuration files only until the change has ended.
    hosts.shell('node2', f'(until cp {STATE}/change /tmp/change; do sleep 0.05; done) >/dev/null 2>&1 &')
    see.do('hactl apply --restart')
    all_well(see)
    status(see, by_chance=('cause',))
    see.files('node1', f'{STATE}/change', f'{STATE}/files')
    see.judge.keep('node2', lambda: hosts.read('node2', ['/tmp/change']))


def orders(hosts, see):
    """The files of a group, the orders of an admin, and a host that is lost."""
    def order(*commands, node='node1'):
        """The groups in an answer are those of one moment. The status shows them when they have settled."""
        for command in commands:
            see.judge.result(f'{see.scene}: {command}', {
                fact for fact in see.answer(node, command) if not fact[0].startswith('.groups')})

    boot(hosts, f'{NOTIFY}status_page {PAGE}\nfiles web /etc/web\n'
                'health web on=owner interval=4s timeout=4s rise=1 file /run/service\n', f'web = {VIP} service')
    hosts.everywhere('mkdir /etc/web; echo first >/etc/web/page')
    hosts.install('/etc/ha.d/resource.d/service', SERVICE.replace('stop)', 'stop) sleep 1;'))  # for stop-times
    hosts.start()
    runs_on(see, 'node1')
    all_well(see)

    see.scene = 'an edited file'
    hosts.shell('node1', 'echo second >/etc/web/page')
    order('hactl apply --files web --json', 'hactl apply --files nothing', 'hactl upgrade --dry-run')
    see.ask('grep -q second /etc/web/page', node='node2')
    all_well(see)
    order('hactl move web node2 --dry-run --json', 'hactl restart web --json', 'hactl lost node2 --yes')
    all_well(see)

    see.scene = 'stopped'
    order('hactl stop nothing --json', 'hactl stop web --json', 'hactl standby --persist --json')
    see.until('.nodes[node1] standby_persists=true', nodes=BOTH)
    status(see, by_chance=('cause',))
    see.metrics()
    see.events('/tmp/notified', 'group-stopped')
    see.opaque_files('node1', f'{STATE}/orders', f'{STATE}/group-files/*/record')
    order('hactl start web --json')
    runs_on(see, 'node2')
    order('hactl active --node node1 --json', node='node2')
    all_well(see)

    see.scene = 'lost'
    hosts.lab('power-off', 'node2')
    runs_on(see, 'node1', ['node1'])
    order('hactl lost node9 --yes', 'hactl lost node2 --dry-run', 'hactl lost node2 --yes')
    status(see, by_chance=('cause',))
    see.files('node1', f'{STATE}/passed-checks', f'{STATE}/stop-times')
    see.opaque_files('node1', f'{STATE}/outages')


def drains(hosts, see):
    """A connection outlasts a move, and then the old host is unfit."""
    boot(hosts, f'status_page {PAGE}\ndrain 5min\n'
                'health web interval=4s timeout=4s fall=1 rise=1 file /run/service\n', f'web = {VIP}')
    hosts.everywhere('touch /run/service')
    hosts.shell('node1', 'python3 -m http.server 8000 >/dev/null 2>&1 &')
    hosts.start()
    runs_on(see, 'node1')
    all_well(see)
    see.succeeds('ss -ltn | grep -q :8000')
    hosts.shell('client', 'bash -c "exec 3</dev/tcp/10.77.0.100/8000; read -t 120 <&3" >/dev/null 2>&1 &')
    see.succeeds('ss -tn | grep -q 10.77.0.100:8000')

    see.scene = 'draining'
    see.do('hactl move web node2')
    runs_on(see, 'node2')
    see.ask('ip link show ha-drain0')
    status(see, by_chance=('cause',))

    see.scene = 'unfit'
    hosts.shell('node1', 'rm /run/service')
    status(see, by_chance=('cause',))
    see.metrics()


def proofs(hosts, see):
    """A node notes its peer's watchdog, a fence device that lies, and the containers of its groups."""
    boot(hosts, 'stonith_host * fence_sample nodes=node1:1,node2:2\nwatchdog /run/watchdog\nwatchdog_evidence on\n',
         f'web = {VIP}\nnode1 box = Container::box')
    hosts.everywhere('mount -t tmpfs -o mode=755 agents /usr/local/sbin; touch /run/watchdog')
    hosts.install('/usr/local/sbin/fence_sample', FENCE_AGENT)
    hosts.add_witness()
    hosts.start()
    runs_on(see, 'node1')
    see.scene = 'a lie'
    hosts.shell('node1', 'touch /tmp/off')
    see.ask('hactl fence test node2')
    see.succeeds(f'grep -q node2 {STATE}/peer-watchdog && grep -qx "[0-9]*" {STATE}/false-devices')
    # A device stays false across an upgrade only if its fingerprint is the same.
    see.state('fingerprints', lambda: {
        ('line', line) for line in hosts.shell('node1', f'cat {STATE}/false-devices').stdout.splitlines()})
    see.opaque_files('node1', *(f'{STATE}/{name}' for name in ('peer-watchdog', 'false-devices', 'containers')))


def memory(hosts, see):
    """A node notes its groups and their maintenance for a suite that starts before the next boot."""
    boot(hosts, '', f'web = {VIP} service')
    hosts.start()
    runs_on(see, 'node1')
    see.scene = 'in maintenance'
    see.do('hactl maintenance on')
    see.until(f'{GROUP} maintenance=true', nodes=BOTH)
    see.ask('hactl here web', 'hactl here nothing')
    see.opaque_files('node1', '/run/ha-suite/maintenance', '/run/ha-suite/groups')


def signs(hosts, see):
    """A node notes the signs of its groups, its peer's addresses, and the groups that it was the last to run."""
    boot(hosts, '', f'web = {VIP} service')
    hosts.start()
    runs_on(see, 'node1')
    see.scene = 'in maintenance'  # without a shared disk, only such a group is noted in last-owner
    see.do('hactl maintenance on')
    see.until(f'{GROUP} maintenance=true', nodes=BOTH)
    hosts.shell('node1', 'chmod 600 /etc/ha.d/haresources')
    see.ask(*(f'setpriv --reuid 65534 hactl here {group}' for group in ('web', 'nothing')))
    see.opaque_files('node1', '/run/ha-suite/here', '/run/ha-suite/last-owner', f'{STATE}/peer-addresses')


# Each story, with the first release that can play it.
STORIES = {story.__name__: (release, story) for release, story in (
    ('f724cc6', pair), ('f724cc6', quorum), ('f724cc6', fencing), ('e360721', witness), ('e360721', phrases),
    ('aea21af0', postgresql), ('aea21af0', driver), ('aea21af0', change), ('942283ed', orders),
    ('5a4d1a58', drains), ('5a4d1a58', proofs), ('010415e6', memory), ('83a7929f', signs))}
