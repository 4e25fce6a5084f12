"""A mapping from seconds to pixels that keeps closely spaced events distinguishable."""

from collections.abc import Sequence
from itertools import accumulate, pairwise
from typing import Protocol

EVEN_FRACTION = 0.5  # The share of the width that is divided evenly among the gaps. The rest is proportional to time.


class Interval(Protocol):
    """An interval with a start and, unless it is still open, an end."""

    @property
    def began(self) -> float: ...
    @property
    def ended(self) -> float | None: ...
    @property
    def moment(self) -> float | None: ...


class Scale:
    """A piecewise linear scale. The fraction `even` of the width is divided equally among the gaps between events."""

    def __init__(self, bars: Sequence[Interval], left: float, right: float, even: float = EVEN_FRACTION) -> None:
        ends = [time for bar in bars for time in (bar.began, bar.ended, bar.moment) if time is not None]
        self.times = sorted(set(ends)) or [0.0]
        self.right = right
        gaps = [later - earlier for earlier, later in pairwise(self.times)]
        total, width = sum(gaps) or 1.0, right - left
        open_ended = any(bar.ended is None for bar in bars)
        closed = width * (0.94 if open_ended else 1.0)  # Open bars extend beyond the last event.
        steps = [closed * (even / len(gaps) + (1 - even) * gap / total) for gap in gaps]
        self._xs = dict(zip(self.times, accumulate(steps, initial=left), strict=True))

    def at(self, time: float) -> float:
        """Return the x coordinate of a time, clamped to the range of the events."""
        if time not in self._xs:
            before = max((event_time for event_time in self.times if event_time < time), default=self.times[0])
            after = min((event_time for event_time in self.times if event_time > time), default=self.times[-1])
            fraction = (time - before) / (after - before) if before < time < after else 0.0
            return (
                self._xs[before] + fraction * (self._xs[after] - self._xs[before]) if time > before else self._xs[after]
            )
        return self._xs[time]

    def end(self, bar: Interval) -> float:
        """Return the x coordinate at which a bar ends, which is the right edge for an open bar."""
        return self.right if bar.ended is None else self._xs[bar.ended]
