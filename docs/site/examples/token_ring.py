"""Token ring: mutual exclusion.

Only the node that holds the token may enter its critical section.
Run the code, press the play button, and click a node to crash it.
What happens to the token?
"""

from ds101 import Message, Node, Simulation, Timer, on


class Token(Message):
    pass


class Finished(Timer):
    pass


class Member(Node):
    def start(self):
        self.has_token = False
        if self.id == "n1":
            self.enter(Token(), self.id)

    @on(Token)
    def enter(self, token, sender):
        self.has_token = True
        self.set_timer(Finished(), after=0.002)

    @on(Finished)
    def leave(self, timer):
        self.has_token = False
        higher = [peer for peer in self.peers if peer > self.id]
        self.send(min(higher or self.peers), Token())


def simulate():
    world = Simulation(Member, n=4, seed=1, watch=True)
    return world.live()


def mutual_exclusion(view):
    """At most one node holds the token."""
    holders = [n for n in view.up if view.state(n)["has_token"]]
    return len(holders) <= 1


# Is the ring still safe if you add duplicates=1 or crashes=1?
MODEL = dict(
    nodes=Member,
    n=4,
    network="multiset",
    invariants=mutual_exclusion,
)
