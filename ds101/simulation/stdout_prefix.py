"""A prefix with the node's name on each line that a simulated node prints, as on a real cluster."""

import io
import sys
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout
from typing import TYPE_CHECKING, TextIO

from ds101.model.size_limits import limit_size

if TYPE_CHECKING:
    from ds101.simulation.simulated_network import SimulatedNetwork

DEBUGGER_PROMPT = "(Pdb) "  # The prompt must appear immediately, although it is not a whole line.


@contextmanager
def prefixed(network: "SimulatedNetwork") -> Iterator[None]:
    """Prefix each line that a handler prints inside this context with the name of its node."""
    if isinstance(sys.stdout, _Prefixed):  # An outer call has already redirected the output.
        yield
        return
    with redirect_stdout(_Prefixed(network, sys.stdout)):
        yield


class _Prefixed(io.TextIOBase):
    """A text stream that forwards complete lines, prefixed with the name of the running node."""

    def __init__(self, network: "SimulatedNetwork", stream: TextIO) -> None:
        self._network = network
        self._stream = stream
        self._line = ""

    def writable(self) -> bool:
        return True

    def write(self, text: str) -> int:
        if not self._network.running_node or text == DEBUGGER_PROMPT:
            return self._stream.write(text)
        limit_size("print(...)", text, len(self._line) + len(text))
        *lines, self._line = (self._line + text).split("\n")
        for line in lines:
            self._stream.write(f"{self._network.running_node} | {line}\n")
        return len(text)

    def flush(self) -> None:
        # Finalizing this object flushes it, which can happen after the underlying stream was closed.
        if not getattr(self._stream, "closed", False):
            self._stream.flush()
