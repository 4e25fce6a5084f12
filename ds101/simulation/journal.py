"""The inputs of a simulation: every fault and client request, and the point in the run at which it was made.

A simulation is deterministic, so its journal is enough to rebuild any earlier state. The journal records what reaches
the engine, not the `World` methods that were called. A replay therefore never has to run the user's conditions,
callbacks or workload generators a second time.
"""

from dataclasses import dataclass
from typing import Any, NamedTuple

import msgspec

from ds101.model.messages import Message, decode_body
from ds101.units import Seconds
from ds101.world.client import PendingCall
from ds101.world.effects import outgoing

MAX_INPUTS = 20_000  # Later inputs are not recorded, which bounds the memory of a long run.


class Position(NamedTuple):
    """A point in a run.

    Attributes:
        steps: The number of message arrivals and timer checks so far.
        now: The virtual time.
        settled: True if nothing else was due at this time, so that `wait` would stop exactly here.
        errors: The number of node errors so far that no client was waiting for.
        events: The number of events so far.
    """

    steps: int
    now: Seconds
    settled: bool
    errors: int
    events: int


class Input(NamedTuple):
    """Something that was done to a simulation, with the positions before and after it."""

    before: Position
    after: Position
    method: str
    arguments: tuple[Any, ...]


@dataclass(slots=True)
class Request:
    """A client's message. `body` is its encoding, and `invalid` is true if sending it raised an error."""

    client: str
    node: str
    message: Message
    body: bytes | None = None
    invalid: bool = False

    def as_sent(self) -> Message:
        """Return the message as it was when it was sent, even if the caller has changed one of its fields since."""
        if self.body is None or outgoing((self.node,), self.message, {self.node: None})[0].body == self.body:
            return self.message
        original: Message = decode_body(type(self.message), msgspec.json.decode(self.body))
        return original


class Journal:
    """The inputs of a run.

    Attributes:
        inputs: The inputs, in order.
        end: The position at which the journal became full, if it did.
        actions: The number of scheduled functions that have run. They are not steps, because a replay omits them.
        replaying: True while scheduled functions must not run.
    """

    def __init__(self) -> None:
        self.inputs: list[Input] = []
        self.end: Position | None = None
        self.actions = 0
        self.replaying = False

    def add(self, entry: Input) -> None:
        """Append an input, unless the journal is full."""
        if len(self.inputs) < MAX_INPUTS:
            self.inputs.append(entry)
        elif self.end is None:
            self.end = entry.before

    def add_request(self, before: Position, after: Position, request: Request, caller: object) -> None:
        """Append a one-way message, the first attempt of a call, or a retry."""
        if not isinstance(caller, PendingCall):
            self.add(Input(before, after, "send", (request, None)))
        elif not caller.retried:  # The call's "invoke" event is part of this input.
            self.add(Input(before._replace(events=before.events - 1), after, "start", (request, caller)))
        else:
            last = self.inputs[-1]
            if last[2:] == ("give_up", (caller,)) and last.after == before:  # Really giving up records an event.
                self.inputs.pop()  # The client hung up only in order to retry.
            self.add(Input(before, after, "retry", (caller,)))
