"""A naive model checker to compare with. It copies and compares whole states, and shares no code with the real search.

It supports nodes, messages, unordered timers, storage, one random choice per handler, clients with a list of calls, and
every budget. Each step is labeled with its token in a schedule.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import combinations
from types import SimpleNamespace
from typing import Any, NamedTuple

import cloudpickle
import msgspec

from ds101 import Call, Node
from ds101.canonical import Codec
from ds101.model.messages import decode_body, encode
from ds101.model.node import attributes_of, handler_for
from ds101.model.storage import Storage
from ds101.model.type_discovery import discover_types
from ds101.world.effects import encode_json

CODEC = Codec()
DEFAULT_BUDGETS = {
    "crashes": 0, "restarts": None, "timers": None, "timeouts": 0, "partitions": 0, "drops": 0, "duplicates": 0
}  # fmt: skip
UNLIMITED = dict.fromkeys(DEFAULT_BUDGETS)
Wire = tuple[str, bytes]  # The type and the body of a message or timer.


class Envelope(NamedTuple):
    src: str
    dst: str
    wire: Wire


class NodeState(NamedTuple):
    """A node's condition (new, up or down), frozen attributes, timers and storage."""

    condition: str
    attributes: Any = None
    timers: frozenset[Wire] = frozenset()
    storage: frozenset[tuple[str, Any]] = frozenset()


class Late(frozenset[Envelope]):
    """The messages that have outlasted a crash of their receiver. They affect only tokens, and no comparison."""

    def __eq__(self, other: object) -> bool:
        return True

    def __hash__(self) -> int:
        return 0


class State(NamedTuple):
    nodes: tuple[NodeState, ...]
    budgets: tuple[int | None, ...]
    calls: tuple[tuple[tuple[str, Wire | None], ...], ...]  # The outcome and the reply of each call of each client.
    network: tuple[Envelope, ...] = ()
    sent: frozenset[Envelope] = frozenset()
    isolated: tuple[str, ...] = ()  # One side of the partition.
    late: Late = Late()


class Step(NamedTuple):
    token: str
    after: State | None  # None if the handler raises an exception.


class Recorder:
    """The context of one handler run, which records the handler's effects."""

    def __init__(self, name: str, names: tuple[str, ...], local: NodeState, option: int) -> None:
        self.id, self.peers = name, tuple(other for other in names if other != name)
        self.random, self.option, self.options = self, option, 0
        self.stored = [dict(local.storage)]  # The contents of storage after each write.
        self.storage = Storage(self.save, {key: cloudpickle.dumps(CODEC.decode(tree)) for key, tree in local.storage})
        self.timers, self.envelopes = set(local.timers), []
        self.newly_set: set[Wire] = set()
        self.completed: NodeState | None = None

    def choice(self, options: Sequence[Any]) -> Any:
        self.options = len(options)
        return options[self.option]

    def save(self, key: str, data: bytes | None) -> None:
        assert data is not None
        self.stored.append({**self.stored[-1], key: CODEC.encode(cloudpickle.loads(data))})

    def send(self, receivers: Any, message: Any) -> None:
        self.envelopes += [Envelope(self.id, to, wire_of(message)) for to in receivers]

    def set_timer(self, timer: Any, after: Any) -> None:
        self.timers.add(wire_of(timer))
        self.newly_set.add(wire_of(timer))

    def cancel_timer(self, timer: Any) -> None:
        self.timers.discard(wire_of(timer))


def wire_of(message: Any) -> Wire:
    wire = encode(message)
    return wire["type"], encode_json(wire["body"])


class Naive:
    """The states and steps of a protocol.

    Args:
        node_class: The class of the nodes.
        n: The number of nodes.
        network: The name of the network.
        clients: The calls of each client.
        records_sent: Whether the states include every message that was ever sent.
        skips_no_ops: Whether a message stays in a "multiset" network for as long as it would have no effect.
    """

    def __init__(
        self,
        node_class: type[Node],
        n: int,
        network: str,
        clients: Mapping[str, Sequence[Call]] | None = None,
        *,
        records_sent: bool = False,
        skips_no_ops: bool = False,
    ) -> None:
        self.node_class, self.names = node_class, tuple(f"n{i}" for i in range(1, n + 1))
        self.network, self.clients = network, dict(clients or {})
        self.records_sent, self.skips_no_ops = records_sent, skips_no_ops
        self.delivers_late_replies = network == "fifo"  # A late reply must make way for the messages behind it.
        self.types = discover_types(node_class)
        self.run = cache(self.run_handler)
        self.decode = cache(lambda wire: decode_body(self.types[wire[0]], msgspec.json.decode(wire[1])))

    # Searching

    def initial_states(self, budgets: Mapping[str, int | None]) -> dict[str, State]:
        """Return the states in which every node has started, by their schedules."""
        blank = State((NodeState("new"),) * len(self.names), (), ((),) * len(self.clients))
        states = {"": with_budgets(blank, budgets)}
        for name in self.names:
            states = {
                f"{schedule} {token if '@' in token else ''}".strip(): after
                for schedule, state in states.items()
                for token, after in self.handle(state, name, None, f"{name}.start")
            }
        return states

    def levels(self, initial: Iterable[State], stops_at: Callable[[State], bool]) -> Iterator[set[State]]:
        """Yield the states whose shortest run has no steps, then those at one step, and so on."""
        level = set(initial)
        seen = {*level, None}
        while level:
            yield level
            level = {step.after for state in level if not stops_at(state) for step in self.steps(state)} - seen
            seen |= level

    def count(self, **budgets: int | None) -> int:
        """Return the number of reachable states."""
        return sum(map(len, self.levels(self.initial_states(budgets).values(), lambda _: False)))

    # Steps

    def steps(self, state: State) -> Iterator[Step]:
        for name, local in zip(self.names, state.nodes, strict=True):
            yield from self.node_steps(state, name, local)
        for index in range(len(self.clients)):
            yield from self.client_steps(state, index)
        for envelope in self.arrivals(state):
            yield from self.message_steps(state, envelope)
        if self.network != "set":
            yield from self.partition_steps(state)

    def node_steps(self, state: State, name: str, local: NodeState) -> Iterator[Step]:
        if local.condition == "down":
            if paid := pay(state, "restarts"):
                yield from self.handle(paid, name, None, f"{name}.restart")
            return
        if paid := pay(state, "timers"):
            for timer in sorted(local.timers):
                rivals = [other for other in local.timers if other[0] == timer[0]]
                yield from self.handle(paid, name, timer, f"{name}!{timer[0]}{suffix(timer, rivals)}")
        if paid := pay(state, "crashes"):
            yield Step(f"{name}.crash", self.crash(paid, name, dict(local.storage), []))

    def client_steps(self, state: State, index: int) -> Iterator[Step]:
        name, calls = list(self.clients.items())[index]
        made = state.calls[index]
        if made and made[-1][0] == "open":
            if paid := pay(state, "timeouts"):
                yield Step(f"{name}.timeout", with_calls(paid, index, (*made[:-1], ("info", None))))
        elif len(made) < len(calls):
            call = calls[len(made)]
            if self.is_down(state, call.node):
                yield Step(f"{name}.invoke", with_calls(state, index, (*made, ("fail", None))))
            else:
                request = Envelope(f"{name}.{len(made) + 1}", call.node, wire_of(call.request))
                yield Step(f"{name}.invoke", self.send(with_calls(state, index, (*made, ("open", None))), [request]))

    def message_steps(self, state: State, envelope: Envelope) -> Iterator[Step]:
        rivals = [other for other in self.arrivals(state) if label(other) == label(envelope)]
        is_late = envelope in state.late
        rivals = [other for other in rivals if (other in state.late) == is_late]
        token = ("late:" if is_late else "") + label(envelope) + suffix(envelope, rivals)
        if self.network == "set":
            yield from self.deliver(state, envelope, token)
            return
        offset = state.network.index(envelope)
        removed = state._replace(network=state.network[:offset] + state.network[offset + 1 :])
        if self.is_cut(state, envelope):
            yield Step(f"lose:{token}", removed)
            return
        for step in self.deliver(removed, envelope, token):
            if not (self.skips_no_ops and self.network == "multiset" and step.after == removed):
                yield step
        if paid := pay(removed, "drops"):
            yield Step(f"lose:{token}", paid)
        if envelope.dst in self.names and (paid := pay(state, "duplicates")):
            yield from self.deliver(paid, envelope, f"twice:{token}")

    def deliver(self, state: State, envelope: Envelope, token: str) -> Iterator[Step]:
        if envelope.dst in self.names:
            yield from self.handle(state, envelope.dst, envelope, token)
            return
        client, number = envelope.dst.split(".")
        index = list(self.clients).index(client)
        made = state.calls[index]
        if len(made) == int(number) and made[-1][0] == "open":
            yield Step(token, with_calls(state, index, (*made[:-1], ("ok", envelope.wire))))
        elif self.delivers_late_replies:
            yield Step(token, state)

    def partition_steps(self, state: State) -> Iterator[Step]:
        if state.isolated:
            yield Step("heal", state._replace(isolated=()))
        elif paid := pay(state, "partitions"):
            for size in range(1, len(self.names)):
                for side in combinations(self.names[1:], size):
                    others = [name for name in self.names if name not in side]
                    yield Step(f"cut:{','.join(others)}|{','.join(side)}", paid._replace(isolated=side))

    # Handlers

    def handle(self, state: State, name: str, event: Envelope | Wire | None, token: str) -> Iterator[Step]:
        """Yield the step in which the handler completes, and a step for a crash at each point within it."""
        local = state.nodes[self.names.index(name)]
        options = self.run(name, local, event, 0).options
        for option in range(max(1, options)):
            run = self.run(name, local, event, option)
            chosen = f"{token}={option}" if options > 1 else token
            if run.completed is None:
                yield Step(chosen, None)
                continue
            yield Step(chosen, self.send(self.with_node(state, name, run.completed), run.envelopes))
            writes = len(run.stored) - 1
            if paid := pay(state, "crashes"):
                for point in range(1, writes + len(run.envelopes)):
                    stored, sent = run.stored[min(point, writes)], run.envelopes[: max(0, point - writes)]
                    running = self.with_node(paid, name, run.completed)
                    yield Step(f"{chosen}@{point}", self.crash(running, name, stored, sent))

    def run_handler(self, name: str, local: NodeState, event: Envelope | Wire | None, option: int) -> Recorder:
        recorder = Recorder(name, self.names, local, option)
        node = self.node_class(recorder)  # type: ignore[arg-type]
        vars(node).update(CODEC.decode(local.attributes) or {})
        try:
            if event is None:
                node.start()
            elif isinstance(event, Envelope):
                self.call(node, event.wire, event.src)
            else:
                recorder.timers.discard(event)
                self.call(node, event)
        except ArithmeticError:  # Any other exception is a bug in the test.
            return recorder
        attributes, storage = CODEC.encode(attributes_of(node)), frozenset(recorder.stored[-1].items())
        recorder.completed = NodeState("up", attributes, frozenset(recorder.timers), storage)
        return recorder

    def call(self, node: Node, wire: Wire, *sender: str) -> None:
        message = self.decode(wire)
        getattr(node, str(handler_for(self.node_class, type(message))))(message, *sender)

    def crash(self, state: State, name: str, stored: dict[str, Any], sent: list[Envelope]) -> State:
        state = self.with_node(self.send(state, sent), name, NodeState("down", storage=frozenset(stored.items())))
        incoming = {envelope for envelope in state.network if envelope.dst == name}
        if self.network == "set":
            return state._replace(late=Late(state.late | incoming))
        return state._replace(network=tuple(envelope for envelope in state.network if envelope not in incoming))

    def with_node(self, state: State, name: str, local: NodeState) -> State:
        index = self.names.index(name)
        return state._replace(nodes=(*state.nodes[:index], local, *state.nodes[index + 1 :]))

    def is_down(self, state: State, name: str) -> bool:
        return name in self.names and state.nodes[self.names.index(name)].condition == "down"

    # Networks

    def is_cut(self, state: State, envelope: Envelope) -> bool:
        is_between_nodes = envelope.src in self.names and envelope.dst in self.names
        return is_between_nodes and (envelope.src in state.isolated) != (envelope.dst in state.isolated)

    def send(self, state: State, envelopes: list[Envelope]) -> State:
        network = list(state.network)
        fresh = {envelope for envelope in envelopes if not self.is_down(state, envelope.dst)}
        state = state._replace(late=Late(state.late - fresh))
        for envelope in envelopes:
            if not self.is_down(state, envelope.dst) and not self.is_cut(state, envelope):
                network.append(envelope)
        if self.network == "fifo":
            network.sort(key=lambda envelope: envelope[:2])  # The sort is stable, so each connection keeps its order.
        else:
            network = sorted(set(network) if self.network == "set" else network)
        sent = state.sent.union(envelopes) if self.records_sent else state.sent
        return state._replace(network=tuple(network), sent=sent)

    def arrivals(self, state: State) -> list[Envelope]:
        """Return the distinct messages that can arrive next."""
        if self.network == "fifo":
            return list({envelope[:2]: envelope for envelope in reversed(state.network)}.values())
        return sorted({envelope for envelope in state.network if not self.is_down(state, envelope.dst)})


class NaiveView:
    """A state of the naive search, with enough of the interface of `View` to run the same predicates."""

    def __init__(self, naive: Naive, state: State) -> None:
        self._naive, self._state, self.nodes = naive, state, naive.names

    def is_up(self, node: str) -> bool:
        return not self._naive.is_down(self._state, node)

    def state(self, node: str) -> dict[str, Any]:
        return CODEC.decode(self._state.nodes[self.nodes.index(node)].attributes) or {}

    def storage(self, node: str) -> dict[str, Any]:
        return {key: CODEC.decode(tree) for key, tree in self._state.nodes[self.nodes.index(node)].storage}

    def sent(self, kind: type | None = None) -> list[Any]:
        return [
            SimpleNamespace(src=src, dst=dst, body=self._naive.decode(wire))
            for src, dst, wire in self._state.sent
            if kind is None or wire[0] == kind.__name__
        ]

    @property
    def history(self) -> list[Any]:
        return [
            SimpleNamespace(outcome=outcome, reply=reply and self._naive.decode(reply))
            for calls in self._state.calls
            for outcome, reply in calls
        ]


def with_budgets(state: State, budgets: Mapping[str, int | None]) -> State:
    return state._replace(budgets=tuple({**DEFAULT_BUDGETS, **budgets}.values()))


def pay(state: State, budget: str) -> State | None:
    """Return the state with one unit less of a budget, or None if the budget is used up."""
    index = list(DEFAULT_BUDGETS).index(budget)
    left = state.budgets[index]
    if left is None:
        return state
    return state._replace(budgets=(*state.budgets[:index], left - 1, *state.budgets[index + 1 :])) if left else None


def with_calls(state: State, index: int, calls: tuple[tuple[str, Wire | None], ...]) -> State:
    return state._replace(calls=(*state.calls[:index], calls, *state.calls[index + 1 :]))


def label(envelope: Envelope) -> str:
    return f"{envelope.src.split('.')[0]}>{envelope.dst.split('.')[0]}.{envelope.wire[0]}"


def suffix(chosen: Any, rivals: Sequence[Any]) -> str:
    """Return the suffix that distinguishes a message or timer from others with the same token."""
    return f":{sorted(rivals).index(chosen) + 1}" if len(rivals) > 1 else ""
