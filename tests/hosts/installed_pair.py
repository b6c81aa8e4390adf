"""Two nodes that run the installed ha-suite under systemd, and one group that tells what is done to it."""
from hosts.host import UNIT, run
from hosts.namespaces import Image
from hosts.systemd_pair import ADDRESS, SystemdPair, give_network

DAEMON = 'test-daemon.service'  # a systemd unit in the group
KEEPALIVE_MS = 100
DEADTIME = 1.5  # seconds
GRACE = 2.0     # what a takeover may take besides deadtime

HA_CF = f'''keepalive {KEEPALIVE_MS}ms
deadtime {int(DEADTIME * 1000)}ms
warntime {int(DEADTIME * 500)}ms
initdead 3
bcast eth0 eth1
auto_failback off
node node1 node2
'''
HARESOURCES = f'node1 {ADDRESS}/24/eth0 {DAEMON} recorder::service\n'
AUTHKEYS = 'auth 1\n1 hmac-sha256 a-key-of-the-tests-only-4f9c27d1e8b3065a7d2c\n'

# A service: a process that lives in the unit's control group, and an agent that says what it was told
# and whether that of the group which is left of it was there at that moment.
RECORDER = f'''#!/bin/bash
pid_file=/run/recorder.pid
alive() {{ [ -s $pid_file ] && kill -0 "$(cat $pid_file)" 2>/dev/null; }}
tell() {{
    local address=without
    ! ip -o addr show | grep -q ' {ADDRESS}/' || address=with
    echo "$(uname -n) $1 $address $(systemctl is-active {DAEMON})" >/srv/test/events
}}
case $2 in
    start)
        alive || {{ sleep infinity </dev/null >/dev/null 2>&1 & echo $! >$pid_file; }}
        tell start ;;
    stop)
        ! alive || kill "$(cat $pid_file)"
        rm -f $pid_file
        tell stop ;;
    status) if alive; then echo running; else echo stopped; fi ;;
esac
'''

DAEMON_UNIT = '''[Unit]
Description=A service that knows nothing of clusters

[Service]
ExecStart=/bin/sleep infinity
'''


def meson_install(build):
    """What `meson install` does, for make_image()."""
    def install(image):
        run('meson', 'install', '-C', build, '--no-rebuild', '--quiet', '--strip', '--destdir', image.root)
        image.chroot('systemd-sysusers', 'ha-suite.conf')
        image.chroot('journalctl', '--update-catalog')
    return install


def make_image(install, scratch):
    """This machine with ha-suite installed, configured and enabled."""
    image = Image(scratch)
    image.forget_services()
    install(image)
    image.write('/etc/ha.d/ha.cf', HA_CF)
    image.write('/etc/ha.d/haresources', HARESOURCES)
    image.write('/etc/ha.d/authkeys', AUTHKEYS, 0o600)
    image.write('/etc/ha.d/resource.d/recorder', RECORDER, 0o755)
    image.write(f'/etc/systemd/system/{DAEMON}', DAEMON_UNIT)
    give_network(image)
    image.chroot('systemctl', 'enable', '--quiet', UNIT)
    image.freeze()
    return image


class InstalledPair(SystemdPair):
    def __init__(self, install, scratch):
        """`install(image)` puts ha-suite there."""
        self.image = make_image(install, scratch / 'image')
        super().__init__(scratch)

    def image_for(self, _number):
        return self.image

    def fresh_host(self, name, number):
        """A further host, booted, which has the suite but is in no cluster."""
        host = self.make_host(name, number)
        (host.root / 'etc/ha.d/ha.cf').unlink()
        self.boot(host)
        host.run('systemctl', 'start', 'test-network.service')
        return host

    def settle(self):
        """Starts the suite where it does not run. Returns the owner and the standby."""
        self.on_both('systemctl', 'start', UNIT)
        return self.owner_and_standby()

    def script(self, verb, since, host=None, seconds=None):
        """Waits until the service is told that, on any host if none is given."""
        return self.watch.wait(
            lambda e: e.kind == 'script' and e.what.split()[0] == verb and e.at >= since
            and (not host or e.node == host.name), seconds or self.patience, f'the service is told {verb}')

    def scripts(self, since=0.0):
        """What the service was told: (node, verb, its address, its daemon)..."""
        return [(e.node, *e.what.split()) for e in self.watch.so_far()
                if e.kind == 'script' and e.at >= since and 'modprobe' not in e.what]

    def check_one_owner(self):
        """In all that happened so far: nobody was told to start before the other had been told to stop,
        and what was left of the service was there before it and after it."""
        holder = None
        for node, verb, address, daemon in self.scripts():
            # Told to stop what does not run here: what cleans up after a crash does that, to be sure.
            if verb == 'stop' and holder != node:
                continue
            assert address == 'with', f'{node}: {verb} of the service without its address'
            assert daemon == 'active', f'{node}: {verb} of the service, and {DAEMON} is {daemon}'
            assert verb == 'stop' or holder in (None, node), f'{node} starts what {holder} has not stopped'
            holder = node if verb == 'start' else None
