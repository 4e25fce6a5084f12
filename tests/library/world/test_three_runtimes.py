"""Generated programs give the same replies and states in a cluster, a simulation and the model checker."""

import re

import pytest
from runtime_programs import (
    PLACES,
    PROGRAMS_FOR_ALL_VALUES,
    ROUTES,
    SHARED_VALUES,
    VALUES,
    behavior_in,
    behavior_in_replay,
    follow_script,
    program,
    program_of,
    schedule_of,
    search_for,
)

from ds101 import Call, Cluster, Mistake, Simulation, Verdict, explore
from ds101.labs.lab06 import Write


def programs_at(position, rounds):
    for seed in range(position, rounds * PROGRAMS_FOR_ALL_VALUES, PROGRAMS_FOR_ALL_VALUES):
        generated = program(seed)
        print(seed, generated.description)
        yield generated


def test_the_programs_in_ci_use_every_row_of_the_tables():
    parts = [part for seed in range(PROGRAMS_FOR_ALL_VALUES) for part in program(seed).description]
    assert [set(column) for column in zip(*parts, strict=True)] == [set(VALUES), set(PLACES), set(ROUTES)]


@pytest.mark.cluster
@pytest.mark.parametrize("position", range(PROGRAMS_FOR_ALL_VALUES))
def test_a_cluster_agrees_with_a_simulation(position, count):
    for generated in programs_at(position, count(1, 10)):
        expected = behavior_in(Simulation, generated.load(), generated.script)
        assert expected.replies.count(None) == 2  # One call finds its node down, and a crash interrupts another.
        assert behavior_in(Cluster, generated.load(), generated.script) == expected


@pytest.mark.in_ci("0", "5")
@pytest.mark.slow
@pytest.mark.parametrize("position", range(PROGRAMS_FOR_ALL_VALUES))
def test_the_model_checker_agrees_with_a_simulation(position, count):
    for generated in programs_at(position, count(1, 10)):
        script = generated.script
        expected = behavior_in(Simulation, generated.load(), script)
        with Simulation(generated.load(), n=2) as world:
            follow_script(world, script)
        schedule = schedule_of(world.trace)
        assert behavior_in_replay(generated.load(), script, schedule) == expected
        assert search_for(expected, generated.load(), script, schedule)


@pytest.mark.parametrize("variable", SHARED_VALUES)
def test_the_runtimes_that_cannot_give_each_node_its_own_variable_name_it(variable):
    generated = program_of([(variable, "attribute", "plain message")], 0)
    with pytest.raises(Mistake, match=re.escape(variable)):
        behavior_in(Simulation, generated.load(), generated.script)

    clients = {"ada": [Call(node, Write("0", 1, "ada")) for node in ("n1", "n2")]}
    try:
        result = explore(generated.load(), 2, clients=clients, network="fifo")
        assert result.verdict is Verdict.INCONCLUSIVE
        reason = result.why
    except Mistake as error:
        reason = str(error)
    assert variable in reason


@pytest.mark.cluster
def test_each_process_has_its_own_copy_of_every_variable_until_it_crashes():
    generated = program_of([(variable, "attribute", "plain message") for variable in SHARED_VALUES], 0)
    writes = [Write(str(part), 1, "ada") for part in range(len(SHARED_VALUES))]
    with Cluster(generated.load(), n=2) as world:
        first = [world.call("n1", write) for write in writes]
        assert [world.call("n2", write) for write in writes] == first
        world.crash("n1")
        world.restart("n1")
        assert [world.call("n1", write) for write in writes] == first
