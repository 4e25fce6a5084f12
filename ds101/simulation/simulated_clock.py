"""A simulated node's clock, on which no timer fires early.

Virtual time jumps exactly to a timer's due time, and rounding can make that look too soon: `(0.7 + 0.1) - 0.7 < 0.1`.
Postponing the event would change seeded runs, so the clock corrects its reading instead. It then holds that reading
until virtual time catches up, which keeps it monotonic. The readings after that are exact again.

>>> time = 0.7
>>> clock = SimulatedClock(lambda: time, strict=False)
>>> countdown = clock.begin_countdown(0.1)
>>> time += 0.1
>>> clock.now() - 0.7 >= 0.1
False
>>> clock.finish_countdown(countdown)
>>> clock.now() - 0.7 >= 0.1
True
"""

from __future__ import annotations

from collections.abc import Callable
from math import inf, ulp

from ds101.units import Seconds
from ds101.world.clock import Clock

NANOSECOND = 1e-9
RELATIVE_ERROR = 1e-15  # This bounds the rounding error of a few operations, as a fraction of their operands.

# The reading at which a timer was set, its delay, and the sum of the clock's jumps until then.
Countdown = tuple[Seconds, Seconds, Seconds]


class SimulatedClock(Clock):
    """A clock that has reached a timer's deadline when the timer fires. If it is `strict`, it has passed it."""

    def __init__(self, time: Callable[[], Seconds], *, strict: bool) -> None:
        super().__init__(time)
        self._strict = strict
        self._minimum = -inf  # The latest corrected reading.
        self._jumps = 0.0

    def now(self) -> Seconds:
        """Return the current reading in seconds."""
        reading = super().now()
        # This runs for every timer, and `max` would be slower.
        return reading if reading > self._minimum else self._minimum

    def skew(self, offset: Seconds, rate: float) -> None:
        """Set the clock's offset from true time and its rate."""
        before = super().now()
        super().skew(offset, rate)
        jump = super().now() - before
        self._jumps += jump
        if jump < -_margin(abs(before)):
            self._minimum = -inf

    def begin_countdown(self, delay: Seconds) -> Countdown:
        """Return the argument for `finish_countdown` of a timer that is being set."""
        return self.now(), delay, self._jumps

    def finish_countdown(self, countdown: Countdown) -> None:
        """Correct the reading, if necessary, for a timer that is about to fire."""
        began, delay, earlier_jumps = countdown
        magnitude = abs(began) + delay
        margin = _margin(magnitude)
        if self._jumps - earlier_jumps < -margin:
            # As on a real computer, setting the clock back does not postpone a timer.
            return
        reading = max(self.now(), began + delay + (margin if self._strict else 0.0))
        # Each way to write the comparison rounds differently.
        while reading - began < delay or reading - delay < began:
            reading += ulp(magnitude)
        self._minimum = reading


def _margin(magnitude: Seconds) -> Seconds:
    """Return a duration that survives rounding. A nanosecond alone would vanish beside a Unix timestamp."""
    return NANOSECOND + magnitude * RELATIVE_ERROR
