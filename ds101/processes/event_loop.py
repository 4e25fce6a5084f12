"""The event loop that nodes, clients and proxies run on."""

import asyncio

from ds101.processes.timer_resolution import request_fine_timers


def new_event_loop() -> asyncio.AbstractEventLoop:
    """Return a loop with fine timers. It is a selector loop because the default loop on Windows has no `add_reader`."""
    request_fine_timers()
    return asyncio.SelectorEventLoop()


def close_server(server: asyncio.Server) -> None:
    """Stop accepting connections at once, and close the server in the next iteration of its selector loop.

    asyncio accepts a socket in one iteration and gives it to a protocol in the next. If the server is closed in
    between, that second step fails, and the socket stays open until it is garbage collected.
    """
    loop = server.get_loop()
    for listener in server.sockets:
        loop.remove_reader(listener.fileno())
    loop.call_soon(server.close)
