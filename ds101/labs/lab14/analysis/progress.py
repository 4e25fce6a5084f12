"""The availability of a store: whether it replies whenever the model says that it can."""

from __future__ import annotations

from dataclasses import replace

from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.history import requests_in
from ds101.labs.lab14.analysis import rules
from ds101.labs.lab14.analysis.replication import if_replicated
from ds101.labs.lab14.given import Move, Request, groups_among, is_reply, shard_of
from ds101.labs.lab14.scenarios.model import AUDITOR, DEADLINE
from ds101.labs.lab14.scenarios.ownership import MoveStatus, responsible_groups
from ds101.text import join_names
from ds101.trials import Run, available
from ds101.trials.adversary.availability import SHOWN_SECONDS
from ds101.trials.fault_timeline import Span
from ds101.trials.run import Audit
from ds101.verdict import Verdict


def check_availability(run: Run) -> CheckResult:
    """Check the adversary's audits, or else the requests that the auditor made after the last fault."""
    if run.audits:
        return if_replicated(run, _check_audit(run, run.audits[-1]))
    requests = [request for request in requests_in(run.history, Request, is_reply) if request.client == AUDITOR]
    if not requests or run.down:
        return inconclusive("The run ended before its final requests.")
    last = requests[-1]  # The auditor stops at the first request that has no reply.
    if last.outcome == "ok":
        return if_replicated(run, holds())
    return broken(
        f"From {last.began:.3f} s on, there were no faults. A client sent {last.request!r} to each node in turn, and "
        f"was still waiting {DEADLINE:.0f} s later.",
        evidence=Span(0.0, last.began + SHOWN_SECONDS),
        rule=rules.REPLIES_AFTER_FAULTS,
    )


def _check_audit(run: Run, audit: Audit) -> CheckResult:
    result = rules.MAJORITY_REPLIES.applied_to(available(run))
    groups = groups_among(run.classes)
    if result.verdict is not Verdict.BROKEN:
        return result
    # Shrinking may have removed a move or a node, so the audit may not have connected the majorities that it needs.
    needed = _groups_needed(run, audit)
    for group in needed:
        connected = set(groups[group]) & set(audit.nodes)
        if 2 * len(connected) <= len(groups[group]):
            return inconclusive("The request needed a group that had no majority.")
    if len(groups) == 1:
        return result
    reason = f"Shard {shard_of(audit.unanswered)} needed no group other than {join_names(needed)}."
    return replace(result, headline=f"{result.headline} {reason}")


def _groups_needed(run: Run, audit: Audit) -> list[str]:
    shard = shard_of(audit.unanswered)
    moves = []
    for move in requests_in(run.history, Move, is_reply):
        if move.request.shard == shard and move.began <= audit.began:
            has_reply = move.ended is not None and move.ended <= audit.began
            moves.append(MoveStatus(move.request.target, has_reply))
    return responsible_groups(shard, run.classes, moves)
