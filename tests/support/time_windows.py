"""Tests whose setup must finish before a real delay ends, written so that a stalled machine cannot fail them.

Such a test runs once for each window, and derives its delay from `window.seconds`. If the setup misses the window,
the run proves nothing, so the test starts again with a longer one. Only the setup is ever retried:

>>> for window in growing_windows():
...     with window:
...         outcome = "set up in time"
...     if not window.missed:
...         print(outcome)
set up in time
"""

import time
from collections.abc import Iterator
from dataclasses import dataclass

from ds101.errors import Timeout

DURATIONS = (0.1, 0.4, 1.6, 6.4)  # seconds


@dataclass
class Window:
    """A context manager that records whether its block took too long. In that case, it suppresses a `Timeout`."""

    seconds: float
    missed: bool = True

    def __enter__(self) -> None:
        self._began = time.perf_counter()

    def __exit__(self, kind: object, error: object, trace: object) -> bool:
        self.missed = time.perf_counter() - self._began >= self.seconds
        return self.missed and isinstance(error, Timeout)


def growing_windows() -> Iterator[Window]:
    """Yield longer and longer windows until one is met, and fail the test if none is."""
    for seconds in DURATIONS:
        window = Window(seconds)
        yield window
        if not window.missed:
            return
    raise AssertionError(f"the setup took longer than even {window.seconds:g} s")
