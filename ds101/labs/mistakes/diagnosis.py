"""Match the findings about a solution with the results of its check. No verdict changes here."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace

from ds101.checks.result import CheckResult, Requirement
from ds101.errors import Crash, CrashKind, Mistake
from ds101.event import Event
from ds101.labs.mistakes.finding import FINDINGS, Finding, Symptom
from ds101.labs.mistakes.inspection import blocking_call, findings_in
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.specification import Lab, Parts, Property
from ds101.model.code_transfer import walk
from ds101.model.node import Node
from ds101.trace import Trace
from ds101.verdict import Verdict
from ds101.world.blocking import BlockingCalls, count_call, intercepting
from ds101.world.effects import is_client

NO_SLIPS = Requirement("A solution follows the rules for nodes.", "Fix this mistake first.")
WARNING = "Warning: "
# Without its symptom, such a finding is normal: no node handles every type, for example.
SILENT = (Symptom.REJECTED, Symptom.ABSTRACT)
INERT = (Symptom.ANY, Symptom.SWALLOWED, Symptom.UNSENT, Symptom.UNRECOGNIZED)  # The node seems to do nothing.


class Diagnosis:
    """The beginners' mistakes of one solution.

    Attributes:
        blocking: The blocking calls that its handlers have made in this check.
    """

    def __init__(self, lab: Lab, parts: Parts) -> None:
        self.blocking = BlockingCalls()
        self._nodes = {name: part for name, part in parts.items() if _is_node(part)}
        self._findings = {name: _findings_of(part, lab, name) for name, part in self._nodes.items()}

    @contextmanager
    def without_waiting(self) -> Iterator[bool]:
        """Intercept the handlers' blocking calls in this process, and yield whether the solution may make any."""
        with intercepting(walk(list(self._nodes.values())), lambda _, call: count_call(call)) as may_block:
            yield may_block

    def applied_to(self, prop: Property, result: CheckResult, runs: int) -> CheckResult:
        """Return a result with the mistake that explains it as its headline, or else with a warning as its note.

        Args:
            prop: The property that was checked.
            result: Its result.
            runs: The number of trials that the check has run so far.
        """
        names = [name for name in self._findings if name in prop.needs or not prop.needs]
        findings = [finding for name in names for finding in self._findings[name]]
        if result.to_do:
            findings = [finding for finding in findings if finding.symptom is Symptom.STALE]
        causes = (finding for finding in findings if _explains(finding, prop, result))
        if self._was_stopped(result):
            result = replace(result, origin=None)  # The sleeps of many runs added up, so no single run repeats this.
        if cause := self._blocking_cause(result, runs) or next(causes, None):
            # An inconclusive result has no rule, and its report shows the statement of the property instead.
            rule = NO_SLIPS if result.verdict is Verdict.BROKEN else None
            explained = replace(result, headline=cause.text(), brief=True, rule=rule, to_do=False)
            return replace(explained, hint="", steps=(), draw=None, note="")
        warning = next((finding for finding in findings if finding.symptom not in SILENT), None)
        return replace(result, note=f"{WARNING}{warning.text()}") if warning and not result.note else result

    def _blocking_cause(self, result: CheckResult, runs: int) -> Finding | None:
        call, crash = self.blocking.last, _crash_of(result)
        if call is None or result.verdict is not Verdict.BROKEN:
            return None
        # A sleep in every run is meant as a delay, which it cannot provide. A rare one says nothing about a failure.
        is_meant_as_delay = crash is None and self.blocking.count >= max(runs, 1)
        return blocking_call(call.function, call.location) if self._was_stopped(result) or is_meant_as_delay else None

    def _was_stopped(self, result: CheckResult) -> bool:
        crash = _crash_of(result)
        return crash is not None and crash.kind is CrashKind.STUCK and self.blocking.is_over_limit


@contextmanager
def naming_stale_types(lab: Lab, parts: Parts) -> Iterator[None]:
    """Say which cells to rerun if the block fails because a node uses two versions of a message or timer class."""
    try:
        yield
    except Mistake as error:
        for name, part in parts.items():
            for finding in _findings_of(part, lab, name) if _is_node(part) else ():
                if finding.symptom is Symptom.CLASH and error.subject and finding.event == error.subject:
                    raise Mistake(finding.text()) from None
        raise


def _is_node(part: object) -> bool:
    return isinstance(part, type) and issubclass(part, Node)


def is_diagnosed(result: CheckResult) -> bool:
    """Return whether a mistake explains this failure, so that it needs no counterexample."""
    return result.rule is NO_SLIPS


def _findings_of(part: type[Node], lab: Lab, name: str) -> list[Finding]:
    if FINDINGS in vars(part):
        return list(vars(part)[FINDINGS])
    with suppress(Exception):  # A solution can have any design, and only an explanation depends on the inspection.
        return findings_in(part, lab.name, lab.handles.get(name))
    return []


def _crash_of(result: CheckResult) -> Crash | None:
    return result.evidence if isinstance(result.evidence, Crash) else None


def _explains(finding: Finding, prop: Property, result: CheckResult) -> bool:
    """Return whether a result shows the symptom of a finding."""
    if finding.symptom is Symptom.STALE:
        return result.verdict is Verdict.BROKEN or result.unseen
    if result.verdict is not Verdict.BROKEN:
        # A node that never acts exercises no property. Any other inconclusive result has a cause of its own.
        return result.unseen and finding.symptom in INERT
    if crash := _crash_of(result):
        return _explains_crash(finding, crash)
    match finding.symptom:
        case Symptom.SWALLOWED:
            events = result.trace or ()
            return not events or any(each.kind in ("deliver", "fire") and each.type == finding.event for each in events)
        case Symptom.UNSENT:
            return result.trace is None or _was_not_sent(finding, result.trace)
        case Symptom.UNRECOGNIZED:
            return any(_is_unrecognized(finding.event, event) for event in result.trace or ())
        case Symptom.BLOCKED:
            return bool(result.replay) and ReplayLine.parse(prop, result.replay).runtime is Runtime.PROCESSES
    return finding.symptom is Symptom.ANY


def _explains_crash(finding: Finding, crash: Crash) -> bool:
    match finding.symptom:
        case Symptom.CLASH | Symptom.UNRECOGNIZED:
            return crash.kind in (CrashKind.MISTAKE, CrashKind.NO_HANDLER, CrashKind.ILL_TYPED)
        case Symptom.REJECTED | Symptom.SWALLOWED:
            return crash.subject == finding.event
        case Symptom.ABSTRACT:
            return crash.exception == NotImplementedError.__name__ and crash.location is None
    return finding.symptom is Symptom.ANY


def _is_unrecognized(kind: str, event: Event) -> bool:
    """Return whether an event sends a message of this type to a receiver that knows only the lab's class."""
    if event.ignored_message:
        return event.ignored_message[0] == kind
    return event.kind == "send" and event.type == kind and is_client(event.dst)


def _was_not_sent(finding: Finding, trace: Trace) -> bool:
    """Return whether a step of the run handled one of a finding's triggers without sending its message."""
    senders = {event.cause for event in trace if event.kind == "send" and event.type == finding.event}
    for event in trace:
        trigger = "start" if event.kind in ("start", "restart") else event.type
        is_step = event.kind in ("start", "restart", "deliver", "fire")
        if is_step and trigger in finding.triggers and event.id not in senders:
            return True
    return False
