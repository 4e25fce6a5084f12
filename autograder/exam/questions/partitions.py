"""Questions about nodes that are cut off: the guarantees of the CAP theorem, and fencing tokens."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import accumulate
from typing import NamedTuple

from autograder.exam.misconception import Misconception, Screen
from autograder.exam.question import Question, listed
from autograder.exam.randomness import Dice

RUNS = ("V", "W", "X", "Y", "Z")
OLD, NEW, ERROR = "A1", "B2", "error: try again later"
INCONSISTENT, UNAVAILABLE, NEITHER = 1, 2, 3
HEALS = 60
WRITES = 8


class WriteAndRead(NamedTuple):
    """The times of a write on one side of a partition, and the times and result of a read on the other side."""

    write_sent: int
    write_acknowledged: int
    read_sent: int
    read_answered: int
    result: str


def _random_run(dice: Dice) -> WriteAndRead:
    sent = dice.between(1, 20)
    acknowledged = sent + dice.between(4, 9)
    read = dice.choice((sent + dice.between(1, 3), acknowledged + dice.between(1, 9)))
    result = dice.choice((OLD, OLD, NEW, ERROR))
    # The new value cannot cross the partition before it heals.
    return WriteAndRead(sent, acknowledged, read, dice.between(1, 9) + (HEALS if result == NEW else read), result)


def _judge(run: WriteAndRead) -> tuple[int, str]:
    if run.result == ERROR:
        return UNAVAILABLE, "a working node returned an error instead of a value, which violates availability"
    if run.result == NEW:
        return NEITHER, "the read is slow but returns the latest value, and availability sets no time limit"
    if run.write_acknowledged < run.read_sent:
        return INCONSISTENT, "the read began after the write had completed, so the old value violates consistency"
    return NEITHER, "the read overlaps the write, so it may return the old value"


def _misjudging(result: str, verdict: int) -> Callable[[Sequence[WriteAndRead]], tuple[int, ...]]:
    return lambda runs: tuple(verdict if run.result == result else _judge(run)[0] for run in runs)


def _judging_by_replies(runs: Sequence[WriteAndRead]) -> tuple[int, ...]:
    return tuple(_judge(run._replace(read_sent=run.read_answered))[0] for run in runs)


CAP = (
    Misconception("An error message counts as being available.", _misjudging(ERROR, NEITHER)),
    Misconception("A slow reply violates availability.", _misjudging(NEW, UNAVAILABLE)),
    Misconception("An old value violates consistency even during the write.", _misjudging(OLD, INCONSISTENT)),
    Misconception("Consistency means only that the replicas converge in the end.", _misjudging(OLD, NEITHER)),
    Misconception(
        "A read must see every write that is acknowledged before the read ends.", _judging_by_replies, since=3
    ),
)


def cap(dice: Dice, screen: Screen) -> Question:
    """Ask which of the theorem's guarantees each of five runs violates."""
    while True:
        runs = [_random_run(dice) for _ in RUNS]
        answer = tuple(_judge(run)[0] for run in runs)
        if screen.passes(answer, runs):
            break
    return Question(
        f"Two replicas store a flight's gate, initially {OLD}. A partition separates them from second 0 to second "
        f"{HEALS}, after which they converge. Neither replica crashes. In each of five separate runs, one client "
        f"writes {NEW} at n1 and another reads at n2. The table gives the times in seconds.",
        "Which guarantee, as the CAP theorem defines it, does each run violate? Write 1 for consistency, 2 for "
        f"availability and 3 for neither, in the form [{', '.join(RUNS)}].",
        answer,
        [f"{name}: {_judge(run)[1]}." for name, run in zip(RUNS, runs, strict=True)],
        table=[
            ("Run", "Write sent", "Write acknowledged", "Read sent", "Read answered", "Result of the read"),
            *((name, *run) for name, run in zip(RUNS, runs, strict=True)),
        ],
        mistakes=screen.answers(runs),
    )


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
