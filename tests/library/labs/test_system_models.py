"""The trials of each task have every fault that its text allows, no other fault, and both small and large sizes.

`system_models.toml` restates the text of each task, and `fault_census.py` counts what its stages generate.
"""

import tomllib
from pathlib import Path

import pytest
from fault_census import FAULTS, census_of, simulated_stages

from autograder.mutants import labs, reference
from ds101.labs.specification import find_lab

MODELS = tomllib.loads(Path(__file__).with_name("system_models.toml").read_text(encoding="utf-8"))
MIN_TRIALS = 4  # A fault in fewer trials is often absent with another seed.


def tasks_with_simulations():
    return [(lab, task) for lab in labs() for task in find_lab(lab).parts if simulated_stages(find_lab(lab), task)]


def test_the_table_describes_every_task_that_has_simulated_stages():
    assert {(lab, task) for lab, tasks in MODELS.items() for task in tasks} == set(tasks_with_simulations())


@pytest.mark.parametrize(("name", "task"), [(lab, task) for lab, tasks in MODELS.items() for task in tasks])
def test_the_trials_of_a_task_cover_its_system_model_and_stay_within_it(name, task):
    lab, model = find_lab(name), MODELS[name][task]
    census = census_of(simulated_stages(lab, task), lab.parts_among(reference(name)))
    allowed = {*model["faults"], *model.get("otherwise", ())}
    assert allowed <= FAULTS
    assert census.faults.keys() <= allowed
    assert {fault: census.faults[fault] for fault in model["faults"] if census.faults[fault] < MIN_TRIALS} == {}
    assert [min(census.nodes), max(census.nodes)] == model["nodes"]
    fewest, most = model["operations"]
    assert min(census.operations) <= fewest
    assert max(census.operations) >= most
