"""Misconceptions as code, and the screen that rejects a variant that one of them would answer correctly."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

Answer = str | int | tuple[int, ...]


@dataclass(frozen=True)
class Misconception:
    """A wrong rule that students commonly apply.

    Attributes:
        belief: The rule, as the feedback states it.
        solve: Applies the rule to the data of a variant.
        unavoidable: The one answer on which the rule may be right. A rule that is too lenient, for example, is always
            right when the answer is "all three". Banning that answer would help students to guess, so it is drawn as
            often as any other, and the rule scores no better than chance.
        since: The first edition that screens for the rule. A new rule changes the variants that a seed gives.
    """

    belief: str
    solve: Callable[..., Answer]
    unavoidable: Answer | None = None
    since: int = 2


@dataclass(frozen=True)
class Screen:
    """The misconceptions of one question type.

    >>> screen = Screen([Misconception("Squaring doubles a number.", lambda number: 2 * number)])
    >>> screen.passes(4, 2), screen.passes(9, 3)
    (False, True)
    """

    misconceptions: Sequence[Misconception] = ()

    def passes(self, answer: Answer, *data: object) -> bool:
        """Return whether a variant with this answer and data may be used."""
        return all(answer == rule.unavoidable or rule.solve(*data) != answer for rule in self.misconceptions)

    def answers(self, *data: object) -> dict[str, Answer]:
        """Return the answer to which each belief leads."""
        return {rule.belief: rule.solve(*data) for rule in self.misconceptions}
