"""The clients of a web pair, and the site that they use. They run in the test's own network namespace."""
import base64
import collections
import contextlib
import hashlib
import http.client
import math
import pathlib
import re
import select
import socket
import socketserver
import ssl
import struct
import subprocess
import sys
import tempfile
import threading
import time

import web_load

PATIENCE = 60
DOWNLOAD_SIZE = 12 << 20
ECHO_PORT = 8000
CERTIFICATE = '/etc/ssl/private/web.pem'


def site(back_end, listens=('443 ssl', '[::]:443 ssl')):
    """For nginx, whose directory has the files `name` and `big`. The back end of the WebSockets is the test."""
    return f'''server {{
    {' '.join(f'listen {words};' for words in listens)}
    ssl_certificate {CERTIFICATE};
    ssl_certificate_key {CERTIFICATE};
    root /var/www/html;
    add_header X-Node $hostname always;
    location /socket {{
        proxy_pass http://{back_end}:{ECHO_PORT};
        proxy_http_version 1.1;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection upgrade;
    }}
}}
'''


def make_certificate():
    """Returns it together with its key."""
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
                        '-subj', '/CN=web', '-keyout', 'key', '-out', 'certificate'],
                       cwd=directory, check=True, capture_output=True)
        return ''.join(pathlib.Path(directory, name).read_text(encoding='utf-8') for name in ('certificate', 'key'))


def has_failed(request):
    return not request.server.startswith('node')


class Load:
    """The requests of web_load.py. They have a process of their own, so that the test does not hold them up."""

    def __init__(self, address, rate=200, patience=PATIENCE, life=math.inf):
        self.process = subprocess.Popen([sys.executable, web_load.__file__, address, *map(str, (rate, patience, life))],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.requests = collections.deque()
        self.newest = None  # the answered request on a new connection that began last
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
            kind, *times, server = line.split()
            request = web_load.Request(kind, *map(float, times), server)
            self.requests.append(request)
            if kind == 'new' and not has_failed(request) and (not self.newest or request.began > self.newest.began):
                self.newest = request

    def take(self):
        """Returns the requests that have ended since the last call."""
        return [self.requests.popleft() for _ in range(len(self.requests))]

    def wait_served(self, *names, patience=2 * PATIENCE):
        """Returns a request on a new connection that began after this call, and that one of these hosts answered."""
        since = time.monotonic()
        while not ((request := self.newest) and request.began > since and request.server in names):
            if time.monotonic() > since + patience:
                raise AssertionError(f'not within {patience} s: {" or ".join(names)} serves new connections')
            time.sleep(0.02)
        return request


class Stream:
    """A TLS connection that is in use until finish(). If it breaks, `error` and `broken_at` say how and when."""

    def __init__(self, address, request, patience):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        plain = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET)
        plain.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        self.socket = context.wrap_socket(plain)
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
        self.error = self.broken_at = None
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
                while self.is_wanted:
                    self.go_on()
                    time.sleep(0.05)
                self.end()
            except (OSError, EOFError) as error:
                self.error, self.broken_at = error, time.monotonic()

    def finish(self):
        self.is_wanted = False
        self.thread.join()


class Download(Stream):
    """It is slow, and leaves more for its end than the buffers of both kernels can hold."""

    def __init__(self, address, patience=PATIENCE):
        self.left = DOWNLOAD_SIZE
        super().__init__(address, 'GET /big HTTP/1.1', patience)

    def go_on(self):
        self.left -= len(self.read(1 << 13 if self.left > DOWNLOAD_SIZE // 2 else 1))

    def end(self):
        self.read(self.left)


class WebSocket(Stream):
    """Its messages are short, and masked with zeros."""

    def __init__(self, address, patience=PATIENCE):
        self.count = 0
        super().__init__(address, 'GET /socket HTTP/1.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n'
                                  'Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==', patience)

    def exchange(self, opcode, message):
        self.socket.sendall(bytes([0x80 | opcode, 0x80 | len(message), 0, 0, 0, 0]) + message)
        if (echo := self.read(2 + len(message))) != bytes([0x80 | opcode, len(message)]) + message:
            raise OSError(f'{echo} is no echo of {message}')

    def go_on(self):
        self.count += 1
        self.exchange(1, str(self.count).encode())

    def end(self):
        self.go_on()
        self.exchange(8, struct.pack('!H', 1000))


class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            self.rfile.readline()
            key = http.client.parse_headers(self.rfile)['Sec-WebSocket-Key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11'
            proof = base64.b64encode(hashlib.sha1(key.encode()).digest())
            self.wfile.write(b'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n'
                             b'Sec-WebSocket-Accept: %b\r\n\r\n' % proof)
            while len(head := self.rfile.read(6)) == 6:
                self.wfile.write(bytes([head[0], head[1] & 0x7f]) + self.rfile.read(head[1] & 0x7f))


def start_back_end(address):
    server = socketserver.ThreadingTCPServer((address, ECHO_PORT), Echo)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()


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
