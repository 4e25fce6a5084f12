"""Some bugs need a sequence of events that random faults rarely produce, so their labs have trials that aim at it."""

import pytest

from autograder.mutants import mutant_named
from ds101.labs.specification import Effort, find_lab
from ds101.model.mode import LAB_MODE

pytestmark = pytest.mark.slow


def failure_in_stage(mutant, stage_name, seed):
    """Check the property that a mutant breaks, in only one of that property's stages."""
    lab = find_lab(mutant.lab)
    (prop,) = map(lab.property, mutant.breaks)
    (stage,) = (stage for stage in prop.data["stages"] if stage.name == stage_name)
    with LAB_MODE.applied():
        runner = stage.begin(lab.parts_among(mutant.parts()), [prop], Effort(seed))
        list(runner.search(prop))
    return runner.outcomes[prop.title].failure


@pytest.mark.in_make_test("lab06")
@pytest.mark.parametrize(
    ("lab", "name", "stage_name"),
    [
        ("lab03", "fading memory", "AdaptiveDetector, long run"),
        ("lab06", "late refusal ends lease", "Holder, late refusals"),
        ("lab08", "early reply", "Bank, lost decisions"),
        ("lab10", "operation numbers reused", "ConsistentStore, late replies"),
        ("lab10", "stamps not compared", "ConsistentStore, repeated values"),
        ("lab11", "tags without a separator", "Basket, similar names"),
        ("lab12", "does not store a heartbeat's term", "Raft in new terms"),
    ],
)
def test_the_targeted_trials_find_their_bug_with_several_seeds(lab, name, stage_name, count):
    mutant = mutant_named(lab, name)
    for seed in range(1, count(2, 20) + 1):
        assert failure_in_stage(mutant, stage_name, seed), seed
