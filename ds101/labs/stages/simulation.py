"""The stage that runs trials in the simulation, where a seed gives the same runs on every machine."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

from ds101.checks.result import CheckResult
from ds101.labs.specification import Effort, Parts, Property
from ds101.labs.stages.base import BaseStage
from ds101.labs.stages.trial_runner import Outcome, TrialRunner, Trials
from ds101.simulation import Simulation
from ds101.trials import Run, Trial, TrialGenerator
from ds101.trials.trial import Nodes
from ds101.world.watchdog import handler_timeout

# These limits apply to each trial. Correct solutions stay well below them even in a lab's largest trials.
# Decoding 20 MB of messages already takes 1 GB of memory.
MAX_EVENTS, MAX_BYTES = 100_000, 20_000_000
# A correct but inefficient solution can exceed any limit in a large generated trial. Such a trial is abandoned early
# and does not count against the solution. A real message storm also occurs in the small trials.
LARGE_TRIAL_OPERATIONS, MAX_BYTES_IN_LARGE_TRIAL = 30, 4_000_000


@dataclass(frozen=True)
class SimulationStage(BaseStage):
    """A stage that runs trials in the simulation.

    Attributes:
        name: The stage's key, which seeds its random generator and appears in replay lines.
        nodes: Builds a node class, or a mapping from node names to classes, from the student's parts.
        trials: Generates the trials from a random generator and a size, which is 1 by default and larger in grading.
        display_name: The name that reports show. It defaults to `name`.
    """

    nodes: Callable[[Parts], Nodes]
    trials: Trials
    kind = "simulation"

    def begin(self, parts: Parts, asked: Iterable[Property], effort: Effort) -> TrialRunner:
        """Prepare the trials for one solution."""
        return TrialRunner(self, parts, asked, effort)

    def run(self, nodes: Nodes, trial: Trial) -> Run:
        """Run one trial in a new simulation."""
        max_bytes = MAX_BYTES_IN_LARGE_TRIAL if self.may_abandon(trial) else MAX_BYTES
        simulations: list[Simulation] = []

        def simulate(*arguments: Any, **options: Any) -> Simulation:
            options |= {"latency": trial.latency, "most_events": MAX_EVENTS, "most_bytes": max_bytes}
            simulations.append(Simulation(*arguments, **options))
            return simulations[0]

        with handler_timeout():
            run = trial.run_unchecked(nodes, simulate)
        # A simulation has reference cycles, so the garbage collector would otherwise have to visit every event.
        record = simulations[0]._simulated.record
        record.discard(len(record.entries))
        return run

    def may_abandon(self, trial: Trial) -> bool:
        """Return whether a solution may exceed the limits on events and bytes in this trial."""
        return isinstance(self.trials, TrialGenerator) and trial.operations > LARGE_TRIAL_OPERATIONS

    def runs(self, nodes: Callable[[], Nodes], trials: Iterator[Trial]) -> Iterator[tuple[Trial, Outcome]]:
        """Yield each trial with a function that runs it."""
        for trial in trials:
            yield trial, partial(self._build_and_run, nodes, trial)

    def _build_and_run(self, nodes: Callable[[], Nodes], trial: Trial) -> Run:
        return self.run(nodes(), trial)

    def confirmed(self, _: Property, __: Nodes, ___: Trial, answer: CheckResult) -> CheckResult:
        """Return a failure unchanged, because the load on the machine cannot affect a simulation."""
        return answer
