"""The aims of lab06, lab08 and lab09 hold in most trials, and in none from which their cause has been removed."""

from dataclasses import replace
from random import Random

import pytest

from autograder.mutants import alternative
from ds101.labs.specification import find_lab
from ds101.labs.stages.trial_runner import StageTrials
from ds101.trials.trial import NO_FAULTS


def without_faults(trial):
    return replace(trial, faults=NO_FAULTS)


def with_prompt_store(trial):
    return replace(trial, settings=tuple({**dict(trial.settings), "MAX_REPLY_DELAY": 0.0}.items()))


@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.sample(1)
@pytest.mark.parametrize(
    ("lab_name", "stage_name", "without_cause"),
    [
        ("lab06", "Holder, late refusals", with_prompt_store),
        ("lab08", "ShardServer, interrupted exchanges", without_faults),
        ("lab08", "Bank, lost decisions", without_faults),
        ("lab08", "Bank, a retired server", without_faults),
        ("lab09", "Replica, late requests", without_faults),
    ],
)
def test_a_situation_is_reached_only_in_trials_that_contain_its_cause(lab_name, stage_name, without_cause, count):
    lab = find_lab(lab_name)
    stage = next(stage for prop in lab.properties for stage in prop.data["stages"] if stage.name == stage_name)
    # This design shares the least with the reference solution. In lab08, it never sends Lock or Decided.
    nodes = stage.nodes(lab.parts_among(alternative(lab_name, 2)))
    trials = StageTrials(stage.trials, Random(1), 1, [])
    reached = []
    for trial in trials:
        run = stage.run(nodes, trial)
        trials.observe(run)
        reached.append(stage.aim.is_reached(run))
        # Removing the cause proves the most in a trial that has reached the situation, so CI takes three of those.
        if count(reached[-1] and sum(reached) <= 3, True):
            assert not stage.aim.is_reached(stage.run(nodes, without_cause(trial)))
    assert 2 * sum(reached) >= len(reached)
