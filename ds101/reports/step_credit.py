"""Partial credit: a task earns at least half of its points times the share of its steps that work, rounded down.

>>> StepCredit(task=1, working=5, steps=8, max_points=14).minimum
4
"""

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import NamedTuple

import msgspec

from ds101.labs import own_labs
from ds101.labs.course_points import released_points
from ds101.labs.specification import Lab, Property, find_lab

# A saved output lists a task's minimum under this title, among the points of the properties. Saving what the steps have
# added would count it twice once a later check of a single property passes.
MINIMUM_TITLE = "minimum of task {}"
# `make versions` stores the points of the built-in labs, because importing all of them takes a second.
TASK_POINTS = Path(__file__).with_name("task_points.json")


class StepCredit(NamedTuple):
    """The number of a task, how many of its steps work, how many it has, and what its properties are worth."""

    task: int
    working: int
    steps: int
    max_points: int

    @property
    def minimum(self) -> int:
        """The points that the task earns even if no property holds."""
        return self.max_points * self.working // (2 * self.steps)


class TaskPoints(msgspec.Struct):
    """A lab's short name, whether it is graded, and the result of `points_by_task`."""

    name: str
    graded: bool
    tasks: dict[int, dict[str, int]]


def task_points(lab: str) -> TaskPoints:
    """Return what a lab is worth, given its short name. This raises `Mistake` if there is no such lab."""
    stored = msgspec.json.decode(TASK_POINTS.read_bytes(), type=dict[str, TaskPoints])
    if lab in stored and not (own_labs.is_replaced(lab) or released_points(lab)):
        return stored[lab]
    specification = find_lab(lab)
    return TaskPoints(lab, specification.graded, points_by_task(specification, specification.properties))


def points_by_task(lab: Lab, properties: Iterable[Property]) -> dict[int, dict[str, int]]:
    """Return what each property is worth, by the number of its task and by its title."""
    tasks: dict[int, dict[str, int]] = {}
    for prop in properties:
        tasks.setdefault(lab.task_number(lab.last_part_of(prop)), {})[prop.title] = prop.points
    return tasks


def task_total(task: int, worth: Mapping[str, int], saved: Mapping[str, int]) -> int:
    """Return the points of a task, given what its properties are worth and what checks have saved."""
    # The course may have lowered the points since they were saved.
    earned = sum(min(saved.get(title, 0), points) for title, points in worth.items())
    return max(earned, min(saved.get(MINIMUM_TITLE.format(task), 0), sum(worth.values()) // 2))


def total_points(lab: Lab, properties: Iterable[Property], saved: Mapping[str, int]) -> int:
    """Return the points of these properties' tasks, given the points and the minimums that checks have saved."""
    return sum(task_total(task, worth, saved) for task, worth in points_by_task(lab, properties).items())
