"""The steps of the default network, on which a message can arrive late, more than once or never.

A state is one int (space.py). It has a field with the id of each node's local state, and a bit for each message in
flight. Sending a message sets its bit, and delivering it leaves the bit set. That one rule models three faults:

```text
duplication   The bit is still set, so the search can deliver the message again.
reordering    Bits have no order, so any message in flight can be the next to arrive.
loss          Nothing forces a delivery, so some runs never make it. A partition is a special case of this.
```

The alternative is to remove a message on delivery, and to add steps that drop and copy messages. States would then also
differ in which messages remain, which makes many more of them. deliver_once_space.py pays that price for protocols
that rely on a better network.

A message that is sent to a crashed node is lost at once. One that was sent before the crash can still arrive after the
restart, unless `features.late_messages` is off, in which case the crash clears its bit. Here, a component's `inbox` is
the mask of the bits of all messages that are addressed to it.

`moves` is the plain version of stepping a state: list the enabled moves, and apply each one. Read it first.
`successors` reaches the same states from cached groups of moves, because the search spends most of its time there.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from ds101.explorer.message_table import bits_of
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.components import Component, Flat
from ds101.explorer.spaces.space import Fields, Space, State, StateFeatures
from ds101.explorer.spaces.steps import Move, Step, cost_id_of
from ds101.model.node import Node


class DuplicatingNetworkSpace(Space):
    """A state space with the default network, which can lose, duplicate and reorder any message."""

    def __init__(
        self,
        classes: Mapping[str, type[Node]],
        clients: Mapping[str, Any],
        budgets: Budgets,
        features: StateFeatures,
        crashing: bool,
    ) -> None:
        super().__init__(classes, clients, budgets, features, crashing=crashing, order_matters=False, more_fields=0)
        # A crash loses messages, so remembering what was ever sent then takes a second bit. See `sent_bit`.
        self._has_sent_bits = features.sent and self.crashing
        self._bits_per_message = 1
        if self._has_sent_bits:
            self._bits_per_message = 2

    # Stepping a state, the plain way

    def moves(self, state: State, fields: Fields, position: int | None = None) -> Iterator[tuple[Step, State]]:
        moves: list[Move] = []
        for component in self.components:
            if position in (None, component.position):
                moves += self._enabled_moves(component, fields[component.position], state)
        # Finding moves can discover new messages, so the mask has to be computed afterward.
        receivable = self._receivable(fields)
        moves += self.invocations.enabled(fields)  # These are the calls that clients can begin.

        for move in moves:
            if position not in (None, move.step.position):
                continue
            after = self._apply(move, state, fields, receivable)
            if after is None:
                continue
            if move.step.error:
                yield move.step, state
            else:
                yield move.step, after

    def _enabled_moves(self, component: Component, local: int, state: State) -> list[Move]:
        """Return the moves of one node or client: those that need no message, and then the deliveries."""
        enabled = component.enabled_in(local)
        moves = list(enabled.spontaneous)
        # `relevant` has the bits of the messages that may have an effect in this local state.
        for bit in bits_of(state & enabled.relevant):
            reactions = component.on_message(local, self.envelope_of_bit(bit))
            moves += reactions
            if not reactions:
                # The message is ignored here, so states that differ only in its bit can share a cache entry.
                enabled.relevant &= ~(1 << bit)
        return moves

    def _apply(self, move: Move, state: State, fields: Fields, receivable: int) -> State | None:
        """Return the state after a move, or None if the remaining budgets cannot pay for it."""
        cost_id = move.cost
        if cost_id < 0:  # Only a failing move needs decoding, so the others save a call.
            cost_id = cost_id_of(move.cost)
        environment_delta = self.environments.pay(fields[-1], cost_id)
        if environment_delta is None:
            return None
        self.activity.resent |= state & move.mask  # A bit that is already set means that a message is sent again.

        # A node that restarts is down before the move, but it can already send to itself.
        own_inbox = self.components[move.step.position].inbox
        sent = move.mask & (receivable | own_inbox)
        after = (state + move.delta + environment_delta) | sent
        if move.clears and not self.features.late_messages:  # The node crashes.
            after &= ~own_inbox
        return after

    def _receivable(self, fields: Fields) -> int:
        """Return the mask of the bits that a send may set, which excludes the inboxes of crashed nodes."""
        lost = 0
        for component in self.node_components:
            if fields[component.position] in component.table.down:
                lost |= component.inbox
        return ~lost

    # Stepping a state, the fast way

    def successors(self, state: State, fields: Fields) -> list[State]:
        """Return the successors of a state.

        This is the hot loop of the search. Most moves use no budget, so it applies them without calling `_apply`.
        """
        states: list[State] = []
        add = states.append
        known_envelopes = len(self.messages.envelopes)
        receivable = -1  # All bits are set, because a message is lost at once only if its receiver is down.
        if self.crashing:
            receivable = self._receivable(fields)
        payments = self.environments.payments[fields[-1]]  # The cache of `pay`. None marks an unaffordable cost.

        for component, local in zip(self.components, fields):  # noqa: B905  # The row also has the environment.
            # The moves depend only on the local state and on the relevant messages in flight, so those are the keys.
            # Both lookups almost always hit their cache, and then need no call to a Python function.
            enabled = component.enabled.get(local) or component.enabled_in(local)
            groups = enabled.flat.get(state & enabled.relevant) or self._group_moves(component, local, state)
            silent, sending, all_sent, others = groups
            if all_sent and self.features.sent:
                self.activity.resent |= state & all_sent

            # These moves change only the local state.
            for delta in silent:
                add(state + delta)

            # These also send messages. The first loop is the second one for the usual case that no node is down.
            if receivable == -1:
                for delta, mask in sending:
                    add((state + delta) | mask)
            else:
                for delta, mask in sending:
                    add((state + delta) | (mask & (receivable | component.inbox)))

            # The rest fail, use a budget or crash the node.
            for move in others:
                cost = move.cost
                if cost < 0:  # A negative cost marks a move whose handler fails.
                    self.note_failure(fields[-1], cost, move.step)
                elif cost not in payments or payments[cost] is not None:
                    after = self._apply(move, state, fields, receivable)
                    if after is not None:
                        add(after)

        if self.client_components:
            for move in self.invocations.enabled(fields):
                after = self._apply(move, state, fields, receivable)
                if after is not None:
                    add(after)

        if self.crashing and known_envelopes != len(self.messages.envelopes):
            # A handler sent a new message, which `receivable` did not cover. The second pass finds its moves cached.
            return self.successors(state, fields)
        return states

    def _group_moves(self, component: Component, local: int, state: State) -> Flat:
        """Sort a component's enabled moves into the groups that `successors` applies, and cache the result."""
        silent = []
        sending = []
        others = []
        all_sent = 0
        for move in self._enabled_moves(component, local, state):
            if move.cost != 0 or move.clears:
                others.append(move)
            elif move.mask:
                sending.append((move.delta, move.mask))
                all_sent |= move.mask
            else:
                silent.append(move.delta)
        groups = (silent, sending, all_sent, others)
        enabled = component.enabled[local]
        enabled.flat[state & enabled.relevant] = groups
        return groups

    # Where the bits of each message are

    def mask_of(self, sends: tuple[int, ...]) -> int:
        mask = 0
        for envelope in sends:
            in_flight = 1 << (self.message_shift + self._bits_per_message * envelope)
            ever_sent = 0
            if self._has_sent_bits:
                ever_sent = in_flight << 1
            # This adds the bit to the receiver's `inbox`, which is how the receiver learns to look for the message.
            receiver = self.components[self.messages.receivers[envelope]]
            receiver.register_message(in_flight, ever_sent)
            mask |= in_flight | ever_sent
        return mask

    def sent_bit(self, envelope: int) -> int:
        # This is the last of the message's bits, whether it has one or two.
        return self.message_shift + self._bits_per_message * (envelope + 1) - 1

    def envelope_of_bit(self, bit: int) -> int:
        return (bit - self.message_shift) // self._bits_per_message

    def in_flight(self, state: State, position: int) -> list[int]:
        return [self.envelope_of_bit(bit) for bit in bits_of(state & self.components[position].inbox)]
