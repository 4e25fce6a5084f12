"""Critical sections that defer keyboard interrupts, and waits that can be interrupted safely.

Ctrl-C and a notebook's stop button can raise KeyboardInterrupt between any two steps of the main thread. If that
happened between sending a message and marking it as sent, the message would be sent twice. Inside `with uninterrupted`,
an interrupt is deferred until the block ends or until it waits for a `OneShotEvent`.

>>> import signal
>>> done = []
>>> try:
...     with uninterrupted:
...         signal.raise_signal(signal.SIGINT)
...         done.append("finished")
... except KeyboardInterrupt:
...     print(done)
['finished']

That is not enough for a resource that a `with` statement must close. An interrupt can arrive before the first statement
of `__enter__` or `__exit__`, and the resource would then stay open for as long as the traceback is kept. Such a
resource registers these functions in `cleanup_methods`, and an interrupt inside one of them calls `close` first.

Python ignores an exception in a finalizer, and a closed cluster leaves objects with finalizers that the garbage
collector may run at any later time. An interrupt that arrives in one is therefore delivered again once the finalizer
has returned.
"""

import _thread
import signal
import sys
import threading
import time
from collections.abc import Callable, Container
from concurrent.futures import Future
from contextlib import suppress
from types import CodeType, FrameType
from typing import Any
from weakref import finalize

# Entering and leaving a critical section may swap the SIGINT handler, and every call to a node does that. The C module
# behind `signal` is ten times as fast, because it skips the enum conversions.
try:
    import _signal as raw_signal  # type: ignore[import-not-found]
except ImportError:  # This is not CPython.
    raw_signal = signal

INTERRUPT = int(signal.SIGINT)
POLL_INTERVAL = 0.05  # seconds between checks of an event, in case another waiter briefly holds its lock
FINALIZER_POLL_INTERVAL = 0.001  # seconds between checks of whether a finalizer has returned


class DeferredInterrupts:
    """A reentrant context manager that defers interrupts. It affects only the main thread, as interrupts do."""

    def __init__(self) -> None:
        # While any resource is open, the SIGINT handler stays installed between blocks.
        self.open_resources: set[object] = set()
        self.cleanup_methods: set[CodeType] = set()  # methods of objects that have a `close` method
        self._depth = 0
        self._interruptible = False  # True while the block is in an interruptible wait
        self._pending = False

    def __enter__(self) -> None:
        if threading.current_thread() is threading.main_thread():
            if not self._depth:
                current = raw_signal.getsignal(INTERRUPT)
                if type(current) is not Handler and callable(current):
                    raw_signal.signal(INTERRUPT, Handler(self, current))
                if type(sys.unraisablehook) is not _UnraisableHook:
                    sys.unraisablehook = _UnraisableHook(sys.unraisablehook)
            self._depth += 1

    def __exit__(self, *_: object) -> None:
        if threading.current_thread() is threading.main_thread():
            self._depth -= 1
            if not self._depth:
                if not self.open_resources:
                    self._restore_handler()
                if self._pending:
                    self._pending = False
                    if _is_in_finalizer(sys._getframe()):
                        _interrupt_after_finalizer()
                    else:
                        signal.raise_signal(signal.SIGINT)

    def _restore_handler(self) -> None:
        current = raw_signal.getsignal(INTERRUPT)
        if type(current) is Handler:
            raw_signal.signal(INTERRUPT, current.replaced)

    def acquire_interruptibly(self, lock: threading.Lock, seconds: float) -> bool:
        """Try to acquire a lock within `seconds`, and return whether that succeeded. Deferred interrupts fire here."""
        if threading.current_thread() is not threading.main_thread():
            return lock.acquire(timeout=seconds)
        self._interruptible = True
        try:
            if self._pending:
                signal.raise_signal(signal.SIGINT)
            return lock.acquire(timeout=seconds)
        finally:
            self._interruptible = False

    def interrupt(self, frame: FrameType | None, handle: Callable[[int, FrameType | None], Any]) -> None:
        """Defer an interrupt that arrived in `frame`, or pass it to `handle`, which may raise."""
        if self._depth and not self._interruptible:
            self._pending = True
            return
        self._pending = False
        if _is_in_finalizer(frame):
            _interrupt_after_finalizer()
            return
        try:
            handle(INTERRUPT, frame)
        except BaseException:
            self._interruptible = False  # The block is unwinding, so further interrupts are deferred again.
            if not self._depth:
                self._close_at(frame)
            raise

    def _close_at(self, frame: FrameType | None) -> None:
        if method_frame := _innermost(frame, self.cleanup_methods):
            method_frame.f_locals["self"].close()


def _innermost(frame: FrameType | None, functions: Container[CodeType]) -> FrameType | None:
    """Return the innermost frame on the stack that is running one of `functions`, or None."""
    while frame is not None and frame.f_code not in functions:
        frame = frame.f_back
    return frame


def _is_in_finalizer(frame: FrameType | None) -> bool:
    return _innermost(frame, {finalize.__call__.__code__, _UnraisableHook.__call__.__code__}) is not None


class _UnraisableHook:
    """A `sys.unraisablehook` that delivers a swallowed interrupt again, and passes on other exceptions.

    A `__del__` method or a weak reference's callback cannot be recognized on the stack, unlike a `weakref.finalize`.
    The hook stays installed, because the garbage of a closed cluster can be collected at any time.
    """

    def __init__(self, replaced: Callable[["sys.UnraisableHookArgs"], object]) -> None:
        self._replaced = replaced

    def __call__(self, ignored: "sys.UnraisableHookArgs") -> None:
        is_interrupt = isinstance(ignored.exc_value, KeyboardInterrupt)
        if is_interrupt and threading.current_thread() is threading.main_thread() and not sys.is_finalizing():
            _interrupt_after_finalizer()
        else:
            self._replaced(ignored)


def _interrupt_after_finalizer() -> None:
    """Interrupt the main thread again once it has left the finalizer."""
    main = threading.main_thread().ident or 0

    def wait_and_interrupt() -> None:
        # This thread usually gets its first turn just as the main thread is about to block. Python would not notice a
        # signal that arrives at that moment until the blocking call has returned.
        time.sleep(FINALIZER_POLL_INTERVAL)
        while _is_in_finalizer(sys._current_frames().get(main)):
            time.sleep(FINALIZER_POLL_INTERVAL)
        if sys.platform == "win32":
            _thread.interrupt_main()
        else:  # Only a real signal wakes a blocked thread.
            signal.pthread_kill(main, signal.SIGINT)

    with suppress(RuntimeError):  # The interpreter is shutting down.
        # Starting a `threading.Thread` would take a lock that the interrupted code may hold.
        _thread.start_new_thread(wait_and_interrupt, ())


class Handler:
    """A SIGINT handler that wraps the previous handler, which it keeps in `replaced`."""

    def __init__(self, owner: DeferredInterrupts, replaced: Callable[[int, FrameType | None], Any]) -> None:
        self._owner, self.replaced = owner, replaced

    def __call__(self, _: int, frame: FrameType | None) -> None:
        self._owner.interrupt(frame, self.replaced)


uninterrupted = DeferredInterrupts()


class InterruptSafeLock:
    """A reentrant lock that defers interrupts while it is held, so the data it guards is never left half updated."""

    def __init__(self) -> None:
        self._lock = threading.RLock()

    def __enter__(self) -> None:
        uninterrupted.__enter__()
        self._lock.acquire()

    def __exit__(self, *_: object) -> None:
        self._lock.release()
        uninterrupted.__exit__()


class OneShotEvent:
    """An interrupt-safe replacement for `threading.Event` that can be set but never cleared.

    An interrupt during a wait on a `threading.Event` or a `Future` can leave its lock held, and the thread that sets it
    then blocks forever. This class has a single lock, which `set` does not need to acquire.
    """

    def __init__(self) -> None:
        self._is_set = False
        self._lock = threading.Lock()
        self._lock.acquire()

    def is_set(self) -> bool:
        """Return whether the event has been set."""
        return self._is_set

    def set(self) -> None:
        """Set the event and wake all waiters. Any thread may call this."""
        self._is_set = True
        with suppress(RuntimeError):  # The event was already set.
            self._lock.release()

    def wait(self, seconds: float = float("inf")) -> bool:
        """Wait up to `seconds` for the event, and return whether it is set."""
        deadline = time.perf_counter() + seconds
        while not self._is_set:
            remaining = deadline - time.perf_counter()
            if remaining <= 0:
                return False
            uninterrupted.acquire_interruptibly(self._lock, min(remaining, POLL_INTERVAL))
        self.set()  # Wake the next waiter.
        return True


def done_event(future: Future[Any]) -> OneShotEvent:
    """Return an event that is set when the future is done."""
    event = OneShotEvent()
    with uninterrupted:
        future.add_done_callback(lambda _: event.set())
    return event
