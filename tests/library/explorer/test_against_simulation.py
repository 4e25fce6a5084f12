"""`explore` never says that an invariant holds if a simulation within the same fault budgets breaks it."""

from collections.abc import Iterator
from functools import partial
from random import Random

import pytest
from retrying_protocols import FEATURES, Ping, Pong, draw_design, retrying_protocol

from ds101 import Simulation, Verdict, explore

MAX_STATES = 1_000  # A search that reaches this limit tries the bound on resending.
SIMULATIONS = 8
STEPS = 80
NODES = ("sender", "receiver")
NETWORKS = ("fifo", "multiset", "fifo", "multiset", "set")


def snapshot(world) -> str:
    """Return the attributes of all nodes of a simulation or a view."""
    return str([sorted(world.state(node).items()) for node in NODES])


def simulated_states(nodes, options, seed: int) -> Iterator[str]:
    """Yield each state of a simulation that has only the faults that these options of `explore` allow."""
    random = Random(seed)
    # A slow network is not a fault, but it lets copies pile up.
    with Simulation(nodes, seed=seed, latency=random.choice((0.1, (0.1, 5), (5, 15), 40))) as world:
        if options["network"] == "set":
            world.link(*NODES, loss=0.2, duplicate=0.2, reorder=0.2)
        fault_step = random.randrange(STEPS // 4)
        for step in range(STEPS):
            yield snapshot(world)
            if step == fault_step and options.get("drops"):
                world.drop(*random.choice(((Ping, *NODES), (Pong, *reversed(NODES)))))
            if step == fault_step and options.get("crashes"):
                world.crash(node := random.choice(NODES))
                world.restart(node)
            world.step()


def check_program(feature: str, seed: int):
    """Check every invariant of the form "this simulated state never occurs", and return a search that forbids none."""
    random = Random(f"{feature} {seed}")
    design = draw_design(random, feature)
    nodes = retrying_protocol(design)
    options = {"network": NETWORKS[seed % len(NETWORKS)], "states": MAX_STATES}
    if options["network"] != "set":
        options |= random.choice(({}, {}, {"drops": 1}, {"crashes": 1}))
    visited = set()

    def avoids(forbidden, view):
        if not all(map(view.is_up, NODES)):
            return True
        visited.add(state := snapshot(view))
        return state not in forbidden

    def search(forbidden):
        return explore(nodes, invariants={"avoids": partial(avoids, forbidden)}, **options)

    result = search(())
    assert result.verdict is not Verdict.BROKEN, (design, options)
    if result.verdict is Verdict.HOLDS:
        runs = (simulated_states(nodes, options, random.randrange(10**6)) for _ in range(SIMULATIONS))
        simulated = set().union(*runs)
        assert len(simulated) > 1
        # A search for each state would be slow, and the ones that the first search missed are the ones at risk.
        forbidden = simulated - visited or {max(simulated)}
        assert search(forbidden).verdict is not Verdict.HOLDS, f"{design} with {options} reaches {min(forbidden)}"
    return result


# These differ in their use of randomness. test_endless_search.py has the nodes that count.
@pytest.mark.in_ci("plain", "chooses")
@pytest.mark.slow
@pytest.mark.parametrize("feature", FEATURES)
def test_no_invariant_holds_that_a_simulation_breaks(feature, count):
    results = [check_program(feature, seed) for seed in range(count(5, 100))]
    passes = [result for result in results if result.verdict is Verdict.HOLDS]
    # An explorer that was always inconclusive, or that never used its bound, would pass the comparison.
    if feature != "draws":
        assert passes
    if feature == "plain":
        assert any(result.evidence.max_copies for result in passes)
