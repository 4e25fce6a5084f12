"""Solutions of lab13 that do almost nothing."""

SILENT = """
class Follower(Replica):
    @on(RequestVote, Vote, AppendEntries, AppendReply, InstallSnapshot, Request)
    def ignore(self, message, sender): pass
    @on(ElectionTimeout, HeartbeatDue)
    def wait(self, timer): pass
class Leader(Follower): pass
class Store(Follower): pass
class CompactStore(Follower): pass
"""
REFUSES = """
class Follower(Replica):
    @on(RequestVote)
    def refuse(self, request, candidate): self.send(candidate, Vote(request.term, False))
    @on(AppendEntries)
    def reject(self, request, leader): self.send(leader, AppendReply(request.term, False, 0))
    @on(Request)
    def redirect(self, request, client): self.send(client, NotLeader())
    @on(Vote, AppendReply, InstallSnapshot)
    def ignore(self, message, sender): pass
    @on(ElectionTimeout, HeartbeatDue)
    def wait(self, timer): pass
class Leader(Follower): pass
class Store(Follower): pass
class CompactStore(Follower): pass
"""
ECHO = """
class Follower(Replica):
    @on(Request)
    def echo(self, request, client): self.send(client, Reply(request.value))
    @on(RequestVote, Vote, AppendEntries, AppendReply, InstallSnapshot)
    def ignore(self, message, sender): pass
    @on(ElectionTimeout, HeartbeatDue)
    def wait(self, timer): pass
class Leader(Follower): pass
class Store(Follower): pass
class CompactStore(Follower): pass
"""
OWN_MEMORY = """
class Store(Follower):
    @on(Request)
    def echo(self, request, client):
        if request.value is not None:
            self.storage[request.key] = request.value
        self.send(client, Reply(self.storage.get(request.key)))
class CompactStore(Store): pass
"""

TRIVIAL = {
    "never replies": SILENT,
    "rejects everything": REFUSES,
    "replies without a log": ECHO,
    "replicates nothing": ECHO + OWN_MEMORY,
    "constant reply": ECHO.replace("Reply(request.value)", "Reply('x')"),
}
