"""The search for the messages that relate to a few operations.

A program's threads hide which message caused which, so this is a heuristic. A message relates to an operation if it
carries the operation's key and value, or if the operation's node exchanged it while the client was waiting.
"""

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

import msgspec

from ds101.event import NOT_KEPT, Event
from ds101.event_pairs import messages
from ds101.history import Operation
from ds101.trace import Trace
from ds101.units import Seconds

MAX_MESSAGES_PER_CALL = 6  # of those that relate to an operation only by their time
IMMEDIATE = 0.01  # seconds within which a send counts as a reaction to the latest delivery
MESSAGE_IDS = ("msg_id", "in_reply_to")

Values = tuple[int | str, ...]


@dataclass(eq=False)
class Transfer:
    """A message, with its delivery or drop. `end` is None if the message was still in flight."""

    send: Event
    end: Event | None = None

    @property
    def is_delivered(self) -> bool:
        """Whether the message reached its receiver."""
        return self.end is not None and self.end.kind == "deliver"

    @property
    def ended(self) -> Seconds:
        """The time of the message's last event."""
        return (self.end or self.send).at


@dataclass
class TracedCall:
    """An operation, with its client's events and the messages between the client and the node."""

    operation: Operation
    events: list[Event]
    transfers: list[Transfer]


def fields_of(event: Event) -> dict[str, Any]:
    """Return the fields of a message without its IDs, which are small integers that look like values."""
    return {name: value for name, value in event.body.items() if name not in MESSAGE_IDS}


def transfers_in(trace: Trace) -> list[Transfer]:
    """Return the messages of a trace, in the order in which they were sent."""
    transfers = {event.id: Transfer(event) for event in trace if event.kind == "send"}
    for send, end in messages(trace):
        transfers[send.id].end = end
    return list(transfers.values())


def traced_call(operation: Operation, trace: Trace, transfers: Sequence[Transfer]) -> TracedCall | None:
    """Find an operation in a trace, or return None if its events were discarded."""
    invocations = (event for event in trace if event.kind == "invoke" and event.node == operation.client)
    invoke = next((event for event in invocations if event.at >= operation.began), None)
    if invoke is None or (operation.ended is not None and invoke.at > operation.ended):
        return None
    effects = [event for event in trace if event.cause == invoke.id]
    addresses = {event.src for event in effects if event.kind == "send"}
    return TracedCall(
        operation,
        [invoke, *(event for event in effects if event.kind != "send")],
        [transfer for transfer in transfers if transfer.send.src in addresses or transfer.send.dst in addresses],
    )


def written_values(operation: Operation) -> list[Values]:
    """Return the values that a message must carry to pass on an operation's write, for each write of the operation."""
    fields = operation.request.fields
    if "txn" in fields:
        return [(key, value) for function, key, value in fields["txn"] if function != "r"]
    values = tuple(value for name, value in fields.items() if name != "from" and isinstance(value, int | str))
    return [values] if values and set(fields) != {"key"} else []


def carriers(operation: Operation, transfers: Iterable[Transfer]) -> list[Transfer]:
    """Return the messages that carry an operation's write: on each link, the first to arrive and the first not to."""
    writes = [[_pattern(value) for value in values] for values in written_values(operation)]
    if not writes:
        return []
    first: dict[tuple[str, str, bool], Transfer] = {}
    for transfer in transfers:
        link = transfer.send.src, transfer.send.dst, transfer.is_delivered
        if transfer.send.at >= operation.began and link not in first and NOT_KEPT not in transfer.send.body:
            encoded = msgspec.json.encode(fields_of(transfer.send))
            if any(all(pattern.search(encoded) for pattern in patterns) for patterns in writes):
                first[link] = transfer
    return list(first.values())


def _pattern(value: int | str) -> re.Pattern[bytes]:
    """Match a value anywhere in JSON, even in a key such as "log-7". A leading literal keeps the search fast."""
    literal = re.escape(json.dumps(value, ensure_ascii=False).strip('"'))
    return re.compile(rf"{literal}(?<![A-Za-z0-9.]{literal})(?![A-Za-z0-9.])".encode())


def during(call: TracedCall, transfers: Iterable[Transfer]) -> list[Transfer]:
    """Return the last messages that a node sent while it handled a request, and the answers that arrived in time."""
    if not call.transfers or not call.transfers[0].is_delivered:
        return []
    request, *replies = call.transfers
    node, began = call.operation.node, request.ended
    ended = max(replies[0].send.at if replies else call.events[-1].at, began + IMMEDIATE)
    asked: set[str] = set()
    related = []
    for transfer in transfers:
        send = transfer.send
        if not began <= send.at <= ended:
            continue
        if send.src == node and "in_reply_to" not in send.body:
            asked.add(send.dst)
            related.append(transfer)
        elif send.dst == node and send.src in asked and transfer.ended <= ended:
            related.append(transfer)
    return related[-MAX_MESSAGES_PER_CALL:]


def last_contact(earlier: Operation, later: Operation, transfers: Sequence[Transfer]) -> Iterator[Transfer]:
    """Yield the last message from one operation's node to a later one's, which may carry the write in another form."""
    for transfer in reversed(transfers):
        send = transfer.send
        if (send.src, send.dst) == (earlier.node, later.node) and earlier.began <= send.at <= later.began:
            yield transfer
            return
