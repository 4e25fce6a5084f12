"""One direction of a connection, which reads bytes, holds them as the faults require, and forwards them in chunks.

A pump buffers up to `MAX_BUFFERED_BYTES` bytes and then stops reading. TCP flow control then blocks the sender,
just as a slow network would.
"""

import asyncio
import math
import random
import socket
from collections import deque
from collections.abc import Callable
from contextlib import suppress

from ds101.proxy.conditions import Conditions, RandomDraws
from ds101.proxy.log import Flow
from ds101.proxy.sock_diag import SLICE_INTERVAL, Receiver

MAX_BUFFERED_BYTES = 1 << 20  # maximum bytes buffered in one direction of one connection
MAX_CHUNK_BYTES = 1 << 16  # maximum bytes per read or write
# The receiver is polled this many times without sleeping, and then once every `SLICE_INTERVAL` seconds.
QUICK_POLLS = 30


class Broken(Exception):
    """A failure that resets both sides of the connection, with the state and the reason to show in the log."""

    def __init__(self, detail: str, state: str = "reset") -> None:
        super().__init__(detail, state)
        self.detail, self.state = detail, state


class Pump:
    """A task that copies data from one socket to another until the source ends and all data has been forwarded.

    A reset from the source is queued behind its data, as it would be in a real network, and then breaks the connection.
    """

    def __init__(
        self,
        name: str,
        source: socket.socket,
        sink: socket.socket,
        conditions: Callable[[], Conditions],
        rng: random.Random,
    ) -> None:
        self.name = name  # "client" or "server", whichever is the source
        self.source, self.sink = source, sink
        self.conditions, self.random = conditions, rng
        self.back: Pump  # the pump for the opposite direction
        self.waiting: deque[tuple[float, memoryview]] = deque()  # (arrival time, data); empty data marks the end
        self.size = 0
        self.changed = asyncio.Event()
        self.receiver = Receiver(sink)
        self.free_at = 0.0  # the time at which the bandwidth limit allows the next chunk
        self.sent_at, self.polls = -math.inf, 0  # when the last chunk was sent, and how often we have polled since
        self.source_is_reset = self.sink_is_reset = self.finished = False
        self.bytes_in = self.pieces_in = self.bytes_out = self.pieces_out = self.lost = 0

    @property
    def flow(self) -> Flow:
        return Flow(self.bytes_in, self.pieces_in, self.bytes_out, self.pieces_out, self.lost)

    def wake(self) -> None:
        """Notify the pump that the faults have changed or that there is new work."""
        self.changed.set()

    async def run(self) -> None:
        """Forward data until the source ends. Raise `Broken` if the source or a fault resets the connection."""
        async with asyncio.TaskGroup() as group:
            group.create_task(self._read_loop())
            group.create_task(self._write_loop())
        self.finished = True

    async def _read_loop(self) -> None:
        data = memoryview(b"first")
        while data:
            while self.size >= MAX_BUFFERED_BYTES:
                await self._wait_for_change()
            data = memoryview(await self.read())
            self.size += len(data)
            self.waiting.append((asyncio.get_running_loop().time(), data))
            self.wake()

    async def read(self) -> bytes:
        """Return the next data from the source, or empty bytes if it has closed or reset the connection.

        The data is counted immediately, so the counters stay accurate even if the calling task is canceled.
        """
        while True:
            try:
                data = self.source.recv(MAX_CHUNK_BYTES)
            except BlockingIOError:
                await self._wait_until_readable()
                continue
            except OSError:
                self.source_is_reset = True
                return b""
            self.bytes_in += len(data)
            self.pieces_in += bool(data)
            return data

    async def _wait_until_readable(self) -> None:
        loop, arrived = asyncio.get_running_loop(), asyncio.Event()
        loop.add_reader(self.source, arrived.set)
        try:
            await arrived.wait()
        finally:
            loop.remove_reader(self.source)

    async def _write_loop(self) -> None:
        while not await self._forward_piece(RandomDraws.draw(self.random)):
            await asyncio.sleep(0)  # Let the other pumps run, even if this one never has to wait.

    async def _forward_piece(self, draws: RandomDraws) -> bool:
        """Forward one chunk. Return True if it marked the end of the stream."""
        while True:
            conditions = await self._wait_until_due(draws)
            if not self.waiting[0][1]:
                self._end()
                return True
            if conditions.resets(draws):
                raise Broken("broken by a fault")
            sent = await self._send(self._next_piece(conditions, draws))
            if sent:
                self._record_sent(sent, conditions, draws)
                return False

    def _end(self) -> None:
        if self.source_is_reset:
            raise Broken(f"reset by the {self.name}")
        with suppress(OSError):  # The sink may already be disconnected.
            self.sink.shutdown(socket.SHUT_WR)

    async def _wait_until_due(self, draws: RandomDraws) -> Conditions:
        """Wait until the first chunk may be sent, allowing for faults that change in the meantime."""
        now = asyncio.get_running_loop().time
        while True:
            if not self.waiting:
                await self._wait_for_change()
                continue
            conditions = self.conditions()
            due = conditions.due(self.waiting[0][0], draws)
            if conditions.bandwidth:
                due = max(due, self.free_at)
            if due > now():
                await self._wait_for_change(due - now())
            elif conditions.is_slicing and self.waiting[0][1] and self._is_unread():
                await self._wait_before_polling()
            else:
                return conditions

    def _is_unread(self) -> bool:
        return self.receiver.is_unread(self.bytes_out, asyncio.get_running_loop().time() - self.sent_at)

    async def _wait_before_polling(self) -> None:
        """Yield without sleeping at first, because most receivers read at once and the shortest sleep is 1 ms."""
        self.polls += 1
        await (asyncio.sleep(0) if self.polls < QUICK_POLLS else self._wait_for_change(SLICE_INTERVAL))

    async def _wait_for_change(self, timeout: float = math.inf) -> None:
        """Wait up to `timeout` seconds for a call to `wake`."""
        self.changed.clear()
        with suppress(TimeoutError):
            async with asyncio.timeout(None if timeout == math.inf else timeout):
                await self.changed.wait()

    def _next_piece(self, conditions: Conditions, draws: RandomDraws) -> memoryview:
        """Return the next chunk, taken from the data that is due or, when joining, from all buffered data."""
        now = asyncio.get_running_loop().time()
        arrived, data = self.waiting.popleft()
        parts, size = [data], len(data)
        while self.waiting and self.waiting[0][1] and size < MAX_CHUNK_BYTES:
            if not conditions.is_joining and conditions.due(self.waiting[0][0], draws) > now:
                break
            parts.append(self.waiting.popleft()[1])
            size += len(parts[-1])
        merged = data if len(parts) == 1 else memoryview(b"".join(parts))
        self.waiting.appendleft((arrived, merged))
        return merged[: conditions.size(draws)]

    async def _send(self, piece: memoryview) -> int:
        """Send as much as the sink accepts, and return the count. A cut may begin before the rest can be sent."""
        if self.sink_is_reset:
            return len(piece)  # As in a real network, data without a receiver is discarded.
        try:
            return self.sink.send(piece)
        except BlockingIOError:
            await self._wait_until_writable_or_changed()
            return 0
        except OSError:
            self._lose_sink()
            return len(piece)

    def _lose_sink(self) -> None:
        """Handle a reset from the sink. The opposite pump passes it on after forwarding its buffered data."""
        self.sink_is_reset = self.back.source_is_reset = True
        if self.back.finished:
            raise Broken(f"reset by the {self.back.name}")

    async def _wait_until_writable_or_changed(self) -> None:
        loop = asyncio.get_running_loop()
        self.changed.clear()
        loop.add_writer(self.sink, self.wake)
        try:
            await self.changed.wait()
        finally:
            loop.remove_writer(self.sink)

    def _record_sent(self, sent: int, conditions: Conditions, draws: RandomDraws) -> None:
        arrived, data = self.waiting.popleft()
        if sent < len(data):
            self.waiting.appendleft((arrived, data[sent:]))
        self.size -= sent
        if not self.sink_is_reset:
            self.bytes_out += sent
            self.pieces_out += 1
            self.lost += conditions.losses(draws)
        self.sent_at, self.polls = asyncio.get_running_loop().time(), 0
        duration = sent / conditions.bandwidth if conditions.bandwidth else 0.0
        self.free_at = max(self.free_at, self.sent_at) + duration
        self.wake()
