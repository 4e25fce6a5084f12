"""Reads of a value that nobody wrote, that only a failed write wrote, or that was written only after the read.

The search can refute such a read only by trying every order of the operations before it, and each unknown outcome
doubles their number. Comparing the values first finds the read at once, and also tells the user where to look.
"""

from collections.abc import Hashable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from math import inf
from typing import Any, Literal

from ds101.checks.fields import format_key, format_value, short_text
from ds101.checks.linearizability.operations import Item, items_of
from ds101.checks.linearizability.value_sources import INITIALLY, NEVER, observations, sources_of
from ds101.checks.model import Model
from ds101.checks.objects import Add, Counter, Dequeue
from ds101.checks.registers import Cas, Write
from ds101.checks.unknown import UNKNOWN
from ds101.checks.values import hashable
from ds101.draw.timeline import clock
from ds101.history import Operation

Cause = Literal["never", "failed", "late"]
RECORD_AS_INFO = "After a timeout, the outcome is unknown, so record it as :info instead of :fail."
HINTS: Mapping[Cause, str] = {
    "never": "Where could this value have come from? Is a write missing from the history, or was the value there "
    "before the history began? In that case, give the model that initial value (--initial on the command line).",
    "failed": f"A failure promises that the operation had no effect. Was that certain? {RECORD_AS_INFO}",
    "late": "Is each invocation recorded before its request is sent, and do all times come from one clock?",
}
_ACTIONS = {Cas: "successfully compared with", Dequeue: "dequeued", Add: "got the count"}


@dataclass(frozen=True)
class ImpossibleRead:
    """An operation that observed a value which cannot have existed.

    Attributes:
        key: The key of the object that the operation accessed.
        item: The operation.
        cause: Why the value cannot have existed.
        explanation: The cause, in the words of the report.
    """

    key: Hashable
    item: Item
    cause: Cause
    explanation: str

    @property
    def hint(self) -> str:
        return HINTS[self.cause]


def find_impossible_read(
    history: Sequence[Operation], keys: Mapping[Hashable, Sequence[Item]], model: Model, *, real_time: bool
) -> ImpossibleRead | None:
    """Return the first operation to return with an impossible value, if the model is built in and there is one.

    Args:
        history: All operations, including the failed ones.
        keys: The items of each key, in order of invocation.
        model: The model that translated them.
        real_time: Whether a write must begin before a read of its value returns.
    """
    found = []
    for key, items in keys.items():
        with suppress(TypeError):  # This shortcut only finds violations. The search rejects an unhashable value.
            found += [(key, *read) for read in _impossible(items, model, real_time)]
    if not found:
        return None
    key, item, entry, value = min(found, key=lambda read: read[1].ended)
    cause, writer = _cause(item, entry, value, keys[key], _failed(history, keys[key], key, model), model, real_time)
    subject = f"{item.client} {_ACTIONS.get(type(item.request), 'read')} {format_value(value)}"
    if entry is not None and entry != key:
        subject += f" for {format_key(entry)}"
    return ImpossibleRead(key, item, cause, f"{subject}, which {_predicate(cause, writer, model)}.")


def _impossible(items: Sequence[Item], model: Model, real_time: bool) -> Iterator[tuple[Item, Hashable, Any]]:
    sources = sources_of(items, model)
    if sources is None:
        return
    # An unknown initial value explains every read until it has certainly been overwritten.
    anything_until = -inf
    if model.initial is UNKNOWN:
        anything_until = min((item.ended for item in items if real_time and type(item.request) is Write), default=inf)
    for item in items:
        if item.began > anything_until:
            for entry, value in observations(item, model):
                place = sources.needed(entry, value)
                if place == NEVER or (real_time and place != INITIALLY and items[place].began > item.ended):
                    yield item, entry, value


def _failed(history: Sequence[Operation], items: Sequence[Item], key: Hashable, model: Model) -> list[Item]:
    """Return the key's operations that failed or were refused, translated as if their outcome were unknown."""
    effective = {id(item.operation) for item in items if item.reply is not False}
    failed = []
    for operation in history:
        if id(operation) not in effective:
            # The model never had to translate a failed operation, and an explanation must not cost the verdict.
            with suppress(Exception):
                for item in items_of([replace(operation, outcome="info")], model):
                    if hashable(model.key(item.request)) == key:
                        failed.append(replace(item, operation=operation))
    return failed


def _cause(
    read: Item, entry: Hashable, value: Any, items: Sequence[Item], failed: list[Item], model: Model, real_time: bool
) -> tuple[Cause, Operation | None]:
    """Add the operations that could explain the value, the most plausible first, and name the one that does."""
    deadline = read.ended if real_time else inf
    candidates = [item for item in items if item.began <= deadline]
    candidates += [item for item in reversed(failed) if item.began <= deadline]
    candidates += [item for item in items if item.began > deadline]
    candidates += [item for item in failed if item.began > deadline]
    place = NEVER
    with suppress(TypeError):  # The violation is certain, and only its explanation is lost.
        sources = sources_of(candidates, model)
        place = NEVER if sources is None else sources.needed(entry, value)
    if place == NEVER:
        return "never", None
    writer = candidates[place]
    if writer in failed:
        return "failed", writer.operation
    # A failed append makes the sources less exact, so they may name an operation that was available all along.
    return ("late", writer.operation) if writer.began > deadline else ("never", None)


def format_invocation(operation: Operation) -> str:
    """Format an operation's client and request, with the time at which it began if its history has times."""
    name = f"{operation.client}'s {short_text(operation.request, None, 'ok')}"
    return f"{name} at {clock(operation.began)} s" if operation.timed else name


def _predicate(cause: Cause, writer: Operation | None, model: Model) -> str:
    is_counter = isinstance(model, Counter)
    if writer is None:
        return "the additions cannot produce" if is_counter else "nobody wrote"
    name = format_invocation(writer)
    if cause == "failed":
        claim = "the successful additions cannot produce" if is_counter else "only a failed write has written"
        return f"{claim}: {name} was recorded as failed"
    claim = "the additions so far cannot produce" if is_counter else "was written only later"
    return f"{claim}: {name} began after that operation had returned"
