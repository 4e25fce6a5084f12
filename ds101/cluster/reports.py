"""Handlers for the reports that nodes send on their control connections, and for the exits of their processes."""

import asyncio
from collections import deque
from contextlib import suppress
from typing import Any

import msgspec

from ds101.cluster.members import Member
from ds101.cluster.state import ClusterState
from ds101.errors import Crash
from ds101.model.crashes import node_error
from ds101.processes.process import KILLED
from ds101.world.faults import CrashPoint

COSTLY_RUNS = 10  # Fewer costly runs of a handler may be a single transfer of state.
LAST_REPORTS_TIMEOUT = 0.2  # seconds to wait for the remaining reports of a process that has exited


class Reports:
    """The report handlers of one cluster. They run on the loop thread."""

    def __init__(self, cluster: ClusterState) -> None:
        self._cluster = cluster
        self.unexpected_exits: list[str] = []  # nodes whose process ended although no fault was injected
        self.stored_bytes = dict.fromkeys(cluster.nodes, 0)  # only a `PrivateNodeProcess` reports this
        self.costly: dict[tuple[str, str], deque[float]] = {}  # the times of the latest runs, by handler and cost

    def receive(self, member: Member, kind: str, arguments: list[Any]) -> None:
        """Dispatch a node's report to its handler."""
        getattr(self, f"_on_{kind}")(member, *arguments)

    def _on_trace(self, member: Member, count: int, discarded: int, packed: bytes) -> None:
        self._cluster.collector.add_batch(member.id, count, discarded, packed)

    def _on_error(self, member: Member, crash: dict[str, Any], sender: str, starting: bool) -> None:
        clients = self._cluster.clients
        pending_errors = self._cluster.pending_errors
        member.error = error = node_error(msgspec.convert(crash, Crash))
        awaited = clients.is_waiting(sender)
        raised_by_launch = starting and not member.started
        if not awaited and not raised_by_launch:
            # Add the error first, so that it is available to any thread that sees the node as crashed.
            pending_errors.add(error, crashed=member.id)
        self.mark_dead(member)
        if not clients.fail(sender, error) and awaited:
            pending_errors.add(error, crashed=member.id)  # The caller stopped waiting in the meantime.

    def _on_unhandled(self, _: Member, crash: dict[str, Any]) -> None:
        self._cluster.pending_errors.add(node_error(msgspec.convert(crash, Crash)))

    def _on_stored(self, member: Member, size: int) -> None:
        self.stored_bytes[member.id] = size

    def _on_costly(self, _: Member, handler: str, cost: str) -> None:
        self.costly.setdefault((handler, cost), deque(maxlen=COSTLY_RUNS)).append(self._cluster.clients.now())

    def _on_targeted_drop(self, _: Member, type_name: str, src: str, dst: str) -> None:
        self._cluster.message_dropped(type_name, src, dst)

    def _on_dying(self, member: Member) -> None:
        """Handle a node that has recorded its own crash and is about to exit."""
        if member.dead:  # It has reported an exception, which leaves its crash points in place, as in a simulation.
            return
        faults = self._cluster.active_faults
        for name, fault in list(faults.items()):
            if isinstance(fault, CrashPoint) and fault.node == member.id:
                del faults[name]
        self.mark_dead(member)

    async def exited(self, name: str, incarnation: int, code: int) -> None:
        """Record the exit of a node's process, after handling the reports that it had already sent."""
        cluster = self._cluster
        member = cluster.members.by_id.get(name)
        if member is None or member.incarnation != incarnation or cluster.closed:
            return
        if member.channel is not None:
            with suppress(TimeoutError):
                await asyncio.wait_for(member.channel.ended.wait(), LAST_REPORTS_TIMEOUT)
        if member.dead:
            return
        if not member.process._handle.kill_requested or code != KILLED:
            self.unexpected_exits.append(name)
        error = member.process.error
        if error is not None and member.started:
            cluster.pending_errors.add(error, crashed=name)
        cluster.record("crash", name, detail="SIGKILL" if code == KILLED else f"exit code {code}")
        member.error = member.error or error
        self.mark_dead(member)

    def mark_dead(self, member: Member) -> None:
        """Make a node unreachable until it is restarted."""
        if not member.dead:
            self._cluster.members.mark_dead(member, member.error)
            self._cluster.clients.outbound.close(member.id)
