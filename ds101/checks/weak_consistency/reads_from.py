"""The reads-from relation, which matches each read in a history with the write whose value it returned.

The match is unique only if no value is written to the same key twice. Otherwise, `Ambiguous` is raised.
"""

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ds101.checks.fields import format_key, format_value
from ds101.checks.linearizability.check import linearizable
from ds101.checks.linearizability.impossible_reads import HINTS, find_impossible_read
from ds101.checks.linearizability.operations import Item, by_key, has_result, items_of, left_out, operations_of
from ds101.checks.maps import Delete, Map
from ds101.checks.model import Model
from ds101.checks.registers import Cas, Read, Write
from ds101.checks.result import CheckResult, broken, inconclusive
from ds101.errors import Mistake
from ds101.history import Operation
from ds101.text import counted
from ds101.verdict import Verdict

INITIAL = -1  # The source of a read that returned the initial value.


class Ambiguous(Exception):
    """A read returned a value that more than one write may have written."""


class ThinAirRead(Exception):
    """A read returned a value that was never written."""

    def __init__(self, operation: Operation, value: Any) -> None:
        super().__init__(operation, value)
        self.operation, self.value = operation, value


@dataclass(frozen=True)
class Accesses:
    """The reads and writes of a history. A successful compare-and-set counts as both.

    Attributes:
        items: The operations, in order of invocation.
        key: The key of each item.
        writes: The indexes of the items that write.
        reads: The indexes of the items that read.
        source: For each read, the index of the write that it observed, or `INITIAL`.
        unmatched: The compare-and-sets that read a value, but are not in `reads`: those that were refused, and those
            that have no reply although a read observed their writes.
    """

    items: Sequence[Item]
    key: Sequence[Hashable]
    writes: frozenset[int]
    reads: frozenset[int]
    source: dict[int, int] = field(default_factory=dict)
    unmatched: list[Item] = field(default_factory=list)

    def clients(self) -> list[str]:
        """Return the clients in the order of their first invocation."""
        return list(dict.fromkeys(item.client for item in self.items))


def accesses_of(history: Iterable[Operation], model: Model) -> Accesses:
    """Match the reads of a history with its writes, leaving out reads whose outcome is unknown.

    Raises:
        Ambiguous: If a read matches more than one write.
        ThinAirRead: If a read matches no write.
        Mistake: If an operation is neither a read nor a write.
    """
    items = items_of(operations_of(history), model)
    # A read without a result can neither violate a guarantee nor affect another operation.
    items = [item for item in items if has_result([item]) or not isinstance(item.request, Read)]
    refused = [item for item in items if isinstance(item.request, Cas) and item.reply is False]
    items = [item for item in items if not (isinstance(item.request, Cas) and item.reply is False)]
    for item in items:
        if not isinstance(item.request, Read | Write | Cas | Delete):
            raise Mistake(
                f"{type(item.request).__name__} is neither a read nor a write, and this check supports only those. "
                "Use a Register or a Map as the model."
            )
    key = [model.key(item.request) for item in items]
    writes = frozenset(i for i, item in enumerate(items) if not isinstance(item.request, Read))
    reads = frozenset(i for i, item in enumerate(items) if item.completed and isinstance(item.request, Read | Cas))
    accesses = Accesses(items, key, writes, reads)
    writers: dict[tuple[Hashable, Any], list[int]] = {}
    for index in sorted(writes):
        writers.setdefault((key[index], _written(items[index])), []).append(index)
    stored = dict(model.initial) if isinstance(model, Map) else None
    ambiguous = ""
    for index in sorted(reads):
        value = _value_read(items[index])
        sources = [source for source in writers.get((key[index], value), []) if source != index]
        if value == (model.initial if stored is None else stored.get(items[index].request.key)):
            sources.append(INITIAL)
        if not sources:
            raise ThinAirRead(items[index].operation, value)
        if len(sources) > 1 and not ambiguous:  # A later read of an unwritten value still settles the verdict.
            where = "" if key[index] is None else f" on {format_key(key[index])}"
            ambiguous = (
                f"{format_value(value)}{where} was written more than once (counting the initial value), so it is "
                "unclear which write a read observed. Use a unique value for every write."
            )
        accesses.source[index] = sources[0]
    if ambiguous:
        raise Ambiguous(ambiguous)
    observed = [items[source] for source in set(accesses.source.values()) - {INITIAL}]
    accesses.unmatched.extend(refused + [it for it in observed if isinstance(it.request, Cas) and not it.completed])
    return accesses


def qualified_pass(result: CheckResult, accesses: Accesses, history: Sequence[Operation], model: Model) -> CheckResult:
    """Count what a pass left out. It is inconclusive if an unmatched compare-and-set could have read a stale value."""
    # Linearizability implies every weaker guarantee, and its check uses all replies.
    if accesses.unmatched and linearizable(history, model).verdict is not Verdict.HOLDS:
        return inconclusive(
            f"This check cannot tell whether {counted(len(accesses.unmatched), 'compare-and-set operation')} without "
            "a successful reply read a stale value. The other operations satisfy it."
        )
    return replace(result, headline=result.headline + left_out(history, accesses.items))


def explain_thin_air(read: Operation, history: Sequence[Operation], model: Model) -> CheckResult:
    """Return the result for a read that matches no write. It names a failed write if that is the value's source."""
    found = find_impossible_read(history, by_key(items_of(history, model), model), model, real_time=False)
    if found is not None and found.cause == "failed":
        return replace(broken(found.explanation, evidence=found.item.operation), hint=found.hint)
    result = broken(f"{read.client}'s {model.label(read)} observed a value that was never written.", evidence=read)
    return replace(result, hint=HINTS["never"])


def _written(item: Item) -> Any:
    match item.request:
        case Write(value):
            return value
        case Cas(_, new):
            return new
    return None


def _value_read(item: Item) -> Any:
    return item.request.old if isinstance(item.request, Cas) else item.reply
