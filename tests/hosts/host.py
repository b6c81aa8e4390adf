"""What a story can do with a host, whichever back end provides it."""
import abc
import json
import pathlib
import subprocess

TREE = pathlib.Path(__file__).resolve().parents[2]
UNIT = 'ha-suite.service'


def words_of(command):
    """A command is a list of words, or else one text, which is a script for sh."""
    return ['sh', '-ec', command[0]] if len(command) == 1 and isinstance(command[0], str) else list(map(str, command))


def run(*command, **options):
    """Runs a command on this machine, and returns what it has printed. It has to succeed."""
    if 'input' not in options:
        options['stdin'] = subprocess.DEVNULL
    done = subprocess.run(words_of(command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          check=False, **options)
    if done.returncode != 0:
        raise RuntimeError(f'{" ".join(map(str, command))}: exit code {done.returncode}\n{done.stdout}')
    return done.stdout


class Host(abc.ABC):
    """Its disk survives power_off() and boot()."""

    name: str

    @abc.abstractmethod
    def boot(self):
        """Switches it on, and returns before the boot is over."""

    @abc.abstractmethod
    def power_off(self):
        """Pulls the plug."""

    @abc.abstractmethod
    def is_on(self):
        pass

    @abc.abstractmethod
    def execute(self, words):
        """The back end's part of call()."""

    @abc.abstractmethod
    def write(self, name, text, mode=0o644):
        """Replaces a file, and makes its directory if necessary."""

    def call(self, *command):
        """Runs a command as root, and returns its exit code and all that it has printed."""
        return self.execute(words_of(command))

    def run(self, *command):
        """The same for a command that has to succeed. Returns what it has printed."""
        code, output = self.call(*command)
        if code != 0:
            raise RuntimeError(f'{self.name}: {" ".join(map(str, command))}: exit code {code}\n{output}')
        return output

    def succeeds(self, *command):
        return self.call(*command)[0] == 0

    def append(self, name, line):
        self.run('sh', '-c', 'printf "%s\\n" "$1" >>"$0"', name, line)

    def show(self, unit, name):
        """A property of a unit of systemd."""
        return self.run('systemctl', 'show', '--value', '--property', name, unit).strip()

    def status(self):
        return json.loads(self.run('hactl', 'status', '--json'))

    def problems(self):
        """The ids of the problems in the status."""
        return {problem['id'] for problem in self.status()['problems']}

    def wait_well(self, seconds=60):
        self.run('hactl', 'status', '--check', '--wait', '--timeout', seconds)
