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
    """A node's pending timers.

    Args:
        clock: The node's clock.
        fire: Called with a timer that is due, and the ID of the event that set it.
        catch_up: Called before a timer fires. It may change the clock.
    """

    def __init__(self, clock: Clock, fire: Callable[[Timer, str], None], catch_up: Callable[[], None]) -> None:
        self._catch_up = catch_up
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

    def clock_changed(self, jump: Seconds) -> None:
        """Reschedule all timers after a change to the node's clock, so that their remaining time uses the new rate."""
        for key, armed in sorted(self._armed.items(), key=lambda item: item[1].due):
            if armed.handle.when() <= asyncio.get_running_loop().time():  # It must keep its place before the messages.
                self._armed[key] = armed._replace(due=armed.due + jump)
            else:
                self._schedule(armed.timer, key, armed.due + jump, armed.cause)

    def _schedule(self, timer: Timer, key: TimerKey, due: Seconds, cause: str) -> None:
        self.cancel(key)
        delay = max(0.0, due - self._clock.now()) / self._clock.rate
        handle = asyncio.get_running_loop().call_later(delay, self._wake, key)
        self._armed[key] = ArmedTimer(timer, handle, due, cause)

    def _wake(self, key: TimerKey) -> None:
        self._catch_up()
        armed = self._armed[key]
        self.cancel(key)  # A change to the clock may have given it a new handle.
        if self._clock.now() < armed.due:  # The event loop woke up early according to the node's clock.
            self._schedule(armed.timer, key, armed.due, armed.cause)
        else:
            self._fire(armed.timer, armed.cause)
