"""The state space, in which the state of a whole cluster is packed into one int.

A cluster can have millions of states, but they are combinations of far fewer parts. Each part is therefore stored
once, in a table, and its index there is its *id*. There are three kinds of parts:

- A *local state* is everything about one node: whether it is up, and its attributes, storage and timers. Each node has
  its own table of them (transitions.py), and so does each client. Nodes and clients are called *components*.
- An *envelope* is a message together with its sender and its receiver.
- An *environment* holds the active partition and the remaining *budgets*, such as how many crashes may still occur.

A state is a row of 32-bit *fields*, each holding an id: one per component, beginning at the low end, and then one for
the environment. Above the fields are the *message bits*. Bit i of those is set if envelope i is in flight.
(A variant with two bits per envelope is shown at `sent_bit`.)

For example, suppose that n1 has sent a Ping (envelope 0) to n2, and that both nodes are in their local state 1. When
the Ping is delivered, n2 changes to its local state 2 and sends a Pong (envelope 1):

```text
           message bits   environment   n2          n1
           96 and up      bits 64-95    bits 32-63  bits 0-31
before     0b01           0             1           1
after      0b11           0             2           1
```

Taking that step needs no handler, once its outcome is known. It is stored as a *move* (components.py), which has a
*delta* that is added to change the node's field, and a *mask* that sets the bits of the messages sent:

>>> before = (0b01 << 96) + (0 << 64) + (1 << 32) + 1
>>> delta = (2 - 1) << 32
>>> mask = 0b10 << 96
>>> after = (before + delta) | mask
>>> f"{after:_x}"
'3_0000_0000_0000_0002_0000_0001'

A step that uses up a budget adds a second delta, which changes the environment's field in the same way. The central
operation, `successors`, applies every possible move to a state. Without budgets and caches, it comes down to this:

```text
for component, local in zip(components, unpack(state)):
    for move in the moves of `local` that need no message, or a message whose bit is set:
        yield (state + move.delta) | move.mask
```

Which messages can arrive depends on the network, so `successors` and `moves` are implemented by two subclasses:

- duplicating_network_space.py has the default network, and is the one to read next. As in the example, the Ping is
  still in flight after its delivery, so it can arrive at any later time, more than once or never.
- deliver_once_space.py has the networks that deliver each message once. They need to count and order messages, so they
  give each component a second field instead, with the id of its *inbox*.

The obvious alternative is to keep a state as a collection of `Node` objects, and to deep-copy it for every step. Then
each step would copy, run and compare Python objects, whereas here it is an addition and a dict lookup. Storing only a
hash of each state would be compact too, but a collision would silently skip states, and a hash cannot be expanded or
turned back into a counterexample. The packed int loses nothing, because the tables map each id back to its value.
"""

import struct
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

import msgspec

from ds101.canonical import ByNumber, Codec
from ds101.explorer.message_table import Envelope, MessageTable
from ds101.explorer.probes.determinism import DeterminismCheck
from ds101.explorer.spaces.activity import Activity
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.clients import Client, check_client_names
from ds101.explorer.spaces.components import WIDTH, ClientComponent, Component, NodeComponent
from ds101.explorer.spaces.fault_state import Environments
from ds101.explorer.spaces.invocations import Invocations
from ds101.explorer.spaces.steps import Step, cost_id_of
from ds101.explorer.spaces.transitions import NEW, TransitionTable
from ds101.model.messages import decode_body
from ds101.model.mode import LIBRARY_MODE, Mode
from ds101.model.node import Node
from ds101.model.type_discovery import discover_types, sentinels_in

State = int
Fields = tuple[int, ...]  # The ids in a state, lowest field first. The last one is the environment's.
Path = list[tuple[State, Step, State]]  # Consecutive steps, each with the states before and after it.


class StateFeatures(NamedTuple):
    """Optional features of a state space. Each adds states, so it is enabled only when needed."""

    sent: bool = False  # Record all messages ever sent.
    history: bool = False  # Record the clients' requests and replies.
    order: bool = False  # Record the order of dict keys.
    idle: bool = False  # Count a delivery that changes nothing as a step.
    asymmetry: str = ""  # The reason to distinguish states that differ only in the names of interchangeable nodes.
    late_replies: bool = False  # Let a reply for which no client waits leave the network, instead of piling up.
    max_copies: int | None = None  # The bound on equal messages in flight (resending.py). This one removes states.
    saturates: bool = False  # At that bound, stop counting copies instead of making steps wait (saturation.py).
    loose_types: frozenset[str] = frozenset()  # The messages whose number and order a saturated space ignores.
    recovers: bool = False  # Oblige faults to end (fairness.py). This one changes no state.
    late_messages: bool = False  # On the "set" network, keep the messages in flight to a node that crashes.
    counted: frozenset[str] = frozenset()  # The types of message whose copies are counted (counting_predicates.py).
    default_timeouts: bool = False  # Time out only the calls that another one follows (lost_calls.py).
    clients_may_quit: bool = False  # End a client whose generator cannot cope with a timeout, instead of raising.
    mode: Mode = LIBRARY_MODE  # What a lab turns off.


class Space:
    """The states of some nodes and clients, and the steps between them. Subclasses add the network.

    Nothing is computed in advance. The tables start almost empty, and grow as the search asks for successors. An id
    thus depends on the order of discovery, and a state means something only to the space that produced it.

    Args:
        classes: The class of each node, by name.
        clients: The calls that each client makes, by name.
        budgets: The limits on faults. The cached moves depend on them, so other budgets need another space.
        features: What a state records in addition to the essentials.
        crashing: Whether a node can be down. Even without a budget for crashes, a search can begin after one.
        order_matters: Whether each connection delivers its messages in order.
        more_fields: The number of inbox fields, which lie between the components and the environment.
    """

    has_network_budgets = False  # Whether budgets limit drops, duplicates and partitions.

    def __init__(
        self,
        classes: Mapping[str, type[Node]],
        clients: Mapping[str, Any],
        budgets: Budgets,
        features: StateFeatures,
        *,
        crashing: bool,
        order_matters: bool,
        more_fields: int,
    ) -> None:
        check_client_names(classes, clients)
        self.budgets = budgets
        self.features = features
        self.idle_steps = features.idle
        self.crashing = crashing
        self.in_order = order_matters
        self.nodes = tuple(classes)
        self.names = (*classes, *clients)  # The index of a name is the component's *position*, and that of its field.

        # The layout of a state.
        field_count = len(self.names) + more_fields + 1
        environment_shift = WIDTH * (field_count - 1)
        self.message_shift = WIDTH * field_count  # The message bits come last, because their number keeps growing.
        self.inbox_shift = 0  # The distance from a component's field to the field of its inbox, if it has one.
        if more_fields:
            self.inbox_shift = WIDTH * len(self.names)
        self._fields_mask = (1 << self.message_shift) - 1
        self._row = struct.Struct(f"<{field_count}I")

        # A crash can cut off the last sends of a handler, so their order matters even if the network ignores it.
        can_crash = budgets.allows("crashes")
        self.determinism = DeterminismCheck(dict(classes), order_matters or can_crash, features.mode)
        self.activity = Activity()  # What the search has exercised, for its report.
        self.types = discover_types(*classes.values())  # The classes of messages and timers, by name.
        shared = sentinels_in(*classes.values())
        if features.mode.isolates_nodes:  # After `self.jobs = DEFAULT_JOBS`, a copy would hide a change to the global.
            shared += self.determinism.constants.mutable_parts()
        # A node's values are mutable objects. The codec turns them into hashable ones that a table can look up.
        self.codec = Codec(features.order, ByNumber(shared), features.mode.probes_order)

        # The tables that give the ids their meaning.
        self.messages = MessageTable({name: position for position, name in enumerate(self.names)})
        self.environments = Environments(budgets, environment_shift, self.activity)
        self.tables: list[TransitionTable] = []
        for name in classes:
            table = TransitionTable(
                name, dict(classes), self.types, self.messages, self.codec, self.determinism, can_crash
            )
            table.counted = features.counted
            table.id_of(NEW)  # "Not started yet" must get id 0, which `blank` relies on.
            self.tables.append(table)
        self.clients = [Client(name, calls, classes, self.types, features.history) for name, calls in clients.items()]
        for client in self.clients:
            client.has_default_timeouts = features.default_timeouts
            client.records_timeouts = features.default_timeouts and features.idle
            client.may_quit = features.clients_may_quit

        # The components, which turn the entries of those tables into moves.
        self.node_components = [NodeComponent(self, position, table) for position, table in enumerate(self.tables)]
        self.client_components: list[ClientComponent] = []
        for position, client in enumerate(self.clients, start=len(self.nodes)):
            self.client_components.append(ClientComponent(self, position, client))
        self.components: list[Component] = [*self.node_components, *self.client_components]
        self.invocations = Invocations(self.node_components, self.client_components, self.messages, features.history)

        # A step whose handler fails leads to no state, so `successors` reports it here.
        self.failed: list[Step] = []
        # For each message type, this holds the number of envelopes that a mask covers, and that mask.
        self._sent_masks: dict[frozenset[str] | None, tuple[int, int]] = {}

    # Stepping a state

    def unpack(self, state: State) -> Fields:
        """Return the ids in a state. In the example above, they are (1, 2, 0) after the step."""
        # This runs for every state. `struct` splits all fields in one call, where shifting would need a Python loop.
        row = state & self._fields_mask
        return self._row.unpack(row.to_bytes(self._row.size, "little"))

    def successors(self, state: State, fields: Fields) -> list[State]:
        """Return the states that are one step away, and append any failing steps to `failed`.

        Each component looks up the moves that its local state and the messages in flight to it enable. Every move that
        the remaining budgets can pay for gives one successor.
        """
        raise NotImplementedError

    def moves(self, state: State, fields: Fields, position: int | None = None) -> Iterator[tuple[Step, State]]:
        """Yield each step that the budgets allow, with the resulting state. A failing step leaves the state unchanged.

        This is the slower twin of `successors`, for callers that need to know which step leads where. With `position`,
        it yields only the steps of that component. Position -1 selects partitions and heals.
        """
        raise NotImplementedError

    def waiting_steps(self, fields: Fields) -> list[Step]:
        """Return the steps that would be possible if there were no bound on equal messages in flight."""
        return []

    def note_failure(self, environment: int, cost: int, step: Step) -> None:
        """Record a step whose handler fails, unless the budgets rule it out in this environment."""
        if self.environments.pay(environment, cost_id_of(cost)) is not None:
            self.failed.append(step)

    def sends_of(self, state: State, step: Step) -> tuple[int, ...]:
        """Return the ids of the messages that a node sends in a step from this state."""
        if step.kind not in ("start", "deliver", "duplicate", "fire", "restart"):
            return ()
        assert step.event is not None
        local = self.unpack(state)[step.position]
        for outcome in self.tables[step.position].outcomes(local, step.event):
            if (outcome.choices, outcome.point) == (step.choices, step.point):
                return outcome.sends
        return ()

    def has_overdue_reply(self, state: State) -> bool:
        """Return whether a reply is in flight to a call that timed out by default, and so was not lost after all."""
        fields = self.unpack(state)
        for component in self.client_components:
            if abandoned := component.client.locals[fields[component.position]].abandoned:
                replies = self.in_flight(state, component.position)
                if any(self.messages.envelopes[reply].dst in abandoned for reply in replies):
                    return True
        return False

    def blank(self) -> State:
        """Return the state before any node has started, in which every id is 0 and no message is in flight."""
        return 0

    # Parts of a state. A cache uses `state & mask` as its key, so that states that agree on a part share one entry.

    def field_mask(self, index: int) -> int:
        """Return the mask of one field."""
        all_ones = (1 << WIDTH) - 1
        return all_ones << (WIDTH * index)

    def component_mask(self, position: int) -> int:
        """Return the mask of a component's part of a state: its local state, its inbox and its message bits."""
        local_state = self.field_mask(position)
        inbox = local_state << self.inbox_shift
        return local_state | inbox | self.components[position].bits

    def sent_mask(self, type_names: frozenset[str] | None) -> int:
        """Return the mask of the "ever sent" bits for the known messages of these types, or of all types for None."""
        covered, mask = self._sent_masks.get(type_names, (0, 0))
        envelopes = self.messages.envelopes
        # The search keeps discovering envelopes, so a cached mask may have to catch up.
        if covered < len(envelopes):
            for envelope in range(covered, len(envelopes)):
                if type_names is None or envelopes[envelope].type in type_names:
                    mask |= 1 << self.sent_bit(envelope)
            self._sent_masks[type_names] = (len(envelopes), mask)
        return mask

    def message_bits(self, state: State) -> State:
        """Return a state without its fields."""
        return state & ~self._fields_mask

    def inbox_ids(self, fields: Fields) -> Fields:
        """Return the id of each component's inbox, or an empty tuple if the network has no inboxes."""
        return fields[len(self.names) : -1]

    def message(self, envelope: Envelope) -> Any:
        """Decode the message in an envelope."""
        return decode_body(self.types[envelope.type], msgspec.json.decode(envelope.body))

    # Messages, which each network stores in its own way

    def mask_of(self, sends: tuple[int, ...]) -> int:
        """Return the bits that sending these messages sets."""
        raise NotImplementedError

    def sent_bit(self, envelope: int) -> int:
        """Return the index of the bit that records whether a message was ever sent, which a predicate may ask.

        On the default network, that is usually the in-flight bit itself, which no delivery clears. A message to a
        crashed node is lost, so a search with both crashes and `features.sent` gives each envelope a pair of bits:

        ```text
        message bit    3           2           1           0
        meaning        ever sent   in flight   ever sent   in flight
        envelope       1           1           0           0
        ```
        """
        raise NotImplementedError

    def envelope_of_bit(self, bit: int) -> int:
        """Return the id of the message that a bit represents, counting bits from the low end of the whole state."""
        raise NotImplementedError

    def in_flight(self, state: State, position: int) -> list[int]:
        """Return the ids of the messages that can arrive next at a component."""
        raise NotImplementedError

    def copies_in_flight(self, state: State) -> Counter[int]:
        """Return the number of copies of each message in flight, by its id."""
        copies: Counter[int] = Counter()
        inboxes = self.inbox_ids(self.unpack(state))
        for position in range(len(self.names)):
            if inboxes:
                copies.update(self.inbox_contents(position, inboxes[position]))
            else:
                copies.update(self.in_flight(state, position))
        return copies

    def inbox_contents(self, position: int, inbox: int) -> tuple[int, ...]:
        """Return the ids of the messages in an inbox, if the network has inboxes."""
        raise NotImplementedError

    def inbox_field(self, position: int, envelopes: tuple[int, ...]) -> State:
        """Return the part of a state that represents an inbox with these messages, if the network has inboxes."""
        raise NotImplementedError

    # Partitions. The default network has none, because it can already lose any message.

    def is_cut(self, fields: Fields, receiver: int, sender: int) -> bool:
        """Return whether a partition separates these two positions."""
        return False

    def sides(self, partition: int) -> tuple[tuple[str, ...], tuple[str, ...]]:
        """Return the nodes on each side of a partition."""
        raise NotImplementedError

    def moved_partition(self, partition: int, places: Sequence[int]) -> int:
        """Return the partition that results from moving the node at each position i to `places[i]`."""
        raise NotImplementedError
