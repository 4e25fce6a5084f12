"""The adapter through which a live view follows a cluster."""

import time
from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from functools import partial
from typing import Any

from ds101.cluster.controller import ClusterController
from ds101.errors import Mistake
from ds101.event import Event, Events
from ds101.live.script import Script, first_line
from ds101.live.source import FAULT_METHODS
from ds101.units import Seconds
from ds101.world import World

SETTLE_SECONDS = 0.03  # After this delay, every process has reported its events, so they can be sorted.
NO_REWIND = (
    "A cluster can't be rewound, because the timing of real processes differs from run to run. Run the cell again to "
    "start over, or use a Simulation, which can continue from any earlier step."
)


class ClusterSource:
    """A `Source` for real processes, which run on their own while the view shows recent events in slow motion."""

    methods: tuple[str, ...] = FAULT_METHODS
    lock = nullcontext()
    branch = 0

    def __init__(self, world: World, engine: ClusterController, factory: partial[Any]) -> None:
        self.world = world
        self._engine = engine
        self._script = Script(first_line(factory), 0.0)
        self._batches_read = 0
        self._unsettled: list[Event] = []  # Events that are too recent to be sorted yet.

    def script(self) -> Script:
        return self._script

    def act(self, method: str, arguments: Sequence[Any], after: Event | None) -> None:
        if after is not None:
            raise Mistake(NO_REWIND)
        if method == "partition" and (exempt := self._engine.always_reachable):
            # A line across the ring puts every node on one side or the other.
            arguments = [[name for name in side if name not in exempt] or side for side in arguments]
        now = self._engine.now()
        getattr(self.world, method)(*arguments)
        self._script.record(now, method, *arguments)
        # The view jumps to the last event of this action's reply, so `poll` must not hold the fault back as too recent.
        settled_at = self._engine.now() + SETTLE_SECONDS
        while not self._engine.closed and (remaining := settled_at - self._engine.now()) > 0:
            time.sleep(remaining)

    def reset(self) -> None:
        raise Mistake(NO_REWIND)

    def preview(self) -> Events:
        return self.world.trace

    def advance(self, ahead: Seconds) -> None:
        """Do nothing: a cluster advances in wall-clock time."""

    def advance_to(self, when: Seconds) -> None:
        """Do nothing: a cluster advances in wall-clock time."""

    def poll(self) -> tuple[list[Event], Mapping[str, Any]]:
        received, self._batches_read = self._engine.since(self._batches_read)
        events = sorted([*self._unsettled, *received], key=lambda event: event.at)
        cutoff = self._engine.now() - SETTLE_SECONDS
        self._unsettled = [event for event in events if event.at > cutoff]
        settled = events[: len(events) - len(self._unsettled)]
        return settled, {"air": {}, "next": None, "real": not self._engine.closed}
