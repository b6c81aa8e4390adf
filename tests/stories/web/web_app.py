"""web_app.py ADDRESS PORT: the application behind the web servers of a pair.

Its page takes about PAGE_SECONDS, and has the name that the web server has put into the header X-Node.
/socket is a WebSocket that echoes short messages, which are masked with zeros.
"""
import asyncio
import base64
import contextlib
import hashlib
import random
import re
import sys

PAGE_SECONDS = 0.2


def header(head, name):
    found = re.search(rb'(?im)^%b: (\S+)' % name, head)
    return found[1] if found else b''


async def echo(head, reader, writer):
    key = header(head, b'sec-websocket-key') + b'258EAFA5-E914-47DA-95CA-C5AB0DC85B11'
    writer.write(b'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n'
                 b'Sec-WebSocket-Accept: %b\r\n\r\n' % base64.b64encode(hashlib.sha1(key).digest()))
    while True:
        opcode, size, *_ = await reader.readexactly(6)
        writer.write(bytes([opcode, size & 0x7f]) + await reader.readexactly(size & 0x7f))


async def serve(reader, writer):
    with contextlib.closing(writer), contextlib.suppress(OSError, EOFError):
        while True:
            head = await reader.readuntil(b'\r\n\r\n')
            if head.startswith(b'GET /socket '):
                await echo(head, reader, writer)
            await reader.readexactly(int(header(head, b'content-length') or 0))
            # With a constant time, clients that a stall has brought into step would stay in step.
            await asyncio.sleep(PAGE_SECONDS * random.uniform(0.9, 1.1))
            name = header(head, b'x-node')
            writer.write(b'HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%b' % (len(name), name))


async def main(address, port):
    await (await asyncio.start_server(serve, address, port)).serve_forever()


if __name__ == '__main__':
    asyncio.run(main(*sys.argv[1:]))
