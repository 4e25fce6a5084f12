"""The steps of lab14 reject the mistakes that their descriptions forbid, and accept unusual quorums."""

import pytest

from autograder.mutants import Mutant, mutant_named
from ds101.labs.lab14 import LAB, ladder
from ds101.verdict import Verdict

pytestmark = pytest.mark.slow


def verdict_of(play, mutant):
    (step,) = (step for steps in LAB.ladders for step in steps.steps if step.play is play)
    return step.run(LAB.parts_among(mutant.parts())).verdict


def edited_reference(old, new):
    return Mutant("lab14", "edited", "", {old: new}, frozenset())


@pytest.mark.parametrize(
    ("play", "name"),
    [
        (ladder.survives_even_split, "half is enough"),
        (ladder.moves, "early reply"),
        (ladder.ignores_earlier_move, "stale confirmation"),
    ],
)
def test_a_step_rejects_a_listed_mutant(play, name):
    assert verdict_of(play, mutant_named("lab14", name)) is Verdict.BROKEN


@pytest.mark.parametrize(
    ("play", "old", "new"),
    [
        (ladder.deduplicates, "= (request.number, result)", "= (request.number, None)"),
        (ladder.survives_restart, 'self.storage["log"] = log', 'if self.role == "leader": self.storage["log"] = log'),
        (ladder.moves, "self.propose(handoff)", "self.machine.execute(handoff)"),
    ],
    ids=["result not kept", "only the leader stores", "shard not replicated"],
)
def test_a_step_rejects_the_mistake_that_it_forbids(play, old, new):
    assert verdict_of(play, edited_reference(old, new)) is Verdict.BROKEN


def test_four_nodes_may_commit_with_two_if_they_elect_with_three():
    flexible = edited_reference("[-self.majority]", "[self.majority - 1]")
    assert verdict_of(ladder.survives_even_split, flexible) is Verdict.HOLDS
