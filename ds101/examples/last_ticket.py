"""The check of the stock server that the reader repairs in chapter 05. It has two tickets and three buyers."""

from functools import partial

from ds101.checks.result import CheckResult, broken, holds
from ds101.event import base_name
from ds101.examples.exercise import Outcome, outcome_of, simulate
from ds101.explorer import explore
from ds101.explorer.invariants.view import View
from ds101.history import Call
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.trace import Trace

BUYERS = ("ada", "ben", "cy")
QUEUE = (*BUYERS, *(f"buyer{number}" for number in range(4, 13)))  # These are too many for the model checker.
TICKETS = 2
SOLD, SOLD_OUT = "Sold", "SoldOut"  # The chapter defines these messages, so the check knows only their names.
TIMEOUT = 3600.0  # A server may take its time, because the model checker has no deadline either.


def sells_two_tickets(stock: type[Node], buy: type[Message]) -> Outcome:
    """Check that two of three buyers get a ticket and that the third is turned away, in every interleaving.

    Args:
        stock: The reader's server.
        buy: The chapter's request for a ticket.
    """
    clients = {buyer: [Call("stock", buy(), timeout=TIMEOUT)] for buyer in BUYERS}
    search = explore(
        {"stock": stock}, clients=clients, network="multiset", invariants=_never_oversells, eventually=_all_are_served
    )
    outcome = outcome_of(search, lambda violation: _judge(violation.trace))
    if not outcome.is_solved:
        return outcome

    def sell(buyers: tuple[str, ...], world: Simulation) -> CheckResult:
        for buyer in buyers:  # One at a time, so that the picture shows the sales before the refusal.
            world.run({buyer: [Call("stock", buy(), timeout=TIMEOUT)]})
        return _judge(world.trace)

    create = partial(Simulation, {"stock": stock}, seed=1)
    outcome = simulate(create, partial(sell, QUEUE))
    return simulate(create, partial(sell, BUYERS)) if outcome.is_solved else outcome


def _replies(view: View) -> list[tuple[str, str]]:
    """Return the buyer and the type of each reply."""
    replies = [(base_name(sent.dst), type(sent.body).__name__) for sent in view.sent()]
    return [(buyer, reply) for buyer, reply in replies if buyer in BUYERS]


def _never_oversells(view: View) -> bool:
    """The server sends only `Sold` and `SoldOut` to the buyers, and never sells a third ticket."""
    replies = [reply for _, reply in _replies(view)]
    return set(replies) <= {SOLD, SOLD_OUT} and replies.count(SOLD) <= TICKETS


def _all_are_served(view: View) -> bool:
    """Two buyers get a ticket, and the third is turned away."""
    replies = _replies(view)
    has_sold_all = sum(reply == SOLD for _, reply in replies) == TICKETS
    return has_sold_all and sorted(buyer for buyer, _ in replies) == list(BUYERS)


def _judge(trace: Trace) -> CheckResult:
    """Return the verdict on one run, which names its first wrong or missing reply."""
    replies: dict[str, str] = {}
    for send in trace.filter(kinds=["send"]):
        buyer = base_name(send.dst)
        if buyer not in QUEUE:
            continue
        name = buyer.title()
        if send.type not in (SOLD, SOLD_OUT):
            return broken(f"{name} got a `{send.type}`, but the reply should be `Sold` or `SoldOut`.", about=send)
        if buyer in replies:
            both = f"`{replies[buyer]}` and then `{send.type}`"
            return broken(f"{name} got {both}, but each buyer should get only one reply.", about=send)
        if send.type == SOLD and list(replies.values()).count(SOLD) == TICKETS:
            return broken(
                f"{name} got a third ticket, but there are only two. The reply should be `SoldOut`.", about=send
            )
        replies[buyer] = send.type
    for request in trace.filter(kinds=["invoke"]):
        if request.node not in replies:
            return broken(f"{request.node.title()} got no reply, but every buyer should get one.", about=request)
    winners = [buyer.title() for buyer in QUEUE if replies.get(buyer) == SOLD]
    refusal = next(iter(trace.filter(types=[SOLD_OUT], kinds=["send"])))
    loser = base_name(refusal.dst).title()
    if len(winners) < TICKETS:
        return broken(f"{loser} got `SoldOut`, but the server sold only {len(winners)} of 2 tickets.", about=refusal)
    return holds(
        f"{' and '.join(winners)} got the two tickets, and {loser} was turned away.\n"
        "The model checker found that your server sells exactly two tickets in every interleaving."
    )
