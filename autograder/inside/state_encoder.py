"""A faster way to take snapshots of a running node's attributes and stored values.

>>> from ds101.canonical.binary import snapshot
>>> state = {"log": [(1, "set x")], "votes": {"n1"}}
>>> StateEncoder().pack(state) == snapshot(state)[0]
True

Most of a large state consists of lists, dicts and records, such as the entries of a log. They are encoded directly
here, without the reduce protocol. A value that contains nothing unusual also needs no test that it can be copied.
"""

import copyreg
from collections.abc import Mapping
from enum import Enum
from functools import lru_cache
from itertools import chain
from typing import Any

from ds101.canonical.binary import encode_form, names, snapshot
from ds101.canonical.form import ATOMS, READ_ONLY, CanonicalValue
from ds101.canonical.snapshot import SnapshotEncoder

MAX_SIMPLE_DEPTH = 30  # Decoding uses more stack than encoding, so it might fail for a much deeper value.
HEAP_TYPE = 1 << 9  # the flag of a class that was created at run time
CUSTOM_BEHAVIOR = frozenset({
    "__new__", "__reduce__", "__reduce_ex__", "__getstate__", "__setstate__", "__getnewargs__", "__getnewargs_ex__",
    "__getattr__", "__getattribute__", "__class__", "__ds101_handlers__", "fileno",
})  # fmt: skip
NEW_OBJECT = "copyreg:__newobj__"


class StateEncoder(SnapshotEncoder):
    """An encoder for one value, which produces the same form as `SnapshotEncoder`.

    Attributes:
        classes: The classes in the value, other than the built-in ones.
        is_simple: True if the value certainly can be copied and restored. It has no cycles, and it consists only of
            built-in data, records, named tuples and enum members.
        changes_when_pickled: True if the value contains a set, which pickling may reorder, or a read-only collection.
    """

    def __init__(self) -> None:
        super().__init__(names)
        self.classes: set[type] = set()
        self.is_simple, self.changes_when_pickled = True, False
        self._records: dict[type, CanonicalValue] = {}  # the constructor's arguments, by class
        self._enclosing: list[int] = []  # the `id` of each object that is still being encoded

    def pack(self, value: Any) -> bytes:
        """Return the bytes of a value. Raise `Mistake` if it cannot be copied."""
        form = self.encode(value)
        try:
            return encode_form(form)
        except OverflowError:  # The value contains an integer of more than 64 bits.
            return snapshot(value)[0]

    def encode(self, value: Any) -> CanonicalValue:
        kind, identity, enclosing = type(value), id(value), self._enclosing
        if kind in ATOMS or kind is bool or kind is float:
            return super().encode(value)
        if identity in self.seen:
            if identity in enclosing:
                self.found_unusual()
            return ("=", self.seen[identity])
        if len(enclosing) > MAX_SIMPLE_DEPTH:
            self.found_unusual()
        enclosing.append(identity)
        encode = self.encode
        form: CanonicalValue
        if kind is tuple:
            form = ("t", *self.in_sequence(value))
        elif kind is list:
            self._track(value)
            form = ("l", *self.in_sequence(value))
        elif kind is dict:
            self._track(value)
            parts = chain.from_iterable(value.items())
            form = ("d", *[part if type(part) in ATOMS else encode(part) for part in parts])
        elif (arguments := self._records.get(kind) or self._learn(kind)) and identity not in names.sentinels:
            self._track(value)
            form = ("O", NEW_OBJECT, arguments, encode(vars(value) or None), None, None)
        else:
            self._classify(value)
            form = super().encode(value)
        enclosing.pop()
        return form

    def found_unusual(self) -> None:
        """Record that the value is not simple."""
        self.is_simple = False

    def _track(self, value: Any) -> None:
        self.seen[id(value)] = len(self.seen)
        self.alive.append(value)

    def _learn(self, kind: type) -> CanonicalValue:
        """Return the form of the arguments that create an empty record, or None if this is another kind of class."""
        if not (_is_record(kind) and self.tracks(kind)):
            return None
        self.classes.add(kind)
        arguments = self._records[kind] = ("t", ("c", names.refer(kind)))
        return arguments

    def _classify(self, value: Any) -> None:
        """Update the attributes for a value that is left to the general encoder."""
        kind: Any = type(value)
        if kind in (set, frozenset):
            self.changes_when_pickled |= len(value) > 1
        elif kind in READ_ONLY.values():
            self.changes_when_pickled = True
            self.classes.add(kind)
        elif _is_named_tuple(kind) or _is_ordinary_member(value):
            self.classes.add(kind)
        elif not (isinstance(value, type) and value in self.classes):  # Such a class is an argument of its constructor.
            self.found_unusual()


@lru_cache(256)
def _is_record(kind: type) -> bool:
    """Return True if an instance is copied by creating an empty one and filling in its `__dict__`."""
    if not kind.__dictoffset__ or kind in copyreg.dispatch_table or issubclass(kind, Mapping):
        return False
    return all(
        base.__flags__ & HEAP_TYPE and CUSTOM_BEHAVIOR.isdisjoint(vars(base)) and not vars(base).get("__slots__")
        for base in kind.__mro__[:-1]
    )


@lru_cache(256)
def _is_named_tuple(kind: type) -> bool:
    """Return True if the class is a named tuple that is copied by passing its fields to the constructor."""
    is_generated = kind.__bases__ == (tuple,) and "_field_defaults" in vars(kind)
    return is_generated and CUSTOM_BEHAVIOR.intersection(vars(kind)) == {"__new__", "__getnewargs__"}


def _is_ordinary_member(value: Any) -> bool:
    """Return True if the value is an enum member that is copied by looking it up."""
    return isinstance(value, Enum) and type(value.value) in ATOMS and type(value).__reduce_ex__ is Enum.__reduce_ex__
