"""For each built-in model, the values that an operation observes, and the writes that can have produced them.

The answers ignore the order of the writes, so they take about linear time. They may accept a value that no order
produces, but they never reject one that some order produces.
"""

from abc import ABC, abstractmethod
from bisect import bisect_left
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import fields, is_dataclass
from math import gcd
from sys import maxsize
from typing import Any

from ds101.checks.linearizability.operations import Item
from ds101.checks.maps import Delete, Map, Snapshot
from ds101.checks.model import Model
from ds101.checks.objects import Add, Counter, Dequeue, Enqueue, Queue
from ds101.checks.registers import Append, Cas, Read, Register, Write
from ds101.checks.unknown import UNKNOWN
from ds101.checks.values import FrozenMap

INITIALLY, NEVER = -1, maxsize


class Sources(ABC):
    """The values that a sequence of operations on one object can produce."""

    @abstractmethod
    def needed(self, key: Hashable, value: Any) -> int:
        """Return the position of the first operation with which the value becomes possible, `INITIALLY` or `NEVER`."""


def sources_of(items: Sequence[Item], model: Model) -> Sources | None:
    """Return the sources of values among the items, or None if nothing can be said about them without a search."""
    if any(_has_unknown(item.request) for item in items if not item.completed):
        return None  # A `meaning` took the written value from a reply that never arrived.
    step, initial = type(model).step, model.initial  # A subclass with its own `step` may produce any value.
    if step is Register.step and initial is UNKNOWN:
        return None if any(isinstance(item.request, Append) for item in items) else _Stored(items, model)
    if _has_unknown(initial):
        return None
    if step is Register.step or step is Map.step:
        return _Stored(items, model)
    if step is Queue.step and isinstance(initial, tuple):
        return _Queued(items, initial)
    if step is Counter.step and all(type(number) is int for number in (initial, *map(_amount, items))):
        return _Sums(items, initial)
    return None


def observations(item: Item, model: Model) -> Iterator[tuple[Hashable, Any]]:
    """Yield each value that a completed operation proves to have existed, with its key if the model is a map."""
    if not item.completed or item.reply is UNKNOWN:
        return
    match item.request:
        case Read():
            yield _key(item, model), item.reply
        case Cas(old) if item.reply is True:
            yield _key(item, model), old
        case Dequeue() | Add() if item.reply is not None:
            yield None, item.reply
        case Snapshot() if isinstance(item.reply, FrozenMap):
            yield from sorted(item.reply, key=repr)


def _key(item: Item, model: Model) -> Hashable:
    return item.request.key if isinstance(model, Map) else None


def _has_unknown(value: Any) -> bool:
    if is_dataclass(type(value)):
        return any(_has_unknown(getattr(value, field.name)) for field in fields(value))
    return any(map(_has_unknown, value)) if isinstance(value, tuple | frozenset) else value is UNKNOWN


def _amount(item: Item) -> Any:
    return item.request.amount if isinstance(item.request, Add) else 0


class _Stored(Sources):
    """The values of a register or a map."""

    def __init__(self, items: Sequence[Item], model: Model) -> None:
        self._initial = dict(model.initial) if isinstance(model, Map) else {None: model.initial}
        self._written: dict[tuple[Hashable, Any], int] = {}
        self._appended: dict[Any, int] = {}
        # For each value that nobody has written yet, the values that a compare-and-set would replace it with.
        self._waiting: dict[tuple[Hashable, Any], list[Any]] = {}
        has_appends = any(isinstance(item.request, Append) for item in items)
        for place, item in enumerate(items):
            match item.request:
                case Write(value):
                    self._write(_key(item, model), value, place)
                case Delete():
                    self._write(_key(item, model), None, place)
                case Append(value):
                    self._appended.setdefault(value, place)
                case Cas(old, new) if item.reply is not False:
                    key = _key(item, model)
                    if has_appends or old == self._initial.get(key) or (key, old) in self._written:
                        self._write(key, new, place)
                    else:
                        self._waiting.setdefault((key, old), []).append(new)
        whole_values = [*self._initial.values(), *(value for _, value in self._written)] if has_appends else []
        self._start_lengths, self._piece_lengths = _lengths(whole_values), _lengths(list(self._appended)) - {0}

    def _write(self, key: Hashable, value: Any, place: int) -> None:
        values = [value]
        while values:
            pair = key, values.pop()
            self._written.setdefault(pair, place)
            values += self._waiting.pop(pair, ())

    def needed(self, key: Hashable, value: Any) -> int:
        if self._appended and isinstance(value, str | bytes | tuple):
            return self._assembled(key, value)
        return self._whole(key, value)

    def _whole(self, key: Hashable, value: Any) -> int:
        initial = self._initial.get(key)
        return INITIALLY if initial is not UNKNOWN and value == initial else self._written.get((key, value), NEVER)

    def _assembled(self, key: Hashable, value: Any) -> int:
        """Split a value into a written start and appended pieces, using the earliest operations that suffice."""
        # best[n] is the answer for the first n elements. An append to None starts a new value.
        best = [self._whole(key, None)] + [NEVER] * len(value)
        for length in self._start_lengths:
            if length <= len(value):
                best[length] = min(best[length], self._whole(key, value[:length]))
        for start, place in enumerate(best):
            if place == NEVER:
                continue
            for length in self._piece_lengths:
                if (end := start + length) <= len(value):
                    best[end] = min(best[end], max(place, self._appended.get(value[start:end], NEVER)))
        return best[-1]


def _lengths(values: Sequence[Any]) -> set[int]:
    return {len(value) for value in values if isinstance(value, str | bytes | tuple)}


class _Queued(Sources):
    """The elements of a queue."""

    def __init__(self, items: Sequence[Item], initial: tuple[Any, ...]) -> None:
        self._enqueued = dict.fromkeys(initial, INITIALLY)
        for place, item in enumerate(items):
            if isinstance(item.request, Enqueue):
                self._enqueued.setdefault(item.request.value, place)

    def needed(self, key: Hashable, value: Any) -> int:
        return self._enqueued.get(value, NEVER)


class _Sums(Sources):
    """The counts of an integer counter, which lie between two bounds and change in multiples of a common divisor."""

    def __init__(self, items: Sequence[Item], initial: int) -> None:
        self._initial = initial
        self._ranges = [(initial, initial, 0)]
        for amount in map(_amount, items):
            low, high, divisor = self._ranges[-1]
            self._ranges.append((low + min(amount, 0), high + max(amount, 0), gcd(divisor, amount)))

    def needed(self, key: Hashable, value: Any) -> int:
        def is_possible(limits: tuple[int, int, int]) -> bool:
            low, high, divisor = limits
            return type(value) is int and low <= value <= high and (value - self._initial) % (divisor or 1) == 0

        count = bisect_left(self._ranges, True, key=is_possible)
        return NEVER if count == len(self._ranges) else count - 1
