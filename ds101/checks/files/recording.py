"""The meaning of a history's events: invocations are paired with completions to form operations.

An event either becomes part of an operation, belongs to the nemesis, or is an error. None is dropped.
"""

from collections.abc import Hashable
from copy import copy
from dataclasses import dataclass, replace
from typing import Any

from ds101.checks.fields import Named, format_key, format_value
from ds101.checks.files.event_times import Moment, sorted_by, timed, tolerated_contradictions
from ds101.checks.files.history_formats import Source, is_nemesis
from ds101.checks.files.input_limits import InputError
from ds101.checks.unknown import UNKNOWN
from ds101.checks.values import hashable, same, unwrapped
from ds101.history import Operation
from ds101.text import plain, truncate

NODE = "any"  # These histories do not say which node a client contacted.
TRANSACTION = "txn"
_TYPES = ("invoke", "ok", "fail", "info")
_OPERATIONS_WITH_VALUE = ("write", "put", "append", "enqueue")  # These have a value even if it is nil.
_MICRO_OPERATIONS = {"r": "r", "read": "r", "w": "w", "write": "w", "append": "append"}
_EXPORTED_FIELDS = frozenset({"process", "client", "type", "f", "key", "value", "reply", "time", "index"})


@dataclass(frozen=True, kw_only=True)
class Conventions:
    """How to interpret the events.

    Attributes:
        keyed: Every value is a pair `[key value]`, as in Jepsen's independent tests.
        check_nil_reads: A `:read` that returns nil saw no value. Otherwise, nil stands for an unrecorded result.
        check_failed_cas: Treat a `:cas` that fails without an error as a mismatch. By default, it has no result.
        transactions: Every event is a transaction, whatever its `:f`, as in Elle.
    """

    keyed: bool = False
    check_nil_reads: bool = True
    check_failed_cas: bool = False
    transactions: bool = False


@dataclass(slots=True)
class _Event:
    offset: int
    process: Any
    type: str
    f: str
    key: Any
    value: Any
    fields: dict[Any, Any]
    is_exported: bool  # True if `jepsen.write` wrote the event, so that nil reads, replies and times are exact.


class Recording:
    """The operations in a history file, with the facts about the file that affect a verdict.

    Attributes:
        operations: The operations in order of invocation.
        offsets: The offset in the text of each operation's first event.
        without_invocation: The positions in `operations` of the transactions that have only a completion.
        has_processes: Whether the events name their processes.
        moments: The place of each event in the file.
        contradictions: For `:time` and `:index`, the largest disagreement with the order of the lines, if there is one.
    """

    def __init__(self, source: Source, conventions: Conventions) -> None:
        """Read all events, and raise `Mistake` at the first one that is malformed or contradicts an earlier one."""
        self.source, self.conventions = source, conventions
        self.operations: list[Operation] = []
        self.offsets: list[int] = []
        self.without_invocation: list[int] = []
        self.has_processes = True
        self.moments: list[Moment] = []
        self._open: dict[Hashable, tuple[_Event, int]] = {}
        self._clients: dict[Hashable, str] = {}
        self._client_names: set[str] = set()
        try:
            for number, (offset, fields) in enumerate(source.events()):
                if event := self._event(offset, fields):
                    self._record(event, number)
        except InputError as error:
            raise error.located(source.text) from None
        self.contradictions = tolerated_contradictions(self.moments, source.text)
        self.operations = timed(self.operations, self.moments)

    def other_orders(self) -> dict[str, Recording]:
        """Return the recording sorted by each field that contradicts its lines, by the error that this may lead to."""
        orders = {}
        for contradiction in self.contradictions:
            recording = orders[str(contradiction.error(self.source.text))] = copy(self)
            recording.operations = timed(self.operations, sorted_by(self.moments, contradiction.field))
        return orders

    def _event(self, offset: int, fields: Any) -> _Event | None:
        """Validate an event. Return None if it belongs to the nemesis."""
        if isinstance(fields, dict) and "type" not in fields:
            fields = {_name(key) or key: value for key, value in fields.items()}  # Some JSON has keys like ":type".
        if not isinstance(fields, dict) or "type" not in fields:
            raise InputError(
                f"Expected an event with :process, :type and :f, but found {format_value(fields)}.", offset
            )
        process, value = fields.get("process"), fields.get("value")
        if is_nemesis(process):
            return None
        kind, f = _name(fields["type"]), _name(fields.get("f"))
        if kind not in _TYPES:
            raise InputError(f":type must be :invoke, :ok, :fail or :info, not {format_value(fields['type'])}.", offset)
        if isinstance(value, list) and fields.get("f") is None:
            f = TRANSACTION
        if self.conventions.transactions:
            invoked = self._open.get(hashable(process))
            f = TRANSACTION if isinstance(value, list) or (invoked and invoked[0].f == TRANSACTION) else f
        if not f:
            raise InputError("The event needs an :f that names its operation, such as :f :read.", offset)
        if not self.operations:
            self.has_processes = process is not None
        elif self.has_processes != (process is not None):
            raise InputError("Some events have a :process and others do not. Give every event its :process.", offset)
        key = fields.get("key")
        if self.conventions.keyed and isinstance(value, list) and len(value) == 2:
            key, value = value
        elif self.conventions.keyed and value is not None and kind in ("invoke", "ok"):
            raise InputError(f"With --keyed, a value must be a pair [key value], not {format_value(value)}.", offset)
        if f == TRANSACTION and isinstance(value, list):
            value = [_micro_operation(step) for step in value]
        is_exported = (
            type(fields.get("client")) is str and "time" in fields and "index" in fields
        ) and fields.keys() <= _EXPORTED_FIELDS
        return _Event(offset, hashable(process), kind, f, key, value, fields, is_exported)

    def _record(self, event: _Event, number: int) -> None:
        ends = event.type != "invoke"
        begins = not ends or event.process not in self._open
        place = self._complete(event) if ends else self._invoke(event)
        self.moments.append(
            Moment(
                number=number,
                offset=event.offset,
                process=event.process,
                operation=place,
                begins=begins,
                ends=ends,
                returns=self.operations[place].outcome == "ok",
                is_exact=event.is_exported,
                time=event.fields.get("time"),
                index=event.fields.get("index"),
            )
        )

    def _invoke(self, event: _Event) -> int:
        if event.process in self._open:
            who = f"Process {format_value(event.process)}" if self.has_processes else "An event without a :process"
            raise InputError(f"{who} invokes an operation before the previous one has completed.", event.offset)
        place = self._add(event)
        self._open[event.process] = event, place
        return place

    def _add(self, event: _Event) -> int:
        """Add an operation and return its position. It gets its times when all events are known."""
        self.operations.append(Operation(self._client(event), NODE, _request(event), began=0.0))
        self.offsets.append(event.offset)
        return len(self.operations) - 1

    def _client(self, event: _Event) -> str:
        """Name the event's client. Different processes, such as 0 and "0", get different names."""
        if event.is_exported:
            return str(event.fields["client"])
        if event.process not in self._clients:
            name = "p0" if event.process is None else truncate(plain(format_key(event.process)), 30)
            name = name if name[:1].isalpha() else f"p{name}"
            if name in self._client_names:
                name = f"{name} ({len(self._clients) + 1})"
            self._clients[event.process] = name
            self._client_names.add(name)
        return self._clients[event.process]

    def _complete(self, event: _Event) -> int:
        if event.process in self._open:
            invocation, place = self._open.pop(event.process)
            self.operations[place].request = _request(_merged(invocation, event))
        elif event.f == TRANSACTION:
            place = self._add(event)
            self.without_invocation.append(place)
        else:
            raise InputError(
                f"Process {format_value(event.process)} has an :{event.type} event without an :invoke. "
                "Only transactions and the process :nemesis may omit their invocations.",
                event.offset,
            )
        operation = self.operations[place]
        operation.outcome, operation.reply = self._result(event)
        return place

    def _result(self, event: _Event) -> tuple[Any, Any]:
        """Return the outcome and the reply that a completion stands for."""
        if event.is_exported and "reply" in event.fields:
            return "ok", event.fields["reply"]
        if event.type != "ok":
            compared = event.f == "cas" and isinstance(event.value, list) and event.fields.get("error") is None
            refused = event.type == "fail" and compared and self.conventions.check_failed_cas
            return ("ok", False) if refused else (event.type, None)
        if event.f == "cas":
            return "ok", event.value is not False
        if event.f == TRANSACTION and not isinstance(event.value, list):
            raise InputError("A committed transaction needs a list as its :value, such as [[:r :x 1]].", event.offset)
        is_exact = event.is_exported or self.conventions.check_nil_reads
        return "ok", UNKNOWN if event.f == "read" and event.value is None and not is_exact else event.value


def _name(value: Any) -> str:
    """Return the text of a keyword or string that is part of an event's structure, or "" for any other value."""
    value = unwrapped(value)
    return str(value).removeprefix(":") if isinstance(value, str) else ""


def _micro_operation(step: Any) -> Any:
    if isinstance(step, list) and step and _name(step[0]) in _MICRO_OPERATIONS:
        return [_MICRO_OPERATIONS[_name(step[0])], *step[1:]]
    return step


def _request(event: _Event) -> Named:
    if event.value is None and event.f not in _OPERATIONS_WITH_VALUE:
        return Named(event.f, event.key)
    is_pair = event.f == "cas" and isinstance(event.value, list)
    return Named(event.f, event.key, tuple(event.value) if is_pair else (event.value,))


def _merged(invocation: _Event, completion: _Event) -> _Event:
    """Return the invocation, filled in with what only its completion says. Raise `InputError` if they disagree."""
    takes_value = invocation.f in (*_OPERATIONS_WITH_VALUE, "cas")
    # A completion value of another type is an acknowledgment or an error, such as "OK" or :timed-out.
    repeats_value = takes_value and completion.type == "ok" and type(completion.value) is type(invocation.value)
    for field, compare in ("f", True), ("key", invocation.key is not None), ("value", repeats_value):
        before, after = getattr(invocation, field), getattr(completion, field)
        if compare and after is not None and not same(before, after):
            raise InputError(
                f"The completion has :{field} {format_value(after)}, but its invocation has {format_value(before)}.",
                completion.offset,
            )
    if invocation.key is None and completion.key is not None:
        invocation = replace(invocation, key=completion.key)
    if invocation.value is None and completion.type == "ok" and (takes_value or invocation.f in ("add", TRANSACTION)):
        invocation = replace(invocation, value=completion.value)
    return invocation
