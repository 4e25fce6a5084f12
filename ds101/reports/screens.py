"""The places where a check appears while it runs: the outputs of a notebook's cell, or a terminal."""

import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field, replace
from html import escape
from typing import Any

from ds101.host import Display, notebook_display
from ds101.output.console import printable
from ds101.reports.card.composition import NOT_COUNTED, footer_of
from ds101.reports.card.html_layout import card_html, footer_html
from ds101.reports.card.metadata import card_metadata
from ds101.reports.card.model import Card, Footer
from ds101.reports.card.news import about_old_code
from ds101.reports.card.text_layout import body_text, card_text, head_text, note_text, points_text, recap_text
from ds101.reports.report import Report
from ds101.reports.results import POINTS_KEY
from ds101.reports.standing import Standing
from ds101.reports.text_layout import ladder_text
from ds101.result_metadata import SOLVED_KEY, with_time
from ds101.text import plain


@contextmanager
def open_screen(warning: str = "") -> Iterator[Notebook | Terminal]:
    """Provide the screen on which this process displays a check. A `warning` about old code leads every card."""
    if display := notebook_display():
        yield Notebook(display, warning)
    else:
        with closing(Terminal(warning)) as terminal:
            yield terminal


def print_recap(*paragraphs: str) -> None:
    """Repeat text that has probably scrolled off the screen. Redirected output does not need this."""
    if sys.stdout.isatty() and any(paragraphs):
        print(printable("\n".join(["", *filter(None, paragraphs)])), flush=True)


@dataclass(frozen=True, repr=False)
class _Output:
    """One output of a cell, with the text for a frontend that does not display HTML."""

    html: str = ""
    text: str = ""
    metadata: dict[str, Any] = field(default_factory=dict)

    def _repr_mimebundle_(self, **_: object) -> tuple[dict[str, Any], dict[str, Any]]:
        return {}, self.metadata

    def _repr_html_(self) -> str:
        return self.html

    def __repr__(self) -> str:
        return self.text


class Notebook:
    """Two outputs, the card and its footer. An update of the footer leaves the card's debugger open."""

    def __init__(self, display: Display, warning: str = "") -> None:
        self._warning = warning
        self._display = display
        self._handles: dict[str, Any] = {}
        self._card: Card | None = None
        self._footer: Footer | None = None

    def show_card(self, card: Card) -> None:
        """Show the final card in place of any draft."""
        self._show(card, is_final=True)

    def show_verdict(self, card: Card, *, is_solved: bool) -> None:
        """Show the final card of an exercise, and record its verdict. Old code solves nothing."""
        self._show(card, is_final=True, result=with_time({SOLVED_KEY: is_solved and not self._warning}))

    def show_draft(self, card: Card) -> None:
        """Show a card that will be replaced."""
        self._show(card, is_final=False)

    show_head = show_draft  # Unlike a terminal, a notebook can replace anything that it has shown.

    def show_footer(self, footer: Footer) -> None:
        """Show a footer that has no score."""
        if footer != self._footer:
            self._footer = footer
            self._update("footer", _Output(footer_html(footer), footer.points))

    def show_progress(self, report: Report) -> None:
        """Show the results so far."""
        self.show_footer(footer_of(report, self._card))

    def show_points(self, report: Report, standing: Standing | None) -> None:
        """Show the score, and store it in the output's metadata. A verbose report follows in full."""
        metadata = {} if report.replayed else with_time({POINTS_KEY: {report.lab.name: report.points_to_save}})
        html = footer_html(footer_of(report, self._card, standing))
        self._update("footer", _Output(html, points_text(report, self._card, standing), metadata))
        if report.verbose:
            ladders = ladder_text(report.lab, report.climbs)
            html = f'<pre style="white-space:pre-wrap">{escape(ladders)}</pre>{report._repr_html_()}'
            self._display(_Output(html, f"{ladders}\n\n{report.text()}".lstrip()))
            if report.debugger and report.climb_in_progress:  # Otherwise, the card has this debugger.
                self._display(report.debugger)

    def abandon(self, *, keep_card: bool) -> None:
        """Remove every sign that the check is still running."""
        if keep_card:
            self.show_footer(NOT_COUNTED)
        else:
            for name in self._handles:
                self._update(name, _Output())

    def _show(self, card: Card, *, is_final: bool, result: dict[str, Any] | None = None) -> None:
        card = about_old_code(card, self._warning)
        if is_final or card != self._card:
            self._card = card
            metadata = card_metadata(card, is_final=is_final) | (result or {})
            self._update("card", _Output(card_html(card, reveal=True), card_text(card), metadata))

    def _update(self, name: str, output: _Output) -> None:
        if name in self._handles:
            self._handles[name].update(output)
        else:
            self._handles[name] = self._display(output, display_id=True)


class Terminal:
    """Paragraphs that are printed once they are final, and below them a status that is erased again."""

    def __init__(self, warning: str = "") -> None:
        from rich.console import Console

        # The stream is fixed, because a run redirects `sys.stderr` to collect the student's output.
        self._status = Console(file=sys.stderr).status("", spinner="line", refresh_per_second=4)
        self._draft = ""
        self._recap = ""
        self._polling_note = ""
        self._warning = warning
        self._printed: list[str] = []

    def show_card(self, card: Card) -> None:
        """Print the final card, and keep its problem on the screen while the points are counted."""
        card = about_old_code(card, self._warning)
        notes = tuple(note for note in card.notes if note != self._polling_note)
        self._print(head_text(card), body_text(replace(card, notes=notes)))
        self._recap = recap_text(card)
        if self._recap:
            self._show_status("Counting points…")

    def show_verdict(self, card: Card, *, is_solved: bool) -> None:
        """Print the final card of an exercise."""
        self.show_card(card)

    def show_head(self, card: Card) -> None:
        """Print the headline and the hint of a card whose evidence is not ready."""
        self._print(head_text(about_old_code(card, self._warning)))

    def show_draft(self, card: Card) -> None:
        """Add a failure to the status, because its wording will change as the run shrinks."""
        self._draft = "" if card.properties else head_text(card)

    def show_footer(self, footer: Footer) -> None:
        """Print a footer that has no score."""
        self._print(footer.points)

    def show_progress(self, report: Report) -> None:
        """Print a new note about polling, and update the status unless the output is redirected."""
        if report.polling_note != self._polling_note:
            self._polling_note = report.polling_note
            self._print(note_text(report.polling_note))
        if report.current:
            count = f"{len(report.findings)} of {len(report.asked)} checked"
            self._show_status(f"{count} · {report.current.display_name}: {report.progress_message}")

    def show_points(self, report: Report, standing: Standing | None) -> None:
        """Print the score, or all of a verbose report."""
        if self._polling_note:  # It has already been printed.
            report = replace(report, polling_note="")
        if report.verbose:
            last_lines = "\n".join(standing.lines if standing else ())
            self._print(ladder_text(report.lab, report.climbs), report.text(), last_lines)
        else:
            self._print(points_text(report, report.card, standing))

    def abandon(self, *, keep_card: bool) -> None:
        """Replace the status with the problem, if there is one. No score has been printed."""
        self.close()
        print_recap(self._recap)

    def close(self) -> None:
        """Erase the status."""
        self._status.stop()

    def _show_status(self, progress: str) -> None:
        from rich.text import Text

        if self._status.console.is_terminal:
            status = f"{plain(progress)}\n{self._recap or self._draft}"
            self._status.update(Text(printable(status.rstrip())))
            self._status.start()

    def _print(self, *paragraphs: str) -> None:
        """Print the paragraphs that have not been printed yet."""
        self._status.update(" ")  # When it starts again, it erases as many lines as it last had.
        self._status.stop()  # A running status would send the text to standard error.
        self._draft = ""
        for paragraph in paragraphs:
            if paragraph and paragraph not in self._printed:
                text = "\n".join(map(plain, paragraph.split("\n")))
                print(printable(f"\n{text}" if self._printed else text), flush=True)
                self._printed.append(paragraph)
