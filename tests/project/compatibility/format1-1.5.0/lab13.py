"""Volatile log: a crash erases its entries."""
# Breaks: a follower's log

from ds101 import on
from ds101.labs.lab13 import AppendEntries, AppendReply, ElectionTimeout, Log, Replica, RequestVote, Vote

class Follower(Replica):

    def start(self):
        self.term, self.voted_for = self.storage.get('vote', (0, None))
        self.entries = self.storage.get('log', Log())
        self.role, self.committed = ('follower', 0)
        self.await_leader()

    @on(RequestVote)
    def consider(self, request, candidate):
        self.see(request.term)
        theirs = (request.last_log_term, request.last_log_index)
        up_to_date = theirs >= (self.entries.last_term, self.entries.last_index)
        granted = request.term == self.term and self.voted_for in (None, candidate) and up_to_date
        if granted:
            self.keep_vote(self.term, candidate)
            self.await_leader()
        self.send(candidate, Vote(self.term, granted))

    @on(AppendEntries)
    def append(self, request, leader):
        self.see(request.term)
        if request.term == self.term:
            self.follow()
        before, end = (request.prev_log_index, request.prev_log_index + len(request.entries))
        success = request.term == self.term and self.entries.term_at(before) == request.prev_log_term
        if success:
            self.take_over(before, request.entries)
            self.commit(min(request.leader_commit, end))
        self.send(leader, AppendReply(self.term, success, end if success else self.entries.last_index))

    def take_over(self, index, entries):
        for place, entry in enumerate(entries):
            if self.entries.term_at(index + place + 1) != entry.term:
                self.keep_log(self.entries.replace_after(index + place, entries[place:]))
                break

    def commit(self, index):
        self.committed = max(self.committed, index)

    def see(self, term):
        if term > self.term:
            self.keep_vote(term, None)
            if self.role == 'leader':
                self.follow()
            self.role = 'follower'

    def follow(self):
        self.role = 'follower'
        self.await_leader()

    def keep_vote(self, term, voted_for):
        self.storage['vote'] = (term, voted_for)
        self.term, self.voted_for = (term, voted_for)

    def keep_log(self, entries):
        self.entries = entries

    def await_leader(self):
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
