"""The bully algorithm (Garcia-Molina 1982), which elects the live node with the highest name as the leader.

>>> from ds101 import Simulation
>>> with Simulation(Bully, n=3, seed=1) as world:
...     world.wait(0.1)
...     before = world.state("n1")["leader"]
...     world.crash("n3")
...     world.wait(0.1)
...     before, world.state("n1")["leader"]
('n3', 'n2')

The algorithm relies on timeouts. If a message can take longer than a timeout, two nodes can be leaders at once.
"""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

# All times are in seconds.
HEARTBEAT_INTERVAL = 0.010
ELECTION_TIMEOUT = (0.025, 0.035)  # A node starts an election after this long without a heartbeat.
REPLY_TIMEOUT = 0.004  # A live node is assumed to reply within this time.


class Election(Message):
    """A candidate's probe to find out whether a higher node is alive."""


class Answer(Message):
    """A higher node's reply that it is alive and will take over the election."""


class Heartbeat(Message):
    """The leader's periodic announcement of its leadership."""


class ElectionTimeout(Timer):
    """The timer that fires if no heartbeat has arrived."""


class AnswerTimeout(Timer):
    """The timer that fires if no higher node has answered."""


class HeartbeatTimer(Timer):
    """The timer for the leader's next heartbeat."""


class Bully(Node):
    """A node in a bully election. `leader` is the leader that it knows of, and `stands` means it is a candidate."""

    def start(self) -> None:
        self.leader: str | None = None
        self.stands = False
        self.set_timer(ElectionTimeout(), after=ELECTION_TIMEOUT)

    @on(ElectionTimeout)
    def stand(self, _: ElectionTimeout) -> None:
        self.leader, self.stands = None, True
        for peer in self.peers:
            if peer > self.id:
                self.send(peer, Election())
        self.set_timer(AnswerTimeout(), after=REPLY_TIMEOUT)

    @on(Election)
    def answer(self, _: Election, lower: str) -> None:
        self.send(lower, Answer())
        if not self.stands and self.leader != self.id:
            self.stand(ElectionTimeout())

    @on(Answer)
    def give_way(self, _: Answer, higher: str) -> None:
        self.stands = False
        self.cancel_timer(AnswerTimeout())
        self.set_timer(ElectionTimeout(), after=ELECTION_TIMEOUT)

    @on(AnswerTimeout)
    def lead(self, _: AnswerTimeout) -> None:
        self.leader, self.stands = self.id, False
        self.cancel_timer(ElectionTimeout())
        self.beat(HeartbeatTimer())

    @on(HeartbeatTimer)
    def beat(self, timer: HeartbeatTimer) -> None:
        self.broadcast(Heartbeat())
        self.set_timer(timer, after=HEARTBEAT_INTERVAL)

    @on(Heartbeat)
    def follow(self, _: Heartbeat, leader: str) -> None:
        if leader < self.id:  # The sender does not know that this node has recovered.
            self.stand(ElectionTimeout())
            return
        self.leader, self.stands = leader, False
        self.cancel_timer(HeartbeatTimer())
        self.cancel_timer(AnswerTimeout())
        self.set_timer(ElectionTimeout(), after=ELECTION_TIMEOUT)
