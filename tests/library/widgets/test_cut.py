"""The `cut` widget partitions all its worlds in the same way, and records their replies in a table."""

import json
import re
from html import unescape

import pytest

from ds101 import Message, Node, Simulation, on
from ds101.errors import Mistake
from ds101.examples.board import Gate, OnePrimary, Read, Write, Written
from ds101.examples.replication import two_stores
from ds101.widgets import Cut, cut
from ds101.widgets.hops import Hop


class Ask(Message):
    """A request that other nodes relay to n1."""


class Answer(Message):
    name: str

    def __str__(self) -> str:
        return self.name


class Relay(Node):
    @on(Ask)
    def forward(self, ask, sender):
        if self.id == "n1":
            self.send(sender, Answer("n1"))
        else:
            self.send("n1", ask)

    @on(Answer)
    def note(self, answer, peer):
        self.received = answer.name


class Alone(Relay):
    @on(Ask)
    def forward(self, ask, sender):
        self.send(sender, Answer(self.id))


def reach(world):
    """Return whether a request sent to n3 reaches n1."""
    world.send("n3", Ask())
    world.wait(0.1)
    return "received" in world.state("n3")


@pytest.fixture
def board() -> Cut:
    worlds = {"relay": Simulation(Relay, n=3), "alone": Simulation(Alone, n=3)}
    asks = {
        "reach": reach,
        "ann at n3": lambda world: world.client("ann").call("n3", Ask(), timeout=0.1),
        "bo at n1": lambda world: world.client("bo").call("n1", Ask(), timeout=0.1),
    }
    return cut(worlds, asks, clients={"ann": "n3"})


def test_moving_a_node_cuts_its_links_in_every_world_and_moving_it_back_heals_them(board):
    relay = board.worlds["relay"]
    assert board.sides == (("n1", "n2", "n3"),)
    board.move("n3")
    assert board.sides == (("n1", "n2"), ("n3",))
    assert not reach(relay)
    assert "Partition" in repr(board._partitions[1].fault)
    board.move("n3")
    assert reach(relay)


def test_a_client_is_on_the_same_side_as_its_node(board):
    board.move("n1")
    board.ask("ann at n3").ask("bo at n1")
    assert [row[2] for row in board.rows] == [("no reply", "n3"), ("n1", "n1")]
    assert board.sides == (("n2", "n3"), ("n1",))
    (sides, *_) = board._partitions[0].fault.sides
    assert "ann" in sides


def test_the_table_shows_the_partition_the_request_and_the_replies(board):
    board.move("n3").ask("bo at n1")
    assert repr(board).splitlines() == [
        "Network: n1 n2 | n3",
        "partition   request   relay  alone",
        "n1 n2 | n3  bo at n1  n1     n1",
    ]
    html = board._repr_html_()
    assert "partitioned into n1 n2 | n3" in html
    assert re.findall("<td[^>]*>(.*?)</td>", html) == ["n1 n2 | n3", "bo at n1", "n1", "n1"]


def test_moving_every_node_leaves_no_partition(board):
    assert board.move("n1", "n2", "n3").sides == (("n1", "n2", "n3"),)
    assert board._partitions == []


def test_a_button_click_is_executed_and_displayed(board):
    form = board._form()
    actions = [json.loads(unescape(attribute)) for attribute in re.findall('data-say="([^"]*)"', form)]
    assert actions[:3] == [["move", "n1"], ["move", "n2"], ["move", "n3"]]
    board._on_click(*actions[2])
    assert 'aria-valuetext="n3 cut off from n1, n2"' in board._form()
    board._on_click(*actions[-1])
    assert board.rows == [("n1 n2 | n3", "bo at n1", ("n1", "n1"))]
    assert ">bo at n1</td>" in board._form()


def test_dragging_the_line_replaces_the_partition(board):
    board.move("n2")._on_click("separate", "n3")
    assert board.sides == (("n1", "n2"), ("n3",))
    board._on_click("separate")
    assert reach(board.worlds["relay"])


class Eager(Node):
    def start(self):
        self.gate = "A1"

    @on(Read)
    def read(self, _, client):
        self.send(client, Gate(self.gate))

    @on(Write)
    def write(self, write, client):
        self.gate = write.gate
        self.send(client, Written())
        self.broadcast(Gate(write.gate))

    @on(Gate)
    def apply(self, update, _):
        self.gate = update.gate


@pytest.fixture
def stores() -> Cut:
    asks = {gate: lambda world, gate=gate: world.client("ada").call("n1", Write(gate)) for gate in ("A1", "B2")}
    asks["read"] = lambda world: world.client("cem").call("n3", Read(), timeout=0.1).gate
    worlds = {"eager": Simulation(Eager, n=3), "leader": Simulation(OnePrimary, n=3)}
    worlds["eager"].link("n1", "n3", delay=0.02)  # The update arrives after the write has been acknowledged.
    return cut(worlds, asks, clients={"ada": "n1", "cem": "n3"}, show="gate")


def test_a_read_is_stale_only_after_its_replica_has_missed_a_write(stores):
    assert stores.ask("B2").ask("read").rows[-1][2] == ("B2", "B2")
    assert stores.move("n3").ask("read").rows[-1][2] == ("B2", "no reply")
    assert stores.ask("A1").ask("read").rows[-1][2] == ("B2 (stale)", "no reply")
    assert stores.move("n3").ask("read").rows[-1][2] == ("B2 (stale)", "A1")
    assert stores.ask("B2").ask("read").rows[-1][2] == ("B2", "B2")


def test_a_new_widget_for_the_same_worlds_still_knows_which_replica_is_stale(stores):
    stores.move("n3").ask("B2")
    again = cut(stores.worlds, stores.asks, stores.clients, show="gate")
    assert "eager: n1 has B2, n2 has B2, n3 has A1" in again._repr_html_()
    assert again.ask("read").rows[-1][2] == ("A1 (stale)", "no reply")


def test_a_crashed_node_shows_no_value(stores):
    stores.worlds["eager"].crash("n2")
    assert "eager: n1 has A1, n3 has A1" in stores._repr_html_()


def test_the_animated_messages_are_those_of_the_latest_request():
    board = two_stores().move("n3").ask("Ada: write at n1")
    available, consistent = board._stores.values()
    assert set(available.hops) == {
        Hop("Write B2", "Ada", "n1", 0, is_lost=False),
        Hop("NewGate B2", "n1", "n2", 1, is_lost=False),
        Hop("NewGate B2", "n1", "n3", 1, is_lost=True),
        Hop("Written", "n1", "Ada", 1, is_lost=False),
    }
    board.ask("Cem: read at n3")
    read = Hop("Read", "Cem", "n3", 0, is_lost=False)
    assert available.hops == [read, Hop("Gate A1", "n3", "Cem", 1, is_lost=False)]
    assert consistent.hops == [read, Hop("Forward", "n3", "n1", 1, is_lost=True)]
    assert 'class="hop' not in board.move("n3")._form()


def test_invalid_arguments_are_rejected(board):
    with pytest.raises(Mistake, match="no node 'n9' to move"):
        board.move("n9")
    with pytest.raises(Mistake, match="no request 'sing'"):
        board.ask("sing")
    with pytest.raises(Mistake, match="must have the same nodes"):
        cut({"two": Simulation(Relay, n=2), "three": Simulation(Relay, n=3)}, {})
    with pytest.raises(Mistake, match="at least one world"):
        cut({}, {})
    with pytest.raises(Mistake, match="cannot show 'gaet'"):
        cut({"a": Simulation(Eager, n=2)}, {}, show="gaet")
