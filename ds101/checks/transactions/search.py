"""The search for an order of transactions, for the cases that the dependency graph leaves open.

A register does not reveal its version order, which makes the problem NP-complete. The search therefore starts from a
plausible order and repairs it. Each defect, such as a write between a read and its source, has a few possible repairs,
and every valid order contains one of them. A repair that would close a cycle is impossible. If one repair remains it
is inferred, and if several remain the search guesses. If none remains, the latest guess that contributed to the
cycles is reversed (conflict-directed backjumping), and if no guess contributed, there is no valid order.

Undoing a guess removes arcs but keeps the order, so unrelated repairs survive a backjump. An indeterminate transaction
needs no special case, because committing after all others is the same as not committing.
"""

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import pairwise
from math import inf

from ds101.checks.budget import Budget
from ds101.checks.transactions.graph import DependencyGraph, Events
from ds101.checks.transactions.order import Arc, Probe, TopologicalOrder, topological_sort
from ds101.checks.transactions.reads import INITIAL, Read
from ds101.checks.transactions.records import SNAPSHOT_ISOLATION, STRICT_SERIALIZABLE, WEAK_LEVELS, Edge, Witness

MAX_COMPARED_REPAIRS = 3  # Per guess. A value that was written often can have many more repairs.
BYTES_PER_ARC, BYTES_PER_REFERENCE = 600, 40  # estimates for the memory budget
Defect = Callable[[], list[Arc]]  # returns the possible repairs, or nothing if the defect has disappeared


@dataclass(frozen=True)
class Refutation:
    """Proof that no order is valid: one of these arcs is required, but each closes a cycle with its path."""

    cases: list[tuple[Arc, list[Arc]]]


def find_order(graph: DependencyGraph, budget: Budget) -> Witness | Refutation | None:
    """Return a valid order or a refutation, or None if the budget runs out. The graph must have no forbidden cycle."""
    steps_left = budget.steps
    for separate_snapshots, assumptions in _shortcuts(graph):
        search = _Search(graph, separate_snapshots, assumptions)
        if isinstance(witness := search.run(steps_left // 2, budget.megabytes), list):
            return witness
        steps_left -= search.steps
    return _Search(graph, graph.rules.level == SNAPSHOT_ISOLATION, []).run(steps_left, budget.megabytes)


def _shortcuts(graph: DependencyGraph) -> Iterator[tuple[bool, list[Edge]]]:
    """Yield stronger requirements to try first: whether snapshots are separate events, and extra edges.

    Most databases commit in real-time order even if they do not promise it, and assuming so confines each repair to
    the few transactions that were concurrent. An order found this way is valid, but a refutation proves nothing.
    """
    level = graph.rules.level
    if level in (*WEAK_LEVELS, STRICT_SERIALIZABLE) or graph.rules.lists.issuperset(graph.versions):
        return
    writers = sorted({writer for versions in graph.versions.values() for writer in versions.writers})
    all_transactions = graph.time_edges(graph.included)
    only_commits = [edge._replace(kind="assumed") for edge in graph.time_edges(writers)]
    for assumptions in (all_transactions, only_commits):
        yield False, assumptions
        if level == SNAPSHOT_ISOLATION:
            yield True, assumptions
    if not graph.rules.session:
        yield level == SNAPSHOT_ISOLATION, list(graph.session_edges(overlapping=True))


class _Search:
    def __init__(self, graph: DependencyGraph, separate_snapshots: bool, assumptions: list[Edge]) -> None:
        self.graph, self.level = graph, graph.rules.level
        self.events = Events.of(graph, separate_snapshots)
        self.snapshot = self.events.snapshot
        self.arcs = self.events.arcs(graph.edges + assumptions)
        self.steps = self.memory = 0
        # The arcs by the latest guess that they depend on. Each list but the first starts with that guess.
        self.trail: list[list[Arc]] = [[]]
        self.keys: dict[int, dict[Hashable, None]] = defaultdict(dict)  # The keys to check again when an event moves.
        self.unchecked: dict[Hashable, None] = {}
        for key, versions in graph.versions.items():
            readers = [] if key in graph.rules.lists else [read.reader for read in versions.reads]
            if readers or separate_snapshots:
                self.unchecked[key] = None
                for index in [*readers, *versions.writers]:
                    self.keys[index][key] = None

    def run(self, max_steps: int, megabytes: int) -> Witness | Refutation | None:
        events = topological_sort(sorted(range(len(self.events.vertex)), key=self._likely_time), self.arcs)
        if events is None:
            return None
        self.order = TopologicalOrder(events, self.arcs)
        self.position = self.order.position
        while self.unchecked:
            keys, self.unchecked = self.unchecked, {}
            defects = [(key, defect) for key in keys for defect in self._defects(key)]
            for key, defect in defects:
                self.unchecked[key] = None
                if (repairs := defect()) and (refutation := self._repair(repairs)):
                    return refutation
                self.steps, self.order.steps = self.steps + self.order.steps + 1 + len(repairs), 0
                if self.steps > max_steps or self.memory > megabytes << 20:
                    return None
        return self._witness()

    def _likely_time(self, event: int) -> float:
        """Guess when an event happened. Hubs and indeterminate transactions come as late as the arcs allow."""
        index = self.events.vertex[event]
        return self.graph.transactions[index].ended if index < len(self.graph.transactions) else inf

    def _defects(self, key: Hashable) -> Iterator[Defect]:
        """Yield the defects of one key in the current order."""
        versions, position, snapshot = self.graph.versions[key], self.position, self.snapshot
        self.steps += len(versions.writers) + len(versions.reads)
        writers = sorted(versions.writers, key=position.__getitem__)
        for first, second in pairwise(writers):
            if position[snapshot[second]] < position[first]:
                yield partial(self._separate_writers, key, first, second)
        if key in self.graph.rules.lists:
            return
        installed = listed = 0
        latest = {self.graph.rules.initial[key]: 0}  # for each value, how many writers had committed when it was set
        for read in sorted(versions.reads, key=lambda read: position[snapshot[read.reader]]):
            while installed < len(writers) and position[writers[installed]] < position[snapshot[read.reader]]:
                latest[versions.writers[writers[installed]]] = installed + 1
                installed += 1
            if self.level in WEAK_LEVELS or not installed:
                if read.value not in latest:
                    yield partial(self._restore_read, key, read, None)
            elif latest.get(read.value) != installed:
                # Listing every overwriter for every read would be quadratic, so those in the middle are listed once.
                first = latest.get(read.value, installed - 1)
                for place in dict.fromkeys([first, *range(max(first, listed), installed), installed - 1]):
                    yield partial(self._restore_read, key, read, writers[place])
                listed = installed

    def _separate_writers(self, key: Hashable, first: int, second: int) -> list[Arc]:
        """List the repairs for two concurrent writers of a key: one must commit before the other's snapshot."""
        values = self.graph.versions[key].writers
        repairs = [self.events.arc(Edge("ww", a, b, key, values[b])) for a, b in ((first, second), (second, first))]
        return [] if any(self.position[arc.tail] < self.position[arc.head] for arc in repairs) else repairs

    def _restore_read(self, key: Hashable, read: Read, overwriter: int | None) -> list[Arc]:
        """List the repairs for a read: it precedes the overwriter, or a writer of its value comes between the two."""
        versions, position = self.graph.versions[key], self.position
        read_at = position[self.snapshot[read.reader]]
        edges = []
        if overwriter is not None:
            if read_at < position[overwriter]:
                return []
            edges.append(Edge("rw", read.reader, overwriter, key, versions.writers[overwriter]))
        self.steps += len(versions.sources[read.value])
        for source in versions.sources[read.value]:
            if source in (INITIAL, read.reader):
                continue
            if read_at < position[source]:
                edges.append(Edge("wr", source, read.reader, key, read.value))
            elif overwriter is not None and position[source] < position[overwriter]:
                edges.append(Edge("ww", overwriter, source, key, read.value))
            else:
                return []
        repairs = [self.events.arc(edge) for edge in edges]
        if read.source is None:  # these edges are not certain enough to be reported as a cycle
            for arc, edge in zip(repairs, edges, strict=True):
                arc.edge = edge._replace(kind="assumed")
            repairs[1:] = sorted(repairs[1:], key=lambda arc: position[arc.tail] - position[arc.head])
        return repairs

    def _repair(self, repairs: list[Arc]) -> Refutation | None:
        """Apply one of the repairs, or backjump if all of them are impossible."""
        possible: list[tuple[Arc, Probe]] = []
        impossible: list[tuple[Arc, list[Arc]]] = []
        for arc in repairs:
            probe = self.order.probe(arc)
            if probe.obstacle:
                impossible.append((arc, probe.obstacle))
            else:
                possible.append((arc, probe))
            if len(possible) == MAX_COMPARED_REPAIRS:
                break
        if not possible:
            return self._backjump(impossible)
        arc, probe = min(possible, key=self._cost)
        if len(possible) > 1:
            arc.guesses = frozenset([len(self.trail)])
            self.trail.append([])
        else:
            arc.premises = tuple(premise for _, path in impossible for premise in path)
            arc.guesses = _guesses(arc.premises)
        self._add(arc, probe)
        return None

    def _cost(self, repair: tuple[Arc, Probe]) -> tuple[bool, int]:
        """Rank a guess: avoid ordering writes against real time, and then move as few events as possible."""
        arc, probe = repair
        before, after = (self.graph.transactions[self.events.vertex[event]] for event in (arc.tail, arc.head))
        return arc.edge is not None and arc.edge.kind == "ww" and after.ended < before.began, len(probe.moved)

    def _backjump(self, cases: list[tuple[Arc, list[Arc]]]) -> Refutation | None:
        premises = tuple(premise for _, path in cases for premise in path)
        while guesses := _guesses(premises):
            latest = max(guesses)
            guess = self.trail[latest][0]
            while len(self.trail) > latest:
                for arc in self.trail.pop():
                    self.order.remove(arc)
            edge = Edge("assumed", self.events.vertex[guess.head], self.events.vertex[guess.tail])
            opposite = Arc(guess.head, guess.tail, edge, guesses - {latest}, premises)
            probe = self.order.probe(opposite)
            if not probe.obstacle:
                self._add(opposite, probe)
                return None
            cases, premises = [(opposite, probe.obstacle)], (opposite, *probe.obstacle)
        return Refutation(cases)

    def _add(self, arc: Arc, probe: Probe) -> None:
        self.order.add(arc, probe)
        self.trail[max(arc.guesses, default=0)].append(arc)
        self.steps += len(arc.guesses) + len(arc.premises)
        self.memory += BYTES_PER_ARC + BYTES_PER_REFERENCE * (len(arc.guesses) + len(arc.premises))
        for event in probe.moved:
            keys = self.keys[self.events.vertex[event]]
            self.unchecked.update(keys)
            self.steps += len(keys)

    def _witness(self) -> Witness:
        included = set(self.graph.included)
        witness: Witness = []
        snapshots: dict[int, int] = {}
        for event in self.order:
            snapshot = snapshots.setdefault(self.events.vertex[event], len(witness))
            if event in included:
                witness.append((event, snapshot))
        return witness


def _guesses(arcs: Sequence[Arc]) -> frozenset[int]:
    return frozenset[int]().union(*(arc.guesses for arc in arcs))
