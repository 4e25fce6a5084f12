"""Lab 12: correct solutions, and the checks on handwritten runs."""

import sys
from collections.abc import Callable
from itertools import islice
from random import Random
from typing import Any

import pytest
from stage_runs import violations_in

from autograder.mutants import correct_solutions, mutant_named, parts_of, reference
from ds101 import Simulation
from ds101.errors import Mistake
from ds101.history import History
from ds101.labs import judge
from ds101.labs.lab12 import LAB, Heartbeat, HeartbeatReply, Member, RequestVote, Vote, forgotten_vote, reigns
from ds101.labs.lab12.analysis import WINS_ELECTIONS, RuleGroup, check_rules
from ds101.labs.lab12.harness import FAST, HarnessPeer, whole_cluster
from ds101.labs.lab12.properties import (
    election_restriction,
    election_safety,
    election_timeout,
    leader_quorum,
    leader_stability,
    log_comparison,
    message_complexity,
    one_vote_per_term,
    term_monotonicity,
    vote_granting,
)
from ds101.labs.lab12.stages import CONTESTED, ONE_NODE, RECOVERY
from ds101.labs.specification import Property
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.type_discovery import discover_types
from ds101.simulation.crash_probe import CrashSite
from ds101.trials import Run, TraceBuilder
from ds101.verdict import Verdict

HOLDS, BROKEN, INCONCLUSIVE = Verdict.HOLDS, Verdict.BROKEN, Verdict.INCONCLUSIVE
RECOVERY_SECONDS, DEADLINE, INTERVAL = 4.38, 3.6, FAST["HEARTBEAT_INTERVAL"]


def run_of(builder: TraceBuilder, seconds: float = RECOVERY_SECONDS, students: tuple[str, ...] = ()) -> Run:
    """Return a simulated run in which the given nodes, or by default all nodes, run the student's code."""
    student = with_settings(Member, **FAST)
    classes = {node: student if node in (students or builder.nodes) else HarnessPeer for node in builder.nodes}
    sites = {("n1", CrashSite("start", "", "")): [0.0]}
    return Run(builder.trace(), History([]), {}, None, discover_types(HarnessPeer), seconds, classes, FAST, sites)


def request(term: int) -> RequestVote:
    return RequestVote(term, 5, 2)


def lead(builder: TraceBuilder, leader: str, term: int, since: float, until: float, to: tuple[str, ...] = ()) -> None:
    """Add a leader's periodic heartbeats and their replies to a trace."""
    for number in range(int((until - since) / INTERVAL)):
        at = since + number * INTERVAL
        for other in to or [node for node in builder.nodes if node != leader]:
            arrival = builder.message(leader, other, Heartbeat(term), at)
            builder.message(other, leader, HeartbeatReply(term), at + builder.delay, cause=arrival)


# Correct solutions


@pytest.mark.extended
@pytest.mark.slow
def test_model_checking_of_the_reference_solution_is_exhaustive() -> None:
    report = judge("lab12", *reference("lab12"), worlds=frozenset({"orders"}))
    assert not report.broken, report.text()
    for prop in report.asked:
        looked = report.findings[prop.title].looked
        assert not looked or looked.count("all ") == looked.count("states"), looked


# Each of these needs a different allowance from the checks.
@pytest.mark.in_ci("alternative 3", "a repeated vote", "uses CheckQuorum", "extra messages")
@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("name", correct_solutions("lab12"))
def test_correct_solutions_pass_generated_trials(name: str, count: Callable[[int, int], int]) -> None:
    parts = LAB.parts_among(parts_of("lab12", correct_solutions("lab12")[name], name))
    for stage, trials in ((ONE_NODE, count(10, 1000)), (CONTESTED, count(2, 200)), (RECOVERY, count(1, 200))):
        for trial in islice(stage.trials(Random(name), 100), trials):
            run = stage.run(nodes_for(stage, parts), trial)
            assert run.error is None
            assert violations_in("lab12", stage, run) == {}, trial.line()


@pytest.mark.extended
@pytest.mark.slow
def test_a_counterexample_hides_the_direction_of_the_test_peers() -> None:
    mutant = mutant_named("lab12", "steps down without a timer")
    report = judge("lab12", *mutant.parts(), only="election timeout", worlds=frozenset({"simulation"}))
    finding = report.findings[report.explained.title]
    assert finding.verdict is Verdict.BROKEN
    assert finding.steps
    assert "PeerAction" not in report.text()


# The checks on handwritten runs


def headline_of(
    prop: Property | Callable[[Run], Any], *events: tuple[Any, ...], nodes: int = 3, only: str = "", gap: float = 0.1
) -> str:
    """Return the headline for a series of events: (sender, receiver, message[, "lost"]), or (node,) for a restart."""
    builder = TraceBuilder([f"n{number}" for number in range(1, nodes + 1)], delay=0.001)
    for number, (node, *rest) in enumerate(events, start=1):
        if rest:
            builder.message(node, rest[0], rest[1], number * gap, arrives=len(rest) == 2)
        else:
            builder.event("crash", node, number * gap)
            builder.event("restart", node, number * gap + 0.001)
    result = (prop.check if isinstance(prop, Property) else prop)(
        run_of(builder, gap * len(events), tuple(only.split()))
    )
    assert (result.verdict is BROKEN) == bool(result.headline) or result.verdict is INCONCLUSIVE
    return str(result.headline)


YES, NO = Vote(3, True), Vote(3, False)


@pytest.mark.parametrize(
    ("prop", "events", "headline"),
    [
        (one_vote_per_term, [("n3", "n1", YES), ("n3", "n1", YES)], ""),
        (one_vote_per_term, [("n3", "n1", YES), ("n3", "n2", NO), ("n3", "n2", Vote(4, True))], ""),
        (one_vote_per_term, [("n3", "n1", YES), ("n3", "n2", YES, "lost")], "n3 voted for n1 and for n2 in term 3."),
        (
            one_vote_per_term,
            [("n1", "n3", request(3), "lost"), ("n1", "n2", YES)],
            "n1 voted for itself (n1) and for n2 in term 3.",
        ),
        (one_vote_per_term, [], "No node granted a vote."),
        (election_restriction, [("n3", "n1", YES), ("n4", "n1", YES), ("n1", "n4", YES)], ""),
        (
            election_restriction,
            [("n2", "n3", YES)],
            "n2 voted for n3 in term 3, although n3's log is less up to date. "
            "It ends at term 1, index 6, but n2's log ends at term 2, index 4.",
        ),
        (
            election_restriction,
            [("n5", "n2", RequestVote(3, 2, 3)), ("n2", "n5", YES)],  # The voter has to trust the request.
            "n5 claimed in a vote request that its log ends at term 3, index 2, but it ends at term 2, index 3.",
        ),
        (term_monotonicity, [("n1", "n2", request(3)), ("n3", "n2", Heartbeat(4)), ("n2", "n1", Vote(3, True))], ""),
        (
            term_monotonicity,
            [("n1", "n2", Heartbeat(4)), ("n3", "n2", request(3)), ("n2", "n3", Vote(3, True))],
            "n2 sent a Vote for term 3 after it had received a Heartbeat for term 4.",
        ),
        (
            term_monotonicity,
            [("n1", "n2", request(5))],
            "n1 started an election for term 5, although it had seen no term above 2.",
        ),
        (
            term_monotonicity,
            [("n1", "n2", Heartbeat(4)), ("n2", "n1", HeartbeatReply(4)), ("n2",), ("n2", "n1", HeartbeatReply(3))],
            "n2 sent a HeartbeatReply for term 3 after it had sent a HeartbeatReply for term 4.",
        ),
        (term_monotonicity, [("n1", "n2", Heartbeat(4)), ("n2",), ("n2", "n1", HeartbeatReply(2))], ""),
        (term_monotonicity, [("n1", "n2", Vote(4, False)), ("n2", "n1", request(3))], ""),  # It ignored the reply.
        (term_monotonicity, [("n1", "n2", HeartbeatReply(4)), ("n2", "n1", request(3))], ""),
        (term_monotonicity, [("n1", "n2", HeartbeatReply(4)), ("n2", "n1", request(5))], ""),
        (
            term_monotonicity,
            [("n1", "n2", Heartbeat(4)), ("n2", "n1", HeartbeatReply(3))],
            "n2 sent a HeartbeatReply for term 3 after it had received a Heartbeat for term 4.",
        ),
        (
            leader_quorum,
            [("n1", "n2", request(3)), ("n2", "n1", YES), ("n2", "n1", YES), ("n1", "n2", Heartbeat(3))],
            "n1 sent heartbeats in term 3 with only 2 votes out of 4 (from n2 and itself).",
        ),
        (
            leader_quorum,
            [("n1", "n2", request(3)), ("n1", "n2", Heartbeat(3)), ("n2", "n1", YES)],
            "n1 sent heartbeats in term 3 with only 1 vote out of 4 (from itself).",
        ),
        (
            lambda run: check_rules(run, RuleGroup.LEADS_PROMPTLY),
            [("n1", "n2", request(3)), ("n2", "n1", YES), ("n3", "n1", YES), ("n4", "n1", YES)],
            "n1 received a majority in term 3 (n1, n2, n3), but it sent n2 no heartbeat right away.",
        ),
        (election_safety, [("n1", "n2", Heartbeat(3)), ("n2", "n3", Heartbeat(4)), ("n1", "n2", Heartbeat(3))], ""),
        (
            election_safety,
            [("n1", "n2", Heartbeat(3)), ("n2", "n3", Heartbeat(3))],
            "n1 and n2 both sent heartbeats in term 3.",
        ),
    ],
)
def test_vote_term_and_leader_violations_are_detected_and_described(
    prop: Any, events: list[Any], headline: str
) -> None:
    only = (headline[:2] or "n2") if prop is term_monotonicity else ""
    assert headline_of(prop, *events, nodes=4, only=only) == headline


def test_the_earliest_violation_is_reported_whatever_the_order_of_the_rules() -> None:
    builder = TraceBuilder(("n1", "n2", "n3"))
    builder.message("n1", "n2", Vote(2, True))
    builder.message("n1", "n2", Heartbeat(2))
    run = run_of(builder, students=("n1",))
    assert check_rules(run, RuleGroup.LEADS_WITH_MAJORITY).rule == RuleGroup.LEADS_WITH_MAJORITY.value
    assert (
        check_rules(run, RuleGroup.LEADS_WITH_MAJORITY, RuleGroup.VOTES_ON_REQUEST).rule
        == RuleGroup.VOTES_ON_REQUEST.value
    )


def test_a_voter_that_votes_only_for_a_favorite_candidate_fails() -> None:
    favorite = [("n4", "n2", request(4)), ("n2", "n4", Vote(4, True))]
    for prop in (vote_granting, log_comparison):
        assert headline_of(prop, ("n1", "n2", request(3)), ("n2", "n1", YES), *favorite, nodes=4, gap=0.01) == ""
        assert "did not vote for n1 in term 3" in headline_of(
            prop, ("n1", "n2", request(3)), ("n2", "n1", NO), *favorite, nodes=4, gap=0.01
        )
    assert "without a current request" in headline_of(vote_granting, ("n2", "n1", YES), nodes=4)


def test_a_reconstructed_heartbeat_is_neither_a_violation_nor_evidence() -> None:
    builder = TraceBuilder()
    builder.message("n1", "n2", Heartbeat(3), detail="reconstructed")
    assert leader_quorum.check(run_of(builder)).verdict is not BROKEN
    assert not WINS_ELECTIONS.is_shown(run_of(builder))


@pytest.mark.parametrize(
    ("repeats", "restarts", "election_at", "expected"),
    [
        (False, False, 0.155, "only 55 ms after it had voted for n1"),
        (False, False, 0.17, ""),
        (False, False, 0.36, "had not started an election by 0.34 s"),
        (True, False, 0.17, ""),  # A repeated vote does not have to reset the timer,
        (True, True, 0.17, ""),  # even after a restart,
        (True, False, 0.36, ""),  # but it may.
    ],
)
def test_only_the_first_grant_must_reset_the_election_timer(
    repeats: bool, restarts: bool, election_at: float, expected: str
) -> None:
    builder = TraceBuilder(delay=0.0)
    for at in (0.1, 0.15) if repeats else (0.1,):
        builder.message("n1", "n2", request(3), at)
        builder.message("n2", "n1", YES, at)
    for kind in ("crash", "restart") if restarts else ():
        builder.event(kind, "n2", 0.101)
    builder.event("fire", "n2", election_at)
    builder.message("n2", "n1", request(4), election_at)
    headline = election_timeout.check(run_of(builder, election_at, students=("n2",))).headline
    assert expected in headline if expected else not headline


@pytest.mark.parametrize(("voter", "is_late"), [("n3", False), ("n2", True)], ids=["another voter", "duplicate"])
def test_only_a_new_answer_may_prolong_an_election(voter: str, is_late: bool) -> None:
    builder = TraceBuilder(delay=0.0)
    builder.event("fire", "n1", 0.1)
    builder.message("n1", "n2", request(3), 0.1)
    builder.message("n2", "n1", NO, 0.2)
    builder.message(voter, "n1", NO, 0.3)
    assert bool(election_timeout.check(run_of(builder, 0.5, students=("n1",))).headline) == is_late


@pytest.mark.parametrize("has_voted", [False, True])
@pytest.mark.parametrize(
    ("prop", "afterward"),
    [
        (election_timeout, 3 * [("n3", "n2", Heartbeat(3)), ("n2", "n3", HeartbeatReply(3))]),
        (vote_granting, [("n1", "n2", request(3)), ("n2", "n1", YES)]),
        (lambda run: check_rules(run, RuleGroup.INCREMENTS_TERM), [("n2", "n1", request(4))]),
    ],
    ids=["follows", "votes", "campaigns"],
)
def test_a_forgotten_term_fails_other_properties_only_if_the_node_voted_in_it(
    prop: Any, afterward: list[Any], has_voted: bool
) -> None:
    events = [("n3", "n2", RequestVote(4, 6, 1)), ("n2", "n3", Vote(4, has_voted)), ("n2",), *afterward]
    assert headline_of(term_monotonicity, *events, only="n2")
    assert bool(headline_of(prop, *events, only="n2")) == has_voted


# Leader stability and message complexity


def test_one_leader_that_reaches_every_node_after_the_deadline_is_stable() -> None:
    builder = TraceBuilder(delay=0.001)
    lead(builder, "n1", 3, 0.2, RECOVERY_SECONDS)
    assert leader_stability.check(run_of(builder)).verdict is message_complexity.check(run_of(builder)).verdict is HOLDS
    for peer in ("n1", "n2"):
        builder.message("n3", peer, request(2), DEADLINE + 0.1)
    assert leader_stability.check(run_of(builder)).verdict is message_complexity.check(run_of(builder)).verdict is HOLDS


@pytest.mark.parametrize(
    ("crashed", "restarted", "seconds", "expected"),
    [
        ([], [], RECOVERY_SECONDS, BROKEN),  # The run is long enough, and it has no leader.
        (["n2"], ["n2"], RECOVERY_SECONDS, INCONCLUSIVE),
        (["n2"], ["n2"], RECOVERY_SECONDS + 1, BROKEN),
        (["n2"], [], RECOVERY_SECONDS + 1, BROKEN),  # The remaining nodes are a majority.
        (["n2", "n3"], [], RECOVERY_SECONDS + 1, INCONCLUSIVE),
    ],
)
def test_a_missing_leader_is_a_violation_only_if_a_majority_ran_for_long_enough(
    crashed: list[str], restarted: list[str], seconds: float, expected: Verdict
) -> None:
    builder = TraceBuilder()
    for kind, nodes in (("crash", crashed), ("restart", restarted)):
        for node in nodes:
            builder.event(kind, node, 1.0)
    assert leader_stability.check(run_of(builder, seconds)).verdict is expected


def test_a_changing_term_and_an_unreached_follower_are_reported() -> None:
    builder = TraceBuilder(delay=0.001)
    lead(builder, "n1", 3, 0.2, RECOVERY_SECONDS, to=("n2",))
    assert "no heartbeat reached n3" in leader_stability.check(run_of(builder)).headline
    lead(builder, "n1", 4, DEADLINE + 0.2, RECOVERY_SECONDS)
    assert "n1 sent heartbeats in term 3, and n1 in term 4" in leader_stability.check(run_of(builder)).headline
    assert message_complexity.check(run_of(builder)).verdict is INCONCLUSIVE


def test_a_missed_deadline_is_inconclusive_if_messages_were_slow() -> None:
    builder = TraceBuilder(delay=0.02)
    lead(builder, "n1", 3, 0.2, RECOVERY_SECONDS, to=("n2",))
    assert leader_stability.check(run_of(builder)).verdict is INCONCLUSIVE


def test_one_extra_message_per_heartbeat_exceeds_the_limit() -> None:
    builder = TraceBuilder(delay=0.001)
    lead(builder, "n1", 3, 0.2, RECOVERY_SECONDS)
    lead(builder, "n1", 3, 0.2, RECOVERY_SECONDS, to=("n2",))
    headline = message_complexity.check(run_of(builder)).headline
    assert "the limit is 4 messages" in headline
    assert "× `HeartbeatReply`, sent on receiving `Heartbeat`" in headline


# The lab's helpers and diagram


def test_inheriting_from_a_class_that_has_been_redefined_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    names: dict[str, Any] = {"Member": Member, "__name__": "__main__"}
    exec("class Voter(Member): pass\nclass Voter(Voter): pass\nclass Raft(Voter): pass", names)
    monkeypatch.setattr(sys.modules["__main__"], "Voter", names["Voter"], raising=False)
    assert issubclass(whole_cluster(names), names["Raft"])  # A class may extend an earlier one of the same name.
    monkeypatch.setattr(sys.modules["__main__"], "Voter", type("Voter", (Member,), {}))
    with pytest.raises(Mistake, match="Raft still inherits from an earlier version of Voter"):
        whole_cluster(names)


def test_reigns_lists_each_leader_with_its_period() -> None:
    with Simulation(reference("lab12")[-1], n=5, seed=3) as world:
        world.wait_until(lambda: reigns(world.trace), timeout=10)
        leader = reigns(world.trace)[-1].leader
        world.crash(leader)
        world.wait_until(lambda: reigns(world.trace)[-1].leader != leader, timeout=10)
    first, *_, last = reigns(world.trace)
    assert first.leader == leader
    assert first.term < last.term
    assert first.since <= first.until < last.since


def test_the_diagram_has_a_text_description_of_both_runs() -> None:
    picture = forgotten_vote()
    assert picture.svg.count("<svg") == 2
    bad, good = "\n".join(picture.text).split("Good run")
    assert (bad.count("granted=True"), good.count("granted=True")) == (2, 1)


@pytest.mark.parametrize(
    ("timeouts", "is_interrupted", "verdict"), [(1, True, HOLDS), (1, False, BROKEN), (0.5, True, BROKEN)]
)
def test_the_interrupted_handler_of_a_message_may_have_stored_an_election_that_was_due(
    timeouts: float, is_interrupted: bool, verdict: Verdict
) -> None:
    builder = TraceBuilder(("n1", "n2", "n3"))
    arrival = builder.message("n2", "n1", RequestVote(3, 1, 1), timeouts * FAST["ELECTION_TIMEOUT"][0])
    builder.event("crash", "n1", cause=arrival if is_interrupted else None)
    builder.event("restart", "n1")
    arrival = builder.message("n2", "n1", RequestVote(3, 1, 1))
    builder.message("n1", "n2", Vote(4, False), cause=arrival)
    assert check_rules(run_of(builder, students=("n1",)), RuleGroup.SENDS_CURRENT_TERM).verdict is verdict
