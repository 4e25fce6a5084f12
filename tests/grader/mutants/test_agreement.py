"""A student's notebook finds every bug that grading finds."""

import pytest
from listed_mutants import for_each_mutant

from autograder.mutants import Mutant, labs, mutant_named
from autograder.mutants.agreement import compare, disagreements, is_simulated
from autograder.mutants.score import IN_MEMORY, SIMULATION
from ds101.labs import judge
from ds101.labs.specification import Effort


@pytest.mark.soak
@pytest.mark.timeout(7200)
@for_each_mutant(filter(is_simulated, labs()))
def test_the_notebook_finds_every_bug_that_grading_finds_with_20_seeds(mutant: Mutant) -> None:
    (messages,) = disagreements([mutant])
    assert messages == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lab", "name", "title"),
    [
        ("lab02", "incarnation stored late", "failed is final, without storage"),
        ("lab12", "stores in two writes", "one vote a term"),
    ],
)
def test_the_notebook_finds_a_rare_consequence_of_a_storage_bug(lab: str, name: str, title: str) -> None:
    report = judge(lab, *mutant_named(lab, name).parts(), only=title, worlds=IN_MEMORY)
    assert report.broken == {title}


@pytest.mark.slow
def test_a_notebook_check_that_is_too_weak_is_reported_as_a_disagreement() -> None:
    mutant = mutant_named("lab10", "one acknowledgment")  # This bug needs five nodes.
    model_checking, simulation = Effort(worlds=frozenset({"orders"})), Effort(worlds=SIMULATION)
    (message,) = compare(mutant, grading=simulation, notebook=model_checking)
    assert message.startswith("lab10, one acknowledgment: only grading breaks 'linearizability'")
