"""The page "An application on two hosts" (docs/guide/application.md), with Debian 12's MediaWiki.

It begins with one host that has pages and uploads, and takes its commands and lines from the manual. A client edits
and uploads all the time, and logs in again only after the migration. Because the hosts are emulated, they have all
packages from the beginning, and get long timers after `hactl join`. The pauses are printed, not judged.
"""
import time

import pytest

from hosts.qemu import LONG_PATIENCE
from hosts.qemu_images import DebianImage
from hosts.waiting import wait
from stories.guide import lines_in, manual, pasted
from stories.storage import drbd
from stories.storage.drbd_guide import LONG_TIMERS, GuidePair
from stories.web.wiki_client import PASSWORD, SITE, WikiClient

PACKAGES = ['drbd-utils', 'rsync', 'cron', 'nginx', 'php-fpm', 'php-pgsql', 'postgresql', 'mediawiki']
PAGE = 'application.md'
UPLOADS, JOBS, DEPLOYING = (PAGE, 'With uploads'), (PAGE, 'Scheduled jobs'), (PAGE, 'Deploying a new version')
MOST_COMMANDS = 8
SETTINGS = '/etc/mediawiki/LocalSettings.php'

FILES = {
    '/usr/local/bin/nightly': '#!/bin/sh\necho "${1:-cron}" >>/var/tmp/jobs; sync /var/tmp/jobs /var/tmp\n',
}
# What node1 has before the page begins.
ONE_SERVER = f'''runuser -u postgres -- psql -c "create user wiki password 'secret'"
runuser -u postgres -- createdb --owner wiki wiki
php /var/lib/mediawiki/maintenance/install.php --dbtype postgres --dbserver localhost --dbname wiki --dbuser wiki \
    --dbpass secret --server http://{SITE} --scriptpath '' --confpath /etc/mediawiki --skins Vector \
    --pass {PASSWORD} Wiki Admin
cat >>{SETTINGS} <<'END'
$wgEnableUploads = true;
$wgJobRunRate = 0;
if (file_exists('/usr/local/share/new-version')) wfLoadExtension('OATHAuth');
END
rm /etc/nginx/sites-enabled/default
cat >/etc/nginx/sites-enabled/wiki <<'END'
server {{
    listen 80;
    root /var/lib/mediawiki;
    location ~ \\.php$ {{ include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/php8.2-fpm.sock; }}
}}
END
systemctl reload nginx
systemctl enable --now mediawiki-jobrunner
'''
# Both hosts come from one image, whereas each installation makes a database cluster of its own.
SECOND_SERVER = 'pg_dropcluster --stop 15 main; pg_createcluster --start 15 main -- --no-sync'
# The image starts no timers.target.
TIMER = '''cd /etc/systemd/system
cat >nightly.timer <<END
[Timer]
OnCalendar={due}
AccuracySec=1s
Persistent=true
[Install]
WantedBy=multi-user.target
END
cat >nightly.service <<END
[Service]
Type=oneshot
User=www-data
PrivateNetwork=yes
ExecStart=/usr/local/bin/nightly timer
{condition}END
systemctl enable --now nightly.timer
'''


class WikiPair(GuidePair):
    patience = LONG_PATIENCE  # to disable three units, systemd is reloaded again and again


@pytest.fixture(scope='module')
def pair(build, scratch):
    image = DebianImage(build, scratch, 'bookworm', PACKAGES, [*drbd.MODULES, 'unix_diag'])
    with WikiPair(image, FILES, '64M') as pair:
        yield pair


@pytest.fixture(scope='module')
def client(pair):
    client = WikiClient('10.0.0.1', pair.note, LONG_PATIENCE)
    yield client
    client.done.set()


def check_serves(client, host):
    """That host has the group with its worker, takes writes, and has every one that was ever acknowledged."""
    wait(lambda: host.succeeds('hactl here app && systemctl is-active mediawiki-jobrunner'),
         f'{host.name} has the group', LONG_PATIENCE, 3)
    client.wait_writes()
    assert not client.lost()


def jobs_of(host):
    return sorted(host.call('cat /var/tmp/jobs 2>/dev/null')[1].split())


def test_one_host_has_a_wiki(pair, client):
    pair.boot()
    pair.node2.run(*pasted(SECOND_SERVER))
    pair.node1.run(*pasted(ONE_SERVER))
    client.log_in()
    client.wait_writes()
    client.pause()


def test_the_database_is_replicated(pair, client):
    pair.add_text(pair.node1, '/etc/postgresql/15/main/pg_hba.conf', manual(*UPLOADS, 'host wiki'))
    pair.follow(UPLOADS, 'node1#   hactl init')
    client.wait_writes()
    print(client.pause())
    pair.node1.run(LONG_TIMERS)


def test_the_uploads_come_onto_drbd(pair, client):
    pair.add_text(pair.node1, SETTINGS, manual(*UPLOADS, '$wgDBserver'))
    pair.make_the_disk()
    pair.follow(UPLOADS, 'node1# mount')
    pair.add_text(pair.node1, '/etc/ha.d/haresources', manual(*UPLOADS, 'node1 app'))
    pair.add_text(pair.node1, '/etc/ha.d/ha.cf', manual(*UPLOADS, 'files app'))
    client.wait_writes()
    client.pause()
    pair.follow(UPLOADS, 'node1# systemctl disable')
    client.wait_writes()  # still at node1's own address
    client.address = pair.address
    check_serves(client, pair.node1)
    print(client.pause())
    pair.wait_well()


def test_the_owner_runs_the_scheduled_jobs(pair):
    due = time.gmtime(int(pair.node1.run('date +%s')) + 210)  # each reload of systemd takes 30 s
    line = manual(*JOBS, '0 3').replace('0 3', f'{due.tm_min} {due.tm_hour}')
    timer = TIMER.format(due=time.strftime('%H:%M', due), condition=manual(*JOBS, '[Service]'))
    pair.commands.append('hactl here')
    for node in pair.both:
        pair.add_text(node, '/etc/cron.d/nightly', line)
        node.run(*pasted(timer))
    for node in pair.both:
        wait(lambda: node.succeeds('test $(systemctl show -P ConditionTimestampMonotonic nightly.service) != 0 && '
                                   'journalctl -u cron | grep "CMD.*hactl here"'),
             f'their time comes on {node.name}', LONG_PATIENCE, 10)
    pair.wait(lambda: jobs_of(pair.node1) == ['cron', 'timer'], 'node1 runs them', 2)


@pytest.mark.parametrize('group', ['app', 'db'])
def test_a_group_is_moved(pair, client, group):
    client.pause()
    pair.node1.run(f'hactl move {group} node2 --timeout 200')
    check_serves(client, pair.node2)
    pair.wait_well()
    print(client.pause())


def test_the_owner_reboots(pair, client):
    pair.node2.run('systemd-run --on-active=1 --timer-property=AccuracySec=1s systemctl reboot')
    wait(lambda: not pair.node2.is_on(), 'node2 goes down', LONG_PATIENCE, 1)
    pair.boot(pair.node2)
    check_serves(client, pair.node1)
    pair.wait_well()
    print(client.pause())


def test_a_new_version_is_deployed(pair, client):
    """apt has nothing newer, so an extension with a table of its own stands for the new version."""
    has_table = 'runuser -u postgres -- psql wiki -c "table mediawiki.oathauth_users"'
    assert not pair.node1.succeeds(has_table)
    for where, command in lines_in(manual(*DEPLOYING, 'node1# hactl')):
        pair.follow_line(where, command)
        if command.startswith('apt'):
            pair.nodes[where].run('touch /usr/local/share/new-version; sync')
    for node in pair.both:
        pair.wait(lambda: node.succeeds(has_table), f'{node.name} has the new table', 2)
    client.log_in()  # the updater has ended its session
    check_serves(client, pair.node1)
    pair.wait_well()
    print(client.pause())


def test_the_owner_loses_power(pair, client):
    client.wait_writes()
    pair.node1.power_off()
    check_serves(client, pair.node2)
    print(client.pause())
    pair.boot(pair.node1)
    pair.wait_well()
    check_serves(client, pair.node2)


def test_each_daily_job_has_run_once(pair):
    assert (jobs_of(pair.node1), jobs_of(pair.node2)) == (['cron', 'timer'], [])


def test_the_page_needs_few_commands(pair, client):
    print(f'{len(client.acknowledged)} writes; the page has {len(pair.commands)} commands of the suite, and '
          f'{len(pair.edited)} edits of files')
    assert len(pair.commands) <= MOST_COMMANDS
