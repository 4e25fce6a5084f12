"""The output of processes, shown under the running cell with each line prefixed by the name of its process.

The text arrives on a background thread, but a notebook would show that thread's output under the wrong cell. It is
therefore buffered, and printed by a thread that is waiting for a process or at the end of the cell.
"""

import sys
import threading
from collections import deque
from collections.abc import Callable

from ds101.output.capture import Sink, current_sink
from ds101.output.console import printable
from ds101.processes.interrupts import uninterrupted

# The first byte of a message from a process gives its type.
READY = b"."  # The process has started, and it will not outlive its supervisor.
PRINTED = b"|"  # complete lines, or the end of a long line
PART = b"+"  # part of a long line
OWNS = b"&"  # The process owns its descendants. Their marker and a port for the acknowledgment follow.
RAISED = b"!"  # the exception that ended the process

MAX_LINES = 2_000  # Older lines are counted and dropped, so a process that prints endlessly cannot exhaust memory.

_lines: deque[str] = deque(maxlen=MAX_LINES)
_dropped = 0
_lock = threading.Lock()
_hooked = False


def put(name: str, text: str, sink: Sink | None = None) -> None:
    """Buffer text that the process `name` has printed, or pass it to the sink that captures the process's output."""
    global _dropped
    if sink is not None:
        for line in text.split("\n"):
            sink(f"{name} | {line}\n")
        return
    with _lock:
        for line in text.split("\n"):
            _dropped += len(_lines) == MAX_LINES
            _lines.append(f"{name} | {line}")


def flush() -> None:
    """Print the buffered lines from the calling thread."""
    global _dropped
    if not _lines or current_sink.get() is not None:  # These lines do not belong to a run that is being captured.
        return
    with uninterrupted:  # Lines that have been removed from the buffer must not be lost.
        with _lock:
            lines, dropped = list(_lines), _dropped
            _lines.clear()
            _dropped = 0
        if dropped:
            lines.insert(0, f"... ({dropped} earlier lines are not shown)")
        sys.stdout.write(printable("".join(f"{line}\n" for line in lines)))


def flush_after_each_cell(catch_up: Callable[[], None]) -> None:
    """In a notebook, flush at the end of every cell, so that late output still appears under the right one.

    Args:
        catch_up: Waits for output that is still in flight.
    """

    def after_cell(*_: object) -> None:
        catch_up()
        flush()

    global _hooked
    if _hooked or "IPython" not in sys.modules:
        return
    shell = sys.modules["IPython"].get_ipython()
    if shell is not None:
        shell.events.register("post_run_cell", after_cell)
        _hooked = True
