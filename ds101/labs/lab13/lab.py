"""The lab's parts and properties."""

from ds101.labs.lab13.properties.task1_follower import log_consistency, vote_granting
from ds101.labs.lab13.properties.task2_leader import commit_rule, log_replication
from ds101.labs.lab13.properties.task3_kv_store import availability, election_safety, linearizability, log_matching
from ds101.labs.lab13.properties.task4_snapshots import bounded_state, snapshot_catch_up, snapshot_safety
from ds101.labs.lab13.techniques import RULED_OUT
from ds101.labs.specification import Lab
from ds101.labs.stages import judge_in_stages

LAB = Lab(
    "lab13",
    "Raft log replication",
    ("Follower", "Leader", "Store", "CompactStore"),
    judge_in_stages,
    builds_on={
        "Leader": ("Follower",),
        "Store": ("Follower", "Leader"),
        "CompactStore": ("Follower", "Leader", "Store"),
    },
    checks=(
        *(log_consistency, vote_granting, commit_rule, log_replication),
        *(election_safety, log_matching, linearizability, availability),
        *(bounded_state, snapshot_catch_up, snapshot_safety),
    ),
    handles={
        "Follower": ("RequestVote", "AppendEntries"),
        "Leader": ("RequestVote", "AppendEntries", "ElectionTimeout", "Vote", "HeartbeatDue", "AppendReply", "Request"),
    },
    ruled_out=RULED_OUT,
)
