"""busy_client.py SOURCE SERVER LOG: asks a web server for the name of its host, five times a second.

Each line of the log has the time at which a request began, and the name or "-". The client is patient, so that a
slow machine loses no request.
"""
import contextlib
import http.client
import sys
import time


def ask(source, server):
    connection = http.client.HTTPConnection(server, timeout=30, source_address=(source, 0))
    with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
        connection.request('GET', '/name')
        answer = connection.getresponse()
        if answer.status == 200:
            return answer.read().decode().strip()
    return '-'


def main(source, server, path):
    with open(path, 'a', buffering=1, encoding='utf-8') as log:
        while True:
            log.write(f'{time.monotonic()} {ask(source, server)}\n')
            time.sleep(0.2)


if __name__ == '__main__':
    main(*sys.argv[1:])
