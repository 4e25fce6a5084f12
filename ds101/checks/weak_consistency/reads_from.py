"""The reads-from relation, which matches each read in a history with the write whose value it returned.

The match is unique only if no value is written to the same key twice. Otherwise, `Ambiguous` is raised.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ds101.checks.fields import format_key, format_value
from ds101.checks.linearizability.impossible_reads import HINTS, find_impossible_read
from ds101.checks.linearizability.operations import Item, by_key, items_of, operations_of
from ds101.checks.maps import Delete, Map
from ds101.checks.model import Model
from ds101.checks.registers import Cas, Read, Write
from ds101.checks.result import CheckResult, broken
from ds101.errors import Mistake
from ds101.history import Operation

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
    """

    items: Sequence[Item]
    key: Sequence[Hashable]
    writes: frozenset[int]
    reads: frozenset[int]
    source: dict[int, int] = field(default_factory=dict)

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
    items = [item for item in items if item.completed or not isinstance(item.request, Read)]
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
    return accesses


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
