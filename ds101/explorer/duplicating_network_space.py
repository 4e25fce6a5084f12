"""The state space for the "set" network, in which each message that was ever sent is one bit of the state.

Delivering a message does not remove it, which models arbitrary loss, duplication and reordering with the fewest states.
Partitions are a special case of loss. A crash discards the messages sent to that incarnation of the node, so a search
with crashes keeps a second bit per message if a predicate reads the messages ever sent.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import chain
from typing import Any

from ds101.explorer.budgets import Budgets
from ds101.explorer.components import Component, Flat
from ds101.explorer.message_table import bits_of
from ds101.explorer.space import Fields, Space, State, StateFeatures
from ds101.explorer.steps import Move, Step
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
        self.records = features.sent and self.crashing
        self._stride = 2 if self.records else 1

    def successors(self, state: State, fields: Fields) -> list[State]:
        """Return the successors of a state.

        This is the hot loop of the search, so it reads the tables directly and applies most moves as a plain addition.
        Iterating over `Move` objects and their costs took twice as long.
        """
        states: list[State] = []
        add = states.append
        envelopes = len(self.messages.envelopes)
        receivable = -1  # All bits are set, because a message is lost at once only if its receiver is down.
        if self.crashing:
            receivable = self._receivable(fields)
        payments = self.environments.payments[fields[-1]]
        for component, local in zip(self.components, fields):  # noqa: B905  # The row also has the environment.
            # Both lookups almost always hit their cache, and then need no call to a Python function.
            enabled = component.enabled.get(local) or component.enabled_in(local)
            flat = enabled.flat.get(state & enabled.relevant) or self._flat(component, local, state)
            silent, sending, sent, others = flat
            if sent and self.features.sent:
                self.activity.resent |= state & sent
            for delta in silent:
                add(state + delta)
            if receivable == -1:
                for delta, mask in sending:
                    add((state + delta) | mask)
            else:
                for delta, mask in sending:  # A node that restarts can already send to itself.
                    add((state + delta) | (mask & (receivable | component.inbox)))
            for move in others:
                cost = move[0]
                if cost < 0:
                    self.note_failure(fields[-1], move)
                elif cost not in payments or payments[cost] is not None:
                    self._add_after(states, state, fields, move, receivable)
        if self.client_components:
            for move in self.invocations.enabled(fields):
                self._add_after(states, state, fields, move, receivable)
        if self.crashing and envelopes != len(self.messages.envelopes):
            return self.successors(state, fields)  # A new message appeared, which the mask above did not cover.
        return states

    def moves(self, state: State, fields: Fields, position: int | None = None) -> Iterator[tuple[Step, State]]:
        components = [component for component in self.components if position in (None, component.position)]
        enabled = [self._enabled(component, fields[component.position], state) for component in components]
        receivable = self._receivable(fields)
        for move in (*chain(*enabled), *self.invocations.enabled(fields)):
            if position not in (None, move.step.position):
                continue
            states: list[State] = []
            self._add_after(states, state, fields, move, receivable)
            for after in states:
                yield move.step, state if move.step.error else after

    def _add_after(self, states: list[State], state: State, fields: Fields, move: Move, receivable: int) -> None:
        """Append the state after a move to the list, if the budgets allow the move."""
        paid = self.environments.pay(fields[-1], move.cost if move.cost >= 0 else -1 - move.cost)
        if paid is not None:
            self.activity.resent |= state & move.mask
            own_inbox = self.components[move.step.position].inbox
            after = (state + move.delta + paid) | (move.mask & (receivable | own_inbox))
            states.append(after & ~own_inbox if move.clears else after)

    def _enabled(self, component: Component, local: int, state: State) -> list[Move]:
        """Return all moves of one node or client."""
        enabled = component.enabled_in(local)
        moves = [*enabled.spontaneous]
        for bit in bits_of(state & enabled.relevant):
            reactions = component.on_message(local, self.envelope_of_bit(bit))
            moves += reactions
            if not reactions:
                enabled.relevant &= ~(1 << bit)
        return moves

    def _flat(self, component: Component, local: int, state: State) -> Flat:
        """Compute and cache a component's grouped moves for its local state and the messages sent to it."""
        moves, enabled = self._enabled(component, local, state), component.enabled[local]
        silent, sending, others = [], [], []
        sent = 0
        for move in moves:
            if move.cost != 0 or move.clears:
                others.append(move)
            elif move.mask:
                sending.append((move.delta, move.mask))
                sent |= move.mask
            else:
                silent.append(move.delta)
        flat = enabled.flat[state & enabled.relevant] = (silent, sending, sent, others)
        return flat

    def _receivable(self, fields: Fields) -> int:
        """Return the mask of the bits that a send may set, which excludes the inboxes of crashed nodes."""
        lost = 0
        for component in self.node_components:
            if fields[component.position] in component.table.down:
                lost |= component.inbox
        return ~lost

    def mask_of(self, sends: tuple[int, ...]) -> int:
        mask = 0
        for envelope in sends:
            bit = 1 << (self.message_shift + self._stride * envelope)
            recorded = bit << 1 if self.records else 0
            self.components[self.messages.receivers[envelope]].register_message(bit, recorded)
            mask |= bit | recorded
        return mask

    def sent_bit(self, envelope: int) -> int:
        return self.message_shift + self._stride * envelope + self._stride - 1

    def envelope_of_bit(self, bit: int) -> int:
        return (bit - self.message_shift) // self._stride

    def in_flight(self, state: State, position: int) -> list[int]:
        return [self.envelope_of_bit(bit) for bit in bits_of(state & self.components[position].inbox)]
