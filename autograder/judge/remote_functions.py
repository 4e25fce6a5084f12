"""The sandboxed counterpart of `IsolatedWorker`, which runs the course's own functions next to a student's part."""

import pickle
import time
from collections.abc import Callable
from typing import Any

from autograder.inside.protocol import CallCourseFunction
from autograder.inside.protocol import Raised as RaisedInside
from autograder.inside.protocol import Returned as ReturnedInside
from autograder.judge.connection import HANDLER_TIMEOUT, STARTUP_TIMEOUT, Connection, socket_path
from autograder.judge.connection_cache import connect_for_calls
from autograder.judge.errors import HandlerStuck, ProtocolError, SandboxExited, SandboxLost, to_local_error
from autograder.judge.untrusted_text import MAX_KINDS, printable, trusted_kind, trusted_location
from autograder.judge.values import decode_plain
from ds101.errors import NodeError, Timeout
from ds101.labs.functions.isolated_call import Died, Outcome, Raised, Returned, TimedOut
from ds101.model.crashes import crash_of, node_error

DEFAULT_SANDBOX = "solo"  # the name of the sandbox for parts that are not nodes
POLL_INTERVAL = 0.005  # seconds between checks for whether a process has exited
KILLED = -9
cpu_time_readers: dict[str, Callable[[], float]] = {}  # For each socket path, a function that returns CPU seconds used.


class SandboxRunner:
    """A runner that calls functions in a sandbox, with a student's part as their first argument."""

    def __init__(self, endpoint: str, part: str) -> None:
        self.endpoint, self.part = endpoint, part

    def ask(self, function: Any, first: tuple[Any, ...], arguments: tuple[Any, ...], timeout: float) -> Outcome:
        """Call the function, or the part itself, with these arguments, and return the outcome."""
        try:
            connection = connect_for_calls(self.endpoint)
            reply: Any = connection.ask(self._run(function, arguments), (ReturnedInside, RaisedInside), timeout)
            return Returned(decode_plain(reply.value)) if isinstance(reply, ReturnedInside) else to_outcome(reply)
        except HandlerStuck:
            return TimedOut(timeout)
        except SandboxExited:
            return Died(KILLED)
        except ProtocolError as error:
            return Raised(("ProtocolError",), str(error), None, "ds101.errors")

    def work(self, function: Any, first: tuple[Any, ...], arguments: tuple[Any, ...], timeout: float) -> Outcome:
        """Call a function that times itself, and replace its untrusted figure with the whole sandbox's CPU time."""
        measure = cpu_time_readers[socket_path(self.endpoint)]
        before = measure()
        outcome = self.ask(function, first, arguments, timeout)
        if isinstance(outcome, Returned) and isinstance(outcome.value, tuple):
            return Returned((measure() - before, *outcome.value[1:]))
        return outcome

    def _run(self, function: Any, arguments: tuple[Any, ...]) -> CallCourseFunction:
        """Build the request for a call. A direct call to the part goes through the trivial wrapper `itself`."""
        is_course_function = getattr(function, "__module__", "").startswith("ds101.") and not hasattr(
            function, "__ds101_runner__"
        )
        name = (
            f"{function.__module__}:{function.__name__}"
            if is_course_function
            else "autograder.inside.function_runner:itself"
        )
        return CallCourseFunction(name, (self.part,), pickle.dumps(arguments))

    def spawn(self, function: Any, arguments: tuple[Any, ...], name: str) -> SandboxedProcess:
        """Start a sandboxed process that runs the function with the part as its first argument."""
        try:
            return SandboxedProcess(Connection(self.endpoint, "incarnation"), self._run(function, arguments[1:]), name)
        except (SandboxExited, HandlerStuck, ProtocolError) as error:
            raise NodeError(f"{name} did not start: {error}.") from None

    def close(self) -> None:
        """Do nothing, because the sandbox is kept for the next call."""


def to_outcome(raised: RaisedInside) -> Raised:
    """Convert an error from a sandbox to a sanitized outcome."""
    class_names = tuple(map(printable, raised.class_names[:MAX_KINDS])) or ("Exception",)
    message, module, remedy, subject = map(printable, (raised.message, raised.module, raised.remedy, raised.subject))
    location = trusted_location(raised.location)
    return Raised(class_names, message, location, module, trusted_kind(raised.kind).value, remedy, subject)


class SandboxedProcess:
    """The subset of `ds101.processes.Process` that `hosted` and its callers need, for a process in a sandbox."""

    def __init__(self, connection: Connection, run: CallCourseFunction, name: str) -> None:
        self.name, self.connection = name, connection
        self.exit_code: int | None = None
        connection.send(run)

    @property
    def alive(self) -> bool:
        """True if the process has neither replied nor exited."""
        return not self.connection.is_readable

    def kill(self, *, wait: bool = True) -> None:
        """Kill the process by closing its connection."""
        self.connection.close()
        self.exit_code = KILLED

    def wait(self, timeout: float | None = None) -> int:
        """Wait for the process to finish, and return its exit code.

        Raises:
            Timeout: The process is still running after `timeout` seconds.
            NodeError: The process's function raised an exception.
        """
        deadline = time.monotonic() + (STARTUP_TIMEOUT if timeout is None else timeout)
        while self.alive:
            if time.monotonic() > deadline:
                raise Timeout(f"{self.name} is still running after {timeout:g} s.")
            time.sleep(POLL_INTERVAL)
        try:
            reply = self.connection.receive(HANDLER_TIMEOUT)
        except SandboxExited, HandlerStuck, ProtocolError, SandboxLost:
            self.exit_code = KILLED
            return KILLED
        if isinstance(reply, RaisedInside):
            raise node_error(crash_of(self.name, to_local_error(reply)))
        self.exit_code = 0
        return 0

    def __enter__(self) -> SandboxedProcess:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
