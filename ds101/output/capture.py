"""Capture what one thread writes to standard output and standard error, including logging and warnings.

Replacing `sys.stderr` would miss every logging handler that holds the old stream, and would leave a new handler with a
dead one. It would also make a global such as `from sys import stderr` impossible to pickle. The streams therefore stay
in place, and only their methods are replaced.

>>> with capturing() as output:
...     print("oops", file=sys.stderr)
>>> output.lines
['oops']
"""

import io
import re
import sys
import warnings
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, redirect_stdout, suppress
from contextvars import ContextVar
from typing import Any

MAX_WRITES = 2_000
MAX_WRITE_LENGTH = 2_000
MAX_LINES = 200
PREFIXED_LINE = re.compile(r"(?:(\S+) \| )?(.*)\n")

Sink = Callable[[str], object]
# A process that is started while there is a sink sends its output there for as long as it lives.
current_sink: ContextVar[Sink | None] = ContextVar("current_sink", default=None)


class Tail:
    """The most recent output, in bounded memory. Any thread may write to it."""

    def __init__(self) -> None:
        self._writes: deque[str] = deque(maxlen=MAX_WRITES)

    def write(self, text: str) -> int:
        half = MAX_WRITE_LENGTH // 2
        # Unlike `len`, `str.__len__` rejects bytes, as a real stream does.
        self._writes.append(text if str.__len__(text) <= MAX_WRITE_LENGTH else f"{text[:half]}...{text[-half:]}")
        return len(text)

    def take(self) -> str:
        """Remove the text and return it."""
        return "".join([self._writes.popleft() for _ in range(len(self._writes))])

    @property
    def lines(self) -> list[str]:
        """The last lines. A line from a node or a process may begin with its name, as in `n1 | hello`."""
        return "".join(self._writes.copy()).splitlines()[-MAX_LINES:]

    @property
    def printed(self) -> tuple[tuple[str, str], ...]:
        """The same lines as pairs of a name, which may be empty, and a text."""
        return tuple(PREFIXED_LINE.findall("".join(f"{line}\n" for line in self.lines)))


@contextmanager
def capturing() -> Iterator[Tail]:
    """Collect the output of this thread and of the processes that it starts, instead of showing it."""
    forget_warnings()
    tail = Tail()
    with ExitStack() as stack:
        if not hasattr(sys.stdout, "__dict__"):  # For example, it is None in a program without a console.
            stack.enter_context(redirect_stdout(io.StringIO()))
        for stream in sys.stdout, sys.stderr, sys.__stdout__, sys.__stderr__:
            _intercept(stream, stack)
        with diverted_to(tail.write):
            yield tail


@contextmanager
def diverted_to(sink: Sink | None) -> Iterator[None]:
    """Send the output that is being captured to another sink, or show it after all if the sink is None."""
    with current_sink.set(sink):
        yield


def forget_warnings() -> None:
    """Let each warning appear again. Python shows it only once, which may have been in a run that nobody saw."""
    with warnings.catch_warnings():
        pass


def _intercept(stream: Any, stack: ExitStack) -> None:
    """Make a stream obey the current sink until the stack is closed."""
    if not hasattr(stream, "__dict__") or "_ds101_capture" in vars(stream):
        return
    attributes = vars(stream)
    if attributes.setdefault("_ds101_capture", stack) is not stack:  # Another thread was faster.
        return
    stack.callback(attributes.pop, "_ds101_capture")
    if isinstance(stream, io.TextIOWrapper):
        with suppress(OSError, ValueError):  # The stream may be closed.
            stream.flush()
            _intercept(stream.buffer, stack)
    real_write, real_flush = stream.write, getattr(stream, "flush", None)
    is_binary = isinstance(stream, io.BufferedIOBase | io.RawIOBase)

    def write(data: Any) -> Any:
        if (sink := current_sink.get()) is None:
            return real_write(data)
        sink(str(data, "utf-8", "replace") if is_binary else data)
        return len(data)

    def flush() -> None:
        if real_flush and current_sink.get() is None:  # In a notebook, each flush waits for another thread.
            real_flush()

    for name, value in ("write", write), ("flush", flush):
        if name in attributes:
            stack.callback(attributes.__setitem__, name, attributes[name])
        else:
            stack.callback(attributes.pop, name, None)
        attributes[name] = value
