"""A correct solution of lab12 whose election timer runs freely, to show that the checks do not depend on timers.

The timer is never reset or canceled. A heartbeat or a granted vote sets a flag, and each tick starts an election unless
the flag is set. An election can therefore begin as late as the lab allows, after twice the maximum timeout.
"""

from ds101 import on
from ds101.labs.lab12 import ElectionTimeout, Heartbeat, HeartbeatDue, HeartbeatReply, Member, RequestVote, Vote


class Voter(Member):
    def start(self) -> None:
        self.term, self.choice = self.storage.get("ballot", (self.FIRST_TERM, None))
        self.is_leader = False
        self.supporters: set[str] = set()  # This is empty unless the node is a candidate.
        self.skips_tick = False
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def save_ballot(self, term: int, choice: str | None) -> None:
        self.storage["ballot"] = (term, choice)
        self.term, self.choice = term, choice

    def observe(self, term: int) -> None:
        if term > self.term:
            self.save_ballot(term, None)
            self.is_leader = False
            self.supporters = set()

    @on(RequestVote)
    def answer_candidate(self, request: RequestVote, candidate: str) -> None:
        self.observe(request.term)
        own_end = (self.last_log_term, self.last_log_index)
        is_eligible = request.term == self.term and (request.last_log_term, request.last_log_index) >= own_end
        if is_eligible and self.choice is None:
            self.save_ballot(self.term, candidate)
            self.skips_tick = True
        self.send(candidate, Vote(self.term, is_eligible and self.choice == candidate))


class Candidate(Voter):
    @on(ElectionTimeout)
    def tick(self, timer: ElectionTimeout) -> None:
        self.set_timer(timer, after=self.ELECTION_TIMEOUT)
        if not self.skips_tick and not self.is_leader:
            self.save_ballot(self.term + 1, self.id)
            self.supporters = {self.id}
            self.broadcast(RequestVote(self.term, self.last_log_index, self.last_log_term))
        self.skips_tick = False

    @on(Vote)
    def tally(self, vote: Vote, voter: str) -> None:
        self.observe(vote.term)
        if self.supporters and vote.granted and vote.term == self.term:
            self.supporters.add(voter)
            if 2 * len(self.supporters) > len(self.peers) + 1:
                self.is_leader = True
                self.supporters = set()
                self.announce()

    def announce(self) -> None:
        self.broadcast(Heartbeat(self.term))
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)


class Raft(Candidate):
    @on(HeartbeatDue)
    def beat(self, timer: HeartbeatDue) -> None:
        if self.is_leader:
            self.announce()

    @on(Heartbeat)
    def answer_leader(self, heartbeat: Heartbeat, leader: str) -> None:
        self.observe(heartbeat.term)
        if heartbeat.term == self.term:
            self.supporters = set()
            self.skips_tick = True
        self.send(leader, HeartbeatReply(self.term))

    @on(HeartbeatReply)
    def track(self, reply: HeartbeatReply, follower: str) -> None:
        self.observe(reply.term)
