"""The check that a store replies whenever a majority of its nodes is connected."""

from __future__ import annotations

from dataclasses import replace

from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.text import join_names
from ds101.trials.fault_timeline import Span
from ds101.trials.run import Run

SHOWN_SECONDS = 2.0  # A report shows only the beginning of the wait, because the rest of it repeats.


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
        f"From {audit.began:.3f} s on, {join_names(audit.nodes)} were connected and had no faults. A client sent "
        f"{audit.unanswered!r} to each of them in turn, and was still waiting {waited:.0f} s later."
    )
    attempts = [call for call in run.history if call.request == audit.unanswered and call.began >= audit.began]
    responses = {type(attempt.reply).__name__ for attempt in attempts if attempt.outcome == "ok"}
    if responses:
        headline += f" It received only {join_names(sorted(responses))}. Such a response does not complete a request."
    span = Span(0.0, audit.began + min(waited, SHOWN_SECONDS))
    # A redirect may be correct, so only an attempt that got no response identifies an event.
    ignored = [attempt for attempt in attempts if attempt.outcome in ("info", "open") and attempt.began < span.end]
    return replace(broken(headline, evidence=span, about=ignored[:1]), sentence=sentence)
