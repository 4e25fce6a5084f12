"""A simulated node's clock, on which no timer fires early.

On a real computer, a timer's handler sees that more than the delay has passed. Virtual time jumps exactly to the due
time instead, and rounding can even make that look too soon: `(0.7 + 0.1) - 0.7 < 0.1`. Postponing every timer would
change seeded runs, so the clock corrects its reading. It then holds that reading until virtual time catches up, which
keeps it monotonic. The readings after that are exact again.

>>> time = 0.7
>>> clock = SimulatedClock(lambda: time)
>>> countdown, duration = clock.begin_countdown(0.1)
>>> time += duration
>>> clock.now() - 0.7 >= 0.1
False
>>> clock.finish_countdown(countdown)
>>> clock.now() - 0.7 > 0.1
True
"""

from collections.abc import Callable
from math import inf, ulp

from ds101.units import Seconds
from ds101.world.clock import Clock

NANOSECOND = 1e-9
RELATIVE_ERROR = 1e-15  # This bounds the rounding error of a few operations, as a fraction of their operands.
LARGE_READING = 1e7  # Seconds. Unix time is beyond this.

# The reading at which a timer was set, its delay, and the sum of the clock's jumps until then.
Countdown = tuple[Seconds, Seconds, Seconds]


class SimulatedClock(Clock):
    """A clock that has passed a timer's deadline when the timer fires."""

    def __init__(self, time: Callable[[], Seconds]) -> None:
        super().__init__(time)
        self._minimum = -inf  # The latest corrected reading.
        self._jumps = 0.0

    def now(self) -> Seconds:
        """Return the current reading in seconds."""
        reading = super().now()
        # This runs for every timer, and `max` would be slower.
        return reading if reading > self._minimum else self._minimum

    def monotonic(self) -> Seconds:
        """Return the current reading without the jumps that setting the clock has caused."""
        return self.now() - self._jumps

    def skew(self, offset: Seconds, rate: float) -> None:
        """Set the clock's offset from true time and its rate."""
        before = super().now()
        super().skew(offset, rate)
        jump = super().now() - before
        self._jumps += jump
        if jump < -_margin(abs(before)):
            self._minimum = -inf

    def begin_countdown(self, delay: Seconds) -> tuple[Countdown, Seconds]:
        """Return the argument for `finish_countdown` of a timer that is being set, and its duration in virtual time."""
        began = self.now()
        duration = delay
        magnitude = abs(began)
        if magnitude > LARGE_READING and delay > ulp(magnitude):  # A shorter delay is as good as none.
            # Here, a correction takes microseconds, and those of a repeating timer would make the clock run fast.
            duration += 2 * _margin(magnitude + delay)
        # The delay is measured on this clock, which may run fast or slow.
        return (began, delay, self._jumps), duration / self.rate

    def finish_countdown(self, countdown: Countdown) -> None:
        """Correct the reading, if necessary, for a timer that is about to fire."""
        began, delay, earlier_jumps = countdown
        magnitude = abs(began) + delay
        margin = _margin(magnitude)
        if self._jumps - earlier_jumps < -margin:
            # As on a real computer, setting the clock back does not postpone a timer.
            return
        reading = max(self.now(), began + delay + margin)
        # Each way to write the comparison rounds differently.
        while reading - began < delay or reading - delay < began:
            reading += ulp(magnitude)
        self._minimum = reading


def _margin(magnitude: Seconds) -> Seconds:
    """Return a duration that survives rounding. A nanosecond alone would vanish beside a Unix timestamp."""
    return NANOSECOND + magnitude * RELATIVE_ERROR
