"""The functions that analyze a run of lab10."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations
from math import inf

from ds101.checks.related_events import unanswered_deliveries
from ds101.checks.wrong_reply import rejected_reply
from ds101.history import History, Operation
from ds101.labs.lab10.given import DEADLINE, Done, Get, Put, Siblings, Value, Write
from ds101.labs.lab10.scenarios import AUDITOR, CONVERGENCE_TIME, MAX_DELAY
from ds101.labs.required_evidence import nodes_that_stored, values_read_back
from ds101.labs.stages import Aim, RequiredEvidence
from ds101.text import distinguish
from ds101.trace import Event, Trace, base_name
from ds101.trials import FaultTimeline, Run
from ds101.trials.faults.fault_timeline import Span

# The requests that reached the nodes, their replies, and the peers that could have helped to serve them.

GRACE = 0.1  # A reply may leave this many seconds after the deadline, because timers can fire late.
MARGIN = 0.1  # On real processes, a fault can take effect this many seconds before or after its event.
TRANSIT = 0.01  # A counterexample begins this many seconds before a request arrives.
RESULTS = {"Read": "Value", "Write": "Done", "Get": "Siblings", "Put": "Stored"}


@dataclass(frozen=True)
class Request:
    """The delivery of a client's request, and the messages that the node sent to that client."""

    arrival: Event
    replies: list[Event]

    @property
    def limit(self) -> float:
        """The latest acceptable time for the reply."""
        return self.arrival.at + DEADLINE + GRACE

    @property
    def timely_reply(self) -> str | None:
        """The type of the first reply, or None if no reply left in time."""
        return self.replies[0].type if self.replies and self.replies[0].at <= self.limit else None

    @property
    def result(self) -> str:
        """The type of the reply that serves this request."""
        return RESULTS[self.arrival.type]

    @property
    def span(self) -> Span:
        """The interval from the request to its reply, or to the time limit."""
        return Span(self.arrival.at - TRANSIT, self.replies[0].at if self.timely_reply else self.limit)

    def describe(self) -> str:
        """Return a sentence, without its period, that says how the node responded."""
        arrival = self.arrival
        request = f"{arrival.dst} received a {arrival.type} from {base_name(arrival.src)} at {arrival.at:.2f} s"
        if not self.replies:
            return f"{request} and did not reply within the deadline of {DEADLINE} s"
        reply = self.replies[0]
        elapsed = f"{reply.at - arrival.at:.2f}"
        if reply.at > self.limit:
            elapsed, _ = distinguish(reply.at - arrival.at, DEADLINE, spec=(".2f", ""))
        return f"{request} and replied {reply.type} after {elapsed} s"


def requests(run: Run) -> Iterator[Request]:
    """Yield the requests that got a timely reply, and those whose node kept running until the time limit."""
    arrivals, replies = [], defaultdict[tuple[str, str], list[Event]](list)
    for event in run.trace:  # Only the addresses of clients' calls, such as "ada.7", contain a period.
        if event.kind == "deliver" and "." in event.src and event.type in RESULTS:
            arrivals.append(event)
        elif event.kind == "send" and "." in event.dst:
            replies[event.src, event.dst].append(event)
    for arrival in arrivals:
        request = Request(arrival, replies[arrival.dst, arrival.src])
        if request.timely_reply or (
            request.limit <= run.trace[-1].at and run.faults.runs(arrival.dst, arrival.at, request.limit + MARGIN)
        ):
            yield request


def where_stalled(events: Sequence[Event], arrival: Event) -> list[Event]:
    """Return the event at which an unserved request stopped making progress, followed by the request's arrival."""
    hops = {arrival.id: 0}
    chain = [arrival]  # Timers are left out, because a refusal at the deadline is only a consequence of the stall.
    for event in events:
        if event.kind == "send" and event.dst == arrival.src:
            is_early = event.at < arrival.at + DEADLINE - TRANSIT
            if is_early:
                return [event, arrival]
            break
        if event.kind in ("send", "deliver") and event.cause in hops:
            hops[event.id] = hops[event.cause] + 1
            chain.append(event)
    unanswered = unanswered_deliveries(chain, {event.node for event in chain})
    at_peers = [event for event in unanswered if event.node != arrival.node]
    furthest = sorted(at_peers or unanswered, key=lambda event: hops[event.id])[-1:]
    return [*furthest, arrival]


def start_of_last_phase(trace: Trace, operation: Operation) -> Event | None:
    """Return the delivery one round trip before an operation's reply. Its handler chose the tag and the value."""
    reply = rejected_reply(trace, operation)
    cause = reply.cause if reply else None
    deliveries = []
    for event in reversed(trace.events):
        if event.id == cause:
            cause = event.cause
            if event.kind == "deliver":
                deliveries.append(event)
    return deliveries[2] if len(deliveries) > 2 else None


class Connectivity:
    """The faults of a run, together with the messages between nodes that were lost or slower than `MAX_DELAY`."""

    def __init__(self, run: Run) -> None:
        self._faults = FaultTimeline(run.trace, 0.0 if run.is_simulated else MARGIN)
        delivered = {event.cause: event.at for event in reversed(run.trace.events) if event.kind == "deliver"}
        self._slow = [
            event for event in run.trace if event.kind == "send" and delivered.get(event.id, inf) > event.at + MAX_DELAY
        ]

    def timely_majority(self, request: Request) -> list[str]:
        """Return the request's node and the peers that it could rely on until the deadline, if they are a majority."""
        node = request.arrival.dst
        begin = request.arrival.at
        end = request.arrival.at + DEADLINE
        slow = {frozenset((event.src, event.dst)) for event in self._slow if begin <= event.at <= end}
        timely = [peer for peer in self._faults.reachable(node, begin, end) if frozenset((node, peer)) not in slow]
        return timely if 2 * len(timely) > len(self._faults.nodes) else []


# The final reads of the available store, and the writes that replaced each value.


def final_reads(run: Run) -> dict[str, list[Operation]]:
    """Return, by key, the auditor's reads that began ten periods or more after the last fault and the last write."""
    if run.healed_at is None:
        return {}
    writes = [event.at for event in run.trace if event.kind == "deliver" and event.type == Put.__name__]
    converged_at = max([run.healed_at, *writes]) + CONVERGENCE_TIME
    reads = defaultdict[str, list[Operation]](list)
    for read in run.history:
        if read.client == AUDITOR and isinstance(read.reply, Siblings) and read.began >= converged_at:
            reads[read.request.key].append(read)
    return dict(reads)


def write_counts(history: History) -> Counter[tuple[str, str]]:
    """Count the writes of each key and value, whether or not they were acknowledged."""
    puts = [operation.request for operation in history if isinstance(operation.request, Put)]
    return Counter((put.key, put.value) for put in puts)


def replacements(history: History, since: float = -inf) -> dict[tuple[str, str], list[Operation]]:
    """Map each key and value to the writes that carried the context of a read that returned the value.

    Contexts are only compared for equality, because their format is up to the student. A context also covers the values
    that its siblings had replaced, but each of those already has an entry for the write that replaced it.

    Reads that ended before `since` are left out. They cannot cover a write that began then, even of an equal value.
    """
    last_read: dict[tuple[str, str], Siblings] = {}  # By client and key.
    writes = defaultdict[tuple[str, str], list[Operation]](list)
    for operation in history:
        request = operation.request
        if isinstance(request, Get) and isinstance(operation.reply, Siblings):
            if operation.ended is None or operation.ended >= since:
                last_read[operation.client, request.key] = operation.reply
        elif isinstance(request, Put) and operation.outcome != "fail":
            read = last_read.get((operation.client, request.key))
            if read is not None and read.context == request.context:
                for value in read.values:
                    writes[request.key, value].append(operation)
    return dict(writes)


def read_before(history: History, write: Operation) -> list[Operation]:
    """Return the read from which a write took its context, if there is one."""
    reads = [
        read
        for read in history
        if isinstance(read.reply, Siblings)
        and (read.client, read.request.key) == (write.client, write.request.key)
        and read.began <= write.began
        and read.reply.context == write.request.context
    ]
    return reads[-1:]


# The situations that the scripted trials of the consistent store aim at.


def _writes(run: Run) -> list[Operation]:
    return [operation for operation in run.history if isinstance(operation.request, Write)]


def _has_late_reply(run: Run) -> bool:
    """Return whether the reply to a message from before a crash arrived after the node's next request."""
    crash = next((event for event in run.trace if event.kind == "crash"), None)
    if crash is None:
        return False
    sends = {event.id: event for event in run.trace if event.kind == "send"}
    asked_peers = set()  # The peers that have received a message from before the crash.
    possible_replies = set()  # Any later message of such a peer counts, because a timer may send the reply.
    has_new_request = False
    for event in run.trace:
        if event.kind == "send" and event.src in asked_peers and not has_new_request:
            possible_replies.add(event.id)
        elif event.kind == "deliver" and event.src == crash.node and sends[event.cause or ""].at <= crash.at:
            asked_peers.add(event.dst)
        elif event.kind == "deliver" and event.dst == crash.node and event.at > crash.at:
            if has_new_request and event.cause in possible_replies:
                return True
            has_new_request |= event.src not in run.classes
    return False


def _has_different_majorities(run: Run) -> bool:
    partitions = [event for event in run.trace if event.kind == "partition"]
    served = [operation for operation in run.history if isinstance(operation.reply, Done | Value)]
    sides: set[str] = set()
    for operation in served:
        earlier = [partition for partition in partitions if partition.at <= operation.began]
        sides.update(str(partition.body) for partition in earlier[-1:])
    return len(sides) > 1


def _has_restored_value(run: Run) -> bool:
    """Return whether a refused write would have brought back a value that an acknowledged write had replaced."""
    acknowledged: set[str] = set()
    current = None
    for write in _writes(run):
        value = write.request.value
        if isinstance(write.reply, Done):
            acknowledged.add(value)
            current = value
        elif value != current and value in acknowledged:
            return True
    return False


def _has_overlapping_writes(run: Run) -> bool:
    acknowledged = [write for write in _writes(run) if isinstance(write.reply, Done)]
    return any(later.began < (earlier.ended or 0.0) for earlier, later in combinations(acknowledged, 2))


LATE_REPLY = Aim("a reply reached a node that had since restarted and received a new request", _has_late_reply)
DIFFERENT_MAJORITIES = Aim("two different bare majorities served requests", _has_different_majorities)
RESTORED_VALUE = Aim("a partition interrupted a write that restored an earlier value", _has_restored_value)
OVERLAPPING_WRITES = Aim("two concurrent writes were both acknowledged", _has_overlapping_writes)


# The evidence that a store replicates its data.


def returned_values(operation: Operation) -> Sequence[str]:
    """Return the values in an operation's reply."""
    match operation.reply:
        case Siblings(values=values):
            return values
        case Value(value=str(value)):
            return [value]
    return ()


def _written_values(operation: Operation) -> Sequence[str]:
    return [operation.request.value] if isinstance(operation.request, Put | Write) else ()


def _has_remote_read(run: Run) -> bool:
    return any(read.is_remote for read in values_read_back(run.history, _written_values, returned_values))


def _has_remote_read_without_central_node(run: Run) -> bool:
    # An unfinished store that keeps its replicas only in memory does replicate, so zero nodes are acceptable.
    return len(nodes_that_stored(run)) != 1 and _has_remote_read(run)


REPLICATION = (
    RequiredEvidence("No node ever returned a value that had been written through another node.", _has_remote_read),
    RequiredEvidence(
        "Only one node ever stored the data, so the store is not replicated.",
        _has_remote_read_without_central_node,
        applies_to=lambda run: run.is_simulated,
    ),
)
