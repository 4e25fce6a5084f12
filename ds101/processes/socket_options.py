"""Options for a socket whose peer may already have reset the connection."""

import socket
from contextlib import suppress


def set_option(endpoint: socket.socket, level: int, option: int, value: int | bytes) -> None:
    """Set a socket option, unless the connection has been reset. The next read or write reports that."""
    # macOS refuses every option after a reset, with EINVAL: https://github.com/dotnet/corefx/pull/7506
    with suppress(OSError):
        endpoint.setsockopt(level, option, value)
