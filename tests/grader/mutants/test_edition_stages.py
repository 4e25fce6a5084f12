"""The stages of later editions catch the bugs that the first edition misses, and pass every correct design.

Edition 1.3 has no scenario for a single bug. Its stages draw from a task's whole system model, which
`tests/library/labs/system_models.toml` lists. Each fault in that file must occur in at least four trials with seed 1.
"""

import re
from functools import partial

import pytest
from new_stages import failures_in_new_stages, new_stages
from paths import SAMPLES

from autograder.mutants import correct_solutions, labs, mutants_of, parts_of
from ds101.labs.editions import FIRST
from ds101.labs.loading.submission import parts_in
from ds101.labs.specification import find_lab

pytestmark = pytest.mark.extended
LABS = [lab for lab in labs() if new_stages(find_lab(lab).properties)]


def bugs():
    for name in LABS:
        lab = find_lab(name)
        for mutant in mutants_of(name):
            if mutant.since != FIRST:
                task = next(lab.last_part_of(prop) for prop in lab.properties if prop.title in mutant.breaks)
                yield pytest.param(name, mutant.parts, task, id=f"{name}-{mutant.name}")
        for path in sorted(SAMPLES.glob(f"bugs/{name}_*.py")):
            task = re.search(r"^# Task: (\w+)", path.read_text(encoding="utf-8"), re.MULTILINE)[1]
            yield pytest.param(name, partial(parts_in, path, name), task, id=path.stem)


# The trials of lab08, lab13 and lab14 take the longest, so CI checks only one bug of each.
@pytest.mark.in_ci(
    *(set(LABS) - {"lab08", "lab13", "lab14"}),
    "lab08-handover waits for a request",
    "lab13-vote stored before term",
    "lab14-elected by half",
)
@pytest.mark.sample(4)
@pytest.mark.parametrize(("lab", "load", "task"), list(bugs()))
def test_a_known_bug_is_caught_with_nine_of_ten_seeds_including_the_first(lab, load, task, count):
    parts = load()
    seeds = range(1, count(1, 10) + 1)
    missed = [seed for seed in seeds if not failures_in_new_stages(lab, parts, task, seed, first_only=True)]
    assert 1 not in missed
    assert len(missed) <= 1


@pytest.mark.in_ci("lab02", "lab09", "lab12")  # These have clients, replicas, and a node among test peers.
@pytest.mark.parametrize("lab", LABS)
def test_an_alternative_design_passes_the_new_stages(lab):
    name = "alternative 1"
    assert failures_in_new_stages(lab, parts_of(lab, correct_solutions(lab)[name], name)) == {}


@pytest.mark.soak
@pytest.mark.parametrize("lab", LABS)
def test_every_correct_design_passes_the_new_stages_with_ten_seeds(lab, soak_seed):
    solutions = {name: parts_of(lab, source, name) for name, source in correct_solutions(lab).items()}
    solutions |= {path.name: parts_in(path, lab) for path in SAMPLES.glob(f"correct/{lab}_*.py")}
    for name, parts in solutions.items():
        for seed in range(soak_seed, soak_seed + 10):
            assert failures_in_new_stages(lab, parts, seed=seed) == {}, (name, seed)
