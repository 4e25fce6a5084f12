"""What the databases share: starting and stopping their programs, partitions, and recording what the clients see."""

import os
import secrets
import socket
import subprocess
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, ClassVar, Self

from ds101.checks import Named
from ds101.errors import ClosedError, Ds101Error, LaunchError, Mistake, Timeout
from ds101.examples.real_systems.folders import in_use, temporary_folder
from ds101.examples.real_systems.programs import Product
from ds101.examples.real_systems.run import ClientOperation, Line, Run
from ds101.processes.interrupts import uninterrupted
from ds101.text import join_names

if TYPE_CHECKING:
    from ds101.processes import Process

LOOPBACK = "127.0.0.1"
CLIENT_TIMEOUT = 15.0  # In seconds. It is long enough to receive etcd's own timeout error.
WAIT_TIMEOUT = 90.0  # In seconds. A Sentinel that has been starved of CPU time takes no action for the next 30.
POLL_INTERVAL = 0.1  # seconds
LOG_LINES = 8


class RequestError(Ds101Error):
    """A request did not succeed, but it may have taken effect."""


class Refused(RequestError):
    """A request certainly had no effect."""


class Servers(ABC):
    """The servers of one database, which run for the duration of a `with` block.

    Attributes:
        nodes: The names of the nodes.
        run: What the clients have seen. It remains available after the block.
    """

    nodes: tuple[str, ...]
    _PRODUCT: ClassVar[Product]
    _ROLES: ClassVar[tuple[str, ...]]  # A node has one port for each role.

    def __init__(self) -> None:
        self._program = self._PRODUCT.find()
        self._password = secrets.token_hex(16)  # Other users of this computer can reach the loopback interface too.
        self._processes: dict[str, Process] = {}
        self._resources = ExitStack()
        self._is_open = False
        self._started: float | None = None
        self.run = Run(str(self._program))

    def __enter__(self) -> Self:
        if self._started is not None:
            raise Mistake(f"Servers can be started only once. Write `with {type(self).__name__}() as db:` again.")
        try:
            with uninterrupted:
                self._started = time.perf_counter()
                self._is_open = True
                self._allocate()
            print(f"Starting {self._program} on {join_names(self.nodes)}.")
            self._start()
            self._wait_until_ready()
        except BaseException:
            self.__exit__()
            raise
        self._started = time.perf_counter()
        return self

    def __exit__(self, *_: object) -> None:
        with uninterrupted:
            self._is_open = False
            self._resources.close()

    @abstractmethod
    def _start(self) -> None:
        """Configure the nodes, and launch them."""

    @abstractmethod
    def _commands(self, node: str) -> list[list[str]]:
        """Return the command line of each of a node's programs."""

    @abstractmethod
    def _is_listening(self, node: str) -> bool:
        """Return whether a node has its ports. Connecting to find out could send the password to another program."""

    @abstractmethod
    def _is_ready(self) -> bool:
        """Return whether all nodes work together."""

    def _allocate(self) -> None:
        self._folder = self._resources.enter_context(temporary_folder())
        for node in self.nodes:
            (self._folder / node).mkdir(0o700)
            (self._folder / f"{node}.log").touch(0o600)
        self._ports = {(node, role): self._reserve_port() for node in self.nodes for role in self._ROLES}

    def _reserve_port(self) -> int:
        """Return a port that Linux will not assign to another program, even while its server is restarting."""
        placeholder = self._resources.enter_context(socket.socket())
        placeholder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # This lets the server bind it too.
        placeholder.bind((LOOPBACK, 0))
        return int(placeholder.getsockname()[1])

    def _launch(self, *nodes: str) -> None:
        from ds101.processes import spawn  # It needs psutil, which a browser does not have.

        for node in nodes:
            with uninterrupted:
                process = spawn(_run_programs, self._PRODUCT, self._commands(node), self._folder / node, name=node)
                self._resources.callback(process.kill)
                self._processes[node] = process
        for node in nodes:
            self._wait_for(partial(self._is_listening, node), f"{node} did not start")

    def _wait_until_ready(self) -> None:
        self._wait_for(self._is_ready, "The servers did not become ready")

    def _wait_for[T](self, attempt: Callable[[], T | None], failure: str) -> T:
        """Repeat an attempt until it returns a true value, and return that value."""
        deadline = time.monotonic() + WAIT_TIMEOUT
        last_error = ""
        while time.monotonic() < deadline:
            for node, process in self._processes.items():
                if not process.alive:
                    raise self._exit_error(node)
            try:
                if result := attempt():
                    return result
            except RequestError as error:
                last_error = f" The last error was: {error}"
            time.sleep(POLL_INTERVAL)
        advice = "If this computer is busy, close other programs and run the cell again."
        raise Timeout(f"{failure} within {WAIT_TIMEOUT:g} s. {advice}{last_error}")

    def _exit_error(self, node: str) -> LaunchError:
        log = (self._folder / f"{node}.log").read_text(encoding="utf-8", errors="replace")
        lines = log.strip().splitlines()[-LOG_LINES:]
        return LaunchError("\n  ".join([f"{self._program} exited on {node}. Its log ends with these lines:", *lines]))

    def _check(self, *nodes: str) -> None:
        """Raise an error unless the servers are running and have these nodes."""
        if not self._is_open:
            raise ClosedError(f"The servers run only inside the block `with {type(self).__name__}() as db:`.")
        for node in nodes:
            if node not in self.nodes:
                raise Mistake(f"There is no node {node!r}. Use {join_names(map(repr, self.nodes), 'or')}.")

    @property
    def _now(self) -> float:
        return round(time.perf_counter() - (self._started or 0), 6)

    def _note(self, event: str) -> None:
        self.run.transcript.append(Line(event))

    def _transcribe[T](
        self, client: str, node: str, command: str, send: Callable[[], T], show: Callable[[T], str]
    ) -> T:
        """Send a command, and add it to the transcript with its error, or with its reply as `show` formats it."""
        self._check(node)
        route = f"{client} → {node}"
        try:
            reply = send()
        except RequestError as error:
            self.run.transcript.append(Line(command, route, str(error)))
            raise
        self.run.transcript.append(Line(command, route, show(reply)))
        return reply

    def _begin(self, client: str, node: str, request: Named) -> ClientOperation:
        self._check(node)
        self.run.operations.append(operation := ClientOperation(client, node, request, began=self._now))
        return operation

    def _end(self, operation: ClientOperation, reply: object = None, error: RequestError | None = None) -> None:
        operation.ended = self._now
        if error is None:
            operation.outcome = "ok"
            operation.reply = reply
        else:
            operation.outcome = "fail" if isinstance(error, Refused) else "info"
            operation.error = str(error)

    def _perform(self, client: str, node: str, request: Named, send: Callable[[], object]) -> ClientOperation:
        """Add an operation to the history. It is never retried, because the checker must see every attempt."""
        for text in (request.key, *request.arguments):
            if not isinstance(text, str) or not text:
                raise Mistake(f"Keys and values must be nonempty strings, such as 'gate' and 'A1', not {text!r}.")
        operation = self._begin(client, node, request)
        try:
            self._end(operation, send())
        except RequestError as error:
            self._end(operation, error=error)
        return operation


class ReplicatedServers(Servers):
    """Three nodes that have a leader, and that reach each other through a network that can be partitioned."""

    nodes = ("n1", "n2", "n3")
    _PEER_ROLES: ClassVar[tuple[str, ...]]  # The roles whose ports get a relay.
    _isolated: frozenset[str] = frozenset()

    def leader(self) -> str:
        """Wait until a leader is in charge of the majority.

        Returns:
            Its name. During a partition, an old leader in the minority does not count.

        Raises:
            Timeout: If there is no such leader within 90 seconds.
        """
        self._check()
        leader = self._wait_for(self._majority_leader, "No leader was elected")
        self._note(f"{leader} is the leader{' of the majority' if self._isolated else ''}.")
        return leader

    @contextmanager
    def partition(self, nodes: Iterable[str]) -> Iterator[None]:
        """Cut some nodes off from the others for a `with` block. Clients can still reach every node.

        When the block ends, the network heals, and this method waits until the nodes work together again.

        Args:
            nodes: The nodes on one side, such as `["n1"]`.

        Raises:
            Mistake: If a node is unknown, one side is empty, or there is a partition already.
        """
        side = [nodes] if isinstance(nodes, str) else list(nodes)
        self._check(*side)
        others = [node for node in self.nodes if node not in side]
        if not side or not others:
            raise Mistake("A partition needs a node on each side, as in db.partition(['n1']).")
        if self._isolated:
            raise Mistake("The network is already partitioned. End that `with` block before you begin another.")
        minority = min(set(side), set(others), key=len)
        self._isolate(minority)
        self._note(f"A partition cuts {join_names(side)} off from {join_names(others)}.")
        began = self._now
        try:
            yield
        finally:
            name = f"partition {len(self.run.spans) + 1}" if self.run.spans else "partition"
            self.run.spans[name] = (began, self._now)
            self._isolate(())
        self._wait_until_ready()
        self._note("The partition heals, and the nodes resynchronize.")

    @abstractmethod
    def _leader_of(self, nodes: Iterable[str]) -> str | None:
        """Return the one of these nodes that all of them accept as their leader, if there is one."""

    def _majority_leader(self) -> str | None:
        return self._leader_of(node for node in self.nodes if node not in self._isolated)

    def _isolate(self, minority: Iterable[str]) -> None:
        self._isolated = frozenset(minority)
        self._network.isolate(self._isolated)

    def _allocate(self) -> None:
        from ds101.examples.real_systems.network import Network  # It needs psutil, which a browser does not have.

        super()._allocate()
        self._network = Network(self._processes)
        self._resources.callback(self._network.close)
        self._relays = {
            (node, role): self._network.add_relay(node, port)
            for (node, role), port in self._ports.items()
            if role in self._PEER_ROLES
        }

    def _is_listening(self, node: str) -> bool:
        return {self._ports[node, role] for role in self._ROLES} <= self._network.listening_ports(node)


def _run_programs(product: Product, commands: list[list[str]], node_folder: Path) -> None:
    """Run a node's programs until one of them exits. They die with this process, which dies with the kernel."""
    from ds101.processes.family import own_descendants

    own_descendants()
    # Keep the objects, because one that is garbage collected may reap its process before `os.wait` does.
    _programs = [start_program(product, command, node_folder) for command in commands]
    os.wait()


def start_program(
    product: Product, command: list[str], node_folder: Path, *, detached: bool = False
) -> subprocess.Popen[bytes]:
    """Start a program that works in a node's folder and writes to the node's log."""
    with in_use(node_folder.parent) as lock, node_folder.with_suffix(".log").open("ab") as log:
        options = product.process_options()
        return subprocess.Popen(
            command, stdout=log, stderr=log, pass_fds=[lock], cwd=node_folder, start_new_session=detached, **options
        )
