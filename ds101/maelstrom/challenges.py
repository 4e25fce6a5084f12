"""The Gossip Glomers challenges: their official settings, and the limits that they state."""

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.maelstrom.figures import Percentiles
from ds101.maelstrom.run import Run
from ds101.maelstrom.settings import FREE_FIELDS, Settings
from ds101.maelstrom.workloads.base import Finding
from ds101.units import Seconds

RETRY_MARGIN = 0.01  # seconds of lateness per message that a reasonable retry timer tolerates
ON_TIME = Percentiles(0.0, 0.0, 0.0, 0.0)


class Limits(NamedTuple):
    """The figures that a run without faults must stay below."""

    messages_per_operation: float
    median_latency: Seconds
    maximum_latency: Seconds


@dataclass(frozen=True)
class Challenge:
    """A challenge.

    Attributes:
        runs: For each run, the fields of `Settings` that differ from their defaults.
        limits: The limits on the measurements, if the challenge states any.
    """

    runs: Sequence[Mapping[str, Any]]
    limits: Limits | None = None


def _run(workload: str, nodes: int, rate: float, clients_per_node: int = 1, seconds: Seconds = 20) -> dict[str, Any]:
    sizes = {"node_count": nodes, "concurrency": nodes * clients_per_node}
    return {"workload": workload, **sizes, "rate": rate, "time_limit": seconds}


def _transactions(nodes: int, model: str) -> dict[str, Any]:
    return _run("txn-rw-register", nodes, 1000, clients_per_node=2) | {"consistency_models": (model,)}


_PARTITIONS = {"nemesis": frozenset({"partition"})}
_AVAILABLE = {"availability": 1.0}
_EFFICIENT = _run("broadcast", 25, 100) | {"latency": 0.1}
_UNCOMMITTED = _transactions(2, "read-uncommitted")
CHALLENGES = {
    "1": Challenge([_run("echo", 1, 5, seconds=10)]),
    "2": Challenge([_run("unique-ids", 3, 1000, seconds=30) | _AVAILABLE | _PARTITIONS]),
    "3a": Challenge([_run("broadcast", 1, 10)]),
    "3b": Challenge([_run("broadcast", 5, 10)]),
    "3c": Challenge([_run("broadcast", 5, 10) | _PARTITIONS]),
    "3d": Challenge([_EFFICIENT, _EFFICIENT | _PARTITIONS], Limits(30, 0.4, 0.6)),
    "3e": Challenge([_EFFICIENT, _EFFICIENT | _PARTITIONS], Limits(20, 1.0, 2.0)),
    "4": Challenge([_run("g-counter", 3, 100) | _PARTITIONS]),
    "5a": Challenge([_run("kafka", 1, 1000, clients_per_node=2)]),
    "5b": Challenge([_run("kafka", 2, 1000, clients_per_node=2)]),
    "5c": Challenge([_run("kafka", 2, 1000, clients_per_node=2)]),
    "6a": Challenge([_transactions(1, "read-uncommitted") | _AVAILABLE]),
    "6b": Challenge([_UNCOMMITTED, _UNCOMMITTED | _AVAILABLE | _PARTITIONS]),
    "6c": Challenge([_transactions(2, "read-committed") | _AVAILABLE | _PARTITIONS]),
}


def runs_of(settings: Settings) -> list[Settings]:
    """Return the settings of each run of a test. Only a challenge can have more than one."""
    if settings.challenge is None:
        return [settings]
    chosen = {name: getattr(settings, name) for name in FREE_FIELDS}
    return [Settings(**chosen, **official) for official in CHALLENGES[settings.challenge].runs]


def with_limits(run: Run) -> Run:
    """Add a finding for each limit of the run's challenge. The limits apply only to a run without faults."""
    settings, figures = run.settings, run.figures
    limits = CHALLENGES[settings.challenge].limits if settings.challenge else None
    if limits is None or settings.nemesis or any(finding.name == "protocol" for finding in run.findings):
        return run
    lateness = figures.lateness or ON_TIME
    results = {
        "messages per operation": _check_messages(run, limits.messages_per_operation, lateness),
        "median latency": _check_latency(run, "median", limits.median_latency, lateness),
        "maximum latency": _check_latency(run, "maximum", limits.maximum_latency, lateness),
    }
    findings = [Finding(name, result, is_extra=True) for name, result in results.items()]
    return replace(run, findings=(*run.findings, *findings))


def _check_messages(run: Run, limit: float, lateness: Percentiles) -> CheckResult:
    settings, measured = run.settings, run.figures.messages_per_operation
    sentence = f"The servers exchange fewer than {limit:g} messages per operation."
    if measured is None:
        return replace(inconclusive("No operation was measured."), sentence=sentence)
    # A program that gossips on a timer sends as many messages when the machine skips some of the requests.
    sent_share = min(1.0, len(run.history) / (settings.rate * settings.time_limit))
    best_case = measured * sent_share / (1 + _retries_per_message(lateness, settings.latency))
    result = _compare(measured, best_case, limit, f"{measured:,.2f} per operation", lateness)
    return replace(result, sentence=sentence)


def _retries_per_message(lateness: Percentiles, latency: Seconds) -> float:
    """Estimate the retries that late messages cause in a program that waits just over a round trip for each reply."""
    # Each pair is a share of the messages, and the most that any of them was late.
    bands = (0.5, lateness.median), (0.45, lateness.p95), (0.04, lateness.p99), (0.01, lateness.maximum)
    return sum(share * math.ceil(late / latency) for share, late in bands if late > RETRY_MARGIN)


def _check_latency(run: Run, rank: str, limit: Seconds, lateness: Percentiles) -> CheckResult:
    sentence = f"The {rank} stable latency is below {1000 * limit:,.0f} ms."
    if run.figures.stable_latency is None:
        return replace(inconclusive("No value was broadcast and then read."), sentence=sentence)
    measured, hop = getattr(run.figures.stable_latency, rank), run.settings.latency
    # Every hop of a route may have been late, and the slowest value may also have met the longest stall.
    stall = lateness.maximum if rank == "maximum" else 0.0
    best_case = (measured - stall) * hop / (hop + lateness.p95)
    return replace(_compare(measured, best_case, limit, f"{1000 * measured:,.0f} ms", lateness), sentence=sentence)


def _compare(measured: float, best_case: float, limit: float, figure: str, lateness: Percentiles) -> CheckResult:
    """Compare a figure with its limit. `best_case` is what it could have been on a machine that is never late."""
    if measured < limit:
        return holds(figure)
    if best_case >= limit:
        return broken(f"The run measured {figure}.")
    return inconclusive(
        f"The run measured {figure}, but the machine's delays may explain the excess (messages were late by: "
        f"{lateness}). Repeat the test on an idle or faster machine."
    )
