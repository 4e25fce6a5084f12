"""Whether the machine kept up with a test.

A machine that falls behind looks like a faulty program: requests time out, and replicas have not converged when they
are read. No single symptom is reliable. For example, a thread that mostly sleeps is scheduled promptly even while the
nodes are starved. So this module considers the CPU time, the delay of requests and the delay of messages.
"""

import os
import time
from bisect import bisect_right
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from statistics import fmean, median

import psutil

from ds101.checks.result import holds, inconclusive
from ds101.history import History, Operation
from ds101.maelstrom.run import InjectedFault
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding
from ds101.units import Seconds
from ds101.world import World

MAX_DELAY = 0.1  # seconds by which a request, a message or a timer may be late
MAX_QUEUE_TIME = 0.5  # seconds that a request waits for a free client; a longer wait would end in a burst
MIN_SAMPLE = 0.25  # the smallest fraction of a test from which to conclude that too many requests were skipped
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

    def summary(self) -> str:
        """Say how many requests were sent, and which share was skipped for any reason."""
        sent = f"{self.due - len(self.skipped):,} of {self.due:,} scheduled requests were sent"
        return f"{sent}, and {_percent(len(self.skipped) / self.due)} were skipped" if self.skipped else sent


def _percent(share: float) -> str:
    return "less than 1%" if share < 0.01 else f"{share:.0%}"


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
    return os.process_cpu_count() or 1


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


def late_share(lateness: Sequence[Seconds]) -> float:
    """Return the fraction of the messages that arrived more than `MAX_DELAY` late."""
    return sum(seconds > MAX_DELAY for seconds in lateness) / len(lateness) if lateness else 0.0


def delays_explain_waits(operations: Sequence[Operation], lateness: Sequence[Seconds], messages: int) -> bool:
    """Return whether late deliveries can account for a noticeable part of the time that the clients waited.

    If they cannot, the program itself is what makes the clients wait, for example by replicating on a timer.

    Args:
        operations: The operations of the main phase.
        lateness: How late each of a sample of the messages arrived.
        messages: The number of all messages in that phase.
    """
    waits = History(operations).waits  # of successes only, because refusals are fast and timeouts have other causes
    if not waits or not lateness:
        return True
    return fmean(lateness) * messages / len(operations) > TOLERANCE * median(waits)


def blocked_periods(
    operations: Iterable[Operation], faults: Sequence[InjectedFault], timeout: Seconds
) -> list[tuple[Seconds, Seconds]]:
    """Return the disjoint periods, in order, in which a request may have been skipped because a fault blocked a client.

    A fault alone is no excuse, because the clients of a program that keeps answering are never blocked.
    """
    periods: list[tuple[Seconds, Seconds]] = []
    for operation in sorted(operations, key=lambda operation: operation.began):
        began, ended = operation.began, operation.ended or operation.began + timeout
        # A program may need a while after a fault, for example to elect a leader.
        if ended - began > MAX_DELAY and any(fault.overlaps(began - timeout, ended) for fault in faults):
            began -= MAX_QUEUE_TIME  # Requests that were due this much earlier were still waiting for a client.
            if periods and began <= periods[-1][1]:
                began, earlier_end = periods.pop()
                ended = max(ended, earlier_end)
            periods.append((began, ended))
    return periods


def _skipped_without_excuse(settings: Settings, pacing: Pacing, blocked: Sequence[tuple[Seconds, Seconds]]) -> float:
    """Return the share of skipped requests among those that were due while no client was blocked."""
    starts = [began for began, _ in blocked]
    skipped = 0
    for due in pacing.skipped:
        earlier = bisect_right(starts, due)
        skipped += not earlier or due > blocked[earlier - 1][1]
    # Dividing by all requests would let a long fault hide a machine that is too slow during the rest of the test.
    unblocked = 1 - sum(ended - began for began, ended in blocked) / settings.time_limit
    return skipped / (pacing.due * max(unblocked, MIN_SAMPLE)) if skipped else 0.0


def check_rate(
    settings: Settings,
    pacing: Pacing,
    blocked: Sequence[tuple[Seconds, Seconds]],
    late_messages: float,
    cpu_saturated: bool,
) -> Finding:
    """Check that the machine kept up. Clients that wait for a slow or unreachable node are not the machine's fault.

    Args:
        settings: The settings of the test.
        pacing: How closely the clients followed their schedule.
        blocked: The result of `blocked_periods`.
        late_messages: The fraction of the messages between servers that arrived late.
        cpu_saturated: Whether the machine had no CPU time to spare.
    """
    delay = f"more than {MAX_DELAY * 1000:g} ms late"
    if pacing.late > TOLERANCE * pacing.due:
        reason = f"{pacing.late / pacing.due:.0%} of the requests were {delay}"
    elif late_messages > TOLERANCE:
        reason = f"{late_messages:.0%} of the messages between servers were {delay}"
    elif cpu_saturated and _skipped_without_excuse(settings, pacing, blocked) > TOLERANCE:
        reason = "it ran out of CPU time"
    else:
        cause = ", because every client was waiting for a reply. A higher --concurrency would help"
        return Finding("request rate", holds(pacing.summary() + (cause if pacing.skipped else "")))
    remedy = "Use a faster machine" if settings.challenge else "Lower --rate or --node-count"
    advice = f"{remedy}, send fewer messages, or close other programs."
    headline = f"The machine could not keep up: {reason}. {pacing.summary()}. {advice}"
    return Finding("request rate", inconclusive(headline))
