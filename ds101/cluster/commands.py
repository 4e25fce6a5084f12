"""The commands that a node process receives on its control connection.

Each command carries a number. When the command is done, the node sends an answer with the same number.
"""

import asyncio
import time
from collections.abc import Callable
from typing import Any, Protocol

import msgspec

from ds101.cluster.arrivals import Arrivals
from ds101.cluster.control import Channel
from ds101.cluster.outbound import OutboundConnections
from ds101.cluster.recorder import NodeRecorder
from ds101.cluster.skewed_time import SYSTEM_TIME
from ds101.cluster.timers import Timers
from ds101.errors import Mistake
from ds101.introspection.code_transfer import dump, load
from ds101.model.messages import TypeRegistry
from ds101.model.node import Node, attributes_to_copy, start_node
from ds101.model.stable_text import stable_repr
from ds101.world.clock import Clock
from ds101.world.faults import CrashPoint, Fault

decode_faults = msgspec.msgpack.Decoder(dict[str, Fault]).decode


class CommandTarget(Protocol):
    """The parts of a node process that commands act on."""

    id: str
    node: Node
    sentinels: list[tuple[Any, str]]
    types: TypeRegistry
    channel: Channel
    recorder: NodeRecorder
    arrivals: Arrivals[Any]
    outbound: OutboundConnections
    clock: Clock
    timers: Timers
    cause: str | None
    crash_points: dict[str, CrashPoint]

    def run_handler(self, event: str, handler: Callable[..., None], *arguments: Any) -> bool: ...
    def delegate_accepting(self) -> None: ...
    def open_barrier(self) -> None: ...
    def disconnect(self) -> None: ...


class Commands:
    """The command handlers for one incarnation of a node."""

    def __init__(self, process: CommandTarget, incarnation: int) -> None:
        self._process = process
        self._incarnation = incarnation
        self._added_types: list[type] = []

    def dispatch(self, _: Channel, frame: list[Any]) -> None:
        """Execute a frame, which consists of a command name and its arguments."""
        command, *arguments = frame
        getattr(self, f"_do_{command}")(*arguments)

    def _answer(self, number: int, content: bytes = b"") -> None:
        self._process.channel.send("answer", number, content)

    def _do_connect(self, number: int, addresses: dict[str, tuple[str, int]]) -> None:
        asyncio.get_running_loop().create_task(self._connect(number, addresses))

    async def _connect(self, number: int, addresses: dict[str, tuple[str, int]]) -> None:
        """Connect to every address, starting at this node's own, so that n1 is not flooded by all nodes at once."""
        names = list(addresses)
        first = names.index(self._process.id) if self._process.id in addresses else 0
        for name in names[first:] + names[:first]:
            try:
                await self._process.outbound.connect(name, addresses[name])
            except OSError as error:
                message = f"{self._process.id} can't connect to {name} ({error}). Use fewer nodes."
                self._process.channel.send("launch_error", number, message)
                return
        self._answer(number)

    def _do_begin(self, number: int, began: int) -> None:
        process = self._process
        process.recorder.began = began
        process.delegate_accepting()  # Any earlier, and all connections between the nodes would queue for one process.
        process.cause = process.recorder.record("start" if self._incarnation == 0 else "restart")
        if process.run_handler("start", start_node, process.node):
            process.open_barrier()
        process.outbound.flush()
        process.recorder.flush()  # A live view needs the record as soon as `restart` returns.
        self._answer(number)

    def _do_faults(self, number: int, data: bytes, since: float) -> None:
        process = self._process
        faults = decode_faults(data)
        network_faults = {name: fault for name, fault in faults.items() if not isinstance(fault, CrashPoint)}
        process.arrivals.set_faults(network_faults, since)
        process.outbound.forget_released()
        points = {name: fault for name, fault in faults.items() if isinstance(fault, CrashPoint)}
        process.crash_points = {name: point for name, point in points.items() if point.node == process.id}
        self._answer(number)

    def _do_add_type(self, number: int, pickled: bytes) -> None:
        message_type, related = load(pickled)
        self._added_types += related  # A field finds its types among the subclasses, which Python holds only weakly.
        self._process.types.add(message_type)
        self._answer(number)

    def _do_skew(self, number: int, offset: float, rate: float, at: float, since: float) -> None:
        # A paused or restarted node learns of a skew late. It began at `at`, which is `since` on `perf_counter`.
        jump = self._process.clock.skew_at(at, offset, rate)
        SYSTEM_TIME.skew(offset, rate, ago=time.perf_counter() - since)
        self._process.timers.clock_changed(jump)
        self._answer(number)

    def _do_flush(self, number: int) -> None:
        # The records must cover the messages that came in together with this command.
        asyncio.get_running_loop().call_soon(self._flush, number)

    def _flush(self, number: int) -> None:
        self._process.recorder.flush()
        self._answer(number)

    def _do_disconnect(self, number: int) -> None:
        self._process.disconnect()
        asyncio.get_running_loop().call_soon(self._answer, number)  # By then, the sockets are closed.

    def _do_state(self, number: int) -> None:
        try:
            # The owner substitutes its own constants, so that it can compare them by identity. One that this node has
            # changed must be copied instead, and an unrelated object takes its place in the list.
            unchanged = [obj if stable_repr(obj) == text else object() for obj, text in self._process.sentinels]
            self._answer(number, dump(attributes_to_copy(self._process.node), sentinels=unchanged))
        except Mistake as mistake:
            self._process.channel.send("node_error", number, str(mistake))
