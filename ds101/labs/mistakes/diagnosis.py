"""Match the findings about a solution with the results of its check. No verdict changes here."""

import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import cached_property

from ds101.checks.result import CheckResult, Requirement
from ds101.errors import Crash, CrashKind, Mistake
from ds101.introspection.code_transfer import walk
from ds101.labs.mistakes.inspection import findings_in
from ds101.labs.mistakes.replies import misdirected_reply
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.specification import Lab, Parts, Property
from ds101.model.node import Node
from ds101.verdict import Verdict
from ds101.world.blocking import BlockingCalls, count_call, intercepting
from ds101.world.mistakes.finding import FINDINGS, SILENT, WARNING, Finding, Symptom
from ds101.world.mistakes.inspection import blocking_call
from ds101.world.mistakes.symptoms import explains_crash, explains_run

NO_SLIPS = Requirement("A solution follows the rules for nodes.", "Fix this mistake first.")
# A trace shows that a handler ran, but not which of its lines did. Such a finding may be a harmless leftover.
UNCERTAIN = (Symptom.SKIPPED, Symptom.BRANCH, Symptom.UNSENT)
INERT = (Symptom.ANY, Symptom.SWALLOWED, Symptom.UNSENT, Symptom.UNRECOGNIZED)  # The node seems to do nothing.
MAX_UNDIVIDED_LENGTH = 110  # A longer message from the library does not fit in a headline.
SENTENCE_BREAK = re.compile(r"(?<=\.) (?=[A-Z])")


class Diagnosis:
    """The beginners' mistakes of one solution.

    Attributes:
        blocking: The blocking calls that its handlers have made in this check.
    """

    def __init__(self, lab: Lab, parts: Parts) -> None:
        self.blocking = BlockingCalls()
        self._nodes = {name: part for name, part in parts.items() if _is_node(part)}
        self._lab = lab

    @cached_property
    def _findings(self) -> dict[str, list[Finding]]:
        """The findings about each node. A complete ladder never needs them."""
        return {name: _findings_of(part, self._lab, name) for name, part in self._nodes.items()}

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
        if crash := _crash_of(result):  # Several parts can lack the handler that one of them needed.
            findings.sort(key=lambda each: each.symptom in SILENT and each.problem[:-1] not in crash.message)
        causes = (finding for finding in findings if _explains(finding, prop, result))
        if self._was_stopped(result):
            result = replace(result, origin=None)  # The sleeps of many runs added up, so no single run repeats this.
        cause = self._blocking_cause(result, runs) or next(causes, None)
        is_open = result.verdict is Verdict.BROKEN and (cause is None or cause.symptom is Symptom.REJECTED)
        if is_open and (named := self.with_misdirected_reply(result)) is not result:
            return named
        if cause:
            # An inconclusive result has no rule, and its report shows the statement of the property instead.
            rule = NO_SLIPS if result.verdict is Verdict.BROKEN else None
            explained = replace(
                result, headline=cause.text(), brief=True, rule=rule, to_do=False, location=cause.location
            )
            undiagnosed = _with_warning(result, cause) if cause.symptom in UNCERTAIN else None
            return replace(explained, hint="", steps=(), draw=None, note="", undiagnosed=undiagnosed)
        result = _with_advice_below(result)
        warning = next((finding for finding in findings if finding.symptom not in SILENT), None)
        if warning and result.brief and warning.symptom in (Symptom.SKIPPED, Symptom.BRANCH):  # It shows no notes.
            return replace(result, headline=f"{result.headline}\n{WARNING}{warning.text()}")
        return _with_warning(result, warning) if warning and not result.note else result

    def with_misdirected_reply(self, result: CheckResult) -> CheckResult:
        """Name a client's reply that went to a node. The result keeps its run, which alone can show the `send`."""
        text = misdirected_reply(self._lab.name, result.trace.whole if result.trace else ())
        if crash := _crash_of(result):
            return replace(result, headline=text) if text and crash.kind is CrashKind.NO_HANDLER else result
        return replace(result, note=f"{WARNING}{text}") if text and not result.note else result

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
            if not _is_node(part):
                continue
            for finding in _findings_of(part, lab, name):
                if finding.symptom is Symptom.CLASH and error.subject and finding.event == error.subject:
                    raise Mistake(finding.text()) from None
        raise


def _with_advice_below(result: CheckResult) -> CheckResult:
    """Start a new line after the first sentence of a long `Mistake`, so that a card shows the rest as its detail."""
    crash = _crash_of(result)
    if crash is None or crash.kind is not CrashKind.MISTAKE or len(crash.message) <= MAX_UNDIVIDED_LENGTH:
        return result
    first_line = crash.message.partition("\n")[0]
    divided = SENTENCE_BREAK.sub("\n", first_line, count=1)
    return replace(result, headline=result.headline.replace(first_line, divided))


def _with_warning(result: CheckResult, finding: Finding) -> CheckResult:
    return replace(result, note=f"{WARNING}{finding.text()}\n{result.note}".strip())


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
        return explains_crash(finding, crash)
    if finding.symptom is Symptom.BLOCKED:
        return bool(result.replay) and ReplayLine.parse(prop, result.replay).runtime is Runtime.PROCESSES
    if not result.trace and finding.symptom in (Symptom.SWALLOWED, Symptom.UNSENT):
        return True
    return explains_run(finding, result.trace or ())
