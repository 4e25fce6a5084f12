"""The moves that a single node or client can make in each of its local states.

A *component* is a node or a client, and owns one field of the packed state (space.py). A node's transition table says
what an event does in terms of ids: "local state 1 becomes local state 2, and message 5 is sent." This module translates
such an outcome into a *move*, which says the same in terms of the packed int:

```text
delta = (2 - 1) << shift        # `shift` is the offset of the component's field.
mask = the bit of message 5
successor = (state + delta) | mask
```

A move mentions no other component's field, so it is built once and applies to every state in which the component has
that local state and the event is possible. Unpacking the state, replacing an id and packing it again would give the
same successor, but would touch every field on every step.

A move can also have a *cost*, which names the budgets that it uses up. A crash, whether between two handlers or within
one, costs one of the allowed crashes. It also *clears* the messages in flight to the node, unless the network keeps
them. The search skips a move in any state whose remaining budgets cannot pay for it.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Protocol

from ds101.explorer.handlers.timer_order import due
from ds101.explorer.message_table import MessageTable
from ds101.explorer.spaces.activity import Action, Activity
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.clients import Client
from ds101.explorer.spaces.fault_state import Environments
from ds101.explorer.spaces.steps import Move, Step, StepKind
from ds101.explorer.spaces.transitions import START, Event, TransitionTable

WIDTH = 32  # Bits per field.

# Moves, grouped so that the default network can apply most of them without looking at a `Move`. The groups are:
#   1. the deltas of the free moves that send nothing,
#   2. the delta and the mask of each free move that sends something,
#   3. the union of those masks, and
#   4. the moves that cost something, fail or clear the inbox.
# The hot loop unpacks one of these per component and state, which is faster for a plain tuple than for a named one.
Flat = tuple[list[int], list[tuple[int, int]], int, list[Move]]


class EnabledMoves:
    """The cached moves of one component in one local state."""

    __slots__ = ("by_envelope", "flat", "relevant", "spontaneous")

    def __init__(self, spontaneous: list[Move], envelopes: int) -> None:
        self.spontaneous = spontaneous  # The moves that need no message.
        self.by_envelope: dict[int, list[Move]] = {}  # The moves that each message triggers.
        # The bits of the messages to this component, except for those known to have no effect in this local state.
        # On the default network, old messages pile up. Leaving them out lets many states share one entry of `flat`.
        self.relevant = envelopes
        self.flat: dict[int, Flat] = {}  # All enabled moves, by `state & relevant`.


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
        self.space = space
        self.position = position
        self.shift = WIDTH * position
        self.enabled: dict[int, EnabledMoves] = {}  # By the id of the local state.
        self.inbox = 0  # The bits of messages in flight to this component, if the network stores messages as bits.
        self.bits = 0  # The inbox bits, plus the bits that record which messages were ever sent to it.

    def enabled_in(self, local: int) -> EnabledMoves:
        """Return the moves that are enabled in this local state."""
        enabled = self.enabled.get(local)
        if enabled is None:
            spontaneous = list(self.spontaneous(local))  # This can add bits to the inbox, so it must come first.
            enabled = EnabledMoves(spontaneous, self.inbox)
            self.enabled[local] = enabled
        return enabled

    def register_message(self, in_flight: int, ever_sent: int) -> None:
        """Register the bits of a message that can be sent to this component."""
        if not self.inbox & in_flight:
            self.inbox |= in_flight
            self.bits |= in_flight | ever_sent
            # The message is new, so it may have an effect in any of the local states seen so far.
            for enabled in self.enabled.values():
                enabled.relevant |= in_flight

    def on_message(self, local: int, envelope: int) -> list[Move]:
        """Return the moves that this message triggers in this local state, using the cache."""
        enabled = self.enabled_in(local)
        moves = enabled.by_envelope.get(envelope)
        if moves is None:
            moves = list(self.reactions(local, envelope))
            enabled.by_envelope[envelope] = moves
        return moves

    def spontaneous(self, local: int) -> Iterator[Move]:
        """Yield the moves that need no message."""
        raise NotImplementedError

    def reactions(self, local: int, envelope: int, kind: StepKind = "deliver", *costs: str) -> Iterator[Move]:
        """Yield the moves that a message triggers. A message that has no effect yields none."""
        raise NotImplementedError

    def plain_delivery(self, local: int, envelope: int) -> Step | None:
        """Return the step that consumes a message that triggers no move, or None if its effect is unknown."""
        raise NotImplementedError

    def move(
        self, step: Step, before: int, after: int, sends: tuple[int, ...], *costs: str, clears: bool = False
    ) -> Move:
        """Build the move from one local state to another.

        Args:
            step: The description of the move, for counterexamples.
            before: The id of the local state in which the move is enabled.
            after: The id of the local state to which it leads.
            sends: The ids of the messages that it sends.
            costs: The names of the budgets that it counts toward.
            clears: Whether the component crashes.
        """
        space = self.space
        cost = space.environments.cost_id(space.budgets.cost(*costs), Action.of(step, costs))
        if step.error:
            # The search tests the cost of a move anyway, so a negative one marks a failure without a second test.
            cost = -1 - cost
        if len(set(sends)) < len(sends):
            # One bit cannot show that a message was sent twice, so that fact is recorded separately.
            repeated = tuple(envelope for envelope, copies in Counter(sends).items() if copies > 1)
            space.activity.resent |= space.mask_of(repeated)
        # The delta may be negative. The field holds `before`, so the sum never borrows from a neighboring field.
        delta = (after - before) << self.shift
        return Move(cost, delta, space.mask_of(sends), clears, sends, step)


class NodeComponent(Component):
    """A node, whose moves are deliveries, timer firings, crashes and restarts."""

    def __init__(self, space: ComponentHost, position: int, table: TransitionTable) -> None:
        super().__init__(space, position)
        self.table = table

    def spontaneous(self, local: int) -> Iterator[Move]:
        condition = self.table.locals[local].condition
        if condition == "new":
            yield from self._handle("start", local, START)
        elif condition == "up":
            yield from self._timers_and_crashes(local)
        elif self.space.budgets.allows("restarts"):
            # A restart is the same event as the first start. Only the contents of storage differ.
            yield from self._handle("restart", local, START, "restarts")

    def _timers_and_crashes(self, local: int) -> Iterator[Move]:
        budgets = self.space.budgets
        firings: list[Move] = []
        if budgets.allows("timers"):
            for timer in due(self.table.locals[local].timers):
                firings += self._handle("fire", local, timer, "timers")

        # Among equally short counterexamples, the search reports the one that it finds first. A plain crash is easier
        # to understand than one within a handler, so it is listed earlier.
        yield from (move for move in firings if not move.clears)
        if budgets.allows("crashes"):
            down = self.table.crashed(local)
            yield self.move(Step("crash", self.position), local, down, (), "crashes", clears=True)
        yield from (move for move in firings if move.clears)

    def reactions(self, local: int, envelope: int, kind: StepKind = "deliver", *costs: str) -> Iterator[Move]:
        if self.table.locals[local].condition == "up":
            yield from self._handle(kind, local, envelope, *costs)

    def plain_delivery(self, local: int, envelope: int) -> Step | None:
        if self.table.locals[local].condition != "up":
            return Step("deliver", self.position, envelope)
        outcomes = self.table.outcomes(local, envelope)
        # A replay runs the handler, so it needs the random choices even though they have no effect.
        return Step("deliver", self.position, envelope, outcomes[0].choices) if outcomes else None

    def _handle(self, kind: StepKind, local: int, event: Event, *costs: str) -> Iterator[Move]:
        """Yield a move for each outcome of an event."""
        for outcome in self.table.outcomes(local, event):
            step = Step(
                kind, self.position, event, outcome.choices, outcome.point, outcome.error, outcome.crash, outcome.resets
            )
            has_effect = outcome.error or outcome.sends or outcome.after != local
            if not has_effect and not self.space.idle_steps:
                # There is nothing to explore, but the report should still say that the handler ran.
                self.space.activity.actions.add(Action.of(step, costs))
            elif outcome.point is None:
                yield self.move(step, local, outcome.after, outcome.sends, *costs)
            else:
                # The node crashes within the handler. The event and the crash together are a single step.
                yield self.move(step, local, outcome.after, outcome.sends, *costs, "crashes", clears=True)


class ClientComponent(Component):
    """A client, whose moves are replies and timeouts. The moves that send requests are in invocations.py."""

    def __init__(self, space: ComponentHost, position: int, client: Client) -> None:
        super().__init__(space, position)
        self.client = client

    def spontaneous(self, local: int) -> Iterator[Move]:
        if self.client.locals[local].waiting and self.space.budgets.allows("timeouts"):
            after = self.client.ended(local, "info", None)
            if not self.client.has_default_timeouts or self.client.call(after) is not None:
                yield self.move(Step("give up", self.position), local, after, (), "timeouts")

    def reactions(self, local: int, envelope: int, kind: StepKind = "answer", *costs: str) -> Iterator[Move]:
        after = self.client.answered(local, self.space.messages.envelopes[envelope])
        if after is not None:
            self.space.activity.answered.add(self.client.request(local).type)
            yield self.move(Step("answer", self.position, envelope), local, after, (), *costs)

    def plain_delivery(self, local: int, envelope: int) -> Step | None:
        return Step("answer", self.position, envelope)
