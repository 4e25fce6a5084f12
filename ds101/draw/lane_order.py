"""The order of the lanes in a picture with partitions, and the places of their walls.

A wall should separate only lanes that cannot talk. A partition usually names only nodes, so a client has to be drawn on
the side of the nodes that it exchanges messages with.

>>> cut = Cut("w1", {"n1": 0, "n2": 1}, Counter({("ada", "n1"): 2, ("cem", "n2"): 2}))
>>> lanes = ordered_lanes(["n1", "n2", "ada", "cem"], {"ada", "cem"}, [cut])
>>> lanes, cut.walls(lanes)
(['ada', 'n1', 'n2', 'cem'], {'n2': 1})
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache
from heapq import nsmallest
from itertools import pairwise
from typing import NamedTuple

from ds101.event import Event, Events, base_name, by_number
from ds101.event_pairs import fault_intervals

SEARCH_EFFORT = 100_000  # This makes the search exhaustive for about eight lanes and four partitions.


@dataclass(frozen=True)
class Cut:
    """A partition, as far as a picture shows it.

    Attributes:
        id: The ID of the event that began it.
        sides: The number of the side of each lane that it names.
        traffic: The number of messages that get through while it lasts, by their two lanes in sorted order.
    """

    id: str
    sides: dict[str, int]
    traffic: Counter[tuple[str, str]]

    @cached_property
    def homes(self) -> dict[str, int]:
        """The sides, extended to each other lane by the side with which it exchanges the most messages."""
        homes = dict(self.sides)
        while True:
            votes: dict[str, Counter[int]] = defaultdict(Counter)
            for pair, count in self.traffic.items():
                for lane, peer in (pair, pair[::-1]):
                    if lane not in homes and peer in homes:
                        votes[lane][homes[peer]] += count
            if not votes:
                return homes
            homes |= {lane: counts.most_common(1)[0][0] for lane, counts in votes.items()}

    def walls(self, lanes: Sequence[str]) -> dict[str, int]:
        """Return the lane to the right of each wall, with the side that begins there.

        If unnamed lanes lie between two sides, the wall takes the last of the gaps that the fewest messages cross.
        """
        places = {lane: place for place, lane in enumerate(lanes)}

        def crossings(gap: int) -> int:
            return sum(count for (a, b), count in self.traffic.items() if (places[a] < gap) != (places[b] < gap))

        walls = {}
        for left, right in pairwise(lane for lane in lanes if lane in self.sides):
            if self.sides[left] != self.sides[right]:
                gap = min(range(places[right], places[left], -1), key=crossings)
                walls[lanes[gap]] = self.sides[right]
        return walls


def cuts_in(events: Sequence[Event], lanes: Collection[str], other_lane: str = "") -> list[Cut]:
    """Return the partitions among some events. `other_lane` stands for all the nodes that have no lane of their own."""
    partitions = fault_intervals(events, kind="partition")
    if not partitions:
        return []

    def lane_of(address: str) -> str:
        return base_name(address) if base_name(address) in lanes else other_lane

    positions = {event.id: position for position, event in enumerate(events)}
    flights = list(_flights(events, positions, lane_of))
    cuts = []
    for partition in partitions:
        begin = positions[partition.begin.id]
        end = positions[partition.end.id] if partition.end else len(events)
        groups = enumerate(partition.begin.body.get("sides", ()))
        sides = {str(node): number for number, side in groups for node in side if str(node) in lanes}
        traffic = Counter(pair for sent, arrived, pair in flights if sent < end and arrived > begin)
        cuts.append(Cut(partition.begin.id, sides, traffic))
    return cuts


def _flights(
    events: Sequence[Event], positions: dict[str, int], lane_of: Callable[[str], str]
) -> Iterator[tuple[int, int, tuple[str, str]]]:
    """Yield the positions of the two ends of each message that is not lost, and its two lanes."""
    ended = {event.cause for event in events if event.kind in ("deliver", "drop")}
    for position, event in enumerate(events):
        if event.kind == "deliver" or event.is_refusal:
            sent = positions.get(event.cause or "", position)
        elif event.kind == "send" and event.id not in ended:
            sent = position
        else:
            continue
        first, second = sorted((lane_of(event.src), lane_of(event.dst)))
        if first and first != second:
            yield sent, position, (first, second)


def has_chosen_order(trace: Events, clients: Collection[str]) -> bool:
    """Return whether the user has ordered the lanes of a trace.

    The runtimes also pass their lanes to `Trace`, and a saved trace has only the list. They always put the clients
    last, and the default is sorted by name, so any other order is the user's.
    """
    if trace.has_lane_order:
        return True
    has_early_client = any(left in clients and right not in clients for left, right in pairwise(trace.nodes))
    return has_early_client and list(trace.nodes) != sorted(trace.nodes, key=by_number)


def ordered_lanes(lanes: Sequence[str], clients: Collection[str], cuts: Sequence[Cut]) -> list[str]:
    """Order the lanes so that the fewest messages cross a wall, and then so that there are the fewest walls.

    Otherwise, the nodes keep their order, and the clients are at the edges: on the left, unless they talk to a side
    other than the leftmost one.
    """
    cuts = [cut for cut in cuts if len(set(cut.sides.values())) > 1]

    def column(lane: str) -> int:
        if lane not in clients:
            return 1
        for cut in cuts:
            if lane in cut.homes:
                leftmost = next(other for other in lanes if other in cut.sides)
                return 0 if cut.homes[lane] == cut.sides[leftmost] else 2
        return 0

    preferred = sorted(lanes, key=column)
    if not cuts:
        return preferred
    rules = tuple(dict.fromkeys(_rule(cut, preferred) for cut in cuts))
    return [preferred[number] for number in _best_order(len(preferred), rules)]


class _Rule(NamedTuple):
    """A cut in terms of the lanes' numbers. It has no counts, so most updates of a live view can reuse the order."""

    homes: tuple[int | None, ...]
    links: frozenset[tuple[int, int]]


def _rule(cut: Cut, lanes: Sequence[str]) -> _Rule:
    links = frozenset((lanes.index(a), lanes.index(b)) for a, b in cut.traffic)
    return _Rule(tuple(map(cut.homes.get, lanes)), links)


class _Prefix(NamedTuple):
    """The leftmost lanes of an order. The fields are in order of importance, so the smaller prefix is the better."""

    crossings: int
    splits: int  # The number of walls after which a side has to continue somewhere else.
    swaps: int  # The number of pairs of lanes that are not in the preferred order.
    lanes: tuple[int, ...]
    sides: tuple[int | None, ...]  # For each rule, the side that the prefix ends in.


@lru_cache(maxsize=32)
def _best_order(count: int, rules: tuple[_Rule, ...]) -> tuple[int, ...]:
    """Add one lane at a time, and keep only the best prefixes.

    Sorting by side is not enough, because successive partitions can divide the same nodes in different ways.
    """
    width = max(1, SEARCH_EFFORT // (count * count * len(rules)))
    prefixes = [_Prefix(0, 0, 0, (), (None,) * len(rules))]
    for _ in range(count):
        best: dict[object, _Prefix] = {}
        for prefix in prefixes:
            for longer in _extensions(prefix, count, rules):
                key = (frozenset(longer.lanes), longer.sides)  # The cost of the remaining lanes depends only on this.
                best[key] = min(longer, best.get(key, longer))
        prefixes = nsmallest(width, best.values())
    return prefixes[0].lanes


def _extensions(prefix: _Prefix, count: int, rules: Sequence[_Rule]) -> Iterator[_Prefix]:
    placed = set(prefix.lanes)
    open_links = [sum((a in placed) != (b in placed) for a, b in rule.links) for rule in rules]
    remaining = [lane for lane in range(count) if lane not in placed]
    unfinished = [{rule.homes[lane] for lane in remaining} for rule in rules]
    for skipped, lane in enumerate(remaining):
        crossings = prefix.crossings
        splits = prefix.splits
        sides = list(prefix.sides)
        for number, rule in enumerate(rules):
            home = rule.homes[lane]
            if home is None:
                continue
            if sides[number] not in (None, home):
                crossings += open_links[number]
                splits += sides[number] in unfinished[number]
            sides[number] = home
        yield _Prefix(crossings, splits, prefix.swaps + skipped, (*prefix.lanes, lane), tuple(sides))
