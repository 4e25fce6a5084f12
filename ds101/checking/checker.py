"""One check of a solution: its saved counterexamples first, and then each property's normal trials."""

from collections import deque
from collections.abc import Collection, Generator, Iterable, Iterator
from contextlib import ExitStack
from dataclasses import replace

from ds101.checking.saved_counterexamples import SavedCounterexamples
from ds101.checks.result import CheckResult, inconclusive
from ds101.errors import Mistake
from ds101.labs.functions.cases import judge_by_cases
from ds101.labs.functions.isolated_call import runner_of
from ds101.labs.mistakes.diagnosis import Diagnosis, is_diagnosed
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.solution_rules.borrowed_code import notice_for
from ds101.labs.specification import (
    DEFER,
    Effort,
    Lab,
    ParallelEvaluator,
    Parts,
    Property,
    RetryingEvaluator,
    RunEvaluator,
)
from ds101.model.mode import LAB_MODE
from ds101.processes.launcher import preload
from ds101.reports.report import Report
from ds101.reports.results import SHRINKING
from ds101.verdict import Verdict

PartialReport = tuple[Report, Property | None]  # A partial report, with the property that is being checked.
Search = tuple[Property, Generator[str, None, CheckResult]]  # A property, with its unfinished check.
COUNTING = "checking the other properties"
FROM_SAVED = "trying a saved counterexample from an earlier check"  # This completes the phrase "Found after".


class Checker:
    """The check of some properties, which yields a partial report after each step.

    Args:
        lab: The lab's specification.
        parts: The solution.
        asked: The properties to check.
        effort: The runs to perform.
        saved: The counterexamples to try first and to add to. Without them, nothing is read or written.
        explain: Whether to shrink the first failure and explain it in full.
        only_counted: The properties whose failures are not explained, because a step is shown instead.
        parallel: Whether a long check may run some of its stages in other processes.
    """

    def __init__(
        self,
        lab: Lab,
        parts: Parts,
        asked: tuple[Property, ...],
        effort: Effort,
        saved: SavedCounterexamples | None = None,
        *,
        explain: bool = True,
        only_counted: Collection[Property] = (),
        parallel: bool = False,
    ) -> None:
        self._only_counted = only_counted
        self._has_failed = False
        self._parallel = parallel
        self._lab, self._parts, self._asked, self._effort, self._explain = lab, parts, asked, effort, explain
        self._saved = None if effort.replay else saved  # A pasted line may have been edited, so it is never saved.
        failed_seeds = self._saved.failed_seeds(asked) if self._saved else ()
        self._evaluator = lab.judging(parts, asked, replace(effort, failed_seeds=failed_seeds))
        self._retrying = self._evaluator if isinstance(self._evaluator, RetryingEvaluator) else None
        self._borrowed = notice_for(parts.values(), lab.name)
        self._diagnosis = Diagnosis(lab, parts)
        self._findings: dict[str, CheckResult] = {}
        self._first, self._from_saved = "", False
        self._is_first_showing = False

    def reports(self) -> Generator[PartialReport]:
        """Check all properties. The last item is the complete report, paired with None."""
        needs_processes_first = self._lab.judging is judge_by_cases
        if needs_processes_first:
            self._preload()
        yield from self.try_saved()
        if not needs_processes_first:
            self._preload()
        with ExitStack() as stack:
            may_block = stack.enter_context(self._diagnosis.without_waiting())  # A worker would really wait.
            if self._parallel and not may_block and isinstance(self._evaluator, ParallelEvaluator):
                stack.enter_context(self._evaluator.using_workers())
            yield from self._search()
        # A seed has passed only if all properties hold, because an edit can move its failure to another one.
        if self._saved and all(result.verdict is Verdict.HOLDS for result in self._findings.values()):
            self._saved.discard(self._asked)
        yield self.report(), None

    def report(self, progress: str = "") -> Report:
        """Return the results so far."""
        return Report(
            self._lab,
            self._asked,
            dict(self._findings),
            self._first,
            bool(self._effort.replay),
            progress,
            self._evaluator.runs,
            parts=self._parts,
            from_saved=self._from_saved,
            is_first_showing=self._is_first_showing,
            saves=self._saved is not None,
            unscored=frozenset(prop.title for prop in self._asked if self._borrowed),
        )

    def try_saved(self) -> Iterator[PartialReport]:
        """Record each property that a saved counterexample still breaks. The others need their normal trials."""
        if self._saved is None or self._retrying is None:
            return
        for entry in self._saved.to_retry(self._asked):
            prop = self._lab.property(entry.title)
            if prop.title in self._findings:
                continue
            yield self.report("trying saved counterexamples"), prop
            with LAB_MODE.applied(), self._diagnosis.without_waiting():
                result = self._retrying.retry(prop, entry.original, entry.shown if entry.explained else "")
            if result is None:
                continue
            self._record(prop, replace(result, looked=FROM_SAVED))
            self._has_failed = True
            if self._should_explain(prop):
                self._from_saved = True
                self._is_first_showing = not entry.explained
                if not entry.explained:
                    yield self.report(SHRINKING), prop
                self._explain_first(prop)
                self._save(prop, entry.original)
                yield self.report(COUNTING), prop

    def _search(self) -> Iterator[PartialReport]:
        waiting = deque((prop, self._judge(prop)) for prop in self._asked)
        while waiting:
            prop, steps = waiting.popleft()
            if prop.title in self._findings:
                continue
            try:
                while (progress := self._advance(steps)) != DEFER:
                    yield self.report(progress), prop
            except StopIteration as stop:
                self._record(prop, stop.value)
            else:
                waiting.append((prop, steps))
                continue
            self._save(prop)  # The student may interrupt the check at any time.
            if self._findings[prop.title].verdict is not Verdict.BROKEN:
                continue
            # The order of the properties can affect a score, so it must not depend on `only_counted`.
            if self._explain and not self._has_failed:
                self._has_failed = True
                prop = yield from self._earliest_violation(prop, waiting)
            if self._should_explain(prop):
                self._first = prop.title
                yield self.report(SHRINKING), prop
                self._explain_first(prop)
                self._save(prop)
                yield self.report(COUNTING), prop

    def _should_explain(self, prop: Property) -> bool:
        return self._explain and not self._first and prop not in self._only_counted

    def _earliest_violation(
        self, prop: Property, waiting: Iterable[Search]
    ) -> Generator[PartialReport, None, Property]:
        """Return the property that the same run violated first, after completing its check."""
        if not isinstance(self._evaluator, RunEvaluator):
            return prop
        with LAB_MODE.applied():
            earliest = self._evaluator.earliest(prop)
        steps = next((steps for other, steps in waiting if other is earliest), None)
        if steps is None or earliest.title in self._findings:
            return prop
        try:
            while True:
                if (progress := self._advance(steps)) != DEFER:
                    yield self.report(progress), earliest
        except StopIteration as stop:
            self._record(earliest, stop.value)
        self._save(earliest)
        return earliest

    def _judge(self, prop: Property) -> Generator[str, None, CheckResult]:
        if self._effort.replay and self._retrying:
            yield "replaying the run"
            return self._retrying.replay(prop, self._effort.replay)
        return (yield from self._evaluator.judge(prop))

    def _advance(self, steps: Iterator[str]) -> str:
        with LAB_MODE.applied(), self._diagnosis.blocking.counting():
            return next(steps)

    def _record(self, prop: Property, result: CheckResult) -> None:
        result = self._diagnosis.applied_to(prop, result, self._evaluator.runs)
        self._findings[prop.title] = result = _unscored(result, self._borrowed) if self._borrowed else result
        if result.to_do:
            # The part has not been written yet, so its other properties get the same result without being checked.
            same_parts = (other.title for other in self._asked if other.needs == prop.needs)
            self._findings |= {title: result for title in same_parts if title not in self._findings}

    def _explain_first(self, prop: Property) -> None:
        self._first = prop.title
        result = self._findings[prop.title]
        if is_diagnosed(result) and result.undiagnosed is None:
            return
        with LAB_MODE.applied(), self._diagnosis.without_waiting():
            explained = self._evaluator.explain(prop, result if result.undiagnosed is None else result.undiagnosed)
        if result.undiagnosed is not None:
            explained = replace(result, replay=explained.replay, undiagnosed=explained)
        self._findings[prop.title] = self._diagnosis.with_misdirected_reply(explained)

    def _save(self, prop: Property, original: str = "") -> None:
        """Save a property's counterexample, or delete its saved ones if it holds."""
        if self._saved is None:
            return
        result = self._findings[prop.title]
        if result.verdict is Verdict.HOLDS:
            self._saved.discard([prop], with_seeds=False)
        elif result.verdict is Verdict.BROKEN and not result.to_do:
            original = original or (self._retrying.line_to_retry(prop, result) if self._retrying else "")
            self._saved.add(prop, result.replay or original, original, explained=prop.title == self._first)

    def _preload(self) -> None:
        by_cases = self._lab.judging is judge_by_cases
        if by_cases and runner_of(*self._parts.values()):
            preload(runner_of.__module__)  # The parts run in a sandbox, so no local process needs the lab's code.
        elif by_cases or _may_start_nodes(self._asked, self._effort):
            for module in dict.fromkeys(prop.check.__module__ for prop in self._asked):
                preload(module)  # This also loads the lab's own node classes, so that node processes start quickly.


def _may_start_nodes(asked: Iterable[Property], effort: Effort) -> bool:
    """Return whether a check in stages may use real processes. Otherwise, it does not need the supervisor."""
    if not effort.replay:
        return not effort.worlds or "processes" in effort.worlds
    try:
        return any(ReplayLine.parse(prop, effort.replay).runtime is Runtime.PROCESSES for prop in asked)
    except Mistake:  # The lab's evaluator reports an invalid line, unless it has a format of its own.
        return False


def _unscored(result: CheckResult, notice: str) -> CheckResult:
    """Return the result for a solution that borrows library code, which cannot show that a property holds."""
    if result.verdict is Verdict.HOLDS:
        result = inconclusive("This property is not scored, because the solution relies on library code.")
    return replace(result, note=notice)
