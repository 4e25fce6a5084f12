"""Reduction of a failing run to a minimal interleaving, which needs neither a seed nor times.

The events of the run become model checker steps (deliveries, timers, crashes and invocations), which are replayed over
a network that can deliver any message at any time. Steps are then removed as long as the check still fails. The result
is a schedule for `ds101.explorer.replay`.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

import msgspec

from ds101.checks.result import CheckResult
from ds101.explorer import replay
from ds101.explorer.invariants.view import StateReader, View
from ds101.explorer.schedule import PathStep, final_state, format_schedule
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.duplicating_network_space import DuplicatingNetworkSpace
from ds101.explorer.spaces.initial_states import initial_runs
from ds101.explorer.spaces.space import Space, StateFeatures
from ds101.explorer.spaces.steps import Step
from ds101.explorer.trace_builder import trace_of
from ds101.model.crashes import node_error
from ds101.model.messages import TypeRegistry
from ds101.model.mode import current_mode
from ds101.model.node import Node
from ds101.model.type_discovery import discover_types
from ds101.shrink import shrink_sequence
from ds101.trace import Event, Trace, base_name
from ds101.trials.evaluation import Check, evaluate, same_rule, trial_check
from ds101.trials.shrinking.shrink_budget import ShrinkBudget
from ds101.trials.trial import Nodes, Run, Trial, check_failing_trial
from ds101.verdict import Verdict
from ds101.world.effects import TimerKey
from ds101.world.watchdog import MIN_HANDLER_TIMEOUT, handler_timeout

ALL_FEATURES = StateFeatures(sent=True, history=True, order=True)
MAX_STEPS = 400  # Longer runs take too long to shrink.
EVENTS_PER_STEP = 4  # Taking and checking a step takes about as long as simulating this many events.


class StepPattern(NamedTuple):
    """A step described by its contents instead of by ids, so that it can be matched in any state."""

    kind: str
    name: str  # The node or client.
    type: str = ""
    body: str = ""  # JSON.
    sender: str = ""


@dataclass(frozen=True)
class Ordering:
    """A failing interleaving: its schedule, its number of steps, its run, and the result of the check."""

    schedule: str
    steps: int
    run: Run
    answer: CheckResult


def shortest_ordering(trial: Trial, nodes: Nodes, check: Check, *, allow_exceptions: bool = False) -> Ordering | None:
    """Reduce a failing trial to an interleaving from which no step can be removed.

    Args:
        trial: A trial that fails the check.
        nodes: A node class, or a mapping from node names to classes.
        check: A safety property. A liveness check is unsuitable, because an interleaving may stop at any point.
        allow_exceptions: Whether an error in a handler is left to the check, as for `first_failure`.

    Returns:
        The interleaving. It is None if the run is too long, or if the failure depends on times, link faults, a crash
        in the middle of a handler or an exception, none of which an interleaving from this search can express.
    """
    check_failing_trial(trial, nodes)
    check = trial_check(check, allow_exceptions)
    run = trial.run_unchecked(nodes)
    return ordering_of(trial, run, nodes, same_rule(check, evaluate(check, run)), ShrinkBudget())


def ordering_of(
    trial: Trial, run: Run, nodes: Nodes, check: Check, budget: ShrinkBudget, *, timers: bool = True
) -> Ordering | None:
    """Reduce a trial's failing run as `shortest_ordering` does, within a budget, and optionally without timers."""
    if trial.script is not None:  # Its clients have several calls open at once, which an interleaving cannot express.
        return None
    steps = [step for step in _patterns_of(run.trace) if timers or step.kind != "fire"]
    return shrink_sequence(steps, _SchedulePlayer(trial, run, nodes, check, budget).failing)


def replayed_ordering(trial: Trial, nodes: Nodes, schedule: str) -> Run:
    """Replay a schedule with a trial's nodes and clients. Raise `Mistake` if one of its steps is not possible."""
    classes = trial.classes(nodes)
    witness = replay(classes, schedule, clients=trial.clients)
    run = _run_of(witness.trace, witness.view, discover_types(*classes.values()), classes, trial)
    return replace(run, error=node_error(witness.crash)) if witness.crash else run


def _run_of(trace: Trace, view: View, types: TypeRegistry, classes: Mapping[str, type[Node]], trial: Trial) -> Run:
    states = {node: dict(view.state(node)) for node in view.up}
    return Run(trace, view.history, states, None, types, classes=classes, settings=dict(trial.settings))


def _patterns_of(trace: Trace) -> Iterator[StepPattern]:
    kinds = {"crash": "crash", "restart": "restart", "invoke": "invoke", "info": "give up"}
    for event in trace:
        if event.kind == "deliver":
            yield StepPattern("arrives", base_name(event.dst), event.type, _json(event), base_name(event.src))
        elif event.kind == "fire":
            yield StepPattern("fire", event.node, event.type, _json(event))
        elif event.kind in kinds:
            yield StepPattern(kinds[event.kind], event.node)


def _duplicated_types(trace: Trace) -> set[str]:
    """Return the types of the messages that were delivered more often than they were sent."""
    surplus = Counter[tuple[str, ...]]()
    for event in trace:
        if event.kind in ("send", "deliver"):
            message = event.type, base_name(event.src), base_name(event.dst), _json(event)
            surplus[message] += 1 if event.kind == "deliver" else -1
    return {message[0] for message in +surplus}


def _json(event: Event) -> str:
    return msgspec.json.encode(event.body).decode()


class _SchedulePlayer:
    """A player that replays interleavings of a run's steps. They duplicate only messages of types that the run did."""

    def __init__(self, trial: Trial, run: Run, nodes: Nodes, check: Check, budget: ShrinkBudget) -> None:
        self._trial = trial
        self._check = check
        self._budget = budget
        self._may_duplicate = _duplicated_types(run.trace)
        crashes = any(event.kind == "crash" for event in run.trace)
        max_crashes = None if crashes else 0
        budgets = Budgets(max_crashes, max_crashes, None, None, 0, 0, 0)
        clients: dict[str, Any] = trial.clients
        self._classes = trial.classes(nodes)
        features = ALL_FEATURES._replace(mode=current_mode())
        self._space: Space = DuplicatingNetworkSpace(self._classes, clients, budgets, features, crashes)

    def failing(self, steps: Sequence[StepPattern]) -> tuple[Ordering, list[StepPattern]] | None:
        """Take each step that is possible, in order. Return the ordering and those steps if the check then fails."""
        if self._budget.is_spent:
            return None
        with handler_timeout(MIN_HANDLER_TIMEOUT):
            kept, taken = self._play(steps)
        if not 0 < len(kept) <= MAX_STEPS:
            return None
        view = View(StateReader(self._space), final_state(self._space, taken))
        run = _run_of(trace_of(self._space, taken), view, self._space.types, self._classes, self._trial)
        answer = evaluate(self._check, run)
        if answer.verdict is not Verdict.BROKEN or not _duplicated_types(run.trace) <= self._may_duplicate:
            return None
        return Ordering(format_schedule(self._space, taken), len(kept), run, answer), kept

    def _play(self, steps: Sequence[StepPattern]) -> tuple[list[StepPattern], list[PathStep]]:
        space = self._space
        taken = [start for starts in initial_runs(space)[:1] for start in starts]
        if not taken:  # A node reads the clock in `start`, and an interleaving has no clock.
            return [], []
        kept = []
        state = final_state(space, taken)
        for pattern in steps:
            self._budget.spend(EVENTS_PER_STEP)
            for step, after in space.moves(state, space.unpack(state), space.names.index(pattern.name)):
                if step.error:
                    self._budget.notice(step.crash)
                if not step.error and step.point is None and self._matches(step, pattern):
                    taken.append((state, step, after))
                    kept.append(pattern)
                    state = after
                    break
            if len(kept) > MAX_STEPS or self._budget.is_spent:
                break
        return kept, taken

    def _matches(self, step: Step, pattern: StepPattern) -> bool:
        space = self._space
        if step.position < 0 or space.names[step.position] != pattern.name:
            return False
        if isinstance(step.event, TimerKey):
            return pattern[:4] == ("fire", pattern.name, step.event.type, step.event.body.decode())
        if step.kind in ("deliver", "answer") and pattern.kind == "arrives" and isinstance(step.event, int):
            envelope = space.messages.envelopes[step.event]
            return pattern[2:] == (envelope.type, envelope.body.decode(), base_name(envelope.src))
        return step.kind == pattern.kind
