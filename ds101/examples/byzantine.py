"""Support for the chapter on Byzantine faults: the messages of Bracha's broadcast, scripted liars, and checks.

>>> from ds101 import Simulation
>>> with Simulation({"n1": liar(n2=[Echo("B2")]), "n2": liar()}) as world:
...     world.wait(1)
>>> [event.body for event in world.trace.filter(kinds=["deliver"])]
[{'value': 'B2'}]
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ds101.checks.result import CheckResult, broken, holds
from ds101.draw.picture import Picture
from ds101.event import Event
from ds101.examples.box_rows import BLUE, GREEN, ORANGE, PURPLE, RED, Box, Panel, Row, box_rows
from ds101.examples.exercise import Outcome, first_unsolved, simulate
from ds101.explorer.api import explore
from ds101.explorer.invariants.view import View
from ds101.model.messages import Message
from ds101.model.node import Node, on
from ds101.simulation.simulation import Simulation
from ds101.text import join_names
from ds101.trace import Trace

GRAY = "d-t7"
SENDER = "n1"
VALUES = ("B2", "C4")
LATENCY = (0.004, 0.006)
ROUNDS = 25  # Several times as many message delays as Bracha's broadcast needs.
MAX_EVENTS_PER_LINK = 20  # Nodes that answer every Ready with another would otherwise flood the simulation.
SEEDS = 3  # The number of message orders in which each attack is tried.
LEFT_BEHIND = "the liars help only one node to deliver"  # The attack that amplification defeats.


class Initial(Message):
    """The value that the sender wants to broadcast."""

    value: str


class Echo(Message):
    """A node's report of the value that it received from the sender."""

    value: str


class Ready(Message):
    """A node's announcement that it is prepared to deliver this value, and no other."""

    value: str


class Peer(Node):
    """A node that can address the whole group."""

    def send_to_all(self, message: Message) -> None:
        """Send a message to every node, including this one."""
        for node in (self.id, *self.peers):
            self.send(node, message)


def liar(**script: Sequence[Message]) -> type[Node]:
    """Return a Byzantine node class that sends each named node the given messages, and ignores what it receives."""

    class Liar(Node):
        def start(self) -> None:
            for node, messages in script.items():
                for message in messages:
                    self.send(node, message)

        @on(Initial, Echo, Ready)
        def ignore(self, message: Message, sender: str) -> None:
            pass

    return Liar


def run_broadcast(
    correct: type[Node], n: int, faulty: Mapping[str, type[Node]], seed: int = 0
) -> tuple[dict[str, str | None], Trace]:
    """Simulate one broadcast until no messages are in flight.

    Args:
        correct: The class of the correct nodes. It is a `Peer` with a `delivered` attribute.
        n: The number of nodes, named n1, n2 and so on. The sender is n1, and sends "B2" if it is correct.
        faulty: The class of each faulty node, by name.
        seed: The seed that determines the message delays.

    Returns:
        The value that each correct node delivered, or None, and the trace. For clarity, the trace omits messages
        to faulty nodes, as well as a node's messages to itself unless they cause a delivery.
    """
    with _start_broadcast(correct, n, faulty, seed) as world:
        delivered = _finish_broadcast(world, faulty)
    trace = world.trace
    changes = {event.cause for event in trace if event.kind == "change"}
    needed = changes | {event.cause for event in trace if event.id in changes}
    visible = [event for event in trace if not event.dst or event.dst not in (event.src, *faulty) or event.id in needed]
    return delivered, trace.with_events(visible)


def quorum_outcomes(correct: type[Node], sizes: Iterable[int]) -> dict[tuple[int, int], str]:
    """Test an echo protocol against one faulty node, with every quorum size.

    The model checker tests safety against a sender that sends both values to every node, so that the order of delivery
    decides which lies each node hears first. A simulation tests progress with a correct sender and one silent node.

    Args:
        correct: The class of the correct nodes, as for `run_broadcast`. Its `QUORUM` attribute is overridden.
        sizes: The numbers of nodes to try.

    Returns:
        "unsafe", "stuck" or "works" for each pair of a number of nodes and a quorum size.
    """
    outcomes = {}
    for n in sizes:
        others = _names(n)[1:]
        lies = [kind(value) for kind in (Initial, Echo) for value in VALUES]
        for quorum in range(1, n + 1):
            variant = type(correct.__name__, (correct,), {"QUORUM": quorum})
            nodes = {SENDER: liar(**dict.fromkeys(others, lies)), **dict.fromkeys(others, variant)}
            delivered, _ = run_broadcast(variant, n, {others[-1]: liar()})
            if all(delivered.values()):
                outcomes[n, quorum] = "works" if explore(nodes, invariants=_no_conflict) else "unsafe"
            else:
                outcomes[n, quorum] = "stuck"
    return outcomes


def draw_outcomes(outcomes: Mapping[tuple[int, int], str]) -> Picture:
    """Draw the result of `quorum_outcomes` as a grid with one row for each number of nodes."""
    colors = {"unsafe": RED, "stuck": ORANGE, "works": GREEN}
    rows: dict[int, list[Box]] = {}
    for (n, quorum), outcome in outcomes.items():
        rows.setdefault(n, []).append(Box(outcome, f"quorum of {quorum}", colors[outcome], solid=outcome == "works"))
    panel = Panel("The echo protocol with one faulty node", [Row(f"{n} nodes", "1 faulty", rows[n]) for n in rows])
    legend = "Unsafe: a liar can make correct nodes disagree. Stuck: a silent node can prevent delivery."
    return box_rows([panel], panel.heading, legend)


def broadcasts_reliably(correct: type[Node]) -> Outcome:
    """Check that the correct nodes deliver what they must in four attacks, on both four and seven nodes.

    One size cannot distinguish all thresholds: for example, f + 1 equals 2f if f is 1.

    Args:
        correct: The class of the correct nodes, as for `run_broadcast`.
    """
    failures = (_first_failure(correct, attack) for f in (1, 2) for attack in _attacks(f))
    if failure := next(filter(None, failures), None):
        return failure
    return _simulate_attack(correct, next(attack for attack in _attacks(1) if attack.name == LEFT_BEHIND), seed=0)


def draw_echoes(delivered: Mapping[str, str | None], trace: Trace) -> Picture:
    """Draw whose echoes each correct node counted in a result of `run_broadcast`, and what the node delivered."""
    echoes = [event for event in trace if event.type == "Echo"]
    rows = []
    for node, value in delivered.items():
        heard = {event.src for event in echoes if node in (event.src, event.dst)}  # A node hears its own echo.
        boxes = []
        for peer in sorted({SENDER, *delivered}):
            name, color = (peer, BLUE) if peer in delivered else (f"{peer} (liar)", RED)
            arrived = peer in heard
            boxes.append(Box("Echo" if arrived else "no echo", f"from {name}", color if arrived else GRAY, arrived))
        rows.append(Row(f"{node} delivers {value or 'nothing'}", f"{len(heard)} echoes", boxes))
    panel = Panel("The echoes that reach each correct node", rows)
    return box_rows([panel], panel.heading)


def draw_chains(moments: Mapping[str, Mapping[str, Sequence[str]]]) -> Picture:
    """Draw the `blocks` of some miners at several moments, given as `{heading: {miner: blocks}}`.

    Blocks that all the chains share are gray. Blocks that a miner has dropped since the previous moment get a row.
    """
    colors = {"n1": BLUE, "n2": BLUE, "n3": GREEN, "n4": GREEN}
    every_chain = [blocks for chains in moments.values() for blocks in chains.values()]

    def box(height: int, block: str) -> Box:
        miner = block.partition(",")[0]
        shared = all(block in chain for chain in every_chain)
        return Box(f"#{height}", miner, GRAY if shared else colors.get(miner, PURPLE))

    panels = []
    previous: dict[str, Sequence[str]] = {}
    for heading, chains in moments.items():
        rows = []
        for node, blocks in chains.items():
            old = list(enumerate(previous.get(node, ()), 1))
            if lost := sum(block not in blocks for _, block in old):
                boxes = [replace(box(height, block), solid=block in blocks) for height, block in old]
                rows.append(Row(f"{node}'s old chain", f"{lost} blocks discarded", boxes))
            rows.append(Row(f"{node}'s chain", f"{len(blocks)} blocks", [box(*pair) for pair in enumerate(blocks, 1)]))
            previous[node] = blocks
        panels.append(Panel(heading, rows))
    legend = "Each block shows its position and its miner. Gray blocks precede the fork."
    return box_rows(panels, "The chain of each miner", legend)


def _names(n: int) -> list[str]:
    return [f"n{number}" for number in range(1, n + 1)]


def _start_broadcast(correct: type[Node], n: int, faulty: Mapping[str, type[Node]], seed: int) -> Simulation:
    class Sender(correct):  # type: ignore[misc, valid-type]
        def start(self) -> None:
            super().start()
            self.send_to_all(Initial(VALUES[0]))

    nodes = {**dict.fromkeys(_names(n), correct), SENDER: Sender, **faulty}
    return Simulation(nodes, seed=seed, latency=LATENCY, watch=("delivered",))


def _finish_broadcast(world: Simulation, faulty: Mapping[str, type[Node]]) -> dict[str, str | None]:
    """Run until no messages are in flight, and return the value that each correct node has delivered."""
    for _ in range(ROUNDS):
        if len(world.trace) < MAX_EVENTS_PER_LINK * len(world.nodes) ** 2:
            world.wait(LATENCY[0])
    return {node: world.state(node)["delivered"] for node in world.nodes if node not in faulty}


class _Attack(NamedTuple):
    """The faulty nodes of an attack, and the values that the others may all deliver."""

    name: str
    faulty: dict[str, type[Node]]
    allowed: set[str | None]


def _attacks(f: int) -> list[_Attack]:
    """Return the attacks of f liars among 3f + 1 nodes."""
    names = _names(3 * f + 1)
    with_sender, without_sender = names[:f], names[-f:]
    favorite, *rest = names[f:]
    initial, echo, ready = Initial("B2"), Echo("B2"), Ready("B2")
    rumor = liar(**{node: [Ready("C4")] * len(names) for node in names[:-f]})

    # Both scripts make f + 1 correct nodes echo, so a node has a quorum of echoes only if the liars echo to it too.
    enough_ready: dict[str, list[Message]] = {node: [initial, echo] for node in rest[:f]}
    enough_ready[favorite] = [initial, echo, ready]
    too_few_ready = {**enough_ready, rest[0]: [initial]}

    class Turncoat(liar(**too_few_ready)):  # type: ignore[misc]
        @on(Initial, Echo, Ready)
        def ignore(self, message: Message, sender: str) -> None:
            if isinstance(message, Ready) and sender == favorite:
                for node in rest:
                    self.send(node, Ready("C4"))

    return [
        _Attack("the liars stay silent", dict.fromkeys(without_sender, liar()), {"B2"}),
        _Attack("the liars send Ready for a false value", dict.fromkeys(without_sender, rumor), {"B2"}),
        _Attack(LEFT_BEHIND, dict.fromkeys(with_sender, liar(**enough_ready)), {"B2"}),
        _Attack("the liars tempt one node to deliver too early", dict.fromkeys(with_sender, Turncoat), {"B2", None}),
    ]


def _first_failure(correct: type[Node], attack: _Attack) -> Outcome | None:
    return first_unsolved(_simulate_attack(correct, attack, seed) for seed in range(SEEDS))


def _simulate_attack(correct: type[Node], attack: _Attack, seed: int) -> Outcome:
    n = 3 * len(attack.faulty) + 1
    return simulate(partial(_start_broadcast, correct, n, attack.faulty, seed), partial(_judge_attack, attack))


def _judge_attack(attack: _Attack, world: Simulation) -> CheckResult:
    delivered = _finish_broadcast(world, attack.faulty)
    liars = list(attack.faulty)
    setting = (
        f"In this run, {attack.name}. There are {len(world.nodes)} nodes, f is {len(liars)}, "
        f"and {join_names(liars)} {'lie' if liars[1:] else 'lies'}."
    )
    sends = world.trace.filter(kinds=["send"], types=[Ready])
    readies = [send for send in sends if send.src in delivered and send.dst in delivered and send.src != send.dst]
    result = _repeated_ready(readies, world.trace)
    if result is None:
        result = _wrong_boards(attack, delivered, readies, world.trace)
    if result is not None:
        return replace(result, headline=f"{result.headline}\n{setting}")
    solved = holds(f"The boards agreed in all four attacks, on both four and seven nodes.\n{setting}")
    return replace(solved, about=tuple(send for send in readies if world.nodes[-1] in (send.src, send.dst))[::-1])


def _repeated_ready(readies: Sequence[Event], trace: Trace) -> CheckResult | None:
    first: dict[tuple[str, str], Event] = {}
    for send in readies:
        if (earlier := first.setdefault((send.src, send.dst), send)) is not send:
            headline = f"{send.src} sent `Ready` to {send.dst} twice, but a node should send it only once."
            trigger = next(event for event in trace if event.id == send.cause)
            return broken(headline, about=[trigger, send, earlier])
    return None


def _wrong_boards(
    attack: _Attack, delivered: Mapping[str, str | None], readies: Sequence[Event], trace: Trace
) -> CheckResult | None:
    """Describe what the boards show at the end, unless they all show a value that the attack allows."""
    boards: dict[str | None, list[str]] = {}
    for node, value in delivered.items():
        boards.setdefault(value, []).append(node)
    if len(boards) == 1 and boards.keys() <= attack.allowed:
        return None
    shown = ", but ".join(f"{join_names(nodes)} delivered {value or 'nothing'}" for value, nodes in boards.items())
    gate = VALUES[0]
    if rumor := next((send for send in readies if send.body["value"] != gate), None):
        headline = f"{shown}. {rumor.src} should not have joined the liars' rumor about {rumor.body['value']}."
        return broken(headline, about=_readies_received(trace, rumor.src, until=rumor))
    changes = [event for event in trace.filter(kinds=["change"]) if gate in event.detail]
    if changes and (None in attack.allowed or None not in boards):
        headline = f"{shown}. A node should deliver only when all the others are certain to follow."
        return broken(headline, about=[changes[0], *_readies_received(trace, changes[0].node, until=changes[0])])
    blank = boards.get(None, list(delivered))[-1]
    return broken(f"{shown}. Every correct node should have delivered {gate}.", about=_readies_received(trace, blank))


def _readies_received(trace: Trace, node: str, until: Event | None = None) -> list[Event]:
    """Return the arrivals of `Ready` at a node, latest first."""
    events = trace.events[: trace.events.index(until)] if until else trace.events
    return [event for event in reversed(events) if (event.kind, event.node, event.type) == ("deliver", node, "Ready")]


def _no_conflict(view: View) -> bool:
    """No two correct nodes deliver different values."""
    return len({view.state(node)["delivered"] for node in view.nodes if node != SENDER} - {None}) <= 1
