"""Every scenario gives the same result on real processes as in the simulation."""

from collections.abc import Callable
from typing import Any

import pytest
from scenarios import (
    SCENARIOS,
    Notebook,
    Notes,
    a_lost_reply_makes_a_retry_a_second_transfer,
    a_message_in_flight_does_not_survive_a_restart_of_its_receiver,
)

from ds101 import Cluster, Message, Node, Simulation, on
from ds101.world import World

MARKS = {a_lost_reply_makes_a_retry_a_second_transfer: pytest.mark.realtime}  # The retry needs a prompt answer.
CASES = [pytest.param(scenario, id=scenario.__name__, marks=MARKS.get(scenario, ())) for scenario in SCENARIOS]


@pytest.mark.cluster
@pytest.mark.parametrize("scenario", CASES)
def test_a_scenario_gives_the_same_result_in_both_runtimes(
    scenario: Callable[[World], Any], count: Callable[[int, int], int]
) -> None:
    with Cluster(SCENARIOS[scenario], n=3) as world:
        expected = scenario(world)
    for seed in range(count(5, 100)):
        with Simulation(SCENARIOS[scenario], n=3, seed=seed) as world:
            assert scenario(world) == expected, f"seed {seed}"


def test_a_simulated_message_in_flight_does_not_survive_a_restart_of_its_receiver() -> None:
    """The comparison above would also pass if both runtimes delivered the old messages."""
    with Simulation(Notebook, n=3) as world:
        assert a_message_in_flight_does_not_survive_a_restart_of_its_receiver(world) == Notes([0])


class Ask(Message):
    """A request that never gets a reply."""


class Listener(Node):
    @on(Ask)
    def hear(self, question: Ask, client: str) -> None:
        pass


@pytest.mark.parametrize("step", ["next_call", "note_operation", "request", "settled"])
@pytest.mark.parametrize("kind", [pytest.param(Cluster, marks=pytest.mark.cluster), Simulation])
def test_an_interrupted_call_has_an_unknown_outcome_at_every_step(
    kind: type[World], step: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupt(*_: object) -> None:
        raise KeyboardInterrupt

    with kind(Listener, n=1) as world:  # type: ignore[call-arg]
        monkeypatch.setattr(world._engine, step, interrupt)
        with pytest.raises(KeyboardInterrupt):
            world.call("n1", Ask())
        assert [operation.outcome for operation in world.history] == ["info"]
        monkeypatch.undo()
