"""A model-written voter that requires a candidate's log to be at least as long, even if its last term is higher."""

import logging

from ds101 import on
from ds101.labs.lab12 import ElectionTimeout, HeartbeatDue, Member, RequestVote, Vote

logger = logging.getLogger("raft")


class Voter(Member):
    def start(self):
        self.role = "Follower"
        self.term = self.storage.get("term", self.FIRST_TERM)
        self.choice = self.storage.get("choice", -1)
        self.last_beat = self.now()
        self.new_timeout()
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)

    def new_timeout(self):
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def persist(self):
        self.storage["term"] = self.term
        self.storage["choice"] = self.choice

    def see(self, term):
        if term > self.term:
            self.choice = -1
            self.role = "Follower"
            self.term = term
            self.persist()

    @on(RequestVote)
    def consider(self, request, candidate):
        logger.debug("[consider] %s role %s term %s", self.id, self.role, self.term)
        if request.term < self.term:
            self.send(candidate, Vote(self.term, False))
            return
        self.see(request.term)
        granted = False
        if self.choice == -1 or self.choice == candidate:  # noqa: SIM102
            if request.last_log_index >= self.last_log_index and request.last_log_term >= self.last_log_term:
                granted = True
                self.choice = candidate
                self.persist()
        self.send(candidate, Vote(self.term, granted))
