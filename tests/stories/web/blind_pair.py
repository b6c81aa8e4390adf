"""One pair of the blind faults, and the world around it: a client, a crowd, a webhook and a backend."""
import asyncio
import contextlib
import json
import os
import re
import threading
import time

from hosts.admin_pair import OUTSIDE, SUITE, AdminPair, install
from hosts.clean_pair import PACKAGES, CleanPair
from hosts.host import run
from hosts.pair import at_once
from hosts.systemd_pair import ADDRESS
from stories.web.blind_judge import Message, Span
from stories.web.blind_services import BACKEND_PORT, ORACLE, WEB_BACKEND_PORT, WORLD, Refusal
from stories.web.web_pair import NETWORK
from stories.web.web_tools import KEEPALIVED

PROGRAMS = ['nginx', 'haproxy', 'dnsmasq', 'postfix', 'postgresql', 'docker.io', 'docker-compose', 'iptables',
            'nftables', 'busybox-static', 'procps', 'keepalived']
UNITS = ['nginx', 'haproxy', 'dnsmasq', 'postfix', 'postgresql', 'docker', 'docker.socket', 'containerd',
         'keepalived']
WEBHOOK_PORT = 8099
PACE, TIMEOUT = 0.25, 2  # of the client
LEARNING_TIME = 30  # a port that is closed sooner after the start counts as closed on purpose (sick-hosts.md)
KEEPALIVED_START = 3  # until its script has run, and it listens as a backup
UNSERVED = OSError, EOFError, asyncio.TimeoutError, Refusal


def put_threads_first():
    """A client that waits for a processor would see outages. The programs that it starts keep the usual priority."""
    with contextlib.suppress(PermissionError):
        for thread in threading.enumerate():
            os.sched_setscheduler(thread.native_id, os.SCHED_OTHER | os.SCHED_RESET_ON_FORK, os.sched_param(0))
            os.setpriority(os.PRIO_PROCESS, thread.native_id, -15)


class World:
    """It runs in a thread of its own. The times are those of the clock on the wall, as in the record of outages."""

    def __init__(self, service):
        self.service, self.answers, self.messages = service, [], []
        self.oracle_answers = []
        self.loop = asyncio.new_event_loop()
        self.visits = set()  # the loop itself keeps no task alive
        self.servers = [self.loop.run_until_complete(asyncio.start_server(serve, WORLD, port))
                        for serve, port in ((self.take_message, WEBHOOK_PORT), (self.echo, BACKEND_PORT),
                                            (self.page, WEB_BACKEND_PORT))]
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def start(self, work):
        return asyncio.run_coroutine_threadsafe(work, self.loop)

    async def take_message(self, reader, writer):
        with contextlib.suppress(*UNSERVED), contextlib.closing(writer):
            head = await reader.readuntil(b'\r\n\r\n')
            told = json.loads(await reader.readexactly(int(re.search(rb'(?i)content-length: *(\d+)', head)[1])))
            sender = 'node' + writer.get_extra_info('peername')[0].rpartition('.')[2]
            self.messages.append(Message(time.time(), sender, told['health'], told['subject'], told['text']))
            writer.write(b'HTTP/1.1 204 No Content\r\n\r\n')

    @staticmethod
    async def echo(reader, writer):
        with contextlib.suppress(*UNSERVED), contextlib.closing(writer):
            while line := await reader.readline():
                writer.write(line)

    @staticmethod
    async def page(reader, writer):
        with contextlib.suppress(*UNSERVED), contextlib.closing(writer):
            await reader.readuntil(b'\r\n\r\n')
            writer.write(b'HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nserved')

    async def client(self, address, answers):
        """A request that waits does not hold the next one up."""
        async def visit():
            with contextlib.suppress(*UNSERVED):
                await asyncio.wait_for(self.service.visit(address=address), TIMEOUT)
                answers.append(time.time())

        while True:
            task = asyncio.create_task(visit())
            self.visits.add(task)
            task.add_done_callback(self.visits.discard)
            await asyncio.sleep(PACE)

    async def crowd(self):
        async def stay():
            while True:
                with contextlib.suppress(*UNSERVED):
                    await self.service.visit(self.service.work)
                await asyncio.sleep(0.5)

        await asyncio.gather(*(stay() for _ in range(self.service.crowd)))

    def unserved_for(self):
        return time.time() - (self.answers[-1] if self.answers else 0)


class BlindPair(AdminPair):
    units, name_server = UNITS, WORLD

    def __init__(self, root, packages, scratch, service):
        self.service = service
        super().__init__(root, packages, scratch)
        run('ip', 'link', 'set', 'br-eth0', 'address', '52:54:00:00:00:09')
        run('ip', 'address', 'add', f'{WORLD}/24', 'dev', 'br-eth0')
        self.world = World(service)

    def make_host(self, name, number):
        """No disk is frozen here, and a dozen pairs would use up the loop devices."""
        host = CleanPair.make_host(self, name, number)
        host.write('/etc/systemd/system/test-network.service.d/cards.conf',
                   f'{NETWORK.format(number)}ExecStart=ip route add default via {WORLD}\n')
        return host

    def set_up(self, has_witness):
        """Nothing but the webhook is added to what `hactl init` writes."""
        def furnish(node):
            install(node, SUITE)
            self.service.set_up(node)

        self.boot()
        at_once(self.nodes.values(), furnish)
        if has_witness:
            self.boot(self.outside)
            install(self.outside, f'{PACKAGES}/ha-suite-witness_*.deb')
        self.create_pair(*(['--witness', OUTSIDE] if has_witness else []), *self.service.words_of_init())
        self.wait_well()
        self.nodes['node1'].run(f'''cd /etc/ha.d
            echo 'notify /usr/lib/ha-suite/hb-message webhook http://{WORLD}:{WEBHOOK_PORT}/' >>ha.cf
            hactl apply --restart''')
        self.wait_well()
        self.on_both('hactl notify test')
        self.world.start(self.world.client(ADDRESS, self.world.answers))
        if self.service.on_both:
            for node in self.nodes.values():
                node.write('/etc/keepalived/keepalived.conf',
                           KEEPALIVED.format(server=self.service.process, timers='', address=ORACLE))
                node.run('systemctl', 'enable', '--now', 'keepalived')
            self.world.start(self.world.client(ORACLE, self.world.oracle_answers))
        put_threads_first()
        self.wait(lambda: self.world.unserved_for() < 1, 'the client is served')
        time.sleep(LEARNING_TIME)

    @staticmethod
    def ask(node, *words):
        """Returns nothing if the host is off, or the suite does not answer."""
        with contextlib.suppress(ValueError):
            return json.loads(node.call('hactl', *words, '--json')[1]) if node.is_on() else None
        return None

    def statuses(self):
        return {name: self.ask(node, 'status') for name, node in self.nodes.items()}

    def holders(self, address):
        return [node for node in self.nodes.values() if f' {address}/' in node.run('ip', '-o', 'address')]

    def holder(self):
        return self.holders(ADDRESS)[0]

    def bring_oracle_to(self, owner):
        """Both tools have to meet the fault on the same side."""
        self.wait(lambda: len(self.holders(ORACLE)) == 1, 'keepalived has one master')
        if self.holders(ORACLE) != [owner]:
            self.other(owner).run('systemctl stop keepalived')
            self.wait(lambda: self.holders(ORACLE) == [owner], 'keepalived has moved')
            self.other(owner).run('systemctl start keepalived')
            time.sleep(KEEPALIVED_START)
        since = time.time()
        self.wait(lambda: self.world.oracle_answers[-1:] > [since], "keepalived's client is served")

    def records(self, since):
        found = []
        for name, node in self.nodes.items():
            timeline = self.ask(node, 'timeline', '--since', '10min') or {'episodes': []}
            for event in (event for episode in timeline['episodes'] for event in episode['events']):
                end, fields = event['time_ms'] / 1000, event['fields']
                if event['event'] == 'downtime' and fields['HB_PLANNED'] == 'no' and end > since:
                    found.append((name, Span(end - int(fields['HB_INTERVAL_MS']) / 1000, end)))
        return found

    def blind_spots(self, node):
        return {spot for service in self.ask(node, 'check').get('services', []) for spot in service['blind_spots']}
