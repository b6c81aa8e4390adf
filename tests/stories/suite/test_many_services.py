"""One pair gets HAProxy on two addresses, unbound, and an application on PostgreSQL, while clients use them.

Ansible then takes its files over, rebuilds a host and reboots both. The commands and plays come from the manual.
"""
import concurrent.futures
import contextlib
import itertools
import re
import time

import pytest

from hosts import namespaces
from hosts.admin_pair import OUTSIDE, SUITE, install, prepare
from hosts.clean_pair import PACKAGES
from hosts.host import TREE, run
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories import guide
from stories.database.postgresql import NEW, SCHEMA, sql
from stories.recipes import SECOND_ADDRESS, Recipe
from stories.suite.many_clients import Client, Webhook, ask_dns, ask_web
from stories.web.web_pair import ADDRESS_V6, WebPair

DNS, APP, CACHE = '10.77.0.53', '10.77.0.110', '10.77.0.111'
PROGRAMS = ['haproxy', 'unbound', 'dns-root-data', 'python3-psycopg2', 'sudo', 'libnftables1', 'memcached']
PLAYBOOK, REBOOT = re.findall(r'```yaml\n(.*?)```', (TREE / 'docs/guide/ansible.md').read_text(encoding='utf-8'), re.S)
FRONTEND = '''    option idle-close-on-response
frontend web
    bind :80
    no log
    http-request return status 200 content-type text/plain lf-string %[hostname]'''
ZONE = f'''server:
    interface: 0.0.0.0
    interface-automatic: yes
    access-control: 10.77.0.0/24 allow
    local-zone: "." static
    local-data: "www.lan. A {ADDRESS}"
'''
# It logs in at the floating address, which the package's pg_hba.conf does not allow.
SHOP = f'''import http.server, os, psycopg2
class Shop(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        database = psycopg2.connect('host={APP} user=shop password=secret dbname=postgres connect_timeout=2')
        with database:
            database.cursor().execute('insert into orders values (%s)', [self.path[1:]])
        database.close()
        self.wfile.write(b'HTTP/1.0 200 OK\\r\\n\\r\\n' + os.uname().nodename.encode())
http.server.ThreadingHTTPServer(('', 8000), Shop).serve_forever()
'''
SHOP_UNIT = '[Service]\nExecStart=python3 /usr/local/lib/shop.py\n[Install]\nWantedBy=multi-user.target\n'
# It has no reload, and reads its file only at its start.
GREETER_UNIT = '''[Service]
RuntimeDirectory=greeter
ExecStartPre=cp /etc/greeter/text /run/greeter/index.html
ExecStart=python3 -m http.server --bind :: --directory /run/greeter 8001
[Install]
WantedBy=multi-user.target
'''
INVENTORY = '''[ha]
node1
node2
[witness]
outside ansible_connection=local
[all:vars]
ansible_python_interpreter=/usr/bin/python3
ansible_pipelining=true
'''
DELAY = 10  # an alert may tell of what has happened so many seconds before or after it arrives


class ManyPair(WebPair):
    def __init__(self, root, packages, scratch):
        super().__init__(root, packages, scratch)
        self.clients, self.cleanup = {}, contextlib.ExitStack()
        self.webhook = self.cleanup.enter_context(contextlib.closing(Webhook(self.client_address)))

    def close(self):
        self.cleanup.close()
        super().close()

    def provide(self, node):
        """The host gets the programs as apt leaves them, and none of their configuration."""
        node.write('/usr/local/lib/shop.py', SHOP)
        node.write('/etc/systemd/system/shop.service', SHOP_UNIT)
        node.write('/root/.ssh/authorized_keys', self.outside.run('cat /root/.ssh/id_ed25519.pub'))
        install(node, f'{SUITE} {" ".join(PROGRAMS)}')
        node.run(f'pg_dropcluster {NEW} main; pg_createcluster {NEW} main -- --no-sync; systemctl daemon-reload; '
                 'systemctl enable --now ssh postgresql')
        sql(node, 'analyze')  # as autovacuum does on a server that has run for a while

    def add_client(self, group, ask):
        self.wait(lambda: self.nodes['node1'].succeeds('hactl', 'status', '--check', '--wait', group), f'{group} runs')
        self.clients[group] = self.cleanup.enter_context(contextlib.closing(Client(ask)))

    def wait_served(self):
        """All is well, every client is served, and the database has every acknowledged row."""
        self.wait_well()
        now = time.monotonic()
        for group, client in self.clients.items():
            self.wait(lambda client=client: client.answered(now), f'the client of {group} gets an answer')
        if 'app' in self.clients:
            written = self.clients['app'].answered()
            rows = sql(self.nodes[written[-1].answer], 'select n from orders').split()
            assert not {each.number for each in written} - set(map(int, rows)), 'writes are lost'

    @contextlib.contextmanager
    def unnoticed(self, owner='node1'):
        """No request fails, and neither the proxy nor the name server of the owner is restarted."""
        def processes():
            return [self.nodes[owner].show(unit, 'MainPID') for unit in ('haproxy', 'unbound')]

        began, before = time.monotonic(), processes()
        yield
        self.wait_served()
        assert not {group: failed for group, client in self.clients.items() if (failed := client.failed(began))}
        assert processes() == before, 'a service was restarted'

    def hosts_of_the_database(self, since):
        return [name for name, _ in itertools.groupby(each.answer for each in self.clients['app'].answered(since))]

    def play(self, *words):
        """Returns how many tasks have changed something."""
        said = self.outside.run(f'cd /root; ansible-playbook -i hosts {" ".join(words)}')
        print(said)
        return sum(map(int, re.findall(r'changed=(\d+)', said)))

    def report(self, since):
        statuses = [node.call('hactl status --details')[1] for node in self.nodes.values() if node.is_on()]
        return '\n'.join([super().report(since), *statuses, *map(str, self.webhook.alerts)])


@pytest.fixture(scope='module')
def pair(build):
    root = prepare(build, PROGRAMS)
    with namespaces.private() as scratch, ManyPair(root, build / 'debs', scratch) as pair:
        pair.start_afresh()
        install(pair.outside, f'{PACKAGES}/ha-suite-witness_*.deb')
        pair.outside.write('/root/.ssh/config', 'StrictHostKeyChecking accept-new\n')
        pair.outside.run('ssh-keygen -qN "" -f /root/.ssh/id_ed25519')
        at_once(pair.nodes.values(), pair.provide)
        yield pair


def adapted(text, words):
    """An example of the manual gets the names and addresses of this pair."""
    for theirs, ours in words.items():
        assert theirs in text, f'the manual no longer has "{theirs}" in: {text}'
        text = text.replace(theirs, ours)
    return text


def edit_ha_cf(node, script):
    node.write('/root/editor', f'#!/bin/sh\nexec sed -i \'{script}\' "$@"\n', 0o755)
    print(node.run('EDITOR=/root/editor hactl edit ha.cf --yes'))


def test_haproxy_gets_two_addresses(pair):
    first, second = pair.nodes.values()
    recipe = Recipe('Two addresses, one for each host')
    one, two = adapted(recipe.shows('hactl init'), {'nginx': 'haproxy'}).splitlines()
    first.append('/etc/haproxy/haproxy.cfg', FRONTEND)
    first.run('systemctl reload haproxy')
    pair.begin(first, *one.split(), '--witness', OUTSIDE)
    print(second.run(*pair.invitation(first)))
    pair.outside.run(*pair.invitation(first, 'hb-witness add'))
    pair.wait(lambda: first.show('test-init', 'ActiveState') != 'active', 'hactl init ends')
    print(first.run('cat /run/init'))
    pair.add_client('web1', lambda _: ask_web(ADDRESS))
    with pair.unnoticed():
        line = guide.manual('monitoring.md', 'Messages', 'notify').splitlines()[2]
        edit_ha_cf(first, '$a ' + adapted(line, {'https://example.org/hook': pair.webhook.url}))
        pair.on_both('hactl notify test')
        assert len(pair.webhook.alerts) >= 2
        print(second.run(two))
        pair.add_client('web2', lambda _: ask_web(SECOND_ADDRESS))
        edit_ha_cf(first, f's/^auto_failback.*/{recipe.shows("auto_failback on")}/')
    assert (ask_web(ADDRESS), ask_web(SECOND_ADDRESS)) == ('node1', 'node2')


def test_one_command_adds_unbound(pair):
    first = pair.nodes['node1']
    first.write('/etc/unbound/unbound.conf.d/lan.conf', ZONE)
    first.run('systemctl restart unbound')
    with pair.unnoticed():
        print(first.run(adapted(guide.manual('everyday.md', 'Add a service', 'hactl init'), {
            '10.0.0.6': DNS, 'proxy': 'dns', '/etc/squid': '/etc/unbound', 'squid.': '--on-both unbound.'})))
        pair.add_client('dns', lambda _: ask_dns(DNS))
    print(first.run('hactl move dns node2'))
    assert ask_dns(DNS) == ADDRESS, 'node2 does not know the zone'
    first.run('hactl move dns --back')
    pair.wait_served()


def test_one_command_adds_the_application_with_its_database(pair):
    first = pair.nodes['node1']
    rule = guide.manual('replication.md', 'Setting it up', 'host all')
    first.append(f'/etc/postgresql/{NEW}/main/pg_hba.conf', adapted(rule, {'10.0.0.0': '10.77.0.0'}))
    sql(first, SCHEMA)
    first.run('systemctl enable --now shop')
    _, command = guide.lines_in(guide.manual('application.md', 'Without files of its own', 'node1#'))[0]
    with pair.unnoticed():
        print(first.run(adapted(command, {'10.0.0.5': APP, '--witness 10.0.0.3': '', 'mediawiki-jobrunner': 'shop',
                                          '--on-both nginx.service php8.2-fpm.service': ''})))
        pair.add_client('app', lambda number: ask_web(APP, f'/{number}', 8000))


def test_the_playbook_takes_the_files_over(pair):
    pair.outside.write('/root/hosts', INVENTORY)
    pair.outside.write('/root/ha.yml', PLAYBOOK)
    pair.outside.run(*guide.pasted('cd /root\n' + guide.manual('ansible.md', 'The files', 'mkdir')))
    with pair.unnoticed():
        pair.play('ha.yml')
        assert pair.play('ha.yml', '--check', '--diff') == 0, 'another run would change something'
    assert pair.nodes['node1'].succeeds('runuser -u www-data -- hactl here app'), 'scheduled jobs would not run'


def test_the_playbook_rebuilds_the_host_that_had_the_database(pair):
    began = time.monotonic()
    pair.wait(lambda: pair.hosts_of_the_database(began), 'the client writes')
    pair.nodes['node1'].power_off()
    run('umount', '--lazy', pair.scratch / 'node1')
    new = pair.nodes['node1'] = pair.make_host('node1', 1)
    pair.boot(new)
    pair.provide(new)
    for group, client in pair.clients.items():
        now = time.monotonic()
        pair.wait(lambda client=client, now=now: client.answered(now), f'node2 serves {group}')
    with pair.unnoticed('node2'):
        pair.play('ha.yml')
    assert ask_web(ADDRESS) == 'node2', 'an address has failed back to a host where it has never run'
    assert pair.hosts_of_the_database(began) == ['node1', 'node2']
    for group in 'web1', 'dns', 'app':
        print(new.run('hactl', 'move', group, '--back'))
    pair.wait_served()
    assert (ask_web(ADDRESS), ask_dns(DNS), pair.hosts_of_the_database(began)[-1]) == ('node1', ADDRESS, 'node1')


def test_the_playbook_reboots_both_hosts_in_turn(pair):
    # The hosts share a kernel, so Ansible cannot tell a reboot by its boot id.
    pair.outside.write('/root/reboot.yml', adapted(REBOOT, {
        'reboot:': 'reboot: {boot_time_command: systemctl show --property=UserspaceTimestampMonotonic}'}))
    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        play = pool.submit(pair.play, 'reboot.yml')
        for node in pair.nodes.values():
            pair.wait(lambda node=node: play.done() or not node.is_on(), f'{node.name} shuts down')
            assert not play.done(), play.result()
            node.power_off()
            pair.boot(node)
        play.result()
    pair.wait_served()
    assert pair.hosts_of_the_database(began) == ['node1', 'node2', 'node1']
    pair.wait(lambda: (ask_web(ADDRESS), ask_web(SECOND_ADDRESS)) == ('node1', 'node2'), 'both addresses fail back')


def test_no_alert_has_spoken_of_an_outage_that_no_client_had(pair):
    outages = [alert for alert in pair.webhook.alerts
               if alert['health'] == 'outage' or re.search('again after|was lost', alert['subject'])]
    for group in 'web1', 'dns', 'app':  # one alert has them all only if the database is quick
        assert any(re.search(f'{group} runs on node2, .* was lost', alert['text']) for alert in outages), \
            f'no alert has told that the power failure hit {group}'
    for alert in outages:
        groups = [group for group in pair.clients if re.search(rf'\b{group}\b', alert['subject'])]
        assert groups, f'no group is named: {alert}'
        for group in groups:
            assert any(each.begin - DELAY < alert['at'] < each.end + DELAY for each in pair.clients[group].failed()), \
                f'the client of {group} was served: {alert}'


def test_a_standby_restarts_a_unit_without_a_reload_on_an_ipv6_address(pair):
    first = pair.nodes['node1']
    for node in pair.nodes.values():
        node.write('/etc/systemd/system/greeter.service', GREETER_UNIT)
    first.write('/etc/greeter/text', 'old')
    with pair.unnoticed():
        print(first.run(f'hactl init --address {ADDRESS_V6}/64 --files /etc/greeter --on-both greeter.service'))
    first.run('hactl move greeter node1')  # it runs where systemd has been quicker to start the new unit
    first.write('/etc/greeter/text', 'new')
    assert 'note:' in first.run('hactl apply 2>&1')
    assert ask_web(ADDRESS_V6, port=8001) == 'old', "the owner's unit was restarted"
    pair.wait_well()
    first.run('hactl move greeter node2')
    assert ask_web(ADDRESS_V6, port=8001) == 'new'


def test_a_service_with_one_file_that_its_package_has_copied_from_a_template(pair):
    """Debian's memcached listens only on loopback, and dpkg does not know /etc/memcached.conf."""
    first, second = pair.nodes.values()
    first.run("sed -i '/^-l /d' /etc/memcached.conf; systemctl restart memcached")
    said = first.run(f'hactl init --address {CACHE}/24 --on-both memcached.service 2>&1')
    line = re.search(r'files memcached /etc/memcached.conf.*', said)
    assert line, said
    pair.wait(lambda: 'listens-elsewhere' in first.problems(), 'the standby is found to listen elsewhere')
    assert not first.succeeds('hactl move memcached node2')
    first.append('/etc/ha.d/ha.cf', line[0])
    first.run('hactl apply')
    pair.wait_well()
    assert second.run('cat /etc/memcached.conf') == first.run('cat /etc/memcached.conf')
    first.run('hactl move memcached node2')
