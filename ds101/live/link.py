"""The channel between a page and its kernel. It runs over a Jupyter widget unless another transport is installed."""

import zlib
from collections.abc import Callable, Mapping
from typing import Any, Protocol

RequestHandler = Callable[[Mapping[str, Any]], dict[str, Any] | None]


class Link(Protocol):
    """The kernel's end of the channel. The page finds the matching end by `ident`."""

    @property
    def ident(self) -> str: ...
    def send(self, content: dict[str, Any], /) -> None:
        """Send a JSON object to the page."""


# A transport opens a link with the given ID. It passes each request from the page to the handler, and sends the
# handler's result back unless that is None. Identical outputs have the same ID, and the newest link wins.
Transport = Callable[[str, RequestHandler], Link]

_transport: Transport | None = None


def use_transport(transport: Transport | None) -> None:
    """Open all later links with `transport`, or with a Jupyter widget if it is None."""
    global _transport
    _transport = transport


def has_transport() -> bool:
    """Return whether a transport was installed, in which case a page is listening even without a Jupyter kernel."""
    return _transport is not None


def connect(handler: RequestHandler, content: str) -> Link:
    """Create a link that passes each request from the page to `handler`.

    Args:
        handler: A function that returns the reply, or None to send no reply.
        content: The content that the page shows. The link's ID is derived from it alone, so that rerunning a notebook
            produces identical output.

    Raises:
        ImportError: If no transport was installed and anywidget is missing.
    """
    ident = f"{zlib.crc32(content.encode()):08x}"
    if _transport is not None:
        return _transport(ident, handler)
    from ds101.live.widget_link import open_widget_link

    return open_widget_link(ident, handler)
