"""The nemesis, which injects partitions, crashes and pauses, one fault at a time."""

import threading
from collections.abc import Callable, Sequence
from dataclasses import replace
from random import Random

from ds101.event import listed
from ds101.maelstrom.clients import Clients
from ds101.maelstrom.controller import ProgramController
from ds101.maelstrom.fault_evidence import check_faults
from ds101.maelstrom.fault_schedule import (
    KINDS,
    ONE_WAY,
    PARTITIONS,
    PlannedFault,
    random_one_way_partition,
    random_partition,
    restart_window,
    schedule,
)
from ds101.maelstrom.run import InjectedFault
from ds101.maelstrom.settings import Settings
from ds101.units import Seconds

__all__ = ["KINDS", "Nemesis", "check_faults"]

CANCEL_TIMEOUT = 1.0  # seconds; a restart that takes longer ends when the cluster closes
MAX_AIM_TIME = 2.0  # seconds that a crash waits for an acknowledgment
AIM_POLL_INTERVAL = 0.005  # seconds


class Nemesis(threading.Thread):
    """A thread that injects the faults, so that the clients keep to their schedule while a node restarts.

    Attributes:
        faults: The faults so far.
        error: The exception that ended the thread, such as a protocol mistake of a restarted program.
    """

    def __init__(self, clients: Clients, settings: Settings, progress: Callable[[str], None]) -> None:
        super().__init__(name="ds101 nemesis", daemon=True)
        self.faults: list[InjectedFault] = []
        self.error: Exception | None = None
        self._clients, self._world = clients, clients.world
        assert isinstance(self._world._engine, ProgramController)
        self._engine = self._world._engine
        self._settings, self._progress = settings, progress
        self._random = Random(f"{settings.seed}/nemesis")
        self._cancelled = threading.Event()
        self._crashes = 0
        self._restart_time = 0.0  # the longest so far

    def cancel(self) -> None:
        """Make the thread exit without ending the current fault, and wait briefly for that."""
        self._cancelled.set()
        if self.is_alive():
            self.join(CANCEL_TIMEOUT)

    def run(self) -> None:
        """Follow the schedule. When the thread exits without an error, all faults have ended."""
        now = self._clients.now
        end = now() + self._settings.time_limit
        try:
            for planned in schedule(self._settings, self._random):
                if now() + planned.gap >= end or self._cancelled.wait(planned.gap):
                    return
                deadline = end
                if planned.kind == "crash" and self._crashes:  # The schedule has left time after the first one.
                    deadline -= self._restart_time + restart_window(self._settings)
                if now() < deadline:
                    self._inject(planned, min(now() + planned.length, deadline))
        except Exception as error:
            self.error = error
            self._clients.abort(error)

    def _inject(self, planned: PlannedFault, until: Seconds) -> None:
        kind = planned.kind
        if kind in PARTITIONS:
            fault = self._partition(kind)
        else:
            fault = self._pause() if kind == "pause" else self._crash(until)
        fault = replace(fault, is_shortened=planned.is_shortened)
        self.faults.append(fault)
        self._progress(f"Fault: {fault.description}.")
        if self._cancelled.wait(until - self._clients.now()):
            return
        if kind in PARTITIONS:
            self._world.heal()
        elif kind == "pause":
            for node in fault.stopped:
                self._world.resume(node)
        else:
            self._restart(fault.stopped)
        self.faults[-1] = replace(fault, ended=self._clients.now())
        self._clients.down.clear()  # This comes last, so that every request to a restarted node follows the fault.

    def _partition(self, kind: str) -> InjectedFault:
        draw = random_one_way_partition if kind == ONE_WAY else random_partition
        description, cuts = draw(self._settings.nodes, self._random)
        fault = InjectedFault(kind, description, self._clients.now())
        for sides in cuts:
            self._world.partition(*sides, one_way=kind == ONE_WAY)
        return fault

    def _random_nodes(self) -> tuple[str, ...]:
        """Choose one node, a minority, a majority or all nodes."""
        nodes = self._settings.nodes
        count = len(nodes)
        size = self._random.choice([1, max(1, (count - 1) // 2), count // 2 + 1, count])
        chosen = self._random.sample(nodes, size)
        return tuple(node for node in nodes if node in chosen)

    def _pause(self) -> InjectedFault:
        nodes, began = self._random_nodes(), self._clients.now()
        for node in nodes:
            self._world.pause(node)
        return InjectedFault("pause", f"{listed(nodes)} paused", began, stopped=nodes)

    def _crash(self, until: Seconds) -> InjectedFault:
        # Only a crash of all nodes exposes a program that keeps its copies in memory, so even a short test has one.
        nodes = self._random_nodes() if self._crashes else self._settings.nodes
        is_aimed = self._crashes % 2 == 0  # The others can strike in the middle of a request.
        self._crashes += 1
        began = self._clients.now()
        hit = self._crash_at_acknowledgments(nodes, min(until, began + MAX_AIM_TIME)) if is_aimed else []
        for node in nodes:
            if node not in hit:
                self._clients.down.add(node)
                self._engine.kill(node)  # Unlike `world.crash`, this accepts a node that has crashed just now.
                self._clients.disconnect(node)
        description = f"{listed(nodes)} crashed"
        if hit:
            which = "" if len(hit) == len(nodes) else f", {listed(hit)}"
            description += f"{which} right after acknowledging a request"
        return InjectedFault("crash", description, began, stopped=nodes)

    def _crash_at_acknowledgments(self, nodes: Sequence[str], until: Seconds) -> list[str]:
        """Make each node crash at its next acknowledgment, and return those that did so in time."""
        self._engine.aim_crashes(nodes)
        running = list(nodes)
        while running and self._clients.now() < until and not self._cancelled.wait(AIM_POLL_INTERVAL):
            for node in [node for node in running if self._engine.condition(node) == "crashed"]:
                running.remove(node)
                self._clients.down.add(node)
                self._engine.do(lambda: None)  # The last reply must reach its client before the client gives up.
                self._clients.disconnect(node)
        return [node for node in nodes if node not in running]

    def _restart(self, nodes: Sequence[str]) -> None:
        began = self._clients.now()
        self._engine.revive(*nodes)  # Together, since a program may need its peers to answer `init`.
        self._clients.restarted.update(nodes)
        self._restart_time = max(self._restart_time, self._clients.now() - began)
