"""Convergence: after the network heals, all replicas reach the same value.

>>> converged({"n1": {"x": 1}, "n2": {"x": 1}, "n3": {"x": 2}}).headline
"n1 and n2 hold {'x': 1}; n3 holds {'x': 2}."
>>> seen = [(1.0, {"n1": 1, "n2": 2}), (1.4, {"n1": 2, "n2": 2}), (2.0, {"n1": 2, "n2": 2})]
>>> converges(seen, healed=1.0, within=0.5).headline
'after 0.4 s, in 2 samples'
"""

from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Any

from ds101.checks.budget import check_bound
from ds101.checks.fields import format_value
from ds101.checks.result import CheckResult, broken, check, holds, inconclusive, nothing_checked
from ds101.checks.values import same
from ds101.draw.timeline import clock, clocks
from ds101.errors import Mistake
from ds101.event_pairs import fault_intervals
from ds101.text import counted, join_names
from ds101.trace import Trace, by_number
from ds101.units import Seconds


@check(
    hint="How could one node's updates still reach the other, and what happens if that message is lost?",
    denial="Convergence is violated: the nodes ended up with different values.",
)
def converged(values: Mapping[str, Any]) -> CheckResult:
    """All nodes end up with the same value.

    Args:
        values: The final value of each node, by name.

    Returns:
        The result, which is inconclusive if there are fewer than two nodes.

    Raises:
        Mistake: If the values are not a mapping.
    """
    _check_values(values)
    if len(values) < 2:
        return inconclusive(f"There {'is' if values else 'are'} only {counted(len(values), 'node')} to compare.")
    groups = _groups(values)
    if len(groups) == 1:
        return holds(f"{counted(len(values), 'node')} hold {format_value(groups[0][0])}")
    return broken(f"{_format_groups(groups)}.", evidence=groups)


@check(
    hint="What makes a node retry after the network has healed, and how long does it wait?",
    denial="Convergence is violated: the nodes did not reach lasting agreement within the time limit.",
)
def converges(
    samples: Sequence[tuple[Seconds, Mapping[str, Any]]], healed: Seconds | None, within: Seconds
) -> CheckResult:
    """All nodes converge within the time limit after the network heals, and stay in agreement.

    Args:
        samples: Pairs of a time and each node's value at that time, in chronological order.
        healed: The time at which the network healed, or None if that is unknown. See `healed_at`.
        within: The time limit, in seconds.

    Returns:
        The result. If it holds, the evidence is the number of seconds that convergence took. It is inconclusive if the
        samples end too early, or if a node is missing from all those in which the others agree.

    Raises:
        Mistake: If a time is not a number, or the samples are not in chronological order.
    """
    if healed is None:
        return inconclusive("The network is not known to have healed, so the time limit never began.")
    check_bound("healed", healed)
    check_bound("within", within)
    samples = list(samples)
    for (earlier, _), (at, _) in pairwise(samples):
        if at < earlier:
            current, previous = clocks(at, earlier)
            raise Mistake(f"The sample at {current} s follows the one at {previous} s. Sort the samples by time.")
    for _, values in samples:
        _check_values(values)
    later = [(at, values) for at, values in samples if at >= healed]
    if not later:
        return inconclusive(f"There are no samples after the network healed at {clock(healed)} s.")
    differing = [number for number, (_, values) in enumerate(later) if len(_groups(values)) > 1]
    first = differing[-1] + 1 if differing else 0
    last_seen = later[-1][0] - healed
    if first < len(later) and later[first][0] - healed <= within:
        if all(len(values) < 2 for _, values in later[first:]):
            return nothing_checked(f"no sample from {clock(later[first][0])} s on has two nodes to compare")
        agreeing = {node for _, values in later[first:] if len(values) > 1 for node in values}
        if absent := sorted({node for _, values in later for node in values} - agreeing, key=by_number):
            return inconclusive(f"No sample from {clock(later[first][0])} s on includes {join_names(absent, 'or')}.")
        duration = later[first][0] - healed
        return holds(f"after {clock(duration)} s, in {counted(len(later) - first, 'sample')}", duration)
    if last_seen < within:
        covered, limit = clocks(last_seen, within)
        return inconclusive(f"The samples cover only {covered} s after healing, but the time limit is {limit} s.")
    at, values = later[differing[-1]]
    return broken(
        f"The nodes still differ {clock(at - healed)} s after the network healed: {_format_groups(_groups(values))}.",
        evidence=_groups(values),
    )


def healed_at(trace: Trace) -> Seconds | None:
    """Find the time at which the last partition in a trace healed.

    Args:
        trace: The trace of a run.

    Returns:
        The time, or 0.0 if there was no partition. None if a partition is still active or the trace is truncated.
    """
    if trace.cut:
        return None
    if any(partition.end is None for partition in fault_intervals(trace, kind="partition")):
        return None
    # Every heal counts, including that of a link fault and that of a partition that began before a filtered trace.
    return max((event.at for event in trace if event.kind == "heal"), default=0.0)


def _check_values(values: object) -> None:
    if not isinstance(values, Mapping):
        raise Mistake(f"Expected each node's value by name, such as {{'n1': 1, 'n2': 1}}, not {format_value(values)}.")


def _groups(values: Mapping[str, Any]) -> list[tuple[Any, list[str]]]:
    """Group the nodes by their value."""
    groups: list[tuple[Any, list[str]]] = []
    for node in sorted(values, key=by_number):
        for value, nodes in groups:
            if same(value, values[node]):
                nodes.append(node)
                break
        else:
            groups.append((values[node], [node]))
    return groups


def _format_groups(groups: Sequence[tuple[Any, list[str]]]) -> str:
    return "; ".join(
        f"{join_names(nodes)} {'hold' if len(nodes) > 1 else 'holds'} {format_value(value)}" for value, nodes in groups
    )
