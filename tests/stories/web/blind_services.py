"""The services that meet the blind faults: how an admin has set them up, and what their clients say to them."""
import asyncio
import socket
import struct

from hosts.systemd_pair import ADDRESS

WORLD = '10.77.0.9'  # the test itself: the gateway, the clients, the webhook and the proxy's backend
BACKEND_PORT, WEB_BACKEND_PORT = 7000, 7001
ORACLE = '10.77.0.101'  # keepalived's address
LIMIT = 24  # so many clients fill a server


class Refusal(Exception):
    """The server has answered, but has not served."""


def expect(is_right, answer):
    if not is_right:
        raise Refusal(answer)


class Service:
    """A TCP service. A client connects, greets, and asks once."""
    unit = ''
    port = 0
    program = ''  # a part of the path of each of its processes
    process = ''  # the name by which keepalived tracks it
    has_backend = False
    crowd = LIMIT + 8
    when_full = 'hang'  # the blind spot that would hide it: new clients wait, as for a server that hangs

    def __init__(self, on_both):
        self.on_both = on_both

    def words_of_init(self):
        return ['--on-both', self.unit] if self.on_both else [self.unit]

    def runs_on_standby(self):
        return self.on_both

    def configure(self, host):
        raise NotImplementedError

    def set_up(self, host):
        self.configure(host)
        host.run('systemctl', 'enable', '--now', self.unit)

    def stop(self, host):
        host.run('systemctl', 'stop', self.unit)

    def repair(self, host):
        """A service that moves is the suite's to start."""
        if self.on_both:
            host.call('systemctl', 'restart', self.unit)

    async def greet(self, reader, writer):
        """Most protocols begin with the question."""

    async def ask(self, reader, writer):
        raise NotImplementedError

    async def work(self, reader, writer):
        """One of the crowd is served for as long as its connection lasts."""
        while True:
            await self.ask(reader, writer)
            await asyncio.sleep(1)

    async def visit(self, talk=None, address=ADDRESS):
        reader, writer = await asyncio.open_connection(address, self.port)
        try:
            await self.greet(reader, writer)
            await (talk or self.ask)(reader, writer)
        finally:
            writer.close()


class WebService(Service):
    port = 80

    async def ask(self, reader, writer):
        writer.write(b'GET / HTTP/1.1\r\nHost: shop\r\n\r\n')
        answer = await reader.readuntil(b'served')
        expect(answer.startswith(b'HTTP/1.1 200'), answer)


class Nginx(WebService):
    unit, program, process = 'nginx.service', '/sbin/nginx', 'nginx'
    has_backend = True

    def configure(self, host):
        host.write('/etc/nginx/sites-available/default', f'''server {{
    listen 80 default_server;
    root /var/www/html;
    location = / {{ proxy_pass http://{WORLD}:{WEB_BACKEND_PORT}; }}
}}
''')
        host.run(f'''truncate -s 10M /var/www/html/big
            sed -i 's/worker_processes auto/worker_processes 1/; s/worker_connections 768/worker_connections {LIMIT}/' \
                /etc/nginx/nginx.conf
            echo 'limit_rate 2k;' >/etc/nginx/conf.d/slow.conf''')

    async def work(self, reader, writer):
        """nginx would close an idle connection to make room."""
        writer.write(b'GET /big HTTP/1.1\r\nHost: shop\r\n\r\n')
        while await reader.read(1 << 16):
            pass


HAPROXY = f'''global
    maxconn {LIMIT}
    nbthread 1
defaults
    timeout connect 5s
    timeout client 1m
    timeout server 1m
listen service
'''


class Haproxy(Service):
    unit, port, program = 'haproxy.service', 6443, '/sbin/haproxy'
    process, has_backend = 'haproxy', True

    def configure(self, host):
        if self.on_both:
            allow = 'echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind'
            host.write('/etc/systemd/system/test-network.service.d/bind.conf',
                       f"[Service]\nExecStart=/bin/sh -c '{allow}'\n")
            host.run(f'{allow}; systemctl daemon-reload')
        host.write('/etc/haproxy/haproxy.cfg', f'''{HAPROXY}    mode tcp
    bind {f'{ORACLE}:{self.port},{ADDRESS}' if self.on_both else ''}:{self.port}
    server backend {WORLD}:{BACKEND_PORT}
''')

    async def ask(self, reader, writer):
        writer.write(b'served\n')
        await reader.readuntil(b'served\n')


class Dnsmasq(Service):
    """Its client asks by UDP. Only the crowd uses TCP, for which dnsmasq has room for 20."""
    unit, port, program = 'dnsmasq.service', 53, '/sbin/dnsmasq'
    process = 'dnsmasq'
    QUESTION = struct.pack('!6H', 1, 0x100, 1, 0, 0, 0) + b'\4shop\4test\0\0\1\0\1'

    def configure(self, host):
        host.write('/etc/dnsmasq.d/shop', 'no-resolv\nhost-record=shop.test,192.0.2.1\n')

    async def ask(self, reader, writer):
        writer.write(struct.pack('!H', len(self.QUESTION)) + self.QUESTION)
        await reader.readexactly(int.from_bytes(await reader.readexactly(2), 'big'))

    async def visit(self, talk=None, address=ADDRESS):
        if talk:
            return await super().visit(talk, address)
        loop = asyncio.get_running_loop()
        with socket.socket(type=socket.SOCK_DGRAM) as udp:
            udp.setblocking(False)
            udp.connect((address, self.port))
            udp.send(self.QUESTION)
            answer = await loop.sock_recv(udp, 512)
        return expect(answer.endswith(socket.inet_aton('192.0.2.1')), answer)


class Postfix(Service):
    """On Debian 12, this unit is only a wrapper around postfix@-.service."""
    unit, port, program = 'postfix.service', 25, '/lib/postfix/'
    process = 'master'

    def configure(self, host):
        host.run('postconf', '-e', f'myhostname={host.name}.test', 'inet_interfaces=all', 'smtpd_peername_lookup=no',
                 f'default_process_limit={LIMIT}', f'mynetworks=127.0.0.0/8 {WORLD}')

    def words_of_init(self):
        return ['--local-data', '/var/spool/postfix', *super().words_of_init()]

    def stop(self, host):
        host.run('postfix', 'stop')

    async def greet(self, reader, writer):
        answer = await reader.readline()
        expect(answer.startswith(b'220'), answer)

    async def ask(self, reader, writer):
        writer.write(b'HELO client.test\r\n')
        answer = await reader.readline()
        expect(answer.startswith(b'250'), answer)


class Container(WebService):
    """A proxy whose port Docker publishes. No registry is in reach, so the image borrows the host's programs."""
    unit, program, process = 'app.service', '/sbin/haproxy', 'haproxy'
    STACK = '''version: "3"
services:
  proxy:
    image: localhost/proxy
    command: /usr/sbin/haproxy -W -db -f /app/haproxy.cfg
    volumes: ["/usr:/usr:ro", "/srv/app:/app:ro"]
    ports: ["80:8080"]
    restart: unless-stopped
'''
    UNIT = '''[Unit]
Requires=docker.service
After=docker.service
[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/srv/app
ExecStart=/usr/bin/docker-compose up -d
ExecStop=/usr/bin/docker-compose down
[Install]
WantedBy=multi-user.target
'''

    def words_of_init(self):
        return super().words_of_init() if self.on_both else ['Compose::/srv/app']

    def set_up(self, host):
        host.write('/srv/app/docker-compose.yml', self.STACK)
        host.write('/srv/app/haproxy.cfg', f'''{HAPROXY}    mode http
    bind :8080
    http-request return status 200 content-type text/plain string served
''')
        host.run('systemctl enable --now docker; cd $(mktemp -d); ln -s usr/lib usr/lib64 .; '
                 'tar -c . | docker import - localhost/proxy')
        if self.on_both:
            host.write(f'/etc/systemd/system/{self.unit}', self.UNIT)
            host.run('systemctl', 'enable', '--now', self.unit)
        elif host.number == 1:
            host.run('cd /srv/app; docker-compose up -d')

    def stop(self, host):
        host.run('docker stop $(docker ps --quiet)')


class Postgresql(Service):
    """Each host has a database of its own behind Debian's wrapper unit. The client is an ordinary role, and writes."""
    unit, port, program = 'postgresql.service', 5432, '/bin/postgres'
    CLUSTER = '15 main'
    CONNECTIONS = 2 * LIMIT  # a client whose commit waits keeps its connection
    crowd = CONNECTIONS + 4
    when_full = 'refusal'

    def words_of_init(self):
        return ['--local-data', '/var/lib/postgresql', *super().words_of_init()]

    def set_up(self, host):
        host.run(f'''pg_conftool set listen_addresses '*'; pg_conftool set max_connections {self.CONNECTIONS}
            echo 'host all shop {WORLD}/32 trust' >>/etc/postgresql/15/main/pg_hba.conf
            systemctl enable --now postgresql; cd /
            runuser -u postgres -- psql -c 'create user shop' -c 'create table orders (at timestamptz default now())' \
                -c 'grant all on orders to shop' ''')

    def stop(self, host):
        host.run('cd /var/lib/postgresql; runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D 15/main stop')

    @staticmethod
    async def until_ready(reader):
        while True:
            kind, length = struct.unpack('!cI', await reader.readexactly(5))
            body = await reader.readexactly(length - 4)
            expect(kind != b'E', body)
            if kind == b'Z':
                return

    async def greet(self, reader, writer):
        login = b'user\0shop\0database\0postgres\0\0'
        writer.write(struct.pack('!II', len(login) + 8, 3 << 16) + login)
        await self.until_ready(reader)

    async def ask(self, reader, writer):
        query = b'insert into orders default values\0'
        writer.write(struct.pack('!cI', b'Q', len(query) + 4) + query)
        await self.until_ready(reader)


class ReplicatedPostgresql(Postgresql):
    when_full = ''

    def words_of_init(self):
        return ['--replicated', 'postgresql']

    def runs_on_standby(self):
        return True

    def set_up(self, host):
        """The database in the root that the hosts share would count as the same one on both."""
        host.run(f'pg_dropcluster {self.CLUSTER}; pg_createcluster {self.CLUSTER}')
        if host.number == 1:
            super().set_up(host)


SERVICES = {f'{kind.__name__.lower()}-{form}': kind(form == 'on-both')
            for kind in (Container, Nginx, Haproxy, Dnsmasq, Postfix) for form in ('on-both', 'moving')}
SERVICES = {'postgresql-replicated': ReplicatedPostgresql(False), 'postgresql-moving': Postgresql(False), **SERVICES}
