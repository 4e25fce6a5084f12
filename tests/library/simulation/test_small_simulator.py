"""The small simulator in docs/examples/ has the same semantics as `Simulation`.

A script is a function that injects messages and faults. It runs in both simulators, which must then agree with each
other and with the result that the test expects.
"""

import re
import runpy
from collections.abc import Callable
from contextlib import suppress
from copy import deepcopy
from typing import Any

import pytest
from paths import ROOT

from ds101 import Message, Node, NodeError, Simulation, Timer, on
from ds101.examples import Bully, CheckIn, Miner
from ds101.model.node import attributes_of

PATH = ROOT / "docs/examples/small_simulator.py"
EXAMPLE = runpy.run_path(str(PATH))
LATENCY = EXAMPLE["LATENCY"]
NODES = ("n1", "n2", "n3")


class Small:
    """The small simulator, behind the methods of `Simulation` that the scripts use."""

    def __init__(self, node_class: type[Node], seed: int = 0, loss: float = 0.0) -> None:
        self.simulator = EXAMPLE["Simulator"](dict.fromkeys(NODES, node_class), seed, loss)
        self.machines = self.simulator.machines

    def send(self, node: str, message: Message) -> None:
        self.simulator.transmit("client", node, message)

    def wait(self, seconds: float) -> None:
        self.simulator.wait(seconds)

    def crash(self, node: str, during: type | None = None, effects: int = 1) -> None:
        if during is None:
            self.machines[node].crash()
        else:
            self.machines[node].effects_until_crash = effects

    def restart(self, node: str) -> None:
        self.machines[node].restart()

    def condition(self, node: str) -> str:
        if self.machines[node].node is None:
            return "crashed"
        return "running"

    def state(self, node: str) -> dict[str, Any]:
        return attributes_of(self.machines[node].node)


Runtime = Small | Simulation


def states(world: Runtime) -> dict[str, dict[str, Any]]:
    """Return the state of each node that is running."""
    return {node: world.state(node) for node in NODES if world.condition(node) != "crashed"}


def run_in_both(node_class: type[Node], script: Callable[[Runtime], None], seed: int = 0) -> dict[str, dict[str, Any]]:
    """Run a script in both simulators, and return the final states, on which they must agree."""
    small = Small(node_class, seed)
    real = Simulation(node_class, n=len(NODES), seed=seed, latency=LATENCY)
    script(small)
    script(real)
    assert states(small) == states(real)
    return states(small)


class Alarm(Timer):
    name: str


class SetAlarm(Message):
    name: str
    after: float


class Silence(Message):
    name: str


class Sleeper(Node):
    def start(self) -> None:
        self.rung: list[tuple[str, int]] = []

    @on(SetAlarm)
    def set_alarm(self, request: SetAlarm, _: str) -> None:
        self.set_timer(Alarm(request.name), after=request.after)

    @on(Silence)
    def silence(self, request: Silence, _: str) -> None:
        self.cancel_timer(Alarm(request.name))

    @on(Alarm)
    def ring(self, alarm: Alarm) -> None:
        self.rung.append((alarm.name, round(self.now())))


@pytest.mark.parametrize(
    ("requests", "rung"),
    [
        pytest.param([SetAlarm("a", 2), SetAlarm("b", 1)], [("b", 1), ("a", 2)], id="two timers"),
        pytest.param([SetAlarm("b", 1), SetAlarm("a", 1)], [("b", 1), ("a", 1)], id="a tie"),
        pytest.param([SetAlarm("a", 1), SetAlarm("a", 3)], [("a", 3)], id="postponed"),
        pytest.param([SetAlarm("a", 3), SetAlarm("a", 1)], [("a", 1)], id="brought forward"),
        pytest.param([SetAlarm("a", 1), SetAlarm("b", 2), Silence("a"), Silence("c")], [("b", 2)], id="canceled"),
        pytest.param([SetAlarm("a", 1), Silence("a"), SetAlarm("a", 3)], [("a", 3)], id="canceled and set again"),
        pytest.param([SetAlarm("a", 6)], [], id="not due yet"),
    ],
)
def test_a_timer_fires_once_unless_it_is_canceled_or_replaced(requests, rung):
    def script(world: Runtime) -> None:
        for request in requests:
            world.send("n1", request)
        world.wait(5)

    assert run_in_both(Sleeper, script)["n1"]["rung"] == rung


def test_a_timer_that_was_set_before_a_crash_never_fires():
    def script(world: Runtime) -> None:
        world.send("n1", SetAlarm("old", 2))
        world.wait(1)
        world.crash("n1")
        world.restart("n1")
        world.send("n1", SetAlarm("new", 2))
        world.wait(5)

    assert run_in_both(Sleeper, script)["n1"]["rung"] == [("new", 3)]


class Reminder(Timer):
    items: list[str]


class Shopper(Node):
    def start(self) -> None:
        self.items = ["milk"]
        self.set_timer(Reminder(self.items), after=1)
        self.items.append("eggs")

    @on(Reminder)
    def remember(self, reminder: Reminder) -> None:
        self.items = reminder.items


def test_a_timer_arrives_as_it_was_set():
    assert run_in_both(Shopper, lambda world: world.wait(2))["n1"]["items"] == ["milk"]


class Publish(Message):
    fails: bool = False


class Erase(Message):
    pass


class News(Message):
    readers: list[str]


class Publisher(Node):
    """A node that broadcasts before its two writes, and modifies every list that it sends or receives."""

    def start(self) -> None:
        self.found = dict(self.storage)
        self.heard: list[list[str]] = []

    @on(Publish)
    def publish(self, request: Publish, _: str) -> None:
        news = News([])
        self.broadcast(news)
        news.readers.append(self.id)
        with suppress(Exception):  # This must not keep the node from crashing.
            self.storage["first"] = 1
        if request.fails:
            raise ValueError("out of ink")
        self.storage["second"] = 2

    @on(Erase)
    def erase(self, _: Erase, __: str) -> None:
        del self.storage["first"]

    @on(News)
    def hear(self, news: News, _: str) -> None:
        news.readers.append(self.id)
        self.heard.append(news.readers)


def informed(final: dict[str, dict[str, Any]]) -> list[str]:
    return [node for node, state in final.items() if state["heard"]]


@pytest.mark.parametrize(
    ("effects", "stored", "receivers"),
    [
        (1, {"first": 1}, []),
        (2, {"first": 1, "second": 2}, []),
        (3, {"first": 1, "second": 2}, ["n2"]),
        (4, {"first": 1, "second": 2}, ["n2", "n3"]),
    ],
)
def test_a_crash_in_a_handler_keeps_a_prefix_of_the_writes_and_then_of_the_sends(effects, stored, receivers):
    def script(world: Runtime) -> None:
        world.crash("n1", during=Publish, effects=effects)
        world.send("n1", Publish())
        world.wait(1)
        assert world.condition("n1") == "crashed"
        world.restart("n1")
        world.wait(1)

    final = run_in_both(Publisher, script)
    assert final["n1"]["found"] == stored
    assert informed(final) == receivers


def test_a_planned_crash_survives_an_earlier_crash_and_happens_only_once():
    def script(world: Runtime) -> None:
        world.crash("n1", during=Publish)
        world.crash("n1")
        world.restart("n1")
        world.send("n1", Publish())
        world.wait(1)
        assert world.condition("n1") == "crashed"
        world.restart("n1")
        world.send("n1", Publish())
        world.wait(1)

    assert informed(run_in_both(Publisher, script)) == ["n2", "n3"]


def test_a_restart_keeps_writes_and_deletions_but_loses_the_attributes():
    def script(world: Runtime) -> None:
        world.send("n1", Publish())
        world.send("n2", Publish())
        world.send("n1", Erase())
        world.wait(1)
        assert world.state("n1")["heard"]
        world.crash("n1")
        world.restart("n1")

    assert run_in_both(Publisher, script)["n1"] == {"found": {"second": 2}, "heard": []}


def test_a_handler_that_raises_crashes_its_node_and_sends_nothing():
    def script(world: Runtime) -> None:
        world.send("n1", Publish(fails=True))
        with suppress(NodeError):  # `Simulation` raises the error, and the small simulator prints it.
            world.wait(1)
        assert world.condition("n1") == "crashed"
        world.restart("n1")
        world.wait(1)

    final = run_in_both(Publisher, script)
    assert final["n1"]["found"] == {"first": 1}
    assert informed(final) == []


def test_nodes_share_no_objects_and_each_message_arrives_once():
    def script(world: Runtime) -> None:
        world.send("n1", Publish())
        world.send("n1", Erase())
        world.wait(1)

    final = run_in_both(Publisher, script)
    assert [final[node]["heard"] for node in NODES] == [[], [["n2"]], [["n3"]]]


# The news leaves n1 after one latency, and arrives after two.
@pytest.mark.parametrize(
    ("crash", "restart", "receivers"),
    [
        pytest.param(0.2, 0.8, ["n2", "n3"], id="down before it is sent"),
        pytest.param(0.5, 1.5, ["n3"], id="down when it is sent"),
        pytest.param(1.2, 1.8, ["n3"], id="down while it is in flight"),
        pytest.param(1.5, 2.5, ["n3"], id="down when it arrives"),
    ],
)
def test_a_message_arrives_only_if_its_receiver_stays_up_for_the_whole_flight(crash, restart, receivers):
    def script(world: Runtime) -> None:
        world.send("n1", Publish())
        world.wait(crash * LATENCY)
        world.crash("n2")
        world.wait((restart - crash) * LATENCY)
        world.restart("n2")
        world.wait(1)

    assert informed(run_in_both(Publisher, script)) == receivers


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("protocol", [Bully, CheckIn, Miner])
def test_an_example_protocol_passes_through_the_same_states(protocol, seed):
    def history(world: Runtime) -> list[Any]:
        snapshots = []
        for step in range(30):
            if step == 10:
                world.crash("n3")
            if step == 20:
                world.restart("n3")
            world.wait(0.013)
            snapshots.append(deepcopy(states(world)))
        return snapshots

    expected = history(Simulation(protocol, n=len(NODES), seed=seed, latency=LATENCY))
    assert history(Small(protocol, seed)) == expected


def test_a_network_that_loses_everything_leaves_each_node_to_elect_itself():
    small = Small(Bully, loss=1.0)
    real = Simulation(Bully, n=len(NODES), latency=LATENCY)
    real.link("*", "*", loss=1.0)
    small.wait(0.1)
    real.wait(0.1)
    assert states(small) == states(real)
    assert tuple(small.state(node)["leader"] for node in NODES) == NODES


def test_the_seed_determines_which_messages_are_lost():
    def survivors(seed: int) -> list[tuple[str, int]]:
        world = Small(Sleeper, seed, loss=0.25)
        for number in range(200):
            world.send("n1", SetAlarm(str(number), 1))
        world.wait(2)
        return world.state("n1")["rung"]

    assert survivors(1) == survivors(1)
    assert survivors(1) != survivors(2)
    assert 125 < len(survivors(1)) < 175


def test_a_message_without_a_handler_is_an_error():
    world = Small(Sleeper)
    world.send("n1", Erase())
    with pytest.raises(TypeError, match="n1 has no handler for Erase"):
        world.wait(1)


def test_the_demonstration_loses_money_in_a_crash_between_two_writes(capsys):
    runpy.run_path(str(PATH), run_name="__main__")
    assert capsys.readouterr().out.endswith("5.000 s  bank: starts with {'checking': 80, 'savings': 10}\n")


def test_the_files_to_which_the_example_points_exist():
    names = re.findall(r"ds101/[\w/]+\.py", PATH.read_text(encoding="utf-8"))
    assert names
    assert [name for name in names if not (ROOT / name).exists()] == []
