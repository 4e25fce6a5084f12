"""The checks catch the bugs that only a rare run exposes, and the trials that do so pass every correct design."""

import re
from functools import partial

import pytest
from paths import SAMPLES
from solution_files import parts_in

from autograder.mutants import correct_solutions, labs, mutants_of, parts_of
from ds101.labs.specification import Effort, find_lab
from ds101.model.mode import LAB_MODE
from ds101.output.capture import capturing

pytestmark = pytest.mark.extended
LABS = [lab for lab in labs() if any(prop.stages for prop in find_lab(lab).properties) and find_lab(lab).graded]


def first_failure(lab, parts, task="", seed=1):
    """Return how the first of the graded simulation stages fails, or an empty string if all of them pass."""
    specification = find_lab(lab)
    parts = specification.parts_among(tuple(parts))
    properties = specification.properties_of_task(task) if task else specification.properties
    properties = [prop for prop in properties if parts.keys() >= set(prop.needs)]
    stages = {stage.name: stage for prop in properties for stage in prop.stages}
    # A task's later stages are short and aim at rare bugs, so this order saves most of the time.
    for stage in reversed(stages.values()):
        if stage.kind != "simulation" or stage.extra_seeds_only:
            continue
        asked = [prop for prop in properties if stage in prop.stages]
        runner = stage.begin(parts, asked, Effort(seed))
        with LAB_MODE.applied(), capturing():
            for _ in (progress for prop in asked for progress in runner.search(prop)):
                if any(outcome.failure for outcome in runner.outcomes.values()):
                    break
        for title, outcome in runner.outcomes.items():
            if failure := outcome.failure or outcome.ruled_out:
                return f"{title}, {stage.name}: {failure.result.headline}"
            if outcome.undecided:
                return f"{title}, {stage.name}: {outcome.undecided}"
    return ""


def bugs():
    for name in LABS:
        lab = find_lab(name)
        for mutant in mutants_of(name):
            if mutant.rare:
                task = next(lab.last_part_of(prop) for prop in lab.properties if prop.title in mutant.breaks)
                yield pytest.param(name, mutant.parts, task, id=f"{name}-{mutant.name}")
        for path in sorted(SAMPLES.glob(f"bugs/{name}_*.py")):
            task = re.search(r"^# Task: (\w+)", path.read_text(encoding="utf-8"), re.MULTILINE)[1]
            yield pytest.param(name, partial(parts_in, path, name), task, id=path.stem)


# CI checks a few bugs of each lab, which are the ones that its trials find soonest.
@pytest.mark.in_ci(
    "lab02-only the volatile predecessor",
    "lab03",
    "lab04-cap after jitter",
    "lab04-removes while looping",
    "lab05",
    "lab06",
    "lab07-trusts the fastest worker",
    "lab08-handover waits for a request",
    "lab09_stale_timer",
    "lab10-read chases writes",
    "lab10-torn merge",
    "lab11",
    "lab12-requests postpone heartbeats",
    "lab13-vote stored before term",
    "lab14-elected by half",
)
@pytest.mark.sample(4)
@pytest.mark.parametrize(("lab", "load", "task"), list(bugs()))
def test_a_known_bug_is_caught_with_nine_of_ten_seeds_including_the_first(lab, load, task, count):
    parts = load()
    seeds = range(1, count(1, 10) + 1)
    missed = [seed for seed in seeds if not first_failure(lab, parts, task, seed)]
    assert 1 not in missed
    assert len(missed) <= 1


@pytest.mark.in_ci("lab12")  # It has both whole clusters and a node among test peers.
@pytest.mark.parametrize("lab", LABS)
def test_an_alternative_design_passes_the_same_trials(lab):
    name = "alternative 1"
    assert first_failure(lab, parts_of(lab, correct_solutions(lab)[name], name)) == ""


def correct_designs():
    for lab in LABS:
        for name, source in correct_solutions(lab).items():
            yield pytest.param(lab, partial(parts_of, lab, source, name), id=f"{lab}-{name}")
        for path in sorted(SAMPLES.glob(f"correct/{lab}_*.py")):
            yield pytest.param(lab, partial(parts_in, path, lab), id=path.stem)


@pytest.mark.soak
@pytest.mark.sample(8)  # One design of lab13 takes several minutes, and that lab has 18.
@pytest.mark.parametrize(("lab", "load"), list(correct_designs()))
def test_every_correct_design_passes_them_with_ten_seeds(lab, load, soak_seed):
    parts = load()
    for seed in range(soak_seed, soak_seed + 10):
        assert first_failure(lab, parts, seed=seed) == "", seed
