"""The text that shows the value of an attribute.

>>> class Peer:
...     def __init__(self):
...         self.acked, self.waiting = {2, 1}, set()
>>> readable({"n2": Peer()})
"{'n2': Peer(acked={1, 2}, waiting=set())}"
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any

from ds101.model.stable_text import stable_repr, without_addresses
from ds101.model.state import IMMUTABLE, own_slots

MAX_PARTS = 100_000  # The number of items and attributes of one value that are shown.


def readable(value: Any) -> str:
    """Return a repr that is the same in every run, and that shows the contents of objects that define none."""
    try:
        return repr(value) if type(value) in IMMUTABLE else _Writer().text(value)
    except Exception as error:  # The user's `__repr__` may fail, which must not end the run.
        return f"<{type(value).__name__} that cannot be shown ({type(error).__name__})>"


class _Writer:
    """The text of one value.

    Detecting cycles is not enough, because the number of paths among objects that refer to each other is exponential.
    """

    def __init__(self) -> None:
        self._parts_left = MAX_PARTS
        self._parents: set[int] = set()
        self._expanded: dict[int, Any] = {}  # Holding an object keeps its `id` from being reused.

    def text(self, value: Any) -> str:
        if type(value) in IMMUTABLE:
            return repr(value)
        if id(value) in self._parents:
            return "..."
        self._parents.add(id(value))
        text = self._composite(value)
        self._parents.remove(id(value))
        return text

    def _composite(self, value: Any) -> str:
        if isinstance(value, Mapping):
            return f"{{{self._joined(f'{self.text(key)}: {self.text(item)}' for key, item in value.items())}}}"
        if isinstance(value, set | frozenset):
            return f"{{{self._joined(map(self.text, value), sort=True)}}}" if value else "set()"
        if isinstance(value, list | deque):
            return f"[{self._joined(map(self.text, value))}]"
        if isinstance(value, tuple) and not hasattr(value, "_fields"):
            return f"({self._joined(map(self.text, value))}{',' if len(value) == 1 else ''})"
        represent: Any = type(value).__repr__
        if represent is not object.__repr__:
            return without_addresses(stable_repr(value))
        if id(value) in self._expanded:
            return f"{type(value).__name__}(...)"
        self._expanded[id(value)] = value
        fields = (f"{name}={self.text(item)}" for name, item in members_of(value).items())
        return f"{type(value).__name__}({self._joined(fields)})"

    def _joined(self, parts: Iterable[str], sort: bool = False) -> str:
        if self._parts_left <= 0:
            return "..."
        shown = []
        for part in parts:
            shown.append(part)
            self._parts_left -= 1
            if self._parts_left <= 0:
                shown.append("...")
                break
        return ", ".join(sorted(shown) if sort else shown)


def members_of(value: Any) -> dict[str, Any]:
    """Return the attributes of an object, or the fields of a named tuple."""
    kind: type = type(value)
    declared = {name: getattr(value, name) for name in _declared_names(kind) if hasattr(value, name)}
    return declared | getattr(value, "__dict__", {})


@lru_cache(maxsize=256)
def _declared_names(kind: type) -> tuple[str, ...]:
    slots = (name for base in kind.__mro__ for name in own_slots(base))
    return (*getattr(kind, "_fields", ()), *slots)
