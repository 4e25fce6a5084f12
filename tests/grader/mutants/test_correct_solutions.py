"""Correct solutions with different designs get full points."""

import pytest

from autograder.mutants import correct_solutions, labs
from autograder.mutants.false_positives import SOAK, false_positives
from autograder.mutants.runner import Task, run_in_workers

pytestmark = [pytest.mark.cluster, pytest.mark.extended, pytest.mark.timeout(7200)]
SOLUTIONS = [(lab, name) for lab in labs() for name in correct_solutions(lab)]


def assert_full_points(task: Task) -> None:
    (result,) = run_in_workers([task])
    assert not result.broken, result.text
    assert not result.open, result.text


# `test_reference_solutions.py` checks the reference solution of every lab.
@pytest.mark.in_ci("lab01")
@pytest.mark.parametrize("lab", ["lab01", "lab05", "lab12"])
def test_an_alternative_solution_gets_full_points(lab: str) -> None:
    assert_full_points(Task(lab, "alternative 1", seed=8))


@pytest.mark.soak
@pytest.mark.sample(60)
@pytest.mark.parametrize(("lab", "name"), SOLUTIONS)
def test_correct_solutions_satisfy_every_property(lab: str, name: str, soak_seed: int) -> None:
    assert_full_points(Task(lab, name, seed=soak_seed + SOLUTIONS.index((lab, name))))


@pytest.mark.soak
@pytest.mark.sample(1)
@pytest.mark.parametrize("lab", labs())
def test_correct_solutions_never_break_a_property(lab: str, soak_seed: int) -> None:
    assert not list(false_positives(lab, *SOAK, first_seed=soak_seed))
