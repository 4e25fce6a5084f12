"""Resource limits for a search, and the validation of limits that a check receives.

Resources are counted instead of measured, so the verdict is the same on every machine.
"""

from dataclasses import dataclass
from numbers import Real

from ds101.errors import Mistake


@dataclass(frozen=True, slots=True)
class Budget:
    """The limits on the work and memory of all searches in one check.

    Attributes:
        steps: The maximum number of steps, each of which tries to place one operation. A million steps take about a
            second.
        megabytes: The maximum total size of the searches' caches.

    Raises:
        Mistake: If either limit is less than 1.
    """

    steps: int = 5_000_000
    megabytes: int = 256

    def __post_init__(self) -> None:
        if not all(isinstance(limit, int | float) and limit == limit for limit in (self.steps, self.megabytes)):
            raise Mistake(f"{self!r} is not valid. Both steps and megabytes must be numbers.")
        if self.steps < 1 or self.megabytes < 1:
            raise Mistake(f"{self!r} is too small. Both steps and megabytes must be at least 1.")


def check_budget(budget: object) -> None:
    """Raise `Mistake` unless the argument is a `Budget`."""
    if not isinstance(budget, Budget):
        raise Mistake(f"budget={budget!r} is not valid. Pass a Budget, such as Budget(steps=1_000_000).")


def check_bound(name: str, value: object) -> None:
    """Raise `Mistake` for an upper bound that is not a number. Nothing exceeds NaN, so it would always hold."""
    if not isinstance(value, Real) or value != value:
        raise Mistake(f"{name}={value!r} is not valid. Use a number.")
