"""A one-line progress display for terminals and notebooks, which disappears when the work is done."""

from collections.abc import Callable, Generator, Iterable
from contextlib import AbstractContextManager
from contextvars import ContextVar
from time import monotonic
from typing import TYPE_CHECKING, Any, Protocol

from ds101.host import IN_BROWSER, Display, notebook_display
from ds101.output.capture import diverted_to

if TYPE_CHECKING:  # rich is imported on demand, because most processes never show progress.
    from rich.console import Console

INITIAL_DELAY = 2.0  # seconds before the line first appears
UPDATE_INTERVAL = 0.5  # seconds

Listener = Callable[[str], object]
_listener: ContextVar[Listener | None] = ContextVar("listener", default=None)


def redirect_progress(listener: Listener) -> AbstractContextManager[object]:
    """Send progress messages to `listener` instead of displaying them, for the duration of the block."""
    return _listener.set(listener)


class Line(Protocol):
    """A line of text that can be updated and removed."""

    def update(self, text: str, /) -> object: ...
    def stop(self) -> None: ...


class ProgressLine:
    """A line that shows the progress of a search. Use it as a context manager, so that it is removed at the end."""

    def __init__(self, console: Any = None) -> None:
        self._console = console
        self._line: Line | None = None
        self._next = INITIAL_DELAY
        self.text = ""

    def is_due(self, elapsed: float) -> bool:
        """Return whether the line should be updated, `elapsed` seconds after the work began."""
        return elapsed >= self._next

    @diverted_to(None)
    def show(self, text: str, elapsed: float) -> None:
        """Update the line, provided that there is a listener, a terminal or a notebook to show it."""
        self._next = elapsed + UPDATE_INTERVAL
        self.text = text
        listener = _listener.get()
        if listener is not None:
            listener(text)
            return
        if self._line is None:
            self._line = _line_on(self._console, text)
        if self._line is None:
            self._next = float("inf")
            return
        self._line.update(text)

    def __enter__(self) -> ProgressLine:
        return self

    @diverted_to(None)
    def __exit__(self, *_: object) -> None:
        if self._line is not None:
            self._line.stop()
            self._line = None


def _line_on(console: "Console | None", text: str) -> Line | None:
    """Create a line in a terminal or a notebook. Return None if the output goes to neither."""
    if IN_BROWSER:  # rich is not installed there.
        return _NotebookLine(display, _Html) if (display := notebook_display()) else None
    from rich.console import Console
    from rich.status import Status

    console = console or Console()
    if console.is_jupyter:
        from IPython.display import HTML
        from IPython.display import display as ipython_display

        return _NotebookLine(ipython_display, HTML)
    if not console.is_terminal:
        return None
    status = Status(text, console=console)
    status.start()
    return status


class _NotebookLine:
    """An updatable notebook output. The equivalent in rich is a widget, which some notebook viewers cannot show."""

    def __init__(self, display: Display, html: Callable[[str], Any]) -> None:
        self._html = html
        self._handle = display(html(""), display_id=True)

    def update(self, text: str) -> None:
        self._handle.update(self._html(f"<i>{text}</i>"))

    def stop(self) -> None:
        self._handle.update(self._html(""))


class _Html(str):
    """A string that a notebook shows as HTML."""

    def _repr_html_(self) -> str:
        return str(self)


def track[T](items: Iterable[T], description: str, console: Any = None) -> Generator[T]:
    """Yield the items. If that takes a while, show a progress line with a description and the number so far."""
    began = monotonic()
    with ProgressLine(console) as progress:
        for number, item in enumerate(items, start=1):
            elapsed = monotonic() - began
            if progress.is_due(elapsed):
                progress.show(f"{description}, run {number:,}", elapsed)
            yield item
