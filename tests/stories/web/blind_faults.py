"""The faults that are drawn, and the admin who follows the printed remedies."""
import contextlib
import os
import pathlib
import re
import signal
import time

from hosts.host import run
from hosts.namespaces import CABLES, processes
from stories.web.blind_services import BACKEND_PORT, WEB_BACKEND_PORT, Dnsmasq, Haproxy, Nginx

# An admin does not type the commands that give up a host or its data while the host can be repaired.
COMMAND = re.compile(r"'(hactl (?:cleanup|move|start|restart|active|apply)\b[^']*|systemctl (?:re)?start [^']*)'"
                     r'(?: on (node\d))?')


class Fault:
    # The admin finds the cause only if a problem or its remedy has one of these words.
    clue = ''
    blind_spot = ''  # the word by which `hactl check` says that this fault goes unnoticed
    may_hit_standby = True
    cut_off_since = None

    def __init__(self, pair, host):
        self.pair, self.host, self.service = pair, host, pair.service

    @classmethod
    def fits(cls, _service):
        return True

    @classmethod
    def fits_standby(cls, _service):
        return cls.may_hit_standby

    def strike(self):
        raise NotImplementedError

    def repair(self):
        raise NotImplementedError


class ServiceFault(Fault):
    clue, blind_spot = 'systemctl (status|restart)|repair', 'death'

    @classmethod
    def fits_standby(cls, service):
        return service.runs_on_standby()

    def processes(self):
        found = set()
        for pid in processes(self.host.cgroup):
            with contextlib.suppress(OSError):
                if self.service.program in os.readlink(f'/proc/{pid}/exe'):
                    found.add(pid)
        return found

    def send(self, number, pids):
        for pid in sorted(pids):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def freeze(self):
        """Returns all processes, also those that were being forked."""
        frozen = set()
        while more := self.processes() - frozen:
            self.send(signal.SIGSTOP, more)
            frozen |= more
        if not frozen:
            raise RuntimeError(f'the service has no process on {self.host.name}')
        return frozen

    def repair(self):
        if not self.processes():
            self.service.repair(self.host)


class Kill(ServiceFault):
    def strike(self):
        self.send(signal.SIGKILL, self.freeze())


class Hang(ServiceFault):
    blind_spot = 'hang'
    frozen = frozenset()

    def strike(self):
        self.frozen = self.freeze()

    def repair(self):
        if still_there := self.frozen & self.processes():
            self.send(signal.SIGKILL, still_there)
            self.service.repair(self.host)


class Stop(ServiceFault):
    def strike(self):
        self.service.stop(self.host)


class DeadBehindUnit(Kill):
    """The unit stays active, as one does that was generated from an init script."""

    @classmethod
    def fits(cls, service):
        return isinstance(service, (Nginx, Haproxy, Dnsmasq))

    def drop_in(self):
        return f'/run/systemd/system/{self.service.unit}.d/stay-active.conf'

    def strike(self):
        self.host.run(f'''mkdir -p $(dirname {self.drop_in()})
            printf '%s\\n' '[Service]' RemainAfterExit=yes SuccessExitStatus=SIGKILL Restart=no >{self.drop_in()}
            systemctl daemon-reload''')
        super().strike()

    def repair(self):
        self.host.run(f'rm {self.drop_in()}; systemctl daemon-reload')
        super().repair()


class HostStall(ServiceFault):
    """Those processes of the host stand still whose /proc/PID/status matches."""
    clue = 'systemctl|repair|journalctl|dmesg|hactl health'
    status = ''
    stalled = frozenset()

    @classmethod
    def fits_standby(cls, _service):
        return False

    def strike(self):
        self.stalled = set()
        for pid in processes(self.host.cgroup):
            with contextlib.suppress(OSError):
                if re.search(self.status, pathlib.Path(f'/proc/{pid}/status').read_text()):
                    self.stalled.add(pid)
        assert self.stalled, f'no process of {self.host.name} has {self.status}'
        self.send(signal.SIGSTOP, self.stalled)

    def repair(self):
        self.send(signal.SIGCONT, self.stalled)
        super().repair()


class NoMemory(HostStall):
    """While a host thrashes, only what is locked in memory gets anywhere."""
    status, blind_spot = r'VmLck:\s+0 kB', 'hang'


class NoBus(HostStall):
    status = r'Name:\s+dbus-daemon\n'

    def strike(self):
        super().strike()
        self.service.stop(self.host)


class HungSystemd(HostStall):
    status = r'Name:\s+systemd\n'

    def strike(self):
        super().strike()
        self.send(signal.SIGKILL, self.freeze())


class FirewallFault(Fault):
    def drop(self, packets):
        """This hook comes before Docker's forwarding."""
        self.host.run(f"""nft 'table inet mistake {{ chain early {{ type filter hook prerouting priority raw;
            {packets} drop; }}; }}'""")

    def repair(self):
        self.host.run('nft', 'delete table inet mistake')


class ClosedPort(FirewallFault):
    clue, may_hit_standby = 'firewall', False

    def strike(self):
        self.drop(f'iifname eth0 meta l4proto {{ tcp, udp }} th dport {self.service.port}')


class FullConntrack(FirewallFault):
    """A full table drops every new connection, also from the host itself. Filling one would slow all pairs down."""
    clue, may_hit_standby = 'drops|repair|firewall', False

    def strike(self):
        self.drop(f'meta l4proto {{ tcp, udp }} th dport {self.service.port}')


class DeadBackend(FirewallFault):
    clue, blind_spot, may_hit_standby = 'repair', 'backends', False

    @classmethod
    def fits(cls, service):
        return service.has_backend

    def strike(self):
        self.host.run(f"""nft 'table inet mistake {{ chain out {{ type filter hook output priority 0;
            tcp dport {{ {BACKEND_PORT}, {WEB_BACKEND_PORT} }} reject with tcp reset; }}; }}'""")


class LostHeartbeats(FirewallFault):
    """The host no longer hears its peer. It still hears a witness."""
    clue = 'hactl net|firewall'

    def strike(self):
        peer = 3 - self.host.number
        self.drop(f'ip saddr {{ 10.77.0.{peer}, 10.77.1.{peer} }} udp dport 694')


class Overload(Fault):
    clue, may_hit_standby = 'full|connections', False
    crowd = None

    @property
    def blind_spot(self):
        return self.service.when_full

    def strike(self):
        self.crowd = self.pair.world.start(self.pair.world.crowd())

    def repair(self):
        self.crowd.cancel()


class LostLink(Fault):
    clue = 'hactl net|cable'
    cables = ('eth1',)

    def set_cables(self, state):
        for cable in self.cables:
            run('ip', 'link', 'set', f'{self.host.name}-{cable}', state)

    def strike(self):
        self.set_cables('down')

    def repair(self):
        self.set_cables('up')


class CutOff(LostLink):
    cables = CABLES

    def strike(self):
        self.cut_off_since = time.time()
        super().strike()


class Reboot(Fault):
    def strike(self):
        self.pair.reboot(self.host)

    def repair(self):
        """The host has come back by itself."""


class PowerOff(Fault):
    clue = r'is on\b|start'

    def strike(self):
        self.host.power_off()

    def repair(self):
        self.pair.boot(self.host)


FAULTS = {re.sub('(?<=.)(?=[A-Z])', '-', fault.__name__).lower(): fault
          for fault in (Kill, Hang, Stop, ClosedPort, Overload, LostLink, LostHeartbeats, CutOff, Reboot, PowerOff,
                        DeadBehindUnit, NoMemory, NoBus, HungSystemd, FullConntrack, DeadBackend)}


class Admin:
    """Repairs the cause once the suite points to it, and types the commands that it prints."""
    READING = 4  # seconds for which a remedy stands before it is typed
    AGAIN = 30

    def __init__(self, pair, fault, note):
        self.pair, self.fault, self.note = pair, fault, note
        self.repaired_at = None
        self.due = {}

    def repair(self, why):
        if self.repaired_at is None:
            self.note(f'the cause is repaired, {why}')
            self.repaired_at = time.time()
            self.fault.repair()

    def follow(self, statuses):
        problems = [(name, problem) for name, status in statuses.items() if status for problem in status['problems']]
        for _, problem in problems:
            if re.search(self.fault.clue, f'{problem["text"]} {problem["remedy"]}') and self.repaired_at is None:
                self.repair(f'as {problem["id"]} advises')
                return
        printed = set()
        for name, problem in problems:
            named = re.match(r'on (node\d)', problem['remedy'])
            if found := COMMAND.search(problem['remedy']):
                printed.add((found[2] or (named[1] if named else name), found[1]))
        self.due = {each: self.due.get(each, time.time() + self.READING) for each in printed}
        for (name, command), due in sorted(self.due.items()):
            if due <= time.time() and self.pair.nodes[name].is_on():
                code, said = self.pair.nodes[name].call('sh', '-c', command)
                self.note(f'{name}# {command}: exit code {code}: {said.strip()}')
                self.due[name, command] = time.time() + self.AGAIN
                return
