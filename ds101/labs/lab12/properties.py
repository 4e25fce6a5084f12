"""The graded properties of lab12, in the order of its tasks."""

from itertools import pairwise

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.event import Event
from ds101.explorer import View
from ds101.labs.combined_results import broken_or_last
from ds101.labs.lab12 import analysis
from ds101.labs.lab12.analysis import (
    ELECTION_RESTRICTION,
    LEADER_DOES_NOT_CAMPAIGN,
    MESSAGES,
    ONE_VOTE,
    WAITS_FOR_TIMEOUT,
    RuleGroup,
    StablePeriod,
    check_claimed_logs,
    check_rules,
    check_sent_majorities,
    check_single_votes,
    check_voters_logs,
    no_transfer,
    own_types,
    protocol_events,
    reigns,
    stable_period,
)
from ds101.labs.lab12.harness import HarnessPeer
from ds101.labs.lab12.scenarios import RECOVERY_TIMEOUTS
from ds101.labs.lab12.stages import (
    CANDIDATE_STAGES,
    NEW_TERMS,
    REAL,
    RECOVERY,
    SAFETY_STAGES,
    SINGLE_VOTE_STAGES,
    SLACK,
    SLOW_RECOVERY,
    TIMED_STAGES,
    VOTER_STAGES,
)
from ds101.labs.ruled_out import RuledOut, Sighting
from ds101.labs.specification import property_of
from ds101.labs.stages.analysis.handler_runs import handler_runs
from ds101.labs.stages.analysis.message_cost import itemized
from ds101.text import distinguish
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import Span

# Task 1: a voter grants one vote per term, to the first candidate whose log is sufficiently up to date.


@property_of(
    "lab12",
    points=3,
    title="a voter votes once",
    display_name="vote granting",
    hint=ONE_VOTE.hint,
    needs=("Voter",),
    stages=VOTER_STAGES,
    model_check=check_single_votes,
    trace_filter=protocol_events,
)
def vote_granting(run: Run) -> CheckResult:
    """In each term, a voter votes for the first eligible candidate that asks, and for no other candidate, even across
    crashes. It may repeat that vote. A request from an earlier term is not eligible.
    """
    return broken_or_last(
        check_rules(run, RuleGroup.VOTES_FOR_BETTER_LOG, RuleGroup.VOTES_ON_REQUEST), check_single_votes(run)
    )


@property_of(
    "lab12",
    points=3,
    title="a voter compares logs",
    display_name="log comparison",
    hint=ELECTION_RESTRICTION.hint,
    needs=("Voter",),
    stages=VOTER_STAGES,
    model_check=check_voters_logs,
    trace_filter=protocol_events,
)
def log_comparison(run: Run) -> CheckResult:
    """A voter votes for a candidate whose log is at least as up to date as its own, and never for a candidate whose log
    is less up to date.
    """
    return broken_or_last(
        check_rules(run, RuleGroup.VOTES_FOR_BETTER_LOG, RuleGroup.VOTES_FOR_EQUAL_LOG), check_voters_logs(run)
    )


# Task 2: a candidate starts elections on time, and becomes leader exactly when it has a majority.


@property_of(
    "lab12",
    points=4,
    title="a candidate counts votes",
    display_name="vote counting",
    hint="How many votes has your candidate counted when it becomes leader? Which nodes and which term are they from?",
    needs=("Candidate",),
    stages=CANDIDATE_STAGES,
    model_check=lambda view: broken_or_last(check_claimed_logs(view), check_sent_majorities(view)),
    liveness=True,
    trace_filter=protocol_events,
)
def vote_counting(run: Run) -> CheckResult:
    """At each election timeout, a candidate asks all peers for their votes in the next term, and its requests describe
    the last entry of its log. It becomes leader as soon as it has received votes for its term from a majority of all
    nodes, and not before. Each vote counts once, including its own.
    """
    rules = (
        RuleGroup.INCREMENTS_TERM,
        RuleGroup.ASKS_ALL_PEERS,
        RuleGroup.LEADS_WITH_MAJORITY,
        RuleGroup.LEADS_PROMPTLY,
        RuleGroup.TIMES_OUT,
    )
    return broken_or_last(check_claimed_logs(run), check_rules(run, *rules))


# Task 3: the properties that concern timing and cost.

PARTIAL_INTERVALS = 2  # An allowance for the heartbeat intervals that are cut off at both ends of the stable period.

ELECTS_LEADER = Requirement(
    "There is a leader 30 maximum election timeouts after the last fault.",
    "If no node starts an election, which timer should have fired? If no candidate wins, why are the votes refused, "
    "and do all nodes start their elections at the same time?",
    is_progress=True,
)
TERM_SETTLES = Requirement(
    "Starting 30 maximum election timeouts after the last fault, no node starts another election.",
    "Why did this node's election timer fire? Do the leader's heartbeats come often enough, and does each one reset "
    "that timer?",
    is_progress=True,
)
SINGLE_LEADER = Requirement(
    "Starting 30 maximum election timeouts after the last fault, only one leader sends heartbeats.",
    "Does your node check that it is still the leader before every Heartbeat that it sends? What makes a former "
    "leader step down?",
)
REACHES_ALL = Requirement(
    "Starting 30 maximum election timeouts after the last fault, heartbeats reach every running node.",
    "To which peers does the leader send each heartbeat? Does it keep sending to a peer that has not replied for a "
    "while?",
)
FEW_MESSAGES = Requirement(
    "Under a stable leader, n nodes send at most 2(n-1) messages per heartbeat interval.",
    "How many heartbeats does the leader send per interval? Which messages does each one trigger, and do those "
    "trigger further replies?",
)


@property_of(
    "lab12",
    points=2,
    title="elections when due",
    display_name="election timeout",
    hint="In each role, which events should reset a node's election timer, and which should not?",
    needs=("Raft",),
    stages=TIMED_STAGES,
    liveness=True,
    trace_filter=protocol_events,
)
def election_timeout(run: Run) -> CheckResult:
    """A node that is not the leader starts an election after a random timeout. It resets that timer when it starts,
    begins an election, grants a vote, hears from the leader of its term, or stops leading.
    """
    rules = (RuleGroup.TIMES_OUT, RuleGroup.TIMES_OUT_AFTER_LEADING, RuleGroup.RANDOMIZES_TIMEOUT)
    return check_rules(run, *rules)


@property_of(
    "lab12",
    points=4,
    title="a leader that stays",
    display_name="leader stability",
    hint="If leaders keep being replaced, which timer fired, and what should have reset it? If no candidate wins, why "
    "are the votes refused, and do all nodes start their elections at the same time?",
    needs=("Raft",),
    stages=TIMED_STAGES,
    liveness=True,
    trace_filter=protocol_events,
)
def leader_stability(run: Run) -> CheckResult:
    """Nodes grant and count votes as in tasks 1 and 2, and a leader sends heartbeats to all peers until it sees a
    higher term. If a majority is running and messages are fast, a stable leader emerges within 30 maximum election
    timeouts of the last fault.
    """
    voting = (RuleGroup.VOTES_FOR_BETTER_LOG, RuleGroup.VOTES_FOR_EQUAL_LOG, RuleGroup.VOTES_ON_REQUEST)
    leading = (RuleGroup.ASKS_ALL_PEERS, RuleGroup.LEADS_PROMPTLY, RuleGroup.KEEPS_LEADING)
    return broken_or_last(check_rules(run, *voting, *leading), _check_stable_period(stable_period(run)))


def _check_stable_period(period: StablePeriod | None) -> CheckResult:
    if period is None:
        return inconclusive("No run was long enough after its last fault.")
    rule, problem, at, sends = _instability(period)
    if not problem:
        return holds()
    if not period.was_prompt:
        return inconclusive(f"Messages took up to {1000 * period.longest_delay:.0f} ms, too long for the deadline.")
    headline = f"More than {RECOVERY_TIMEOUTS} maximum election timeouts after the last fault, {problem}"
    return broken(headline, evidence=Span(at - period.longest, at + period.longest / 4), rule=rule, about=sends)


def _instability(period: StablePeriod) -> tuple[Requirement, str, float, list[Event]]:
    """Return the rule, description, time and messages of the first problem. Without one, the description is empty."""
    if not period.leaders:
        candidates = " and ".join(sorted({send.src for send in period.sends if send.type == "RequestVote"}))
        reason = f"The elections of {candidates} failed." if candidates else "No node started an election."
        return ELECTS_LEADER, f"no leader sent heartbeats. {reason}", period.begins + period.longest, []
    leader, term = period.leaders[0]
    heartbeat = next(send for send in period.sends if send.type == "Heartbeat")
    for send in period.sends:
        if send.type == "RequestVote" and send.body["term"] > term:
            election = f"{send.src} started an election for term {send.body['term']}"
            return TERM_SETTLES, f"{election}, although {leader} was leader in term {term}.", send.at, [send, heartbeat]
        if send.type == "Heartbeat" and (send.src, send.body["term"]) != (leader, term):
            return (
                SINGLE_LEADER,
                f"{leader} sent heartbeats in term {term}, and {send.src} in term {send.body['term']}.",
                send.at,
                [send, heartbeat],
            )
    unreached = " and ".join(period.unreached)
    return (
        REACHES_ALL,
        unreached and f"{leader} was leader in term {term}, but no heartbeat reached {unreached}.",
        period.begins,
        [],
    )


@property_of(
    "lab12",
    points=2,
    title="little talk",
    display_name="message complexity",
    hint="Count the messages for one heartbeat on paper. Which messages does it trigger, and do those trigger further "
    "replies?",
    needs=("Raft",),
    stages=(RECOVERY, SLOW_RECOVERY, REAL),
    liveness=True,
)
def message_complexity(run: Run) -> CheckResult:
    """Under a stable leader, n nodes send at most 2(n-1) messages per heartbeat interval."""
    period = stable_period(run)
    unstable = inconclusive("No leader was stable for long enough to count its messages.")
    if period is None or _instability(period)[1]:
        return unstable
    if not period.was_prompt and period.longest_delay > SLACK:  # A backlog of replies would inflate the count.
        return unstable
    intervals = period.seconds / period.interval
    limit = 2 * (len(run.classes) - 1)
    if len(period.sends) <= limit * (intervals + PARTIAL_INTERVALS):
        return holds()
    rate, _ = distinguish(len(period.sends) / intervals, limit, spec=(".1f", ""))
    return broken(
        f"Under a stable leader, the nodes sent {rate} messages per heartbeat interval, but the limit is {limit} "
        f"messages. They sent these in {intervals:.0f} intervals:\n{itemized(run.trace, period.sends)}",
        evidence=Span(period.begins, period.begins + 2 * period.interval),
        rule=FEW_MESSAGES,
    )


# Task 3: the safety properties of the whole protocol.


@property_of(
    "lab12",
    points=3,
    title="one vote a term",
    display_name="one vote per term",
    hint=analysis.ONE_VOTE.hint,
    needs=("Raft",),
    stages=SINGLE_VOTE_STAGES,
    trace_filter=protocol_events,
)
def one_vote_per_term(run: Run | View) -> CheckResult:
    """A node votes for at most one candidate per term, counting a vote for itself, even across crashes. It may repeat
    that vote.
    """
    return check_single_votes(run)


@property_of(
    "lab12",
    points=2,
    title="no vote for an older log",
    display_name="election restriction",
    hint=analysis.ELECTION_RESTRICTION.hint,
    needs=("Raft",),
    stages=SAFETY_STAGES,
    trace_filter=protocol_events,
)
def election_restriction(run: Run | View) -> CheckResult:
    """No node votes for a candidate whose log is less up to date than its own, and every candidate reports the last
    entry of its log correctly.
    """
    return broken_or_last(analysis.check_claimed_logs(run), analysis.check_voters_logs(run))


@property_of(
    "lab12",
    points=1,
    title="terms only rise",
    display_name="term monotonicity",
    hint="Which of your handlers does not check the term of its message first? Is every new term stored?",
    needs=("Raft",),
    # In the first stage, a node that ignores a candidate's term has no leader, so that cannot look like stickiness.
    stages=(NEW_TERMS, *(stage for stage in TIMED_STAGES if stage is not NEW_TERMS)),
    trace_filter=protocol_events,
)
def term_monotonicity(run: Run) -> CheckResult:
    """A node adopts every higher term, and never returns to a lower one, even after a crash. An election moves to the
    next term.
    """
    return check_rules(run, RuleGroup.SENDS_CURRENT_TERM, RuleGroup.INCREMENTS_TERM)


@property_of(
    "lab12",
    points=3,
    title="a majority first",
    display_name="leader quorum",
    hint="In which term did this node win, and with which votes? If it did win, has its term changed since then?",
    needs=("Raft",),
    stages=SAFETY_STAGES,
    model_check=analysis.check_sent_majorities,
    trace_filter=protocol_events,
)
def leader_quorum(run: Run) -> CheckResult:
    """A node sends heartbeats in a term only after it has received votes in that term from a majority of all nodes.
    Each vote counts once, including its own.
    """
    return check_rules(run, RuleGroup.LEADS_WITH_MAJORITY)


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
        leaders = analysis.leaders_in(run)
    for (term, leader), (next_term, next_leader) in pairwise(leaders):
        if term == next_term:
            about = _first_heartbeats(run, term, {leader, next_leader}) if isinstance(run, Run) else []
            return broken(f"{leader} and {next_leader} both sent heartbeats in term {term}.", about=about)
    return holds() if leaders else inconclusive(analysis.NO_LEADER)


def _first_heartbeats(run: Run, term: int, leaders: set[str]) -> list[Event]:
    """Return each leader's first heartbeat in a term, beginning with the latest one that the student's code sent."""
    firsts: dict[str, Event] = {}
    for event in run.trace:
        if (event.kind, event.type) == ("send", "Heartbeat") and event.body["term"] == term and event.node in leaders:
            firsts.setdefault(event.node, event)
    return sorted(firsts.values(), key=lambda send: (issubclass(run.classes[send.node], HarnessPeer), -send.at))


# The extensions of Raft that this lab rules out, and how to recognize each one in a run.


def _find_pre_vote(run: Run) -> Sighting | None:
    """Find an election timeout at which a node sent its peers a type of its own instead of a RequestVote."""
    own = own_types(run)
    for handler in run.analysis(handler_runs):
        timer, sends = handler.trigger, handler.sent(*own)
        asks_all = {send.dst for send in sends} >= run.classes.keys() - {timer.node}
        if timer.kind == "fire" and timer.type == "ElectionTimeout" and asks_all and not handler.sent(*MESSAGES):
            headline = f"When its election timer fired, {timer.node} sent {sends[0].type} and no RequestVote."
            return Sighting(headline, Span(timer.at, timer.at))
    return None


def _find_stickiness(run: Run) -> Sighting | None:
    """Find a candidate that a node turned down in its old term, or ignored, while it knew of a leader."""
    terms: dict[str, int] = {}  # The term of each node's latest message.
    heartbeats: dict[str, Event] = {}  # The latest one that each node has sent or received since it last campaigned.
    sighting = None
    has_adopted = False
    has_ignored_without_leader = False
    for handler in run.analysis(handler_runs):
        trigger, node = handler.trigger, handler.trigger.node
        if issubclass(run.classes[node], HarnessPeer):
            continue
        earlier_term = terms.get(node, 0)
        terms |= {send.src: send.body["term"] for send in handler.sent(*MESSAGES)}
        heartbeats |= {send.src: send for send in handler.sent("Heartbeat")}
        if trigger.kind == "restart" or handler.sent("RequestVote"):
            heartbeats.pop(node, None)
        elif trigger.type == "Heartbeat" and trigger.body["term"] >= earlier_term:
            heartbeats[node] = trigger
        elif trigger.type == "RequestVote" and (term := trigger.body["term"]) > earlier_term:
            if terms.get(node) == term:
                has_adopted = True
            elif _crashed_in(run, trigger):
                continue
            elif node not in heartbeats:
                has_ignored_without_leader = True
            elif sighting is None:
                headline = f"{node} knew of a leader, and it did not consider {trigger.src}'s request for term {term}."
                sighting = Sighting(headline, Span(heartbeats[node].at, trigger.at))
    # A solution that never adopts a candidate's term has a bug instead, which shows only while it has no leader.
    return None if has_ignored_without_leader and not has_adopted else sighting


def _crashed_in(run: Run, trigger: Event) -> bool:
    return any(event.kind == "crash" and event.cause == trigger.id for event in run.trace)


PRE_VOTE = RuledOut(
    "This lab rules out pre-vote: the election timeout itself starts the election, with a RequestVote.",
    "Increment the term and ask for real votes as soon as the timer fires. You may use pre-vote in lab13.",
    symptoms=(
        RuleGroup.TIMES_OUT.value,
        RuleGroup.TIMES_OUT_AFTER_LEADING.value,
        RuleGroup.LEADS_PROMPTLY.value,
        WAITS_FOR_TIMEOUT,
    ),
    find=_find_pre_vote,
)
STICKINESS = RuledOut(
    "This lab rules out leader stickiness: a node considers every candidate, even while it has a leader.",
    "Adopt the candidate's term and decide on the vote as usual. You may use leader stickiness in lab13.",
    symptoms=(
        RuleGroup.VOTES_FOR_BETTER_LOG.value,
        RuleGroup.VOTES_FOR_EQUAL_LOG.value,
        RuleGroup.SENDS_CURRENT_TERM.value,
        RuleGroup.INCREMENTS_TERM.value,
        RuleGroup.TIMES_OUT.value,
        RuleGroup.TIMES_OUT_AFTER_LEADING.value,
    ),
    find=_find_stickiness,
)
TRANSFER = no_transfer(
    "Heartbeat",
    RuleGroup.KEEPS_LEADING.value,
    LEADER_DOES_NOT_CAMPAIGN,
    WAITS_FOR_TIMEOUT,
    ELECTS_LEADER,
    TERM_SETTLES,
    SINGLE_LEADER,
)
RULED_OUT = (PRE_VOTE, STICKINESS, TRANSFER)
