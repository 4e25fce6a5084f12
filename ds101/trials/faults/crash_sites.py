"""Recording of the crash sites that a simulated run passes, and execution of a trial's "crash at" faults."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial

from ds101.simulation.crash_probe import CrashProbe, CrashSite, crash_probe
from ds101.trials.fault_actions import CrashAt, Restart, apply
from ds101.trials.fault_event import FaultEvent
from ds101.units import Seconds
from ds101.world import World

Visits = dict[tuple[str, CrashSite], list[Seconds]]  # The times at which each node passed each site.


@dataclass
class _PlannedCrash:
    at: Seconds
    skip: int
    outage: Seconds


class CrashSiteProbe:
    """The probe of one run. Crash sites exist only in a simulation, so it has no effect on a cluster."""

    def __init__(self, steps: Iterable[FaultEvent]) -> None:
        self.visits: Visits = {}
        self.last_restart: Seconds = 0.0
        self.delegate: CrashProbe | None = None  # In a trial with a script, this decides where nodes crash.
        self._world: World | None = None
        self._crashed_at_startup: list[tuple[str, Seconds]] = []
        self._planned: dict[tuple[str, CrashSite], list[_PlannedCrash]] = {}
        for step in steps:
            match step.action:
                case CrashAt(node, site, skip, outage):
                    self._planned.setdefault((node, site), []).append(_PlannedCrash(step.at, skip, outage))

    @contextmanager
    def installed(self) -> Iterator[None]:
        """Make this the probe of any simulation that is created inside the block."""
        with crash_probe.set(self._visit):
            yield

    def attach(self, world: World) -> None:
        """Connect the probe to its world, which has just started."""
        self._world = world
        for node, outage in self._crashed_at_startup:
            self._restart_later(world, node, outage)

    def disarm(self) -> None:
        """Cancel the crashes that have not happened, and stop recording."""
        self._planned.clear()
        self._world = None

    def _visit(self, node: str, site: CrashSite) -> bool:
        world = self._world
        if world is None and site.event != "start":  # Nodes start before `attach`. Nothing counts after `disarm`.
            return False
        now = world._engine.now() if world else 0.0
        self.visits.setdefault((node, site), []).append(now)
        if self.delegate is not None:
            return self.delegate(node, site)
        planned = self._planned.get((node, site))
        if not planned or now < planned[0].at:
            return False
        if planned[0].skip:
            planned[0].skip -= 1
            return False
        outage = planned.pop(0).outage
        if world is None:
            self._crashed_at_startup.append((node, outage))
        else:
            self._restart_later(world, node, outage)
        return True

    def _restart_later(self, world: World, node: str, outage: Seconds) -> None:
        self.last_restart = max(self.last_restart, world._engine.now() + outage)
        # The engine is used directly, because a world must not raise a pending error inside a handler.
        world._engine.later(outage, partial(apply, world, Restart(node)))
