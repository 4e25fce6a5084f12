"""Preparation of a history for the search: the operations that may have had an effect, translated and split by key."""

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass, replace
from heapq import heappop, heappush
from typing import Any, get_args

from ds101.checks.fields import format_value
from ds101.checks.model import Model
from ds101.checks.ties import break_ties
from ds101.checks.unknown import UNKNOWN
from ds101.checks.values import hashable
from ds101.errors import Mistake
from ds101.history import Operation, Outcome
from ds101.text import counted
from ds101.units import Seconds

OUTCOMES = get_args(Outcome)


@dataclass(frozen=True, slots=True, eq=False)
class Item:
    """An operation in the model's terms. It must be placed if it is `completed`, and is optional otherwise.

    Its times are those from `break_ties`, so compare them only with those of other items.
    """

    operation: Operation
    request: Any
    reply: Any
    completed: bool
    began: Seconds
    ended: Seconds  # This is infinite if the outcome is unknown, because the operation may take effect at any time.

    @property
    def client(self) -> str:
        return self.operation.client


def operations_of(history: object) -> list[Operation]:
    """Return a history as a list, and raise `Mistake` if it contains anything but valid operations."""
    advice = "Pass a sequence of operations, such as the result of `world.run` or `jepsen.read`."
    if isinstance(history, str) or not isinstance(history, Iterable):
        raise Mistake(f"{format_value(history)} is not a history. {advice}")
    operations = list(history)
    for operation in operations:
        if not hasattr(operation, "outcome"):
            raise Mistake(f"The history contains {format_value(operation)}, which is not an Operation. {advice}")
        if operation.outcome not in OUTCOMES:
            raise Mistake(f"There is no outcome {operation.outcome!r}. Use one of: {', '.join(OUTCOMES)}.")
    return operations


def items_of(history: Iterable[Operation], model: Model) -> list[Item]:
    """Translate a history into items, in order of invocation. Failed operations had no effect and are left out.

    Raises:
        Mistake: If an operation ends before it begins, or the model does not recognize it.
    """
    if isinstance(model, type | str) or not hasattr(model, "translate"):
        raise Mistake(f"The model must be an instance such as Register(read=Get, write=Put), not {model!r}.")
    items = []
    operations = list(history)
    for operation, ordered in zip(operations, break_ties(operations), strict=True):
        completed = operation.outcome == "ok"
        if operation.outcome == "fail":
            continue
        if completed and (operation.ended is None or not operation.began <= operation.ended):
            raise Mistake(f"{operation!r} has a reply, so it needs an end time that is not before its start time.")
        call = model.translate(operation if completed else replace(operation, reply=UNKNOWN))
        if call is not None:
            ended = ordered.ended if completed and ordered.ended is not None else float("inf")
            items.append(Item(operation, call.request, call.reply, completed, ordered.began, ended))
    items.sort(key=lambda item: item.began)  # The sort is stable, so ties keep their order in the history.
    return items


def has_result(items: Iterable[Item]) -> bool:
    """Return whether any item has a known result. Without one, every order is valid and nothing is checked."""
    return any(item.completed and item.reply is not UNKNOWN for item in items)


def no_result(operations: Sequence[Operation]) -> str:
    """Say why a history has no item with a known result."""
    size = f"the history has {counted(len(operations), 'operation')}"
    if any(operation.outcome == "ok" for operation in operations):
        return f"{size}, and those that completed were ignored by the model, were refused, or have an unknown result"
    return f"{size}, and none completed with a reply" if operations else "the history is empty"


def summary(items: Sequence[Item]) -> str:
    """Count the items, and those among them whose reply could not be checked."""
    unknown = sum(not item.completed or item.reply is UNKNOWN for item in items)
    return counted(len(items), "operation") + (f" ({unknown:,} with an unknown result)" if unknown else "")


def left_out(operations: Sequence[Operation], items: Sequence[Item]) -> str:
    """Count the operations without an item, for the end of a headline. None had an effect or returned a value."""
    count = len(operations) - len(items)
    return f"; {counted(count, 'failed, refused or ignored operation')} not checked" if count else ""


def by_key(items: Iterable[Item], model: Model) -> dict[Hashable, list[Item]]:
    """Group the items by key, in order of first appearance, and raise `Mistake` if a key is unhashable."""
    keys: dict[Hashable, list[Item]] = {}
    for item in items:
        key = hashable(model.key(item.request))
        try:
            keys.setdefault(key, []).append(item)
        except TypeError:
            raise Mistake(
                f"The key {key!r} of {item.request!r} must be hashable, such as a string, a number or a tuple."
            ) from None
    return keys


def until(items: Sequence[Item], returns: int, model: Model) -> list[Item]:
    """Return the history as it was known after the first `returns` operations had returned.

    Operations that were still in flight get an unknown outcome, and those that began later are left out.
    Linearizability is a safety property, so if this prefix is broken, the whole history is too.
    """
    ends = sorted((item.ended, index) for index, item in enumerate(items) if item.completed)[:returns]
    returned, now = {index for _, index in ends}, ends[-1][0] if ends else float("-inf")
    return [
        item if index in returned or not item.completed else _unfinished(item, model)
        for index, item in enumerate(items)
        if item.began <= now
    ]


def _unfinished(item: Item, model: Model) -> Item:
    call = model.translate(replace(item.operation, reply=UNKNOWN))
    request = item.request if call is None else call.request
    return replace(item, request=request, reply=UNKNOWN, completed=False, ended=float("inf"))


def program_order_predecessors(items: Sequence[Item], *, ties_only: bool = False) -> list[int]:
    """Return, for each item, the bit set of the same client's items that had ended by the time it began.

    If one operation ends at the instant when another begins, real time does not order them, but program order does if
    they have the same client. With `ties_only`, only those pairs are included.
    """
    clients: dict[str, _Program] = {}
    return [
        clients.setdefault(item.client, _Program()).before(index, item, ties_only) for index, item in enumerate(items)
    ]


class _Program:
    """One client's operations so far. `ended` and `ended_now` are bit sets."""

    def __init__(self) -> None:
        self.in_flight: list[tuple[Seconds, int]] = []
        self.ended = self.ended_now = 0
        self.now = float("-inf")

    def before(self, index: int, item: Item, ties_only: bool) -> int:
        if item.began > self.now:
            self.now, self.ended_now = item.began, 0
        while self.in_flight and self.in_flight[0][0] <= self.now:
            ended, other = heappop(self.in_flight)
            self.ended |= 1 << other
            self.ended_now |= (ended == self.now) << other
        if item.completed:
            heappush(self.in_flight, (item.ended, index))
        return self.ended_now if ties_only else self.ended
