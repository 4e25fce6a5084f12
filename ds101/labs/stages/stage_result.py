"""The result of one stage for one property."""

from abc import ABC, abstractmethod
from dataclasses import dataclass, replace
from typing import ClassVar

from ds101.checks.result import CheckResult
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.required_evidence import RequiredEvidence
from ds101.labs.specification import Parts, Property, Stage
from ds101.labs.stages.crash_results import SLOW_FAILURES
from ds101.trace import Trace
from ds101.trials import Evidence, Run
from ds101.verdict import Verdict


@dataclass(frozen=True)
class Failure(ABC):
    """A violation, with everything that is needed to explain it later. Each kind of stage has a subclass.

    Attributes:
        stage: The stage that found the violation.
        source: What the stage needs to repeat the run.
        result: The result of the check.
        run: The run of the trial, if there was one.
        runtime: Where the run took place.
    """

    stage: Stage
    source: object
    result: CheckResult
    run: Run | None = None
    runtime: ClassVar[Runtime]

    @property
    @abstractmethod
    def encoded_run(self) -> str:
        """The trial or the schedule, as it appears in a replay line."""

    @abstractmethod
    def trace(self, prop: Property, /) -> Trace | None:
        """Return the events of the run, or None if there is no run or the property shows only its headline."""

    @abstractmethod
    def explain(self, prop: Property, parts: Parts, result: CheckResult, /) -> CheckResult:
        """Add the steps and the diagram of a short failing run to the result. This can take a few seconds."""

    @abstractmethod
    def line_to_retry(self, prop: Property, result: CheckResult, /) -> str:
        """Return the line that a later check can try first, or an empty string. `result` is the one reported."""

    def is_stall_of(self, _: Property, __: Parts, /) -> bool:
        """Return whether the run reached a limit on traffic while it was failing this liveness property."""
        return False

    @property
    def origin(self) -> tuple[str, str] | None:
        """The stage's key and the encoded run, or None if the run is not repeatable."""
        return self.stage.name, self.encoded_run

    def replay_line(self, prop: Property) -> ReplayLine:
        """Return the line that repeats the run as it was found."""
        return ReplayLine(prop.title, self.stage.name, self.runtime, self.encoded_run)

    def with_evidence(self, prop: Property) -> CheckResult:
        """Return the result with its origin, trace and replay line, without the cost of shrinking the run."""
        result = replace(self.result, origin=self.origin)
        trace = self.trace(prop)
        if result.to_do or trace is None:
            return result
        return replace(result, trace=trace, replay=str(self.replay_line(prop)))

    @property
    def is_slow(self) -> bool:
        """True after a stuck handler, a message storm or too much data, which would take seconds to reproduce."""
        return self.result.rule in SLOW_FAILURES


@dataclass(slots=True)
class StageResult:
    """The evidence that a stage has collected about a property so far.

    Attributes:
        held: The number of runs or searches in which the property was exercised and held.
        unexercised: The reason why the latest inconclusive run did not exercise the property.
        undecided: The reason why the stage could not reach any verdict.
        truncated: Whether the search stopped before it had explored every state.
        failure: The violation, if one was found.
        coverage: A description of how much was checked, such as "5 runs (random faults)".
        evidence: What the trials of a simulation exercised, once all of them have passed.
        warning: A mistake in the stage's own definition, which does not affect the verdict.
        note: The latest remark with which a run held, such as a measurement.
        missed_aim: The sentence for the report if most of the trials did not reach their situation.
        ruled_out: The first run that broke the property only by using a technique that the lab rules out.
        sought: The task's required evidence that some run could have shown, each by its message.
        shown: The required evidence that some run did show.
    """

    held: int = 0
    unexercised: str = ""
    undecided: str = ""
    truncated: bool = False
    failure: Failure | None = None
    coverage: str = ""
    evidence: Evidence | None = None
    warning: str = ""
    missed_aim: str = ""
    ruled_out: Failure | None = None
    note: str = ""
    sought: tuple[str, ...] = ()
    shown: tuple[str, ...] = ()

    def record(self, result: CheckResult) -> None:
        """Record a run that did not break the property."""
        if result.verdict is Verdict.HOLDS:
            self.held += 1
            self.note = result.note or self.note
        else:
            self.unexercised = result.headline

    def look_for(self, required: RequiredEvidence, run: Run) -> None:
        """Record whether a run shows some required evidence, unless an earlier run already has."""
        if required.missing in self.shown or not required.applies_to(run):
            return
        if required.missing not in self.sought:
            self.sought += (required.missing,)
        if run.analysis(required.is_shown):
            self.shown += (required.missing,)
