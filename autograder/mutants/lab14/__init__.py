"""Mutants of lab14: bugs in consensus, in optimizations and in the moves of shards.

The text before the colon in each description is the mutant's name. Each solution's bugs are in a file of their own,
and this file adds the mutants of task 2 that are not wrong replies.
"""

from functools import partial

from autograder.mutants import listed
from autograder.mutants.lab14 import paxos_bugs, raft_bugs, viewstamped_bugs
from autograder.mutants.lab14.titles import (
    CHEAP_READS,
    FAST_AVAILABILITY,
    FAST_BOUNDED_STATE,
    FEW_MESSAGES,
    QUICK_RECOVERY,
    SMALL_MESSAGES,
)

mutant = partial(listed, "lab14", alone=True)

MUTANTS = [
    *raft_bugs.MUTANTS,
    *paxos_bugs.MUTANTS,
    *viewstamped_bugs.MUTANTS,
    mutant(
        "reads in the log: every read is stored like a write",
        {"if not isinstance(command, Get):": "if True:"},
        CHEAP_READS,
    ),
    mutant(
        "no batching: every request starts a round of its own",
        {"self.is_round_wanted = self.confirmed_round() < self.round": "self.is_round_wanted = False"},
        FEW_MESSAGES,
    ),
    mutant(
        "patient followers: they wait for several heartbeats before they suspect the leader",
        {"HEARTBEAT_MARGIN = 0.015": "HEARTBEAT_MARGIN = 0.3"},
        QUICK_RECOVERY,
    ),
    mutant(
        "reads need everyone: a read waits until every follower has confirmed its round",
        {"confirmed = self.confirmed_round()": "confirmed = min(self.answered.values())"},
        FAST_AVAILABILITY,
    ),
    mutant(
        "remembered rounds: a leader keeps a record of every round that a follower has answered",
        {
            "        self.is_round_wanted = False\n        super().become_leader()": (
                "        self.is_round_wanted = False\n        self.replies = []\n        super().become_leader()"
            ),
            "        self.serve_reads()\n": "        self.replies.append(reply)\n        self.serve_reads()\n",
        },
        FAST_BOUNDED_STATE,
    ),
    mutant(
        "snapshot in every round: the leader sends all of its data along with the new entries",
        {
            "        entries = log.after(index)\n": (
                "        self.send(follower, InstallSnapshot(self.term, self.round, log.snapshot))\n"
                "        entries = log.after(index)\n"
            ),
        },
        SMALL_MESSAGES,
    ),
]
