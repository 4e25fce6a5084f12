"""Reuse the bytes of a large immutable value that a node stores again.

A common design stores its term, its vote and its whole log in every handler, although most handlers change none of
them. Encoding the log each time can take most of a long run, such as one in which a leader keeps retrying.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from enum import Enum
from operator import is_
from typing import Any

from ds101.introspection.state import IMMUTABLE, is_plain_object

MIN_BYTES = 1_000  # A smaller value is encoded quickly enough.


@dataclass(slots=True)
class _Encoded:
    members: tuple[Any, ...]
    data: bytes
    is_immutable: bool | None = None  # This is determined only when the same members are stored again.


class EncodingCache:
    """The latest large value that has been encoded for each key."""

    def __init__(self) -> None:
        self._latest: dict[str, _Encoded] = {}

    def encoded(self, key: str, value: Any, encode: Callable[[str, Any], bytes]) -> bytes:
        """Return `encode(key, value)`, without calling it if the value is certainly the same as the last time."""
        latest = self._latest.get(key)
        if latest is not None and _are_identical(latest.members, _members(value)):
            if latest.is_immutable is None:
                latest.is_immutable = are_immutable(latest.members[1:], len(latest.data))
            return latest.data if latest.is_immutable else encode(key, value)
        data = encode(key, value)
        if len(data) >= MIN_BYTES:
            self._latest[key] = _Encoded(_members(value), data)
        elif latest is not None:
            self.discard(key)
        return data

    def discard(self, key: str) -> None:
        """Forget the value of a key."""
        self._latest.pop(key, None)


def _members(value: Any) -> tuple[Any, ...]:
    """Return a value's type and contents. The outermost collection is usually built again for each write."""
    kind = type(value)
    if kind is dict:
        return (dict, *value, *value.values())
    return (kind, *value) if kind in (tuple, list) else (kind, value)


def _are_identical(first: tuple[Any, ...], second: tuple[Any, ...]) -> bool:
    return len(first) == len(second) and all(map(is_, first, second))


def are_immutable(members: Iterable[Any], max_objects: int) -> bool:
    """Return whether these consist only of scalars, enums, tuples and frozen dataclasses. The limit ends a cycle."""
    level = list(members)
    while kinds := {kind for kind in set(map(type, level)) - IMMUTABLE if not issubclass(kind, Enum)}:
        max_objects -= len(level)
        if max_objects < 0 or not all(_is_tuple(kind) or _is_frozen_dataclass(kind) for kind in kinds):
            return False
        compound = (value for value in level if type(value) in kinds)
        parents = (value if isinstance(value, tuple) else vars(value).values() for value in compound)
        level = [child for parent in parents for child in parent]
    return True


def _is_tuple(kind: type) -> bool:
    return issubclass(kind, tuple) and not kind.__dictoffset__  # A subclass with a `__dict__` can change.


def _is_frozen_dataclass(kind: type) -> bool:
    parameters = vars(kind).get("__dataclass_params__")  # An ordinary subclass can have attributes that change.
    return parameters is not None and parameters.frozen and is_plain_object(kind)
