"""The list of steps in the report of a failure."""

from ds101 import Message, Node, Simulation, on
from ds101.draw import steps_of


class Win(Message):
    pass


class Candidate(Node):
    def start(self):
        self.accepted = self.entries = self.matched = "none"
        self.role = "candidate"

    @on(Win)
    def win(self, *_):
        self.accepted = self.entries = self.matched = tuple(range(100))
        self.role = "leader"


def test_long_values_do_not_hide_a_change_of_role():
    with Simulation(Candidate, n=1, watch=True) as world:
        world.send("n1", Win())
        world.wait_until(lambda: world.state("n1")["role"] == "leader")
    [row] = [row for row in steps_of(world.trace) if row.what.startswith("Win")]
    assert row.changes[0].startswith("n1: ")
    assert row.changes[-1].endswith("role 'candidate' → 'leader'")
    assert "…" in row.remarks
