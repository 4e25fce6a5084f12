"""Questions about a space-time diagram. The run is simulated, and its trace supplies the happens-before relation."""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import permutations, product

from ds101 import Message, Node, Simulation, Timer, on
from ds101.practice.figure import Figure
from ds101.practice.misconception import Screen
from ds101.practice.question import Part, Question, listed, subset, subsets
from ds101.practice.randomness import Dice

NODES = ("Ada", "Ben", "Cy")
EVENTS = "abcdefghij"  # The nth event takes place at second n + 1.
RADIUS = 9
SETTING = (
    "Three nodes exchange messages. Time runs downward, each circle is an event, and each arrow is a message from its "
    "send to its receipt. An arrow that only crosses a node's line is not delivered to that node."
)


class Note(Message):
    """A message in the diagram."""


class Plan(Message):
    """An instruction to send a `Note` later."""

    receiver: str
    after: float


class Due(Timer):
    """It is time to send a `Note`."""

    receiver: str


class Sender(Node):
    """A node that sends the notes that it was instructed to send."""

    @on(Plan)
    def plan(self, plan: Plan, _: str) -> None:
        self.set_timer(Due(plan.receiver), after=plan.after)

    @on(Due)
    def due(self, due: Due) -> None:
        self.send(due.receiver, Note())

    @on(Note)
    def receive(self, note: Note, sender: str) -> None:
        """Do nothing: only the trace matters."""


@dataclass(frozen=True)
class Execution:
    """Each event's node, the (send, receipt) pairs, and the events that happened before each event."""

    node: dict[str, str]
    messages: list[tuple[str, str]]
    past: dict[str, list[str]]

    def events_of(self, node: str) -> list[str]:
        return [event for event in EVENTS if self.node[event] == node]

    def longest_chain(self, event: str) -> list[str]:
        """Return a longest happens-before chain that ends at the event. Its length is the Lamport timestamp."""
        chains: dict[str, list[str]] = {}
        for current in EVENTS:
            chains[current] = [*max((chains[earlier] for earlier in self.past[current]), key=len, default=[]), current]
        return chains[event]

    def known(self, event: str) -> list[list[str]]:
        """Return, for each node, its events up to and including this one."""
        return [[known for known in (*self.past[event], event) if self.node[known] == node] for node in NODES]

    def figure(self) -> Figure:
        lanes = " ".join(f"The events of {node} are {listed(self.events_of(node))}." for node in NODES)
        arrows = listed(f"from {send} to {receipt}" for send, receipt in self.messages)
        figure = Figure(480, 265, f"A space-time diagram. {lanes} Messages go {arrows}.")
        x = dict(zip(NODES, (60, 240, 420), strict=True))
        place = {event: (x[self.node[event]], 38 + 23 * row) for row, event in enumerate(EVENTS)}
        for node in NODES:
            figure.text((x[node], 10), node)
            figure.line((x[node], 21), (x[node], 262))
        for send, receipt in self.messages:
            figure.arrow(place[send], place[receipt], RADIUS + 1)
        for event in EVENTS:
            figure.circle(place[event], RADIUS)
            figure.text(place[event], event)
        return figure


def _random_run(dice: Dice) -> Execution:
    """Simulate five messages, each on a different link."""
    while True:
        links, rows = dice.sample(permutations(NODES, 2), 5), dice.shuffled(range(len(EVENTS)))
        times = [sorted(rows[index : index + 2]) for index in range(0, len(rows), 2)]
        plan = list(zip(links, times, strict=True))
        middle = [row for link, pair in plan for node, row in zip(link, pair, strict=True) if node == NODES[1]]
        crossings = [sum(pair) / 2 for link, pair in plan if NODES[1] not in link]
        # An arrow must not touch an event that it only passes.
        is_clear = all(abs(row - crossing) >= 1 for row in middle for crossing in crossings)
        if is_clear and all(received - sent <= 5 for sent, received in times):
            break
    with Simulation(dict.fromkeys(NODES, Sender), latency=0.001) as world:
        for (sender, receiver), (sent, received) in plan:
            world.link(sender, receiver, delay=received - sent, one_way=True)
            world.send(sender, Plan(receiver, sent + 1.0))
        world.wait(len(EVENTS) + 1)
    trace = world.trace
    events = dict(zip(EVENTS, trace.filter(types=[Note], kinds=["send", "deliver"]), strict=True))
    return Execution(
        {name: event.node for name, event in events.items()},
        sorted((EVENTS[sent], EVENTS[received]) for sent, received in times),
        {
            name: [earlier for earlier in EVENTS[:row] if trace.happened_before(events[earlier], events[name])]
            for row, name in enumerate(EVENTS)
        },
    )


def lamport_clock(dice: Dice, screen: Screen) -> Question:
    """Ask for the Lamport timestamp of a late event that depends on all three nodes."""
    timestamp = dice.between(4, 7)
    while True:
        run = _random_run(dice)
        events = [e for e in EVENTS[-3:] if len(run.longest_chain(e)) == timestamp and all(run.known(e))]
        if events := [e for e in events if screen.passes(timestamp, run, e)]:
            break
    event = dice.choice(events)
    return Question(
        f"{SETTING} Each node has a Lamport clock that starts at 0 and advances by 1 at each event, so a node that "
        "begins with a send gives it timestamp 1.",
        f"What is the Lamport timestamp of event {event}?",
        timestamp,
        [
            "A send adds 1 to the clock. A receipt takes the maximum of the clock and the message's timestamp, and "
            "then adds 1.",
            f"The timestamps are {listed(f'{name} = {len(run.longest_chain(name))}' for name in EVENTS)}.",
            f"As a check, a longest chain that ends at {event} is {' → '.join(run.longest_chain(event))}.",
        ],
        figure=run.figure(),
        mistakes=screen.answers(run, event),
        parts=[Part(f"Timestamp of {event}")],
    )


def vector_clock(dice: Dice, screen: Screen) -> Question:
    """Ask for the vector timestamp of an event that knows of every node, but not of every earlier event."""
    while True:
        run = _random_run(dice)
        events = [e for e in EVENTS[-3:] if all(run.known(e)) and 4 <= len(run.past[e]) < EVENTS.index(e)]
        if events := [e for e in events if screen.passes(tuple(map(len, run.known(e))), run, e)]:
            break
    event = dice.choice(events)
    return Question(
        f"{SETTING} Each node has a vector clock that starts at [0, 0, 0], and advances its own entry by 1 at each "
        "send and each receipt.",
        f"What is the vector timestamp of event {event}? Give it in the form [Ada, Ben, Cy].",
        tuple(map(len, run.known(event))),
        [
            f"Each entry counts that node's events that happened before {event}, including {event} itself. Follow the "
            "lines and arrows backward to find them.",
            *(f"{node}: {listed(known)} ({len(known)})." for node, known in zip(NODES, run.known(event), strict=True)),
        ],
        figure=run.figure(),
        mistakes=screen.answers(run, event),
        parts=[Part(f"Entry for {node}") for node in NODES],
    )


def concurrent_events(dice: Dice, screen: Screen) -> Question:
    """Ask how many events are concurrent with one in the middle of the run."""
    count = dice.between(2, 6)
    while True:
        run, event = _random_run(dice), dice.choice(EVENTS[3:7])
        past, future = run.past[event], [later for later in EVENTS if event in run.past[later]]
        concurrent = [other for other in EVENTS if other not in (*past, event, *future)]
        if len(concurrent) == count and past and future and screen.passes(count, run, event):
            break
    return Question(
        SETTING,
        f"How many of the other nine events are concurrent with event {event}?",
        count,
        [
            f"Following lines and arrows backward, {listed(past)} happened before {event}.",
            f"Following them forward, {event} happened before {listed(future)}.",
            f"The remaining events, {listed(concurrent)}, are concurrent with {event}.",
        ],
        figure=run.figure(),
        mistakes=screen.answers(run, event),
        parts=[Part(f"Concurrent with {event}", "events")],
    )


def _missing(run: Execution, last_events: Sequence[str]) -> list[tuple[str, str]]:
    """Return the messages whose receipt is in the cut although their send is not."""
    included = {event for event in EVENTS if event <= last_events[NODES.index(run.node[event])]}
    return [(send, receipt) for send, receipt in run.messages if receipt in included and send not in included]


def consistent_cut(dice: Dice, screen: Screen) -> Question:
    """Ask which of three cuts are consistent. An inconsistent cut has exactly one offending message."""
    names, consistent = ("X", "Y", "Z"), [dice.flip() for _ in range(3)]
    while True:
        run = _random_run(dice)
        # A cut that is a horizontal line is obviously consistent, so each cut must skip an event.
        slanted = [
            cut
            for cut in dice.shuffled(list(product(*map(run.events_of, NODES))))
            if any(cut[NODES.index(run.node[event])] < event < max(cut) for event in EVENTS)
        ]
        good, bad = ([cut for cut in slanted if len(_missing(run, cut)) == count] for count in (0, 1))
        if min(len(good), len(bad)) < 3:
            continue
        cuts = {name: (good if wanted else bad).pop() for name, wanted in zip(names, consistent, strict=True)}
        answer = subset([name for name, cut in cuts.items() if not _missing(run, cut)])
        if screen.passes(answer, run, cuts):
            break
    worked = ["A cut is consistent if it includes the send of every message whose receipt it includes."]
    for name, cut in cuts.items():
        reasons = [f"it includes the receipt {receipt} but not the send {send}" for send, receipt in _missing(run, cut)]
        worked.append(f"{name} is inconsistent: {reasons[0]}." if reasons else f"{name} is consistent.")
    return Question(
        f"{SETTING} The table defines three cuts. On each node, a cut includes the listed event and all earlier ones.",
        "Which of the cuts are consistent?",
        answer,
        worked,
        subsets(names),
        [("Cut", *NODES), *((name, *cut) for name, cut in cuts.items())],
        run.figure(),
        screen.answers(run, cuts),
    )
