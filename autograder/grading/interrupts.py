"""Stop a grading run at a safe point after Ctrl-C.

By default, Python raises KeyboardInterrupt in whatever code happens to be running. If that is a finalizer or one of
SQLAlchemy's many weak reference callbacks, the exception is ignored and the run continues. Inside a database call, it
can print a traceback. The handler here records the interrupt instead, and every long loop calls `raise_if_interrupted`.
A second Ctrl-C is raised immediately, in case the run is stuck in a call that does not return.
"""

import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from ds101.errors import Ds101Error


@dataclass
class _State:
    interrupted: bool = False
    immediate: bool = False  # True inside `interruptible`


_state = _State()


@contextmanager
def recording_interrupts() -> Iterator[None]:
    """Record an interrupt, and raise it in `raise_if_interrupted` or, at the latest, when the block ends."""
    if threading.current_thread() is not threading.main_thread() or not callable(signal.getsignal(signal.SIGINT)):
        yield  # Interrupts are ignored, as in a shell's background job, or they go to another thread.
        return
    previous = signal.signal(signal.SIGINT, _record)
    try:
        yield
    except Exception as error:
        if not isinstance(error, Ds101Error):
            raise_if_interrupted()  # Ctrl-C also reaches child processes, which may be why one of them failed.
        raise
    finally:
        signal.signal(signal.SIGINT, previous)
        interrupted, _state.interrupted = _state.interrupted, False
    if interrupted:
        raise KeyboardInterrupt


@contextmanager
def interruptible() -> Iterator[None]:
    """Raise interrupts immediately as well as recording them, for a wait that cannot poll, such as a prompt."""
    try:
        _state.immediate = True
        raise_if_interrupted()
        yield
        raise_if_interrupted()
    finally:
        _state.immediate = False


def raise_if_interrupted() -> None:
    """Raise KeyboardInterrupt if an interrupt has been recorded."""
    if _state.interrupted:
        raise KeyboardInterrupt


def _record(*_: object) -> None:
    immediate = _state.immediate or _state.interrupted
    _state.interrupted = True
    if immediate:
        raise KeyboardInterrupt
