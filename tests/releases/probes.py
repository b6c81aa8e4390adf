"""The questions that a story asks of a cluster. Their answers go to a recorder or a comparer (samples.py)."""
import json
import os

import facts
from hosts import wait

PAGE = '127.0.0.1:9694'
CURL = "curl --silent --noproxy '*'"


def json_lines(text):
    return [json.loads(line) for line in text.split('\n')[:-1]]  # the last one may be incomplete


class Probes:
    def __init__(self, hosts, judge):
        self.hosts, self.judge = hosts, judge
        self.scene = 'not started'

    def answer(self, node, command):
        done = self.hosts.shell(node, command, check=False)
        found = {('exit', str(done.returncode))}
        if '--json' in command and done.stdout:
            found |= facts.of_json(json.loads(done.stdout))
        if command.startswith('cl_status'):  # scripts compare its words
            found |= {('prints', line.strip()) for line in done.stdout.splitlines()}
        return found

    def until(self, *wanted, nodes=('node1',)):
        """Waits until the status on these nodes has these facts."""
        def complaint():
            for node in nodes:
                found = {' '.join(fact) for fact in self.answer(node, 'hactl status --json')}
                if missing := set(wanted) - found:
                    return f'{self.scene}: the status on {node} lacks {sorted(missing)}'
        wait(complaint)

    def succeeds(self, command, node='node1'):
        wait(lambda: self.hosts.shell(node, command, check=False).returncode and f'{node}: {command} fails')

    def state(self, name, look):
        self.judge.state(f'{self.scene}: {name}', look)

    def ask(self, *commands, node='node1'):
        """These commands change nothing, so they can be repeated until the cluster has settled."""
        for command in commands:
            self.state(command, lambda: self.answer(node, command))

    def do(self, *commands, node='node1'):
        for command in commands:
            self.judge.result(f'{self.scene}: {command}', self.answer(node, command))

    def metrics(self):
        self.state('metrics', lambda: facts.of_metrics(
            self.hosts.shell('node1', f'{CURL} http://{PAGE}/metrics', check=False).stdout))

    def pages(self, *paths):
        self.state('pages', lambda: {(path, self.hosts.shell(
            'node1', f'{CURL} -o /dev/null -w "%{{http_code}}" http://{PAGE}{path}', check=False).stdout)
            for path in paths})

    def listen(self):
        self.hosts.shell('node1', 'hactl events --json >/tmp/events 2>/dev/null &')
        self.succeeds('ss -xp | grep -q hactl')

    def events(self, path, *names):
        self.state(os.path.basename(path), lambda: facts.of_events(
            json_lines(self.hosts.read('node1', [path]).get(path, '')), names))

    def timeline(self, command, *names):
        def look():
            text = self.hosts.shell('node1', command, check=False).stdout
            whole = json.loads(text) if text else {'episodes': []}
            for episode in whole['episodes']:
                episode['events'] = [event for event in episode['events'] if event['event'] in names]
            return facts.of_json(whole)
        self.state(command, look)

    def stored(self, host, read):
        self.state(f'files of {host}', lambda: set().union(*(facts.of_file(*each) for each in read().items())))
        self.judge.keep(host, read)

    def files(self, node, *paths):
        self.stored(node, lambda: self.hosts.read(node, paths))

    def opaque_files(self, node, *paths):
        """Their content is no fact. stored_files_test opens them."""
        for path in paths:
            self.succeeds(f'test -s {path}', node)
        self.judge.keep(node, lambda: {path: self.hosts.read_bytes(node, path) for path in paths})

    def witness_files(self):
        self.stored('witness', lambda: {
            path.name: path.read_text(encoding='utf-8')
            for path in self.hosts.witness_state.iterdir() if path.suffix in ('.key', '.ballot')})
