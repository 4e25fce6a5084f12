"""A priority queue of pending actions, which also keeps the virtual time.

>>> queue = EventQueue()
>>> queue.at(2.0, print, "second")
>>> queue.at(1.0, print, "first")
>>> queue.run_until(None, deadline=5.0)
first
second
False
>>> queue.now
5.0
"""

import heapq
from collections.abc import Callable
from typing import Any

from ds101.units import Seconds

FOREVER = float("inf")
NEGLIGIBLE_DELAY = 1e-9  # Seconds. A loop with shorter delays would take days to simulate one second.
MIN_TIME_ADVANCE = 1e-6  # Seconds by which time must advance for the count of undelayed actions to start again.
_FRONT = 1 << 62


class ZeroDelayLoop(Exception):
    """More than `max_zero_delay_actions` actions were scheduled without delay while virtual time did not advance."""


def _order(due: tuple[Seconds, int, Any, Any]) -> tuple[Seconds, int]:
    return due[:2]


class EventQueue:
    """Pending actions, ordered by time. Actions with the same time run in the order in which they were scheduled."""

    __slots__ = ("_canceled", "_count", "_due", "max_zero_delay_actions", "now", "undelayed")

    def __init__(self) -> None:
        self.now: Seconds = 0.0
        self.max_zero_delay_actions = FOREVER
        self.undelayed = 0  # Actions scheduled without delay since time last advanced.
        self._count = self._canceled = 0
        self._due: list[tuple[Seconds, int, Callable[..., object], tuple[Any, ...]]] = []

    def at(self, when: Seconds, action: Callable[..., object], *arguments: Any) -> None:
        """Schedule an action for a given time, or for now if that time has passed."""
        self._count += 1
        if when < self.now + NEGLIGIBLE_DELAY or when == self.now:
            self.undelayed += 1
            when = max(when, self.now)
        heapq.heappush(self._due, (when, self._count, action, arguments))

    def first(self, action: Callable[..., object], *arguments: Any) -> None:
        """Schedule an action for now, ahead of everything that was scheduled with `at`."""
        self._count += 1
        heapq.heappush(self._due, (self.now, self._count - _FRONT, action, arguments))

    @property
    def next_at(self) -> Seconds:
        """The time of the next action, or infinity if the queue is empty."""
        return self._due[0][0] if self._due else FOREVER

    @property
    def executed(self) -> int:
        """The number of actions that have been started."""
        return self._count - self._canceled - len(self._due)

    def pending_calls(self, action: Callable[..., object]) -> list[tuple[Seconds, tuple[Any, ...]]]:
        """Return the time and the arguments of each pending call to this action."""
        return [(when, arguments) for when, _, pending, arguments in sorted(self._due, key=_order) if pending == action]

    def cancel(self, action: Callable[..., object], *arguments: Any) -> Seconds | None:
        """Cancel a pending action, and return the time at which it was due, or None if it was not pending."""
        for index, (when, _, pending, pending_arguments) in enumerate(self._due):
            if pending == action and pending_arguments == arguments:
                del self._due[index]
                self._canceled += 1
                heapq.heapify(self._due)
                return when
        return None

    def run_until(self, condition: Callable[[], object] | None, deadline: Seconds) -> bool:
        """Run actions until the condition is true or no more actions are due by the deadline.

        Args:
            condition: A function to check before each action, or None to run until the deadline.
            deadline: The virtual time at which to stop.

        Returns:
            True if the condition became true.

        Raises:
            ZeroDelayLoop: If the actions keep scheduling each other without delay.
        """
        due = self._due
        counted_since = self.now
        self.undelayed = 0
        while condition is None or not condition():
            if not due or due[0][0] > deadline:
                self.now = max(self.now, deadline) if deadline < FOREVER else self.now
                return False
            if self.undelayed:
                if due[0][0] > counted_since + MIN_TIME_ADVANCE:
                    counted_since = due[0][0]
                    self.undelayed = 0
                elif self.undelayed > self.max_zero_delay_actions:
                    raise ZeroDelayLoop
            self.now, _, action, arguments = heapq.heappop(due)
            action(*arguments)
        return True
