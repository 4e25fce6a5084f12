"""The length of a run's partitions, which a card's list of events does not show."""

from ds101.event_pairs import fault_intervals
from ds101.trials import Run

MIN_PERIODS = 10  # The length of a shorter partition is unlikely to explain a failure.


def describe_partition(run: Run, period: float, units: str = "rounds") -> str:
    """Return a further line for a failure with the length of the longest partition, unless all were short."""
    partitions = fault_intervals(run.trace.events, "partition")
    periods = max((partition.ended_at - partition.begin.at for partition in partitions), default=0.0) / period
    return f"\nA partition lasted {periods:.0f} {units}." if periods > MIN_PERIODS else ""
