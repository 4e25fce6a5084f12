"""The limit on the number of lanes, which keeps the diagram of a very large simulation readable."""

from collections.abc import Mapping
from typing import NamedTuple

from ds101.event import Event, Events, base_name

MAX_LANES = 100  # Up to this many lanes are drawn in full.
REDUCED_LANES = 12  # A wider trace is reduced to about this many lanes, which fit on a page.


class Part(NamedTuple):
    """The part of a trace that is drawn."""

    events: tuple[Event, ...]
    nodes: tuple[str, ...]
    cut: int
    timed: bool
    has_lane_order: bool
    whole: Events
    step_numbers: Mapping[str, int]


def limit_lanes(trace: Events) -> tuple[Events, str | None]:
    """Reduce a very wide trace to the first lanes that exchange messages.

    Returns:
        The reduced trace and a heading that explains it, or the original trace and None if every lane fits.
    """
    if len(trace.nodes) <= MAX_LANES:
        return trace, None
    shown: dict[str, None] = {}
    for event in trace.events:
        if event.src and event.dst and len(shown) < REDUCED_LANES:
            shown |= dict.fromkeys((base_name(event.src), base_name(event.dst)))
    lanes = [lane for lane in trace.nodes if lane in shown] or list(trace.nodes[:REDUCED_LANES])
    kept = {"", *lanes}
    events = [e for e in trace.events if e.node in kept and base_name(e.src) in kept and base_name(e.dst) in kept]
    example = ", ".join(f'"{lane}"' for lane in trace.nodes[:2])
    heading = f"{len(lanes)} of {len(trace.nodes):,} lanes. Choose others: trace.filter(nodes=[{example}])"
    part = Part(
        tuple(events), tuple(lanes), trace.cut, trace.timed, trace.has_lane_order, trace.whole, trace.step_numbers
    )
    return part, heading
