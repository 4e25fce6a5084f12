"""A correct solution of lab12 with a third design.

All durable state is one value. The election timer always runs, and a leader ignores it. A node repeats its vote
whenever the same candidate retries.
"""

from ds101 import Message, on
from ds101.labs.lab12 import ElectionTimeout, Heartbeat, HeartbeatDue, HeartbeatReply, Member, RequestVote, Vote


class Ballot(Message):
    """A term and this node's vote in it. The candidate is empty if the node has not voted."""

    term: int
    candidate: str = ""


class Elector(Member):
    def start(self) -> None:
        self.ballot = self.storage.get("ballot", Ballot(self.FIRST_TERM))
        self.supporters: set[str] = set()
        self.is_leader = False
        self.reset_timer()

    def reset_timer(self) -> None:
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def write(self, ballot: Ballot) -> None:
        self.storage["ballot"] = ballot
        self.ballot = ballot

    def observe_term(self, term: int) -> bool:
        """Adopt a term if it is higher, and return whether it is now the current term."""
        if term > self.ballot.term:
            self.write(Ballot(term))
            self.supporters, self.is_leader = set(), False
        return term == self.ballot.term

    @on(RequestVote)
    def vote(self, request: RequestVote, candidate: str) -> None:
        is_current = self.observe_term(request.term)
        is_older = [request.last_log_term, request.last_log_index] < [self.last_log_term, self.last_log_index]
        if is_current and not is_older and not self.ballot.candidate:
            self.write(Ballot(request.term, candidate))
        granted = is_current and self.ballot.candidate == candidate
        if granted:
            self.reset_timer()
        self.send(candidate, Vote(self.ballot.term, granted))


class Voter(Elector):
    pass


class Candidate(Elector):
    @on(ElectionTimeout)
    def start_election(self, _: ElectionTimeout) -> None:
        self.reset_timer()
        if not self.is_leader:
            self.write(Ballot(self.ballot.term + 1, self.id))
            self.supporters = {self.id}
            self.broadcast(RequestVote(self.ballot.term, self.last_log_index, self.last_log_term))

    @on(Vote)
    def count(self, vote: Vote, voter: str) -> None:
        if not self.observe_term(vote.term) or not vote.granted or not self.supporters:
            return
        self.supporters.add(voter)
        others = len(self.peers) + 1 - len(self.supporters)
        if len(self.supporters) > others and not self.is_leader:
            self.is_leader = True
            self.send_heartbeat(HeartbeatDue())

    @on(HeartbeatDue)
    def send_heartbeat(self, due: HeartbeatDue) -> None:
        if self.is_leader:
            self.broadcast(Heartbeat(self.ballot.term))
            self.set_timer(due, after=self.HEARTBEAT_INTERVAL)


class Raft(Candidate):
    @on(Heartbeat)
    def follow(self, heartbeat: Heartbeat, leader: str) -> None:
        if self.observe_term(heartbeat.term):
            self.supporters = set()
            self.reset_timer()
        self.send(leader, HeartbeatReply(self.ballot.term))

    @on(HeartbeatReply)
    def on_reply(self, reply: HeartbeatReply, _: str) -> None:
        self.observe_term(reply.term)
