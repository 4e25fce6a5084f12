"""Display a report while its checks are still running, in a notebook or in a terminal."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ds101.console import printable
from ds101.host import Display, notebook_display
from ds101.labs.report import Report
from ds101.labs.specification import Property
from ds101.processes.progress import redirect_progress

if TYPE_CHECKING:
    from rich.progress import Progress

REFRESH_INTERVAL = 0.2  # The minimum time in seconds between two progress updates in a notebook.
ShowReport = Callable[[Report, Property | None], None]  # Receives the report and the property being checked.
_broken: dict[str, set[str]] = {}  # For each lab, the titles of the properties that failed their most recent check.


def display_reports(partial_reports: Iterable[tuple[Report, Property | None]]) -> Report:
    """Display a report as it grows, which a notebook does in place and a terminal does at the end."""
    latest: list[tuple[Report, Property | None]] = []

    def on_progress(message: str) -> None:
        if latest:
            show(replace(latest[-1][0], progress_message=message), latest[-1][1])

    with _display() as show, redirect_progress(on_progress):
        for partial_report, current in partial_reports:
            report = replace(partial_report, failed_before=_failed_before(partial_report))
            show(report, current)
            latest[:] = [(report, current)]
    _broken[report.lab.name] = _broken_in_other_cells(report) | report.broken
    return report


def _broken_in_other_cells(report: Report) -> set[str]:
    return _broken.get(report.lab.name, set()) - {prop.title for prop in report.asked}


def _failed_before(report: Report) -> frozenset[str]:
    """Return the parts that failed their most recent check in other cells."""
    return frozenset(report.lab.last_part_of(report.lab.property(title)) for title in _broken_in_other_cells(report))


@contextmanager
def _display() -> Iterator[ShowReport]:
    """Provide a function that displays partial reports, suited to a notebook or a terminal."""
    if display := notebook_display():
        yield _show_in_place(display)
        return
    from rich.console import Console
    from rich.progress import Progress

    console = Console(stderr=True)
    with Progress(console=console, transient=True, disable=not console.is_terminal) as progress:
        yield _show_progress(progress)


def _show_in_place(display: Display) -> ShowReport:
    """Return a function that keeps one notebook output up to date.

    Once the report contains a diagram, only new results trigger an update, so that the user can study it undisturbed.
    """
    handle: Any = None
    previous: Report | None = None
    shown_at = 0.0

    def show(report: Report, current: Property | None) -> None:
        nonlocal handle, previous, shown_at
        if previous is None:
            handle = display(report, display_id=True)
        elif not (current is None or report.findings != previous.findings or _is_due(report)):
            return
        else:
            handle.update(report)
        previous, shown_at = report, time.monotonic()

    def _is_due(report: Report) -> bool:
        return not report.has_picture and time.monotonic() - shown_at > REFRESH_INTERVAL

    return show


def _show_progress(progress: Progress) -> ShowReport:
    """Return a function that shows a progress bar with the first failure above it, and finally prints the report."""
    task = progress.add_task("", total=None)
    announced = ""

    def show(report: Report, current: Property | None) -> None:
        nonlocal announced
        if current and report.first != announced and not progress.disable:
            announced = report.first
            line = f"{report.lab.property(announced).display_name}: {report.findings[announced].headline}"
            progress.console.print(line, markup=False, highlight=False)
        description = f"{current.display_name}  {report.progress_message}" if current else ""
        progress.update(task, completed=len(report.findings), total=len(report.asked), description=description)
        if current is None:
            progress.stop()
            print(printable(report.text()))

    return show
