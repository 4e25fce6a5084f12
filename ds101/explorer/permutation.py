"""Renaming of the nodes in a state, including the names inside local states, messages and inboxes."""

from collections.abc import Mapping
from functools import cache
from typing import NoReturn

import msgspec

from ds101.canonical.form import CanonicalValue, renamed
from ds101.explorer.handlers.timer_order import PendingTimer
from ds101.explorer.message_table import Envelope, bits_of
from ds101.explorer.probes.determinism import RestartSearch
from ds101.explorer.spaces.clients import ClientOperation
from ds101.explorer.spaces.components import WIDTH
from ds101.explorer.spaces.space import Space, State
from ds101.explorer.spaces.transitions import Event, Local
from ds101.model.messages import body_of, decode_body
from ds101.world.effects import TimerKey, encode_json


def restart_without_symmetry(problem: str) -> NoReturn:
    """Start the search again without the reduction, which would be unsound. The evidence states the problem."""
    raise RestartSearch("asymmetry", problem)


class Permutation:
    """A permutation of node names, with caches for its effect on each part of a state.

    The component at position i moves to position `places[i]`. `part` renames a state in which some fields and bits
    are zero, and caches the result. A state is the sum of such parts, and so is the renamed state.
    """

    def __init__(self, space: Space, places: tuple[int, ...]) -> None:
        self.space = space
        self.places = places
        self.names = {space.names[i]: space.names[place] for i, place in enumerate(places) if place != i}
        self._locals: list[dict[int, int]] = [{} for _ in places]
        self._envelopes: dict[int, int] = {}
        self._bit = cache(self._renamed_bit)
        self.part = cache(self._renamed_part)

    def _renamed_part(self, part: State) -> State:
        space = self.space
        fields = space.unpack(part)
        permuted = sum(map(self._bit, bits_of(space.message_bits(part))))
        for position, place in enumerate(self.places):
            if fields[position]:
                permuted += self.local(position, fields[position]) << WIDTH * place
        for position, inbox in enumerate(space.inbox_ids(fields)):
            if inbox:
                envelopes = tuple(map(self.envelope, space.inbox_contents(position, inbox)))
                permuted += space.inbox_field(self.places[position], envelopes)
        environment = space.environments.environments[fields[-1]]
        if environment.partition >= 0:
            environment = environment._replace(partition=space.moved_partition(environment.partition, self.places))
        return permuted + space.environments.delta(0, environment)

    def local(self, position: int, local: int) -> int:
        """Return the id of the renamed local state at its new position."""
        cached = self._locals[position].get(local)
        if cached is None:
            cached = self._locals[position][local] = self._local(position, local)
        return cached

    def _local(self, position: int, local: int) -> int:
        space = self.space
        target = self.places[position]
        if position < len(space.nodes):
            return space.tables[target].id_of(self._node(space.tables[position].locals[local]))
        client = space.clients[position - len(space.nodes)]
        before = client.locals[local]
        done = tuple(
            ClientOperation(operation.seen, operation.outcome, self._reply(operation.reply))
            for operation in before.done
        )
        return client.id_of(before._replace(done=done))

    def _node(self, before: Local) -> Local:
        tag, *parts = before.attributes
        values = map(self._value, parts[1::2])
        attributes = (tag, *(part for pair in zip(parts[::2], values, strict=True) for part in pair))
        storage = ((self._name(key), self._value(tree)) for key, tree in before.storage)
        timers = (
            PendingTimer(self.timer(timer.name), timer.high, tuple(sorted(map(self.timer, timer.blocked_by))))
            for timer in before.timers
        )
        stored = tuple(sorted(storage, key=lambda item: item[0]))
        return Local(before.condition, attributes, stored, tuple(sorted(timers)))

    def _value(self, value: CanonicalValue) -> CanonicalValue:
        # Renaming sorts every dict, which must not lose an order that is part of the state.
        if self.space.codec.keeps_order and renamed(value, {}) != value:
            restart_without_symmetry("The order of a dict in a node matters, and symmetry= cannot preserve it.")
        return renamed(value, self.names)

    def _name(self, name: str) -> str:
        return self.names.get(name, name)

    def _reply(self, reply: tuple[str, bytes] | None) -> tuple[str, bytes] | None:
        return None if reply is None else (reply[0], self._body(*reply))

    def _body(self, type_name: str, body: bytes) -> bytes:
        if self._renamed_body(type_name, body, {}) != body:
            restart_without_symmetry(f"{type_name} holds an unsorted dict, whose order symmetry= cannot preserve.")
        return self._renamed_body(type_name, body, self.names)

    def _renamed_body(self, type_name: str, body: bytes, names: Mapping[str, str]) -> bytes:
        codec = self.space.codec
        kind = self.space.types[type_name]
        message = decode_body(kind, msgspec.json.decode(body))
        permuted = codec.decode(renamed(codec.encode(message), names))
        # The canonical form sorts the fields by name. Decoding restores the order that a handler's message has.
        return encode_json(body_of(decode_body(kind, body_of(permuted))))

    def timer(self, name: TimerKey) -> TimerKey:
        """Return a timer key with the node names in it permuted."""
        return TimerKey(name.type, self._body(*name)) if name.body != b"{}" else name

    def envelope(self, envelope: int) -> int:
        """Return the id of the renamed message."""
        cached = self._envelopes.get(envelope)
        if cached is None:
            original = self.space.messages.envelopes[envelope]
            permuted = Envelope(
                self._name(original.src),
                self._name(original.dst),
                original.type,
                self._body(original.type, original.body),
            )
            number = self.space.messages.number_of(permuted)
            assert number is not None
            self.space.mask_of((number,))  # This registers the bits of the message, which may be new.
            cached = self._envelopes[envelope] = number
        return cached

    def event(self, event: Event) -> Event:
        """Return the renamed event."""
        if isinstance(event, int):
            return self.envelope(event)
        return self.timer(event) if isinstance(event, TimerKey) else event

    def _renamed_bit(self, bit: int) -> int:
        envelope = self.space.envelope_of_bit(bit)
        return 1 << (bit + self.space.sent_bit(self.envelope(envelope)) - self.space.sent_bit(envelope))
