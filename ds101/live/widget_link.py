"""The default transport between a page and its kernel: an invisible Jupyter widget."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import traitlets
from anywidget import AnyWidget


class WidgetLink(AnyWidget):
    """The kernel's end of the channel. The page finds the matching end by `ident`."""

    _esm = Path(__file__).with_name("web") / "link.js"
    ident = traitlets.Unicode().tag(sync=True)


def open_widget_link(ident: str, handler: Callable[[Mapping[str, Any]], dict[str, Any] | None]) -> WidgetLink:
    """Create a widget that passes each request from the page to `handler`, and sends back its reply."""
    link = WidgetLink(ident=ident)

    def on_message(_: AnyWidget, request: Mapping[str, Any], __: object) -> None:
        if (reply := handler(request)) is not None:
            link.send(reply)

    link.on_msg(on_message)
    return link
