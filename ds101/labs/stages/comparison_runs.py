"""The runs with which a lab's failing run is compared, to find the steps that only failing runs have."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from itertools import islice
from random import Random

from ds101.debugger.analysis import ComparisonRun
from ds101.labs.replays.line import Runtime
from ds101.labs.specification import Lab, Parts, Property, find_lab
from ds101.labs.stages.base import TrialStage, stages_of
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.replay import Replay
from ds101.labs.stages.trial_runner import StageTrials, check_run
from ds101.trace import Trace
from ds101.trials import Trial
from ds101.trials.trial import Nodes
from ds101.verdict import Verdict

STAGE_TRIALS, OTHER_SEEDS = 25, 30
MAX_OPERATIONS = 60  # One trial with more calls would take the time of many small ones, and count only once.


def similar_runs(replay: Replay) -> list[Iterator[ComparisonRun]]:
    """Return two sources of runs: the trials of the failure's own stage, and other seeds of the failing trial."""
    stage, simulated = replay.stage, replay.stage.simulated
    if simulated is None or replay.line.runtime is Runtime.PROCESSES:
        return []
    properties = [prop for prop in find_lab(replay.prop.lab).properties if stage in prop.stages]
    trial = replay.trial()
    seeds = (replace(trial, seed=trial.seed + offset) for offset in range(1, OTHER_SEEDS + 1))
    reseeded = (partial(_perform, simulated, replay.nodes, other, properties, None) for other in seeds)
    return [_runs_of(simulated, replay.nodes, properties), reseeded]


def other_runs(replay: Replay, parts: Parts) -> list[Iterator[ComparisonRun]]:
    """Return the trials of each of the task's other simulated stages."""
    lab = find_lab(replay.prop.lab)
    by_stage: dict[str, tuple[TrialStage, list[Property]]] = {}
    for prop in _task_properties(lab, replay.prop, parts):
        for stage in stages_of(prop):
            if stage.simulated and not stage.real_time and stage.name != replay.stage.name:
                by_stage.setdefault(stage.name, (stage.simulated, []))[1].append(prop)
    return [_runs_of(stage, nodes_for(stage, parts), properties) for stage, properties in by_stage.values()]


def _task_properties(lab: Lab, failed: Property, parts: Parts) -> list[Property]:
    task = lab.last_part_of(failed)
    return [prop for prop in lab.properties_of_task(task) if parts.keys() >= set(prop.needs)]


def _runs_of(stage: TrialStage, nodes: Nodes, properties: list[Property]) -> Iterator[ComparisonRun]:
    trials = StageTrials(stage.trials, Random(f"comparison {stage.name}"), 1, mistakes=[])
    for trial in islice((trial for trial in trials if trial.operations <= MAX_OPERATIONS), STAGE_TRIALS):
        yield partial(_perform, stage, nodes, trial, properties, trials)


def _perform(
    stage: TrialStage, nodes: Nodes, trial: Trial, properties: list[Property], source: StageTrials | None
) -> tuple[Trace, bool]:
    run = stage.run(nodes, trial)
    if source is not None:
        source.observe(run)
    return run.trace, any(check_run(prop, run).verdict is Verdict.BROKEN for prop in properties)
