"""Task 2: a leader follows the commit rule and brings every follower up to date."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from ds101.checks.result import CheckResult, Requirement, broken, inconclusive
from ds101.event_pairs import FAULT_EVENTS
from ds101.labs.lab12.analysis.own_messages import own_types
from ds101.labs.lab13.analysis.progress import check_replication, delayed_arrivals, responsive
from ds101.labs.lab13.analysis.protocol_monitor import FROM_LEADER, Leadership, Monitor, Rule
from ds101.labs.lab13.harness.nodes import Timing
from ds101.labs.lab13.harness.peers import STUDENT
from ds101.labs.lab13.scenarios.systems import REPLICATION_INTERVALS
from ds101.labs.lab13.stages import LEADER, LEADER_TAKEOVER, REELECTED_LEADER
from ds101.labs.specification import property_of
from ds101.trials import Run
from ds101.trials.fault_timeline import Span
from ds101.units import Seconds
from ds101.verdict import Verdict

EPSILON = 1e-6  # In seconds.
STEP_DOWN_RULE = (
    "A leader may step down only for a higher term, or if no majority has sent it an AppendReply for a minimum "
    "election timeout (CheckQuorum). This lab rules out leadership transfer."
)

ANNOUNCES_ITSELF = Requirement(
    "A new leader sends AppendEntries to all followers immediately.",
    "How many votes does the candidate need, counting its own? What does it send in the handler that counts the "
    "deciding vote?",
)
SENDS_HEARTBEATS = Requirement(
    "A leader sends AppendEntries to every follower regularly, less than a minimum timeout apart.",
    "Does each round schedule the next one after self.HEARTBEAT_INTERVAL, and include the followers that lack no "
    "entries? Can a message without a higher term make the leader step down?",
)
KEEPS_LEADING = Requirement(
    "A leader that hears from a majority does not start another election.",
    "What happens to the election timer when a candidate wins? Can a message set that timer again while the node is "
    "the leader?",
)
STARTS_ELECTIONS = Requirement(
    "A node that hears from no leader keeps starting elections.",
    "Is the election timer running after a start, after a failed election, and after a leader steps down? What does "
    "its handler send?",
)


@property_of(
    "lab13",
    points=4,
    title="a leader counts",
    display_name="commit rule",
    hint="Is this node the leader? Which nodes have acknowledged this entry in the current term, and from which term "
    "is the entry? What did the node's commit index become while it was a follower?",
    needs=("Leader",),
    stages=(LEADER_TAKEOVER, LEADER, REELECTED_LEADER),
)
def commit_rule(run: Run) -> CheckResult:
    """A node is the leader only from when it has the votes of a majority in its term until it sees a higher term, and
    otherwise it answers NotLeader. It keeps the entries that it has sent. Its commit index never moves backward, and
    advances only as an earlier leader directed or to an entry from its own term that a majority stores.
    """
    return run.analysis(Monitor).result(Rule.ELECTION, Rule.REDIRECT, Rule.COMMIT, Rule.LOG)


@property_of(
    "lab13",
    points=4,
    title="followers catch up",
    display_name="log replication",
    hint="A follower replies that it lacks the preceding entry. What do you send it next, and why does that process "
    "terminate? Which timer must be running in each role?",
    needs=("Leader",),
    stages=(LEADER, REELECTED_LEADER),
    liveness=True,
)
def log_replication(run: Run) -> CheckResult:
    """A node starts an election when, and only when, it has no leader. A new leader contacts all followers immediately
    and then regularly. Without faults, every follower that replies soon has all of the leader's entries. If that is a
    majority and the last entry is from the leader's term, the leader announces that it is committed.
    """
    monitor = run.analysis(Monitor)
    gaps = [result for leadership in monitor.leaderships.values() for result in _heartbeat_gaps(run, leadership)]
    results = list(_quiet_periods(run)) or [inconclusive("The run had no long period without faults.")]
    checked = (monitor.result(Rule.HEARTBEAT), *gaps, *results)
    violations = [result for result in checked if result.verdict is Verdict.BROKEN]
    return min(violations, key=lambda violation: violation.evidence.end, default=results[-1])


def _heartbeat_gaps(run: Run, leadership: Leadership) -> Iterator[CheckResult]:
    """Yield a violation for each time that a running leader neglected a follower or gave up for no reason."""
    timing, ended = Timing.of(run.settings), min(leadership.ended, run.ended_at)
    name = f"n1 won the election for term {leadership.term} at {leadership.began:.3f} s"

    for node in sorted(run.classes.keys() - {STUDENT}):
        sent = [message.at for message in leadership.sent.get(node, ()) if message.at <= ended]
        for number, (begin, end) in enumerate(pairwise([leadership.began, *sent, ended])):
            limit = timing.min_timeout if number else timing.heartbeat / 2
            if end - begin <= limit or not run.faults.runs(STUDENT, begin, begin + limit):
                continue
            text = f"{name}, but it sent no AppendEntries to {node} from {begin:.3f} s to {end:.3f} s."
            evidence = Span(begin - timing.heartbeat, begin + 2 * limit)
            if number == 0 or number < len(sent):
                yield broken(text, evidence=evidence, rule=SENDS_HEARTBEATS if number else ANNOUNCES_ITSELF)
            elif not _may_step_down(run, leadership, begin):
                yield broken(f"{text} {STEP_DOWN_RULE}", evidence=evidence, rule=SENDS_HEARTBEATS)
    requests = run.sent("RequestVote", term=leadership.term + 1)
    if any(request.src == STUDENT and request.event.at == leadership.ended for request in requests):
        last = max((messages[-1].at for messages in leadership.sent.values()), default=leadership.began)
        if run.faults.runs(STUDENT, last, ended) and not _may_step_down(run, leadership, last):
            text = f"{name}. A majority was replying to it, but it started another election at {ended:.3f} s."
            yield broken(
                f"{text} {STEP_DOWN_RULE}",
                evidence=Span(leadership.began - timing.heartbeat, ended),
                rule=KEEPS_LEADING,
            )


def _may_step_down(run: Run, leadership: Leadership, last_sent: Seconds) -> bool:
    """Return whether CheckQuorum could have ended a leadership between its last heartbeat and the next one.

    A leader checks its quorum when a timer fires or a request arrives, and it cannot count the replies that arrive
    afterward. One that counts heartbeats instead of reading a clock may be up to an interval early.
    """
    timing = Timing.of(run.settings)
    window = timing.min_timeout - timing.heartbeat - EPSILON
    checks = (
        event.at
        for event in run.trace
        if last_sent <= event.at <= last_sent + timing.heartbeat + EPSILON
        and event.node == STUDENT
        and (event.kind == "fire" or (event.kind, event.type) == ("deliver", "Request"))
    )
    return any(2 * (len(responsive(leadership, at - window, at - EPSILON)) + 1) <= len(run.classes) for at in checks)


def _quiet_periods(run: Run) -> Iterator[CheckResult]:
    """Check each long period without faults, requests, commands to the test peers and rival leaders or candidates."""
    timing, own = Timing.of(run.settings), own_types(run)
    routine = {"Vote", "AppendReply", *own}
    times = [0.0, run.ended_at, *delayed_arrivals(run)]
    for event in run.trace:
        is_foreign = event.kind == "deliver" and event.src != STUDENT and event.dst in run.classes
        if (is_foreign and event.type not in routine) or event.kind in FAULT_EVENTS:
            times.append(event.at)
    for begin, end in pairwise(sorted(times)):
        is_long = end - begin >= REPLICATION_INTERVALS * timing.heartbeat
        if is_long and run.faults.undisturbed(begin + timing.heartbeat, end - EPSILON):
            recent = (event for event in run.trace if end - 3 * timing.max_timeout <= event.at <= end)
            sent = {event.type for event in recent if event.kind == "send" and event.src == STUDENT}
            if sent.isdisjoint(("RequestVote", *FROM_LEADER)):
                text = (
                    f"n1 heard from no leader after {begin:.3f} s, but by {end:.3f} s it had stopped sending both "
                    "RequestVote and AppendEntries."
                )
                if extra := " and ".join(sorted(sent & own)):
                    text += (
                        f" It sent {extra}. A pre-vote must lead to an election if the other nodes have the same term "
                        "and log, and know of no leader."
                    )
                yield broken(text, evidence=Span(begin - timing.max_timeout, end), rule=STARTS_ELECTIONS)
            yield check_replication(run, begin, end)
