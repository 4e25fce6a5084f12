"""Support for the chapter on consensus: the Paxos value rule, a check for it, and pictures of recorded Raft logs.

>>> value_rule(None, "D7", [Promise(12, 1, "A1"), Promise(12, 11, "B2")])
'B2'
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple

from ds101.checks.result import CheckResult, broken, holds
from ds101.draw.picture import Picture
from ds101.errors import Mistake
from ds101.event import Event
from ds101.examples.box_rows import BLUE, GREEN, ORANGE, PURPLE, Box, Panel, Row, box_rows
from ds101.examples.exercise import Outcome, first_unsolved, simulate
from ds101.history import Call
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.trace import Trace

TERM_COLORS = (BLUE, PURPLE, GREEN, ORANGE)  # The player uses the same colors.


class Promise(NamedTuple):
    """An acceptor's reply in phase 1. `accepted_ballot` is 0 if it has not accepted a proposal."""

    ballot: int
    accepted_ballot: int
    accepted_value: str


def value_rule(proposer: object, own_value: str, promises: Sequence[Promise]) -> str:
    """Return the value that Paxos allows a proposer to propose. Use this function as its `pick_value` method."""
    latest = max(promises, key=lambda promise: promise.accepted_ballot)
    return latest.accepted_value if latest.accepted_ballot else own_value


_NOTHING, _OLDER, _NEWER = Promise(12, 0, ""), Promise(12, 1, "C4"), Promise(12, 11, "B2")
_OWN_VALUE = "D7"
_CASES = (  # The promises of n1 and n2 for the first ballot of p2.
    (_NOTHING, _NOTHING),
    (_OLDER, _NOTHING),
    (_NOTHING, _OLDER),
    (_OLDER, _NEWER),
    (_NEWER, _OLDER),
    (Promise(12, 1, "B2"), Promise(12, 11, "C4")),
)
_EXAMPLE = (Promise(12, 1, "A1"), _NEWER)  # This is the case in the chapter's picture.


def follows_the_value_rule(proposer: type[Node], acceptor: type[Node], propose: Callable[..., Message]) -> Outcome:
    """Check that a proposer picks the right value in ballots whose acceptors have voted before.

    Args:
        proposer: A subclass of the chapter's proposer.
        acceptor: The chapter's acceptor, which keeps its state in `promised` and `accepted`.
        propose: The chapter's request to a proposer.
    """

    def run_ballot(promises: Sequence[Promise]) -> Outcome:
        first, second = (_having_voted(acceptor, promise) for promise in promises)
        nodes = {"p2": proposer, "n1": first, "n2": second, "n3": acceptor}
        create = partial(Simulation, nodes, seed=1, latency=0.005)
        return simulate(create, partial(_propose, propose(_OWN_VALUE), promises))

    return first_unsolved(map(run_ballot, _CASES)) or run_ballot(_EXAMPLE)


def _having_voted(acceptor: type[Node], promise: Promise) -> type[Node]:
    """Return an acceptor class that starts with the vote that a promise reports."""

    def start(self: Any) -> None:
        self.promised = promise.accepted_ballot
        self.accepted = (promise.accepted_ballot, promise.accepted_value)

    return type(acceptor.__name__, (acceptor,), {"start": start})


def _propose(request: Message, promises: Sequence[Promise], world: Simulation) -> CheckResult:
    world.crash("n3")
    (call,) = world.run({"bob": [Call("p2", request)]})
    if call.outcome != "ok":
        return broken(f"Bob asked p2 for gate {_OWN_VALUE}, but he got no reply.", about=call)
    first, second = (
        f"{promise.accepted_value} from ballot {promise.accepted_ballot}" if promise.accepted_ballot else "no vote"
        for promise in promises
    )
    reports = f"Bob asked for {_OWN_VALUE}. The promise of n1 reported {first}, and that of n2 reported {second}."
    expected = value_rule(None, _OWN_VALUE, promises)
    arrivals = world.trace.filter(types=["Promise"], kinds=["deliver"]).events
    proposals = [event for event in world.trace.filter(types=["Accept"], kinds=["send"]) if event.dst == "n1"]
    about = (*reversed(arrivals), *proposals)  # The handler of the last promise calls `pick_value`.
    if call.reply.value != expected:
        headline = f"p2 proposed `{call.reply.value!r}`, but it should have proposed `{expected!r}`."
        return broken(f"{headline}\n{reports}", about=about)
    headline = f"p2 picked the right value in every ballot, and here it adopts {expected}."
    return replace(holds(f"{headline}\n{reports}"), about=about)


def draw_logs(recording: Trace, steps: Collection[int | str]) -> Picture:
    """Draw each node's Raft log at some steps of a recording.

    Args:
        recording: A trace with one event per node and step. Its detail is a caption. Its body has the number and
            the name of the step (`step` and `name`), the node's `role`, `term` and number of `committed` entries, and
            its `entries` as pairs of a term and a value.
        steps: The names or numbers of the steps to draw.

    Returns:
        A picture with one panel per step.

    Raises:
        Mistake: If the recording has no such step.
    """
    panels = []
    for step in steps:
        events = _reports(recording, step)
        panels.append(Panel(events[0].detail, [_log_row(event) for event in events]))
    legend = "Solid: the node knows that the entry is committed. Dashed: it does not."
    return box_rows(panels, "The Raft log of each node", legend)


def draw_applied(logs: Mapping[str, Sequence[tuple[int, str]]]) -> Picture:
    """Draw the entries that each node applies, given as pairs of a term and a value."""
    rows = [Row(node, "applies", [_entry_box(*entry) for entry in log]) for node, log in logs.items()]
    heading = "The commands that each node applies"
    return box_rows([Panel(heading, rows)], heading)


def select_steps(recording: Trace, first: str, last: str) -> Trace:
    """Return the part of a recording that runs from the beginning of one step to the end of another.

    Times cannot select a step, because the next step often begins at the same instant.

    Args:
        recording: A trace as described for `draw_logs`.
        first: The name of the first step to keep.
        last: The name of the last step to keep.

    Returns:
        A trace that begins with the states in which the preceding step left the nodes.

    Raises:
        Mistake: If the recording has no such step.
    """
    events = list(recording.events)
    end = events.index(_reports(recording, last)[-1]) + 1
    number = _reports(recording, first)[0].body["step"]
    if number == 1:
        return recording.with_events(events[:end])
    states = _reports(recording, number - 1)
    start = events.index(states[0])
    # A player shows a node as crashed only if it has seen the crash.
    crashes = {event.node: event for event in events[:start] if event.kind == "crash"}
    earlier = [replace(crashes[state.node], at=state.at) for state in states if state.body["role"] == "crashed"]
    return recording.with_events(earlier + events[start:end])


def final_log(recording: Trace, node: str) -> str:
    """Return the values in a node's log at the last step of a recording, separated by spaces."""
    last = [event for event in recording if event.node == node][-1]
    return " ".join(value for _, value in last.body["entries"])


def _reports(recording: Trace, step: int | str) -> list[Event]:
    """Return the events that report each node's state at the end of a step, given its name or number."""
    reports = [event for event in recording if step in (event.body.get("step"), event.body.get("name"))]
    if not reports:
        names = dict.fromkeys(event.body.get("name", event.body["step"]) for event in recording if "step" in event.body)
        raise Mistake(f"The recording has no step {step!r}. Choose from: {', '.join(map(repr, names))}.")
    return reports


def _log_row(event: Event) -> Row:
    state = event.body
    boxes = [
        _entry_box(term, value, solid=index <= state["committed"])
        for index, (term, value) in enumerate(state["entries"], start=1)
    ]
    return Row(event.node, f"{state['role']} in term {state['term']}", boxes)


def _entry_box(term: int, value: str, *, solid: bool = True) -> Box:
    return Box(value, f"term {term}", TERM_COLORS[(term - 1) % len(TERM_COLORS)], solid)
