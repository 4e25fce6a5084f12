"""The check that a store replies whenever a majority of its nodes is connected."""

from collections.abc import Callable
from dataclasses import replace

from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.text import counted, join_names
from ds101.trials.faults.fault_timeline import Stall
from ds101.trials.run import Audit, Run
from ds101.units import Seconds

SHOWN_SECONDS = 2.0  # A report shows only the beginning of the wait, because the rest of it repeats.
SHOWN_SECONDS_UNDER_LOAD = 3.5  # Those trials may have long timeouts, and the report should include the election.


def available(run: Run) -> CheckResult:
    """A majority of the nodes that is running and connected replies to every request within the deadline."""
    sentence = available.__doc__ or ""
    if not run.audits:
        return replace(inconclusive("The run ended before the adversary's audit."), sentence=sentence, unseen=True)
    audit = run.audits[-1]
    if audit.unanswered is None:
        return replace(holds(), sentence=sentence)
    waited = audit.ended - audit.began
    headline = (
        f"A client was still waiting for a reply to {audit.unanswered!r} after {waited:.0f} s. "
        f"It tried {join_names(audit.nodes)} in turn, which were connected and had no faults "
        f"from {audit.began:.3f} s on."
    )
    attempts = [call for call in run.history if call.request == audit.unanswered and call.began >= audit.began]
    responses = {type(attempt.reply).__name__ for attempt in attempts if attempt.outcome == "ok"}
    if responses:
        headline += f" It received only {join_names(sorted(responses))}. Such a response does not complete a request."
    if audit.others:
        headline += f" Meanwhile, {counted(audit.others, 'other client')} kept retrying without a reply."
    span = Stall(0.0, audit.began + min(waited, SHOWN_SECONDS_UNDER_LOAD if audit.others else SHOWN_SECONDS))
    # A redirect may be correct, so only an attempt that got no response identifies an event.
    ignored = [attempt for attempt in attempts if attempt.outcome in ("info", "open") and attempt.began < span.end]
    return replace(broken(headline, evidence=span, about=ignored[:1]), sentence=sentence)


def with_final_audit(run: Run, is_reply: Callable[[object], bool], deadline: Seconds) -> Run:
    """Treat the time after the last fault as an audit, in a run whose clients keep trying each node in turn.

    The audit fails if a client gave up after it had waited for the deadline. There is none without a running majority.
    """
    running = tuple(node for node in run.classes if node not in run.down)
    if 2 * len(running) <= len(run.classes):
        return run
    waits: dict[str, Audit] = {}
    for attempt in run.history:
        earlier = waits.pop(attempt.client, None)
        if not is_reply(attempt.reply):
            began = earlier.began if earlier else max(attempt.began, run.last_fault_at)
            waits[attempt.client] = Audit(running, began, attempt.began, attempt.request)
    overdue = (wait for wait in waits.values() if wait.ended - wait.began >= deadline)
    passed = Audit(running, run.last_fault_at, run.ended_at, unanswered=None)
    return replace(run, audits=(min(overdue, key=lambda wait: wait.began, default=passed),))
