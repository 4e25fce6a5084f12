"""The part of a stalled run that is examined."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from math import inf
from operator import attrgetter

from ds101.checks.stall_report import MAX_STEPS
from ds101.event import TRIGGERS, Event
from ds101.event_pairs import FAULT_EVENTS, NODE_EVENTS, fault_intervals
from ds101.text import join_names
from ds101.trace import Trace
from ds101.trials.faults.fault_timeline import Span, Stall
from ds101.units import Seconds

MAX_NAMES = 4


@dataclass(frozen=True)
class Period:
    """The second half of the time after the last fault, by which the nodes have stopped reacting to that fault.

    Attributes:
        events: The events of the run, from its start to the end of the period.
        begin: The time at which the period begins.
        end: The time at which it ends.
        nodes: The nodes that could make progress.
        absent: The other nodes, each with the reason, such as "down".
    """

    events: tuple[Event, ...]
    begin: Seconds
    end: Seconds
    nodes: tuple[str, ...]
    absent: Mapping[str, str]

    def heading(self) -> str:
        """Say which times and nodes the facts are about."""
        absent = [f"{node} {reason}" for node, reason in self.absent.items()]
        exceptions = f", with {join_names(absent)}" if absent else ""
        return f"From {self.begin:.3f} s to {self.end:.3f} s{exceptions}:"

    def events_of(self, *kinds: str) -> list[Event]:
        """Return the events of these kinds that happen at the nodes during the period."""
        return [
            event
            for event in self.events
            if event.at >= self.begin and event.kind in kinds and event.node in self.nodes
        ]


def period_of(trace: Trace, evidence: object) -> Period:
    """Return the period to examine. It ends with the check's `Span`, but a `Stall` lasts until the run ends."""
    until = evidence.end if isinstance(evidence, Span) and not isinstance(evidence, Stall) else inf
    events = [event for event in trace if event.at <= until]
    end = events[-1].at if until == inf else until
    last_fault = max((event.at for event in events if event.kind in FAULT_EVENTS and event.at < end), default=0.0)
    steps = [event for event in events if event.kind in TRIGGERS and event.at > last_fault]
    if len(steps) > MAX_STEPS:
        end = steps[MAX_STEPS].at
        events = [event for event in events if event.at <= end]
    absent = _absent_nodes(event for event in events if event.at <= last_fault)
    started = [event.node for event in events if event.kind == "start"]
    nodes = tuple(node for node in started if node not in absent)
    absent = {node: absent[node] for node in started if node in absent}
    return Period(tuple(events), (last_fault + end) / 2, end, nodes, absent)


def _absent_nodes(events: Iterable[Event]) -> dict[str, str]:
    absent = {}
    lasting = (fault.begin for fault in fault_intervals(events) if fault.end is None)
    for fault in sorted(lasting, key=attrgetter("kind"), reverse=True):  # A crash overrides a partition.
        if fault.kind in NODE_EVENTS:
            absent[fault.node] = "down" if fault.kind == "crash" else "paused"
        elif fault.kind == "partition":
            largest = max(map(len, fault.body["sides"]))
            absent |= {node: "cut off" for side in fault.body["sides"] if len(side) < largest for node in side}
    return absent


def name_list(names: Iterable[str]) -> str:
    """Return a short list of distinct names."""
    distinct = sorted(set(names))
    if len(distinct) > MAX_NAMES:
        return f"{', '.join(distinct[: MAX_NAMES - 1])} and {len(distinct) - MAX_NAMES + 1} others"
    return ", ".join(distinct)


def nodes_by_text(strings: Iterable[tuple[str, str]]) -> dict[str, list[str]]:
    """Given pairs of a node and a text, return the nodes that have each text."""
    nodes = defaultdict(list)
    for node, text in strings:
        nodes[text].append(node)
    return nodes
