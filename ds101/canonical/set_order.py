"""Building a set that iterates in an unusual order, as it might in a process with another hash seed.

A set iterates in the order of the slots in its hash table. Placeholders that are added and then removed change which
slots the elements get.
"""

from collections.abc import Iterator
from typing import Any

from ds101.introspection.state import frozendict

FILLER_COUNTS = (16, 40, 80, 160, 320, 640, 1_280)
PROBES_PER_JUMP = 10  # After a collision, CPython tries this many adjacent slots and then jumps to a distant one.
MAX_JUMPS = 40  # Each jump changes the first element with a probability of about one half or more.


class Collider:
    """A placeholder that competes for the same slots as a given element."""

    def __init__(self, element: Any) -> None:
        self.hash = hash(element)

    def __hash__(self) -> int:
        return self.hash


def perturbed_set(elements: list[Any]) -> set[Any]:
    """Return a set that starts with a different element than `set(elements)` does, if one can be found quickly.

    Sets of small integers have the same order in every run, so they are not perturbed.
    """
    usual = set(elements)
    if len(usual) < 2:
        return usual
    first = next(iter(usual))
    return next((candidate for candidate in _candidates(elements) if next(iter(candidate)) is not first), usual)


def _candidates(elements: list[Any]) -> Iterator[set[Any]]:
    for count in FILLER_COUNTS:
        yield _in_larger_table(elements, count)
    # For one pair of strings in seven, the same string comes first in all of those tables.
    leading = list(set(elements))[:2]
    if all(map(is_text, leading)):
        for jumps in range(1, MAX_JUMPS + 1):
            yield _with_displaced(elements, leading, jumps)


def is_text(value: Any) -> bool:
    """Return whether the value is or contains a string, so that its hash differs between processes."""
    if isinstance(value, frozendict):
        return is_text(tuple(value.items()))
    if isinstance(value, tuple | frozenset):
        return any(map(is_text, value))
    return isinstance(value, str | bytes)


def has_stable_hash(value: Any) -> bool:
    """Return whether a value has the same hash in every process."""
    if isinstance(value, tuple | frozenset):
        return all(map(has_stable_hash, value))
    return value is None or isinstance(value, int | float | complex)


def _in_larger_table(elements: list[Any], filler_count: int) -> set[Any]:
    fillers = [object() for _ in range(filler_count)]
    candidate = set(elements).union(fillers)
    candidate.difference_update(fillers)
    return candidate


def _with_displaced(elements: list[Any], displaced: list[Any], jumps: int) -> set[Any]:
    """Return a set of the elements in which the `displaced` ones are far from their usual slots."""
    colliders = [Collider(element) for element in displaced for _ in range(jumps * PROBES_PER_JUMP)]
    candidate = set(colliders)
    candidate.update(elements)
    for collider in colliders:
        candidate.remove(collider)  # `difference_update` would rebuild the table and put the elements back.
    return candidate
