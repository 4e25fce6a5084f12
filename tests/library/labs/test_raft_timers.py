"""The trials of the Raft labs reach their situations and find bugs, however a solution uses its timers."""

from typing import Any

import pytest
from stage_runs import runs_of, violations_in

from autograder.mutants import Mutant, correct_solutions, mutant_named, parts_of
from autograder.mutants.lab13.extensions import PRE_VOTE_AND_CHECK_QUORUM
from ds101 import Message
from ds101.history import History
from ds101.labs.lab12 import stages as lab12
from ds101.labs.lab13 import Replica, RequestVote, Vote
from ds101.labs.lab13 import stages as lab13
from ds101.labs.lab13.analysis.protocol_monitor import Monitor
from ds101.labs.lab13.harness import FAST
from ds101.labs.specification import find_lab
from ds101.model.messages import TypeRegistry
from ds101.trials import Run, TraceBuilder

FREE_RUNNING = "alternative 3"


def parts_in(lab: str, source: str) -> dict[str, Any]:
    return find_lab(lab).parts_among(parts_of(lab, source, "solution"))


def edited(source: str, old: str, new: str) -> str:
    assert source.count(old) == 1
    return source.replace(old, new)


@pytest.mark.parametrize(
    ("lab", "stage"),
    [
        ("lab12", lab12.NEW_TERMS),
        ("lab12", lab12.CONTESTED),
        ("lab13", lab13.STORE_TAKEOVER),
        ("lab13", lab13.LEADER),
        ("lab13", lab13.REELECTED_LEADER),
    ],
    ids=lambda value: getattr(value, "name", value),
)
def test_no_trial_reaches_its_situation_if_the_node_never_starts_an_election(lab: str, stage: Any) -> None:
    source = edited(correct_solutions(lab)[FREE_RUNNING], "if not self.skips_tick and not self.is_leader:", "if False:")
    assert not any(map(stage.aim.is_reached, runs_of(stage, parts_in(lab, source), 3)))


def test_a_follower_that_starts_elections_still_has_its_votes_checked() -> None:
    source = correct_solutions("lab13")[FREE_RUNNING] + "\nFollower = type('Follower', (Leader,), {})"
    source = edited(source, ">= own_end", "> own_end or not self.journal.last_index")
    assert any(violations_in("lab13", lab13.VOTER, run) for run in runs_of(lab13.VOTER, parts_in("lab13", source), 40))


def test_test_peers_grant_pre_votes_if_only_the_election_timer_ends_leader_stickiness() -> None:
    source = Mutant("lab13", "pre-vote", "", PRE_VOTE_AND_CHECK_QUORUM, frozenset()).source()
    source = edited(source, "start()\n        self.has_leader = False", "start()\n        self.has_leader = True")
    for run in runs_of(lab13.REELECTED_LEADER, parts_in("lab13", source), 2):
        assert run.analysis(Monitor).leaderships
        assert not violations_in("lab13", lab13.REELECTED_LEADER, run)


class PreVote(Message):
    pass


@pytest.mark.parametrize("has_given_up", [False, True])
def test_a_candidate_need_not_lead_once_a_timer_has_started_a_pre_vote(has_given_up: bool) -> None:
    builder = TraceBuilder(("n1", "n2", "n3"), delay=0.001)
    builder.message("n1", "n2", RequestVote(1, 0, 0), 0.1)
    if has_given_up:
        tick = builder.event("fire", "n1", 0.102, type="ElectionTimeout")
        builder.message("n1", "n2", PreVote(), 0.102, cause=tick)
    builder.message("n2", "n1", Vote(1, True), 0.104)
    classes = dict.fromkeys(builder.nodes, Replica)
    run = Run(builder.trace(), History(()), {}, None, TypeRegistry([PreVote]), 1.0, classes, FAST.settings())
    assert bool(Monitor(run).leaderships) != has_given_up


# One bug concerns the timer itself, and the other needs the node to be elected twice.
@pytest.mark.extended
@pytest.mark.parametrize(
    ("lab", "name", "stage"),
    [
        ("lab12", "stale heartbeats skip a tick (free-running timer)", lab12.ONE_NODE),
        ("lab13", "match index survives reelection (free-running timer)", lab13.REELECTED_LEADER),
    ],
    ids=lambda value: getattr(value, "name", value),
)
def test_a_bug_behind_a_free_running_timer_is_found(lab: str, name: str, stage: Any) -> None:
    mutant = mutant_named(lab, name)
    runs = runs_of(stage, parts_in(lab, mutant.source()), 120)
    assert any(mutant.breaks.intersection(violations_in(lab, stage, run)) for run in runs)
