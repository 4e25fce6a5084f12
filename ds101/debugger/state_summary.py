"""A cheap summary of a node's state, from which the direction of each change can be read.

>>> before = summarize({"term": 3, "log": ["a"], "acked": {"n2": 4}})
>>> after = summarize({"term": 4, "log": [], "acked": {"n2": 1}})
>>> list(describe_changes(before, after))
['`self.term` rose', '`self.log` shrank', 'an entry of `self.acked` fell']
"""

from collections import deque
from collections.abc import Iterator, Mapping
from enum import Enum
from typing import Any

from ds101.introspection.state import IMMUTABLE
from ds101.model.stable_text import members_of

MAX_DEPTH = 2  # The number of levels of objects whose members are summarized, as in `view.number`.
FELL = "fell"
COLLECTIONS = (list, set, frozenset, deque, dict, tuple)
Summary = dict[str, Any]  # Scalars and shallow copies of collections, by their dotted names.


def summarize(values: Mapping[str, Any], prefix: str = "", depth: int = 0) -> Summary:
    """Return a copy of the values that later changes do not affect, apart from changes deep inside a collection."""
    summary: Summary = {}
    for name, value in values.items():
        if type(value) in IMMUTABLE or isinstance(value, Enum):
            summary[prefix + name] = value
        elif isinstance(value, dict):
            summary[prefix + name] = _copy_of_dict(value)
        elif isinstance(value, set | frozenset):
            summary[prefix + name] = frozenset(value)
        elif isinstance(value, COLLECTIONS) and not hasattr(value, "_fields"):
            summary[prefix + name] = tuple(value)
        elif depth < MAX_DEPTH:
            summary |= summarize(members_of(value), f"{prefix}{name}.", depth + 1)
    return summary


def _copy_of_dict(entries: dict[Any, Any]) -> dict[Any, Any]:
    if IMMUTABLE.issuperset(map(type, entries.values())):
        return dict(entries)
    return {key: item.copy() if type(item) in (list, set, dict) else item for key, item in entries.items()}


def describe_changes(before: Summary, after: Summary) -> Iterator[str]:
    """Say how each value changed, without the details that differ from run to run."""
    for name, new in after.items():
        old = before.get(name)
        if old is new or old == new:
            continue
        if isinstance(old, dict) and isinstance(new, dict):
            yield from _describe_entries(name, old, new)
        else:
            yield f"`self.{name}` {_direction(old, new)}"


def _describe_entries(name: str, old: dict[Any, Any], new: dict[Any, Any]) -> Iterator[str]:
    if old.keys() != new.keys():
        yield f"`self.{name}` {_direction(old, new)}"
    directions = {_direction(item, new[key]) for key, item in old.items() if key in new and item != new[key]}
    yield from (f"an entry of `self.{name}` {direction}" for direction in sorted(directions))


def _direction(old: Any, new: Any) -> str:
    if new is None or isinstance(new, bool | Enum):
        return f"became {new}"
    if old is None:
        return "was set"
    if isinstance(old, COLLECTIONS) and isinstance(new, COLLECTIONS) and len(old) != len(new):
        return "grew" if len(new) > len(old) else "shrank"
    order = "" if isinstance(new, str) else compare(new, old)
    return {">": "rose", "<": FELL}.get(order, "changed")


def compare(left: Any, right: Any) -> str:
    """Return "==", "<" or ">" for numbers and tuples that have an order, and otherwise "==" or "!="."""
    if left == right:
        return "=="
    try:
        if isinstance(left, int | float | tuple):
            return "<" if left < right else ">"
    except TypeError:
        pass
    return "!="
