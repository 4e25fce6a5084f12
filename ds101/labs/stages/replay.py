"""Repeat a run from its replay line, in the simulation, on real processes or in the model checker."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ds101.checks.result import CheckResult, inconclusive
from ds101.errors import Mistake
from ds101.explorer import replay
from ds101.host import IN_BROWSER
from ds101.labs.specification import Parts, Property
from ds101.labs.stages.attribution import HarnessError
from ds101.labs.stages.explain_failure import explain_run
from ds101.labs.stages.harness_nodes import nodes_for
from ds101.labs.stages.model_check import ModelCheckStage, view_adapter
from ds101.labs.stages.trial_runner import check_run, explain_crash, run_trial
from ds101.trials import Counterexample
from ds101.trials.trial import trial_from
from ds101.trials.truncation import truncate_at_violation

INVALID_LINE = "The replay line is not valid. Copy the entire line from the report."


def replay_run(prop: Property, parts: Parts, line: str) -> CheckResult:
    """Repeat the run that a replay line describes, and return the property's result with the steps of the run.

    Raises:
        Mistake: If the line is malformed or does not belong to this property.
    """
    rest = line.removeprefix(prop.title).strip()
    stages: Sequence[Any] = prop.data["worlds"]
    for stage in stages:
        for name, settings in {stage.name: {}, **stage.former_stages}.items():
            runtime, _, encoded_run = rest.removeprefix(f"{name}: ").partition(" ")
            if rest.startswith(f"{name}: ") and runtime in ("day", "real", "order"):
                nodes = nodes_for(stage, parts)
                if settings:  # The line is from an earlier release, whose stage had fixed settings.
                    encoded_trial, space, schedule = encoded_run.partition(" ")
                    encoded_run = f"{trial_from(encoded_trial, nodes, settings).line()}{space}{schedule}"
                return replace(_replay(prop, stage, nodes, runtime, encoded_run), replay=line)
    raise Mistake(INVALID_LINE)


def _replay(prop: Property, stage: Any, nodes: Any, runtime: str, encoded_run: str) -> CheckResult:
    if runtime == "order":
        return _replay_schedule(prop, stage, nodes, encoded_run)
    if runtime == "real":
        if IN_BROWSER:
            return inconclusive("This line replays a run on real processes, which a browser cannot start.")
        try:
            run = run_trial(stage, lambda: nodes, trial_from(encoded_run, nodes))
        except HarnessError as error:
            return inconclusive(str(error))
    else:
        run = Counterexample.replay(encoded_run, nodes, lambda run: check_run(prop, run)).run
    if run.trace.timed and not prop.data.get("live"):
        run = truncate_at_violation(run, lambda run: check_run(prop, run))
    return explain_run(prop, check_run(prop, run), run.trace, "")


def _replay_schedule(prop: Property, stage: ModelCheckStage, nodes: Any, schedule: str) -> CheckResult:
    network = stage.options.get("network", "set")
    replayed = replay(nodes, schedule, stage.n, clients=stage.clients, network=network)
    crashes = [event.detail for event in replayed.trace if event.kind == "error"]
    crashes += [
        f"{event.dst} got a {event.type} from {event.src}, but has no handler for it."
        for event in replayed.trace
        if event.kind == "drop" and event.detail == "no handler"
    ]
    check = prop.data.get("orders", prop.check)
    view = view_adapter(nodes, stage.n)(replayed.view)
    result = explain_crash(RuntimeError(crashes[-1])) if crashes else replace(check(view), hint="")
    return explain_run(prop, result, replayed.trace, "")
