"""The tags of canonical values, and functions that sort such values and rename the nodes in them.

b f        a bool or a float
t l s z d  a tuple, list, set, frozenset or dict; uppercase means read-only, with the error message as the first part
o O        an object in the form that `pickle` reduces it to; uppercase means that it is mutable and may be aliased
c          a class or function, by reference
=          an alias for the nth mutable object seen so far
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ds101.canonical.set_history import ReorderedFrozenset, ReorderedSet
from ds101.errors import Mistake
from ds101.model.frozen import FrozenDict, FrozenList, FrozenSet

CanonicalValue = Any  # None | str | int | bytes | tuple[Any, ...]. The recursive type would be too slow for mypy.

ATOMS = frozenset({type(None), str, int, bytes})  # Values of these types are their own canonical form.
READ_ONLY: dict[str, Any] = {"L": FrozenList, "S": FrozenSet, "D": FrozenDict}
TAGS: dict[type, str] = {
    tuple: "t", list: "l", set: "s", frozenset: "z", dict: "d", **{kind: tag for tag, kind in READ_ONLY.items()},
    ReorderedSet: "s", ReorderedFrozenset: "z",
}  # fmt: skip


def in_order(values: Iterable[Any], form_of: Callable[[Any], CanonicalValue] = lambda form: form) -> list[Any]:
    """Sort values by their canonical forms, even if the types of these differ."""
    items = list(values)
    try:
        return sorted(items, key=form_of)
    except TypeError:
        return sorted(items, key=lambda item: repr(form_of(item)))


def renamed(value: CanonicalValue, names: Mapping[str, str]) -> CanonicalValue:
    """Return a canonical value with some names replaced. Sets and dicts remain sorted.

    >>> renamed(("d", "n1", ("s", "n1", "n3")), {"n1": "n3", "n3": "n1"})
    ('d', 'n3', ('s', 'n1', 'n3'))
    """
    if type(value) is str:
        return names.get(value, value)
    if type(value) is not tuple or value[0] in ("b", "f", "c"):
        return value
    tag, *parts = value
    if tag == "=":
        raise Mistake(
            "With symmetry=..., two attributes of a node can't share a list or any other mutable object. "
            "Give each attribute its own copy."
        )
    kept = 1 if tag in ("o", "O", *READ_ONLY) else 0  # Skip the constructor or the error message.
    parts = [*parts[:kept], *(renamed(part, names) for part in parts[kept:])]
    if tag in ("s", "z", "S"):
        parts[kept:] = in_order(parts[kept:])
    if tag in ("d", "D"):
        values = dict(zip(parts[kept::2], parts[kept + 1 :: 2], strict=True))
        parts[kept:] = [part for key in in_order(values) for part in (key, values[key])]
    return (tag, *parts)
