"""The part of a long trace that explains a failure, with few enough lanes and messages to read as a diagram."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import combinations, takewhile
from math import inf, nextafter
from typing import Any

from ds101.event import Event, base_name
from ds101.event_pairs import fault_intervals, messages
from ds101.history import Operation
from ds101.maelstrom.relevance import (
    IMMEDIATE,
    TracedCall,
    Transfer,
    carriers,
    during,
    fields_of,
    last_contact,
    traced_call,
    transfers_in,
    written_values,
)
from ds101.text import MAX_ITEMS, counted, join_names
from ds101.trace import Trace

MAX_OPERATIONS = 6
MAX_NODES = 4  # The nodes of the operations get a lane even if there are more.
MAX_MESSAGES = 14  # between nodes
MAX_FAULTS = 4
MAX_ROUTES = 2  # for each operation
MAX_VALUES = 2  # in a label whose list is too long to show
DISCARDED = "It keeps only the most recent events, so use a lower --time-limit or --rate to see these messages."


def excerpt(trace: Trace, operations: Sequence[Operation]) -> tuple[Trace, list[str]]:
    """Select the events that relate to the operations of a finding.

    Returns:
        The events, of which there may be none, and sentences that say what was omitted.
    """
    chosen = sorted(operations, key=lambda operation: operation.began)
    notes = []
    if len(chosen) > MAX_OPERATIONS:
        notes.append(f"The diagram has room for {MAX_OPERATIONS} of the {len(chosen):,} operations.")
        del chosen[MAX_OPERATIONS // 2 : -MAX_OPERATIONS // 2]  # This keeps the earliest and the latest.
    transfers = transfers_in(trace)
    calls = [call for operation in chosen if (call := traced_call(operation, trace, transfers))]
    if missing := len(chosen) - len(calls):
        reason = DISCARDED if trace.cut else "A request to a node that is down is never sent."
        notes.append(f"The trace lacks {missing} of the {counted(len(chosen), 'operation')} above. {reason}")
    if not calls:
        return Trace(()), notes

    end = max(call.events[-1].at for call in calls)
    internal = [transfer for transfer in transfers if transfer.send.at <= end and _is_internal(transfer)]
    nodes, shown = _fit(_ranked(chosen, calls, internal), {operation.node for operation in chosen})
    shown += [transfer for call in calls for transfer in call.transfers]
    values = {write[-1] for operation in chosen for write in written_values(operation)}
    events = [_labeled(event, values) for transfer in shown for event in (transfer.send, transfer.end) if event]
    events += [event for call in calls for event in (*call.events, *_missing_values(call, chosen))]
    faults = _faults(trace, nodes, events)
    clients = dict.fromkeys(call.operation.client for call in calls)
    notes.insert(
        0,
        f"Time runs downward. The diagram shows {len(shown)} of the trace's {counted(len(transfers), 'message')}, "
        "chosen by their values and their timing. Repeated messages are omitted. Point at an arrow for details.",
    )
    return Trace([*_without_distant_causes(events), *faults], [*_lane_order(nodes, events), *clients]), notes


def _is_internal(transfer: Transfer) -> bool:
    """Return whether a message is between two nodes. The address of a client's call has a suffix, as in `c1.7`."""
    return all(base_name(address) == address for address in (transfer.send.src, transfer.send.dst))


def _ranked(
    operations: Sequence[Operation], calls: Sequence[TracedCall], transfers: Sequence[Transfer]
) -> list[Transfer]:
    """Return the related messages between nodes, with the most informative ones first."""
    nodes = {operation.node for operation in operations}
    essential: list[Transfer] = []
    further: list[Transfer] = []
    spread = []  # the operations whose values appear in some message
    for operation in operations:
        carrying = carriers(operation, transfers)
        if not carrying:
            continue
        spread.append(operation)
        observers = nodes - {operation.node}
        incoming = [transfer for transfer in carrying if transfer.send.dst in observers]
        lost = [transfer for transfer in carrying if not transfer.is_delivered]
        for transfer in (incoming or lost)[:MAX_ROUTES]:
            essential += _route(transfer, operation.node, carrying)
        further += incoming
        if not incoming and not lost:  # The value went elsewhere, for example to a service.
            further += [transfer for transfer in carrying if transfer.send.src == operation.node][:MAX_NODES]
    for call in reversed(calls):
        reads_a_set = spread and not call.operation.request.fields  # Gossip about other values would only distract.
        if call.operation not in spread and not reads_a_set:
            essential += during(call, transfers)
    for earlier, later in combinations(operations, 2):
        if written_values(earlier) and earlier not in spread:  # The write may have traveled in another form.
            further += last_contact(earlier, later, transfers)
    return list(dict.fromkeys([*essential, *further]))


def _route(transfer: Transfer, origin: str, carrying: Sequence[Transfer]) -> Iterator[Transfer]:
    """Yield a message and then, going backward, the messages through which its value had traveled from the origin."""
    while True:
        yield transfer
        send = transfer.send
        sources = [other for other in carrying if other.is_delivered and other.send.dst == send.src]
        sources = [other for other in sources if other.send.at < send.at and other.ended <= send.at]
        if send.src == origin or not sources:
            return
        transfer = min(sources, key=lambda other: other.ended)


def _fit(ranked: Sequence[Transfer], required: set[str]) -> tuple[set[str], list[Transfer]]:
    """Choose the lanes and the messages. The diagram draws all nodes without a lane on one shared lane."""
    nodes = set(required)
    shown: list[Transfer] = []
    for transfer in ranked:
        ends = {transfer.send.src, transfer.send.dst}
        if len(nodes | ends) <= MAX_NODES:
            nodes |= ends
        if ends & nodes:
            shown.append(transfer)
        if len(shown) == MAX_MESSAGES:
            break
    return nodes, shown


def _labeled(event: Event, values: Collection[Any]) -> Event:
    """Return a message's event with the values in question visible, where a label would cut them off a long list."""
    fields = fields_of(event)
    for name, items in fields.items():
        if name == "txn" and isinstance(items, list) and all(isinstance(item, list) for item in items):
            fields[name] = _Verbatim(", ".join(" ".join(map(str, item)) for item in items))  # as in a finding's steps
        elif isinstance(items, list) and len(items) > MAX_ITEMS:
            present = [item for item in items if isinstance(item, int | str) and item in values]
            fields[name] = [_Verbatim("…"), *present[:MAX_VALUES], _Verbatim("…")] if present else items
    return replace(event, body=fields)


def _without_distant_causes(events: Sequence[Event]) -> Iterator[Event]:
    """Detach a late send from the delivery before it. The diagram would draw both at the time of the delivery."""
    deliveries = {event.id: event.at for event in events if event.kind == "deliver"}
    for event in events:
        is_late = event.kind == "send" and event.at - deliveries.get(event.cause or "", inf) > IMMEDIATE
        yield replace(event, cause=None) if is_late else event


@dataclass(frozen=True)
class _Verbatim:
    """Text that a label shows without quotes."""

    text: str

    def __repr__(self) -> str:
        return self.text


def _missing_values(call: TracedCall, operations: Sequence[Operation]) -> Iterator[Event]:
    """Yield a remark if a read of a set lacks a value that another operation added, which its label cannot show."""
    read, outcome = call.operation, call.events[-1]
    if read.outcome != "ok" or read.request.fields:  # A request to read a set has no fields.
        return
    added = [
        other.request[name] for other in operations for name in ("message", "element") if name in other.request.fields
    ]
    items = read.reply.get("messages", read.reply.get("value"))
    if isinstance(items, list) and (missing := [repr(value) for value in added if value not in items]):
        remark = f"the reply lacks {join_names(missing)}"
        yield replace(outcome, id=f"{outcome.id}:remark", kind="info", cause=None, detail=remark)


def _faults(trace: Trace, nodes: Collection[str], shown: Sequence[Event]) -> list[Event]:
    """Return the beginnings and ends of the faults that bear on the events that are shown."""
    times = [event.at for event in shown]
    sent_at = {end.id: send.at for send, end in messages(shown)}
    drops = [event for event in shown if event.is_partition_drop]
    visible = {*nodes, *(node for drop in drops for node in (drop.src, drop.dst))}
    # A crash erases state, so it matters anywhere between two operations, or before an operation that stands alone.
    since = min(times) if sum(event.kind == "invoke" for event in shown) > 1 else -inf
    unexplained = drops  # Each drop is attributed to the first partition that can have caused it.
    relevant = []
    until = max(times)
    for fault in fault_intervals(takewhile(lambda event: event.at <= until, trace)):
        first = fault.begin
        began = first.at
        ended = fault.ended_at
        covers_an_event = any(began <= time <= ended for time in times)
        if first.kind == "partition":
            sides = [kept for side in first.body["sides"] if (kept := [node for node in side if node in visible])]
            caused = [drop for drop in unexplained if drop.at <= ended and _separates(sides, drop.src, drop.dst)]
            unexplained = [drop for drop in unexplained if drop not in caused]
            # The trace records a partition once all nodes have applied it, which may be after its first drop.
            began = min([began, *(nextafter(sent_at[drop.id], -inf) for drop in caused if drop.at < began)])
            divides_the_lanes = covers_an_event and len(sides) > 1
            if caused or (divides_the_lanes and not drops):  # If drops are shown, only their partitions are.
                relevant.append(replace(fault, begin=replace(first, at=began, body={**first.body, "sides": sides})))
        elif first.node in nodes:
            erases_state = first.kind == "crash" and began >= since
            if covers_an_event or erases_state:
                relevant.append(fault)
    # The crash of a paused node belongs to two faults, but must be drawn only once.
    by_id = {event.id: event for fault in relevant[:MAX_FAULTS] for event in (fault.begin, fault.end) if event}
    return list(by_id.values())


def _separates(sides: Sequence[Sequence[str]], first: str, second: str) -> bool:
    return sum(first in side or second in side for side in sides) == 2


def _lane_order(nodes: Collection[str], events: Sequence[Event]) -> list[str]:
    """Order the nodes by their first message."""
    in_time = (node for event in sorted(events, key=lambda event: event.at) for node in (event.src, event.dst))
    return [node for node in dict.fromkeys([*in_time, *sorted(nodes)]) if node in nodes]
