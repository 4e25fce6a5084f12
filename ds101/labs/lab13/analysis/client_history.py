"""The clients' view of a run, in which all attempts at one request count as a single operation."""

from __future__ import annotations

from typing import Any

from ds101.checks.linearizability.check import linearizable
from ds101.checks.registers import Read, Register, Write
from ds101.checks.result import CheckResult, first_broken, inconclusive
from ds101.labs.lab13.analysis.local_reads import check_local_reads
from ds101.labs.lab13.analysis.protocol_monitor import Monitor, Rule
from ds101.labs.lab13.analysis.rules import LINEARIZABLE
from ds101.labs.lab13.given import Request, is_reply
from ds101.labs.lab13.harness.nodes import peers_in
from ds101.labs.numbered_requests import requests_in
from ds101.trials import Run
from ds101.verdict import Verdict

INCOMPLETE = inconclusive("The history lacks the writes of the test peers.")


def _as_register(request: Request, reply: Any) -> tuple[Any, Any]:
    if request.value is None:
        return Read(request.key), getattr(reply, "value", reply)
    return Write(request.value, request.key), None


def check_linearizable(run: Run) -> CheckResult:
    """Check that the replies agree with the committed log, and that the clients' history is linearizable."""
    monitor = run.analysis(Monitor)
    result = monitor.result(Rule.REPLY)
    if result.verdict is Verdict.BROKEN:
        return result
    history, technique = check_history(run, result), monitor.result(Rule.TECHNIQUE)
    if technique.verdict is not Verdict.BROKEN:
        return history
    # A read that bypasses the log may be stale, which is a bug and not merely a ruled-out technique.
    return first_broken(history, check_local_reads(run), technique)


def check_history(run: Run, replies: CheckResult = INCOMPLETE) -> CheckResult:
    """Search for a linearization of the history. If it is incomplete, return the result for the replies instead."""
    operations = list(requests_in(run.history, Request, is_reply))
    searched = replies
    if operations and not peers_in(run.settings):  # Test peers add writes that are not in the history.
        searched = LINEARIZABLE.applied_to(linearizable(operations, Register(meaning=_as_register)))
    return requiring_a_read(searched, run)


def requiring_a_read(result: CheckResult, run: Run) -> CheckResult:
    """Return a violation as it is, and any other result only if some read returned a value.

    Otherwise, the result would also be true of nodes that reply to every request without storing anything.
    """
    has_read = any(
        operation.outcome == "ok" and operation.request.value is None and operation.reply.value is not None
        for operation in requests_in(run.history, Request, is_reply)
    )
    return result if has_read or result.verdict is Verdict.BROKEN else inconclusive("No read returned a value.")
