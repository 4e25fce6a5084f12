"""The lab's parts and properties."""

from ds101.labs.lab12.properties import task1_voter, task2_candidate, task3_liveness, task3_safety
from ds101.labs.lab12.techniques import RULED_OUT
from ds101.labs.specification import Lab
from ds101.labs.stages import judge_in_stages

LAB = Lab(
    "lab12",
    "Raft leader election",
    ("Voter", "Candidate", "Raft"),
    judge_in_stages,
    builds_on={"Candidate": ("Voter",), "Raft": ("Voter", "Candidate")},
    checks=(
        task1_voter.vote_granting,
        task1_voter.log_comparison,
        task2_candidate.vote_counting,
        task3_safety.one_vote_per_term,
        task3_safety.election_restriction,
        task3_safety.term_monotonicity,
        task3_liveness.election_timeout,
        task3_safety.leader_quorum,
        task3_safety.election_safety,
        task3_liveness.leader_stability,
        task3_liveness.message_complexity,
    ),
    handles={"Voter": ("RequestVote",), "Candidate": ("RequestVote", "ElectionTimeout", "Vote")},
    ruled_out=RULED_OUT,
)
