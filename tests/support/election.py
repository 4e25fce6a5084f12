"""Raft's leader election (Ongaro and Ousterhout 2014, section 5.2), for testing and benchmarking the runtimes."""

from ds101 import Message, Node, Simulation, Timer, Trace, on
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule


class ElectionTimeout(Timer):
    pass


class HeartbeatDue(Timer):
    pass


class RequestVote(Message):
    term: int


class Vote(Message):
    term: int
    granted: bool


class Heartbeat(Message):
    term: int


class Election(Node):
    """A Raft node without a log. It saves its term and vote before it sends any message that depends on them."""

    ELECTION_TIMEOUT = (0.150, 0.300)  # seconds
    HEARTBEAT_INTERVAL = 0.050  # seconds

    def start(self) -> None:
        self.term = self.storage.get("term", 0)  # The latest term that this node has seen.
        self.voted_for = self.storage.get("voted_for")  # Its vote in that term.
        self.role, self.votes = "follower", frozenset[str]()
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    @on(ElectionTimeout)
    def start_election(self, _: ElectionTimeout) -> None:
        self.enter_term(self.term + 1, voted_for=self.id)
        self.role, self.votes = "candidate", frozenset({self.id})
        self.broadcast(RequestVote(self.term))
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    @on(RequestVote)
    def handle_vote_request(self, request: RequestVote, candidate: str) -> None:
        self.step_down_if_behind(request.term)
        granted = request.term == self.term and self.voted_for in (None, candidate)
        if granted:
            self.enter_term(self.term, voted_for=candidate)
            self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
        self.send(candidate, Vote(self.term, granted))

    @on(Vote)
    def count(self, vote: Vote, voter: str) -> None:
        self.step_down_if_behind(vote.term)
        if self.role == "candidate" and vote.term == self.term and vote.granted:
            self.votes |= {voter}
            if 2 * len(self.votes) > len(self.peers) + 1:
                self.role = "leader"
                self.cancel_timer(ElectionTimeout())
                self.send_heartbeats(HeartbeatDue())

    @on(HeartbeatDue)
    def send_heartbeats(self, _: HeartbeatDue) -> None:
        if self.role == "leader":
            self.broadcast(Heartbeat(self.term))
            self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)

    @on(Heartbeat)
    def follow(self, heartbeat: Heartbeat, _: str) -> None:
        self.step_down_if_behind(heartbeat.term)
        if heartbeat.term == self.term:
            self.role = "follower"
            self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def step_down_if_behind(self, term: int) -> None:
        if term > self.term:
            self.enter_term(term, voted_for=None)
            self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def enter_term(self, term: int, voted_for: str | None) -> None:
        if term > self.term:
            self.role = "follower"
        self.storage["term"], self.storage["voted_for"] = term, voted_for
        self.term, self.voted_for = term, voted_for


def leaders(trace: Trace) -> dict[int, set[str]]:
    """Return the nodes that sent heartbeats in each term."""
    by_term: dict[int, set[str]] = {}
    for event in trace:
        if event.kind == "send" and event.type == "Heartbeat":
            by_term.setdefault(event.body["term"], set()).add(event.src)
    return by_term


FIRST_LINK = (("jitter", 0.0101), ("loss", 0.17), ("duplicate", 0.06), ("reorder", 0.02))
SECOND_LINK = (("jitter", 0.0015), ("loss", 0.23), ("duplicate", 0.04), ("reorder", 0.07))
# The faults are written out because the browser runs this file without the other support modules.
FAULTS = (
    FaultEvent(0.7099367892232162, "crash", ("n1",), 2),
    FaultEvent(0.8044442882055352, "link", FIRST_LINK, 6),
    FaultEvent(1.0136744946074634, "restart", ("n1",), 2),
    FaultEvent(1.1767373402877466, "partition", (["n1", "n2", "n4", "n5"], ["n3"]), 5),
    FaultEvent(1.3130838260171385, "link", SECOND_LINK, 7),
    FaultEvent(1.4241002122998174, "heal", (), 5),
    FaultEvent(1.5637258186639633, "crash", ("n5",), 1),
    FaultEvent(1.6082291224096112, "one-way partition", (["n5"], ["n1", "n2", "n3", "n4"]), 4),
    FaultEvent(1.9303349738072892, "mend", (), 6),
    FaultEvent(2.216275674251273, "heal", (), 4),
    FaultEvent(2.458078461219275, "mend", (), 7),
    FaultEvent(2.5424613160937746, "restart", ("n5",), 1),
)


def election_digest() -> str:
    """Return the digest of a simulated election with nearly every kind of fault."""
    with Simulation(Election, n=5, seed=7) as world:
        FaultSchedule(FAULTS, 3.0).begin(world)
        world.wait(4.0)
        return world.trace.digest()
