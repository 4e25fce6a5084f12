"""Returning a simulation to an earlier state by replaying its journal.

The replay runs in a new simulation. The original takes over its state only after the replay has produced the same
events, so a failed attempt changes nothing, and the user's references to the world and its clients stay valid.
"""

import io
from collections.abc import Sequence
from contextlib import redirect_stdout, suppress
from math import inf
from typing import Any, NamedTuple

from ds101.errors import Ds101Error, Mistake
from ds101.simulation.event_buffer import Entry
from ds101.simulation.journal import MAX_INPUTS, Input, Position, Request
from ds101.simulation.replayable_engine import ReplayableEngine
from ds101.world.client import Client, PendingCall

NOT_DETERMINISTIC = (
    "This run can't be rewound, because replaying it gave different events. A node may be using a file or other "
    "state outside itself, or its class may have changed. Use self.random, self.now() and self.storage."
)
TOO_LONG = f"This run can't be rewound to that step, because only its first {MAX_INPUTS:,} faults and calls are kept."


class Checkpoint(NamedTuple):
    """Everything that is needed to rebuild a state. `events` are the recorded events after the first `cut`."""

    inputs: Sequence[Input]
    position: Position
    complete: bool
    cut: int
    events: Sequence[Entry]

    @classmethod
    def of(cls, engine: ReplayableEngine) -> Checkpoint:
        """Return a checkpoint of the engine's current state."""
        journal = engine.journal
        record = engine.record
        return cls(tuple(journal.inputs), engine.position(), journal.end is None, record.cut, tuple(record.entries))


class Replay:
    """A replay of the inputs of a checkpoint on `engine`, which must be new."""

    def __init__(self, engine: ReplayableEngine, checkpoint: Checkpoint) -> None:
        self._engine = engine
        self._checkpoint = checkpoint
        engine.journal.replaying = True
        self._calls: dict[PendingCall, PendingCall] = {}  # The replayed counterpart of each original call.

    def run(self, last_event: float = inf) -> None:
        """Replay up to the end of the step that recorded the event with this number, or else up to the checkpoint.

        Raises:
            Mistake: If the journal does not reach that far, or if the replay differs from the original run.
        """
        checkpoint = self._checkpoint
        record = self._engine.record
        if not checkpoint.complete and last_event > checkpoint.inputs[-1].after.events:
            raise Mistake(TOO_LONG)
        if not checkpoint.inputs and not checkpoint.position.now and not checkpoint.position.steps:
            return  # Even nodes that are not deterministic can start over.
        try:
            with redirect_stdout(io.StringIO()):  # The nodes have already printed these lines once.
                self._run(last_event)
        except Ds101Error as error:
            raise Mistake(NOT_DETERMINISTIC) from error
        first = max(record.cut, checkpoint.cut)
        replayed = record.entries[first - record.cut :]
        original = checkpoint.events[first - checkpoint.cut :]
        if record.count < min(last_event, checkpoint.position.events) or replayed != list(original[: len(replayed)]):
            raise Mistake(NOT_DETERMINISTIC)

    def _run(self, last_event: float) -> None:
        engine = self._engine
        for entry in self._checkpoint.inputs:
            if entry.before.events >= last_event:
                self._advance(entry.before, last_event)
                if engine.position()[:2] != entry.before[:2] or not _is_invisible(entry):
                    return
            self._advance(entry.before, inf)
            self._apply(entry)
            engine.network.pending_errors.next()  # The original run has reported them.
        self._advance(self._checkpoint.position, last_event)

    def _advance(self, position: Position, last_event: float) -> None:
        engine = self._engine
        if position.events < last_event:
            engine.step(position.steps - engine.steps, position.now)
        else:
            engine.run_until(lambda: engine.record.count >= last_event or engine.steps >= position.steps, None)
        engine.network.pending_errors.next()  # These errors were reported when they first occurred.

    def _apply(self, entry: Input) -> None:
        engine = self._engine
        match entry.method, entry.arguments:
            case "send" | "start", (Request() as request, original):
                self._send(request, original)
            case "retry" | "give_up", (original,):
                getattr(self._calls[original], entry.method)()
            case "heal" | "end", (names,):
                engine.end(names)
            case "hold", (fault, _):
                engine.add_fault(fault)
            case "action", (action,):  # What the action did follows in the journal, so it must not run again.
                engine.skip(action)
            case method, arguments:
                getattr(engine, {"crash": "kill", "restart": "revive"}.get(method, method))(*arguments)

    def _send(self, request: Request, original: PendingCall | None) -> None:
        client = Client(self._engine, request.client)
        with suppress(*([Mistake] if request.invalid else [])):  # The original call has raised it.
            if original is None:
                client.send(request.node, request.as_sent())
            else:
                self._calls[original] = client.start(request.node, request.as_sent())

    def replace(self, engine: ReplayableEngine) -> None:
        """Give the replayed state to `engine`, and bring the calls that its user still holds up to date."""
        for call in _calls_in(engine.journal.inputs) - self._calls.keys():
            call.discard()
        for original, replayed in self._calls.items():
            original.follow(replayed, engine)
        originals: dict[Any, Any] = {replayed: original for original, replayed in self._calls.items()}
        inputs = self._engine.journal.inputs
        for index, entry in enumerate(inputs):  # The next replay must also find the calls that the user holds.
            if entry.method in ("start", "retry", "give_up"):
                *others, call = entry.arguments
                inputs[index] = entry._replace(arguments=(*others, originals.get(call, call)))
        calls = self._engine.network.calls
        calls.update({address: originals.get(call, call) for address, call in calls.items()})
        self._engine.journal.replaying = False
        engine.take_over(self._engine)


def _calls_in(inputs: Sequence[Input]) -> set[PendingCall]:
    return {entry.arguments[-1] for entry in inputs if entry.method == "start"}


def _is_invisible(entry: Input) -> bool:
    """Return whether the view does not show an input, in which case it belongs to the step before it."""
    return entry.method in ("skew", "schedule") or (entry.method == "hold" and entry.before == entry.after)
