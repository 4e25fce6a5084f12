"""Pausing Python's garbage collector while many long-lived objects are created."""

import gc
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def gc_paused() -> Iterator[None]:
    """Disable the cycle collector, which would double the time that it takes to create millions of small objects."""
    was_enabled = gc.isenabled()
    if was_enabled:  # Otherwise, another thread may be about to enable it, and nothing would enable it again.
        gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()
