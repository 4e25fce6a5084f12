"""The check of chapter 06's exercise, in which check-in desks merge their lists of passengers."""

from collections.abc import Iterable, Iterator
from functools import partial

from ds101.checks.result import CheckResult, broken, holds
from ds101.examples.check_in import PASSENGERS_PER_DESK, Names
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, last_delivery, outcome_of, simulate
from ds101.explorer import explore
from ds101.explorer.invariants.view import View
from ds101.explorer.result import Violation
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.trace import Trace

DESKS = 3
PASSENGERS = DESKS * PASSENGERS_PER_DESK
SAMPLES, SAMPLE_INTERVAL = 100, 0.005
MAX_STATES = 4_000


def keeps_every_name(desk: type[Node]) -> Outcome:
    """Check that three desks never forget a name, and that each lists all 15 passengers on a lossy network.

    Args:
        desk: A node class that keeps a set in `names`, and broadcasts it in `Names` messages.
    """

    def trials() -> Iterator[Outcome]:
        for desks in (2, DESKS):  # A counterexample with two desks is easier to follow.
            search = explore(desk, desks, invariants=_forgets_nothing, timers=1, states=MAX_STATES)
            if search.violation:  # A correct desk with a counter has infinitely many states, so only this counts.
                yield outcome_of(search, _explain)
        yield simulate(partial(Simulation, desk, n=DESKS, seed=1), _check_in_everyone, Traffic.ANY)

    two_desks = partial(Simulation, desk, n=2, seed=1, latency=0.002)
    return first_unsolved(trials()) or simulate(two_desks, _exchange_lists, Traffic.ANY)


def _forgotten(view: View) -> list[tuple[str, str]]:
    """Return each name that a desk has sent but no longer has, together with that desk."""
    sent = ((message.src, name) for message in view.sent(Names) for name in message.body.names)
    return [(desk, name) for desk, name in sent if name not in view.state(desk)["names"]]


def _forgets_nothing(view: View) -> bool:
    return not _forgotten(view)


def _explain(violation: Violation) -> CheckResult:
    return _forgetful(_forgotten(violation.view), violation.trace)


def _check_in_everyone(world: Simulation) -> CheckResult:
    world.link("*", "*", loss=0.2, reorder=0.3)
    known: set[tuple[str, str]] = set()
    for _ in range(SAMPLES):
        world.wait(SAMPLE_INTERVAL)
        before, known = known, {(desk, name) for desk in world.nodes for name in world.state(desk)["names"]}
        if forgotten := before - known:
            return _forgetful(forgotten, world.trace)
    for desk in world.nodes:
        count = len(world.state(desk)["names"])
        if count != PASSENGERS:
            headline = f"In the end, {desk} has {count} names on its list, but {PASSENGERS} passengers have checked in."
            return broken(headline, about=last_delivery(world.trace, desk))
    return holds()


def _exchange_lists(world: Simulation) -> CheckResult:
    world.wait(0.015)  # With this seed, each desk has merged a list and sent the result by then.
    return holds(
        f"All three desks listed all {PASSENGERS} passengers, and none forgot a name.\n"
        "Here, two of your desks exchange their first lists."
    )


def _forgetful(forgotten: Iterable[tuple[str, str]], trace: Trace) -> CheckResult:
    desk, name = min(forgotten, key=repr)
    headline = f"{desk} forgot `{name!r}`, but a desk should keep every name that it has known."
    return broken(headline, about=last_delivery(trace, desk))
