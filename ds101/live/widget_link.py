"""The default transport between a page and its kernel: an invisible Jupyter widget."""

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any
from uuid import uuid4

import traitlets
from anywidget import AnyWidget


class WidgetLink(AnyWidget):
    """The kernel's end of the channel. The page finds the matching end by `ident`."""

    _esm = Path(__file__).with_name("web") / "link.js"
    ident = traitlets.Unicode().tag(sync=True)
    comm_id = traitlets.Unicode().tag(sync=True)  # anywidget does not tell link.js the ID of its own model.
    last_sent: dict[str, Any] | None = None

    def send(self, content: dict[str, Any], buffers: list[bytes] | None = None) -> None:
        """Send a message, and keep it in case a slow page asks for it again (see `recoverFromTimeout` in link.js)."""
        self.last_sent = content
        super().send(content, buffers)


def open_widget_link(ident: str, handler: Callable[[Mapping[str, Any]], dict[str, Any] | None]) -> WidgetLink:
    """Create a widget that passes each request from the page to `handler`, and sends back its reply."""
    comm_id = uuid4().hex
    link = WidgetLink(ident=ident, comm_id=comm_id, model_id=comm_id)

    def on_message(_: AnyWidget, request: Mapping[str, Any], __: object) -> None:
        if (reply := link.last_sent if "resend" in request else handler(request)) is not None:
            link.send(reply)

    link.on_msg(on_message)
    return link
