"""The figures of a test, and the check that each kind of request succeeded at all."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence

from ds101.checks.result import holds, inconclusive
from ds101.history import History, Operation
from ds101.maelstrom.figures import Figures, Percentiles
from ds101.maelstrom.latency import Lateness
from ds101.maelstrom.workloads.base import Finding
from ds101.units import Seconds

NO_REPLY = (
    "None of them got a reply. Check that the program answers this type of request, and that it flushes standard "
    "output after every message."
)


def operation_figures(operations: Sequence[Operation], main: int, counted: int, duration: Seconds) -> dict[str, str]:
    """Return the outcomes and the achieved rate, by their labels.

    Args:
        operations: Every request of the test.
        main: The number of operations in the main phase, as Maelstrom counts them.
        counted: That number for the whole test.
        duration: The length of the main phase.
    """
    figures = {"Operations": _outcomes(operations)}
    figures |= {f"Operations ({kind})": _outcomes(group) for kind, group in _by_type(operations).items()}
    if counted != len(operations):
        figures["Counted operations"] = f"{counted:,} (the divisor of the figures per operation)"
    figures["Achieved rate"] = f"{main / duration:,.1f} operations per second"
    return figures


def timing_figures(waits: Iterable[Seconds], figures: Figures, lateness: Lateness) -> dict[str, str]:
    """Return the latencies, and how much of them ds101 and the machine may have caused."""
    rows = {}
    if latency := Percentiles.of(waits):
        rows["Request latency"] = latency.describe(1) + _caveat(Percentiles.of(lateness.servers + lateness.clients))
    if figures.stable_latency:
        rows["Stable latency"] = figures.stable_latency.describe() + _caveat(figures.lateness)
    for label, late in {"servers": figures.lateness, "clients": Percentiles.of(lateness.clients)}.items():
        if late:
            rows[f"Delivery lateness ({label})"] = late.describe(1)
    return rows


def message_figures(
    between_servers: int, with_clients: int, operations: int, lateness: Percentiles | None = None
) -> dict[str, str]:
    """Return the numbers of messages. As in Maelstrom, services are servers, and lost messages count too."""
    counts = {"Messages between servers": between_servers, "All messages": between_servers + with_clients}
    return {
        label: f"{count:,}" + (f" ({count / operations:,.2f} per operation)" if operations else "") + _caveat(lateness)
        for label, count in counts.items()
    }


def _caveat(lateness: Percentiles | None) -> str:
    """Return the note for a figure that late messages distort, either directly or by triggering retries."""
    if lateness is None:
        return ""
    median, p99, maximum = (f"{1000 * seconds:,.0f}" for seconds in (lateness.median, lateness.p99, lateness.maximum))
    return f"; ds101 delivered messages {median} ms late (p99 {p99} ms, max {maximum} ms)"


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
