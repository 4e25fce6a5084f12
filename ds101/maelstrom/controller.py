"""The engine of a `Cluster` whose nodes are external programs and services."""

import itertools
import shutil
import tempfile
import weakref
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from ds101.cluster.clients import Clients
from ds101.cluster.controller import ClusterController
from ds101.cluster.frames import Envelope
from ds101.cluster.members import Member
from ds101.cluster.node_process import NodeProcess
from ds101.cluster.reports import Reports
from ds101.errors import LaunchError, Mistake
from ds101.maelstrom.adapter import SETUP_CLIENT, Launch, ProgramProcess
from ds101.maelstrom.body import Body, encode_fields
from ds101.maelstrom.counters import EMPTY_COUNTERS
from ds101.maelstrom.error_log import log_path
from ds101.maelstrom.monitor import BUSY_FACTOR
from ds101.maelstrom.services import SERVICES
from ds101.maelstrom.translation import ServiceProcess
from ds101.model.messages import Message
from ds101.units import Seconds
from ds101.world.effects import OutgoingMessage
from ds101.world.faults import CrashPoint, Fault, Partition, participants

NO_STATE = "ds101 can't see the variables of an external program. Send it a request, or read its standard_error()."


class ProgramClients(Clients):
    """Clients that send and receive `Body` messages."""

    def reserve(self, client: str, count: int) -> None:
        """Keep a client from using the first `count` call numbers."""
        self._numbers[client] = itertools.count(count + 1)

    def exists(self, client: str) -> bool:
        """Return whether a client with this name has sent a message."""
        return client in self._numbers

    def _type_name(self, message: Message) -> str:
        return str(message.type) if isinstance(message, Body) else type(message).__name__

    def _encode(self, node: str, message: Message) -> OutgoingMessage:
        fields = encode_fields(message)
        return OutgoingMessage(node, self._type_name(message), fields)

    def _decode(self, envelope: Envelope) -> Message:
        return Body(envelope.type, **envelope.body)


class ProgramReports(Reports):
    """The report handlers of a cluster of programs."""

    _cluster: ProgramController

    def _on_client_name(self, member: Member, name: str, problem: str) -> None:
        if not self._cluster.clients.exists(name) and member.channel is not None:
            member.channel.send("fail", problem)


class ProgramController(ClusterController):
    """A controller that gives each program a folder, and refuses what cannot apply to a program.

    Attributes:
        folders: For each node that is a program, the folder that contains its log and its own folder.
        counters: For each node and service, the file in which it counts messages.
    """

    clients_class = ProgramClients
    clients: ProgramClients

    def __init__(self, classes: Mapping[str, Any], seed: int, first_port: int, trace_limit: int) -> None:
        super().__init__(classes, seed, first_port, trace_limit)
        self.reports = ProgramReports(self)
        self._launches: dict[str, Launch] = {name: cls.launch for name, cls in classes.items() if cls.launch}
        self._services: dict[str, str] = {name: cls.service for name, cls in classes.items() if not cls.launch}
        self.always_reachable = frozenset(self._services)
        self.folders: dict[str, Path] = {}
        self.counters: dict[str, Path] = {}
        requests = max((1 + len(launch.setup) for launch in self._launches.values()), default=0)
        timeout = max((launch.timeout for launch in self._launches.values()), default=0)
        self.clients.reserve(SETUP_CLIENT, requests)
        self.extra_start_time = 2 * BUSY_FACTOR * requests * timeout  # A node's own diagnosis must come first.

    def start(self) -> None:
        if self.watched != ():
            raise Mistake(f"A cluster of programs does not support watch. {NO_STATE}")
        if SETUP_CLIENT in self.nodes:
            raise Mistake(f"{SETUP_CLIENT} is the client that sends init. Give the node another name.")
        try:
            self._make_folders()
        except OSError as error:
            raise LaunchError(f"The folders of the nodes can't be created: {error}.") from None
        super().start()

    def _make_folders(self) -> None:
        temporary = Path(tempfile.mkdtemp(prefix="ds101-programs-"))
        weakref.finalize(self, shutil.rmtree, temporary, ignore_errors=True)  # The logs are still needed after `close`.
        for name in self.nodes:
            self.counters[name] = temporary / f"{name}.counters"
            self.counters[name].write_bytes(EMPTY_COUNTERS)
        for name, launch in self._launches.items():
            folder = self.folders[name] = launch.folder or temporary
            (folder / name).mkdir(parents=True, exist_ok=True)
            log_path(folder, name).write_bytes(b"")

    @property
    def process_class(self) -> type[NodeProcess]:
        return ProgramProcess

    def process_factory(self, node: str) -> Callable[..., NodeProcess]:
        if node in self._services:
            return partial(ServiceProcess, SERVICES[self._services[node]], self.counters[node])
        return partial(
            ProgramProcess, self._launches[node], self.folders[node], tuple(self._launches), self.counters[node]
        )

    def add_type(self, message_type: type[Message]) -> None:
        self.types.add(message_type)  # A program receives plain JSON, so it needs no classes.

    def snapshot(self, node: str) -> dict[str, Any]:
        raise Mistake(NO_STATE)

    def skew(self, node: str, offset: Seconds, rate: float) -> None:
        raise Mistake("An external program reads the machine's clock, which skew() can't change. Use pause() instead.")

    def kill(self, node: str) -> None:
        if node in self._services:
            raise Mistake(f"{node} is a service, and services never crash. Use pause() to make it unavailable.")
        super().kill(node)

    def aim_crashes(self, nodes: Sequence[str]) -> None:
        """Make each of these programs crash at its next acknowledgment. Use `kill` on those that send none."""
        self.thread.run(self.members.broadcast([self.members.by_id[node] for node in nodes], "aim"))

    def add_fault(self, fault: Fault) -> str:
        if isinstance(fault, CrashPoint):
            raise Mistake(
                "ds101 can't see the handlers of an external program, so it can't crash one before, during or after "
                f"a message. Use crash({fault.node!r}) without these options."
            )
        if isinstance(fault, Partition):
            for name in sorted(self.always_reachable.intersection(participants(fault))):
                raise Mistake(f"{name} is a service, which every node can always reach. Leave it out of the partition.")
        return super().add_fault(fault)
