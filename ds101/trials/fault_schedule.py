"""`FaultSchedule`, which injects faults into a cluster or simulation at given times.

>>> schedule = FaultSchedule(tuple(begin_and_end(0.5, 1.25, "crash", "n1")), seconds=2.0)
>>> for step in schedule.steps:
...     print(step)
0.50 s  crash n1
1.25 s  restart n1

The fault types in `ds101.trials.fault_types` generate the events of random schedules.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from ds101.errors import Mistake
from ds101.trials.fault_actions import EndFault, Ending, Outage, apply
from ds101.trials.fault_event import ACTIONS, FaultEvent
from ds101.units import Seconds
from ds101.world import World

__all__ = ["FaultEvent", "FaultSchedule", "begin_and_end"]


@dataclass(frozen=True)
class FaultSchedule:
    """A sequence of fault events (`steps`) over a period of `seconds`."""

    steps: tuple[FaultEvent, ...]
    seconds: Seconds

    def begin(self, world: World) -> None:
        """Start the schedule now. Each event occurs at its time, while the world waits or runs.

        On real processes, an event takes time, and a restart can take seconds. The later events, the clients' calls
        and timeouts, and the end of the current wait are all postponed by that time. The nodes keep running.
        """
        active: dict[int, EndFault] = {}  # By the number of the fault.

        def inject(step: FaultEvent) -> None:
            if step.fault in active and isinstance(step.action, Ending):
                active.pop(step.fault)()
            if end := apply(world, step.action):
                active[step.fault] = end

        # This covers every event, because even a crash may have to wait while another cluster starts a process.
        run_untimed = getattr(world._engine, "run_untimed", None)  # A simulation's events take no time.
        for step in self.steps:
            act = partial(inject, step)
            world.later(step.at, partial(run_untimed, act) if run_untimed else act)

    @property
    def faults(self) -> Sequence[int]:
        """The numbers of the faults in the schedule."""
        return sorted({step.fault for step in self.steps})


def begin_and_end(begin: Seconds, end: Seconds, verb: str, *arguments: Any, number: int = 1) -> Iterator[FaultEvent]:
    """Yield the event that begins a fault and the event that ends it."""
    first = FaultEvent(begin, verb, arguments, number)
    if not (ending := ACTIONS[verb].ended_by):
        raise Mistake(f"No action ends {verb!r}, so it needs only one FaultEvent.")
    yield first
    yield FaultEvent(end, ending, (first.action.node,) if isinstance(first.action, Outage) else (), number)
