"""Measurements and pictures for chapter 01: what a remote call costs, and how failures look to the other nodes."""

from collections.abc import Mapping
from itertools import groupby
from timeit import timeit

from ds101.cluster.cluster import Cluster
from ds101.draw import Bar, timeline
from ds101.draw.picture import Picture
from ds101.examples.shop import PRICES, Ask, Shop
from ds101.history import History
from ds101.proxy import LineClient, LineServer
from ds101.simulation.simulation import Simulation

SAMPLE_SECONDS = 0.001


def lookup_times() -> dict[str, float]:
    """Measure the average time to look up a price locally and in other processes, in microseconds."""
    prices = {"apple": str(PRICES["apple"])}
    seconds = {"local dictionary": timeit(lambda: prices["apple"], number=100_000) / 100_000}
    with LineServer(prices.__getitem__) as server, LineClient(server.address) as connection:
        seconds["bare TCP server"] = timeit(lambda: connection.ask("apple"), number=200) / 200
    with Cluster(Shop, n=1) as world:
        ada = world.client("ada")
        ada.call("n1", Ask("apple"))  # The first call also opens the connection.
        seconds["ds101 node"] = timeit(lambda: ada.call("n1", Ask("apple")), number=200) / 200
    return {method: 1e6 * time for method, time in seconds.items()}


def price_requests(histories: Mapping[str, History], title: str) -> Picture:
    """Draw each named history of `Ask` requests as one lane of a timeline that starts at its first request."""
    looks = {"ok": "ok", "fail": "refused"}
    notes = {"ok": "", "fail": ": refused"}
    bars = [
        Bar(
            name,
            call.began - history[0].began,
            None if call.ended is None else call.ended - history[0].began,
            call.request.item + notes.get(call.outcome, ": no reply, outcome unknown"),
            looks.get(call.outcome, "open"),
        )
        for name, history in histories.items()
        for call in history
    ]
    return timeline(bars, title=title, to_scale=True)


def _periods(lane: str, labels: list[str], look: str) -> list[Bar]:
    """Return a bar for each run of samples that have the same nonempty label."""
    bars, start = [], 0
    for label, period in groupby(labels):
        end = start + len(list(period))
        if label:
            bars.append(Bar(lane, start * SAMPLE_SECONDS, end * SAMPLE_SECONDS, label, look))
        start = end
    return bars


class LeaderLog:
    """A record of which nodes of a simulated `Bully` election consider themselves the leader.

    Attributes:
        samples: The nodes that claim to lead, for each millisecond that `run` has simulated.
    """

    def __init__(self, world: Simulation) -> None:
        self._world = world
        self.samples: list[set[str]] = []

    def run(self, seconds: float) -> None:
        """Advance the simulation, and take a sample every millisecond."""
        for _ in range(round(seconds / SAMPLE_SECONDS)):
            self._world.wait(SAMPLE_SECONDS)
            self.samples.append({node for node in self._world.nodes if self._world.state(node)["leader"] == node})

    @property
    def most_at_once(self) -> int:
        """The largest number of nodes that claimed to lead at the same time."""
        return max(map(len, self.samples), default=0)

    def picture(self, spans: Mapping[str, tuple[float, float]]) -> Picture:
        """Draw the periods in which each node claimed to lead, mark the overlaps, and shade the named intervals."""
        bars = []
        for node in reversed(self._world.nodes):
            periods = _periods(node, ["leader" if node in leaders else "" for leaders in self.samples], "ok")
            bars += periods or _periods(node, ["never the leader"] * len(self.samples), "faint")
        conflicts = [f"{len(leaders)} leaders at once" if len(leaders) > 1 else "" for leaders in self.samples]
        bars += _periods("conflict", conflicts, "bad")
        return timeline(bars, title="Which nodes consider themselves the leader", to_scale=True, spans=spans)
