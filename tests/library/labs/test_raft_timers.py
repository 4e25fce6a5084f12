"""The trials of the Raft labs reach their situations and find bugs, however a solution uses its timers."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice
from random import Random
from typing import Any

import pytest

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
from ds101.labs.stages.harness_nodes import nodes_for
from ds101.labs.stages.trial_runner import check_run
from ds101.model.messages import TypeRegistry
from ds101.trials import Run, TraceBuilder
from ds101.verdict import Verdict

FREE_RUNNING, SINGLE_CLASS = "alternative 3", "alternative 1"


def runs_of(lab: str, source: str, stage: Any, count: int) -> Iterator[Run]:
    nodes = nodes_for(stage, find_lab(lab).parts_among(parts_of(lab, source, "solution")))
    return (stage.run(nodes, trial) for trial in islice(stage.trials(Random(1), 1), count))


def violations(lab: str, stage: Any, run: Run) -> list[str]:
    properties = [prop for prop in find_lab(lab).properties if stage in prop.data["stages"]]
    return [prop.title for prop in properties if check_run(prop, run).verdict is Verdict.BROKEN]


def edited(source: str, old: str, new: str) -> str:
    assert source.count(old) == 1
    return source.replace(old, new)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("lab", "stage", "design"),
    [
        ("lab12", lab12.NEW_TERMS, FREE_RUNNING),
        ("lab12", lab12.CONTESTED, FREE_RUNNING),
        ("lab13", lab13.VOTER, SINGLE_CLASS),
        ("lab13", lab13.STORE_TAKEOVER, FREE_RUNNING),
        ("lab13", lab13.LEADER, FREE_RUNNING),
        ("lab13", lab13.REELECTED_LEADER, FREE_RUNNING),
    ],
    ids=lambda value: getattr(value, "name", value),
)
def test_most_trials_reach_their_situation_with_other_timers(lab: str, stage: Any, design: str) -> None:
    runs = list(runs_of(lab, correct_solutions(lab)[design], stage, 8))
    assert 2 * sum(map(stage.aim.is_reached, runs)) > len(runs)
    assert not [title for run in runs for title in violations(lab, stage, run)]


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
    assert not any(map(stage.aim.is_reached, runs_of(lab, source, stage, 3)))


def test_a_follower_that_starts_elections_still_has_its_votes_checked() -> None:
    source = correct_solutions("lab13")[FREE_RUNNING] + "\nFollower = type('Follower', (Leader,), {})"
    source = edited(source, ">= own_end", "> own_end or not self.journal.last_index")
    assert any(violations("lab13", lab13.VOTER, run) for run in runs_of("lab13", source, lab13.VOTER, 40))


def test_test_peers_grant_pre_votes_if_only_the_election_timer_ends_leader_stickiness() -> None:
    source = Mutant("lab13", "pre-vote", "", PRE_VOTE_AND_CHECK_QUORUM, frozenset()).source()
    source = edited(source, "start()\n        self.has_leader = False", "start()\n        self.has_leader = True")
    for run in runs_of("lab13", source, lab13.REELECTED_LEADER, 2):
        assert run.analysis(Monitor).leaderships
        assert not violations("lab13", lab13.REELECTED_LEADER, run)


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
@pytest.mark.in_ci("stale heartbeats skip a tick", "match index survives")
@pytest.mark.extended
@pytest.mark.parametrize(
    ("lab", "name", "stage"),
    [
        ("lab12", "own vote not stored (free-running timer)", lab12.ONE_NODE),
        ("lab12", "yields to a stale heartbeat (free-running timer)", lab12.ONE_NODE),
        ("lab12", "stale heartbeats skip a tick (free-running timer)", lab12.ONE_NODE),
        ("lab13", "own vote not stored (free-running timer)", lab13.STORE_LEADER),
        ("lab13", "commits old entries (free-running timer)", lab13.LEADER_TAKEOVER),
        ("lab13", "match index survives reelection (free-running timer)", lab13.REELECTED_LEADER),
    ],
    ids=lambda value: getattr(value, "name", value),
)
def test_a_bug_behind_a_free_running_timer_is_found(lab: str, name: str, stage: Any) -> None:
    mutant = mutant_named(lab, name)
    runs = runs_of(lab, mutant.source(), stage, 120)
    assert any(mutant.breaks.intersection(violations(lab, stage, run)) for run in runs)
