"""The functions `check` and `judge`, which test a solution against a lab's properties.

`check` must be the last expression in a graded cell, because nbgrader uses the cell's value as its score.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace
from typing import Any, NamedTuple

from ds101.checks.result import CheckResult, inconclusive
from ds101.explorer.determinism import allowing_any_set_order
from ds101.labs.borrowed_code import notice_for
from ds101.labs.cases import judge_by_cases
from ds101.labs.export_solution import export_solution, is_graded, serialize_solution
from ds101.labs.isolated_call import runner_of
from ds101.labs.report import Report
from ds101.labs.report_display import display_reports
from ds101.labs.specification import DEFER, Effort, Lab, Parts, Property, find_lab
from ds101.model.attribute_names import allowing_unused_names
from ds101.processes.launcher import preload
from ds101.processes.progress import redirect_progress
from ds101.verdict import Verdict

_recorded: ContextVar[dict[str, list[Task]] | None] = ContextVar("recorded", default=None)  # The calls, by lab.


class Task(NamedTuple):
    """The arguments of one call of `check` that select its properties."""

    parts: Parts
    only: str = ""


def judge(
    lab: str,
    *solution: Any,
    only: str = "",
    seed: int = 1,
    size: int = 1,
    replay: str = "",
    worlds: frozenset[str] = frozenset(),
    seeds: int = 1,
) -> Report:
    """Check a solution and return the report without displaying it.

    By default, every property whose required parts are in `solution` is checked.

    Args:
        lab: The lab's name, such as "lab01".
        *solution: The functions and classes that the tasks ask for, in any order.
        only: Restricts the check to one property, given by its display name or title, or to one task, given by the
            name of its part.
        seed: The random seed that selects the runs. Grading uses its own seeds.
        size: A multiplier for the number of runs. Grading uses 2.
        replay: A replay line from a report. If it is given, only that run is performed.
        worlds: The kinds of stage to run in a lab whose parts are nodes: "orders" (model checking), "simulation" or
            "processes". By default, all of them run.
        seeds: The number of consecutive seeds, starting at `seed`, to use for simulated runs and test cases.

    Returns:
        The complete report.

    Raises:
        Mistake: If the lab, a part or the property does not exist, or if `seeds` is less than 1.
    """
    with redirect_progress(lambda _: None):
        *_, last = reports(lab, *solution, only=only, effort=Effort(seed, size, replay, worlds, seeds))
    return last[0]


def check(
    lab: str, *solution: Any, only: str = "", seed: int = 1, size: int = 1, replay: str = "", seeds: int = 1
) -> int:
    """Check a solution, display the report as results arrive, and return the points earned.

    During grading, this function exports the solution instead, and the judge checks it in a separate process. In a
    browser, it leaves out the stages on real processes and labels the points as practice.

    Args:
        lab: The lab's name, such as "lab01".
        *solution: The functions and classes that the tasks ask for, in any order.
        only: Restricts the check to one property, given by its display name or title, or to one task, given by the
            name of its part.
        seed: The random seed that selects the runs. Grading uses its own seeds.
        size: A multiplier for the number of runs. Grading uses 2.
        replay: A replay line from a report. If it is given, only that run is performed.
        seeds: The number of consecutive seeds, starting at `seed`, to use for simulated runs and test cases.

    Returns:
        The total points of the properties that hold.

    Raises:
        Mistake: If the lab, a part or the property does not exist, if `seeds` is less than 1, or if the solution
            cannot be pickled or is too large to submit.
    """
    specification, effort = find_lab(lab), Effort(seed, size, replay, seeds=seeds)
    parts = specification.parts_among(solution)
    if (recorded := _recorded.get()) is not None:
        recorded[specification.name].append(Task(parts, only))
        return 0
    if is_graded():
        export_solution(specification, parts)
        return 0
    serialize_solution(parts)  # Students must find out before they submit if their solution cannot be exported.
    return show_report(lab, *solution, only=only, effort=effort).points


@contextmanager
def recording_checks(lab: Lab) -> Iterator[list[Task]]:
    """Make `check` test nothing, and collect its calls for this lab instead."""
    recorded: dict[str, list[Task]] = defaultdict(list)
    token = _recorded.set(recorded)
    try:
        yield recorded[lab.name]
    finally:
        _recorded.reset(token)


def show_report(lab: str, *solution: Any, only: str, effort: Effort) -> Report:
    """Check a solution, and display the report."""
    return display_reports(reports(lab, *solution, only=only, effort=effort))


def reports(lab: str, *solution: Any, only: str = "", effort: Effort) -> Iterator[tuple[Report, Property | None]]:
    """Yield the partial report after each step, together with the property that is being checked.

    The first failure is explained as soon as it is found, before the remaining properties are checked. The last item is
    the complete report, paired with None.
    """
    specification = find_lab(lab)
    parts = specification.parts_among(solution)
    yield from reports_on(specification, parts, select(specification, parts, only, effort), effort)


def reports_on(
    specification: Lab, parts: Parts, asked: tuple[Property, ...], effort: Effort, explain: bool = True
) -> Iterator[tuple[Report, Property | None]]:
    """Yield the partial reports on these properties, as `reports` does. Only `explain` shrinks the first failure."""
    if specification.judging is judge_by_cases and runner_of(*parts.values()):
        preload(runner_of.__module__)  # The parts run in a sandbox, so no local process needs the lab's code.
    elif specification.judging is judge_by_cases or _may_start_nodes(effort):
        for module in dict.fromkeys(prop.check.__module__ for prop in asked):
            preload(module)  # This also loads the lab's own node classes, so that node processes start quickly.
    evaluator = specification.judging(parts, asked, effort)
    findings: dict[str, CheckResult] = {}
    first = ""
    borrowed = notice_for(parts.values(), specification.name)

    def report(progress: str = "") -> Report:
        return Report(specification, asked, dict(findings), first, bool(effort.replay), progress, evaluator.runs)

    waiting = deque((prop, evaluator.judge(prop)) for prop in asked)
    while waiting:
        prop, steps = waiting.popleft()
        if prop.title in findings:
            continue
        try:
            while (progress := _advance(steps)) != DEFER:
                yield report(progress), prop
        except StopIteration as stop:
            findings[prop.title] = _unscored(stop.value, borrowed) if borrowed else stop.value
        else:
            waiting.append((prop, steps))
            continue
        if findings[prop.title].to_do:
            # The part has not been written yet, so its other properties get the same result without being checked.
            same_parts = (other.title for other in asked if other.needs == prop.needs)
            findings |= {title: findings[prop.title] for title in same_parts if title not in findings}
        if explain and not first and findings[prop.title].verdict is Verdict.BROKEN:
            first = prop.title
            yield report("shrinking the counterexample"), prop
            with accepting_any_design():
                findings[first] = evaluator.explain(prop, findings[first])
    yield report(), None


def _may_start_nodes(effort: Effort) -> bool:
    """Return whether a check in stages may use real processes. Otherwise, it does not need the supervisor."""
    return ": real " in effort.replay if effort.replay else not effort.worlds or "processes" in effort.worlds


def _unscored(result: CheckResult, notice: str) -> CheckResult:
    """Return the result for a solution that borrows library code, which cannot show that a property holds."""
    if result.verdict is Verdict.HOLDS:
        result = inconclusive("This property is not scored, because the solution relies on library code.")
    return replace(result, note=notice)


@contextmanager
def accepting_any_design() -> Iterator[None]:
    """Turn off the library's checks for likely slips in a protocol's own tests, which a correct solution can fail."""
    with allowing_unused_names(), allowing_any_set_order():
        yield


def _advance(steps: Iterator[str]) -> str:
    with accepting_any_design():
        return next(steps)


def select(lab: Lab, parts: Collection[str], only: str, effort: Effort) -> tuple[Property, ...]:
    """Return the properties that a check of these parts covers."""
    if effort.replay:
        titles = [prop.title for prop in lab.properties if effort.replay.startswith(f"{prop.title} ")]
        return (lab.property(max(titles, key=len, default=effort.replay)),)
    if only and only not in lab.parts:
        return (lab.property(only),)
    checkable = (prop for prop in lab.properties if set(prop.needs) <= set(parts))
    return tuple(prop for prop in checkable if only in ("", lab.last_part_of(prop)))
