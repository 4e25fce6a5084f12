"""Validate a witness by executing it. A history is reported to hold only if its witness passes.

This module is the executable definition of the isolation levels. It deliberately shares no logic with the dependency
graph or the search, so that a bug there cannot turn into a wrong "holds".
"""

from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterator, Sequence
from functools import partial
from math import inf
from typing import Any, NamedTuple

from ds101.checks.transactions.records import (
    READ_COMMITTED,
    READ_UNCOMMITTED,
    SNAPSHOT_ISOLATION,
    STRICT_SERIALIZABLE,
    Rules,
    Transaction,
    Witness,
)

NEVER = -1  # the position in the commit order of a transaction that does not commit


def replay(witness: Witness, transactions: Sequence[Transaction], rules: Rules) -> str | None:
    """Return the first reason why a witness is invalid, or None if it is valid."""
    check_reads = _check_dirty_reads if rules.level == READ_UNCOMMITTED else _check_reads
    for check in (_check_outcomes, check_reads, _check_sessions, _check_real_time):
        for problem in check(witness, transactions, rules):
            return problem
    return None


class _Store:
    """The committed versions of one key. A version of a list is stored as its length."""

    def __init__(self, initial: Any, is_list: bool) -> None:
        self.is_list = is_list
        self.elements = list(initial) if is_list else []
        self.commits = [0]  # for each version, the number of commits up to and including its own
        self.versions = [len(initial) if is_list else initial]
        self.ever = set(self.versions)

    def install(self, commit: int, writes: list[Any]) -> None:
        if self.is_list:
            self.elements += writes
        self.commits.append(commit)
        self.versions.append(len(self.elements) if self.is_list else writes[-1])
        self.ever.add(self.versions[-1])

    def returns(self, value: Any, snapshot: int, own_writes: list[Any]) -> bool:
        """Return whether a read of a snapshot, after the transaction's own writes, returns this value."""
        version = self.versions[bisect_right(self.commits, snapshot) - 1]
        if self.is_list:
            return list(value or ()) == self.elements[:version] + own_writes
        return bool(value == (own_writes[-1] if own_writes else version))

    def ever_held(self, value: Any) -> bool:
        if self.is_list:
            elements = list(value or ())
            return len(elements) in self.ever and elements == self.elements[: len(elements)]
        return value in self.ever


def _check_outcomes(witness: Witness, transactions: Sequence[Transaction], rules: Rules) -> Iterator[str]:
    commits = Counter(index for index, _ in witness)
    for index, transaction in enumerate(transactions):
        allowed = {"ok": (1,), "fail": (0,), "info": (0, 1)}[transaction.outcome]  # "info" is an unknown outcome.
        if commits[index] not in allowed:
            yield f"{transaction!r} commits {commits[index]} times"


def _check_reads(witness: Witness, transactions: Sequence[Transaction], rules: Rules) -> Iterator[str]:
    stores = {key: _Store(initial, key in rules.lists) for key, initial in rules.initial.items()}
    for committed, (index, snapshot) in enumerate(witness):
        transaction = transactions[index]
        oldest_snapshot = 0 if rules.level == SNAPSHOT_ISOLATION else committed
        if not oldest_snapshot <= snapshot <= committed:
            yield f"{transaction!r} reads from a snapshot that the isolation level does not allow"
        writes: dict[Hashable, list[Any]] = {}
        for step in transaction.steps:
            if step.f != "r":
                writes.setdefault(step.key, []).append(step.value)
            elif transaction.outcome == "ok":  # Otherwise, the client never learned what the read returned.
                store, own = stores[step.key], writes.get(step.key, [])
                may_be_stale = rules.level == READ_COMMITTED and not (own and rules.own_writes)
                if not ((may_be_stale and store.ever_held(step.value)) or store.returns(step.value, snapshot, own)):
                    yield f"{step!r} of {transaction.client} would return another value"
        for key, values in writes.items():
            if stores[key].commits[-1] > snapshot:  # The first committer wins, so that no update is lost.
                yield f"{transaction!r} writes a key that changed after its snapshot"
            stores[key].install(committed + 1, values)


def _check_dirty_reads(witness: Witness, transactions: Sequence[Transaction], rules: Rules) -> Iterator[str]:
    commit = {index: place for place, (index, _) in enumerate(witness)}
    writes: dict[tuple[Hashable, Any], list[_Write]] = defaultdict(list)
    for index, transaction in enumerate(transactions):
        last = {step.key: place for place, step in enumerate(transaction.steps) if step.f != "r"}
        for place, (f, key, value) in enumerate(transaction.steps):
            if f != "r":
                writes[key, value].append(_Write(commit.get(index, NEVER), place, place == last[key]))
    for index in commit:
        transaction = transactions[index]
        written = {step.key for step in transaction.steps if step.f != "r"}
        earlier: dict[Hashable, list[Any]] = {}  # the transaction's writes to each key that it has accessed
        for place, step in enumerate(transaction.steps):
            is_update = step.key in written and step.key not in earlier
            own = earlier.setdefault(step.key, [])
            if step.f != "r":
                own.append(step.value)
            elif transaction.outcome == "ok":
                required = own if rules.own_writes else []
                sources = partial(_visible, writes, step.key, commit[index], place)
                initial = rules.initial[step.key]
                if step.key in rules.lists:
                    is_valid = _is_dirty_list(list(step.value or ()), list(initial), required, sources)
                elif required:
                    is_valid = step.value == required[-1]
                else:
                    # Writes follow reads: a transaction that reads a final write and then overwrites it commits later.
                    is_valid = step.value == initial or any(
                        not (is_update and write.is_final and write.commit > commit[index])
                        for write in sources(step.value)
                    )
                if not is_valid:
                    yield f"{step!r} of {transaction.client} would return another value"


class _Write(NamedTuple):
    commit: int  # the position of its transaction in the commit order, or NEVER
    place: int  # its position in the transaction
    is_final: bool  # whether it is the transaction's last write to the key


def _visible(
    writes: dict[tuple[Hashable, Any], list[_Write]], key: Hashable, commit: int, place: int, value: Any
) -> Iterator[_Write]:
    """Yield the writes of a value that a dirty read can see, which are all but the reader's own later ones."""
    return (write for write in writes.get((key, value), ()) if write.commit != commit or write.place < place)


def _is_dirty_list(
    elements: list[Any], initial: list[Any], required: list[Any], sources: Callable[[Any], Iterator[_Write]]
) -> bool:
    """Return whether a dirty read can return a list. It may lack some appends, but not reorder committed ones."""
    appended = Counter(elements[len(initial) :])
    appends = {element: list(sources(element)) for element in appended}
    # An element that was appended more than once may come from any of those writes, so it reveals no order.
    committed = [writes[0] for writes in appends.values() if len(writes) == 1 and writes[0].commit != NEVER]
    return (
        elements[: len(initial)] == initial
        and elements[len(elements) - len(required) :] == required  # `[-0:]` would be the whole list.
        and all(count <= len(appends[element]) for element, count in appended.items())
        and committed == sorted(committed)
    )


def _check_sessions(witness: Witness, transactions: Sequence[Transaction], rules: Rules) -> Iterator[str]:
    if not rules.session and rules.level != STRICT_SERIALIZABLE:
        return
    sessions = defaultdict(list)
    for commit, (index, snapshot) in enumerate(witness, start=1):
        sessions[transactions[index].client].append((transactions[index].began, index, snapshot, commit))
    for session in sessions.values():
        previous_commit, previous_end = 0, -inf
        for began, index, snapshot, commit in sorted(session):
            # Even without sessions, strict serializability orders a client's transactions that do not overlap.
            must_follow = rules.session or previous_end <= began
            if snapshot < previous_commit and must_follow:
                yield f"{transactions[index]!r} does not follow the previous transaction of its session"
            if transactions[index].outcome == "ok":  # One with an unknown outcome may commit after the client's next.
                previous_commit, previous_end = commit, transactions[index].ended


def _check_real_time(witness: Witness, transactions: Sequence[Transaction], rules: Rules) -> Iterator[str]:
    if rules.level != STRICT_SERIALIZABLE:
        return
    latest_start = -inf
    for index, _ in witness:
        if transactions[index].ended < latest_start:
            yield f"{transactions[index]!r} follows a transaction that began after it had ended"
        latest_start = max(latest_start, transactions[index].began)
