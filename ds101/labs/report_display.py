"""Display a report while its checks are still running, in a notebook or in a terminal."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ds101.checks.plain_steps import rows_of
from ds101.console import printable
from ds101.host import Display, notebook_display
from ds101.labs.report import Report
from ds101.labs.specification import Property
from ds101.processes.progress import redirect_progress

if TYPE_CHECKING:
    from rich.progress import Progress

REFRESH_INTERVAL = 0.2  # The minimum time in seconds between two progress updates in a notebook.
INVESTIGATING = "looking for the steps that may have caused the failure"
ShowReport = Callable[[Report, Property | None], None]  # Receives the report and the property being checked.
_broken: dict[str, set[str]] = {}  # For each lab, the titles of the properties that failed their most recent check.


def display_reports(partial_reports: Iterable[tuple[Report, Property | None]], *, pdb: int | None = None) -> Report:
    """Display a report as it grows, which a notebook does in place and a terminal does at the end.

    A failing run is then analyzed, and a notebook also displays its debugger. If `pdb` is given, the report must be
    about a replay, and `pdb` is entered at that step instead.
    """
    latest: list[tuple[Report, Property | None]] = []

    def on_progress(message: str) -> None:
        if latest:
            show(replace(latest[-1][0], progress_message=message), latest[-1][1])

    with _display() as show, redirect_progress(on_progress):
        for partial_report, current in partial_reports:
            report = replace(partial_report, failed_before=_failed_before(partial_report))
            latest[:] = [(report, current)] if current else []
            if current is None:
                report = _finish(report, show, pdb)
            else:
                show(report, current)
    return report


def _finish(report: Report, show: ShowReport, pdb: int | None) -> Report:
    """Display the complete report, and then add the leads and the debugger. The solution must still be loaded."""
    if not report.replayed:  # One run says nothing about a whole task.
        _broken[report.lab.name] = _broken_in_other_cells(report) | report.broken
    if pdb is None and report.can_be_debugged:
        show(replace(report, progress_message=INVESTIGATING), None)
        try:
            report = report.investigated()
        except KeyboardInterrupt:  # The check itself is complete.
            show(report, None)
            raise
    show(report, None)
    if report.debugger and (display := notebook_display()):
        display(report.debugger)
    if pdb is not None:
        report.enter_pdb(pdb)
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
        elif not (
            current is None or report.findings != previous.findings or report.first != previous.first or _is_due(report)
        ):
            return
        else:
            handle.update(report)
        previous, shown_at = report, time.monotonic()

    def _is_due(report: Report) -> bool:
        return not report.has_picture and time.monotonic() - shown_at > REFRESH_INTERVAL

    return show


def _show_progress(progress: Progress) -> ShowReport:
    """Return a function that shows a progress bar with the first failure above it, and finally prints the report.

    A failure from a saved counterexample is printed in full at once, and is not repeated in the report.
    """
    task = progress.add_task("", total=None)
    announced = ""
    printed: list[str] = []
    notes_printed: int | None = None  # The number of notes in the details, once those have been printed.

    def print_new(*parts: str) -> None:
        progress.live.stop()  # A running progress bar would wrap the text and send it to standard error.
        for part in parts:
            if part and part not in printed:
                print(printable(f"\n{part}" if printed else part), flush=True)
                printed.append(part)

    def show(report: Report, current: Property | None) -> None:
        nonlocal announced, notes_printed
        if current and report.first != announced:
            announced = report.first
            if report.from_saved:
                print_new(f"{report.lab.name}: {current.display_name} is still broken.", report.details())
                notes_printed = _count_notes(report)
                progress.start()
            elif not progress.disable:
                line = f"{report.lab.property(announced).display_name}: {report.findings[announced].headline}"
                progress.console.print(line, markup=False, highlight=False)
        description = f"{current.display_name}  {report.progress_message}" if current else report.progress_message
        progress.update(task, completed=len(report.findings), total=len(report.asked), description=description)
        if current is None and report.progress_message:
            print_new(report.summary())
            progress.start()
        elif current is None:
            # The details of a saved failure are worth repeating only if the analysis has added hidden notes to them.
            is_known = notes_printed is not None and _count_notes(report) <= notes_printed
            details = "" if is_known else report.details()
            print_new(report.summary(), details, report.leads(), report.advice())

    return show


def _count_notes(report: Report) -> int:
    """Return the number of notes among the steps of the explained failure."""
    return sum(row.kind == "log" for row in rows_of(report.findings[report.first].steps))
