"""The four session guarantees and causal consistency, which clients can rely on even while replicas differ.

>>> from ds101.checks.fields import Named
>>> from ds101.checks.registers import Register
>>> session = [
...     Operation("ada", "n1", Named("write", "x", (1,)), 0.0, 0.1, "ok"),
...     Operation("ada", "n2", Named("read", "x"), 0.2, 0.3, "ok", None),
... ]
>>> read_your_writes(session, Register()).verdict, monotonic_reads(session, Register()).verdict
(Verdict.BROKEN, Verdict.HOLDS)

Terry, Demers, Petersen, Spreitzer, Theimer and Welch (1994, "Session guarantees for weakly consistent replicated data")
define the guarantees in terms of the servers' state. Here they are checked against the clients' replies, as in Viotti
and Vukolić (2016, "Consistency in non-transactional distributed storage systems"). A guarantee is broken if no order of
the writes, and no choice of the writes that each read saw, explains all of one client's replies.

Each client is one session. Every write must have a unique value, or else reads cannot be matched with writes and the
result is inconclusive. A write whose outcome is unknown imposes no constraints until a read observes it. A history
in which no read completed is inconclusive too, and so is one with a refused compare-and-set, unless it is linearizable.
"""

from collections.abc import Iterable
from typing import get_args

from ds101.checks.disputed_times import confirms_verdict
from ds101.checks.fields import format_key
from ds101.checks.linearizability.operations import has_result, operations_of
from ds101.checks.model import Model
from ds101.checks.result import CheckResult, check, holds, inconclusive, nothing_checked
from ds101.checks.weak_consistency.causality import Contradiction, Pair, WriteOrder, contradiction
from ds101.checks.weak_consistency.explanation import explain_cycle
from ds101.checks.weak_consistency.reads_from import (
    Accesses,
    Ambiguous,
    ThinAirRead,
    accesses_of,
    explain_thin_air,
    qualified_pass,
)
from ds101.errors import Mistake
from ds101.history import Operation
from ds101.text import counted

READ_AFTER_WRITE: frozenset[Pair] = frozenset({("w", "r")})
READ_AFTER_READ: frozenset[Pair] = frozenset({("r", "r")})
WRITE_AFTER_WRITE: frozenset[Pair] = frozenset({("w", "w")})
WRITE_AFTER_READ: frozenset[Pair] = frozenset({("r", "w")})
ALL = READ_AFTER_WRITE | READ_AFTER_READ | WRITE_AFTER_WRITE | WRITE_AFTER_READ


@check(
    hint="Which replica served the read, and how could the client have detected that it was too far behind?",
    denial="Read-your-writes is violated: a client read an older value than the one that it had written.",
)
def read_your_writes(history: Iterable[Operation], model: Model, order: WriteOrder = "time") -> CheckResult:
    """After a client has written a value, it never reads an older one.

    Args:
        history: The operations. Every write must have a unique value.
        model: A `Register` or a `Map`.
        order: The rule for which writes are known to be older. With "time", a write is older than any that began after
            it ended, as when all writes go through one leader. With "client", it is older than the same client's later
            writes. With "none", only the reads determine the order.

    Returns:
        The result, which is inconclusive if a read matches more than one write.

    Raises:
        Mistake: If an operation is neither a read nor a write.
    """
    return _check_guarantee(history, model, READ_AFTER_WRITE, order)


@check(
    hint="Which replicas served the two reads, and what was the second one missing?",
    denial="Monotonic reads are violated: a client read an older value after a newer one.",
)
def monotonic_reads(history: Iterable[Operation], model: Model, order: WriteOrder = "time") -> CheckResult:
    """After a client has read a value, it never reads an older one.

    Args:
        history: The operations. Every write must have a unique value.
        model: A `Register` or a `Map`.
        order: The rule for which writes are known to be older. See `read_your_writes`.

    Returns:
        The result, which is inconclusive if a read matches more than one write.

    Raises:
        Mistake: If an operation is neither a read nor a write.
    """
    return _check_guarantee(history, model, READ_AFTER_READ, order)


@check(
    hint="How did the two writes reach that replica, and what keeps the second from overtaking the first?",
    denial="Monotonic writes are violated: one client's writes were observed out of order.",
)
def monotonic_writes(history: Iterable[Operation], model: Model) -> CheckResult:
    """All clients see each client's writes in the order in which it issued them.

    Args:
        history: The operations. Every write must have a unique value.
        model: A `Register` or a `Map`.

    Returns:
        The result. It is inconclusive if a read matches more than one write, or if a client's reads alternate between
        values, because such reads reveal nothing about the order of the writes.

    Raises:
        Mistake: If an operation is neither a read nor a write.
    """
    return _check_guarantee(history, model, READ_AFTER_READ | WRITE_AFTER_WRITE, "none", prerequisite=READ_AFTER_READ)


@check(
    hint="What had the writer read, and how could a replica that receives the write detect that it lacks that value?",
    denial="Writes-follow-reads is violated: a client saw a write, but missed a value that the writer had read.",
)
def writes_follow_reads(history: Iterable[Operation], model: Model) -> CheckResult:
    """After a client has seen a write, it also sees everything that the writer had read before that write.

    Args:
        history: The operations. Every write must have a unique value.
        model: A `Register` or a `Map`.

    Returns:
        The result, which is inconclusive in the same cases as for `monotonic_writes`.

    Raises:
        Mistake: If an operation is neither a read nor a write.
    """
    return _check_guarantee(history, model, READ_AFTER_READ | WRITE_AFTER_READ, "none", prerequisite=READ_AFTER_READ)


@check(
    hint="Which write depends on the other, and what would a replica need to know to delay the dependent one?",
    denial="Not causally consistent: a client saw a write, but missed an earlier write that it depends on.",
)
def causally_consistent(history: Iterable[Operation], model: Model) -> CheckResult:
    """All clients see causally related writes in causal order, but may see concurrent writes in different orders.

    This is causal memory (Ahamad, Neiger, Burns, Kohli and Hutto 1995, "Causal memory: definitions, implementation, and
    programming"). For each client, there must be an order of all writes and its own reads that respects causality, and
    in which each read returns the latest write. Causality is Lamport's happens-before relation (1978): each client's
    program order, plus an edge from each write to the reads that observed it.

    Args:
        history: The operations. Every write must have a unique value.
        model: A `Register` or a `Map`.

    Returns:
        The result, which is inconclusive if a read matches more than one write.

    Raises:
        Mistake: If an operation is neither a read nor a write.
    """
    return _check_guarantee(history, model, ALL, "none")


@confirms_verdict
def _check_guarantee(
    history: Iterable[Operation],
    model: Model,
    pairs: frozenset[Pair],
    order: WriteOrder,
    prerequisite: frozenset[Pair] | None = None,
) -> CheckResult:
    """Check the guarantee that `pairs` defines. It is inconclusive if the weaker `prerequisite` is already broken."""
    if order not in get_args(WriteOrder):
        raise Mistake(f"There is no order {order!r}. Use one of: {', '.join(get_args(WriteOrder))}.")
    operations = operations_of(history)
    try:
        accesses = accesses_of(operations, model)
    except Ambiguous as error:
        return inconclusive(str(error))
    except ThinAirRead as error:
        return explain_thin_air(error.operation, operations, model)
    if not has_result(accesses.items[index] for index in accesses.reads):
        return nothing_checked("no read returned a result")
    cycle = contradiction(accesses, pairs, order)
    if cycle is None:
        counts = counted(len(accesses.reads), "read"), counted(len(accesses.writes), "write")
        result = holds(f"{counts[0]}, {counts[1]}, {counted(len(accesses.clients()), 'client')}")
        return qualified_pass(result, accesses, operations, model)
    if prerequisite is not None:
        other = contradiction(accesses, prerequisite, order)
        if other is not None:
            return inconclusive(_non_monotonic_reads_message(accesses, other))
    return explain_cycle(accesses, cycle, model)


def _non_monotonic_reads_message(accesses: Accesses, cycle: Contradiction) -> str:
    read = accesses.items[cycle.read]
    of_key = "" if accesses.key[cycle.read] is None else f" of {format_key(accesses.key[cycle.read])}"
    return (
        f"{read.client}'s own reads{of_key} go back to an earlier value, so they cannot show the order in which other "
        "clients' writes arrived. Check monotonic reads first."
    )
