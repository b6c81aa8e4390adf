#!/usr/bin/env python3
"""The page "An application on two hosts" (docs/guide/application.md), with Debian 12's MediaWiki.

    application_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

The suite's packages are in BUILD_DIRECTORY/debs. It begins with one host that has pages and uploads, and takes its
commands and lines from the manual. A client edits and uploads all the time, and logs in again only after the
migration. Because the hosts are emulated, they have all packages from the beginning, and get long timers after
`hactl join`. The last line is "N passed, N failed".
"""
import base64
import contextlib
import os
import pathlib
import re
import sys
import tempfile
import time

import debian_pair
import drbd_pair
from debian_pair import PATIENCE, manual
from drbd_pair import NODES, SERVICE, call, eventually
from wiki_client import PASSWORD, SITE, WikiClient

PACKAGES = ['drbd-utils', 'rsync', 'cron', 'nginx', 'php-fpm', 'php-pgsql', 'postgresql', 'mediawiki']
PAGE = 'application.md'
UPLOADS, JOBS, DEPLOYING = (PAGE, 'With uploads'), (PAGE, 'Scheduled jobs'), (PAGE, 'Deploying a new version')
DISK = ('drbd.md', 'Making the disk')
MOST_COMMANDS = 8
SETTINGS = '/etc/mediawiki/LocalSettings.php'

FILES = {
    '/etc/drbd.d/global_common.conf': '''global { usage-count no; cmd-timeout-short 0; }
common { net { ping-timeout 100; timeout 90; } disk { c-plan-ahead 0; resync-rate 20M; } }
''',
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
LONG_TIMERS = '''sed -i 's/^keepalive.*/keepalive 2s/; s/^deadtime.*/deadtime 30s/; s/^warntime.*/warntime 15s/
    s/^initdead.*/initdead 60s/' /etc/ha.d/ha.cf
echo handover 30s >>/etc/ha.d/ha.cf
hactl apply --restart ha.cf'''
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


def lines_in(block):
    """Returns the host and the command of each line."""
    return [re.split('# +', line, maxsplit=1) for line in re.sub(r'\\\n *', '', block).splitlines()]


class Admin:
    """Does what the page says, and counts it."""

    def __init__(self, pair):
        self.pair = pair
        self.commands, self.edited, self.printed = [], set(), ''

    def adds(self, name, path, text):
        self.edited.add((name, path))
        return self.pair.does(name, f'echo {base64.b64encode(text.encode()).decode()} | base64 -d >>{path}')

    def text_of_init(self):
        self.printed = self.pair.run('node1', 'cat /run/init', quiet=True)[1]
        return self.printed

    def types(self, where, command):
        """The command has to succeed, and must not warn of anything."""
        if command.startswith(('hactl', 'hb-witness')):
            self.commands.append(command)
        if command.startswith('hactl init'):
            return self.pair.does(where, f'({command}; echo "exit $?") >/run/init 2>&1 &')
        if command.endswith(' ...'):
            pattern = rf'(?m)^ +({command.removesuffix("...")}.*)'
            if not eventually(lambda: re.search(pattern, self.text_of_init()), 1):
                return False
            command = re.search(pattern, self.printed)[1]
        if where == 'witness':
            self.pair.start_witness(command)
            return (eventually(lambda: '\nexit ' in self.text_of_init(), 1)
                    and self.is_calm(self.pair.run('node1', 'cat /run/init; grep -qx "exit 0" /run/init')))
        if command.startswith('rsync') and '--delete' not in command:
            # The service is running, and 24 says that one of its files has vanished.
            return self.pair.run(where, command)[0] in (0, 24)
        if 'update.php' in command:
            return self.pair.does(where, command)  # MediaWiki warns of its own indexes on any host
        return all(self.is_calm(self.pair.run(name, command)) for name in NODES if where in ('both', name))

    @staticmethod
    def is_calm(result):
        return result[0] == 0 and not re.search('(?i)warn(ing)?:', result[1])

    def follows(self, section, begins):
        for where, command in lines_in(manual(*section, begins)):
            yield f'{where}# {command}', self.types(where, command)


class WikiPair(debian_pair.DebianPair):
    DISKS = ('root', 'data')
    DATA = '64M'
    MEMORY = '1280'

    def make_disks(self, _files, _empty):
        for name in NODES:
            call('cp', '--sparse=always', self.image.scratch / 'disk', self.directory / f'{name}.root')
            call('truncate', f'--size={self.DATA}', self.directory / f'{name}.data')

    def reboots(self, name):
        self.run(name, 'systemd-run --on-active=1 --timer-property=AccuracySec=1s systemctl reboot')
        has_ended = eventually(lambda: self.hosts[name].process.poll() is not None, 1, PATIENCE)
        self.off(name)
        return has_ended and self.on(name)


def is_well(pair):
    return all(eventually(lambda name=name: pair.does(name, 'hactl status --check --wait --timeout 100'), 5, PATIENCE)
               for name in NODES)


def serves(pair, client, name):
    """That host has the group with its worker, takes writes, and has every one that was ever acknowledged."""
    has_group = 'hactl here app && systemctl is-active mediawiki-jobrunner'
    if not (eventually(lambda: pair.does(name, has_group), 3, PATIENCE) and client.writes()):
        return False
    lost = client.lost()
    pair.note('test', f'{name} lacks {len(lost)} of {len(client.acknowledged)} edits and uploads: {lost}')
    return not lost


def setting_up(pair, client, admin):
    yield 'pg_hba.conf', admin.adds('node1', '/etc/postgresql/15/main/pg_hba.conf', manual(*UPLOADS, 'host wiki'))
    yield from admin.follows(UPLOADS, 'node1#   hactl init')
    yield f'the client writes again after {client.pause()}', client.writes()
    yield 'the hosts get long timers', pair.pastes('node1', LONG_TIMERS)
    yield 'LocalSettings.php', admin.adds('node1', SETTINGS, manual(*UPLOADS, '$wgDBserver'))
    yield 'r0.res', all(admin.adds(name, '/etc/drbd.d/r0.res', manual(*DISK, 'resource r0')) for name in NODES)
    yield from admin.follows(DISK, 'both#')
    yield from admin.follows(UPLOADS, 'node1# mount')
    yield 'haresources', admin.adds('node1', '/etc/ha.d/haresources', manual(*UPLOADS, 'node1 app'))
    yield 'ha.cf', admin.adds('node1', '/etc/ha.d/ha.cf', manual(*UPLOADS, 'files app'))
    yield 'the client still writes', client.writes()
    client.pause()
    yield from admin.follows(UPLOADS, 'node1# systemctl disable')
    yield "the site answers at node1's own address", client.writes()
    client.address = '10.0.0.5'
    yield f'node1 serves all after {client.pause()}', serves(pair, client, 'node1')
    yield 'all is well', is_well(pair)


def scheduling(pair, admin):
    due = time.gmtime(int(pair.run('node1', 'date +%s')[1]) + 210)  # each reload of systemd takes 30 s
    line = manual(*JOBS, '0 3').replace('0 3', f'{due.tm_min} {due.tm_hour}')
    timer = TIMER.format(due=time.strftime('%H:%M', due), condition=manual(*JOBS, '[Service]'))
    admin.commands.append('hactl here')
    for name in NODES:
        yield f'{name} gets the jobs', admin.adds(name, '/etc/cron.d/nightly', line) and pair.pastes(name, timer)
    yield 'their time comes on both hosts', all(eventually(lambda name=name: pair.does(
        name, 'test $(systemctl show -P ConditionTimestampMonotonic nightly.service) != 0 && '
              'journalctl -u cron | grep "CMD.*hactl here"'), 10, PATIENCE) for name in NODES)
    yield 'node1 runs them', eventually(lambda: jobs_of(pair, 'node1') == ['cron', 'timer'], 2)


def jobs_of(pair, name):
    return sorted(pair.run(name, 'cat /var/tmp/jobs 2>/dev/null')[1].split())


def deploying(pair, admin):
    """apt has nothing newer, so an extension with a table of its own stands for the new version."""
    has_table = 'runuser -u postgres -- psql wiki -c "table mediawiki.oathauth_users"'
    yield 'the new table is not there yet', not pair.does('node1', has_table)
    for where, command in lines_in(manual(*DEPLOYING, 'node1# hactl')):
        yield f'{where}# {command}', (admin.types(where, command) and (
            not command.startswith('apt') or pair.does(where, 'touch /usr/local/share/new-version; sync')))
    yield 'both hosts have the new table', all(eventually(lambda name=name: pair.does(name, has_table), 2)
                                               for name in NODES)


def story(pair, client):
    admin = Admin(pair)
    yield 'both hosts boot', pair.on(*NODES)
    yield 'node1 has a wiki', pair.pastes('node2', SECOND_SERVER) and pair.pastes('node1', ONE_SERVER)
    yield 'the client logs in, edits and uploads', client.logs_in() and client.writes()
    client.pause()
    yield from setting_up(pair, client, admin)
    yield from scheduling(pair, admin)

    client.pause()
    yield 'the application is moved away from the database', pair.does('node1', 'hactl move app node2 --timeout 200')
    yield 'node2 serves all', serves(pair, client, 'node2')
    yield f'all is well after {client.pause()}', is_well(pair)
    yield 'the database follows', pair.does('node1', 'hactl move db node2 --timeout 200') and is_well(pair)
    yield 'node2 still serves all', serves(pair, client, 'node2')
    yield f'node2 reboots, after {client.pause()}', pair.reboots('node2')
    yield 'node1 serves all', serves(pair, client, 'node1')
    yield f'all is well after {client.pause()}', is_well(pair)

    yield from deploying(pair, admin)
    yield 'the client logs in again, because the updater has ended its session', client.logs_in()
    yield 'node1 serves all with the new version', serves(pair, client, 'node1')
    yield f'all is well after {client.pause()}', is_well(pair)

    yield 'the client has just written', client.writes()
    pair.off('node1')
    yield 'node1 loses power, and node2 serves all', serves(pair, client, 'node2')
    yield f'node1 returns, after {client.pause()}', pair.on('node1') and is_well(pair)
    yield 'the client still writes', serves(pair, client, 'node2')
    yield 'each daily job has run once', (jobs_of(pair, 'node1'), jobs_of(pair, 'node2')) == (['cron', 'timer'], [])
    yield (f'{len(client.acknowledged)} writes; the page has {len(admin.commands)} commands of the suite, and '
           f'{len(admin.edited)} edits of files'), len(admin.commands) <= MOST_COMMANDS


def play(pair):
    with pair, contextlib.closing(WikiClient('10.0.0.1', pair.note, PATIENCE)) as client:
        return debian_pair.play(pair, story(pair, client), 'cat /proc/drbd /run/init; timeout 60 hactl status')


def main():
    build, kernel = (pathlib.Path(a).resolve() for a in sys.argv[1:3])
    os.umask(0o022)
    with tempfile.TemporaryDirectory() as directory:
        image = debian_pair.Image(build / 'debs', kernel, 'bookworm', pathlib.Path(directory), PACKAGES,
                                  [*drbd_pair.MODULES, 'unix_diag'], FILES.items())
        drbd_pair.make_network()
        drbd_pair.ip(f'address add 10.0.0.3/24 dev net{SERVICE}')
        return play(WikiPair(image, {}))


if __name__ == '__main__':
    sys.exit(main())
