"""`ds101 check`: check each task of a notebook or a Python file where the file does, and combine the reports."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

from ds101.console import printable
from ds101.errors import Mistake
from ds101.labs.checking import Task, reports_on, select
from ds101.labs.export_solution import serialize_solution
from ds101.labs.report import Report
from ds101.labs.report_display import display_reports
from ds101.labs.specification import Effort, Lab, Property
from ds101.labs.submission import Loader, loading


def check_file(lab: str, path: Path, only: str, effort: Effort) -> bool:
    """Print the report on a file, followed by the statements that failed or were skipped.

    Returns:
        Whether every selected property holds. A task that is missing counts only if the file also has an error.

    Raises:
        Mistake: If the file cannot be read or defines none of the lab's parts, or if the property does not exist.
    """
    with loading(path, lab) as loader:
        wanted = select(loader.lab, loader.lab.parts, only, effort)
        report = display_reports(_combined_reports(loader, wanted, effort))
    for error in loader.errors:
        print(printable(f"Warning: {error}"), file=sys.stderr)
    if loader.skipped:
        print(printable(f"Not run: {'; '.join(loader.skipped)}."), file=sys.stderr)
    lost_a_task = bool(loader.errors) and len(report.asked) < len(wanted)
    return report.points == report.max_points and not lost_a_task


def _combined_reports(
    loader: Loader, wanted: tuple[Property, ...], effort: Effort
) -> Iterator[tuple[Report, Property | None]]:
    """Yield the partial reports on all tasks so far, and finally the complete report paired with None."""
    earlier = Report(loader.lab, (), replayed=bool(effort.replay))
    with closing(loader.tasks()) as tasks:
        for task in tasks:
            remaining = [prop for prop in wanted if prop not in earlier.asked]
            asked = tuple(prop for prop in _checked_by(loader.lab, task) if prop in remaining)
            if not asked:
                continue
            serialize_solution(task.parts)  # A solution that cannot be exported cannot be graded.
            for report, current in reports_on(loader.lab, task.parts, asked, effort, explain=not earlier.first):
                if current is not None:
                    yield _combine(earlier, report), current
            earlier = _combine(earlier, report)
            if len(earlier.asked) == len(wanted):
                break
    if not earlier.asked:
        missing = dict.fromkeys(name for prop in wanted for name in prop.needs if name not in task.parts)
        raise Mistake(" ".join([f"The file does not define {', '.join(missing)}.", *loader.errors[:1]]))
    yield earlier, None


def _checked_by(lab: Lab, task: Task) -> list[Property]:
    return [prop for prop in select(lab, task.parts, task.only, Effort()) if task.parts.keys() >= set(prop.needs)]


def _combine(earlier: Report, later: Report) -> Report:
    asked = tuple(prop for prop in later.lab.properties if prop in earlier.asked or prop in later.asked)
    findings = earlier.findings | later.findings
    first = earlier.first or later.first
    return replace(later, asked=asked, findings=findings, first=first, runs=earlier.runs + later.runs)
