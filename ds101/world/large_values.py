"""Compact descriptions of the changes to a large attribute.

Recording a growing log in full after every append would take quadratic time and space. Instead, a `Snapshot` keeps a
private copy, compares it with the built-in `==`, and shows only the part that differs.

>>> log = list(range(1_000))
>>> snapshot = Snapshot(log)
>>> log.append(7)
>>> snapshot.update(log), snapshot.update(log)
(('[…1,000 items]', '[…1,000 items, 7]'), None)
"""

from collections import deque
from collections.abc import Iterable, Sequence
from itertools import compress, count, islice
from operator import ne
from typing import Any

from ds101.introspection.state import IMMUTABLE, has_identity
from ds101.model.frozen import is_frozen
from ds101.model.stable_text import is_helper_object, members_of, stable_repr

MAX_PARTS = 200  # A value with more items than this, at all levels together, is large.
CHARACTERS_PER_PART = 20  # This much of a string or a repr counts as one item.
MAX_SHOWN = 200  # The number of characters of the differing part that are recorded.
CONTEXT = 20  # The number of equal characters that are shown before a difference late in a text.
_SEQUENCES = (list, tuple, deque)
_SETS = (set, frozenset)
_COLLECTIONS = (dict, *_SEQUENCES, *_SETS)
BeforeAndAfter = tuple[str, str]


def is_large(value: Any) -> bool:
    """Return whether a value is too large to record in full. This looks at no more than `MAX_PARTS` items."""
    pending = [value]
    parts = 0
    objects: set[int] = set()
    while pending:
        item = pending.pop()
        if isinstance(item, _COLLECTIONS):
            parts += len(item)
            if parts <= MAX_PARTS:
                pending += item.values() if isinstance(item, dict) else item
        elif isinstance(item, str | bytes):
            parts += len(item) // CHARACTERS_PER_PART
        elif type(item) not in IMMUTABLE and id(item) not in objects:
            objects.add(id(item))
            if is_helper_object(item):
                members = members_of(item).values()
                pending += members
                parts += not IMMUTABLE.issuperset(map(type, members))  # This bounds the walk along a chain of objects.
            else:
                parts += len(stable_repr(item)) // CHARACTERS_PER_PART
        if parts > MAX_PARTS:
            return True
    return False


def abbreviated(text: str) -> str:
    """Return the text, with its middle left out if it is long."""
    return text if len(text) <= MAX_SHOWN else f"{text[: MAX_SHOWN // 2]}…{text[-MAX_SHOWN // 2 :]}"


class Snapshot:
    """A private copy of a large value."""

    def __init__(self, value: Any) -> None:
        try:
            self._copy = _copy(value)
        except _SharedObjectError, RecursionError:
            self._copy = _Text(value)

    def update(self, value: Any) -> BeforeAndAfter | None:
        """Update the copy, and return the changed part before and after the change, or None if nothing changed."""
        if _equal(self._copy, value):
            return None
        try:
            self._copy, change = _difference(self._copy, value)
        except _SharedObjectError, RecursionError:
            change = _text_difference(self._copy, value)
            self._copy = _Text(value)
        return change

    def text(self) -> str:
        """Return the abbreviated text of the whole value."""
        return abbreviated(stable_repr(self._copy))


class _SharedObjectError(Exception):
    """A value refers to one object twice. It may be cyclic, so it can be compared only as a whole, by its text."""


class _Text:
    """A stand-in for an object that may not be comparable. It equals anything that has the same repr."""

    def __init__(self, value: Any) -> None:
        self._text = stable_repr(value)

    def __eq__(self, other: object) -> bool:
        return self._text == stable_repr(other)

    def __repr__(self) -> str:
        return self._text


class _Object:
    """A stand-in for a helper object, whose own `==` may ignore its attributes."""

    def __init__(self, value: Any, members: dict[str, Any]) -> None:
        self.kind: type = type(value)
        self.members = members
        # A change to a small object shows all of it. For a large one, it shows only the members that differ.
        self.text = None if is_large(value) else stable_repr(value)

    def __eq__(self, other: object) -> bool:
        return type(other) is self.kind and self.members == members_of(other)

    def __repr__(self) -> str:
        fields = (f"{name}={stable_repr(item)}" for name, item in self.members.items())
        return self.text or f"{self.kind.__name__}({', '.join(fields)})"


def _copy(value: Any, objects: set[int] | None = None) -> Any:
    """Return a copy that shares everything immutable, so that comparing with it is mostly comparing pointers.

    Args:
        value: The value to copy.
        objects: The IDs of the helper objects that were copied so far.
    """
    if type(value) in IMMUTABLE:
        return value
    objects = set() if objects is None else objects
    if isinstance(value, _COLLECTIONS) and _has_hidden_state(value):
        return _Text(value)
    if isinstance(value, dict):
        return {key: _copy(item, objects) for key, item in value.items()}
    if isinstance(value, _SETS):
        return set(value)
    if not isinstance(value, list) and is_frozen(value):
        return value
    for sequence in _SEQUENCES:
        if isinstance(value, sequence):
            return sequence(_copy(item, objects) for item in value)
    if not is_helper_object(value):
        return _Text(value)
    members = members_of(value)
    # An object with only immutable members cannot be part of a cycle, so copying it twice does no harm.
    if id(value) in objects and not IMMUTABLE.issuperset(map(type, members.values())):
        raise _SharedObjectError
    objects.add(id(value))
    return _Object(value, _copy(members, objects))


def _has_hidden_state(collection: Any) -> bool:
    """Return whether a collection can change and still equal its copy, because of its attributes or mutable keys."""
    if is_helper_object(collection) and getattr(collection, "__dict__", None):
        return True
    return isinstance(collection, (dict, *_SETS)) and any(map(_is_mutable_key, collection))


def _is_mutable_key(key: Any) -> bool:
    return has_identity(key) and not is_frozen(key)


def _equal(copy: Any, value: Any) -> bool:
    try:
        return copy is value or bool(copy == value)
    except TypeError, ValueError:  # Comparing with a NumPy array, for example, can raise.
        return False


def _difference(copy: Any, value: Any) -> tuple[Any, BeforeAndAfter]:
    """Return the updated copy and the part that differs. The old copy may be modified.

    A collection that gains a mutable key is compared by its text from then on (see `_has_hidden_state`).
    """
    if isinstance(copy, _Object) and type(value) is copy.kind and copy.text is None:
        return copy, _object_difference(copy, members_of(value))
    if isinstance(copy, dict) and isinstance(value, dict):
        change = _dict_difference(copy, value)
        newest_key = next(reversed(value), None)  # Testing every key after each change would be slow.
        return (_Text(value) if _is_mutable_key(newest_key) else copy), change
    if isinstance(copy, set) and isinstance(value, _SETS):
        removed = copy - value
        added = set(value - copy)
        copy -= removed
        same = _skipped(len(copy))
        copy |= added
        updated = _Text(value) if any(map(_is_mutable_key, added)) else copy
        before = _joined("{}", same, sorted(map(stable_repr, removed)))
        after = _joined("{}", same, sorted(map(stable_repr, added)))
        return updated, (before, after)
    for sequence in _SEQUENCES:
        if isinstance(copy, sequence) and isinstance(value, sequence):
            if sequence is list:
                return copy, _list_difference(copy, value, "[]")
            items = list(copy)
            change = _list_difference(items, list(value), "()" if sequence is tuple else "[]")
            return sequence(items), change
    return _copy(value), _text_difference(copy, value)


def _text_difference(copy: Any, value: Any) -> BeforeAndAfter:
    old = stable_repr(copy)
    new = stable_repr(value)
    is_append = new.startswith(old[:-1])  # Only the closing bracket or quote has moved.
    common = len(old) - 1 if is_append else _common_length(old, new)
    if common <= MAX_SHOWN // 2:  # The difference is near the beginning, which `abbreviated` keeps.
        return abbreviated(old), abbreviated(new)
    start = common - CONTEXT
    return abbreviated(f"…{old[start:]}"), abbreviated(f"…{new[start:]}")


def _object_difference(copy: _Object, members: dict[str, Any]) -> BeforeAndAfter:
    removed = [name for name in copy.members if name not in members]
    old = [f"{name}={stable_repr(copy.members.pop(name))}" for name in removed]
    new = []
    for name, item in members.items():
        if name not in copy.members:
            copy.members[name] = _copy(item)
            new.append(f"{name}={stable_repr(item)}")
        elif not _equal(copy.members[name], item):
            copy.members[name], (before, after) = _difference(copy.members[name], item)
            old.append(f"{name}={before}")
            new.append(f"{name}={after}")
    same = ["…"] if len(new) < len(members) else []
    return copy.kind.__name__ + _joined("()", same, old), copy.kind.__name__ + _joined("()", same, new)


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
    old = copy[head : old_length - tail]
    new = value[head : len(value) - tail]
    if len(old) == len(new) == 1:  # The item may be large itself, so show only the change inside it.
        copy[head], (before, after) = _difference(old[0], new[0])
        old_items: Iterable[str] = [before]
        new_items: Iterable[str] = [after]
    else:
        copy[head : old_length - tail] = map(_copy, new)
        old_items = map(stable_repr, old)
        new_items = map(stable_repr, new)
    first = _skipped(head)
    last = _skipped(tail)
    return _joined(brackets, first, old_items, last), _joined(brackets, first, new_items, last)


def _common_length(copy: Sequence[Any], value: Sequence[Any]) -> int:
    """Return the index of the first difference. These iterators find it without a loop in Python."""
    try:
        return next(compress(count(), map(ne, copy, value)), min(len(copy), len(value)))
    except TypeError, ValueError:  # A comparison can raise, as in `_equal`.
        return 0


def _dict_difference(copy: dict[Any, Any], value: dict[Any, Any]) -> BeforeAndAfter:
    last_keys = islice(reversed(value), max(0, len(value) - len(copy)))  # A dict puts its new keys at the end.
    added = [key for key in last_keys if key not in copy][::-1]
    copy.update((key, _copy(value[key])) for key in added)  # Try an insertion first, which is the usual change.
    old = []
    new = [f"{stable_repr(key)}: {stable_repr(value[key])}" for key in added]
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
    if not items:
        return []
    noun = "item" if items == 1 else "items"
    return [f"…{items:,} {noun}"]


def _joined(brackets: str, *groups: Iterable[str]) -> str:
    return abbreviated(brackets[0] + ", ".join(text for group in groups for text in group) + brackets[1])
