"""The adapter through which a live view drives a simulation."""

import io
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, redirect_stdout, suppress
from functools import partial
from math import inf
from typing import Any

from ds101.errors import ClosedError, Ds101Error
from ds101.event import Event, Events
from ds101.live.script import Script, first_line, next_tick
from ds101.live.source import FAULT_METHODS
from ds101.simulation.journal_script import JournalScript
from ds101.simulation.replayable_engine import ReplayableEngine
from ds101.simulation.rewind import Checkpoint, Replay
from ds101.units import Seconds
from ds101.world import World

MAX_AHEAD_SECONDS = 1.0  # How far one request may advance beyond the next event.
MAX_PREVIEW_EVENTS = 150
MAX_PREVIEW_SECONDS = 10.0


class SimulationSource:
    """A `Source` whose clock is the view: the simulation is paused until the view asks it to advance."""

    methods: tuple[str, ...] = (*FAULT_METHODS, "intercept")

    def __init__(self, world: World, engine: ReplayableEngine, factory: partial[Any]) -> None:
        self.world = world
        self.factory = factory
        self._engine = engine
        self.lock = engine.lock
        with self.lock:
            self._opened = Checkpoint.of(engine)
        self._writer = JournalScript(first_line(factory), engine.journal)
        self._events_read = 0
        self._branch_read = self.branch

    @property
    def branch(self) -> int:
        return self._engine.rewinds

    def script(self) -> Script:
        with self.lock:
            if self._writer.journal is not self._engine.journal:
                self._writer = JournalScript(first_line(self.factory), self._engine.journal)
            return self._writer.script(self._engine.position())

    def act(self, method: str, arguments: Sequence[Any], after: Event | None) -> None:
        if after is None:
            getattr(self.world, method)(*arguments)
            return
        with self._rewound(Checkpoint.of(self._engine), int(after.id.removeprefix("e"))) as copy:
            getattr(copy, method)(*arguments)

    def reset(self) -> None:
        with self._rewound(self._opened, inf):
            pass

    @contextmanager
    def _rewound(self, checkpoint: Checkpoint, last_event: float) -> Iterator[World]:
        """Yield a replayed copy of the world. If the block succeeds, the world continues from the copy's state."""
        if self._engine.closed:
            raise ClosedError("This simulation is closed, so it can't be rewound. Create a new Simulation.")
        with redirect_stdout(io.StringIO()):  # The nodes have already printed their first lines once.
            copy = self.factory(trace_limit=self._engine.record.limit)
        replay = Replay(copy._simulated, checkpoint)
        replay.run(last_event)
        yield copy
        replay.replace(self._engine)

    def now(self) -> Seconds:
        return self._engine.now()

    def preview(self) -> Events:
        """Return the trace so far or, for a new simulation, the trace of a copy that runs undisturbed."""
        if self.now() or self._engine.journal.inputs or self._engine.record.count > MAX_PREVIEW_EVENTS:
            return self.world.trace
        copy: World = self.factory(most_events=MAX_PREVIEW_EVENTS)
        with suppress(Ds101Error):  # The preview ends at the event limit.
            copy.wait(MAX_PREVIEW_SECONDS)
        return copy.trace

    def advance(self, ahead: Seconds) -> None:
        """Run the next event, along with any that follow within `ahead` seconds and would look simultaneous."""
        next_at = self._engine.queue.next_at
        if next_at < inf:
            self.world.wait(next_tick(next_at + min(ahead, MAX_AHEAD_SECONDS)) - self.now())

    def advance_to(self, when: Seconds) -> None:
        """Catch up with a moment of the preview."""
        remaining = next_tick(min(when, MAX_PREVIEW_SECONDS)) - self.now()
        if remaining > 0:
            self.world.wait(remaining)

    def poll(self) -> tuple[list[Event], Mapping[str, Any]]:
        with self._engine.lock:
            if self._branch_read != self.branch:
                self._events_read = 0
                self._branch_read = self.branch
            events = self._engine.since(self._events_read)
            next_at = self._engine.queue.next_at
            self._events_read = self._engine.record.count
            return events, {"air": self._engine.in_flight(), "next": None if next_at == inf else next_at}
