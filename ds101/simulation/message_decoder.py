"""The decoding of messages for simulated nodes, with the caches that make it fast.

Every receiver normally gets its own copy of a message, as it would over TCP. Sharing one is safe only if no receiver
can change it, which holds in two cases: all of its fields are scalars, or the node's class promises to leave messages
intact. The grader's stubs make that promise, because they only forward each message to a sandbox.
"""

from typing import Any

import msgspec

from ds101.errors import Crash, CrashKind
from ds101.model.crashes import node_error
from ds101.model.field_codecs import DecodeError
from ds101.model.messages import Message, TypeRegistry, decode_body, fields_of
from ds101.model.node import Node, handler_for
from ds101.simulation.envelope import Envelope
from ds101.simulation.event_buffer import EMPTY_BODY
from ds101.world.effects import unhandled_delivery

MAX_DECODED = 1_000  # The size of the cache of decoded messages.
MAX_SHARED_BYTES = 4_096  # A decoded collection can take fifty times the memory of its JSON.


class Undeliverable(Exception):
    """A node cannot take a message. `reason` is for the trace, and `error` is for the user."""

    def __init__(self, envelope: Envelope, reason: str, kind: CrashKind, problem: str) -> None:
        super().__init__(reason)
        self.reason = reason
        self.error = node_error(Crash(envelope.dst, "", problem, kind=kind, subject=envelope.type))


class MessageDecoder:
    """The decoder that all nodes of one class share.

    Attributes:
        latest_message: The message that `decode` returned last.
        latest_body: Its JSON, which lets a stub of the grader forward the message without encoding it again.
    """

    def __init__(self, node_class: type[Node], types: TypeRegistry) -> None:
        self._node_class = node_class
        self._types = types
        self._keeps_messages_intact = hasattr(node_class, "__ds101_keeps_messages_intact__")
        self._handled: dict[str, type[Any] | None] = {}  # Message types by name, or None if there is no handler.
        self._shared: dict[tuple[str, bytes], Message] = {}  # Decoded messages, by type name and JSON.
        self.latest_message: Message | None = None
        self.latest_body = EMPTY_BODY

    def decode(self, envelope: Envelope) -> Message:
        """Return the message in an envelope.

        Raises:
            Undeliverable: If the class has no handler for the message, or if a field has the wrong type.
        """
        key = (envelope.type, envelope.body)
        message = self._shared.get(key)
        if message is None:
            event = self._handled.get(envelope.type) or self._handled_type(envelope)
            try:
                message = decode_body(event, msgspec.json.decode(envelope.body))
            except DecodeError as error:
                problem = f"cannot decode a message from {envelope.src}: {error}."
                raise Undeliverable(envelope, "malformed", CrashKind.ILL_TYPED, problem) from None

            is_left_intact = self._keeps_messages_intact and len(envelope.body) <= MAX_SHARED_BYTES
            if is_left_intact or fields_of(event).all_scalar:
                if len(self._shared) >= MAX_DECODED:
                    self._shared.clear()
                self._shared[key] = message

        self.latest_message = message
        self.latest_body = envelope.body
        return message

    def _handled_type(self, envelope: Envelope) -> type[Any]:
        """Return the class of the message in an envelope, or raise `Undeliverable` if it has no handler."""
        name = envelope.type
        if name not in self._handled:
            event = self._types.get(name)
            if event is not None and handler_for(self._node_class, event) is None:
                event = None
            self._handled[name] = event
        event = self._handled[name]
        if event is None:
            problem = unhandled_delivery(self._node_class, name, envelope.src)
            raise Undeliverable(envelope, "no handler", CrashKind.NO_HANDLER, problem)
        return event
