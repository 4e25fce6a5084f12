"""The moves that a single node or client can make in each of its local states.

A global state is a row of small ids packed into one int, with a 32-bit field for each id and the message bits above
them. A move adds a delta and sets some bits, so applying it costs little more than an addition.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Protocol

from ds101.explorer.activity import Action, Activity
from ds101.explorer.budgets import Budgets
from ds101.explorer.clients import Client
from ds101.explorer.fault_state import Environments
from ds101.explorer.message_table import MessageTable
from ds101.explorer.steps import Move, Step, StepKind
from ds101.explorer.timer_order import due
from ds101.explorer.transitions import START, Event, LocalTransition, TransitionTable

WIDTH = 32  # Bits per field.


# Moves grouped for speed: deltas of free moves that send nothing, (delta, mask) of free moves that send, the union of
# those masks, and the remaining moves.
Flat = tuple[list[int], list[tuple[int, int]], int, list[Move]]


class EnabledMoves:
    """The moves of one local state, both spontaneous and in response to each message.

    `relevant` is the mask of all messages except those known to have no effect in this state. `flat` caches the moves
    for each subset of the relevant messages that has occurred.
    """

    __slots__ = ("by_envelope", "flat", "relevant", "spontaneous")

    def __init__(self, spontaneous: list[Move], envelopes: int) -> None:
        self.spontaneous = spontaneous
        self.by_envelope: dict[int, list[Move]] = {}
        self.flat: dict[int, Flat] = {}
        self.relevant = envelopes


class ComponentHost(Protocol):
    """The part of a state space that a component uses."""

    activity: Activity
    budgets: Budgets
    environments: Environments
    messages: MessageTable
    idle_steps: bool  # If true, a delivery that changes nothing still counts as a step.

    def mask_of(self, sends: tuple[int, ...]) -> int: ...


class Component:
    """The base class of nodes and clients: a position in the row, and a cache of enabled moves by local state."""

    def __init__(self, space: ComponentHost, position: int) -> None:
        self.space, self.position = space, position
        self.shift = WIDTH * position
        self.enabled: dict[int, EnabledMoves] = {}
        self.inbox = 0  # The bits of messages in flight to this component, if the network stores messages as bits.
        self.bits = 0  # The inbox bits, plus the bits that record which messages were ever sent to it.

    def enabled_in(self, local: int) -> EnabledMoves:
        """Return the moves that are enabled in this local state."""
        enabled = self.enabled.get(local)
        if enabled is None:
            spontaneous = list(self.spontaneous(local))  # This can add bits to the inbox, so it must come first.
            enabled = self.enabled[local] = EnabledMoves(spontaneous, self.inbox)
        return enabled

    def register_message(self, in_flight: int, ever_sent: int) -> None:
        """Register the bits of a message that can be sent to this component."""
        if not self.inbox & in_flight:
            self.inbox |= in_flight
            self.bits |= in_flight | ever_sent
            for enabled in self.enabled.values():
                enabled.relevant |= in_flight

    def on_message(self, local: int, envelope: int) -> list[Move]:
        """Return the moves that this message triggers in this local state, using the cache."""
        enabled = self.enabled_in(local)
        moves = enabled.by_envelope.get(envelope)
        if moves is None:
            moves = enabled.by_envelope[envelope] = list(self.reactions(local, envelope))
        return moves

    def spontaneous(self, local: int) -> Iterator[Move]:
        """Yield the moves that need no message."""
        raise NotImplementedError

    def reactions(self, local: int, envelope: int, kind: StepKind = "deliver", *costs: str) -> Iterator[Move]:
        """Yield the moves that a message triggers. A message that has no effect yields none."""
        raise NotImplementedError

    def move(
        self, step: Step, before: int, after: int, sends: tuple[int, ...], *costs: str, clears: bool = False
    ) -> Move:
        """Build the move from one local state to another."""
        cost = self.space.environments.cost_id(self.space.budgets.cost(*costs), Action.of(step, costs))
        if len(set(sends)) < len(sends):
            repeated = tuple(envelope for envelope, copies in Counter(sends).items() if copies > 1)
            self.space.activity.resent |= self.space.mask_of(repeated)
        delta = (after - before) << self.shift
        return Move(-1 - cost if step.error else cost, delta, self.space.mask_of(sends), clears, sends, step)


class NodeComponent(Component):
    """A node, whose moves are deliveries, timer firings, crashes and restarts."""

    def __init__(self, space: ComponentHost, position: int, table: TransitionTable) -> None:
        super().__init__(space, position)
        self.table = table

    def spontaneous(self, local: int) -> Iterator[Move]:
        state, budgets = self.table.locals[local], self.space.budgets
        if state.condition == "new":
            yield from self._handle("start", local, START)
        elif state.condition == "down":
            if budgets.allows("restarts"):
                yield from self._handle("restart", local, START, "restarts")
        else:
            fired = [
                move
                for name in (due(state.timers) if budgets.allows("timers") else ())
                for move in self._handle("fire", local, name, "timers")
            ]
            yield from (move for move in fired if not move.clears)
            if budgets.allows("crashes"):
                down = self.table.crashed(local)
                yield self.move(Step("crash", self.position), local, down, (), "crashes", clears=True)
            # Crashes inside a handler come last, because a plain crash makes a simpler counterexample.
            yield from (move for move in fired if move.clears)

    def reactions(self, local: int, envelope: int, kind: StepKind = "deliver", *costs: str) -> Iterator[Move]:
        if self.table.locals[local].condition == "up":
            yield from self._handle(kind, local, envelope, *costs)

    def _handle(self, kind: StepKind, local: int, event: Event, *costs: str) -> Iterator[Move]:
        for outcome in self.table.outcomes(local, event):
            step = Step(kind, self.position, event, outcome.choices, outcome.point, outcome.error, outcome.crash)
            if outcome.error or outcome.sends or outcome.after != local or self.space.idle_steps:
                yield self._move(step, local, outcome, *costs)
            else:
                self.space.activity.actions.add(Action.of(step, costs))  # The handler ran, but changed nothing.

    def _move(self, step: Step, local: int, outcome: LocalTransition, *costs: str) -> Move:
        if outcome.point is None:
            return self.move(step, local, outcome.after, outcome.sends, *costs)
        return self.move(step, local, outcome.after, outcome.sends, *costs, "crashes", clears=True)


class ClientComponent(Component):
    """A client, whose moves are replies and timeouts. `Space` adds invocations, which depend on other components."""

    def __init__(self, space: ComponentHost, position: int, client: Client) -> None:
        super().__init__(space, position)
        self.client = client

    def spontaneous(self, local: int) -> Iterator[Move]:
        if self.client.locals[local].waiting and self.space.budgets.allows("timeouts"):
            after = self.client.ended(local, "info", None)
            yield self.move(Step("give up", self.position), local, after, (), "timeouts")

    def reactions(self, local: int, envelope: int, kind: StepKind = "answer", *costs: str) -> Iterator[Move]:
        after = self.client.answered(local, self.space.messages.envelopes[envelope])
        if after is not None:
            self.space.activity.has_reply = True
            yield self.move(Step("answer", self.position, envelope), local, after, (), *costs)
