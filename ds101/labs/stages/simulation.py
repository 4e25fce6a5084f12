"""The stage that runs trials in the simulation, where a seed gives the same runs on every machine."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, ClassVar

from ds101.checks.result import CheckResult
from ds101.errors import MessageStorm
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.replays.outcome import not_applicable
from ds101.labs.specification import Effort, Parts, Property
from ds101.labs.stages.base import Outcome, TrialStage
from ds101.labs.stages.crash_results import TRAFFIC_RULES
from ds101.labs.stages.explanations.explain_failure import (
    MAX_EVENTS_TO_SHRINK,
    TrialFailure,
    explain_run,
    relevant_part,
    with_violation,
)
from ds101.labs.stages.explanations.long_waits import beginning_of_stall, shown_stall
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.limits.event_limits import LabSimulation, RunTooLongError
from ds101.labs.stages.model_check import explored_stages
from ds101.labs.stages.trial_runner import TrialRunner, check_run, checked_up_to_violation
from ds101.simulation import Simulation
from ds101.trace import Trace
from ds101.trials import Counterexample, Run, ShrinkRules, Trial, TrialGenerator
from ds101.trials.counterexample import shrink_failure
from ds101.trials.evaluation import Check
from ds101.trials.shrinking.shrink_budget import ShrinkBudget
from ds101.trials.trial import Nodes, trial_from
from ds101.world.faults import TimedLink
from ds101.world.watchdog import handler_timeout

# These limits apply to each trial. event_limits.py explains which events count.
# Decoding 20 MB of messages already takes 1 GB of memory.
MAX_EVENTS, MAX_BYTES = 100_000, 20_000_000
# A correct but inefficient solution can exceed any limit in a large generated trial. Such a trial is abandoned
# early, and `TrialRunner` decides whether the other trials are enough for a pass.
LARGE_TRIAL_OPERATIONS, MAX_BYTES_IN_LARGE_TRIAL = 30, 4_000_000
TOO_MUCH_TRAFFIC = "Your code produces too much traffic in this trial for it to be checked."


@dataclass(frozen=True)
class SimulationStage(TrialStage):
    """A stage that runs trials in the simulation.

    Attributes:
        name: The stage's key, which seeds its random generator and appears in replay lines.
        nodes: Builds a node class, or a mapping from node names to classes, from the student's parts.
        trials: Generates the trials from a random generator and a size, which multiplies their number.
        display_name: The name that reports show. It defaults to `name`.
        abandons_scripts: Whether an adversary's trial that exceeds the limits on traffic is left out instead of failed.
        limits_traffic: Whether the task states a limit on messages for these trials. Otherwise, a trial that is merely
            too long for a solution's steady traffic is abandoned.
        abandons_early: Whether a large generated trial has a lower limit on bytes, which saves time and memory.
    """

    abandons_scripts: bool = field(default=True, kw_only=True, compare=False, repr=False)
    limits_traffic: bool = field(default=False, kw_only=True, compare=False, repr=False)
    abandons_early: bool = field(default=True, kw_only=True, compare=False, repr=False)
    kind = "simulation"
    event_limit_factor: ClassVar[int] = 1

    @property
    def simulated(self) -> SimulationStage:
        """This stage itself."""
        return self

    def begin(self, parts: Parts, asked: Iterable[Property], effort: Effort) -> TrialRunner:
        """Prepare the trials for one solution."""
        return TrialRunner(self, parts, asked, effort)

    def run(self, nodes: Nodes, trial: Trial) -> Run:
        """Run one trial in a new simulation."""
        max_bytes = MAX_BYTES_IN_LARGE_TRIAL if self.abandons_early and self._is_large(trial) else MAX_BYTES
        simulations: list[Simulation] = []

        def simulate(*arguments: Any, **options: Any) -> Simulation:
            simulations.append(self._simulation(trial, *arguments, most_bytes=max_bytes, **options))
            return simulations[0]

        with handler_timeout():
            run = trial.run_unchecked(nodes, simulate)
        # A simulation has reference cycles, so the garbage collector would otherwise have to visit every event.
        record = simulations[0]._simulated.record
        record.discard(len(record.entries))
        return run

    def _simulation(self, trial: Trial, *arguments: Any, **options: Any) -> Simulation:
        return LabSimulation(
            *arguments,
            latency=trial.latency,
            most_events=self.event_limit_factor * MAX_EVENTS,
            is_demanding=self.may_abandon(trial),
            limits_traffic=self.limits_traffic,
            **options,
        )

    def may_abandon(self, trial: Trial) -> bool:
        """Return whether a solution may exceed the limits on events and bytes in this trial, even in a storm."""
        # The adversary may wait for a whole minute, during which even ordinary heartbeats can exceed them.
        is_long_script = trial.script is not None and self.abandons_scripts
        # Timed copies add traffic that no task's limit accounts for.
        is_timed = any(isinstance(step.action, TimedLink) for step in trial.faults.steps)
        return is_long_script or is_timed or self._is_large(trial)

    def abandons(self, trial: Trial, run: Run) -> bool:
        """Return whether a run has reached a limit in a way that leaves the verdict to the other trials."""
        is_required = trial.script is not None and not self.abandons_scripts
        return super().abandons(trial, run) or (isinstance(run.error, RunTooLongError) and not is_required)

    def with_usual_limits(self, trial: Trial) -> TrialStage:
        """Return a stage that does not abandon this trial early."""
        return replace(self, abandons_early=False) if self._is_large(trial) else self

    def _is_large(self, trial: Trial) -> bool:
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

    def failure(self, trial: Trial, result: CheckResult, run: Run | None) -> SimulatedFailure:
        """Return the failure of a trial."""
        if run is None and trial.script is not None:  # The adversary has recorded nothing.
            trial = replace(trial, script=trial.script.with_steps(()))
        return SimulatedFailure(self, trial, result, run)

    def repeat(self, prop: Property, nodes: Nodes, line: ReplayLine) -> tuple[CheckResult, Trace]:
        """Simulate a trial again, or follow the schedule to which it was shrunk."""
        check = partial(check_run, prop)
        with handler_timeout():
            if line.is_interleaving:
                run = Counterexample.replay(line.encoded_run, nodes, check).run
            else:
                trial = trial_from(line.trial, nodes)
                run = self.run_watched(nodes, trial)
                if self.abandons(trial, run):
                    return not_applicable(TOO_MUCH_TRAFFIC), run.trace
                # The check may ask about a node that shrinking removed.
                run = Counterexample(trial, check(run), run).run
            return checked_up_to_violation(prop, run)

    def repeat_for_report(self, prop: Property, nodes: Nodes, line: ReplayLine) -> tuple[CheckResult, Trace]:
        """Repeat a run. If it ends in the adversary's long wait, return the trace of only the beginning of that."""
        if prop.is_liveness and not line.is_interleaving and (trial := trial_from(line.trial, nodes)).script:
            run = self.run(nodes, trial)
            if self.abandons(trial, run):
                return not_applicable(TOO_MUCH_TRAFFIC), run.trace
            if stall := shown_stall(prop, trial, run, partial(self.run_watched, nodes)):
                return stall
        return self.repeat(prop, nodes, line)

    def run_watched(self, nodes: Nodes, trial: Trial) -> Run:
        """Run a trial within a check's limits, and record the state changes unless there are too many events."""
        world = partial(self._simulation, trial, watch=True, most_bytes=MAX_BYTES)
        with handler_timeout():
            run = trial.run_unchecked(nodes, world)
        # The changes count as events, so only a run without them can tell whether this is a flood.
        return self.run(nodes, trial) if isinstance(run.error, MessageStorm) else run


@dataclass(frozen=True)
class SimulatedFailure(TrialFailure):
    """A trial that failed in the simulation, where its seed repeats it exactly."""

    stage: SimulationStage
    runtime = Runtime.SIMULATION

    def line_to_retry(self, prop: Property, _: CheckResult) -> str:
        return "" if self.run is None else str(self.replay_line(prop))

    def is_stall_of(self, prop: Property, parts: Parts) -> bool:
        return self.is_slow and self._stall(prop, parts) is not None

    def explain(self, prop: Property, parts: Parts, result: CheckResult) -> CheckResult:
        stall = None if self._is_worth_shrinking else self._stall(prop, parts)
        if stall is None:
            return super().explain(prop, parts, result)
        violation, trace = stall
        result = replace(with_violation(result, violation), hint=violation.hint)
        classes = self.source.classes(nodes_for(self.stage, parts))
        return explain_run(prop, result, trace, self.replay_line(prop), classes)

    @property
    def _is_worth_shrinking(self) -> bool:
        return not self.is_slow and self.run is not None and len(self.run.trace) <= MAX_EVENTS_TO_SHRINK

    def _stall(self, prop: Property, parts: Parts) -> tuple[CheckResult, Trace] | None:
        if self.run is None:
            return None
        return shown_stall(prop, self.source, self.run, partial(self.stage.run_watched, nodes_for(self.stage, parts)))

    def shrink(self, prop: Property, nodes: Nodes, check: Check, budget: ShrinkBudget) -> Counterexample:
        def watched(trial: Trial) -> Run:
            if prop.is_liveness and trial.script is not None:
                run = self.run if trial is self.source and self.run else trial.run_unchecked(nodes, watch=False)
                if run.error is None and (beginning := beginning_of_stall(trial, run, watch)):
                    return beginning
            return watch(trial)

        watch = partial(Trial.run_unchecked, nodes=nodes)
        rules, shown = self._shrink_rules(prop), partial(relevant_part, prop)
        safety = not prop.is_liveness
        return shrink_failure(self.source, nodes, check, budget, rules, safety=safety, shown=shown, watched=watched)

    def _shrink_rules(self, prop: Property) -> ShrinkRules:
        """By default, permit only the interleavings that the property's model checking requires a solution to pass."""
        rules = self.stage.shrinking
        if rules.interleavings is not None:
            return rules
        reordering = [stage.options for stage in explored_stages(prop) if stage.options.get("network") != "fifo"]
        return replace(
            rules,
            interleavings=bool(reordering),
            early_timers=rules.early_timers and any(options.get("timers") != 0 for options in reordering),
        )

    def _slow_run(self, nodes: Nodes, run: Run) -> Run:
        # A flood or a huge state is shown as it was found. A stuck handler's run is short, and its changes matter.
        return run if self.result.rule in TRAFFIC_RULES else self.stage.run_watched(nodes, self.source)
