"""A lab's trials reach every limit and situation that its handout states, with each property that it concerns.

`tests/support/handouts/` has a table for each lab. What a trial reaches is measured on the reference solution's run.
"""

import pytest
from handouts import claims_of, handout_of, unlisted_limits, untested_in
from handouts.measurement import empty_cells

from autograder.mutants.runner import results_of
from ds101.labs.checks_version import VERSIONS
from ds101.labs.specification import Effort, find_lab
from ds101.verdict import Verdict

LABS = sorted(VERSIONS)
BUGS = [pytest.param(claim.bug, id=f"{lab}-{claim.bug.name}") for lab in LABS for claim in claims_of(lab) if claim.bug]


@pytest.mark.parametrize("lab", LABS)
def test_the_table_quotes_the_handout_and_includes_all_of_its_limits(lab):
    handout = handout_of(lab)
    claims = claims_of(lab)
    quotes = [claim.quote for claim in claims] + list(untested_in(lab))
    assert [quote for quote in quotes if quote not in handout] == []
    assert unlisted_limits(lab) == []
    assert len({claim.situation for claim in claims}) == len(claims)
    assert all(claim.properties for claim in claims)


# A change in the trials of any lab also fails test_lab_versions.py, which CI runs for all of them.
@pytest.mark.in_ci("lab01", "lab04", "lab06", "lab12")
@pytest.mark.sample(4)
@pytest.mark.extended
@pytest.mark.parametrize("lab", LABS)
def test_the_trials_reach_every_situation_with_every_seed(lab, count):
    for seed in range(1, count(1, 5) + 1):
        assert empty_cells(lab, seed) == [], seed


@pytest.mark.extended
@pytest.mark.in_ci(
    "failed send repeated",
    "futile cancellations",
    "ten growing",
    "seven owners",
    "deaf after a pause",
    "endless replies",
)
@pytest.mark.sample(20)
@pytest.mark.parametrize("bug", BUGS)
def test_a_solution_that_fails_in_one_situation_loses_points(bug, count):
    asked = [find_lab(bug.lab).property(title) for title in sorted(bug.breaks)]
    assert asked
    for seed in range(1, count(1, 3) + 1):
        results = results_of(bug.lab, bug.parts(), asked, Effort(seed, worlds=frozenset({"simulation"})))
        assert {result.verdict for _, result in results} == {Verdict.BROKEN}, seed
