"""A user of MediaWiki who logs in, then makes pages and uploads pictures in turn, and never repeats a write."""
import http.client
import itertools
import json
import struct
import threading
import time
import urllib.parse
import zlib

from hosts.waiting import wait

SITE, PASSWORD = 'wiki.example.org', 'a-password-of-the-test'
BOUNDARY = 'next-field-of-the-form'
# The client declines this cookie. If a request with it cannot read its session while the database moves, MediaWiki
# begins a new session, and deletes the real one if the database is back by then.
REMEMBER_ME = 'Token'
FAILURES = (OSError, ValueError, KeyError, http.client.HTTPException)


def picture(number):
    """Returns a PNG file with one pixel, whose colour is the number."""
    def chunk(kind, data):
        return struct.pack('>I', len(data)) + kind + data + struct.pack('>I', zlib.crc32(kind + data))
    return (b'\x89PNG\r\n\x1a\n' + chunk(b'IHDR', struct.pack('>IIBBBBB', 1, 1, 8, 2, 0, 0, 0))
            + chunk(b'IDAT', zlib.compress(struct.pack('>I', number))) + chunk(b'IEND', b''))


class WikiClient:
    def __init__(self, address, note, patience):
        self.address, self.note, self.patience = address, note, patience
        self.cookies, self.token = {}, ''
        self.acknowledged = {}  # by title: the path and the contents of an upload, or None for a page
        self.times = []
        self.done = threading.Event()
        self.thread = threading.Thread(target=self.work, daemon=True)

    def request(self, path, body=None):
        connection = http.client.HTTPConnection(self.address, timeout=3)
        try:
            connection.connect()
            connection.sock.settimeout(60)
            connection.request('POST' if body else 'GET', path, body, {
                'Host': SITE, 'Content-Type': f'multipart/form-data; boundary={BOUNDARY}',
                'Cookie': '; '.join(self.cookies.copy().values())})
            answer = connection.getresponse()
            for cookie in answer.headers.get_all('Set-Cookie', []) if not self.token else []:
                if not (name := cookie.split('=')[0]).endswith(REMEMBER_ME):
                    self.cookies[name] = cookie.split(';')[0]
            return answer.read()
        finally:
            connection.close()

    def ask(self, **fields):
        body = b''
        for name, value in {**fields, 'format': 'json'}.items():
            file = '; filename="picture.png"' if isinstance(value, bytes) else ''
            body += (f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="{name}"{file}\r\n\r\n'.encode()
                     + (value if file else value.encode()) + b'\r\n')
        said = json.loads(self.request('/api.php', body + f'--{BOUNDARY}--\r\n'.encode()))
        if 'error' in said:
            raise ValueError(said['error'])
        return said

    def try_to_log_in(self):
        """The token is valid only in this session, so no write succeeds after the session has been lost."""
        def token(kind):
            return self.ask(action='query', meta='tokens', type=kind)['query']['tokens'][f'{kind}token']

        self.cookies = {}
        said = self.ask(action='login', lgname='Admin', lgpassword=PASSWORD, lgtoken=token('login'))
        self.token = token('csrf') if said['login']['result'] == 'Success' else ''

    def log_in(self):
        """Only the client's thread asks meanwhile, because the cookies of another request would spoil the session."""
        self.token = ''
        if not self.thread.is_alive():
            self.thread.start()
        wait(lambda: self.token, 'the client logs in', self.patience)

    def write(self, number):
        if number % 2:
            title = f'Page {number}'
            said = self.ask(action='edit', title=title, text=f'[[File:Picture {number - 1}.png]]', token=self.token)
            return said['edit']['newrevid'] and {title: None}
        name = f'Picture {number}.png'
        said = self.ask(action='upload', filename=name, file=picture(number), ignorewarnings='1', token=self.token)
        return {f'File:{name}': (urllib.parse.urlsplit(said['upload']['imageinfo']['url']).path, picture(number))}

    def work(self):
        for number in itertools.count():
            try:
                if not self.token:
                    self.try_to_log_in()
                self.acknowledged.update(self.write(number))
                self.times.append(time.monotonic())
            except FAILURES as error:
                self.note('client', f'write {number}: {error!r:.200}')
            if self.done.wait(3):  # an emulated host needs the time for its own work
                return

    def wait_writes(self):
        count = len(self.acknowledged)
        wait(lambda: len(self.acknowledged) >= count + 4, 'the client writes', self.patience)

    def pause(self):
        """Says how long the longest time without a write has been since the last call."""
        times, self.times = self.times, self.times[-1:]
        return f'a pause of {max((b - a for a, b in itertools.pairwise(times)), default=0):.1f} s'

    def lost(self):
        """Returns the titles that the database lacks, and the uploads that the web server does not have whole."""
        wanted, found = self.acknowledged.copy(), set()
        for namespace in '0', '6':
            said = self.ask(action='query', list='allpages', apnamespace=namespace, aplimit='max')
            found.update(page['title'] for page in said['query']['allpages'])
        return [title for title, upload in wanted.items()
                if title not in found or (upload and self.request(upload[0]) != upload[1])]
