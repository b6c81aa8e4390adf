#!/usr/bin/env python3
"""PostgreSQL and nginx on two virtual machines, one of whose disks stops answering reads and writes.

    sick_vm.py BUILD_DIRECTORY KERNEL_DIRECTORY

The hosts are those of postgresql_vm.py. The times are printed, not judged.
"""
import http.client
import socket
import sys
import time

import machine
import postgresql_clients
import postgresql_vm
from postgresql_vm import NODES, eventually

WEB = '10.0.0.6'
NGINX = """user root;
pid /run/nginx.pid;
error_log /var/error.log;
events {}
http { access_log /var/access.log; directio 1; server { root /var/www; } }
"""
SCRIPT = """#!/bin/sh
case $1 in
  start) mkdir -p /var/www /var/lib/nginx; hostname >/var/www/index.html; /usr/sbin/nginx -c /etc/nginx.conf ;;
  stop) while killall -q nginx; do sleep 1; done ;;
  status) pidof nginx >/dev/null && echo running || echo stopped ;;
esac
"""


def add_nginx(root):
    for file in {'/usr/sbin/nginx', *machine.libraries('/usr/sbin/nginx')}:
        machine.put(root, file, file)
    (root / 'etc/nginx.conf').write_text(NGINX)
    config = root / 'etc/ha.d'
    (config / 'resource.d').mkdir()
    (config / 'resource.d/web').write_text(SCRIPT)
    (config / 'resource.d/web').chmod(0o755)
    (config / 'haresources').write_text(f'{postgresql_vm.HARESOURCES}node1 {WEB}/24/eth0 web\n')
    timers = (config / 'ha.cf').read_text().replace('deadtime 30s', 'deadtime 12s')
    (config / 'ha.cf').write_text(timers)


def web_server():
    connection = http.client.HTTPConnection(WEB, timeout=1)
    try:
        connection.request('GET', '/')
        return connection.getresponse().read().decode().strip()
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def limit_disk(hosts, name, rate):
    """At one byte a second, a request waits for hours. The rate 0 ends the limit."""
    with socket.socket(socket.AF_UNIX) as monitor:
        monitor.connect(f'{hosts.scratch}/{name}.monitor')
        monitor.sendall(b'block_set_io_throttle virtio0 %d 0 0 0 0 0\n' % rate)
        said = b''
        while said.count(b'(qemu)') < 2:
            said += monitor.recv(4096) or b'(qemu)'


def times_until_served(clients):
    """Returns the seconds after which node2 served each of the two."""
    began, times, mark = time.monotonic(), {}, None
    while len(times) < 2 and time.monotonic() < began + postgresql_vm.PATIENCE:
        if web_server() == 'node2':
            times.setdefault('nginx', round(time.monotonic() - began))
        if mark is None and time.monotonic() > began + 5:  # the last commits on node1 have passed
            mark = clients.mark()
        if mark is not None and clients.acknowledged_after(mark):
            times.setdefault('PostgreSQL', round(time.monotonic() - began))
        time.sleep(0.3)
    return times


def story(hosts, clients, programs):
    def has_all_commits(name):
        return set(clients.acknowledged) <= (postgresql_clients.read_rows(programs, NODES[name]) or set())

    yield 'both hosts boot', hosts.boot(*NODES)
    yield 'node1 is primary, and node2 gets a copy', eventually(lambda: hosts.have_two_copies('node1'))
    clients.go.set()
    yield 'node1 serves both', eventually(lambda: len(clients.acknowledged) >= 50 and web_server() == 'node1')
    limit_disk(hosts, 'node1', 1)
    times = times_until_served(clients)
    yield f'the disk of node1 stops, and node2 serves after these seconds: {times}', len(times) == 2
    clients.go.clear()
    limit_disk(hosts, 'node1', 0)
    yield 'the disk wakes up, and node1 rejoins by itself', eventually(lambda: hosts.have_two_copies('node2'))
    yield 'its nginx is gone', hosts.ask('node1', 'pidof nginx || echo gone') == 'gone'
    for name in NODES:
        yield f'{name} has all {len(clients.acknowledged)} commits', eventually(lambda: has_all_commits(name))


if __name__ == '__main__':
    sys.exit(postgresql_vm.main(story, add_nginx))
