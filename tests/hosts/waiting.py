"""The one way in which a story waits for something that has no event of its own."""
import time

PATIENCE = 60  # seconds; only a story that fails waits so long


class TimeUp(AssertionError):
    def __init__(self, seconds, why):
        super().__init__(f'not within {seconds} s: {why}')
        self.until = time.monotonic()
        self.since = self.until - seconds


def wait(look, why, seconds=PATIENCE, pause=0.1):
    """Calls `look` until it returns something true, and returns that."""
    until = time.monotonic() + seconds
    while not (found := look()):
        if time.monotonic() > until:
            raise TimeUp(seconds, why)
        time.sleep(pause)
    return found
