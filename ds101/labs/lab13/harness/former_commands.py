"""A command that only the replay lines of earlier releases contain. No current trial sends it.

It makes a node's election timer expire, and makes the other nodes forget their leader. That has no effect on a timer
that runs freely and tests a flag, so the adversary chooses a leader by postponing the other nodes' timers instead. The
behavior here must not change, or those lines would replay other runs.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ds101.labs.lab12.given import ElectionTimeout, HeartbeatDue, RequestVote
from ds101.labs.lab13.harness.peers import Done
from ds101.labs.lab13.harness.responder import is_own
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation.simulated_node import SimulatedNode
from ds101.units import Seconds


class ExpireElectionTimer(Message):
    """A command that makes a node's election timer fire now if it is set, as if heartbeats had been lost."""

    __ds101_shown_as__ = ("expire the election timer",)


def with_expiry(part: type[Node]) -> type[Node]:
    """Return a subclass that obeys `ExpireElectionTimer` in a simulation."""

    @on(ExpireElectionTimer)
    def expire(self: Any, _: ExpireElectionTimer, client: str) -> None:
        node = self._context
        if isinstance(node, SimulatedNode) and _reschedule(node, _is_election_timer, 0.0):
            node.network.queue.at(node.network.queue.now, _clear_the_way, node, node.network.record.count)
        self.send(client, Done())

    return type(part.__name__, (part,), {"_expire_election_timer": expire, "__module__": part.__module__})


def _clear_the_way(candidate: Any, since: int) -> None:
    """Make the other nodes forget their leader. This runs right after the candidate's timer has fired."""
    network, now = candidate.network, candidate.network.queue.now
    others = [node for node in network.machines.values() if node is not candidate and node.alive]
    sent = {event.type for event in network.record.since(since) if event.kind == "send"} - {Done.__name__}
    if sent and RequestVote.__name__ not in sent:  # With pre-vote, a timeout whose messages are lost changes no term.
        for node in others:
            _reschedule(node, _is_election_timer, 0.0)
            _reschedule(node, lambda timer: isinstance(timer, HeartbeatDue), node.node_class.HEARTBEAT_INTERVAL)
    network.queue.at(now, _end_leases, candidate, others, network.record.count)


def _end_leases(candidate: SimulatedNode, others: list[Any], since: int) -> None:
    """Advance the nodes' clocks, and fire the timers that the student defined."""
    network = candidate.network
    for node in others:
        node.clock.skew(node.now() - network.queue.now + node.node_class.ELECTION_TIMEOUT[1], 1.0)
        _reschedule(node, is_own, 0.0)
    network.queue.at(network.queue.now, _lose_messages, candidate, since)


def _lose_messages(candidate: Any, since: int) -> None:
    network = candidate.network
    for number, event in enumerate(network.record.since(since), start=since + 1):
        if event.kind == "send" and event.src != candidate.id and event.src in network.machines:
            network.intercept(number, None)


def _is_election_timer(timer: Timer) -> bool:
    return isinstance(timer, ElectionTimeout)


def _reschedule(node: SimulatedNode, is_chosen: Callable[[Timer], bool], delay: Seconds) -> bool:
    """Give a new delay to the chosen timers that are set, and return whether there were any."""
    chosen = [(key, armed.timer) for key, armed in node.timers.items() if is_chosen(armed.timer)]
    for key, timer in chosen:
        node.start_timer(key, timer, delay)
    return bool(chosen)
