"""The size up to which the trace of real processes keeps the fields of a message."""

import sys
from contextlib import AbstractContextManager
from contextvars import ContextVar

MAX_TRACED_BYTES = 2_000  # A cluster may run for hours, so by default its trace omits the fields of a longer message.

max_traced_bytes = ContextVar("max_traced_bytes", default=MAX_TRACED_BYTES)


def tracing_whole_messages() -> AbstractContextManager[object]:
    """Keep every message whole in the clusters that are created in this block, whatever function creates them."""
    return max_traced_bytes.set(sys.maxsize)
