"""The process that runs one node.

The supervisor (`ds101.processes`) starts the process, which registers with the controller, connects to every other
node, and waits at a barrier until all nodes are connected. It then runs `start`, followed by one handler at a time.
"""

from __future__ import annotations

import asyncio
import errno
import gc
import os
import random
import signal
import sys
from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import cloudpickle
import msgspec

from ds101.cluster.commands import Commands
from ds101.cluster.control import Channel
from ds101.cluster.frames import Envelope
from ds101.cluster.inbound import InboundConnection
from ds101.cluster.journal import Journal
from ds101.cluster.outbound import OutboundConnections
from ds101.cluster.recorder import NodeRecorder
from ds101.cluster.timers import Timers
from ds101.errors import Crash, CrashKind, Mistake
from ds101.model.code_transfer import walk
from ds101.model.constants import Constants
from ds101.model.crashes import crash_of
from ds101.model.field_codecs import DecodeError
from ds101.model.messages import Message, Timer, TypeRegistry, decode_body, encode
from ds101.model.node import Node, handler_for, new_node
from ds101.model.storage import Storage
from ds101.processes.event_loop import PreciseEventLoop
from ds101.world.clock import Clock
from ds101.world.effects import OutgoingMessage, TimerKey, no_handler
from ds101.world.handler_run import LiveContext
from ds101.world.network import Network

if TYPE_CHECKING:
    from ds101.world.state_changes import Names

HOST = "127.0.0.1"
CLIENTS = "*clients"  # the name of the link to the clients, which is not a valid node name
KILL_SIGNAL = getattr(signal, "SIGKILL", signal.SIGTERM)  # On Windows, any signal terminates a process immediately.
NO_DEBUGGER = (
    "A debugger cannot run in a Cluster, whose nodes are separate processes without a terminal. "
    "Replace Cluster with Simulation, where breakpoint() works."
)


class NodeConfig(msgspec.Struct):
    """The startup parameters of a node process."""

    id: str
    nodes: tuple[str, ...]
    incarnation: int
    seed: str
    control: tuple[str, int]
    token: str
    port: int  # 0 means any free port
    allow_port_fallback: bool  # whether to fall back to a free port if `port` is in use
    watched: Names = ()  # the attributes whose changes are recorded


def run_node(
    new_process: Callable[..., NodeProcess], config: NodeConfig, pickled_class: bytes, disk: int | str
) -> None:
    """Run a node until its process is killed. This is the entry point of a node process."""
    node_class, types = cloudpickle.loads(pickled_class)
    Constants(walk(node_class)).freeze()
    if os.environ.get("PYTHONBREAKPOINT", "") in ("", "pdb.set_trace"):
        sys.breakpointhook = _refuse_breakpoint
    gc.freeze()  # Objects created during startup need not be scanned by every collection.
    with asyncio.Runner(loop_factory=PreciseEventLoop) as runner:
        runner.run(new_process(config, node_class, types, Journal(disk)).run())


def _refuse_breakpoint(*_: Any, **__: Any) -> None:
    raise Mistake(NO_DEBUGGER)


class NodeProcess(LiveContext):
    """A node together with its connections, storage, clock and timers."""

    commands_class = Commands

    def __init__(self, config: NodeConfig, node_class: type[Node], types: TypeRegistry, journal: Journal) -> None:
        super().__init__(config.id, tuple(name for name in config.nodes if name != config.id), config.nodes, node_class)
        self.config, self.types = config, types
        self.random = random.Random(f"{config.seed}/{config.id}/{config.incarnation}")
        self.channel = Channel(self.commands_class(self, config.incarnation).dispatch, lambda _: None)
        self.recorder = NodeRecorder(config.id, config.incarnation, self.channel)
        self.network = Network(random.Random(f"{config.seed}/{config.id}/{config.incarnation}/links"))
        self.outbound = OutboundConnections(self.network, self._real_now, self._dropped, config.token)
        self.journal = journal
        self.storage = Storage(self.save, journal.read())
        self.clock = Clock(self._real_now)
        self.timers = Timers(self.clock, self._fire)
        self.node = new_node(node_class, self)
        self.handlers: dict[str, tuple[type[Message], Callable[..., None]]] = {}
        self.cause: str | None = None  # the event that is being handled
        self.sender = ""  # the sender of the message that is being handled
        # Messages wait here until the barrier opens.
        self.waiting: list[tuple[Envelope, bytes, InboundConnection]] | None = []
        self.raw: dict[str, InboundConnection] = {}  # plain sockets, by their assigned addresses
        self.raw_count = 0
        self.dying = False

    async def run(self) -> None:
        """Listen, register with the controller, and serve until the process is killed."""
        loop = asyncio.get_running_loop()
        await loop.create_connection(lambda: self.channel, *self.config.control)
        port, problem = 0, ""
        try:
            port = await self._listen()
        except OSError as error:
            in_use = error.errno == errno.EADDRINUSE
            reason = "is in use by another program" if in_use else f"is not available ({error})"
            problem = f"Port {self.config.port} {reason}. Choose another first_port, or omit it."
        self.channel.send("hello", self.config.token, self.id, self.config.incarnation, port, problem)
        await loop.create_future()  # From here on, all work happens in callbacks.

    async def _listen(self) -> int:
        loop = asyncio.get_running_loop()
        try:
            listener = await loop.create_server(lambda: InboundConnection(self), HOST, self.config.port)
        except OSError:
            if not self.config.allow_port_fallback:
                raise
            listener = await loop.create_server(lambda: InboundConnection(self), HOST, 0)
        port: int = listener.sockets[0].getsockname()[1]
        return port

    # Incoming messages

    def open_barrier(self) -> None:
        """Handle the messages that arrived before `start` had run."""
        waiting, self.waiting = self.waiting or [], None
        for envelope, line, connection in waiting:
            self.receive(envelope, line, connection)

    def receive(self, envelope: Envelope, line: bytes, connection: InboundConnection) -> None:
        """Handle a message from another node, a client or a plain socket."""
        if self.dying:
            return None
        if self.waiting is not None:
            return self.waiting.append((envelope, line, connection))
        if envelope.dst != self.id:
            return self._relay(envelope, line)
        if self.network.faults and self.network.route(envelope.src, self.id).cut:
            return self._dropped(envelope, "partition")
        entry = self.handlers.get(envelope.type) or self._look_up(envelope.type)
        if entry is None:
            return self._reject_unhandled(envelope, connection)
        event, handler = entry
        try:
            message = decode_body(event, envelope.body)
        except DecodeError as error:
            return self._reject_malformed(envelope, connection, error)
        if self.crash_points and self.trigger_crash_point(envelope.type, "before"):
            return None
        self.cause = self.recorder.delivered(envelope, line)
        self.sender = envelope.src
        self.run_handler(envelope.type, handler, message, envelope.src)
        if self.outbound.unflushed:
            self.outbound.flush()  # The next message may already be here, and its handler may be slow.
        self.sender = ""
        return None

    def _look_up(self, type_name: str) -> tuple[type[Message], Callable[..., None]] | None:
        """Find the handler for a type. Misses are not cached, because a plain socket can send arbitrary names."""
        event = self.types.get(type_name)
        name = handler_for(self.node_class, event) if event is not None and issubclass(event, Message) else None
        if name is None or event is None:
            return None
        self.handlers[type_name] = event, getattr(self.node, name)
        return self.handlers[type_name]

    # Invalid messages are the sender's fault, so the node keeps running.

    def _reject_unhandled(self, envelope: Envelope, connection: InboundConnection) -> None:
        self._dropped(envelope, "no handler")
        problem = f"got a {envelope.type} from {envelope.src}. {no_handler(self.node_class, envelope.type)}"
        self._reject(envelope, connection, CrashKind.NO_HANDLER, problem)

    def _reject_malformed(self, envelope: Envelope, connection: InboundConnection, error: DecodeError) -> None:
        self._dropped(envelope, "malformed")
        problem = f"cannot decode a message from {envelope.src}. {error}."
        self._reject(envelope, connection, CrashKind.ILL_TYPED, problem)

    def _reject(self, envelope: Envelope, connection: InboundConnection, kind: CrashKind, problem: str) -> None:
        connection.send_error(f"{self.id} {problem}")
        if not envelope.src.startswith("raw-"):
            self.channel.send("unhandled", Crash(self.id, "", problem, kind=kind, subject=envelope.type))

    def _relay(self, envelope: Envelope, line: bytes) -> None:
        """Forward another node's reply to a plain socket that is connected to this node."""
        connection = self.raw.get(envelope.dst)
        if connection is not None:
            connection.write(line + b"\n")
        else:
            self._dropped(envelope, f"{envelope.dst} is gone")

    def _fire(self, timer: Timer, cause: str) -> None:
        if self.dying:
            return
        name = type(timer).__name__
        if self.crash_points and self.trigger_crash_point(name, "before"):
            return
        self.cause = self.recorder.record("fire", cause, name, encode(timer)["body"])
        self.run_handler(name, getattr(self.node, str(handler_for(self.node_class, type(timer)))), timer)
        self.outbound.flush()

    # Effects that the node requests

    def transmit(self, message: OutgoingMessage) -> None:
        envelope, line = self.recorder.sent(message, self.id, self.cause)
        to = message.to
        if to in self.nodes:
            self.outbound.send(to, envelope, line + b"\n")
        elif to in self.raw:
            self.raw[to].write(line + b"\n")
        else:
            self.outbound.send(_link_to_client(to), envelope, line + b"\n")

    def write(self, key: str, data: bytes | None) -> None:
        self.journal.save(key, data)

    def start_timer(self, key: TimerKey, timer: Timer, seconds: float) -> None:
        set_by = self.recorder.record("set", self.cause, key.type, msgspec.json.decode(key.body))
        self.timers.set(timer, key, seconds, set_by)

    def stop_timer(self, key: TimerKey) -> None:
        if self.timers.cancel(key):
            self.recorder.record("cancel", self.cause, key.type, msgspec.json.decode(key.body))

    def log(self, text: str) -> None:
        self.recorder.record("log", self.cause, detail=text)

    def now(self) -> float:
        return self.clock.now()

    def _real_now(self) -> float:
        return self.recorder.now() / 1e9

    def crash_at(self, point: str) -> None:
        self.outbound.flush()
        self.recorder.record("crash", self.cause, detail=f"SIGKILL {point}")
        self._die()

    def crash_from_exception(self, error: BaseException) -> None:
        crash = crash_of(self.id, error)
        if type(error).__module__ == "bdb":  # A debugger has quit, because a node has no standard input.
            crash = replace(crash, message=NO_DEBUGGER)
        self.recorder.record("error", self.cause, detail=f"{crash.exception}: {crash.message}")
        self.recorder.record("crash", self.cause, detail=f"an exception: {crash.exception}")
        self.recorder.flush()  # The crash must be in the trace before the user sees the error.
        starting = self.waiting is not None
        self.channel.send("error", crash, self.sender, starting)
        self._die()

    def _dropped(self, envelope: Envelope, reason: str) -> None:
        self.recorder.dropped(envelope, reason)
        if reason == "chosen":
            self.channel.send("targeted_drop", envelope.type, envelope.src, envelope.dst)

    # Crashing

    def _die(self) -> None:
        """Stop handling events, and kill the process as soon as its pending output has been sent."""
        self.dying = True
        self.recorder.flush()
        self.channel.send("dying")
        self._exit_when_sent()

    def _exit_when_sent(self) -> None:
        if self.channel.backlog or any(link.backlog for link in self.outbound.all()):
            asyncio.get_running_loop().call_later(0.001, self._exit_when_sent)
        else:
            print(end="", flush=True)
            os.kill(os.getpid(), KILL_SIGNAL)


def _link_to_client(address: str) -> str:
    """Return the name of the link that leads to a client: `CLIENTS`, or the node that a plain socket connected to."""
    return address.partition(".")[0].removeprefix("raw-") if address.startswith("raw-") else CLIENTS
