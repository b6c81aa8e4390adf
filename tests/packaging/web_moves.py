"""Planned moves of a web pair under load, and what they must not do to its clients.

The hosts may be namespaces or virtual machines. `pair` has sh(NAME, SCRIPT), which returns the output, wait(HOLDS,
WHY), and the client's `interface` and `client_address`.
"""
import collections
import concurrent.futures
import math
import re
import time

from cases import check
from web_clients import Download, Load, WebSocket, has_failed, who_answers

NAMES = ('node1', 'node2')
# From the order until the first answer of the new owner. The old one may reset connections after `deadline`.
Move = collections.namedtuple('Move', 'began ended deadline owner')
TRACE = re.compile(r'^table \S+ ha_suite|^\d+: ha-drain', re.M)


def other(name):
    return NAMES[1 - NAMES.index(name)]


def wait_drained(pair):
    pair.wait(lambda: not any(TRACE.search(pair.sh(name, 'nft list tables && ip link')) for name in NAMES),
              'no host has a rule of the suite, or the interface of a drain')


class Moves:
    """Without `drain`, all clients leave the old owner by themselves. With it, they stay for these seconds."""

    def __init__(self, pair, address, rate=200, drain=math.inf):
        self.pair, self.address, self.drain = pair, address, drain
        self.macs = {name: pair.sh(name, 'cat /sys/class/net/eth0/address').strip() for name in NAMES}
        self.moves = []
        self.answered = self.resets = 0
        self.load = Load(address, rate, life=1 if drain == math.inf else math.inf)

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        self.load.__exit__()
        if failure is None:
            self.judge_requests()
        print(f'       {len(self.moves)} moves, {self.answered} requests answered, {self.resets} connections reset '
              'at the deadline', flush=True)

    def owner(self):
        return self.load.wait_served(*NAMES).server

    def move(self, group, meanwhile=None):
        self.play(lambda old: self.pair.sh(old, f'hactl move {group} {other(old)}'), meanwhile)

    def play(self, event, meanwhile=None):
        """Both functions get the name of the old owner. `event` ends with both hosts up."""
        old = self.owner()
        streams = [Download(self.address), WebSocket(self.address)]
        check([(s.status, s.server) for s in streams] == [(200, old), (101, old)], f'{old} does not serve the streams')
        # The event has this thread, because a host that it boots would end with another one.
        with concurrent.futures.ThreadPoolExecutor() as pool:
            watched = pool.submit(self.watch, old, time.monotonic(), streams, meanwhile)
            event(old)
            watched.result()
        wait_drained(self.pair)
        self.judge_requests()

    def watch(self, old, began, streams, meanwhile):
        try:
            ended = self.load.wait_served(other(old)).ended
            self.moves.append(Move(began, ended, began + self.drain, other(old)))
            answers = who_answers(self.pair.interface, self.pair.client_address, self.address)
            check(answers == {self.macs[other(old)]}, f'{old} is left, and {answers} of {self.macs} answer')
            if meanwhile:
                meanwhile(old)
            self.judge_streams(streams)
        finally:
            for stream in streams:
                stream.finish()

    def judge_streams(self, streams):
        move = self.moves[-1]
        if self.drain == math.inf:
            for stream in streams:
                stream.finish()
                check(not stream.error, f'move {len(self.moves)} has broken the {stream}: {stream.error!r}')
            return
        self.pair.wait(lambda: all(stream.error for stream in streams), 'the clients that stay are reset')
        for stream in streams:
            check(not isinstance(stream.error, TimeoutError), f'the {stream} was left hanging')
            check(stream.broken_at >= move.deadline, f'the {stream} broke before the deadline: {stream.error!r}')
            self.resets += 1

    def met_deadline(self, request):
        """It used a connection to the old owner, which was reset no earlier than it may be."""
        move = next((move for move in self.moves if request.opened < move.ended), None)
        return (move and request.ended >= move.deadline and request.kind != 'new'
                and request.server == 'ConnectionResetError')

    def went_astray(self, request):
        """It opened a connection when a move was over, and did not reach the new owner."""
        move = next((move for move in reversed(self.moves) if move.began <= request.ended), None)
        return move and request.opened > move.ended and request.server != move.owner

    def judge_requests(self):
        wrong = []
        for request in self.load.take():
            if self.met_deadline(request):
                self.resets += 1
            elif has_failed(request) or self.went_astray(request):
                wrong.append(request)
            else:
                self.answered += 1
        check(not wrong, f'{len(wrong)} requests failed or reached the old owner by {self.moves[-1:]}: {wrong[:5]}')
