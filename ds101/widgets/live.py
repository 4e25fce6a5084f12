"""The notebook output of a widget: static HTML, and an interactive form that a script swaps in.

The form is visible without a kernel, so a reopened notebook never shows a broken widget. If there is a kernel, each
click sends it the arguments in the clicked element's `data-say` attribute, followed by the text of any text area.
"""

import json
from collections.abc import Callable, Mapping
from html import escape
from typing import Any

from ds101.live.link import Link, connect, has_transport
from ds101.web_bundles import read_bundle

# This notice appears if the user clicks when no kernel is listening.
NO_KERNEL_NOTICE = (
    '<p role="status" data-needs hidden>The kernel that created this widget has stopped. Run this cell again.</p>'
)
Callback = Callable[..., object]  # It is called with the arguments from `data-say`.


def mime_bundle(text: str, static: str, form: str, link: Link | None) -> dict[str, str]:
    """Bundle a widget's plain text, static HTML and interactive form. `link` is the result of `listen`."""
    name = link.ident if link is not None else ""
    host = f'<div class="ds101-widget" data-lm-suppress-shortcuts="true" data-live="{name}"'
    return {
        "text/plain": text,
        "text/html": f'{host} data-form="{escape(form)}">{static}</div><script>{read_bundle("widgets.js")}</script>',
    }


def as_widget(bundle: dict[str, str]) -> Any:
    """Wrap a MIME bundle in an ipywidgets widget."""
    import ipywidgets

    output = {"output_type": "display_data", "data": bundle, "metadata": {}}
    return ipywidgets.Output(outputs=(output,))


def send_on_click(*arguments: object) -> str:
    """Return the attribute that makes an element send these arguments to the kernel when it is clicked."""
    return f'data-say="{escape(json.dumps(arguments))}"'


def listen(callback: Callback, form: str, reply: Callable[[], dict[str, Any] | None] = lambda: None) -> Link | None:
    """Return a link that passes the user's actions to `callback`, or None if no page can connect to this process.

    The page receives the result of `reply` after each request. A request without an action asks only for that.
    """

    def handle(request: Mapping[str, Any]) -> dict[str, Any] | None:
        if "say" in request:
            callback(*request["say"])
        return reply()

    try:
        if not has_transport() and not _in_jupyter_kernel():
            return None
        return connect(handle, form)
    except ImportError:
        return None


def _in_jupyter_kernel() -> bool:
    from IPython import get_ipython

    return getattr(get_ipython(), "kernel", None) is not None
