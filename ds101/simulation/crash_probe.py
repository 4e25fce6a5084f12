"""The hook through which a test observes the storage writes and sends of handlers, and crashes a node between them."""

from collections.abc import Callable
from contextvars import ContextVar
from typing import NamedTuple


class CrashSite(NamedTuple):
    """A place in a handler at which a node can crash, identified by the effects on either side of it.

    Attributes:
        event: The type of the message or timer that is being handled, or "start" or "restart".
        after: The effect that has just completed, such as "storing 'term'" or "sending Vote".
        before: The next effect, or an empty string at the end of the handler.
    """

    event: str
    after: str
    before: str

    @property
    def follows_write(self) -> bool:
        """Whether the handler has just written to the storage."""
        return self.after.startswith("storing")

    @property
    def precedes_write(self) -> bool:
        """Whether the handler is about to write to the storage."""
        return self.before.startswith("storing")


CrashProbe = Callable[[str, CrashSite], bool]  # Receives a node's name, and returns True to crash that node.

# A simulation reads this variable when it is created. Its nodes start at once, so a later hook would miss `start`.
crash_probe: ContextVar[CrashProbe | None] = ContextVar("crash_probe", default=None)
