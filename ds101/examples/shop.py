"""A shop on several nodes that appears to be one system. Each node owns some prices and forwards other requests.

>>> from ds101 import Simulation
>>> with Simulation(Shop, n=5, seed=1) as world:
...     world.call("n1", Ask("lemon"))
Price(item='lemon', cents=40)

`Shopper` cycles through the items, and only ever contacts n1.
"""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

PRICES = {"apple": 30, "cherry": 5, "fig": 20, "lemon": 40, "plum": 15}  # cents
THINK_SECONDS = 0.010  # A shopper pauses this long before each request.
TIMEOUT_SECONDS = 0.030


class Ask(Message):
    """A request for the price of an item."""

    item: str
    customer: str = ""  # The original sender, if the request was forwarded.


class Price(Message):
    """The reply to `Ask`."""

    item: str
    cents: int


class Next(Timer):
    """The timer for the shopper's next request."""


class NoAnswer(Timer):
    """The timeout for the shopper's current request."""


class Shop(Node):
    """A node that serves the prices of its own items, and forwards other requests to their owners."""

    def start(self) -> None:
        nodes = [name for name in (self.id, *self.peers) if name.startswith("n")]
        nodes.sort(key=lambda name: int(name[1:]))
        self.owner = {item: nodes[number % len(nodes)] for number, item in enumerate(PRICES)}

    @on(Ask)
    def answer(self, ask: Ask, sender: str) -> None:
        customer = ask.customer or sender
        if self.owner[ask.item] == self.id:
            self.send(customer, Price(ask.item, PRICES[ask.item]))
        else:
            self.send(self.owner[ask.item], Ask(ask.item, customer))


class Shopper(Node):
    """A client that asks n1 for one price after another. `told` describes the latest result."""

    def start(self) -> None:
        self.asked, self.told = 0, ""
        self.set_timer(Next(), after=THINK_SECONDS)

    @on(Next)
    def ask(self, _: Next) -> None:
        self.item = list(PRICES)[self.asked % len(PRICES)]
        self.asked += 1
        self.send("n1", Ask(self.item))
        self.set_timer(NoAnswer(), after=TIMEOUT_SECONDS)

    @on(Price)
    def hear(self, price: Price, _: str) -> None:
        if price.item == self.item:
            self.cancel_timer(NoAnswer())
            self.finish_request(f"{price.item}: {price.cents}")

    @on(NoAnswer)
    def give_up(self, _: NoAnswer) -> None:
        self.finish_request(f"{self.item}: no answer")

    def finish_request(self, result: str) -> None:
        self.told = result
        self.set_timer(Next(), after=THINK_SECONDS)
