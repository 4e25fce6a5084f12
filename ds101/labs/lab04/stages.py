"""The nodes and trials of each stage."""

from __future__ import annotations

from collections.abc import Callable
from random import Random

from ds101.labs.lab04.harness.backend import behind
from ds101.labs.lab04.scenarios import aims, steady_load
from ds101.labs.lab04.scenarios.churn import churn
from ds101.labs.lab04.scenarios.systems import (
    Trials,
    for_processes,
    forwarding,
    hashing,
    open_loop,
    retrying,
    wide_hashing,
)
from ds101.labs.specification import Parts
from ds101.labs.stages import ProcessStage, SimulationStage
from ds101.labs.stages.builder import StageBuilder
from ds101.labs.stages.student_nodes import configured
from ds101.trials import FullTrials, System, TrialGenerator
from ds101.trials.trial import Nodes


def _nodes(part: str) -> Callable[[Parts], Nodes]:
    return configured(lambda parts, settings: behind(parts[part], settings))


def _generated(
    part: str, system: Callable[[Random], System], count: int, phased: Trials
) -> tuple[SimulationStage | ProcessStage, ...]:
    builder = StageBuilder(part, _nodes(part))
    return (
        builder.simulation("simulation", open_loop(TrialGenerator(system, count)), display_name="simulated faults"),
        builder.simulation("churn", phased, display_name="backends come and go"),
        builder.processes(open_loop(FullTrials(for_processes))),
    )


BALANCER_STAGES = _generated("Balancer", forwarding, 36, churn(forwarding, 8))
LEAST_LOADED_STAGES = _generated("LeastLoaded", forwarding, 20, churn(forwarding, 5))
RETRYING_STAGES = _generated("Retrying", retrying, 34, churn(retrying, 8))
STICKY_STAGES = _generated("Sticky", hashing, 20, churn(wide_hashing, 10, restarts=True))
LOST_PINGS = SimulationStage("lost pings", _nodes("Balancer"), steady_load.lost_pings, aim=aims.RESULT_WITHOUT_PONGS)
FLOODS = {
    part: SimulationStage(
        f"{part}, flood", _nodes(part), steady_load.flood, display_name="a flood of requests", aim=aims.FLOOD
    )
    for part in ("Balancer", "LeastLoaded", "Sticky")
}
SLOW_BACKEND = SimulationStage("one slow backend", _nodes("LeastLoaded"), steady_load.one_slow_backend)
SHORT_OUTAGES = SimulationStage(
    "short outages", _nodes("LeastLoaded"), steady_load.short_outages, aim=aims.RECOVERY_WITH_LOAD
)
TOTAL_OUTAGES = SimulationStage(
    "total outages", _nodes("Retrying"), steady_load.total_outages, aim=aims.RETRY_AFTER_OUTAGE
)
TIMEOUTS = SimulationStage("endless timeouts", _nodes("Retrying"), steady_load.endless_timeouts, aim=aims.LAST_ATTEMPT)
STORM = SimulationStage("stalled backends", _nodes("Retrying"), steady_load.stalled_backends, aim=aims.RETRY)
GROWTH = SimulationStage("a backend joins", _nodes("Sticky"), steady_load.growing_cluster, aim=aims.NEW_BACKEND)
