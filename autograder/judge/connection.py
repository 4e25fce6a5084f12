"""A request-reply connection to a sandbox, with a deadline for each reply.

Everything that arrives is untrusted. Unless it is a valid reply within the protocol's limits, the connection is closed
and an error is raised.
"""

import re
import select
import socket
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any, Literal

from autograder.inside.frames import FrameError, Frames
from autograder.inside.protocol import (
    MAX_EFFECTS,
    Done,
    Hello,
    Raised,
    RandomReply,
    RandomRequest,
    Ready,
    Reply,
    pack,
    unpack,
)
from autograder.judge.errors import HandlerStuck, ProtocolError, SandboxExited, SandboxLost
from autograder.judge.untrusted_text import printable
from autograder.sandbox.errors import DOCTOR_HINT
from ds101.units import Seconds

STARTUP_TIMEOUT = 60.0  # A sandbox starts in less than a second, but the machine may be busy.
CONNECT_ATTEMPTS = 3
LOADING_TIMEOUT = 20.0  # seconds to load a solution
HANDLER_TIMEOUT = 3.0  # seconds for one handler, which should need less than a millisecond
MAX_DRAWS = 10_000  # random numbers per handler run
EXITED = "the sandboxed process exited in the middle of an event"
UNSOLICITED_REPLY = "the sandboxed process sent a reply before it had received a request"
SEPARATOR = "|"
NODES = tuple(f"n{number}" for number in range(1, 10))  # Each node gets its own sandbox in each parallel world.
NUMBERED_NODE = re.compile(r"n[0-9]+")


def endpoint_for(path: str, solution: str) -> str:
    """Return the endpoint at which a sandbox serves a solution. It combines the socket path and the solution's name."""
    return f"{path}{SEPARATOR}{solution}"


def sandbox_for(node: str, nodes: Iterable[str]) -> str:
    """Return the member of `NODES` whose sandbox runs one of these nodes.

    A node such as n2 has the sandbox of that name, and every ninth one shares it. Other nodes take the sandboxes that
    remain, in alphabetical order.

    >>> [sandbox_for(node, ["b1", "a1", "n1", "n11"]) for node in ("n1", "n11", "a1", "b1")]
    ['n1', 'n2', 'n3', 'n4']
    """
    if NUMBERED_NODE.fullmatch(node):
        return NODES[(int(node[1:]) - 1) % len(NODES)]
    names = sorted(nodes)
    taken = {sandbox_for(name, ()) for name in names if NUMBERED_NODE.fullmatch(name)}
    free = [sandbox for sandbox in NODES if sandbox not in taken] or NODES
    others = [name for name in names if not NUMBERED_NODE.fullmatch(name)]
    return free[others.index(node) % len(free)]


def sandbox_name(node: str, world: int) -> str:
    """Return the name of a node's sandbox in one of the worlds that run in parallel."""
    return f"{node}-{world}" if world else node


def socket_path(endpoint: str) -> str:
    """Return the socket path of an endpoint."""
    return endpoint.partition(SEPARATOR)[0]


class StudentTime:
    """The total time that this process has spent waiting for student code."""

    seconds = 0.0


student_time = StudentTime()


class Connection:
    """A connection to a sandboxed process that has loaded a solution.

    Args:
        endpoint: The sandbox and solution to connect to.
        mode: "incarnation" to kill the sandbox's other processes first, or "calls" to leave them running.

    Raises:
        SandboxLost: The sandbox cannot be reached, or could not confine the process.
        HandlerStuck: Loading the solution timed out.
        SandboxExited: The process exited while loading the solution.
    """

    def __init__(self, endpoint: str, mode: Literal["incarnation", "calls"]) -> None:
        self.deadline: float | None = None
        self.last_incarnation: object = None  # the most recent user of this connection
        before = student_time.seconds
        for attempt in range(CONNECT_ATTEMPTS):
            self.socket = socket.socket(socket.AF_UNIX)
            self.frames = Frames(self.socket)
            try:
                self.socket.settimeout(STARTUP_TIMEOUT)
                self.socket.connect(socket_path(endpoint))
                self.socket.sendall(pack(Hello(mode, endpoint.partition(SEPARATOR)[2])))
                self.socket.setblocking(False)  # A socket timeout would cost four more system calls per request.
                self._poll = select.poll()
                self._await_confinement()
                break
            except (OSError, HandlerStuck, SandboxExited) as error:  # The previous sandbox may be shutting down.
                self.close()
                if attempt + 1 == CONNECT_ATTEMPTS:
                    cause = error if isinstance(error, OSError) else "it did not start"
                    raise SandboxLost(f"Could not connect to a sandbox ({cause}). {DOCTOR_HINT}") from None
            finally:
                student_time.seconds = before  # No student code has run yet, whether or not the sandbox started.
        self._await_ready(LOADING_TIMEOUT)
        self._set_timeout(None)

    def _await_confinement(self) -> None:
        """Wait for the first frame, which is sent before any student code is loaded."""
        reply = self.receive(STARTUP_TIMEOUT)
        if isinstance(reply, Ready):
            return
        self.close()
        if isinstance(reply, Raised):
            raise SandboxLost(
                f"The submission was not run, because its process could not be confined ({printable(reply.message)}). "
                "Run `ds101 doctor` on the grading machine, and then grade this submission again."
            )
        raise ProtocolError(UNSOLICITED_REPLY)

    def _await_ready(self, timeout: Seconds) -> None:
        self._set_timeout(timeout)
        if not isinstance(self.receive(), Ready):
            self.close()
            raise ProtocolError(UNSOLICITED_REPLY)

    def ask[ReplyT](
        self,
        request: Any,
        reply_type: type[ReplyT] | tuple[type[ReplyT], ...],
        timeout: Seconds | None = HANDLER_TIMEOUT,
        draw: Callable[[RandomRequest], int | float] | None = None,
    ) -> ReplyT:
        """Send a request and wait for its reply.

        Args:
            request: The request to send.
            reply_type: The acceptable type or types of reply.
            timeout: The time limit for the whole exchange, or None for no limit.
            draw: A function that supplies the random numbers that the sandbox requests in the meantime.

        Returns:
            The reply.

        Raises:
            HandlerStuck: No reply arrived in time.
            SandboxExited: The sandboxed process exited.
            ProtocolError: The reply is malformed, has the wrong type, or exceeds a limit.
        """
        self._set_timeout(timeout)
        reply = self._exchange(request)
        draws = 0
        while isinstance(reply, RandomRequest) and draw is not None:
            draws += 1
            if draws > MAX_DRAWS:
                self.close()
                raise ProtocolError(f"one event requested more than {MAX_DRAWS:,} random numbers")
            _check_effect_count(reply.effects)
            try:
                number = draw(reply)
            except BaseException:  # The node may have crashed at one of its effects, and its process is still waiting.
                self.close()
                raise
            reply = self._exchange(RandomReply(number))
        if not isinstance(reply, reply_type):
            self.close()
            raise ProtocolError("the sandboxed process sent an invalid reply: it does not match the request")
        if isinstance(reply, Done):
            _check_effect_count(reply.effects)
        return reply

    def _set_timeout(self, timeout: Seconds | None) -> None:
        """Set one deadline for the request, any random draws and the reply, so that slow bytes cannot extend it."""
        self.deadline = None if timeout is None else time.monotonic() + timeout

    def _wait(self, event: int = select.POLLIN) -> None:
        """Wait until the socket is ready for the poll event. Raise `TimeoutError` at the deadline."""
        if self.socket.fileno() < 0:
            raise EOFError
        self._poll.register(self.socket, event)
        remaining_ms = None if self.deadline is None else 1000 * (self.deadline - time.monotonic())
        if (remaining_ms is not None and remaining_ms <= 0) or not self._poll.poll(remaining_ms):
            raise TimeoutError

    def _write(self, request: Any) -> None:
        rest = memoryview(pack(request))
        while rest:
            try:
                rest = rest[self.socket.send(rest) :]
            except BlockingIOError:
                self._wait(select.POLLOUT)

    def _read(self) -> Any:
        return unpack(self.frames.next(self._wait), Reply)

    def _exchange(self, request: Any) -> Any:
        self.send(request)
        return self.receive()

    def send(self, request: Any) -> None:
        """Send a request. Raise `SandboxExited` if the process is gone."""
        self._timed(self._write, request)

    def receive(self, timeout: Seconds | None = None) -> Any:
        """Return the next reply, optionally with a new timeout. Raise the same errors as `ask`."""
        if timeout is not None:
            self._set_timeout(timeout)
        return self._timed(self._read)

    def _timed(self, action: Callable[..., Any], *arguments: Any) -> Any:
        """Run an I/O action, convert its failures to the judge's errors, and charge its time to the student."""
        started = time.monotonic()
        try:
            return action(*arguments)
        except TimeoutError:
            self.close()
            raise HandlerStuck from None
        except EOFError, OSError:
            self.close()
            raise SandboxExited(EXITED) from None
        except FrameError as error:
            self.close()
            raise ProtocolError(f"the sandboxed process sent an invalid reply: {error}") from None
        finally:
            student_time.seconds += time.monotonic() - started

    @property
    def is_readable(self) -> bool:
        """True if a reply has arrived or the connection has ended."""
        try:
            return self.frames.has_buffered_data or bool(select.select([self.socket], [], [], 0)[0])
        except OSError, ValueError:
            return True

    @property
    def is_closed(self) -> bool:
        """True if either side has closed the connection."""
        if self.socket.fileno() < 0:
            return True
        if self.frames.has_buffered_data or not self.is_readable:
            return False
        try:
            return not self.socket.recv(1, socket.MSG_PEEK)
        except OSError:
            return True

    def close(self) -> None:
        """Close the connection, which makes the sandbox kill the process that served it."""
        with suppress(OSError):
            self.socket.close()


def _check_effect_count(effects: list[Any]) -> None:
    if len(effects) > MAX_EFFECTS:
        raise ProtocolError(f"one event had more than {MAX_EFFECTS:,} effects")
