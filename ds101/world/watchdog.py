"""A watchdog that interrupts a handler that never returns, so that the error can show the line where it was stuck.

The simulation and the model checker call handlers on the user's own thread. A background thread samples that thread's
stack periodically. If the same call of user code stays on the stack for too long, the watchdog raises an exception in
it, and the node crashes as it would with any other exception. In a check, so does a handler with huge variables.

>>> def forever():
...     while True:
...         pass
>>> try:
...     with handler_timeout(timeout=0.3):
...         forever()
... except HandlerStuck as error:
...     print(error)
forever had not returned after 0.3 s, so it is probably stuck in an infinite loop

This works on any thread and any operating system, and it adds no overhead to handlers. However, Python can raise the
exception only between two bytecode instructions. A loop inside a C function, such as `list(itertools.count())`, never
reaches one and keeps other threads from running. Not even Ctrl-C can stop it, so the kernel has to be restarted. A
blocking call such as `time.sleep(1_000)` is not interrupted either.

A browser has no threads, so there a periodic signal takes the samples (see `ds101.browser`).
"""

import ctypes
import os
import sys
import threading
from contextlib import suppress
from itertools import takewhile
from time import monotonic
from traceback import walk_stack
from types import FrameType
from typing import Any

from ds101.errors import HANDLER_TIMEOUT, HandlerStuck
from ds101.host import IN_BROWSER
from ds101.introspection.user_code import is_user_class, is_user_code
from ds101.model.mode import current_mode
from ds101.model.node import Node
from ds101.model.size_limits import MAX_NODE_BYTES, size_error, size_of

MIN_HANDLER_TIMEOUT = 1.0  # A busy machine or a garbage collection can stall even a correct handler.
REPEAT_TIMEOUT = 0.5  # The timeout once a handler has already been found to be stuck.
SAMPLE_INTERVAL = 0.03  # The seconds between two samples. A loop that doubles a string soon fills the memory.
POLL_INTERVAL = 0.25  # A longer gap between two samples counts only this much, because the whole process was stalled.
MAX_RUNNING_BYTES = 2 * MAX_NODE_BYTES  # In a check, the limit on a running handler's variables, which include copies.
MAX_IDLE_POLLS = 64  # The watchdog thread exits after this many polls with nothing to watch.


class OutOfTime(HandlerStuck):
    """A handler was still running when the time limit of the whole search expired, which ends the search too."""

    when = "when the time limit expired"


class handler_timeout:  # noqa: N801  # Context managers are conventionally lowercase, like `contextlib.suppress`.
    """A context manager that interrupts any handler that runs for too long on this thread.

    If these contexts are nested, only the outermost one applies.

    Args:
        timeout: How many seconds a handler may run.
        again: The timeout for later handlers, once one has been interrupted.
        not_before: The `time.monotonic` time before which no handler is interrupted.
        kind: The exception class to raise in the handler.
    """

    def __init__(
        self,
        timeout: float = HANDLER_TIMEOUT,
        *,
        again: float = REPEAT_TIMEOUT,
        not_before: float = 0.0,
        kind: type[HandlerStuck] = HandlerStuck,
    ) -> None:
        self._initial_timeout = self._timeout = timeout
        self._again = again
        self._not_before = not_before
        self._kind = kind
        self._seen: FrameType | None = None
        self._seconds = self._sampled_at = 0.0
        self._limits_size = not current_mode().allows_large_data

    def __enter__(self) -> None:
        self.thread = threading.get_ident()
        self._base = sys._getframe(1)
        watchdog.add(self)

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> None:
        watchdog.remove(self)  # Any exception that is still pending is raised here, so it cannot hit later code.
        # Our exception stays pending during a blocking call. If Ctrl-C ends that call, ours would take its place.
        if isinstance(error, HandlerStuck) and isinstance(error.__context__, KeyboardInterrupt):
            raise error.__context__ from None

    def poll_above(self, base: FrameType, frame: FrameType | None) -> None:
        """Inspect the calls that `base` has made, without a `with` block."""
        self.thread = threading.get_ident()
        self._base = base
        self.poll(frame)

    def poll(self, frame: FrameType | None) -> bool:
        """Inspect the thread's current stack, and return False if the thread has left the `with` block."""
        calls = _user_frames(frame, self._base)
        if calls is None:
            return False
        call = calls[-1] if calls else None  # The inner frames come and go if a stuck loop calls other functions.
        gap = min(monotonic() - self._sampled_at, POLL_INTERVAL)
        self._sampled_at = monotonic()
        is_same_call = call is not None and call is self._seen
        self._seconds = self._seconds + gap if is_same_call else 0.0
        self._seen = call  # Keeping the frame alive ensures that no later call can be mistaken for it.
        if call is not None and self._seconds >= self._timeout and monotonic() >= self._not_before:
            when = self._kind.when.format(timeout=self._initial_timeout)
            message = f"{call.f_code.co_name} had not returned {when}, so it is probably stuck in an infinite loop"
            self._seconds = 0.0
            self._timeout = self._again
            # Another thread can be sent only an exception's class, so a subclass carries the message.
            raise_in(self.thread, type(self._kind.__name__, (self._kind,), {"message": message}))
        elif self._limits_size:
            limit_variables(self.thread, self._base)
        return True


class Watchdog:
    """The background thread that samples the stacks. It exits when it has been idle for a while."""

    def __init__(self) -> None:
        self._watched: dict[int, handler_timeout] = {}  # The keys are thread IDs.
        self._lock = threading.RLock()  # On Python 3.14, an interrupt can leave it held, and `add` must not block then.
        self._thread: threading.Thread | None = None

    def add(self, guard: handler_timeout) -> None:
        """Start watching the guard's thread."""
        with self._lock:
            self._watched.setdefault(guard.thread, guard)
            if self._thread is None and not IN_BROWSER:
                self._thread = threading.Thread(target=self._run, name="ds101 watchdog", daemon=True)
                self._thread.start()

    def remove(self, guard: handler_timeout) -> None:
        """Stop watching for this guard. It raises no further exceptions once this method returns."""
        with self._lock:
            if self._watched.get(guard.thread) is guard:
                del self._watched[guard.thread]

    def sample(self, frame: FrameType | None) -> None:
        """Inspect the stack that a signal has interrupted. The lock is not taken, since that code may be holding it."""
        if guard := self._watched.get(threading.get_ident()):
            guard.poll(frame)

    def _run(self) -> None:
        pause = threading.Event()
        idle = 0
        while idle < MAX_IDLE_POLLS:
            pause.wait(SAMPLE_INTERVAL)
            with self._lock:
                idle = 0 if self._watched else idle + 1
                self._poll()
                if idle == MAX_IDLE_POLLS:  # Deciding this under the lock keeps `add` from relying on an ending thread.
                    self._thread = None

    def _poll(self) -> None:
        frames = sys._current_frames() if self._watched else {}
        # This frame refers to `frames`. That cycle would keep the variables of every thread alive until a collection.
        frames.pop(threading.get_ident(), None)
        for thread, guard in list(self._watched.items()):
            with suppress(AttributeError):  # One inconsistent sample must not end the watchdog's thread.
                if not guard.poll(frames.get(thread)):
                    del self._watched[thread]


watchdog = Watchdog()
if hasattr(os, "register_at_fork"):  # A forked child has no watchdog thread, so its lock might never be released.
    os.register_at_fork(after_in_child=watchdog.__init__)  # type: ignore[misc]


def limit_all_threads() -> None:
    """Limit the variables of every thread from now on, in a process that runs nothing but a solution."""

    def watch() -> None:
        while not threading.Event().wait(SAMPLE_INTERVAL):
            for thread in list(sys._current_frames()):
                with suppress(AttributeError):  # As in `Watchdog._poll`.
                    limit_variables(thread)

    threading.Thread(target=watch, name="ds101 size limit", daemon=True).start()


def limit_variables(thread: int, base: FrameType | None = None) -> None:
    """Interrupt a thread if the solution's variables in the calls above `base` have grown too large."""
    stack = takewhile(lambda entry: entry[0] is not base, walk_stack(sys._current_frames().get(thread)))
    scopes = {frame: variables for frame, _ in stack if (variables := _solution_variables(frame))}
    if size_of(*scopes.values()) > MAX_RUNNING_BYTES:
        error = size_error(max(scopes.values(), key=size_of), MAX_RUNNING_BYTES)
        outermost = [*scopes][-1]
        # The thread has kept running. If that call has returned, the exception would hit unrelated code.
        if outermost in dict(walk_stack(sys._current_frames().get(thread))):
            raise_in(thread, error)


def _solution_variables(frame: FrameType) -> dict[str, Any]:
    if is_user_code(frame.f_code.co_filename):
        return dict(frame.f_locals.items())
    # Python never switches threads in a method without a call or a loop, so only the lab's frame shows its object.
    variables = frame.f_locals.items() if frame.f_globals.get("__name__", "").startswith("ds101.labs.lab") else ()
    return {name: value for name, value in variables if isinstance(value, Node) or is_user_class(type(value))}


def raise_in(thread: int, kind: type[BaseException]) -> None:
    """Raise an exception in a thread at its next instruction, replacing any exception that is still pending."""
    if IN_BROWSER:  # The caller is a signal handler, so the exception propagates into the interrupted code.
        raise kind
    ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), ctypes.py_object(kind))


def _user_frames(frame: FrameType | None, base: FrameType) -> list[FrameType] | None:
    """Return the frames of user code above `base`, with the handler's last, or None if `base` has left the stack."""
    frames = []
    is_outside_search = False
    while frame is not base:
        if frame is None:
            return None
        if frame.f_globals.get("__name__") == "bdb":
            return []  # The handler is stopped in a debugger.
        # A function that calls `explore` is no handler, and it rightly waits for as long as the search takes.
        is_outside_search |= frame.f_globals.get("__name__") == "ds101.explorer.api"
        if not is_outside_search and is_user_code(frame.f_code.co_filename):
            frames.append(frame)
        frame = frame.f_back
    return frames
