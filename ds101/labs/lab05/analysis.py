"""The functions that analyze a run of lab05."""

from collections import Counter, deque
from collections.abc import Iterable, Iterator, Mapping
from itertools import pairwise
from typing import Any, NamedTuple

from ds101.explorer import View
from ds101.labs.lab05.given import SHOWS, Said, Say
from ds101.labs.lab05.harness import Vector
from ds101.labs.stages import Aim
from ds101.trace import Event, Trace
from ds101.trials import Run

# The happens-before relation among the events that the test nodes recorded (Lamport, 1978).
#
# It is computed from the nodes' records, because the model checker keeps no trace. A trace would also order events
# through the clients, which the clocks under test cannot know about.


class Record(NamedTuple):
    """An event with its timestamp. If it is the receipt of a message, `cause` names the send event."""

    name: str
    cause: str
    stamp: Any


Pairs = Iterator[tuple[Record, Record]]


def states_of(run: Run | View) -> Mapping[str, Mapping[str, Any]]:
    """Return the attributes of each node, at the end of a run or in a state of the model checker."""
    return {node: run.state(node) for node in run.up} if isinstance(run, View) else run.states


class HappensBefore:
    """The events of a run. Happens-before is the transitive closure of `local_steps` and `messages`."""

    def __init__(self, run: Run | View) -> None:
        self.by_node = {node: list(map(Record._make, state["_events"])) for node, state in states_of(run).items()}
        self.by_name = {event.name: event for events in self.by_node.values() for event in events}

    def local_steps(self) -> Pairs:
        """Yield each event together with the next one on the same node."""
        for events in self.by_node.values():
            yield from pairwise(events)

    def messages(self) -> Pairs:
        """Yield each send event together with each receipt of its message."""
        return ((self.by_name[event.cause], event) for event in self.by_name.values() if event.cause in self.by_name)

    def steps(self) -> Pairs:
        """Yield the pairs in which the first event directly precedes the second."""
        yield from self.messages()
        yield from self.local_steps()

    def pasts(self) -> dict[str, Counter[str]]:
        """Return, for each event, the number of each node's events that happened before it, including itself."""
        pasts: dict[str, Counter[str]] = {"": Counter()}
        latest = dict.fromkeys(self.by_node, "")
        pending = {node: deque(events) for node, events in self.by_node.items()}
        while ready := [node for node, events in pending.items() if events and events[0].cause in pasts]:
            for node in ready:
                event = pending[node].popleft()
                pasts[event.name] = pasts[latest[node]] | pasts[event.cause]
                pasts[event.name][node] += 1
                latest[node] = event.name
        del pasts[""]
        return pasts


def logged_events(run: Run | View, *records: Record) -> list[Event | None]:
    """Return the log line of each event. The model checker has no trace, but its last event is the violation."""
    if not isinstance(run, Run):
        return []
    lines = {event.detail.partition(" ")[0]: event for event in run.trace if event.kind == "log"}
    return [lines.get(record.name) for record in records]


def is_ahead(a: Vector, b: Vector) -> bool:
    """Return whether the first vector counts an event that the second one does not."""
    return bool(Counter(a) - Counter(b))


# The posts that were written in a chat, and those that each node delivered.


class Delivery(NamedTuple):
    """A post on a screen. `number` counts from 1 among the posts with the same author and text."""

    author: str
    text: str
    number: int

    def __str__(self) -> str:
        return f"{self.author}'s post {self.text!r}" + (f" (number {self.number})" if self.number > 1 else "")


def screens_in(run: Run | View) -> dict[str, list[Delivery]]:
    """Return each node's deliveries in order. They come from the trace if there is one, since a node cannot edit it."""
    if isinstance(run, View):
        return {node: _numbered(run.state(node).get("_screen", ())) for node in run.nodes}
    lines = [event for event in run.trace if event.kind == "log"]
    return {node: list(deliveries_at(lines, node)) for node in run.states}


def deliveries_at(events: Iterable[Event], node: str) -> dict[Delivery, Event]:
    """Return a node's deliveries in order, each with its log line."""
    lines = [event for event in events if event.node == node and event.kind == "log" and event.detail.startswith(SHOWS)]
    posts = (line.detail.removeprefix(SHOWS).partition(": ") for line in lines)
    screen = _numbered((author, text) for author, _, text in posts)
    return dict(zip(screen, lines, strict=True))


def delivery_of(run: Run | View, node: str, post: Delivery) -> Event | None:
    """Return the event at which a node delivered a post, if the run has a trace."""
    return deliveries_at(run.trace, node).get(post) if isinstance(run, Run) else None


def missed_delivery(trace: Trace, node: str, post: Delivery) -> list[Event]:
    """Return the event after which a node could have delivered a post, followed by the post's arrival.

    If no message with the post's text reached the node, the result is the event at which the post was written.
    """
    # A solution may define its own messages, so the text can be in any field.
    arrivals = [event for event in trace if event.kind == "deliver" and repr(post.text) in repr(event.body)]
    requests = [event for event in arrivals if event.node == post.author and event.type == Say.__name__]
    if len(requests) < post.number:
        return []
    written = requests[post.number - 1]
    later_sends = {event.id for event in trace if event.kind == "send" and event.clock > written.clock}
    copies = [event for event in arrivals if event.node == node and event.src in NODES and event.cause in later_sends]
    if node == post.author or not copies:
        return [written]
    causes = {cause for cause, line in deliveries_at(trace, post.author).items() if line.clock < written.clock}
    for cause, line in reversed(deliveries_at(trace, node).items()):
        if cause in causes and line.clock > copies[0].clock:
            return [line, copies[0]]
    return copies[:1]


def posts_in(run: Run | View) -> Counter[tuple[str, str]]:
    """Count the clients' requests for posts, by author and text."""
    return Counter((call.node, call.request.text) for call in run.history if isinstance(call.request, Say))


def _numbered(screen: Iterable[tuple[str, str]]) -> list[Delivery]:
    counts = Counter[tuple[str, str]]()
    deliveries = []
    for author, text in screen:
        counts[author, text] += 1
        deliveries.append(Delivery(author, text, counts[author, text]))
    return deliveries


# The situation that the long chats are meant to reach.

LONG_BACKLOG = 100  # posts


def _has_straggler(run: Run) -> bool:
    written = 0
    written_before: dict[str | None, int] = {}  # The number of posts before each message that is still in flight.
    for event in run.trace:
        if event.kind == "send" and event.src in run.classes and event.dst in run.classes:
            written_before[event.id] = written
        elif event.kind == "deliver" and event.type == "Say":
            written += 1
        # A message is removed when it first arrives, so that a late duplicate does not count.
        elif event.kind == "deliver" and written - written_before.pop(event.cause, written) > LONG_BACKLOG:
            return True
    return False


STRAGGLER = Aim(f"more than {LONG_BACKLOG} posts were written while one message was in flight", _has_straggler)


# Filters that reduce a failing run to the events that explain the failure.

NODES = ("n1", "n2", "n3")


def without_clients(trace: Trace) -> Trace:
    """Keep the test nodes' events and the messages between them."""
    kept = (event for event in trace if {event.node, event.src, event.dst} <= {"", *NODES} and event.kind != "change")
    return _with_events(trace, list(kept))


def without_replies(trace: Trace) -> Trace:
    """Keep the clients' posts and everything that the chat nodes do with them."""
    hidden = ("skew", "ok", "info")
    return _with_events(trace, [event for event in trace if event.type != Said.__name__ and event.kind not in hidden])


def _with_events(trace: Trace, events: list[Event]) -> Trace:
    lanes = {*NODES, *(event.node for event in events)}
    return trace.with_events(events, [lane for lane in trace.nodes if lane in lanes], in_order=False)
