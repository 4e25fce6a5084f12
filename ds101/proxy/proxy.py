"""The caller's side of the proxy, which starts its process, injects and heals faults, and reads the log."""

import itertools
import secrets
import socket
import threading
import time
import weakref
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from ds101.errors import ClosedError, LaunchError, Mistake, Timeout
from ds101.processes import Process, spawn
from ds101.processes.launcher import preload
from ds101.processes.link import accept_from_child
from ds101.proxy import control
from ds101.proxy.faults import ByteLink, Cut, Fault, HalfOpen
from ds101.proxy.log import Log
from ds101.proxy.server import serve

TIMEOUT = 30.0  # seconds to wait for the proxy's process, which normally answers within a millisecond
DID_NOT_START = "The proxy's process did not start. Try again."
POLL_INTERVAL = 0.002  # seconds between checks of a condition


@dataclass(frozen=True, repr=False)
class ActiveFault:
    """A fault that is active on a proxy. End it with `end()`, by leaving its `with` block, or with `proxy.heal()`."""

    fault: Fault
    number: int
    proxy: Proxy = field(compare=False)

    def end(self) -> None:
        """End the fault. Do nothing if it has already ended."""
        self.proxy._end([self.number])

    def __enter__(self) -> ActiveFault:
        return self

    def __exit__(self, *_: object) -> None:
        if not self.proxy.closed:
            self.end()

    def __repr__(self) -> str:
        return f"<fault {self.number}: {self.fault!r}>"


class Proxy:
    """A fault-injecting TCP proxy in front of a server. Clients connect to its `address` instead of the server's.

    TCP guarantees the values and the order of bytes, and the proxy never violates that. TCP does not preserve the
    boundaries between writes. The proxy sends each chunk immediately (TCP_NODELAY), and when it is slicing, it waits up
    to a second for the receiver to read one slice before it sends the next. This works only on Linux, with the receiver
    on the same machine (see sock_diag.py). A receiver that reads promptly therefore gets one slice per read, while a
    slow one may get several at once.

    Args:
        server: The server's (host, port) pair.
        port: The port to listen on at 127.0.0.1. By default, a free port is chosen.
        seed: The seed for random faults. The faults repeat if the same data arrives in the same chunks.

    Raises:
        Mistake: The address or the port is invalid.
        LaunchError: The port is in use, or the proxy's process did not start.
    """

    def __init__(self, server: tuple[str, int], *, port: int = 0, seed: int = 0) -> None:
        self.server = _address(server)
        self.closed = False
        self._faults = itertools.count(1)
        self._lock = threading.Lock()
        token = secrets.token_hex(16)
        preload("ds101.proxy.server")  # Otherwise, every proxy's process would import it again.
        with socket.create_server(("127.0.0.1", 0)) as listener:
            control_port = listener.getsockname()[1]
            self.process = spawn(serve, self.server, _port(port, minimum=0), seed, control_port, token, name="proxy")
            self._control = control.ControlClient(_accept(listener, self.process), TIMEOUT)
        self._disconnect = weakref.finalize(self, self._control.close)
        self.address = ("127.0.0.1", self._listening_port(port, token))

    def _listening_port(self, requested: int, token: str) -> int:
        """Return the port that the process reports, or raise `LaunchError` if it cannot listen."""
        try:
            hello = control.decode_hello(self._control.read())
        except OSError:
            self.close()
            raise LaunchError(DID_NOT_START) from None
        if hello.token == token and hello.port:
            return hello.port
        self.close()
        if hello.token != token:
            raise LaunchError("Another program answered in place of the proxy. Try again.")
        raise LaunchError(f"The proxy can't listen on port {requested}: {hello.error}. Use port=0 to pick a free port.")

    def link(
        self,
        *,
        slice: int | tuple[int, int] | None = None,  # noqa: A002  # This is the standard term.
        join: float = 0.0,
        delay: float = 0.0,
        jitter: float = 0.0,
        loss: float = 0.0,
        retransmission: float = 0.2,
        reset: float = 0.0,
        bandwidth: float | None = None,
        direction: str = "both",
    ) -> ActiveFault:
        """Degrade the link, including connections that are already open. The effects of several links add up.

        Args:
            slice: The maximum size of a forwarded chunk in bytes, or a pair (low, high) for random sizes.
            join: Seconds for which to collect incoming data before forwarding it as one chunk.
            delay: Seconds of latency to add to every byte.
            jitter: The maximum extra delay of each chunk, in seconds.
            loss: The probability that a chunk's segment is lost, which stalls the stream until it is retransmitted.
            retransmission: The retransmission timeout in seconds. It doubles with each consecutive loss.
            reset: The probability, for each chunk, that the connection is reset.
            bandwidth: The maximum throughput, in bytes per second.
            direction: `"up"` (client to server), `"down"` (server to client) or `"both"`.

        Returns:
            The active fault, which can be used as a context manager.

        Raises:
            Mistake: A value has the wrong type or is out of range.
        """
        fault = ByteLink(
            slice=slice, join=join, delay=delay, jitter=jitter, loss=loss, retransmission=retransmission, reset=reset,
            bandwidth=bandwidth, direction=direction,
        )  # fmt: skip
        return self._begin(fault)

    def cut(self, direction: str = "both") -> ActiveFault:
        """Silently block all traffic. Connections stay open, and data is held until the cut ends.

        A client can still connect to the proxy, but the server sees the connection only after the cut has ended.

        Args:
            direction: `"up"` (client to server), `"down"` (server to client) or `"both"`.

        Returns:
            The active fault, which can be used as a context manager.

        Raises:
            Mistake: The direction is invalid.
        """
        return self._begin(Cut(direction=direction))

    def half_open(self, gone: str = "server") -> ActiveFault:
        """Make one side vanish without closing its connections, as in a power failure.

        The other side is not notified. When the fault ends, the vanished side is back but has no record of its
        connections, so it answers with a reset to anything that the other side has sent or sends later.

        Args:
            gone: The side that vanishes, either `"server"` or `"client"`.

        Returns:
            The active fault, which can be used as a context manager.

        Raises:
            Mistake: `gone` is neither `"server"` nor `"client"`.
        """
        return self._begin(HalfOpen(gone=gone))

    def reset(self) -> None:
        """Reset every open connection. Both ends receive a TCP reset (RST), and data in flight is lost."""
        self._ask(control.Reset())

    def heal(self) -> None:
        """End all faults, and immediately forward any data that was held."""
        self._end(list(range(1, next(self._faults))))

    @property
    def log(self) -> Log:
        """The traffic so far, as a sequence of connections with counters for each direction."""
        log = self._ask(control.Report()).log
        assert log is not None
        return log

    def wait_until(self, condition: Callable[[], bool], timeout: float = 5.0) -> None:
        """Wait until a condition is true.

        Args:
            condition: The function to poll, such as `lambda: proxy.log.up.held == 10`.
            timeout: The maximum time to wait, in seconds.

        Raises:
            Timeout: The condition was still false after `timeout` seconds.
        """
        deadline = time.monotonic() + timeout
        while not condition():
            if time.monotonic() > deadline:
                raise Timeout(f"The condition did not become true within {timeout:g} s. The proxy's log: {self.log!r}")
            time.sleep(POLL_INTERVAL)

    def close(self) -> None:
        """Kill the proxy's process, which closes all its connections. Do nothing if it is already closed."""
        self.closed = True
        self.process.kill()
        self._disconnect()

    def __enter__(self) -> Proxy:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        host, port = self.server
        return f"<proxy, closed, to {host}:{port}>" if self.closed else f"<proxy {self.address[1]} -> {host}:{port}>"

    def __reduce__(self) -> Any:
        raise Mistake("A proxy can't be sent to another process. Send its address instead.")

    def _begin(self, fault: Fault) -> ActiveFault:
        active = ActiveFault(fault, next(self._faults), self)
        self._ask(control.Begin.of(active.number, fault))
        return active

    def _end(self, numbers: list[int]) -> None:
        self._ask(control.End(numbers))

    def _ask(self, command: control.Command) -> control.Answer:
        """Send a command, and wait until it has taken effect."""
        with self._lock:
            if self.closed:
                raise ClosedError("The proxy is closed. Create a new one with Proxy(server).")
            try:
                return self._control.ask(command)
            except TimeoutError:
                raise Timeout(f"The proxy did not answer within {TIMEOUT:g} s. Is its process paused?") from None
            except OSError:
                self.process.wait(TIMEOUT)  # If an exception ended the process, this raises it.
                raise ClosedError("The proxy's process was killed. Create a new one with Proxy(server).") from None


def _accept(listener: socket.socket, process: Process) -> socket.socket:
    """Accept the control connection from the proxy's process, or raise the error that kept it from connecting."""
    if link := accept_from_child(listener, lambda: process.alive, TIMEOUT):
        return link
    process.kill()
    process.wait()
    raise LaunchError(DID_NOT_START)


def _address(server: object) -> tuple[str, int]:
    if not (isinstance(server, tuple | list) and len(server) == 2 and isinstance(server[0], str)):
        raise Mistake(f"The server's address must be a pair (host, port), but it is {server!r}.")
    try:
        host = socket.gethostbyname(server[0])
    except OSError:
        raise Mistake(f"Cannot resolve {server[0]!r} to an IPv4 address. Check the host name.") from None
    return (host, _port(server[1], minimum=1))


def _port(port: object, minimum: int) -> int:
    if isinstance(port, int) and not isinstance(port, bool) and minimum <= port < 65_536:
        return port
    raise Mistake(f"The port must be an integer from {minimum} to 65535, but it is {port!r}.")
