"""The timeout that an animation draws as an arc around each node, such as an election timeout.

A trace does not say how long a timer was set for. The arc therefore shows the time since the timer was set, as a
fraction of the longest time that such a timer has taken to fire.
"""

from collections import Counter, defaultdict
from typing import Any

from ds101.event import Event


class Timeouts:
    """A record of the timers without fields, of which the one that is postponed most often counts as the timeout."""

    def __init__(self) -> None:
        self._set_at: defaultdict[str, dict[str, float]] = defaultdict(dict)  # Running timers, by node and type.
        self._changes: defaultdict[str, list[tuple[int, bool]]] = defaultdict(list)
        self._postponed: Counter[str] = Counter()
        self._longest: dict[str, float] = {}

    def add(self, event: Event, row: int) -> None:
        """Record an event, given the latest row of its node."""
        running = self._set_at[event.node]
        if event.kind in ("crash", "error"):
            for timer in running:
                self._changes[timer].append((row, False))
            running.clear()
        elif event.kind in ("set", "cancel", "fire") and not event.body:
            set_at = running.pop(event.type, None)
            self._changes[event.type].append((row, event.kind == "set"))
            if event.kind == "set":
                running[event.type] = event.at
                self._postponed[event.type] += set_at is not None
            elif event.kind == "fire" and set_at is not None:
                self._longest[event.type] = max(self._longest.get(event.type, 0), event.at - set_at)

    def encoded(self) -> dict[str, Any] | None:
        """Return the timeout's type, its duration, and the rows at which it starts or stops, if there is a timeout."""
        fired = [timer for timer, count in self._postponed.most_common() if count and self._longest.get(timer)]
        if not fired:
            return None
        rows, running = zip(*self._changes[fired[0]], strict=True)
        return {
            "type": fired[0],
            "seconds": self._longest[fired[0]],
            "distances": [row - previous for previous, row in zip((0, *rows), rows, strict=False)],
            "running": [int(flag) for flag in running],
        }
