"""Printed text, rich output and errors in the notebook format, with limits on their size."""

import base64
import io
import itertools
import json
import pprint
from collections.abc import Callable
from dataclasses import dataclass
from time import monotonic
from typing import Any

# These limits apply to each run of a cell. They keep an endless loop from freezing the page and its Stop button.
MAX_TEXT = 100_000  # Printed characters, and the characters in the plain text of one value.
MAX_OUTPUTS = 200
MAX_RICH_SIZE = 20_000_000  # Characters in all rich outputs together.
FLUSH_INTERVAL = 0.05  # The minimum number of seconds between two messages with printed text or updates.
MAX_BURST = 10  # This many updates in quick succession are sent at once, because a long computation may follow.
TOO_MUCH_OUTPUT = "\nThis cell has produced too much output, so the rest is not shown.\n"

REPRESENTATIONS = {
    "text/html": "_repr_html_",
    "image/svg+xml": "_repr_svg_",
    "image/png": "_repr_png_",
    "text/markdown": "_repr_markdown_",
}
Output = dict[str, Any]


def mime_bundle(value: Any) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the representations of a value by MIME type, and their metadata, following IPython's conventions."""
    bundle, metadata = _represent(value, "_repr_mimebundle_", include=None, exclude=None)
    bundle = bundle or {}
    for mime, method in REPRESENTATIONS.items():
        if mime not in bundle and (data := _represent(value, method)[0]) is not None:
            bundle[mime] = base64.b64encode(data).decode() if isinstance(data, bytes) else data
    if "text/plain" not in bundle:
        text = pprint.pformat(value, sort_dicts=False) if type(value) in (dict, list, set, tuple) else repr(value)
        bundle["text/plain"] = text if len(text) <= MAX_TEXT else f"{text[:MAX_TEXT]} …"
    return bundle, metadata or {}


def _represent(value: Any, method: str, **options: Any) -> tuple[Any, Any]:
    if not callable(getattr(type(value), method, None)):  # An RPC stub claims to have every attribute.
        return None, None
    data = getattr(value, method)(**options)
    return data if isinstance(data, tuple) else (data, None)  # The second item is metadata.


class Outputs:
    """The outputs of the running cell. Printed text and updates are sent in batches."""

    def __init__(self, send: Callable[[Output], object]) -> None:
        self._send = send
        self._ids = itertools.count(1)
        self._stream, self._text = "", ""
        self._updates: dict[str, Output] = {}
        self._updated_at = 0.0
        self.begin()

    def begin(self) -> None:
        """Reset the limits for a new cell."""
        self._characters = self._count = self._size = self._burst = 0
        self._full, self._last_stream, self._flushed_at = False, "", 0.0

    def write(self, stream: str, text: str) -> None:
        """Add text to the stream "stdout" or "stderr"."""
        if self._full or not text:
            return
        if stream != self._last_stream:
            self.flush()
            self._count, self._last_stream = self._count + 1, stream
        self._stream, self._text = stream, self._text + text[: MAX_TEXT - self._characters]
        self._characters += len(text)
        if self._is_within_limits() and "\n" in text:
            self._flush_if_due()

    def display(self, *values: Any, raw: bool = False, display_id: bool | str | None = None) -> DisplayHandle | None:
        """Show values under the cell, like `IPython.display.display`.

        Args:
            *values: The values to show.
            raw: Whether each value is already a MIME bundle.
            display_id: True or a name, if the output will be updated.

        Returns:
            A handle that updates the output, or None without `display_id`.
        """
        ident = f"display-{next(self._ids)}" if display_id is True else display_id or ""
        for value in values:
            self.show(value, raw=raw, ident=ident)
        return DisplayHandle(self, ident) if ident else None

    def show(self, value: Any, *, raw: bool = False, ident: str = "", kind: str = "display_data") -> None:
        """Add a rich output."""
        if self._full:
            return
        if not raw and callable(getattr(type(value), "_ipython_display_", None)):
            value._ipython_display_()
            return
        output = _rich_output(kind, value, raw, ident)
        self.flush()
        self._count, self._size, self._last_stream = self._count + 1, self._size + len(json.dumps(output)), ""
        if self._is_within_limits():
            self._send(output)

    def update(self, ident: str, value: Any, raw: bool) -> None:
        """Replace the content of an earlier output."""
        output = _rich_output("update_display_data", value, raw, ident)
        size = len(json.dumps(output))
        if size > MAX_RICH_SIZE or len(self._updates) > MAX_OUTPUTS:
            self._size += MAX_RICH_SIZE
            self._is_within_limits()
            return
        self._updates[ident] = output
        if monotonic() - self._updated_at >= FLUSH_INTERVAL:
            self._burst = 0
        self._burst += 1
        self._updated_at = monotonic()
        if self._burst <= MAX_BURST:
            self.flush()
        else:
            self._flush_if_due()

    def error(self, error: BaseException, message: str, lines: list[str]) -> None:
        """Show an error, even if the cell has exceeded its limits."""
        self.flush()
        self._send({"output_type": "error", "ename": type(error).__name__, "evalue": message, "traceback": lines})

    def flush(self) -> None:
        """Send the pending text and updates."""
        text, self._text = self._text, ""
        updates, self._updates = self._updates, {}
        if text:
            self._send({"output_type": "stream", "name": self._stream, "text": text})
        for update in updates.values():
            self._send(update)
        if text or updates:
            self._flushed_at = monotonic()

    def _flush_if_due(self) -> None:
        if monotonic() - self._flushed_at >= FLUSH_INTERVAL:
            self.flush()

    def _is_within_limits(self) -> bool:
        if not self._full and (self._characters > MAX_TEXT or self._count > MAX_OUTPUTS or self._size > MAX_RICH_SIZE):
            self._full = True
            self.flush()
            self._send({"output_type": "stream", "name": "stderr", "text": TOO_MUCH_OUTPUT})
        return not self._full


def _rich_output(kind: str, value: Any, raw: bool, ident: str) -> Output:
    data, metadata = (value, {}) if raw else mime_bundle(value)
    output: Output = {"output_type": kind, "data": data, "metadata": metadata}
    if kind == "execute_result":
        output["execution_count"] = None
    return output | {"transient": {"display_id": ident}} if ident else output


@dataclass(frozen=True)
class DisplayHandle:
    """A reference to an output that can be updated."""

    outputs: Outputs
    display_id: str

    def update(self, value: Any, *, raw: bool = False) -> None:
        """Replace the output with another value."""
        self.outputs.update(self.display_id, value, raw)

    def __repr__(self) -> str:
        return f"<DisplayHandle display_id={self.display_id}>"


class Stream(io.TextIOBase):
    """A replacement for `sys.stdout` or `sys.stderr`."""

    encoding = "utf-8"

    def __init__(self, outputs: Outputs, name: str) -> None:
        self._outputs, self._name = outputs, name

    def writable(self) -> bool:
        return True

    def write(self, text: Any) -> int:
        if not isinstance(text, str):
            raise TypeError(f"write() argument must be str, not {type(text).__name__}")
        self._outputs.write(self._name, text)
        return len(text)
