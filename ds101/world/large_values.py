"""Compact descriptions of the changes to a large attribute.

Recording a growing log in full after every append would take quadratic time and space. Instead, a `Snapshot` keeps a
private copy, compares it with the built-in `==`, and shows only the part that differs.

>>> log = list(range(1_000))
>>> snapshot = Snapshot(log)
>>> log.append(7)
>>> snapshot.update(log), snapshot.update(log)
(('[…1,000 items]', '[…1,000 items, 7]'), None)
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Sequence
from copy import deepcopy
from dataclasses import is_dataclass
from itertools import compress, count, islice
from operator import ne
from typing import Any

from ds101.model.frozen import is_frozen
from ds101.model.stable_text import stable_repr
from ds101.model.state import IMMUTABLE

MAX_PARTS = 200  # A value with more items than this, at all levels together, is large.
CHARACTERS_PER_PART = 20
MAX_SHOWN = 200  # The number of characters of the differing part that are recorded.
_SEQUENCES = (list, tuple, deque)
_SETS = (set, frozenset)
_COLLECTIONS = (dict, *_SEQUENCES, *_SETS)
BeforeAndAfter = tuple[str, str]


def is_large(value: Any) -> bool:
    """Return whether a value is too large to record in full. This looks at no more than `MAX_PARTS` items."""
    pending, parts = [value], 0
    while pending:
        item = pending.pop()
        if isinstance(item, _COLLECTIONS):
            parts += len(item)
            if parts <= MAX_PARTS:
                pending += item.values() if isinstance(item, dict) else item
        elif isinstance(item, str | bytes):
            parts += len(item) // CHARACTERS_PER_PART
        elif type(item) not in IMMUTABLE:
            parts += len(repr(item)) // (5 * CHARACTERS_PER_PART)
        if parts > MAX_PARTS:
            return True
    return False


def abbreviated(text: str) -> str:
    """Return the text, with its middle left out if it is long."""
    return text if len(text) <= MAX_SHOWN else f"{text[: MAX_SHOWN // 2]}…{text[-MAX_SHOWN // 2 :]}"


class Snapshot:
    """A private copy of a large value."""

    def __init__(self, value: Any) -> None:
        self._copy = _copy(value)

    def update(self, value: Any) -> BeforeAndAfter | None:
        """Update the copy, and return the changed part before and after the change, or None if nothing changed."""
        if _equal(self._copy, value):
            return None
        self._copy, change = _difference(self._copy, value)
        return change

    def text(self) -> str:
        """Return the abbreviated text of the whole value."""
        return abbreviated(stable_repr(self._copy))


class _Text:
    """A stand-in for an object that may not be comparable. It equals anything that has the same repr."""

    def __init__(self, value: Any) -> None:
        self._text = stable_repr(value)

    def __eq__(self, other: object) -> bool:
        return self._text == stable_repr(other)

    def __repr__(self) -> str:
        return self._text


def _copy(value: Any) -> Any:
    """Return a copy that shares everything immutable, so that comparing with it is mostly comparing pointers."""
    if type(value) in IMMUTABLE:
        return value
    if isinstance(value, dict):
        return {key: _copy(item) for key, item in value.items()}
    if isinstance(value, _SETS):
        return set(value)
    if not isinstance(value, list) and is_frozen(value):
        return value
    for sequence in _SEQUENCES:
        if isinstance(value, sequence):
            return sequence(map(_copy, value))
    if is_dataclass(value) and _equal(copy := deepcopy(value), value):
        return copy
    return _Text(value)


def _equal(copy: Any, value: Any) -> bool:
    try:
        return copy is value or bool(copy == value)
    except (TypeError, ValueError):  # Comparing with a NumPy array, for example, can raise.
        return False


def _difference(copy: Any, value: Any) -> tuple[Any, BeforeAndAfter]:
    """Return the updated copy and the part that differs. The old copy may be modified."""
    if isinstance(copy, dict) and isinstance(value, dict):
        return copy, _dict_difference(copy, value)
    if isinstance(copy, set) and isinstance(value, _SETS):
        removed, added = copy - value, set(value - copy)
        copy -= removed
        same = _skipped(len(copy))
        copy |= added
        return copy, (
            _joined("{}", same, sorted(map(stable_repr, removed))),
            _joined("{}", same, sorted(map(stable_repr, added))),
        )
    for sequence in _SEQUENCES:
        if isinstance(copy, sequence) and isinstance(value, sequence):
            if sequence is list:
                return copy, _list_difference(copy, value, "[]")
            items = list(copy)
            change = _list_difference(items, list(value), "()" if sequence is tuple else "[]")
            return sequence(items), change
    old, new = stable_repr(copy), stable_repr(value)
    common = len(old) - 1 if new.startswith(old[:-1]) else _common_length(old, new)
    start = common - 20 if common > MAX_SHOWN // 2 else 0
    return _copy(value), (abbreviated("…" * bool(start) + old[start:]), abbreviated("…" * bool(start) + new[start:]))


def _list_difference(copy: Any, value: Any, brackets: str) -> BeforeAndAfter:
    old_length = len(copy)
    if len(value) > old_length:  # Try an append first, which is the usual change.
        copy += map(_copy, value[old_length:])
        if _equal(copy, value):
            same = _skipped(old_length)
            return _joined(brackets, same), _joined(brackets, same, map(stable_repr, value[old_length:]))
        del copy[old_length:]
    head = _common_length(copy, value)
    tail = _common_length(copy[head:][::-1], value[head:][::-1])
    old, new = copy[head : old_length - tail], value[head : len(value) - tail]
    if len(old) == len(new) == 1:
        copy[head], (before, after) = _difference(old[0], new[0])
        old_items: Iterable[str] = [before]
        new_items: Iterable[str] = [after]
    else:
        copy[head : old_length - tail] = map(_copy, new)
        old_items, new_items = map(stable_repr, old), map(stable_repr, new)
    first, last = _skipped(head), _skipped(tail)
    return _joined(brackets, first, old_items, last), _joined(brackets, first, new_items, last)


def _common_length(copy: Sequence[Any], value: Sequence[Any]) -> int:
    try:
        return next(compress(count(), map(ne, copy, value)), min(len(copy), len(value)))
    except (TypeError, ValueError):  # A comparison can raise, as in `_equal`.
        return 0


def _dict_difference(copy: dict[Any, Any], value: dict[Any, Any]) -> BeforeAndAfter:
    added = [key for key in islice(reversed(value), max(0, len(value) - len(copy))) if key not in copy][::-1]
    copy.update((key, _copy(value[key])) for key in added)  # Try an insertion first, which is the usual change.
    old, new = [], [f"{stable_repr(key)}: {stable_repr(value[key])}" for key in added]
    if not added or not _equal(copy, value):
        for key in [key for key in copy if key not in value]:
            old.append(f"{stable_repr(key)}: {stable_repr(copy.pop(key))}")
        for key, item in value.items():
            if key not in copy:
                copy[key] = _copy(item)
                new.append(f"{stable_repr(key)}: {stable_repr(item)}")
            elif copy[key] is not item and not _equal(copy[key], item):
                copy[key], (before, after) = _difference(copy[key], item)
                old.append(f"{stable_repr(key)}: {before}")
                new.append(f"{stable_repr(key)}: {after}")
    same = _skipped(len(value) - len(new))
    return _joined("{}", same, old), _joined("{}", same, new)


def _skipped(items: int) -> list[str]:
    return [f"…{items:,} item{'' if items == 1 else 's'}"] if items else []


def _joined(brackets: str, *groups: Iterable[str]) -> str:
    return abbreviated(brackets[0] + ", ".join(text for group in groups for text in group) + brackets[1])
