"""What `hactl init` sets up for a web server, on both hosts or on the owner only."""
import json
import time

import cluster as c
import recipes
from cases import check
from everyday import WAIT_UNTIL_WELL

PAGE = 'docs/guide/web-pair.md'
SITE = '/etc/nginx/conf.d/bound.conf'
BOUND_SITE = f'server {{ listen {c.ADDRESS}:8080; return 200 bound; }}\n'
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


def problems(node):
    return {problem['id'] for problem in json.loads(node.run('hactl', 'status', '--json'))['problems']}


def line_of(node, name, begins):
    return next(line for line in node.run('cat', f'/etc/ha.d/{name}').splitlines() if line.startswith(begins))


def start_afresh(cluster):
    recipes.forget_pair(cluster)
    for node in cluster.nodes.values():
        node.run('sh', '-c', f'systemctl disable --now --quiet nginx; rm -rf {DROP_INS}; systemctl daemon-reload')
    return cluster.nodes.values()


def owner_and_standby(cluster):
    owner = cluster.wait_for_owner()
    return cluster.nodes[owner], cluster.nodes[cluster.other(owner)]


def refuses_binding(node):
    node.write(SITE, BOUND_SITE)
    code, said = node.call('hactl', 'apply', '--files', 'nginx')
    check(code != 0 and 'ip_nonlocal_bind' in said, f'{code}: {said}')
    node.run('sh', '-c', f'rm {SITE}; systemctl reload nginx')


def a_server_that_binds_the_address_starts_after_it(cluster):
    first, _ = start_afresh(cluster)
    init = ['hactl', 'init', '--address', f'{c.ADDRESS}/24', '--peer', 'node2']
    first.write(SITE, BOUND_SITE)
    code, said = first.call(*init, '--on-both', 'nginx')
    check(code == 6 and 'ip_nonlocal_bind' in said, f'{code}: {said}')
    first.run(*init, 'nginx.service')
    first.run('rm', SITE)
    check(line_of(first, 'haresources', 'node1').endswith('/24 nginx.service'), 'nginx starts before its address')


def init_takes_the_instance_behind_a_wrapper_and_checks_its_port(cluster):
    first, _ = start_afresh(cluster)
    first.write('/etc/systemd/system/mail.service', '[Unit]\nWants=mail@a.service\n'
                '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n')
    first.write('/etc/systemd/system/mail@.service', '[Unit]\nPartOf=mail.service\n'
                '[Service]\nExecStart=python3 -m http.server -b 0.0.0.0 2525\n')
    first.run('sh', '-ec', 'systemctl daemon-reload; systemctl start mail')
    cluster.poll(lambda: ':2525' in first.run('ss', '-ltn') or None, c.PATIENCE, 'the server listens')
    init = ['hactl', 'init', '--address', f'{c.ADDRESS}/24', '--peer', 'node2', '--config-dir', '/run/mail']

    def services():
        found = json.loads(first.run('hactl', 'check', '--json', '/run/mail'))['services']
        return [(one['service'], one['runs_on'], one['checked']) for one in found]

    for words, runs_on in (['--on-both', 'mail'], 'all'), (['mail.service'], 'owner'):
        first.run('rm', '-rf', '/run/mail')
        first.run(*init, *words)
        check(services() == [('mail@a.service', runs_on, 'queue')], services())
    first.run('sed', '-i', '/^health/d; s/mail@a/mail/', '/run/mail/ha.cf', '/run/mail/haresources')
    check(services() == [('mail.service', 'owner', 'nothing')], services())
    first.run(*init, 'mail.service')  # files that name the wrapper still match these arguments
    first.run('sh', '-ec', 'systemctl stop mail; rm -r /run/mail /etc/systemd/system/mail*; systemctl daemon-reload')


def a_server_that_moves_starts_first_and_is_restarted_if_it_hangs(cluster):
    start_afresh(cluster)
    recipes.create_pair(cluster, recipes.Recipe('A web server and its address'))
    owner, standby = owner_and_standby(cluster)
    check(line_of(owner, 'haresources', 'node1').endswith(f'nginx.service {c.ADDRESS}/24'), 'the address comes first')
    check(standby.show('nginx', 'ActiveState') == 'inactive', 'nginx runs on the standby')
    refuses_binding(owner)
    # The test need not wait as long as a real server may.
    owner.run('sh', '-c', "sed -i 's/interval=2s fall=5/interval=500ms fall=4/' /etc/ha.d/ha.cf; hactl apply")
    owner.run(*WAIT_UNTIL_WELL)
    began = time.monotonic()
    owner.run('systemctl', 'kill', '--signal=STOP', 'nginx')
    cluster.journal(owner.name, 'resource-failed', began)
    owner.call('systemctl', 'kill', '--signal=CONT', 'nginx')  # or its stop would take ten seconds
    recipes.wait_for_page(cluster, standby, '/', 'nginx')
    check(cluster.wait_for_owner() == owner.name, 'the group has moved')


def a_server_in_another_slice_is_not_restarted_while_it_waits_for_a_disk(cluster):
    owner, _ = owner_and_standby(cluster)
    owner.write(f'{DROP_INS}/slice.conf', '[Service]\nSlice=web.slice\n')
    owner.run('sh', '-ec', 'systemctl daemon-reload; hactl cleanup; hactl restart nginx')
    owner.run(*WAIT_UNTIL_WELL)
    run = owner.show('nginx', 'InvocationID')
    owner.run('sh', '-ec', 'mkfifo /run/disk; echo $$ >/sys/fs/cgroup/web.slice/nginx.service/cgroup.procs; '
                           'python3 -c "$0" </dev/null >/dev/null 2>&1 &', WAITER)
    owner.run('pkill', '-STOP', '-x', 'nginx')
    cluster.poll(lambda: 'waiting for a disk' in owner.call('hactl', 'health')[1] or None, c.PATIENCE,
                 'the check has no result')
    check(owner.show('nginx', 'InvocationID') == run, 'nginx was restarted')
    owner.run('sh', '-ec', f'pkill -CONT -x nginx; : >/run/disk; rm {DROP_INS}/slice.conf; systemctl daemon-reload')
    owner.run(*WAIT_UNTIL_WELL)


def the_check_does_not_stop_a_group_that_has_nowhere_to_go(cluster):
    owner, standby = owner_and_standby(cluster)
    recipes.append(owner, '/etc/ha.d/ha.cf', 'restarts 0')
    owner.run('hactl', 'apply')
    owner.run(*WAIT_UNTIL_WELL)
    standby.run('systemctl', 'stop', c.UNIT)
    run = owner.show('nginx', 'InvocationID')
    owner.run('systemctl', 'kill', '--signal=STOP', 'nginx')
    cluster.poll(lambda: 'health-fails' in problems(owner) or None, c.PATIENCE, 'the hang is reported')
    owner.run('systemctl', 'kill', '--signal=CONT', 'nginx')
    cluster.poll(lambda: 'health-fails' not in problems(owner) or None, c.PATIENCE, 'the check passes again')
    standby.run('systemctl', 'start', c.UNIT)
    owner.run(*WAIT_UNTIL_WELL)
    check(owner.show('nginx', 'InvocationID') == run, 'nginx was stopped')


def the_preview_names_a_running_service_that_a_new_group_would_stop(cluster):
    owner, _ = owner_and_standby(cluster)
    for node in cluster.nodes.values():
        for unit in 'cache', 'queue':
            recipes.append(node, f'/run/systemd/system/{unit}.service', '[Service]\nExecStart=/bin/sleep infinity')
        node.run('systemctl', 'daemon-reload')
    recipes.append(owner, '/etc/ha.d/haresources', f'{owner.name} more = cache.service queue.service')
    before = owner.run('hactl', 'apply', '--dry-run')
    owner.run('systemctl', 'start', 'queue')
    after = owner.run('hactl', 'apply', '--dry-run')
    owner.run('sh', '-ec', 'systemctl stop queue; sed -i "/ more = /d" /etc/ha.d/haresources')
    added = [after.count(unit) - before.count(unit) for unit in ('cache.service', 'queue.service')]
    check(added == [0, 1], after)


def the_pair_changes_over_without_a_restart_of_its_server(cluster):
    owner, standby = owner_and_standby(cluster)
    run = owner.show('nginx', 'InvocationID')
    command = recipes.Recipe('An existing cluster', PAGE).shows('hactl init').split()
    check(standby.call(*command)[0] == 6, 'the standby has accepted the command')
    owner.run(*command, '--dry-run')
    check(standby.show('nginx', 'ActiveState') == 'inactive', 'a dry run has started nginx')
    owner.run(*command)
    changed = owner.run('cat', '/etc/ha.d/ha.cf')
    standby.run(*command)
    for node in owner, standby:
        check(node.run('cat', '/etc/ha.d/ha.cf') == changed, 'the second run has changed ha.cf')
        check(all(line in changed.splitlines()
                  for line in recipes.Recipe('Setting it up', PAGE).shows('health nginx').splitlines()), changed)
        check('--on-both' not in node.run('hactl', 'check'), 'the unit is not prepared')
        check(node.show('nginx', 'ActiveState') == 'active', f'nginx does not run on {node.name}')
    owner.run(*WAIT_UNTIL_WELL)
    check(owner.show('nginx', 'InvocationID') == run, 'nginx was restarted')


def join_tells_of_a_standby_that_lacks_the_site(cluster):
    _, second = start_afresh(cluster)
    second.run('mv', '/var/www/html', '/var/www/away')
    said = recipes.init_and_join(cluster, recipes.Recipe('Setting it up', PAGE))
    second.run('mv', '/var/www/away', '/var/www/html')
    check(' 200 ' in said and ' 404 ' in said, said)


def init_and_join_prepare_the_server_on_both_hosts(cluster):
    first, second = start_afresh(cluster)
    recipe = recipes.Recipe('Setting it up', PAGE)
    init = recipe.shows('hactl init').split()
    first.run(*init, '--dry-run')
    check(first.call('hactl', 'init', '--address', f'{c.ADDRESS}/24', '--on-both', 'nothing')[0] == 6, 'no such unit')
    check(first.call(*init, '--on-both', '../x')[0] == 2, 'a path is taken for a unit')
    first.run('test', '!', '-e', DROP_INS)
    check(first.show('nginx', 'ActiveState') == 'inactive', 'nginx was started')
    for node in first, second:
        node.run('sh', '-c', ': >/var/log/nginx/access.log; : >/var/log/nginx/error.log')
    said = recipes.init_and_join(cluster, recipe)
    check('HTTP status' not in said, said)
    for node in first, second:
        lines = node.run('cat', '/etc/ha.d/ha.cf').splitlines()
        check(all(line in lines for line in recipe.shows('health nginx').splitlines()), lines)
        state = [node.show('nginx', name) for name in ('ActiveState', 'UnitFileState', 'Restart')]
        check(state == ['active', 'enabled', 'on-failure'], f'{node.name}: {state}')
        requests = node.run('cat', '/var/log/nginx/access.log').splitlines()
        check(len(requests) == 1, f'only hactl join should have asked for a page: {requests}')
    first.run(*init, '--peer', second.name)
    check(first.call('hactl', 'init', '--peer', second.name, 'nginx.service')[0] == 6, 'the other form was accepted')
    refuses_binding(owner_and_standby(cluster)[0])


def systemd_restarts_a_killed_server_and_a_lost_port_is_only_reported(cluster):
    owner, standby = owner_and_standby(cluster)
    standby.run('systemctl', 'kill', '--signal=KILL', 'nginx')
    cluster.poll(lambda: standby.show('nginx', 'NRestarts') == '1' or None, c.PATIENCE, 'systemd restarts nginx')
    owner.run(*WAIT_UNTIL_WELL)
    change_port = "sed -i --follow-symlinks 's/{} default/{} default/' /etc/nginx/sites-enabled/*; nginx -s reload"
    owner.run('sh', '-c', change_port.format(80, 81))
    cluster.poll(lambda: 'health-port-gone' in problems(standby) or None, c.PATIENCE, 'the port is missed')
    check(cluster.wait_for_owner() == owner.name, 'the address has moved')
    owner.run('sh', '-c', change_port.format(81, 80))
    owner.run(*WAIT_UNTIL_WELL)


def a_server_keeps_trying_to_start_also_after_the_drop_in_of_0_4_0(cluster):
    _, standby = owner_and_standby(cluster)
    path = f'{DROP_INS}/ha-suite-on-both.conf'
    present = standby.run('cat', path)
    for before, after in (RELEASED_DROP_IN + '# mine\n',) * 2, (RELEASED_DROP_IN, present):
        standby.write(path, before)
        standby.run('sh', '-ec', 'systemctl daemon-reload; /usr/lib/ha-suite/write-drop-in nginx.service')
        check(standby.run('cat', path) == after, standby.run('cat', path))
    standby.run('systemctl', 'daemon-reload')

    standby.write(SITE, 'typo;\n')
    for _ in range(6):  # systemd's own limit is five starts
        check(standby.call('systemctl', 'restart', 'nginx')[0] != 0, 'nginx starts with a typo')
    standby.run('sh', '-ec', f'rm {SITE}; systemctl restart nginx')
    standby.write(SITE, 'typo;\n')
    standby.call('systemctl', 'restart', 'nginx')
    cluster.poll(lambda: 'sleep 2' in standby.call('systemctl', 'status', '--lines=0', 'nginx')[1] or None,
                 c.PATIENCE, 'the tries have pauses')
    standby.run('rm', SITE)
    cluster.poll(lambda: standby.show('nginx', 'ActiveState') == 'active' or None, c.PATIENCE, 'nginx starts by itself')
    standby.run(*WAIT_UNTIL_WELL)


def the_rehearsal_only_names_a_further_port_that_the_firewall_closes(cluster):
    owner, _ = owner_and_standby(cluster)
    for node in cluster.nodes.values():
        node.run('nft', 'table inet own { chain in { type filter hook input priority 0; '
                 'iifname != lo tcp dport 8080 drop; }; }')
    owner.write(SITE, 'server { listen 8080; return 200 statistics; }\n')
    owner.run('hactl', 'apply')
    owner.run(*WAIT_UNTIL_WELL)
    code, said = owner.call('hactl', 'rehearse', '--yes', '--json')
    for node in cluster.nodes.values():
        node.run('nft', 'delete table inet own')
    owner.run('rm', SITE)
    owner.run('hactl', 'apply')
    check(code == 0 and all('8080' in step['asked'] for step in json.loads(said)['steps'][-2:]), said)
    owner.run(*WAIT_UNTIL_WELL)


def the_address_leaves_a_server_that_hangs(cluster):
    owner, standby = owner_and_standby(cluster)
    began = time.monotonic()
    owner.run('systemctl', 'kill', '--signal=STOP', 'nginx')
    cluster.address('+', began, standby.name)
    owner.run('systemctl', 'kill', '--signal=CONT', 'nginx')
    owner.run(*WAIT_UNTIL_WELL)


def at_a_shutdown_the_address_leaves_before_the_server_and_its_backend(cluster):
    owner, standby = owner_and_standby(cluster)
    owner.write(f'{DROP_INS}/test.conf', WITNESS.format(kind='', address=c.ADDRESS))
    owner.write('/etc/systemd/system/backend.service', WITNESS.format(kind='ExecStart=sleep 1d', address=c.ADDRESS))
    owner.run('systemctl', 'enable', '--now', '--quiet', 'backend')
    owner.call('systemctl', 'poweroff')
    owner.wait_gone()
    stops = sorted(standby.run('cat', '/srv/test/stops').splitlines())
    check(stops == ['backend.service 0', 'nginx.service 0'], stops)
    cluster.boot(owner.name)
    owner.run(*WAIT_UNTIL_WELL)
    check(cluster.wait_for_owner() == standby.name, 'the address has failed back')
    owner.run('sh', '-c', f'systemctl disable --now --quiet backend; rm {DROP_INS}/test.conf; systemctl daemon-reload')
    for node in cluster.nodes['node2'], cluster.nodes['node1']:
        owner.run('hactl', 'move', 'nginx', '--back' if node.name == 'node1' else node.name)
        check(cluster.wait_for_owner() == node.name, f'the address is not on {node.name}')


def certbot_renews_only_on_the_owner(cluster):
    owner, standby = owner_and_standby(cluster)
    for node in owner, standby:
        node.run('mkdir', '-p', '/etc/letsencrypt')
        node.write('/etc/systemd/system/certbot.service', '[Service]\nType=oneshot\n'
                   'ExecStart=touch /etc/letsencrypt/%H\nExecStart=/etc/letsencrypt/renewal-hooks/deploy/ha-suite\n')
    owner.run('sh', '-c', "sed -i 's,^files nginx,& /etc/letsencrypt,' /etc/ha.d/ha.cf; hactl apply")
    owner.run(*WAIT_UNTIL_WELL)
    prepare = recipes.Recipe('Renewing certificates', 'docs/guide/files.md').shows('hactl init --certbot').split()
    for node, other in (owner, standby), (standby, owner):
        node.run(*prepare[:-1], other.name)
    for node in standby, owner:
        node.run('systemctl', 'start', 'certbot')
    check(standby.run('ls', '/etc/letsencrypt').split() == [owner.name, 'renewal-hooks'], 'the wrong host has renewed')
    check('standalone' not in owner.run('hactl', 'check'), 'a warning without a cause')
    owner.write('/etc/letsencrypt/renewal/www.conf', '[renewalparams]\nauthenticator = standalone\n')
    check('renewal/www.conf' in owner.run('hactl', 'check'), 'a renewal that stops nginx is not named')
    start_afresh(cluster)
    standby.run('systemctl', 'start', 'certbot')
    standby.run('test', '-e', f'/etc/letsencrypt/{standby.name}')
    for node in owner, standby:
        node.run('sh', '-c', 'rm -r /etc/letsencrypt /etc/systemd/system/certbot.service*')


CASES = [init_takes_the_instance_behind_a_wrapper_and_checks_its_port,
         a_server_that_binds_the_address_starts_after_it, a_server_that_moves_starts_first_and_is_restarted_if_it_hangs,
         a_server_in_another_slice_is_not_restarted_while_it_waits_for_a_disk,
         the_check_does_not_stop_a_group_that_has_nowhere_to_go,
         the_preview_names_a_running_service_that_a_new_group_would_stop,
         the_pair_changes_over_without_a_restart_of_its_server, join_tells_of_a_standby_that_lacks_the_site,
         init_and_join_prepare_the_server_on_both_hosts,
         the_rehearsal_only_names_a_further_port_that_the_firewall_closes,
         systemd_restarts_a_killed_server_and_a_lost_port_is_only_reported,
         a_server_keeps_trying_to_start_also_after_the_drop_in_of_0_4_0, the_address_leaves_a_server_that_hangs,
         at_a_shutdown_the_address_leaves_before_the_server_and_its_backend, certbot_renews_only_on_the_owner]
