"""The situations that the scripted trials of the consistent store aim at."""

from __future__ import annotations

from itertools import combinations

from ds101.history import Operation
from ds101.labs.lab10.given import Done, Value, Write
from ds101.labs.stages import Aim
from ds101.trials import Run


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
