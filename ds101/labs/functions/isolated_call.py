"""Run student code in a separate process, so that a check survives an infinite loop, a blocking call or a crash.

`IsolatedWorker` starts the process and calls a function in it. Every outcome is returned as a value, even a timeout:

>>> from operator import truediv
>>> with IsolatedWorker(truediv) as worker:
...     worker.ask(7, 2, timeout=30), worker.ask(7, 0, timeout=30).message
(Returned(value=3.5), 'division by zero')
"""

import pickle
import socket
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from multiprocessing import AuthenticationError
from multiprocessing.connection import Connection
from typing import Any, NoReturn, Protocol

from ds101.errors import Crash, CrashKind, LaunchError, NodeError
from ds101.introspection.source_location import SourceLocation
from ds101.introspection.state import IMMUTABLE
from ds101.model.crashes import crash_of
from ds101.output.capture import Tail, current_sink, diverted_to, forget_warnings
from ds101.processes import Process, spawn
from ds101.processes.authentication import accept_authenticated, connect_authenticated, new_key
from ds101.processes.launcher import catch_up
from ds101.processes.link import accept_from_child
from ds101.processes.log_levels import reset_record_count
from ds101.world.watchdog import limit_all_threads

STARTUP_TIMEOUT = 30.0  # In seconds. A process normally starts within milliseconds.
OUTPUT_INTERVAL = 0.05  # In seconds.
PROBE_ADDITIONS = 1_000_000  # About 20 ms of work. Even a busy machine would run a shorter call at once.


@dataclass(frozen=True)
class OpaqueObject:
    """A placeholder for an object whose class may not exist in another process."""

    kind: str

    def __repr__(self) -> str:
        return f"an object of type {self.kind}"


@dataclass(frozen=True, slots=True)
class Returned:
    """The outcome of a call that returned a value."""

    value: Any


@dataclass(frozen=True, slots=True)
class Raised:
    """The outcome of a call that raised an exception.

    Attributes:
        kinds: The names of the exception's class and its base classes.
        message: The exception's message.
        place: The innermost line of the student's code in the traceback, if there is one.
        module: The module that defines the exception's class.
        kind: The value of a `CrashKind`, as a plain string that a sandbox can send.
        remedy: A suggested fix, if one is known.
        subject: The module that could not be imported, if that is what went wrong.
    """

    kinds: tuple[str, ...]
    message: str
    place: SourceLocation | None
    module: str = "builtins"
    kind: str = CrashKind.EXCEPTION.value
    remedy: str = ""
    subject: str = ""

    @property
    def crash(self) -> Crash:
        """The same facts as a `Crash`, which names no node."""
        return Crash("", self.kinds[0], self.message, self.place, CrashKind(self.kind), self.remedy, self.subject)

    def is_a(self, kind: type[BaseException]) -> bool:
        return kind.__name__ in self.kinds

    def __str__(self) -> str:
        suffix = f": {self.message}" if self.message else ""
        omit_module = self.module in ("builtins", "__main__") or self.module.startswith("ds101.")
        return f"{'' if omit_module else self.module + '.'}{self.kinds[0]}{suffix}"


@dataclass(frozen=True, slots=True)
class TimedOut:
    """The outcome of a call that had not returned after `after` seconds."""

    after: float


@dataclass(frozen=True, slots=True)
class Died:
    """The outcome of a call whose process exited before it returned."""

    exit_code: int


Outcome = Returned | Raised | TimedOut | Died


def capture_error(error: BaseException) -> Raised:
    """Convert an exception to a picklable value that refers only to the student's own code."""
    kinds = tuple(kind.__name__ for kind in type(error).__mro__)
    crash, module = crash_of("", error), type(error).__module__
    return Raised(kinds, crash.message, crash.location, module, crash.kind.value, crash.remedy, crash.subject)


class RemoteRunner(Protocol):
    """An executor for a part that lives in another interpreter. The part's stub exposes it as `__ds101_runner__`."""

    def ask(self, function: Any, first: tuple[Any, ...], arguments: tuple[Any, ...], timeout: float) -> Outcome: ...
    def work(self, function: Any, first: tuple[Any, ...], arguments: tuple[Any, ...], timeout: float) -> Outcome: ...
    def spawn(self, function: Any, arguments: tuple[Any, ...], name: str) -> Process: ...
    def close(self) -> None: ...


def runner_of(*parts: Any) -> RemoteRunner | None:
    """Return the runner of the first remote part, or None if all parts are local."""
    return next((part.__ds101_runner__ for part in parts if hasattr(part, "__ds101_runner__")), None)


def start_process(function: Callable[..., Any], *arguments: Any, name: str) -> Process:
    """Run a function in a new process. If an argument is a remote part, the process starts where that part lives."""
    runner = runner_of(*arguments)
    return spawn(function, *arguments, name=name) if runner is None else runner.spawn(function, arguments, name)


def forget_output() -> None:
    """Drop the output that has been captured so far, because the attempt that produced it is about to be repeated."""
    tail = getattr(current_sink.get(), "__self__", None)
    if isinstance(tail, Tail):
        catch_up()
        tail.take()


class IsolatedWorker:
    """A process that calls `function(*first, *arguments)` on request, one call at a time, each with a timeout.

    If the process times out or exits, the next call starts a new one. Its printed output goes to the enclosing
    `capturing` block. Without one, it is shown only if `verbose` is true.
    """

    def __init__(
        self, function: Callable[..., Any], *first: Any, verbose: bool = False, name: str = "solution"
    ) -> None:
        self.function, self.first, self.verbose, self.name = function, first, verbose, name
        self.process: Process | None = None
        self.channel: Connection | None = None
        self.runner = runner_of(function, *first)

    def __enter__(self) -> IsolatedWorker:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def ask(self, *arguments: Any, timeout: float) -> Outcome:
        """Call the function with these arguments, and wait up to `timeout` seconds for the outcome."""
        if self.runner is not None:
            return self.runner.ask(self.function, self.first, arguments, timeout)
        if self.channel is None:
            self._start()
        assert self.channel is not None
        assert self.process is not None
        with suppress(OSError):  # If the process has exited, the read below detects it.
            self.channel.send_bytes(pickle.dumps(arguments))
        try:
            if self._has_reply(timeout):
                outcome: Outcome = pickle.loads(self.channel.recv_bytes())
                return outcome
        except EOFError, OSError:
            self.process.kill()
            died = Died(self.process.exit_code or 0)
            self.close()
            return died
        self.close()
        return TimedOut(timeout)

    def work(self, *arguments: Any, timeout: float) -> Outcome:
        """Call a function that returns a pair of its CPU time in seconds and its result.

        For a remote part, the runner measures the time from outside instead of trusting the function.
        """
        if self.runner is not None:
            return self.runner.work(self.function, self.first, arguments, timeout)
        return self.ask(*arguments, timeout=timeout)

    def close(self) -> None:
        """Kill the process, if it is running."""
        if self.runner is not None:
            self.runner.close()
        if self.channel is not None:
            self.channel.close()
        if self.process is not None:
            self.process.kill()
        self.channel = self.process = None

    def _has_reply(self, timeout: float) -> bool:
        assert self.channel is not None
        return self.channel.poll(timeout)

    def _start(self) -> None:
        key = new_key()
        sink = current_sink.get() or (None if self.verbose else Tail().write)
        with socket.create_server(("127.0.0.1", 0)) as listener, diverted_to(sink):
            process = self.process = spawn(
                _serve, listener.getsockname(), key, self.function, self.first, name=self.name
            )
            channel = accept_authenticated(listener, key, lambda: process.alive, STARTUP_TIMEOUT)
            self.channel = channel or _fail_start(process)


def accept_connection(process: Process, listener: socket.socket) -> socket.socket:
    """Accept the connection of a process that was just started.

    The peer is not authenticated, so never unpickle what it sends.

    Raises:
        NodeError: The process raised an exception before it connected.
        LaunchError: The process did not connect in time.
    """
    return accept_from_child(listener, lambda: process.alive, STARTUP_TIMEOUT) or _fail_start(process)


def _fail_start(process: Process) -> NoReturn:
    process.kill()
    process.wait(STARTUP_TIMEOUT)  # If the process failed with an exception, this raises it.
    raise LaunchError(
        f"The process {process.name} did not start within {STARTUP_TIMEOUT:g} s. Close other programs and try again."
    )


def _serve(address: tuple[str, int], key: bytes, function: Callable[..., Any], first: tuple[Any, ...]) -> None:
    """Run in the worker process: answer calls until the caller closes the connection."""
    with suppress(AuthenticationError, EOFError, OSError), connect_authenticated(address, key) as channel:
        send_output = _batch_output()
        limit_all_threads()
        while True:
            arguments = pickle.loads(channel.recv_bytes())
            forget_warnings()
            reset_record_count()
            try:
                outcome = _call(function, (*first, *arguments))
            finally:
                send_output()
            channel.send_bytes(pickle.dumps(outcome))


def _batch_output() -> Callable[[], None]:
    """Send this process's output in batches, and return a function that sends the rest.

    Sending each line would slow down a call that is timed, and sending only at the end would lose that of a stuck call.
    """
    tail, lock = Tail(), threading.Lock()
    write, flush = sys.stdout.write, sys.stdout.flush
    vars(sys.stdout).update(write=tail.write, flush=lambda: None)  # Standard error is the same object.

    def send() -> None:
        with lock:
            write(tail.take())
            flush()

    def send_regularly() -> None:
        while True:
            time.sleep(OUTPUT_INTERVAL)
            with lock:
                write(tail.take())

    threading.Thread(target=send_regularly, name="output", daemon=True).start()
    return send


def _call(function: Callable[..., Any], arguments: tuple[Any, ...]) -> Outcome:
    try:
        return Returned(make_portable(function(*arguments)))
    except Exception as error:
        return capture_error(error)


def make_portable(value: Any) -> Any:
    """Make a value safe to send to another process by replacing everything but plain data with an `OpaqueObject`."""
    if type(value) in IMMUTABLE:
        return value
    if type(value) in (list, tuple):
        return type(value)(map(make_portable, value))
    if isinstance(value, Returned):
        return Returned(make_portable(value.value))
    return value if isinstance(value, Raised | TimedOut | Died) else OpaqueObject(type(value).__name__)


def machine_meets_deadline(timeout: float) -> bool:
    """Return whether a worker can currently finish a short computation and reply within half of `timeout` seconds.

    If it cannot, a missed deadline says nothing about the student's code. As with that code, the time that the worker
    takes to start does not count.
    """
    with suppress(NodeError, LaunchError, OSError), IsolatedWorker(sum, name="probe") as worker:
        worker.ask((), timeout=STARTUP_TIMEOUT)
        began = time.perf_counter()
        outcome = worker.ask(range(PROBE_ADDITIONS), timeout=timeout / 2)
        # The worker's timeout alone would miss a delay of this process.
        return isinstance(outcome, Returned) and time.perf_counter() - began <= timeout / 2
    return False
