"""The outcome of a chapter's exercise, as data. `ds101.labs.check_exercise` shows it as a card.

An exercise's check takes the reader's class and returns an `Outcome`. It prints nothing. Its headline says what
happened in the words of the chapter's story, and `about=` names the event or call that the card should show.

>>> from functools import partial
>>> from ds101.checks.result import holds
>>> from ds101.examples import Ask, Shop
>>> def sells_figs(world):
...     return holds(f"A fig costs {world.call('n1', Ask('fig')).cents} cents.")
>>> simulate(partial(Simulation, Shop, n=5, seed=1), sells_figs).result.headline
'A fig costs 20 cents.'
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from enum import Enum, auto
from traceback import walk_tb

from ds101.checks.result import CheckResult, broken
from ds101.errors import Ds101Error, HandlerStuck, MessageStorm, NodeError
from ds101.event import Event
from ds101.explorer.result import DENIALS, Exploration, Violation
from ds101.simulation import Simulation
from ds101.simulation.simulation import engine_of
from ds101.trace import Trace
from ds101.verdict import Verdict

STORM_EVENTS = 40  # The beginning of a storm shows its cycle.
QUIET_STEPS = 500  # A run has ended once this many steps send nothing. A timer that only ticks does no harm.
MAX_FINAL_STEPS = 2_500


class Traffic(Enum):
    """What a correct answer may keep sending after the check's last request."""

    NONE = auto()
    PERIODIC = auto()  # Heartbeats and retries, which stop if no timer fires.
    ANY = auto()  # The exercise's story has no end.


@dataclass(frozen=True)
class Outcome:
    """The verdict on an answer.

    Attributes:
        result: The verdict, with the run to draw as its `trace`, or else with a chart as its `draw`.
        rerun: A function that repeats that run, so that the card can show the reader's code and the nodes' state.
        is_liveness: Whether the run fails to make progress, so that its picture must show how it ends.
    """

    result: CheckResult
    rerun: Callable[[], Trace] | None = None
    is_liveness: bool = False

    @property
    def is_solved(self) -> bool:
        """Whether the check has verified the answer. An inconclusive result does not count."""
        return self.result.verdict is Verdict.HOLDS

    def showing(self, select: Callable[[Trace], Iterable[Event]]) -> Outcome:
        """Return this outcome with only some events of its run, because the others would distract from the story."""
        trace, rerun = self.result.trace, self.rerun
        if trace is None or rerun is None:
            return self

        def excerpt(run: Trace) -> Trace:
            kept = {event.id: event for event in select(run)}
            events = [event if event.cause in kept else replace(event, cause=None) for event in kept.values()]
            return Trace(events, run.nodes, timed=run.timed)

        return Outcome(replace(self.result, trace=excerpt(trace)), lambda: excerpt(rerun()))


def simulate(
    create: Callable[[], Simulation], check: Callable[[Simulation], CheckResult], allowed: Traffic = Traffic.NONE
) -> Outcome:
    """Return the outcome of one simulation. If a node fails, the outcome has the run up to that point.

    Args:
        create: Returns a new simulation. It needs a seed, because the card repeats the run.
        check: Drives the simulation, and returns the verdict.
        allowed: The messages that may continue forever. A run that has passed continues until all others have ended.
    """
    world: Simulation | None = None
    story: Trace | None = None
    try:
        world = create()
        with world:  # Leaving the block raises the error of a node that no client was waiting for.
            result = _verdict(check, world)
            if result.verdict is Verdict.HOLDS and allowed is not Traffic.ANY:
                story = world.trace
                _run_to_end(world, allowed)
    except MessageStorm as storm:
        world = world or _simulation_that_raised(storm)
        beginning = Trace(world.trace.events[:STORM_EVENTS], world.nodes)
        return Outcome(replace(broken(str(storm), evidence=storm), trace=beginning))
    except NodeError as error:
        world = world or _simulation_that_raised(error)
        result, story = broken(str(error), evidence=error.crash), None
    trace = world.trace if story is None else story

    def rerun() -> Trace:  # The card of a pass shows only the check's own part of the run.
        return simulate(create, check, allowed if story is None else Traffic.ANY).result.trace or trace

    return Outcome(replace(result, trace=trace), rerun)


def _run_to_end(world: Simulation, allowed: Traffic) -> None:
    """Continue a run until the nodes stop sending, and raise `MessageStorm` if they do not."""
    world.heal()
    if allowed is Traffic.PERIODIC:
        for node in world.nodes:
            world.postpone_timers(node)
    network = engine_of(world).network
    for _ in range(MAX_FINAL_STEPS // QUIET_STEPS):
        sent = network.bytes_sent
        world.step(QUIET_STEPS)
        if network.bytes_sent == sent:
            return
    last = next(event for event in reversed(world.trace.events) if event.kind == "send")
    raise MessageStorm(
        f"The messages never stop, although the work is done. {last.src} keeps sending `{last.type}`.\n"
        "Look for a handler that sends a message in every case, or for a timer that is never canceled."
    )


def _verdict(check: Callable[[Simulation], CheckResult], world: Simulation) -> CheckResult:
    """Run a check. A call that fails, for example with a timeout, is a verdict on the answer too."""
    try:
        return check(world)
    except NodeError, HandlerStuck:  # The watchdog's exception may be hiding an interrupt.
        raise
    except Ds101Error as error:
        return broken(str(error))


def _simulation_that_raised(error: NodeError) -> Simulation:
    """Find a simulation whose constructor never returned it, because a node failed in `start`."""
    for frame, _ in walk_tb(error.__traceback__):
        if isinstance(world := frame.f_locals.get("self"), Simulation):
            return world
    raise error


def outcome_of(search: Exploration, explain: Callable[[Violation], CheckResult]) -> Outcome:
    """Return the outcome of a search. A search that has reached its limit solves nothing.

    Args:
        search: The result of `explore`.
        explain: Describes a counterexample in the story's words. It is not called if a node has failed.
    """
    violation = search.violation
    if violation is None:
        return Outcome(CheckResult(search.verdict, search.summary()))
    if violation.kind in ("died", "unhandled"):
        result = broken(violation.why, evidence=violation.crash)
    else:
        result = explain(violation)
    return Outcome(replace(result, trace=violation.trace), violation.rerun)


def outcome_of_own_model(search: Exploration) -> Outcome:
    """Return the outcome of a reader's own search. It has no story, so the property's docstring is the headline."""
    if search.violation is None:
        return Outcome(CheckResult(search.verdict, search.summary().replace(". ", ".\n", 1)))
    return replace(outcome_of(search, _explain_property), is_liveness=search.violation.kind in DENIALS)


def _explain_property(violation: Violation) -> CheckResult:
    report = violation.answer()
    return replace(broken(f"{report.title}\n{report.headline}"), hint=report.hint)


def first_unsolved(outcomes: Iterable[Outcome]) -> Outcome | None:
    """Return the first outcome that is not solved. If they come from a generator, the remaining ones never run."""
    return next((outcome for outcome in outcomes if not outcome.is_solved), None)


def last_delivery(trace: Trace, node: str = "", message_type: type | None = None) -> Event | None:
    """Return the last delivery to a node, or None if there is none. A check can pass it as `about=`.

    Args:
        trace: The run.
        node: The receiver. By default, any node of the trace counts.
        message_type: The type of the message. By default, any type counts.
    """
    receivers = [node] if node else trace.nodes
    for event in reversed(trace.events):
        has_type = message_type is None or event.type == message_type.__name__
        if event.kind == "deliver" and event.node in receivers and has_type:
            return event
    return None
