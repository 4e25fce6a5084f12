"""The `Engine` behind `Cluster`, which controls real processes in wall-clock time.

Its methods are called on the user's thread. The state that they change belongs to the loop thread
(`ds101.cluster.loop`), so they delegate to that thread and wait. The user holds only the `Cluster`, and the processes
are stopped when it is garbage collected, so nothing here may refer to it.
"""

import itertools
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Any

import msgspec

from ds101.cluster.launch import launch
from ds101.cluster.loop import POLL_INTERVAL
from ds101.cluster.reports import Reports
from ds101.cluster.state import ClusterState
from ds101.errors import ClosedError, LaunchError, Timeout, Unreachable
from ds101.history import Operation
from ds101.introspection.code_transfer import dump, load, walk
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.model.type_discovery import types_among
from ds101.processes import output
from ds101.processes.interrupts import uninterrupted
from ds101.processes.launcher import preload, release_disks
from ds101.processes.process import KILLED
from ds101.trace import Event, Trace
from ds101.units import Seconds
from ds101.world.engine import Condition
from ds101.world.faults import Fault, event_body, event_kind

LAST_RECORDS_TIMEOUT = 0.2  # seconds that `close` waits for a node's last records
EXIT_TIMEOUT = 0.2  # seconds that a restart waits for the crashed process to exit by itself


class ClusterController(ClusterState):
    """The operations on a cluster: starting, inspecting, injecting faults and shutting down."""

    def __init__(self, classes: Mapping[str, type[Node]], seed: int, first_port: int, trace_limit: int) -> None:
        super().__init__(classes, seed, first_port, trace_limit)
        self.reports = Reports(self)
        self.operations: list[Operation] = []
        self._fault_numbers = itertools.count(1)
        # Calls involve only the clients, so these methods are delegated to them.
        self.next_call = self.clients.next_call
        self.request = self.clients.request
        self.hang_up = self.clients.hang_up
        self.note_operation = self.clients.note_operation
        self.now = self.clients.now

    def start(self) -> None:
        """Start all nodes. An interrupt is raised only during a wait, and `close` cleans up after it."""
        with uninterrupted:
            self.thread.reserve_sockets(self.name, len(self.nodes))
            uninterrupted.open_resources.add(self.name)
            preload(self.process_class.__module__)  # Every node process needs this module.
            self.thread.run(self._listen())
            launch(self, self.reports, self.nodes, incarnation=0)

    async def _listen(self) -> None:
        """Open the ports for control connections and for replies to clients."""
        self.control_address = await self.members.listen(self.reports.receive)
        self.clients_address = await self.clients.listen()
        if self.closed:  # The caller was interrupted while it waited.
            self._close_connections()

    def check(self) -> None:
        self.thread.check_thread()
        self.thread.check_alive()
        output.flush()
        self.raise_pending_errors()
        if self.closed:
            raise ClosedError("This cluster is closed, and its processes have exited. Start a new one.")

    def raise_pending_errors(self) -> None:
        error = self.pending_errors.next()
        if error is not None:
            raise error

    def add_type(self, message_type: type[Message]) -> None:
        self.types.add(message_type)
        if message_type not in self.types_of_nodes:
            related = types_among(walk(message_type))  # Its fields may hold other types that the nodes lack.
            pickled = dump((message_type, list(related.values())))
            self.added_types.append(pickled)
            self.thread.run(self.members.broadcast(self.live_members(), "add_type", pickled))
            self.types_of_nodes.add(message_type)

    # Inspection

    def node_class(self, node: str) -> type[Node]:
        return self.classes[node]

    def condition(self, node: str) -> Condition:
        return self.members.by_id[node].state

    def snapshot(self, node: str) -> dict[str, Any]:
        data = self.thread.run(self.members.ask(self.members.by_id[node], "state"))
        attributes: dict[str, Any] = load(data, self.sentinels)
        return attributes

    def trace(self) -> Trace:
        if not self.closed:
            self.thread.run(self.members.broadcast(self.live_members(), "flush"))
        return self.collector.read(self.nodes)

    def since(self, batches: int) -> tuple[list[Event], int]:
        """Return the events after the first `batches` batches, and the current number of batches."""
        return self.collector.since(batches)

    # Node faults

    def kill(self, node: str) -> None:
        member = self.members.by_id[node]
        # Messages that a receiver has not read yet survive the kill on Windows only if the node disconnects first.
        # That is not the rule everywhere, because the kill could then never interrupt a short handler.
        has_paused_node = any(other.paused for other in self.live_members())
        command = "disconnect" if has_paused_node or sys.platform == "win32" else "flush"
        try:
            with suppress(Timeout, Unreachable):  # A paused, busy or crashing node loses its unsent records.
                self.thread.run(self.members.ask(member, command, timeout=POLL_INTERVAL))
        finally:  # An interrupt must not leave a disconnected node running.
            member.process.kill()
        self.thread.run(self.reports.exited(member.id, member.incarnation, KILLED))

    def revive(self, node: str, *others: str) -> None:
        members = [self.members.by_id[name] for name in (node, *others)]
        for member in members:
            if member.process.alive:  # A node that has crashed from within may still be closing its connections.
                member.process._handle.ended.wait(EXIT_TIMEOUT)
            member.process.kill()
        launch(self, self.reports, [node, *others], max(member.incarnation for member in members) + 1)

    def pause(self, node: str) -> None:
        member = self.members.by_id[node]
        self.thread.do(lambda: self.record("pause", node))  # On the loop thread, earlier requests are sent first.
        try:
            member.process.pause()
        except LaunchError:
            if member.process.alive:  # The node is still running, and the trace must show that.
                self.thread.do(lambda: self.record("resume", node))
            raise
        member.paused = True

    def resume(self, node: str, timers_first: bool = False) -> None:
        # The node's own event loop decides the order, and it normally runs the timers first.
        member = self.members.by_id[node]
        self.record("resume", node)
        member.process.resume()
        member.paused = False
        self.thread.run(self.members.broadcast([member], "flush"))  # Wait until the node has applied the queued faults.

    def skew(self, node: str, offset: Seconds, rate: float) -> None:
        self.skews[node] = (offset, rate, self.now(), time.perf_counter())  # The skew also applies after a restart.
        self.thread.run(self.members.broadcast([self.members.by_id[node]], "skew", *self.skews[node]))
        self.record("skew", node, {"offset": offset, "rate": rate}, f"offset {offset:g} s, rate {rate:g}")

    # Network faults and crash points

    @property
    def faults(self) -> dict[str, Fault]:
        return dict(self.active_faults)  # This is a copy, because the loop thread may change the original.

    def add_fault(self, fault: Fault) -> str:
        return self.thread.run(self._hold(fault))

    async def _hold(self, fault: Fault) -> str:
        kind = event_kind(fault)
        name = f"{kind}{next(self._fault_numbers)}"
        self.active_faults[name] = fault
        await self._apply_faults()
        if kind in ("partition", "link"):
            self.record(kind, body=event_body(fault, name), detail=repr(fault))
        return name

    def end(self, names: Sequence[str]) -> None:
        self.thread.run(self._end(names))

    async def _end(self, names: Sequence[str]) -> None:
        ended = {name: self.active_faults.pop(name) for name in names if name in self.active_faults}
        if ended:
            await self._apply_faults()
        for name, fault in ended.items():
            self.record("heal", body={"fault": name}, detail=event_kind(fault))

    async def _apply_faults(self) -> None:
        """Send the active faults to every node, and wait until the running nodes have applied them."""
        now = time.perf_counter()
        self.clients.arrivals.set_faults(self.active_faults, now)
        self.clients.outbound.forget_released()
        encoded = msgspec.msgpack.encode(self.active_faults)
        await self.members.broadcast(list(self.members.by_id.values()), "faults", encoded, now)

    def do(self, function: Callable[[], object]) -> None:
        self.thread.do(function)

    # Shutdown

    def close(self) -> None:
        """Stop all processes and close all connections. Do nothing in a forked copy of the program."""
        if not self.closed and self.thread.is_in_this_process:
            with uninterrupted:
                try:
                    with suppress(LaunchError):  # The processes must end even if the loop thread has failed.
                        flush = self.members.broadcast(self.live_members(), "flush", timeout=LAST_RECORDS_TIMEOUT)
                        self.thread.run(flush)
                finally:  # An interrupt may cut the wait short, but it must not prevent the shutdown.
                    self.close_nowait()
                for member in self.members.by_id.values():
                    member.process.kill()
                with suppress(LaunchError):
                    self.thread.do(lambda: None)  # Wait for the work that `close_nowait` posted to the loop.
        output.flush()

    def close_nowait(self) -> None:
        """Close the cluster without waiting. The garbage collector may call this on any thread."""
        if not self.thread.is_in_this_process:
            return
        self.closed = True
        self.thread.release_sockets(self.name)
        uninterrupted.open_resources.discard(self.name)
        for member in list(self.members.by_id.values()):
            member.process.kill(wait=False)
        self.thread.post(self._close_connections)

    def _close_connections(self) -> None:
        for member in self.members.by_id.values():  # This fails every command that is still waiting for an answer.
            self.reports.mark_dead(member)
        self.members.close()
        self.clients.close()
        release_disks(f"{self.name}/")
