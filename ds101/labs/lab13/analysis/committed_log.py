"""A reference model of the committed log and of the store that results from applying it."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping
from typing import Any, NamedTuple

from ds101.checks.result import Requirement
from ds101.labs.lab13.analysis.rules import CORRECT_RESULT, READS_THROUGH_LOG, REPLIES_AFTER_COMMIT

Body = Mapping[str, Any]


class Position(NamedTuple):
    """The index and the term of a log entry, which together identify it."""

    at: int
    term: int

    def __str__(self) -> str:
        return f"(index {self.at}, term {self.term})"


class CommittedLog:
    """All entries that leaders have sent, and the effects of the committed ones.

    Attributes:
        entries: For each entry, the term of its predecessor and its request.
        committed: For each committed index, the entry's term and the term of the leader that committed it.
        latest: The highest request number that each client is known to have used.
    """

    def __init__(self) -> None:
        self.entries: dict[Position, tuple[int, Body | None]] = {}
        self.committed = [(0, 0)]
        self.latest = Counter[str]()
        self._sessions = Counter[str]()
        self._values = defaultdict[str, list[str | None]](lambda: [None])  # Every value that each key has had.
        self._versions: dict[tuple[str, int], int] = {}  # How many values its key had before each request's result.

    def saw(self, request: Body | None) -> None:
        """Note that a client has sent this request."""
        if request:
            self.latest[request["client"]] = max(self.latest[request["client"]], request["number"])

    def commit(self, last: Position, term: int) -> None:
        """Apply the entries up to `last`, unless some of them have never been seen."""
        pending = []
        while last.at >= len(self.committed):
            if last not in self.entries:
                return
            previous_term, request = self.entries[last]
            pending.append((last.term, request))
            last = Position(last.at - 1, previous_term)
        for entry_term, request in reversed(pending):
            self.committed.append((entry_term, term))
            if request and request["number"] > self._sessions[request["client"]]:
                self._sessions[request["client"]], values = request["number"], self._values[request["key"]]
                values += [] if request["value"] is None else [request["value"]]
                self._versions[request["client"], request["number"]] = len(values) - 1

    def reply_error(self, request: Body | None, value: str | None) -> tuple[Requirement, str] | None:
        """Return the rule that this reply breaks and an explanation, or None if the reply is correct."""
        if request is None or request["number"] < self.latest[request["client"]]:
            return None  # No client is waiting for this reply.
        client, number, key = request["client"], request["number"], request["key"]
        action = f"read {key!r}" if request["value"] is None else f"write {request['value']!r} to {key!r}"
        reply = f"replied {value!r} to request {number} of {client} ({action})"
        if (client, number) not in self._versions:
            rule = READS_THROUGH_LOG if request["value"] is None else REPLIES_AFTER_COMMIT
            return rule, f"{reply} before that request was committed."
        correct = self._values[key][self._versions[client, number] :]
        # Executing a read again is harmless, so its reply may also be a newer value.
        if value in (correct if request["value"] is None else correct[:1]):
            return None
        return CORRECT_RESULT, f"{reply}, but applying each committed request once gives {correct[0]!r}."
