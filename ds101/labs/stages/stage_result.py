"""The result of one stage for one property."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ds101.checks.result import CheckResult
from ds101.errors import MessageStorm
from ds101.labs.stages.crash_results import HANDLER_RETURNS
from ds101.trials import Evidence, Run
from ds101.verdict import Verdict


@dataclass(frozen=True, slots=True)
class Failure:
    """A violation, with everything that is needed to explain it later.

    Attributes:
        stage: The stage that found the violation.
        source: The failing trial, or the `Violation` that the model checker reported. It is None if the model checker
            could not start.
        result: The result of the check.
        run: The run of the trial, if there was one.
    """

    stage: Any
    source: Any
    result: CheckResult
    run: Run | None = None

    @property
    def origin(self) -> tuple[str, str] | None:
        """The stage's key and the encoded run, or None for a run on real processes, which is not repeatable."""
        if self.stage.kind == "simulation":
            return self.stage.name, self.source.line()
        if self.stage.kind == "orders":
            return self.stage.name, "" if self.source is None else self.source.schedule
        return None

    @property
    def is_slow(self) -> bool:
        """True after a stuck handler or a message storm, which would take seconds to reproduce."""
        flooded = self.run is not None and isinstance(self.run.error, MessageStorm)
        return flooded or self.result.rule == HANDLER_RETURNS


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
    """

    held: int = 0
    unexercised: str = ""
    undecided: str = ""
    truncated: bool = False
    failure: Failure | None = None
    coverage: str = ""
    evidence: Evidence | None = None
    warning: str = ""

    def record(self, result: CheckResult) -> None:
        """Record a run that did not break the property."""
        if result.verdict is Verdict.HOLDS:
            self.held += 1
        else:
            self.unexercised = result.headline
