"""A solution that does nothing, rejects everything or always replies alike earns no points for being safe."""

from collections.abc import Callable
from dataclasses import replace

import pytest
from short_checks import limit_trials
from trivial_solutions import TrivialSolution, trivial_solutions

from ds101 import Node
from ds101.labs import judge
from ds101.labs.stages.evaluator import StageEvaluator

IN_MEMORY = frozenset({"orders", "simulation"})
SLOW_LABS = ("lab04", "lab08", "lab09", "lab13", "lab14")
REPLICATED_LABS = ("lab09", "lab10", "lab11", "lab12", "lab13", "lab14")
WITHOUT_REPLICATION = ("constant reply", "replicates nothing")
OTHERS = [
    solution
    for solution in trivial_solutions()
    if not (solution.lab in REPLICATED_LABS and solution.name in WITHOUT_REPLICATION)
]
ONE_PER_LAB = list({solution.lab: solution for solution in OTHERS}.values())
# These solutions complete the first steps of a task, such as acknowledging a request, which earns partial credit.
POINTS_FOR_STEPS = {
    "lab02: always done": 2,
    "lab10: always empty": 2,
    "lab10: forwards to a single node": 4,
    "lab11: always empty": 2,
    "lab11: always zero": 2,
    "lab14: forwards to a single node": 3,
}

pytestmark = pytest.mark.slow


@pytest.fixture
def short_search(monkeypatch: pytest.MonkeyPatch, count: Callable[[int, None], int | None]) -> None:
    """Skip shrinking, and run only the first trials of each stage in CI. The solutions behave alike in every trial."""
    limit_trials(monkeypatch, count(3, None))
    monkeypatch.setattr(StageEvaluator, "explain", lambda _, __, result: result)


def points_for_properties(report) -> int:
    return replace(report, climbs=(), unshown_climbs=()).points


def with_tier(solution: TrivialSolution):
    is_sampled = solution in ONE_PER_LAB and solution.lab not in SLOW_LABS
    return pytest.param(solution, marks=() if is_sampled else pytest.mark.soak, id=repr(solution))


@pytest.mark.in_ci("lab02", "lab05")  # The next test covers the labs with replicas.
@pytest.mark.in_make_test("lab05")
@pytest.mark.sample(4)
@pytest.mark.parametrize("solution", [with_tier(solution) for solution in OTHERS])
def test_a_trivial_solution_earns_nothing_for_its_properties(solution: TrivialSolution) -> None:
    report = judge(solution.lab, *solution.parts(), worlds=IN_MEMORY)
    assert points_for_properties(report) == 0, report.text()
    assert report.points == POINTS_FOR_STEPS.get(repr(solution), 0), report.text()


@pytest.mark.in_ci("lab10", "lab11-replicates", "lab12-replicates")  # Both solutions lack the same evidence.
@pytest.mark.usefixtures("short_search")
@pytest.mark.parametrize("name", WITHOUT_REPLICATION)
@pytest.mark.parametrize("lab", REPLICATED_LABS)
def test_a_solution_without_replication_earns_nothing_for_its_properties(lab: str, name: str) -> None:
    (solution,) = (solution for solution in trivial_solutions() if (solution.lab, solution.name) == (lab, name))
    report = judge(lab, *solution.parts(), worlds=IN_MEMORY)
    assert points_for_properties(report) == 0, report.text()


@pytest.mark.in_ci("lab02", "lab05", "lab09", "lab12")
@pytest.mark.parametrize("solution", ONE_PER_LAB, ids=repr)
def test_a_solution_that_crashes_on_startup_earns_nothing(solution: TrivialSolution) -> None:
    parts = [part for part in solution.parts() if isinstance(part, type) and issubclass(part, Node)]
    for part in parts:
        part.start = lambda self: 1 / 0  # type: ignore[assignment, return-value, method-assign]
    report = judge(solution.lab, *parts, worlds=IN_MEMORY)
    assert report.points == 0, report.text()
