"""The limits on a solution's data in a check. Unlike a process's memory, a value's size is the same on any machine."""

import gc
from collections import deque
from functools import lru_cache
from math import isclose
from operator import length_hint
from sys import getsizeof
from types import SimpleNamespace
from typing import Any

from ds101.errors import TooMuchData
from ds101.introspection.user_code import is_user_class
from ds101.model.mode import current_mode

MAX_NODE_BYTES = 32_000_000  # More than the 20 MB that all nodes may send in one trial.
MAX_ENCODED_BYTES = 4 << 20  # For a message, a timer, a stored value or a line of output. The grader accepts no more.
MIN_TRACKED_BYTES = 1_000  # The assignment of a smaller value, which is the usual case, pays for no more checks.
MAX_FORESEEN_BYTES = 4 * MAX_NODE_BYTES  # For the next value of an attribute that keeps multiplying.
LENGTHS = "__ds101_lengths__"  # The key in a node's `__dict__` for the last two lengths of each tracked attribute.
MAX_SAMPLE = 2_000  # Measuring must be quick, because a handler on another thread keeps growing meanwhile.
MAX_PATH_LENGTH = 3  # As in `self.log.entries`. A longer path may be going around a cycle.
_CONTAINERS = (list, tuple, dict, set, frozenset, deque, SimpleNamespace)


def limit_size(name: str, value: Any, size: int, limit: int = MAX_ENCODED_BYTES) -> None:
    """Raise `TooMuchData` if a value's size in bytes is over a limit, but only in a check."""
    if size > limit and not current_mode().allows_large_data:
        raise size_error({name: value}, limit)


def limit_attribute(attributes: dict[str, Any], name: str, value: Any, size: int) -> None:
    """Raise `TooMuchData` if a node's new value is too large, or if its next one will be, but only in a check.

    A value can be measured only once it exists, so `self.trail *= 32` would jump from 25 MB to 800 MB. A value that
    no message could hold, and that has grown by the same factor twice in a row, is therefore stopped one step earlier.
    """
    lengths, length = attributes.setdefault(LENGTHS, {}), length_hint(value)
    first, second = lengths.get(name) or (0, length_hint(attributes.get(name)))
    lengths[name] = second, length
    if size > MAX_ENCODED_BYTES and first and second and isclose(length / second, second / first, rel_tol=0.25):
        next_size = size * length // second
        size = next_size if next_size > MAX_FORESEEN_BYTES else size
    limit_size(f"self.{name}", value, size, MAX_NODE_BYTES)


def limit_node(node: Any, limit: int) -> None:
    """Raise `TooMuchData` if a node's attributes and storage take more bytes than a limit, but only in a check."""
    if not current_mode().allows_large_data and size_of(node, node.storage._saved) > limit:
        raise size_error({"self": node, "self.storage": node.storage._saved}, limit)


def size_error(variables: dict[str, Any], limit: int) -> type[TooMuchData]:
    """Return an error that names the largest of some variables. It is a class, so that a thread can be sent it."""
    path: list[str] = []
    while variables and len(path) < MAX_PATH_LENGTH:
        name, value = max(variables.items(), key=lambda variable: size_of(variable[1]))
        path.append(name)
        variables = {} if isinstance(value, dict | list | set) else dict(getattr(value, "__dict__", {}))
    message = f"`{'.'.join(path)}` has grown too large. The limit in a check is {limit / 1e6:.0f} MB"
    return type(TooMuchData.__name__, (TooMuchData,), {"message": message})


def size_of(*values: Any) -> int:
    """Estimate the bytes that some values take. Each item in a large container's sample stands for several others."""
    pending: list[tuple[Any, int]] = [(values, 1)]
    size, seen = 0, set[int]()
    for items, weight in pending:
        stride = len(items) // MAX_SAMPLE | 1  # An even stride would find only the keys or only the values of a dict.
        for item in items[::stride]:
            if id(item) not in seen:
                seen.add(id(item))
                size += weight * stride * getsizeof(item)
                if _holds_data(item.__class__):
                    parts = item if type(item) in (list, tuple) else gc.get_referents(item)  # Copying would be slow.
                    pending.append((parts, weight * stride))
    return size


@lru_cache(256)
def _holds_data(kind: type) -> bool:
    """Return whether an object's contents are the solution's. A logger or a context leads to the whole program."""
    return issubclass(kind, _CONTAINERS) or is_user_class(kind) or kind.__module__.startswith("ds101.labs.")
