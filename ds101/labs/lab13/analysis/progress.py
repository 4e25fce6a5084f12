"""Liveness checks: whether a leader keeps replicating, and whether the final requests are answered."""

from __future__ import annotations

from itertools import pairwise

from ds101.checks.result import CheckResult, broken, first_broken, holds, inconclusive
from ds101.labs.lab13.analysis import rules
from ds101.labs.lab13.analysis.client_history import requiring_a_read
from ds101.labs.lab13.analysis.protocol_monitor import Leadership, Monitor, Sent
from ds101.labs.lab13.given import Reply
from ds101.labs.lab13.harness.nodes import Timing
from ds101.labs.lab13.scenarios.systems import AUDITOR, RECOVERY_TIMEOUTS, REPLICATION_INTERVALS
from ds101.trials import Run, available
from ds101.trials.fault_timeline import Span
from ds101.units import Seconds


def delayed_arrivals(run: Run) -> list[Seconds]:
    """Return the times at which messages arrived after more than one heartbeat interval."""
    sent: dict[str | None, Seconds] = {event.id: event.at for event in run.trace if event.kind == "send"}
    limit, arrivals = Timing.of(run.settings).heartbeat, (event for event in run.trace if event.kind == "deliver")
    return [event.at for event in arrivals if event.at - sent.get(event.cause, event.at) > limit]


def responsive(leadership: Leadership, begin: Seconds, end: Seconds) -> list[str]:
    """Return the followers from which a leader received a reply in this interval."""
    return [node for node, replies in leadership.replies.items() if any(begin <= reply.at <= end for reply in replies)]


def _last_new_position(messages: list[Sent]) -> Seconds:
    """Return when a leader last tried a new position in a follower's log, or backed up to one for the first time.

    A leader that pipelines its entries passes each position twice: when it sends the entry, and when it backs up after
    the entry was lost. Further visits are not progress, because a leader that is stuck in a cycle makes them forever.
    """
    tried: dict[int, Seconds] = {}
    backed_up: dict[int, Seconds] = {}
    for message in messages:
        tried.setdefault(message.previous, message.at)
    for earlier, message in pairwise(messages):
        if message.previous < earlier.previous:
            backed_up.setdefault(message.previous, message.at)
    return max([*tried.values(), *backed_up.values()], default=0.0)


def check_replication(run: Run, begin: Seconds, end: Seconds) -> CheckResult:
    """Check that the leader has finished replicating, or is still making progress, after a fault-free interval."""
    monitor, heartbeat = run.analysis(Monitor), Timing.of(run.settings).heartbeat
    active = [leadership for leadership in monitor.leaderships.values() if leadership.began < end <= leadership.ended]
    if not active:
        return inconclusive("No node remained the leader for long enough.")
    leadership = max(active, key=lambda leadership: leadership.term)
    followers, matched = responsive(leadership, end - 5 * heartbeat, end), dict[str, int]()
    last = committed = 0
    progress_at = max(begin, leadership.began)
    for node, messages in leadership.sent.items():
        sent = [message for message in messages if message.at < end]
        progress_at = max(progress_at, _last_new_position(sent))
        for message in sent:
            last, committed = max(last, message.end), max(committed, message.commit)
        for reply in leadership.replies.get(node, ()):
            if reply.at < end and reply.body["success"] and reply.body["index"] > matched.get(node, 0):
                matched[node], progress_at = reply.body["index"], max(progress_at, reply.at)
    problems = [
        (rules.CATCHES_UP, f"{node} had acknowledged only {matched.get(node, 0)} of its {last} entries.")
        for node in followers
        if matched.get(node, 0) < last
    ]
    has_majority = 2 * (len(followers) + 1) > len(run.classes)
    if has_majority:
        logged = [request for _, request in monitor.log.entries.values()]
        missing = [event.body for event in leadership.requests if event.at <= begin and event.body not in logged]
        for body in missing:
            problem = f"it had not replicated request {body['number']} of {body['client']}."
            problems.append((rules.READS_THROUGH_LOG if body["value"] is None else rules.REPLICATES_REQUESTS, problem))
        if last in leadership.own_entries and committed < last:
            problem = f"a majority stored entry {last}, but the announced commit index was {committed}."
            problems.append((rules.ANNOUNCES_COMMIT, problem))
    if not problems:
        return holds() if has_majority and last in leadership.own_entries else inconclusive("No entry was committed.")
    if end - progress_at < REPLICATION_INTERVALS * heartbeat:
        return inconclusive("The leader was still making progress when the run ended.")
    requirement, problem = min(problems, key=lambda pair: pair[0] is rules.READS_THROUGH_LOG)  # A bug comes first.
    return broken(
        f"{leadership.node} was the leader of term {leadership.term}. After {(end - progress_at) / heartbeat:.0f} "
        f"heartbeat intervals without faults or progress, {problem}",
        evidence=Span(progress_at - 3 * heartbeat, progress_at + 3 * heartbeat),
        rule=rules.for_task(requirement, run.settings),
    )


def check_availability(run: Run) -> CheckResult:
    """Check that the auditor received a Reply each time that it tried all nodes, and that no follower was stuck."""
    if run.audits:
        rule = rules.for_task(rules.CONNECTED_MAJORITY_REPLIES, run.settings)
        return requiring_a_read(rule.applied_to(available(run)), run)
    attempts, size = [operation for operation in run.history if operation.client == AUDITOR], len(run.classes)
    if run.settings.get("scripted"):  # Here, n1 is the leader, and its followers acknowledge everything at once.
        deadline = REPLICATION_INTERVALS * Timing.of(run.settings).heartbeat
        for attempt in attempts:
            if attempt.outcome == "info" and (attempt.ended or 0.0) - attempt.began >= deadline:
                return broken(
                    f"n1 was the leader, and its followers were replying, but it ignored {attempt.request!r}.",
                    rule=rules.LEADER_REPLIES,
                )
        return inconclusive("No cluster was tested.")
    if not attempts or 2 * len(run.down) >= size:
        return inconclusive("No majority was running at the end of the run.")
    began = attempts[0].began
    healed = max(
        [run.last_fault_at, *(at for at in delayed_arrivals(run) if at < began and "real" not in run.settings)]
    )
    if began - healed < RECOVERY_TIMEOUTS * Timing.of(run.settings).max_timeout:
        return inconclusive("The run ended too soon after its last fault.")
    result = inconclusive("None of the final reads returned a value.")
    for start in range(0, len(attempts) - size + 1, size):
        first, *_ = operations = attempts[start : start + size]
        replies = [operation.reply for operation in operations if isinstance(operation.reply, Reply)]
        if not replies:
            since = f"{first.began - healed:.1f} s after the last fault"
            return broken(
                f"{since}, a client sent {first.request!r} to each node in turn and received no Reply.",
                rule=rules.for_task(rules.MAJORITY_REPLIES, run.settings),
            )
        result = holds() if first.request.value is None and replies[0].value is not None else result
    # A request just before the auditor's would interrupt the leader's quiet period.
    quiet_since = max([healed, *(operation.ended or began for operation in run.history if operation.began < began)])
    return first_broken(check_replication(run, quiet_since, began), result)
