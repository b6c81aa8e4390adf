"""A pair with a witness, nginx and PostgreSQL has clients while it goes through many planned events.

No commit may be lost, no alert may call anything wrong, and the web clients are judged as in web_moves.py. No event
restarts the suite, so that its memory, descriptors and state have time to grow.
"""
import collections
import contextlib
import http.server
import itertools
import json
import pathlib
import re
import threading
import time

import pytest

from hosts.admin_pair import OUTSIDE, SUITE, install, prepare
from hosts.clean_pair import PACKAGES
from hosts.host import UNIT
from hosts.namespaces import processes
from hosts.waiting import PATIENCE
from stories import recipes
from stories.database.postgresql import NEW, SCHEMA, WRITER, sql
from stories.web.web_moves import Drains, other
from stories.web.web_pair import web_pair

WEB = recipes.SECOND_ADDRESS
WEBHOOK_PORT = 8001
# By how much the least figure of the last quarter may exceed that of the second one. The first is for warming up.
# The state has records of the latest events, which fill up to a limit.
SLACK = {'descriptors': 0, 'kB of memory': 512, 'files': 0, 'kB of files': 64}


class Webhook(http.server.BaseHTTPRequestHandler):
    alerts = []

    def do_POST(self):
        self.alerts.append(json.loads(self.rfile.read(int(self.headers['Content-Length']))))
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


@pytest.fixture
def pair(build):
    with web_pair(prepare(build, ['nftables']), build / 'debs') as pair:
        yield pair


def set_up(pair):
    first = pair.nodes['node1']
    pair.start_with(SUITE)
    install(pair.outside, f'{PACKAGES}/ha-suite-witness_*.deb')
    # Each host needs a database of its own, as from apt, and not the one in the root that they share.
    pair.on_both(f'pg_dropcluster {NEW} main; pg_createcluster {NEW} main')
    first.append(f'/etc/postgresql/{NEW}/main/postgresql.conf', "listen_addresses = '*'")
    first.append(f'/etc/postgresql/{NEW}/main/pg_hba.conf', 'hostssl all shop 10.77.0.0/24 scram-sha-256')
    pair.on_both(f'systemctl start postgresql@{NEW}-main')
    sql(first, SCHEMA)
    pair.create_pair('--replicated', 'postgresql', '--witness', OUTSIDE)
    pair.wait_well()
    server = http.server.HTTPServer((pair.client_address, WEBHOOK_PORT), Webhook)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    first.append('/etc/ha.d/haresources', f'node1 nginx = {WEB}/24')
    first.append('/etc/ha.d/ha.cf', f'''drain 60s
drain_reload on
health nginx http http://127.0.0.1/name
files nginx /etc/nginx on=all test='nginx -t' reload=nginx.service
notify /usr/lib/ha-suite/hb-message webhook http://{pair.client_address}:{WEBHOOK_PORT}/''')
    first.run('hactl', 'apply', '--restart')
    pair.wait_well()
    first.run('hactl', 'notify', 'test')
    assert Webhook.alerts, 'no alert can arrive'
    Webhook.alerts.clear()
    (pair.shared / 'acknowledged').touch()
    pair.outside.write('/root/writer', WRITER)
    pair.outside.run('systemd-run', 'sh', '/root/writer')


def primary(pair):
    return pair.nodes['node1'].status()['data'][0]['primary']


def check_commits(pair):
    """Returns how many were acknowledged."""
    def acknowledged():
        return set((pair.shared / 'acknowledged').read_text().split())

    before = acknowledged()
    pair.wait(lambda: len(acknowledged()) > len(before), 'the client writes')
    wanted = acknowledged()
    lost = wanted - set(sql(pair.nodes[primary(pair)], 'select n from orders').split())
    assert not lost, f'these commits are lost: {sorted(lost)}'
    return len(wanted)


def move_nginx(_pair, moves):
    moves.move('nginx')


def move_the_database(pair, _moves):
    pair.nodes['node1'].run(f'hactl move db {other(primary(pair))}')


def put_a_node_on_standby(pair, moves):
    moves.play(lambda owner: pair.nodes[owner].run('hactl standby'))


def change_the_files_of_nginx(pair, _moves):
    pair.nodes['node2'].run('echo "# $(date)" >/etc/nginx/conf.d/note.conf; hactl apply')


def rotate_the_key(pair, _moves):
    pair.nodes['node1'].run('hactl key rotate')


def do_maintenance(pair, _moves):
    pair.nodes['node2'].run('hactl maintenance on; sleep 3; hactl maintenance off')


EVENTS = [move_nginx, move_the_database, put_a_node_on_standby, change_the_files_of_nginx, rotate_the_key,
          do_maintenance]


def descriptors_at_rest(process):
    """A process at work can hold fewer than usual: hb-postgresql has a timer only while it waits."""
    for _ in range(3000):
        before = (process / 'status').read_text()  # this also counts how often the process has run
        count = len(list((process / 'fd').iterdir()))
        if re.search(r'State:\s*[SZ]', before) and (process / 'status').read_text() == before:
            return count
        time.sleep(0.01)
    raise AssertionError(f'this process never rests: {before}')


def measure(host, unit, directories):
    """Yields (what, unit of measure, figure) for the daemons and the state of a host."""
    for pid in processes(host.unit_group(unit)):
        process = pathlib.Path(f'/proc/{pid}')
        with contextlib.suppress(OSError, TypeError):  # it has ended meanwhile
            name = (process / 'comm').read_text().strip()
            if name.startswith('hb-'):
                yield f'{name}[{pid}]', 'descriptors', descriptors_at_rest(process)
                yield f'{name}[{pid}]', 'kB of memory', int(re.search(r'RssAnon:\s*(\d+)',
                                                                      (process / 'status').read_text())[1])
    for directory in directories:
        # The suite keeps the files that its last 100 copies have replaced, and this test makes fewer.
        sizes = list(map(int, host.run('find', f'{directory}/', '-ignore_readdir_race', '-name', 'replaced-files',
                                       '-prune', '-o', '-type', 'f', '-printf', '%s\\n').split()))
        yield directory, 'files', len(sizes)
        yield directory, 'kB of files', sum(sizes) // 1024


def take_figures(pair, figures):
    places = [(node, UNIT, ['/var/lib/ha-suite', '/run/ha-suite', '/etc/ha.d']) for node in pair.nodes.values()]
    for host, unit, directories in [*places, (pair.outside, 'hb-witness', ['/var/lib/hb-witness'])]:
        for what, measured, figure in measure(host, unit, directories):
            figures[host.name, what, measured].append(figure)


def check_growth(quarters):
    """A call or a client holds descriptors for a moment, so the least figure of a quarter counts."""
    early, late = quarters[1], quarters[3]
    grown = []
    for key in sorted(early.keys() & late.keys()):
        line = f'{key[0]} {key[1]}: from {min(early[key])} to {min(late[key])} {key[2]}'
        print(f'       {line}')
        if min(late[key]) > min(early[key]) + SLACK[key[2]]:
            grown.append(line)
    for daemon in 'hb-master', 'hb-comm', 'hb-membership', 'hb-resource', 'hb-witness':
        lasting = {key[0] for key in quarters[0].keys() & late.keys() if key[1].startswith(f'{daemon}[')}
        assert len(lasting) == (1 if daemon == 'hb-witness' else 2), f'{daemon} has lasted only on {lasting}'
    assert not grown, f'this has grown: {grown}'


def test_many_planned_events_leave_no_trace(pair, pytestconfig):
    count = pytestconfig.option.events
    set_up(pair)
    quarters = [collections.defaultdict(list) for _ in range(4)]
    with Drains(pair, WEB, patience=PATIENCE) as moves:
        for number, event in zip(range(count), itertools.cycle(EVENTS)):
            next_one = time.monotonic() + pytestconfig.option.seconds
            event(pair, moves)
            pair.wait_well()
            commits = check_commits(pair)
            time.sleep(max(0, next_one - time.monotonic()))
            take_figures(pair, quarters[4 * number // count])
            moves.count()
            moves.judge()
            alarms = [alert for alert in Webhook.alerts if alert['health'] != 'good']
            assert not alarms, f'there were alarms by {event.__name__}: {alarms}'
    print(f'       {count} events, {commits} commits, {len(Webhook.alerts)} alerts with good news')
    check_growth(quarters)
