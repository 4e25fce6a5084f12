"""A question that shows a buggy protocol and asks which of three schedules break it."""

from collections.abc import Iterator, Sequence
from functools import cache
from itertools import pairwise

from ds101.explorer import View
from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import ALL, CASES, NONE, CodeQuestion, Question, listed, subset, subsets
from ds101.practice.questions.program import REBOOT, Program, Schedule, without_duplicates
from ds101.practice.questions.protocols import PROTOCOLS
from ds101.practice.randomness import Dice

SYSTEM_MODEL = (
    "All nodes have run start before step 1. The network may lose, reorder and duplicate messages, and a timer may "
    "fire at any time after it is set. A node that reboots loses its attributes, its timers and the messages in flight "
    "to it, keeps self.storage, and runs start again."
)
# Finding a program's schedules takes far longer than drawing a variant, so all students share them.
_program = cache(Program)


def _answer(verdicts: Sequence[bool]) -> str:
    return subset([case for case, breaks in zip(CASES, verdicts, strict=True) if breaks])


def _without_faults(schedule: Schedule) -> Schedule:
    return tuple(event for event in without_duplicates(schedule) if event.kind != REBOOT)


def _faults_do_nothing(program: Program, schedules: Sequence[Schedule]) -> str:
    return _answer([program.breaks(_without_faults(schedule)) for schedule in schedules])


def _faults_always_break(_: Program, schedules: Sequence[Schedule]) -> str:
    return _answer([_without_faults(schedule) != schedule for schedule in schedules])


FAULTS = (
    Misconception("Nodes ignore duplicates by themselves, and a reboot loses nothing.", _faults_do_nothing, NONE, 3),
    Misconception("Any duplicate or reboot breaks a protocol that has a bug.", _faults_always_break, ALL, 3),
)


def _changes(before: View, after: View) -> Iterator[str]:
    for node in after.nodes:
        for name, value in sorted(after.state(node).items()):
            if value != before.state(node)[name]:
                yield f"{node}.{name} = {value!r}"


def _explain(case: str, views: Sequence[View], violation: int | None) -> str:
    """Return a schedule's verdict, and what each step changes until the property is violated."""
    verdict = "does not break the property" if violation is None else f"breaks the property at step {violation}"
    steps = [
        f"Step {number}: {', '.join(_changes(before, after)) or 'no change'}."
        for number, (before, after) in enumerate(pairwise(views), start=1)
    ]
    return f"{case} {verdict}. {' '.join(steps[:violation])}"


def _draw_schedules(dice: Dice, screen: Screen, program: Program) -> list[Schedule]:
    """Draw the answer, and then three similar schedules that have it."""
    verdicts = [dice.flip() for _ in CASES]
    while True:
        group = dice.choice(program.groups)
        schedules = [dice.choice(group.breaking if breaks else group.safe) for breaks in verdicts]
        if len(set(schedules)) == len(CASES) and screen.passes(_answer(verdicts), program, schedules):
            return schedules


def breaking_schedule(dice: Dice, screen: Screen) -> Question:
    """Ask which of three schedules violate the safety property of the printed code."""
    protocol = dice.choice(PROTOCOLS)
    _correct, *buggy = protocol.versions()
    program = _program(protocol, dice.choice(buggy))
    schedules = _draw_schedules(dice, screen, program)
    runs = [program.views(schedule) for schedule in schedules]
    violations = [next((step for step, view in enumerate(run) if not protocol.holds(view)), None) for run in runs]
    roles = listed(f"{node} runs {kind}" for node, kind in protocol.nodes.items())
    rows = enumerate(zip(*schedules, strict=True), start=1)
    return CodeQuestion(
        f"{protocol.story} In the code below, {roles}. {SYSTEM_MODEL} The protocol should have this property: "
        f"{protocol.statement}",
        "All three schedules are possible. Which of them break the property at some step?",
        _answer([violation is not None for violation in violations]),
        list(map(_explain, CASES, runs, violations)),
        subsets(CASES),
        [("Step", *CASES), *((number, *(event.words for event in events)) for number, events in rows)],
        mistakes=screen.answers(program, schedules),
        code=program.code,
    )
