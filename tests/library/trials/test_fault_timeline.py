"""`FaultTimeline` reconstructs from a trace when each fault was active."""

from collections.abc import Sequence
from random import Random

import pytest
from fault_generators import KINDS, draw_faults

from ds101 import Node, Simulation
from ds101.trace import Event, Trace
from ds101.trials import FaultTimeline, Trial
from ds101.trials.faults.fault_timeline import CALL_ENDED

NODES = ("n1", "n2", "n3", "n4", "n5")


class Idle(Node):
    """A node that does nothing."""


def event(number: int, kind: str, at: float, node: str = "", **body: object) -> Event:
    return Event(f"e{number}", kind, at, node, number, body=body)


def timeline(*events: Event, margin: float = 0.0) -> FaultTimeline:
    started = [event(number, "start", 0.0, node) for number, node in enumerate(NODES, start=1)]
    return FaultTimeline(Trace([*started, *events]), margin)


def cut(number: int, at: float, *sides: Sequence[str], one_way: bool = False) -> Event:
    return event(number, "partition", at, sides=[list(side) for side in sides], one_way=one_way, fault=f"p{number}")


def test_without_faults_all_nodes_are_connected() -> None:
    assert timeline().reachable("n3", 0.0, 9.0) == NODES


def test_a_partition_that_overlaps_the_interval_breaks_only_the_connections_across_it() -> None:
    faults = timeline(cut(10, 1.0, ("n1", "n2"), ("n3", "n4", "n5")), event(11, "heal", 2.0, fault="p10"))
    assert faults.reachable("n1", 0.5, 1.0) == ("n1", "n2")
    assert faults.reachable("n4", 1.4, 1.6) == ("n3", "n4", "n5")
    assert faults.reachable("n1", 2.1, 3.0) == faults.reachable("n1", 0.0, 0.9) == NODES
    assert not faults.has_majority("n1", 1.1, 1.2)
    assert faults.has_majority("n4", 0.0, 9.0)


def test_a_one_way_partition_breaks_a_connection() -> None:
    faults = timeline(cut(10, 1.0, ("n1",), ("n2",), one_way=True))
    assert not faults.connected("n1", "n2", 1.0, 2.0)
    assert not faults.connected("n2", "n1", 1.0, 2.0)
    assert faults.connected("n1", "n3", 1.0, 2.0)


def test_a_named_heal_ends_one_partition_and_an_unnamed_heal_ends_all() -> None:
    two = (cut(10, 1.0, ("n1",), ("n2",)), cut(11, 1.0, ("n1",), ("n2", "n3")))
    assert not timeline(*two, event(12, "heal", 2.0, fault="p10")).connected("n1", "n2", 3.0, 4.0)
    assert timeline(*two, event(12, "heal", 2.0)).connected("n1", "n2", 3.0, 4.0)


@pytest.mark.parametrize(("down", "up"), [("crash", "restart"), ("pause", "resume")])
def test_a_crashed_or_paused_node_is_not_connected_to_any_other(down: str, up: str) -> None:
    faults = timeline(event(10, down, 1.0, "n2"), event(11, up, 2.0, "n2"))
    assert faults.reachable("n1", 1.5, 1.6) == ("n1", "n3", "n4", "n5")
    assert not faults.has_majority("n2", 1.5, 1.6)
    assert faults.has_majority("n2", 2.1, 3.0)
    assert timeline(event(10, down, 1.0, "n2")).down == {"n2"}


def test_a_slow_link_counts_as_connected_but_a_lossy_link_does_not() -> None:
    lossy = event(10, "link", 1.0, a="n1", b="n2", loss=0.1, one_way=False, fault="l1")
    slow = event(11, "link", 1.0, a="n1", b="n3", jitter=0.01, delay=[0.0, 0.1], fault="l2")
    assert timeline(lossy, slow).reachable("n1", 1.0, 2.0) == ("n1", "n3", "n4", "n5")


def test_delayed_messages_extend_a_disturbance_beyond_the_end_of_the_fault() -> None:
    slow = event(10, "link", 1.0, a="n1", b="n3", jitter=0.0, delay=[0.0, 0.1], fault="l1")
    faults = timeline(slow, event(11, "heal", 2.0, fault="l1"))
    assert not faults.undisturbed(2.05, 3.0)
    assert faults.undisturbed(2.15, 3.0)
    assert not faults.undisturbed(2.15, 3.0, settling=0.2)


def test_a_lost_message_is_a_disturbance_but_a_reply_to_a_finished_call_is_not() -> None:
    lost, late_reply = (
        Event(f"e{at:.0f}", "drop", at, "n1", 0, detail=reason) for at, reason in ((1.0, "chosen"), (2.0, CALL_ENDED))
    )
    faults = timeline(lost, late_reply)
    assert not faults.undisturbed(0.9, 1.1)
    assert faults.undisturbed(1.9, 2.1)


def test_the_margin_widens_every_fault() -> None:
    faults = timeline(cut(10, 1.0, ("n1",), NODES[1:]), event(11, "heal", 2.0, fault="p10"), margin=0.1)
    assert not faults.has_majority("n1", 0.0, 0.95)
    assert not faults.has_majority("n1", 2.05, 3.0)
    assert faults.has_majority("n1", 2.15, 3.0)


def test_the_timeline_can_read_the_faults_that_a_simulation_records() -> None:
    trial = Trial(5, seconds=1.0, faults=draw_faults(Random(3), NODES, 1.0, KINDS))
    faults = FaultTimeline(trial.run(Idle, watch=False).trace)
    assert faults.nodes == NODES
    assert all(faults.reachable(node, 0.0, 1.0) != NODES for node in NODES)


@pytest.mark.parametrize("one_way", [False, True])
def test_a_link_is_disconnected_while_its_messages_are_held_back(one_way: bool) -> None:
    with Simulation(Idle, n=3, seed=1) as world:
        with world.hold_back("n1", "n2", one_way=one_way):
            world.wait(1)
        world.wait(1)
    faults = FaultTimeline(world.trace)
    assert not faults.undisturbed(0.0, 1.0)
    assert faults.reachable("n1", 0.2, 0.8) == ("n1", "n3")
    assert faults.undisturbed(1.1, 2.0)
    assert faults.connected("n1", "n2", 1.1, 2.0)
