"""The year of a site with nginx and certbot. pebble is its certificate authority.

Choose one kind of pair with -k Moving or -k OnBoth, because each change of the kind needs fresh hosts.
"""
import json
import time

import pytest

from hosts.admin_pair import AFTERMATH, OUTSIDE, PLAIN, install
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories.web.sites import STARTS, Site, harmless
from stories.web.web_moves import wait_drained

PEBBLE = {'listenAddress': f'{OUTSIDE}:14000', 'certificate': '/srv/test/ca.pem', 'privateKey': '/root/ca.key',
          'httpPort': 80, 'tlsPort': 443}
CERTBOT = f'''server = https://{OUTSIDE}:14000/dir
no-verify-ssl = true
non-interactive = true
agree-tos = true
register-unsafely-without-email = true'''
ISSUE = 'certbot certonly --webroot -w /var/www/html -d'
RENEW = 'certbot -q renew --force-renewal --no-random-sleep-on-renew --cert-name www.example.test'
LIVE = '/etc/letsencrypt/live/www.example.test'
TLS = f'server {{ listen 443 ssl; ssl_certificate {LIVE}/fullchain.pem; ssl_certificate_key {LIVE}/privkey.pem; }}\n'
NEXT_PACKAGES = r'''cd /srv/test
for name in nginx nginx-common; do
    dpkg-deb -R "$(ls -v /var/cache/apt/archives/${name}_* | tail -1)" $name
    sed -i '/^Version:/s/$/+next/; s/\(nginx[a-z-]* ([<>=]* [^)]*\)\(\.1~\)/\1+next\2/g
            s/\(nginx[a-z-]* (= [^)]*\)/\1+next/g' $name/DEBIAN/control
done
sed -i 's|^types {|&\n    text/x-next next;|' nginx-common/etc/nginx/mime.types
for name in nginx nginx-common; do dpkg-deb -Znone -b $name; done'''
PLAYBOOK = '''- hosts: all
  gather_facts: false
  vars: {ansible_python_interpreter: /usr/bin/python3, ansible_pipelining: true}
  serial: 1
  tasks:
    - ansible.builtin.lineinfile: {path: /etc/nginx/nginx.conf, line: "# Ansible manages this file.", backup: true}
      notify: reload
    - ansible.builtin.systemd: {name: nginx, state: started, enabled: true}
  handlers:
    - name: reload
      ansible.builtin.systemd: {name: nginx, state: reloaded}
'''
# pebble answers at once, so certbot is held up before and while it has the port, as by a slow authority. A shorter
# pause could fall between two of the suite's looks at nginx.
STANDALONE = '''certbot certonly --standalone -d {name} \
    --pre-hook 'systemctl stop nginx; sleep 7' --post-hook 'systemctl start nginx' &
while kill -0 $!; do
    if ss -Hltnp sport = 80 | grep -q certbot; then kill -STOP $!; sleep 6; kill -CONT $!; break; fi
    sleep 0.2
done
wait $!
certbot delete --cert-name {name}'''
# Like the job runner of MediaWiki, it exits after each batch of jobs.
WORKER = """[Service]
ExecStart=sh -c 'echo >>/run/batches; sleep 2'
Restart=always
RestartSec=1
[Install]
WantedBy=multi-user.target
"""
BAD_DEPLOYMENT = '''echo 'typo;' >/etc/nginx/conf.d/new.conf
if systemctl restart nginx; then exit 1; fi
sleep 4; rm /etc/nginx/conf.d/new.conf; systemctl restart nginx'''


class Moving(Site):
    words_of_init = []

    def set_up_plain(self, host):
        host.write('/etc/systemd/system/nginx.service.d/count.conf',
                   f'[Service]\nExecStartPost=sh -c "echo nginx >>{STARTS}"\n')
        host.append('/etc/letsencrypt/cli.ini', CERTBOT)
        host.run('systemctl', 'enable', '--now', 'nginx')

    def set_up_pair(self):
        self.outside.write('/root/pebble.json', json.dumps({'pebble': PEBBLE}))
        self.point_names_to('10.77.0.1')
        self.outside.run('openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca '
                         '-keyout /root/ca.key -out /srv/test/ca.pem; systemd-run -E PEBBLE_VA_NOSLEEP=1 '
                         '-E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0 pebble -config /root/pebble.json')
        for node in self.owner, self.standby:
            self.set_up_plain(node)
        self.pair.wait(lambda: self.outside.run('ss', '-Hltn', 'sport = 14000'), 'pebble listens')
        self.owner.run(f'{ISSUE} www.example.test')
        self.owner.write('/etc/nginx/sites-enabled/tls', TLS)
        self.owner.run('systemctl', 'reload', 'nginx')
        self.point_names_to(ADDRESS)
        self.pair.create_pair(*self.words_of_init, 'nginx.service', '--certbot')
        self.wait_well()

    def point_names_to(self, address):
        self.outside.write('/etc/hosts', f'{address} www.example.test shop.example.test node1.example.test\n'
                                         f'10.77.0.2 node2.example.test\n{PLAIN} plain.example.test\n')

    def wait_whole(self, host):
        self.pair.wait(lambda: host.show('nginx', 'ActiveState') == 'active', f'nginx runs on {host.name}')

    def wait_well(self):
        """A difference becomes a problem only after a minute, but `hactl diff` knows it at once."""
        super().wait_well()
        self.owner.run('hactl', 'diff')

    def check_standby_is_idle(self):
        self.pair.wait(lambda: not self.standby.succeeds('pidof', 'nginx'), 'the standby runs no nginx')

    def add_worker(self):
        self.owner.run("sed -i '/^node1 /s/$/ worker.service/' /etc/ha.d/haresources; hactl apply")

    def remove_worker(self):
        self.owner.run("sed -i 's/ worker.service//' /etc/ha.d/haresources; hactl apply")

    def wait_served_by_any(self):
        now = time.monotonic()
        self.pair.wait(lambda: set(self.client.answers(now)) - {'-'}, 'the pair serves the client')

    def served_certificate(self):
        return self.outside.run(f'openssl s_client -connect {ADDRESS}:443 2>/dev/null | openssl x509')

    def renew(self):
        """Returns the new certificate, which clients must get, and which the standby must have with its key."""
        old = self.owner.run('cat', f'{LIVE}/cert.pem')
        said = self.owner.run(RENEW)
        new = self.owner.run('cat', f'{LIVE}/cert.pem')
        assert new != old, f'certbot has not renewed: {said}'
        self.pair.wait(lambda: self.served_certificate() == new, 'clients get the new certificate')
        assert len(set(self.pair.on_both(f'cat {LIVE}/*.pem'))) == 1, f'the standby lacks the new certificate: {said}'
        return new

    def open_ssh(self):
        self.outside.write('/root/.ssh/config', 'StrictHostKeyChecking accept-new\n')
        key = self.outside.run('cd ~/.ssh; [ -e id_ed25519 ] || ssh-keygen -qN "" -f id_ed25519; cat id_ed25519.pub')
        self.pair.on_both(f'mkdir -p ~/.ssh; echo "{key}" >~/.ssh/authorized_keys; systemctl start ssh')


class OnBoth(Moving):
    """The address follows the health of nginx. So it may move in an event that disturbs the client even without the
    suite, and in no other."""
    words_of_init = ['--on-both']

    def set_up_pair(self):
        at_once(self.pair.nodes.values(), lambda node: install(node, 'nftables'))
        super().set_up_pair()

    def disturb(self, work):
        def work_and_move_back(host):
            if callable(work):
                work(host)
            else:
                host.run(work)
            if host is self.owner:
                self.pair.wait_well()
                host.run('hactl', 'move', 'nginx', host.name)
                wait_drained(self.pair)
                self.moved_back_at = time.monotonic()
        super().disturb(work_and_move_back)

    def add_worker(self):
        self.pair.on_both('systemctl start worker')
        self.owner.run("echo 'health nginx interval=200ms service worker.service' >>/etc/ha.d/ha.cf; hactl apply")
        for node, peer in (self.owner, self.standby), (self.standby, self.owner):
            node.run('hactl', 'init', '--on-both', 'worker.service', '--peer', peer.name)

    def remove_worker(self):
        self.owner.run("sed -i '/worker.service/d' /etc/ha.d/ha.cf; hactl apply")
        self.pair.on_both('systemctl disable --now worker')

    def check_standby_is_idle(self):
        self.wait_whole(self.standby)
        wait_drained(self.pair)


@pytest.fixture(params=[Moving, OnBoth])
def kind(request):
    return request.param


def only(kind):
    return pytest.mark.parametrize('kind', [kind])


@only(OnBoth)
@harmless
def test_certbot_stops_nginx_during_a_maintenance(site):
    def get_certificate(host):
        host.run(STANDALONE.format(name=f'{host.name}.example.test'))
        if host is site.owner:
            site.pair.wait(lambda: 'health-fails' not in host.problems(), 'the health check passes again')
            host.run('hactl maintenance off; hactl apply')

    site.owner.run('hactl', 'maintenance', 'on')
    Moving.disturb(site, get_certificate)


@only(OnBoth)
@harmless
def test_a_snapshot_freezes_each_disk_for_a_moment(site):
    site.pair.freeze_disk(site.standby, 3)
    site.pair.freeze_disk(site.owner, 3)


@only(OnBoth)
@harmless
def test_a_snapshot_freezes_the_disk_until_nginx_counts_as_hung(site):
    site.disturb(lambda host: site.pair.freeze_disk(host, 15))


@harmless
def test_logs_are_rotated_with_many_reloads(site):
    site.pair.on_both('logrotate --force /etc/logrotate.conf')
    site.owner.run('for i in $(seq 11); do systemctl reload nginx; done; nginx -s reload')


@harmless
def test_nginx_is_restarted(site):
    site.disturb('systemctl restart nginx; sleep 3; systemctl stop nginx; sleep 1; systemctl start nginx')


@harmless
def test_apt_upgrades_nginx_on_the_standby_first(site):
    site.outside.run(NEXT_PACKAGES)
    upgrade = 'apt-get install /srv/test/nginx*.deb; grep x-next /etc/nginx/mime.types'
    site.standby.run(upgrade)
    site.renew()
    site.standby.run('grep', 'x-next', '/etc/nginx/mime.types')
    site.disturb(upgrade)
    site.renew()


@harmless
def test_needrestart_follows_a_new_library(site):
    upgrade = 'NEEDRESTART_MODE=a apt-get install --reinstall libpcre2-8-0'
    site.standby.run(upgrade)
    site.disturb(upgrade)
    assert site.due_starts, 'needrestart has restarted nothing on the plain host'


@harmless
def test_a_typo_is_refused_and_corrected_over_ssh(site):
    site.open_ssh()
    apply = ['ssh', ADDRESS, 'hactl', 'apply']
    site.owner.write('/etc/nginx/conf.d/size.conf', 'client_max_body_sise 8m;\n')
    assert not site.outside.succeeds(*apply), 'the typo is accepted'
    site.standby.run('nginx', '-t')
    site.owner.write('/etc/nginx/conf.d/size.conf', 'client_max_body_size 8m;\n')
    site.outside.run(*apply)


@harmless
def test_editors_leave_backups_on_the_standby(site):
    names = "nginx.conf~ .nginx.conf.swp '#nginx.conf#' nginx.conf.save nginx.conf.dpkg-old"
    site.standby.run(f'cd /etc/nginx; for name in {names}; do cp nginx.conf $name; done')
    site.renew()
    site.standby.run(f'cd /etc/nginx; ls {names}')


@harmless
def test_both_hosts_keep_the_files_in_git(site):
    site.pair.on_both('cd /etc/nginx; git init; git add .; '
                      'git -c user.name=$(uname -n) -c user.email=root@example.test commit -m First')
    site.standby.run('cd /etc/nginx; touch nginx.conf; git status')
    site.renew()
    assert 'node2' in site.standby.run('git', '-C', '/etc/nginx', 'log'), 'the standby has lost its history'


@harmless
def test_ansible_runs_a_role_that_knows_no_cluster(site):
    site.open_ssh()
    site.outside.write('/root/play.yml', PLAYBOOK)
    site.outside.run('ansible-playbook', '--inventory=10.77.0.2,10.77.0.1', '/root/play.yml')
    site.renew()


@harmless
def test_a_file_of_passwords_is_added(site):
    site.owner.run('install -g www-data -m 640 /etc/hostname /etc/nginx/.htpasswd; hactl apply')
    site.standby.run('runuser', '-u', 'www-data', 'cat', '/etc/nginx/.htpasswd')


@harmless
def test_ports_are_removed_with_apply_and_by_hand(site):
    for port in 8080, 8081:
        site.owner.write(f'/etc/nginx/sites-enabled/{port}', f'server {{ listen {port}; }}\n')
    site.owner.run('hactl', 'apply')
    time.sleep(AFTERMATH)
    site.owner.run('rm /etc/nginx/sites-enabled/8080; hactl apply')
    time.sleep(AFTERMATH)
    site.wait_well()
    site.pair.on_both('rm /etc/nginx/sites-enabled/8081; systemctl try-reload-or-restart nginx')
    time.sleep(2 * AFTERMATH)


@harmless
def test_certbot_adds_a_site_with_its_nginx_plugin(site):
    site.owner.write('/etc/nginx/sites-enabled/work', 'server { listen 80; server_name shop.example.test; }\n')
    site.owner.run('certbot --nginx -d shop.example.test; hactl apply')
    site.standby.run('nginx -T | grep live/shop.example.test')


@harmless
def test_certbot_tries_to_renew_on_the_standby(site):
    assert not site.standby.succeeds(RENEW), 'the challenge has reached the standby'
    site.renew()


@only(Moving)  # certbot's own server needs port 80, which nginx would have on the standby
@harmless
def test_the_standby_has_a_certificate_of_its_own_for_a_while(site):
    site.standby.run('certbot certonly --standalone --no-directory-hooks -d node2.example.test')
    site.renew()
    site.standby.run('test -s /etc/letsencrypt/live/node2.example.test/privkey.pem; '
                     'certbot delete --cert-name node2.example.test')


@only(Moving)  # the address would leave the host before the challenge
@harmless
def test_certbot_stops_nginx_to_use_its_port(site):
    site.disturb(lambda host: host.run(STANDALONE.format(name=f'{host.name}.example.test')))
    site.owner.run('hactl', 'apply')


@harmless
def test_the_gateway_changes(site):
    site.outside.run('ip address add 10.77.0.254/24 dev eth0')
    site.pair.on_both(f'ip route replace default nexthop via {OUTSIDE} nexthop via 10.77.0.254; sleep 3; '
                      'ip route replace default via 10.77.0.254')
    site.disturb(f'ip route del default; sleep 4; ip route add default via {OUTSIDE}')


@harmless
def test_a_vpn_comes_and_goes(site):
    routes = 'for to in 0.0.0.0/1 128.0.0.0/1; do ip route {0} $to via 10.77.1.3; done'
    site.owner.run(f'{routes.format("add")}; sleep {AFTERMATH}; {routes.format("del")}')


@harmless
def test_the_default_route_goes_to_a_table_of_its_own(site):
    site.owner.run(f'ip route add default via {OUTSIDE} table 100; ip rule add pref 40000 lookup 100; '
                   f'ip route del default; sleep {AFTERMATH + 5}')
    site.wait_well()
    site.owner.run(f'ip route add default via {OUTSIDE}; ip rule del pref 40000')


@harmless
def test_a_firewall_and_fail2ban_are_turned_on(site):
    commands = 'ufw allow 22,80,443/tcp; ufw allow 694/udp; ufw --force enable; ufw reload'
    site.standby.run(commands)
    site.disturb(commands)
    site.owner.write('/etc/fail2ban/jail.local', '[nginx-bad-request]\nenabled = true\nmaxretry = 1\nbackend = auto\n'
                                                 'banaction = ufw\n')
    site.owner.run(f'systemctl start fail2ban; sleep {2 * AFTERMATH}')
    banned = site.owner.run('fail2ban-client get nginx-bad-request banip; systemctl stop fail2ban').strip()
    assert not banned, f'fail2ban has banned {banned}'


@only(Moving)  # nginx hangs on a frozen disk, which would move the address
@harmless
def test_a_snapshot_freezes_each_disk(site):
    site.pair.freeze_disk(site.standby, 3)
    site.pair.freeze_disk(site.owner, 15)


@harmless
def test_a_worker_exits_after_each_batch(site):
    site.plain_client.wait_served(site.pair.plain)
    for host in site.pair.plain, site.owner, site.standby:
        host.write('/etc/systemd/system/worker.service', WORKER)
        host.run(': >/run/batches; systemctl daemon-reload')
    site.pair.plain.run('systemctl', 'start', 'worker')
    site.add_worker()
    for host in site.pair.plain, site.owner:
        site.pair.wait(lambda host=host: len(host.run('cat', '/run/batches')) >= 10, f'{host.name} does ten batches')
    site.wait_well()
    site.remove_worker()
    site.pair.plain.run('systemctl', 'stop', 'worker')


@harmless
def test_nothing_happens_for_a_minute(site):
    time.sleep(60 - AFTERMATH)


def test_the_standby_serves_the_newest_certificate_when_the_lease_ends(site):
    newest = site.renew()
    site.owner.run('ip route del default; ip address del 10.77.0.1/24 dev eth0')
    site.client.wait_served(site.standby)
    assert site.served_certificate() == newest, 'clients get an old certificate'


def test_a_deployment_fails_and_is_taken_back(site):
    """The script must end as well as on the plain host, and the site must return without any other command."""
    site.plain_client.wait_served(site.pair.plain)
    at_once([site.pair.plain, site.owner, site.standby], lambda host: host.run(BAD_DEPLOYMENT))
    site.plain_client.wait_served(site.pair.plain)
    site.wait_served_by_any()


def test_the_name_of_a_backend_resolves_late(site):
    """The plain host stays down until an admin starts nginx. The pair has to return by itself."""
    plain = site.pair.plain
    site.plain_client.wait_served(plain)
    everyone = [plain, site.owner, site.standby]
    for host in everyone:
        host.write('/etc/nginx/conf.d/app.conf', 'upstream app { server backend.test:8000; }\n')
    for host in everyone:
        host.call('systemctl', 'restart', 'nginx')
    time.sleep(15)
    assert set(site.client.answers(time.monotonic() - 3)) <= {'-'}, 'nginx has started without the name'
    for host in everyone:
        host.append('/etc/hosts', f'{OUTSIDE} backend.test')
    site.wait_served_by_any()
    assert plain.show('nginx', 'ActiveState') == 'failed', 'the plain host has returned by itself'
