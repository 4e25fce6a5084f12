"""Liveness checking: the search for a fair run that ends or loops forever without satisfying a predicate.

A run can end in a state that has no obligation (fairness.py). It can also loop forever inside a strongly connected
component. Such a loop is fair unless every state of the component has some obligation that no step within it ends.

A run violates "eventually" if the predicate is never true, so that search stops at every state in which it is true.
A run violates "eventually always" if the predicate is false at its end or somewhere on its loop, whatever came before,
so that search covers all states.
"""

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import NamedTuple

from ds101.explorer.invariants.predicates import MemoizedPredicate
from ds101.explorer.limits import STATES_PER_CHECK, Limits, state_limit_reason
from ds101.explorer.liveness.fairness import Obligation, ended_by, obligations_of, postponed, unsupported_steps
from ds101.explorer.schedule import PathStep
from ds101.explorer.spaces.resending import ENDLESS, ResendMonitor
from ds101.explorer.spaces.space import Space, State
from ds101.explorer.spaces.steps import Step

Arc = tuple[Step, State]


class Lasso(NamedTuple):
    """A counterexample to liveness: a path from an initial state, then a loop, which is empty if the run ends."""

    initial: State
    path: list[PathStep]
    loop: list[PathStep]


class _LimitReached(Exception):
    """The check has run out of time or memory. The message gives the reason."""


class Liveness:
    """The search for a `Lasso`. If the search is inconclusive, `stopped` gives the reason.

    Args:
        space: The state space.
        predicate: The predicate that must become true.
        initial_states: The states in which the runs begin.
        must_stay_true: True to check "eventually always", and False to check "eventually".
    """

    def __init__(
        self, space: Space, predicate: MemoizedPredicate, initial_states: Iterable[State], must_stay_true: bool = False
    ) -> None:
        self.space = space
        self.predicate = predicate
        self.undecided = ""
        self.must_stay_true = must_stay_true
        self.before: dict[State, PathStep | None] = dict.fromkeys(filter(self._is_relevant, initial_states))
        self.arcs: dict[State, list[Arc]] = {}
        # Two kinds of step have no arc. Their obligations still count, or unfair runs would seem to be fair.
        self._waiting: dict[State, list[Step]] = {}  # A bound on resending postpones these.
        self._unfinished: dict[State, list[Step]] = {}  # The handlers of these fail, or cannot be explored.
        self.stopped = ""
        self._visits = 0
        self._checked_runs = 0  # The number of handler runs at the last check of the limits.

    def run(self, limits: Limits, monitor: ResendMonitor | None = None) -> Lasso | None:
        """Return the shortest counterexample that ends, or else one that loops forever, or else None."""
        self._limits = limits
        try:
            # A fair loop is a counterexample even if the search has not covered all states.
            lasso = self._find_end(monitor) or self._find_loop()
        except _LimitReached as limit:
            self.stopped = str(limit)
            return None
        self.stopped = self.stopped or self.undecided
        return lasso

    @property
    def frontier(self) -> list[State]:
        """The states that were found but not expanded, with the deepest last."""
        return [state for state in self.before if state not in self.arcs]

    def _check_limits(self, growing: Mapping[State, object]) -> None:
        """Count a visit to a state, and raise `_LimitReached` if time is up or a table has no room to grow."""
        runs = self.space.determinism.runs
        if self._visits % STATES_PER_CHECK == 0 or runs > self._checked_runs:
            self._checked_runs = runs
            if reason := self._limits.reached(growing, 0, runs):
                raise _LimitReached(reason)
        self._visits += 1

    def _find_end(self, monitor: ResendMonitor | None) -> Lasso | None:
        """Build the graph breadth-first, until a run can end without satisfying the predicate."""
        queue = deque(self.before)
        while queue:
            if len(self.arcs) % STATES_PER_CHECK == 0:
                if monitor is not None and monitor.is_endless(len(self.before), queue, self.path_to):
                    self.stopped = ENDLESS
                    break
                if len(self.before) >= self._limits.states:
                    self.stopped = state_limit_reason(self._limits.states)
                    break
            self._check_limits(self.before)
            state = queue.popleft()
            self._expand(state)
            if not self._obligations(state) and self._is_unsatisfied(state):
                return self._lasso(state, [])
            for step, after in self.arcs[state]:
                if after not in self.before and self._is_relevant(after):
                    self.before[after] = state, step, after
                    queue.append(after)
        return None

    def _expand(self, state: State) -> None:
        fields = self.space.unpack(state)
        arcs = list(self.space.moves(state, fields))
        failing = [step for step, _ in arcs if step.error]
        unfinished = list(unsupported_steps(self.space, state, fields))
        for step in failing:
            # The search for safety violations reports a failure, but a prune or a limit can keep it from this one.
            node = self.space.names[step.position]
            self.undecided = f"the liveness check could not continue a run in which {node} {step.error}"
        unfinished += failing
        if unfinished:
            self._unfinished[state] = unfinished
        self.arcs[state] = [(step, after) for step, after in arcs if not step.error]
        if waiting := self.space.waiting_steps(fields):
            self._waiting[state] = waiting

    def _is_relevant(self, state: State) -> bool:
        # A default timeout stands for a lost call. A run that merely gives up on a slow one would refute every claim
        # that calls succeed. The step into such a state keeps its obligation, so no run becomes fair by this.
        if self.space.features.default_timeouts and self.space.has_overdue_reply(state):
            return False
        return self._is_unsatisfied(state) or self.must_stay_true

    def path_to(self, state: State) -> list[State]:
        """Return the states of a shortest run that ends in this one."""
        initial, path, _ = self._lasso(state, [])
        return [initial, *(after for _, _, after in path)]

    def _is_unsatisfied(self, state: State) -> bool:
        holds = self.predicate.answer(state, self.space.unpack(state)).holds
        if holds is None:
            self.undecided = f"{self.predicate.title} was inconclusive in some states"
        return holds is False

    def _lasso(self, state: State, loop: list[PathStep]) -> Lasso:
        path: list[PathStep] = []
        while (taken := self.before[path[-1][0] if path else state]) is not None:
            path.append(taken)
        return Lasso(path[-1][0] if path else state, path[::-1], loop)

    def _find_loop(self) -> Lasso | None:
        """Return a fair loop that begins in the earliest possible state in which the predicate is false."""
        fair: dict[State, set[State]] = {}  # The fair components, by each state in which a loop can begin.
        for component in self._components():
            starts = list(filter(self._is_unsatisfied, self._within_limits(component)))
            if starts and self._is_fair(component):
                fair.update((start, component) for start in self._within_limits(starts))
        start = next((state for state in self.before if state in fair), None)
        return None if start is None else self._lasso(start, self._loop(start, fair[start]))

    def _within_limits(self, states: Iterable[State]) -> Iterator[State]:
        for state in states:
            self._check_limits(self.before)
            yield state

    def _obligations(self, state: State) -> set[Obligation]:
        possible = [step for step, _ in self.arcs[state]]
        steps = [*possible, *self._waiting.get(state, ()), *self._unfinished.get(state, ())]
        return obligations_of(steps, self.space.features.recovers)

    def _is_fair(self, component: set[State]) -> bool:
        """Return whether a run can stay in this component forever without postponing an obligation forever."""
        unmet = postponed(
            (self._obligations(state), [step for step, after in self.arcs[state] if after in component])
            for state in self._within_limits(component)
        )
        if unmet and self._is_blocked_by_bound(component, unmet):
            self.undecided = "equal messages can circulate forever, so the bound on resending kept a timer from firing"
        return not unmet

    def _is_blocked_by_bound(self, component: set[State], unmet: set[Obligation]) -> bool:
        """Return whether only timers are postponed, and one of them always waits. Its firing might reset the others."""
        if not self._waiting or any(obligation.kind != "fire" for obligation in unmet):
            return False
        for state in self._within_limits(component):
            unmet = unmet & obligations_of(self._waiting.get(state, ()))
        return bool(unmet)

    def _loop(self, start: State, component: set[State]) -> list[PathStep]:
        """Return a cycle on which each obligation of its first state is either ended or disabled at some point."""
        run: list[PathStep] = []
        state = start
        unmet = self._obligations(start)
        while unmet:
            wanted = min(unmet, key=repr)

            def is_met(step: Step, after: State, wanted: Obligation = wanted) -> bool:
                return wanted in ended_by(step) or wanted not in self._obligations(after)

            for taken in self._shortest_path(state, component, is_met):
                run.append(taken)
                _, step, state = taken
                unmet &= self._obligations(state) - ended_by(step)
        if not run or state != start:
            run += self._shortest_path(state, component, lambda _, after: after == start)
        return run

    def _shortest_path(
        self, state: State, component: set[State], is_end: Callable[[Step, State], bool]
    ) -> list[PathStep]:
        """Return a shortest path within the component whose last step satisfies `is_end`."""
        parents: dict[State, PathStep | None] = {state: None}
        queue = deque([state])
        while queue:
            self._check_limits(parents)
            current = queue.popleft()
            for step, after in self.arcs[current]:
                if after in component and is_end(step, after):
                    path: list[PathStep] = [(current, step, after)]
                    while (taken := parents[path[-1][0]]) is not None:
                        path.append(taken)
                    return path[::-1]
                if after in component and after not in parents:
                    parents[after] = current, step, after
                    queue.append(after)
        raise AssertionError("a component is strongly connected")

    def _components(self) -> Iterator[set[State]]:
        """Yield the strongly connected components that have a cycle, using Tarjan's algorithm (1972) iteratively."""
        arcs = self.arcs
        stack: list[State] = []
        low: dict[State, int] = {}  # The lowest index in the stack that each state is known to reach.
        finished = len(arcs)  # This exceeds every index, and marks the states that have left the stack.
        work: list[tuple[State, int, Iterator[Arc]]] = []

        def enter(state: State) -> None:
            low[state] = len(stack)
            work.append((state, low[state], iter(arcs[state])))
            stack.append(state)

        for root in arcs:
            if root not in low:
                enter(root)
            while work:
                self._check_limits(low)
                state, index, rest = work[-1]
                for _, after in rest:
                    if after in low:
                        low[state] = min(low[state], low[after])
                    elif after in arcs:
                        enter(after)
                        break
                else:
                    work.pop()
                    if low[state] < index:
                        parent = work[-1][0]
                        low[parent] = min(low[parent], low[state])
                        continue
                    component = set(self._within_limits(stack[index:]))
                    del stack[index:]
                    low.update((member, finished) for member in component)
                    if any(after in component for _, after in arcs[state]):
                        yield component
