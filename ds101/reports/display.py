"""Display a check while it runs. The problem comes first, and the points are counted afterward."""

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from ds101.labs.mistakes.outside_inputs import input_notes
from ds101.labs.polling import TimerUsage, measuring_timers
from ds101.labs.specification import Lab, Property
from ds101.processes.progress import redirect_progress
from ds101.reports.card.composition import card_of, step_card
from ds101.reports.card.model import Card, Evidence, Footer, News, Status
from ds101.reports.card.news import with_progress
from ds101.reports.interrupts import AFTER_THE_CHECK, interrupt_shown_as
from ds101.reports.report import Report
from ds101.reports.results import INVESTIGATING, SHRINKING
from ds101.reports.screens import Notebook, Terminal, open_screen
from ds101.reports.standing import points_in_open_notebook, standing, whole_tasks
from ds101.reports.step_history import record_progress

if TYPE_CHECKING:
    from ds101.labs.ladders.climb import Climb

REFRESH_INTERVAL = 0.4  # The minimum time in seconds between two progress messages.
_broken: dict[str, set[str]] = {}  # For each lab, the titles of the properties that failed their most recent check.
_points: dict[str, dict[str, int]] = {}  # For each lab, the points of each property in its most recent check.


def display_reports(
    partial_reports: Iterable[tuple[Report, Property | None]],
    *,
    pdb: int | None = None,
    verbose: bool = False,
    own_files: Sequence[str] = (),
    source: Path | None = None,
    notebook: Path | None = None,
    warning: str = "",
    lost_points: Mapping[str, int] | None = None,
) -> Report:
    """Display the card as soon as a partial report has a problem, and the points once the report is complete.

    If `pdb` is given, the report must be about a replay, and `pdb` is entered at that event after the card.
    With `verbose`, the ladders and the whole report follow. The advice on submitting names `own_files`,
    and the `notebook` that receives the code of a starter file.
    The steps are compared with the previous check of `source`, which by default is where the solution is defined.
    A `warning` says that the solution is older than its cells. `lost_points` overrides the points of earlier checks.
    """
    with open_screen(warning) as screen:
        live = _LiveCheck(screen, source)
        with redirect_progress(live.show_message), measuring_timers(live.timer_usage):
            try:
                for report, current in partial_reports:
                    live.update(replace(report, current=current, verbose=verbose))
                    if current is None:
                        break  # The solution stays loaded until the caller closes the iterator.
            except BaseException:
                live.abandon()
                raise
            report = live.finish(own_files, notebook, lost_points or {})
    if pdb is not None:
        with interrupt_shown_as(AFTER_THE_CHECK):
            report.enter_pdb(pdb)
    return report


def display_ladder(lab: Lab, climb: "Climb", warning: str = "") -> None:
    """Display a ladder that no graded checks follow."""
    with open_screen(warning) as screen:
        screen.show_card(with_progress(step_card(lab, climb), climb, record_progress(lab, climb)))
        screen.show_footer(Footer(f"{climb.working} of {len(climb.ladder.steps)} steps work (not graded)"))


class _LiveCheck:
    """What a running check has shown. Once its card is final, only the points change."""

    def __init__(self, screen: Notebook | Terminal, source: Path | None) -> None:
        self._screen = screen
        self._source = source
        self._news: News | None = None  # This is set if the latest edit has completed a ladder.
        self._report: Report | None = None
        self._climbs: tuple[Climb, ...] = ()
        self._parts: dict[str, object] = {}  # The parts of all tasks so far.
        self._input_notes: tuple[str, ...] = ()
        self.timer_usage = TimerUsage()
        self._card: Card | None = None  # the final card
        self._stub: Card | None = None  # The card of the first untouched task, for which any failure takes precedence.
        self._explained: Report | None = None  # The report at the time when its first failure was analyzed.
        self._shown_at = 0.0

    def update(self, report: Report) -> None:
        if report.climbs:
            self._add_climb(report)
            return
        previous = self._report
        if not report.parts.keys() <= self._parts.keys():
            self._parts |= report.parts
            self._input_notes = input_notes(report.lab, self._parts)
        polling_note = self.timer_usage.note(report.lab.name)
        report = replace(report, input_notes=self._input_notes, polling_note=polling_note)
        report = self._report = replace(report, failed_before=_failed_before(report), climbs=self._climbs)
        has_only_stubs = not any(climb.is_complete for climb in self._climbs)
        if self._stub and has_only_stubs and all(map(report.awaits_steps, report.asked)):
            self._settle(self._stub)
        if report.first and self._explained is None:
            self._show_failure(report)
        if previous is None or len(report.findings) != len(previous.findings) or polling_note != previous.polling_note:
            self._shown_at = 0.0
        self.show_message(report.progress_message)

    def show_message(self, message: str) -> None:
        if self._report is None or self._report.is_complete or time.monotonic() - self._shown_at < REFRESH_INTERVAL:
            return
        report = replace(self._report, progress_message=message)
        if self._card is None and not report.first:
            self._screen.show_draft(card_of(report))
        self._screen.show_progress(report)
        self._shown_at = time.monotonic()

    def finish(self, own_files: Sequence[str], notebook: Path | None, lost_points: Mapping[str, int]) -> Report:
        report = self._report
        assert report is not None
        if (early := self._explained) is not None:
            findings = report.findings | {early.first: early.findings[early.first]}
            report = replace(report, findings=findings, debugger=early.debugger, why_no_leads=early.why_no_leads)
        if not report.replayed:  # One run says nothing about a whole task.
            _broken[report.lab.name] = _broken_in_other_cells(report) | report.broken
        tasks = whole_tasks(report)
        if len(tasks) == 1 and len(report.asked) < len(report.lab.properties):
            report = replace(report, task=tasks[0])
        earlier = {**_record_points(report), **lost_points}
        lab_points = standing(report, earlier, own_files, notebook) if tasks else None
        if self._card is None:
            self._settle(self._stub if self._stub and not report.problem else card_of(report, standing=lab_points))
        report = replace(report, card=self._card, completes_lab=bool(lab_points and lab_points.is_lab_complete))
        self._screen.show_points(report, lab_points)
        return report

    def abandon(self) -> None:
        """Keep the problem on the screen, if one has been found, but without a score."""
        report = self._report
        if self._card is None and report is not None and report.first:
            self._settle(card_of(report, Evidence() if report.progress_message == SHRINKING else None))
        self._screen.abandon(keep_card=self._card is not None)

    def _add_climb(self, report: Report) -> None:
        self._climbs = report.climbs
        self._shown_at = 0.0
        climb = report.climbs[-1]
        progress = record_progress(report.lab, climb, self._source)
        if climb.is_complete and progress and progress.before not in (None, progress.reached):
            self._news = News(Status.WORKS, f"Every step of `{climb.ladder.part}` works now.")
        elif climb is report.climb_in_progress:
            self._settle(with_progress(step_card(report.lab, climb), climb, progress))
        elif not (climb.is_complete or self._card or self._stub):
            self._stub = step_card(report.lab, climb)

    def _show_failure(self, report: Report) -> None:
        if report.progress_message == SHRINKING:
            self._announce(report, self._screen.show_draft)
            return
        if report.can_be_debugged and not report.mistake:
            self._announce(replace(report, progress_message=INVESTIGATING), self._screen.show_head)
            report = report.investigated(leads=report.verbose)
        self._explained = report
        self._settle(card_of(report))

    def _announce(self, report: Report, show: Callable[[Card], None]) -> None:
        """Show the headline and the hint of a failure while its run is being prepared."""
        if self._card is None:
            card = card_of(report, Evidence(note=f"{report.progress_message.capitalize()}…"))
            show(self._with_news(card))
        self._screen.show_progress(report)

    def _settle(self, card: Card) -> None:
        if self._card is None:
            self._card = self._with_news(card)
            self._screen.show_card(self._card)

    def _with_news(self, card: Card) -> Card:
        return card if card.news or card.status is Status.WORKS else replace(card, news=self._news)


def replace_known_points(points: Mapping[str, dict[str, int]]) -> None:
    """Replace the points of all earlier checks, by lab. Only an editor can tell which code has changed since."""
    _points.clear()
    _points.update(points)


def _record_points(report: Report) -> dict[str, int]:
    """Remember the points of a check in a notebook or a script, and return all that are known for its lab."""
    if report.replayed or report.command:  # The command knows only the file that it checks.
        return {}
    points = _points.setdefault(report.lab.name, {})
    points |= report.points_to_save
    return points_in_open_notebook(report.lab.name) | points


def _broken_in_other_cells(report: Report) -> set[str]:
    return _broken.get(report.lab.name, set()) - {prop.title for prop in report.asked}


def _failed_before(report: Report) -> frozenset[str]:
    """Return the parts that failed their most recent check in other cells."""
    return frozenset(report.lab.last_part_of(report.lab.property(title)) for title in _broken_in_other_cells(report))
