"""Clients of a PostgreSQL database that note each acknowledged commit, for postgresql_vm.py."""
import itertools
import subprocess
import threading

TABLE = 'CREATE TABLE rows (n bigint PRIMARY KEY)'
PAUSE = 0.1  # seconds between two commits of a client


def psql(programs, address):
    """The keepalives end a connection whose server has lost power."""
    return [programs / 'psql', '--no-psqlrc', '--quiet', '--no-align', '--tuples-only', '--set=ON_ERROR_STOP=1',
            f'host={address} user=postgres sslmode=disable gssencmode=disable connect_timeout=20 '
            'keepalives_idle=2 keepalives_interval=2 tcp_user_timeout=20000']


def read_rows(programs, address):
    """Returns None if the server does not answer."""
    done = subprocess.run(psql(programs, address), input='SELECT n FROM rows', capture_output=True, text=True)
    return None if done.returncode else {int(word) for word in done.stdout.split()}


class Clients:
    """Each inserts one row after the other. A number is sent once, whatever becomes of it."""

    def __init__(self, programs, address, count):
        self.command = psql(programs, address)
        self.acknowledged = []
        self.numbers = itertools.count()
        self.go = threading.Event()  # they write only while it is set
        self.ends = threading.Event()
        self.processes = {}
        self.threads = [threading.Thread(target=self.write, args=(n,), daemon=True) for n in range(count)]
        for thread in self.threads:
            thread.start()

    def write(self, client):
        while not self.ends.wait(1):
            if not self.go.is_set():
                continue
            with subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                  stderr=subprocess.DEVNULL, bufsize=0) as process:
                self.processes[client] = process
                while not self.ends.wait(PAUSE) and self.go.is_set() and self.insert(process):
                    pass

    def insert(self, process):
        number = next(self.numbers)
        try:
            process.stdin.write(b'INSERT INTO rows VALUES (%d) RETURNING n;\n' % number)
        except BrokenPipeError:
            return False
        if process.stdout.readline() != b'%d\n' % number:
            return False
        self.acknowledged.append(number)
        return True

    def mark(self):
        """Rows with a higher number are sent after this call."""
        return next(self.numbers)

    def acknowledged_after(self, mark):
        return sum(number > mark for number in self.acknowledged)

    def stop(self):
        self.ends.set()
        for process in list(self.processes.values()):
            process.kill()
        for thread in self.threads:
            thread.join()
