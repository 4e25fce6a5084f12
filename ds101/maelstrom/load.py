"""Whether the machine kept up with a test.

A machine that falls behind looks like a faulty program: requests time out, and replicas have not converged when they
are read. No single symptom is reliable. For example, a thread that mostly sleeps is scheduled promptly even while the
nodes are starved. So this module considers the CPU time, the delay of requests and the delay of messages.
"""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field

import psutil

from ds101.checks.result import holds, inconclusive
from ds101.event_pairs import messages
from ds101.maelstrom.run import InjectedFault
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding
from ds101.trace import Trace
from ds101.units import Seconds
from ds101.world import World

MAX_DELAY = 0.1  # seconds by which a request, a message or a timer may be late
TOLERANCE = 0.1  # the fraction of the requests or messages that may be late or skipped
SATURATED = 0.9  # the fraction of the machine's CPU time above which processes wait for a core
BUSY_NODES = 0.3  # cores; nodes that use this much on a saturated machine may have a backlog
IDLE_NODES = 0.05  # cores; nodes that use less are taken to be idle
BUSY_CLIENTS = 0.7  # cores; the clients share one Python process, which cannot use much more
SLICE = 0.25  # seconds between measurements while the nodes recover


@dataclass
class Pacing:
    """How closely the clients followed their schedule.

    Attributes:
        due: The number of requests that the schedule called for.
        late: How many of them ds101 itself noticed more than `MAX_DELAY` late.
        skipped: The due times of the requests that were never sent, because every client was waiting for a reply.
    """

    due: int = 0
    late: int = 0
    skipped: list[Seconds] = field(default_factory=list)


class CpuUsage:
    """A reading of the CPU time that the machine, this process and the nodes have used."""

    def __init__(self) -> None:
        machine = psutil.cpu_times()
        self._at, self._own = time.perf_counter(), time.process_time()
        self._total, self._idle = sum(machine), machine.idle + getattr(machine, "iowait", 0.0)
        self._nodes: dict[int, float] = {}
        for process in psutil.Process().children(recursive=True):
            with suppress(psutil.Error):
                times = process.cpu_times()
                self._nodes[process.pid] = times.user + times.system

    def saturated_since(self, earlier: CpuUsage) -> bool:
        """Return whether the machine, or the clients' process, had no CPU time to spare between the two readings."""
        own = (self._own - earlier._own) / (self._at - earlier._at)
        total = self._total - earlier._total
        machine = 1 - (self._idle - earlier._idle) / total if total > 0 else 0.0
        return own >= BUSY_CLIENTS or max(machine, (own + self._nodes_since(earlier)) / _cores()) >= SATURATED

    def exhausted_since(self, earlier: CpuUsage) -> bool:
        """Return whether the nodes needed more CPU time than they could get between the two readings."""
        # The more processes compete, the less even a node with a backlog gets.
        competitors = os.getloadavg()[0] if hasattr(os, "getloadavg") else 0.0
        busy = min(BUSY_NODES, max(IDLE_NODES, _cores() / (1 + competitors)))
        return self.saturated_since(earlier) and self._nodes_since(earlier) >= busy

    def _nodes_since(self, earlier: CpuUsage) -> float:
        seconds = sum(used - earlier._nodes.get(pid, 0.0) for pid, used in self._nodes.items())
        return seconds / (self._at - earlier._at)


def _cores() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def wait_for_recovery(world: World, seconds: Seconds, limit: Seconds) -> Seconds:
    """Wait until the machine has kept up for `seconds` in all, or until `limit` seconds have passed.

    Returns:
        How many of the seconds are still missing.
    """
    deadline, usage = time.perf_counter() + limit, CpuUsage()
    while seconds > 0 and (began := time.perf_counter()) < deadline:
        duration = min(SLICE, deadline - began)
        world.wait(duration)
        punctual = time.perf_counter() - began <= duration + MAX_DELAY
        earlier, usage = usage, CpuUsage()
        if punctual and not usage.exhausted_since(earlier):
            seconds -= time.perf_counter() - began
    return max(0.0, seconds)


def late_messages(trace: Trace, settings: Settings, faults: Sequence[InjectedFault], since: Seconds = 0.0) -> float:
    """Return the fraction of the messages between nodes that arrived late, apart from those that a fault delayed."""
    nodes = set(settings.nodes)
    stops = [fault for fault in faults if fault.stopped]
    late = []
    for send, end in messages(trace):
        is_measured = end.kind == "deliver" and end.at >= since and send.src in nodes and end.dst in nodes
        if is_measured and not any(fault.overlaps(send.at, end.at) for fault in stops):
            late.append(end.at - send.at > settings.latency + MAX_DELAY)
    return sum(late) / len(late) if late else 0.0


def check_rate(
    settings: Settings, pacing: Pacing, faults: Sequence[InjectedFault], late_share: float, cpu_saturated: bool
) -> Finding:
    """Check that the machine kept up. Clients that wait for a slow or unreachable node are not the machine's fault.

    Args:
        settings: The settings of the test.
        pacing: How closely the clients followed their schedule.
        faults: The faults that were injected.
        late_share: The fraction of the messages between nodes that arrived late.
        cpu_saturated: Whether the machine had no CPU time to spare.
    """
    # A fault can block a client until its request times out, even after the fault has ended.
    unexplained = sum(
        not any(fault.overlaps(due - settings.timeout, due) for fault in faults) for due in pacing.skipped
    )
    delay = f"more than {MAX_DELAY * 1000:g} ms late"
    if pacing.late > TOLERANCE * pacing.due:
        reason = f"{pacing.late / pacing.due:.0%} of the requests were {delay}"
    elif late_share > TOLERANCE:
        reason = f"{late_share:.0%} of the messages between nodes were {delay}"
    elif cpu_saturated and unexplained > TOLERANCE * pacing.due:
        reason = f"it ran out of CPU time, and {unexplained / pacing.due:.0%} of the requests could not be sent"
    else:
        summary = f"{pacing.due - len(pacing.skipped):,} of {pacing.due:,} scheduled requests were sent"
        if pacing.skipped:
            summary += ". For the others, every client was waiting for a reply, so a higher --concurrency would help"
        return Finding("request rate", holds(summary))
    advice = "Lower --rate or --node-count, send fewer messages, or close other programs."
    return Finding("request rate", inconclusive(f"The machine could not keep up: {reason}. {advice}"))
