"""The stage that explores every interleaving with the model checker, up to a limit on the number of states."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds
from ds101.draw.text_format import counted
from ds101.errors import Ds101Error, Mistake, NodeError
from ds101.explorer import Exploration, View, explore
from ds101.history import Call
from ds101.labs.specification import Effort, Parts, Property
from ds101.labs.stages.attribution import HarnessError, run_reliably
from ds101.labs.stages.base import BaseStage
from ds101.labs.stages.crash_results import explain_crash
from ds101.labs.stages.extra_messages import GivenTypesView, extended_types
from ds101.labs.stages.harness_nodes import nodes_for
from ds101.labs.stages.stage_result import Failure, StageResult
from ds101.model.type_discovery import discover_types
from ds101.trials.trial import Nodes
from ds101.verdict import Verdict
from ds101.world.name_validation import classes_by_name
from ds101.world.watchdog import handler_timeout


@dataclass(frozen=True)
class ModelCheckStage(BaseStage):
    """A stage that checks safety properties with the model checker.

    The check receives a `View` of each state. A property can supply a separate check for this stage as `model_check=`.

    Attributes:
        name: The stage's key, which appears in replay lines.
        nodes: Builds the node classes from the student's parts.
        n: The number of nodes, if `nodes` returns a single class.
        clients: The calls that each client makes.
        states: The maximum number of states to explore at size 1.
        options: Further keyword arguments for `ds101.explore`.
        display_name: The name that reports show. It defaults to `name`.
    """

    nodes: Callable[[Parts], Nodes]
    n: int | None = None
    clients: Mapping[str, Any] = field(default_factory=dict)
    states: int = 60_000
    options: Mapping[str, Any] = field(default_factory=dict)
    kind = "orders"

    def check_definition(self, node_names: Collection[str]) -> None:
        """Report a misspelled option or node. The error is not a `Mistake`, which would count against the solution."""
        known_options = inspect.signature(explore).parameters
        for option in self.options:
            if option not in known_options:
                raise Ds101Error(f"The stage {self.name!r} has the option {option!r}, which explore does not accept.")
        for client, calls in self.clients.items():
            for call in calls if isinstance(calls, list | tuple) else ():
                if isinstance(call, Call) and call.node not in node_names:
                    raise Ds101Error(
                        f"In the stage {self.name!r}, {client} calls {call.node!r}, but the nodes are "
                        f"{', '.join(node_names)}. Check the spelling."
                    )

    def begin(self, parts: Parts, asked: Iterable[Property], effort: Effort) -> ModelCheck:
        """Prepare the search for one solution. The state limit is multiplied by `effort.size`."""
        return ModelCheck(self, parts, asked, effort.size * self.states)


class ModelCheck:
    """A search that checks all properties of a stage together, and restarts without each one that it finds broken."""

    def __init__(self, stage: ModelCheckStage, parts: Parts, asked: Iterable[Property], states: int) -> None:
        self.stage, self.parts, self.states = stage, parts, states
        self.outcomes = {prop.title: StageResult() for prop in asked}
        self._unbroken = {prop.title: prop for prop in asked}
        self._finished = False
        self.runs = 0  # Only trials count as runs.

    def search(self, prop: Property) -> Iterator[str]:
        """Search until the property is broken or no further violation is found, yielding progress messages."""
        while prop.title in self._unbroken and not self._finished:
            yield f"{self.stage.display_name}, up to {self.states:,} states"
            self._search()

    def _search(self) -> None:
        held: set[str] = set()
        rules: dict[str, Requirement | None] = {}  # The rule that belongs to each description of a violation.

        def search() -> Exploration:
            held.clear()
            nodes = nodes_for(self.stage, self.parts)
            self.stage.check_definition(classes_by_name(nodes, self.stage.n))
            adapt = view_adapter(nodes, self.stage.n)
            with handler_timeout():
                return explore(
                    nodes,
                    self.stage.n,
                    clients=self.stage.clients,
                    invariants={title: _invariant(prop, held, rules, adapt) for title, prop in self._unbroken.items()},
                    states=self.states,
                    **self.stage.options,
                )

        try:
            exploration = run_reliably(search, search, _crash_error)
        except HarnessError as error:
            self._finished = True
            for title in self._unbroken:
                self.outcomes[title].undecided = str(error)
            return
        except Mistake as error:
            for title in list(self._unbroken):
                self._record_failure(title, None, explain_crash(error))
            return
        if exploration.violation is None:
            self._finish(exploration, held)
        elif crash := _crash_error(exploration):
            for title in list(self._unbroken):
                self._record_failure(title, exploration, explain_crash(crash))
        else:
            why = exploration.violation.why
            self._record_failure(exploration.violation.name, exploration, broken(why, rule=rules.get(why)))

    def _finish(self, exploration: Exploration, held: set[str]) -> None:
        self._finished = True
        # An exhaustive search that tested nothing costs no points. Each property decides whether it was exercised.
        is_incomplete = exploration.verdict is Verdict.INCONCLUSIVE and not exploration.exhausted
        stopped_early = is_incomplete and exploration.states < self.states
        for title in self._unbroken:
            outcome = self.outcomes[title]
            outcome.coverage = f"{'all ' if exploration.exhausted else ''}{self._coverage(exploration)}"
            if stopped_early and exploration.needs_clock_or_draw:
                outcome.unexercised = exploration.why  # Both are allowed, so the other stages decide.
            elif stopped_early:
                outcome.undecided = exploration.why
            elif title in held:
                outcome.held += 1
            outcome.truncated = stopped_early or not exploration.exhausted

    def _record_failure(self, title: str, exploration: Exploration | None, result: CheckResult) -> None:
        outcome = self.outcomes[title]
        outcome.failure = Failure(self.stage, None if exploration is None else exploration.violation, result)
        outcome.coverage = self.stage.display_name if exploration is None else self._coverage(exploration)
        del self._unbroken[title]

    def _coverage(self, exploration: Exploration) -> str:
        return f"{counted(exploration.states, 'state')} ({self.stage.display_name})"


def _crash_error(exploration: Exploration) -> NodeError | None:
    """Return the error that ended a search, if a node crashed."""
    violation = exploration.violation
    if violation is None or violation.kind == "invariant":
        return None
    return NodeError(violation.why, crash=violation.crash)


def view_adapter(nodes: Nodes, n: int | None) -> Callable[[View], Any]:
    """Return a function that makes a view show the student's subclasses of given message types as those types."""
    classes = classes_by_name(nodes, n)
    given = extended_types(classes, discover_types(*classes.values()))
    return partial(GivenTypesView, given=given) if given else lambda view: view


def _invariant(
    prop: Property, held: set[str], rules: dict[str, Requirement | None], adapt: Callable[[View], Any]
) -> Callable[[View], CheckResult]:
    """Wrap a property's check as an invariant, which adds the title to `held` when a state exercises the property."""
    check = prop.data.get("model_check", prop.check)

    def invariant(view: View) -> CheckResult:
        result: CheckResult = check(adapt(view))
        if result.verdict is Verdict.HOLDS:
            held.add(prop.title)
        if result.verdict is not Verdict.BROKEN:
            return holds()
        rules[result.headline] = result.rule
        return result

    invariant.__doc__ = prop.sentence
    return invariant
