"""The form of a running node's state, from which a copy can continue as the original would have.

The model checker merges states that are equal. A copy that replaces a running node needs more than equality: its dicts
and sets must iterate in the same order, and two references to one dataclass instance must still share it.
"""

from collections.abc import Collection, Iterable
from operator import is_
from typing import Any

from ds101.canonical.encoding import Encoder, References
from ds101.canonical.form import CanonicalValue


class SnapshotEncoder(Encoder):
    """An encoder for one value, whose result the ordinary decoder reads.

    Attributes:
        is_exact: False if the value contains a set whose order a copy would not have. That order depends on the
            set's history, and Python offers no way to choose it.
    """

    def __init__(self, references: References) -> None:
        super().__init__(references, keeps_order=True)
        self.is_exact = True

    def tracks(self, kind: type) -> bool:
        """Return whether two references to one object of this type must still share it in a copy."""
        return hasattr(kind, "__dataclass_fields__") or super().tracks(kind)

    def elements(self, value: Collection[Any]) -> Iterable[CanonicalValue]:
        """Encode the elements of a set, in an order of insertion that recreates it if there is one."""
        elements = list(value)
        for candidate in (elements, elements[::-1]):
            if _recreates(candidate, value):
                return self.in_sequence(candidate)
        self.is_exact = False
        return self.in_sequence(elements)


def _recreates(elements: list[Any], original: Collection[Any]) -> bool:
    """Return whether inserting copies of these elements gives a set with the original's order and capacity."""
    kinds: set[Any] = set(map(type, elements)) - {type(None)}
    if len(elements) > 1 and any(kind.__hash__ is object.__hash__ for kind in kinds):
        return False  # Their hashes are their addresses.
    rebuilt = set(elements)
    has_other_capacity = type(original) is set and rebuilt.__sizeof__() != original.__sizeof__()
    return not has_other_capacity and all(map(is_, rebuilt, original))
