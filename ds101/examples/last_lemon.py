"""The sale of the last lemon in chapter 01: its messages, a run with two leaders, and the check of a repair."""

from collections.abc import Iterator
from functools import partial
from itertools import chain, combinations, combinations_with_replacement, cycle, permutations, product

from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.event import Event, base_name
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, outcome_of, simulate
from ds101.explorer import explore
from ds101.explorer.invariants.view import View
from ds101.explorer.result import Exploration, Violation
from ds101.history import Call, History
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.trace import Trace
from ds101.verdict import Verdict

NODES = ("n3", "n2", "n1")  # In this order, the first run of the check is the one that the chapter shows.
BUYERS = ("ada", "bob", "cem", *(f"buyer{number}" for number in range(4, 25)))
PAIRS = tuple(combinations_with_replacement(NODES, 2))
MAX_WAIT_SECONDS = 10
HOUR = 3600
MAX_EVENTS = 2_000  # Per simulation. Only a design with periodic messages has this many.
MAX_STATES = 50_000  # Per search with two buyers. The chapter's answer needs a few hundred.
THREE_BUYER_STATES = 5_000
MAX_TIMERS = 4


class Buy(Message):
    """A buyer's request for the last lemon."""


class Sold(Message):
    """The reply that gives the lemon to a buyer."""


class AskApproval(Message):
    """A leader's request for permission to sell to a buyer."""

    buyer: str


class Approval(Message):
    """A node's permission to sell to a buyer."""

    buyer: str


def _requests(leaders: tuple[str, ...]) -> dict[str, list[Call]]:
    return {buyer: [Call(leader, Buy())] for buyer, leader in zip(BUYERS, leaders, strict=False)}


def _winners(trace: Trace) -> dict[str, Event]:
    """Return the first `Sold` that was sent to each buyer, even if the buyer had stopped waiting for it."""
    sales: dict[str, Event] = {}
    for event in trace.events:
        buyer = base_name(event.dst)
        if (event.kind, event.type) == ("send", Sold.__name__) and buyer in BUYERS:
            sales.setdefault(buyer, event)
    return sales


def _shop(seller: type[Node]) -> Simulation:
    return Simulation(seller, n=len(NODES), seed=1)


def _ask_at_once(world: Simulation, leaders: tuple[str, ...], slow: str | None) -> History:
    delays = [world.hold_back(slow, node) for node in NODES if node != slow] if slow else []
    history = world.run(_requests(leaders), timeout=MAX_WAIT_SECONDS)
    for delay in delays:
        delay.end()
    world.wait(0.05)
    return history


def sell_lemon(seller: type[Node], leaders: tuple[str, ...], slow: str | None = None) -> tuple[int, Trace]:
    """Simulate buyers who ask for the lemon at the same time.

    Args:
        seller: The class of the three nodes.
        leaders: The node that each buyer asks, for up to 24 buyers.
        slow: A node whose messages to and from the other nodes are delayed until the buyers stop waiting.

    Returns:
        The number of buyers who got the lemon, and the run.
    """
    with _shop(seller) as world:
        _ask_at_once(world, leaders, slow)
    return len(_winners(world.trace)), world.trace


def sells_only_once(seller: type[Node]) -> Outcome:
    """Check that three nodes sell the lemon at most once, and despite one slow node."""
    failure = first_unsolved(chain(_simulations(seller), _searches(seller)))
    return failure or simulate(partial(_shop, seller), _two_leaders, Traffic.PERIODIC)


def _simulations(seller: type[Node]) -> Iterator[Outcome]:
    run = partial(simulate, partial(_shop, seller), allowed=Traffic.PERIODIC)
    for slow, leader in permutations(NODES, 2):
        yield run(partial(_one_sale, (slow, leader), slow))
        yield run(partial(_one_sale, (leader,), slow))
    for pair in PAIRS:
        yield run(partial(_one_sale, pair, None))
    for first, second in product(NODES, repeat=2):
        yield run(partial(_late_buyer, first, second))
    for leaders in (NODES, *combinations(NODES, 1)):
        yield run(partial(_long_queue, leaders))


def _one_sale(leaders: tuple[str, ...], slow: str | None, world: Simulation) -> CheckResult:
    history = _ask_at_once(world, leaders, slow)
    network = f"When the messages of {slow} were delayed" if slow else "On a healthy network"
    if not any(isinstance(call.reply, Sold) for call in history):
        problem = f"no buyer got the lemon in {MAX_WAIT_SECONDS} seconds, but one should have"
        return broken(f"{network}, {problem}.", about=history[-1])
    if len(_winners(world.trace)) == 1:
        _wait_an_hour(world)
    return _at_most_one_sale(world.trace, network)


def _late_buyer(first: str, second: str, world: Simulation) -> CheckResult:
    world.run({"ada": [Call(first, Buy())]}, timeout=MAX_WAIT_SECONDS)
    _wait_an_hour(world)
    world.run({"bob": [Call(second, Buy())]}, timeout=MAX_WAIT_SECONDS)
    return _at_most_one_sale(world.trace, "When Bob asked long after Ada")


def _long_queue(leaders: tuple[str, ...], world: Simulation) -> CheckResult:
    """Try more buyers than a search can, because a node may refuse the second buyer and still approve a later one."""
    for buyer, leader in zip(BUYERS, cycle(leaders)):
        world.run({buyer: [Call(leader, Buy())]}, timeout=1)  # A later `Sold` counts too.
        if len(_winners(world.trace)) > 1:
            break
    return _at_most_one_sale(world.trace, "When several buyers asked one after another")


def _wait_an_hour(world: Simulation) -> None:
    """Let every timer expire. The wait is shorter if the nodes never fall silent, because it would take too long."""
    waited = 0.0
    while waited < HOUR and len(world.trace.events) < MAX_EVENTS:
        seconds = min(waited + 1, HOUR - waited)
        world.wait(seconds)
        waited += seconds


def _at_most_one_sale(trace: Trace, situation: str) -> CheckResult:
    return holds() if len(_winners(trace)) <= 1 else _sold_twice(trace, situation)


def _sold_twice(trace: Trace, situation: str) -> CheckResult:
    (first, first_sale), (second, second_sale), *_ = _winners(trace).items()
    problem = f"both {first.title()} and {second.title()} got the lemon, but only one of them may have it"
    return broken(f"{situation}, {problem}.", about=[second_sale, first_sale])


def _searches(seller: type[Node]) -> Iterator[Outcome]:
    for pair in PAIRS:
        # Retries multiply the states, unless the network merges equal messages. That network also duplicates them,
        # which the exercise rules out, so it can prove that a seller is right, but not that it is wrong.
        if _search(seller, pair, "set", MAX_STATES).verdict is Verdict.HOLDS:
            continue
        search = _search(seller, pair, "multiset", MAX_STATES)
        if search.violation is None and search.states >= MAX_STATES:
            advice = "Try a design with fewer messages and timers."
            yield Outcome(inconclusive(f"No lemon was sold twice, but there are too many runs to try all. {advice}"))
        else:
            yield outcome_of(search, _explain)
    # With three buyers, even a correct seller can have too many states, so only a counterexample counts.
    search = _search(seller, NODES, "multiset", THREE_BUYER_STATES)
    if search.violation is not None:
        yield outcome_of(search, _explain)


def _search(seller: type[Node], leaders: tuple[str, ...], network: str, states: int) -> Exploration:
    def at_most_one_sale(view: View) -> bool:
        """The lemon is sold at most once."""
        return sum(isinstance(call.reply, Sold) for call in view.history) <= 1

    return explore(
        seller,
        len(NODES),
        clients=_requests(leaders),
        invariants=at_most_one_sale,
        network=network,
        timers=MAX_TIMERS,
        states=states,
    )


def _explain(violation: Violation) -> CheckResult:
    return _sold_twice(violation.trace, "With the delays in this run")


def _two_leaders(world: Simulation) -> CheckResult:
    _ask_at_once(world, ("n3", "n2"), slow="n3")
    winner = next(iter(_winners(world.trace)))
    return holds(f"Ada and Bob asked different leaders while n3 was slow, and only {winner.title()} got the lemon.")
