"""One attempt at a search: breadth-first search, random walks and the liveness check, combined into a verdict."""

import gc
from collections.abc import Collection, Mapping, Sequence
from dataclasses import fields, replace
from functools import partial
from typing import Any, NamedTuple

from ds101.errors import CrashKind, Mistake
from ds101.explorer.evidence import Evidence, evidence_of
from ds101.explorer.growth import describe_growth
from ds101.explorer.invariants.predicates import MemoizedPredicate, PredicateFunction
from ds101.explorer.invariants.view import StateReader
from ds101.explorer.limits import Limits, state_limit_reason
from ds101.explorer.liveness.fair_runs import Lasso, Liveness
from ds101.explorer.liveness.lasting_faults import describe_lasting_faults
from ds101.explorer.message_table import bits_of
from ds101.explorer.random_walk import NamedStep, Walk, find_move, follow_steps, run_random_walks
from ds101.explorer.result import Exploration, LivenessKind, Violation, Witness
from ds101.explorer.saturation import SaturatedLiveness
from ds101.explorer.schedule import LOOP, PathStep, final_state, format_schedule, token
from ds101.explorer.search import Failure, Predicates, Search
from ds101.explorer.search_config import SearchConfig, copies_in
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.initial_states import initial_runs
from ds101.explorer.spaces.late_messages import Late, late_along
from ds101.explorer.spaces.resending import ENDLESS, STATES_BEFORE_BOUND, PathFinder, ResendMonitor
from ds101.explorer.spaces.space import State, StateFeatures
from ds101.explorer.symmetry import Symmetry, group_of
from ds101.explorer.symmetry_check import HandlerCheck
from ds101.explorer.trace_builder import describe_loop
from ds101.text import counted, join_names
from ds101.verdict import Verdict

STATES_BEFORE_WALKS = 5_000  # Most small models have fewer states than this, and need no random walks.
LIVENESS: tuple[LivenessKind, ...] = ("eventually", "eventually_always")


class Suspect(NamedTuple):
    """A counterexample from a saturated space, which may not be a real run. Its form is the same in every space."""

    start: str  # The schedule that leads to its initial state.
    steps: list[NamedStep]
    liveness_index: int | None  # The liveness property that it violates, if any.


class Extent(NamedTuple):
    """How far a search got, and a sentence about what kept growing, which may be empty."""

    states: int
    depth: int
    growth: str


class SearchDriver:
    """One attempt at a search. `explore` starts another if the states turn out to need more features."""

    def __init__(
        self,
        config: SearchConfig,
        budgets: Budgets,
        features: StateFeatures,
        schedule: str | None,
        limits: Limits,
        properties: Mapping[str, Mapping[str, PredicateFunction]],
        symmetry: Any,
    ) -> None:
        self.config = config
        self.limits = limits
        self.schedule = schedule
        self._with_features = partial(
            SearchDriver, config, budgets, schedule=schedule, properties=properties, symmetry=symmetry
        )
        self.space = config.space(budgets, features, schedule or "")
        reader = self.reader = StateReader(self.space)
        memoized = {
            kind: [MemoizedPredicate(name, function, reader) for name, function in functions.items()]
            for kind, functions in properties.items()
        }
        self.liveness = [(kind, predicate) for kind in LIVENESS for predicate in memoized.get(kind, ())]
        self.predicates = Predicates(memoized["invariants"], memoized["goals"], memoized["prunes"], bool(self.liveness))
        self._true_at_start = ""  # The title of an `eventually` property that left nothing to check.
        self._liveness_extent: Extent | None = None  # This is set if only a liveness check has reached a limit.
        self.symmetry = self._symmetry(symmetry) if symmetry else None
        self._late: dict[State, Late] = {}  # The messages that are already late in each initial state.
        self.initial_states = self._initial_states()
        self.search = Search(self.space, self.predicates, list(self.initial_states), self.symmetry)

    def _symmetry(self, members: Any) -> Symmetry | None:
        group = group_of(members, self.space.nodes, self.config.classes)
        for client in self.space.clients:
            client.symmetric_nodes |= {self.space.nodes[position] for position in group}
        if self.space.features.asymmetry:
            return None
        symmetry = Symmetry(self.space, group)
        HandlerCheck(symmetry).install()
        return symmetry

    def _initial_states(self) -> dict[State, str]:
        """Return the initial states, each with the schedule that leads to it."""
        if self.schedule is not None:
            state, schedule, late = self.config.start_state(self.space, self.schedule)
            self._late[state] = late
            return {state: schedule}
        runs = initial_runs(self.space)
        self._late = {final_state(self.space, run): late_along(self.space, run)[-1] for run in runs}
        return {final_state(self.space, run): format_schedule(self.space, run) for run in runs}

    def run(self) -> Exploration:
        """Search until there is a result, a limit is reached, or the states turn out to be `ENDLESS`."""
        self.search.monitor = self._monitor()
        walk = self._search_with_walks()
        return self.result(self._safety_violation(walk) or self._liveness_violation(is_monitored=True))

    def without_late_messages(self, result: Exploration) -> Exploration:
        """Return a result whose counterexample needs no late message, if a brief search finds one that is as short.

        Such a run is easier to follow, and it can also occur over TCP.
        """
        violation = result.violation
        if violation is None or "late:" not in violation.schedule or "late:" in (self.schedule or ""):
            return result
        if self.limits.seconds is not None:
            return result  # Running out of time must not cost the counterexample.
        features = self.space.features._replace(late_messages=False)
        try:
            driver = self._with_features(features=features, limits=self.limits.share(2 * result.states))
            simpler = driver.run().violation
        except Mistake:
            return result  # A property may name an attribute that only a late message creates.
        if simpler is None or simpler.steps > violation.steps:
            return result
        return replace(result, violation=replace(simpler, shortest=violation.shortest))

    # The parts of a search for endless_search.py

    @property
    def is_complete(self) -> bool:
        """True if the search and the liveness checks have covered all states."""
        return not (self.search.level or self.search.stopped)

    def with_bound(
        self, max_copies: int, states: int, saturates: bool = False, loose_types: frozenset[str] = frozenset()
    ) -> SearchDriver:
        """Return a new driver for the same model, with a bound on equal messages and a share of the limits."""
        # Messages that have no effect must be able to leave the network, or they would hold the timers forever.
        features = self.space.features._replace(idle=True, late_replies=True)
        features = features._replace(max_copies=max_copies, saturates=saturates, loose_types=loose_types)
        return self._with_features(features=features, limits=self.limits.share(states))

    def resume(self, checks_liveness: bool) -> Exploration:
        """Continue a search of endless states until it finds a violation or reaches a limit."""
        gc.collect()  # The spaces of earlier searches have cycles, and would count toward the memory limit.
        self.search.monitor = None
        self.search.resume(self.limits, self.limits.states, None)
        violation = self._safety_violation(None)
        if violation is None and checks_liveness:
            violation = self._liveness_violation(is_monitored=False)
        return self.result(violation)

    def find_goals(self, names: Collection[str]) -> dict[str, Witness]:
        """Return a witness for each of these goals that a search for them alone can reach."""
        goals = [goal for goal in self.predicates.goals if goal.name in names]
        if not goals:
            return {}
        predicates = Predicates((), goals, self.predicates.prunes)
        search = Search(self.space, predicates, list(self.initial_states), self.symmetry)
        search.resume(self.limits, self.limits.states, None)
        return self._reached(search)

    def find_suspect(self) -> Suspect | None:
        """Search a saturated space, and return its first counterexample."""
        gc.collect()  # As in `resume`.
        self.search.resume(self.limits, self.limits.states, None)
        if (broken := self.search.broken) is not None:
            initial, *path = self.search.path_to(broken.state)
            return self._suspect(initial, self._steps_along(initial, path, broken), None)
        if not self.is_complete:
            return None
        for index, (kind, predicate) in enumerate(self.liveness):
            if (lasso := self._find_lasso(kind, predicate, None)) is not None:
                return self._suspect(lasso.initial, lasso.path, index)
        return None

    def _suspect(self, initial: State, run: Sequence[PathStep], liveness_index: int | None) -> Suspect:
        steps = [(step.position, token(self.space, before, step)) for before, step, _ in run]
        return Suspect(self.initial_states[initial], steps, liveness_index)

    def confirm(self, suspect: Suspect) -> Violation | None:
        """Take those steps of a suspect that are really possible, and return any violation to which they lead."""
        initial = next(state for state, schedule in self.initial_states.items() if schedule == suspect.start)
        if suspect.liveness_index is None:
            followed = follow_steps(self.space, self.predicates, initial, self.limits, suspect.steps)
            return None if followed is None else self._safety_violation(followed[0])

        kind, predicate = self.liveness[suspect.liveness_index]
        state = initial
        run: list[PathStep] = []
        for named in suspect.steps:
            move = find_move(self.space, state, named)
            if move is None:
                continue
            step, after = move
            if step.error:
                continue
            run.append((state, step, after))
            state = after
            if kind == "eventually" and predicate.answer(state, self.space.unpack(state)).holds is not False:
                return None
        # The real run can have more copies in flight, so it needs an ending of its own.
        ending = Liveness(self.space, predicate, [state], kind == "eventually_always")
        lasso = ending.run(self.limits.share(STATES_BEFORE_BOUND), self._monitor())
        if lasso is None:
            return None
        return self._lasso_violation(kind, predicate, Lasso(initial, run + lasso.path, lasso.loop), shortest=False)

    # The phases of a search

    def _monitor(self) -> ResendMonitor | None:
        """Return an observer for a search or a liveness check, if a bound on resending could help it to end."""
        space = self.space
        if self.config.network == "set" or space.features.max_copies or self.limits.depth is not None:
            return None
        # Goals alone need no complete search.
        if self.predicates.has_only_goals or not self.config.mode.bounds_resending:
            return None
        return ResendMonitor(space, self.limits.states)

    def _search_with_walks(self) -> Walk | None:
        """Search briefly, try random walks, and then resume the search, no deeper than any violation on a walk."""
        search = self.search
        limits = self.limits
        search.resume(limits, min(limits.states, STATES_BEFORE_WALKS), limits.depth)
        walk = None
        if not search.is_done and len(search.seen) < limits.states:
            walk = run_random_walks(self.space, self.predicates, list(self.initial_states), limits, limits.depth)
            if walk is not None:
                search.monitor = None
            search.resume(limits, limits.states, limits.depth if walk is None else _steps_of(walk))
        elif search.is_at_state_limit:
            search.stopped = state_limit_reason(limits.states)  # Report the limit that the caller set.
        if search.has_found_all:
            search.stopped = ""  # The search needed only a witness for each goal, so no limit matters.
        return walk

    def _safety_violation(self, walk: Walk | None) -> Violation | None:
        """Return the violation that the search has found, or else the one on a walk."""
        broken = self.search.broken
        if broken is None:
            return None if walk is None else self._violation(*walk, shortest=False)
        path = self.search.path_to(broken.state)
        return self._violation(broken, path[0], path[1:], shortest=not self.space.features.max_copies)

    def _liveness_violation(self, is_monitored: bool) -> Violation | None:
        """Return a fair run that violates one of the liveness properties, if there is one."""
        for kind, predicate in self.liveness:
            lasso = self._find_lasso(kind, predicate, self._monitor() if is_monitored else None)
            if lasso is not None:
                shortest = not (lasso.loop or self.space.features.max_copies)
                return self._lasso_violation(kind, predicate, lasso, shortest)
        return None

    def _find_lasso(
        self, kind: LivenessKind, predicate: MemoizedPredicate, monitor: ResendMonitor | None
    ) -> Lasso | None:
        check = SaturatedLiveness if self.space.features.saturates else Liveness
        liveness = check(self.space, predicate, self.initial_states, kind == "eventually_always")
        if not liveness.before:
            self._true_at_start = self._true_at_start or predicate.title
        lasso = liveness.run(self.limits, monitor)
        if not self.search.stopped:
            self.search.stopped = liveness.stopped
            if lasso is None and liveness.stopped != ENDLESS and (frontier := liveness.frontier):
                # Prunes do not apply to this check, so it can find far more states than the search before it.
                states = max(len(liveness.before), len(self.search.seen))
                depth = max(len(liveness.path_to(frontier[-1])) - 1, self.search.depth)
                self._liveness_extent = Extent(states, depth, self._growth(frontier, liveness.path_to))
        return lasso

    # Counterexamples and witnesses

    def _lasso_violation(
        self, kind: LivenessKind, predicate: MemoizedPredicate, lasso: Lasso, shortest: bool
    ) -> Violation:
        initial, path, loop = lasso
        marked = [*path, (loop[0][0], LOOP, loop[0][0]), *loop] if loop else path
        schedule = f"{self.initial_states[initial]} {format_schedule(self.space, marked)}".strip()
        witness = self.config.build_witness(predicate.name, predicate.sentence, schedule)
        predicate.confirm(witness.view, False)
        ending = describe_loop(witness.trace) if loop else "The run ends"
        if kind == "eventually":
            problem = "never becomes true"
        else:
            problem = "is false after each repetition" if loop else "is false at the end"
        return Violation(
            **{field.name: getattr(witness, field.name) for field in fields(Witness)},
            why=f"{ending}, and this property {problem}: {predicate.title}",
            kind=kind,
            shortest=shortest,
            hint=predicate.hint or self._counting_advice(),
            classes=self.config.classes,
            lasting_faults=describe_lasting_faults(self.space, lasso, witness.trace),
        )

    def _violation(self, broken: Failure, initial: State, path: Sequence[State], shortest: bool) -> Violation:
        schedule = self._schedule(initial, path, broken)
        predicate = broken.predicate
        name, statement = (predicate.name, predicate.sentence) if predicate else ("no node fails", "No node fails.")
        witness = self.config.build_witness(name, statement, schedule)
        if predicate is not None:
            self._check_copies(predicate, initial, path, False)
            predicate.confirm(witness.view, False)
        kind, why = self._describe(broken)
        return Violation(
            witness.name,
            witness.sentence,
            witness.steps,
            witness.schedule,
            witness.trace,
            witness.view,
            witness.again,
            why,
            kind,
            shortest,
            (predicate.hint or self._counting_advice()) if predicate else "",
            replay_line=witness.replay_line,
            rerun=witness.rerun,
            error=witness.error,
            crash=witness.crash,
            is_explained=bool(broken.why),
            classes=self.config.classes,
        )

    def _describe(self, broken: Failure) -> tuple[Any, str]:
        if broken.predicate is not None:
            return "invariant", broken.why or f'the invariant "{broken.predicate.title}" does not hold'
        assert broken.step is not None
        assert broken.step.crash is not None
        kind = "unhandled" if broken.step.crash.kind is CrashKind.NO_HANDLER else "died"
        return kind, f"{self.space.names[broken.step.position]} {broken.why}"

    def _schedule(self, initial: State, path: Sequence[State], broken: Failure | None = None) -> str:
        """Return the schedule that passes through these states."""
        steps = format_schedule(self.space, self._steps_along(initial, path, broken), self._late[initial])
        return " ".join(filter(None, (self.initial_states[initial], steps)))

    def _check_copies(
        self, predicate: MemoizedPredicate, initial: State, path: Sequence[State], expected: bool
    ) -> None:
        """Restart the search unless a predicate has this result with the messages that a run really sends."""
        if self.space.features.sent and self.config.mode.counts_copies:
            copies = copies_in(self.space, self._steps_along(initial, path, None))
            predicate.check_copies([initial, *path][-1], copies, expected)

    def _steps_along(self, initial: State, path: Sequence[State], broken: Failure | None) -> list[PathStep]:
        run: list[PathStep] = []
        state = initial
        for target in path:
            moves = self.space.moves(state, self.space.unpack(state))
            run.append((state, next(step for step, after in moves if after == target and not step.error), target))
            state = target
        if broken is not None and broken.step is not None:
            run.append((state, broken.step, state))
        return run

    def _reached(self, search: Search) -> dict[str, Witness]:
        witnesses = {}
        for goal in self.predicates.goals:
            if goal.name in search.reached:
                path = search.path_to(search.reached[goal.name])
                witnesses[goal.name] = self.config.build_witness(
                    goal.name, goal.sentence, self._schedule(path[0], path[1:])
                )
                self._check_copies(goal, path[0], path[1:], True)
                goal.confirm(witnesses[goal.name].view, True)
        return witnesses

    # The verdict

    def result(self, violation: Violation | None) -> Exploration:
        """Return the result of the search so far. That of a saturated space says nothing about the goals."""
        search = self.search
        features = self.space.features
        goals = () if features.saturates else self.predicates.goals
        missed = tuple(goal.name for goal in goals if goal.name not in search.reached)
        reason = "" if violation else self._inconclusive_reason()
        exhausted = not (search.level or reason)
        if not reason or (search.is_at_state_limit and self.limits.seconds is None):
            self._probe_copies()
        # A name that matches nothing within a bound may match something beyond it.
        if violation is None and exhausted and (features.saturates or not features.max_copies):
            self.reader.check_names()
        evidence = evidence_of(self.space, exhausted)
        if violation is not None or (missed and not reason):
            verdict = Verdict.BROKEN
        else:
            reason = reason or self._why_nothing_was_tested(evidence)
            verdict = Verdict.INCONCLUSIVE if reason else Verdict.HOLDS
        extent = self._liveness_extent
        return Exploration(
            verdict,
            exhausted=exhausted,
            states=extent.states if extent else len(search.seen),
            depth=extent.depth if extent else search.depth,
            transitions=search.transitions,
            pruned=search.pruned,
            handler_runs=self.space.determinism.runs,
            seconds=self.limits.elapsed,
            why=reason,
            violation=violation,
            reached=self._reached(search) if goals else {},
            missed=missed,
            evidence=evidence,
            needs_clock_or_draw=violation is None and self._needs_clock_or_draw(),
        )

    def _probe_copies(self) -> None:
        """Restart the search if a predicate depends on copies of messages that the states do not count."""
        space = self.space
        if not (self.config.mode.counts_copies and space.features.sent):
            return
        resent = {space.envelope_of_bit(bit) for bit in bits_of(space.activity.resent)}
        if self.symmetry is not None:  # The search has seen each message repeated under only some of its names.
            for envelope in (pending := list(resent)):
                renamed = {swap.envelope(envelope) for swap in self.symmetry.swaps} - resent
                resent |= renamed
                pending += renamed
        repeated = sum(1 << space.sent_bit(envelope) for envelope in resent)
        invariants, goals, prunes, _ = self.predicates
        for predicate in (*invariants, *goals, *prunes, *(predicate for _, predicate in self.liveness)):
            predicate.probe_copies(repeated)

    def _counting_advice(self) -> str:
        if not self.space.features.counted:
            return ""
        return (
            f"A property counts every copy of a repeated {join_names(sorted(self.space.features.counted), 'or')} in "
            "view.sent. If it should count distinct messages or senders, collect them in a set."
        )

    def _needs_clock_or_draw(self) -> bool:
        return next((table.needs_clock_or_draw for table in self.space.tables if table.unsupported), False)

    def _inconclusive_reason(self) -> str:
        """Return the reason that the search is inconclusive, or an empty string if it is not."""
        for table in self.space.tables:
            for reason in table.unsupported[:1]:
                return reason
        if self.search.undecided:
            return f"an invariant was inconclusive in {counted(self.search.undecided, 'state')}"
        for goal in self.predicates.goals:
            if goal.was_inconclusive and goal.name not in self.search.reached:
                return f'the goal "{goal.title}" was inconclusive in some states'
        extent = self._liveness_extent
        growth = extent.growth if extent else self._growth(self.search.level, self.search.path_to)
        advice = self._counting_advice().rstrip(".") if self.search.stopped else ""
        asymmetry = self.space.features.asymmetry.rstrip(".") if self.search.stopped else ""
        return ". ".join(filter(None, (self.search.stopped, advice, asymmetry, growth)))

    def _growth(self, frontier: Sequence[State], path_to: PathFinder) -> str:
        """Return a sentence about what keeps growing, if a limit other than the depth has stopped the search."""
        search = self.search
        is_at_depth_limit = self.limits.depth is not None and search.depth >= self.limits.depth
        if search.stopped in ("", ENDLESS) or is_at_depth_limit or not self.config.mode.addresses_author:
            return ""
        return describe_growth(self.space, frontier, path_to, self.predicates.has_liveness)

    def _why_nothing_was_tested(self, evidence: Evidence) -> str:
        """Return the reason that the absence of a counterexample proves nothing, or an empty string."""
        if self.search.has_found_all:
            return self._why_unexercised()  # Otherwise, the witnesses of the goals are the evidence.
        if self._true_at_start:
            return (
                f'"{self._true_at_start}" is already true in the initial state, so eventually= has nothing to check. '
                "To check that it is true at the end of every run, pass it as eventually_always="
            )
        if self.search.pruned >= len(self.search.seen):
            return "every state was pruned, so the search took no step"
        if self.space.features.history and not evidence.called:
            return "a property reads view.history, but no client made a call. Pass clients="
        for name in filter(self.reader.audit.has_asked_for, evidence.unaddressed):
            return f"view.sent cannot show a {name} whose receiver is not part of the search. Add it to clients="
        return evidence.why_insufficient() or self._why_unexercised()

    def _why_unexercised(self) -> str:
        """Return a reason if some property's check was true only because it had nothing to verify."""
        invariants = [("invariant", invariant) for invariant in self.predicates.invariants]
        others = [*self.predicates.goals, *(predicate for _, predicate in self.liveness)]
        for kind, predicate in (*invariants, *(("property", other) for other in others)):
            if not predicate.was_exercised:
                return f'the {kind} "{predicate.title}" had nothing to check in any state'
        return ""


def _steps_of(walk: Walk) -> int:
    broken, _, path = walk
    return len(path) + (broken.step is not None)
