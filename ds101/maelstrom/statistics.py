"""The figures of a test, and the check that each kind of request succeeded at all."""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence

from ds101.checks.result import holds, inconclusive
from ds101.history import History, Operation
from ds101.maelstrom.workloads.base import Finding
from ds101.units import Seconds

PERCENTILES = {"median": 50, "95th percentile": 95, "99th percentile": 99, "maximum": 100}
NO_REPLY = (
    "None of them got a reply. Check that the program answers this type of request, and that it flushes standard "
    "output after every message."
)


def operation_figures(history: History, final: History, requests_sent: int, duration: Seconds) -> dict[str, str]:
    """Return the outcomes, the achieved rate and the latencies, by their labels."""
    operations = [*history, *final]
    figures = {"Operations": _outcomes(operations)}
    figures |= {f"Operations ({kind})": _outcomes(group) for kind, group in _by_type(operations).items()}
    figures["Achieved rate"] = f"{requests_sent / duration:,.1f} requests per second"
    if latencies := sorted(History(operations).waits):
        figures["Request latency"] = ", ".join(
            f"{name} {latencies[math.ceil(len(latencies) * percent / 100) - 1] * 1000:,.1f} ms"
            for name, percent in PERCENTILES.items()
        )
    return figures


def message_figures(between_servers: int, with_clients: int, operations: int) -> dict[str, str]:
    """Return the numbers of messages. As in Maelstrom, services are servers, and lost messages count too."""
    counts = {"Messages between servers": between_servers, "All messages": between_servers + with_clients}
    return {
        label: f"{count:,}" + (f" ({count / operations:,.2f} per operation)" if operations else "")
        for label, count in counts.items()
    }


def check_successes(history: History, final: History) -> Finding:
    """Check that each kind of request succeeded at least once. A program that refuses everything breaks no rule."""
    groups = _by_type([*history, *final])
    if not groups:
        return Finding("successful requests", inconclusive("No request was sent. Raise --rate or --time-limit."))
    for kind, group in groups.items():
        if all(operation.outcome != "ok" for operation in group):
            error = next((operation.reply for operation in group if operation.reply is not None), None)
            detail = NO_REPLY if error is None else f"The first reply was {error!r:.200}."
            headline = f"No {kind} request succeeded, out of {len(group):,}. {detail}"
            return Finding("successful requests", inconclusive(headline), group[:1])
    return Finding("successful requests", holds("Each kind of request succeeded at least once"))


def _by_type(operations: Iterable[Operation]) -> dict[str, list[Operation]]:
    groups = defaultdict(list)
    for operation in operations:
        groups[operation.request.type].append(operation)
    return dict(sorted(groups.items()))


def _outcomes(operations: Sequence[Operation]) -> str:
    counts = Counter(operation.outcome for operation in operations)
    unknown = counts["info"] + counts["open"]
    return f"{len(operations):,} ({counts['ok']:,} ok, {counts['fail']:,} failed, {unknown:,} unknown)"
