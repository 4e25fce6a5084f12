"""A solution that does nothing, rejects every request or always replies alike is often safe, but earns no points."""

from random import Random

import pytest

from autograder.mutants.trivial_solutions import TrivialSolution, trivial_solutions
from ds101 import Node
from ds101.labs import judge
from ds101.labs.lab13.analysis.checks import check_availability
from ds101.labs.lab13.stages import COMPACT_ADVERSARY, STORE_ADVERSARY
from ds101.labs.specification import find_lab
from ds101.labs.stages.harness_nodes import nodes_for
from ds101.trials import available
from ds101.verdict import Verdict

IN_MEMORY = frozenset({"orders", "simulation"})
ONE_PER_LAB = list({solution.lab: solution for solution in trivial_solutions()}.values())
SLOW_LABS = ("lab04", "lab08", "lab09", "lab13", "lab14")

pytestmark = pytest.mark.slow


def with_tier(solution: TrivialSolution):
    is_sampled = solution in ONE_PER_LAB and solution.lab not in SLOW_LABS
    return pytest.param(solution, marks=() if is_sampled else pytest.mark.soak, id=repr(solution))


@pytest.mark.in_ci("lab02", "lab05", "lab11", "lab12")
@pytest.mark.in_make_test("lab05", "lab11")
@pytest.mark.sample(8)
@pytest.mark.parametrize("solution", [with_tier(solution) for solution in trivial_solutions()])
def test_a_trivial_solution_earns_nothing(solution: TrivialSolution) -> None:
    report = judge(solution.lab, *solution.parts(), worlds=IN_MEMORY)
    assert report.points == 0, report.text()


@pytest.mark.parametrize("stage", [STORE_ADVERSARY, COMPACT_ADVERSARY], ids=["Store", "CompactStore"])
def test_replies_without_values_are_no_evidence_of_availability_in_lab13(stage) -> None:
    (echo,) = (solution for solution in trivial_solutions() if repr(solution) == "lab13: replies without a log")
    parts = find_lab("lab13").parts_among(echo.parts())
    run = stage.run(nodes_for(stage, parts), next(iter(stage.trials(Random(1), 1))))
    assert available(run).verdict is Verdict.HOLDS
    result = check_availability(run)
    assert (result.verdict, result.headline) == (Verdict.INCONCLUSIVE, "No read returned a value.")


@pytest.mark.parametrize("solution", ONE_PER_LAB, ids=repr)
def test_a_solution_that_crashes_on_startup_earns_nothing(solution: TrivialSolution) -> None:
    parts = [part for part in solution.parts() if isinstance(part, type) and issubclass(part, Node)]
    for part in parts:
        part.start = lambda self: 1 / 0  # type: ignore[assignment, return-value, method-assign]
    report = judge(solution.lab, *parts, worlds=IN_MEMORY)
    assert report.points == 0, report.text()
