"""The mutation score: the share of generated mutants that do not get full points.

In a lab whose parts are nodes, mutants are checked by simulation and model checking. Real processes would take hours.
An inconclusive result counts as caught, because it does not get full points without manual review.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from random import Random

from autograder.mutants import designs, equivalent_changes
from autograder.mutants.operators import changes_of
from autograder.mutants.runner import Task, run_in_workers, run_task
from ds101.labs.specification import find_lab
from ds101.labs.stages import judge_in_stages

SIMULATION, IN_MEMORY = frozenset({"simulation"}), frozenset({"orders", "simulation"})
MIN_CAUGHT = 0.98  # The share of the mutants that must be caught.
# These labs grade only outcomes, which many small changes to a protocol never affect. Their score would mean nothing.
UNSCORED_LABS = ("lab14",)


@dataclass
class Score:
    """The results for the mutants of one correct solution. Equivalent changes are not checked."""

    lab: str
    solution: str
    equivalent: int = 0
    caught: int = 0
    missed: list[str] = field(default_factory=list)

    @property
    def mistakes(self) -> int:
        """The number of mutants that were checked."""
        return self.caught + len(self.missed)


def scores(lab: str, sample: int = 0) -> Iterator[Score]:
    """Yield the score for each of a lab's designs, from a fixed sample of its mutants or, by default, from all."""
    for solution in designs(lab):
        changes = buggy_changes(lab, solution, sample)
        missed = uncaught(lab, solution, changes)
        yield Score(lab, solution, len(equivalent_changes(lab, solution)), len(changes) - len(missed), missed)


def buggy_changes(lab: str, solution: str, sample: int = 0) -> list[str]:
    """Return the changes that are not listed as equivalent, or a fixed sample of them."""
    equivalent = equivalent_changes(lab, solution)
    changes = [change for change in changes_of(lab, solution) if change not in equivalent]
    return seeded_sample(changes, sample, seed=f"{lab} {solution}")


def seeded_sample[T](items: Sequence[T], size: int, seed: str) -> list[T]:
    """Return up to `size` items that depend only on the seed, or all items if `size` is 0."""
    return Random(seed).sample(items, min(size, len(items))) if size else list(items)


def uncaught(lab: str, solution: str, changes: Sequence[str]) -> list[str]:
    """Return the changes with which the solution still gets full points."""
    worlds = IN_MEMORY if find_lab(lab).judging is judge_in_stages else frozenset()
    tasks = [Task(lab, solution, worlds=worlds, change=change) for change in changes]
    outcomes = run_in_workers(tasks) if len(tasks) > 1 else map(run_task, tasks)
    return [outcome.task.change for outcome in outcomes if not outcome.broken and not outcome.open]


def stale(lab: str) -> list[str]:
    """Return the changes that are listed as equivalent but that no operator generates anymore."""
    return [
        change
        for solution in designs(lab)
        for change in equivalent_changes(lab, solution)
        if change not in changes_of(lab, solution)
    ]
