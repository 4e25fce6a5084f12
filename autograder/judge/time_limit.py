"""A time limit that interrupts a block of the judge's code, whatever that code is waiting for."""

import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

REPEAT_INTERVAL = 1.0  # seconds until the exception is raised again, in case it was swallowed


class OutOfTime(BaseException):
    """The time limit has expired. This is a `BaseException` so that `except Exception` does not catch it."""


@contextmanager
def time_limit(seconds: float) -> Iterator[None]:
    """Raise `OutOfTime` inside the block after this many seconds. Outside the main thread, there is no limit."""
    if threading.current_thread() is not threading.main_thread() or not hasattr(signal, "setitimer"):
        yield
        return
    armed, expired = True, False

    def expire(*_: Any) -> None:
        nonlocal expired
        if armed:
            expired = True
            raise OutOfTime

    previous_handler = signal.signal(signal.SIGALRM, expire)
    signal.setitimer(signal.ITIMER_REAL, max(seconds, 0.001), REPEAT_INTERVAL)
    try:
        yield
    except Exception:
        # An interrupted request leaves its reply in the connection, which makes a later request fail.
        if not expired:
            raise
    finally:
        armed = False
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, previous_handler)
    if expired:  # A simulated node caught the exception and crashed, so the block's result cannot be trusted.
        raise OutOfTime
