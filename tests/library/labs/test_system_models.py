"""The trials of each task have every fault that its text allows, no other fault, and both small and large sizes.

They also test progress with the fewest nodes, each bound under message loss, and the failure of any node.
`system_models.toml` restates the text of each task, and `fault_census.py` counts what its stages generate.
"""

import tomllib
from functools import cache
from pathlib import Path

import pytest
from fault_census import FAULTS, census_of, simulated_stages

from autograder.mutants import labs, reference
from ds101.labs.specification import find_lab

MODELS = tomllib.loads(Path(__file__).with_name("system_models.toml").read_text(encoding="utf-8"))
MIN_TRIALS = 4  # A fault in fewer trials is often absent with another seed.
TASKS = [
    pytest.param(lab, task, marks=() if lab == "lab06" else pytest.mark.slow) for lab in MODELS for task in MODELS[lab]
]
every_task = pytest.mark.parametrize(("name", "task"), TASKS)


@cache
def census_for(name, task):
    lab = find_lab(name)
    return census_of(simulated_stages(lab, task), lab.parts_among(reference(name)))


def tasks_with_simulations():
    return [(lab, task) for lab in labs() for task in find_lab(lab).parts if simulated_stages(find_lab(lab), task)]


def test_the_table_describes_every_task_that_has_simulated_stages():
    assert {(lab, task) for lab, tasks in MODELS.items() for task in tasks} == set(tasks_with_simulations())


@every_task
def test_the_trials_of_a_task_cover_its_system_model_and_stay_within_it(name, task):
    model = MODELS[name][task]
    census = census_for(name, task)
    allowed = {*model["faults"], *model.get("otherwise", ())}
    assert allowed <= FAULTS
    assert census.faults.keys() <= allowed
    assert {fault: census.faults[fault] for fault in model["faults"] if census.faults[fault] < MIN_TRIALS} == {}
    assert [min(census.nodes), max(census.nodes)] == model["nodes"]
    fewest, most = model["operations"]
    assert min(census.operations) <= fewest
    assert max(census.operations) >= most


@every_task
def test_nodes_stay_down_until_only_the_fewest_that_must_make_progress_remain(name, task):
    survivors = census_for(name, task).survivors.keys() - {0}  # Nothing is promised if all nodes are down.
    assert min(survivors, default=None) == MODELS[name][task].get("survivors")


@every_task
def test_every_property_is_tested_under_message_loss_if_the_task_allows_it(name, task):
    model = MODELS[name][task]
    losses = census_for(name, task).losses
    lossless = set()
    for prop in find_lab(name).properties_of_task(task):
        if "loss" in model["faults"] and not any(losses[stage.name] for stage in prop.stages):
            lossless.add(prop.display_name)
    assert lossless == set(model.get("lossless", ()))


@every_task
def test_any_node_can_be_the_one_that_fails(name, task):
    census = census_for(name, task)
    # A node that only the larger clusters have may be spared by chance.
    usual = {node for node, trials in census.names.items() if trials >= 0.75 * census.nodes.total()}
    spared = usual - census.failing.keys() if census.failing else set()
    assert spared == set(MODELS[name][task].get("spared", ()))
