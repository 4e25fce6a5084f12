"""The messages and the scenario of the experiment on cached files in chapter 09. The file contains one price."""

from dataclasses import replace

from ds101.event import Event
from ds101.model.messages import Message, Timer
from ds101.model.node import Node
from ds101.simulation.simulation import Simulation
from ds101.trace import Trace


class Read(Message):
    """A reader's request to a cache. The reply is `Price`."""


class Price(Message):
    """The contents of the file."""

    price: int


class Fetch(Message):
    """A cache's request for the file, on behalf of a reader. The reply is `Copy`."""

    reader: str


class Copy(Message):
    """The contents of the file, and the time until which a cache may reuse them."""

    price: int
    until: float
    reader: str


class Write(Message):
    """A request to replace the contents of the file. The reply is `Written`."""

    price: int


class Written(Message):
    """The server's confirmation of a write."""


class Invalidate(Message):
    """The server's request that a cache discard its copy."""


class LeasesOver(Timer):
    """The timer that fires when every lease on the file has expired."""


def change_price(server: type[Node], cache: type[Node]) -> tuple[str, Trace]:
    """Simulate Ada's write to a file that Bob has read, while his cache is briefly cut off from the server.

    Returns:
        The prices that Bob reads just after the write is confirmed and two seconds later, as in "10, then 12",
        and the trace.
    """
    with Simulation({"cache": cache, "server": server}, seed=1, latency=0.01) as world:
        ada, bob = world.client("ada"), world.client("bob")
        bob.call("cache", Read())
        world.wait(0.15)
        partition = world.partition(["cache"], ["server"])
        world.later(0.1, partition.end)
        ada.call("server", Write(12), timeout=60)
        first = bob.call("cache", Read())
        world.wait(2)
        second = bob.call("cache", Read())
    trace = world.trace.with_events(map(_with_short_label, world.trace))
    return f"{first.price}, then {second.price}", trace


def _with_short_label(event: Event) -> Event:
    body = {name: value for name, value in event.body.items() if name != "reader"}
    if isinstance(body.get("until"), float):
        body["until"] = round(body["until"], 2)
    return replace(event, body=body)
