"""The situation that the long chats are meant to reach."""

from __future__ import annotations

from ds101.labs.stages import Aim
from ds101.trials import Run

LONG_BACKLOG = 100  # posts


def _has_straggler(run: Run) -> bool:
    written = 0
    written_before: dict[str | None, int] = {}  # The number of posts before each message that is still in flight.
    for event in run.trace:
        if event.kind == "send" and event.src in run.classes and event.dst in run.classes:
            written_before[event.id] = written
        elif event.kind == "deliver" and event.type == "Say":
            written += 1
        # A message is removed when it first arrives, so that a late duplicate does not count.
        elif event.kind == "deliver" and written - written_before.pop(event.cause, written) > LONG_BACKLOG:
            return True
    return False


STRAGGLER = Aim(f"more than {LONG_BACKLOG} posts were written while one message was in flight", _has_straggler)
