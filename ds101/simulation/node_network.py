"""The interface through which a simulated node uses the network, so that the two modules do not import each other."""

from collections.abc import Callable, Mapping
from typing import Protocol

from ds101.errors import Crash
from ds101.model.node import Node
from ds101.simulation.envelope import Envelope
from ds101.simulation.event_buffer import EventBuffer
from ds101.simulation.event_queue import EventQueue
from ds101.simulation.message_decoder import MessageDecoder
from ds101.simulation.shared_memory import SharedMemoryWatch
from ds101.world.effects import OutgoingMessage
from ds101.world.pending_errors import PendingErrors


class NodeNetwork(Protocol):
    """The part of a `SimulatedNetwork` that a `SimulatedNode` uses."""

    nodes: tuple[str, ...]
    queue: EventQueue
    record: EventBuffer
    pending_errors: PendingErrors
    running_node: str
    shared_memory: SharedMemoryWatch
    on_crash_point: Callable[[str], None]

    @property
    def machines(self) -> Mapping[str, object]: ...

    def decoder_for(self, node_class: type[Node]) -> MessageDecoder: ...

    def send(self, src: str, message: OutgoingMessage, clock: int, cause: int) -> None: ...

    def arrive(self, envelope: Envelope) -> None: ...

    def drop(self, envelope: Envelope, reason: str) -> None: ...

    def after_crash(self, node: str) -> None: ...

    def report_crash(self, crash: Crash, sender: str) -> None: ...
