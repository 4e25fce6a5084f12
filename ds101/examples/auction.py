"""The auction of chapter 12, in which several houses take bids and then exchange their highest ones.

>>> from ds101 import Simulation
>>> with Simulation(AuctionHouse, n=2) as world:
...     world.call("n1", Bid(500, "ada"))
...     for house in world.nodes:
...         world.send(house, Close())
...     world.wait(0.1)
...     world.call("n2", Bid(700, "bob")), world.state("n2")["winner"]
Accepted(euros=500, name='ada')
(Rejected(), 'ada')

No house ever names the wrong winner, but one crash or lost message can keep a house from naming a winner at all.
"""

from collections.abc import Mapping

from ds101.draw.picture import Picture
from ds101.examples.box_rows import BLUE, GREEN, RED, Box, Panel, Row, box_rows
from ds101.model.messages import Message
from ds101.model.node import Node, on
from ds101.trace import Trace


class Bid(Message):
    """An offer to buy the painting."""

    euros: int
    name: str


class Accepted(Message):
    """The reply to a bid that takes part in the auction."""

    euros: int
    name: str


class Rejected(Message):
    """The reply to a bid that arrived too late."""


class Close(Message):
    """An instruction to stop taking bids. It has no reply."""


class Highest(Message):
    """The highest bid that the sending house accepted."""

    euros: int
    name: str


class AuctionHouse(Node):
    """A house that names the winner once it has closed and has heard from every other house."""

    def start(self) -> None:
        self.best, self.closed, self.winner = (0, ""), False, ""
        self.reports: dict[str, tuple[int, str]] = {}

    @on(Bid)
    def bid(self, bid: Bid, bidder: str) -> None:
        if self.closed:
            self.send(bidder, Rejected())
        else:
            self.best = max(self.best, (bid.euros, bid.name))
            self.send(bidder, Accepted(bid.euros, bid.name))

    @on(Close)
    def close(self, _: Close, auctioneer: str) -> None:
        self.closed = True
        self.broadcast(Highest(*self.best))
        self._decide()

    @on(Highest)
    def compare(self, highest: Highest, house: str) -> None:
        self.reports[house] = (highest.euros, highest.name)
        self._decide()

    def _decide(self) -> None:
        if self.closed and len(self.reports) == len(self.peers):
            self.winner = max([self.best, *self.reports.values()])[1]


def report_grid(trace: Trace, winners: Mapping[str, str]) -> Picture:
    """Draw a row for each house, with the reports that reached it and the winner that it announced, if any."""
    reports = {(event.src, event.dst): event.body for event in trace.filter(types=[Highest], kinds=["deliver"])}

    def box(sender: str, receiver: str) -> Box:
        if sender == receiver:
            return Box("its own bid", "known locally", BLUE, solid=False)
        if report := reports.get((sender, receiver)):
            return Box(f"from {sender}", f"{report['name']}, {report['euros']}", GREEN)
        return Box(f"from {sender}", "✗ missing", RED)

    rows = [
        Row(f"at {house}", f"announces {winner}" if winner else "still waiting", [box(each, house) for each in winners])
        for house, winner in winners.items()
    ]
    title = "The reports that reached each house"
    return box_rows([Panel(title, rows)], title, "Each row is a receiver, and each column is a sender.")


def crash_diagram(trace: Trace) -> Picture:
    """Draw a run in which a house crashes before it reports, under a title that names the house."""
    crashed = " and ".join(event.node for event in trace.filter(kinds=["crash"]))
    title = f"{crashed} crashes before it reports, so no winner is ever announced"
    return Picture(trace.html(title=title), (title, *trace.text().splitlines()))
