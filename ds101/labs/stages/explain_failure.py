"""Turn a failing run into a short counterexample with steps, a diagram and a replay line."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from functools import cache, partial
from typing import Any

from ds101.checks.result import CheckResult, holds
from ds101.draw import picture_of
from ds101.errors import MessageStorm
from ds101.explorer.result import Witness
from ds101.labs.specification import Parts, Property
from ds101.labs.stages.crash_results import explain_crash
from ds101.labs.stages.extra_messages import ignored_note
from ds101.labs.stages.harness_nodes import nodes_for, without_harness_crash
from ds101.labs.stages.model_check import ModelCheckStage
from ds101.labs.stages.pinned_steps import steps_with_sender
from ds101.labs.stages.simulation import MAX_BYTES, MAX_EVENTS
from ds101.labs.stages.stage_result import Failure
from ds101.labs.stages.trial_runner import check_run
from ds101.simulation import Simulation
from ds101.trace import Trace, base_name
from ds101.trials import Counterexample, Run, ShrinkRules, Trial
from ds101.trials.counterexample import shrink_failure
from ds101.trials.evaluation import Check, evaluate
from ds101.trials.fault_timeline import Span
from ds101.trials.handler_errors import crash_signature
from ds101.trials.shrink_budget import ShrinkBudget
from ds101.trials.trial import Nodes
from ds101.trials.truncation import excerpt, truncate_at_violation
from ds101.verdict import Verdict
from ds101.world.watchdog import handler_timeout

MAX_SHRINK_WORK, MAX_SHRINK_RUNS = 100_000, 400  # The work is counted in events, and takes a few seconds.
REPRODUCTION_SEEDS = 50  # The number of seeds to try when reproducing a failure from real processes in the simulation.
FLOOD_EVENTS = 50_000  # A run with at least this many events counts as a message flood.
FLOOD_EVENTS_SHOWN = 200
OPERATION_TIMES = re.compile(r" \([\d.]+–[\d.]+ s\)")
REPRODUCED = "This failure occurred on real processes. The run below reproduces it in the simulation."
NOT_REPRODUCED = "This failure occurred on real processes and could not be reproduced in simulation. It may not recur."


def with_evidence(prop: Property, failure: Failure) -> CheckResult:
    """Return the result of a failure with its trace and its replay line, without the cost of shrinking the run."""
    if failure.result.to_do:
        return failure.result
    if isinstance(failure.source, Witness):
        trace, replay = failure.source.trace, format_replay(failure.stage.name, "order", failure.source.schedule)
    elif failure.run is not None and prop.data.get("show_run", True):
        runtime = "real" if failure.stage.kind == "processes" else "day"
        trace, replay = failure.run.trace, format_replay(failure.stage.name, runtime, failure.source.line())
    else:
        return failure.result
    return replace(failure.result, trace=trace, replay=f"{prop.title} {replay}")


def explain_failure(prop: Property, failure: Failure, parts: Parts, result: CheckResult) -> CheckResult:
    """Shrink a failing run, and add its steps and diagram to the result. This can take a few seconds."""
    stage = failure.stage
    if isinstance(failure.source, Witness):
        replay = format_replay(stage.name, "order", failure.source.schedule)
        return explain_run(prop, result, failure.source.trace, replay)
    if failure.run is None or not isinstance(failure.source, Trial) or not prop.data.get("show_run", True):
        return result  # Either there is no run to show, or the property has chosen to show only its headline.
    trial, nodes = failure.source, nodes_for(stage, parts)
    if failure.is_slow:
        # A flood is shown as it was found. The run of a stuck handler is short, and its state changes matter.
        is_repeated = stage.kind == "simulation" and not isinstance(failure.run.error, MessageStorm)
        run = simulate_again(stage, nodes, trial) if is_repeated else failure.run
        runtime = "real" if stage.kind == "processes" else "day"
        return explain_run(prop, result, run.trace, format_replay(stage.name, runtime, trial.line()))
    check = same_failure(prop, failure.run)
    with ShrinkBudget(MAX_SHRINK_WORK, MAX_SHRINK_RUNS) as budget:
        simulated = trial if stage.kind == "simulation" else _reproduced(trial, nodes, check, budget)
        shrunk = None if simulated is None else shrink_trial_of(prop, stage, simulated, nodes, check, budget)
    if not shrunk:
        run = failure.run if prop.data.get("liveness") else truncate_at_violation(failure.run, check)
        if stage.kind == "simulation":  # The solution is not deterministic, so its run cannot be repeated.
            return explain_run(prop, result, run.trace, format_replay(stage.name, "day", trial.line()))
        violation = check(run)
        headline = f"{violation.headline} {NOT_REPRODUCED}"
        result = replace(result, headline=headline, evidence=violation.evidence, rule=violation.rule)
        return explain_run(prop, result, run.trace, format_replay(stage.name, "real", trial.line()))
    result = _with_headline(result, shrunk, failure)
    return explain_run(prop, result, shrunk.run.trace, format_replay(stage.name, "day", shrunk.line()))


def shrink_trial_of(
    prop: Property, stage: Any, trial: Trial, nodes: Nodes, check: Check, budget: ShrinkBudget
) -> Counterexample:
    """Shrink a trial of a stage within the lab's system model."""
    rules, safety = _shrink_rules(prop, stage), not prop.data.get("liveness")
    return shrink_failure(trial, nodes, check, budget, rules, safety=safety, shown=partial(_relevant_part, prop))


def _shrink_rules(prop: Property, stage: Any) -> ShrinkRules:
    """By default, permit only the interleavings that the property's model checking requires a solution to pass."""
    rules: ShrinkRules = stage.shrinking
    if rules.interleavings is not None:
        return rules
    searches = [other.options for other in prop.data["stages"] if isinstance(other, ModelCheckStage)]
    reordering = [options for options in searches if options.get("network") != "fifo"]
    return replace(
        rules,
        interleavings=bool(reordering),
        early_timers=rules.early_timers and any(options.get("timers") != 0 for options in reordering),
    )


def _reproduced(trial: Trial, nodes: Nodes, check: Check, budget: ShrinkBudget) -> Trial | None:
    """Find a seed with which a trial from real processes fails in the simulation, using up to half of the budget."""
    reserve = budget.work / 2
    for seed in range(REPRODUCTION_SEEDS):
        if budget.is_spent or budget.work < reserve:
            break
        run = budget.run(reseeded := replace(trial, seed=seed), nodes, watch=False)
        if run is not None and evaluate(check, run).verdict is Verdict.BROKEN:
            return reseeded
    return None


def simulate_again(stage: Any, nodes: Nodes, trial: Trial) -> Run:
    """Simulate a trial within a check's limits, and record the state changes unless there are too many events."""
    world = partial(Simulation, latency=trial.latency, watch=True, most_events=MAX_EVENTS, most_bytes=MAX_BYTES)
    with handler_timeout():
        run = trial.run_unchecked(nodes, world)
    # The changes count as events, so only the stage's own run can tell whether this is a flood.
    return stage.run(nodes, trial) if stage.kind == "simulation" and isinstance(run.error, MessageStorm) else run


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


def explain_run(prop: Property, result: CheckResult, trace: Trace, replay: str) -> CheckResult:
    """Add the steps and the diagram of the relevant part of a run to a result.

    The trace is limited to the `Span` that the check gave as evidence, and then passed through the property's
    `trace_filter`. Only the beginning of a message flood is kept. A trace from the model checker has no times, and it
    shows only the nodes that took part.
    """
    result = replace(result, note=result.note or ignored_note(trace))
    trace = _relevant_part(prop, result, trace)
    trace = trace if len(trace) < FLOOD_EVENTS else trace.with_events(trace[:FLOOD_EVENTS_SHOWN])
    if not trace.timed:
        result = replace(result, headline=OPERATION_TIMES.sub("", result.headline))
    line = f"{prop.title} {replay}"
    return replace(result, steps=steps_with_sender(trace), draw=cache(picture_of(trace)), replay=line, trace=trace)


def _relevant_part(prop: Property, result: CheckResult, trace: Trace) -> Trace:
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


def format_replay(stage: str, runtime: str, encoded_run: str) -> str:
    """Return the part of a replay line that follows the property's title.

    Args:
        stage: The stage's key.
        runtime: "day" for the simulation, "real" for real processes, or "order" for the model checker. These values are
            stored in replay lines, so they must not change.
        encoded_run: The encoded trial or schedule.
    """
    return f"{stage}: {runtime} {encoded_run}"


def _with_headline(result: CheckResult, shrunk: Counterexample, failure: Failure) -> CheckResult:
    origin = f" {REPRODUCED}" if failure.stage.kind == "processes" else ""
    answer = shrunk.answer
    return replace(result, headline=f"{answer.headline}{origin}", evidence=answer.evidence, rule=answer.rule)
