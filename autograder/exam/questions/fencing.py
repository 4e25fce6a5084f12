"""A question about fencing tokens. Its solver is part of lab06's solution, so students do not receive it."""

from collections.abc import Sequence
from itertools import accumulate

from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import Question, listed
from ds101.practice.randomness import Dice

WRITES = 8


def _accepted(tokens: Sequence[int], lowest: Sequence[int]) -> list[int]:
    """Return the numbers of the writes whose token reaches the lowest one that is acceptable at that moment."""
    return [index + 1 for index, token in enumerate(tokens) if token >= lowest[index]]


def _outcome(tokens: Sequence[int], lowest: Sequence[int]) -> tuple[int, int]:
    accepted = _accepted(tokens, lowest)
    return len(accepted), max(accepted, default=0)


FENCING = (
    Misconception("The storage knows when a newer lease has been granted.", _outcome),
    Misconception(
        "A token can be used only once.",
        lambda tokens, _: _outcome(tokens, [0, *(seen + 1 for seen in accumulate(tokens, max))]),
    ),
    Misconception("A token is compared only with the previous one.", lambda tokens, _: _outcome(tokens, [0, *tokens])),
    Misconception("A token stays valid once it has been granted.", lambda tokens, _: _outcome(tokens, tokens)),
)


def fencing(dice: Dice, screen: Screen) -> Question:
    """Ask which writes a storage service accepts when former leaseholders keep writing."""
    first, wanted = dice.between(11, 80), dice.between(3, 6)
    while True:
        granted = list(accumulate((dice.between(0, 1) for _ in range(WRITES - 1)), initial=first))
        tokens = [dice.between(max(first, newest - 2), newest) for newest in granted]
        highest = list(accumulate(tokens, max))
        answer = _outcome(tokens, highest)
        if answer[0] == wanted and screen.passes(answer, tokens, granted):
            break
    return Question(
        "A lock service grants each lease with a new fencing token. Clients may pause and messages may be delayed. A "
        "separate storage service, which has seen no token yet and never contacts the lock service, enforces fencing. "
        "The table lists the writes in the order in which they reach the storage.",
        "How many writes does the storage accept, and which is the last one that it accepts? Answer in the form "
        "[count, number of the write].",
        answer,
        [
            "The storage rejects a write only if it has already seen a higher token. It cannot know of a newer lease "
            "until that lease's token reaches it.",
            f"It therefore accepts writes {listed(_accepted(tokens, highest))}.",
        ],
        table=[
            ("Write", *range(1, WRITES + 1)),
            ("Token of the write", *tokens),
            ("Newest token granted so far", *granted),
        ],
        mistakes=screen.answers(tokens, granted),
    )
