"""The stage in which many clients keep retrying at once. A run that fails there is busy until its deadline."""

from __future__ import annotations

from dataclasses import dataclass

from ds101.checks.result import CheckResult
from ds101.labs.stages.base import Trials
from ds101.labs.stages.builder import StageBuilder
from ds101.labs.stages.simulation import SimulatedFailure, SimulationStage
from ds101.trials import Run, Trial
from ds101.trials.trial import Nodes


@dataclass(frozen=True)
class LoadStage(SimulationStage):
    """A stage whose limits let a store that never replies reach its deadline.

    Steady traffic that still exceeds them costs no points, but traffic that keeps growing is a storm.
    """

    max_events = 300_000

    def may_abandon(self, _: Trial) -> bool:
        """Return False, because a store that stalls under load could otherwise hide that in a storm."""
        return False

    def failure(self, trial: Trial, result: CheckResult, run: Run | None) -> SimulatedFailure:
        """Return the failure of a trial."""
        return _LoadFailure(self, super().failure(trial, result, run).source, result, run)


@dataclass(frozen=True)
class _LoadFailure(SimulatedFailure):
    """A failure that is shown as it was found. Each further run would be slow, and would need most of the clients."""

    def shrink(self, *_: object) -> None:  # type: ignore[override]
        return None

    def _slow_run(self, _: Nodes, run: Run) -> Run:
        return run


def load_stage(builder: StageBuilder, trials: Trials) -> LoadStage:
    """Return the stage for an adversary whose clients retry together."""
    scenario = "many retrying clients"
    display_name = builder.display_format.format(scenario)
    return LoadStage(f"{builder.subject}, {scenario}", builder.nodes, trials, display_name=display_name, since="1.5")
