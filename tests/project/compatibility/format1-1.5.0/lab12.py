"""Needs only a majority of the replies: a partitioned minority elects its own leader."""
# Breaks: a candidate counts votes

from ds101 import on
from ds101.labs.lab12 import ElectionTimeout, Heartbeat, HeartbeatDue, Member, RequestVote, Vote

class Voter(Member):

    def start(self):
        self.term, self.voted_for = self.storage.get('vote', (self.FIRST_TERM, None))
        self.role = 'follower'
        self.await_leader()

    def see(self, term):
        if term > self.term:
            self.keep(term, voted_for=None)
            self.step_down()

    @on(RequestVote)
    def consider(self, request, candidate):
        self.see(request.term)
        theirs = (request.last_log_term, request.last_log_index)
        up_to_date = theirs >= (self.last_log_term, self.last_log_index)
        granted = request.term == self.term and self.voted_for in (None, candidate) and up_to_date
        if granted:
            self.keep(self.term, voted_for=candidate)
            self.await_leader()
        self.send(candidate, Vote(self.term, granted))

    def keep(self, term, voted_for):
        self.storage['vote'] = (term, voted_for)
        self.term, self.voted_for = (term, voted_for)

    def step_down(self):
        if self.role == 'leader':
            self.cancel_timer(HeartbeatDue())
            self.await_leader()
        self.role = 'follower'

    def await_leader(self):
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

class Candidate(Voter):

    @on(ElectionTimeout)
    def stand_for_election(self, timer):
        self.keep(self.term + 1, voted_for=self.id)
        self.role, self.votes = ('candidate', {self.id})
        self.replied = {self.id}
        self.broadcast(RequestVote(self.term, self.last_log_index, self.last_log_term))
        self.await_leader()

    @on(Vote)
    def count(self, vote, voter):
        self.see(vote.term)
        if self.role == 'candidate' and vote.term == self.term:
            self.replied.add(voter)
            self.votes |= {voter} if vote.granted else set()
            if 2 * len(self.votes) > len(self.replied):
                self.become_leader()

    def become_leader(self):
        self.role = 'leader'
        self.cancel_timer(ElectionTimeout())
        self.send_heartbeat()

    def send_heartbeat(self):
        self.broadcast(Heartbeat(self.term))
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)
