"""Sets whose order depends on their history, which the canonical form forgets.

A set of numbers has the same order in every process, but not after every sequence of changes: 0 and 8 compete for one
slot, so whichever was added first comes first. `pop` also continues from the slot where it last stopped. To expose code
that depends on this, a value can be decoded with sets that iterate in a chosen order.

>>> history = SetHistory()
>>> history.note({0, 8})
>>> with Reordering(history, turn=0) as reordering:
...     list(reordering.build([0, 8], set))
[8, 0]
"""

from collections.abc import Collection, Iterable, Iterator
from types import CodeType
from typing import Any, ClassVar
from weakref import WeakKeyDictionary

from ds101.canonical.set_order import is_text

MIN_SLOTS = 8  # The size of the smallest hash table.
# The original of each code object that set_uses.py has rewritten. Their functions must count as the same value.
ORIGINAL_CODE = WeakKeyDictionary[CodeType, CodeType]()


class SetHistory:
    """What a codec has seen of sets without strings.

    A set is **regular** if it holds only small integers, each in its own slot, so that it iterates in ascending order.

    Attributes:
        has_sets: Whether there was a set without strings.
        has_irregular_sets: Whether one of them was not regular.
        has_irregular_numbers: Whether a set of numbers was not regular. An element that has since been removed may
            then have pushed a small integer out of its slot, so no set of small integers is known to be regular.
    """

    def __init__(self) -> None:
        self.has_sets = self.has_irregular_sets = self.has_irregular_numbers = False

    def note(self, elements: Collection[Any]) -> None:
        """Take note of a set that is being encoded."""
        if self.has_irregular_numbers or any(map(is_text, elements)) or not elements:
            return
        self.has_sets = True
        if not _is_regular(list(elements)):
            self.has_irregular_sets = True
            self.has_irregular_numbers = any(isinstance(element, int | float) for element in elements)


def _is_regular(elements: list[Any]) -> bool:
    slots = range(max(MIN_SLOTS, len(elements) + 1))
    is_small = all(isinstance(element, int) and int(element) in slots for element in elements)
    return is_small and elements == sorted(elements)


class Reordering:
    """One order for all sets, which they follow inside this context.

    Args:
        history: The sets seen so far.
        turn: 0 for descending order of the hashes. Turn 1 is ascending, and each later one starts one element further.

    Attributes:
        largest: The size of the largest set that was built or iterated over.
        was_used: Whether a set was iterated over or popped from.
    """

    current: ClassVar[Reordering | None] = None

    def __init__(self, history: SetHistory, turn: int) -> None:
        self.history, self.turn = history, turn
        self.largest = 0
        self.was_used = False

    def __enter__(self) -> Reordering:
        Reordering.current = self
        return self

    def __exit__(self, *_: object) -> None:
        Reordering.current = None

    def arrange(self, elements: Iterable[Any]) -> list[Any]:
        """Return the elements of a set in this order."""
        ascending = sorted(elements, key=hash)
        if len(set(map(hash, ascending))) < len(ascending):  # For example, -1 and -2 have the same hash.
            ascending.sort(key=repr)
        self.largest = max(self.largest, len(ascending))
        if self.turn == 0 or not ascending:
            return ascending[::-1]
        start = (self.turn - 1) % len(ascending)
        return ascending[start:] + ascending[:start]

    def build(self, elements: list[Any], kind: type) -> Any:
        """Return a set or frozenset with this order. Inserting in that order passes it on to copies and to storage."""
        return (ReorderedSet if kind is set else ReorderedFrozenset)(self.arrange(elements))


class _Reordered:
    """The behavior of a set in a `Reordering`. It is printed and pickled like the built-in type."""

    __slots__ = ()
    built_in: ClassVar[Any]

    def __iter__(self) -> Iterator[Any]:
        elements = list(self.built_in.__iter__(self))
        reordering = Reordering.current
        if reordering is None or (_is_regular(elements) and not reordering.history.has_irregular_numbers):
            return iter(elements)
        reordering.was_used = True
        return iter(reordering.arrange(elements))

    def __repr__(self) -> str:
        if not self:
            return repr(self.built_in())
        elements = f"{{{', '.join(map(repr, self))}}}"
        return elements if self.built_in is set else f"frozenset({elements})"

    def __reduce_ex__(self, protocol: Any) -> tuple[Any, ...]:
        return self.built_in, (list(self),)


class ReorderedSet(_Reordered, set[Any]):
    """A set that follows the current `Reordering`."""

    __slots__ = ()
    built_in = set

    def pop(self) -> Any:
        """Remove and return the first element in the current order."""
        reordering = Reordering.current
        if reordering is None or not self:
            return super().pop()
        reordering.was_used = True
        element = reordering.arrange(set.__iter__(self))[0]
        self.remove(element)
        return element


class ReorderedFrozenset(_Reordered, frozenset[Any]):
    """A frozenset that follows the current `Reordering`."""

    __slots__ = ()
    built_in = frozenset
