"""The timers of one node, running in real time."""

import asyncio
from collections.abc import Callable
from typing import NamedTuple

from ds101.model.messages import Timer
from ds101.units import Seconds
from ds101.world.clock import Clock
from ds101.world.effects import TimerKey


class ArmedTimer(NamedTuple):
    """A pending timer, with its callback handle, its due time on the node's clock, and the event that set it."""

    timer: Timer
    handle: asyncio.TimerHandle
    due: Seconds
    cause: str


class Timers:
    """A node's pending timers. `fire` is called with the timer and the ID of the event that set it."""

    def __init__(self, clock: Clock, fire: Callable[[Timer, str], None]) -> None:
        self._clock = clock
        self._fire = fire
        self._armed: dict[TimerKey, ArmedTimer] = {}

    @property
    def keys(self) -> list[TimerKey]:
        """The keys of the pending timers."""
        return list(self._armed)

    def set(self, timer: Timer, key: TimerKey, seconds: Seconds, cause: str) -> None:
        """Set a timer, or replace the one with this key."""
        self._schedule(timer, key, self._clock.now() + seconds, cause)

    def cancel(self, key: TimerKey) -> bool:
        """Cancel the timer with this key, and return whether it was set."""
        armed = self._armed.pop(key, None)
        if armed is not None:
            armed.handle.cancel()
        return armed is not None

    def rate_changed(self, old_now: Seconds) -> None:
        """Reschedule all timers after a change to the node's clock, so that their remaining time uses the new rate."""
        for key, armed in list(self._armed.items()):
            self._schedule(armed.timer, key, self._clock.now() + armed.due - old_now, armed.cause)

    def _schedule(self, timer: Timer, key: TimerKey, due: Seconds, cause: str) -> None:
        self.cancel(key)
        delay = max(0.0, due - self._clock.now()) / self._clock.rate
        handle = asyncio.get_running_loop().call_later(delay, self._wake, key)
        self._armed[key] = ArmedTimer(timer, handle, due, cause)

    def _wake(self, key: TimerKey) -> None:
        armed = self._armed.pop(key)
        if self._clock.now() < armed.due:  # The event loop woke up early according to the node's clock.
            self._schedule(armed.timer, key, armed.due, armed.cause)
        else:
            self._fire(armed.timer, armed.cause)
