#!/usr/bin/env python3
"""The recipes for containers and for providers' addresses, with Debian's own programs.

    services_test.py ROOTS PACKAGES [CASE]...

node1 runs Debian 12 and node2 runs Debian 13, so both generations of each engine and of compose take part. The
providers are stand-ins on a third host. The last line is "N passed, N failed"; exit code 77, with the reason, where
this machine cannot do it.
"""
import concurrent.futures
import json
import pathlib
import re
import shutil
import sys

from clean_hosts import PACKAGES, CleanHosts, c, machine, prepare_root

import cases
import recipes
from cases import check
from hosts_test import debs_in

PROGRAMS = ['docker.io', 'docker-compose', 'podman', 'podman-compose', 'netavark', 'iptables', 'nftables',
            'busybox-static', 'hcloud-cli', 'awscli', 'nginx', 'python3']
STACK = '''version: "3"
services:
  web:
    image: localhost/web
    command: /busybox httpd -f -p 80 -h /
    ports: ["80:80"]
    stop_signal: SIGKILL
    restart: unless-stopped
  worker:
    image: localhost/web
    command: /busybox sleep 1000000
    stop_signal: SIGKILL
'''
# No registry has the image. The worker waits for longer than the minute that other agents have for a start.
SHELL_STACK = '''services:
  web:
    image: localhost/web
    pull_policy: always
    command: /busybox httpd -f -p 80 -h /site
    environment: {RELEASE: "${RELEASE:-1}"}
    volumes: ["$PWD/site:/site"]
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
# An engine needs the settings of its host's own network, which are read-only on the hosts of these tests.
# If Docker had to turn forwarding on, it would also drop the packets for Podman's containers.
WRITABLE_NETWORK = '''[Service]
ExecStartPre=/bin/sh -c 'mkdir /run/proc; mount -t proc proc /run/proc; mount --bind /run/proc/sys/net /proc/sys/net'
ExecStartPre=/bin/sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
'''
API = 'http://10.77.0.3:8000'
CLIENTS = {
    'hcloud': f'HCLOUD_ENDPOINT={API}/v1 HCLOUD_TOKEN={"x" * 64} exec /usr/bin/hcloud "$@"',
    'aws': 'AWS_EC2_METADATA_DISABLED=true AWS_MAX_ATTEMPTS=1 AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b '
           f'exec /usr/bin/aws --region eu-central-1 --endpoint-url {API} "$@"',
}


def shell(node, text):
    return node.run('env', 'DEBIAN_FRONTEND=noninteractive', 'sh', '-ec', text)


def problems(node):
    return {problem['id'] for problem in json.loads(node.run('hactl', 'status', '--json'))['problems']}


def wait(cluster, what, holds, seconds=2 * c.PATIENCE):
    cluster.poll(lambda: holds() or None, seconds, what)


def wait_well(cluster):
    first = cluster.nodes['node1']
    wait(cluster, 'all is well', lambda: first.call('hactl', 'status')[0] == 0 and is_settled(first))


def is_settled(node):
    """A pair without an address and without a witness always has one problem."""
    status = json.loads(node.run('hactl', 'status', '--json'))
    return (status['groups'][0]['state'] == 'running' and all(each['in_view'] for each in status['nodes'])
            and problems(node) <= {'may-run-twice'})


def running(node, engine):
    return len(node.run(engine, 'ps', '--quiet').split())


def wait_served(cluster, node):
    wait(cluster, f'{node.name} serves',
         lambda: node.name in cluster.client.call('curl', '-sm2', f'http://{c.ADDRESS}/name')[1])


def make_image(node, engine):
    shell(node, f'cd /tmp; uname -n >name; cp /bin/busybox .; tar -c busybox name | {engine} import - localhost/web')


def create_pair(cluster, init, haresources=None):
    """Returns what `hactl init` has printed."""
    first, second = cluster.nodes.values()
    recipes.forget_pair(cluster)
    first.run('systemd-run', '--quiet', '--property=StandardOutput=file:/run/init', *init.split(), '--no-start')
    line = cluster.poll(lambda: re.search(r'^ +hactl join .*', first.call('cat', '/run/init')[1], re.M), c.PATIENCE,
                        'hactl init prints its line')
    second.run(*line[0].split(), '--no-start')
    for node in first, second:
        if haresources:
            node.write('/etc/ha.d/haresources', haresources)
        # The engines keep both processors busy.
        shell(node, "sed -i 's/^deadtime.*/deadtime 4s/; s/^warntime.*/monitor 2s/; /^keepalive/s/ .*/ 200ms/'"
                    ' /etc/ha.d/ha.cf; systemctl enable --now --quiet ha-suite')
    wait_well(cluster)
    return first.run('cat', '/run/init')


def the_programs_are_installed(cluster):
    def install(node):
        node.write('/etc/docker/daemon.json', '{"storage-driver": "vfs"}')
        node.write('/etc/containers/storage.conf', '[storage]\ndriver = "vfs"\nrunroot = "/run/containers/storage"\n'
                                                   'graphroot = "/var/lib/containers/storage"\n')
        node.write('/etc/containers/containers.conf', '[containers]\ndefault_ulimits = []\npids_limit = 0\n'
                                                      '[engine]\nruntime = "runc"\n')
        node.write('/etc/systemd/system/test-network.service.d/writable.conf', WRITABLE_NETWORK)
        node.write('/srv/app/docker-compose.yml', STACK)
        shell(node, ';'.join(WRITABLE_NETWORK.split("'")[1::2]))
        shell(node, f'apt install --no-install-recommends {PACKAGES}/ha-suite_*.deb {" ".join(PROGRAMS)} '
                    '$(apt-cache pkgnames docker-cli); systemctl disable --now nginx')
        for engine in 'docker', 'podman':
            make_image(node, engine)

    cluster.client = cluster.make_host('client', 3)
    cluster.client.boot()
    cluster.wait_booted(cluster.client)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(install, cluster.nodes.values()))


def a_unit_that_wraps_compose_is_recognized(cluster):
    first = cluster.nodes['node1']
    first.write('/etc/systemd/system/app.service', WRAPPING_UNIT)
    said = first.run('hactl', 'init', '--address', f'{c.ADDRESS}/24', '--peer', 'node2', 'app.service')
    check('Compose::/srv/app' in said, said)
    check('Compose::/srv/app' in first.run('hactl', 'check', '--json'), 'hactl check does not name the replacement')


def play_with_containers(cluster, engine, count):
    first, second = cluster.nodes.values()
    wait_served(cluster, first)
    check((running(first, engine), running(second, engine)) == (count, 0), 'the containers are in the wrong places')

    shell(first, f'{engine} kill $({engine} ps --quiet | head -1)')
    wait(cluster, 'the dead container runs again', lambda: running(first, engine) == count)
    first.run('hactl', 'move', 'app', 'node2')
    wait_served(cluster, second)
    check(running(first, engine) == 0, 'a container is left on the former owner')

    shell(first, f'{engine} start $({engine} ps --all --quiet | head -1)')
    wait(cluster, 'the copy on the standby is stopped', lambda: running(first, engine) == 0)

    second.power_off()
    wait_served(cluster, first)
    cluster.boot('node2')
    check(running(second, engine) == 0, 'the engine has started the containers at boot')
    wait_well(cluster)


def lose_image(cluster, engine):
    first, second = cluster.nodes.values()
    shell(second, f'{engine} ps --all --quiet | xargs -r {engine} rm; {engine} rmi localhost/web')
    wait(cluster, 'the status names the standby', lambda: 'unit-missing' in problems(first))
    check(first.call('hactl', 'move', 'app', 'node2')[0] != 0, 'the group is moved to a node that cannot run it')
    make_image(second, engine)


def stop_and_remove(cluster, engine):
    recipes.forget_pair(cluster)
    for node in cluster.nodes.values():
        check(running(node, engine) == 0, f'a container has outlived the suite on {node.name}')
        shell(node, f'{engine} ps --all --quiet | xargs -r {engine} rm')


def containers_recipe(begins):
    return recipes.Recipe('A container or a compose stack').shows(begins).strip()


def a_stack_runs_with_docker(cluster):
    create_pair(cluster, containers_recipe('hactl init'))
    play_with_containers(cluster, 'docker', 2)
    lose_image(cluster, 'docker')
    wait_well(cluster)


def only_the_container_that_has_ended_is_started_again(cluster):
    first = cluster.nodes['node1']

    def inspect(service, what):
        return inspect_service(first, service, what)

    web = inspect('web', '.State.StartedAt')
    first.write('/srv/app/docker-compose.yml', STACK.replace('sleep 1000000', 'sleep 2\n    restart: always'))
    shell(first, 'cd /srv/app; docker-compose up -d')
    runs = set()
    wait(cluster, 'the worker runs again and again',
         lambda: runs.add(inspect('worker', '.State.StartedAt')) or len(runs) > 5)
    check(inspect('worker', '.HostConfig.RestartPolicy.Name') == 'no', 'Docker would start the worker at boot')
    first.write('/srv/app/docker-compose.yml', STACK)
    shell(first, 'cd /srv/app; docker-compose up --no-start; sleep 8; docker-compose start')
    wait_well(cluster)
    check(inspect('web', '.State.StartedAt') == web and running(first, 'docker') == 2, 'the web server was disturbed')


def the_stack_survives_the_work_of_its_admin(cluster):
    first, second = cluster.nodes.values()
    web = first.run('docker', 'ps', '--quiet', '--filter=name=web')
    for node in first, second:
        shell(node, 'mkdir -p /srv/1 /srv/2/app; mv /srv/app /srv/1; ln -s 1/app /srv/app')
        node.write('/srv/2/app/docker-compose.yml', STACK.replace('worker:', 'tool:\n    profiles: [tools]'))
    shell(first, 'cd /srv/app; docker-compose run -d worker; sleep 5; ln -sfn 2/app /srv/app; sleep 5; cd /srv/app;'
                 'docker rm -f app_worker_1; docker-compose up -d --no-deps tool; sleep 8; docker kill app_tool_1;'
                 'sleep 10')
    check(first.run('docker', 'ps', '--quiet', '--filter=name=web') == web and running(first, 'docker') == 2,
          'the stack has been restarted')
    first.run('hactl', 'move', 'app', 'node2')
    check(running(first, 'docker') == 0, 'a container is left on the former owner')
    first.run('hactl', 'move', 'app', 'node1')  # its container remembers the former directory
    wait_served(cluster, first)
    shell(first, 'docker rm app_tool_1 $(docker ps --all --quiet --filter=name=_run_)')
    for node in first, second:
        shell(node, 'rm /srv/app; mv /srv/1/app /srv')
    first.run('hactl', 'move', 'app', 'node2')
    first.run('hactl', 'move', 'app', 'node1')
    check('ha-suite-hold@docker' in first.show('docker', 'Wants'), 'a shutdown would stop Docker before the stack')


def the_stack_survives_what_happens_to_docker(cluster):
    first, second = cluster.nodes.values()
    first.run('systemctl', 'restart', 'docker')  # as an upgrade does
    wait(cluster, 'the stack runs again', lambda: running(first, 'docker') == 2)
    wait_well(cluster)

    pid = first.run('pidof', '-s', 'busybox')
    first.run('systemctl', 'kill', '--kill-who=main', '--signal=STOP', 'docker')
    first.run('sleep', '25')
    check(first.run('pidof', '-s', 'busybox') == pid, 'a healthy container was stopped because the engine hangs')
    first.run('hactl', 'move', 'app', 'node2')
    wait_served(cluster, second)
    check(first.call('pidof', 'busybox')[0] != 0, 'the containers run on both nodes')
    first.run('systemctl', 'kill', '--kill-who=main', '--signal=CONT', 'docker')
    wait_well(cluster)
    stop_and_remove(cluster, 'docker')


def inspect_service(node, service, what):
    return shell(node, f"docker inspect -f '{{{{{what}}}}}' $(docker ps -aqf name=app.{service})").strip()


def a_stack_starts_as_in_the_shell_of_its_admin(cluster):
    first, second = cluster.nodes.values()
    for node in first, second:
        node.write('/srv/app/docker-compose.yml', SHELL_STACK)
        node.write('/srv/app/site/name', node.name)
    shell(first, 'cd /srv/app; RELEASE=2 docker-compose up -d')
    check('/srv/app/.env' in first.run('sh', '-c', f'hactl init --dry-run --address {c.ADDRESS}/24 --peer node2 '
                                                   'Compose::/srv/app 2>&1'), 'hactl init does not warn')
    create_pair(cluster, containers_recipe('hactl init'))
    wait_served(cluster, first)
    first.run('hactl', 'move', 'app', 'node2')
    wait_served(cluster, second)


def a_slow_stack_is_not_stopped_halfway(cluster):
    first, second = cluster.nodes.values()
    first.run('hactl', 'move', 'app', 'node1')
    second.write('/srv/app/site/slow', '')
    second.run('systemd-run', '--on-active=75', '--timer-property=AccuracySec=1', 'rm', '/srv/app/site/slow')
    first.call('hactl', 'move', 'app', 'node2')
    wait_served(cluster, second)
    started = inspect_service(second, 'web', '.State.StartedAt')
    wait(cluster, 'the worker runs', lambda: running(second, 'docker') == 2, 75 + 2 * c.PATIENCE)
    wait_well(cluster)
    check(inspect_service(second, 'web', '.State.StartedAt') == started, 'the slow start was cut short')


def the_status_says_that_a_start_would_replace_a_container(cluster):
    first, second = cluster.nodes.values()
    for owner, spare, options in (second, first, '--pull never'), (first, second, ''):
        shell(owner, f'cd /srv/app; RELEASE=3 docker-compose up -d {options}')
        wait(cluster, 'the status says so', lambda spare=spare: 'stack-differs' in problems(spare))
        owner.write('/srv/app/.env', 'RELEASE=3\n')
        wait_well(cluster)
        owner.write('/srv/app/.env', 'RELEASE=1\n')
        owner.run('sleep', '8')
        check('stack-differs' not in problems(spare), 'an edit counts as a problem')
        owner.run('hactl', 'move', 'app', spare.name)


def a_container_from_the_image_of_a_stack_is_left_alone(cluster):
    labels = '-l com.docker.compose.project=app -l com.docker.compose.service=web'
    for node in cluster.nodes.values():
        shell(node, f'docker run -d --name staging {labels} --restart always --stop-signal KILL localhost/web '
                    f'/busybox sleep 1000; docker run --name once {labels} localhost/web /busybox sleep 3')
    cluster.nodes['node1'].run('systemctl', 'restart', 'docker')
    for node in cluster.nodes.values():
        said = shell(node, "sleep 10; docker inspect -f '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' staging;"
                           'docker events --since 1 --until 0s -f container=once -f event=start | wc -l;'
                           'docker rm -f staging once').split()
        check(said[:2] == ['running', 'always'] and int(said[2]) <= 1, f'{node.name}: {said}')
    wait_well(cluster)


def policy_of_web(node):
    return inspect_service(node, 'web', '.HostConfig.RestartPolicy.Name')


def check_nothing_is_revived(cluster, node):
    node.run('systemctl', 'restart', 'docker')
    check(running(node, 'docker') == 0, f'a restart of Docker has started a container on {node.name}')
    node.power_off()
    cluster.boot(node.name)
    check(running(node, 'docker') == 0, f'a boot has started a container on {node.name}')


def a_stack_that_leaves_while_its_former_owner_is_off_gets_its_policies_back(cluster):
    first, second = cluster.nodes.values()
    wait_served(cluster, second)
    second.power_off()
    wait_served(cluster, first)
    wait(cluster, 'the start is over',
         lambda: json.loads(first.run('hactl', 'status', '--json'))['groups'][0]['state'] == 'running')
    shell(first, "sed -i 's/ Compose::[^ ]*//' /etc/ha.d/haresources; hactl reload")
    wait(cluster, 'the owner has the policy back', lambda: policy_of_web(first) == 'unless-stopped')
    shell(first, 'cd /srv/app; docker-compose up -d')
    cluster.boot('node2')
    wait(cluster, 'both nodes have the new file', lambda: first.call('hactl', 'apply', '--yes')[0] == 0)
    wait(cluster, 'the former owner has the policy back', lambda: policy_of_web(second) == 'unless-stopped')
    check_nothing_is_revived(cluster, second)
    first.run('systemctl', 'restart', 'docker')
    check(inspect_service(first, 'web', '.State.Status') == 'running', 'Docker does not bring the stack back')


def the_removal_of_the_package_gives_the_policies_back(cluster):
    first, second = cluster.nodes.values()
    for node in first, second:
        shell(node, 'cd /srv/app; docker-compose down')
    create_pair(cluster, containers_recipe('hactl init'))
    first.run('hactl', 'move', 'app', 'node2')
    first.run('hactl', 'maintenance', 'on')
    check('--restart=on-failure' in shell(first, 'dpkg --purge ha-suite 2>&1'), 'the worker is not named')
    shell(second, 'dpkg --purge ha-suite')
    check((policy_of_web(first), policy_of_web(second)) == ('unless-stopped', 'always'), 'a policy is wrong')
    check_nothing_is_revived(cluster, first)
    shell(second, f'ip address flush to {c.ADDRESS}; rm -rf /run/ha-suite')  # maintenance has left them
    for node in first, second:
        shell(node, f'cd /srv/app; docker-compose down; apt install --no-install-recommends {PACKAGES}/ha-suite_*.deb')
        node.write('/srv/app/docker-compose.yml', STACK)


def a_stack_runs_with_podman(cluster):
    create_pair(cluster, containers_recipe('hactl init') + '::engine=podman')
    play_with_containers(cluster, 'podman', 2)
    lose_image(cluster, 'podman')
    wait_well(cluster)
    stop_and_remove(cluster, 'podman')


def a_single_container_runs_with_either_engine(cluster):
    for engine in 'docker', 'podman':
        for node in cluster.nodes.values():
            shell(node, f'{engine} create --name app -p 80:80 --stop-signal KILL localhost/web /busybox httpd -f -h /')
        create_pair(cluster, f'hactl init --address {c.ADDRESS}/24 Container::app::engine={engine}')
        play_with_containers(cluster, engine, 1)
        lose_image(cluster, engine)
        stop_and_remove(cluster, engine)


def play_with_provider(cluster, title):
    first, second = cluster.nodes.values()
    routed, down = cluster.shared / 'routed', cluster.shared / 'down'
    recipe = recipes.Recipe(title, 'docs/guide/providers.md')
    routed.write_text('')
    for node in first, second:
        for name, line in CLIENTS.items():
            node.write(f'/usr/local/bin/{name}', f'#!/bin/sh\n{line}\n', 0o755)
        for text, path in re.findall(r'```\n(#!/bin/sh.*\n# (\S+)\n(?s:.*?))```', recipe.text):
            node.write(path, text, 0o755)
    create_pair(cluster, recipes.Recipe('Hetzner Cloud', 'docs/guide/providers.md').shows('hactl init'),
                recipe.shows('node1 nginx') if title == 'AWS' else None)
    check(routed.read_text() == 'node1', 'the address does not point to the owner')
    first.run('hactl', 'move', 'nginx', 'node2')
    check(routed.read_text() == 'node2', 'the address has not moved')

    nginx = second.show('nginx', 'MainPID')
    down.touch()
    wait(cluster, 'the status names the API', lambda: 'provider-fails' in problems(first), 60 + c.PATIENCE)
    routed.write_text('')
    down.unlink()
    wait(cluster, 'the owner takes the address back', lambda: routed.read_text() == 'node2')
    wait_well(cluster)
    check(second.show('nginx', 'MainPID') == nginx, 'nginx was restarted')

    second.power_off()
    wait(cluster, 'the address follows the failover', lambda: routed.read_text() == 'node1')
    cluster.boot('node2')


def the_recipe_for_hetzner_works(cluster):
    shutil.copy(pathlib.Path(__file__).with_name('provider_stand_in.py'), cluster.shared)
    shell(cluster.client, 'apt install --no-install-recommends python3; '
                          'systemd-run --quiet python3 /srv/test/provider_stand_in.py 8000 /srv/test')
    play_with_provider(cluster, 'Hetzner Cloud')


def the_recipe_for_aws_works(cluster):
    play_with_provider(cluster, 'AWS')


CASES = [the_programs_are_installed, a_unit_that_wraps_compose_is_recognized, a_stack_runs_with_docker,
         only_the_container_that_has_ended_is_started_again,
         the_stack_survives_the_work_of_its_admin, the_stack_survives_what_happens_to_docker,
         a_stack_starts_as_in_the_shell_of_its_admin, a_slow_stack_is_not_stopped_halfway,
         the_status_says_that_a_start_would_replace_a_container, a_container_from_the_image_of_a_stack_is_left_alone,
         a_stack_that_leaves_while_its_former_owner_is_off_gets_its_policies_back,
         the_removal_of_the_package_gives_the_policies_back, a_stack_runs_with_podman,
         a_single_container_runs_with_either_engine, the_recipe_for_hetzner_works, the_recipe_for_aws_works]


class Services(CleanHosts):
    client = None

    def close(self):
        super().close()
        if self.client:
            self.client.power_off()


def main():
    roots, packages = (pathlib.Path(name).resolve() for name in sys.argv[1:3])
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        return 77
    for suite, more in ('bookworm', []), ('trixie', ['docker-cli']):
        prepare_root(roots / f'services-{suite}', suite, debs_in(packages),
                     ['--no-install-recommends', *PROGRAMS, *more])
    machine.enter_namespaces()
    hosts = Services([roots / 'services-bookworm', roots / 'services-trixie'], packages, machine.scratch_directory())
    return cases.run_all(hosts, CASES, sys.argv[3:])


if __name__ == '__main__':
    sys.exit(main())
