"""Tell steady traffic, which reaches a limit only because the run is long, from a message storm.

A **cascade** consists of the messages that one timer or client request causes, directly or through other messages.
Traffic is steady if its cascades end, and if its rate does not keep rising. The rate alone would not do, because two
nodes that answer each other forever also have a constant rate.

A doubtful run counts as steady. That only leaves the verdict to the other trials, whereas a storm costs points.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Sequence
from itertools import accumulate, pairwise
from statistics import fmean, median
from typing import NamedTuple

from ds101.simulation.event_buffer import EventBuffer
from ds101.units import Seconds

MAX_DEPTH = 25  # A protocol may need a longer exchange now and then, but not for most of its messages.
MAX_CASCADE_SHARE = 1 / 40  # A steady run that reaches a limit has many rounds, so each is a small part of it.
SHALLOW_DEPTH = 3  # Resending a long backlog is a large cascade, but unlike messages that multiply, a shallow one.
DOUBLINGS = 5  # A single rise in the rate, as when a partition heals, can shorten only two of them.
# Each doubling of the total takes twice as long as the one before at a steady rate, and 1.41 times as long if the rate
# grows linearly.
MIN_SLOWDOWN = 1.7


class _Send(NamedTuple):
    """A message, and its place in its cascade.

    Attributes:
        at: The time at which it was sent.
        weight: Its contribution to the limit, which is 1 or its size in bytes.
        depth: The length of the chain of messages that ends with it.
        cascade_weight: The weight of its cascade, up to and including this message.
    """

    at: Seconds
    weight: int
    depth: int
    cascade_weight: int


def is_steady(record: EventBuffer, *, in_bytes: bool = False, may_rise: bool = False) -> bool:
    """Return whether a run's traffic is steady, measured by the number of its messages or by their size.

    With `may_rise`, it is enough that the cascades end. A correct solution may resend a backlog that keeps growing.
    """
    sends = _sends(record, in_bytes)
    if not sends:
        return True
    totals = list(accumulate(send.weight for send in sends))
    recent = sends[bisect_left(totals, 3 * totals[-1] / 4) :]
    depth = median(send.depth for send in recent)
    if depth > MAX_DEPTH:
        return False
    cascade_weight = fmean([send.cascade_weight for send in recent], [send.weight for send in recent])
    has_small_cascades = cascade_weight <= MAX_CASCADE_SHARE * totals[-1]
    if may_rise:
        return has_small_cascades or depth <= SHALLOW_DEPTH
    return has_small_cascades and not _keeps_rising(sends, totals)


def _sends(record: EventBuffer, in_bytes: bool) -> list[_Send]:
    sends = []
    chains: dict[int, tuple[int, int]] = {}  # For each send and delivery, the first event of its cascade and its depth.
    cascade_weights = Counter[int]()
    for number, (kind, at, _, _, cause, _, _, _, body, _) in enumerate(record.entries, record.cut + 1):
        if kind == "deliver" and cause in chains:
            chains[number] = chains[cause]
        elif kind == "send":
            origin, depth = chains.get(cause, (cause or number, 0))
            chains[number] = origin, depth + 1
            weight = len(body) if in_bytes else 1
            cascade_weights[origin] += weight
            sends.append(_Send(at, weight, depth + 1, cascade_weights[origin]))
    return sends


def _keeps_rising(sends: Sequence[_Send], totals: Sequence[int]) -> bool:
    """Return whether the rate rose during each of the latest doublings of the total."""
    milestones = [totals[-1] / 2**halvings for halvings in range(DOUBLINGS, -1, -1)]
    times = [sends[bisect_left(totals, milestone)].at for milestone in milestones]
    durations = [end - begin for begin, end in pairwise(times)]
    return all(later <= MIN_SLOWDOWN * earlier for earlier, later in pairwise(durations))
