"""The process of a node that is an external program. It starts the program, initializes it and relays its messages."""

import asyncio
import os
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from ds101.cluster.commands import Commands
from ds101.cluster.frames import Envelope
from ds101.errors import Crash, LaunchError
from ds101.maelstrom.body import Body
from ds101.maelstrom.counters import DELIVERIES
from ds101.maelstrom.error_log import append_to_log, describe_log, log_path
from ds101.maelstrom.monitor import Monitor
from ds101.maelstrom.pipes import PipedProgram
from ds101.maelstrom.protocol import LineParser, Packet, ProtocolError
from ds101.maelstrom.translation import TranslatingProcess
from ds101.maelstrom.tripwire import Tripwire
from ds101.processes.family import own_descendants
from ds101.units import Seconds
from ds101.world.effects import encode_json, is_client

SETUP_CLIENT = "c0"  # the sender of `init` and the setup requests
MAX_INPUT_BYTES = 32 * 1024 * 1024  # While a program has this much unread input, further messages are dropped.
MAX_POSTPONED_BYTES = 64 * 1024 * 1024  # of the messages that faults are delaying or holding
AUDIT_BYTES = 1024 * 1024  # the amount of output between two checks of that limit
MESSAGE_OVERHEAD = 400  # bytes of memory per waiting message, besides its content
PEER_HOLD: Seconds = 2.0  # how long requests from other nodes wait for the program's setup
LOG_DELAY: Seconds = 0.05  # the time to collect the program's last output before a failure is reported
NOT_ACKNOWLEDGMENTS = ("error", "read_ok", "poll_ok", "list_committed_offsets_ok")  # These promise no write.


@dataclass(frozen=True)
class Launch:
    """How to start a program. See `program` for the meaning of the attributes."""

    command: tuple[str, ...]
    directory: str
    folder: Path | None
    setup: tuple[Body, ...]
    timeout: Seconds


class ProgramCommands(Commands):
    """The commands of a node process whose start is complete only when its program has answered."""

    _process: ProgramProcess

    def _do_begin(self, number: int, began: int) -> None:
        process = self._process
        process.recorder.began = began
        process.cause = process.recorder.record("restart" if self._incarnation else "start")
        self._starting = asyncio.create_task(process.start_program(partial(self._answer, number)))

    def _do_fail(self, problem: str) -> None:
        self._process.fail(problem)

    def _do_aim(self, number: int) -> None:
        self._process.aim_crash()
        self._answer(number)


class ProgramProcess(TranslatingProcess):
    """The adapter between a cluster and one incarnation of a program."""

    commands_class = ProgramCommands
    _program: PipedProgram
    _monitor: Monitor
    _on_ready: Callable[[], None]

    def __init__(self, launch: Launch, folder: Path, node_ids: tuple[str, ...], *arguments: Any) -> None:
        super().__init__(*arguments)
        self._launch, self._folder, self._log = launch, folder / self.id, log_path(folder, self.id)
        self._parser = LineParser()
        self._setup = [Body("init", node_id=self.id, node_ids=node_ids), *launch.setup]  # the unanswered requests
        self._setup_id = 0
        self._early: list[tuple[Envelope, bytes]] = []  # messages that wait for the end of the setup
        self._early_bytes = 0
        self._holds_peers = True
        self._names = {*self.nodes, SETUP_CLIENT}  # the senders and receivers that need no further check
        self._position = self.config.nodes.index(self.id)
        self._tripwire: Tripwire | None = None
        self._unaudited = 0
        self._has_failed = False

    # Starting

    async def start_program(self, on_ready: Callable[[], None]) -> None:
        """Start the program and send `init`. Call `on_ready` once the program has answered all setup requests."""
        self._on_ready, launch = on_ready, self._launch
        if self.config.incarnation:
            append_to_log(self._log, b"[ds101: the node was restarted]\n")
        try:
            own_descendants()  # This adds a variable to the environment.
            # In a notebook, Jupyter's FORCE_COLOR would put escape sequences into a Python program's tracebacks.
            environment = {**os.environ, "DS101_NODE_FOLDER": str(self._folder), "PYTHON_COLORS": "0"}
            self._program = PipedProgram(launch.command, launch.directory, environment)
        except (OSError, LaunchError) as error:
            self.fail(f"could not start {launch.command[0]} ({error}). Check that it runs in a terminal.")
            return
        self._monitor = Monitor(self._program, self._parser, launch.timeout, self.fail)
        await self._program.connect(self._read, partial(append_to_log, self._log), self._monitor.stream_closed)
        self._monitor.start()
        self._continue_setup()
        self.open_barrier()
        asyncio.get_running_loop().call_later(PEER_HOLD, self._release_early)

    def _continue_setup(self) -> None:
        self._monitor.await_reply(self._setup[0].type if self._setup else None)
        if self._setup:
            self._setup_id += 1
            self.deliver(SETUP_CLIENT, {"type": self._setup[0].type, **self._setup[0].fields, "msg_id": self._setup_id})
        else:
            self._release_early()
            self._on_ready()

    def _check_setup_reply(self, packet: Packet) -> None:
        request, kind, number = self._setup[0].type, packet.body.get("type"), packet.body.get("in_reply_to")
        if type(number) is int and number == self._setup_id:
            if kind == "error" or (request == "init" and kind != "init_ok"):
                raise ProtocolError(f'must answer {request} with a message of the type "{request}_ok".', packet.line)
            del self._setup[0]
            self._continue_setup()
        elif kind in (f"{request}_ok", "error") and not (type(number) is int and 0 < number < self._setup_id):
            raise _unmatched_reply(request, self._setup_id, packet)

    def _release_early(self) -> None:
        self._holds_peers = False
        early, self._early = self._early, []
        for envelope, line in early:
            self.accept(envelope, line)

    # Messages to the program

    def accept(self, envelope: Envelope, line: bytes) -> None:
        # A restarted node should learn the topology before it receives gossip. But the hold on other nodes must end,
        # because a program may need to hear from them before it answers `init`.
        is_held = self._holds_peers and self._early_bytes < MAX_INPUT_BYTES and "in_reply_to" not in envelope.body
        if self._setup and (is_held or is_client(envelope.src)):
            self._early.append((envelope, line))
            self._early_bytes += len(line) + MESSAGE_OVERHEAD
        elif self._program.backlog > MAX_INPUT_BYTES:
            self._dropped(envelope, f"{self.id} does not read")
        else:
            super().accept(envelope, line)

    def deliver(self, src: str, body: dict[str, Any]) -> None:
        self._names.add(src)
        # Each node takes every nth number, and its counter survives a crash, so no two messages have the same ID.
        number = self._counters[DELIVERIES] * len(self.nodes) + self._position
        self._counters[DELIVERIES] += 1
        message = {"id": number, "src": src, "dest": self.id, "body": body}
        self._program.write(encode_json(message) + b"\n")

    # Messages from the program

    def _read(self, data: bytes) -> None:
        if self._has_failed:
            return
        has_acknowledged = False
        try:
            for packet in self._parser.feed(data):
                if self._tripwire and self._is_acknowledgment(packet):
                    self._tripwire.kill()
                    has_acknowledged = True
                self._route(packet)
            self._audit(len(data))
        except ProtocolError as error:
            self.fail(str(error))
        self.outbound.flush()
        if has_acknowledged and not self._has_failed:
            self._has_failed = True  # The monitor must not report the program's exit.
            self.crash_at("right after a reply")
        elif self._tripwire:
            self._tripwire.release()

    def _route(self, packet: Packet) -> None:
        if packet.dest not in self._names:
            self._check_name(packet.dest, "to", packet)
        if packet.src not in self._names:
            self._check_name(packet.src, "from", packet)
        if packet.dest == SETUP_CLIENT and self._setup:
            self._check_setup_reply(packet)
            return
        if packet.dest not in self.nodes and type(packet.body.get("in_reply_to")) is not int:
            # Maelstrom's clients ignore such a message, so it is an error only if it is clearly meant as a reply.
            for (client, number), request in self.open_requests.items():
                if client == packet.dest and packet.body.get("type") in (f"{request.type}_ok", "error"):
                    raise _unmatched_reply(request.type, number, packet)
        self.emit(packet)

    def _check_name(self, name: str, preposition: str, packet: Packet) -> None:
        """Ask the controller whether a client has this name, since the program may have heard of it from a peer."""
        advice = "Use the node_id and node_ids from init, or the src of a request."
        if name.endswith(("-kv", "-tso")):
            advice = "Check the service's name. A Cluster has services only if you use nodes_with_services()."
        problem = f"sent a message {preposition} {name[:40]!r}, which is not a node, a service or a client. {advice}"
        error = ProtocolError(problem, packet.line)
        if not name.isidentifier() or (self._setup and not self.config.incarnation):  # No client exists yet.
            raise error
        self._names.add(name)
        self.channel.send("client_name", name, str(error))

    def _audit(self, size: int) -> None:
        self._unaudited += size
        if self._unaudited > AUDIT_BYTES:
            self._unaudited = 0
            # Both the line and the envelope hold the body.
            used = sum(2 * len(message.line) + MESSAGE_OVERHEAD for message in self.outbound.postponed())
            if used > MAX_POSTPONED_BYTES:
                raise ProtocolError(
                    f"sent so much over delayed or held links that the waiting messages need more than "
                    f"{MAX_POSTPONED_BYTES >> 20} MiB. Check for a loop that sends without waiting."
                )

    # Crashing and failing

    def aim_crash(self) -> None:
        """Crash the node as soon as the program acknowledges a client's request. The client still gets the reply."""
        self._tripwire = Tripwire(self._program)

    def _is_acknowledgment(self, packet: Packet) -> bool:
        is_reply = packet.dest not in self.nodes and "in_reply_to" in packet.body
        return is_reply and packet.body.get("type") not in NOT_ACKNOWLEDGMENTS

    def fail(self, problem: str) -> None:
        """Crash the node, and report the problem together with the end of the program's standard error."""
        if not self._has_failed:
            self._has_failed = True
            asyncio.get_running_loop().call_later(LOG_DELAY, self._report, problem)

    def _report(self, problem: str) -> None:
        self.recorder.record("error", self.cause, detail=f"{self.id} {problem}")
        self.recorder.record("crash", self.cause, detail="the program failed")
        self.recorder.flush()
        callers = [request.address for request in self.open_requests.values() if is_client(request.address)]
        crash = Crash(self.id, "", f"{problem}\n{describe_log(self._log)}")
        self.channel.send("error", crash, callers[-1] if callers else "", bool(self._setup))
        self._die()


def _unmatched_reply(request: str, number: int, packet: Packet) -> ProtocolError:
    problem = 'with a wrong "in_reply_to"' if "in_reply_to" in packet.body else 'without "in_reply_to"'
    advice = f"Set that field of the body to the request's msg_id, which was the integer {number}."
    return ProtocolError(f"answered {request} {problem}. {advice}", packet.line)
