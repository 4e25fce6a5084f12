"""Finding out which of a property's rules reported a violation, by watching its check run."""

import sys
from collections import defaultdict
from collections.abc import Callable
from dataclasses import replace
from enum import Enum
from types import FrameType
from typing import Any

from autograder.mutants.rules import MODEL_CHECKER, clause, rules_of
from ds101.checks.result import CheckResult
from ds101.labs.functions.formatting import with_crash, with_exception
from ds101.labs.specification import Property
from ds101.labs.stages.trial_runner import check_run
from ds101.trials import Run
from ds101.verdict import Verdict


def rules_broken_by(prop: Property, run: Run) -> set[str]:
    """Return the rules of a property that a run breaks."""
    if check_run(prop, run).verdict is not Verdict.BROKEN:  # Tracing is slow, and most runs break nothing.
        return set()
    tracer = RuleTracer(prop.lab)
    copy = replace(run, trace=run.trace.with_events(run.trace))  # The analysis of the original is cached by now.
    check_run(tracer.traced(prop), copy)
    return tracer.broken


class RuleTracer:
    """An observer of a lab's checks.

    Attributes:
        broken: The rules that led to the latest check's violation. It stays empty unless the check itself reports one,
            so a crash of the solution, which breaks even a property that checks nothing, never counts.
    """

    def __init__(self, lab: str) -> None:
        self.broken: set[str] = set()
        self._rules = rules_of(lab)
        self._latest_site: tuple[str, ...] = ()
        self._reported = defaultdict[str, set[str]](set)  # The sites, flags and rule groups behind each headline.
        self._passed = defaultdict[str, set[str]](set)  # The functions that returned each headline's result.
        self._described = defaultdict[str, set[str]](set)  # The site and function that wrote each piece of a headline.

    def traced(self, prop: Property) -> Property:
        """Return a copy of a property whose checks update this tracer."""
        data = prop.data.copy()
        if "model_check" in data:
            data["model_check"] = self._watching(data["model_check"], prop.title, MODEL_CHECKER)
        return replace(prop, check=self._watching(prop.check, prop.title), data=data)

    def _watching(self, check: Callable[..., CheckResult], *prefix: str) -> Callable[..., CheckResult]:
        def watched(*arguments: Any) -> CheckResult:
            for table in (self._reported, self._passed, self._described):
                table.clear()
            previous = sys.gettrace()
            sys.settrace(self._on_call)
            try:
                result = check(*arguments)
            finally:
                sys.settrace(previous)
            self.broken = set()
            if result.verdict is Verdict.BROKEN and not result.to_do:
                described = (names for text, names in self._described.items() if text in result.headline)
                causes = self._reported[result.headline].union(self._passed[result.headline], *described)
                clauses = {clause(*prefix), *(clause(*prefix, cause) for cause in causes)}
                self.broken = (clauses | causes).intersection(self._rules.names)
            return result

        return watched

    def _is_in_lab(self, frame: FrameType | None) -> bool:
        return frame is not None and frame.f_code.co_filename.startswith(self._rules.folder)

    def _on_call(self, frame: FrameType, _event: str, _value: Any) -> Any:
        if not self._is_in_lab(frame) and not self._is_in_lab(frame.f_back):
            return None
        # A function that returns from a `with` block is back on the block's first line by then.
        frame.f_trace_lines = self._is_in_lab(frame) and bool(frame.f_code.co_exceptiontable)
        return self._on_event

    def _on_event(self, frame: FrameType, event: str, value: Any) -> Any:
        if event == "line":
            self._latest_site = self._site_at(frame) or self._latest_site
        elif isinstance(value, CheckResult) and value.verdict is not Verdict.HOLDS:
            if self._is_in_lab(frame):
                self._passed[value.headline].add(frame.f_code.co_name)
            elif frame.f_code in (with_crash.__code__, with_exception.__code__):  # These only reword a result.
                for table in (self._reported, self._passed):
                    table[value.headline] |= table[frame.f_locals["result"].headline]
            else:
                self._reported[value.headline] |= self._causes_on_stack(frame)
                if value.verdict is Verdict.INCONCLUSIVE and frame.f_back:  # The check repeats such an attempt.
                    self._described[""].update(self._site_at(frame.f_back))
        elif isinstance(value, str | tuple) and (site := self._returning_site(frame)):
            for text in value if isinstance(value, tuple) else (value,):
                if isinstance(text, str) and text:
                    self._described[text] |= {*site, frame.f_code.co_name}
        return self._on_event

    def _returning_site(self, frame: FrameType) -> tuple[str, ...]:
        is_own = frame.f_trace_lines and any(name.startswith(f"{frame.f_code.co_name}:") for name in self._latest_site)
        return self._site_at(frame) or (self._latest_site if is_own else ())

    def _causes_on_stack(self, innermost: FrameType) -> set[str]:
        causes, frame = set[str](), innermost.f_back
        while frame is not None and frame.f_code.co_filename != __file__:
            if self._is_in_lab(frame):
                arguments = map(frame.f_locals.get, frame.f_code.co_varnames[: frame.f_code.co_argcount])
                causes.update(self._site_at(frame), (str(value) for value in arguments if isinstance(value, Enum)))
            frame = frame.f_back
        return causes

    def _site_at(self, frame: FrameType) -> tuple[str, ...]:
        site = self._rules.sites.get((frame.f_code.co_filename, frame.f_lineno))
        return () if site is None else (site.name, *site.flags)
