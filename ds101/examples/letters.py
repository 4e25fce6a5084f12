"""The check of chapter 03's exercise, in which Bob puts Ada's letters in order."""

from collections.abc import Callable, Iterator, Sequence
from functools import partial

from ds101.checks.result import CheckResult, broken, holds
from ds101.event import Event
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, outcome_of, simulate
from ds101.explorer import explore
from ds101.explorer.invariants.view import View
from ds101.explorer.result import Violation
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.trace import Trace

ALL_LETTERS = [1, 2, 3, 4, 5]
EXAMPLE = (1, 3, 4, 2, 3, 5)  # The chapter's picture begins with this order.


def reads_in_order(bob: type[Node], letter: Callable[[int], Message]) -> Outcome:
    """Check that Bob reads every letter once and in order, however the letters arrive, and that he makes none up.

    Args:
        bob: A node class that lists the numbers of the letters that it has read in `got`.
        letter: The chapter's message type, which has a `number`.
    """
    create = partial(Simulation, {"bob": bob}, seed=1, latency=0.01, watch=("got",))

    def trials() -> Iterator[Outcome]:
        yield _search(bob, letter)
        # Every letter arrives in the search, so it cannot tell whether Bob has made one up.
        yield simulate(create, partial(_deliver, letter, (1, 3), [1]), Traffic.ANY)

    return first_unsolved(trials()) or simulate(
        create, partial(_deliver, letter, EXAMPLE, ALL_LETTERS), Traffic.PERIODIC
    )


def _search(bob: type[Node], letter: Callable[[int], Message]) -> Outcome:
    class HastyAda(Node):
        def start(self) -> None:
            for number in ALL_LETTERS:
                self.send("bob", letter(number))

    def in_order(view: View) -> bool:
        got: list[int] = view.state("bob")["got"]
        return got == list(range(1, len(got) + 1))

    def every_letter_is_read(view: View) -> bool:
        return bool(view.state("bob")["got"] == ALL_LETTERS)

    nodes = {"ada": HastyAda, "bob": bob}
    search = explore(nodes, invariants=in_order, eventually=every_letter_is_read, network="multiset", duplicates=1)
    return outcome_of(search, _explain)


def _explain(violation: Violation) -> CheckResult:
    return _wrong_letters(violation.trace, violation.view.state("bob")["got"])


def _deliver(
    letter: Callable[[int], Message], numbers: Sequence[int], expected: list[int], world: Simulation
) -> CheckResult:
    for number in numbers:
        world.client("ada").send("bob", letter(number))
        world.wait(0.1)
    if len(expected) == len(ALL_LETTERS):
        world.wait(60)  # Bob may read the letters that he has held back in a timer's handler.
    got = world.state("bob")["got"]
    if got != expected:
        return _wrong_letters(world.trace, got)
    return holds(f"Bob read all five letters in order, in every interleaving.\nIn this run, {_arrived(world.trace)}.")


def _wrong_letters(trace: Trace, got: Sequence[int]) -> CheckResult:
    arrivals = _arrivals(trace)
    numbers = {event.body["number"] for event in arrivals}
    expected = [number for number in ALL_LETTERS if numbers.issuperset(range(1, number + 1))]
    # If Bob has only fallen behind, the cause is the arrival of the first letter that he has not read.
    is_behind = list(got) == expected[: len(got)]
    unread = [event for event in arrivals if is_behind and event.body["number"] == len(got) + 1]
    return broken(
        f"Bob has read `{list(got)}`, but he should have read `{expected}`.\nIn this run, {_arrived(trace)}.",
        about=unread[:1] or arrivals[-1:],
    )


def _arrivals(trace: Trace) -> list[Event]:
    return [event for event in trace if event.kind == "deliver" and event.type == "Letter"]


def _arrived(trace: Trace) -> str:
    numbers = [str(event.body["number"]) for event in _arrivals(trace)]
    if len(numbers) > 1:
        return f"the letters arrived in the order {', '.join(numbers)}"
    return f"only letter {numbers[0]} has arrived" if numbers else "no letter has arrived"
