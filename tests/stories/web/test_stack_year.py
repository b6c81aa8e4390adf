"""The year of a site that is a compose stack."""
import time

import pytest

from hosts.admin_pair import AFTERMATH, build_image, give_stack
from hosts.host import UNIT
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories.web.sites import Site, harmless, starts

# The web server and the migration crash until the database is up. The worker takes Docker's 10 s to stop.
STACK = '''x-service: &service
  image: localhost/web
  volumes: [/srv/runs:/runs]
  restart: unless-stopped
  stop_signal: SIGKILL
services:
  db:
    <<: *service
    command: sh -c 'sleep 4; echo db >>/runs/starts; httpd -f -h /'
  migration:
    <<: *service
    command: sh -ec 'sleep 1; wget -qO- db/name; echo migration >>/runs/starts'
    depends_on: [db]
    restart: on-failure
  web:
    <<: *service
    command: sh -ec 'sleep 1; wget -qO- db/name; echo web >>/runs/starts; httpd -f -h /'
    depends_on: [db]
    ports: ["80:80"]
  worker:
    <<: *service
    command: sh -c 'echo worker >>/runs/starts; until mv /runs/exit / 2>&-; do sleep 1; done; exit $$(cat /exit)'
    restart: always
    stop_signal: SIGTERM
'''
EXTRAS = '''services:
  tool: {image: localhost/web, volumes: [/srv/runs:/runs], command: sh -c 'echo tool >>/runs/starts; false'}
  spare: {image: localhost/web, command: busybox sleep 1000, stop_signal: SIGKILL, restart: always, scale: REPLICAS}
'''
NEEDS = '''services:
  web: {volumes: ["./site:/site:ro", "uploads:/uploads:ro"]}
volumes:
  uploads: {external: true}
'''
DOCKER_WITHOUT_UPDATE = '#!/bin/sh\n[ "$1" = update ] || exec /usr/bin/docker.real "$@"\n'
DOCKER_THAT_IS_BLIND = '#!/bin/sh\n[ "$1" = ps ] || exec /usr/bin/docker.real "$@"\n'
COMPOSE = 'env -C /srv/app docker compose'


class Stack(Site):
    def set_up_plain(self, host):
        give_stack(host, STACK)
        host.run(f'{COMPOSE} up -d')

    def set_up_pair(self):
        at_once([self.owner, self.standby], lambda node: give_stack(node, STACK))
        self.pair.create_pair('Compose::/srv/app', '--local-data', '/srv/runs')

    def wait_whole(self, host):
        def is_whole():
            time.sleep(1)  # Docker's client is costly
            listed = host.run('docker', 'ps', '--all', '--format={{.Names}} {{.Status}}')
            return all(each in listed for each in ('db-1 Up', 'web-1 Up', 'worker-1 Up', 'migration-1 Exited (0)'))
        self.pair.wait(is_whole, f'the whole stack runs on {host.name}')

    def check_standby_is_idle(self):
        assert not starts(self.standby), f'the standby has started {dict(starts(self.standby))}'

    def expect_start(self, service, script):
        before = starts(self.owner)[service]
        self.owner.run(script)
        self.pair.wait(lambda: starts(self.owner)[service] > before, f'{service} starts')
        self.due_starts[service] += 1

    def end_worker(self, code):
        self.expect_start('worker', f'cd /srv/runs; echo {code} >code; mv code exit')


@pytest.fixture
def kind():
    return Stack


@harmless
def test_a_worker_ends_again_and_again(site):
    for code in 0, 0, 0, 1, 0, 0:
        site.end_worker(code)
        time.sleep(4)


@harmless
def test_a_release_is_deployed(site):
    def deploy(host):
        build_image(host, 'second')
        host.run(f'{COMPOSE} up -d')
    build_image(site.standby, 'second')
    site.disturb(deploy)
    assert 'second' in site.outside.run('curl', '-s', f'{ADDRESS}/release'), 'clients get the old release'
    site.end_worker(0)


@harmless
def test_the_stack_is_taken_down_and_up(site):
    site.disturb(f'{COMPOSE} down; {COMPOSE} up -d')


@harmless
def test_a_backup_stops_the_database(site):
    site.owner.run(f'{COMPOSE} stop db; sleep 45')
    assert not site.owner.run(f'{COMPOSE} ps --quiet db'), 'the database runs during its backup'
    site.expect_start('db', f'{COMPOSE} start db')


@harmless
def test_the_admin_runs_commands_and_prunes(site):
    site.owner.run(f'{COMPOSE} exec -T web sh -c true; ! {COMPOSE} run --no-deps -T worker sh -c "sleep 3; false"')
    site.expect_start('worker', f'{COMPOSE} restart worker')
    site.pair.on_both('docker image prune --force')


@harmless
def test_a_tool_fails_and_a_service_is_scaled_to_nothing(site):
    """Many files have such a tool for `compose run`. certbot, for example, fails at each `up`."""
    for replicas in 1, 0:
        site.owner.write('/srv/app/compose.override.yaml', EXTRAS.replace('REPLICAS', str(replicas)))
        site.owner.run(f'{COMPOSE} up -d spare {"tool" if replicas else ""}')
        time.sleep(AFTERMATH)
    site.due_starts['tool'] += 1
    time.sleep(60)  # the suite waits so long before it misses a container
    site.owner.run(f'{COMPOSE} rm --force tool')  # until now, the status may say that it has failed
    site.wait_well()
    site.owner.run('rm', '/srv/app/compose.override.yaml')


@harmless
def test_dockerd_is_restarted(site):
    site.standby.run('systemctl', 'restart', 'docker')
    site.disturb('systemctl restart docker')


@harmless
def test_dockerd_does_not_answer_for_a_while(site):
    site.owner.run('kill -STOP $(pidof dockerd); sleep 25; kill -CONT $(pidof dockerd)')


@harmless
def test_the_standby_lacks_what_a_start_needs(site):
    def wait_for(*ids):
        site.pair.wait(lambda: sorted(problem['id'] for problem in site.owner.status()['problems']) == list(ids),
                       f'the status has the problems {ids}')
    site.standby.write('/srv/app/compose.override.yaml', NEEDS)
    site.standby.run('systemd-run --unit=stray busybox httpd -f -p 80')
    wait_for('port-taken', 'unit-missing', 'unit-missing')
    site.standby.run('systemctl stop stray; docker volume create uploads')
    wait_for('unit-missing')
    site.standby.run('mkdir', '/srv/app/site')
    wait_for()
    site.standby.run('rm', '/srv/app/compose.override.yaml')


@harmless
def test_docker_under_another_unit_is_reported(site):
    site.standby.run('systemctl stop docker.socket docker; systemd-run --unit=engine dockerd')
    site.pair.wait(lambda: 'program-fails' in site.owner.problems(), 'the status says that Docker has no guard')
    site.standby.run('systemctl stop engine; systemctl start docker')


def cut_power_after_a_deployment(site):
    """The power fails while the new worker still has its policy. A container outside the cluster comes back."""
    site.owner.run('docker run -d --name other --restart always localhost/web busybox sleep 1000')
    site.owner.write('/usr/bin/docker.new', DOCKER_WITHOUT_UPDATE)
    site.owner.run('cd /usr/bin; cp docker docker.real; chmod +x docker.new; mv docker.new docker')
    site.expect_start('worker', f'{COMPOSE} up -d --no-deps --force-recreate --timeout 0 worker')
    site.owner.run('systemctl', 'disable', UNIT)  # only the engine can start anything at the next boot
    before = starts(site.owner)
    policy = site.owner.run('docker', 'inspect', '--format={{.HostConfig.RestartPolicy}}', 'app-worker-1')
    assert 'always' in policy, 'the suite has turned the policy off'
    site.owner.power_off()
    site.client.wait_served(site.standby)
    site.pair.boot(site.owner)
    running = site.owner.run('docker', 'ps', '--format={{.Names}}').split()
    assert running == ['other'] and starts(site.owner) == before, f'the engine has revived {running}'


def test_the_stack_does_not_run_twice_after_a_power_failure(site):
    cut_power_after_a_deployment(site)


def test_nor_does_it_with_another_data_root_and_a_broken_configuration(site):
    site.owner.run('systemctl stop docker.socket docker; cp -a /var/lib/docker /srv/docker;'
                   """sed -i 's|^{|{"data-root": "/srv/docker", |' /etc/docker/daemon.json;"""
                   'systemctl start docker')
    site.wait_whole(site.owner)
    time.sleep(AFTERMATH)
    site.owner.run('sed -i s/Compose::/Compose:/ /etc/ha.d/haresources; sync')
    cut_power_after_a_deployment(site)


def test_nor_does_it_after_a_start_by_hand_on_a_standby_whose_file_has_lost_the_stack(site):
    """The standby's suite cannot turn the policies off here, as if the power failed before its next look."""
    site.standby.write('/usr/bin/docker.new', DOCKER_THAT_IS_BLIND)
    site.standby.run('cd /usr/bin; cp docker docker.real; chmod +x docker.new; mv docker.new docker;'
                     f'sed -i "s/ Compose::[^ ]*//" /etc/ha.d/haresources; systemctl disable {UNIT};'
                     'env -C /srv/app docker.real compose up -d --no-deps worker; sync')
    state = site.standby.run('docker', 'inspect', '--format={{.State.Status}} {{.HostConfig.RestartPolicy.Name}}',
                             'app-worker-1')
    assert state.strip() == 'running always', f'the suite has seen the copy: {state}'
    site.standby.power_off()
    site.pair.boot(site.standby)
    running = site.standby.run('docker.real', 'ps', '--format={{.Names}}').split()
    assert not running, f'the engine has revived {running}'

    # The suite now runs without the stack there, so nothing tells that it is the cluster's.
    site.standby.run('systemctl', 'start', UNIT)
    site.pair.wait(lambda: 'containers-unguarded' in site.owner.problems(),
                   'the status says that the standby does not guard the stack')


def test_nor_does_it_if_docker_has_lost_its_guard(site):
    site.owner.write('/etc/systemd/system/docker.service.d/ha-suite-policies.conf', '')
    site.owner.run('systemctl daemon-reload')
    site.pair.wait(lambda: 'program-fails' in site.owner.problems(), 'the status says that Docker has no guard')
    cut_power_after_a_deployment(site)
