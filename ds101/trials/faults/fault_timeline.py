"""A timeline of the faults in a run, reconstructed from its trace.

>>> from ds101.trace import Event, Trace
>>> started = [Event(f"{node}.1", "start", 0.0, node, 1) for node in ("n1", "n2", "n3")]
>>> cut = Event("w1", "partition", 1.0, "", 0, body={"sides": [["n1"], ["n2", "n3"]], "one_way": True, "fault": "f1"})
>>> healed = Event("w2", "heal", 2.0, "", 0, body={"fault": "f1"})
>>> faults = FaultTimeline(Trace([*started, cut, healed]))
>>> faults.connected("n1", "n2", 0.0, 0.9), faults.connected("n1", "n2", 0.5, 1.5)
(True, False)
>>> faults.reachable("n1", 0.5, 1.5), faults.reachable("n1", 2.1, 3.0)
(('n1',), ('n1', 'n2', 'n3'))
>>> faults.undisturbed(0.0, 0.9), faults.undisturbed(0.5, 2.5), faults.last_change
(True, False, 2.0)
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from math import inf

from ds101.event_pairs import FAULT_EVENTS, NODE_EVENTS, fault_intervals, messages
from ds101.model.known_names import PARTICIPANT
from ds101.model.mode import current_mode
from ds101.trace import Event, Trace
from ds101.units import Seconds
from ds101.world.faults import Held, Link, Partition, StaleLink, TimedLink, bounds

LinkFault = Partition | Link | Held
CALL_ENDED = "the call has ended"  # The detail of a drop event for a reply that no client is waiting for.


@dataclass
class Span:
    """A time interval in seconds, whose `end` is infinite while it is still open.

    A check can return a span as evidence, to mark the part of the run that shows the failure.
    """

    begin: Seconds
    end: Seconds = inf
    max_delay: Seconds = 0.0  # The longest time after the fault ends at which a delayed message can arrive.

    def overlaps(self, begin: Seconds, end: Seconds) -> bool:
        """Return whether the span overlaps this closed interval."""
        return self.begin <= end and begin <= self.end


@dataclass
class Stall(Span):
    """The part of a run in which a request got stuck. The rest of the run only continues the wait.

    Attributes:
        names: The text by which the request or its data can be recognized in messages and state, such as `shard=1`.
    """

    names: tuple[str, ...] = ()


class FaultTimeline:
    """The faults of a run, with queries about any time interval from `begin` to `end`.

    Args:
        trace: The trace of the run.
        margin: The uncertainty of the times in the trace, in seconds. Each query is widened by this much at both ends.
    """

    def __init__(self, trace: Trace, margin: Seconds = 0.0) -> None:
        self.nodes = tuple(event.node for event in trace if event.kind == "start")
        self.margin = margin
        self._known = trace.known
        self._lost = [
            Span(event.at, event.at) for event in trace if event.kind == "drop" and event.detail != CALL_ENDED
        ]
        changes = [event for event in trace if event.kind in FAULT_EVENTS]
        # The last time that a fault began or ended.
        self.last_change: Seconds = max([0.0, *(event.at for event in changes)])
        self._down: dict[str, list[Span]] = {}
        self._links: list[tuple[LinkFault, Span]] = []
        for interval in fault_intervals(changes):
            begin = interval.begin
            if begin.kind in NODE_EVENTS:
                self._down.setdefault(begin.node, []).append(Span(begin.at, interval.ended_at))
            else:
                fault = fault_of(begin)
                self._links.append((fault, Span(begin.at, interval.ended_at, longest_delay(fault))))

    @property
    def down(self) -> frozenset[str]:
        """The nodes that are crashed or paused at the end of the run."""
        return frozenset(node for node, spans in self._down.items() if spans[-1].end == inf)

    def runs(self, node: str, begin: Seconds, end: Seconds) -> bool:
        """Return whether a node was running throughout the interval."""
        # A misspelled name would always be running. A lab's property must not fail for that, because it is graded.
        # A trace that was assembled by hand may not list its nodes.
        if node not in self.nodes and self._known.nodes and current_mode().checks_names:
            self._known.check(PARTICIPANT, node)
        return not self._any_overlaps(self._down.get(node, ()), begin, end)

    def connected(self, a: str, b: str, begin: Seconds, end: Seconds) -> bool:
        """Return whether two nodes were running, with a lossless link in both directions, throughout the interval.

        A link whose messages are held back does not count as connected.
        """
        lossy = (span for fault, span in self._links if can_lose(fault, a, b) or can_lose(fault, b, a))
        return self.runs(a, begin, end) and self.runs(b, begin, end) and not self._any_overlaps(lossy, begin, end)

    def reachable(self, node: str, begin: Seconds, end: Seconds) -> tuple[str, ...]:
        """Return the nodes that were connected to this one throughout the interval, including the node itself."""
        return tuple(other for other in self.nodes if other == node or self.connected(node, other, begin, end))

    def has_majority(self, node: str, begin: Seconds, end: Seconds) -> bool:
        """Return whether a node was connected to a majority, counting itself, throughout the interval."""
        return self.runs(node, begin, end) and 2 * len(self.reachable(node, begin, end)) > len(self.nodes)

    def undisturbed(self, begin: Seconds, end: Seconds, settling: Seconds = 0.0) -> bool:
        """Return whether the interval had no faults, no messages delayed by earlier faults, and no lost messages.

        Each fault is treated as lasting `settling` seconds longer than it did.
        """
        extended = (Span(span.begin, span.end + span.max_delay + settling) for span in self._fault_spans())
        return not self._any_overlaps(extended, begin, end) and not self._any_overlaps(self._lost, begin, end)

    def _fault_spans(self) -> Iterator[Span]:
        for spans in self._down.values():
            yield from spans
        yield from (span for _, span in self._links)

    def _any_overlaps(self, spans: Iterable[Span], begin: Seconds, end: Seconds) -> bool:
        return any(span.overlaps(begin - self.margin, end + self.margin) for span in spans)


def fault_of(event: Event) -> LinkFault:
    """Return the fault that this event begins."""
    body = {name: value for name, value in event.body.items() if name != "fault"}
    if event.kind == "partition":
        return Partition(tuple(tuple(side) for side in body["sides"]), body["one_way"])
    if body.pop("held", False):
        return Held(**body)
    make: Callable[..., Link] = TimedLink if "timing" in body else StaleLink if "stale" in body else Link
    return make(**{name: tuple(value) if isinstance(value, list) else value for name, value in body.items()})


def can_lose(fault: LinkFault, src: str, dst: str) -> bool:
    """Return whether a fault can lose messages from `src` to `dst`, or withhold them for as long as it lasts."""
    if isinstance(fault, Partition):
        return fault.blocks(src, dst)
    return (isinstance(fault, Held) or fault.loss > 0) and fault.applies_to(src, dst)


def longest_delay(fault: LinkFault) -> Seconds:
    """Return the longest delay that a fault can add to a message. Reordering can triple the delay."""
    if not isinstance(fault, Link):
        return 0.0
    _, longest = bounds(fault.delay)
    delay = longest + fault.jitter
    return 3 * delay if fault.reorder else delay


def longest_latency(trace: Trace, since: Seconds = 0.0) -> Seconds:
    """Return the longest latency of any message that was sent at or after `since`."""
    latencies = [end.at - send.at for send, end in messages(trace) if end.kind == "deliver" and send.at >= since]
    return max(latencies, default=0.0)
