"""The role, term and replicated log of each node, which an animation draws as one row per node.

There are two sources. A `log` event whose body has the `REPORTED` fields states them directly, and may end a step with
a caption. Otherwise, they are reconstructed from the Raft messages of lab12 and lab13, so the names of a node's
attributes do not matter. A leader's entry then appears when it is first sent, and a follower's when it is acknowledged.

>>> logs = ReplicatedLogs()
>>> logs.add(Event("n1.1", "start", 0.0, "n1", 1), 0)
>>> body = {"term": 2, "leader_commit": 0, "prev_log_index": 0, "entries": [{"term": 2, "request": None}]}
>>> logs.add(Event("n1.2", "send", 0.1, "n1", 2, type="AppendEntries", body=body), 1)
>>> logs.replicas["n1"]
Replica(role='leader', term=2, committed=0, entries=((2, 'no-op'),), omitted=0)
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, TypeGuard

from ds101.event import Event
from ds101.text import plain, truncate

REPORTED = frozenset({"role", "term", "committed", "entries"})
FROM_LEADER = ("Heartbeat", "AppendEntries", "InstallSnapshot")
REPLIES = ("Vote", "HeartbeatReply", "AppendReply")
MAX_SHOWN = 24  # The viewer receives at most this many entries from the end of each log.
MAX_KEPT = 100  # A service's log grows without end. Only this many entries from its end are kept.
MAX_INDEX = 10**11  # No run reaches a higher index.
MAX_LABEL_LENGTH = 6
Entry = tuple[int, str]  # A term and a label.
UNKNOWN: Entry = (0, "?")


@dataclass(frozen=True)
class Replica:
    """What is known about one node. `committed` is its commit index, and `omitted` entries precede `entries`."""

    role: str = "follower"
    term: int | None = None
    committed: int = 0
    entries: tuple[Entry, ...] = ()
    omitted: int = 0

    def encoded(self) -> list[Any]:
        """Return the role, the term, the commit index, the number of omitted entries and the remaining entries."""
        omitted = self.omitted + max(0, len(self.entries) - MAX_SHOWN)
        return [self.role, self.term, self.committed, omitted, self.entries[-MAX_SHOWN:]]


class ReplicatedLogs:
    """The history of every node's `Replica`.

    Args:
        from_messages: Whether to reconstruct the state from messages, which requires a complete trace.
        read_mark: The text to put after the key of an entry that only reads it.
    """

    def __init__(self, *, from_messages: bool = True, read_mark: str = "") -> None:
        self.replicas: dict[str, Replica] = {}
        self.history: list[tuple[int, Replica]] = []  # Each change, with a row that belongs to its node.
        self.has_roles = self.has_logs = False
        self._from_messages = from_messages
        self._read_mark = read_mark
        self._captions: dict[Any, tuple[int, str]] = {}  # The last row and the caption of each step.
        self._delivered: dict[str, Event] = {}  # The latest message that each node has received.

    def add(self, event: Event, row: int) -> None:
        """Record an event and its row."""
        new = old = self.replicas.get(event.node)
        if event.kind == "log" and event.body.keys() >= REPORTED:
            new = self._reported(event, row)
        elif self._from_messages and event.kind == "start":
            new = Replica()
        elif self._from_messages and old:
            new = self._after(event, old)
        if new and new != old:
            self.replicas[event.node] = new
            self.history.append((row, new))

    def renumber(self, rows: Mapping[str, int]) -> None:
        """Forget the history, and assign each node's current state to its row in a new tape."""
        self.history = sorted((row, self.replicas[node]) for node, row in rows.items() if node in self.replicas)
        self._captions.clear()

    def encoded(self) -> dict[str, Any] | None:
        """Return the changes and the captions, or None if the run has no replicated log."""
        if not self.has_logs:
            return None
        changes = [[row, *replica.encoded()] for row, replica in self.history]
        return {"changes": changes, "captions": list(self._captions.values())}

    def _reported(self, event: Event, row: int) -> Replica:
        body = event.body
        self.has_roles = self.has_logs = True
        self._from_messages = False
        if "step" in body:
            self._captions[body["step"]] = (row, event.detail)
        entries = tuple((term, _label(value)) for term, value in body["entries"])
        return Replica(body["role"], body["term"], body["committed"], entries)

    def _after(self, event: Event, replica: Replica) -> Replica:
        """Return a node's state after one of its events."""
        if event.kind == "restart":
            return replace(replica, role="follower", committed=0)
        term = event.body.get("term")
        if not isinstance(term, int) or event.type not in (*FROM_LEADER, *REPLIES, "RequestVote"):
            return replica
        is_newer = replica.term is None or term > replica.term
        if event.kind == "deliver":
            self._delivered[event.node] = event
            # A node may ignore a candidate, so only its reply shows whether it has adopted the candidate's term.
            follows = (is_newer and event.type != "RequestVote") or (event.type in FROM_LEADER and term == replica.term)
            return replace(replica, role="follower", term=term) if follows else replica
        if event.kind != "send":
            return replica
        if event.type == "RequestVote":
            self.has_roles |= "last_log_term" in event.body
            return replace(replica, role="candidate", term=term)
        if event.type in FROM_LEADER:
            return self._storing(event, replace(replica, role="leader", term=term))
        if event.body.get("success") and (request := self._delivered.get(event.node)):
            replica = self._storing(request, replica)
        return replace(replica, role="follower", term=term) if is_newer else replica

    def _storing(self, message: Event, replica: Replica) -> Replica:
        """Return the state of a node that has the entries of a leader's message."""
        body = message.body
        if _is_index(end := body.get("last_included_index")) and message.src in self.replicas:
            leader = self.replicas[message.src]
            start, committed = min(leader.omitted, end), end
            entries = list(leader.entries[: end - start])
        elif _is_index(body.get("prev_log_index")) and _is_index(body.get("leader_commit")) and "entries" in body:
            start, committed = body["prev_log_index"], body["leader_commit"]
            entries = [_entry(entry, self._read_mark) for entry in body["entries"]]
            self.has_logs = True
        else:
            return replica
        if message.kind == "deliver":
            committed = min(committed, start + len(entries))
        return _merged(replace(replica, committed=max(replica.committed, committed)), start, entries)


def _merged(replica: Replica, start: int, entries: Sequence[Entry]) -> Replica:
    """Put entries after index `start`. As in Raft, the rest of the log is deleted only if there is a conflict."""
    log, omitted = replica.entries, replica.omitted
    if start > omitted + len(log) + MAX_KEPT:
        log, omitted = (), start - MAX_KEPT
    log += (UNKNOWN,) * (start - omitted - len(log))
    position = max(0, start - omitted)
    new = tuple(entries[max(0, omitted - start) :])
    if log[position : position + len(new)] != new:
        log = (*log[:position], *new)
    return replace(replica, entries=log[-MAX_KEPT:], omitted=omitted + max(0, len(log) - MAX_KEPT))


def _is_index(value: Any) -> TypeGuard[int]:
    return isinstance(value, int) and 0 <= value <= MAX_INDEX


def _entry(fields: Any, read_mark: str) -> Entry:
    """Return the term of an entry in a message, and the key of its request."""
    match fields:
        case {"term": int(term), "request": {"body": {"key": key} as request}}:
            return term, _label(key) + (read_mark if request.get("value") is None else "")
        case {"term": int(term), "request": None}:
            return term, "no-op"
        case {"term": int(term)}:
            return term, ""
    return UNKNOWN


def _label(value: Any) -> str:
    return truncate(plain(str(value)), MAX_LABEL_LENGTH)
