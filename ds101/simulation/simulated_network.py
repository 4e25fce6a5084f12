"""The simulated network, which carries messages between nodes and clients and applies faults to them.

Messages are sent as JSON, just as they are over TCP, so nodes never share an object. A message is delivered at the time
that `ds101.world.network` chooses, unless a partition blocks it by then or its receiver has crashed in the meantime.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from random import Random
from typing import Any

import msgspec

from ds101.errors import Crash, CrashKind
from ds101.model.crashes import node_error
from ds101.model.field_codecs import DecodeError
from ds101.model.messages import TypeRegistry, decode_body, fields_of
from ds101.model.node import Node, handler_for
from ds101.simulation.envelope import Envelope, SendListener
from ds101.simulation.event_buffer import EMPTY_BODY, EventBuffer
from ds101.simulation.event_queue import EventQueue
from ds101.simulation.simulated_node import SimulatedNode
from ds101.simulation.stale_messages import OldMessage, StaleMessages
from ds101.trace import base_name
from ds101.units import Seconds
from ds101.world.effects import OutgoingMessage, no_handler
from ds101.world.engine import ReplyListener
from ds101.world.network import UNTIL_RELEASED, Network
from ds101.world.pending_errors import PendingErrors
from ds101.world.state_changes import Names

MAX_DECODED = 1_000  # The size of the cache of decoded messages.
MAX_SHARED_BYTES = 4_096  # A decoded collection can take fifty times the memory of its JSON.
HEADER_BYTES = 110  # The size of a frame's addresses, clock and type on a real connection (see `ds101.cluster.frames`).
from_json = msgspec.json.decode


class SimulatedNetwork:
    """All nodes and clients of a simulation, and the links between them."""

    def __init__(
        self,
        classes: Mapping[str, type[Node]],
        types: TypeRegistry,
        seed: str,
        latency: tuple[Seconds, Seconds],
        record: EventBuffer,
    ) -> None:
        self.nodes, self.types, self.record = tuple(classes), types, record
        self.queue = EventQueue()
        self.links = Network(Random(f"{seed}/links"), latency)
        self.stale = StaleMessages(record, Random(f"{seed}/stale"))
        self.machines: dict[str, SimulatedNode] = {}  # This must exist first: each node keeps it to validate receivers.
        self.machines |= {name: SimulatedNode(name, cls, self, seed) for name, cls in classes.items()}
        self.calls: dict[str, ReplyListener] = {}
        self.clock = 0  # The Lamport clock that all clients share.
        self.bytes_sent = 0
        self.pending_errors = PendingErrors()
        self.watched: Names = ()  # The attributes whose changes are recorded.
        self.running_node = ""  # The node whose handler is running, if any.
        self.on_crash_point: Callable[[str], None] = lambda _: None  # Called with the name of the crashed node.
        self.on_send: SendListener | None = None
        self._held: list[Envelope] = []  # Messages that were sent while a hold was active.
        self._held_on_arrival: list[Envelope] = []  # Messages in flight when a hold began.
        self._decoded: dict[tuple[type[Any], bytes, bool], Any] = {}
        self._handled: dict[tuple[type[Node], str], type[Any] | None] = {}

    def send(self, src: str, message: OutgoingMessage, clock: int, cause: int) -> None:
        """Record a send, and schedule the message's arrival unless a fault drops or holds it."""
        now, dst, machine = self.queue.now, message.to, self.machines.get(message.to)
        lane = src if src in self.machines else base_name(src)
        number = self.record.add(("send", now, lane, clock, cause, src, dst, message.type, message.body, ""))
        self.bytes_sent += len(message.body)
        envelope = Envelope(
            src, dst, message.type, message.body, clock, machine.incarnation if machine is not None else 0, number
        )
        if self.on_send is not None and machine is not None and src in self.machines:
            self.on_send(envelope, self.machines[src].sender)
        if machine is not None and not machine.alive:
            self._drop(envelope, f"{dst} is down")
            return
        links = self.links
        if not links.faults:
            self.queue.at(links.in_order(src, dst, now), self._arrive, envelope)
            return
        if self.stale.faults and self._redeliver_instead(envelope):
            self._drop(envelope, "lost")
            return
        plan = links.plan(src, dst, message.type, HEADER_BYTES + len(message.body), now)
        if isinstance(plan, str):
            self._drop(envelope, plan)
            return
        for due in plan:
            if due == UNTIL_RELEASED:
                self._held.append(envelope)
            else:
                self.queue.at(due, self._arrive, envelope)

    def _redeliver_instead(self, new: Envelope) -> bool:
        """Schedule the old message that a new one triggers, if any, and return whether the new one is lost."""
        old, is_lost = self.stale.triggered_by(new.src, new.dst, new.type)
        if old is not None:
            delay = self.links.random.uniform(0, 2 * self.links.latency[1])
            self.queue.at(self.queue.now + delay, self._arrive, self._copy_of(old))
        return is_lost

    def redeliver(self, old: OldMessage) -> None:
        """Deliver a copy of an old message next. No network fault affects it, because it has passed them already."""
        self.queue.at(self.queue.now, self._reach_node, self._copy_of(old))

    def _copy_of(self, old: OldMessage) -> Envelope:
        self.bytes_sent += len(old.body)
        incarnation = self.machines[old.dst].incarnation
        return Envelope(old.src, old.dst, old.type, old.body, old.clock, incarnation, old.number)

    def release(self) -> None:
        """Release the messages that are no longer held, in their original order."""
        links, queue = self.links, self.queue
        arrived, self._held_on_arrival = self._held_on_arrival, []
        for envelope in sorted(arrived, key=lambda envelope: envelope.number):
            if links.is_held(envelope.src, envelope.dst):
                self._held_on_arrival.append(envelope)
            else:
                queue.first(self._arrive, envelope)  # The message is already due, so later ones must not overtake it.
        unsent, self._held = self._held, []
        for envelope in unsent:
            if links.is_held(envelope.src, envelope.dst):
                self._held.append(envelope)
            else:
                queue.at(links.in_order(envelope.src, envelope.dst, queue.now), self._arrive, envelope)

    def in_flight(self) -> dict[int, Seconds]:
        """Return the arrival time of each message in flight, keyed by the number of its send event."""
        return {envelope.number: when for when, (envelope,) in reversed(self.queue.pending_calls(self._arrive))}

    def intercept(self, number: int, delay: Seconds | None) -> bool:
        """Drop or delay all copies of a message in flight, and return whether there were any."""
        copies = [envelope for _, (envelope,) in self.queue.pending_calls(self._arrive) if envelope.number == number]
        for envelope in copies:
            due = self.queue.cancel(self._arrive, envelope)
            if delay is None:
                self._drop(envelope, "intercepted")
            elif due is not None:
                self.queue.at(due + delay, self._arrive, envelope)
        return bool(copies)

    def _arrive(self, envelope: Envelope) -> None:
        route = self.links.route(envelope.src, envelope.dst) if self.links.faults else None
        if route is not None and route.cut:
            self._drop(envelope, "partition")
        elif route is not None and route.held:
            self._held_on_arrival.append(envelope)
        elif envelope.dst not in self.machines:
            self._reply(envelope)
        else:
            self._reach_node(envelope)

    def _reach_node(self, envelope: Envelope) -> None:
        machine = self.machines[envelope.dst]
        if not machine.alive or machine.incarnation != envelope.incarnation:
            self._drop(envelope, f"{envelope.dst} crashed")
        elif machine.paused:
            machine.backlog.append((self._arrive, (envelope,)))
        else:
            self._deliver(envelope, machine)

    def _deliver(self, envelope: Envelope, machine: SimulatedNode) -> None:
        node_class = machine.node_class
        event = self._handled.get((node_class, envelope.type)) or self._handled_type(node_class, envelope.type)
        if event is None:
            self._drop(envelope, "no handler")
            problem = f"got a {envelope.type} from {envelope.src}. {no_handler(machine.node_class, envelope.type)}"
            self._reject(envelope, CrashKind.NO_HANDLER, problem)
            return
        # Receivers can share a decoded message if it is immutable, or if their class promises not to modify it.
        key = (event, envelope.body, machine.keeps_messages_intact)
        message = self._decoded.get(key)
        if message is None:
            try:
                message = decode_body(event, from_json(envelope.body))
            except DecodeError as error:
                self._drop(envelope, "malformed")
                self._reject(envelope, CrashKind.ILL_TYPED, f"cannot decode a message from {envelope.src}: {error}.")
                return
            if fields_of(event).all_scalar or (
                machine.keeps_messages_intact and len(envelope.body) <= MAX_SHARED_BYTES
            ):
                self._cache(key, message)
        machine.deliver(message, envelope)

    def _reject(self, envelope: Envelope, kind: CrashKind, problem: str) -> None:
        self.pending_errors.add(node_error(Crash(envelope.dst, "", problem, kind=kind, subject=envelope.type)))

    def _cache(self, key: tuple[type[Any], bytes, bool], message: Any) -> None:
        if len(self._decoded) >= MAX_DECODED:
            self._decoded.clear()
        self._decoded[key] = message

    def delivered(self, envelope: Envelope, clock: int) -> int:
        """Record a delivery, and return the number of the event."""
        return self.record.add((
            "deliver", self.queue.now, envelope.dst, clock, envelope.number, envelope.src, envelope.dst, envelope.type,
            envelope.body, "",
        ))  # fmt: skip

    def _handled_type(self, node_class: type[Node], name: str) -> type[Any] | None:
        """Return the message type with this name, or None if the class has no handler for it."""
        key = (node_class, name)
        if key not in self._handled:
            event = self.types.get(name)
            handled = event is not None and handler_for(node_class, event) is not None
            self._handled[key] = event if handled else None
        return self._handled[key]

    def _reply(self, envelope: Envelope) -> None:
        """Deliver a message to a client."""
        caller = self.calls.pop(envelope.dst, None)
        if caller is None:
            self._drop(envelope, "the call has ended")
            return
        self.clock = max(self.clock, envelope.clock) + 1
        self.record.add((
            "deliver", self.queue.now, base_name(envelope.dst), self.clock, envelope.number, envelope.src, envelope.dst,
            envelope.type, envelope.body, "",
        ))  # fmt: skip
        caller.answered(self.types.decode({"type": envelope.type, "body": from_json(envelope.body)}), None)

    def _drop(self, envelope: Envelope, reason: str) -> None:
        lane = envelope.src if envelope.src in self.machines else base_name(envelope.src)
        self.record.add((
            "drop", self.queue.now, lane, envelope.clock, envelope.number, envelope.src, envelope.dst, envelope.type,
            envelope.body, reason,
        ))  # fmt: skip

    def report_crash(self, crash: Crash, sender: str) -> None:
        """Report a handler's exception to the client that sent the request, or else at the next `World` method call."""
        reported = node_error(crash)
        caller = self.calls.pop(sender, None)
        if caller is not None:
            caller.answered(None, reported)
        else:
            self.pending_errors.add(reported, crashed=crash.node)

    def note(self, kind: str, node: str = "", body: bytes = EMPTY_BODY, detail: str = "") -> None:
        """Record an event that no handler caused, such as a fault."""
        clock = self.machines[node].lamport if node else 0
        self.record.add((kind, self.queue.now, node, clock, 0, "", "", "", body, detail))
