"""Questions about isolation anomalies, which the library's isolation check classifies."""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ds101.checks import Named, check_isolation
from ds101.checks.transactions.records import READ_COMMITTED, SERIALIZABLE, SNAPSHOT_ISOLATION, TRANSACTION
from ds101.history import Operation
from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import CASES, Part, Question
from ds101.practice.randomness import Dice

NAMES, KEYS = ("T1", "T2"), ("x", "y")
DIRTY_READ, LOST_UPDATE, WRITE_SKEW, NO_ANOMALY = ANOMALIES = ("dirty read", "lost update", "write skew", "no anomaly")
# With two reads and one write per transaction, the weakest level that fails identifies the anomaly.
LEVELS = {READ_COMMITTED: DIRTY_READ, SNAPSHOT_ISOLATION: LOST_UPDATE, SERIALIZABLE: WRITE_SKEW}


class Action(NamedTuple):
    """A read, write, commit or abort."""

    transaction: str
    action: str
    key: str = ""
    value: int = 0

    def __str__(self) -> str:
        return f"{self.action} {self.key} = {self.value}" if self.key else self.action


def _random_schedule(dice: Dice, initial: int) -> list[Action] | None:
    """Interleave two transactions. Return None if they do not overlap, or if the anomaly would be debatable."""
    aborts, reads_dirty = dice.choice((*NAMES, "", "", "", "")), dice.flip()
    changes = dice.sample((-40, -30, -20, -10, 15, 25, 35), 2)
    programs = {
        name: [
            *(Action(name, "read", key) for key in dice.shuffled(KEYS)),
            Action(name, "write", dice.choice(KEYS), change),
            Action(name, "abort" if name == aborts else "commit"),
        ]
        for name, change in zip(NAMES, changes, strict=True)
    }
    order = dice.shuffled(NAMES * 4)
    if len(set(order[:4])) == 1:
        return None
    committed, seen = dict.fromkeys(KEYS, initial), {}
    pending: dict[str, Action] = {}
    schedule = []
    for name in order:
        step = programs[name].pop(0)
        if step.action == "read":
            is_dirty = reads_dirty and step.key in pending
            if is_dirty and pending[step.key].transaction != aborts:
                return None  # This is a dirty read, but the outcome may still be serializable.
            seen[name, step.key] = pending[step.key].value if is_dirty else committed[step.key]
            step = step._replace(value=seen[name, step.key])
        elif step.action == "write":
            if step.key in pending:
                return None  # The chapter does not cover dirty writes.
            step = pending[step.key] = step._replace(value=seen[name, step.key] + step.value)
        else:
            write = pending.pop(next(key for key in pending if pending[key].transaction == name))
            if step.action == "commit":
                committed[write.key] = write.value
        schedule.append(step)
    return schedule


def _operations(schedule: Sequence[Action]) -> list[Operation]:
    operations = []
    for name in NAMES:
        *accesses, end = (step for step in schedule if step.transaction == name)
        steps = tuple((step.action[0], step.key, step.value) for step in accesses)
        request = Named(TRANSACTION, None, (steps,))
        operations.append(Operation(name, "db", request, 0, 1, "ok" if end.action == "commit" else "fail", steps))
    return operations


def explain_anomaly(schedule: Sequence[Action], answer: str, initial: int) -> str:
    """Return why the schedule shows this anomaly, or none."""
    first, second = (step for step in schedule if step.action == "write")
    aborted = next((step.transaction for step in schedule if step.action == "abort"), "")
    if answer == DIRTY_READ:
        return (
            f"{second.transaction} reads {first.key} = {first.value}, which {first.transaction} has written but not "
            f"committed. {first.transaction} aborts, so that value never existed in the committed data."
        )
    if answer == LOST_UPDATE:
        return (
            f"Both transactions read {first.key} = {initial}, write {first.key} and commit. {second.transaction} "
            f"overwrites the value {first.value} without having seen it, so {first.transaction}'s update is lost."
        )
    if answer == WRITE_SKEW:
        return (
            f"Both read the initial x and y. {first.transaction} then writes {first.key} and {second.transaction} "
            f"writes {second.key}, so no write is overwritten, but each invalidates what the other read. In a serial "
            "order, the second transaction would have seen the first one's write."
        )
    if aborted:
        return f"{aborted} aborts, and the other transaction reads only the initial values, as if it had run alone."
    return (
        f"{second.transaction} reads {first.key} only after {first.transaction} has committed it. Running "
        f"{first.transaction} and then {second.transaction} gives the same reads and writes, so this is serializable."
    )


def schedule_with(dice: Dice, wanted: str, initial: int) -> list[Action]:
    """Draw a schedule that shows the wanted anomaly."""
    # Most harmless schedules contain an abort, which would be a clue.
    has_abort = wanted == DIRTY_READ or (wanted == NO_ANOMALY and dice.flip())
    while True:
        schedule = _random_schedule(dice, initial)
        if schedule is None or any(step.action == "abort" for step in schedule) != has_abort:
            continue
        operations = _operations(schedule)
        broken = (name for level, name in LEVELS.items() if not check_isolation(operations, level, initial=initial))
        if next(broken, NO_ANOMALY) == wanted:
            return schedule


def _codes(anomalies: Iterable[str]) -> tuple[int, ...]:
    return tuple(ANOMALIES.index(name) + 1 for name in anomalies)


def _ignoring_reads(schedule: Sequence[Action]) -> str:
    if any(step.action == "abort" for step in schedule):
        return DIRTY_READ
    return LOST_UPDATE if len({step.key for step in schedule if step.action == "write"}) == 1 else WRITE_SKEW


def _any_new_value_is_dirty(schedule: Sequence[Action], actual: str) -> str:
    return DIRTY_READ if len({step.value for step in schedule if step.action == "read"}) > 1 else actual


ISOLATION = (
    Misconception(
        "The writes and aborts alone identify the anomaly, whatever was read and when.",
        lambda schedules, actual: _codes(map(_ignoring_reads, schedules)),
    ),
    Misconception(
        "Transactions that write different accounts cannot conflict.",
        lambda schedules, actual: _codes(NO_ANOMALY if name == WRITE_SKEW else name for name in actual),
    ),
    Misconception(
        "Reading a concurrent transaction's write is a dirty read, even after its commit.",
        lambda schedules, actual: _codes(map(_any_new_value_is_dirty, schedules, actual)),
    ),
)


def anomaly(dice: Dice, screen: Screen) -> Question:
    """Ask which anomaly each of three interleavings shows. At least one of them only looks like an anomaly."""
    wanted, initial = dice.shuffled([WRITE_SKEW, NO_ANOMALY, dice.choice(ANOMALIES)]), 50 * dice.between(2, 10)
    while True:
        schedules = [schedule_with(dice, name, initial) for name in wanted]
        if screen.passes(_codes(wanted), schedules, wanted):
            break
    return Question(
        f"The accounts x and y each hold {initial} euros. Two transactions read both accounts, and then each writes "
        "one of them, based on what it has read. The table shows three separate runs, with the values involved.",
        "Which anomaly does each run show? Write 1 for a dirty read, 2 for a lost update, 3 for write skew and 4 for "
        "none, in the form [X, Y, Z]. A number may occur more than once.",
        _codes(wanted),
        [
            f"{case}: {name}. {explain_anomaly(schedule, name, initial)}"
            for case, name, schedule in zip(CASES, wanted, schedules, strict=True)
        ],
        table=[
            ("Step", *(f"Run {case}" for case in CASES)),
            *(
                (number, *(f"{step.transaction}: {step}" for step in steps))
                for number, steps in enumerate(zip(*schedules, strict=True), start=1)
            ),
        ],
        mistakes=screen.answers(schedules, wanted),
        parts=[Part(f"Run {case}", choices=ANOMALIES) for case in CASES],
    )
