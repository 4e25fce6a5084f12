"""Held-out bugs in the reference solution of lab12."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab12",
        "granted vote not stored: only the attribute records the vote",
        {"self.keep(self.term, voted_for=candidate)": "self.voted_for = candidate"},
        "a voter votes once",
    ),
    listed(
        "lab12",
        "votes carried over: a new election keeps the votes of the previous one",
        {'"candidate", {self.id}': '"candidate", getattr(self, "votes", set()) | {self.id}'},
        "a candidate counts votes",
    ),
    listed(
        "lab12",
        "heartbeat's term echoed: a reply never tells a stale leader about the newer term",
        {"HeartbeatReply(self.term)": "HeartbeatReply(heartbeat.term)"},
        "terms only rise",
    ),
]
