"""What a report says: its heading, its notes, the explanation of one failure, and what to do next.

Only the first failure is explained, because it often causes the others. Every other property that does not hold gets
its reason, and `findings` keeps its trace and its replay line. The card and the layouts arrange these pieces.
"""

from dataclasses import dataclass, field, replace
from textwrap import shorten
from typing import TYPE_CHECKING, NamedTuple

from ds101 import __version__
from ds101.checks.render import VERDICT_SYMBOLS
from ds101.checks.result import CheckResult
from ds101.labs.field_rules import Malformed
from ds101.labs.replays.outcome import ReplayOutcome
from ds101.labs.replays.text import LAST
from ds101.labs.specification import Property
from ds101.reports.calls import Calls
from ds101.reports.prerequisites import prerequisite_hint
from ds101.reports.results import Results
from ds101.reports.symbols import NEUTRAL_SYMBOL, UNCHECKED_SYMBOL
from ds101.text import counted, join_names
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.debugger import Debugger

MAX_REASON_LENGTH = 300  # characters
PRACTICE_NOTE = (
    "This is a practice score from simulation and model checking only. The checks on real processes were not run, "
    "because a browser cannot start processes. Grading includes them, and it uses other seeds."
)
MISSED_AIMS_NOTE = "The check therefore tested less than it should. This costs no points."


class Remark(NamedTuple):
    """A note or a tip, which may end in a call or a command."""

    text: str
    call: str = ""

    @property
    def marked_up(self) -> str:
        """The remark with its call between backticks."""
        return f"{self.text}: `{self.call}`" if self.call else self.text

    @property
    def plain(self) -> str:
        """The remark with a bare call, which can be pasted."""
        return f"{self.text}:  {self.call}" if self.call else self.text


@dataclass(frozen=True)
class ReportContent(Results):
    """The results of checking a solution, in words.

    Attributes:
        command: The shell command that checks the solution, or an empty string outside `ds101 check`.
        debugger: The debugger for the explained failure, with its leads, once that has been analyzed.
        why_no_leads: The message that replaces the leads if the analysis has none.
        verbose: Whether the user has asked for everything, even if one message explains the failure.
        task: The number of the task that the heading names, or 0 if it names none.
        input_notes: The notes about the system clock and random generators, in a report that is displayed.
        polling_note: The note about a timer that slows down the check, in a report that is displayed.
    """

    command: str = ""
    debugger: "Debugger | None" = field(default=None, compare=False)
    why_no_leads: str = ""
    verbose: bool = False
    task: int = 0
    input_notes: tuple[str, ...] = field(default=(), kw_only=True)
    polling_note: str = field(default="", kw_only=True)

    def __post_init__(self) -> None:
        if self.verbose:  # A harmless leftover line must not hide the explanation of another bug.
            whole = {title: each.undiagnosed for title, each in self.findings.items() if each.undiagnosed is not None}
            object.__setattr__(self, "findings", {**self.findings, **whole})

    @property
    def mistake(self) -> str:
        """The message that replaces the whole report if the failure is a plain mistake, or else an empty string."""
        explained = self.explained
        if self.verbose or explained is None or not self.findings[explained.title].brief:
            return ""
        return self.findings[explained.title].headline

    @property
    def heading(self) -> str:
        """The first line, which has the score once every property of a whole check has a verdict."""
        if self.replayed:
            return f"{self.lab.name}: replay of one run"
        if len(self.findings) < len(self.asked):
            return f"{self.lab.name}: checking"
        task = f" for Task {self.task}" if self.task else ""
        practice = " (practice)" if self.practice else ""
        return f"{self.lab.name}: {self.points} of {self.max_points} points{task}{practice}"

    @property
    def release_label(self) -> str:
        """The release whose checks gave the score, or an empty string if the points do not count."""
        return f"ds101 {__version__}" if self.lab.graded and not self.replayed else ""

    @property
    def labeled_heading(self) -> str:
        """The heading of a check. The grader reads its release to explain why a saved score differs."""
        return " · ".join(filter(None, (self.heading, self.release_label)))

    @property
    def credit_notes(self) -> list[str]:
        """A sentence for each task whose steps have raised its points."""
        return [
            f"With {credit.working} of {credit.steps} steps working, "
            f"Task {credit.task} earns {counted(credit.minimum, 'point')} as partial credit."
            f"{self._unticked_steps_note(credit.task)}"
            for credit in self.step_credits
            if self.gain_from(credit)
        ]

    def _unticked_steps_note(self, task: int) -> str:
        """Explain why a task's credit counts more steps than its list marks as working."""
        return "".join(
            f" That includes step {index + 1}, which is marked only once step {earlier + 1} works."
            for climb in (*self.climbs, *self.unshown_climbs)
            if self.lab.task_number(climb.ladder.part) == task
            for index, earlier in climb.premature.items()
        )

    @property
    def practice_note(self) -> str:
        """The note that a score from a browser is incomplete, or an empty string elsewhere."""
        return PRACTICE_NOTE if self.practice and self.lab.graded and not self.replayed else ""

    @property
    def processes_note(self) -> str:
        """The sentence about the processes that the check ran over TCP, or an empty string if it ran none."""
        # Restarts and repeated attempts depend on timing, and one solution must get one report.
        count = sum(finding.processes for finding in self.findings.values())
        if count == 1:
            return "This check ran your code as an operating-system process, over TCP."
        return f"This check ran at least {count} operating-system processes over TCP." if count else ""

    @property
    def missed_aims_note(self) -> str:
        """The note that most trials of some stages did not reach their situation, or an empty string."""
        if not all(climb.is_complete for climb in self.climbs):
            return ""  # An unfinished solution cannot be expected to reach them.
        sentences = dict.fromkeys(sentence for finding in self.findings.values() for sentence in finding.missed_aims)
        return " ".join([*sentences, MISSED_AIMS_NOTE]) if sentences else ""

    @property
    def passing(self) -> tuple[Property, ...]:
        """The properties that hold. One replayed run does not show that."""
        return tuple(prop for prop in self.asked if self.verdict_of(prop) is Verdict.HOLDS and not self.replayed)

    @property
    def not_passing(self) -> tuple[Property, ...]:
        """The other properties, including those that have not been checked yet. A ladder stands for those to do."""
        passing = self.passing
        to_do = {title for title, finding in self.findings.items() if finding.to_do and self.climbs}
        return tuple(prop for prop in self.asked if prop not in passing and prop.title not in to_do)

    @property
    def notes(self) -> tuple[str, ...]:
        """The notes that accompany the verdicts, without duplicates."""
        return tuple(remark.marked_up for remark in self.remarks())

    def remarks(self, *, for_card: bool = False) -> list[Remark]:
        """Return the notes. A card leaves out those that do not change what to do next."""
        shown = self.ruled_out.get(self.explained.title) if self.explained and not self.climb_in_progress else None
        remarks = [Remark(rule.statement) for rule in self.ruled_out.values() if rule != shown]
        remarks += map(Remark, self.input_notes)
        remarks.append(Remark(self.polling_note))
        remarks += [Remark(finding.note) for finding in self.findings.values()]
        if self.outcome not in (None, ReplayOutcome.STILL_BROKEN):
            remarks.append(Remark("One run proves little. Run the whole check", self.calls(self.asked[0]).check()))
        else:
            if not for_card:
                remarks.append(Remark(self.common_cause))
            failed = self.failed | self.failed_before
            for prop in self.asked:
                if self.verdict_of(prop) in (None, Verdict.HOLDS) or prop.title in self.ruled_out:
                    continue
                if for_card and self.task_of(prop) != self.shown_task:
                    continue
                climb = self.climb_of(self.task_of(prop))
                has_own_note = climb is not None and climb.prerequisite is not None
                if not self.findings[prop.title].to_do and not has_own_note:
                    remarks.append(Remark(prerequisite_hint(self.lab, self.lab.last_part_of(prop), failed)))
        remarks.append(Remark(self.missed_aims_note))
        if not for_card:  # A card appears before the points, so these go into its footer.
            remarks += map(Remark, self.credit_notes)
        return [remark for remark in dict.fromkeys(remarks) if remark.text]

    @property
    def common_cause(self) -> str:
        """The note that one bug may have broken several properties."""
        bugs = self.broken - self.ruled_out.keys()
        failures = [prop for prop in self.asked if prop.title in bugs and not self.findings[prop.title].to_do]
        if len(failures) < 2 or self.explained not in failures or not self.first:
            return ""
        origin = self.findings[self.first].origin
        together = [prop.display_name for prop in failures if origin and self.findings[prop.title].origin == origin]
        if len(together) < 2:
            return "One bug often breaks several properties. Fix the explained failure first, and then check again."
        names = join_names(map(repr, together))
        return f"One run broke {names}, so one bug is the likely cause. The earliest violation is explained."

    @property
    def tips(self) -> tuple[str, ...]:
        """The ways to examine and repeat the failure, which follow the explanation."""
        return tuple(tip.marked_up for tip in self.suggestions())

    def suggestions(self) -> list[Remark]:
        """Return the tips, each with its call."""
        if not self.first or self.explained is None:
            return []
        calls = self.calls(self.explained)
        tips = []
        if self.debugger and self.command and self.saves:
            tips.append(Remark("To debug the run in a browser", calls.check(replay=LAST, debugger="run.html")))
        if step := self.step_for_pdb:
            if self.saves:
                tips.append(Remark(f"To stop in pdb at event {step}", calls.check(replay=LAST, pdb=step)))
            elif self.replayed:
                tips.append(
                    Remark(f"To stop in pdb at event {step}, replay this run with `{calls.options(pdb=step)}`.")
                )
        if self.can_replay_last:
            tips.append(Remark("To repeat only this run after you change your code", calls.check(replay=LAST)))
        if self.saves and self.from_saved:
            tips.append(Remark("To discard the saved counterexamples and search again", calls.check(fresh=True)))
        return tips

    @property
    def can_replay_last(self) -> bool:
        """Whether the explained failure has been saved, so that it can be repeated without its replay line."""
        return self.saves and (self.has_replay_line or self.from_saved)

    @property
    def step_for_pdb(self) -> int | None:
        """The number of the first lead's event, or None if there is no lead or `pdb` cannot run here."""
        if self.debugger and self.debugger.leads and not self.practice:
            return self.debugger.leads[0].step.number
        return None

    def explanation(self, prop: Property) -> CheckResult:
        """Return a checked property's result with its statement, its hint and the call that reproduces it."""
        finding = self.findings[prop.title]
        if isinstance(finding.evidence, Malformed):
            finding = replace(finding, rule=finding.evidence.rule)
        calls = self.calls(prop)
        call = calls.replay(finding.replay) if finding.replay else calls.check(only=prop.display_name)
        # The property's hint is about its protocol, and would lead away from a plain mistake.
        general_hint = "" if finding.brief else prop.hint
        hint = finding.rule.hint if finding.rule else finding.hint or general_hint
        # A stock hint guesses at the cause of a stall, and the facts may contradict it.
        return replace(finding, sentence=prop.sentence, hint="" if finding.stall else hint, replay=call)

    def reason_of(self, prop: Property) -> str:
        """Return the reason why a property does not hold, on one line, unless the report explains it in full."""
        finding = self.findings.get(prop.title)
        if finding is None or finding.verdict is Verdict.HOLDS or finding.to_do or prop.title in self.ruled_out:
            return ""
        if self.explained and finding.headline == self.findings[self.explained.title].headline:
            return ""
        source = f" Found after {finding.looked}." if finding.looked and finding.verdict is Verdict.BROKEN else ""
        return shorten(finding.headline, MAX_REASON_LENGTH, placeholder=" …") + source

    def symbol_of(self, prop: Property) -> str:
        """Return the symbol for a property. A replay that does not fail gets a neutral one."""
        finding = self.findings.get(prop.title)
        if finding is None or finding.to_do:
            return UNCHECKED_SYMBOL
        if self.replayed and finding.verdict is not Verdict.BROKEN:
            return NEUTRAL_SYMBOL
        return VERDICT_SYMBOLS[finding.verdict]

    def symbol_beside_name(self, prop: Property) -> str:
        """Return the symbol for a property's name. A ruled-out technique breaks a lab's rule, and not the property."""
        return NEUTRAL_SYMBOL if prop.title in self.ruled_out else self.symbol_of(prop)

    def status_of(self, prop: Property, separator: str = "/") -> str:
        """Return a property's points or the outcome of the replay, or an empty string if it has not been checked."""
        finding = self.findings.get(prop.title)
        if finding is None:
            return ""
        if finding.to_do:
            return "to do"
        if self.outcome:
            return self.outcome.value
        points = f"{self.points_by_title[prop.title]}{separator}{prop.points}"
        return f"{points}, blocked by a lab rule" if prop.title in self.ruled_out else points

    def calls(self, prop: Property) -> Calls:
        """Return the ways to check a property's parts again."""
        return Calls(prop.lab, prop.needs or self.lab.parts, self.command)
