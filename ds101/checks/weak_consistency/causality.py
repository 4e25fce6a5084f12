"""The order of writes that clients' reads imply. A cycle in that order is a contradiction.

Operations are the nodes of a graph whose edges mean "precedes or is observed by". If a read returned one write although
another write to the same key precedes the read, then the other write must be the older one. That adds an edge, which
may imply further edges. The process repeats until it finds a cycle or nothing new.

For causal consistency, this is the search for the bad patterns of causal memory (Bouajjani, Enea, Guerraoui and Hamza
2017, "On verifying causal consistency"). A derived edge holds only in one client's view, so each client has its own
graph.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Literal

from ds101.checks.weak_consistency.reads_from import INITIAL, Accesses

Access = Literal["r", "w"]
Pair = tuple[Access, Access]  # Program order applies from a client's accesses of the first kind to those of the second.
WriteOrder = Literal["none", "client", "time"]


@dataclass(frozen=True, slots=True)
class Contradiction:
    """A read that returned an older write than one that its client must have seen. Operations are given by index.

    Attributes:
        read: The read.
        missed: The newer write.
        path: The path in the graph from the older write to the newer one. It is empty if the read returned the initial
            value.
        seen: The path from the newer write to the read. It is empty if the read returned a write that came after it.
        proving_reads: For each derived edge `(a, b)`, the read that proves that `a` is older than `b`.
    """

    read: int
    missed: int
    path: tuple[int, ...] = ()
    seen: tuple[int, ...] = ()
    proving_reads: dict[tuple[int, int], int] = field(default_factory=dict)


class Graph:
    """The precedence graph. Each node from `len(items)` on stands for a prefix of a client's or key's operations."""

    def __init__(self, accesses: Accesses, pairs: frozenset[Pair], order: WriteOrder) -> None:
        self.accesses = accesses
        self.before: list[list[int]] = [[] for _ in accesses.items]
        for index, source in sorted(accesses.source.items()):
            if source != INITIAL:
                self.before[index].append(source)
        for client in accesses.clients():
            own = [index for index, item in enumerate(accesses.items) if item.client == client]
            own_writes: frozenset[Pair] = frozenset({("w", "w")} if order == "client" else ())
            for first, second in sorted(pairs | own_writes):
                self._add_program_order(self._of_kind(own, first), self._of_kind(own, second))
        if order == "time":
            for key in dict.fromkeys(accesses.key):
                self._add_real_time_order([index for index in sorted(accesses.writes) if accesses.key[index] == key])

    def _of_kind(self, indices: Sequence[int], kind: Access) -> list[int]:
        chosen = self.accesses.reads if kind == "r" else self.accesses.writes
        return [index for index in indices if index in chosen]

    def _add_program_order(self, predecessors: Sequence[int], successors: Sequence[int]) -> None:
        """Order each operation before those that the same client began once it had ended."""
        self._chain(predecessors, successors, equal=True)

    def _add_real_time_order(self, writes: Sequence[int]) -> None:
        self._chain(writes, writes, equal=False)

    def _chain(self, predecessors: Sequence[int], successors: Sequence[int], *, equal: bool) -> None:
        """Add a chain of nodes, where the nth stands for the first n operations to end, to keep the graph sparse."""
        items = self.accesses.items
        ended = sorted((items[index].ended, index) for index in predecessors if items[index].completed)
        chain: list[int] = []
        for number, (_, index) in enumerate(ended):
            self.before.append([index, chain[-1]] if number else [index])
            chain.append(len(self.before) - 1)
        position = 0
        for index in successors:  # These are sorted by start time.
            began = items[index].began
            while position < len(ended) and (ended[position][0] < began or (equal and ended[position][0] == began)):
                position += 1
            last = position
            while last and ended[last - 1][1] >= index and items[ended[last - 1][1]].began == began:
                last -= 1  # Skip the operation itself, and later ones in the history that began at the same time.
            if last:
                self.before[index].append(chain[last - 1])

    def ancestors(self) -> list[int] | None:
        """Return each node's ancestors as a bit set, or None if the graph has a cycle."""
        waiting = [len(nodes) for nodes in self.before]
        after: list[list[int]] = [[] for _ in self.before]
        for node, nodes in enumerate(self.before):
            for other in nodes:
                after[other].append(node)
        ready = [node for node, count in enumerate(waiting) if not count]
        masks, done = [0] * len(self.before), 0
        while ready:
            node = ready.pop()
            done += 1
            mask = masks[node] | 1 << node
            for other in after[node]:
                masks[other] |= mask
                waiting[other] -= 1
                if not waiting[other]:
                    ready.append(other)
        return masks if done == len(self.before) else None

    def copy(self) -> Graph:
        """Return a copy to which edges can be added independently."""
        graph = Graph.__new__(Graph)
        graph.accesses, graph.before = self.accesses, [list(nodes) for nodes in self.before]
        return graph

    def _next_hops(self, end: int) -> dict[int, int]:
        """Map each ancestor of `end` to the next node on its shortest path to `end`."""
        next_hops: dict[int, int] = {}
        queue = [end]
        for node in queue:
            for other in self.before[node]:
                if other not in next_hops:
                    next_hops[other] = node
                    queue.append(other)
        return next_hops

    def has_path(self, start: int, end: int) -> bool:
        return start in self._next_hops(end)

    def path(self, start: int, end: int) -> tuple[int, ...]:
        """Return the operations on the shortest path from a node to one of its descendants."""
        next_hops = self._next_hops(end)
        nodes = [start]
        while len(nodes) == 1 or nodes[-1] != end:
            nodes.append(next_hops[nodes[-1]])
        return tuple(node for node in nodes if node < len(self.accesses.items))


def contradiction(accesses: Accesses, pairs: frozenset[Pair], order: WriteOrder) -> Contradiction | None:
    """Find a contradiction in some client's view. `pairs` selects the parts of program order that apply."""
    base = Graph(accesses, pairs, order)
    ancestors = base.ancestors()
    if ancestors is None:
        return _program_order_cycle(base)
    writes_by_key: dict[object, int] = {}
    for index in accesses.writes:
        writes_by_key[accesses.key[index]] = writes_by_key.get(accesses.key[index], 0) | 1 << index
    for client in accesses.clients():
        own = sorted(index for index in accesses.reads if accesses.items[index].client == client)
        result = _of_client(base, ancestors, own, writes_by_key)
        if result is not None:
            return result
    return None


def _of_client(
    base: Graph, ancestors: list[int], reads: Sequence[int], writes_by_key: dict[object, int]
) -> Contradiction | None:
    accesses, known, graph = base.accesses, ancestors, base.copy()
    proving_reads: dict[tuple[int, int], int] = {}
    while True:
        added_edge = False
        for read in reads:
            source = accesses.source[read]
            seen = known[read] & writes_by_key.get(accesses.key[read], 0)
            for write in _bits(seen & ~(1 << read) & ~(1 << source if source != INITIAL else 0)):
                if source == INITIAL:
                    return Contradiction(read, write, (), graph.path(write, read), proving_reads)
                if known[write] >> source & 1:
                    return Contradiction(read, write, graph.path(source, write), graph.path(write, read), proving_reads)
                if not known[source] >> write & 1 and (write, source) not in proving_reads:
                    graph.before[source].append(write)
                    proving_reads[write, source] = read
                    added_edge = True
        if not added_edge:
            return None
        updated = graph.ancestors()
        if updated is None:
            return _derived_cycle(graph, proving_reads)
        known = updated


def _bits(mask: int) -> Iterator[int]:
    while mask:
        low = mask & -mask
        yield low.bit_length() - 1
        mask ^= low


def _derived_cycle(graph: Graph, proving_reads: dict[tuple[int, int], int]) -> Contradiction:
    """Find a derived edge on a cycle. Edges that were added in the same round can form a cycle together."""
    for (older, newer), read in sorted(proving_reads.items()):
        if graph.has_path(newer, older):
            return Contradiction(read, older, graph.path(newer, older), graph.path(older, read), proving_reads)
    raise AssertionError("The cycle has no derived edge.")


def _program_order_cycle(graph: Graph) -> Contradiction:
    """Find a read that precedes the write that it returned, without using any derived edges."""
    for read, source in sorted(graph.accesses.source.items()):
        if source != INITIAL and graph.has_path(read, source):
            return Contradiction(read, source, graph.path(read, source))
    raise AssertionError("The cycle has no read.")
