"""A question about Raft's commit rule. Its solver is part of lab13's solution, so students do not receive it."""

from collections.abc import Sequence
from functools import partial

from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import CASES, Question, listed
from ds101.practice.questions.consensus import NODES
from ds101.practice.randomness import Dice


def _commit_indexes(
    log: Sequence[int], committed: int, cases: Sequence[Sequence[int]], followers: int = 2, any_term: bool = False
) -> tuple[int, ...]:
    """Return the commit index in each case, if an entry must be on this many followers."""
    stored = [sorted(matches)[-followers] for matches in cases]
    return tuple(index if any_term or log[index - 1] == log[-1] else committed for index in stored)


def _commit_after_one_copy(log: Sequence[int], committed: int, cases: Sequence[Sequence[int]]) -> tuple[int, ...]:
    return tuple(sorted(matches)[-2] if log[max(matches) - 1] == log[-1] else committed for matches in cases)


COMMIT_RULE = (
    Misconception("Any entry on a majority is committed, whatever its term.", partial(_commit_indexes, any_term=True)),
    Misconception("The leader's own copy does not count.", partial(_commit_indexes, followers=3)),
    Misconception("An entry must be on every node.", partial(_commit_indexes, followers=4)),
    Misconception("One follower's copy is enough.", partial(_commit_indexes, followers=1)),
    Misconception(
        "An older entry on a majority is committed once any follower has an entry of the current term.",
        _commit_after_one_copy,
        since=3,
    ),
)


def raft_commit(dice: Dice, screen: Screen) -> Question:
    """Ask how far a leader may commit in three cases, of which one has only older entries on a majority."""
    while True:
        *older, term = sorted(dice.sample(range(1, 9), 3))
        log = [older[0]] * dice.between(2, 3) + [older[1]] * 2
        log += [term] * (9 - len(log))
        committed = dice.between(1, 2)
        cases = [[dice.between(committed, len(log)) for _ in NODES[1:]] for _ in CASES]
        answer = _commit_indexes(log, committed, cases)
        if len(set(answer)) == len(CASES) and screen.passes(answer, log, committed, cases):
            break
    stored = _commit_indexes(log, committed, cases, any_term=True)
    return Question(
        f"In a Raft cluster with five nodes, n1 is the leader of term {term}. The entries at indexes 1 to {len(log)} "
        f"of its log have the terms {listed(log)}. When it was elected, its commit index was {committed}. The table "
        "shows three separate cases, with the highest index up to which each follower has confirmed the leader's log.",
        "What is the highest index that the leader may treat as committed in each case? Answer in the form [X, Y, Z].",
        answer,
        [
            "A leader commits an entry of its own term once a majority, including itself, has stored it. That also "
            "commits all earlier entries. Counting the copies of an older entry is unsafe, because a later leader may "
            "still overwrite it.",
            *(
                f"{name}: a majority has stored the log up to index {index}, which has term {log[index - 1]}, so the "
                f"commit index {'stays at' if result == committed else 'becomes'} {result}."
                for name, index, result in zip(CASES, stored, answer, strict=True)
            ),
        ],
        table=[("Case", *NODES[1:]), *((name, *matches) for name, matches in zip(CASES, cases, strict=True))],
        mistakes=screen.answers(log, committed, cases),
    )
