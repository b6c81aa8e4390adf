"""web_load.py ADDRESS RATE PATIENCE LIFE: asks a web server for the name of its host, until the input ends.

It does not slow down when the server does, and never repeats a request. Of RATE requests a second, half open a
connection of their own, and half use a pool of keep-alive connections, each for LIFE seconds. A request has failed
after PATIENCE seconds. Each line of the output has the members of a Request.
"""
import asyncio
import collections
import re
import sys
import time

# `kind` is "new" or "kept", or "idle" for a connection of the pool that is reset between two requests. `opened` is
# when the connection began. `server` is the name of the host, or what went wrong.
Request = collections.namedtuple('Request', 'kind opened began ended server')
SECONDS_BETWEEN_USES = 0.2


def tell(kind, opened, began, server):
    print(kind, opened, began, time.monotonic(), server, flush=True)


class Connection(asyncio.Protocol):
    def __init__(self):
        self.opened = time.monotonic()
        self.transport = self.answer = None
        self.received = b''

    def connection_made(self, transport):
        self.transport = transport

    def is_asking(self):
        return self.answer is not None and not self.answer.done()

    def data_received(self, data):
        self.received += data
        head, _, body = self.received.partition(b'\r\n\r\n')
        length = re.search(rb'(?i)content-length: (\d+)', head)
        if not length or len(body) < max(int(length[1]), 1) or not self.is_asking():
            return
        status = head.split()[1].decode()
        self.answer.set_result(body.decode().strip() if status == '200' else f'status-{status}')
        if b'connection: close' in head.lower():
            self.transport.close()

    def connection_lost(self, exc):
        if self.is_asking():
            self.answer.set_exception(exc or EOFError())
        elif exc:
            tell('idle', self.opened, time.monotonic(), type(exc).__name__)

    async def ask(self, address, keeps):
        loop = asyncio.get_running_loop()
        if not self.transport:
            await loop.create_connection(lambda: self, address, 80)
        if self.transport.is_closing():
            raise ConnectionResetError()
        self.received, self.answer = b'', loop.create_future()
        wish = b'keep-alive' if keeps else b'close'
        self.transport.write(b'GET /name HTTP/1.1\r\nHost: web\r\nConnection: %b\r\n\r\n' % wish)
        return await self.answer


class Asker:
    def __init__(self, address, rate, patience, life):
        self.address, self.rate, self.patience, self.life = address, rate, patience, life
        self.size_of_pool = rate / 2 * SECONDS_BETWEEN_USES
        self.pool = collections.deque()

    def take_connection(self):
        while len(self.pool) >= self.size_of_pool:
            connection = self.pool.popleft()
            if not connection.transport.is_closing() and time.monotonic() < connection.opened + self.life:
                return connection
            connection.transport.close()
        return Connection()

    async def ask(self, keeps):
        connection, began = self.take_connection() if keeps else Connection(), time.monotonic()
        try:
            async with asyncio.timeout(self.patience):
                server = await connection.ask(self.address, keeps)
        except (OSError, EOFError) as error:
            server = type(error).__name__
        tell('kept' if keeps else 'new', connection.opened, began, server)
        if keeps and server.startswith('node') and len(self.pool) < self.size_of_pool:
            self.pool.append(connection)
        elif connection.transport:
            connection.transport.close()

    async def run(self):
        has_ended = asyncio.Event()
        asyncio.get_running_loop().add_reader(sys.stdin, has_ended.set)
        due, keeps = time.monotonic(), False
        async with asyncio.TaskGroup() as requests:
            while not has_ended.is_set():
                requests.create_task(self.ask(keeps))
                due, keeps = due + 1 / self.rate, not keeps
                await asyncio.sleep(due - time.monotonic())
            asyncio.get_running_loop().remove_reader(sys.stdin)
        for connection in self.pool:
            connection.transport.close()
        await asyncio.sleep(0)


if __name__ == '__main__':
    asyncio.run(Asker(sys.argv[1], *map(float, sys.argv[2:])).run())
