"""Liveness checking: the search for a fair run that ends or loops forever without satisfying a predicate.

We assume weak fairness for three kinds of step, which we call obligations: a message in flight to a running node
arrives, a timer that is not canceled fires, and a client makes its next call. Faults need not occur, and need not end,
so a node may stay down and a partition may be permanent.

A run can end in a state that has no obligation. It can also loop forever inside a strongly connected component. Such a
loop is fair unless some obligation is enabled in every state of the component and always leads out of it.

A run violates "eventually" if the predicate is never true, so that search stops at every state in which it is true.
A run violates "eventually always" if the predicate is false at its end or somewhere on its loop, whatever came before,
so that search covers all states.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from ds101.explorer.limits import STATES_PER_CHECK, Limits, state_limit_reason
from ds101.explorer.predicates import MemoizedPredicate
from ds101.explorer.resending import ENDLESS, ResendMonitor
from ds101.explorer.schedule import PathStep
from ds101.explorer.space import Space, State
from ds101.explorer.steps import Step

MESSAGE_STEPS = ("deliver", "answer", "lose")  # The kinds of step that consume a message.
Arc = tuple[Step, State]


class Lasso(NamedTuple):
    """A counterexample to liveness: a path from an initial state, then a loop, which is empty if the run ends."""

    initial: State
    path: list[PathStep]
    loop: list[PathStep]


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
        self.space, self.predicate, self.undecided = space, predicate, ""
        self.must_stay_true = must_stay_true
        self.before: dict[State, PathStep | None] = dict.fromkeys(filter(self._is_relevant, initial_states))
        self.arcs: dict[State, list[Arc]] = {}
        # The obligations that a bound on resending postpones. They still count, or it would make unfair loops fair.
        self._waiting: dict[State, set[Hashable]] = {}
        self.stopped = ""

    def run(self, limits: Limits, monitor: ResendMonitor | None = None) -> Lasso | None:
        """Return the shortest counterexample that ends, or else one that loops forever, or else None."""
        queue = deque(self.before)
        while queue:
            if len(self.arcs) % STATES_PER_CHECK == 0:
                if monitor is not None and monitor.is_endless(len(self.before), queue, self._path_to):
                    self.stopped = ENDLESS
                    break
                if len(self.before) >= limits.states:
                    self.stopped = state_limit_reason(limits.states)
                    break
                self.stopped = limits.reached(self.before, 0, self.space.determinism.runs)
                if self.stopped:
                    return None
            state = queue.popleft()
            self._expand(state)
            if not self._obligations(state) and self._is_unsatisfied(state):
                return self._lasso(state, [])
            for step, after in self.arcs[state]:
                if after not in self.before and self._is_relevant(after):
                    self.before[after] = state, step, after
                    queue.append(after)
        # A fair loop is a counterexample even if the search has not covered all states.
        lasso = next(self._loops(), None)
        self.stopped = self.stopped or self.undecided
        return lasso

    def _expand(self, state: State) -> None:
        fields = self.space.unpack(state)
        self.arcs[state] = [(step, after) for step, after in self.space.moves(state, fields) if not step.error]
        if waiting := self.space.waiting_steps(fields):
            self._waiting[state] = set(filter(None, map(obligation_of, waiting)))

    def _is_relevant(self, state: State) -> bool:
        return self._is_unsatisfied(state) or self.must_stay_true

    def _path_to(self, state: State) -> list[State]:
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

    def _loops(self) -> Iterator[Lasso]:
        order = {state: index for index, state in enumerate(self.before)}
        components = {}  # By their first state in which the predicate is false, which is where a loop begins.
        for states in _components(self.arcs):
            if unsatisfied := list(filter(self._is_unsatisfied, states)):
                components[min(unsatisfied, key=order.__getitem__)] = set(states)
        for start in sorted(components, key=order.__getitem__):
            if self._is_fair(components[start]):
                yield self._lasso(start, self._loop(start, components[start]))

    def _obligations(self, state: State) -> set[Hashable]:
        possible = {obligation for step, _ in self.arcs[state] if (obligation := obligation_of(step))}
        return possible.union(self._waiting.get(state, ()))

    def _is_fair(self, component: set[State]) -> bool:
        """Return whether a run can stay in this component forever while meeting every obligation."""
        met = {obligation_of(step) for state in component for step, after in self.arcs[state] if after in component}
        if not met:  # The component is a single state without a self-loop.
            return False
        unmet = set.intersection(*map(self._obligations, component)) - met
        if unmet and all(unmet <= self._waiting.get(state, set()) for state in component):
            self.undecided = "equal messages can circulate forever, so the bound on resending kept a timer from firing"
        return not unmet

    def _loop(self, start: State, component: set[State]) -> list[PathStep]:
        """Return a cycle on which each obligation of its first state is either met or disabled at some point."""
        run: list[PathStep] = []
        unmet = self._obligations(start)
        while unmet:
            wanted = min(unmet, key=repr)

            def is_met(step: Step, after: State, wanted: Hashable = wanted) -> bool:
                return obligation_of(step) == wanted or wanted not in self._obligations(after)

            for taken in self._shortest_path(run[-1][2] if run else start, component, is_met):
                run.append(taken)
                unmet &= self._obligations(taken[2]) - {obligation_of(taken[1])}
        if not run or run[-1][2] != start:
            run += self._shortest_path(run[-1][2] if run else start, component, lambda _, after: after == start)
        return run

    def _shortest_path(
        self, state: State, component: set[State], is_end: Callable[[Step, State], bool]
    ) -> list[PathStep]:
        """Return a shortest path within the component whose last step satisfies `is_end`."""
        parents: dict[State, PathStep | None] = {state: None}
        queue = deque([state])
        while queue:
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


def obligation_of(step: Step) -> Hashable:
    """Return the fairness obligation that this step meets, or None if it meets none."""
    if step.kind in MESSAGE_STEPS:
        return "message", step.position, step.event
    return (step.kind, step.position, step.event) if step.kind in ("fire", "invoke") else None


def _components(arcs: dict[State, list[Arc]]) -> Iterator[Sequence[State]]:
    """Yield the strongly connected components, using an iterative version of Tarjan's algorithm (1972)."""
    number: dict[State, int] = {}
    low: dict[State, int] = {}
    stack: list[State] = []
    for root in arcs:
        if root in number:
            continue
        work = [(root, iter(arcs[root]))]
        number[root] = low[root] = len(number)
        stack.append(root)
        on_stack = {root}
        while work:
            state, rest = work[-1]
            for _, after in rest:
                if after not in arcs:
                    continue
                if after not in number:
                    number[after] = low[after] = len(number)
                    stack.append(after)
                    on_stack.add(after)
                    work.append((after, iter(arcs[after])))
                    break
                if after in on_stack:
                    low[state] = min(low[state], number[after])
            else:
                work.pop()
                if work:
                    low[work[-1][0]] = min(low[work[-1][0]], low[state])
                if low[state] == number[state]:
                    index = _last_index(stack, state)
                    component, stack[index:] = stack[index:], []
                    on_stack -= set(component)
                    yield component


def _last_index(stack: Sequence[State], state: State) -> int:
    index = len(stack) - 1
    while stack[index] != state:
        index -= 1
    return index
