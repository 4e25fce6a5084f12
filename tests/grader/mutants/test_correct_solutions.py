"""Correct solutions with different designs get full points."""

from collections.abc import Callable

import pytest

from autograder.mutants import REFERENCE, correct_solutions, labs
from autograder.mutants.false_positives import SOAK, false_positives
from autograder.mutants.runner import Task, run_in_workers

pytestmark = [pytest.mark.cluster, pytest.mark.extended, pytest.mark.timeout(7200)]
SAMPLED = ("lab01", "lab05", "lab12")  # The reference solution of every lab is also checked by running its notebook.


@pytest.mark.soak
@pytest.mark.parametrize("lab", labs())
def test_correct_solutions_never_break_a_property(lab: str) -> None:
    assert not list(false_positives(lab, *SOAK))


@pytest.mark.parametrize(
    "lab", [lab if lab in SAMPLED else pytest.param(lab, marks=pytest.mark.soak) for lab in labs()]
)
def test_correct_solutions_satisfy_every_property(lab: str, count: Callable[[int, int], int]) -> None:
    names = [name for name in correct_solutions(lab) if name != REFERENCE]
    tasks = [Task(lab, name, seed=seed, size=count(1, 2)) for seed, name in enumerate([*names, REFERENCE], start=8)]
    for result in run_in_workers(tasks[: count(1, 100)]):
        assert not result.broken, result.text
        assert not result.open, result.text
