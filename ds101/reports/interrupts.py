"""Show an interrupted check as one line instead of a traceback.

The `KeyboardInterrupt` still propagates, with its own type. It therefore stops *Run All*, gives the cell no value that
could be read as points, and ends a script in the way that a shell expects.
"""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import TracebackType

NO_SCORE = "The check was interrupted, so there is no score."
NO_VERDICT = "The check was interrupted, so there is no result."
AFTER_THE_CHECK = "The search for the bug was interrupted. The result above is complete."
EXIT_STATUS = 130  # Shells report this status for a command that Ctrl-C has ended.


class _Line:
    """The replacement for a traceback, in the form of the method `_render_traceback_` that IPython calls."""

    def __init__(self, text: str) -> None:
        self.text = text

    def __call__(self) -> list[str]:
        return [self.text]


class _ExceptHook:
    """Python's hook for an uncaught exception, except that it prints only the line of an interrupted check."""

    def __init__(self) -> None:
        self._replaced = sys.excepthook

    def __call__(self, kind: type[BaseException], error: BaseException, traceback: TracebackType | None) -> None:
        if line := line_of(error):
            print(line, file=sys.stderr)
        else:
            self._replaced(kind, error, traceback)


@contextmanager
def interrupt_shown_as(line: str) -> Iterator[None]:
    """Make an interrupt of the block appear as this line, unless an inner block has already chosen one."""
    try:
        yield
    except KeyboardInterrupt as interrupt:
        if not line_of(interrupt):
            vars(interrupt)["_render_traceback_"] = _Line(line)
        if not isinstance(sys.excepthook, _ExceptHook):
            sys.excepthook = _ExceptHook()
        raise


def line_of(error: BaseException) -> str:
    """Return the line that is shown for an interrupted check, or an empty string for any other exception."""
    line = vars(error).get("_render_traceback_")
    return line.text if isinstance(line, _Line) else ""
