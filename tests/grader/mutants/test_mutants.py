"""Tests of the labs' checks: each mutant breaks its listed properties."""

from collections.abc import Callable, Sequence
from itertools import islice

import pytest

from autograder.mutants import Mutant, designs, equivalent_changes, labs, mutants_of
from autograder.mutants.agreement import compare, disagreements, is_simulated
from autograder.mutants.runner import Outcome, Task, run_in_workers
from autograder.mutants.score import MIN_CAUGHT, scores, stale, uncaught
from ds101.labs.specification import Effort, find_lab

pytestmark = [pytest.mark.cluster, pytest.mark.timeout(7200)]
# `make test` checks one mutant per lab. That is the first one, except where its check takes a minute.
QUICK = {"lab02": 1, "lab06": 1, "lab11": 4}


@pytest.fixture(scope="module", params=labs())
def results(request: pytest.FixtureRequest, count: Callable[[int, int], int]) -> Sequence[tuple[Mutant, Outcome]]:
    mutants = mutants_of(request.param)
    if not count(0, 1):
        mutants = [mutants[QUICK.get(request.param, 0)]]
    judged = run_in_workers([Task(request.param, mutant.name, until=mutant.breaks) for mutant in mutants])
    return list(zip(mutants, judged, strict=True))


def test_mutants_break_their_listed_properties_and_none_of_an_earlier_task(results) -> None:
    mismatches = [
        f"{mutant.name}: {mutant.mismatch(result.broken)}\n{result.text}"
        for mutant, result in results
        if mutant.mismatch(result.broken)
    ]
    assert not mismatches, "\n\n".join(mismatches)


def test_the_report_for_a_mutant_is_short_and_shows_no_library_code(
    results: Sequence[tuple[Mutant, Outcome]],
) -> None:
    for mutant, result in results:
        counterexample = result.text.partition("\n\n")[2].splitlines()
        assert len(counterexample) <= 25, result.text
        assert "Hint:" in result.text
        assert f"check('{mutant.lab}'" in result.text
        assert "Traceback" not in result.text
        assert "/ds101/" not in result.text


def test_the_properties_that_a_mutant_breaks_do_not_depend_on_the_seed(count: Callable[[int, int], int]) -> None:
    seeds = range(2, 2 + count(0, 1))
    if not seeds:
        pytest.skip("slow: runs only in `make soak`")
    tasks = [Task(lab, mutant.name, seed) for lab in labs() for mutant in mutants_of(lab) for seed in seeds]
    listed = {(mutant.lab, mutant.name): mutant for lab in labs() for mutant in mutants_of(lab)}
    for result in run_in_workers(tasks):
        assert not listed[result.task.lab, result.task.solution].mismatch(result.broken), (
            f"{result.task}\n{result.text}"
        )


@pytest.mark.parametrize("lab", [lab for lab in labs() if is_simulated(lab)])
def test_the_notebook_finds_every_bug_that_grading_finds_with_20_seeds(
    lab: str, count: Callable[[int, int], int]
) -> None:
    if not count(0, 1):
        pytest.skip("slow: runs only in `make soak`")
    assert [messages for messages in disagreements(mutants_of(lab)) if messages] == []


def test_a_notebook_check_that_is_too_weak_is_reported_as_a_disagreement() -> None:
    # This bug needs five nodes.
    (mutant,) = (candidate for candidate in mutants_of("lab10") if candidate.name == "one acknowledgment")
    model_checking, simulation = Effort(worlds=frozenset({"orders"})), Effort(worlds=frozenset({"simulation"}))
    (message,) = compare(mutant, grading=simulation, notebook=model_checking)
    assert message.startswith("lab10, one acknowledgment: only grading breaks 'linearizability'")


@pytest.mark.parametrize("lab", labs())
def test_every_property_is_broken_by_some_mutant(lab: str) -> None:
    broken = {title for mutant in mutants_of(lab) for title in mutant.breaks}
    assert {prop.title for prop in find_lab(lab).properties} == broken


@pytest.mark.parametrize("lab", labs())
def test_each_lab_has_enough_mutants(lab: str) -> None:
    mutants = mutants_of(lab)
    assert len(mutants) >= (16 if lab == "lab12" else 10)
    assert len({mutant.name for mutant in mutants}) == len(mutants)


@pytest.mark.parametrize("lab", labs())
def test_generated_mutants_are_caught(lab: str, count: Callable[[int, int], int]) -> None:
    lab_scores = list(islice(scores(lab, sample=count(1, 0)), count(1, 100)))
    missed = [f"{score.solution}, {change}" for score in lab_scores for change in score.missed]
    assert len(missed) <= (1 - MIN_CAUGHT) * sum(score.mistakes for score in lab_scores), "\n".join(missed)


@pytest.mark.parametrize("lab", labs())
def test_every_change_listed_as_equivalent_is_still_generated(lab: str) -> None:
    assert not stale(lab)


@pytest.mark.parametrize("lab", labs())
def test_changes_listed_as_equivalent_get_full_points(lab: str, count: Callable[[int, int], int]) -> None:
    if not count(0, 1):
        pytest.skip("slow: runs only in `make soak`")
    for solution in designs(lab):
        changes = list(equivalent_changes(lab, solution))
        assert uncaught(lab, solution, changes) == changes, solution


def test_an_edit_that_no_longer_matches_the_solution_raises_an_error() -> None:
    stale = Mutant("lab01", "stale", "Edits a line that does not exist.", {"no such line": ""}, frozenset())
    with pytest.raises(LookupError, match="'no such line' occurs 0 times"):
        stale.parts()
