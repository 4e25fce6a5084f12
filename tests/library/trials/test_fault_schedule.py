"""The events of a fault schedule have the same effects in the simulation and on real processes."""

from collections.abc import Callable

import pytest

from ds101 import Cluster, Message, Node, Simulation, on
from ds101.history import Call
from ds101.trials import Run, Trial
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule
from ds101.world import World


class Add(Message):
    """A request to add one to the total."""


class Total(Message):
    """The total after an addition."""

    total: int


class Adder(Node):
    """A counter that keeps its total in storage."""

    @on(Add)
    def add(self, _: Add, sender: str) -> None:
        self.storage["total"] = self.storage.get("total", 0) + 1
        self.send(sender, Total(self.storage["total"]))


@pytest.fixture(params=[Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def world(request: pytest.FixtureRequest) -> Callable[..., World]:
    runtime: Callable[..., World] = request.param
    return runtime


def run_with_faults(world: Callable[..., World], *steps: FaultEvent) -> Run:
    """Run one early and one late addition under these fault events."""
    calls = (Call("n1", Add(), 0.3, after=0.1), Call("n1", Add(), 0.3, after=0.4))
    return Trial(1, workload=(("ada", calls),), faults=FaultSchedule(steps, 0.6)).run(Adder, world)


@pytest.mark.parametrize(
    ("verb", "effects", "durable"),
    [("crash before", (), 0), ("crash after", (), 1), ("crash during", (1,), 1)],
)
def test_a_schedule_crashes_a_node_at_a_chosen_point(
    world: Callable[..., World], verb: str, effects: tuple[int, ...], durable: int
) -> None:
    run = run_with_faults(
        world, FaultEvent(0.0, verb, ("n1", "Add", *effects), 1), FaultEvent(0.5, "restart", ("n1",), 1)
    )
    first, second = run.history
    assert first.reply is None
    assert second.reply == Total(durable + 1)


def test_a_restart_removes_its_crash_point_even_if_it_never_triggered(
    world: Callable[..., World],
) -> None:
    run = run_with_faults(
        world, FaultEvent(0.0, "crash after", ("n1", "Add"), 1), FaultEvent(0.02, "restart", ("n1",), 1)
    )
    assert [operation.reply for operation in run.history] == [Total(1), Total(2)]
    assert not any(event.kind == "crash" for event in run.trace)


def test_a_schedule_drops_chosen_messages_until_the_fault_ends(world: Callable[..., World]) -> None:
    run = run_with_faults(world, FaultEvent(0.0, "drop", ("Total", "n1", "ada", 5), 1), FaultEvent(0.45, "mend", (), 1))
    assert [operation.reply for operation in run.history] == [None, Total(2)]
