"""What the replies in a history of the kafka workload say about each log.

Offsets are only ever compared and looked up, so their size and the gaps between them cost nothing.
"""

from bisect import bisect_right
from collections import defaultdict
from math import inf
from typing import Any, NamedTuple

from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.workloads.evidence import step
from ds101.maelstrom.workloads.replies import (
    ANYTHING,
    INTEGER,
    Fields,
    list_of,
    object_of,
    or_null,
    reply_problem,
    shown,
    tuple_of,
)
from ds101.units import Seconds

MAX_KEYS = 8  # per request. A poll of every key could take longer than the timeout on a slow machine.

# Go encodes an empty slice or map as null, and such programs pass Maelstrom.
SHAPES: dict[str, Fields] = {
    "send": {"offset": INTEGER},
    "poll": {"msgs": or_null(object_of(or_null(list_of(tuple_of(INTEGER, ANYTHING)))))},
    "commit_offsets": {},
    "list_committed_offsets": {"offsets": or_null(object_of(INTEGER))},
}

# Clients send only small integers. Any other value is kept as JSON text, which is hashable and keeps true apart from 1.
Message = int | str


def is_usable(request: Body, reply: Body | None) -> bool:
    """Return whether a reply is neither missing, nor an error, nor malformed."""
    return reply is not None and reply_problem(request, reply, SHAPES[request.type]) is None


def entries_of(reply: Body) -> dict[str, list[tuple[int, Message]]]:
    """Return the offsets and messages in a well-formed reply to a poll, for each key that has any."""
    return {
        key: [(offset, _message(value)) for offset, value in pairs]
        for key, pairs in (reply["msgs"] or {}).items()
        if pairs
    }


def _message(value: Any) -> Message:
    return value if type(value) is int and value.bit_length() <= 64 else shown(value)


class Entry(NamedTuple):
    """A claim, in the reply to a send or a poll, that a log has a certain message at a certain offset."""

    key: str
    offset: int
    message: Message
    operation: Operation

    @property
    def name(self) -> str:
        """The message and its key, for the beginning of a sentence."""
        return f"Message {self.message} of key {shown(self.key)}"

    def __str__(self) -> str:
        operation = self.operation
        if operation.request.type == "send":
            return step(operation)
        # The whole reply to a poll may be so long that a report would cut off this entry.
        polled = f"At {operation.began:.3f} s, {operation.client} polled {operation.node}"
        return f"{polled}, which returned message {self.message} at offset {self.offset} of key {shown(self.key)}."


class Batch(NamedTuple):
    """The entries, at least one, that a poll returned for one key. `start` is the offset that it asked for."""

    key: str
    start: int
    entries: list[Entry]
    operation: Operation


class Logs:
    """An index of a history whose replies are well formed.

    Attributes:
        operations: The operations of both phases, in the order in which they began.
        final: The operations of the final phase.
        sends: Every send, whatever its outcome, by key and message.
        acknowledged: The entries that sends were acknowledged with.
        batches: What the polls returned.
        polled: The entries of all batches.
        entries: The acknowledged entries, followed by the polled ones.
        at_offset: The first of the entries for each key and offset.
        of_message: The first of the entries for each key and message.
    """

    def __init__(self, history: History, final: History) -> None:
        self.operations = [*history, *final]
        self.final = final
        self.sends: dict[tuple[str, Message], Operation] = {}
        self.acknowledged: list[Entry] = []
        self.batches: list[Batch] = []
        self._commits: defaultdict[str, list[tuple[Seconds, int]]] = defaultdict(list)  # Both components increase.
        for operation in self.operations:
            self._add(operation)
        self.polled = [entry for batch in self.batches for entry in batch.entries]
        self.entries = self.acknowledged + self.polled
        self.at_offset = {(entry.key, entry.offset): entry for entry in reversed(self.entries)}
        self.of_message = {(entry.key, entry.message): entry for entry in reversed(self.entries)}
        self._offsets: defaultdict[str, list[int]] = defaultdict(list)
        for key, offset in sorted(self.at_offset):
            self._offsets[key].append(offset)

    def _add(self, operation: Operation) -> None:
        request = operation.request
        if request.type == "send":
            self.sends[request["key"], request["msg"]] = operation
            if operation.outcome == "ok":
                self.acknowledged.append(Entry(request["key"], operation.reply["offset"], request["msg"], operation))
        elif request.type == "poll" and operation.outcome == "ok":
            for key, pairs in entries_of(operation.reply).items():
                entries = [Entry(key, offset, message, operation) for offset, message in pairs]
                self.batches.append(Batch(key, request["offsets"].get(key, 0), entries, operation))
        elif request.type == "commit_offsets":
            # Even a commit that failed counts, because it may have succeeded for some of its keys.
            for key, offset in request["offsets"].items():
                if offset > self.committed(key, inf):
                    self._commits[key].append((operation.began, offset))

    def committed(self, key: str, time: Seconds) -> float:
        """Return the highest offset that a client had asked to commit by the given time, or minus infinity."""
        commits = self._commits[key]
        index = bisect_right(commits, (time, inf))
        return commits[index - 1][1] if index else -inf

    def first_between(self, key: str, low: float, high: int) -> Entry | None:
        """Return the known entry with the lowest offset that is above `low` and below `high`, if there is one."""
        offsets = self._offsets[key]
        index = bisect_right(offsets, low)
        return self.at_offset[key, offsets[index]] if index < len(offsets) and offsets[index] < high else None
