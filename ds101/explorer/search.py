"""Breadth-first search, which visits each state once and therefore finds a shortest counterexample first."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain
from typing import NamedTuple

from ds101.explorer.limits import RUNS_PER_CHECK, STATES_PER_CHECK, Limits, state_limit_reason
from ds101.explorer.predicates import MemoizedPredicate
from ds101.explorer.space import Fields, Space, State
from ds101.explorer.steps import Step
from ds101.explorer.symmetry import Symmetry
from ds101.explorer.symmetry_check import ClientCheck, PredicateCheck
from ds101.gc_pause import gc_paused


class Failure(NamedTuple):
    """A state that violates an invariant (`predicate`) or from which a handler fails (`step`)."""

    state: State
    predicate: MemoizedPredicate | None
    why: str
    step: Step | None = None


class Predicates(NamedTuple):
    """The predicates that a search evaluates in each state."""

    invariants: Sequence[MemoizedPredicate]
    goals: Sequence[MemoizedPredicate]
    prunes: Sequence[MemoizedPredicate]


def violated_invariant(predicates: Predicates, state: State, fields: Fields) -> Failure | None:
    """Return the failure of the first invariant that is false in a state, or None."""
    for predicate in predicates.invariants:
        answer = predicate.answer(state, fields)
        if answer.holds is False:
            return Failure(state, predicate, answer.why)
    return None


def is_pruned(predicates: Predicates, state: State, fields: Fields) -> bool:
    """Return whether the search must not continue from a state."""
    return any(predicate.answer(state, fields).holds for predicate in predicates.prunes)


class Search:
    """A breadth-first search that can be stopped and resumed.

    `seen` maps each state to its parent, or to None for an initial state. `level` holds the states that are `depth`
    steps deep, of which those from `cursor` onward have not been examined yet. Under symmetry, both hold
    representatives, which no run may actually reach, whereas `broken` and `path_to` always describe a real run.
    """

    def __init__(
        self,
        space: Space,
        predicates: Predicates,
        initial_states: Sequence[State],
        symmetry: Symmetry | None,
    ) -> None:
        self.space, self.predicates, self.initial_states = space, predicates, initial_states
        self.symmetry = symmetry
        self._symmetry_checks: list[ClientCheck | PredicateCheck] = []
        if symmetry is not None:
            self._symmetry_checks += [ClientCheck(symmetry, component) for component in space.client_components]
            self._symmetry_checks += [PredicateCheck(symmetry, predicate) for predicate in chain(*predicates)]
        self.depth = self.transitions = self.pruned = self.undecided = 0
        self.level: list[State] = []
        self.next: list[State] = []
        self.cursor = self.max_states = 0
        self.broken: Failure | None = None
        self.reached: dict[str, State] = {}  # The first state that satisfies each goal.
        self.has_found_all = False  # True once all goals are reached, if there are no invariants.
        self.stopped = ""  # The reason, if the search stopped early.
        self.is_at_state_limit = False  # Whether that reason is the limit on states.
        self.seen: dict[State, State | None] = {}
        for first in map(self._representative, initial_states):
            if first not in self.seen:
                self.seen[first] = None
                self.level.append(first)
        self._pruned_in_frontier = self._undecided_in_frontier = 0

    def _representative(self, state: State) -> State:
        return state if self.symmetry is None else self.symmetry.canonical(state)

    @property
    def is_done(self) -> bool:
        """True if there is nothing left to search for."""
        all_goals_reached = (
            not self.predicates.invariants and self.predicates.goals and len(self.reached) == len(self.predicates.goals)
        )
        return self.broken is not None or bool(all_goals_reached) or not self.level

    def resume(self, limits: Limits, states: int, max_depth: int | None) -> None:
        """Search until there is nothing left to find, a limit is reached, or depth `max_depth` is finished.

        If the search stops because it has found `states` states, it still checks all of them.
        """
        self.stopped, self.max_states = "", states
        self.is_at_state_limit = False
        # The states on the frontier are about to be visited again, and must not count twice.
        self.pruned -= self._pruned_in_frontier
        self.undecided -= self._undecided_in_frontier
        self._pruned_in_frontier = self._undecided_in_frontier = 0
        with gc_paused():
            while not self.is_done and not self.stopped:
                self._search_level(limits, expand=max_depth is None or self.depth < max_depth)
                if self.cursor == len(self.level) and not (self.stopped or self.broken or self.has_found_all):
                    if max_depth is not None and self.depth >= max_depth:
                        self.stopped = (
                            f"the depth limit of {max_depth} was reached" if self._has_deeper_states() else ""
                        )
                        self.level = [] if not self.stopped else self.level
                        return
                    self.level, self.next, self.cursor = self.next, [], 0
                    self.depth += bool(self.level)
        if self.max_states <= len(self.seen) and self.stopped:
            self._check_frontier()

    def _has_deeper_states(self) -> bool:
        """Return whether one more step could find a new state or a failing handler."""
        for state in self.level:
            fields = self.space.unpack(state)
            if not is_pruned(self.predicates, state, fields):
                for step, after in self.space.moves(state, fields):
                    if step.error or self._representative(after) not in self.seen:
                        return True
        return False

    def _search_level(self, limits: Limits, expand: bool) -> None:
        while self.cursor < len(self.level) and not self.is_done:
            self.is_at_state_limit = len(self.seen) >= self.max_states
            if self.is_at_state_limit:
                self.stopped = state_limit_reason(self.max_states)
            else:
                self.stopped = limits.reached(self.seen, self.depth, self.space.determinism.runs)
            if self.stopped:
                return
            self._search_batch(expand)

    def _search_batch(self, expand: bool) -> None:
        """Check and expand the next states, until it is time to check the limits again."""
        space, determinism = self.space, self.space.determinism
        canonical = None if self.symmetry is None else self.symmetry.canonical
        seen, add, max_runs = self.seen, self.next.append, determinism.runs + RUNS_PER_CHECK
        for index in range(self.cursor, min(len(self.level), self.cursor + STATES_PER_CHECK)):
            self.cursor = index + 1
            state = self.level[index]
            fields = space.unpack(state)
            if self._visit(state, fields) and expand:
                successors = space.successors(state, fields)
                self.transitions += len(successors)
                if canonical is not None:  # A state that has been seen is already a representative.
                    successors = [canonical(after) for after in successors if after not in seen]
                for after in successors:
                    if after not in seen:
                        seen[after] = state
                        add(after)
                if space.failed:
                    self.broken = self._shortest_failure(state)
            if self.broken or self.has_found_all or determinism.runs > max_runs:
                return

    def _visit(self, state: State, fields: Fields) -> bool:
        """Evaluate all predicates in a state, and return whether to expand it."""
        predicates = self.predicates
        for check in self._symmetry_checks:
            check.check(state)
        for predicate in predicates.invariants:
            answer = predicate.answer(state, fields)
            if not answer.holds:
                if answer.holds is None:
                    self.undecided += 1
                    continue
                self.broken = self._failure_in(state)
                return False
        for predicate in predicates.goals:
            if predicate.name not in self.reached and predicate.answer(state, fields).holds:
                self.reached[predicate.name] = state
                self.has_found_all = not predicates.invariants and len(self.reached) == len(predicates.goals)
        for predicate in predicates.prunes:
            if predicate.answer(state, fields).holds:
                self.pruned += 1
                return False
        return not self.has_found_all

    def _shortest_failure(self, state: State) -> Failure:
        """Return the failure of a handler in this state, unless an invariant fails one step sooner."""
        for other in self.level[self.cursor :]:
            if violated_invariant(self.predicates, other, self.space.unpack(other)):
                for check in self._symmetry_checks:
                    check.check(other)
                return self._failure_in(other)
        return self._failure_in(state)

    def _failure_in(self, representative: State) -> Failure:
        """Describe the violated invariant or the failing handler of a state, with the node names of a real run."""
        state = self.path_to(representative)[-1]
        fields = self.space.unpack(state)
        if failure := violated_invariant(self.predicates, state, fields):
            return failure
        step = next(step for step, _ in self.space.moves(state, fields) if step.error)
        return Failure(state, None, step.error, step)

    def _check_frontier(self) -> None:
        """Check the states that were found but not yet examined, without expanding them."""
        pruned, undecided = self.pruned, self.undecided
        for state in (*self.level[self.cursor :], *self.next):
            self._visit(state, self.space.unpack(state))
            if self.broken:
                break
        self._pruned_in_frontier = self.pruned - pruned
        self._undecided_in_frontier = self.undecided - undecided

    def path_to(self, state: State) -> list[State]:
        """Return the states of a shortest run to this state, or to one in its orbit."""
        path = [self._representative(state)]
        while (before := self.seen[path[-1]]) is not None:
            path.append(before)
        path.reverse()
        return path if self.symmetry is None else self._real_path(path)

    def _real_path(self, representatives: Sequence[State]) -> list[State]:
        """Return the states of a run that passes through the orbits of these states."""
        path: list[State] = []
        candidates = self.initial_states
        for target in representatives:
            if path:
                candidates = [after for _, after in self.space.moves(path[-1], self.space.unpack(path[-1]))]
            path.append(next(state for state in candidates if self._representative(state) == target))
        return path
