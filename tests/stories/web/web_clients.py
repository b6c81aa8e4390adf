"""The clients of a web pair, and the site that they use. They run in the test's own network namespace."""
import collections
import http.client
import pathlib
import re
import select
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time

from hosts.host import run
from hosts.waiting import PATIENCE, wait
from stories.web import web_load

# This outlasts a pause of 2 s, after which TCP sends again at 3 s.
PATIENCE_OF_CLIENTS = 5
# The kinds are those of web_load.py.
CROWD = {'new': 10, 'busy': 10, 'http2': 12, 'pausing': 40}
KEEPING = ('busy', 'http2', 'pausing')
# This is far more than the buffers of both kernels hold.
DOWNLOAD_SIZE = 16 << 20
APP_PORT = 8000
CERTIFICATE = '/etc/ssl/private/web.pem'


def site(listens=('80', '[::]:80', '443 ssl http2', '[::]:443 ssl http2')):
    """For nginx, whose directory has the files `name` and `big`.

    nginx ends no connection for its age here, so no client leaves a host unless an event makes it leave.
    """
    return f'''upstream app {{
    server 127.0.0.1:{APP_PORT};
    keepalive 64;
}}
server {{
    {' '.join(f'listen {words};' for words in listens)}
    server_name web;
    ssl_certificate {CERTIFICATE};
    ssl_certificate_key {CERTIFICATE};
    keepalive_requests 100000000;
    keepalive_time 1d;
    access_log off;
    root /var/www/html;
    add_header X-Node $hostname always;
    proxy_http_version 1.1;
    location /page {{
        proxy_pass http://app;
        proxy_set_header X-Node $hostname;
        proxy_set_header Connection "";
    }}
    location /socket {{
        proxy_pass http://app;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection upgrade;
    }}
}}
'''


def make_certificate():
    """Returns it together with its key."""
    with tempfile.TemporaryDirectory() as directory:
        run('openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=web -keyout key '
            '-out certificate', cwd=directory)
        return ''.join(pathlib.Path(directory, name).read_text(encoding='utf-8') for name in ('certificate', 'key'))


def has_failed(request):
    return not web_load.is_host(request.server)


class Load:
    """The clients of web_load.py. They have a process of their own, so that the test does not hold them up."""

    def __init__(self, address, crowd=CROWD, patience=PATIENCE_OF_CLIENTS):
        self.crowd = crowd
        self.process = subprocess.Popen(
            [sys.executable, web_load.__file__, address, str(patience), *(f'{kind}={crowd[kind]}' for kind in crowd)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.requests = collections.deque()
        self.newest = {}  # for each kind and client, the answered request that began last
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        """Each request has ended afterwards."""
        self.process.stdin.close()
        self.reader.join()
        if self.process.wait() != 0:
            raise RuntimeError('the load has failed')

    def read(self):
        for line in self.process.stdout:
            kind, client, *times, server = line.split()
            request = web_load.Request(kind, int(client), *map(float, times), server)
            self.requests.append(request)
            if not has_failed(request) and request.began >= self.newest.get(request[:2], request).began:
                self.newest[request[:2]] = request

    def take(self):
        """Returns the requests that have ended since the last call."""
        return [self.requests.popleft() for _ in range(len(self.requests))]

    def wait_answered(self, client, names, since):
        def answered():
            request = self.newest.get(client)
            return request and request.began > since and request.server in names and request
        return wait(answered, f'{" or ".join(names)} answers the client {client}', 2 * PATIENCE, 0.05)

    def wait_served(self, *names):
        """Returns a request on a new connection that began after this call, and that one of these hosts answered."""
        return self.wait_answered(('new', 0), names, time.monotonic())

    def wait_all_served(self, *names, since=0.0):
        """Waits until these hosts have answered a request of each client that keeps its connection."""
        for kind in KEEPING:
            for client in range(self.crowd.get(kind, 0)):
                self.wait_answered((kind, client), names, since)


class Stream:
    """A TLS connection that is in use until `ended_at`. If it breaks, `error` says how."""
    STEP = 0.1  # seconds

    def __init__(self, address, request, patience):
        plain = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET)
        plain.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        self.socket = web_load.tls_for('http/1.1').wrap_socket(plain)
        self.socket.settimeout(PATIENCE)
        try:
            self.socket.connect((address, 443))
            self.socket.sendall(f'{request}\r\nHost: web\r\n\r\n'.encode())
            self.input = self.socket.makefile('rb')
            self.status = int(self.input.readline().split()[1])
            self.server = http.client.parse_headers(self.input)['X-Node']
        except (OSError, IndexError) as error:
            raise AssertionError(f'the {self} cannot begin: {error!r}') from error
        self.socket.settimeout(patience)
        self.error = self.ended_at = None
        self.is_wanted = True
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def __str__(self):
        return type(self).__name__

    def read(self, size):
        if len(data := self.input.read(size)) < size:
            raise EOFError()
        return data

    def run(self):
        with self.socket, self.input:
            try:
                self.use()
            except (OSError, EOFError) as error:
                self.error = error
            self.ended_at = time.monotonic()

    def wait(self):
        self.thread.join()

    def close(self):
        self.is_wanted = False
        self.wait()


class Download(Stream):
    """It reads the file at an even pace, and so takes at least `seconds`. It does not make up for a delay."""

    def __init__(self, address, seconds, patience=PATIENCE):
        self.part = int(DOWNLOAD_SIZE * self.STEP / seconds)
        self.left = DOWNLOAD_SIZE
        super().__init__(address, 'GET /big HTTP/1.1', patience)

    def use(self):
        while self.left and self.is_wanted:
            time.sleep(self.STEP)
            self.left -= len(self.read(min(self.part, self.left)))


class WebSocket(Stream):
    """It exchanges messages until close(). They are short, and masked with zeros."""

    def __init__(self, address):
        super().__init__(address, 'GET /socket HTTP/1.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n'
                                  'Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==', PATIENCE)

    def exchange(self, opcode, message):
        self.socket.sendall(bytes([0x80 | opcode, 0x80 | len(message), 0, 0, 0, 0]) + message)
        if (echo := self.read(2 + len(message))) != bytes([0x80 | opcode, len(message)]) + message:
            raise OSError(f'{echo} is no echo of {message}')

    def use(self):
        while self.is_wanted:
            self.exchange(1, str(time.monotonic()).encode())
            time.sleep(self.STEP)
        self.exchange(8, struct.pack('!H', 1000))


def who_answers(interface, own_address, address):
    """Asks by ARP or NDP. Returns the MAC addresses that have answered until there was a pause."""
    is_v6 = ':' in address
    family = socket.AF_INET6 if is_v6 else socket.AF_INET
    target = socket.inet_pton(family, address)
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((interface, 0x86dd if is_v6 else 0x0806))
        mac = link.getsockname()[4]
        if is_v6:
            with socket.socket(family, socket.SOCK_RAW, socket.IPPROTO_ICMPV6) as icmp:
                icmp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
                group = socket.inet_ntop(family, socket.inet_pton(family, 'ff02::1:ff00:0')[:13] + target[13:])
                icmp.sendto(bytes([135, *[0] * 7]) + target + b'\1\1' + mac,
                            (group, 0, 0, socket.if_nametoindex(interface)))
            answer = b'.{6}\x3a.{33}\x88.{7}' + re.escape(target)
        else:
            link.sendto(b'\0\1\x08\0\6\4\0\1' + mac + socket.inet_aton(own_address) + bytes(6) + target,
                        (interface, 0x0806, 0, 0, b'\xff' * 6))
            answer = b'.{7}\2.{6}' + re.escape(target)
        found, until = set(), time.monotonic() + PATIENCE
        while (left := until - time.monotonic()) > 0 and select.select([link], [], [], left)[0]:
            packet, sender = link.recvfrom(128)
            if re.match(answer, packet, re.S) and sender[4].hex(':') not in found:
                found.add(sender[4].hex(':'))
                until = time.monotonic() + 0.1
        return found
