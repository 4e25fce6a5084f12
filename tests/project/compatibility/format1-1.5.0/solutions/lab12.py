from ds101.labs.lab12 import forgotten_vote


from ds101 import Cluster, NodeError, Simulation, on
from ds101.labs import NotYet, check
from ds101.labs.lab12 import ElectionTimeout, Heartbeat, HeartbeatDue, HeartbeatReply, Member, RequestVote, Vote, reigns


class Voter(Member):
    """A node that votes at most once per term,
    and only for a candidate whose log is sufficiently up to date."""

    def start(self):
        """Start as a follower, with the stored term and vote if there are any,
        and set the election timer."""
        ### BEGIN SOLUTION
        self.term, self.voted_for = self.storage.get("vote", (self.FIRST_TERM, None))
        self.role = "follower"
        self.await_leader()
        ### END SOLUTION

    def see(self, term):
        """Process the term of an incoming message.
        If it is higher, adopt it as a follower that has not voted yet."""
        ### BEGIN SOLUTION
        if term > self.term:
            self.keep(term, voted_for=None)
            self.step_down()
        ### END SOLUTION

    @on(RequestVote)
    def consider(self, request: RequestVote, candidate):
        """Reply with a Vote. Granting the vote resets the election timer,
        but refusing it does not."""
        ### BEGIN SOLUTION
        self.see(request.term)
        theirs = (request.last_log_term, request.last_log_index)
        up_to_date = theirs >= (self.last_log_term, self.last_log_index)
        granted = request.term == self.term and self.voted_for in (None, candidate) and up_to_date
        if granted:
            self.keep(self.term, voted_for=candidate)
            self.await_leader()
        self.send(candidate, Vote(self.term, granted))

    def keep(self, term, voted_for):
        """Persist the term and the vote in one write, so that a crash cannot separate them."""
        self.storage["vote"] = (term, voted_for)
        self.term, self.voted_for = term, voted_for

    def step_down(self):
        """Become a follower. A former leader has no election timer running, so it needs a new one."""
        if self.role == "leader":
            self.cancel_timer(HeartbeatDue())
            self.await_leader()
        self.role = "follower"

    def await_leader(self):
        """Reset the election timer to a new random timeout."""
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
        ### END SOLUTION


class Candidate(Voter):
    """A voter that starts an election when it hears from no leader,
    and becomes leader if a majority votes for it."""

    @on(ElectionTimeout)
    def stand_for_election(self, timer: ElectionTimeout):
        """Increment the term, vote for this node,
        request votes from all peers, and reset the election timer."""
        ### BEGIN SOLUTION
        self.keep(self.term + 1, voted_for=self.id)
        self.role, self.votes = "candidate", {self.id}
        self.broadcast(RequestVote(self.term, self.last_log_index, self.last_log_term))
        self.await_leader()
        ### END SOLUTION

    @on(Vote)
    def count(self, vote: Vote, voter):
        """Count each vote for the current term once,
        and become leader with a majority of all nodes.

        A new leader cancels its election timer,
        broadcasts a Heartbeat immediately, and sets HeartbeatDue.
        """
        ### BEGIN SOLUTION
        self.see(vote.term)
        if self.role == "candidate" and vote.term == self.term and vote.granted:
            self.votes.add(voter)
            if 2 * len(self.votes) > len(self.peers) + 1:
                self.become_leader()

    def become_leader(self):
        """Stop the election timer, and announce the new leader."""
        self.role = "leader"
        self.cancel_timer(ElectionTimeout())
        self.send_heartbeat()

    def send_heartbeat(self):
        """Broadcast a heartbeat, and schedule the next one."""
        self.broadcast(Heartbeat(self.term))
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)
        ### END SOLUTION


class Raft(Candidate):
    """A complete election node, which sends heartbeats as a leader
    and accepts them as a follower."""

    @on(HeartbeatDue)
    def keep_leading(self, timer: HeartbeatDue):
        """If this node is still the leader,
        broadcast a Heartbeat and schedule the next one."""
        ### BEGIN SOLUTION
        if self.role == "leader":
            self.send_heartbeat()
        ### END SOLUTION

    @on(Heartbeat)
    def follow(self, heartbeat: Heartbeat, leader):
        """If the heartbeat is not stale, become a follower
        and reset the election timer. Send a HeartbeatReply."""
        ### BEGIN SOLUTION
        self.see(heartbeat.term)
        if heartbeat.term == self.term:
            self.role = "follower"
            self.await_leader()
        self.send(leader, HeartbeatReply(self.term))
        ### END SOLUTION

    @on(HeartbeatReply)
    def hear(self, reply: HeartbeatReply, follower):
        """Step down if the reply has a higher term."""
        ### BEGIN SOLUTION
        self.see(reply.term)
        ### END SOLUTION
