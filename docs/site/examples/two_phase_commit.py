"""Two-phase commit: find the bug.

Two databases must both commit a transaction or both abort it. To
avoid blocking, a database aborts if the coordinator is too slow.
"""

from ds101 import Message, Node, Simulation, Timer, on


class Prepare(Message):
    pass


class Vote(Message):
    yes: bool


class Decision(Message):
    outcome: str


class GiveUp(Timer):
    pass


class Coordinator(Node):
    def start(self):
        self.votes = {}
        self.broadcast(Prepare())

    @on(Vote)
    def count(self, vote, database):
        self.votes[database] = vote.yes
        if len(self.votes) == len(self.peers):
            agreed = all(self.votes.values())
            self.broadcast(Decision("commit" if agreed else "abort"))


class Database(Node):
    def start(self):
        self.status = "working"
        self.set_timer(GiveUp(), after=0.05)

    @on(Prepare)
    def prepare(self, prepare, coordinator):
        if self.status == "working":
            self.status = "prepared"
        self.send(coordinator, Vote(self.status == "prepared"))

    @on(Decision)
    def decide(self, decision, coordinator):
        if self.status == "prepared":
            self.status = decision.outcome

    @on(GiveUp)
    def give_up(self, timer):
        if self.status in ("working", "prepared"):
            self.status = "abort"


NODES = {"db1": Database, "coordinator": Coordinator, "db2": Database}


def simulate():
    with Simulation(NODES, seed=1, watch=["status"]) as world:
        world.wait(0.01)
    return world.trace


def atomicity(view):
    """No database commits while another aborts."""
    statuses = {view.state(n)["status"] for n in ("db1", "db2")}
    return not {"commit", "abort"} <= statuses


atomicity.hint = """A yes vote is a promise. A prepared database must
wait for the decision, which is why two-phase commit can block."""

MODEL = dict(nodes=NODES, network="multiset", invariants=atomicity)
