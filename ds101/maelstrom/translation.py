"""The translation between Maelstrom's messages and a cluster's envelopes, and the process that hosts a service.

The call `c1.7` appears to a program as a message from `c1` whose `msg_id` is 7. A program may send a message under
another name, for example to forward a client's request. Faults then apply to the real sender, and the envelope carries
the claimed one in an additional field of its body.
"""

from collections import OrderedDict
from collections.abc import Callable
from pathlib import Path
from random import Random
from typing import TYPE_CHECKING, Any, NamedTuple

from ds101.cluster.frames import MAX_BYTES, Envelope
from ds101.cluster.inbound import InboundConnection
from ds101.cluster.node_process import NodeProcess
from ds101.maelstrom.body import NO_TYPE, RESERVED_FIELDS, Body
from ds101.maelstrom.counters import CLIENTS, SERVERS, map_counters
from ds101.maelstrom.protocol import TOO_LONG, Packet, ProtocolError
from ds101.world.effects import OutgoingMessage, encode_json, is_client

if TYPE_CHECKING:
    from ds101.maelstrom.services import Service

CLAIMED_SENDER = "(claimed src)"
MAX_OPEN_REQUESTS = 10_000  # Many requests never get a reply, so only the latest are remembered.
MAX_BODY_BYTES = MAX_BYTES - 64 * 1024  # This leaves room for the envelope.
NO_PLAIN_SOCKETS = "A plain socket can't talk to an external program. Use call() instead."


class OpenRequest(NamedTuple):
    """A request that has no reply yet: the ID of its delivery event, its type, and the address that it came from."""

    event: str
    type: str
    address: str


class TranslatingProcess(NodeProcess):
    """A node process that receives messages in `deliver` instead of handlers, and sends them with `emit`."""

    def __init__(self, counters: Path, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._counters = map_counters(counters)
        self.open_requests: OrderedDict[tuple[str, int], OpenRequest] = OrderedDict()  # by sender and msg_id

    def deliver(self, src: str, body: dict[str, Any]) -> None:
        """Handle a message."""
        raise NotImplementedError

    def receive(self, envelope: Envelope, line: bytes, connection: InboundConnection) -> None:
        if envelope.src in self.raw:
            connection.send_error(NO_PLAIN_SOCKETS)
        elif self.waiting is not None:
            self.waiting.append((envelope, line, connection))
        elif not self.dying:
            self.accept(envelope, line)

    def accept(self, envelope: Envelope, line: bytes) -> None:
        """Record the arrival of a message and deliver it, unless a partition is in the way."""
        if self.network.cut(envelope.src, self.id):
            self._dropped(envelope, "partition")
            return
        self.cause = self.recorder.delivered(envelope, line)
        body = envelope.body if envelope.type == NO_TYPE else {"type": envelope.type, **envelope.body}
        src = body.pop(CLAIMED_SENDER, envelope.src)
        if is_client(envelope.src):
            src, _, number = envelope.src.partition(".")
            body["msg_id"] = int(number)
            self._counters[CLIENTS] += 1
        if type(body.get("msg_id")) is int and body.get("in_reply_to") is None:
            self.open_requests[src, body["msg_id"]] = OpenRequest(self.cause, envelope.type, envelope.src)
            if len(self.open_requests) > MAX_OPEN_REQUESTS:
                self.open_requests.popitem(last=False)
        self.deliver(src, body)

    def emit(self, packet: Packet) -> None:
        """Queue a message. Its cause is the request that it answers, or else the latest delivery.

        Raises:
            ProtocolError: If the message is too large.
        """
        to, fields = packet.dest, dict(packet.body)
        has_type = type(fields.get("type")) is str and fields["type"] != NO_TYPE
        type_name = fields.pop("type") if has_type else NO_TYPE
        number = fields.get("in_reply_to")
        request = self.open_requests.pop((to, number), None) if type(number) is int else None
        identifiers = {name: fields.pop(name) for name in RESERVED_FIELDS if name in fields}
        if to in self.nodes:
            fields |= identifiers  # These come last, because a diagram has room only for the first fields.
            if packet.src != self.id:
                fields[CLAIMED_SENDER] = packet.src
        else:
            to = f"{to}.{number if type(number) is int and number > 0 else 0}"  # No call has the number 0.
        encoded = encode_json(fields)
        if len(encoded) + len(type_name) + len(to) > MAX_BODY_BYTES:  # A number such as 1e9 grows when it is encoded.
            raise ProtocolError(TOO_LONG, packet.line)
        self._counters[SERVERS if to in self.nodes else CLIENTS] += 1
        latest, self.cause = self.cause, request.event if request else self.cause
        self.transmit(OutgoingMessage(to, type_name, encoded))
        self.cause = latest


class ServiceProcess(TranslatingProcess):
    """The process of one of Maelstrom's services, such as lin-kv."""

    def __init__(self, new_service: "Callable[[Random], Service]", *arguments: Any) -> None:
        super().__init__(*arguments)
        self._service = new_service(self.random)

    def deliver(self, src: str, body: dict[str, Any]) -> None:
        number = body.pop("msg_id", None)
        if body.pop("in_reply_to", None) is not None:
            return  # A program that answers every message would otherwise start an endless exchange.
        reply = self._service.handle(src, Body(str(body.pop("type", NO_TYPE)), **body))
        self.emit(Packet(self.id, src, {"type": reply.type, **reply.fields, "in_reply_to": number}))
        self.outbound.flush()
