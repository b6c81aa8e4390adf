"""Pairs that mostly wait play side by side, each in a process and a network of its own. The tests report on them."""
import collections
import contextlib
import io
import multiprocessing
import signal
import sys
import time
import traceback

import pytest

from hosts.namespaces import PR_SET_PDEATHSIG, system_call

Outcome = collections.namedtuple('Outcome', 'printed failure value')


def end_with_parent():
    def end(*_):
        signal.signal(signal.SIGTERM, signal.SIG_IGN)  # while the hosts are switched off
        sys.exit(1)

    signal.signal(signal.SIGTERM, end)
    system_call('prctl', PR_SET_PDEATHSIG, signal.SIGTERM)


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

    def value_of(name, story):
        outcome = pending[name].get().get(story, Outcome('', 'the pair did not get this far', None))
        print(f'\n{outcome.printed}', end='')
        if outcome.failure:
            pytest.fail(outcome.failure, pytrace=False)
        return outcome.value

    with multiprocessing.get_context('fork').Pool(at_once, end_with_parent, maxtasksperchild=1) as pool:
        pending = {name: pool.apply_async(play, (name, stories, *arguments)) for name, stories in plans.items()}
        yield value_of
