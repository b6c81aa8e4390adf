"""What a story can do with two hosts, whichever back end provides them."""
import abc
import concurrent.futures
import json
import re

from hosts.waiting import PATIENCE, wait


def at_once(hosts, work):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(work, hosts))


def printed(command, text):
    """The line that hactl has printed for the admin to run on another host, or None."""
    found = re.search(rf'^ +({command} .*)', text, re.M)
    return found and found[1]


class Pair(abc.ABC):
    """As a context manager, it switches its hosts off at the end."""

    nodes: dict  # the hosts node1 and node2, by their names
    address: str  # a free address in the network of their first interface, for a group
    patience = PATIENCE

    @abc.abstractmethod
    def wait_booted(self, host):
        pass

    @abc.abstractmethod
    def report(self, since):
        """What the hosts have logged since that time of time.monotonic(), for a story that has failed."""

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        for node in self.nodes.values():
            node.power_off()

    def boot(self, *hosts):
        """Without arguments, both nodes."""
        for host in hosts or self.nodes.values():
            host.boot()
        for host in hosts or self.nodes.values():
            self.wait_booted(host)

    def other(self, host):
        return next(node for node in self.nodes.values() if node is not host)

    def on_both(self, *command):
        return at_once(self.nodes.values(), lambda node: node.run(*command))

    def wait(self, look, why, pause=0.1):
        """With the patience that these hosts need."""
        return wait(look, why, self.patience, pause)

    def wait_well(self):
        for node in self.nodes.values():
            node.wait_well(self.patience)

    def owner(self):
        """The host of the first group, if both nodes are ready and say the same."""
        said = set()
        for node in self.nodes.values():
            code, text = node.call('hactl', 'status', '--json')
            if code != 0 or (status := json.loads(text)).get('ready') is False:
                return None
            group = status['groups'][0]
            said.add(group['owner'] if group['state'] == 'running' else None)
        return self.nodes.get(said.pop()) if len(said) == 1 else None

    def wait_for_owner(self):
        return self.wait(self.owner, 'both nodes say that the group runs on one of them')

    def owner_and_standby(self):
        owner = self.wait_for_owner()
        return owner, self.other(owner)

    def begin(self, host, *command):
        """Starts a command that waits for another host, as `hactl init` does. Its unit is test-init."""
        host.run('systemctl stop test-init 2>/dev/null || true; rm -f /run/init')
        host.run('systemd-run', '--quiet', '--collect', '--unit=test-init', '--property=StandardOutput=file:/run/init',
                 *command)

    def invitation(self, host, command='hactl join'):
        """The words of the line that the command of begin() has printed for another host."""
        return self.wait(lambda: printed(command, host.call('cat', '/run/init')[1]),
                         f'{host.name} prints a line with {command}').split()
