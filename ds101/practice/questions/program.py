"""One version of a protocol under the model checker: its schedules in words, and whether they break its property."""

import json
from collections import defaultdict
from collections.abc import Iterator
from functools import cached_property
from typing import Any, NamedTuple

from ds101 import Message, Node, Timer, on
from ds101.explorer.invariants.view import View
from ds101.explorer.search_config import SearchConfig
from ds101.explorer.spaces.budgets import UNLIMITED
from ds101.explorer.spaces.space import StateFeatures
from ds101.explorer.spaces.steps import Step
from ds101.explorer.stepper import Position, Rules, Stepper
from ds101.practice.questions.protocols import Protocol
from ds101.world.effects import TimerKey

LENGTH, MAX_DUPLICATES, MAX_REBOOTS = 8, 2, 1
MIN_GROUP_SIZE = 4
REBOOT = "reboot"


class Event(NamedTuple):
    """One step of a schedule. Its `kind` is REBOOT, or the type of its message or timer."""

    words: str
    kind: str
    is_delivery: bool = False


Schedule = tuple[Event, ...]


class Group(NamedTuple):
    """Schedules that have the same number of steps of each kind, and the same number of duplicates."""

    safe: list[Schedule]
    breaking: list[Schedule]


def without_duplicates(schedule: Schedule) -> Schedule:
    """Return the schedule without the deliveries that repeat an earlier one."""
    return tuple(event for step, event in enumerate(schedule) if not (event.is_delivery and event in schedule[:step]))


class Program:
    """The executable form of the code that a question prints."""

    def __init__(self, protocol: Protocol, code: str) -> None:
        self.protocol, self.code = protocol, code
        namespace: dict[str, Any] = {"__name__": __name__, "Message": Message, "Node": Node, "Timer": Timer, "on": on}
        exec(code, namespace)
        self.nodes = {name: namespace[kind] for name, kind in protocol.nodes.items()}
        # `replay` is too slow for thousands of schedules, and has no step for a message that its receiver ignores.
        rules = Rules(
            SearchConfig(self.nodes, {}, "set"),
            UNLIMITED,
            StateFeatures(late_messages=False),  # In these questions, a crash discards the node's incoming messages.
            reboot=frozenset(protocol.rebooting),
            crashes_in_handlers=False,  # Such a crash is hard to describe on paper.
        )
        self._stepper = Stepper(rules)
        self._moves: dict[Position, dict[Event, Position]] = {}

    @cached_property
    def groups(self) -> list[Group]:
        """The groups that have several schedules of both sorts, so that counting steps reveals no answer."""
        groups: dict[object, Group] = defaultdict(lambda: Group([], []))
        for schedule, breaks in self._schedules((), self._stepper.first, 0, 0, broken=False):
            group = groups[len(without_duplicates(schedule)), *sorted(event.kind for event in schedule)]
            (group.breaking if breaks else group.safe).append(schedule)
        return [group for group in groups.values() if min(map(len, group)) >= MIN_GROUP_SIZE]

    def views(self, schedule: Schedule) -> list[View]:
        """Return the state at the start of a schedule and after each step."""
        positions = [self._stepper.first]
        for event in schedule:
            positions.append(self._moves_from(positions[-1])[event])
        return [self._view(position) for position in positions]

    def breaks(self, schedule: Schedule) -> bool:
        """Return whether the property is false after some step. Impossible steps do nothing."""
        position = self._stepper.first
        for event in schedule:
            position = self._moves_from(position).get(event, position)
            if not self._holds(position):
                return True
        return False

    def _view(self, position: Position) -> View:
        return View(self._stepper.reader, position.state)

    def _holds(self, position: Position) -> bool:
        return self.protocol.holds(self._view(position))

    def _schedules(
        self, prefix: Schedule, position: Position, duplicates: int, reboots: int, *, broken: bool
    ) -> Iterator[tuple[Schedule, bool]]:
        """Yield each schedule that starts with `prefix` and has a fault, and whether it breaks the property."""
        if duplicates > MAX_DUPLICATES or reboots > MAX_REBOOTS:
            return
        broken = broken or not self._holds(position)
        if len(prefix) == LENGTH:
            if duplicates or reboots:
                yield prefix, broken
            return
        for event, after in self._moves_from(position).items():
            is_duplicate = event.is_delivery and event in prefix
            is_reboot = event.kind == REBOOT
            # A reboot at either end cannot matter, so it would mark a schedule as safe.
            if not (is_reboot and len(prefix) in (0, LENGTH - 1)):
                yield from self._schedules(
                    (*prefix, event), after, duplicates + is_duplicate, reboots + is_reboot, broken=broken
                )

    def _moves_from(self, position: Position) -> dict[Event, Position]:
        """Return the possible events, with the positions after them."""
        if position not in self._moves:
            # Sorting keeps a seed's questions independent of the order in which the model checker finds moves.
            self._moves[position] = dict(sorted(self._find_moves(position)))
        return self._moves[position]

    def _find_moves(self, position: Position) -> Iterator[tuple[Event, Position]]:
        for move in self._stepper.moves(position):
            assert not move.failure, move.failure
            if event := self._event_of(move.step):
                yield event, move.after

    def _event_of(self, step: Step) -> Event | None:
        """Describe a step, or return None for a kind of step that a question does not use, such as a partition."""
        space = self._stepper.space
        node = space.names[step.position]
        if step.kind == "crash":
            return Event(f"{node} reboots", REBOOT)
        if isinstance(step.event, TimerKey):
            return Event(f"{step.event.type} fires at {node}", step.event.type)
        if step.kind != "deliver":
            return None
        assert isinstance(step.event, int)
        envelope = space.messages.envelopes[step.event]
        # Without the names of its fields, a message fits on one line of the table.
        fields = ", ".join(map(repr, json.loads(envelope.body).values()))
        words = f"{node} receives {envelope.type}({fields}) from {envelope.src}"
        return Event(words, envelope.type, is_delivery=True)
