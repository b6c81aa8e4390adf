"""The playbook and the command of docs/guide/ansible.md, as the page has them."""
import os
import re
import subprocess

from hosts.host import TREE, UNIT
from hosts.installed_pair import DAEMON_UNIT
from hosts.systemd_pair import ADDRESS

PAGE = TREE / 'docs/guide/ansible.md'
SERVICE = 'test-site.service'
NEW_ADDRESS = '10.77.0.101'
# The hosts have no ssh. Ansible passes the host and the command last.
SSH = """#!/bin/bash
read -r pid cgroup <"$(dirname "$0")/${@: -2:1}"
echo $$ >"$cgroup/init.scope/cgroup.procs"
exec nsenter -t "$pid" -m -u -i -n -p -C -r -w env -i PATH="$PATH" HOME=/root LC_ALL=C.UTF-8 sh -c "${@: -1}"
"""
INVENTORY = """[ha]
node1
node2
[witness]
arbiter
[all:vars]
ansible_user=root
ansible_python_interpreter=/usr/bin/python3
ansible_ssh_executable={ssh}
ansible_ssh_transfer_method=piped
ansible_pipelining=true
"""


class Controller:
    def __init__(self, directory, hosts):
        self.directory = directory
        (directory / 'files').mkdir(parents=True)
        (directory / 'ha.yml').write_text(re.search(r'```yaml\n(.*?)```', PAGE.read_text(encoding='utf-8'), re.S)[1])
        (directory / 'hosts').write_text(INVENTORY.format(ssh=directory / 'ssh'))
        (directory / 'ssh').write_text(SSH)
        (directory / 'ssh').chmod(0o755)
        for host in hosts:
            (directory / host.name).write_text(f'{host.pid} {host.cgroup}\n')

    def edit(self, name, pattern, text):
        file = self.directory / 'files' / name
        file.write_text(re.sub(pattern, text, file.read_text(), count=1, flags=re.M))

    def play(self, *options, succeeds=True):
        """Returns how many tasks have changed something."""
        done = subprocess.run(['ansible-playbook', '-i', 'hosts', 'ha.yml', *options], cwd=self.directory,
                              env={**os.environ, 'HOME': str(self.directory), 'LC_ALL': 'C.UTF-8'}, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        assert (done.returncode == 0) == succeeds, done.stdout
        return sum(map(int, re.findall(r'changed=(\d+)', done.stdout)))


def write_first_files(controller, node):
    command = re.search(r'^hactl init .*', PAGE.read_text(encoding='utf-8'), re.M)[0]
    for example, real in ('10.0.0.5', ADDRESS), ('10.0.0.9', '10.77.0.3'), ('nginx.service', SERVICE):
        command = command.replace(example, real)
    node.run(*command.split())
    for name in 'authkeys', 'witness.key', 'ha.cf', 'haresources':
        (controller.directory / 'files' / name).write_text(node.run('cat', f'/root/files/{name}'))
    controller.edit('ha.cf', '^deadtime.*', 'deadtime 3s')  # Ansible keeps the processors busy


def configuration(nodes):
    return [node.run('cat', '/etc/ha.d/ha.cf', '/etc/ha.d/haresources') for node in nodes]


def test_the_playbook_of_the_manual_sets_a_pair_up_and_changes_it(pair):
    nodes = list(pair.nodes.values())
    third = pair.fresh_host('arbiter', 3)
    for node in nodes:
        node.write(f'/etc/systemd/system/{SERVICE}', DAEMON_UNIT + '[Install]\nWantedBy=multi-user.target\n')
        node.run(f'systemctl stop {UNIT}; cd /etc/ha.d; rm -rf ha.cf* haresources* authkeys /var/lib/ha-suite/*; '
                 'systemctl daemon-reload')
    controller = Controller(pair.scratch / 'play', [*nodes, third])
    first = nodes[0]
    write_first_files(controller, first)
    assert controller.play() > 0, 'the first run has changed nothing'
    status = first.status()
    assert status['witness'] and not status['problems'], f'{status}'
    for node in nodes:
        assert node.show(SERVICE, 'UnitFileState') == 'enabled' and node.show(SERVICE, 'Restart') != 'no', \
            f'the service is not prepared on {node.name}'
    assert controller.play() == 0, 'the second run has changed something'

    controller.edit('ha.cf', '^node ', 'failback_delay 41s\nnode ')
    assert controller.play('--check', '--diff') > 0 and '41s' not in ''.join(configuration(nodes))
    first.run('cp -p /etc/ha.d/authkeys /run; echo >>/etc/ha.d/authkeys')
    controller.play('--limit=ha', succeeds=False)
    assert '41s' not in ''.join(configuration(nodes)), 'the play has gone on with other keys'
    first.run('mv /run/authkeys /etc/ha.d')
    for name, more in ('ha.cf', ''), ('haresources', 'node2 absent.service\n'):
        third.write(f'/root/files/{name}', (controller.directory / 'files' / name).read_text() + more)
    third.run('hactl check /root/files --node node1; sed -i "s/^health ./health x/" /root/files/ha.cf')
    assert not third.succeeds('hactl check /root/files --node node1'), 'a misspelt group is accepted'

    only_the_change = '--limit=ha', '--start-at-task=Install the configuration'
    services = [node.show(SERVICE, 'MainPID') for node in nodes]
    controller.edit('haresources', ADDRESS, NEW_ADDRESS)
    controller.edit('ha.cf', '^node ', 'accept_files off\nudpport 695\nnode ')  # the port needs a restart
    controller.play(*only_the_change)
    addresses = ''.join(node.run('ip', '-o', 'address') for node in nodes)
    assert addresses.count(NEW_ADDRESS) == 1 and ADDRESS not in addresses, addresses
    assert [node.show(SERVICE, 'MainPID') for node in nodes] == services, 'the service was restarted'

    before = configuration(nodes)
    controller.edit('haresources', NEW_ADDRESS, '10.77.0.3')  # only `apply` finds out that it is in use
    controller.play(*only_the_change, succeeds=False)
    assert configuration(nodes) == before, 'a refused change has stayed on disk'
    first.wait_well()
