"""Budgets that limit the number of faults and timer firings on a path."""

from dataclasses import dataclass, fields
from typing import NamedTuple

from ds101.errors import Mistake

Cost = tuple[str, ...]  # The budgets that a step decrements by one. A free step has none.


@dataclass(frozen=True)
class Budgets:
    """The maximum number of each kind of event on one path, or None for no limit.

    `timers` counts timers that fire, and `timeouts` counts client calls that time out. The "set" network loses and
    duplicates messages regardless of `drops` and `duplicates`.
    """

    crashes: int | None = 0
    restarts: int | None = None
    timers: int | None = None
    timeouts: int | None = 0
    partitions: int | None = 0
    drops: int | None = 0
    duplicates: int | None = 0

    def __post_init__(self) -> None:
        for field in fields(self):
            value = getattr(self, field.name)
            if value is not None and (type(value) is not int or value < 0):
                raise Mistake(f"{field.name}={value!r} is invalid. Pass a non-negative integer, or None for no limit.")

    def allows(self, *names: str) -> bool:
        """Return whether none of these budgets is zero."""
        return all(getattr(self, name) != 0 for name in names)

    def cost(self, *names: str) -> Cost:
        """Return the cost of a step that counts toward these budgets."""
        return tuple(sorted(name for name in names if getattr(self, name) is not None))

    def full(self) -> RemainingBudget:
        """Return the remaining budget in the initial state."""
        return RemainingBudget(
            tuple((field.name, getattr(self, field.name)) for field in fields(self) if getattr(self, field.name))
        )


class RemainingBudget(NamedTuple):
    """The finite budgets that are not yet exhausted, as pairs of a name and a positive amount."""

    left: tuple[tuple[str, int], ...]

    def after(self, cost: Cost) -> RemainingBudget | None:
        """Return the budget that remains after paying this cost, or None if the cost is too high."""
        left = dict(self.left)
        for name in cost:
            left[name] = left.get(name, 0) - 1
        if any(amount < 0 for amount in left.values()):
            return None
        return RemainingBudget(tuple((name, amount) for name, amount in left.items() if amount))


UNLIMITED = Budgets(None, None, None, None, None, None, None)
