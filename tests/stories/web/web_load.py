"""web_load.py ADDRESS PATIENCE KIND=NUMBER...: clients that ask for the page of web_app.py, until the input ends.

    new      requests a second, each on a connection of its own
    probe    the same for a static file, which is answered at once and so shows the length of an outage
    busy     clients that keep a TLS connection, and send one request after the other, as a CDN does
    http2    streams that do the same on one connection with HTTP/2
    pausing  distant clients that keep a TLS connection, and pause for 1 to 2 s between their POSTs

A client keeps its connection until the server ends it or asks it to leave. It never repeats a request, not even one
that HTTP allows it to repeat. A request has failed after PATIENCE seconds. Each line of the output has the members of
a Request.
"""
import asyncio
import collections
import itertools
import random
import re
import ssl
import struct
import sys
import time

# `kind` is one of the above, or "idle" for a connection that is reset between two requests. `client` is a number
# within the kind. `opened` is when the connection began. `server` is the name of the host, or what went wrong.
Request = collections.namedtuple('Request', 'kind client opened began ended server')
CLOSED, RESET, REFUSED_STREAM, TIMEOUT = 'closed', 'reset', 'refused-stream', 'timeout'

GET = b'GET /page HTTP/1.1\r\nHost: web\r\n\r\n'
POST = b'POST /page HTTP/1.1\r\nHost: web\r\nContent-Length: 7\r\n\r\norder=1'
ONCE = b'GET %b HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n'
GET_IN_HPACK = b'\x82\x87\x04\x05/page\x01\x03web'
# A distant client learns too late that the server has closed its connection, if that happens within a round trip of
# its request. The pausing clients get that effect by waiting between their choice of a connection and the request.
ROUND_TRIP = 0.1
# A client that went on at once after a failure would fail thousands of requests in one outage.
AFTER_FAILURE = 0.2


def is_host(server):
    return server.startswith('node')


def tell(kind, client, opened, began, server):
    sys.stdout.write(f'{kind} {client} {opened} {began} {time.monotonic()} {server}\n')
    sys.stdout.flush()


def name_of(error):
    return RESET if isinstance(error, (ConnectionResetError, BrokenPipeError)) else type(error).__name__


def tls_for(protocol):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.set_alpn_protocols([protocol])
    return context


class Connection(asyncio.Protocol):
    """`end` says why it takes no further request. `answers` has a future for each request that is under way."""

    def __init__(self, address, tls):
        self.opened = time.monotonic()
        self.transport = self.end = None
        self.unsent = self.received = b''
        self.answers = {}
        self.dialling = asyncio.create_task(self.dial(address, tls))

    async def dial(self, address, tls):
        try:
            await asyncio.get_running_loop().create_connection(lambda: self, address, 443 if tls else 80, ssl=tls)
        except OSError as error:
            self.close(name_of(error))

    def connection_made(self, transport):
        self.transport = transport
        transport.write(self.unsent)

    def eof_received(self):
        self.close(CLOSED)

    def connection_lost(self, exc):
        if exc and not self.end and not self.answers:
            tell('idle', 0, self.opened, time.monotonic(), name_of(exc))
        self.close(name_of(exc) if exc else CLOSED)

    def write(self, data):
        if not self.transport:
            self.unsent += data
        elif not self.transport.is_closing():
            self.transport.write(data)

    def close(self, why):
        self.end = self.end or why
        while self.answers:
            self.answers.popitem()[1].set_result(why)
        if not self.transport:
            self.dialling.cancel()
        elif not self.transport.is_closing():
            self.transport.close()

    async def ask(self, request, patience):
        if self.end:
            return self.end
        loop = asyncio.get_running_loop()
        answer = self.answers[self.send(request)] = loop.create_future()
        timer = loop.call_later(patience, self.close, TIMEOUT)
        await answer
        timer.cancel()
        return answer.result()


class Http1(Connection):
    def send(self, request):
        self.received = b''
        self.write(request)
        return 0

    def data_received(self, data):
        self.received += data
        head, is_whole, body = self.received.lower().partition(b'\r\n\r\n')
        length = re.search(rb'content-length: (\d+)', head)
        if not (is_whole and length and len(body) >= int(length[1]) and self.answers):
            return
        status = head.split()[1].decode()
        self.answers.pop(0).set_result(body.decode().strip() if status == '200' else f'status-{status}')
        if b'connection: close' in head:
            self.close(CLOSED)


class Http2(Connection):
    """It does not decode the headers of an answer, because only the page itself has the name of a host."""
    DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
    END_STREAM, ACK, END_HEADERS = 1, 1, 4

    def __init__(self, address, tls):
        super().__init__(address, tls)
        self.streams = itertools.count(1, 2)
        self.bodies = collections.defaultdict(bytes)
        self.write(b'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
        self.write_frame(self.SETTINGS, 0, 0, b'')
        self.write_frame(self.WINDOW_UPDATE, 0, 0, struct.pack('!I', 1 << 30))

    def write_frame(self, kind, flags, stream, payload):
        self.write(struct.pack('!IBI', len(payload) << 8 | kind, flags, stream) + payload)

    def send(self, request):
        stream = next(self.streams)
        self.write_frame(self.HEADERS, self.END_STREAM | self.END_HEADERS, stream, request)
        return stream

    def data_received(self, data):
        self.received += data
        while len(self.received) >= (size := 9 + int.from_bytes(self.received[:3], 'big')):
            frame, self.received = self.received[:size], self.received[size:]
            self.read_frame(*struct.unpack('!BBI', frame[3:9]), frame[9:])
        if self.end and not self.answers:
            self.close(self.end)

    def end_stream(self, stream, server):
        if answer := self.answers.pop(stream, None):
            answer.set_result(server)

    def read_frame(self, kind, flags, stream, payload):
        if kind == self.DATA:
            self.bodies[stream] += payload
        if kind in (self.DATA, self.HEADERS) and flags & self.END_STREAM:
            body = self.bodies.pop(stream, b'').decode().strip()
            self.end_stream(stream, body if is_host(body) else 'error-page')
        elif kind == self.RST_STREAM:
            self.end_stream(stream, REFUSED_STREAM)
        elif kind in (self.SETTINGS, self.PING) and not flags & self.ACK:
            self.write_frame(kind, self.ACK, 0, payload if kind == self.PING else b'')
        elif kind == self.GOAWAY:
            self.end = self.end or CLOSED
            for late in [number for number in self.answers if number > int.from_bytes(payload[:4], 'big')]:
                self.end_stream(late, REFUSED_STREAM)


class Clients:
    def __init__(self, address, patience):
        self.address, self.patience = address, patience
        self.tls = {Http1: tls_for('http/1.1'), Http2: tls_for('h2')}
        self.kept = {}
        self.is_wanted = True

    async def ask(self, kind, client, connection, request):
        began = time.monotonic()
        if kind == 'pausing':
            await asyncio.sleep(ROUND_TRIP)
        server = await connection.ask(request, self.patience)
        tell(kind, client, connection.opened, began, server)
        return is_host(server)

    async def arrive(self, kind, rate):
        """These do not slow down when the server does."""
        request = ONCE % (b'/page' if kind == 'new' else b'/name')
        due = time.monotonic()
        async with asyncio.TaskGroup() as requests:
            while self.is_wanted:
                requests.create_task(self.ask(kind, 0, Http1(self.address, None), request))
                due += 1 / rate
                await asyncio.sleep(due - time.monotonic())

    async def stay(self, kind, client):
        protocol, request = {'busy': (Http1, GET), 'pausing': (Http1, POST), 'http2': (Http2, GET_IN_HPACK)}[kind]
        key = kind if protocol is Http2 else (kind, client)
        await asyncio.sleep(random.uniform(0, 1.5 if kind == 'pausing' else 0.2))
        while self.is_wanted:
            if key not in self.kept or self.kept[key].end:
                self.kept[key] = protocol(self.address, self.tls[protocol])
            is_answered = await self.ask(kind, client, self.kept[key], request)
            if kind == 'pausing':
                await asyncio.sleep(random.uniform(1, 2))
            elif not is_answered:
                await asyncio.sleep(AFTER_FAILURE)

    def stop(self):
        asyncio.get_running_loop().remove_reader(sys.stdin)
        self.is_wanted = False

    async def run(self, crowd):
        asyncio.get_running_loop().add_reader(sys.stdin, self.stop)
        async with asyncio.TaskGroup() as clients:
            for kind, number in crowd:
                if kind in ('new', 'probe'):
                    clients.create_task(self.arrive(kind, int(number)))
                else:
                    for client in range(int(number)):
                        clients.create_task(self.stay(kind, client))
        for connection in self.kept.values():
            connection.close(CLOSED)
        await asyncio.sleep(0)


if __name__ == '__main__':
    asyncio.run(Clients(sys.argv[1], float(sys.argv[2])).run(word.split('=') for word in sys.argv[3:]))
