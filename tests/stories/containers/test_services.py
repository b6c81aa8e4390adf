"""The recipes for containers and for providers' addresses, with Debian's own programs.

node1 runs Debian 12 and node2 runs Debian 13, so both generations of each engine and of compose take part. The
providers are stand-ins on a third host.
"""
import pathlib
import re
import shutil

import pytest

from hosts import namespaces
from hosts.clean_pair import PACKAGES, WRITABLE_NETWORK, CleanPair, debs_in, prepare_root
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from hosts.waiting import wait
from stories import recipes
from stories.containers.stacks import STACK

PROGRAMS = ['docker.io', 'docker-compose', 'podman', 'podman-compose', 'netavark', 'iptables', 'nftables',
            'busybox-static', 'hcloud-cli', 'awscli', 'nginx', 'python3']
# No registry has the image. The worker waits for longer than the minute that other agents have for a start.
SHELL_STACK = '''services:
  web:
    image: localhost/web
    pull_policy: always
    command: /busybox httpd -f -p 80 -h /site
    environment: {RELEASE: "${RELEASE:-1}"}
    volumes: ["$PWD/site:/site:ro"]
    healthcheck: {test: [CMD, /busybox, test, "!", -e, /site/slow], start_period: 5m, interval: 2s}
    ports: ["80:80"]
    stop_signal: SIGKILL
    restart: always
  worker:
    image: localhost/web
    command: /busybox sleep 1000000
    depends_on: {web: {condition: service_healthy}}
    stop_signal: SIGKILL
    restart: on-failure
'''
WRAPPING_UNIT = '''[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/srv/app
ExecStart=/usr/bin/docker-compose up -d
'''
API = 'http://10.77.0.3:8000'
CLIENTS = {
    'hcloud': f'HCLOUD_ENDPOINT={API}/v1 HCLOUD_TOKEN={"x" * 64} exec /usr/bin/hcloud "$@"',
    'aws': 'AWS_EC2_METADATA_DISABLED=true AWS_MAX_ATTEMPTS=1 AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b '
           f'exec /usr/bin/aws --region eu-central-1 --endpoint-url {API} "$@"',
}


class Services(CleanPair):
    patience = 120

    def __init__(self, roots, packages, scratch):
        super().__init__(roots, packages, scratch)
        self.client = self.make_host('client', 3)


@pytest.fixture(scope='module')
def pair(build):
    roots = [prepare_root(build / f'roots/services-{suite}', suite, debs_in(build / 'debs'),
                          ['--no-install-recommends', *PROGRAMS, *more])
             for suite, more in (('bookworm', []), ('trixie', ['docker-cli']))]
    with namespaces.private() as scratch, Services(roots, build / 'debs', scratch) as pair:
        pair.boot(*pair.hosts)
        yield pair


def wait_well(pair):
    first = pair.nodes['node1']
    pair.wait(lambda: first.succeeds('hactl', 'status') and is_settled(first), 'all is well')


def is_settled(node):
    """A pair without an address and without a witness always has one problem."""
    status = node.status()
    return (status['groups'][0]['state'] == 'running' and all(each['in_view'] for each in status['nodes'])
            and node.problems() <= {'may-run-twice'})


def running(node, engine):
    return len(node.run(engine, 'ps', '--quiet').split())


def wait_served(pair, node):
    pair.wait(lambda: node.name in pair.client.call('curl', '-sm2', f'http://{ADDRESS}/name')[1], f'{node.name} serves')


def make_image(node, engine):
    node.run(f'cd /tmp; uname -n >name; cp /bin/busybox .; tar -c busybox name | {engine} import - localhost/web')


def create_pair(pair, init, haresources=None):
    """Returns what `hactl init` has printed."""
    first, second = pair.nodes.values()
    recipes.forget_pair(pair)
    pair.begin(first, *init.split(), '--no-start')
    second.run(*pair.invitation(first), '--no-start')
    for node in first, second:
        if haresources:
            node.write('/etc/ha.d/haresources', haresources)
        # The engines keep both processors busy.
        node.run("sed -i 's/^deadtime.*/deadtime 4s/; s/^warntime.*/monitor 2s/; /^keepalive/s/ .*/ 200ms/'"
                 ' /etc/ha.d/ha.cf; systemctl enable --now --quiet ha-suite')
    wait_well(pair)
    return first.run('cat', '/run/init')


def test_the_programs_are_installed(pair):
    def install(node):
        node.write('/etc/docker/daemon.json', '{"storage-driver": "vfs"}')
        node.write('/etc/containers/storage.conf', '[storage]\ndriver = "vfs"\nrunroot = "/run/containers/storage"\n'
                                                   'graphroot = "/var/lib/containers/storage"\n')
        node.write('/etc/containers/containers.conf', '[containers]\ndefault_ulimits = []\npids_limit = 0\n'
                                                      '[engine]\nruntime = "runc"\n')
        node.write('/etc/systemd/system/test-network.service.d/writable.conf', WRITABLE_NETWORK)
        node.write('/srv/app/docker-compose.yml', STACK)
        node.run(';'.join(WRITABLE_NETWORK.split("'")[1::2]))
        node.run(f'apt install --no-install-recommends {PACKAGES}/ha-suite_*.deb {" ".join(PROGRAMS)} '
                 '$(apt-cache pkgnames docker-cli); systemctl disable --now nginx')
        for engine in 'docker', 'podman':
            make_image(node, engine)

    at_once(pair.nodes.values(), install)


def test_a_unit_that_wraps_compose_is_recognized(pair):
    first = pair.nodes['node1']
    first.write('/etc/systemd/system/app.service', WRAPPING_UNIT)
    said = first.run('hactl', 'init', '--address', f'{ADDRESS}/24', '--peer', 'node2', 'app.service')
    assert 'Compose::/srv/app' in said, said
    assert 'Compose::/srv/app' in first.run('hactl', 'check', '--json'), 'hactl check does not name the replacement'


def play_with_containers(pair, engine, count):
    first, second = pair.nodes.values()
    wait_served(pair, first)
    assert (running(first, engine), running(second, engine)) == (count, 0), 'the containers are in the wrong places'

    first.run(f'{engine} kill $({engine} ps --quiet | head -1)')
    pair.wait(lambda: running(first, engine) == count, 'the dead container runs again')
    first.run('hactl', 'move', 'app', 'node2')
    wait_served(pair, second)
    assert running(first, engine) == 0, 'a container is left on the former owner'

    first.run(f'{engine} start $({engine} ps --all --quiet | head -1)')
    pair.wait(lambda: running(first, engine) == 0, 'the copy on the standby is stopped')

    second.power_off()
    wait_served(pair, first)
    pair.boot(second)
    assert running(second, engine) == 0, 'the engine has started the containers at boot'
    wait_well(pair)


def lose_image(pair, engine):
    first, second = pair.nodes.values()
    second.run(f'{engine} ps --all --quiet | xargs -r {engine} rm; {engine} rmi localhost/web')
    pair.wait(lambda: 'unit-missing' in first.problems(), 'the status names the standby')
    assert not first.succeeds('hactl', 'move', 'app', 'node2'), 'the group is moved to a node that cannot run it'
    make_image(second, engine)


def stop_and_remove(pair, engine):
    recipes.forget_pair(pair)
    for node in pair.nodes.values():
        assert running(node, engine) == 0, f'a container has outlived the suite on {node.name}'
        node.run(f'{engine} ps --all --quiet | xargs -r {engine} rm')


def containers_recipe(begins):
    return recipes.Recipe('A container or a compose stack').shows(begins).strip()


def test_a_stack_runs_with_docker(pair):
    create_pair(pair, containers_recipe('hactl init'))
    play_with_containers(pair, 'docker', 2)
    lose_image(pair, 'docker')
    wait_well(pair)


def test_only_the_container_that_has_ended_is_started_again(pair):
    first = pair.nodes['node1']

    def inspect(service, what):
        return inspect_service(first, service, what)

    web = inspect('web', '.State.StartedAt')
    first.write('/srv/app/docker-compose.yml', STACK.replace('sleep 1000000', 'sleep 2\n    restart: always'))
    first.run('cd /srv/app; docker-compose up -d')
    runs = set()
    pair.wait(lambda: runs.add(inspect('worker', '.State.StartedAt')) or len(runs) > 5,
              'the worker runs again and again')
    assert inspect('worker', '.HostConfig.RestartPolicy.Name') == 'no', 'Docker would start the worker at boot'
    first.write('/srv/app/docker-compose.yml', STACK)
    first.run('cd /srv/app; docker-compose up --no-start; sleep 8; docker-compose start')
    wait_well(pair)
    assert inspect('web', '.State.StartedAt') == web and running(first, 'docker') == 2, 'the web server was disturbed'


def test_the_stack_survives_the_work_of_its_admin(pair):
    first, second = pair.nodes.values()
    web = first.run('docker', 'ps', '--quiet', '--filter=name=web')
    for node in first, second:
        node.run('mkdir -p /srv/1 /srv/2/app; mv /srv/app /srv/1; ln -s 1/app /srv/app')
        node.write('/srv/2/app/docker-compose.yml', STACK.replace('worker:', 'tool:\n    profiles: [tools]'))
    first.run('cd /srv/app; docker-compose run -d worker; sleep 5; ln -sfn 2/app /srv/app; sleep 5; cd /srv/app;'
              'docker rm -f app_worker_1; docker-compose up -d --no-deps tool; sleep 8; docker kill app_tool_1;'
              'sleep 10')
    assert first.run('docker', 'ps', '--quiet', '--filter=name=web') == web and running(first, 'docker') == 2, \
        'the stack has been restarted'
    first.run('hactl', 'move', 'app', 'node2')
    assert running(first, 'docker') == 0, 'a container is left on the former owner'
    first.run('hactl', 'move', 'app', 'node1')  # its container remembers the former directory
    wait_served(pair, first)
    first.run('docker rm app_tool_1 $(docker ps --all --quiet --filter=name=_run_)')
    for node in first, second:
        node.run('rm /srv/app; mv /srv/1/app /srv')
    first.run('hactl', 'move', 'app', 'node2')
    first.run('hactl', 'move', 'app', 'node1')
    assert 'ha-suite-hold@docker' in first.show('docker', 'Wants'), 'a shutdown would stop Docker before the stack'


def test_the_stack_survives_what_happens_to_docker(pair):
    first, second = pair.nodes.values()
    first.run('systemctl', 'restart', 'docker')  # as an upgrade does
    pair.wait(lambda: running(first, 'docker') == 2, 'the stack runs again')
    wait_well(pair)

    pid = first.run('pidof', '-s', 'busybox')
    first.run('systemctl', 'kill', '--kill-who=main', '--signal=STOP', 'docker')
    first.run('sleep', '25')
    assert first.run('pidof', '-s', 'busybox') == pid, 'a healthy container was stopped because the engine hangs'
    first.run('hactl', 'move', 'app', 'node2')
    wait_served(pair, second)
    assert not first.succeeds('pidof', 'busybox'), 'the containers run on both nodes'
    first.run('systemctl', 'kill', '--kill-who=main', '--signal=CONT', 'docker')
    wait_well(pair)
    stop_and_remove(pair, 'docker')


def inspect_service(node, service, what):
    return node.run(f"docker inspect -f '{{{{{what}}}}}' $(docker ps -aqf name=app.{service})").strip()


def test_a_stack_starts_as_in_the_shell_of_its_admin(pair):
    first, second = pair.nodes.values()
    for node in first, second:
        node.write('/srv/app/docker-compose.yml', SHELL_STACK)
        node.write('/srv/app/site/name', node.name)
    first.run('cd /srv/app; RELEASE=2 docker-compose up -d')
    assert '/srv/app/.env' in first.run(f'hactl init --dry-run --address {ADDRESS}/24 --peer node2 '
                                        'Compose::/srv/app 2>&1'), \
        'hactl init does not warn'
    create_pair(pair, containers_recipe('hactl init'))
    wait_served(pair, first)
    first.run('hactl', 'move', 'app', 'node2')
    wait_served(pair, second)


def test_a_slow_stack_is_not_stopped_halfway(pair):
    first, second = pair.nodes.values()
    first.run('hactl', 'move', 'app', 'node1')
    second.write('/srv/app/site/slow', '')
    second.run('systemd-run', '--on-active=75', '--timer-property=AccuracySec=1', 'rm', '/srv/app/site/slow')
    first.call('hactl', 'move', 'app', 'node2')
    wait_served(pair, second)
    started = inspect_service(second, 'web', '.State.StartedAt')
    wait(lambda: running(second, 'docker') == 2, 'the worker runs', 75 + pair.patience)
    wait_well(pair)
    assert inspect_service(second, 'web', '.State.StartedAt') == started, 'the slow start was cut short'


def test_the_status_says_that_a_start_would_replace_a_container(pair):
    first, second = pair.nodes.values()
    for owner, spare, options in (second, first, '--pull never'), (first, second, ''):
        owner.run(f'cd /srv/app; RELEASE=3 docker-compose up -d {options}')
        pair.wait(lambda spare=spare: 'stack-differs' in spare.problems(), 'the status says so')
        owner.write('/srv/app/.env', 'RELEASE=3\n')
        wait_well(pair)
        owner.write('/srv/app/.env', 'RELEASE=1\n')
        owner.run('sleep', '8')
        assert 'stack-differs' not in spare.problems(), 'an edit counts as a problem'
        owner.run('hactl', 'move', 'app', spare.name)


def test_a_container_from_the_image_of_a_stack_is_left_alone(pair):
    labels = '-l com.docker.compose.project=app -l com.docker.compose.service=web'
    for node in pair.nodes.values():
        node.run(f'docker run -d --name staging {labels} --restart always --stop-signal KILL localhost/web '
                 f'/busybox sleep 1000; docker run --name once {labels} localhost/web /busybox sleep 3')
    pair.nodes['node1'].run('systemctl', 'restart', 'docker')
    for node in pair.nodes.values():
        said = node.run("sleep 10; docker inspect -f '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' staging;"
                        'docker events --since 1 --until 0s -f container=once -f event=start | wc -l;'
                        'docker rm -f staging once').split()
        assert said[:2] == ['running', 'always'] and int(said[2]) <= 1, f'{node.name}: {said}'
    wait_well(pair)


def policy_of_web(node):
    return inspect_service(node, 'web', '.HostConfig.RestartPolicy.Name')


def check_nothing_is_revived(pair, node):
    node.run('systemctl', 'restart', 'docker')
    assert running(node, 'docker') == 0, f'a restart of Docker has started a container on {node.name}'
    node.power_off()
    pair.boot(node)
    assert running(node, 'docker') == 0, f'a boot has started a container on {node.name}'


def test_a_stack_that_leaves_while_its_former_owner_is_off_gets_its_policies_back(pair):
    first, second = pair.nodes.values()
    wait_served(pair, second)
    second.power_off()
    wait_served(pair, first)
    pair.wait(lambda: first.status()['groups'][0]['state'] == 'running', 'the start is over')
    first.run("sed -i 's/ Compose::[^ ]*//' /etc/ha.d/haresources; hactl reload")
    pair.wait(lambda: policy_of_web(first) == 'unless-stopped', 'the owner has the policy back')
    first.run('cd /srv/app; docker-compose up -d')
    pair.boot(second)
    pair.wait(lambda: first.succeeds('hactl', 'apply', '--yes'), 'both nodes have the new file')
    pair.wait(lambda: policy_of_web(second) == 'unless-stopped', 'the former owner has the policy back')
    check_nothing_is_revived(pair, second)
    first.run('systemctl', 'restart', 'docker')
    assert inspect_service(first, 'web', '.State.Status') == 'running', 'Docker does not bring the stack back'


def test_the_removal_of_the_package_gives_the_policies_back(pair):
    first, second = pair.nodes.values()
    for node in first, second:
        node.run('cd /srv/app; docker-compose down')
    create_pair(pair, containers_recipe('hactl init'))
    first.run('hactl', 'move', 'app', 'node2')
    first.run('hactl', 'maintenance', 'on')
    assert '--restart=on-failure' in first.run('dpkg --purge ha-suite 2>&1'), 'the worker is not named'
    second.run('dpkg --purge ha-suite')
    assert (policy_of_web(first), policy_of_web(second)) == ('unless-stopped', 'always'), 'a policy is wrong'
    check_nothing_is_revived(pair, first)
    second.run(f'ip address flush to {ADDRESS}; rm -rf /run/ha-suite')  # maintenance has left them
    for node in first, second:
        node.run(f'cd /srv/app; docker-compose down; apt install --no-install-recommends {PACKAGES}/ha-suite_*.deb')
        node.write('/srv/app/docker-compose.yml', STACK)


def test_a_stack_runs_with_podman(pair):
    create_pair(pair, containers_recipe('hactl init') + '::engine=podman')
    play_with_containers(pair, 'podman', 2)
    lose_image(pair, 'podman')
    wait_well(pair)
    stop_and_remove(pair, 'podman')


def test_a_single_container_runs_with_either_engine(pair):
    for engine in 'docker', 'podman':
        for node in pair.nodes.values():
            node.run(f'{engine} create --name app -p 80:80 --stop-signal KILL localhost/web /busybox httpd -f -h /')
        create_pair(pair, f'hactl init --address {ADDRESS}/24 Container::app::engine={engine}')
        play_with_containers(pair, engine, 1)
        lose_image(pair, engine)
        stop_and_remove(pair, engine)


def play_with_provider(pair, title):
    first, second = pair.nodes.values()
    routed, down = pair.shared / 'routed', pair.shared / 'down'
    recipe = recipes.Recipe(title, 'docs/guide/providers.md')
    routed.write_text('')
    for node in first, second:
        for name, line in CLIENTS.items():
            node.write(f'/usr/local/bin/{name}', f'#!/bin/sh\n{line}\n', 0o755)
        for text, path in re.findall(r'```\n(#!/bin/sh.*\n# (\S+)\n(?s:.*?))```', recipe.text):
            node.write(path, text, 0o755)
    create_pair(pair, recipes.Recipe('Hetzner Cloud', 'docs/guide/providers.md').shows('hactl init'),
                recipe.shows('node1 nginx') if title == 'AWS' else None)
    assert routed.read_text() == 'node1', 'the address does not point to the owner'
    first.run('hactl', 'move', 'nginx', 'node2')
    assert routed.read_text() == 'node2', 'the address has not moved'

    nginx = second.show('nginx', 'MainPID')
    down.touch()
    pair.wait(lambda: 'provider-fails' in first.problems(), 'the status names the API')
    routed.write_text('')
    down.unlink()
    pair.wait(lambda: routed.read_text() == 'node2', 'the owner takes the address back')
    wait_well(pair)
    assert second.show('nginx', 'MainPID') == nginx, 'nginx was restarted'

    second.power_off()
    pair.wait(lambda: routed.read_text() == 'node1', 'the address follows the failover')
    pair.boot(second)


def test_the_recipe_for_hetzner_works(pair):
    shutil.copy(pathlib.Path(__file__).with_name('provider_stand_in.py'), pair.shared)
    pair.client.run('apt install --no-install-recommends python3; '
                    'systemd-run --quiet python3 /srv/test/provider_stand_in.py 8000 /srv/test')
    play_with_provider(pair, 'Hetzner Cloud')


def test_the_recipe_for_aws_works(pair):
    play_with_provider(pair, 'AWS')
