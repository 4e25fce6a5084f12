"""Task 3: the safety properties of the whole protocol."""

from __future__ import annotations

from itertools import pairwise

from ds101.checks.result import CheckResult, broken, first_broken, holds, inconclusive
from ds101.explorer import View
from ds101.labs.lab12.analysis import ballots
from ds101.labs.lab12.analysis.leadership import reigns
from ds101.labs.lab12.analysis.rules import Rule
from ds101.labs.lab12.analysis.violations import MESSAGES, check_rules, protocol_events
from ds101.labs.lab12.harness.scripted_peers import HarnessPeer
from ds101.labs.lab12.stages import NEW_TERMS, SAFETY_STAGES, SINGLE_VOTE_STAGES, TIMED_STAGES, student_campaigned
from ds101.labs.specification import property_of
from ds101.trials import Run
from ds101.verdict import Verdict

NO_ELECTION = "Your nodes held no election."


def _unless_among_peers(run: Run | View, result: CheckResult) -> CheckResult:
    """Discard a result that holds in a run with test peers, because the votes and heartbeats may all be theirs."""
    has_peers = isinstance(run, Run) and any(issubclass(node, HarnessPeer) for node in run.classes.values())
    return inconclusive(NO_ELECTION) if has_peers and result.verdict is Verdict.HOLDS else result


@property_of(
    "lab12",
    points=3,
    title="one vote a term",
    display_name="one vote per term",
    hint=ballots.ONE_VOTE.hint,
    needs=("Raft",),
    stages=SINGLE_VOTE_STAGES,
    trace_filter=protocol_events,
)
def one_vote_per_term(run: Run | View) -> CheckResult:
    """A node votes for at most one candidate per term, counting a vote for itself, even across crashes. It may repeat
    that vote.
    """
    result = ballots.check_single_votes(run)
    if not isinstance(run, Run) and result.verdict is Verdict.HOLDS and not student_campaigned(run):
        return inconclusive(NO_ELECTION)  # The votes may all be those of rivals.
    return _unless_among_peers(run, result)


@property_of(
    "lab12",
    points=2,
    title="no vote for an older log",
    display_name="election restriction",
    hint=ballots.ELECTION_RESTRICTION.hint,
    needs=("Raft",),
    stages=SAFETY_STAGES,
    trace_filter=protocol_events,
)
def election_restriction(run: Run | View) -> CheckResult:
    """No node votes for a candidate whose log is less up to date than its own, and every candidate reports the last
    entry of its log correctly.
    """
    return first_broken(ballots.check_claimed_logs(run), ballots.check_voters_logs(run))


@property_of(
    "lab12",
    points=1,
    title="terms only rise",
    display_name="term monotonicity",
    hint="Which of your handlers does not check the term of its message first? Is every new term stored?",
    needs=("Raft",),
    stages=(NEW_TERMS, *TIMED_STAGES),
    trace_filter=protocol_events,
)
def term_monotonicity(run: Run) -> CheckResult:
    """A node that receives a message with a higher term moves to that term, and then sends no message with a lower
    term, except to repeat a vote. A term that the node has sent survives a crash. An election moves to the next term.
    """
    return check_rules(run, Rule.SENDS_CURRENT_TERM, Rule.INCREMENTS_TERM, needs=MESSAGES)


@property_of(
    "lab12",
    points=3,
    title="a majority first",
    display_name="leader quorum",
    hint="In which term did this node win, and with which votes? If it did win, has its term changed since then?",
    needs=("Raft",),
    stages=SAFETY_STAGES,
    model_check=ballots.check_sent_majorities,
    trace_filter=protocol_events,
)
def leader_quorum(run: Run) -> CheckResult:
    """A node sends heartbeats in a term only after it has received votes in that term from a majority of all nodes.
    Each vote counts once, including its own. A leader that crashes restarts as a follower.
    """
    return check_rules(run, Rule.LEADS_WITH_MAJORITY, needs=("Heartbeat",))


@property_of(
    "lab12",
    points=3,
    title="one leader a term",
    display_name="election safety",
    hint="Both nodes believed that they had won. Did a node vote for both, or did one of them miscount its majority?",
    needs=("Raft",),
    stages=SAFETY_STAGES,
    trace_filter=protocol_events,
)
def election_safety(run: Run | View) -> CheckResult:
    """There is at most one leader per term: no two nodes send heartbeats in the same term."""
    if isinstance(run, Run):
        leaders = [(reign.term, reign.leader) for reign in reigns(run.trace)]
    else:
        leaders = ballots.leaders_in(run)
    for (term, leader), (next_term, next_leader) in pairwise(leaders):
        if term == next_term:
            return broken(f"{leader} and {next_leader} both sent heartbeats in term {term}.")
    return _unless_among_peers(run, holds()) if leaders else inconclusive(ballots.NO_LEADER)
