"""Step through a model by hand, one move at a time.

A *step* is one transition of the model checker. A *move* is what a player does with one click: a step, followed by the
steps that would be tedious to choose, such as the restart after a crash or the delivery of a routine reply. A position
is an immutable value, so undoing a move only means returning to an earlier one.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from ds101.explorer.invariants.predicates import MemoizedPredicate, PredicateFunction
from ds101.explorer.invariants.view import StateReader
from ds101.explorer.liveness.fairness import MESSAGE_STEPS, Obligation, obligations_of, unsupported_steps
from ds101.explorer.schedule import LOOP, PathStep, final_state, follow_schedule, has_crash, token
from ds101.explorer.search_config import SearchConfig
from ds101.explorer.spaces.budgets import UNLIMITED, Budgets
from ds101.explorer.spaces.fault_state import Environment
from ds101.explorer.spaces.late_messages import NONE_LATE, Late, late_along
from ds101.explorer.spaces.space import Space, State, StateFeatures
from ds101.explorer.spaces.steps import Step

MAX_STEPS_PER_MOVE = 50  # Two nodes could otherwise exchange instant messages forever.
BUDGET_OF_STEP = {
    "fire": "timers",
    "crash": "crashes",
    "restart": "restarts",
    "give up": "timeouts",
    "partition": "partitions",
    "lose": "drops",
    "duplicate": "duplicates",
}


@dataclass(frozen=True)
class Rules:
    """A model with its properties, as `explore` takes them, and the way in which its steps are grouped into moves.

    Attributes:
        instant: The names of the message types that are delivered as soon as they are sent.
        observers: The nodes that receive every message as soon as it is sent.
        reboot: The nodes that may crash, each of which restarts in the same move. If this is None, any node may
            crash, and its restart is a separate move.
        crashes_in_handlers: Whether a node may crash between two effects of a handler.
    """

    config: SearchConfig
    budgets: Budgets
    features: StateFeatures
    invariants: Mapping[str, PredicateFunction] = field(default_factory=dict)
    goals: Mapping[str, PredicateFunction] = field(default_factory=dict)
    prunes: Mapping[str, PredicateFunction] = field(default_factory=dict)
    eventually: Mapping[str, PredicateFunction] = field(default_factory=dict)
    start: str = ""
    instant: frozenset[str] = frozenset()
    observers: frozenset[str] = frozenset()
    reboot: frozenset[str] | None = None
    crashes_in_handlers: bool = True


class Position(NamedTuple):
    """A state, and the `eventually` properties that have been false in every state on the way to it."""

    state: State
    unmet: tuple[MemoizedPredicate, ...]
    late: Late = NONE_LATE  # The names of the moves depend on these messages.


class Move(NamedTuple):
    """The steps of one move, of which the player chooses the first, and the position that they lead to."""

    run: list[PathStep]
    after: Position
    late: Late = NONE_LATE  # The messages that are late before the move.

    @property
    def step(self) -> Step:
        _, first_step, _ = self.run[0]
        return first_step

    @property
    def failure(self) -> Step | None:
        """The step in which a handler raised an exception or was missing. It can only be the last one."""
        _, last_step, _ = self.run[-1]
        return last_step if last_step.error else None


class Stepper:
    """The positions and moves that some rules allow.

    Attributes:
        opening: The steps that lead to the first position.
        first: The position in which the player makes the first move.

    Raises:
        Mistake: If the nodes cannot follow the schedule in `rules.start`.
    """

    def __init__(self, rules: Rules) -> None:
        self.rules = rules
        # A player may deliver a message that changes nothing, and sees each dict in the order that a handler sees.
        features = rules.features._replace(idle=True, order=True)
        self.space = rules.config.space(_budgets_with_opening(rules, features), features, rules.start)
        self.reader = StateReader(self.space)
        self.invariants = self.predicates(rules.invariants)
        self.goals = self.predicates(rules.goals)
        self._prunes = self.predicates(rules.prunes)
        self._instant: dict[tuple[int, int], int | None] = {}  # By the position of a receiver and the id of its inbox.

        self.opening = _opening(self.space, rules.start) if rules.start else []
        state = final_state(self.space, self.opening)
        state = self._with_full_budgets(state)
        for before, step, after in self._automatic_steps(state):
            if not step.error:  # The player makes a failing step, and so gets to see the error.
                self.opening.append((before, step, after))
                state = after
        unmet = self._still_unmet(self.predicates(rules.eventually), state)
        self.first = Position(state, unmet, self._late_after(self.opening, NONE_LATE))

    @property
    def unsupported(self) -> str:
        """The reason that some steps are missing, such as a handler that reads the clock, or an empty string."""
        return next((reason for table in self.space.tables for reason in table.unsupported), "")

    def predicates(self, functions: Mapping[str, PredicateFunction]) -> tuple[MemoizedPredicate, ...]:
        """Prepare functions of a view for evaluation in the states of this stepper."""
        return tuple(MemoizedPredicate(name, function, self.reader) for name, function in functions.items())

    def holds(self, predicate: MemoizedPredicate, state: State) -> bool | None:
        """Return the result of a predicate, or None if it is inconclusive or some node has yet to start."""
        if self._unstarted_node(state) is not None:
            return None
        return predicate.answer(state, self.space.unpack(state)).holds

    def broken(self, state: State) -> MemoizedPredicate | None:
        """Return the first invariant that is false in a state."""
        return next((invariant for invariant in self.invariants if self.holds(invariant, state) is False), None)

    def moves(self, position: Position, *, skip_ignored: bool = False) -> list[Move]:
        """Return the moves that are possible in a position, optionally without those that `is_ignored` selects."""
        state = position.state
        if any(self.holds(prune, state) for prune in self._prunes):
            return []
        moves = []
        for step, after in self._offered_steps(state):
            if not (skip_ignored and self.is_ignored(state, step)):
                moves.append(self._move(position, step, after))
        return moves

    def name(self, move: Move) -> str:
        """Return the schedule's token for the step that the player chooses, such as `n1>n2.Vote`."""
        return (
            token(self.space, move.run[0][0], move.step, move.late) or f"{self.space.names[move.step.position]}.start"
        )

    def is_ignored(self, state: State, step: Step) -> bool:
        """Return whether a step consumes a message that would have no effect on its receiver."""
        if step.kind not in (*MESSAGE_STEPS, "duplicate"):
            return False
        assert isinstance(step.event, int)
        local = self.space.unpack(state)[step.position]
        receiver = self.space.components[step.position]
        if receiver.plain_delivery(local, step.event) is None:
            return False
        reactions = receiver.on_message(local, step.event)
        return not any(reaction.delta or reaction.sends or reaction.step.error for reaction in reactions)

    def obligations(self, state: State) -> set[Obligation]:
        """Return the obligations that a fair run has in a state."""
        possible = [step for step, _ in self._steps(state)]
        unsupported = unsupported_steps(self.space, state, self.space.unpack(state))
        return obligations_of([*possible, *unsupported], self.space.features.recovers)

    def has_ended(self, state: State) -> bool:
        """Return whether a fair run may end here, because every node has started and no obligation remains."""
        return self._unstarted_node(state) is None and not self.obligations(state)

    def _steps(self, state: State, position: int | None = None) -> Iterator[tuple[Step, State]]:
        return self.space.moves(state, self.space.unpack(state), position)

    def _offered_steps(self, state: State) -> list[tuple[Step, State]]:
        """Return the steps with which a move can begin. Nodes start in order, before anything else happens."""
        unstarted = self._unstarted_node(state)
        steps = [(step, after) for step, after in self._steps(state, unstarted) if self._is_allowed(step)]
        if unstarted is None:
            return steps
        return [(step, after) for step, after in steps if step.kind == "start"]

    def _is_allowed(self, step: Step) -> bool:
        if step.point is not None and not self.rules.crashes_in_handlers:
            return False
        if self.rules.reboot is None or not _crashes(step):
            return True
        return self.space.names[step.position] in self.rules.reboot

    def _unstarted_node(self, state: State) -> int | None:
        # A node that has not started has the local state with id 0.
        locals_of_nodes = self.space.unpack(state)[: len(self.space.nodes)]
        return locals_of_nodes.index(0) if 0 in locals_of_nodes else None

    def _move(self, position: Position, step: Step, after: State) -> Move:
        run = [(position.state, step, after)]
        if _crashes(step) and self.rules.reboot is not None:
            for restart, restarted in self._steps(after, step.position):
                if restart.kind == "restart" and restart.point is None:
                    run.append((after, restart, restarted))
                    break
        first_checked = len(run) - 1  # No property sees the middle of a reboot.
        _, last_step, reached = run[-1]
        if not last_step.error:
            run += self._automatic_steps(reached)
        unmet = position.unmet
        if unmet:
            for _, _, visited in run[first_checked:]:
                unmet = self._still_unmet(unmet, visited)
        _, _, end = run[-1]
        return Move(run, Position(end, unmet, self._late_after(run, position.late)), position.late)

    def _late_after(self, run: list[PathStep], late: Late) -> Late:
        return late_along(self.space, run, late)[-1] if self.space.features.late_messages else late

    def _still_unmet(self, unmet: tuple[MemoizedPredicate, ...], state: State) -> tuple[MemoizedPredicate, ...]:
        return tuple(predicate for predicate in unmet if not self.holds(predicate, state))

    def _automatic_steps(self, state: State) -> Iterator[PathStep]:
        """Yield the steps that follow by themselves, until an invariant breaks or a handler fails."""
        for _ in range(MAX_STEPS_PER_MOVE + len(self.space.nodes)):
            automatic = self._automatic_step(state)
            if automatic is None or self.broken(state):
                return
            step, after = automatic
            yield state, step, after
            if step.error:
                return
            state = after

    def _automatic_step(self, state: State) -> tuple[Step, State] | None:
        """Return the start of a node that can start in only one way, or else the delivery of an instant message."""
        if self._unstarted_node(state) is not None:
            starts = self._offered_steps(state)
            return starts[0] if len(starts) == 1 else None
        for receiver, inbox in enumerate(self.space.inbox_ids(self.space.unpack(state))):
            if (receiver, inbox) not in self._instant:
                self._instant[receiver, inbox] = self._first_instant_message(state, receiver)
            envelope = self._instant[receiver, inbox]
            if envelope is None:
                continue
            for step, after in self._steps(state, receiver):
                if step.event == envelope and step.kind in ("deliver", "answer") and step.point is None:
                    return step, after
        return None

    def _first_instant_message(self, state: State, receiver: int) -> int | None:
        envelopes = self.space.messages.envelopes
        is_observer = self.space.names[receiver] in self.rules.observers
        in_flight = self.space.in_flight(state, receiver)
        instant = [envelope for envelope in in_flight if is_observer or envelopes[envelope].type in self.rules.instant]
        # An id depends on what has been searched before, so the order has to come from the contents.
        return min(instant, key=envelopes.__getitem__, default=None)

    def _with_full_budgets(self, state: State) -> State:
        """Refill the budgets, because the steps of the opening are free, as they are in `explore`."""
        environments = self.space.environments
        environment = self.space.unpack(state)[-1]
        partition = environments.environments[environment].partition
        return state + environments.delta(environment, Environment(self.rules.budgets.full(), partition))


def _crashes(step: Step) -> bool:
    return step.kind == "crash" or step.point is not None


def _opening(space: Space, schedule: str) -> list[PathStep]:
    """Follow a schedule, without the loop marker and the failing step that a counterexample may have."""
    followed = follow_schedule(space, schedule)
    return [(before, step, after) for before, step, after in followed if step != LOOP and not step.error]


def _budgets_with_opening(rules: Rules, features: StateFeatures) -> Budgets:
    """Return budgets that can also pay for the opening. A space has no moves at all for a budget of zero."""
    budgets = rules.budgets
    if not rules.start:
        return budgets
    unlimited = UNLIMITED if has_crash(rules.start) else replace(UNLIMITED, crashes=0)
    steps = [step for _, step, _ in follow_schedule(rules.config.space(unlimited, features), rules.start)]
    used = [BUDGET_OF_STEP[step.kind] for step in steps if step.kind in BUDGET_OF_STEP]
    used += ["crashes" for step in steps if step.point is not None]
    for name in used:
        if getattr(budgets, name) is not None:
            budgets = replace(budgets, **{name: getattr(budgets, name) + 1})
    return budgets
