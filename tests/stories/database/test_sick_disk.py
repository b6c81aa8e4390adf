"""PostgreSQL and nginx on two virtual machines, one of whose disks stops answering reads and writes."""
import http.client
import time

import pytest

from hosts.qemu_images import write_files
from stories.database.postgresql_guests import HA_CF, HARESOURCES, PostgresqlPair, make_image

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


@pytest.fixture
def pair(build, scratch):
    image = make_image(build, scratch)
    image.put_program('/usr/sbin/nginx')
    write_files(image.root, {'/etc/nginx.conf': NGINX, '/etc/ha.d/resource.d/web': SCRIPT})
    with PostgresqlPair(image, HA_CF.replace('deadtime 30s', 'deadtime 12s'),
                        f'{HARESOURCES}node1 {WEB}/24/eth0 web\n') as pair:
        yield pair


def web_server():
    connection = http.client.HTTPConnection(WEB, timeout=1)
    try:
        connection.request('GET', '/')
        return connection.getresponse().read().decode().strip()
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def times_until_served(pair):
    """Returns the seconds after which node2 served each of the two."""
    began, times, mark = time.monotonic(), {}, None

    def serves_both():
        nonlocal mark
        if web_server() == 'node2':
            times.setdefault('nginx', round(time.monotonic() - began))
        if mark is None and time.monotonic() > began + 5:  # the last commits on node1 have passed
            mark = pair.clients.mark()
        if mark is not None and pair.clients.acknowledged_after(mark):
            times.setdefault('PostgreSQL', round(time.monotonic() - began))
        return len(times) == 2
    pair.wait(serves_both, 'node2 serves both', 0.3)
    return times


def test_the_groups_leave_a_host_whose_disk_stops(pair):
    node1, node2 = pair.both
    pair.boot()
    pair.wait_for_two_copies(node1)
    pair.let_clients_write()
    pair.wait(lambda: web_server() == 'node1', 'node1 serves the page')
    node1.limit_disk('var', 1)
    print(f'node2 serves after these seconds: {times_until_served(pair)}')
    pair.clients.go.clear()
    node1.limit_disk('var', 0)
    pair.wait_for_two_copies(node2)
    assert not node1.succeeds('pidof nginx')
    pair.wait_for_all_commits(node1, node2)
