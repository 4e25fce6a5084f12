"""The report that `judge` returns and `check` displays, with the ways to examine its failure."""

from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from ds101.checks.render import text_of
from ds101.errors import Mistake
from ds101.labs.specification import Property
from ds101.reports import html_layout, text_layout
from ds101.reports.card.composition import card_of
from ds101.reports.card.model import Card
from ds101.reports.content import ReportContent
from ds101.text import plain

if TYPE_CHECKING:
    from ds101.debugger import Debugger
    from ds101.live import Player


@dataclass(frozen=True, repr=False)
class Report(ReportContent):
    """The results of checking a solution, as text and as HTML, with the ways to examine a failure.

    Attributes:
        card: The card that was shown, if the report has been displayed.
        completes_lab: Whether the displayed report found that every task has full points.
    """

    card: Card | None = field(default=None, compare=False, kw_only=True)
    completes_lab: bool = field(default=False, compare=False, kw_only=True)

    @property
    def step_for_pdb(self) -> int | None:
        """The number of the event that the card shows, which need not be the first lead."""
        first_lead = super().step_for_pdb
        if self.debugger is None or self.practice or self.shown_climb:
            return first_lead
        shown = (self.card or card_of(self)).evidence.debugger
        return shown.leads[0].step.number if shown and shown.leads else first_lead

    def play(self) -> "Player":
        """Animate the run that the report explains.

        Returns:
            A player that opens at the end of the run.

        Raises:
            Mistake: If the report has no trace to play.
        """
        from ds101.live import Player  # A graded notebook never needs it.

        explained = self.explained
        trace = self.findings[explained.title].trace if explained else None
        if trace is None:
            raise Mistake("This report does not show a run of nodes, so there is nothing to play.")
        return Player(trace, from_end=True)

    def debug(self) -> "Debugger":
        """Return the debugger for the failure that the report explains, which can take a few seconds.

        Raises:
            Mistake: If the report does not show a failing run of nodes.
        """
        debugger = self.investigated().debugger
        if debugger is None:
            raise Mistake("This report does not show a failing run of nodes, so there is nothing to debug.")
        return debugger

    def enter_pdb(self, step: int) -> None:
        """Repeat the run that the report shows, and enter `pdb` at the beginning of one of its events.

        Raises:
            Mistake: If the report does not show a simulated run of nodes, or if the run has no such event.
        """
        prop = self.explained
        if prop is None or "stages" not in prop.data or self.findings[prop.title].trace is None:
            raise Mistake("This report does not show a run of nodes, so there is no event to stop at.")
        from ds101.labs.stages.investigation import stop_in_replay

        stop_in_replay(prop, self.parts, self.findings[prop.title].replay, step)

    def investigated(self, *, leads: bool = True) -> Report:
        """Return the report with the leads and the debugger, if it explains a failing run of nodes.

        With `leads=False`, the slow search for leads is skipped if the failure names its event.
        """
        if self.debugger is not None or not self.can_be_debugged:
            return self
        # A check that passes never needs these.
        from ds101.labs.stages.investigation import investigate
        from ds101.reports.card.focus import named_focus

        prop = self.lab.property(self.first)
        is_located = None if leads else named_focus
        finding, debugger, why = investigate(prop, self.parts, self.findings[self.first], is_located)
        return replace(self, findings=self.findings | {self.first: finding}, debugger=debugger, why_no_leads=why)

    def text(self) -> str:
        """Return the whole report as plain text, or only the message if the failure is a plain mistake."""
        parts = [self.mistake] if self.mistake else [self.summary(), self.details(), self.leads(), self.advice()]
        progress = f"  {self.progress_message} ..." if self.progress_message else ""
        return "\n\n".join(filter(None, (*parts, progress)))

    def summary(self) -> str:
        """Return the first part of the text: the heading, a line for each property, and the notes."""
        return text_layout.summary(self)

    def details(self) -> str:
        """Return the second part of the text, which explains one result in full. It may be empty."""
        if self.todo or self.explained is None:
            return f"  {self.todo}" if self.todo else ""
        printed = self.findings[self.explained.title].printed if self.verbose else None
        output = [plain(f"  Printed{node and f' by {node}'}:  {line}") for node, line in printed or ()]
        return "\n".join([self.explain(self.explained), *output])

    def leads(self) -> str:
        """Return the third part of the text, which lists the events to look at first. It may be empty."""
        if self.why_no_leads:
            return f"  {self.why_no_leads}"
        return self.debugger.leads_as_text() if self.debugger else ""

    def advice(self) -> str:
        """Return the last part of the text, which says what the student can do next. It may be empty."""
        return "\n".join(f"  {tip.plain}" for tip in self.suggestions())

    def explain(self, prop: Property) -> str:
        """Return the full result of one checked property as plain text, with its counterexample if it is broken."""
        finding = self.findings[prop.title]
        return finding.headline if finding.to_do else text_of(self.explanation(prop), self.symbol_of(prop))

    def __repr__(self) -> str:
        return self.text()

    def _repr_html_(self) -> str:
        return html_layout.without_debugger(self)
