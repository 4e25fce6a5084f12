"""Solutions of lab12 that do almost nothing."""

SILENT = """
class Voter(Member):
    @on(RequestVote, Vote, Heartbeat, HeartbeatReply)
    def hear(self, message, sender): pass
    @on(ElectionTimeout, HeartbeatDue)
    def wait(self, timer): pass
class Candidate(Voter): pass
class Raft(Voter): pass
"""
REFUSES = """
class Voter(Member):
    @on(RequestVote)
    def refuse(self, request, candidate): self.send(candidate, Vote(request.term, False))
    @on(Vote, Heartbeat, HeartbeatReply)
    def hear(self, message, sender): pass
    @on(ElectionTimeout, HeartbeatDue)
    def wait(self, timer): pass
class Candidate(Voter): pass
class Raft(Voter): pass
"""
LEADS_ALONE = """
class Raft(Voter):
    def start(self): self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)
    @on(ElectionTimeout, HeartbeatDue)
    def wait(self, timer):
        for peer in self.peers:
            self.send(peer, Heartbeat(self.FIRST_TERM))
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)
"""

TRIVIAL = {
    "sends nothing": SILENT,
    "refuses every request": REFUSES,
    "constant reply": REFUSES.replace("Vote(request.term, False)", "Vote(self.FIRST_TERM, True)"),
    "replicates nothing": SILENT + LEADS_ALONE,
}
