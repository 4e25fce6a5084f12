"""Telling an unsafe local read from read index and lease reads, which are safe but ruled out."""

from __future__ import annotations

from collections import Counter
from math import inf

from ds101.checks.result import CheckResult, Requirement, broken, holds
from ds101.labs.lab13.harness.nodes import Timing, peers_in
from ds101.labs.stages.handler_runs import handler_runs
from ds101.trials import Run
from ds101.trials.fault_timeline import Span

CONFIRMS_LEADERSHIP = Requirement(
    "A node that is cut off from the majority does not answer reads.",
    "How does your node know that it is still the leader when it replies? What would happen if the read went through "
    "the log?",
)


def check_local_reads(run: Run) -> CheckResult:
    """Check that no node answers a new read at once after any lease must have expired.

    Few trials make such a read return a stale value, so the clients' history alone would rarely show this bug.
    """
    if peers_in(run.settings):  # A test peer's log may already contain the read.
        return holds()
    longest_lease = Timing.of(run.settings).max_timeout
    heard_at = {node: dict.fromkeys(run.classes.keys() - {node}, -inf) for node in run.classes}
    latest = Counter[str]()  # The highest request number of each client so far.
    for handler in run.analysis(handler_runs):
        trigger, node, body = handler.trigger, handler.trigger.node, handler.trigger.body
        if trigger.src in heard_at[node]:
            heard_at[node][trigger.src] = trigger.at
        if trigger.type != "Request" or body["number"] <= latest[body["client"]]:
            continue
        latest[body["client"]] = body["number"]
        since = trigger.at - longest_lease
        in_contact = 1 + sum(at >= since for at in heard_at[node].values())
        is_answered = any(reply.dst == trigger.src for reply in handler.sent("Reply"))
        if body["value"] is None and is_answered and 2 * in_contact <= len(run.classes):
            return broken(
                f"{node} answered a read of {body['key']!r} from its own state, although it had not heard from a "
                "majority for a maximum election timeout. Another leader could have committed a newer value.",
                evidence=Span(since, trigger.at),
                rule=CONFIRMS_LEADERSHIP,
            )
    return holds()
