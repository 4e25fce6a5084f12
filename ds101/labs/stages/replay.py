"""Repeat a run from its replay line, in the simulation, on real processes or in the model checker."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ds101.checks.result import CheckResult
from ds101.errors import MessageStorm, Mistake, NodeError
from ds101.explorer import replay
from ds101.explorer.schedule import ImpossibleStep, MalformedSchedule
from ds101.host import IN_BROWSER
from ds101.labs.replay_line import INVALID_LINE
from ds101.labs.replay_outcome import not_applicable
from ds101.labs.specification import Parts, Property
from ds101.labs.stages.attribution import HarnessError
from ds101.labs.stages.crash_results import explain_crash
from ds101.labs.stages.explain_failure import explain_run, simulate_again
from ds101.labs.stages.harness_nodes import nodes_for
from ds101.labs.stages.model_check import view_adapter
from ds101.labs.stages.trial_runner import check_run, run_trial
from ds101.model.crashes import node_error
from ds101.trace import Trace
from ds101.trials import Counterexample
from ds101.trials.trial import Trial, trial_from
from ds101.trials.truncation import truncate_at_violation
from ds101.verdict import Verdict
from ds101.world.watchdog import handler_timeout

NO_PROCESSES = "This line replays a run on real processes, which a browser cannot start."
TOO_MUCH_TRAFFIC = "Your code produces too much traffic in this large trial for it to be checked, which is allowed."


@dataclass(frozen=True)
class Replay:
    """A run that a replay line describes, ready to be repeated with one solution.

    Attributes:
        prop: The property that the run broke.
        stage: The stage that the run belongs to.
        nodes: The nodes of that stage.
        runtime: "day" for the simulation, "real" for real processes, or "order" for the model checker.
        encoded_run: The encoded trial or schedule.
    """

    prop: Property
    stage: Any
    nodes: Any
    runtime: str
    encoded_run: str

    @property
    def is_interleaving(self) -> bool:
        """Whether the run is a sequence of steps without times, as opposed to a trial with a seed."""
        return self.runtime == "order" or " " in self.encoded_run

    def trial(self) -> Trial:
        """Decode the trial, unless the runtime is the model checker."""
        return trial_from(self.encoded_run.partition(" ")[0], self.nodes)

    def perform(self) -> tuple[CheckResult, Trace]:
        """Repeat the run, and return the property's result with the trace, which ends at a safety violation.

        A handler that is stuck in an infinite loop is interrupted, which crashes its node.

        Raises:
            Mistake: If the encoded run is malformed, or one of its steps is not possible with these nodes.
            HarnessError: If a run on real processes could not be completed.
        """
        if self.runtime == "real":
            return self._perform_trial()
        with handler_timeout():
            return self._perform_schedule() if self.runtime == "order" else self._perform_trial()

    def _perform_trial(self) -> tuple[CheckResult, Trace]:
        check = partial(check_run, self.prop)
        if self.runtime == "real":
            run = run_trial(self.stage, lambda: self.nodes, self.trial())
            if run.error is None and (result := check(run)).verdict is Verdict.BROKEN:
                # A busy machine can make a correct solution miss a deadline.
                result = self.stage.confirmed(self.prop, self.nodes, self.trial(), result)
                if result.verdict is not Verdict.BROKEN:
                    return result, run.trace
        elif self.is_interleaving:
            run = Counterexample.replay(self.encoded_run, self.nodes, check).run
        else:
            trial = self.trial()
            run = simulate_again(self.stage, self.nodes, trial)
            if isinstance(run.error, MessageStorm) and self.stage.may_abandon(trial):
                return not_applicable(TOO_MUCH_TRAFFIC), run.trace
            run = Counterexample(trial, check(run), run).run  # The check may ask about a node that shrinking removed.
        if run.trace.timed and not self.prop.data.get("liveness"):
            run = truncate_at_violation(run, check)
        return check(run), run.trace

    def _perform_schedule(self) -> tuple[CheckResult, Trace]:
        stage = self.stage
        network = stage.options.get("network", "set")
        replayed = replay(self.nodes, self.encoded_run, stage.n, clients=stage.clients, network=network)
        check = self.prop.data.get("model_check", self.prop.check)
        view = view_adapter(self.nodes, stage.n)(replayed.view)
        result = explain_crash(node_error(replayed.crash)) if replayed.crash else replace(check(view), hint="")
        return result, replayed.trace


def parse_replay(prop: Property, parts: Parts, line: str) -> Replay:
    """Return the run that a replay line describes.

    Raises:
        Mistake: If the line is malformed or does not belong to this property.
    """
    rest = line.removeprefix(prop.title).strip()
    stages: Sequence[Any] = prop.data["stages"]
    for stage in stages:
        for name, settings in {stage.name: {}, **stage.former_stages}.items():
            runtime, _, encoded_run = rest.removeprefix(f"{name}: ").partition(" ")
            if rest.startswith(f"{name}: ") and runtime in ("day", "real", "order"):
                nodes = nodes_for(stage, parts)
                if settings:  # The line is from an earlier release, whose stage had fixed settings.
                    encoded_trial, space, schedule = encoded_run.partition(" ")
                    encoded_run = f"{trial_from(encoded_trial, nodes, settings).line()}{space}{schedule}"
                return Replay(prop, stage, nodes, runtime, encoded_run)
    raise Mistake(INVALID_LINE)


def replay_run(prop: Property, parts: Parts, line: str) -> CheckResult:
    """Repeat the run that a replay line describes, and return the property's result with the steps of the run.

    Raises:
        Mistake: If the line is malformed or does not belong to this property.
    """
    return replace(_explained(parse_replay(prop, parts, line)), replay=line)


def replay_with_changed_code(prop: Property, parts: Parts, line: str) -> CheckResult:
    """Repeat a run like `replay_run`, but return a result even if the solution can no longer perform it.

    Raises:
        Mistake: If the line is malformed or does not belong to this property.
    """
    parsed = parse_replay(prop, parts, line)
    if parsed.runtime != "order":
        try:
            parsed.trial()
        except Mistake:  # `read_replay_line` has verified the trial's checksum.
            reason = "The clients of this run send a request that your code does not know."
            return replace(not_applicable(reason), replay=line)
    try:
        result = _explained(parsed)
    except ImpossibleStep as error:
        result = _up_to_impossible_step(parsed, error)
    except MalformedSchedule:
        raise
    except (Mistake, NodeError) as error:
        # The model checker has rules of its own, which do not apply to a solution in a stage that runs trials.
        is_allowed = parsed.runtime == "day" and parsed.is_interleaving
        result = not_applicable(str(error)) if is_allowed else explain_crash(error)
    return replace(result, replay=line)


def _explained(parsed: Replay) -> CheckResult:
    if parsed.runtime == "real" and IN_BROWSER:
        return not_applicable(NO_PROCESSES)
    try:
        result, trace = parsed.perform()
    except HarnessError as error:
        return not_applicable(str(error))
    return explain_run(parsed.prop, result, trace, "")


def _up_to_impossible_step(parsed: Replay, error: ImpossibleStep) -> CheckResult:
    """Return the crash that made a step impossible, or else the result that the run is no longer applicable."""
    if error.before:
        trial = "" if parsed.runtime == "order" else f"{parsed.encoded_run.partition(' ')[0]} "
        result, trace = replace(parsed, encoded_run=f"{trial}{error.before}").perform()
        if result.verdict is Verdict.BROKEN and any(event.kind == "error" for event in trace):
            return explain_run(parsed.prop, result, trace, "")
    return not_applicable(
        f"With your current code, step {len(error.before.split()) + 1} of this run, `{error.step}`, does not occur. "
        "This is common after a fix, for example because a message is no longer sent."
    )
