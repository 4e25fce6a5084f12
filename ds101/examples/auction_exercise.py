"""The check of the auction house that the reader repairs in chapter 12."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from ds101.checks.result import CheckResult, broken, holds
from ds101.event import Event
from ds101.examples.auction import Accepted, Bid, Close, Highest, Rejected
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, last_delivery, outcome_of, simulate
from ds101.explorer.api import explore
from ds101.explorer.invariants.view import View
from ds101.explorer.result import Violation
from ds101.history import Call
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.trace import Trace

Property = Callable[[View], bool]

HOUSES = 3
BIDDERS = {
    "ada": [Call("n1", Bid(500, "ada")), Call("n1", Close())],
    "bob": [Call("n2", Bid(700, "bob")), Call("n2", Close())],
    "cem": [Call("n1", Bid(900, "cem")), Call("n3", Close())],
}


def sells_to_highest_bidder(
    house: type[Node], agreement: Property, highest_bid_wins: Property, termination: Property
) -> Outcome:
    """Model check three houses against the chapter's three properties, and forbid rejecting a bid before closing."""
    invariants = {"agreement": agreement, "highest bid": highest_bid_wins, "rejection": _no_early_rejection}
    search = explore(
        house, HOUSES, clients=BIDDERS, network="multiset", invariants=invariants, eventually_always=termination
    )
    outcome = outcome_of(search, _explain)
    if not outcome.is_solved:
        return outcome.showing(_without_close_calls)
    create = partial(Simulation, house, n=HOUSES, seed=1)
    return first_unsolved([simulate(create, _let_ada_win, Traffic.ANY)]) or simulate(
        create, _hold_auction, Traffic.PERIODIC
    )


def _without_close_calls(trace: Trace) -> list[Event]:
    """Turn each call with `Close` into a plain message, or the picture would say that its reply is missing."""
    return [event for event in trace if (event.kind, event.type) != ("invoke", Close.__name__)]


def _no_early_rejection(view: View) -> bool:
    """A house rejects a bid only after it has been asked to close."""
    closing = {message.dst for message in view.sent(Close)}
    return all(message.src in closing for message in view.sent(Rejected))


def _explain(violation: Violation) -> CheckResult:
    trace = violation.trace
    winners = {house: violation.view.state(house)["winner"] for house in violation.view.nodes}
    if violation.kind != "invariant":
        return _no_winner(trace, [house for house, winner in winners.items() if not winner])
    announced = {house: _person(winner) for house, winner in winners.items() if winner}
    if violation.name == "agreement":
        claims = ", but ".join(f"{house} announced {winner}" for house, winner in announced.items())
        return broken(f"{claims}. All houses should announce the same winner.", about=last_delivery(trace))
    if violation.name == "highest bid":
        return _wrong_winner(trace, announced)
    rejection = trace.filter(kinds=["send"], types=[Rejected]).events[-1]
    return broken(f"{rejection.src} rejected a bid, but it should accept bids until it is closed.", about=rejection)


def _wrong_winner(trace: Trace, announced: dict[str, str]) -> CheckResult:
    house, winner = next(iter(announced.items()))
    acceptances = trace.filter(kinds=["send"], types=[Accepted])
    best = max(acceptances, key=lambda event: event.body["euros"], default=None)
    last = last_delivery(trace)
    if best is None:
        return broken(f"{house} announced {winner} as the winner, although no house had accepted a bid.", about=last)
    bid = f"{_person(best.body['name'])}'s bid of {best.body['euros']} euros"
    taker = "it" if best.src == house else best.src
    rule = "The highest accepted bid should win."
    if last and best.cause == last.id:
        headline = f"{house} announced {winner} as the winner, but then {taker} accepted {bid}. {rule}"
        return broken(headline, about=[best, last_delivery(trace, house, Highest)])
    headline = f"{house} announced {winner} as the winner, but {taker} had accepted {bid}. {rule}"
    reports = (event for event in trace.filter(kinds=["send"], types=[Highest]) if event.src == best.src)
    return broken(headline, about=[last, best, *(report for report in reports if report.dst == house)])


def _no_winner(trace: Trace, waiting: list[str]) -> CheckResult:
    replied_to = {event.dst for event in trace.filter(kinds=["send"])}
    for bid in trace.filter(kinds=["deliver"], types=[Bid]):
        if bid.src not in replied_to:  # This bidder never goes on to close a house.
            bidder = _person(bid.body["name"])
            return broken(f"{bid.dst} never answered {bidder}'s bid. It should accept or reject it.", about=bid)
    if not waiting:
        return broken("A house keeps withdrawing its winner, but an announcement should be final.")
    headline = f"{waiting[0]} never announced a winner, but every house should do so once all three are closed."
    return broken(headline, about=last_delivery(trace, waiting[0]))


def _person(name: object) -> str:
    return name.title() if isinstance(name, str) and name in BIDDERS else f"`{name!r}`"


def _bid_and_close(world: Simulation, bids: dict[str, list[Call]]) -> None:
    world.run(bids)
    for house in world.nodes:
        world.send(house, Close())
    world.wait(1)


def _let_ada_win(world: Simulation) -> CheckResult:
    """Run an auction that comparing the names gets wrong. In `BIDDERS`, they have the same order as the amounts."""
    bids = (("n3", Bid(1000, "ada")), ("n2", Bid(700, "bob")), ("n3", Bid(900, "cem")))
    _bid_and_close(world, {bid.name: [Call(house, bid)] for house, bid in bids})
    winners = {house: world.state(house)["winner"] for house in world.nodes}
    wrong = {house: _person(winner) for house, winner in winners.items() if winner and winner != "ada"}
    return _wrong_winner(world.trace, wrong) if wrong else holds()


def _hold_auction(world: Simulation) -> CheckResult:
    """Run one auction, whose picture follows the highest bid to the other houses."""
    _bid_and_close(world, {bidder: calls[:1] for bidder, calls in BIDDERS.items()})
    reports = world.trace.filter(kinds=["send"], types=[Highest])
    result = holds("In every interleaving, all three houses announce the bidder with the highest accepted bid.")
    return replace(result, about=tuple(report for report in reports if report.src == "n1"))
