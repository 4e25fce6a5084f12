"""Play a history, and reduce one that fails to the few steps that matter."""

import re
import traceback
from typing import NamedTuple

from grade_histories.lms_files import STUDENTS
from grade_histories.properties import Violation
from grade_histories.steps import History


class Failure(NamedTuple):
    steps: list[str]  # The last one failed.
    violation: Violation

    def __str__(self):
        return f"{'; '.join(self.steps)}  # {self.violation}"


def parse(line):
    return [step.strip() for step in line.partition("#")[0].split(";")]


def play(steps, reset, log=lambda _: None):
    """Reset the course, run the steps, and return the first failure or None."""
    reset()
    history = History(log)
    for number, step in enumerate(steps, start=1):
        try:
            history.step(step)
        except Violation as violation:
            return Failure(steps[:number], violation)
        except Exception as error:
            log(traceback.format_exc())
            return Failure(steps[:number], Violation(f"unexpected {type(error).__name__}", "", error))
    return None


def shrink(failure, reset):
    """Delete and simplify steps for as long as the history violates the same rule."""

    def attempt(steps):
        nonlocal failure
        result = play(steps, reset) if steps != failure.steps else None
        if result and result.violation.rule == failure.violation.rule:
            failure = result

    attempt(_without_others(failure.steps, failure.violation.student))
    attempt([*map(_simplified, failure.steps[:-1]), failure.steps[-1]])
    attempt([*(step for step in failure.steps[:-1] if "export" not in step), failure.steps[-1]])
    previous = None
    while failure.steps != previous:
        previous = failure.steps
        for index in reversed(range(1, len(previous) - 1)):
            attempt(failure.steps[:index] + failure.steps[index + 1 :])
        for index, step in enumerate(failure.steps):
            attempt([*failure.steps[:index], _simplified(step), *failure.steps[index + 1 :]])
    return failure


def _without_others(steps, student):
    """Leave out the steps that concern only the students outside one student's group."""
    groups = [words for words in map(str.split, steps) if {"group", "team"} & set(words) and student in words]
    others = set(STUDENTS) - {student}.union(*groups)
    return [step for step in steps if not others.intersection(re.split(r"[ +]", step))]


def _simplified(step):
    return re.sub(r"\b(twice|copy|kill \d+|fail \d+) ", "", step)
