"""Planned moves of a web pair under load, what they cost its clients, and what they must not do to them.

The hosts may be namespaces or virtual machines. The pair also has the client's `interface` and `client_address`.
"""
import collections
import concurrent.futures
import re
import time

from stories.web.web_clients import Download, Load, WebSocket, has_failed, who_answers
from stories.web.web_load import CLOSED, REFUSED_STREAM, RESET

NAMES = ('node1', 'node2')
# From the order until the first answer of the new owner.
Move = collections.namedtuple('Move', 'began ended owner')
TRACE = re.compile(r'^table \S+ ha_suite|^\d+: ha-drain', re.M)
# The kinds of clients whose failed requests are added up.
BUSY, PAUSING = ('busy', 'http2'), ('pausing',)


def other(name):
    return NAMES[1 - NAMES.index(name)]


def wait_drained(pair):
    pair.wait(lambda: not any(TRACE.search(node.run('nft list tables && ip link')) for node in pair.nodes.values()),
              'no host has a rule of the suite, or the interface of a drain')


class Moves:
    """Plays moves with any tool, and counts the failed requests. `clients` are the options of Load."""

    def __init__(self, pair, address, **clients):
        self.pair, self.address = pair, address
        self.moves = []
        self.answered = 0
        self.failures = []
        self.load = Load(address, **clients)

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        self.load.__exit__()
        self.count()
        causes = collections.Counter(f'{request.kind}: {request.server}' for request in self.failures)
        print(f'       {len(self.moves)} moves, {self.answered} requests answered, {len(self.failures)} failed',
              *(f'({cause} {number})' for cause, number in sorted(causes.items())), flush=True)
        if failure is None:
            self.judge()

    def failed(self, kinds):
        return sum(request.kind in kinds for request in self.failures)

    def play(self, event):
        """`event` gets the name of the old owner, and ends with both hosts up.

        A move begins with all clients on the old owner, and lasts until the new owner has answered them all.
        """
        old = self.load.wait_served(*NAMES).server
        self.load.wait_all_served(old)
        self.leave(old, event)
        self.load.wait_all_served(other(old))
        self.count()

    def leave(self, old, event):
        began = time.monotonic()
        event(old)
        self.note_move(old, began)

    def note_move(self, old, began):
        self.moves.append(Move(began, self.load.wait_served(other(old)).ended, other(old)))

    def count(self):
        for request in self.load.take():
            if has_failed(request):
                self.failures.append(request)
            else:
                self.answered += 1
                self.judge_answer(request)

    def judge_answer(self, request):
        """A connection that is opened when a move is over must reach the new owner."""
        move = next((move for move in reversed(self.moves) if move.began <= request.ended), None)
        assert not move or request.opened <= move.ended or request.server == move.owner, \
            f'{request} has reached the old owner after {move}'

    def judge(self):
        """Another tool may fail what it will."""


class Drains(Moves):
    """Moves of the suite. Each has a TLS download of `download_seconds` open, and a WebSocket that outlasts it."""

    def __init__(self, pair, address, download_seconds=4, **clients):
        self.download_seconds = download_seconds
        self.macs = {name: pair.nodes[name].run('cat /sys/class/net/eth0/address').strip() for name in NAMES}
        self.downloads_across = 0
        self.meanwhile = None
        super().__init__(pair, address, **clients)

    def move(self, group, meanwhile=None):
        """`meanwhile` gets the name of the old owner during the drain."""
        self.meanwhile = meanwhile
        self.play(lambda old: self.pair.nodes[old].run(f'hactl move {group} {other(old)}'))
        self.meanwhile = None

    def leave(self, old, event):
        streams = [Download(self.address, self.download_seconds), WebSocket(self.address)]
        assert [(s.status, s.server) for s in streams] == [(200, old), (101, old)], f'{old} does not serve the streams'
        # The event has this thread, because a host that it boots would end with another one.
        with concurrent.futures.ThreadPoolExecutor() as pool:
            watched = pool.submit(self.watch, old, time.monotonic(), streams)
            event(old)
            watched.result()
        wait_drained(self.pair)

    def watch(self, old, began, streams):
        try:
            self.note_move(old, began)
            self.downloads_across += streams[0].ended_at is None
            answers = who_answers(self.pair.interface, self.pair.client_address, self.address)
            assert answers == {self.macs[other(old)]}, f'{old} is left, and {answers} of {self.macs} answer'
            if self.meanwhile:
                self.meanwhile(old)
            self.judge_streams(*streams)
        finally:
            for stream in streams:
                stream.close()

    def judge_streams(self, download, websocket):
        download.wait()
        websocket.close()
        for stream in download, websocket:
            assert not stream.error, \
                f'move {len(self.moves)} has broken the {stream} after ' \
                f'{stream.ended_at - self.moves[-1].began:.1f} s: {stream.error!r}'

    def judge(self):
        """A server that lets a client go can close the connection just as a request is sent on it.

        Nothing else may fail. Without a drain, a move fails a request of each client that keeps its connection, and
        this race may cost a quarter of that. That is the limit for a few moves, in which chance is large.
        """
        self.check_only(lambda request: request.kind in BUSY + PAUSING
                        and request.server in (CLOSED, RESET, REFUSED_STREAM))
        for kinds in BUSY, PAUSING:
            most = len(self.moves) * sum(self.load.crowd[kind] for kind in kinds) // 4
            assert self.failed(kinds) <= most, \
                f'the clients {kinds} have failed {self.failed(kinds)} requests in ' \
                f'{len(self.moves)} moves, and may fail {most}'
        assert 2 * self.downloads_across >= len(self.moves), 'most downloads had ended before the address moved'

    def check_only(self, is_expected):
        wrong = [request for request in self.failures if not is_expected(request)]
        assert not wrong, f'{len(wrong)} requests must not have failed: {wrong[:5]}'


class DrainsToTheDeadline(Drains):
    """The server is not told of these drains, so all clients stay for the `drain` seconds, and are then reset."""

    def __init__(self, pair, address, drain, **clients):
        self.drain = drain
        super().__init__(pair, address, drain + 120, **clients)

    def judge_streams(self, *streams):
        self.pair.wait(lambda: all(stream.error for stream in streams), 'the clients that stay are reset')
        for stream in streams:
            assert not isinstance(stream.error, TimeoutError), f'the {stream} was left hanging'
            assert stream.ended_at >= self.moves[-1].began + self.drain, \
                f'the {stream} broke before the deadline: {stream.error!r}'

    def met_deadline(self, request):
        move = next((move for move in self.moves if request.opened < move.ended), None)
        return move and request.ended >= move.began + self.drain and request.kind != 'new' and request.server == RESET

    def judge(self):
        self.check_only(self.met_deadline)
