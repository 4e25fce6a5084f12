"""The copies that a handler has borrowed from storage, and the rule that it must not change one and then drop it.

A copy is an ordinary object, so nothing sees a change as it happens. Instead, its bytes are compared after the handler.
Saving the change automatically would be as easy, but would hide a forgotten write.
"""

import copyreg
import gc
import marshal
import pickle
from collections import OrderedDict, defaultdict
from collections.abc import Callable, Container
from enum import Enum
from functools import cached_property
from operator import gt
from sys import getrefcount
from types import BuiltinFunctionType, FunctionType, ModuleType
from typing import Any

from ds101.errors import HandlerTimeout, Mistake
from ds101.introspection.pickler import dumps, dumps_if_plain
from ds101.introspection.source_location import SourceLocation
from ds101.introspection.state import IMMUTABLE

LOST_CHANGE = "lost change"  # The `subject` of the error.
_SHARED = (type, Enum, FunctionType, BuiltinFunctionType, ModuleType)  # These belong to the program, not to a value.


class Loan:
    """A copy of a stored value, or the default of a read.

    Attributes:
        source: The stored bytes that it is a copy of, or None for a default.
        location: The line that read it.
        reads: How often the running handler has read this copy and those that preceded it.
        is_abandoned: Whether the handler had changed it and let go of it when it read the key again.
        is_assigned: Whether the handler has assigned it, or a value derived from it, to its key.
    """

    location: SourceLocation
    reads = 0
    is_abandoned = False
    is_assigned = False

    def __init__(self, value: Any, source: bytes | None) -> None:
        self.value = value
        self.source = source
        self.accept_changes()
        self._parts = parts_of(value)[1:]
        self._references = list(map(getrefcount, self._parts))

    def accept_changes(self) -> None:
        """Compare the value with its present contents from now on."""
        self._data = self._fingerprint = _pickled(self.value)
        self._fingerprint_of = _pickled
        if marshaled := _marshaled(self.value):
            self._fingerprint = marshaled
            self._fingerprint_of = _marshaled

    def is_held(self) -> bool:
        """Return whether the node still refers to the value itself. This takes constant time."""
        return getrefcount(self.value) > 2  # The attribute and the argument are two references.

    def is_in_use(self) -> bool:
        """Return whether the node still refers to the value, or to one of the parts that it had when it was lent."""
        if self.is_held():
            return True
        return bool(self._parts) and any(map(gt, map(getrefcount, self._parts), self._references))

    def is_like_new(self) -> bool:
        """Return whether no code could tell the value from a new copy: it is unchanged, and no part is in use."""
        return self._fingerprint_of(self.value) == self._fingerprint and not self.is_in_use()

    def has_changed(self, kept: Container[int] = ()) -> bool:
        """Return whether the value has changed, other than within the objects whose `id` is in `kept`."""
        if not self._data or self._fingerprint_of(self.value) == self._fingerprint:
            return False
        if not self.is_assigned:  # Otherwise, `self.storage["state"]["log"] = self.log` would pass.
            kept = {id(part) for part in (self.value, *self._parts) if id(part) in kept}
        return not is_same(pickle.loads(self._data), self.value, kept)

    def error(self, key: str) -> Mistake:
        """Return the error for dropping this copy after a change."""
        place = f"self.storage[{key!r}]"
        error = Mistake(
            f"A change to the value from {place} would be lost. A read returns a copy, so assign it back after the "
            f"change, as in `{place} = value`. If the change is only scratch work, wrap the read in "
            "`copy.deepcopy(...)`.",
            subject=LOST_CHANGE,
        )
        error.__ds101_places__ = [self.location]  # type: ignore[attr-defined]  # The traceback has no such line.
        return error


def _pickled(value: Any) -> bytes:
    """Return a value's pickle, or nothing if it has none. A default may be anything, and so may an added item."""
    try:
        return dumps_if_plain(value, user_classes=True) or dumps(value)
    except HandlerTimeout:
        raise
    except Exception:
        return b""


def _marshaled(value: Any) -> bytes:
    """Return the bytes of built-in data in a fraction of the time of `_pickled`, or nothing for any other value."""
    try:
        return marshal.dumps(value, 2)  # The output of later versions depends on reference counts.
    except ValueError:
        return b""


def parts_of(value: Any) -> list[Any]:
    """Return a value and the compound objects within it, of whatever type."""
    parts: dict[int, Any] = {}
    level = [value]
    while level := [part for part in level if type(part) not in IMMUTABLE and not isinstance(part, _SHARED)]:
        new = {id(part): part for part in level if id(part) not in parts}
        parts |= new
        level = gc.get_referents(*new.values())
    return list(parts.values())


def is_same(old: Any, new: Any, kept: Container[int], outer: frozenset[int] = frozenset()) -> bool:
    """Return whether two values whose pickles differ have the same contents, apart from the objects in `kept`.

    Pickles also reflect which strings are shared, the order of sets and dicts, and whatever a mere read has cached.
    `outer` identifies the objects that contain `new`, which ends a cycle.
    """
    if old is new or id(new) in kept or id(new) in outer:
        return True
    if type(old) is not type(new):
        return False
    if type(new) in IMMUTABLE:
        return bool(old == new or (old != old and new != new))  # NaN does not equal itself.
    if isinstance(new, _SHARED):
        return isinstance(new, FunctionType)  # Unpickling creates the factory of a `defaultdict` again.
    outer |= {id(new)}

    def same(first: Any, second: Any) -> bool:
        return is_same(first, second, kept, outer)

    if type(new) in (list, tuple):
        return len(old) == len(new) and all(map(same, old, new))
    if isinstance(new, set | frozenset):  # An element that equals only itself is in both differences.
        removed = old - new
        return len(old) == len(new) and all(any(same(gone, added) for gone in removed) for added in new - old)
    if isinstance(new, dict):
        return same(_items(old, old, same), _items(new, old, same)) and same(_state(old), _state(new))
    return same(_reduced(old), _reduced(new))


def _items(mapping: dict[Any, Any], original: dict[Any, Any], same: Callable[[Any, Any], bool]) -> list[Any]:
    """Return a dict's items in the original's order, without those that reading a `defaultdict` has added."""
    items = dict(mapping.items())
    if isinstance(mapping, defaultdict) and (factory := mapping.default_factory):
        items = {key: value for key, value in items.items() if key in original or not same(factory(), value)}
    if isinstance(mapping, OrderedDict) or items.keys() != original.keys():
        return list(items.items())
    return [(key, items[key]) for key in original]


def _state(value: Any) -> list[Any]:
    """Return the attributes of an instance of a dict's subclass."""
    return sorted(_without_caches(value, getattr(value, "__dict__", {})).items())


def _without_caches(value: Any, state: dict[str, Any]) -> dict[str, Any]:
    kind = type(value)
    return {name: part for name, part in state.items() if not isinstance(getattr(kind, str(name), 0), cached_property)}


def _reduced(value: Any) -> Any:
    """Return the arguments, state and items from which `pickle` would rebuild an object."""
    reducer = copyreg.dispatch_table.get(type(value))
    reduced = reducer(value) if reducer else value.__reduce_ex__(4)
    if isinstance(reduced, str):
        return reduced
    _, arguments, state, items, pairs = (*reduced, None, None, None)[:5]
    if state is None or type(state) is dict:
        state = _without_caches(value, state or {})
    return arguments, state, list(items or ()), list(pairs or ())
