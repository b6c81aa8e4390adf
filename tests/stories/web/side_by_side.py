"""Pairs that mostly wait play side by side, each in a process and a network of its own. The tests report on them."""
import collections
import contextlib
import functools
import io
import multiprocessing
import signal
import time
import traceback

import pytest

from hosts.namespaces import die_with_parent

Outcome = collections.namedtuple('Outcome', 'printed failure value')


def attempt(pair, story, *arguments):
    """Plays a story in the process of its pair."""
    began, failure, value = time.monotonic(), '', None
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        try:
            value = story(*arguments)
        except (AssertionError, RuntimeError):
            failure = f'{traceback.format_exc()}\n{pair.report(began)}'
    return Outcome(printed.getvalue(), failure, value)


@contextlib.contextmanager
def side_by_side(request, play, at_once, *arguments):
    """Plays the chosen tests of a file that have the parameters `name`, which is that of a pair, and `story`.

    play(name, stories, *arguments) returns a dictionary with the Outcome of each story that it has got to. This yields
    a function of `name` and `story` that waits for the story's value.
    """
    plans = collections.defaultdict(list)
    for item in request.session.items:
        if item.module is request.module and 'story' in item.fixturenames:
            plans[item.callspec.params['name']].append(item.callspec.params['story'])

    def work(name, sender):
        die_with_parent()
        with turn:
            outcomes = play(name, plans[name], *arguments)
        signal.signal(signal.SIGTERM, signal.SIG_DFL)  # the hosts are off
        sender.send(outcomes)

    @functools.cache
    def outcomes_of(name):
        assert name in plans, f'no test of the pair {name} is chosen'
        with contextlib.suppress(EOFError):  # its process has printed why
            return receivers[name].recv()
        return {}

    def value_of(name, story):
        outcome = outcomes_of(name).get(story, Outcome('', 'the pair did not get this far', None))
        print(f'\n{outcome.printed}', end='')
        if outcome.failure:
            pytest.fail(outcome.failure, pytrace=False)
        return outcome.value

    forking = multiprocessing.get_context('fork')
    turn, receivers = forking.Semaphore(at_once), {}
    with contextlib.ExitStack() as stack:
        for name in plans:
            receivers[name], sender = forking.Pipe(duplex=False)
            with sender:
                process = forking.Process(target=work, args=(name, sender))
                process.start()
            stack.callback(process.join)
            stack.callback(process.terminate)
        yield value_of
