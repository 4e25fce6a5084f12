"""The proxy's process, which serves client connections and its owner's commands until the owner disconnects."""

import asyncio
import socket
from collections import deque
from contextlib import suppress

from ds101.processes.event_loop import new_event_loop
from ds101.processes.other_users import turn_away
from ds101.proxy import control
from ds101.proxy.conditions import Conditions
from ds101.proxy.connection import Connection, configure_socket, describe_os_error
from ds101.proxy.faults import Fault
from ds101.proxy.log import Flow, Log

MAX_FINISHED_CONNECTIONS = 1_000  # finished connections that are kept in the log
SETTLE_TIMEOUT = 1.0  # seconds that a command waits for new connections to reach the server
ACCEPT_RETRY_DELAY = 0.05  # seconds to wait before accepting again when the system is out of descriptors


def serve(server: tuple[str, int], port: int, seed: int, control_port: int, token: str) -> None:
    """Run the proxy. This is the function that `Proxy` spawns."""
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(_serve(server, port, seed, control_port, token))


async def _serve(server: tuple[str, int], port: int, seed: int, control_port: int, token: str) -> None:
    reader, writer = await asyncio.open_connection("127.0.0.1", control_port)
    try:
        listener = _listen(port)
    except OSError as error:
        writer.write(control.encode(control.Hello(token, error=describe_os_error(error))) + b"\n")
        await writer.drain()
        return
    with listener:
        writer.write(control.encode(control.Hello(token, listener.getsockname()[1])) + b"\n")
        proxy = ProxyServer(server, seed, listener)
        while line := await reader.readline():
            request = control.decode_request(line)
            answer = control.Answer(request.number, await proxy.execute(request.command))
            writer.write(control.encode(answer) + b"\n")
        proxy.close()


def _listen(port: int) -> socket.socket:
    # This sets SO_REUSEADDR, except on Windows, where that option would let two programs share the port.
    listener = socket.create_server(("127.0.0.1", port))
    configure_socket(listener)
    return listener


class ProxyServer:
    """The connections and active faults of a proxy."""

    def __init__(self, server: tuple[str, int], seed: int, listener: socket.socket) -> None:
        self.listener, self.loop = listener, asyncio.get_running_loop()
        self.server, self.seed = server, seed
        self.faults: dict[int, Fault] = {}
        self.conditions: dict[str, Conditions] = {}
        self.tasks: dict[asyncio.Task[None], Connection] = {}
        self.connections: deque[Connection] = deque()
        self.accepted = self.forgotten = 0
        self.forgotten_up = self.forgotten_down = Flow()
        self._apply_faults()
        self.loop.add_reader(listener, self.accept)

    def accept(self) -> None:
        """Accept and serve all pending clients."""
        while True:
            try:
                client, address = self.listener.accept()
            except BlockingIOError:
                return
            except OSError:  # The process has most likely run out of descriptors.
                self.loop.remove_reader(self.listener)
                self.loop.call_later(ACCEPT_RETRY_DELAY, self.loop.add_reader, self.listener, self.accept)
                return
            if not turn_away(client):
                self._serve(client, address)

    def _serve(self, client: socket.socket, address: tuple[str, int]) -> None:
        self.accepted += 1
        connection = Connection(self.accepted, client, address, self.conditions.__getitem__, self.seed)
        self.connections.append(connection)
        task = asyncio.create_task(connection.run(self.server))
        self.tasks[task] = connection
        task.add_done_callback(self.tasks.pop)
        self._trim_log()

    def close(self) -> None:
        self.loop.remove_reader(self.listener)

    async def execute(self, command: control.Command) -> Log | None:
        """Execute a command to completion. Return the log for `Report`, and None for the other commands."""
        await self._settle()
        match command:
            case control.Begin(number=number):
                self.faults[number] = command.fault()
                self._apply_faults()
            case control.End(numbers=numbers):
                for number in numbers:
                    self.faults.pop(number, None)
                self._apply_faults()
            case control.Reset():
                await self._reset_all()
            case control.Report():
                return self.log
        return None

    @property
    def log(self) -> Log:
        passages = tuple(connection.passage for connection in self.connections)
        return Log(passages, self.forgotten, self.forgotten_up, self.forgotten_down)

    def _apply_faults(self) -> None:
        for direction in ("up", "down"):
            self.conditions[direction] = Conditions.of(self.faults.values(), direction)
        for connection in self.tasks.values():
            connection.wake()

    async def _settle(self) -> None:
        """Accept pending clients and let them reach the server, so that the next command applies to them too."""
        self.accept()
        if not any(conditions.is_blocked for conditions in self.conditions.values()):
            with suppress(TimeoutError):
                async with asyncio.timeout(SETTLE_TIMEOUT):
                    for connection in list(self.tasks.values()):
                        await connection.settled.wait()

    async def _reset_all(self) -> None:
        tasks = dict(self.tasks)
        for task in tasks:
            task.cancel()
        for task, connection in tasks.items():
            with suppress(asyncio.CancelledError):
                await task
            connection.close("reset", "reset by the proxy's owner")  # The task may have been canceled before it ran.

    def _trim_log(self) -> None:
        """Discard the oldest finished connections, but keep their traffic in the totals."""
        ended = [connection for connection in self.connections if connection.ended]
        for connection in ended[:-MAX_FINISHED_CONNECTIONS]:
            self.connections.remove(connection)
            self.forgotten += 1
            self.forgotten_up += connection.up.flow
            self.forgotten_down += connection.down.flow
