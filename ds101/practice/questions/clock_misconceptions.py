"""The misconceptions about the space-time diagrams of clocks.py."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from operator import eq, le

from ds101.practice.misconception import Misconception
from ds101.practice.question import NONE, subset
from ds101.practice.questions.clocks import EVENTS, NODES, Execution


def _drawn_above(run: Execution, event: str) -> tuple[int, ...]:
    return tuple(sum(other <= event for other in run.events_of(node)) for node in NODES)


def _lamport_without_tick(run: Execution, event: str) -> int:
    """Return the greatest number of sends on any happens-before chain that ends at the event."""
    is_send = any(send == event for send, _ in run.messages)
    return is_send + max((_lamport_without_tick(run, earlier) for earlier in run.past[event]), default=0)


def _vector_of_direct_messages(run: Execution, event: str) -> tuple[int, ...]:
    heard = [send for send, receipt in run.messages if run.node[receipt] == run.node[event] and receipt <= event]
    return tuple(
        max((run.events_of(node).index(known) + 1 for known in (*heard, event) if run.node[known] == node), default=0)
        for node in NODES
    )


def _vector_of_sends(run: Execution, event: str) -> tuple[int, ...]:
    return tuple(sum(send in known for send, _ in run.messages) for known in run.known(event))


def _elsewhere(run: Execution, event: str) -> set[str]:
    return {other for other in EVENTS if run.node[other] != run.node[event]}


def _cuts_where(allows: Callable[[bool, bool], bool], run: Execution, cuts: Mapping[str, Sequence[str]]) -> str:
    """Select the cuts in which every message satisfies `allows(send is included, receipt is included)`."""

    def includes(cut: Sequence[str], event: str) -> bool:
        return event <= cut[NODES.index(run.node[event])]

    return subset([
        name for name, cut in cuts.items()
        if all(allows(includes(cut, send), includes(cut, receipt)) for send, receipt in run.messages)
    ])  # fmt: skip


LAMPORT = (
    Misconception(
        "A clock counts only its own node's events.", lambda run, event: run.events_of(run.node[event]).index(event) + 1
    ),
    Misconception("A receipt takes the maximum without adding 1.", _lamport_without_tick),
    Misconception("A timestamp counts all events that happened before.", lambda run, event: len(run.past[event]) + 1),
)
VECTOR = (
    Misconception("A node knows of every event that is earlier in real time.", _drawn_above),
    Misconception("A message carries only its sender's own entry.", _vector_of_direct_messages),
    Misconception("A receipt does not advance the node's own entry.", _vector_of_sends),
)
CONCURRENT = (
    Misconception("All events on other nodes are concurrent.", lambda run, event: len(_elsewhere(run, event))),
    Misconception(
        "An event on another node is concurrent unless it happened before this one.",
        lambda run, event: len(_elsewhere(run, event) - set(run.past[event])),
    ),
    Misconception(
        "Concurrent means at about the same real time.",
        lambda run, event: sum(abs(EVENTS.index(other) - EVENTS.index(event)) == 1 for other in _elsewhere(run, event)),
    ),
)
CUTS = (
    Misconception("A message in flight makes a cut inconsistent.", partial(_cuts_where, eq), NONE),
    Misconception("A cut must include the receipt of every send, but not the reverse.", partial(_cuts_where, le)),
    Misconception("A consistent cut must be a single moment in real time.", lambda run, cuts: NONE, NONE),
)
