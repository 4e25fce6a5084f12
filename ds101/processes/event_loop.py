"""The event loop that nodes, clients and proxies run on."""

from __future__ import annotations

import asyncio
import time

from ds101.processes.timer_resolution import request_fine_timers


class PreciseEventLoop(asyncio.SelectorEventLoop):
    """An event loop that does not run a callback ahead of its time, even where the system clock is coarse.

    The standard loop reads `time.monotonic`, which advances in steps of 15.6 ms on Windows before Python 3.13, and it
    runs every callback that is due within one step. This loop reads `time.perf_counter`. It is a selector loop because
    the default loop on Windows has no `add_reader`.
    """

    def __init__(self) -> None:
        super().__init__()
        self._clock_resolution = time.get_clock_info("perf_counter").resolution  # asyncio has no public setting
        request_fine_timers()

    def time(self) -> float:
        """Return the loop's time in seconds."""
        return time.perf_counter()


def close_server(server: asyncio.Server) -> None:
    """Stop accepting connections at once, and close the server in the next iteration of its `PreciseEventLoop`.

    asyncio accepts a socket in one iteration and gives it to a protocol in the next. If the server is closed in
    between, that second step fails, and the socket stays open until it is garbage collected.
    """
    loop = server.get_loop()
    for listener in server.sockets:
        loop.remove_reader(listener.fileno())
    loop.call_soon(server.close)
