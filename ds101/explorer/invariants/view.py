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
from dataclasses import dataclass
from operator import itemgetter
from types import MappingProxyType
from typing import Any, Literal

from ds101.explorer.invariants.client_history import history_of
from ds101.explorer.invariants.name_audit import NameAudit
from ds101.explorer.message_table import Envelope, bits_of
from ds101.explorer.probes.determinism import RestartSearch
from ds101.explorer.probes.dict_order import Dicts, watch_dicts
from ds101.explorer.spaces.space import Fields, Space, State
from ds101.history import History
from ds101.model.attribute_names import ReportingDict
from ds101.model.frozen import freeze
from ds101.model.known_names import has_fields, refuse_message, unknown_name
from ds101.model.messages import Message

Access = tuple[str, Any]  # The part of the state that was read.
Key = Hashable  # The value of that part, in a compact form.
Reader = Callable[[State, Fields], Key]
READ_ONLY_MESSAGE = "An invariant must not modify the state that it checks. Make a copy, and modify that instead."


@dataclass(frozen=True, slots=True)
class Sent:
    """A message (`body`) that was sent from the address `src` to the address `dst`."""

    src: str
    dst: str
    body: Any

    def __eq__(self, other: object) -> bool:
        refuse_message(other)
        if not isinstance(other, Sent):
            return NotImplemented
        return (self.src, self.dst, self.body) == (other.src, other.dst, other.body)

    def __repr__(self) -> str:
        return f"<{self.src} → {self.dst} {self.body!r}>"


class StateReader:
    """A decoder for the parts of packed states, which caches each part that it decodes."""

    def __init__(self, space: Space) -> None:
        self.space = space
        self.audit = NameAudit(space)
        self.restart: RestartSearch | None = None
        self._readers: dict[Access, Reader] = {}
        self._states: dict[tuple[int, int], Mapping[str, Any]] = {}
        self._stored: dict[tuple[int, int], Mapping[str, Any]] = {}
        self._sent: dict[int, tuple[Envelope, int, Sent]] = {}  # Keyed by the message's "ever sent" bit.
        # The dicts whose order the running predicate may have seen, if the states do not record that order.
        self.used_dicts: Dicts = {}
        self._unwatched_dicts: dict[int, Dicts] = {}  # By the ID of the attributes or the storage that holds them.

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

    def _reader_of_sent(self, type_name: str | None) -> Reader:
        envelopes = self.space.messages.envelopes
        sent_mask = self.space.sent_mask
        known = mask = 0

        def read(state: State, _: Fields) -> Key:
            nonlocal known, mask
            if known != len(envelopes):
                known = len(envelopes)
                mask = sent_mask(type_name)
            return state & mask

        return read

    def state(self, position: int, local: int) -> Mapping[str, Any]:
        """Return a node's attributes, which are empty if it has crashed."""
        if (position, local) not in self._states:
            tree = self.space.tables[position].locals[local].attributes
            values = freeze(self.space.codec.decode_for_probes(tree), READ_ONLY_MESSAGE)
            self._states[position, local] = self._mapping(values, self.audit.missing_attribute)
        return self._used(self._states[position, local])

    def stored(self, position: int, local: int) -> Mapping[str, Any]:
        """Return the contents of a node's storage."""
        if (position, local) not in self._stored:
            content = self.space.tables[position].locals[local].storage
            decode = self.space.codec.decode_for_probes
            values = {key: freeze(decode(tree), READ_ONLY_MESSAGE) for key, tree in content}
            self._stored[position, local] = self._mapping(values, self.audit.missing_key)
        return self._used(self._stored[position, local])

    def _mapping(self, values: Mapping[str, Any], on_missing: Callable[[Any], None]) -> Mapping[str, Any]:
        mapping = MappingProxyType(ReportingDict(values, on_missing))
        if not self.space.features.order and (unwatched := watch_dicts(values, self.used_dicts)):
            self._unwatched_dicts[id(mapping)] = unwatched
        return mapping

    def _used(self, mapping: Mapping[str, Any]) -> Mapping[str, Any]:
        if self._unwatched_dicts:
            self.used_dicts.update(self._unwatched_dicts.get(id(mapping), ()))
        return mapping

    def sent(self, key: int, copies: Mapping[int, int]) -> list[Sent]:
        """Return the messages that a key represents, with their copies, sorted by sender, receiver and type."""
        messages = sorted(map(self._decode_sent, bits_of(key)), key=itemgetter(0))
        if not copies:
            return [sent for _, _, sent in messages]
        return [sent for _, number, sent in messages for _ in range(copies.get(number, 1))]

    def _decode_sent(self, bit: int) -> tuple[Envelope, int, Sent]:
        if bit not in self._sent:
            number = self.space.envelope_of_bit(bit)
            envelope = self.space.messages.envelopes[number]
            self._sent[bit] = envelope, number, Sent(envelope.src, envelope.dst, self.space.message(envelope))
        return self._sent[bit]

    def history(self, key: Any) -> History:
        """Return the history that a key represents."""
        return History(history_of(self.space.clients, key, self.space.types), self.audit.participants.check)


class View:
    """A read-only global state. Asking for a node, attribute, type or field that cannot exist raises `Mistake`."""

    def __init__(
        self,
        glass: StateReader,
        state: State,
        looks: list[tuple[Access, Key]] | None = None,
        copies: Mapping[int, int] | None = None,
    ) -> None:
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
            kind: A message class or its name. Subclasses do not match. By default, messages of any type match.
            **having: Field values that a message must have.

        Returns:
            The matching messages, sorted by sender, receiver and type.

        Raises:
            Mistake: If there is no such message type or field, or if a value differs from a field's only in its type.
        """
        name = self._reader.audit.message_type(kind, having)
        if not self._reader.space.features.sent:
            raise self._reader.restart_for("sent")
        messages = self._reader.sent(self._access("sent", name), self._copies_of(name))
        return [message for message in messages if has_fields(message.body, having)]

    def _copies_of(self, type_name: str | None) -> Mapping[int, int]:
        space = self._reader.space
        if not space.features.counted or type_name not in (None, *space.features.counted):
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
