"""Truncation of a run at the point where it goes wrong, since later events do not help to explain the failure."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import takewhile

from ds101.checks.result import CheckResult
from ds101.event import base_name
from ds101.event_pairs import LINK_EVENTS, NODE_EVENTS
from ds101.history import History, Operation
from ds101.trace import Trace
from ds101.trials.arguments import invalid
from ds101.trials.evaluation import Check, evaluate, same_rule, validate_check
from ds101.trials.faults.fault_timeline import Span, Stall
from ds101.trials.trial import Run, Trial
from ds101.verdict import Verdict


def truncate_at_violation(run: Run, check: Check) -> Run:
    """Truncate a run's trace and history at the event that violates a safety property.

    Args:
        run: A run that fails the check.
        check: A safety property, which no later event can satisfy again once it is violated.

    Returns:
        The shortest prefix that breaks the same rule as the whole run. It is the whole run if the failure does not
        depend on the events, as when the check reads the nodes' final states.
    """
    if not isinstance(run, Run):
        raise invalid("run", run, "Pass the result of trial.run(nodes).")
    validate_check(check)
    # The check passes after `low` events and fails after `high` events.
    low = 0
    high = len(run.trace)
    answer = evaluate(check, _prefix(run, high))
    check = same_rule(check, answer)
    if answer.verdict is not Verdict.BROKEN or _is_broken(run, low, check):
        return run
    while high - low > 1:
        middle = (low + high) // 2
        if _is_broken(run, middle, check):
            high = middle
        else:
            low = middle
    return _prefix(run, high)


def first_violation(run: Run, check: Check) -> Trace | None:
    """Return a failing run's events up to the one from which the check keeps failing, or None if there is none.

    Nobody has said that the check is a safety property. One that waits for something usually fails and recovers several
    times, so we test some shorter and longer prefixes too.
    """
    check = same_rule(check, evaluate(check, run))
    trace = truncate_at_violation(run, check).trace
    end = len(trace)
    distances = [2**power for power in range(len(run.trace).bit_length())]
    nearby = {0, *(end + sign * distance for distance in distances for sign in (-1, 1))}
    lengths = [length for length in nearby if 0 <= length < len(run.trace)]
    return trace if end and all(_is_broken(run, length, check) == (length >= end) for length in lengths) else None


def through_step(trace: Trace, events: int) -> Trace:
    """Return this many events of a trace, and whatever else the handler of the last one did."""
    rest = takewhile(lambda event: event.id not in trace.step_numbers, trace.events[events:])
    last = trace[events - 1]
    return trace.with_events([*trace.events[:events], *(event for event in rest if event.at == last.at)])


def is_stall(trial: Trial, run: Run, answer: CheckResult, check: Check, violation: Trace | None) -> bool:
    """Return whether a run fails a check because of something that never happens, and not because of a wrong event.

    `violation` is the result of `first_violation`.
    """
    if run.error is not None or not run.trace.timed:
        return False
    if isinstance(answer.evidence, Stall) or (answer.rule is not None and answer.rule.is_progress):
        return True
    unanswered = [call for call in run.history if call.outcome != "ok" and call.node not in run.down]
    if answer.about:
        return answer.about[0] in unanswered
    if answer.evidence is not None and not isinstance(answer.evidence, Span):
        return False
    # A check that already fails before the first event is waiting for something, or reads the final states.
    if _is_broken(run, 0, check):
        return True
    # The check may be about the audit, in which even an answer can be a mere refusal.
    auditors = dict(trial.audit)
    audit = [call for call in run.history if call.client in auditors]
    if violation is not None:
        return any(_is_about(violation, call, run, check) for call in (*unanswered, *audit))
    violated_at = truncate_at_violation(run, check).trace[-1].at
    if any(call.began <= violated_at <= (call.ended or violated_at) for call in unanswered):
        return True
    return any(call.began <= violated_at for call in audit)


def _is_about(violation: Trace, call: Operation, run: Run, check: Check) -> bool:
    """Return whether a check began to fail at a call, and not at another event while that call happened to be open."""
    last = violation[-1]
    if last.at in (call.began, call.ended):
        history_alone = replace(_prefix(run, len(violation)), trace=violation.with_events(violation.events[:-1]))
        if fails_on_part(check, history_alone):
            return True
    step = [event for event in violation if event.id in (last.id, last.cause)]
    parties = {base_name(name) for event in step for name in (event.node, event.src, event.dst)}
    return call.client in parties and call.began <= last.at <= (call.ended or last.at)


def fails_on_part(check: Check, part: Run) -> bool:
    """Return whether a check fails on a part of a run. This affects only what a report shows."""
    with suppress(Exception):  # The check was written for whole runs, and may rely on what is missing.
        return evaluate(check, part).verdict is Verdict.BROKEN
    return False


def _is_broken(run: Run, events: int, check: Check) -> bool:
    return fails_on_part(check, _prefix(run, events))


def _prefix(run: Run, events: int) -> Run:
    kept = run.trace.events[:events]
    history = History(_until(run.history, kept[-1].at if kept else 0.0))
    return replace(run, trace=run.trace.with_events(kept), history=history)


def _until(history: History, at: float) -> Iterator[Operation]:
    """Yield the operations as they stood at this time, with those that completed later still open."""
    for operation in history:
        if operation.began <= at:
            ended = operation.ended is not None and operation.ended <= at
            yield operation if ended else replace(operation, ended=None, outcome="open", reply=None)


def excerpt(trace: Trace, span: Span) -> Trace:
    """Return the events within a span, preceded by the earlier starts and faults."""
    kept = [
        event
        for event in trace
        if event.at <= span.end and (event.at >= span.begin or event.kind in (*NODE_EVENTS, *LINK_EVENTS, "start"))
    ]
    return trace.with_events(kept)
