"""The compact form of a trace that the viewer reads: columns of small integers that index tables of strings.

This form is called a *tape*.

>>> from ds101.event import Event
>>> from ds101.trace import Trace
>>> sent = Event("n1.1", "send", 0.001, "n1", 1, src="n1", dst="n2", type="Ping", body={"n": 3})
>>> delivered = Event("n2.1", "deliver", 0.0015, "n2", 2, cause="n1.1", src="n1", dst="n2", type="Ping", body={"n": 3})
>>> data = tape(Trace([sent, delivered]), ())
>>> data["cols"]["at"], data["cols"]["cause"], data["tables"]["type"]
([1000, 500], [0, 1], ['Ping'])
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ds101.draw.lane_order import cuts_in, has_chosen_order, ordered_lanes
from ds101.event import Event, Events, base_name
from ds101.event_pairs import fault_intervals
from ds101.live.replicated_logs import ReplicatedLogs
from ds101.live.roles import role_of
from ds101.live.timeouts import Timeouts
from ds101.text import STORED, plain, truncate

MAX_EVENTS = 20_000
PREFERRED_FIELDS = (
    "role",
    "leader",
    "term",
    "state",
    "value",
)  # These attributes are shown by default if a node has them.
SHORT_VALUE_LENGTH = 14  # Longer values may have to be shortened to fit inside a node.
MAX_TEXT_LENGTH = 60
ENUM_MEMBER = re.compile(r"^<\w+\.(\w+): .*>$")
STRING_COLUMNS = ("kind", "node", "src", "dst", "type", "text")
STATE_KINDS = ("start", "restart", "crash", "pause", "resume", "change")  # These events determine a node's state.
HIDDEN_KINDS = ("set", "cancel", "skew")  # These events have no rows.
Change = tuple[int, dict[str, str], dict[str, str]]  # A row, the values that it changes, and the roles that they give.


def tape(trace: Events, fields: Sequence[str] | None, *, complete: bool = True) -> dict[str, Any]:
    """Encode a trace for the viewer, which shows `fields` inside each node. If that is None, they are chosen here.

    Replicated logs are reconstructed from the messages only if the trace is `complete`, which an excerpt is not.
    """
    writer = TapeWriter(trace.nodes, fields, timed=trace.timed)
    writer.logs = ReplicatedLogs(from_messages=complete and not trace.cut)
    writer.add(trace.events)
    writer.has_lane_order = has_chosen_order(trace, writer.clients)
    return writer.rows(trace.cut)


class TapeWriter:
    """An encoder for a run that may still be in progress. Each visible event becomes one row."""

    def __init__(self, nodes: Sequence[str], fields: Sequence[str] | None, *, timed: bool = True) -> None:
        self.nodes, self.fields, self.timed = list(nodes), fields, timed
        self.events: list[Event] = []
        self.omitted = 0  # The number of events beyond MAX_EVENTS.
        self.logs = ReplicatedLogs()
        self.clients: set[str] = set()
        self.has_lane_order = False
        self._numbers: dict[str, int] = {}  # Row numbers by event ID.
        self._latest_rows: dict[str, int] = {}  # The latest row of each node.
        self._timeouts = Timeouts()

    def add(self, events: Iterable[Event]) -> None:
        """Append new events."""
        for event in events:
            if event.kind in HIDDEN_KINDS:
                if event.node in self._latest_rows and not self.omitted:
                    self._timeouts.add(event, self._latest_rows[event.node])
                continue
            if len(self.events) == MAX_EVENTS:
                self.omitted += 1
                continue
            row = self._numbers[event.id] = self._latest_rows[event.node] = len(self.events)
            self.events.append(event)
            self._timeouts.add(event, row)
            self.logs.add(event, row)
            self.clients.update(base_name(end) for end in (event.src, event.dst) if "." in end)

    def restarted(self) -> TapeWriter:
        """Return a new tape with only the events needed to show each node's current state and the partitions."""
        new = TapeWriter(self.nodes, self.fields, timed=self.timed)
        last = {(event.node, event.kind == "change"): event for event in self.events if event.kind in STATE_KINDS}
        cuts = [cut.begin for cut in fault_intervals(self.events, kind="partition") if cut.end is None]
        new.add(sorted([*last.values(), *cuts], key=lambda event: event.at))
        new.logs = self.logs
        new.logs.renumber(new._latest_rows)
        return new

    def in_flight(self, due: Mapping[str, float]) -> list[tuple[int, float, str]]:
        """Return the send row, arrival time and ID of each message, given the arrival times by ID."""
        return [(self._numbers[name], when, name) for name, when in due.items() if name in self._numbers]

    def rows(self, discarded: int = 0, first: int = 0) -> dict[str, Any]:
        """Encode the rows from `first` on, along with metadata. `discarded` counts events that the trace dropped."""
        chosen = self._fields_for(self.events)
        tables: dict[str, dict[str, int]] = {name: {} for name in STRING_COLUMNS}
        columns: dict[str, list[int]] = {name: [] for name in (*STRING_COLUMNS, "at", "cause")}
        previous_at = _microseconds(self.events[first - 1]) if first else 0
        for row, event in enumerate(self.events[first:], start=first):
            at = _microseconds(event)
            columns["at"].append(at - previous_at)
            columns["cause"].append(row - self._numbers[event.cause] if event.cause in self._numbers else 0)
            previous_at = at
            kind = "refuse" if event.is_refusal else event.kind  # Unlike other drops, it has reached its receiver.
            strings = {"kind": kind, "node": event.node, "src": base_name(event.src), "dst": base_name(event.dst)}
            for name, string in {**strings, "type": event.type, "text": _text(event)}.items():
                table = tables[name]
                columns[name].append(table.setdefault(string, len(table)))
        # If the default fields have changed since the earlier rows were sent, the viewer needs their whole history.
        since = first if set(chosen) == set(self._fields_for(self.events[:first])) else 0
        changes = self._attribute_changes(chosen, since)
        if self.fields is None and not chosen and self.logs.has_roles:
            since, changes = 0, self._role_changes()
        values, previous_row = [], 0  # Each entry has its distance from the previous one, its values and its roles.
        for row, shown, roles in changes:
            values.append((row - previous_row, shown, roles))
            previous_row = row
        names = [*self.nodes, *sorted(self.clients.difference(self.nodes))]
        return {
            "nodes": names,
            "clients": sorted(self.clients),
            "timed": self.timed,
            "left": self.omitted + discarded,
            "tables": {name: list(table) for name, table in tables.items()},
            "cols": columns,
            "values": values,
            "valuesSince": since,
            "cuts": list(self._cuts()),
            "timeout": self._timeouts.encoded() if self.timed else None,
            "logs": self.logs.encoded(),
            **self._lanes(names),
        }

    def _lanes(self, names: list[str]) -> dict[str, Any]:
        """Return the order of the lanes and each partition's sides, unless the names and the cuts can serve as those.

        The ring keeps the order of the names, so that its nodes stay in place when a partition begins.
        """
        cuts = cuts_in(self.events, names)
        order = names
        if not self.has_lane_order and ordered_lanes(names, (), cuts) != names:
            order = ordered_lanes(names, self.clients, cuts)
        # The viewer draws a wall before the first lane of a side, which may have to be a client.
        sides = [cut.sides | cut.walls(order) for cut in cuts]
        if order == names and sides == [cut.sides for cut in cuts]:
            return {}
        return {"lanes": {"order": order, "sides": sides}}

    def _cuts(self) -> Iterator[list[Any]]:
        """Yield each partition's first row, its last row or -1, its sides, and whether it is one-way."""
        for partition in fault_intervals(self.events, kind="partition"):
            last_row = -1
            if partition.end is not None:
                last_row = self._numbers[partition.end.id]
            body = partition.begin.body
            yield [self._numbers[partition.begin.id], last_row, body["sides"], bool(body.get("one_way"))]

    def _attribute_changes(self, fields: Sequence[str], since: int) -> Iterator[Change]:
        for row, event in enumerate(self.events[since:], start=since):
            if event.kind == "change" and (shown := values_of(event.body, fields)):
                yield row, shown, {name: role for name, role in roles_of(event, fields).items() if role}

    def _role_changes(self) -> Iterator[Change]:
        """Yield the roles and terms of a Raft run whose attributes are not in the trace."""
        for row, replica in self.logs.history:
            shown = {"role": replica.role} | ({} if replica.term is None else {"term": str(replica.term)})
            yield row, shown, {"role": "leader"} if replica.role == "leader" else {}

    def _fields_for(self, events: Sequence[Event]) -> tuple[str, ...]:
        return tuple(self.fields) if self.fields is not None else default_fields(events)


def default_fields(events: Sequence[Event]) -> tuple[str, ...]:
    """Choose up to two attributes, preferring a role, short values, common names, and frequent changes."""
    change_counts: Counter[str] = Counter()
    values: set[tuple[str, str, str]] = set()
    for event in events:
        if event.kind == "change":
            change_counts.update(name for name in event.body if not name.startswith(STORED))
            values.update((event.node, name, _latest(value)) for name, value in event.body.items())
    long = {name for _, name, value in values if len(value) > SHORT_VALUE_LENGTH}
    roles = {name for node, name, value in values if role_of(node, name, value)}
    names = [name for name in PREFERRED_FIELDS if name in change_counts]
    names += [name for name, _ in change_counts.most_common() if name not in names]
    role = next((name for name in names if name in roles), None)
    return tuple(sorted(names, key=lambda name: (name != role, name in long))[:2])


def _microseconds(event: Event) -> int:
    return round(event.at * 1_000_000)


def values_of(body: Mapping[str, Any], fields: Sequence[str]) -> dict[str, str]:
    """Return the new values of the given fields in a `change` event, as short strings."""
    formatted = {name: ENUM_MEMBER.sub(r"\1", plain(_latest(body[name]))) for name in fields if name in body}
    return {name: truncate(text.strip("'"), MAX_TEXT_LENGTH) for name, text in formatted.items()}


def roles_of(event: Event, fields: Sequence[str]) -> dict[str, str]:
    """Return the role that each of the given fields in a `change` event gives its node, which may be empty."""
    return {name: role_of(event.node, name, _latest(event.body[name])) for name in fields if name in event.body}


def _latest(value: Any) -> str:
    """Return the new value from an (old, new) pair."""
    latest = str(value[1] if isinstance(value, list | tuple) and len(value) == 2 else value)
    return "–" if latest == "None" else latest


def _text(event: Event) -> str:
    """Describe a message's fields, or the details of any other event."""
    if event.kind in ("change", "log"):  # These are not steps, so the viewer never describes them.
        return ""
    if event.kind in ("partition", "heal"):
        return truncate(plain(event.detail), MAX_TEXT_LENGTH)
    fields = [f"{name} {plain(str(value))}" for name, value in event.body.items() if name not in ("op", "fault")]
    return truncate(", ".join(fields) or plain(event.detail), MAX_TEXT_LENGTH)
