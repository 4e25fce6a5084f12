"""`Verdict`, the result of a check: holds, broken or inconclusive. A check never guesses.

>>> Verdict.of(2 + 2 == 4)
Verdict.HOLDS
>>> bool(Verdict.INCONCLUSIVE)
Traceback (most recent call last):
    ...
ds101.errors.Inconclusive: Inconclusive is neither true nor false. Compare it with Verdict.HOLDS or Verdict.BROKEN.
"""

from enum import Enum

from ds101.errors import Inconclusive


class Verdict(Enum):
    """The result of checking a property or querying a trace.

    `HOLDS` is true and `BROKEN` is false. Using `INCONCLUSIVE` as a boolean raises `Inconclusive`.
    """

    HOLDS = "holds"
    BROKEN = "broken"
    INCONCLUSIVE = "inconclusive"

    @classmethod
    def of(cls, holds: bool) -> Verdict:
        """Convert a boolean to a verdict.

        Args:
            holds: Whether the property holds.

        Returns:
            `HOLDS` or `BROKEN`.
        """
        return cls.HOLDS if holds else cls.BROKEN

    def __bool__(self) -> bool:
        if self is Verdict.INCONCLUSIVE:
            raise Inconclusive(
                "Inconclusive is neither true nor false. Compare it with Verdict.HOLDS or Verdict.BROKEN."
            )
        return self is Verdict.HOLDS

    def __repr__(self) -> str:
        return f"Verdict.{self.name}"
