"""Ring election: choose one leader.

In the Chang-Roberts algorithm, every node sends its name around a
ring, and a node forwards only names that are higher than its own.
A node whose name comes back is the leader. Try changing > to <.
"""

from ds101 import Message, Node, Simulation, on

RING = ["n1", "n3", "n2", "n4"]


class Candidate(Message):
    name: str


class Member(Node):
    def start(self):
        self.is_leader = False
        self.successor = RING[(RING.index(self.id) + 1) % len(RING)]
        self.send(self.successor, Candidate(self.id))

    @on(Candidate)
    def consider(self, candidate, sender):
        if candidate.name == self.id:
            self.is_leader = True
        elif candidate.name > self.id:
            self.send(self.successor, candidate)


NODES = dict.fromkeys(RING, Member)


def simulate():
    with Simulation(NODES, seed=1, watch=True) as world:
        world.wait(0.1)
        leaders = [n for n in RING if world.state(n)["is_leader"]]
    print("Elected:", *leaders)
    return world.trace


def count_leaders(view):
    return sum(view.state(n)["is_leader"] for n in view.up)


def safety(view):
    """There is never more than one leader."""
    return count_leaders(view) <= 1


def liveness(view):
    """A leader is elected."""
    return count_leaders(view) > 0


# Add drops=1 to see what one lost message can do.
MODEL = dict(
    nodes=NODES,
    network="multiset",
    invariants=safety,
    eventually=liveness,
)
