"""One proxied connection: a socket to the client, a socket to the server, and a pump for each direction.

A shutdown of one direction (FIN) is forwarded and leaves the other direction open. A reset from one side resets the
other side, after the bytes in flight have been delivered.
"""

import asyncio
import os
import random
import socket
import struct
from collections.abc import Callable

from ds101.processes.socket_options import set_option
from ds101.proxy.conditions import Conditions
from ds101.proxy.log import Passage
from ds101.proxy.pump import Broken, Pump

KERNEL_BUFFER = 1 << 17  # bytes; kept small, because faults cannot affect data in the kernel's buffers
BLOCKED = Conditions(cut=True)
RESET_ON_CLOSE = struct.pack("ii", 1, 0)  # SO_LINGER: on, 0 seconds


class Connection:
    """A client's connection. `run` serves it until it ends, and `wake` notifies it that the faults have changed."""

    def __init__(
        self,
        number: int,
        client: socket.socket,
        address: tuple[str, int],
        conditions: Callable[[str], Conditions],
        seed: int,
    ) -> None:
        self.number, self.client, self.address = number, client, address
        self.server = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
        self.conditions = conditions
        self.state, self.detail = "connecting", ""
        up, down = (random.Random(f"{seed} {number} {direction}") for direction in ("up", "down"))
        self.up = Pump("client", client, self.server, lambda: self._current_conditions("up"), up)
        self.down = Pump("server", self.server, client, lambda: self._current_conditions("down"), down)
        self.up.back, self.down.back = self.down, self.up
        for sock in (client, self.server):
            configure_socket(sock)
            set_option(sock, socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.changed = asyncio.Event()
        self.settled = asyncio.Event()  # set once the attempt to connect to the server has succeeded or failed
        self.gone = ""  # the side that has vanished without closing the connection
        self.discarded = 0  # bytes that the other side has sent since then

    @property
    def passage(self) -> Passage:
        return Passage(self.number, self.address, self.state, self.detail, self.up.flow, self.down.flow)

    @property
    def ended(self) -> bool:
        return self.state in ("closed", "reset", "refused")

    def _current_conditions(self, direction: str) -> Conditions:
        """Return the conditions in one direction. Until the server is connected, data is held as if by a cut."""
        return BLOCKED if self.state == "connecting" else self.conditions(direction)

    def wake(self) -> None:
        if self.state == "open":
            self.gone = self.gone or self.conditions("up").gone
        self.changed.set()
        self.up.wake()
        self.down.wake()

    async def run(self, server: tuple[str, int]) -> None:
        """Serve the connection until both directions have ended or one fails. Canceling this resets both sides."""
        try:
            await self._forward(server)
            self.close("closed")
        except Broken as broken:
            self.close(broken.state, broken.detail)
        except asyncio.CancelledError:
            self.close("reset", "reset by the proxy's owner")

    async def _connect(self, server: tuple[str, int]) -> None:
        """Connect to the server. The TCP handshake needs both directions, so wait until neither is cut."""
        while self.conditions("up").is_blocked or self.conditions("down").is_blocked:
            await self._wait_for_change()
        try:
            await asyncio.get_running_loop().sock_connect(self.server, server)
        except OSError as error:
            raise Broken(f"{describe_os_error(error).lower()} at {server[0]}:{server[1]}", state="refused") from None
        self.state = "open"
        self.settled.set()
        self.wake()  # One side may have vanished in the meantime.

    async def _forward(self, server: tuple[str, int]) -> None:
        try:
            async with asyncio.TaskGroup() as group:
                watch = group.create_task(self._raise_when_peer_vanishes())
                up = group.create_task(self.up.run())
                await self._connect(server)
                await asyncio.wait([up, group.create_task(self.down.run())])
                watch.cancel()
        except* Broken as broken:
            raise first_exception(broken) from None
        except* PeerVanished:
            pass
        else:
            return
        await self._serve_half_open()

    async def _raise_when_peer_vanishes(self) -> None:
        while not self.gone:
            await self._wait_for_change()
        raise PeerVanished

    async def _serve_half_open(self) -> None:
        """Discard what the remaining side sends until the other side is back, and then answer with a reset."""
        remaining, dead = (self.up, self.server) if self.gone == "server" else (self.down, self.client)
        reset(dead)
        self.state, self.detail = "half-open", f"the {self.gone} is gone"
        discarding = asyncio.create_task(self._discard_input(remaining))
        try:
            while self.conditions("up").gone or not (self.discarded or discarding.done()):
                await self._wait_for_change()
        finally:
            discarding.cancel()
            await asyncio.wait([discarding])  # The task must stop watching the socket before it is closed.
        raise Broken(f"the {self.gone} restarted and does not recognize this connection")

    async def _discard_input(self, pump: Pump) -> None:
        while data := await pump.read():
            self.discarded += len(data)
            self.changed.set()
        self.changed.set()

    async def _wait_for_change(self) -> None:
        self.changed.clear()
        await self.changed.wait()

    def close(self, state: str, detail: str = "") -> None:
        """Close both sockets, gracefully if `state` is "closed" and otherwise with a reset. This is idempotent."""
        if self.ended:
            return
        self.state, self.detail = state, detail
        self.settled.set()
        for sock in (self.client, self.server):
            sock.close() if state == "closed" else reset(sock)


class PeerVanished(Exception):
    """One side has vanished without closing the connection."""


def reset(sock: socket.socket) -> None:
    """Close a socket with a TCP reset (RST). Do nothing if it is already closed."""
    if sock.fileno() >= 0:
        set_option(sock, socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
        sock.close()


def describe_os_error(error: OSError) -> str:
    """Return the operating system's description of an error, without the address that Python adds."""
    windows_errors: dict[int, str] = getattr(socket, "errorTab", {})  # Windows has its own error numbers for sockets.
    description = windows_errors.get(error.errno or 0) or (os.strerror(error.errno) if error.errno else str(error))
    return description.removesuffix(".")


def configure_socket(sock: socket.socket) -> None:
    """Make a socket non-blocking, and shrink its kernel buffers."""
    sock.setblocking(False)
    for buffer in (socket.SO_SNDBUF, socket.SO_RCVBUF):
        set_option(sock, socket.SOL_SOCKET, buffer, KERNEL_BUFFER)


def first_exception(group: BaseExceptionGroup[Broken]) -> Broken:
    """Return the first exception in a possibly nested exception group."""
    error: BaseException = group
    while isinstance(error, BaseExceptionGroup):
        error = error.exceptions[0]
    assert isinstance(error, Broken)
    return error
