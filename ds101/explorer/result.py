"""The results of a search, which can be displayed, stored, or used as the start of another search."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from html import escape
from typing import TYPE_CHECKING, Any, Literal

from ds101.checks.render import VERDICT_SYMBOLS, html_of, text_of
from ds101.checks.result import CheckResult, TitledResult
from ds101.draw import picture_of, steps_of
from ds101.draw.row import SUMMARY
from ds101.errors import Crash, Inconclusive, Mistake
from ds101.explorer.evidence import Evidence
from ds101.explorer.invariants.view import View
from ds101.model.node import Node
from ds101.text import counted
from ds101.trace import Trace
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.debugger import Debugger


LivenessKind = Literal["eventually", "eventually_always"]
DENIALS = {"eventually": "This never became true", "eventually_always": "This did not become true and stay true"}


def _length(trace: Trace) -> str:
    return counted(len(trace.step_numbers), "event")


@dataclass(frozen=True)
class Witness:
    """A reachable state with a shortest run that leads to it.

    Print it to see the run step by step, or pass it to `explore` as `start=` to continue searching from it.

    Attributes:
        name: The name of the goal or property.
        sentence: The statement of the goal or property, taken from its docstring.
        steps: The number of transitions after all nodes have started, including faults and the clients' actions.
            Reports count the executions of handlers instead, as the debugger does.
        schedule: The run as one line of text.
        trace: The events of the run. Their timestamps indicate only their order.
        view: The final state.
        again: The source code of a `replay` call that repeats the run. In it, `clients` refers to the clients that
            were passed to `explore`.
        replay_line: A function that returns the report's version of that call, which can be pasted into a new cell.
        rerun: A function that repeats the run and returns its trace.
        error: A description of the first step in which a node raised an exception or had no handler, if any.
        crash: The facts that `error` describes.
    """

    name: str
    sentence: str
    steps: int
    schedule: str = field(repr=False)
    trace: Trace = field(repr=False)
    view: View = field(repr=False)
    again: str = field(repr=False)
    replay_line: Callable[[], str] | None = field(default=None, repr=False, compare=False, kw_only=True)
    rerun: Callable[[], Trace] | None = field(default=None, repr=False, compare=False, kw_only=True)
    error: str = field(default="", repr=False, compare=False, kw_only=True)
    crash: Crash | None = field(default=None, repr=False, compare=False, kw_only=True)

    def answer(self) -> CheckResult:
        """Return the run as a `CheckResult`, with the statement, the steps, a diagram and the replay call."""
        return CheckResult(Verdict.HOLDS, **self._report_fields())

    def _report_fields(self) -> dict[str, Any]:
        return {
            "sentence": self.sentence or self.name,
            "steps": steps_of(self.trace),
            "draw": picture_of(self.trace),
            "replay": self.replay_line() if self.replay_line else self.again,
            "trace": self.trace,
        }

    def debug(self) -> "Debugger":
        """Repeat the run, and return a debugger that steps through it. Display it in a notebook, or `save` it.

        Raises:
            Mistake: If this object did not come from `explore` or `replay`.
        """
        from ds101.debugger import Debugger, record

        if self.rerun is None:
            raise Mistake("This run cannot be repeated. Call debug() on a result of explore() or replay().")
        return Debugger(record(self.rerun), headline=self._outcome())

    def _outcome(self) -> str:
        return f"The goal is reached: {self.sentence}" if self.sentence else ""

    def text(self) -> str:
        """Return a plain-text description of the run."""
        return text_of(self.answer())

    def __str__(self) -> str:
        return self.text()

    def __repr__(self) -> str:
        return f"<{self.name}, after {_length(self.trace)}: {self.schedule}>"

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        return {"text/html": html_of(self.answer()), "text/plain": repr(self)}


@dataclass(frozen=True, repr=False)
class ReplayedRun(Witness):
    """The result of `replay`, which checks no property. Its report must therefore not look like a passed check."""

    def answer(self) -> CheckResult:
        """Return the run as a `CheckResult`, which is broken if a node failed and inconclusive otherwise."""
        if self.error:
            verdict = Verdict.BROKEN
            statement = "A node failed during the replay."
            headline = self.error
        else:
            verdict = Verdict.INCONCLUSIVE
            statement = "The schedule was replayed, but no property was checked."
            headline = "To check the final state, pass this result's `view` to your invariant."
        fields: dict[str, Any] = self._report_fields() | {"sentence": statement}
        return TitledResult(verdict, headline, **fields)


@dataclass(frozen=True, repr=False)
class Violation(Witness):
    """A counterexample: a run that violates a property or in which a node fails.

    Attributes:
        why: A description of what went wrong.
        kind: "invariant" if an invariant is false, "died" if a handler raised an exception, "unhandled" if a node has
            no handler for a message, or "eventually" or "eventually_always" if the run ends or loops forever
            without satisfying a liveness property of that kind.
        shortest: False if the search could not rule out a shorter counterexample.
        hint: The property's hint, if it has one.
        is_explained: False if `why` only says that the invariant does not hold.
        classes: The class of each node, which the report inspects for beginners' mistakes.
        lasting_faults: For a liveness property, a description of any crash or partition that never ends in this run,
            with the arguments of `explore` that would end it, and of any call that failed.
    """

    why: str
    kind: Literal["invariant", "died", "unhandled"] | LivenessKind
    shortest: bool
    hint: str = ""
    is_explained: bool = field(default=True, compare=False, kw_only=True)
    classes: Mapping[str, type[Node]] = field(default_factory=dict, compare=False, kw_only=True)
    lasting_faults: str = field(default="", compare=False, kw_only=True)

    def answer(self) -> CheckResult:
        """Return the violation as a `CheckResult`, with the property that failed and the steps that led there."""
        from ds101.world.mistakes.causes import warning_about

        headline = f"{self._headline()} {self.lasting_faults}".rstrip() + warning_about(self.classes, self.trace)
        denial = f"{DENIALS[self.kind]}: {self.sentence}" if self.kind in DENIALS else ""
        crash = self.crash if self.kind in ("died", "unhandled") else None
        details = self._report_fields()
        return CheckResult(Verdict.BROKEN, headline, evidence=crash, hint=self.hint, denial=denial, **details)

    def _outcome(self) -> str:
        statement = f"\nViolated: {self.sentence}" if self.sentence and self.kind in ("invariant", *DENIALS) else ""
        return f"{self.why.rstrip('.')}. {self.lasting_faults}".rstrip() + statement

    def __ds101_failure__(self) -> str:
        return self.text()

    def _headline(self) -> str:
        is_abridged = any(row.kind == SUMMARY for row in steps_of(self.trace))
        steps = f"{_length(self.trace)} (abridged below)" if is_abridged else _length(self.trace)
        length = (
            f"The shortest counterexample has {steps}."
            if self.shortest
            else f"This counterexample has {steps}, but there may be a shorter one."
        )
        return f"{self.why[0].upper()}{self.why[1:].rstrip('.')}. {length}" if self.is_explained else length


@dataclass(frozen=True)
class Exploration:
    """The result of a search.

    Like a `CheckResult`, it is true for HOLDS and false for BROKEN. Otherwise `bool` raises `Inconclusive`.

    Attributes:
        verdict: HOLDS if the search was exhaustive, every invariant held and every goal was reached, or if there were
            only goals and all were reached. BROKEN if there is a `violation`, or if an exhaustive search missed a
            goal. Otherwise INCONCLUSIVE, which includes an exhaustive search that tested nothing.
        exhausted: True if the search visited every state within the budgets.
        states: The number of distinct states found.
        depth: The number of steps to the deepest states examined.
        transitions: The number of transitions followed.
        pruned: The number of states that were not expanded because a prune selected them.
        handler_runs: The number of handler runs, excluding those repeated to check for determinism.
        seconds: The duration of the search.
        why: The reason that the search is inconclusive, or an empty string.
        violation: The counterexample, if one was found.
        reached: A witness for each goal that was reached, by name.
        missed: The names of the goals that were not reached.
        evidence: What the search exercised, and which budgets cut its runs short.
        needs_clock_or_draw: True if `why` is that a handler read its clock or made a draw with too many outcomes.
    """

    verdict: Verdict
    exhausted: bool
    states: int
    depth: int
    transitions: int
    pruned: int
    handler_runs: int
    seconds: float = field(compare=False)
    why: str = ""
    violation: Violation | None = None
    reached: Mapping[str, Witness] = field(default_factory=dict)
    missed: tuple[str, ...] = ()
    evidence: Evidence = field(default_factory=Evidence)
    needs_clock_or_draw: bool = field(default=False, kw_only=True)

    def __bool__(self) -> bool:
        if self.verdict is Verdict.INCONCLUSIVE:
            raise Inconclusive(f"The search is inconclusive, so it is neither true nor false: {self.why.rstrip('.')}.")
        return self.verdict is Verdict.HOLDS

    def __repr__(self) -> str:
        return f"Exploration({self.verdict.value}: {' '.join(self._describe().split())})"

    def __str__(self) -> str:
        return repr(self) if self.violation is None else f"{self!r}\n\n{self.violation}"

    def __ds101_failure__(self) -> str:
        return str(self) if self.verdict is Verdict.BROKEN else ""

    def debug(self) -> "Debugger":
        """Return a debugger that steps through the counterexample. Display it in a notebook, or `save` it.

        Raises:
            Mistake: If the search found no counterexample.
        """
        if self.violation is not None:
            return self.violation.debug()
        goal = next(iter(self.reached), None)
        advice = f" To debug the run that reaches a goal, call .reached[{goal!r}].debug()." if goal else ""
        raise Mistake(f"There is nothing to debug, because the search found no counterexample.{advice}")

    def summary(self) -> str:
        """Return the outcome in plain sentences, as a notebook and the playground show it."""
        states = counted(self.states, "state")
        if self.violation is not None:
            return f"Found a counterexample after searching {states}."
        if self.verdict is Verdict.INCONCLUSIVE:
            return f"Inconclusive: {self.why.rstrip('.')}. The search found no counterexample in {states}."
        if self.missed:
            outcome = f"No run reaches {' or '.join(self.missed)}. The search covered all {states}."
        elif self.exhausted:
            scope = "that this model can reach" if self.evidence.max_copies is None else "within its bound"
            outcome = f"Every property holds. The search covered all {states} {scope}."
        else:
            outcome = f"Every goal was reached after searching {states}."
        if self.pruned:
            outcome += f" It pruned {self.pruned:,} of them."
        evidence = str(self.evidence)
        return f"{outcome} Evidence: {evidence}." if evidence else outcome

    def _describe(self) -> str:
        searched = f"{counted(self.states, 'state')}, {counted(self.depth, 'step')} deep"
        if self.violation is not None:
            bound = "" if self.violation.shortest else "at most "
            outcome = f"{self.violation.why}, after {bound}{_length(self.violation.trace)}; {self.states:,} states"
            return ". ".join(filter(None, (outcome, self.violation.lasting_faults.rstrip("."))))
        if self.why:
            return f"{searched}; {self.why}"
        pruned = f", {self.pruned:,} of them pruned" if self.pruned else ""
        if self.missed:
            outcome = f"{' and '.join(self.missed)} can't be reached; all {searched}{pruned}"
        elif self.exhausted:
            outcome = f"all {searched}{pruned}"
        else:
            outcome = f"{' and '.join(self.reached)} reached; {searched}"
        return "; ".join(filter(None, (outcome, str(self.evidence))))

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        # A counterexample has a symbol of its own.
        symbol = "" if self.violation else f"{VERDICT_SYMBOLS[self.verdict]} "
        counterexample = html_of(self.violation.answer()) if self.violation else ""
        html = f'<p class="ds101-search">{symbol}{escape(self.summary())}</p>{counterexample}'
        return {"text/plain": repr(self), "text/html": html}
