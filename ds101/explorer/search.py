r"""Breadth-first search, which visits each state once and finds a shortest counterexample.

To the search, a *state* is an int that describes the whole cluster (space.py explains the packing), and a *step* is one
event, such as a delivery or a crash. To *expand* a state is to compute its *successors*, the states one step away.

The search works level by level. Level 0 holds the initial states, and level d + 1 holds the successors of level d that
have not been seen before. Each state of a level is checked against the invariants and then expanded. The first bad
state is therefore as few steps from the start as any bad state can be.

One dict, `seen`, does two jobs. Its keys keep the search from expanding a state twice, although many interleavings lead
to it. Its values record the *parent* from which each state was first reached:

```text
level 0      A          seen = {A: None, B: A, C: A, D: B, E: C}
            / \
level 1    B   C        D is a successor of both B and C, but B found it first.
            \ / \
level 2      D   E      If D violates an invariant, its parents give the counterexample A, B, D.
```

The steps themselves are not stored. Only a few paths are ever reported, so the steps along those are recovered
afterward, by asking the space which step leads from each state to the next.

Depth-first search is the usual alternative. It does not have to hold a whole level in memory, but the first
counterexample that it finds can wander through hundreds of irrelevant steps, and a student has to read every one.
Both kinds of search need `seen`, so the saving would be modest anyway.
"""

from collections.abc import Sequence
from typing import NamedTuple

from ds101.explorer.invariants.predicates import MemoizedPredicate
from ds101.explorer.limits import RUNS_PER_CHECK, STATES_PER_CHECK, Limits, state_limit_reason
from ds101.explorer.spaces.resending import ENDLESS, ResendMonitor
from ds101.explorer.spaces.space import Fields, Space, State
from ds101.explorer.spaces.steps import Step
from ds101.explorer.symmetry import Symmetry
from ds101.explorer.symmetry_check import state_checks
from ds101.gc_pause import gc_paused


class Predicates(NamedTuple):
    """The user's functions that a search evaluates in each state."""

    invariants: Sequence[MemoizedPredicate]  # Each must be true in every state.
    goals: Sequence[MemoizedPredicate]  # Each should be true in some state.
    prunes: Sequence[MemoizedPredicate]  # A state in which one is true is checked, but not expanded.
    has_liveness: bool = False  # Whether a liveness check follows, which relies on this search to find failing steps.

    @property
    def has_only_goals(self) -> bool:
        """True if a witness for each goal settles the search. Any other property concerns all states."""
        return bool(self.goals) and not (self.invariants or self.has_liveness)


class Failure(NamedTuple):
    """The end of a counterexample. Either `predicate` or `step` is set."""

    state: State
    predicate: MemoizedPredicate | None  # The invariant that is false in the state.
    why: str
    step: Step | None = None  # The step from the state whose handler raises an exception or does not exist.


class Search:
    """A breadth-first search that can be stopped and resumed.

    Call `resume` to search. If `broken` is set afterward, `path_to(broken.state)` is a shortest counterexample.

    On a first reading, assume that `symmetry` is None. Otherwise, states that differ only in the names of
    interchangeable nodes count as one, and the search stores a single *representative* for all of them.
    """

    def __init__(
        self,
        space: Space,
        predicates: Predicates,
        initial_states: Sequence[State],
        symmetry: Symmetry | None,
    ) -> None:
        self.space = space
        self.predicates = predicates
        self.initial_states = initial_states
        self.symmetry = symmetry
        self._symmetry_checks = state_checks(symmetry, [*predicates.invariants, *predicates.goals, *predicates.prunes])

        self.monitor: ResendMonitor | None = None  # If there is one, it can stop the search early.

        # The position of the search. It is kept here, not in local variables, so that `resume` can pick it up again.
        self.seen: dict[State, State | None] = {}  # The parent of each state, or None for an initial state.
        self.depth = 0
        self.level: list[State] = []  # The states that are `depth` steps from the start.
        self._cursor = 0  # The index in `level` of the next state to visit.
        self._next_level: list[State] = []

        # What the search has found.
        self.broken: Failure | None = None
        self.reached: dict[str, State] = {}  # The first state that satisfies each goal, by the goal's name.
        self.has_found_all = False  # Whether every goal is reached and there is no other property to check.
        self.stopped = ""  # The reason, if a limit ended the search early.
        self.is_at_state_limit = False  # Whether that was the limit on states.

        # Counts for the report.
        self.transitions = 0
        self.pruned = 0
        self.undecided = 0  # How often an invariant was inconclusive.
        # The shares of the last two counts that come from `_check_frontier`.
        self._pruned_in_frontier = 0
        self._undecided_in_frontier = 0

        for state in initial_states:
            representative = self._representative(state)
            if representative not in self.seen:
                self.seen[representative] = None
                self.level.append(representative)

    @property
    def is_done(self) -> bool:
        """True if there is nothing left to search for."""
        return self.broken is not None or self.has_found_all or not self.level

    def resume(self, limits: Limits, states: int, max_depth: int | None) -> None:
        """Search until there is nothing left to find or a limit is reached.

        Args:
            limits: The limits on time and memory.
            states: The number of states after which to stop. All states that were found are still checked.
            max_depth: The last level to check, or None for no limit.
        """
        self.stopped = ""
        self.is_at_state_limit = False
        self._uncount_frontier()

        # Nearly everything that a search allocates stays in use, so the garbage collector would scan it in vain.
        with gc_paused():
            while not self.is_done:
                is_last_level = max_depth is not None and self.depth >= max_depth
                self._search_level(limits, states, expand=not is_last_level)
                if self.stopped or self.is_done:
                    break
                if is_last_level:
                    self._stop_at_depth_limit(max_depth)
                    return
                self._begin_next_level()

        # A state enters `seen` a level before it is checked. The state limit promises that all states found are
        # checked, so the rest are checked now. A limit on time or memory alone leaves them unchecked, to stop promptly.
        if self.stopped and len(self.seen) >= states:
            self._check_frontier(limits)

    def _search_level(self, limits: Limits, max_states: int, expand: bool) -> None:
        """Visit the rest of the current level, unless a limit or a result ends the search first."""
        # Reading the clock and the memory usage for every state would be slow, so the limits are checked per batch.
        while self._cursor < len(self.level) and not (self.is_done or self.stopped):
            if self.monitor is not None and self.monitor.is_endless(len(self.seen), self.level, self.path_to):
                self.stopped = ENDLESS
            elif len(self.seen) >= max_states:
                self.is_at_state_limit = True
                self.stopped = state_limit_reason(max_states)
            else:
                self.stopped = limits.reached(self.seen, self.depth, self.space.determinism.runs)
            if self.stopped:
                return
            self._search_batch(limits, expand)

    def _search_batch(self, limits: Limits, expand: bool) -> None:
        """Check and expand the next few states of the level. This is the heart of the search."""
        # The loop runs once per state and its inner loop once per transition, so both use local variables.
        space = self.space
        seen = self.seen
        symmetry = self.symmetry
        next_level = self._next_level
        # Most states need only cached results. A batch that does run handlers is much slower, so it ends sooner.
        determinism = space.determinism
        runs = determinism.runs
        max_handler_runs = runs + RUNS_PER_CHECK

        for state in self.level[self._cursor : self._cursor + STATES_PER_CHECK]:
            self._cursor += 1
            fields = space.unpack(state)
            may_expand = self._visit(state, fields)
            if may_expand and expand:
                successors = space.successors(state, fields)
                self.transitions += len(successors)
                if symmetry is not None:
                    # Finding a representative is costly, and a state in `seen` is already one.
                    successors = [symmetry.canonical(after) for after in successors if after not in seen]
                for after in successors:
                    # The first parent is on the earliest level, so it is never replaced.
                    if after not in seen:
                        seen[after] = state
                        next_level.append(after)
                if space.failed:
                    self.broken = self._shortest_failure(state)
            if self.broken or self.has_found_all or determinism.runs > max_handler_runs:
                return
            if determinism.runs > runs:  # A single run can allocate a lot.
                runs = determinism.runs
                self.stopped = limits.memory_problem(seen)
                if self.stopped:
                    return

    def _visit(self, state: State, fields: Fields) -> bool:
        """Evaluate all predicates in a state, and return whether the search may continue from it."""
        predicates = self.predicates
        for check in self._symmetry_checks:
            check.check(state)

        for invariant in predicates.invariants:
            holds = invariant.answer(state, fields).holds
            if holds is None:
                # This rules out the verdict "holds", but another state may still show a definite violation.
                self.undecided += 1
            elif not holds:
                self.broken = self._failure_in(state)
                return False

        for goal in predicates.goals:
            if goal.name not in self.reached and goal.answer(state, fields).holds:
                self.reached[goal.name] = state
                self.has_found_all = predicates.has_only_goals and len(self.reached) == len(predicates.goals)

        # Prunes come last, so that they cannot hide a violation in the state itself.
        for prune in predicates.prunes:
            if prune.answer(state, fields).holds:
                self.pruned += 1
                return False
        return not self.has_found_all

    def _begin_next_level(self) -> None:
        self.level = self._next_level
        self._next_level = []
        self._cursor = 0
        # An empty level ends the search, and `depth` should then be that of the deepest state.
        if self.level:
            self.depth += 1

    # Counterexamples

    def path_to(self, state: State) -> list[State]:
        """Return the states of a shortest run to this state, beginning with an initial state.

        Under symmetry, the run may end in an equivalent state in which the nodes have other names.
        """
        path = []
        ancestor: State | None = self._representative(state)
        while ancestor is not None:
            path.append(ancestor)
            ancestor = self.seen[ancestor]
        path.reverse()
        if self.symmetry is not None:
            return self.symmetry.real_path(path, self.initial_states)
        return path

    def _shortest_failure(self, state: State) -> Failure:
        """Return the failure to report when a handler has failed in a step from this state."""
        # That counterexample has `depth` + 1 steps, counting the failing one. If a state in the rest of this level
        # violates an invariant, its counterexample has only `depth` steps.
        for other in self.level[self._cursor :]:
            if violated_invariant(self.predicates, other, self.space.unpack(other)):
                for check in self._symmetry_checks:
                    check.check(other)
                return self._failure_in(other)
        return self._failure_in(state)

    def _failure_in(self, representative: State) -> Failure:
        """Describe the violated invariant or the failing handler of a state that is known to have one."""
        # The description names nodes, so it must come from the state in which the reported run really ends.
        state = self.path_to(representative)[-1]
        fields = self.space.unpack(state)
        violation = violated_invariant(self.predicates, state, fields)
        if violation is not None:
            return violation
        failing_step = next(step for step, _ in self.space.moves(state, fields) if step.error)
        return Failure(state, None, failing_step.error, failing_step)

    def _representative(self, state: State) -> State:
        if self.symmetry is None:
            return state
        return self.symmetry.canonical(state)

    # Stopping at a limit

    def _stop_at_depth_limit(self, max_depth: int | None) -> None:
        # If the space happens to end at this depth, the limit has hidden nothing and the search is complete.
        if self._has_deeper_states():
            self.stopped = f"the depth limit of {max_depth} was reached"
        else:
            self.level = []

    def _has_deeper_states(self) -> bool:
        """Return whether one more step could find a new state or a failing handler."""
        for state in self.level:
            fields = self.space.unpack(state)
            if is_pruned(self.predicates, state, fields):
                continue
            for step, after in self.space.moves(state, fields):
                if step.error or self._representative(after) not in self.seen:
                    return True
        return False

    def _check_frontier(self, limits: Limits) -> None:
        """Check the *frontier*, the states that were found but not yet visited, without expanding them."""
        pruned_before = self.pruned
        undecided_before = self.undecided
        for state in self.level[self._cursor :] + self._next_level:
            self._visit(state, self.space.unpack(state))
            if self.broken:
                break
            # A predicate needs a decoded copy of each local state that it reads.
            if problem := limits.memory_problem():
                self.stopped = problem
                break
        self._pruned_in_frontier = self.pruned - pruned_before
        self._undecided_in_frontier = self.undecided - undecided_before

    def _uncount_frontier(self) -> None:
        """Take back what `_check_frontier` counted, because a resumed search visits those states again."""
        self.pruned -= self._pruned_in_frontier
        self.undecided -= self._undecided_in_frontier
        self._pruned_in_frontier = 0
        self._undecided_in_frontier = 0


def violated_invariant(predicates: Predicates, state: State, fields: Fields) -> Failure | None:
    """Return the failure of the first invariant that is false in a state, or None."""
    for invariant in predicates.invariants:
        answer = invariant.answer(state, fields)
        if answer.holds is False:  # None means inconclusive, which is not a violation.
            return Failure(state, invariant, answer.why)
    return None


def is_pruned(predicates: Predicates, state: State, fields: Fields) -> bool:
    """Return whether the search must not continue from a state."""
    return any(prune.answer(state, fields).holds for prune in predicates.prunes)
