"""The dependency graph: the edges between transactions that hold whatever the unknown version orders are.

The edges are Adya's: `ww` (overwrites), `wr` (reads from) and `rw` (reads a version that the other one overwrites),
plus `session` and `time` order. Where each of many transactions precedes each of many others, the edges go through a
*hub*, an extra vertex numbered after the transactions, which keeps the graph linear in the size of the history.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from ds101.checks.transactions.order import Arc
from ds101.checks.transactions.reads import INITIAL, AnomalyFound, ListMatcher, RegisterMatcher, Versions, match_reads
from ds101.checks.transactions.records import (
    READ_COMMITTED,
    READ_UNCOMMITTED,
    STRICT_SERIALIZABLE,
    Edge,
    Rules,
    Transaction,
    key_text,
)
from ds101.checks.transactions.uncommitted import DirtyListMatcher, DirtyRegisterMatcher


class DependencyGraph:
    """The known dependencies of a history.

    Raises:
        AnomalyFound: The reads alone violate the isolation level.
    """

    def __init__(self, transactions: Sequence[Transaction], rules: Rules) -> None:
        self.transactions, self.rules = transactions, rules
        self.size = len(transactions)  # the number of vertices, including hubs
        is_dirty = rules.level == READ_UNCOMMITTED
        matchers = (DirtyListMatcher, DirtyRegisterMatcher) if is_dirty else (ListMatcher, RegisterMatcher)
        self.included, self.versions = match_reads(transactions, rules, *matchers)
        self.edges: list[Edge] = []
        for key, versions in self.versions.items():
            self.edges += (edge for edge in self._data_edges(key, versions) if edge.before != edge.after)
        if rules.session or rules.level == STRICT_SERIALIZABLE:
            self.edges += self.session_edges(overlapping=rules.session)
        if rules.level == STRICT_SERIALIZABLE:
            self.edges += self.time_edges(self.included)

    def time_edges(self, indexes: Sequence[int]) -> list[Edge]:
        """Return edges that order each of these transactions before those that began after it had ended."""
        # At equal times a start sorts before an end, so the two transactions count as concurrent.
        events = [(self.transactions[index].began, False, index) for index in indexes]
        events += [(self.transactions[index].ended, True, index) for index in indexes]
        edges: list[Edge] = []
        hub: list[int] = []  # the latest hub, once there is one
        ended: list[int] = []
        for _, is_end, index in sorted(events):
            if is_end:
                ended.append(index)
                continue
            if ended:
                earlier, hub, ended = [*hub, *ended], [self._new_hub()], []
                edges += [Edge("time", before, hub[0]) for before in earlier]
            edges += [Edge("time", before, index) for before in hub]
        return edges

    def _new_hub(self) -> int:
        self.size += 1
        return self.size - 1

    def session_edges(self, *, overlapping: bool) -> Iterator[Edge]:
        """Order each transaction after its client's last committed one. An indeterminate one may commit much later.

        Without `overlapping`, a transaction that began before that one had ended is not ordered. Strict serializability
        needs the remaining edges where a client starts a transaction at the instant of its previous reply.
        """
        last_committed: dict[str, int] = {}
        for index in sorted(self.included, key=lambda index: self.transactions[index].began):
            transaction = self.transactions[index]
            previous = last_committed.get(transaction.client)
            if previous is not None and (overlapping or self.transactions[previous].ended <= transaction.began):
                yield Edge("session", previous, index)
            if transaction.outcome == "ok":
                last_committed[transaction.client] = index

    def _data_edges(self, key: Hashable, versions: Versions) -> Iterator[Edge]:
        writers, order = versions.writers, versions.order
        if self.rules.level == READ_UNCOMMITTED:
            updates = [(source, reader) for reader, _, source in versions.reads if source is not None]
            yield from (Edge("ww", *pair, key, writers[pair[1]]) for pair in [*versions.overwrites, *updates])
            return
        successor = dict(pairwise([INITIAL, *order]))
        latest = order[-1] if order else INITIAL
        observed = set(order)
        unordered = [writer for writer in writers if writer not in observed]
        for before, after in [*pairwise(order), *((latest, writer) for writer in unordered if order)]:
            yield Edge("ww", before, after, key, writers[after])
        readers: dict[int, dict[int, None]] = defaultdict(dict)
        for reader, value, source in versions.reads:
            if source is not None and reader not in readers[source]:
                readers[source][reader] = None
                if source != INITIAL:
                    yield Edge("wr", source, reader, key, value)
        if self.rules.level == READ_COMMITTED:
            return
        for source, group in readers.items():
            updaters = [reader for reader in group if reader in writers]
            if len(updaters) > 1:
                raise self._lost_update(key, source, updaters[:2])
            if source in successor:
                yield from self._overwritten(key, group, [successor[source]])
                continue
            later = unordered if source == latest else []
            if updaters:  # A transaction that reads a version and then writes the key installs the next version.
                yield from self._overwritten(key, group, updaters)
            yield from self._overwritten(key, updaters or group, later)

    def _overwritten(self, key: Hashable, readers: Iterable[int], writers: Sequence[int]) -> Iterator[Edge]:
        """Yield an `rw` edge from every reader to every writer."""
        readers = list(readers)
        if len(readers) > 1 and len(writers) > 1:
            hub = self._new_hub()
            yield from (Edge("rw", reader, hub, key) for reader in readers)
            readers = [hub]
        values = self.versions[key].writers
        yield from (Edge("rw", reader, writer, key, values[writer]) for reader in readers for writer in writers)

    def _lost_update(self, key: Hashable, source: int, updaters: list[int]) -> AnomalyFound:
        first, second = (key_text(self.transactions[index].client) for index in updaters)
        why = (
            f"lost update. Transactions of {first} and {second} read the same version of key {key_text(key)} and "
            "both wrote the key, so one of them missed the other's write."
        )
        return AnomalyFound("G-single", why, *([] if source == INITIAL else [source]), *updaters)


@dataclass(frozen=True)
class Events:
    """The points in time that are to be ordered: each transaction's commit, and its snapshot if that is separate.

    A vertex's commit has the vertex's own number. With separate snapshots, an `rw` edge leads from a snapshot to a
    commit and every other edge from a commit to a snapshot. A cycle of events is therefore a cycle of dependencies
    without two `rw` edges in a row, which is exactly what snapshot isolation forbids.
    """

    snapshot: list[int]  # the event at which each vertex reads
    vertex: list[int]  # the vertex that each event belongs to

    @classmethod
    def of(cls, graph: DependencyGraph, separate_snapshots: bool) -> Events:
        """Number the events. A transaction that only reads or only writes never needs more than one."""
        events = cls(list(range(graph.size)), list(range(graph.size)))
        if not separate_snapshots:
            return events
        for index in graph.included:
            transaction = graph.transactions[index]
            if transaction.outcome == "ok" and len({step.f == "r" for step in transaction.steps}) == 2:
                events.snapshot[index] = len(events.vertex)
                events.vertex.append(index)
        return events

    def arc(self, edge: Edge) -> Arc:
        """Return the order of two events that a dependency requires."""
        if edge.kind == "rw":
            return Arc(self.snapshot[edge.before], edge.after, edge)
        return Arc(edge.before, edge.after if edge.kind == "assumed" else self.snapshot[edge.after], edge)

    def arcs(self, edges: Iterable[Edge]) -> list[Arc]:
        """Return the arcs of these dependencies, and one from each separate snapshot to its commit."""
        own = [Arc(snapshot, commit) for commit, snapshot in enumerate(self.snapshot) if snapshot != commit]
        return own + [self.arc(edge) for edge in edges]
