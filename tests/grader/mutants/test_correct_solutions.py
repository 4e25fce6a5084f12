"""Correct solutions with different designs get full points."""

import pytest

from autograder.mutants import correct_solutions, labs
from autograder.mutants.false_positives import SOAK, false_positives
from autograder.mutants.runner import Task, run_in_workers

pytestmark = [pytest.mark.cluster, pytest.mark.extended, pytest.mark.timeout(7200)]
SOLUTIONS = [(lab, name) for lab in labs() for name in correct_solutions(lab)]


# In CI, `test_reference_solutions.py` checks every reference solution, and `test_known_bugs.py` another design.
@pytest.mark.soak
@pytest.mark.sample(60)
@pytest.mark.parametrize(("lab", "name"), SOLUTIONS)
def test_correct_solutions_satisfy_every_property(lab: str, name: str, soak_seed: int) -> None:
    (result,) = run_in_workers([Task(lab, name, seed=soak_seed + SOLUTIONS.index((lab, name)))])
    assert not result.broken, result.text
    assert not result.open, result.text


@pytest.mark.soak
@pytest.mark.sample(1)
@pytest.mark.parametrize("lab", labs())
def test_correct_solutions_never_break_a_property(lab: str, soak_seed: int) -> None:
    assert not list(false_positives(lab, *SOAK, first_seed=soak_seed))
