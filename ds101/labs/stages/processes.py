"""The stage that runs trials on real processes, with TCP sockets, SIGKILL, SIGSTOP and network partitions."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace

from ds101.checks.result import CheckResult, inconclusive
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.specification import Effort, Parts, Property
from ds101.labs.stages.attribution import MACHINE_ERRORS, machine_error
from ds101.labs.stages.base import Outcome, TrialStage
from ds101.labs.stages.explanations.explain_failure import TrialFailure, with_violation
from ds101.labs.stages.jitter import JitterProbe
from ds101.labs.stages.parallel import run_in_parallel, run_on_cluster
from ds101.labs.stages.simulation import SimulationStage
from ds101.labs.stages.trial_runner import TrialRunner, check_run, checked_up_to_violation, run_trial
from ds101.trace import Trace
from ds101.trials import Counterexample, Run, Trial
from ds101.trials.evaluation import Check, evaluate
from ds101.trials.shrinking.shrink_budget import ShrinkBudget
from ds101.trials.trial import Nodes, trial_from
from ds101.verdict import Verdict

MAX_CONFIRMATION_ATTEMPTS = 3  # A trial with a missed deadline is repeated until the machine keeps up.
MAX_FAULT_LAG = 0.25  # Seconds per restart. Slower restarts prolong the faults, so a solution may have backed off.
REPRODUCTION_SEEDS = 50  # The number of seeds to try when reproducing a failure in the simulation.
REPRODUCED = "This failure occurred on real processes. The run below reproduces it in the simulation."
NOT_REPRODUCED = "This failure occurred on real processes and could not be reproduced in simulation. It may not recur."


@dataclass(frozen=True)
class ProcessStage(TrialStage):
    """A stage that runs trials with each node in its own process.

    Attributes:
        name: The stage's key, which seeds its random generator and appears in replay lines.
        nodes: Builds the node classes from the student's parts.
        trials: Generates the trials from a random generator and a size.
        slack: The largest scheduling delay, in seconds, at which a missed deadline still counts against the solution.
            Choose a fraction of the lab's own deadlines.
        display_name: The name that reports show. It defaults to `name`.
    """

    slack: float = 0.05
    kind = "processes"
    real_time = True

    @property
    def simulated(self) -> SimulationStage:
        """The stage that runs the same trials in the simulation, where they can be repeated and shrunk."""
        return SimulationStage(self.name, self.nodes, self.trials, shrinking=self.shrinking)

    def begin(self, parts: Parts, asked: Iterable[Property], effort: Effort) -> TrialRunner:
        """Prepare the trials for one solution. They run in wall-clock time, so only the first seed is used."""
        return TrialRunner(self, parts, asked, replace(effort, seeds=1, failed_seeds=()))

    def run(self, nodes: Nodes, trial: Trial) -> Run:
        """Run one trial on a new cluster."""
        return run_on_cluster(trial, nodes)

    def may_abandon(self, _: Trial) -> bool:
        """Return False, because every trial on real processes must finish."""
        return False

    def runs(self, nodes: Callable[[], Nodes], trials: Iterator[Trial]) -> Iterator[tuple[Trial, Outcome]]:
        """Run the trials in parallel, and yield each one with a function that returns its run."""
        all_trials = list(trials)
        for trial, future in zip(all_trials, run_in_parallel(nodes, all_trials), strict=True):
            yield trial, future.result

    def confirmed(self, one: Property, nodes: Nodes, trial: Trial, answer: CheckResult) -> CheckResult:
        """Confirm a failure. A missed deadline counts only if it recurs while the machine is keeping up."""
        if not one.is_liveness:
            return answer
        for _ in range(MAX_CONFIRMATION_ATTEMPTS):
            try:
                with JitterProbe(self.slack) as probe:
                    run = run_trial(self, lambda: nodes, trial)
            except MACHINE_ERRORS as error:  # The probe's own processes failed.
                raise machine_error(str(error)) from error
            result = check_run(one, run)
            lag = _fault_lag(trial, run)
            if result.verdict is not Verdict.BROKEN or run.error or (probe.within_slack and lag <= MAX_FAULT_LAG):
                return result
        return inconclusive(
            "Deadlines were missed on real processes, but this machine was too busy to tell why: the check's own "
            f"processes were up to {1000 * max(probe.max_delay, lag):.0f} ms late. "
            "Close other programs and check again."
        )

    def failure(self, trial: Trial, result: CheckResult, run: Run | None) -> ProcessFailure:
        """Return the failure of a trial."""
        return ProcessFailure(self, trial, result, run)

    def repeat(self, prop: Property, nodes: Nodes, line: ReplayLine) -> tuple[CheckResult, Trace]:
        """Run a trial on real processes again, unless the line is that of its reproduction in the simulation."""
        if line.runtime is Runtime.SIMULATION:
            return self.simulated.repeat(prop, nodes, line)
        trial = trial_from(line.trial, nodes)
        run = run_trial(self, lambda: nodes, trial)
        if run.error is None and (result := check_run(prop, run)).verdict is Verdict.BROKEN:
            # A busy machine can make a correct solution miss a deadline.
            result = self.confirmed(prop, nodes, trial, result)
            if result.verdict is not Verdict.BROKEN:
                return result, run.trace
        return checked_up_to_violation(prop, run)


def _fault_lag(trial: Trial, run: Run) -> float:
    """Return how late the last fault ended, in seconds per restart, because each restart postpones the later events."""
    planned = max((step.at for step in trial.faults.steps), default=0.0)
    restarts = sum(event.kind == "restart" for event in run.trace)
    return (run.last_fault_at - planned) / max(1, restarts)


@dataclass(frozen=True)
class ProcessFailure(TrialFailure):
    """A trial that failed on real processes. It can be shrunk only if some seed reproduces it in the simulation."""

    stage: ProcessStage
    runtime = Runtime.PROCESSES

    @property
    def origin(self) -> None:
        return None

    def line_to_retry(self, prop: Property, result: CheckResult) -> str:
        is_reproduced = result.replay and ReplayLine.parse(prop, result.replay).runtime is Runtime.SIMULATION
        return result.replay if is_reproduced else ""

    def shrink(self, prop: Property, nodes: Nodes, check: Check, budget: ShrinkBudget) -> Counterexample | None:
        reserve = budget.work / 2  # The search for a seed leaves half of the budget for shrinking.
        for seed in range(REPRODUCTION_SEEDS):
            if budget.is_spent or budget.work < reserve:
                break
            trial = replace(self.source, seed=seed)
            run = budget.run(trial, nodes, watch=False)
            if run is not None and evaluate(check, run).verdict is Verdict.BROKEN:
                return self.stage.simulated.failure(trial, self.result, run).shrink(prop, nodes, check, budget)
        return None

    def _shrunk_result(self, result: CheckResult, violation: CheckResult) -> CheckResult:
        return with_violation(result, violation, REPRODUCED)

    def _unshrunk_result(self, result: CheckResult, check: Callable[[], CheckResult]) -> CheckResult:
        return with_violation(result, check(), NOT_REPRODUCED)
