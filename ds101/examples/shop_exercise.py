"""The check of the shop that the reader completes in chapter 01."""

from functools import partial

from ds101.checks.result import CheckResult, broken, holds
from ds101.examples.exercise import Outcome, simulate
from ds101.examples.shop import PRICES, Ask, Price
from ds101.history import Call
from ds101.model.node import Node
from ds101.simulation import Simulation

MAX_ASKS = 200  # Only a request that travels in a circle is sent this often.
MAX_EVENTS = 30_000  # Broadcasts that answer each other would otherwise run for minutes.


def acts_as_one_shop(shop: type[Node]) -> Outcome:
    """Check that Ada gets each price from its owner, although she asks only n1."""
    return simulate(partial(Simulation, shop, n=len(PRICES), seed=1, most_events=MAX_EVENTS), _ask_for_prices)


def _ask_for_prices(world: Simulation) -> CheckResult:
    for owner, (item, cents) in zip(world.nodes, PRICES.items(), strict=True):
        (call,) = world.run({"ada": [Call("n1", Ask(item))]})
        if call.outcome != "ok" and len(world.trace.filter(types=[Ask], kinds=["send"])) > MAX_ASKS:
            problem = f"Ada asked n1 for the price of the {item}, but the nodes kept forwarding her request."
            return broken(f"{problem} It should have stopped at {owner}, with a reply to Ada.", about=call)
        if call.outcome != "ok":
            return broken(f"Ada asked n1 for the price of the {item}, but she got no reply.", about=call)
        if call.reply != Price(item, cents):
            return broken(f"Ada got `{call.reply}`, but she should have gotten `{Price(item, cents)}`.", about=call)
        senders = {event.src for event in world.trace.filter(types=[Price], kinds=["send"])}
        if owner not in senders:
            return broken(f"Only {owner} may look up the price of the {item}, but it sent no `Price`.", about=call)
    return holds("Ada asked only n1, and she got all five prices from their owners.")
