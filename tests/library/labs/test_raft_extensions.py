"""Labs 12 and 13 accept a standard extension of Raft or name the rule against it, and no extension hides a bug."""

from collections.abc import Callable
from dataclasses import replace
from random import Random
from typing import Any

import pytest
from lab_steps import parts_with
from stage_runs import results_in, runs_of, violations_in

from autograder.mutants import mutant_named
from autograder.mutants.lab12 import extensions as lab12
from autograder.mutants.lab12.extensions import after_task
from autograder.mutants.lab13 import extensions as lab13
from ds101 import Call, Simulation
from ds101.checks.result import CheckResult
from ds101.labs import judge
from ds101.labs.lab12.properties import STICKINESS
from ds101.labs.lab13 import LAB, Reply, Request, ask
from ds101.labs.lab13.analysis import requirements
from ds101.labs.lab13.analysis.checks import check_replication
from ds101.labs.lab13.analysis.protocol_monitor import Monitor
from ds101.labs.lab13.harness import FAST, ExpireElectionTimer, SetReachable, with_expiry
from ds101.labs.lab13.scenarios.log_histories import RELAY
from ds101.labs.lab13.stages import (
    COMPACT_ADVERSARY,
    DIVERGENT_FOLLOWER,
    GROWTH,
    LEADER,
    REELECTED_LEADER,
    STORE_TAKEOVER,
    VOTER,
)
from ds101.labs.specification import find_lab
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.trial_runner import check_run
from ds101.trials.trial import NO_FAULTS, Trial
from ds101.verdict import Verdict

Edits = dict[str, str]
STICKY = ["PRE_VOTE_WITH_CLOCK", "PRE_VOTE_AND_CHECK_QUORUM", "CHECK_QUORUM_WITH_CLOCK"]


def bug(lab: str, name: str) -> Edits:
    mutant = mutant_named(lab, name)
    return dict(mutant.edits)


def changed(edits: Edits, old: str, new: str) -> Edits:
    assert sum(source.count(old) for source in edits.values()) == 1
    return {cell: source.replace(old, new) for cell, source in edits.items()}


def first_failure(lab: str, edits: Edits, name: str) -> CheckResult | None:
    """Return the first violation of a property in its simulated stages, without the cost of shrinking it."""
    (prop,) = (prop for prop in find_lab(lab).properties if prop.display_name == name)
    parts = parts_with(lab, edits)
    stages = [stage for stage in prop.data["stages"] if stage.kind == "simulation"]
    for stage in sorted(stages, key=lambda stage: stage not in (VOTER, LEADER)):  # These find the bugs soonest.
        for run in runs_of(stage, parts):
            result = check_run(prop, run)
            if result.verdict is Verdict.BROKEN:
                return result
    return None


# Correct solutions


# One extension changes elections, and the other changes replication.
@pytest.mark.in_ci("PRE_VOTE_AND_CHECK_QUORUM", "OPTIMIZED_REPLICATION")
@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize("name", [*STICKY, "OPTIMIZED_REPLICATION", "EXTRA_MESSAGES"])
def test_lab13_accepts_an_extension_among_test_peers(name: str, count: Callable[[int, int], int]) -> None:
    parts = parts_with("lab13", getattr(lab13, name))
    for stage, trials in ((VOTER, count(5, 200)), (LEADER, count(8, 500)), (STORE_TAKEOVER, count(5, 200))):
        results = [results_in("lab13", stage, run) for run in runs_of(stage, parts, trials, size=20)]
        for title in results[0]:
            verdicts = {by_title[title].verdict: by_title[title].headline for by_title in results}
            assert Verdict.BROKEN not in verdicts, title
            assert Verdict.HOLDS in verdicts or LAB.property(title).display_name == "majority availability"


@pytest.mark.parametrize(("heartbeats", "verdict"), [(35, Verdict.INCONCLUSIVE), (60, Verdict.HOLDS)])
def test_backing_up_over_pipelined_entries_counts_as_progress(heartbeats: int, verdict: Verdict) -> None:
    calls = [
        Call("n2", SetReachable(False), after=3 * FAST.max_timeout),
        *(Call("n1", Request("ada", number, "x")) for number in range(1, 41)),
        Call("n2", SetReachable(True), after=FAST.heartbeat),
        Call("n3", SetReachable(True), after=heartbeats * FAST.heartbeat),
    ]
    workload = {"ada": [replace(call, timeout=FAST.heartbeat / 2) for call in calls]}
    trial = Trial(None, 1, workload=workload, settings=FAST.settings(roles=("student", "rival", "rival")))
    run = LEADER.run(nodes_for(LEADER, parts_with("lab13", lab13.PIPELINING_WITH_SLOW_BACKTRACKING)), trial)
    result = check_replication(run, run.history[-2].began, run.history[-1].began)
    assert result.verdict is verdict, result.headline


@pytest.mark.parametrize("name", STICKY)
def test_a_node_whose_timer_is_expired_takes_over_despite_leader_stickiness(name: str) -> None:
    with Simulation(with_expiry(parts_with("lab13", getattr(lab13, name))["Store"]), n=3, seed=1) as world:
        for number, node in enumerate([*world.nodes, *world.nodes], start=1):
            world.wait(1)
            world.call(node, ExpireElectionTimer())
            world.wait(0.05)
            assert ask(world, Request("ada", number, "x")) == node


@pytest.mark.slow
def test_a_node_that_assumes_a_leader_when_it_starts_can_be_measured() -> None:
    run = next(runs_of(GROWTH, parts_with("lab13", lab13.PRE_VOTE_WITH_CLOCK)))
    assert all(isinstance(op.reply, Reply) for op in run.history if isinstance(op.request, Request))


READS_CLOCK = """
class Candidate(Candidate):
    def become_leader(self):
        self.replied_at = dict.fromkeys(self.peers, self.now())
        super().become_leader()
"""


@pytest.mark.slow
def test_check_quorum_with_a_clock_gets_full_points_in_lab12_although_the_model_checker_has_none() -> None:
    report = judge("lab12", parts_with("lab12", after_task("candidate", READS_CLOCK))["Candidate"])
    assert [result.verdict for result in report.findings.values()] == [Verdict.HOLDS]


MISDIRECTED = """
class Leader(Leader):
    def lead(self):
        super().lead()
        for message in (NotLeader(), Reply("a"), Request("ada", 1, "x"), AppendReply(-1, True, -1), Vote(-1, True)):
            self.broadcast(message)
        self.broadcast(AppendEntries(self.term, -7, -2, 0, [Entry(0, None)]))
        self.broadcast(InstallSnapshot(self.term, -1, 10**9, None))
"""


@pytest.mark.slow
@pytest.mark.parametrize("stage", [LEADER, STORE_TAKEOVER], ids=["rivals", "supporters"])
def test_the_test_peers_survive_misdirected_messages_with_odd_values(stage: Any) -> None:
    parts = parts_with("lab13", after_task("leader", MISDIRECTED))
    for run in runs_of(stage, parts, 4):
        assert run.error is None
        assert any(run.sent("InstallSnapshot"))
        results_in("lab13", stage, run)


# Bugs behind an extension

NO_TIMER_AFTER_LEADING = {'            if self.role == "leader":\n                self.follow()\n': ""}
REFUSES_EQUAL_LOGS = {"theirs >= (self.entries": "theirs > (self.entries"}


# Unknown messages could hide a bug in a timer or a log, and a pre-vote could excuse a refused vote.
@pytest.mark.in_ci("election timeout", "log consistency check", "edits5-log replication", "edits9-vote granting")
@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize(
    ("lab", "edits", "name"),
    [
        ("lab12", lab12.EXTRA_MESSAGES | bug("lab12", "does not increment the term"), "term monotonicity"),
        ("lab12", lab12.EXTRA_MESSAGES | bug("lab12", "refusing resets the timer"), "election timeout"),
        ("lab13", lab13.EXTRA_MESSAGES | bug("lab13", "always truncates"), "log consistency check"),
        ("lab13", lab13.EXTRA_MESSAGES | bug("lab13", "vote not restored"), "vote granting"),
        ("lab13", lab13.EXTRA_MESSAGES | bug("lab13", "never backs up"), "log replication"),
        ("lab13", lab13.EXTRA_MESSAGES | NO_TIMER_AFTER_LEADING, "log replication"),
        ("lab13", lab13.EXTRA_MESSAGES | bug("lab13", "acknowledges its whole log"), "commit rule"),
        ("lab13", lab13.PRE_VOTE_WITH_CLOCK | bug("lab13", "no election restriction"), "vote granting"),
        ("lab13", lab13.PRE_VOTE_WITH_CLOCK | bug("lab13", "vote not restored"), "vote granting"),
        ("lab13", lab13.PRE_VOTE_WITH_CLOCK | REFUSES_EQUAL_LOGS, "vote granting"),
        ("lab13", lab13.PRE_VOTE_AND_CHECK_QUORUM | bug("lab13", "commits old entries"), "commit rule"),
    ],
)
def test_an_extension_does_not_hide_a_bug(lab: str, edits: Edits, name: str) -> None:
    failure = first_failure(lab, edits, name)
    assert failure is not None
    assert "crashed with" not in failure.headline


# Failures that name a rule

LEADS_AFTER_PRE_VOTE = "self.keep_vote(self.term + 1, self.id); self.lead()"


# test_ruled_out.py has the techniques that are a solution's only violation.
@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize(
    ("lab", "edits", "name", "rule"),
    [
        ("lab12", lab12.LEADER_STICKINESS, "term monotonicity", STICKINESS.statement),
        (
            "lab13",
            changed(lab13.PRE_VOTE_WITH_CLOCK, "super().stand_for_election(None)", LEADS_AFTER_PRE_VOTE),
            "commit rule",
            "Only a Vote counts, not a pre-vote",
        ),
        (
            "lab13",
            changed(lab13.PRE_VOTE_WITH_CLOCK, "canvass.log_end >=", "canvass.log_end >"),
            "log replication",
            "A pre-vote must lead to an election",
        ),
    ],
)
def test_a_failure_names_the_rule_that_a_technique_breaks(lab: str, edits: Edits, name: str, rule: str) -> None:
    failure = first_failure(lab, edits, name)
    assert failure is not None
    assert rule in f"{failure.first_line} {failure.headline}"


# Divergent logs


# One extension reads the clock, and the other sends unknown messages.
@pytest.mark.in_ci("PRE_VOTE_WITH_CLOCK", "EXTRA_MESSAGES")
@pytest.mark.slow
@pytest.mark.parametrize("name", [*STICKY, "OPTIMIZED_REPLICATION", "EXTRA_MESSAGES"])
def test_an_extension_is_elected_again_and_provides_a_snapshot(name: str, count: Callable[[int, int], int]) -> None:
    parts = parts_with("lab13", getattr(lab13, name))
    for stage in (REELECTED_LEADER, DIVERGENT_FOLLOWER):
        for run in runs_of(stage, parts, count(2, 100), size=10):
            assert violations_in("lab13", stage, run) == {}
            if stage is REELECTED_LEADER:
                assert len(run.analysis(Monitor).leaderships) > 1
            else:
                assert any(snapshot.src == RELAY for snapshot in run.sent("InstallSnapshot"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("stage", "name", "rule"),
    [
        (REELECTED_LEADER, "match index survives reelection", requirements.CATCHES_UP),
        (DIVERGENT_FOLLOWER, "snapshot confirms the whole log", requirements.REPORTS_MATCH),
        (COMPACT_ADVERSARY, "counts a sent snapshot", requirements.CONNECTED_MAJORITY_REPLIES),
    ],
    ids=["reelection", "snapshot reply", "lost snapshot"],
)
def test_an_overestimated_match_is_reported(stage: Any, name: str, rule: Any) -> None:
    runs = runs_of(stage, parts_with("lab13", bug("lab13", name)))
    failure = next(result for run in runs for result in violations_in("lab13", stage, run).values())
    assert failure.rule.statement == rule.statement


def test_shrinking_never_reconnects_the_donor_of_a_snapshot() -> None:
    trial = next(DIVERGENT_FOLLOWER.trials(Random(1), 1))
    is_legal = DIVERGENT_FOLLOWER.shrinking.is_legal
    assert is_legal(trial, trial.with_workload(()))
    assert not is_legal(trial, replace(trial, faults=NO_FAULTS))
