"""Read-only lists, dicts and sets.

A node in a process of its own gets a read-only copy of each mutable global. Modifying the original in place would
appear to work, but nodes that share a process would then share the change without a message.

>>> log = freeze([1, {"a": 2}], "The log can't be changed in place.")
>>> log[1]["a"], [*log, 3]
(2, [1, {'a': 2}, 3])
>>> log.append(3)
Traceback (most recent call last):
    ...
ds101.errors.Mistake: The log can't be changed in place.
"""

from collections.abc import Callable
from enum import Enum
from operator import attrgetter
from typing import Any, NoReturn

from ds101.errors import Mistake
from ds101.introspection.state import IMMUTABLE, frozendict, sentinel


def _raising_methods(*names: str) -> dict[str, Callable[..., NoReturn]]:
    def refuse(self: Any, *_: Any, **__: Any) -> NoReturn:
        raise Mistake(self.reason)

    return dict.fromkeys(names, refuse)


def _frozen(name: str, base: type, *mutators: str) -> Any:
    """Return a subclass of a built-in collection whose mutators raise. It is pickled and copied as the built-in."""
    members: dict[str, Any] = _raising_methods(*mutators)
    members["reason"] = "This value can't be changed in place."
    members["__reduce_ex__"] = lambda self, _: (base, (base(self),))
    members["__copy__"] = lambda self: base(self)
    members["__module__"] = __name__
    return type(name, (base,), members)


FrozenList = _frozen(
    "FrozenList", list, "append", "extend", "insert", "remove", "pop", "clear", "sort", "reverse",
    "__setitem__", "__delitem__", "__iadd__", "__imul__",
)  # fmt: skip
FrozenDict = _frozen(
    "FrozenDict", dict, "clear", "pop", "popitem", "setdefault", "update", "__setitem__", "__delitem__", "__ior__"
)
FrozenSet = _frozen(
    "FrozenSet", set, "add", "remove", "discard", "pop", "clear", "update", "intersection_update",
    "difference_update", "symmetric_difference_update", "__ior__", "__iand__", "__isub__", "__ixor__",
)  # fmt: skip


class ReorderableFrozendict(frozendict):  # type: ignore[misc]  # Python 3.14 has no such base class.
    """A frozendict that iterates in the order of an ordinary dict, which the model checker's probes can rearrange."""

    def __init__(self, items: Any) -> None:
        self.order = dict(items)

    def __reduce_ex__(self, protocol: Any) -> Any:
        return frozendict(self.order).__reduce_ex__(protocol)

    def __repr__(self) -> str:
        return repr(frozendict(self.order))

    __iter__ = property(attrgetter("order.__iter__"))
    __reversed__ = property(attrgetter("order.__reversed__"))
    keys = property(attrgetter("order.keys"))
    values = property(attrgetter("order.values"))
    items = property(attrgetter("order.items"))


_FROZENDICTS = (frozendict, ReorderableFrozendict)
_IMMUTABLE_BASES = (
    type(None),
    bool,
    int,
    float,
    complex,
    str,
    bytes,
    range,
    Enum,
    type,
    frozenset,
    FrozenSet,
    sentinel,
)


def freeze(value: Any, reason: str) -> Any:
    """Return a deep, read-only copy of a value. Any attempt to modify it raises `Mistake(reason)`."""
    if type(value) in IMMUTABLE:
        return value
    if type(value) is list:
        return _with_reason(FrozenList([freeze(item, reason) for item in value]), reason)
    if type(value) is dict:
        return _with_reason(FrozenDict({key: freeze(item, reason) for key, item in value.items()}), reason)
    if type(value) is set:
        return _with_reason(FrozenSet(value), reason)
    if type(value) is tuple:
        return tuple(freeze(item, reason) for item in value)
    if type(value) in _FROZENDICTS:
        return type(value)({key: freeze(item, reason) for key, item in value.items()})
    if hasattr(type(value), "__ds101_value__"):
        return _frozen_message(value, reason)
    return value


def _frozen_message(message: Any, reason: str) -> Any:
    """Return a copy of a message whose field values are frozen. The message itself is already immutable."""
    frozen = object.__new__(type(message))
    frozen.__dict__.update({name: freeze(value, reason) for name, value in vars(message).items()})
    return frozen


def is_frozen(value: Any) -> bool:
    """Return whether the value is immutable at every level."""
    if type(value) in IMMUTABLE:
        return True
    if isinstance(value, FrozenDict) or type(value) in _FROZENDICTS:
        return all(map(is_frozen, value.values()))
    if isinstance(value, FrozenList) or type(value) is tuple:
        return all(map(is_frozen, value))
    if hasattr(type(value), "__ds101_value__"):
        return all(map(is_frozen, vars(value).values()))
    return isinstance(value, _IMMUTABLE_BASES)


def _with_reason(value: Any, reason: str) -> Any:
    value.reason = reason
    return value
