"""Repeat a run from its replay line, in the simulation, on real processes or in the model checker."""

from dataclasses import dataclass, replace

from ds101.checks.result import CheckResult
from ds101.errors import Mistake, NodeError
from ds101.explorer.schedule import ImpossibleStep, MalformedSchedule
from ds101.host import IN_BROWSER
from ds101.labs.replays.line import INVALID_LINE, ReplayLine, Runtime
from ds101.labs.replays.outcome import not_applicable
from ds101.labs.solution_rules.name_clashes import public_types_of
from ds101.labs.specification import Parts, Property
from ds101.labs.stages.attribution import HarnessError
from ds101.labs.stages.base import BaseStage, stages_of
from ds101.labs.stages.crash_results import explain_crash
from ds101.labs.stages.explanations.explain_failure import explain_run
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.model.node import Node
from ds101.output.capture import capturing
from ds101.trace import Trace
from ds101.trials.trial import Nodes, Trial, trial_from
from ds101.verdict import Verdict

NO_PROCESSES = "This line replays a run on real processes, which a browser cannot start."


@dataclass(frozen=True)
class Replay:
    """A run that a replay line describes, ready to be repeated with one solution.

    Attributes:
        prop: The property that the run broke.
        stage: The stage that the run belongs to.
        nodes: The nodes of that stage.
        line: The contents of the line.
    """

    prop: Property
    stage: BaseStage
    nodes: Nodes
    line: ReplayLine

    def trial(self) -> Trial:
        """Decode the trial, unless the runtime is the model checker."""
        return trial_from(self.line.trial, self.nodes)

    def classes(self) -> dict[str, type[Node]]:
        """Return the class of each node, by name."""
        return self.stage.classes(self.nodes, self.line)

    def perform(self) -> tuple[CheckResult, Trace]:
        """Repeat the run, as `BaseStage.repeat` describes."""
        return self.stage.repeat(self.prop, self.nodes, self.line)


def parse_replay(prop: Property, parts: Parts, line: str) -> Replay:
    """Return the run that a replay line describes.

    Raises:
        Mistake: If the line is malformed or does not belong to this property.
    """
    parsed = ReplayLine.parse(prop, line)
    stage = next(stage for stage in stages_of(prop) if stage.name == parsed.stage)
    if parsed.runtime not in stage.runtimes:
        raise Mistake(INVALID_LINE)
    nodes = nodes_for(stage, parts)
    if parsed.has_trial and not _can_decode(parsed, nodes):
        # An unfinished solution does not mention every request yet, and it can crash before it receives one.
        nodes = nodes_for(stage, parts, known_types=public_types_of(prop.lab))
    if parsed.former_settings:
        trial = trial_from(parsed.trial, nodes, parsed.former_settings)
        parsed = parsed.with_run(trial.line(), parsed.schedule)
    return Replay(prop, stage, nodes, parsed)


def _can_decode(line: ReplayLine, nodes: Nodes) -> bool:
    try:
        trial_from(line.trial, nodes, line.former_settings)
    except Mistake:
        return False
    return True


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
    if parsed.line.has_trial:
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
        is_allowed = parsed.line.runtime is Runtime.SIMULATION and parsed.line.is_interleaving
        result = not_applicable(str(error)) if is_allowed else explain_crash(error)
    return replace(result, replay=line)


def _explained(parsed: Replay) -> CheckResult:
    if parsed.line.runtime is Runtime.PROCESSES and IN_BROWSER:
        return not_applicable(NO_PROCESSES)
    try:
        with capturing():
            result, trace = parsed.stage.repeat_for_report(parsed.prop, parsed.nodes, parsed.line)
    except HarnessError as error:
        return not_applicable(str(error))
    return explain_run(parsed.prop, result, trace, parsed.line, parsed.classes())


def _up_to_impossible_step(parsed: Replay, error: ImpossibleStep) -> CheckResult:
    """Return the crash that made a step impossible, or else the result that the run is no longer applicable."""
    if error.before:
        line = parsed.line.with_run(parsed.line.trial, error.before)
        with capturing():
            result, trace = replace(parsed, line=line).perform()
        if result.verdict is Verdict.BROKEN and any(event.kind == "error" for event in trace):
            return explain_run(parsed.prop, result, trace, parsed.line, parsed.classes())
    return not_applicable(
        f"With your current code, the event `{error.step}` of this run does not occur. "
        "This is common after a fix, for example because a message is no longer sent."
    )
