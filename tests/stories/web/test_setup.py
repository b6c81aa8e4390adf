"""What `hactl init` sets up for a web server, on both hosts or on the owner only."""
import json
import time

from hosts.host import UNIT
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait
from stories import recipes

PAGE = 'docs/guide/web-pair.md'
SITE = '/etc/nginx/conf.d/bound.conf'
BOUND_SITE = f'server {{ listen {ADDRESS}:8080; return 200 bound; }}\n'
DROP_INS = '/etc/systemd/system/nginx.service.d'
# It notes whether its host still has the address when it is stopped.
WITNESS = '''[Service]
{kind}
ExecStop=
ExecStop=/bin/sh -c 'echo %n $(ip -o address show to {address} scope global | wc -l) >>/srv/test/stops'
[Install]
WantedBy=multi-user.target
'''
RELEASED_DROP_IN = '''# Written by hactl. At a shutdown, this unit and the other ordinary services, which may
# be its backends, run until the floating address and its connections have left.
[Unit]
Wants=ha-suite-hold@%n.service ha-suite-hold@multi-user.target.service

# After a crash, the service is back before the address would move.
[Service]
Restart=on-failure
RestartSec=10ms
'''
# Until its child has opened the pipe, the kernel shows it in the state D, as if it waited for a disk.
WAITER = """import os
os.posix_spawn('/bin/true', ['true'], {}, file_actions=[(os.POSIX_SPAWN_OPEN, 0, '/run/disk', os.O_RDONLY, 0)])
"""


def line_of(node, name, begins):
    return next(line for line in node.run('cat', f'/etc/ha.d/{name}').splitlines() if line.startswith(begins))


def start_afresh(pair):
    recipes.forget_pair(pair)
    for node in pair.nodes.values():
        node.run('sh', '-c', f'systemctl disable --now --quiet nginx; rm -rf {DROP_INS}; systemctl daemon-reload')
    return pair.nodes.values()


def refuses_binding(node):
    node.write(SITE, BOUND_SITE)
    code, said = node.call('hactl', 'apply', '--files', 'nginx')
    assert code != 0 and 'ip_nonlocal_bind' in said, f'{code}: {said}'
    node.run('sh', '-c', f'rm {SITE}; systemctl reload nginx')


def test_the_first_five_minutes_work_as_the_readme_says(pair):
    recipes.play_the_first_five_minutes(pair)


def test_a_new_site_survives_a_failover_unless_the_service_dies_of_it(pair):
    owner, standby = pair.owner_and_standby()
    site, dies = '/etc/nginx/conf.d/added.conf', '/run/systemd/system/nginx.service.d/dies.conf'
    # nginx also listens on all addresses, so it does not bind this one.
    owner.append(site, f'server {{ listen {ADDRESS}:80; return 200 added; }}')
    owner.run('mkdir', '-p', dies.rpartition('/')[0])
    owner.append(dies, '[Service]\nExecReload=\nExecReload=/usr/bin/systemd-run --on-active=200ms '
                 '--timer-property=AccuracySec=1ms /bin/kill $MAINPID')
    owner.run('systemctl', 'daemon-reload')
    code, said = owner.call('hactl', 'apply', '--files', 'nginx')
    assert code == 3 and standby.call('test', '-e', site)[0] != 0, f'{code}: {said}'
    owner.run('sh', '-c', f'rm {dies}; systemctl daemon-reload')
    recipes.wait_for_page(standby, '/', 'added')
    owner.run('hactl', 'apply')
    owner.power_off()
    recipes.wait_for_page(standby, '/', 'added')
    pair.boot(owner)
    standby.wait_well()
    standby.run('sh', '-c', f'rm {site}; hactl apply')
    assert owner.call('test', '-e', site)[0] != 0, 'the removal has not travelled'


def test_init_takes_the_instance_behind_a_wrapper_and_checks_its_port(pair):
    first, _ = start_afresh(pair)
    first.write('/etc/systemd/system/mail.service', '[Unit]\nWants=mail@a.service\n'
                '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n')
    first.write('/etc/systemd/system/mail@.service', '[Unit]\nPartOf=mail.service\n'
                '[Service]\nExecStart=python3 -m http.server -b 0.0.0.0 2525\n')
    first.run('systemctl daemon-reload; systemctl start mail')
    wait(lambda: ':2525' in first.run('ss', '-ltn'), 'the server listens')
    init = ['hactl', 'init', '--address', f'{ADDRESS}/24', '--peer', 'node2', '--config-dir', '/run/mail']

    def services():
        found = json.loads(first.run('hactl', 'check', '--json', '/run/mail'))['services']
        return [(one['service'], one['runs_on'], one['checked']) for one in found]

    for words, runs_on in (['--on-both', 'mail'], 'all'), (['mail.service'], 'owner'):
        first.run('rm', '-rf', '/run/mail')
        first.run(*init, *words)
        assert services() == [('mail@a.service', runs_on, 'queue')], services()
    first.run('sed', '-i', '/^health/d; s/mail@a/mail/', '/run/mail/ha.cf', '/run/mail/haresources')
    assert services() == [('mail.service', 'owner', 'nothing')], services()
    first.run(*init, 'mail.service')  # files that name the wrapper still match these arguments
    first.run('systemctl stop mail; rm -r /run/mail /etc/systemd/system/mail*; systemctl daemon-reload')


def test_a_server_that_binds_the_address_starts_after_it(pair):
    first, _ = start_afresh(pair)
    init = ['hactl', 'init', '--address', f'{ADDRESS}/24', '--peer', 'node2']
    first.write(SITE, BOUND_SITE)
    code, said = first.call(*init, '--on-both', 'nginx')
    assert code == 6 and 'ip_nonlocal_bind' in said, f'{code}: {said}'
    first.run(*init, 'nginx.service')
    first.run('rm', SITE)
    assert line_of(first, 'haresources', 'node1').endswith('/24 nginx.service'), 'nginx starts before its address'


def test_a_server_that_moves_starts_first_and_is_restarted_if_it_hangs(pair):
    start_afresh(pair)
    recipes.create_pair(pair, recipes.Recipe('A web server and its address'))
    owner, standby = pair.owner_and_standby()
    assert line_of(owner, 'haresources', 'node1').endswith(f'nginx.service {ADDRESS}/24'), 'the address comes first'
    assert standby.show('nginx', 'ActiveState') == 'inactive', 'nginx runs on the standby'
    refuses_binding(owner)
    # The test need not wait as long as a real server may.
    owner.run('sh', '-c', "sed -i 's/interval=2s fall=5/interval=500ms fall=4/' /etc/ha.d/ha.cf; hactl apply")
    owner.wait_well()
    began = time.monotonic()
    owner.run('systemctl', 'kill', '--signal=STOP', 'nginx')
    pair.journal(owner, 'resource-failed', began)
    owner.call('systemctl', 'kill', '--signal=CONT', 'nginx')  # or its stop would take ten seconds
    recipes.wait_for_page(standby, '/', 'nginx')
    assert pair.wait_for_owner() is owner, 'the group has moved'


def test_a_server_in_another_slice_is_not_restarted_while_it_waits_for_a_disk(pair):
    owner, _ = pair.owner_and_standby()
    owner.write(f'{DROP_INS}/slice.conf', '[Service]\nSlice=web.slice\n')
    owner.run('systemctl daemon-reload; hactl cleanup; hactl restart nginx')
    owner.wait_well()
    run = owner.show('nginx', 'InvocationID')
    owner.run('sh', '-ec', 'mkfifo /run/disk; echo $$ >/sys/fs/cgroup/web.slice/nginx.service/cgroup.procs; '
                           'python3 -c "$0" </dev/null >/dev/null 2>&1 &', WAITER)
    owner.run('pkill', '-STOP', '-x', 'nginx')
    wait(lambda: 'waiting for a disk' in owner.call('hactl', 'health')[1], 'the check has no result')
    assert owner.show('nginx', 'InvocationID') == run, 'nginx was restarted'
    owner.run(f'pkill -CONT -x nginx; : >/run/disk; rm {DROP_INS}/slice.conf; systemctl daemon-reload')
    owner.wait_well()


def test_the_check_does_not_stop_a_group_that_has_nowhere_to_go(pair):
    owner, standby = pair.owner_and_standby()
    owner.append('/etc/ha.d/ha.cf', 'restarts 0')
    owner.run('hactl', 'apply')
    owner.wait_well()
    standby.run('systemctl', 'stop', UNIT)
    run = owner.show('nginx', 'InvocationID')
    owner.run('systemctl', 'kill', '--signal=STOP', 'nginx')
    wait(lambda: 'health-fails' in owner.problems(), 'the hang is reported')
    owner.run('systemctl', 'kill', '--signal=CONT', 'nginx')
    wait(lambda: 'health-fails' not in owner.problems(), 'the check passes again')
    standby.run('systemctl', 'start', UNIT)
    owner.wait_well()
    assert owner.show('nginx', 'InvocationID') == run, 'nginx was stopped'


def test_the_preview_names_a_running_service_that_a_new_group_would_stop(pair):
    owner, _ = pair.owner_and_standby()
    for node in pair.nodes.values():
        for unit in 'cache', 'queue':
            node.append(f'/run/systemd/system/{unit}.service', '[Service]\nExecStart=/bin/sleep infinity')
        node.run('systemctl', 'daemon-reload')
    owner.append('/etc/ha.d/haresources', f'{owner.name} more = cache.service queue.service')
    before = owner.run('hactl', 'apply', '--dry-run')
    owner.run('systemctl', 'start', 'queue')
    after = owner.run('hactl', 'apply', '--dry-run')
    owner.run('systemctl stop queue; sed -i "/ more = /d" /etc/ha.d/haresources')
    added = [after.count(unit) - before.count(unit) for unit in ('cache.service', 'queue.service')]
    assert added == [0, 1], after


def test_the_pair_changes_over_without_a_restart_of_its_server(pair):
    owner, standby = pair.owner_and_standby()
    run = owner.show('nginx', 'InvocationID')
    command = recipes.Recipe('An existing cluster', PAGE).shows('hactl init').split()
    assert standby.call(*command)[0] == 6, 'the standby has accepted the command'
    owner.run(*command, '--dry-run')
    assert standby.show('nginx', 'ActiveState') == 'inactive', 'a dry run has started nginx'
    owner.run(*command)
    changed = owner.run('cat', '/etc/ha.d/ha.cf')
    standby.run(*command)
    for node in owner, standby:
        assert node.run('cat', '/etc/ha.d/ha.cf') == changed, 'the second run has changed ha.cf'
        wanted = recipes.Recipe('Setting it up', PAGE).shows('health nginx').splitlines()
        assert all(line in changed.splitlines() for line in wanted), changed
        assert '--on-both' not in node.run('hactl', 'check'), 'the unit is not prepared'
        assert node.show('nginx', 'ActiveState') == 'active', f'nginx does not run on {node.name}'
    owner.wait_well()
    assert owner.show('nginx', 'InvocationID') == run, 'nginx was restarted'


def test_join_tells_of_a_standby_that_lacks_the_site(pair):
    _, second = start_afresh(pair)
    second.run('mv', '/var/www/html', '/var/www/away')
    said = recipes.init_and_join(pair, recipes.Recipe('Setting it up', PAGE))
    second.run('mv', '/var/www/away', '/var/www/html')
    assert ' 200 ' in said and ' 404 ' in said, said


def test_init_and_join_prepare_the_server_on_both_hosts(pair):
    first, second = start_afresh(pair)
    recipe = recipes.Recipe('Setting it up', PAGE)
    init = recipe.shows('hactl init').split()
    first.run(*init, '--dry-run')
    assert first.call('hactl', 'init', '--address', f'{ADDRESS}/24', '--on-both', 'nothing')[0] == 6, 'no such unit'
    assert first.call(*init, '--on-both', '../x')[0] == 2, 'a path is taken for a unit'
    first.run('test', '!', '-e', DROP_INS)
    assert first.show('nginx', 'ActiveState') == 'inactive', 'nginx was started'
    for node in first, second:
        node.run('sh', '-c', ': >/var/log/nginx/access.log; : >/var/log/nginx/error.log')
    said = recipes.init_and_join(pair, recipe)
    assert 'HTTP status' not in said, said
    urls = []
    for node in first, second:
        lines = node.run('cat', '/etc/ha.d/ha.cf').splitlines()
        assert all(line in lines for line in recipe.shows('health nginx').splitlines()), lines
        state = [node.show('nginx', name) for name in ('ActiveState', 'UnitFileState', 'Restart')]
        assert state == ['active', 'enabled', 'on-failure'], f'{node.name}: {state}'
        # Only hactl join asks for a page, and by a URL that a cache would give to no visitor.
        asked = [line.split()[6] for line in node.run('cat', '/var/log/nginx/access.log').splitlines()]
        assert len(asked) == 1 and asked[0].startswith('/?') and asked[0] not in urls, asked
        urls += asked
    assert ' host=' in first.run('cat', '/run/init'), 'init offers no line against errors'
    first.run(*init, '--peer', second.name)
    assert first.call('hactl', 'init', '--peer', second.name, 'nginx.service')[0] == 6, 'the other form was accepted'
    refuses_binding(pair.owner_and_standby()[0])


def test_the_line_that_check_offers_notices_the_errors_of_a_named_site(pair):
    owner, standby = pair.owner_and_standby()
    ha_cf = owner.run('cat', '/etc/ha.d/ha.cf')
    line, = (line for line in owner.run('hactl', 'check').splitlines() if ' host=' in line)
    owner.write(SITE, 'server { listen 80; server_name shop.example; '
                'if (-f /run/broken) { return 502; } return 200; }\n')
    owner.append('/etc/ha.d/ha.cf', line.strip().replace('www.example.org', 'shop.example'))
    owner.run('hactl', 'apply')
    owner.wait_well()
    assert ' host=' not in owner.run('hactl', 'check'), 'the line is offered again'
    owner.run('touch', '/run/broken')
    pair.wait(lambda: ADDRESS in standby.run('ip address'), 'the address leaves the site that fails')
    owner.run('rm', '/run/broken')
    standby.wait_well()
    standby.run('rm', SITE)
    standby.write('/etc/ha.d/ha.cf', ha_cf)
    standby.run('hactl', 'apply')
    standby.wait_well()


def test_the_rehearsal_only_names_a_further_port_that_the_firewall_closes(pair):
    owner, _ = pair.owner_and_standby()
    for node in pair.nodes.values():
        node.run('nft', 'table inet own { chain in { type filter hook input priority 0; '
                 'iifname != lo tcp dport 8080 drop; }; }')
    owner.write(SITE, 'server { listen 8080; return 200 statistics; }\n')
    owner.run('hactl', 'apply')
    owner.wait_well()
    code, said = owner.call('hactl', 'rehearse', '--yes', '--json')
    for node in pair.nodes.values():
        node.run('nft', 'delete table inet own')
    owner.run('rm', SITE)
    owner.run('hactl', 'apply')
    assert code == 0 and all('8080' in step['asked'] for step in json.loads(said)['steps'][-2:]), said
    owner.wait_well()


def test_systemd_restarts_a_killed_server_and_a_lost_port_moves_the_address_once(pair):
    owner, standby = pair.owner_and_standby()
    standby.run('systemctl', 'kill', '--signal=KILL', 'nginx')
    wait(lambda: standby.show('nginx', 'NRestarts') == '1', 'systemd restarts nginx')
    owner.wait_well()
    change_port = "sed -i --follow-symlinks 's/{} default/{} default/' /etc/nginx/sites-enabled/*; nginx -s reload"
    owner.run('sh', '-c', change_port.format(80, 81))
    wait(lambda: pair.owner() is standby, 'the address leaves the closed port')
    standby.run('sh', '-c', change_port.format(80, 81))
    wait(lambda: 'correct line' in owner.call('hactl', 'status')[1], 'the remedy names the line')
    assert pair.wait_for_owner() is standby, 'the address has moved to a node that is no better'
    for node in standby, owner:
        node.run('sh', '-c', change_port.format(81, 80))
        wait(lambda: node.succeeds('hactl health test'), 'the port is back')
    owner.wait_well()
    owner.run('hactl', 'move', ADDRESS, owner.name)
    owner.wait_well()


def test_a_unit_with_on_failure_keeps_its_start_limit(pair):
    _, standby = pair.owner_and_standby()
    path = f'{DROP_INS}/ha-suite-on-both.conf'
    present = standby.run('cat', path)
    standby.write(f'{DROP_INS}/mail.conf', '[Unit]\nOnFailure=mail.service\n')
    for prepare in ':', f'rm {path}':
        standby.run(f'{prepare}; systemctl daemon-reload; /usr/lib/ha-suite/write-drop-in nginx.service')
        standby.run('systemctl', 'daemon-reload')
        assert standby.show('nginx', 'StartLimitIntervalUSec') != '0'
        assert standby.show('nginx', 'Restart') == 'on-failure'
    standby.write(path, present)
    standby.run(f'rm {DROP_INS}/mail.conf; systemctl daemon-reload')


def test_a_server_keeps_trying_to_start_also_after_the_drop_in_of_0_4_0(pair):
    _, standby = pair.owner_and_standby()
    path = f'{DROP_INS}/ha-suite-on-both.conf'
    present = standby.run('cat', path)
    for before, after in (RELEASED_DROP_IN + '# mine\n',) * 2, (RELEASED_DROP_IN, present):
        standby.write(path, before)
        standby.run('systemctl daemon-reload; /usr/lib/ha-suite/write-drop-in nginx.service')
        assert standby.run('cat', path) == after, standby.run('cat', path)
    standby.run('systemctl', 'daemon-reload')

    standby.write(SITE, 'typo;\n')
    for _ in range(6):  # systemd's own limit is five starts
        assert standby.call('systemctl', 'restart', 'nginx')[0] != 0, 'nginx starts with a typo'
    standby.run(f'rm {SITE}; systemctl restart nginx')
    standby.write(SITE, 'typo;\n')
    standby.call('systemctl', 'restart', 'nginx')
    wait(lambda: 'sleep 2' in standby.call('systemctl', 'status', '--lines=0', 'nginx')[1], 'the tries have pauses')
    standby.run('rm', SITE)
    wait(lambda: standby.show('nginx', 'ActiveState') == 'active', 'nginx starts by itself')
    standby.wait_well()


def test_the_address_leaves_a_server_that_hangs(pair):
    owner, standby = pair.owner_and_standby()
    began = time.monotonic()
    owner.run('systemctl', 'kill', '--signal=STOP', 'nginx')
    pair.address_change('+', began, standby)
    owner.run('systemctl', 'kill', '--signal=CONT', 'nginx')
    owner.wait_well()


def test_at_a_shutdown_the_address_leaves_before_the_server_and_its_backend(pair):
    owner, standby = pair.owner_and_standby()
    owner.write(f'{DROP_INS}/test.conf', WITNESS.format(kind='', address=ADDRESS))
    owner.write('/etc/systemd/system/backend.service', WITNESS.format(kind='ExecStart=sleep 1d', address=ADDRESS))
    owner.run('systemctl', 'enable', '--now', '--quiet', 'backend')
    owner.call('systemctl', 'poweroff')
    owner.wait_gone()
    stops = sorted(standby.run('cat', '/srv/test/stops').splitlines())
    assert stops == ['backend.service 0', 'nginx.service 0'], stops
    pair.boot(owner)
    owner.wait_well()
    assert pair.wait_for_owner() is standby, 'the address has failed back'
    owner.run('sh', '-c', f'systemctl disable --now --quiet backend; rm {DROP_INS}/test.conf; systemctl daemon-reload')
    for node in pair.nodes['node2'], pair.nodes['node1']:
        owner.run('hactl', 'move', 'nginx', '--back' if node.name == 'node1' else node.name)
        assert pair.wait_for_owner() is node, f'the address is not on {node.name}'


def test_certbot_renews_only_on_the_owner(pair):
    owner, standby = pair.owner_and_standby()
    for node in owner, standby:
        node.run('mkdir', '-p', '/etc/letsencrypt')
        node.write('/etc/systemd/system/certbot.service', '[Service]\nType=oneshot\n'
                   'ExecStart=touch /etc/letsencrypt/%H\nExecStart=/etc/letsencrypt/renewal-hooks/deploy/ha-suite\n')
    owner.run('sh', '-c', "sed -i 's,^files nginx,& /etc/letsencrypt,' /etc/ha.d/ha.cf; hactl apply")
    owner.wait_well()
    prepare = recipes.Recipe('Renewing certificates', 'docs/guide/files.md').shows('hactl init --certbot').split()
    for node, other in (owner, standby), (standby, owner):
        node.run(*prepare[:-1], other.name)
    for node in standby, owner:
        node.run('systemctl', 'start', 'certbot')
    assert standby.run('ls', '/etc/letsencrypt').split() == [owner.name, 'renewal-hooks'], 'the wrong host has renewed'
    assert 'standalone' not in owner.run('hactl', 'check'), 'a warning without a cause'
    owner.write('/etc/letsencrypt/renewal/www.conf', '[renewalparams]\nauthenticator = standalone\n')
    assert 'renewal/www.conf' in owner.run('hactl', 'check'), 'a renewal that stops nginx is not named'
    start_afresh(pair)
    standby.run('systemctl', 'start', 'certbot')
    standby.run('test', '-e', f'/etc/letsencrypt/{standby.name}')
    for node in owner, standby:
        node.run('sh', '-c', 'rm -r /etc/letsencrypt /etc/systemd/system/certbot.service*')


def test_init_names_the_files_of_nginx_and_join_marks_its_own_as_new(pair):
    first, second = pair.nodes.values()
    recipes.forget_pair(pair)
    first.run('sh', '-c', 'mkdir -p /etc/letsencrypt')
    pair.begin(first, 'hactl', 'init', '--no-start', '--address', f'{ADDRESS}/24', 'nginx.service')
    assert '/var/lib/ha-suite/replaced-files' in second.run(*pair.invitation(first), '--no-start'), 'join is silent'
    line = 'files nginx /etc/nginx /etc/letsencrypt test="nginx -t" reload=nginx.service'
    for node in first, second:
        assert line in node.run('cat', '/etc/ha.d/ha.cf').splitlines(), f'{node.name} lacks the line'
    modes = second.run('find', '/var/lib/ha-suite/group-files', '-printf', '%m ')
    assert modes.split() == ['700', '700', '600'], modes
    assert first.call('test', '-e', '/var/lib/ha-suite/group-files')[0] != 0, 'the first host has a record'
    assert line not in first.run('hactl', 'check'), 'a line is suggested that ha.cf has'
    first.run('sed', '-i', '/^files /d', '/etc/ha.d/ha.cf')
    assert line in first.run('hactl', 'check'), 'the line is not suggested'
    first.append('/etc/ha.d/ha.cf', f'{line} user=no-such-user')
    code, said = first.call('hactl', 'check')
    assert code == 6 and 'no-such-user' in said, f'{code}: {said}'
    first.call('rmdir', '/etc/letsencrypt')


def test_join_does_not_stop_a_site_that_only_its_host_has(pair):
    first, second = pair.nodes.values()
    site = '/etc/nginx/conf.d/shop.conf'
    recipes.forget_pair(pair)
    second.append(site, 'server { listen 8080; return 200 shop; }')
    second.run('systemctl', 'restart', 'nginx')

    def join(*options):
        pair.begin(first, 'hactl', 'init', '--address', f'{ADDRESS}/24', 'nginx.service')
        return second.call(*pair.invitation(first), *options)

    code, said = join()
    assert code == 6 and site in said and 'mime.types' not in said, f'{code}: {said}'
    assert second.show('nginx', 'ActiveState') == 'active', 'the site was stopped'
    second.run('test', '-e', site, '-a', '!', '-e', '/etc/ha.d/ha.cf')
    code, said = join('--replace-files')
    assert code == 0, f'{code}: {said}'
    first.wait_well()
    second.run('test', '!', '-e', site)


def test_haproxy_is_set_up_as_its_recipe_says(pair):
    recipe = recipes.Recipe('HAProxy on both hosts')
    pair.nodes['node1'].append('/etc/haproxy/haproxy.cfg', recipe.shows('frontend'))
    first, _ = recipes.create_pair(pair, recipe)
    first.append('/etc/ha.d/ha.cf', recipe.shows('health haproxy'))
    first.run('hactl', 'apply')
    first.wait_well()
    owner = pair.wait_for_owner()
    owner.run('systemctl', 'stop', 'haproxy')
    recipes.wait_for_page(owner, '/healthz', 'ready')


def test_a_second_address_and_fence_devices_are_added_as_the_recipes_say(pair):
    """The laboratory plays the failovers of these recipes, because it has a shared disk and a BMC."""
    recipe = recipes.Recipe('Two addresses, one for each host')
    first, second = start_afresh(pair)
    pair.on_both('systemctl disable --now haproxy; systemctl start nginx')
    creates, adds = recipe.shows('hactl init').splitlines()
    pair.begin(first, *creates.split())
    second.run(*pair.invitation(first))
    first.wait_well()
    second.run(adds)
    wait(lambda: recipes.SECOND_ADDRESS in second.run('ip', 'address'), 'node2 has its address')
    first.wait_well()

    recipe = recipes.Recipe('A database on a shared disk')
    began = time.monotonic()
    first.append('/etc/ha.d/ha.cf', recipe.shows('stonith_host'))
    first.run('hactl', 'apply', '--restart')  # as 'hactl edit' does
    second.run('pidof', 'hb-fence')
    pair.check_no_move(began)


def test_a_further_group_takes_one_command_and_only_the_named_groups_fail_back(pair):
    first, second = start_afresh(pair)
    pair.on_both('systemctl start nginx')
    recipes.create_pair(pair, recipes.Recipe('Setting it up', PAGE))
    began = time.monotonic()
    for node in first, second:
        # As Redis, it cannot reload, and its directory belongs to its user.
        node.write('/etc/systemd/system/shop.service', '[Service]\nExecStart=python3 -m http.server -b 0.0.0.0 2525\n')
        node.run('install -d -o www-data -g www-data /etc/shop; systemctl daemon-reload')
    first.write('/etc/shop/shop.conf', 'open\n')
    first.run('chown www-data: /etc/shop/shop.conf')
    first.run('systemctl start shop')
    wait(lambda: ':2525' in first.run('ss -Hltn'), 'the shop listens')
    second.run('hactl init --address 10.77.0.101/24 --name web2 --on-both nginx.service')
    first.run('hactl init --address 10.77.0.102/24 --files /etc/shop shop.service')
    assert first.call('hactl init --address 10.77.0.103/24 --on-both nginx')[0] != 0, 'two groups have one name'
    first.run('hactl status --check --wait shop')
    pair.wait_well()
    pair.check_no_move(began)
    assert second.run('cat /etc/shop/shop.conf') == 'open\n'
    checked = {(one['group'], one['runs_on'], one['checked'])
               for one in json.loads(first.run('hactl check --json'))['services']}
    assert checked == {('nginx', 'all', 'connection'), ('web2', 'all', 'connection'), ('shop', 'owner', 'queue')}

    def owners():
        return {group['address']: group['owner'] for group in second.status()['groups'] if group['served']}

    first.run("sed -i 's/^auto_failback.*/auto_failback on shop/' /etc/ha.d/ha.cf; hactl apply")
    first.run('systemctl', 'restart', UNIT)
    wait(lambda: owners() == {ADDRESS: 'node2', '10.77.0.101': 'node2', '10.77.0.102': 'node1'}, 'only shop is back')
