"""The hosts of one ha-lab, with the programs of the build or those of an unpacked release."""
import base64
import contextlib
import json
import os
import pathlib
import shlex
import signal
import subprocess
import tempfile
import time

PATIENCE = 180  # seconds; only a failure takes that long
WITNESS = '10.88.0.200'  # the host that ha-lab calls far


class Failure(Exception):
    pass


class CannotRun(Exception):
    pass


def wait(look):
    """Waits until `look` returns no complaint."""
    deadline = time.monotonic() + PATIENCE
    while complaint := look():
        if time.monotonic() > deadline:
            raise Failure(complaint)
        time.sleep(0.5)


class Hosts(contextlib.ExitStack):
    def __init__(self, build, release=None):
        super().__init__()
        self.release = release
        self.command = [build / 'tests/ha-lab/ha-lab', '--name', f'samples-{os.getpid()}']
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.witness_state = self.directory / 'witness'
        self.witness = [release / 'usr/sbin/hb-witness' if release else build / 'daemons/guards/hb-witness/hb-witness',
                        '--state-dir', self.witness_state]
        self.nodes = []

    def lab(self, *words, text='', check=True):
        done = subprocess.run([*self.command, *words], input=text, capture_output=True, text=True,
                              timeout=PATIENCE, check=False)
        if done.returncode == 77 and words[0] == 'up':
            raise CannotRun(done.stderr.removeprefix('ha-lab: ').strip())
        if check and done.returncode != 0:
            raise Failure(f'{words} exits with {done.returncode}:\n{done.stdout}{done.stderr}')
        return done

    def shell(self, node, commands, **options):
        path = f'PATH={shlex.quote(str(self.release))}/usr/bin:$PATH\n' if self.release else ''
        return self.lab('exec', node, 'sh', '-ec', path + commands, **options)

    def everywhere(self, commands, **options):
        for node in self.nodes:
            self.shell(node, commands, **options)

    def install(self, path, script):
        self.everywhere(f'mkdir -p {os.path.dirname(path)}; cat >{path}; chmod 755 {path}', text=script)

    def boot(self, nodes, files):
        for name, text in files.items():
            (self.directory / name).write_text(text, encoding='utf-8')
        self.callback(self.lab, 'down', check=False)
        self.lab('up', '--no-start', '--config-dir', self.directory)
        self.nodes = nodes
        if self.release:
            programs = self.release / 'usr/libexec/ha-suite'
            if not programs.exists():  # before 0.3.0
                programs = self.release / 'usr/lib/ha-suite'
            self.everywhere(f'mount --bind {shlex.quote(str(programs))} /media/libexec')

    def start(self):
        for node in self.nodes:
            self.lab('start', node)
        for node in self.nodes:
            wait(lambda: not self.is_ready(node) and f'{node} is not ready')

    def is_ready(self, node):
        """The releases before 0.4.0 do not tell, so their answer has to do."""
        said = self.shell(node, 'hactl status --json', check=False).stdout
        return bool(said) and json.loads(said).get('ready', True)

    def add_witness(self):
        self.everywhere(f'echo {WITNESS} witness.test >>/etc/hosts')
        said = self.shell('node1', 'hactl witness add witness.test').stdout
        line = said[said.index('hb-witness add '):].splitlines()[0]
        self.shell('node2', f'hactl witness add {shlex.quote(line)}')
        self.witness_state.mkdir()
        self.lab('exec', 'far', *self.witness, *line.split()[1:])
        process = subprocess.Popen([*self.command, 'exec', 'far', *self.witness], start_new_session=True,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.callback(process.wait)
        self.callback(os.killpg, process.pid, signal.SIGKILL)

    def read(self, node, paths):
        """Returns the texts of those files that exist."""
        out = self.shell(node, f'for f in {" ".join(paths)}; do printf "%s\\0" $f; cat $f || :; printf "\\0"; done')
        parts = out.stdout.split('\0')
        return {path: text for path, text in zip(parts[::2], parts[1::2]) if text}

    def read_bytes(self, node, pattern):
        return base64.b64decode(self.shell(node, f'base64 {pattern}').stdout)
