"""The network between the servers, which has a relay in front of each port that peers connect to.

A `Proxy` for each link would not work, because a server advertises the same address to all of its peers. To learn
which peer a connection comes from, the network asks Linux which node's processes own its source port. That needs
neither root nor any knowledge of the protocol. The lookup is slow, so it runs only during a partition.
"""

import asyncio
import socket
import threading
from collections.abc import Coroutine, Iterator, Mapping
from contextlib import suppress
from typing import Any

import psutil

from ds101.processes import Process
from ds101.processes.interrupts import uninterrupted
from ds101.proxy.conditions import Conditions
from ds101.proxy.connection import BLOCKED, Connection, configure_socket

OPEN = Conditions()
LOOKUP_INTERVAL = 0.2  # seconds


class Network:
    """The relays, which run on a thread of their own. Each public method returns when it has taken effect.

    Args:
        processes: For each node, the process whose children are its servers. The caller keeps this up to date.
    """

    def __init__(self, processes: Mapping[str, Process]) -> None:
        self._processes = processes
        self._isolated: frozenset[str] = frozenset()
        self._listeners: list[socket.socket] = []
        self._tasks: dict[Connection, asyncio.Task[None]] = {}
        self._callers: dict[Connection, str] = {}
        self._loop = asyncio.new_event_loop()
        self._watcher = self._loop.create_task(self._watch_callers())
        self._thread = threading.Thread(target=self._loop.run_forever, name="ds101 relays", daemon=True)
        self._thread.start()

    def add_relay(self, node: str, port: int) -> int:
        """Return a new port that leads to one of a node's ports."""
        listener = socket.create_server(("127.0.0.1", 0))
        configure_socket(listener)
        self._listeners.append(listener)
        self._loop.call_soon_threadsafe(self._loop.add_reader, listener, self._accept, listener, node, port)
        return int(listener.getsockname()[1])

    def isolate(self, nodes: frozenset[str]) -> None:
        """Hold all traffic between these nodes and the others. An empty set heals the network."""
        self._run(self._isolate(nodes))

    def listening_ports(self, node: str) -> set[int]:
        """Return the ports on which a node's own processes listen."""
        return {entry.laddr.port for entry in self._sockets(node) if entry.status == psutil.CONN_LISTEN}

    def close(self) -> None:
        self._run(self._close_sockets())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def _run(self, coroutine: Coroutine[Any, Any, None]) -> None:
        with uninterrupted:
            asyncio.run_coroutine_threadsafe(coroutine, self._loop).result()

    async def _isolate(self, nodes: frozenset[str]) -> None:
        if nodes:
            await self._identify_callers()  # After the cut, every link would stall for as long as this takes.
        self._isolated = nodes
        self._wake()

    def _accept(self, listener: socket.socket, node: str, port: int) -> None:
        def conditions(_direction: str) -> Conditions:
            caller = self._callers.get(connection)
            if caller is None:
                return BLOCKED if self._isolated else OPEN
            return OPEN if (caller in self._isolated) == (node in self._isolated) else BLOCKED

        def forget(_task: object) -> None:
            connection.close("reset")  # A task that is canceled before it starts cannot do this itself.
            del self._tasks[connection]
            self._callers.pop(connection, None)

        with suppress(BlockingIOError, ConnectionError):
            relay_port = listener.getsockname()[1]  # It serves as the connection's number.
            connection = Connection(relay_port, *listener.accept(), conditions, seed=0)
            self._tasks[connection] = self._loop.create_task(connection.run(("127.0.0.1", port)))
            self._tasks[connection].add_done_callback(forget)

    async def _watch_callers(self) -> None:
        while True:
            await asyncio.sleep(LOOKUP_INTERVAL)
            if self._isolated and self._tasks.keys() - self._callers.keys():
                await self._identify_callers()
                self._wake()

    async def _identify_callers(self) -> None:
        earlier = set(self._tasks)  # The lookup may miss a connection that arrives while it runs.
        owners = await asyncio.to_thread(self._owners)
        for connection in earlier & self._tasks.keys():
            source_port, relay_port = connection.address[1], connection.number
            if caller := owners.get((source_port, relay_port)):
                self._callers[connection] = caller
            elif connection.state == "connecting":
                self._tasks[connection].cancel()  # Its caller has given up, as etcd does several times per second.

    def _owners(self) -> dict[tuple[int, int], str]:
        """Return the node that owns each connection, by its source port and its destination port."""
        return {
            (entry.laddr.port, entry.raddr.port): node
            for node in list(self._processes)
            for entry in self._sockets(node)
            if entry.raddr
        }

    def _sockets(self, node: str) -> Iterator[Any]:
        with suppress(psutil.Error):  # The node has crashed.
            for process in psutil.Process(self._processes[node].pid).children():
                yield from process.net_connections("tcp4")

    def _wake(self) -> None:
        for connection in self._tasks:
            connection.wake()

    async def _close_sockets(self) -> None:
        for listener in self._listeners:
            self._loop.remove_reader(listener)
            listener.close()
        tasks = [self._watcher, *self._tasks.values()]
        for task in tasks:
            task.cancel()
        await asyncio.wait(tasks)
        await self._loop.shutdown_default_executor()
