"""A correct solution of lab12 with a different design from the reference solution.

It reads its term from storage, stores each term's vote under its own key, sends no refusals or heartbeat replies, sends
heartbeats to each peer separately, and uses one class for all three tasks.
"""

from ds101 import on
from ds101.labs.lab12 import ElectionTimeout, Heartbeat, HeartbeatDue, HeartbeatReply, Member, RequestVote, Vote


class ElectionNode(Member):
    def start(self) -> None:
        self.supporters: dict[int, list[str]] = {}  # The nodes that voted for this one, by term.
        self.leader_term = 0  # The last term that this node won.
        self.reset_timer()

    @property
    def term(self) -> int:
        return int(self.storage.get("term", self.FIRST_TERM))

    @property
    def is_leader(self) -> bool:
        return self.leader_term == self.term

    def reset_timer(self) -> None:
        low, high = self.ELECTION_TIMEOUT
        self.set_timer(ElectionTimeout(), after=(low, high))

    def advance(self, term: int) -> None:
        """Adopt a higher term. The votes of earlier terms remain in storage but are never read."""
        if term <= self.term:
            return
        self.storage["term"] = term
        self.reset_timer()

    def try_vote(self, term: int, candidate: str) -> bool:
        """Vote for a candidate if possible, and return whether it has this node's vote."""
        key = f"vote in {term}"
        if key not in self.storage:
            self.storage[key] = candidate
        return bool(self.storage[key] == candidate)

    @on(ElectionTimeout)
    def campaign(self, _: ElectionTimeout) -> None:
        self.advance(self.term + 1)
        if self.try_vote(self.term, self.id):
            self.supporters = {self.term: [self.id]}
            self.broadcast(RequestVote(self.term, self.last_log_index, self.last_log_term))
        self.reset_timer()

    @on(RequestVote)
    def on_request(self, request: RequestVote, candidate: str) -> None:
        self.advance(request.term)
        if request.term < self.term or self.is_behind(request.last_log_term, request.last_log_index):
            return
        if self.try_vote(request.term, candidate):
            self.reset_timer()
            self.send(candidate, Vote(request.term, True))

    def is_behind(self, last_term: int, last_index: int) -> bool:
        if last_term == self.last_log_term:
            return last_index < self.last_log_index
        return last_term < self.last_log_term

    @on(Vote)
    def tally(self, vote: Vote, voter: str) -> None:
        self.advance(vote.term)
        voters = self.supporters.get(vote.term, [])
        if vote.granted and voters and voter not in voters:
            voters.append(voter)
        all_nodes = 1 + len(self.peers)
        if len(voters) >= all_nodes // 2 + 1 and vote.term == self.term and not self.is_leader:
            self.leader_term = self.term
            self.cancel_timer(ElectionTimeout())
            self.send_heartbeats(HeartbeatDue())

    @on(HeartbeatDue)
    def send_heartbeats(self, due: HeartbeatDue) -> None:
        if not self.is_leader:
            return
        for peer in self.peers:
            self.send(peer, Heartbeat(self.leader_term))
        self.set_timer(due, after=self.HEARTBEAT_INTERVAL)

    @on(Heartbeat)
    def on_heartbeat(self, heartbeat: Heartbeat, _: str) -> None:
        if heartbeat.term >= self.term:
            self.advance(heartbeat.term)
            self.supporters.clear()
            self.reset_timer()

    @on(HeartbeatReply)
    def on_reply(self, reply: HeartbeatReply, _: str) -> None:
        self.advance(reply.term)


class Voter(ElectionNode):
    pass


class Candidate(ElectionNode):
    pass


class Raft(ElectionNode):
    pass
