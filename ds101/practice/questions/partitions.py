"""A question about the guarantees of the CAP theorem during a partition."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import Part, Question
from ds101.practice.randomness import Dice

RUNS = ("V", "W", "X", "Y", "Z")
OLD, NEW, ERROR = "A1", "B2", "error: try again later"
INCONSISTENT, UNAVAILABLE, NEITHER = 1, 2, 3
HEALS = 60
SLOW_IS_UNAVAILABLE = "A slow reply violates availability."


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
    Misconception(SLOW_IS_UNAVAILABLE, _misjudging(NEW, UNAVAILABLE)),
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
        parts=[Part(f"Run {name}", choices=("consistency", "availability", "neither")) for name in RUNS],
    )
