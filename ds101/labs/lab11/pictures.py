"""The pictures of lab11: the effect of a duplicated message, and the speed of gossip."""

from collections.abc import Sequence

from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.draw.plots import curve
from ds101.labs.lab11.given import Count, Look, Peer, Tell, Total
from ds101.model.messages import Message
from ds101.simulation import Simulation
from ds101.trace import Trace
from ds101.trials import TraceBuilder

BAD = "Sending the operation: n2 counts the donation twice"
GOOD = "Sending the state: the duplicate changes nothing"
MAX_ROUNDS = 30  # The experiment must also end if the news never reaches some nodes.


class Increment(Message):
    """An operation: add this amount to the total."""

    amount: int


class CountedSoFar(Message):
    """A state: the sender has counted this amount in all."""

    amount: int


def counted_twice() -> Picture:
    """Draw a run in which a duplicate inflates the total, above one in which it is harmless."""
    return stack_diagrams({BAD: _run(Increment(100), 200), GOOD: _run(CountedSoFar(100), 100)})


def _run(news: Message, total: int) -> Trace:
    run = TraceBuilder(("ada", "n1", "n2", "bob"))
    run.message("ada", "n1", Count(100))
    for current in (100, total):
        run.message("n1", "n2", news)
        run.event("log", "n2", detail=f"total is {current}")
    run.message("n2", "bob", Total(total))
    return run.trace()


def spread(rumor: type[Peer], sizes: Sequence[int], seed: int = 1) -> Picture:
    """Simulate the spread of one news item, and plot the number of informed nodes after each round.

    Args:
        rumor: The node class, which must answer `Tell` and `Look`.
        sizes: The numbers of nodes to simulate. Each gets one curve.
        seed: The seed of the simulations.

    Returns:
        A chart whose curves end when every node knows the news, or after `MAX_ROUNDS` rounds.
    """
    series = {f"{n} nodes": _informed_by_round(rumor, n, seed) for n in sizes}
    return curve(series, x="round", y="nodes that know the news", title="How quickly gossip reaches every node")


def _informed_by_round(rumor: type[Peer], n: int, seed: int) -> dict[float, float]:
    informed: dict[float, float] = {}
    # A tiny latency keeps the n calls that sample a round from running into the next round.
    with Simulation(rumor, n=n, seed=seed, latency=rumor.PERIOD / (100 * n * MAX_ROUNDS)) as world:
        world.call("n1", Tell("fire"))
        uninformed = list(world.nodes)
        for number in range(MAX_ROUNDS + 1):
            uninformed = [node for node in uninformed if not world.call(node, Look()).items]
            informed[number] = n - len(uninformed)
            if not uninformed:
                break
            world.wait(rumor.PERIOD)
    return informed
