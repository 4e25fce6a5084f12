"""When the faults of a test begin, how long they last, and which links a partition cuts."""

import itertools
from collections.abc import Iterator, Sequence
from random import Random
from typing import NamedTuple

from ds101.event import listed
from ds101.maelstrom.settings import Settings
from ds101.units import Seconds

ONE_WAY = "one-way-partition"
PARTITIONS = ("partition", ONE_WAY)
KINDS = (*PARTITIONS, "pause", "crash")  # Crashes come last, so that a slow restart leaves time for the others.
MIN_RING_SIZE = 4  # In a smaller ring, every node is next to every other.
MAX_RESTART_WINDOW = 10.0  # seconds

Cut = tuple[Sequence[str], Sequence[str]]  # two groups of nodes, of which the first cannot reach the second


class PlannedFault(NamedTuple):
    """A kind of fault, the fault-free time before it, its length, and whether that was reduced to fit the test."""

    kind: str
    gap: Seconds
    length: Seconds
    is_shortened: bool = False


def ring_cuts(ring: Sequence[str]) -> list[Cut]:
    """Return the cuts that leave each node connected only to its nearest neighbors, with which it has a majority."""
    size = len(ring)
    reach = (size // 2 + 1) // 2
    cuts = [([node], ring[index + reach + 1 : size + index - reach]) for index, node in enumerate(ring)]
    return [(near, far) for near, far in cuts if far]


def random_partition(nodes: Sequence[str], random: Random) -> tuple[str, list[Cut]]:
    """Isolate one node, less than a third or up to half of them, or form a ring. Return a description and the cuts."""
    count = len(nodes)
    order = random.sample(nodes, count)
    ring = [0] if count >= MIN_RING_SIZE else []
    size = random.choice([1, max(1, (count - 1) // 3), count // 2, *ring])
    if not size:
        return f"each node reached only its nearest neighbors in the ring {' '.join(order)}", ring_cuts(order)
    minority, majority = _split(nodes, order[:size])
    return f"{listed(minority)} could not reach {listed(majority)}", [(minority, majority)]


def random_one_way_partition(nodes: Sequence[str], random: Random) -> tuple[str, list[Cut]]:
    """Cut the links from or to one node, or up to half of the nodes. Return a description and the cut."""
    size = random.choice([1, len(nodes) // 2])
    senders, receivers = random.sample(_split(nodes, random.sample(nodes, size)), 2)
    description = f"messages from {listed(senders)} to {listed(receivers)} were lost, in that direction only"
    return description, [(senders, receivers)]


def _split(nodes: Sequence[str], chosen: Sequence[str]) -> Cut:
    return [node for node in nodes if node in chosen], [node for node in nodes if node not in chosen]


def restart_window(settings: Settings) -> Seconds:
    """Return the time to leave after a restart, in which requests can observe what the nodes have recovered."""
    return min(settings.time_limit / 4, MAX_RESTART_WINDOW)


def schedule(settings: Settings, random: Random) -> Iterator[PlannedFault]:
    """Yield faults without end, with the kinds taking turns.

    As in Maelstrom, a partition begins at once, and each fault and each gap lasts from 0 to 2 intervals. But a short
    test has room for only a few draws, and an unlucky one would waste it. So the first round has narrower ranges.
    """
    kinds = [kind for kind in KINDS if kind in settings.nemesis and (kind not in PARTITIONS or len(settings.nodes) > 1)]
    if not kinds:
        return
    first_round = _first_round(kinds, settings, random)
    yield from first_round
    longest = 2 * settings.nemesis_interval
    remaining = settings.time_limit - sum(fault.gap + fault.length for fault in first_round)
    if "crash" in kinds:
        gap = max(random.uniform(0, longest), restart_window(settings))
    else:  # Some bugs need a fault that strikes a healthy cluster, so the next one begins while there is still time.
        gap = random.uniform(0, min(longest, max(0, remaining) / 2))
    for kind in itertools.cycle(kinds):
        yield PlannedFault(kind, gap, random.uniform(0, longest))
        gap = random.uniform(0, longest)


def _first_round(kinds: Sequence[str], settings: Settings, random: Random) -> list[PlannedFault]:
    """Plan one fault of each kind, such that all of them occur and requests follow a pause or a restart."""
    interval, limit = settings.nemesis_interval, settings.time_limit
    faults: list[PlannedFault] = []
    for kind in kinds:
        gap = random.uniform(interval / 2, interval)
        if kind in PARTITIONS:
            length = random.uniform(min(interval, limit / 2), 2 * interval)
            faults.append(PlannedFault(kind, gap if faults else 0.0, length))
        else:
            faults.append(PlannedFault(kind, gap, random.uniform(interval / 2, interval)))
    if kinds[-1] not in PARTITIONS:
        available = limit * (1 / 2 if len(kinds) == 1 else 2 / 3)
    elif len(kinds) > 1:
        available = limit
    else:
        return faults
    scale = available / sum(fault.gap + fault.length for fault in faults)
    if scale >= 1:
        return faults
    return [PlannedFault(fault.kind, fault.gap * scale, fault.length * scale, is_shortened=True) for fault in faults]
