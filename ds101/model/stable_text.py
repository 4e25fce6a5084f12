"""The text of a value in traces and in the debugger. It depends on neither memory addresses nor the order of sets.

>>> class Peer:
...     def __init__(self):
...         self.acked, self.waiting = {2, 1}, deque()
>>> stable_repr({"n2": Peer()})
"{'n2': Peer(acked={1, 2}, waiting=[])}"

A change is detected by comparing strings, so the text of a helper object must show all of its attributes. If its own
`__repr__` leaves one out, the attributes are listed instead.
"""

import re
import sys
from collections import deque
from collections.abc import Collection, Iterable, Mapping
from enum import Enum
from functools import lru_cache
from random import Random
from types import SimpleNamespace
from typing import Any

from ds101.introspection.state import IMMUTABLE, frozendict, own_slots, sets_within
from ds101.introspection.user_code import is_user_code
from ds101.model.frozen import is_frozen
from ds101.model.storage import Storage

MAX_PARTS = 100_000  # The number of items and attributes of one value that are shown.
MAX_DEPTH = 80  # Deeper parts, such as the tail of a linked list, would exceed Python's recursion limit.
_COLLECTIONS = (dict, frozendict, list, tuple, set, frozenset, deque)
_ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")
# Requiring the closing angle bracket preserves user data such as "a write at 0x10".
_END_OF_DEFAULT_REPR = re.compile(f"{_ADDRESS.pattern}>")


def without_addresses(text: str) -> str:
    """Remove memory addresses, which differ from run to run, from the repr of an object."""
    return _ADDRESS.sub("", text)


def stable_repr(value: Any) -> str:
    """Return a repr that is the same in every run, and that shows the contents of helper objects."""
    try:
        return repr(value) if type(value) in IMMUTABLE else _Writer().text(value)
    except Exception as error:  # The user's code may fail, which must not end the run.
        return _failure(value, error)


def members_of(value: Any) -> dict[str, Any]:
    """Return the attributes of an object, or the fields of a named tuple."""
    kind: type = type(value)
    attributes = getattr(value, "__dict__", {})
    if not (names := _declared_names(kind)):
        return dict(attributes)
    return {name: getattr(value, name) for name in names if hasattr(value, name)} | attributes


def is_helper_object(value: Any) -> bool:
    """Return whether the state of an object is in its attributes. Otherwise, a library's repr describes it."""
    kind: Any = type(value)
    return _is_helper_class(kind)


@lru_cache(maxsize=256)
def _is_helper_class(kind: Any) -> bool:
    # A helper may hold `self.random` or `self.storage`, whose attributes belong to the runtime instead of the node.
    if issubclass(kind, Enum | type | Random | Storage):
        return False
    is_dataclass = hasattr(kind, "__dataclass_params__") and kind.__dataclass_params__.repr
    is_record = is_dataclass or hasattr(kind, "_fields") or hasattr(kind, "__ds101_value__") or kind is SimpleNamespace
    if is_record or kind.__repr__ is object.__repr__:
        return True
    package = kind.__module__.partition(".")[0]
    if package in sys.stdlib_module_names or package in ("ds101", "autograder"):
        return False
    file = getattr(sys.modules.get(kind.__module__), "__file__", None)
    return file is None or is_user_code(file)


class _Writer:
    """The text of one value.

    Detecting cycles is not enough, because the number of paths among objects that refer to each other is exponential.
    The attributes of each object are therefore listed only once.

    Args:
        levels: If given, write a sort key instead, which lists the attributes of this many levels of objects.
    """

    def __init__(self, levels: int | None = None) -> None:
        self._levels = levels
        self._parts_left = MAX_PARTS
        self._parents: set[int] = set()
        self._listed: dict[int, Any] = {}  # Holding an object keeps its `id` from being reused.
        self._departures = 0  # The number of parts so far for which `repr` would not do.

    def text(self, value: Any) -> str:
        if type(value) in IMMUTABLE:
            return repr(value)
        if id(value) in self._parents or len(self._parents) > MAX_DEPTH:
            self._departures += 1
            return "..."
        self._parents.add(id(value))
        text = self._collection(value) if type(value) in _COLLECTIONS else self._object(value)
        self._parents.remove(id(value))
        return text

    def _collection(self, value: Any) -> str:
        if isinstance(value, Mapping):
            return f"{{{self._joined(f'{self.text(key)}: {self.text(item)}' for key, item in value.items())}}}"
        if isinstance(value, set | frozenset):  # An empty set is `{}`, as it is in stored traces.
            return f"{{{self._joined(self._set_items(value))}}}"
        items = self._joined(map(self.text, value))
        if isinstance(value, tuple):
            return f"({items},)" if len(value) == 1 else f"({items})"
        return f"[{items}]"

    def _set_items(self, items: Collection[Any]) -> list[str]:
        if self._levels is None and not IMMUTABLE.issuperset(map(type, items)):
            # The order decides where an object that the items share is listed.
            items = self._in_stable_order(items)
        return sorted(map(self.text, items))

    @staticmethod
    def _in_stable_order(items: Collection[Any]) -> list[Any]:
        """Sort the items of a set by their attributes, and look one level deeper if that leaves a tie."""
        for levels in (1, 2):
            keys = {id(item): _Writer(levels).text(item) for item in items}
            if len(set(keys.values())) == len(keys):
                break
        return sorted(items, key=lambda item: keys[id(item)])

    def _object(self, value: Any) -> str:
        kind: Any = type(value)
        if hasattr(kind, "__ds101_value__") and is_frozen(value):  # Logs are full of messages, so this saves time.
            return _own_text(value)
        is_collection = isinstance(value, _COLLECTIONS) and not hasattr(kind, "_fields")
        if not _is_helper_class(kind):
            return self._collection(value) if is_collection or isinstance(value, Mapping) else _own_text(value)
        members = members_of(value)
        if is_collection and not members:
            return self._collection(value)
        if id(value) in self._listed or self._levels == 0:
            self._departures += 1
            return f"{kind.__name__}(...)"

        departures = self._departures
        contents = [self._collection(value)] if is_collection else []
        fields = self._fields(members)
        if departures == self._departures and not is_collection and _repr_shows(value, members):
            return _own_text(value)
        self._departures += 1
        if self._levels is None and not IMMUTABLE.issuperset(map(type, members.values())):
            self._listed[id(value)] = value
        return f"{kind.__name__}({', '.join([*contents, fields])})"

    def _fields(self, members: Mapping[str, Any]) -> str:
        levels = self._levels
        self._levels = levels and levels - 1
        text = self._joined(f"{name}={self.text(item)}" for name, item in members.items())
        self._levels = levels
        return text

    def _joined(self, parts: Iterable[str]) -> str:
        if self._parts_left <= 0:
            return "..."
        shown = []
        for part in parts:
            shown.append(part)
            self._parts_left -= 1
            if self._parts_left <= 0:
                shown.append("...")
                break
        return ", ".join(shown)


def _repr_shows(value: Any, members: Mapping[str, Any]) -> bool:
    """Return whether an object has a repr of its own that contains each of its attributes in full."""
    represent: Any = type(value).__repr__
    if represent is object.__repr__:
        return False
    try:
        text = repr(value)
    except Exception:
        return not members  # Without attributes to list, the failure is all that can be shown.
    if str(id(value)) in text or f"{id(value):x}" in text:
        return False
    # A short value may occur in the text by chance, so it counts only if it is labeled or if `__repr__` reads it.
    read = represent.__code__.co_names if hasattr(represent, "__code__") else ()
    return all(
        f"{name}={item!r}" in text or (name in read and (repr(item) in text or str(item) in text))
        for name, item in members.items()
    )


def _own_text(value: Any) -> str:
    try:
        return _END_OF_DEFAULT_REPR.sub(">", _repr_with_sorted_sets(value))
    except Exception as error:  # The other parts of the value can still be shown.
        return _failure(value, error)


def _failure(value: Any, error: Exception) -> str:
    return f"<{type(value).__name__} that cannot be shown ({type(error).__name__})>"


@lru_cache(maxsize=256)
def _declared_names(kind: type) -> tuple[str, ...]:
    slots = (name for base in kind.__mro__ for name in own_slots(base))
    # Special names hold a library's bookkeeping, which would crowd out the fields.
    return (*getattr(kind, "_fields", ()), *(name for name in slots if not name.startswith("__")))


def _repr_with_sorted_sets(value: Any) -> str:
    """Sort the sets that appear in an object's repr. Editing the text preserves the format that its class chose."""
    text = repr(value)
    if "{" not in text:
        return text
    sets = {f"{{{', '.join(map(repr, items))}}}": items for items in sets_within(value)}
    lengths = set(map(len, sets))
    pieces = []
    copied = 0
    # Calling `str.replace` for each set would take quadratic time.
    for brace in re.finditer("{", text):
        start = brace.start()
        for length in lengths:
            candidate = text[start : start + length]
            if start >= copied and candidate in sets:
                pieces += [text[copied:start], stable_repr(sets[candidate])]
                copied = start + len(candidate)
    return "".join(pieces) + text[copied:]
