"""Roles are recognized from a node's attributes, and the attribute that gives a role is shown by default."""

import pytest

from ds101 import Message, Node, Simulation, on
from ds101.live.roles import role_of
from ds101.live.trace_columns import TapeWriter, default_fields


@pytest.mark.parametrize(
    ("attribute", "value", "role"),
    [
        ("current_leader", "'n1'", "leader"),
        ("primary_id", "'n1'", "primary"),
        ("captain", "'n1'", "captain"),
        ("role", "'Leader'", "leader"),
        ("state", "Role.PRIMARY", "primary"),
        ("is_coordinator", "True", "coordinator"),
        ("has_token", "True", "has token"),
        ("leader", "'n10'", ""),
        ("is_leader", "False", ""),
        ("role", "'candidate'", ""),
        ("state", "'leaderless'", ""),
        ("greeting", "'leader'", ""),
        ("last_writer", "'n1'", ""),
    ],
)
def test_an_attribute_gives_a_role_only_if_it_singles_out_its_node(attribute: str, value: str, role: str) -> None:
    assert role_of("n1", attribute, value) == role


class Promote(Message):
    pass


class Replica(Node):
    def start(self) -> None:
        self.term, self.value, self.is_primary = 0, 0, False

    @on(Promote)
    def promote(self, request: Promote, client: str) -> None:
        self.is_primary = True
        self.send(client, request)


def test_an_attribute_that_becomes_a_role_is_sent_with_its_history() -> None:
    with Simulation(Replica, n=2, watch=True) as world:
        writer = TapeWriter(world.nodes, None)
        before = list(world.trace.events)
        writer.add(before)
        first = len(writer.events)
        assert default_fields(before) == ("term", "value")
        world.call("n2", Promote())
        writer.add(world.trace.events[len(before) :])
    rows = writer.rows(first=first)
    assert rows["valuesSince"] == 0
    assert [values["is_primary"] for _, values, _ in rows["values"]] == ["False", "False", "True"]
    assert rows["values"][-1][2] == {"is_primary": "primary"}
