"""A shop's gateway, which queries three services in parallel and returns a page once all of them have replied.

>>> from ds101 import Simulation
>>> with Simulation(shop(), seed=1) as world:
...     world.call("gateway", Page())
Shown(parts=3)
"""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

SERVICES = ("prices", "photos", "reviews")
NORMAL_SECONDS, SLOW_SECONDS = (0.002, 0.006), (0.2, 0.3)
SLOW_FRACTION = 0.1  # A slow service takes SLOW_SECONDS for this fraction of its requests.


class Page(Message):
    """A customer's request for a page."""


class Shown(Message):
    """The reply to `Page`, with the number of parts in the page."""

    parts: int


class Ask(Message):
    """The gateway's request for a service's part of a page."""

    page: int


class Part(Message):
    """A service's reply to `Ask`."""

    page: int


class Ready(Timer):
    """The timer that fires when a service has finished its part of a page."""

    page: int


class Service(Node):
    """A service that produces one part of each page."""

    IS_SLOW = False

    @on(Ask)
    def work(self, ask: Ask, _: str) -> None:
        is_slow = self.IS_SLOW and self.random.random() < SLOW_FRACTION
        self.set_timer(Ready(ask.page), after=SLOW_SECONDS if is_slow else NORMAL_SECONDS)

    @on(Ready)
    def answer(self, ready: Ready) -> None:
        self.send("gateway", Part(ready.page))


class Slow(Service):
    """A service with a long latency tail."""

    IS_SLOW = True


class Gateway(Node):
    """A gateway that assembles each page from the services' parts."""

    def start(self) -> None:
        self.waiting: dict[int, tuple[str, int]] = {}
        self.pages = 0

    @on(Page)
    def ask_all(self, _: Page, customer: str) -> None:
        self.pages += 1
        self.waiting[self.pages] = customer, 0
        for service in SERVICES:
            self.send(service, Ask(self.pages))

    @on(Part)
    def collect(self, part: Part, _: str) -> None:
        customer, parts = self.waiting.pop(part.page)
        if parts + 1 == len(SERVICES):
            self.send(customer, Shown(parts + 1))
        else:
            self.waiting[part.page] = customer, parts + 1


def shop(slow: str = "") -> dict[str, type[Node]]:
    """Create the nodes of the shop.

    Args:
        slow: The name of a service that is occasionally slow. By default, no service is.

    Returns:
        The node classes by name, ready to pass to `Simulation` or `Cluster`.
    """
    return {"gateway": Gateway} | {name: Slow if name == slow else Service for name in SERVICES}
