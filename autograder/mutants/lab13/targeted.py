"""Mutants of lab13 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed, retargeted
from autograder.mutants.lab13 import (
    AVAILABILITY,
    BOUNDED_STATE,
    CATCH_UP,
    COMMIT_RULE,
    ELECTION_SAFETY,
    LINEARIZABILITY,
    LOG_MATCHING,
    REPLICATION,
    SNAPSHOT_SAFETY,
)

mutant = partial(listed, "lab13")
again = partial(retargeted, "lab13")

ACKNOWLEDGE = "self.send(leader, AppendReply(self.term, success, end if success else self.entries.last_index))"
SEND_ENTRIES = "self.send(peer, AppendEntries(self.term, self.committed, index, term, entries))"
NEXT_HEARTBEAT = "self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)"
APPLY = "self.applied += 1\n"
NO_REPLY = {"self.send(client, Reply(value))": "pass"}
USURP = {
    ACKNOWLEDGE: (
        f"{ACKNOWLEDGE}\n"
        "        if not hasattr(self, 'has_led'):\n"
        "            self.has_led = True\n"
        "            self.send(leader, AppendEntries(self.term, 0, 0, 0, []))"
    )
}

TARGETED = [
    # Elections
    mutant("usurper: a follower sends AppendEntries once", USURP, COMMIT_RULE),
    mutant("second leader: a follower sends AppendEntries to its leader once", USURP, ELECTION_SAFETY),
    mutant("term zero: every RequestVote has it", {"RequestVote(self.term, ": "RequestVote(0, "}, COMMIT_RULE),
    mutant(
        "never a candidate: the election timer does nothing",
        {"self.keep_vote(self.term + 1, self.id)": "return"},
        REPLICATION,
    ),
    again("no election restriction", LOG_MATCHING),
    # Followers
    again("compares only indexes", COMMIT_RULE),
    again("accepts stale leaders", COMMIT_RULE),
    again("acknowledges its whole log", COMMIT_RULE),
    mutant("no redirection: a follower ignores requests", {"self.send(client, NotLeader())": "pass"}, COMMIT_RULE),
    mutant("no acknowledgment: AppendEntries gets no reply", {ACKNOWLEDGE: "pass"}, LOG_MATCHING),
    mutant(
        "short acknowledgment: the reply to a snapshot has a lower index",
        {"AppendReply(self.term, current, index)": "AppendReply(self.term, current, index - 1)"},
        CATCH_UP,
    ),
    # Leaders
    mutant(
        "rare heartbeats: they take twenty intervals",
        {NEXT_HEARTBEAT: NEXT_HEARTBEAT.replace("after=", "after=20 * ")},
        REPLICATION,
    ),
    mutant("one heartbeat: the timer is never set", {NEXT_HEARTBEAT: "pass"}, REPLICATION),
    mutant(
        "changed entries: one follower gets other requests",
        {
            SEND_ENTRIES: (
                "if peer == self.peers[0]:\n"
                "            entries = [Entry(entry.term, Request('eve', 1, 'x')) for entry in entries]\n"
                f"        {SEND_ENTRIES}"
            )
        },
        COMMIT_RULE,
    ),
    mutant(
        "changed committed term: a heartbeat misstates the term of a committed entry",
        {SEND_ENTRIES: f"term += 0 < index <= self.committed and not entries\n        {SEND_ENTRIES}"},
        COMMIT_RULE,
    ),
    mutant(
        "changed term: a heartbeat misstates the term of an entry that is not committed",
        {SEND_ENTRIES: f"term += index > self.committed and not entries\n        {SEND_ENTRIES}"},
        COMMIT_RULE,
    ),
    # The store
    again("local reads", LINEARIZABILITY),
    mutant(
        "growing list: every applied index is remembered, which is faster to simulate than a growing log",
        {APPLY: f"{APPLY}            vars(self).setdefault('seen', []).append(self.applied)\n"},
        BOUNDED_STATE,
    ),
    mutant("silent leader: among test peers, no client gets a reply", NO_REPLY, AVAILABILITY, CATCH_UP),
    mutant("silent cluster: no client gets a reply", NO_REPLY, AVAILABILITY),
    mutant(
        "forged request: it makes the client's later requests look superseded, so the monitor skips their replies",
        {"last_index, [entry])": "last_index, [entry, Entry(self.term, Request(request.client, 10**6, request.key))])"},
        SNAPSHOT_SAFETY,
    ),
]
