"""Guests with BusyBox and the suite, whose services do nothing but say on the console what they are told."""
from hosts.qemu import QemuPair
from hosts.qemu_images import Image

AGENT = '''#!/bin/sh
name=${0##*/}
case $1 in
    start)  : > /run/$name; echo "VM: started $name" > /dev/console ;;
    stop)   [ ! -e /run/stuck ] || exit 1; rm -f /run/$name; echo "VM: stopped $name" > /dev/console ;;
    status) if [ -e /run/$name ]; then echo running; else echo stopped; fi ;;
esac
'''
# An emulated machine on a busy host stands still for seconds.
ALONE = 'keepalive 1s\ndeadtime 10s\ninitdead 12s\nbcast eth0\nauto_failback on\n'
TOGETHER = 'keepalive 2s\ndeadtime 30s\ninitdead 60s\nauto_failback off\n'


class ThingPair(QemuPair):
    """The last word of each line of `haresources` is such a service."""

    patience = 400

    def __init__(self, build, scratch, ha_cf, haresources='node1 10.0.0.5/24/eth0 thing\n', modules=()):
        agents = {f'/etc/ha.d/resource.d/{line.split()[-1]}': AGENT for line in haresources.splitlines()}
        super().__init__(Image(build, scratch, ['softdog', *modules], agents).put_suite(),
                         {'/etc/ha.d/ha.cf': f'node node1 node2\n{ha_cf}', '/etc/ha.d/haresources': haresources})
