"""The check of chapter 06's exercise, in which the reader makes the departure board eventually consistent.

The check only acts as a client, so any messages and attributes will do. It simulates instead of searching, because a
correct board may count its retries, and then has infinitely many states.
"""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ds101.checks.result import CheckResult, broken, holds
from ds101.draw import picture_of
from ds101.errors import Timeout
from ds101.event import base_name
from ds101.examples.board import Gate, Read, Write, Written
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, simulate
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.trace import Trace
from ds101.units import Seconds

LEADER = "n1"
WRITER, READER = "ada", "bob"
MINUTE, TEN_HOURS = 60, 36_000
REPLY_TIMEOUT = 10
MAX_EVENTS = 100_000
ROUNDS, ROUND_STEPS = 20, 200  # After a partition, the reads must become right within this many rounds...
STABLE_ROUNDS = 3  # ...and stay right for this many.
SHOWN_MESSAGES = 2  # The number of messages between nodes that the diagram shows after each request or fault.
_HINT = "Which message could tell a follower about the write after the partition has healed?"


class Outage(NamedTuple):
    """A partition that cuts off some followers while Ada writes some gates. See `_advance` for its length."""

    followers: tuple[str, ...]
    gates: tuple[str, ...]
    seconds: Seconds = 1
    steps: int = ROUND_STEPS
    has_late_replies: bool = False  # The followers' replies to an earlier update arrive after these writes.


# Each run has a number of nodes and a series of partitions. The first is the chapter's run.
RUNS = (
    (2, [Outage(("n2",), ("B2",))]),
    (3, [Outage(("n3",), ("D4", "C3")), Outage(("n2", "n3"), ("A1",))]),
    (2, [Outage(("n2",), ("C3",), has_late_replies=True)]),
    (2, [Outage(("n2",), ("B2",), seconds=TEN_HOURS, steps=7_000)]),
)


class _WrongReplyError(Exception):
    """A client got no reply, or the wrong one."""


class _StaleGateError(Exception):
    """A node still returns an old gate long after a partition."""


def converges(board: type[Node]) -> Outcome:
    """Check that every node keeps replying during a partition, and eventually returns the latest gate.

    Args:
        board: The node class. Clients send their writes to n1.
    """
    create = partial(Simulation, board, seed=1, latency=0.01, most_events=MAX_EVENTS)
    trials = (simulate(partial(create, n=size), partial(_survive, outages), Traffic.ANY) for size, outages in RUNS)
    return first_unsolved(trials) or simulate(partial(create, n=2), _catch_up, Traffic.ANY)


def _survive(outages: Sequence[Outage], world: Simulation) -> CheckResult:
    try:
        for outage in outages:
            _write_during(outage, world)
            _await_gate(outage.gates[-1], world)
    except _StaleGateError as problem:
        # The given handler that returned the old gate is correct, so the card begins with the reader's own code.
        timers = world.trace.filter(kinds=["fire"]).events[-1:]
        own_event = timers or world.trace.filter(kinds=["start"], nodes=[LEADER]).events[:1]
        lost = world.trace.filter(kinds=["drop"]).events[-1:]
        last_write = world.history.of(WRITER)[-1]
        return replace(broken(str(problem), about=[*own_event, world.history[-1], last_write, *lost]), hint=_HINT)
    except _WrongReplyError as problem:
        call = world.history[-1]
        return broken(str(problem), about=call if call.outcome == "ok" else world.trace.filter(kinds=["invoke"])[-1])
    return holds()


def _catch_up(world: Simulation) -> CheckResult:
    """Repeat the chapter's run, but end it as soon as n2 has the new gate, to keep its picture short."""
    world.partition([LEADER], ["n2"])
    _write("B2", world)
    world.heal()
    for _ in range(ROUNDS):
        _advance(world, MINUTE, steps=1)
        if _read("n2", world) == "B2":
            break
    return holds("The nodes kept replying during every partition, and all returned the latest gate after it healed.")


def _write_during(outage: Outage, world: Simulation) -> None:
    """Partition the network, write at the leader, read at every node, and heal the partition."""
    delays = []
    if outage.has_late_replies:
        delays = [world.hold_back(follower, LEADER, one_way=True) for follower in outage.followers]
        _write("B2", world)
        world.wait(0.05)
    others = [node for node in world.nodes if node not in outage.followers]
    world.partition(others, outage.followers, one_way=outage.has_late_replies)
    for gate in outage.gates:
        _write(gate, world)
    for delay in delays:
        delay.end()
    _advance(world, outage.seconds, outage.steps)
    for node in world.nodes:
        _read(node, world)
    if outage.seconds == TEN_HOURS:  # Also outlast a timer that is set for even later.
        _advance(world, outage.seconds, ROUND_STEPS)
    world.heal()


def _await_gate(latest: str, world: Simulation) -> None:
    """Keep reading at every node until all of them have returned the latest gate several times in a row."""
    streak, stale_node, problem = 0, "", ""
    for _ in range(ROUNDS):
        _advance(world, MINUTE, ROUND_STEPS)
        streak += 1
        for node in world.nodes:
            gate = _read(node, world)
            if gate != latest:
                streak, stale_node = 0, node
                problem = f"Ada last wrote {latest}, but {node} returns {gate} long after the partition has healed."
        if streak == STABLE_ROUNDS:
            return
    _read(stale_node, world)  # The diagram shows the last read.
    raise _StaleGateError(problem)


def _advance(world: Simulation, seconds: Seconds, steps: int) -> None:
    """Run until the time or the steps are used up.

    The limit on steps keeps a fast timer cheap. The first step runs however late it is due, so a slow timer fires too.
    """
    deadline = world.now + seconds
    for _ in range(steps):
        world.step(until=deadline)
        if world.now >= deadline:
            return


def _write(gate: str, world: Simulation) -> None:
    reply = _call(WRITER, LEADER, Write(gate), world)
    if not isinstance(reply, Written):
        raise _WrongReplyError(f"{LEADER} replied to a write with {reply!r} instead of Written().")


def _read(node: str, world: Simulation) -> str:
    reply = _call(READER, node, Read(), world)
    if not isinstance(reply, Gate):
        raise _WrongReplyError(f"{node} replied to a read with {reply!r} instead of a Gate.")
    return reply.gate


def _call(client: str, node: str, request: Message, world: Simulation) -> object:
    try:
        return world.client(client).call(node, request, timeout=REPLY_TIMEOUT)
    except Timeout:
        raise _WrongReplyError(f"{node} did not reply to {request!r} within {REPLY_TIMEOUT} seconds.") from None


def _failure(problem: str, trace: Trace) -> CheckResult:
    """Report a run, with a diagram of its partitions, its writes, its last read, and a few messages after each."""
    last_read = [send.src for send in trace.filter(kinds=["send"]) if send.node == READER][-1:]
    shown, room, omitted = set(), SHOWN_MESSAGES, 0
    for event in trace:
        ends = {event.src, event.dst}
        if event.kind in ("partition", "heal"):
            shown.add(event.id)
            room = SHOWN_MESSAGES
        elif event.kind != "send":
            if event.src and event.cause in shown:  # This is the delivery or the loss of a message.
                shown.add(event.id)
        elif {WRITER, READER}.isdisjoint(map(base_name, ends)):
            if room:
                shown.add(event.id)
                room -= 1
            else:
                omitted += 1
        elif WRITER in map(base_name, ends) or ends.intersection(last_read):
            shown.add(event.id)
            room = SHOWN_MESSAGES
    excerpt = trace.with_events(event for event in trace if event.id in shown)
    note = f" The diagram omits {omitted:,} of the messages between nodes." if omitted else ""
    return broken(f"Not solved yet: {problem}{note}", draw=picture_of(excerpt))
