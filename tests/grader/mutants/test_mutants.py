"""Tests of the labs' checks: a search finds each listed mutant's bug, and the report explains it."""

import re
from collections.abc import Callable
from dataclasses import replace
from itertools import islice

import pytest
from listed_mutants import for_each_mutant

from autograder.mutants import Mutant, designs, equivalent_changes, labs, listed, mutant_named, mutants_of
from autograder.mutants.agreement import is_simulated
from autograder.mutants.counterexamples import replay, simulated_line, simulated_trial
from autograder.mutants.operators import changes
from autograder.mutants.runner import Task, report_on, run_in_workers
from autograder.mutants.score import MIN_CAUGHT, SIMULATION, UNSCORED_LABS, scores, stale, uncaught
from ds101.draw.failure_summary import SHORT_RUN
from ds101.labs.lab01.properties.task2_decoder import DETECTS_TRUNCATION
from ds101.labs.specification import find_lab
from ds101.trials.scripts import script
from ds101.trials.trial import NO_FAULTS
from ds101.verdict import Verdict

pytestmark = pytest.mark.timeout(7200)
# For each lab, a bug that shows only in a run with a fault.
NEEDS_A_FAULT = {
    "lab01": "ignores truncation",
    "lab02": "table in memory",
    "lab03": "late watch",
    "lab04": "no eviction",
    "lab05": "drops early posts",
    "lab06": "volatile highest token",
    "lab07": "no timeout",
    "lab08": "volatile configuration",
    "lab09": "single Ack",
    "lab10": "volatile siblings",
    "lab11": "volatile counter",
    "lab12": "restores only the term",
    "lab13": "vote not restored",
    "lab14": "sessions not restored",
}


def assert_caught_and_explained(mutant: Mutant, broken: frozenset[str], text: str) -> None:
    """Assert that a mutant breaks its listed properties and none of an earlier task, and that its report is helpful."""
    assert not mutant.mismatch(broken), f"{mutant.name}: {text}"
    _, _, explanation = text.partition("\n\n✗")  # The summary above it can have several paragraphs.
    assert explanation, text
    numbers = [int(number) for number in re.findall(r"^ +(\d+)  ", explanation, re.MULTILINE)]
    is_short_run = 0 < len(numbers) <= SHORT_RUN and numbers == list(range(1, len(numbers) + 1))
    # A short run is listed in full. A longer one gets 25 lines, plus its two final steps and the gap before each.
    assert is_short_run or len(explanation.splitlines()) <= 25 + 2 * 2, text
    assert "Hint:" in text
    assert f"check('{mutant.lab}'" in text
    assert "Traceback" not in text
    assert "/ds101/" not in text


@pytest.mark.in_make_test("lab06", "lab08", "lab13")
@pytest.mark.in_ci("lab06", "lab08", "lab10", "lab13")
@pytest.mark.slow
@pytest.mark.parametrize("lab", [lab for lab in labs() if is_simulated(lab)])
def test_a_seeded_search_finds_a_bug_that_needs_a_fault(lab: str) -> None:
    mutant = mutant_named(lab, NEEDS_A_FAULT[lab])
    report = report_on(Task(lab, mutant.name, worlds=SIMULATION, until=mutant.breaks))
    assert_caught_and_explained(mutant, report.broken, report.text())

    prop, parts = report.explained, find_lab(lab).parts_among(mutant.parts())
    stage, _, trial = simulated_trial(
        prop, parts, "{} {}: day {}".format(prop.title, *report.findings[prop.title].origin)
    )
    calm_trial = replace(trial, faults=NO_FAULTS)
    if trial.script is not None:
        steps = [step for step in trial.script.steps if not isinstance(step, script.Fault)]
        calm_trial = replace(trial, script=trial.script.with_steps(steps))
    assert calm_trial != trial
    without_faults = simulated_line(prop, stage, calm_trial)
    assert replay(prop, parts, without_faults).verdict is not Verdict.BROKEN


@pytest.mark.cluster
def test_a_seeded_search_finds_a_bug_that_needs_a_broken_connection() -> None:
    mutant = mutant_named("lab01", NEEDS_A_FAULT["lab01"])
    report = report_on(Task("lab01", mutant.name, until=mutant.breaks))
    assert_caught_and_explained(mutant, report.broken, report.text())
    assert report.findings[report.explained.title].rule == DETECTS_TRUNCATION


@pytest.mark.soak
@pytest.mark.sample(25)
@for_each_mutant(labs())
def test_every_listed_mutant_is_caught_and_explained(mutant: Mutant) -> None:
    (outcome,) = run_in_workers([Task(mutant.lab, mutant.name, until=mutant.breaks)])
    assert_caught_and_explained(mutant, outcome.broken, outcome.text)


@pytest.mark.soak
@pytest.mark.sample(10)
@for_each_mutant(labs())
def test_the_properties_that_a_mutant_breaks_do_not_depend_on_the_seed(mutant: Mutant) -> None:
    (outcome,) = run_in_workers([Task(mutant.lab, mutant.name, seed=2, until=mutant.breaks)])
    assert not mutant.mismatch(outcome.broken), outcome.text


@pytest.mark.parametrize("lab", labs())
def test_every_property_is_broken_by_some_mutant(lab: str) -> None:
    broken = {title for mutant in mutants_of(lab) for title in mutant.breaks}
    assert {prop.title for prop in find_lab(lab).properties} == broken


@pytest.mark.parametrize("lab", labs())
def test_each_lab_has_enough_mutants(lab: str) -> None:
    mutants = mutants_of(lab)
    assert len(mutants) >= (16 if lab == "lab12" else 10)
    assert len({mutant.name for mutant in mutants}) == len(mutants)


@pytest.mark.in_ci("lab01", "lab12")  # lab01 has no nodes, so its mutants take another path.
@pytest.mark.cluster
@pytest.mark.extended
@pytest.mark.sample(0)  # All mutants of one lab can take half an hour, and the share of a sample would vary too much.
@pytest.mark.parametrize("lab", [lab for lab in labs() if lab not in UNSCORED_LABS])
def test_generated_mutants_are_caught(lab: str, count: Callable[[int, int], int]) -> None:
    lab_scores = list(islice(scores(lab, sample=count(1, 0)), count(1, 100)))
    missed = [f"{score.solution}, {change}" for score in lab_scores for change in score.missed]
    assert len(missed) <= (1 - MIN_CAUGHT) * sum(score.mistakes for score in lab_scores), "\n".join(missed)


def test_the_operators_change_only_the_solution_cells_of_a_notebook() -> None:
    source = """\
def before_any_cell(): return 1
# %% nbgrader={"grade": false, "solution": true}
class Answer:
    def method(self): return 1
def helper(): return 1
# %% nbgrader={"locked": true, "solution": false}
def provided(): return 1
# %% nbgrader={"solution":true}
def second_answer(): return 1
# %%
def experiment(): return 1
"""
    changed_functions = {name.partition(":")[0] for name, _ in changes(source)}
    assert changed_functions == {"Answer.method", "helper", "second_answer"}


@pytest.mark.slow
@pytest.mark.parametrize("lab", labs())
def test_every_change_listed_as_equivalent_is_still_generated(lab: str) -> None:
    assert not stale(lab)


@pytest.mark.soak
@pytest.mark.sample(15)
@pytest.mark.parametrize(
    ("lab", "solution", "change"),
    [(lab, design, change) for lab in labs() for design in designs(lab) for change in equivalent_changes(lab, design)],
)
def test_changes_listed_as_equivalent_get_full_points(lab: str, solution: str, change: str) -> None:
    assert uncaught(lab, solution, [change]) == [change]


def test_a_mutant_can_be_an_edit_of_an_alternative_solution() -> None:
    original = designs("lab12")["alternative 1"]
    mutant = listed("lab12", "marked: has a comment", {original: f"{original}# Marked"}, design="alternative_1")
    assert mutant.original() == original
    assert mutant.source() == f"{original}# Marked"


def test_an_edit_that_no_longer_matches_the_solution_raises_an_error() -> None:
    stale = Mutant("lab01", "stale", "Edits a line that does not exist.", {"no such line": ""}, frozenset())
    with pytest.raises(LookupError, match="'no such line' occurs 0 times"):
        stale.parts()
