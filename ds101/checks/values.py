"""Type-strict comparison of the values in a history.

In Python, `1 == 1.0 == True`. A store that returns `true` after `1` was written has a bug, so the checks compare values
through `hashable`, which keeps the types apart at every level of nesting.

>>> hashable([1]) == hashable([True]), hashable([1]) == hashable([1.0]), hashable([1]) == hashable((1,))
(False, False, True)
>>> hashable({"x": [True, 2.5]})
{'x': (True, 2.5)}
"""

from collections.abc import Mapping, Set
from contextlib import suppress
from copy import copy
from dataclasses import fields, is_dataclass
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from typing import Any


class TypedString(str):
    """The base class of string-like types, such as EDN keywords, that `hashable` keeps apart from strings."""

    __slots__ = ()


class Strict:
    """A scalar that is equal only to scalars of its own type. It prints like the scalar, and NaN equals NaN."""

    __slots__ = ("_hash", "_key", "value")

    def __init__(self, value: Any) -> None:
        self.value = value
        is_nan = value != value
        self._key = (float if isinstance(value, float) else type(value), None if is_nan else value)
        self._hash = 0 if is_nan else hash(value)

    def __eq__(self, other: object) -> bool:
        if isinstance(other, Strict):
            return self._key == other._key
        return bool(self.value == other) if type(other) is type(self.value) else NotImplemented

    def __hash__(self) -> int:
        return self._hash

    def __reduce__(self) -> Any:
        return Strict, (self.value,)  # The hash of a string differs between processes.

    def __bool__(self) -> bool:
        return bool(self.value)

    def __str__(self) -> str:
        return str(self.value)

    def __repr__(self) -> str:
        return repr(self.value)


class FrozenMap(frozenset[tuple[Any, Any]]):
    """The (key, value) pairs of a mapping. It is never equal to a set of the same pairs."""

    __slots__ = ()
    __hash__ = frozenset.__hash__

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Set):
            return NotImplemented
        return isinstance(other, FrozenMap) and frozenset.__eq__(self, other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __repr__(self) -> str:
        return "{" + ", ".join(sorted(f"{key!r}: {value!r}" for key, value in self)) + "}"


_ALREADY_STRICT = frozenset({int, str, bytes, type(None), Strict, FrozenMap})
_AMBIGUOUS = (bool, float, complex, Decimal, Fraction, TypedString)


def hashable(value: Any) -> Any:
    """Return an immutable key that equals another value's key only if both have the same types and contents.

    Integers, strings and None stay as they are. Lists and tuples become tuples, sets become frozensets, and mappings
    become `FrozenMap`s. Scalars that Python would confuse with an integer or a string are wrapped in `Strict`. Applying
    the function twice changes nothing.
    """
    if type(value) in _ALREADY_STRICT:
        return value
    if isinstance(value, list | tuple):
        items = value if _ALREADY_STRICT.issuperset(map(type, value)) else map(hashable, value)
        return value._make(items) if hasattr(value, "_make") else tuple(items)
    if isinstance(value, _AMBIGUOUS) or (isinstance(value, Enum) and isinstance(value, int | str)):
        return Strict(value)
    if isinstance(value, Mapping):
        return FrozenMap((hashable(key), hashable(item)) for key, item in value.items())
    if isinstance(value, Set):
        return frozenset(map(hashable, value))
    if isinstance(value, bytearray):
        return bytes(value)
    if is_dataclass(type(value)) and value.__dataclass_params__.eq:
        return _with_strict_fields(value)
    return value


def _with_strict_fields(instance: Any) -> Any:
    result = instance
    for field in fields(instance):
        value = getattr(instance, field.name)
        if field.compare and (key := hashable(value)) is not value:
            # `dataclasses.replace` would run the class's validation, which rejects the wrapped values.
            result = copy(instance) if result is instance else result
            object.__setattr__(result, field.name, key)
    return result


def unwrapped(value: Any) -> Any:
    """Return the scalar inside a `Strict`, for arithmetic or formatting. Any other value is returned unchanged."""
    return value.value if isinstance(value, Strict) else value


def same(first: Any, second: Any) -> bool:
    """Return whether two values have the same types and contents. `UNKNOWN` matches every value."""
    if first is second:
        return True
    with suppress(TypeError):
        return bool(hashable(first) == hashable(second))
    # A mapping somewhere inside holds an unhashable object, so compare one level at a time.
    if isinstance(first, Mapping) and isinstance(second, Mapping):
        return same(first.keys(), second.keys()) and all(same(first[key], second[key]) for key in first)
    if isinstance(first, list | tuple) and isinstance(second, list | tuple):
        return len(first) == len(second) and all(map(same, first, second))
    if is_dataclass(type(first)) and type(first) is type(second):
        return all(same(getattr(first, f.name), getattr(second, f.name)) for f in fields(first) if f.compare)
    return bool(first == second)
