"""A message in flight, and the interface through which a simulated node uses the network."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Protocol

import msgspec

from ds101.errors import Crash
from ds101.simulation.event_buffer import EventBuffer
from ds101.simulation.event_queue import EventQueue
from ds101.world.effects import OutgoingMessage
from ds101.world.state_changes import Names


class Envelope(msgspec.Struct, eq=False, gc=False):
    """A message in flight, with the incarnation of the receiver that it is for and the number of its send event."""

    src: str
    dst: str
    type: str
    body: bytes
    clock: int
    incarnation: int
    number: int


# Receives each message between nodes as it is sent, with the address whose message the sender is handling, if any.
SendListener = Callable[[Envelope, str], None]


class NodeNetwork(Protocol):
    """The part of a `SimulatedNetwork` that a `SimulatedNode` uses."""

    nodes: tuple[str, ...]
    queue: EventQueue
    record: EventBuffer
    watched: Names
    running_node: str
    on_crash_point: Callable[[str], None]

    @property
    def machines(self) -> Mapping[str, object]: ...

    def send(self, src: str, message: OutgoingMessage, clock: int, cause: int) -> None: ...

    def delivered(self, envelope: Envelope, clock: int) -> int: ...

    def report_crash(self, crash: Crash, sender: str) -> None: ...
