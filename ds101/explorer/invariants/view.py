"""The read-only global state that an invariant receives: the nodes, the messages ever sent, and the client history.

>>> def votes_once(view):
...     "A node votes for at most one candidate in a term, across crashes."
...     votes = {}
...     for vote in view.sent("Vote", granted=True):
...         if votes.setdefault((vote.src, vote.body.term), vote.dst) != vote.dst:
...             return False
...     return True

Every read is recorded, so an invariant is called again only in states that differ in something that it read.
"""

from collections.abc import Callable, Hashable, Mapping, Sequence
from typing import Any, Literal

from ds101.explorer.invariants.client_history import history_of
from ds101.explorer.invariants.name_audit import NameAudit, TypeNames
from ds101.explorer.message_table import bits_of
from ds101.explorer.probes.determinism import RestartSearch
from ds101.explorer.probes.dict_order import Dicts, WatchedDict, watch_dicts
from ds101.explorer.spaces.space import Fields, Space, State
from ds101.history import History
from ds101.model.addresses import with_addresses
from ds101.model.attribute_names import read_only
from ds101.model.known_names import KnownNames, has_fields, unknown_name
from ds101.model.messages import Message
from ds101.model.property_values import PropertyValues, own_operations
from ds101.model.sent import Sent as Sent
from ds101.model.storage import key_order

Access = tuple[str, Any]  # The part of the state that was read.
Key = Hashable  # The value of that part, in a compact form.
Part = tuple[str, int, int]  # The attributes or the storage, of the node at a position, in one of its local states.
Reader = Callable[[State, Fields], Key]


class StateReader:
    """A decoder for the parts of packed states, which caches each part that it decodes."""

    def __init__(self, space: Space) -> None:
        self.space = space
        self.audit = NameAudit((table.node_class for table in space.tables), space.types)
        self.values = PropertyValues({WatchedDict: WatchedDict.reduce_unnoticed})
        self.restart: RestartSearch | None = None
        self._participants = KnownNames(space.nodes, space.names[len(space.nodes) :])
        self._clients = self._participants.clients if space.features.mode.adapts_queries else ()
        self._readers: dict[Access, Reader] = {}
        # The dicts whose order the running predicate may have seen, if the states do not record that order.
        self.used_dicts: Dicts = {}
        self._unwatched_dicts: dict[Part, Dicts] = {}

    def restart_for(self, feature: Literal["sent", "history"]) -> RestartSearch:
        """Return the exception that adds a feature to the states, and remember it in case the predicate catches it."""
        self.restart = RestartSearch(feature)
        return self.restart

    def key_reader(self, access: Access) -> Reader:
        """Return a function that extracts the key of this part from a state."""
        reader = self._readers.get(access)
        if reader is None:
            reader = self._readers[access] = self._make_reader(*access)
        return reader

    def _make_reader(self, kind: str, target: Any) -> Reader:
        space = self.space
        if kind == "node":
            return lambda _, fields: fields[target]
        if kind == "history":
            first = len(space.nodes)
            last = len(space.names)
            return lambda _, fields: fields[first:last]
        return self._reader_of_sent(target)

    def _reader_of_sent(self, type_names: TypeNames) -> Reader:
        envelopes = self.space.messages.envelopes
        sent_mask = self.space.sent_mask
        known = mask = 0

        def read(state: State, _: Fields) -> Key:
            nonlocal known, mask
            if known != len(envelopes):
                known = len(envelopes)
                mask = sent_mask(type_names)
            return state & mask

        return read

    def state(self, position: int, local: int) -> Mapping[str, Any]:
        """Return a node's attributes, which are empty if it has crashed."""
        key = ("attributes", position, local)
        return self._used(key, self.values.lend(key, self._decode_attributes, key))

    def stored(self, position: int, local: int) -> Mapping[str, Any]:
        """Return the contents of a node's storage."""
        key = ("storage", position, local)
        return self._used(key, self.values.lend(key, self._decode_storage, key))

    def _decode_attributes(self, key: Part) -> Mapping[str, Any]:
        _, position, local = key
        values = self.space.codec.decode_for_probes(self.space.tables[position].locals[local].attributes)
        return self._mapping(key, values, self.audit.missing_attribute)

    def _decode_storage(self, key: Part) -> Mapping[str, Any]:
        _, position, local = key
        content = dict(self.space.tables[position].locals[local].storage)
        values = {name: self.space.codec.decode_for_probes(content[name]) for name in sorted(content, key=key_order)}
        return self._mapping(key, values, self.audit.missing_key)

    def _mapping(self, key: Part, values: dict[str, Any], on_missing: Callable[[Any], None]) -> Mapping[str, Any]:
        values = with_addresses(values, self._clients, self.space.codec.is_shared)
        if not self.space.features.order and (unwatched := watch_dicts(values, self.used_dicts)):
            self._unwatched_dicts[key] = unwatched
        return read_only(values, on_missing)

    def _used(self, key: Part, mapping: Mapping[str, Any]) -> Mapping[str, Any]:
        if self._unwatched_dicts:
            self.used_dicts.update(self._unwatched_dicts.get(key, ()))
        return mapping

    def sent(self, key: int, copies: Mapping[int, int]) -> list[Sent]:
        """Return the messages that a key represents, with their copies, sorted by sender, receiver and type."""
        envelopes = self.space.messages.envelopes
        numbers = sorted(map(self.space.envelope_of_bit, bits_of(key)), key=envelopes.__getitem__)
        if copies:
            numbers = [number for number in numbers for _ in range(copies.get(number, 1))]
        return [self.values.lend(number, self._decode_sent, number) for number in numbers]

    def _decode_sent(self, number: int) -> Sent:
        envelope = self.space.messages.envelopes[number]
        return Sent(*with_addresses((envelope.src, envelope.dst, self.space.message(envelope)), self._clients))

    def history(self, key: Any) -> History:
        """Return the history that a key represents."""
        history = history_of(self.space.clients, key, self.space.types)
        return History(own_operations(history, self._clients), self._participants.check)

    def check_names(self) -> None:
        """Raise `Mistake` for a name that matched nothing. Call this only after an exhaustive search."""
        space = self.space
        if space.features.mode.checks_names:
            states = [local for table in space.tables for local in table.locals]
            self.audit.check_attributes(name for local in states for name in local.attributes[1::2])
            stored = (key for local in states for key, _ in local.storage)
            self.audit.check_storage_keys(stored, space.names, (sent.body for sent in space.messages.envelopes))


class View:
    """A read-only global state. Asking for a node, attribute, type or field that cannot exist raises `Mistake`."""

    def __init__(
        self,
        glass: StateReader,
        state: State,
        looks: list[tuple[Access, Key]] | None = None,
        copies: Mapping[int, int] | None = None,
    ) -> None:
        glass.values.take_back()  # The previous predicate may have changed what it read.
        self._copies = copies or {}  # How often messages that the state does not count were sent, by their ids.
        self._reader = glass
        self._state = state
        self._fields = glass.space.unpack(state)
        self._accesses: list[tuple[Access, Key]] = [] if looks is None else looks

    def _access(self, kind: str, target: Any) -> Any:
        access = (kind, target)
        key = self._reader.key_reader(access)(self._state, self._fields)
        self._accesses.append((access, key))
        return key

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of all nodes."""
        return self._reader.space.nodes

    @property
    def up(self) -> tuple[str, ...]:
        """The names of the nodes that are running."""
        return tuple(node for node in self.nodes if self.is_up(node))

    def is_up(self, node: str) -> bool:
        """Return whether a node is running."""
        position = self._position(node)
        local: int = self._access("node", position)
        return self._reader.space.tables[position].locals[local].condition == "up"

    def state(self, node: str) -> Mapping[str, Any]:
        """Return a node's attributes by name. The mapping is empty if the node has crashed."""
        position = self._position(node)
        return self._reader.state(position, self._access("node", position))

    def storage(self, node: str) -> Mapping[str, Any]:
        """Return the contents of a node's storage, which is available even if the node has crashed."""
        position = self._position(node)
        return self._reader.stored(position, self._access("node", position))

    def sent(self, kind: type[Message] | str | None = None, **having: Any) -> Sequence[Sent]:
        """Return the messages that have been sent so far.

        A message appears as often as it was sent. To count a quorum, therefore count a set of senders. The search
        tracks the copies only for a property whose result depends on them, and is faster if none does.

        Args:
            kind: A message class or its name. Subclasses match too. By default, messages of any type match.
            **having: Field values that a message must have.

        Returns:
            The matching messages. In a trial, they are in the order in which they were sent. The model checker does not
            record that order, so it refuses a property that depends on it.

        Raises:
            Mistake: If there is no such message type or field, or if a value differs from a field's only in its type.
        """
        names = self._reader.audit.message_type(kind, having)
        if not self._reader.space.features.sent:
            raise self._reader.restart_for("sent")
        messages = self._reader.sent(self._access("sent", names), self._copies_of(names))
        return [message for message in messages if has_fields(message.body, having)]

    def _copies_of(self, type_names: TypeNames) -> Mapping[int, int]:
        space = self._reader.space
        if not space.features.counted or (type_names and type_names.isdisjoint(space.features.counted)):
            return self._copies
        copies = dict(self._copies)
        for table in space.tables:
            copies.update(table.locals[self._access("node", table.position)].sent)
        return copies

    @property
    def history(self) -> History:
        """The clients' requests and replies so far. The timestamps only indicate order."""
        if not self._reader.space.features.history:
            raise self._reader.restart_for("history")
        return self._reader.history(self._access("history", None))

    def _position(self, node: str) -> int:
        if node not in self.nodes:
            raise unknown_name("node", node, self.nodes)
        return self.nodes.index(node)

    def __repr__(self) -> str:
        down = [node for node in self.nodes if not self.is_up(node)]
        return f"<view of {', '.join(self.nodes)}{'; down: ' + ', '.join(down) if down else ''}>"


class ReversedView(View):
    """A view that lists the sent messages in the opposite order, which exposes a property that relies on the order."""

    def sent(self, kind: type[Message] | str | None = None, **having: Any) -> Sequence[Sent]:
        return super().sent(kind, **having)[::-1]
