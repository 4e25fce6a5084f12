"""A reference model of the controller.

A request that was interrupted by a crash may or may not have taken effect. The model therefore keeps every state that
the controller could be in, and each reply rules some of them out.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ds101.labs.lab08.given import CONTROLLER, FIRST, Configuration, Join, Leave
from ds101.trace import Event
from ds101.trials import Run


class _State(NamedTuple):
    members: tuple[str, ...]
    changes: tuple[tuple[str, str], ...] = ()  # The servers that have "joined" or "left" since the previous reply.

    def after(self, request: Event) -> _State:
        server = request.body["server"]
        if request.type == Join.__name__ and server not in self.members:
            return _State(tuple(sorted((*self.members, server))), (*self.changes, (server, "joined")))
        if request.type == Leave.__name__ and server in self.members and len(self.members) > 1:
            return _State(tuple(name for name in self.members if name != server), (*self.changes, (server, "left")))
        return self

    def describe(self) -> str:
        return " and ".join(map(" ".join, self.changes)) or "no server joined or left"


class Reply(NamedTuple):
    """The number in one reply of the controller, and how it violates each rule. An empty string means no violation."""

    number: int
    numbering: str
    balance: str
    movement: str


def replies(run: Run) -> Iterator[Reply]:
    """Check each configuration that the controller sent."""
    shards = run.settings["SHARDS"]
    previous, states = Configuration(0, [FIRST] * shards), {_State((FIRST,))}
    unanswered: list[Event] = []
    for event in run.trace:
        if event.kind == "deliver" and event.type in (Join.__name__, Leave.__name__):
            unanswered.append(event)
        elif event.kind == "crash":
            while unanswered:
                request = unanswered.pop(0)
                states |= {state.after(request) for state in states}
        elif event.kind == "send" and event.src == CONTROLLER and event.type == Configuration.__name__:
            while unanswered:
                request = unanswered.pop(0)
                states = {state.after(request) for state in states}
            current = Configuration(event.body["number"], list(event.body["owners"]))
            candidates, violations = sorted(states), []
            for rule in (_numbering, _balance, _movement):
                consistent = [state for state in candidates if not rule(state, previous, current)]
                violations.append("" if consistent else rule(candidates[0], previous, current))
                candidates = consistent or candidates
            yield Reply(current.number, *violations)
            previous, states = current, {_State(state.members) for state in candidates}


def _numbering(state: _State, previous: Configuration, current: Configuration) -> str:
    if current.number != (expected := previous.number + len(state.changes)):
        return (
            f"After configuration {previous.number}, {state.describe()}, "
            f"so the number should be {expected}, but it is {current.number}."
        )
    if not state.changes and current.owners != previous.owners:
        return f"Configuration {current.number} was first {previous.owners} and then {current.owners}."
    return ""


def _balance(state: _State, previous: Configuration, current: Configuration) -> str:
    owners: Sequence[str] = current.owners
    if len(owners) != len(previous.owners):
        return f"There are {len(previous.owners)} shards, but configuration {current.number} has {len(owners)} owners."
    for shard, owner in enumerate(owners):
        if owner not in state.members:
            members = ", ".join(state.members)
            return f"Configuration {current.number} assigns shard {shard} to {owner}, but the members are {members}."
    most, least = max(state.members, key=owners.count), min(state.members, key=owners.count)
    if owners.count(most) > owners.count(least) + 1:
        return (
            f"In configuration {current.number}, {most} has {owners.count(most)} shards "
            f"and {least} has {owners.count(least)}."
        )
    return ""


def _movement(state: _State, previous: Configuration, current: Configuration) -> str:
    for shard, (old, new) in enumerate(zip(previous.owners, current.owners, strict=False)):
        if not _may_move(old, new, state.changes):
            return f"Shard {shard} moved from {old} to {new} when {state.describe()}."
    return ""


def _may_move(old: str, new: str, changes: Sequence[tuple[str, str]]) -> bool:
    """Return whether these changes can take a shard from one server to another, possibly by way of a third."""
    possible_owners = {old}
    for server, change in changes:
        if change == "joined":
            possible_owners.add(server)
        elif server in possible_owners:
            return True
    return new in possible_owners
