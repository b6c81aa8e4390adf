"""Hosts without the package build the Containerfile with Docker, and follow docs/guide/containers.md."""
import re
import socket

import pytest

from hosts import namespaces
from hosts.admin_pair import build_image, prepare
from hosts.clean_pair import PACKAGES, debs_in, prepare_root
from hosts.host import TREE, run
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories.web.web_clients import DOWNLOAD_SIZE
from stories.web.web_pair import WebPair

PAGE = (TREE / 'docs/guide/containers.md').read_text(encoding='utf-8').replace('10.0.0.5', ADDRESS)
CONTAINERFILE = (TREE / 'Containerfile').read_text(encoding='utf-8')
HACTL = 'docker exec ha-suite hactl'


def block(begins):
    return next(text for text in re.findall(r'```\n(.*?)```', PAGE, re.S) if text.startswith(begins))


class DockerPair(WebPair):
    def make_host(self, name, number):
        """Docker's usual storage driver cannot work on the overlay that is the host's root."""
        host = super().make_host(name, number)
        run('sh', '-ec', 'mkdir -p $0 $1; mount --bind $0 $1', self.scratch / name / 'docker',
            host.root / 'var/lib/docker')
        host.write('/etc/docker/daemon.json', f'{{"dns": ["{self.name_server}"]}}')
        host.write('/var/www/html/index.html', name)
        host.write('/src/Containerfile', CONTAINERFILE)
        return host

    def wait_well(self):
        for node in self.nodes.values():
            self.wait(lambda node=node: node.succeeds(f'{HACTL} status --check --wait'), f'all is well on {node.name}')

    def wait_served(self, *nodes):
        self.wait(lambda: self.outside.call(f'curl -sm2 http://{ADDRESS}/name')[1] in [node.name for node in nodes],
                  f'{" or ".join(node.name for node in nodes)} serves')

    def report(self, since):
        logs = [node.call(f'{HACTL} status || true; docker logs --tail=60 ha-suite')[1] for node in self.nodes.values()]
        return '\n'.join([super().report(since), *logs])


@pytest.fixture(scope='module')
def pair(build):
    """No registry is asked. The base image is a minimal Debian, in which apt has downloaded what the build installs."""
    packages = re.search(r'apt-get install (.*?) \\', CONTAINERFILE)[1].split()
    base = prepare_root(build / 'roots/slim', 'trixie', debs_in(build / 'debs'),
                        [word for word in packages if not word.endswith('.deb')], base=['apt'])
    root = prepare(build)
    with namespaces.private() as scratch, DockerPair(root, build / 'debs', scratch) as pair:
        run('tar', '-cf', pair.shared / 'base.tar', '-C', base, '.')
        pair.start_afresh()
        yield pair


def test_the_image_is_built(pair):
    base = re.search(r'^FROM (\S+)', CONTAINERFILE, re.M)[1]
    pair.on_both(f'systemctl enable --now docker; docker import /srv/test/base.tar {base}; cd /src\n'
                 + block('tools/package').replace('tools/package', f'cp -r {PACKAGES} build-package'))


def test_the_pair_is_set_up(pair):
    first, second = pair.nodes.values()
    pair.begin(first, 'sh', '-ec', block('mkdir'))
    print(second.run(re.sub('init .*', ' '.join(pair.invitation(first)[1:]), block('mkdir'))))
    pair.wait(lambda: first.show('test-init', 'ActiveState') != 'active', 'hactl init ends')
    at_once(pair.nodes.values(), build_image)
    for node in first, second:
        node.run('docker run -d --restart always --stop-signal KILL -p 80:80 -v /var/www/html:/site localhost/web '
                 '/bin/busybox httpd -f -h /site')
        node.append('/etc/ha.d/ha.cf', block('health'))
    for node in first, second:
        print(node.run(block('docker run -d')))
    pair.wait_well()
    pair.wait_served(first)
    first.run(f'{HACTL} check')


def test_a_setting_is_changed_on_the_host(pair):
    first, second = pair.nodes.values()
    first.run(f"sed -i 's/^deadtime.*/deadtime 6s/' /etc/ha.d/ha.cf; {HACTL} apply")  # Docker keeps the processors busy
    assert 'deadtime 6s' in second.run('cat /etc/ha.d/ha.cf')


def test_a_download_outlasts_a_move(pair):
    first, second = pair.nodes.values()
    with socket.socket() as client:
        client.settimeout(pair.patience)
        client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)  # so that most of the file waits at the server
        client.connect((ADDRESS, 80))
        client.sendall(b'GET /big HTTP/1.0\r\n\r\n')
        with client.makefile('rb') as answer:
            while answer.readline().strip():
                pass
            print(first.run(f'{HACTL} move web node2'))
            pair.wait_served(second)
            assert len(answer.read()) == DOWNLOAD_SIZE, 'the download was cut short'
    pair.wait_well()


def test_both_hosts_are_rebooted_in_turn(pair):
    for node in reversed(pair.nodes.values()):
        print(node.run(f'{HACTL} standby'))
        pair.wait_served(pair.other(node))
        pair.reboot(node)
        pair.wait_well()
        pair.wait_served(pair.other(node))


def test_the_address_returns_after_a_power_failure_of_both_hosts(pair):
    for node in pair.nodes.values():
        node.power_off()
    pair.boot()
    pair.wait_well()
    pair.wait_served(*pair.nodes.values())


def test_the_containers_are_replaced_as_for_an_upgrade(pair):
    for node in pair.nodes.values():
        node.run('docker stop ha-suite; docker rm ha-suite')
        assert ADDRESS not in node.run('ip address'), f'the address has stayed on {node.name}'
        pair.wait_served(pair.other(node))
        node.run(block('docker run -d'))
        pair.wait_well()
