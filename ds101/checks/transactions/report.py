"""Counterexamples for isolation levels: choose a short cycle, give it its standard name, and explain each edge."""

from collections.abc import Iterable, Sequence

from ds101.checks.result import CheckResult, broken
from ds101.checks.transactions.graph import DependencyGraph, Events
from ds101.checks.transactions.order import Arc, short_cycle
from ds101.checks.transactions.records import SNAPSHOT_ISOLATION, Anomaly, Edge, Transaction, key_text, value_text
from ds101.checks.transactions.search import Refutation
from ds101.checks.values import unwrapped

MAX_LINES = 20  # This limits only the printed counterexample. The evidence is always complete.
NO_ORDER = "no valid order"


def forbidden_cycle(graph: DependencyGraph) -> list[Edge]:
    """Return a short cycle of the most severe kind that the isolation level forbids, or an empty list."""
    separate_snapshots = graph.rules.level == SNAPSHOT_ISOLATION
    any_cycle = _cycle(graph, graph.edges, separate_snapshots)
    if not any_cycle:
        return []
    present = {edge.kind for edge in graph.edges}
    orders: list[set[str]] = [{kind} for kind in ("session", "time") if kind in present]
    for order in [set[str](), *orders]:
        # G0, G1c, the cycles that snapshot isolation forbids, and all others.
        stages = [({"ww"}, False), ({"ww", "wr"}, False), ({"ww", "wr", "rw"}, True)]
        if not separate_snapshots:
            stages.append(({"ww", "wr", "rw"}, False))
        for kinds, separate in stages:
            allowed = kinds | order
            if cycle := _cycle(graph, [edge for edge in graph.edges if edge.kind in allowed], separate):
                return cycle
    return any_cycle


def report_anomaly(anomaly: Anomaly, transactions: Sequence[Transaction]) -> CheckResult:
    """Return the verdict for an anomaly, with one line for each transaction that it involves."""
    lines = [repr(transactions[index]) for index in dict.fromkeys(anomaly.transactions)]
    return broken(f"{anomaly.name}: {anomaly.why}", _abridged(lines), anomaly)


def report_cycle(cycle: list[Edge], transactions: Sequence[Transaction], context: Iterable[int] = ()) -> CheckResult:
    """Return the verdict for a cycle. The transactions in `context` are those from which its edges were inferred."""
    first = min(range(len(cycle)), key=lambda place: cycle[place].before)
    cycle = cycle[first:] + cycle[:first]
    lines = [
        f"{transactions[edge.before]!r}   ← must precede {number % len(cycle) + 1}, {_reason(edge)}"
        for number, edge in enumerate(cycle, start=1)
    ]
    others = sorted(set(context) - {edge.before for edge in cycle})
    lines += [f"{transactions[index]!r}   ← rules out the other version orders" for index in others]
    name, meaning = _classify(cycle)
    kinds = {edge.kind for edge in cycle}
    # The suffixes are the same as in Elle.
    if "time" in kinds:
        suffix = "-realtime"
    elif "session" in kinds:
        suffix = "-process"
    else:
        suffix = ""
    headline = f"{name}{suffix}: {meaning}. The dependencies of {len(cycle):,} transactions form a cycle."
    evidence = [edge._replace(key=unwrapped(edge.key), value=unwrapped(edge.value)) for edge in cycle]
    return broken(headline, _abridged(lines), evidence)


def report_refutation(refutation: Refutation, transactions: Sequence[Transaction]) -> CheckResult:
    """Return the verdict for a refutation: a cycle if it needs no case distinction, or else its transactions."""
    pending = [arc for required, path in refutation.cases for arc in (required, *path)]
    proof: set[Arc] = set()
    while pending:
        if (arc := pending.pop()) not in proof:
            proof.add(arc)
            pending += arc.premises
    # Session and time order are transitive, so the transactions along such a path add nothing.
    edges = [arc.edge for arc in proof if arc.edge and arc.edge.kind not in ("session", "time")]
    involved = sorted({index for edge in edges for index in (edge.before, edge.after) if index < len(transactions)})
    if all(edge.kind != "assumed" for edge in edges):
        for required, path in refutation.cases:
            cycle = _condensed([required, *path], len(transactions))
            # Without an `rw` edge the cycle would be named G0 or G1c, which an inferred version order does not prove.
            if any(edge.kind == "rw" for edge in cycle):
                return report_cycle(cycle, transactions, involved)
    why = f"however the writes of these {len(involved):,} transactions are ordered, their dependencies form a cycle."
    return report_anomaly(Anomaly(NO_ORDER, why, tuple(involved)), transactions)


def _cycle(graph: DependencyGraph, edges: Sequence[Edge], separate_snapshots: bool) -> list[Edge]:
    events, count = Events.of(graph, separate_snapshots), len(graph.transactions)

    def adds_a_line(arc: Arc) -> bool:
        return arc.edge is not None and arc.edge.before < count and arc.edge.kind != "session"

    arcs = short_cycle(len(events.vertex), events.arcs(edges), adds_a_line)
    return _condensed(arcs, count) if arcs else []


def _condensed(arcs: Sequence[Arc], count: int) -> list[Edge]:
    """Convert a cycle of arcs to edges, skipping hubs and the inner transactions of a transitive order."""

    def continues(first: Edge, second: Edge) -> bool:
        is_transitive = first.kind in ("ww", "session", "time") and (first.kind, first.key) == (second.kind, second.key)
        return second.before >= count or is_transitive

    edges = [arc.edge for arc in arcs if arc.edge]
    start = next((place for place, edge in enumerate(edges) if not continues(edges[place - 1], edge)), 0)
    cycle: list[Edge] = []
    for edge in edges[start:] + edges[:start]:
        if cycle and continues(cycle[-1], edge):
            edge = edge._replace(before=cycle.pop().before)
        cycle.append(edge)
    return cycle


def _classify(cycle: Sequence[Edge]) -> tuple[str, str]:
    """Return the name that Adya or Elle gives to a cycle, and its common name or meaning."""
    kinds = [edge.kind for edge in cycle]
    if "rw" not in kinds:
        return ("G1c", "circular information flow") if "wr" in kinds else ("G0", "write cycle (a dirty write)")
    if kinds.count("rw") == 1:
        if "session" in kinds or "time" in kinds:
            return "G-single", "stale read"
        if sorted(kinds) == ["rw", "ww"] and cycle[0].key == cycle[1].key:
            return "G-single", "lost update"
        return "G-single", "read skew"
    if any(kinds[place - 1] == kind == "rw" for place, kind in enumerate(kinds)):
        return "G2", "write skew" if len(cycle) == 2 else "anti-dependency cycle"
    return "G-nonadjacent", "long fork" if sorted(kinds) == ["rw", "rw", "wr", "wr"] else "inconsistent snapshots"


def _reason(edge: Edge) -> str:
    if edge.kind == "session":
        return "which comes later in the same session"
    if edge.kind == "time":
        return "which began after it had ended"
    value, key = value_text(edge.value), key_text(edge.key)
    if edge.kind == "ww":
        return f"which wrote {value} to key {key} later"
    if edge.kind == "wr":
        return f"which read its write of {value} to key {key}"
    return f"whose write of {value} to key {key} it did not see"


def _abridged(lines: list[str]) -> list[str]:
    if len(lines) <= MAX_LINES:
        return lines
    return [*lines[: MAX_LINES - 1], f"… and {len(lines) - MAX_LINES + 1:,} more transactions"]
