"""The results of a check: each property's verdict, the points, and the failure that a report explains."""

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ds101.checks.result import CheckResult
from ds101.host import IN_BROWSER
from ds101.introspection.source_location import format_location
from ds101.labs.replays.outcome import ReplayOutcome, outcome_of
from ds101.labs.ruled_out import RuledOut, ruled_out_in
from ds101.labs.specification import Lab, Parts, Property
from ds101.reports.step_credit import MINIMUM_TITLE, StepCredit
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.labs.ladders.climb import Climb

FOLLOW_LADDER = "The graded checks stopped at a `raise NotYet`. Continue with the steps above."
LEFTOVER = "Delete the leftover `raise NotYet`."
IF_UNFINISHED = "If the function is not finished yet, write the rest in place of that line."
INVESTIGATING = "looking for the events that may have caused the failure"
SHRINKING = "shrinking the counterexample"  # Until this progress message ends, the first failure is not final.
POINTS_KEY = "ds101_points"  # A saved output has the points of each property under this key of its metadata.


@dataclass(frozen=True)
class Results:
    """The results of checking a solution, which may still be incomplete.

    Attributes:
        lab: The lab's specification.
        asked: The properties that were selected, in the order of the specification.
        findings: The results so far, keyed by each property's title (not its display name).
        first: The title of the first property that was found to be broken.
        replayed: Whether the report is about a single replayed run.
        progress_message: A progress message, which is empty once the report is complete.
        runs: The number of runs so far, in a lab whose parts are nodes.
        failed_before: The parts that failed an earlier check which this report does not repeat.
        practice: Whether the check ran in a browser, and therefore without real processes.
        parts: The solution in which the first failure was found.
        from_saved: Whether the first failure came from a saved counterexample.
        is_first_showing: Whether no earlier report has explained that counterexample, as after a background search.
        saves: Whether this check saves its counterexamples, so that the last one can be replayed.
        climbs: The results of the tasks' ladders.
        current: The property that is being checked, in a report that is being displayed.
        unshown_climbs: The results of ladders that count for points, but that the report does not show.
        unscored: The titles of the properties whose parts rely on library code. Their tasks earn nothing for steps.
    """

    lab: Lab
    asked: tuple[Property, ...]
    findings: dict[str, CheckResult] = field(default_factory=dict)
    first: str = ""
    replayed: bool = False
    progress_message: str = ""
    runs: int = 0
    failed_before: frozenset[str] = frozenset()
    practice: bool = IN_BROWSER
    parts: Parts = field(default_factory=dict, compare=False)
    from_saved: bool = False
    is_first_showing: bool = field(default=False, kw_only=True)
    saves: bool = False
    climbs: "tuple[Climb, ...]" = field(default=(), compare=False)
    current: Property | None = field(default=None, compare=False, kw_only=True)
    unshown_climbs: "tuple[Climb, ...]" = field(default=(), compare=False, kw_only=True)
    unscored: frozenset[str] = field(default=frozenset(), kw_only=True)

    def __bool__(self) -> bool:
        """Return whether every property holds. Like a `CheckResult`, raise `Inconclusive` if that is unknown.

        A replay is true unless the property is still broken.
        """
        if self.outcome:
            return self.outcome is not ReplayOutcome.STILL_BROKEN
        verdicts = {self.verdict_of(asked) for asked in self.asked}
        return not self.broken and bool(Verdict.HOLDS if verdicts == {Verdict.HOLDS} else Verdict.INCONCLUSIVE)

    @property
    def points(self) -> int:
        """The total points of the properties that hold, with any partial credit for steps."""
        return sum(self.points_by_title.values()) + self.step_points

    @property
    def points_by_title(self) -> dict[str, int]:
        """The points that each selected property has earned."""
        return {prop.title: prop.points if self.verdict_of(prop) is Verdict.HOLDS else 0 for prop in self.asked}

    @property
    def points_to_save(self) -> dict[str, int]:
        """The points of each property, and the minimum of each task whose steps count. `total_points` adds them up."""
        return self.points_by_title | {MINIMUM_TITLE.format(each.task): each.minimum for each in self.step_credits}

    @property
    def step_points(self) -> int:
        """The points that the steps add to those of the properties."""
        return sum(map(self.gain_from, self.step_credits))

    @property
    def step_credits(self) -> list[StepCredit]:
        """The credit of each task whose steps have been run and count."""
        outcomes: dict[int, list[bool]] = {}
        for climb in (*self.climbs, *self.unshown_climbs):
            outcomes.setdefault(self.lab.task_number(climb.ladder.part), []).extend(climb.outcomes)
        return [
            StepCredit(task, sum(works), len(works), self._worth(task))
            for task, works in outcomes.items()
            if works and self._steps_count(task)
        ]

    def gain_from(self, credit: StepCredit) -> int:
        """Return the points by which a task's minimum exceeds those of its properties."""
        return max(0, credit.minimum - self._earned(credit.task))

    def can_gain_from_steps(self, task: int) -> bool:
        """Return whether a task would have more points if all of its steps worked."""
        return self._steps_count(task) and self._earned(task) < self._worth(task) // 2

    def _steps_count(self, task: int) -> bool:
        titles = {prop.title for prop in self.lab.properties if self.task_of(prop) == task}
        return titles <= self.findings.keys() - self.unscored

    def _worth(self, task: int) -> int:
        return sum(prop.points for prop in self.asked if self.task_of(prop) == task)

    def _earned(self, task: int) -> int:
        points = self.points_by_title
        return sum(points[prop.title] for prop in self.asked if self.task_of(prop) == task)

    @property
    def max_points(self) -> int:
        """The maximum number of points."""
        return sum(prop.points for prop in self.asked)

    @property
    def broken(self) -> frozenset[str]:
        """The titles of the broken properties."""
        return frozenset(title for title, finding in self.findings.items() if finding.verdict is Verdict.BROKEN)

    @property
    def ruled_out(self) -> dict[str, RuledOut]:
        """The lab's rule for each property that is broken only because the solution uses a ruled-out technique."""
        return {title: rule for title, finding in self.findings.items() if (rule := ruled_out_in(finding))}

    @property
    def failed(self) -> frozenset[str]:
        """The parts whose tasks have a broken property."""
        return frozenset(self.lab.last_part_of(prop) for prop in self.asked if prop.title in self.broken)

    def verdict_of(self, prop: Property) -> Verdict | None:
        """Return a property's verdict, or None if it has not been checked yet."""
        return self.findings[prop.title].verdict if prop.title in self.findings else None

    @property
    def explained(self) -> Property | None:
        """The property that is explained in full: the first broken one, or else an inconclusive or replayed one."""
        if self.first:
            return next(prop for prop in self.asked if prop.title == self.first)
        if self.progress_message:
            return None
        for verdict in (Verdict.BROKEN, Verdict.INCONCLUSIVE):
            for prop in self.asked:
                if self.verdict_of(prop) is verdict:
                    return prop
        return self.asked[0] if self.replayed and self.findings else None

    @property
    def is_complete(self) -> bool:
        """Whether the check has ended."""
        return self.current is None and not self.progress_message and len(self.findings) >= len(self.asked)

    def task_of(self, prop: Property) -> int:
        """Return the number of a property's task."""
        return self.lab.task_number(self.lab.last_part_of(prop))

    def climb_of(self, task: int) -> "Climb | None":
        """Return the results of a task's ladder, if that was run."""
        return next((climb for climb in self.climbs if self.lab.task_number(climb.ladder.part) == task), None)

    @property
    def climb_in_progress(self) -> "Climb | None":
        """The first ladder that the student has begun and not finished. Its next step is the problem on the card."""
        unfinished = (climb for climb in self.climbs if not climb.is_complete)
        return next((climb for climb in unfinished if climb.working or not climb.results[0].to_do), None)

    @property
    def shown_climb(self) -> "Climb | None":
        """The ladder whose step is on the card. An untouched one is shown only if there is no other problem."""
        unfinished = (climb for climb in self.climbs if not climb.is_complete and not self.problem)
        return self.climb_in_progress or next(unfinished, None)

    @property
    def shown_task(self) -> int:
        """The number of the task whose problem is on the card, or 0 if there is no problem."""
        if climb := self.shown_climb:
            return self.lab.task_number(climb.ladder.part)
        return self.task_of(self.problem) if self.problem else 0

    def awaits_steps(self, prop: Property) -> bool:
        """Return whether a card would show a step instead of this property's failure."""
        climb = self.climb_in_progress or self.climb_of(self.task_of(prop))
        return climb is not None and not climb.is_complete

    @property
    def failures(self) -> list[Property]:
        """The broken properties and then the inconclusive ones, except those that have only reached a stub."""
        verdicts = (Verdict.BROKEN, Verdict.INCONCLUSIVE)
        lost = (prop for verdict in verdicts for prop in self.asked if self.verdict_of(prop) is verdict)
        return [prop for prop in lost if not self.findings[prop.title].to_do]

    @property
    def problem(self) -> Property | None:
        """The property that a card explains, unless it shows a step."""
        if self.first:
            return self.explained
        candidates = (*self.failures, self.explained) if self.is_complete else ()
        return next((prop for prop in candidates if prop and not self.awaits_steps(prop)), None)

    @property
    def has_replay_line(self) -> bool:
        """Whether the report explains a failure that can be repeated."""
        finding = self.findings.get(self.first)
        return finding is not None and not finding.to_do and bool(finding.replay)

    @property
    def can_be_debugged(self) -> bool:
        """Whether the report explains a failing run of nodes."""
        return self.has_replay_line and "stages" in self.lab.property(self.first).data and self.has_picture

    @property
    def outcome(self) -> ReplayOutcome | None:
        """The outcome of a replay, or None if the report is about a whole check or is incomplete."""
        return next(map(outcome_of, self.findings.values()), None) if self.replayed else None

    @property
    def has_picture(self) -> bool:
        """True if the report already shows a diagram of a counterexample."""
        return bool(self.first) and self.findings[self.first].draw is not None

    @property
    def todo(self) -> str:
        """The student's next step if a part has not been written yet, and otherwise an empty string."""
        explained = self.explained
        finding = self.findings[explained.title] if explained else None
        if finding is None or not finding.to_do:
            return ""
        from ds101.reports.excerpts import leftover_named_in  # A check that passes never needs it.

        if line := leftover_named_in(finding.headline, self.parts):
            return f"{LEFTOVER}\n    {format_location((*line, '<module>'))}\n  {IF_UNFINISHED}"
        # The graded checks may have reached another stub than the next step, and a student needs one instruction.
        return finding.headline if all(climb.is_complete for climb in self.climbs) else FOLLOW_LADDER
