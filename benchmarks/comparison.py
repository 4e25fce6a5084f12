"""Comparisons between ds101 and a peer.

Both sides are measured alternately in the same run, so a slow or busy machine affects both. A limit on their ratio
detects a regression.

Each of the library's figures is the median of three to seven repetitions. The limit on a ratio is about 1.3 to 1.5
times worse than the figure from which it was set. Limits in seconds leave more room, because times vary more than
ratios.
"""

from collections.abc import Callable
from dataclasses import dataclass
from statistics import median

from rich.console import Console
from rich.table import Table

REPEATS = 7


@dataclass(frozen=True)
class Comparison:
    """A measurement of ds101, the same measurement of a peer, and an optional limit for their ratio."""

    name: str
    unit: str
    ours: float
    peer: float
    at_most: float | None = None
    at_least: float | None = None

    @property
    def ratio(self) -> float:
        """The measurement of ds101 divided by that of the peer."""
        return self.ours / self.peer

    @property
    def is_within_limit(self) -> bool:
        """True if the ratio is within the limit, or if there is no limit."""
        return (self.at_least or 0.0) <= self.ratio <= (self.at_most or float("inf"))

    @property
    def limit(self) -> str:
        """A description of the limit, which is empty if there is none."""
        if self.at_most is None and self.at_least is None:
            return ""
        return f"at most {self.at_most:g}" if self.at_most is not None else f"at least {self.at_least:g}"


def measure_alternately(*measures: Callable[[], float], repeats: int = REPEATS) -> list[float]:
    """Call the functions in rotation, after one warm-up round, and return the median result of each."""
    for measure in measures:
        measure()
    rounds = [[measure() for measure in measures] for _ in range(repeats)]
    return [median(column) for column in zip(*rounds, strict=True)]


def show(comparisons: list[Comparison]) -> bool:
    """Print the comparisons as a table, and return True if every limit is met."""
    table = Table("Benchmark", "ds101", "Peer", "Ratio", "Limit", "Result")
    for comparison in comparisons:
        table.add_row(
            comparison.name,
            f"{comparison.ours:,.0f} {comparison.unit}",
            f"{comparison.peer:,.0f} {comparison.unit}",
            f"{comparison.ratio:.2f}",
            comparison.limit,
            ("ok" if comparison.is_within_limit else "REGRESSION") if comparison.limit else "",
        )
    Console(width=140).print(table)
    return all(comparison.is_within_limit for comparison in comparisons)
