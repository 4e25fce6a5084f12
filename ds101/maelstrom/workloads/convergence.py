"""The extra check that the replicas agree on the acknowledged writes, with the final reads that it needs.

Any write to a register may win, including one with an unknown outcome. A list must have every acknowledged element.
"""

from collections import defaultdict
from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import batched, combinations
from typing import Any, NamedTuple

from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.history import Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.workloads.base import MAX_STALE_READS, Finding, Requests
from ds101.maelstrom.workloads.evidence import step
from ds101.maelstrom.workloads.replies import shown
from ds101.text import counted

KEYS_PER_GROUP = 256
KEYS_PER_READ = 8
MAX_REPEATED_READS = 3 * MAX_STALE_READS  # requests per node and group

NAME = "replicas agree"
STATEMENT = "After the network heals, the replicas agree on the writes that they acknowledged."
NOT_STORED = "Is every write stored before it is acknowledged, and does it survive the faults of this test?"
NOT_REPLICATED = "Does each node send its writes to the other nodes?"
NOT_CONVERGED = "Are lost messages sent again? Does every node choose the same winner, whatever the order of arrival?"

Value = int | tuple[int, ...] | None


def _value(read: Any) -> Value:
    """Return a hashable value, in which 0 and an empty list are the same as null."""
    return (tuple(read) if isinstance(read, list) else read) or None


class Violation(NamedTuple):
    """A description of an anomaly, with the operations that prove it."""

    headline: str
    hint: str
    operations: list[Operation]


class Convergence:
    """The writes of the main phase, and what the final reads have returned so far.

    Args:
        history: The transactions of the main phase.
        nodes: The names of all nodes.
        is_usable: A function that tells whether a reply to a request is well formed and not an error.
    """

    def __init__(
        self, history: Iterable[Operation], nodes: Sequence[str], is_usable: Callable[[Body, Body], bool]
    ) -> None:
        self._history, self._nodes, self._is_usable = list(history), nodes, is_usable
        self._writers: defaultdict[int, dict[int, Operation]] = defaultdict(dict)  # by key and value
        self._acknowledged: dict[int, list[int]] = {}  # The key that was written last comes last.
        self._has_lists = False
        for operation in self._history:
            self._add_writes(operation)
        self._keys = list(reversed(self._acknowledged))
        self._reads: dict[str, defaultdict[int, list[Value]]] = {node: defaultdict(list) for node in nodes}

    def _add_writes(self, operation: Operation) -> None:
        for f, key, value in operation.request["txn"]:
            self._has_lists |= f == "append"
            if f != "r" and operation.outcome != "fail":
                self._writers[key][value] = operation
            if f != "r" and operation.outcome == "ok":
                self._acknowledged[key] = self._acknowledged.pop(key, [])
                self._acknowledged[key].append(value)

    def final_requests(self, node: str) -> Requests:
        """Read each key once, and then repeat the keys on which the nodes do not agree yet."""
        self._reads[node].clear()  # The runner may repeat the final phase.
        for keys in batched(self._keys, KEYS_PER_READ, strict=False):
            if not (yield from self._read(node, keys)):
                return
        for group in batched(self._keys, KEYS_PER_GROUP, strict=False):
            if not (yield from self._repeat(node, group)):
                return  # The keys that remain unsettled prevent a pass.

    def _repeat(self, node: str, group: Sequence[int]) -> Generator[Body, Body | None, bool]:
        """Read the unsettled keys of a group again, and return whether the next group is worth reading."""

        def all_have_read(key: int) -> bool:
            return all(reads[key] for reads in self._reads.values())

        for _ in range(MAX_REPEATED_READS):
            keys = [key for key in self._unsettled(group) if len(self._reads[node][key]) < MAX_STALE_READS]
            if not keys:
                return True
            # A key that a slower node has not read yet will probably be settled without more reads.
            keys.sort(key=lambda key: not all_have_read(key))
            if not (yield from self._read(node, keys[:KEYS_PER_READ])):
                return False
        return not all(map(all_have_read, group))

    def _read(self, node: str, keys: Sequence[int]) -> Generator[Body, Body | None, bool]:
        """Read some keys, and return whether the node replied."""
        request = Body("txn", txn=[["r", key, None] for key in keys])
        reply = yield request
        self._record(node, request, reply)
        return reply is not None

    def _record(self, node: str, request: Body, reply: Body | None) -> bool:
        if reply is None or not self._is_usable(request, reply):
            return False  # Such a reply settles no key, so it cannot contribute to a pass.
        for _, key, read in reply["txn"]:
            self._reads[node][key].append(_value(read))
        return True

    def _unsettled(self, keys: Sequence[int]) -> list[int]:
        """Return the keys that have no complete value which every node has returned."""
        return [key for key in keys if not set.intersection(*(self._complete(node, key) for node in self._nodes))]

    def _complete(self, node: str, key: int) -> set[Value]:
        """Return the values that a node returned and that account for the acknowledged writes."""
        return {value for value in set(self._reads[node][key]) if self._missing_write(key, value) is None}

    def _missing_write(self, key: int, value: Value) -> Operation | None:
        """Return an acknowledged transaction whose write a final value neither contains nor has overwritten."""
        acknowledged = self._acknowledged[key]
        if self._has_lists:
            elements = set(value) if isinstance(value, tuple) else set()
            missing = [element for element in acknowledged if element not in elements]
        else:
            missing = [] if value in self._writers[key] else acknowledged
        return self._writers[key][missing[-1]] if missing else None

    def check(self, final: Iterable[Operation]) -> Finding:
        """Check the final reads. Call this on a new instance, which has not recorded any reads itself."""
        last_reads: dict[tuple[str, int], Operation] = {}
        for operation in final:
            if self._record(operation.node, operation.request, operation.reply):
                last_reads |= {(operation.node, key): operation for _, key, _ in operation.request["txn"]}
        unsettled = self._unsettled(self._keys)
        violations = [violation for key in unsettled for violation in self._violations(key, last_reads)]
        if not violations:
            return Finding(NAME, replace(self._result_without_violation(unsettled), sentence=STATEMENT), is_extra=True)
        headline, hint, operations = min(violations, key=lambda violation: violation.hint != NOT_STORED)
        if hint == NOT_CONVERGED and not self._saw_remote_write(last_reads.values()):
            headline, hint = f"No node ever saw another node's write. {headline}", NOT_REPLICATED
        elif hint == NOT_CONVERGED:
            headline = f"The replicas ended with different values. {headline}"
        result = broken(headline, map(step, operations))
        return Finding(NAME, replace(result, sentence=STATEMENT, hint=hint), operations, is_extra=True)

    def _result_without_violation(self, unsettled: list[int]) -> CheckResult:
        if not self._keys:
            return inconclusive("No transaction with a write was acknowledged.")
        if unsettled:
            return inconclusive(f"Too few final reads succeeded to compare {counted(len(unsettled), 'key')}.")
        return holds(f"final reads of {counted(len(self._keys), 'written key')}")

    def _violations(self, key: int, last_reads: dict[tuple[str, int], Operation]) -> Iterator[Violation]:
        """Yield the violations on one key, using only the nodes that were read too often to be merely stale."""
        latest = {node: reads[key][-1] for node, reads in self._reads.items() if reads[key]}
        confirmed = [node for node in latest if len(self._reads[node][key]) >= MAX_STALE_READS]
        complete = {node: self._complete(node, key) for node in latest}

        def difference(first: str, second: str, *writes: Operation) -> Violation:
            values = " and ".join(f"{shown(latest[node])} on {node}" for node in (first, second))
            reads = [last_reads[first, key], last_reads[second, key]]
            return Violation(f"At the end, key {key} was {values}.", NOT_CONVERGED, [*writes, *reads])

        for node in confirmed:
            if complete[node] or not (write := self._missing_write(key, latest[node])):
                continue
            holders = [other for other in latest if self._missing_write(key, latest[other]) is not write]
            if holders:
                yield difference(holders[0], node, write)
            elif write.node in latest:
                ending = f"At the end, key {key} was {shown(latest[node])} on {node}, and no node had the write."
                yield Violation(f"An acknowledged write was lost. {ending}", NOT_STORED, [write, last_reads[node, key]])
        for first, second in combinations(confirmed, 2):
            if complete[first] and complete[second] and complete[first].isdisjoint(complete[second]):
                yield difference(first, second)
                return

    def _saw_remote_write(self, final: Iterable[Operation]) -> bool:
        return any(
            writer.node != operation.node
            for operation in (*self._history, *final)
            if operation.outcome == "ok"
            for f, key, read in operation.reply["txn"]
            if f == "r"
            for value in (read if isinstance(read, list) else [read])
            if (writer := self._writers[key].get(value))
        )
