"""The functions that analyze a run of lab11."""

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ds101.checks.related_events import last_inputs
from ds101.event import Event
from ds101.event_pairs import fault_intervals
from ds101.history import Operation
from ds101.labs.lab11.given import Add, Count, Done, Remove, Seen, Tell
from ds101.labs.lab11.scenarios import AUDITOR, CONVERGENCE_ROUNDS
from ds101.labs.required_evidence import values_read_back
from ds101.labs.stages import Aim, RequiredEvidence
from ds101.model.messages import Message
from ds101.trace import Trace
from ds101.trials import Run

# The final reads of a run.

NO_FINAL_READ = "The run ended without a complete final read."
MAX_LISTED_ITEMS = 12


def final_reads(run: Run, reply: type[Message]) -> list[Operation]:
    """Return the auditor's read of each node, or an empty list unless every node gave a reply of this type."""
    reads = [read for read in run.history if read.client == AUDITOR and isinstance(read.reply, reply)]
    return reads if len(reads) == len(run.classes) else []


def period_of(run: Run) -> float:
    """Return the number of seconds between two rounds of gossip."""
    return float(run.settings["PERIOD"])


def format_items(items: Iterable[str], important: Container[str] = ()) -> str:
    """Format items for a report. A long list is abbreviated, and then begins with the `important` items."""
    listed = sorted(items)
    if len(listed) <= MAX_LISTED_ITEMS:
        return ", ".join(map(repr, listed)) or "nothing"
    listed.sort(key=lambda item: item not in important)
    return f"{', '.join(map(repr, listed[:MAX_LISTED_ITEMS]))} and {len(listed) - MAX_LISTED_ITEMS} more"


# The events that a failure names, in a step or in a trial.


def about_read(
    trace: Trace, read: Operation, items: Container[str] = (), reasons: Sequence[Operation] = ()
) -> list[Event | Operation]:
    """Return a rejected read, the last count or update of these items, the reasons, and the node's last inputs."""
    earlier = [event for event in trace if event.at <= (read.ended or read.began)]
    updates = [event for event in earlier if _is_update(event, items)]
    nodes = {event.node for event in earlier if event.kind == "start"}
    return [read, *updates[-1:], *reasons, *last_inputs(earlier, read.node, nodes)]


def _is_update(event: Event, items: Container[str]) -> bool:
    if event.kind != "deliver" or "." not in event.src:  # Only the address of a client's call contains a period.
        return False
    return event.type == Count.__name__ or any(value in items for value in event.body.values())


# The requests that a node must answer, and the messages that it may send.

REPLY_ROUNDS = 2  # The task asks for a reply at once. This tolerates a node that sends its replies in its next round.
WINDOW_ROUNDS = 30
SPARE_ROUNDS = 6  # Random timers and random peers put more messages into some windows than into others.
WINDOW_STEP = 10  # The number of rounds by which each window follows the previous one.


def overdue_request(run: Run) -> Event | None:
    """Return the arrival of the first request that a running node left without a reply for `REPLY_ROUNDS`."""
    timeout = REPLY_ROUNDS * period_of(run)
    waiting: dict[str, Event] = {}  # By the address of the call.
    running_since = dict.fromkeys(run.classes, 0.0)  # This leaves out the nodes that are paused.
    for event in run.trace:
        for arrival in waiting.values():
            if event.at > max(arrival.at, running_since.get(arrival.node, event.at)) + timeout:
                return arrival
        if event.kind == "deliver" and "." in event.src:
            waiting[event.src] = event
        elif event.kind == "send":
            waiting.pop(event.dst, None)
        elif event.kind == "crash":
            waiting = {call: arrival for call, arrival in waiting.items() if arrival.node != event.node}
        elif event.kind == "pause":
            running_since.pop(event.node, None)
        elif event.kind in ("resume", "restart"):
            running_since[event.node] = event.at
    return None


def precedes(update: Operation, read: Operation) -> bool:
    """Return whether the node of a read had acknowledged an update before the read began."""
    return update.node == read.node and update.outcome == "ok" and (update.ended or 0.0) <= read.began


class TrafficWindow(NamedTuple):
    """The messages of `WINDOW_ROUNDS` rounds, and the rounds, requests and received messages that pay for them."""

    begin: float
    sends: Sequence[Event]
    rounds: float
    tells: Counter[str]  # By node.
    received: Counter[str]  # By node.


def traffic_windows(run: Run, sends: Sequence[Event]) -> Iterator[TrafficWindow]:
    """Yield overlapping windows that cover a run, so that a calm period cannot make up for a faulty one."""
    period = period_of(run)
    times = [send.at for send in sends]
    tells = [operation for operation in run.history if isinstance(operation.request, Tell)]
    delivered = {event.cause for event in run.trace if event.kind == "deliver"}
    pauses = fault_intervals(run.trace.events, "pause")
    for first_round in range(0, int(run.ended_at / period) + 1, WINDOW_STEP):
        begin = first_round * period
        end = begin + WINDOW_ROUNDS * period
        # The messages for a request or after a pause may be sent a little later.
        since = begin - WINDOW_ROUNDS * period
        # A node that resumes replies to all the messages that have been waiting for it.
        paused = sum(pause.ended_at - pause.begin.at for pause in pauses if since <= pause.ended_at <= end)
        recent = sends[bisect_left(times, since) : bisect_left(times, end)]
        yield TrafficWindow(
            begin,
            sends[bisect_left(times, begin) : bisect_left(times, end)],
            WINDOW_ROUNDS + SPARE_ROUNDS + paused / period,
            Counter(tell.node for tell in tells if since <= tell.began <= end),
            Counter(send.dst for send in recent if send.id in delivered),
        )


# A reference model of the observed-remove set, which derives what each read must return from a run's trace.
#
# The format of gossip is up to the student, so the model cannot see which additions a removal observed. It computes two
# bounds instead. A removal *may* have observed the additions that happen before it. It *must* have observed those that
# its own node acknowledged, those that an earlier read at that node revealed, and those that had time to spread. A read
# is constrained wherever the bounds agree.

Additions = frozenset[int]  # Additions are identified by their position in the history.


class Expectation(NamedTuple):
    """The items that a read must list, each with an unobserved addition, and the items it may list.

    Attributes:
        futile: By item, the latest removal that changed nothing, after the read that shows that its node lacked it.
        effective: By item, the latest removal that must have observed an addition, after any read that revealed one.
    """

    read: Operation
    required: dict[str, Operation]
    allowed: set[str]
    futile: dict[str, tuple[Operation, Operation]]
    effective: dict[str, tuple[Operation, ...]]


@dataclass
class _Replica:
    may_know: Additions = frozenset()
    acknowledged: set[int] = field(default_factory=set)
    # The read that revealed each addition. A node does not have to store what it learns from gossip.
    revealed: dict[int, Operation] = field(default_factory=dict)
    removed: set[int] = field(default_factory=set)
    effective: dict[str, tuple[Operation, ...]] = field(default_factory=dict)
    last_read: Operation | None = None  # It has the node's value, because nothing has changed since then.


def expectations(run: Run) -> Iterator[Expectation]:
    """Yield the expectation for each read in a run. The auditor's reads must reflect the updates of all nodes."""
    model = _Model(run)
    operations = list(run.history)
    origins: dict[str | None, int] = {}  # The operation of each invocation, and of each request's send event.
    carried: dict[str | None, Additions] = {}
    for event in run.trace:
        if event.kind == "invoke":
            origins[event.id] = event.body["op"] - 1
        elif event.kind == "send" and event.cause in origins:
            origins[event.id] = origins[event.cause]
        elif event.kind == "send":
            carried[event.id] = model.replicas[event.node].may_know
        elif event.kind == "deliver" and event.cause in origins:
            yield from model.apply(origins[event.cause], operations[origins[event.cause]])
        elif event.kind in ("deliver", "fire", "crash") and event.node in run.classes:
            replica = model.replicas[event.node]
            replica.last_read = None
            if not (received := carried.get(event.cause, frozenset())) <= replica.may_know:
                replica.may_know |= received
            if event.kind == "crash":
                replica.revealed.clear()


class _Model:
    def __init__(self, run: Run) -> None:
        self._run = run
        self.replicas = defaultdict[str, _Replica](_Replica)
        self._additions = defaultdict[str, dict[int, Operation]](dict)  # By item.
        self._maybe_removed: set[int] = set()
        self._futile: dict[str, tuple[Operation, Operation]] = {}
        self._effective: dict[str, tuple[Operation, ...]] = {}

    def apply(self, index: int, operation: Operation) -> Iterator[Expectation]:
        replica, is_acknowledged = self.replicas[operation.node], operation.outcome == "ok"
        if isinstance(operation.request, Add):
            self._additions[operation.request.item][index] = operation
            replica.may_know |= {index}
            replica.acknowledged |= {index} if is_acknowledged else set()
        elif isinstance(operation.request, Remove):
            self._remove(replica, operation)
        elif isinstance(operation.reply, Seen):
            yield self._expectation(replica, operation)
            for item in operation.reply.items:
                if len(sources := (self._additions[item].keys() & replica.may_know) - replica.removed) == 1:
                    replica.revealed |= dict.fromkeys(sources, operation)
        replica.last_read = operation if isinstance(operation.reply, Seen) else None

    def _remove(self, replica: _Replica, removal: Operation) -> None:
        item = removal.request.item
        additions = self._additions[item]
        if replica.last_read is not None and item not in replica.last_read.reply.items:
            if (additions.keys() & replica.may_know) - self._maybe_removed:
                self._futile[item] = replica.last_read, removal
            return  # Removing an absent item changes nothing.
        self._maybe_removed |= additions.keys() & replica.may_know
        if removal.outcome == "ok":
            since = removal.began - CONVERGENCE_ROUNDS * period_of(self._run)
            spread = {index for index, added in additions.items() if added.outcome == "ok" and added.began < since}
            if spread and not self._run.faults.undisturbed(since, removal.began):
                spread = set()
            observed = spread | (additions.keys() & (replica.acknowledged | replica.revealed.keys()))
            if new := observed - replica.removed:
                reads = [replica.revealed[index] for index in sorted(new - spread - replica.acknowledged)]
                self._effective[item] = replica.effective[item] = (*reads[-1:], removal)
            replica.removed |= observed

    def _expectation(self, replica: _Replica, read: Operation) -> Expectation:
        replicas = list(self.replicas.values()) if read.client == AUDITOR else [replica]
        surviving = set[int]().union(*(other.acknowledged for other in replicas)) - self._maybe_removed
        possible = replica.may_know.difference(*(other.removed for other in replicas))
        required = {
            item: additions[min(indexes)]
            for item, additions in self._additions.items()
            if (indexes := additions.keys() & surviving)
        }
        allowed = {item for item, added in self._additions.items() if added.keys() & possible}
        effective = self._effective if read.client == AUDITOR else replica.effective
        return Expectation(read, required, allowed, dict(self._futile), dict(effective))


# The situations that the scripted trials aim at.

HUNDREDS = 200


def _updates(run: Run) -> list[Operation]:
    return [operation for operation in run.history if isinstance(operation.reply, Done)]


def _rounds_held_back(run: Run) -> list[float]:
    """Return, for each update during the partition, the number of rounds until it healed."""
    begin = min((event.at for event in run.trace if event.kind == "partition"), default=0.0)
    end = max((event.at for event in run.trace if event.kind == "heal"), default=0.0)
    return [
        (end - update.ended) / period_of(run)
        for update in _updates(run)
        if update.ended and begin <= update.ended < end
    ]


def _has_long_history(run: Run) -> bool:
    crashes = [event for event in run.trace if event.kind == "crash"]
    return any(sum(update.began < crash.at for update in _updates(run)) >= HUNDREDS for crash in crashes)


ALL_WRITERS = Aim(
    "every node acknowledged an update", lambda run: {update.node for update in _updates(run)} == set(run.classes)
)
LONG_PARTITION = Aim(
    "a partition held an update back for hundreds of rounds",
    lambda run: max(_rounds_held_back(run), default=0) >= HUNDREDS,
)
BACKLOG = Aim("a partition held hundreds of updates back", lambda run: len(_rounds_held_back(run)) >= HUNDREDS)
LONG_HISTORY = Aim("a node crashed after hundreds of updates", _has_long_history)


# The evidence that gossip carries information. A counter needs none, because its one property compares all nodes.


def _given_items(operation: Operation) -> Sequence[str]:
    match operation.request:
        case Tell(news=item) | Add(item=item):
            return [item]
    return ()


def _listed_items(operation: Operation) -> Sequence[str]:
    return operation.reply.items if isinstance(operation.reply, Seen) else ()


SPREADS_ITEMS = RequiredEvidence(
    "No node ever listed an item that a client had given to another node.",
    lambda run: any(read.is_remote for read in values_read_back(run.history, _given_items, _listed_items)),
)
