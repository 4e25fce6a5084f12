"""Turn a failing run into a short counterexample with steps, a diagram and a replay line."""

from abc import abstractmethod
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cache, partial

from ds101.checks.result import CheckResult, holds
from ds101.checks.wrong_reply import rejected_reply
from ds101.draw import picture_of
from ds101.errors import Crash, Mistake
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.specification import Parts, Property, find_lab
from ds101.labs.stages.base import TrialStage
from ds101.labs.stages.crash_results import ALLOWED_MESSAGES, SLOW_FAILURES, explain_crash
from ds101.labs.stages.explanations.malformed_sends import at_malformed_send
from ds101.labs.stages.explanations.pinned_steps import steps_with_sender
from ds101.labs.stages.harness.extra_messages import ignored_note
from ds101.labs.stages.harness.harness_nodes import nodes_for, without_harness_crash
from ds101.labs.stages.harness.student_view import NodeClasses, as_student_sees
from ds101.labs.stages.stage_result import Failure
from ds101.labs.stages.trial_runner import check_run
from ds101.trace import Trace, base_name
from ds101.trials import Counterexample, Run, Trial
from ds101.trials.evaluation import Check
from ds101.trials.faults.fault_timeline import Span
from ds101.trials.handler_errors import crash_signature
from ds101.trials.shrinking.shrink_budget import OUT_OF_TIME, ShrinkBudget
from ds101.trials.shrinking.truncation import excerpt, truncate_at_violation
from ds101.trials.trial import Nodes

MAX_SHRINK_WORK, MAX_SHRINK_RUNS = 100_000, 400  # The work is counted in events, and takes a few seconds.
WORK_PER_SCRIPT_STEP = 1_500
MAX_SCRIPT_WORK = 800_000
MAX_EVENTS_TO_SHRINK = 100_000  # A solution that polls can have a longer run, which alone would use up the budget.
FLOOD_EVENTS = 50_000  # A run with at least this many events is shown only in part.
FLOOD_EVENTS_SHOWN = 200


@dataclass(frozen=True)
class TrialFailure(Failure):
    """A failing trial, which is shrunk before it is shown."""

    stage: TrialStage
    source: Trial

    @property
    def encoded_run(self) -> str:
        return self.source.line()

    def trace(self, prop: Property) -> Trace | None:
        return self.run.trace if self.run is not None and prop.shows_run else None

    def explain(self, prop: Property, parts: Parts, result: CheckResult) -> CheckResult:
        if self.run is None or not prop.shows_run:
            return result
        nodes = nodes_for(self.stage, parts)
        classes = self.source.classes(nodes)
        if self.is_slow:
            result = replace(result, printed=self.run.printed or None)
            return explain_run(prop, result, self._slow_run(nodes, self.run).trace, self.replay_line(prop), classes)
        check = same_failure(prop, self.run)
        run = self.run
        if len(run.trace) > MAX_EVENTS_TO_SHRINK:
            run = self._slow_run(nodes, run)
        else:
            with ShrinkBudget(self._shrink_work(), MAX_SHRINK_RUNS) as budget:
                shrunk = self.shrink(prop, nodes, check, budget)
            if shrunk:
                line = ReplayLine(prop.title, self.stage.name, Runtime.SIMULATION, shrunk.line())
                result = self._shrunk_result(result, shrunk.answer)
                if budget.remark == OUT_OF_TIME:  # Only then does the report depend on the machine.
                    result = replace(result, headline=f"{result.headline} {OUT_OF_TIME}")
                return explain_run(prop, result, shrunk.run.trace, line, classes)
        if not prop.is_liveness:
            run = truncate_at_violation(run, check)
        result = replace(self._unshrunk_result(result, partial(check, run)), printed=self.run.printed or None)
        return explain_run(prop, result, run.trace, self.replay_line(prop), classes)

    def _shrink_work(self) -> int:
        """Return the budget for shrinking, which for a long script is proportional to its length."""
        steps = 0 if self.source.script is None else len(self.source.script.steps)
        return max(MAX_SHRINK_WORK, min(WORK_PER_SCRIPT_STEP * steps, MAX_SCRIPT_WORK))

    @abstractmethod
    def shrink(self, prop: Property, nodes: Nodes, check: Check, budget: ShrinkBudget) -> Counterexample | None:
        """Return a small simulated run that fails in the same way, or a false value if there is none."""

    def _slow_run(self, _: Nodes, run: Run, /) -> Run:
        """Return the run to show for a failure that would take too long to shrink."""
        return run

    def _shrunk_result(self, result: CheckResult, violation: CheckResult) -> CheckResult:
        """Return the result to show, given the violation in the shrunk run."""
        return with_violation(result, violation)

    def _unshrunk_result(self, result: CheckResult, _: Callable[[], CheckResult], /) -> CheckResult:
        """Return the result to show if the simulation cannot repeat the run, given a function that checks it again."""
        return result


def with_violation(result: CheckResult, violation: CheckResult, remark: str = "") -> CheckResult:
    """Make a result describe the violation in the run that is shown, optionally followed by a remark."""
    headline = f"{violation.headline} {remark}" if remark else violation.headline
    return replace(result, headline=headline, evidence=violation.evidence, rule=violation.rule, about=violation.about)


def same_failure(prop: Property, run: Run) -> Callable[[Run], CheckResult]:
    """Return a check that fails only in the way that `run` did: by breaking the same rule, or with the same crash."""
    if run.error is None:
        rule = check_run(prop, run).rule

        def check(other: Run) -> CheckResult:
            result = check_run(prop, other)
            return result if other.error is None and result.rule == rule else holds()

        return check
    crash = crash_signature(run.error)
    return lambda other: (
        explain_crash(other.error) if other.error and crash_signature(other.error) == crash else holds()
    )


def explain_run(
    prop: Property, result: CheckResult, trace: Trace, line: ReplayLine, classes: NodeClasses
) -> CheckResult:
    """Add the steps and the diagram of the relevant part of a run to a result.

    The trace is limited to the `Span` that the check gave as evidence, and then passed through the property's
    `trace_filter`. Only the beginning of a message flood is kept. A trace from the model checker has no times, and it
    shows only the nodes that took part. `classes` has the class of each node, which decides whose names are shown.
    """
    result = replace(result, note=result.note or ignored_note(trace))
    reply = rejected_reply(trace, result.evidence)
    if reply is not None and (step := trace.step_numbers.get(reply.cause or "")):
        sender = f"{reply.node} sent the rejected reply at event {step}."
        result = replace(result, headline=f"{result.headline}\n{sender}")
    whole, trace = trace, relevant_part(prop, result, trace)
    with suppress(Mistake):  # A property can be checked without a lab's package.
        at_send = at_malformed_send(result, find_lab(prop.lab).field_rules, whole, classes)
        # The grader needs a crash as evidence, because it may hold the grade for review.
        result = replace(result, headline=at_send.headline) if isinstance(result.evidence, Crash) else at_send
    if len(trace) >= FLOOD_EVENTS:
        ends_at_violation = not prop.is_liveness and result.rule not in SLOW_FAILURES
        trace = trace.with_events(trace[-FLOOD_EVENTS_SHOWN:] if ends_at_violation else trace[:FLOOD_EVENTS_SHOWN])
    trace = as_student_sees(trace, prop.lab, classes)
    return replace(result, steps=steps_with_sender(trace), draw=cache(picture_of(trace)), replay=str(line), trace=trace)


def relevant_part(prop: Property, result: CheckResult, trace: Trace) -> Trace:
    """Return the events of a failing run that a student needs to see."""
    if result.rule == ALLOWED_MESSAGES:
        trace = without_harness_crash(trace)
    if isinstance(result.evidence, Span) and trace.timed:
        trace = excerpt(trace, result.evidence)
    trace = prop.data["trace_filter"](trace) if "trace_filter" in prop.data else trace
    return trace if trace.timed else trace.filter(nodes=active_participants(trace))


def active_participants(trace: Trace) -> set[str]:
    """Return the names of the nodes and clients that did more than start up."""
    idle = ("start", "change", "set", "cancel")
    names = {name for event in trace if event.kind not in idle for name in (event.node, event.src, event.dst)}
    return {base_name(name) for name in names}
