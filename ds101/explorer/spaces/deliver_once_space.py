"""The state space for networks that deliver each message once, in any order or in order on each connection.

The row has an extra field for each node and client, which holds the id of its inbox. Loss, duplication and partitions
are limited by budgets. A message is lost if it is sent across a partition, or if it would arrive across one.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import chain, combinations
from typing import Any, NamedTuple

from ds101.errors import Mistake
from ds101.explorer.message_table import bits_of
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.components import WIDTH, Component
from ds101.explorer.spaces.fault_state import Environment
from ds101.explorer.spaces.networks import Inbox, OrderedNetwork, Queues, UnorderedNetwork
from ds101.explorer.spaces.space import Fields, Space, State, StateFeatures
from ds101.explorer.spaces.steps import Move, Step, cost_id_of
from ds101.model.node import Node

MAX_PARTITIONED_NODES = 8  # Eight nodes can already be split in 127 ways.


class Inboxes:
    """The distinct inboxes that one receiver has had, by id. The empty inbox has id 0."""

    def __init__(self, queues: Queues, envelopes: Sequence[Any]) -> None:
        self._queues = queues
        self._envelopes = envelopes
        self.inboxes: list[Inbox] = []
        self._ids: dict[Inbox, int] = {}
        self.puts: dict[tuple[int, tuple[int, ...]], int] = {}
        self._arrivals: dict[int, list[tuple[int, int]]] = {}
        self.id_of(())

    def id_of(self, inbox: Inbox) -> int:
        """Return the id of an inbox, assigning one if the inbox is new."""
        number = self._ids.get(inbox)
        if number is None:
            number = self._ids[inbox] = len(self.inboxes)
            self.inboxes.append(inbox)
        return number

    def put(self, number: int, sent: tuple[int, ...]) -> int:
        """Return the id of the inbox that results from adding these messages."""
        after = self.puts.get((number, sent))
        if after is None:
            after = self.id_of(self._queues.put(self.inboxes[number], sent, self._envelopes))
            self.puts[number, sent] = after
        return after

    def arrivals(self, number: int) -> list[tuple[int, int]]:
        """Return the messages that can arrive next, each with the id of the remaining inbox."""
        cached = self._arrivals.get(number)
        if cached is None:
            cached = [(envelope, self.id_of(rest)) for envelope, rest in self._queues.arrivals(self.inboxes[number])]
            self._arrivals[number] = cached
        return cached


class PreparedMove(NamedTuple):
    """A move specialized to one inbox: its delta to the state, and the messages that it sends to each receiver."""

    cost: int  # See `Move`.
    delta: int
    mask: int
    payloads: list[tuple[int, tuple[int, ...]]]
    step: Step


class DeliverOnceSpace(Space):
    """A state space whose network delivers each message once, in the order that `queues` allows."""

    has_network_budgets = True

    def __init__(
        self,
        classes: Mapping[str, type[Node]],
        clients: Mapping[str, Any],
        budgets: Budgets,
        features: StateFeatures,
        crashing: bool,
        in_order: bool,
    ) -> None:
        count = len(classes) + len(clients)
        super().__init__(
            classes, clients, budgets, features, crashing=crashing, order_matters=in_order, more_fields=count
        )
        self.queues = self._new_queues()
        self.inboxes = [Inboxes(self.queues, self.messages.envelopes) for _ in range(count)]
        self.partitions = list(partitions_of(self.nodes)) if len(self.nodes) <= MAX_PARTITIONED_NODES else []
        if budgets.partitions and not self.partitions:
            raise Mistake(
                f"partitions={budgets.partitions} requires between 2 and {MAX_PARTITIONED_NODES} nodes, "
                f"but this search has {len(self.nodes)}."
            )
        self._count = count
        self._prepared: list[dict[tuple[int, int, int], list[PreparedMove]]] = [{} for _ in range(count)]

    def _new_queues(self) -> Queues:
        return OrderedNetwork() if self.in_order else UnorderedNetwork()

    def successors(self, state: State, fields: Fields) -> list[State]:
        states = []
        for move in self._enabled(fields):
            if move.cost < 0:
                self.note_failure(fields[-1], move.cost, move.step)
            else:
                paid = self.environments.pay(fields[-1], move.cost) if move.cost else 0
                if paid is not None:
                    states.append(self._after(state + paid, fields, move))
        return states + [after for _, after in self._partition_moves(state, fields)] if self.partitions else states

    def moves(self, state: State, fields: Fields, position: int | None = None) -> Iterator[tuple[Step, State]]:
        for move in self._enabled(fields, position):
            paid = self.environments.pay(fields[-1], cost_id_of(move.cost))
            if paid is not None:
                yield move.step, (state if move.step.error else self._after(state + paid, fields, move))
        if position in (None, -1):
            yield from self._partition_moves(state, fields)

    def _enabled(self, fields: Fields, position: int | None = None) -> list[PreparedMove]:
        """Return the moves of all nodes and clients, or only those of the one at `position`."""
        count = self._count
        partition = self.environments.environments[fields[-1]].partition
        enabled: list[PreparedMove] = []
        indexes = range(count)
        if position is not None:
            indexes = indexes[position : position + 1]
        for index in indexes:
            key = fields[index], fields[count + index], partition
            enabled += self._prepared[index].get(key) or self._prepare(self.components[index], key)
        if not self.client_components:
            return enabled
        for move in self.invocations.enabled(fields):
            index = move.step.position
            if position in (None, index):
                inbox = fields[count + index]
                enabled.append(self._prepared_move(move, inbox, inbox, partition))
        return enabled

    def _after(self, state: State, fields: Fields, move: PreparedMove) -> State:
        """Return the state after a move. Messages to crashed nodes are lost."""
        _, delta, mask, payloads, _ = move
        after = state + delta
        for receiver, envelopes in payloads:
            if self.crashing and receiver < len(self.nodes) and fields[receiver] in self.tables[receiver].down:
                continue
            field = self._count + receiver
            inbox = fields[field]
            inboxes = self.inboxes[receiver]
            cached = inboxes.puts.get((inbox, envelopes))
            after += ((inboxes.put(inbox, envelopes) if cached is None else cached) - inbox) << WIDTH * field
        if not mask:
            return after
        self.activity.resent |= state & mask
        return after | mask

    def _prepare(self, component: Component, key: tuple[int, int, int]) -> list[PreparedMove]:
        """Compute and cache a component's moves for a local state, an inbox and a partition."""
        local, inbox, partition = key
        moves = [(move, inbox) for move in component.enabled_in(local).spontaneous]
        for envelope, rest in self.inboxes[component.position].arrivals(inbox):
            moves += self._arriving(component, local, envelope, inbox, rest, partition)
        prepared = [self._prepared_move(move, inbox, after, partition) for move, after in moves]
        self._prepared[component.position][key] = prepared
        return prepared

    def _prepared_move(self, move: Move, inbox: int, after: int, partition: int) -> PreparedMove:
        """Specialize a move that leaves the mover with the inbox `after`, plus any messages that it sends itself."""
        mover = move.step.position
        payloads = []
        for receiver, envelopes in self._by_receiver(move.sends):
            if self._separates(partition, receiver, mover):
                continue
            if receiver == mover:
                after = self.inboxes[mover].put(after, envelopes)
            else:
                payloads.append((receiver, envelopes))
        after = 0 if move.clears else after
        delta = move.delta + ((after - inbox) << WIDTH * (self._count + mover))
        return PreparedMove(move.cost, delta, move.mask, payloads, move.step)

    def _arriving(
        self, component: Component, local: int, envelope: int, inbox: int, rest: int, partition: int
    ) -> Iterator[tuple[Move, int]]:
        """Yield the moves that deliver, lose or duplicate the next message, each with the resulting inbox."""
        if self._separates(partition, component.position, self.messages.sender(envelope)):
            yield component.move(Step("lose", component.position, envelope), local, local, ()), rest
            return
        moves = component.on_message(local, envelope)
        for move in moves:
            yield move, rest
        is_reply = component.position >= len(self.nodes)
        must_leave = not self.queues.keeps_no_op_messages or (is_reply and self.features.late_replies)
        if must_leave and not moves and (step := component.plain_delivery(local, envelope)):
            yield component.move(step, local, local, ()), rest
        if self.budgets.allows("drops"):
            yield component.move(Step("lose", component.position, envelope), local, local, (), "drops"), rest
        # A client takes only the first reply to a call, so a copy of one could have no effect.
        if self.budgets.allows("duplicates") and component.position < len(self.nodes):
            for move in component.reactions(local, envelope, "duplicate", "duplicates"):
                yield move, inbox

    def _by_receiver(self, sends: tuple[int, ...]) -> list[tuple[int, tuple[int, ...]]]:
        receivers = [self.messages.receivers[envelope] for envelope in sends]
        return [
            (receiver, tuple(envelope for envelope, to in zip(sends, receivers, strict=True) if to == receiver))
            for receiver in sorted(set(receivers))
        ]

    # Partitions

    def sides(self, partition: int) -> tuple[tuple[str, ...], tuple[str, ...]]:
        far_mask = self.partitions[partition][0]
        positions = range(len(self.nodes))
        near_side = tuple(self.nodes[position] for position in positions if not far_mask >> position & 1)
        return near_side, tuple(self.nodes[position] for position in positions if far_mask >> position & 1)

    def moved_partition(self, partition: int, places: Sequence[int]) -> int:
        far_masks = [0] * len(self.nodes)
        for position, far_mask in enumerate(self.partitions[partition]):
            far_masks[places[position]] = sum(1 << places[far] for far in bits_of(far_mask))
        return self.partitions.index(tuple(far_masks))

    def is_cut(self, fields: Fields, receiver: int, sender: int) -> bool:
        return self._separates(self.environments.environments[fields[-1]].partition, receiver, sender)

    def _separates(self, partition: int, receiver: int, sender: int) -> bool:
        if partition < 0 or receiver >= len(self.nodes):  # In this model, clients can reach both sides.
            return False
        return bool(self.partitions[partition][receiver] >> sender & 1)

    def _partition_moves(self, state: State, fields: Fields) -> Iterator[tuple[Step, State]]:
        environment = self.environments.environments[fields[-1]]
        if environment.partition >= 0:
            yield (
                Step("heal", -1, environment.partition),
                state + self.environments.delta(fields[-1], environment._replace(partition=-1)),
            )
        elif self.budgets.allows("partitions"):
            budget = environment.budget.after(self.budgets.cost("partitions"))
            if budget is None:
                return
            for number in range(len(self.partitions)):
                yield (
                    Step("partition", -1, number),
                    state + self.environments.delta(fields[-1], Environment(budget, number)),
                )

    # Message bits, which here only record the messages ever sent, and only if a predicate reads them

    def mask_of(self, sends: tuple[int, ...]) -> int:
        if not self.features.sent:
            return 0
        mask = 0
        for envelope in sends:
            bit = 1 << self.sent_bit(envelope)
            self.components[self.messages.receivers[envelope]].bits |= bit
            mask |= bit
        return mask

    def sent_bit(self, envelope: int) -> int:
        return self.message_shift + envelope

    def envelope_of_bit(self, bit: int) -> int:
        return bit - self.message_shift

    def in_flight(self, state: State, position: int) -> list[int]:
        inbox = self.unpack(state)[self._count + position]
        return [envelope for envelope, _ in self.inboxes[position].arrivals(inbox)]

    def inbox_contents(self, position: int, inbox: int) -> tuple[int, ...]:
        entries = self.inboxes[position].inboxes[inbox]
        return tuple(chain(*entries)) if self.in_order else entries

    def inbox_field(self, position: int, envelopes: tuple[int, ...]) -> State:
        return self.inboxes[position].put(0, envelopes) << WIDTH * (self._count + position)


def partitions_of(nodes: tuple[str, ...]) -> Iterator[tuple[int, ...]]:
    """Yield each way to split the nodes in two. Each node's entry is the bit mask of the nodes on the other side."""
    all_nodes = (1 << len(nodes)) - 1
    for size in range(1, len(nodes) // 2 + 1):
        for members in combinations(range(len(nodes)), size):
            side = sum(1 << position for position in members)
            if 2 * size < len(nodes) or side & 1:
                yield tuple(all_nodes & ~side if side >> node & 1 else side for node in range(len(nodes)))
