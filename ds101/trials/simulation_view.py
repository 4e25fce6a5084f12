"""The `View` that an invariant receives in a trial. It hands out copies, and records what it was asked for.

A value is recorded as its pickled bytes, which also supply its copy. As long as everything that an invariant has read
is the same, so is its result.
"""

import io
import pickle
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from enum import Enum
from types import FunctionType
from typing import Any

import msgspec

from ds101.explorer.invariants.name_audit import NameAudit, TypeNames
from ds101.explorer.invariants.view import View
from ds101.explorer.message_table import Envelope
from ds101.history import History, Operation
from ds101.introspection.code_transfer import _sentinel_at, dump_without_classes, load
from ds101.introspection.state import IMMUTABLE, check_copyable
from ds101.model.addresses import address_of, with_addresses
from ds101.model.attribute_names import read_only
from ds101.model.known_names import has_fields
from ds101.model.messages import Message
from ds101.model.node import attributes_of
from ds101.model.property_values import PropertyValues
from ds101.model.sent import Sent
from ds101.model.stable_text import stable_repr
from ds101.model.storage import key_order
from ds101.simulation import Simulation
from ds101.simulation.simulated_node import SimulatedNode
from ds101.text import stored_name

# The subject of a read is one of these two, which are not valid names, or else the name of a node.
SENT = "<sent>"
HISTORY = "<history>"
Reader = Callable[[Any], Any]  # Returns the present value of a key, in a form that `==` can compare.
Reads = dict[str, dict[tuple[Reader, Any], Any]]  # For each subject, what each of its reads returned.
_may_hold_address = re.compile(rb"\.\d").search


class _Pickler(pickle.Pickler):
    """A pickler for one run, which is fast because it refers to classes, functions and sentinels by their indexes."""

    def __init__(self, sentinels: Sequence[Any]) -> None:
        self._file = io.BytesIO()
        super().__init__(self._file)
        self.shared = list(sentinels)
        self.indexes = {id(value): index for index, value in enumerate(sentinels)}

    def reducer_override(self, obj: Any) -> Any:
        if id(obj) not in self.indexes:
            if obj is _sentinel_at or not issubclass(type(obj), (type, FunctionType, Enum)):
                return NotImplemented
            self.indexes[id(obj)] = len(self.shared)
            self.shared.append(obj)
        return _sentinel_at, (self.indexes[id(obj)],)

    def dumps(self, value: Any, name: str = "self") -> bytes:
        """Return the bytes of a value, or raise `Mistake` with its name if it cannot be copied."""
        self._file.seek(0)
        self._file.truncate()
        try:
            self.dump(value)
        except Exception:  # Only cloudpickle knows some types.
            check_copyable(name, value)
            return dump_without_classes(value, self.shared)
        finally:
            self.clear_memo()
        return self._file.getvalue()


class SimulationView(View):
    """The present state of a simulation.

    Args:
        world: The simulation.
        audit: The record of the attributes and storage keys that were missing.
        attributes: A set to which the names of attributes that exist are added.
        keys: The same for storage keys.
    """

    def __init__(self, world: Simulation, audit: NameAudit, attributes: set[str], keys: set[str]) -> None:
        self.reads: Reads = {}
        self.copies: dict[tuple[Reader, Any], Any] = {}  # The values that the running invariant has received.
        self._world = world
        self._engine = engine = world._simulated
        self._clients = engine._call_counts
        self._pickler = _Pickler(engine._sentinels)
        self._queries = NameAudit((), engine.types)  # Each trial has its own types.
        self._lent = PropertyValues()
        self._envelopes: dict[TypeNames, list[Envelope]] = {}
        self._scanned: dict[TypeNames, int] = {}  # The number of events that each of those lists covers.
        machines = engine.network.machines.items()
        self._states = {name: Attributes(self, node, audit.missing_attribute, attributes) for name, node in machines}
        self._storages = {name: Stored(self, node, audit.missing_key, keys) for name, node in machines}

    def begin_call(self) -> Reads:
        """Forget what the previous invariant has read and received, and return the record for the next one."""
        self._lent.take_back()
        self.copies = {}
        self.reads = {}
        return self.reads

    def _read(self, subject: str, reader: Reader, key: Any = None) -> Any:
        value = self.reads.setdefault(subject, {})[reader, key] = reader(key)
        return value

    @property
    def nodes(self) -> tuple[str, ...]:
        return self._engine.nodes

    def is_up(self, node: str) -> bool:
        self._position(node)
        return bool(self._read(node, self._states[node].is_alive))

    def state(self, node: str) -> Mapping[str, Any]:
        self._position(node)
        return self._states[node]

    def storage(self, node: str) -> Mapping[str, Any]:
        self._position(node)
        return self._storages[node]

    def sent(self, kind: type[Message] | str | None = None, **having: Any) -> Sequence[Sent]:
        names = self._queries.message_type(kind, having)
        self._read(SENT, self._count_sent, names)
        lend = self._lent.lend
        messages = [lend(envelope, self._decoded, envelope) for envelope in self._envelopes[names]]
        return [message for message in messages if has_fields(message.body, having)] if having else messages

    def _count_sent(self, names: TypeNames) -> int:
        """Bring the list of the messages of some types up to date, and return its length."""
        record = self._engine.record
        envelopes = self._envelopes.setdefault(names, [])
        for kind, _, _, _, _, src, dst, name, body, _ in record.entries[self._scanned.get(names, 0) :]:
            if kind == "send" and (names is None or name in names):
                envelopes.append(Envelope(src, dst, name, body))
        self._scanned[names] = record.count
        return len(envelopes)

    def _decoded(self, envelope: Envelope) -> Sent:
        src, dst, name, body = envelope
        message = self._engine.types.decode({"type": name, "body": msgspec.json.decode(body)})
        return Sent(address_of(src, self._clients), address_of(dst, self._clients), self._adapted(message, body))

    @property
    def history(self) -> History:
        self._read(HISTORY, self._count_events)
        operations = []
        for index, operation in enumerate(self._engine.operations):
            request, reply = self._lent.lend((index, operation.outcome), self._messages_of, operation)
            copy = object.__new__(Operation)  # `replace` takes several times as long.
            copy.__dict__ = {**operation.__dict__, "request": request, "reply": reply}
            operations.append(copy)
        return History(operations, self._world._known_names().check)

    def _messages_of(self, operation: Operation) -> tuple[Any, Any]:
        messages: tuple[Any, Any] = self._unpickled(self._pickler.dumps((operation.request, operation.reply)))
        return messages

    def _count_events(self, _: None) -> int:
        return self._engine.record.count

    def values_read(self) -> list[tuple[str, str, str]]:
        """Return the node, name and text of each value that the latest call read. A missing one has no text."""
        values = []
        for node, reads in self.reads.items():
            for (reader, key), data in reads.items():
                if key is not None and node in self._states:
                    name = key if reader == self._states[node].data else stored_name(key)
                    values.append((node, name, stable_repr(self._unpickled(data)) if data else ""))
        return values

    def note_names(self) -> None:
        """Add the attributes and the storage keys that the nodes have now to those that were seen."""
        for values in (*self._states.values(), *self._storages.values()):
            values.seen.update(values.table())

    def _unpickled(self, data: bytes) -> Any:
        # Data without a class or a function needs no special unpickler, which is slow to create.
        value = load(data, self._pickler.shared) if pickle.STACK_GLOBAL in data else pickle.loads(data)
        return self._adapted(value, data)

    def _adapted(self, value: Any, data: bytes) -> Any:
        """Let the addresses in a value equal their clients' names. Its bytes show quickly that it has none."""
        if not (self._clients and _may_hold_address(data)):
            return value
        return with_addresses(value, self._clients, lambda part: id(part) in self._pickler.indexes)


class Stored(Mapping[str, Any]):
    """A node's storage, from which only the values that are asked for are copied."""

    def __init__(
        self, view: SimulationView, machine: SimulatedNode, on_missing: Callable[[Any], None], seen: set[str]
    ) -> None:
        self._view = view
        self._machine = machine
        self._on_missing = on_missing
        self.seen = seen

    def table(self) -> Mapping[str, Any]:
        """Return the node's own values."""
        return self._machine.disk

    def data(self, key: str) -> bytes | None:
        """Return the bytes of a value, or None if the key is missing."""
        return self._machine.disk.get(key) or self._missing(key)

    def _missing(self, key: str) -> bytes | None:
        self.seen.update(self.table())  # They show at the end of the search whether the key is misspelled.
        return b"" if key in self._view._clients else None  # A new client's addresses may match the key.

    def _keys(self, _: None) -> tuple[str, ...]:
        return tuple(self.table())

    def __getitem__(self, key: Any) -> Any:
        view = self._view
        key = str.__str__(key) if isinstance(key, str) else key  # An `Address` has another hash.
        read = (self.data, key)
        if read not in view.copies:
            data = view._read(self._machine.id, self.data, key)
            if data is None:
                self._on_missing(key)
                raise KeyError(key)
            if not data:  # The keys may be the addresses of this client.
                return read_only(self.copy(), self._on_missing)[key]
            self.seen.add(key)
            view.copies[read] = self._copy_of(key, data)
        return view.copies[read]

    def _copy_of(self, key: str, data: bytes) -> Any:
        return self._view._unpickled(data)

    def __iter__(self) -> Iterator[str]:
        keys = sorted(self._view._read(self._machine.id, self._keys), key=key_order)
        return (address_of(key, self._view._clients) for key in keys)

    def __len__(self) -> int:
        return len(self._view._read(self._machine.id, self._keys))

    def copy(self) -> dict[str, Any]:
        """Return all values in a dict."""
        return dict(self)

    def __or__(self, other: Mapping[str, Any]) -> dict[str, Any]:
        return {**self, **other}

    def __repr__(self) -> str:
        return repr(self.copy())


class Attributes(Stored):
    """A node's attributes, which are empty while it is down."""

    def table(self) -> Mapping[str, Any]:
        return attributes_of(self._machine.node) if self._machine.alive else {}

    def data(self, key: str) -> bytes | None:
        machine = self._machine
        attributes = machine.node.__dict__  # This runs after most events, and `table` would copy them all.
        if key not in attributes or not machine.alive:
            return self._missing(key)
        value = attributes[key]
        return pickle.dumps(value) if type(value) in IMMUTABLE else self._view._pickler.dumps(value, f"self.{key}")

    def _copy_of(self, key: str, data: bytes) -> Any:
        view = self._view
        if pickle.NEWOBJ not in data or type(self.table()[key]) in IMMUTABLE:
            return view._unpickled(data)
        # Objects are copied together, because `state["current"] in state["jobs"]` may depend on their identity.
        read = (self._objects, None)
        if read not in view.copies:
            view.copies[read] = view._unpickled(view._read(self._machine.id, self._objects))
        return view.copies[read][key]

    def _objects(self, _: None) -> bytes:
        objects = {name: value for name, value in self.table().items() if type(value) not in IMMUTABLE}
        return self._view._pickler.dumps(objects)

    def is_alive(self, _: None) -> bool:
        """Return whether the node is running, which includes being paused."""
        return self._machine.alive
