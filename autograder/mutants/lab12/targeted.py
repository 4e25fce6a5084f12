"""Mutants of lab12 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed, retargeted
from autograder.mutants.lab12 import COMPLEXITY, COUNTING, GRANTING, LOG_COMPARISON, STABILITY, TIMEOUT

mutant = partial(listed, "lab12")
again = partial(retargeted, "lab12")

REPLY = "self.send(leader, HeartbeatReply(self.term))"
HEARTBEAT = "self.broadcast(Heartbeat(self.term))"
REQUEST = "RequestVote(self.term, self.last_log_index, self.last_log_term)"

TARGETED = [
    again("ignores its earlier vote", GRANTING),
    again("refuses equal logs", LOG_COMPARISON, STABILITY),
    again("grants stale requests", STABILITY),
    again("swaps two fields", COUNTING),
    again("never starts an election", STABILITY),
    again("heartbeats do not reset the timer", STABILITY),
    mutant(
        "asks one peer: the others get no request",
        {f"self.broadcast({REQUEST})": f"self.send(self.peers[0], {REQUEST})"},
        COUNTING,
        STABILITY,
    ),
    mutant(
        "followers send heartbeats: each heartbeat is answered with a stale one",
        {REPLY: f"{REPLY}\n        if heartbeat.term:\n            self.send(leader, Heartbeat(0))"},
        STABILITY,
    ),
    mutant(
        "forgotten follower: without replies, the leader drops a follower, which waits forever",
        {
            REPLY: "self.cancel_timer(ElectionTimeout())",
            "        self.send_heartbeat()\n\n": "        self.beats = 0\n        self.send_heartbeat()\n\n",
            HEARTBEAT: (
                "self.beats += 1\n"
                "        for peer in self.peers[self.beats > 12 :]:\n"
                "            self.send(peer, Heartbeat(self.term))"
            ),
        },
        STABILITY,
    ),
    mutant("double replies: each heartbeat is answered twice", {REPLY: f"{REPLY}\n        {REPLY}"}, COMPLEXITY),
    again("uses a fixed timeout", TIMEOUT),
]
