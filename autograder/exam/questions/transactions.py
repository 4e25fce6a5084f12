"""Questions about isolation anomalies, which the library's isolation check classifies, and about two-phase commit."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from autograder.exam.question import Question, listed
from autograder.exam.randomness import Dice
from ds101.checks import Named, check_isolation
from ds101.checks.transactions import READ_COMMITTED, SERIALIZABLE, SNAPSHOT_ISOLATION, TRANSACTION
from ds101.history import Operation

NAMES, KEYS = ("T1", "T2"), ("x", "y")
DIRTY_READ, LOST_UPDATE, WRITE_SKEW, NO_ANOMALY = ANOMALIES = ("dirty read", "lost update", "write skew", "no anomaly")
# With two reads and one write per transaction, the weakest level that fails identifies the anomaly.
LEVELS = {READ_COMMITTED: DIRTY_READ, SNAPSHOT_ISOLATION: LOST_UPDATE, SERIALIZABLE: WRITE_SKEW}

COMMIT, ABORT, WAIT = DECISIONS = ("It can commit.", "It can abort.", "It must keep waiting.")
PREPARED, COMMITTED, ABORTED, REFUSED, SILENT = (
    "voted yes", "voted yes, then committed", "voted yes, then aborted", "voted no", "has not voted",
)  # fmt: skip


class Step(NamedTuple):
    """A read, write, commit or abort."""

    transaction: str
    action: str
    key: str = ""
    value: int = 0

    def __str__(self) -> str:
        return f"{self.action} {self.key} = {self.value}" if self.key else self.action


def _random_schedule(dice: Dice, initial: int) -> list[Step] | None:
    """Interleave two transactions. Return None if they do not overlap, or if the anomaly would be debatable."""
    aborts, reads_dirty = dice.choice((*NAMES, "", "", "", "")), dice.flip()
    changes = dice.sample((-40, -30, -20, -10, 15, 25, 35), 2)
    programs = {
        name: [
            *(Step(name, "read", key) for key in dice.shuffled(KEYS)),
            Step(name, "write", dice.choice(KEYS), change),
            Step(name, "abort" if name == aborts else "commit"),
        ]
        for name, change in zip(NAMES, changes, strict=True)
    }
    order = dice.shuffled(NAMES * 4)
    if len(set(order[:4])) == 1:
        return None
    committed, seen = dict.fromkeys(KEYS, initial), {}
    pending: dict[str, Step] = {}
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


def _operations(schedule: Sequence[Step]) -> list[Operation]:
    operations = []
    for name in NAMES:
        *accesses, end = (step for step in schedule if step.transaction == name)
        steps = tuple((step.action[0], step.key, step.value) for step in accesses)
        request = Named(TRANSACTION, None, (steps,))
        operations.append(Operation(name, "db", request, 0, 1, "ok" if end.action == "commit" else "fail", steps))
    return operations


def _explain_anomaly(schedule: Sequence[Step], answer: str, initial: int) -> str:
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


def anomaly(dice: Dice) -> Question:
    """Ask which anomaly an interleaving of two transactions shows."""
    wanted, initial = dice.choice(ANOMALIES), 50 * dice.between(2, 10)
    # Most harmless schedules contain an abort, which would be a clue.
    has_abort = wanted == DIRTY_READ or (wanted == NO_ANOMALY and dice.flip())
    while True:
        schedule = _random_schedule(dice, initial)
        if schedule is None or any(step.action == "abort" for step in schedule) != has_abort:
            continue
        operations = _operations(schedule)
        broken = (name for level, name in LEVELS.items() if not check_isolation(operations, level, initial=initial))
        if next(broken, NO_ANOMALY) == wanted:
            break
    return Question(
        f"The accounts x and y each hold {initial} euros. Two transactions read both accounts, and then each writes "
        "one of them, based on what it has read. The table shows the steps in order, with the values read and written.",
        "Which anomaly does this run show, if any?",
        wanted,
        [_explain_anomaly(schedule, wanted, initial)],
        ANOMALIES,
        [
            ("Step", *NAMES),
            *(
                (number, *(str(step) if step.transaction == name else "" for name in NAMES))
                for number, step in enumerate(schedule, start=1)
            ),
        ],
    )


def two_phase_commit(dice: Dice) -> Question:
    """Ask what a participant that is in doubt may do after it has consulted the participants that it can reach."""
    wanted, banks = dice.choice(DECISIONS), [f"bank{number}" for number in range(1, 7)]
    while True:
        asker, *others = dice.shuffled(banks)
        reachable = sorted(others[: dice.between(2, 3)])
        outcomes = dice.choice([(COMMITTED,), (ABORTED, REFUSED, SILENT)])
        states = {bank: PREPARED if bank == asker or dice.between(0, 2) else dice.choice(outcomes) for bank in banks}
        informed = [bank for bank in reachable if states[bank] != PREPARED]
        answer = WAIT if not informed else COMMIT if states[informed[0]] == COMMITTED else ABORT
        if answer == wanted and any(state != PREPARED for state in states.values()):
            break
    if answer == WAIT:
        reason = (
            "All of them are in doubt too. From what they know, the coordinator may have decided either way, so "
            f"{asker} must keep its locks and wait."
        )
    else:
        reason = (
            f"{informed[0]} "
            + {
                COMMITTED: "has committed, which it does only if the coordinator has decided to commit.",
                ABORTED: "has aborted after voting yes, which it does only if the transaction's outcome is abort.",
                REFUSED: "voted no, so the coordinator cannot have decided to commit.",
                SILENT: "has not voted and now aborts, so the coordinator can never decide to commit.",
            }[states[informed[0]]]
        )
    return Question(
        "Six banks take part in a two-phase commit, and the coordinator has crashed. The table shows the state of each "
        f"participant. {asker} is in doubt, so it asks the others for their states, but only {listed(reachable)} "
        "reply, and they cannot reach the rest either. A participant that is asked before it has voted aborts.",
        f"Based on these replies alone, what can {asker} safely do?",
        answer,
        [f"{asker} learns only the states of {listed(reachable)}.", reason],
        DECISIONS,
        [("Participant", "State"), *states.items()],
    )
