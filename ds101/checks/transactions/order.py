"""Directed graphs of events: a topological order that is repaired as arcs are added, and short cycles.

>>> order = TopologicalOrder([0, 1, 2], [Arc(0, 1)])
>>> order.add(Arc(2, 1), order.probe(Arc(2, 1)))
>>> list(order)
[0, 2, 1]
>>> [(arc.tail, arc.head) for arc in order.probe(Arc(1, 2)).obstacle]
[(2, 1)]

Nothing here is recursive, because paths can be as long as the history.
"""

from collections import deque
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

from ds101.checks.transactions.records import Edge

GAP = 1 << 256  # The distance between neighboring positions, which allows many insertions before renumbering.
CYCLE_SEARCH_PASSES = 10  # The work allowed for finding a shorter cycle, as a multiple of the graph's size.
CYCLE_SEARCH_MINIMUM = 100_000  # This many steps find the shortest cycle of a small graph.


@dataclass(slots=True, eq=False)
class Arc:
    """The event `tail` precedes the event `head`.

    Attributes:
        edge: The dependency that this arc stands for, if any.
        guesses: The search's guesses on which this arc depends.
        premises: The arcs from which the search inferred this one.
    """

    tail: int
    head: int
    edge: Edge | None = None
    guesses: frozenset[int] = frozenset()
    premises: tuple[Arc, ...] = ()


class Probe(NamedTuple):
    """The effect of adding an arc: it closes a cycle with the path `obstacle`, or it moves the events in `moved`."""

    obstacle: list[Arc]
    moved: list[int]
    forward: bool = False


def topological_sort(preferred: Sequence[int], arcs: Sequence[Arc]) -> list[int] | None:
    """Return the events in the preferred order, each preceded by its ancestors, or None if there is a cycle."""
    order, on_cycle = _depth_first(preferred, arcs)
    return order if on_cycle is None else None


def _depth_first(preferred: Sequence[int], arcs: Sequence[Arc]) -> tuple[list[int], int | None]:
    """Sort topologically until a cycle is found, and return the order so far and an event on that cycle."""
    parents: list[list[int]] = [[] for _ in preferred]
    for arc in arcs:
        parents[arc.head].append(arc.tail)
    order: list[int] = []
    finished: dict[int, bool] = {}
    for root in preferred:
        stack = [] if root in finished else [root]
        while stack:
            event = stack[-1]
            finished[event] = not parents[event]
            if finished[event]:
                order.append(stack.pop())
            elif (parent := parents[event].pop()) not in finished:
                stack.append(parent)
            elif not finished[parent]:
                return order, parent
    return order, None


def short_cycle(size: int, arcs: Sequence[Arc], counts: Callable[[Arc], bool]) -> list[Arc]:
    """Return a cycle with few counted arcs, or an empty list if there is none.

    Finding the very shortest cycle takes quadratic time, so in a large graph this stops after a linear amount of work.
    """
    acyclic, on_cycle = _depth_first(range(size), arcs)
    if on_cycle is None:
        return []
    outgoing: list[list[tuple[Arc, bool]]] = [[] for _ in range(size)]
    for arc in arcs:
        outgoing[arc.tail].append((arc, counts(arc)))
    best: list[Arc] = []
    best_length = len(arcs) + 1
    steps_left = CYCLE_SEARCH_MINIMUM + CYCLE_SEARCH_PASSES * len(arcs)
    for start in [on_cycle, *sorted(set(range(size)).difference(acyclic))]:
        reached: dict[int, Arc] = {}
        queue = deque((int(counted), arc) for arc, counted in sorted(outgoing[start], key=lambda pair: pair[1]))
        while queue and queue[0][0] < best_length:
            length, arc = queue.popleft()
            steps_left -= 1
            if arc.head in reached:
                continue
            reached[arc.head] = arc
            if arc.head == start:
                best, best_length = [arc], length
                while best[-1].tail != start:
                    best.append(reached[best[-1].tail])
                break
            steps_left -= len(outgoing[arc.head])
            for following, counted in outgoing[arc.head]:
                (queue.append if counted else queue.appendleft)((length + counted, following))
        if best_length <= 2 or steps_left < 0:
            break
    return best[::-1]


class TopologicalOrder:
    """An acyclic graph with its events in a linked list, in which `position` increases along every arc."""

    def __init__(self, events: Sequence[int], arcs: Sequence[Arc]) -> None:
        self.steps = 0  # the work done so far
        self._outgoing: list[list[Arc]] = [[] for _ in events]
        self._incoming: list[list[Arc]] = [[] for _ in events]
        self._first, self._last = len(events), len(events) + 1  # sentinels
        self._next, self._previous, self.position = ([0] * (len(events) + 2) for _ in range(3))
        self._link([self._first, *events, self._last])
        self._renumber()
        for arc in arcs:
            self._outgoing[arc.tail].append(arc)
            self._incoming[arc.head].append(arc)

    def __iter__(self) -> Iterator[int]:
        event = self._first
        while (event := self._next[event]) != self._last:
            yield event

    def probe(self, arc: Arc) -> Probe:
        """Find out what adding an arc would do.

        Either the head's descendants move behind the tail, or the tail's ancestors move ahead of the head. Both sets
        are explored in turns and the first one to be complete is chosen, so the cost is that of the smaller one.
        """
        position = self.position
        low, high = position[arc.head], position[arc.tail]
        if high < low:
            return Probe([], [])
        descendants: dict[int, Arc] = {arc.head: arc}
        ancestors: dict[int, Arc] = {arc.tail: arc}
        forward = self._explore(descendants, low, high, forward=True)
        backward = self._explore(ancestors, low, high, forward=False)
        while True:
            for search, reached, opposite in ((backward, ancestors, descendants), (forward, descendants, ancestors)):
                self.steps += 1
                event = next(search, None)
                if event is None:
                    return Probe([], list(reached), forward=search is forward)
                if event in opposite:
                    return Probe(_path_through(event, descendants, ancestors, arc), [])

    def _explore(self, reached: dict[int, Arc], low: int, high: int, *, forward: bool) -> Iterator[int]:
        """Search breadth first between two positions, record how each event was reached, and yield after every arc."""
        queue = deque(reached)
        while queue:
            for arc in (self._outgoing if forward else self._incoming)[queue.popleft()]:
                event = arc.head if forward else arc.tail
                if event not in reached and low <= self.position[event] <= high:
                    reached[event] = arc
                    queue.append(event)
                yield event

    def add(self, arc: Arc, probe: Probe) -> None:
        """Add an arc, given a current probe of it that found no obstacle."""
        self._outgoing[arc.tail].append(arc)
        self._incoming[arc.head].append(arc)
        if not probe.moved:
            return
        moved = sorted(probe.moved, key=self.position.__getitem__)
        for event in moved:
            self._link([self._previous[event], self._next[event]])
        left = arc.tail if probe.forward else self._previous[arc.head]
        right = self._next[left]
        self._link([left, *moved, right])
        gap = (self.position[right] - self.position[left]) // (len(moved) + 1)
        for number, event in enumerate(moved, start=1):
            self.position[event] = self.position[left] + number * gap
        if not gap:
            self.steps += len(self.position)
            self._renumber()

    def remove(self, arc: Arc) -> None:
        """Remove an arc. The order stays as it is."""
        self._outgoing[arc.tail].remove(arc)
        self._incoming[arc.head].remove(arc)

    def _link(self, events: Sequence[int]) -> None:
        for left, right in pairwise(events):
            self._next[left], self._previous[right] = right, left

    def _renumber(self) -> None:
        for number, event in enumerate([self._first, *self, self._last]):
            self.position[event] = number * GAP


def _path_through(event: int, descendants: dict[int, Arc], ancestors: dict[int, Arc], arc: Arc) -> list[Arc]:
    """Return the path from the arc's head to its tail, through the event at which the two searches met."""
    path = []
    current = event
    while current != arc.head:
        path.append(descendants[current])
        current = path[-1].tail
    path.reverse()
    while event != arc.tail:
        path.append(ancestors[event])
        event = path[-1].head
    return path
