"""The measurements of a test as numbers, for limits such as those of the Gossip Glomers challenges."""

from collections.abc import Iterable
from dataclasses import dataclass

from ds101.units import Seconds


@dataclass(frozen=True)
class Percentiles:
    """A summary of some durations.

    >>> print(Percentiles.of([0.004, 0.001, 0.002, 0.003]))
    median 3 ms, 95th percentile 4 ms, 99th percentile 4 ms, maximum 4 ms
    """

    median: Seconds
    p95: Seconds
    p99: Seconds
    maximum: Seconds

    @classmethod
    def of(cls, durations: Iterable[Seconds]) -> Percentiles | None:
        """Summarize durations, or return None if there are none."""
        ordered = sorted(durations)
        if not ordered:
            return None
        # Maelstrom takes the upper median, and the challenges' limits refer to its figures.
        median, p95, p99 = (ordered[len(ordered) * percent // 100] for percent in (50, 95, 99))
        return cls(median, p95, p99, ordered[-1])

    def describe(self, decimals: int = 0) -> str:
        """Return the four figures in milliseconds."""
        named = {"median": self.median, "95th percentile": self.p95, "99th percentile": self.p99}
        named["maximum"] = self.maximum
        return ", ".join(f"{name} {1000 * seconds:,.{decimals}f} ms" for name, seconds in named.items())

    def __str__(self) -> str:
        return self.describe()


@dataclass(frozen=True)
class Figures:
    """The numbers behind the measurements of a run. Each is None if the run did not measure it.

    Attributes:
        messages_per_operation: The number of messages between servers, divided by the number of operations.
        stable_latency: How long the elements of a set took to become visible in every later read.
        lateness: How much later than the configured latency ds101 delivered the messages between servers.
    """

    messages_per_operation: float | None = None
    stable_latency: Percentiles | None = None
    lateness: Percentiles | None = None
