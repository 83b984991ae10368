"""Measures waits in short sleeps. On busy cores each sleep ends late, so a wait gets longer when the servers get slower."""
import threading
import time
from collections.abc import Callable

TICK_SECONDS = 0.02
POLL_SECONDS = 0.3


class Clock(threading.Thread):
    seconds = 0.0

    def run(self) -> None:
        while True:
            time.sleep(TICK_SECONDS)
            self.seconds += TICK_SECONDS


CLOCK = Clock(daemon=True)
CLOCK.start()


def within(seconds: float, condition: Callable[[], object]) -> bool:
    deadline = CLOCK.seconds + seconds
    while not condition():
        if CLOCK.seconds > deadline:
            return False
        time.sleep(POLL_SECONDS)
    return True


def wait(seconds: float) -> None:
    within(seconds, lambda: False)
