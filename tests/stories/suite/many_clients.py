"""Clients of a proxy, a name server and an application, and a webhook. They are threads of the test."""
import collections
import contextlib
import http.client
import http.server
import itertools
import json
import socket
import threading
import time

TIMEOUT = 3  # less than deadtime, so a client notices a power failure
Request = collections.namedtuple('Request', 'number begin end answer')  # the answer is None if it has failed


def ask_web(address, path='/', port=80):
    with contextlib.closing(http.client.HTTPConnection(address, port, timeout=TIMEOUT)) as connection:
        connection.request('GET', path)
        answer = connection.getresponse()
        return answer.read().decode() if answer.status == 200 else None


def ask_dns(address):
    """Returns the address of www.lan."""
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(TIMEOUT)
        client.connect((address, 53))
        client.send(b'id\1\0\0\1\0\0\0\0\0\0\3www\3lan\0\0\1\0\1')
        answer = client.recv(512)
        return socket.inet_ntoa(answer[-4:]) if answer[7] else None


class Client(threading.Thread):
    """`ask` gets the number of the request."""

    def __init__(self, ask):
        super().__init__(daemon=True)
        self.ask, self.requests, self.done = ask, [], threading.Event()
        self.start()

    def run(self):
        for number in itertools.count():
            begin, answer = time.monotonic(), None
            with contextlib.suppress(OSError, http.client.HTTPException):
                answer = self.ask(number)
            self.requests.append(Request(number, begin, time.monotonic(), answer))
            if self.done.wait(0.2):
                return

    def close(self):
        self.done.set()
        self.join()

    def answered(self, since=0):
        return [each for each in self.requests if each.answer and each.begin >= since]

    def failed(self, since=0):
        return [each for each in self.requests if not each.answer and each.end >= since]


class Webhook(http.server.HTTPServer):
    """Each of its `alerts` also has the time `at`."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            alert = json.loads(self.rfile.read(int(self.headers['Content-Length'])))
            self.server.alerts.append({**alert, 'at': time.monotonic()})
            self.send_response_only(204)
            self.end_headers()

    def __init__(self, address):
        super().__init__((address, 0), self.Handler)
        self.url, self.alerts = f'http://{address}:{self.server_port}/', []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()
