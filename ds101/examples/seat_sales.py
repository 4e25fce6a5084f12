"""The check of chapter 06's seller, which must record each sale exactly once although the network loses messages."""

from collections.abc import Callable, Mapping
from functools import partial
from operator import methodcaller

from ds101.checks.result import CheckResult, broken, holds
from ds101.examples.exercise import Outcome, first_unsolved, simulate
from ds101.history import Call
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.text import counted

SALE_SECONDS = 0.08  # A sale takes six messages of 10 ms each.

type Fault = Callable[[Simulation], object]


def records_each_sale_once(
    seller: type[Node], store: type[Node], book: Callable[[str], Message], stored: type, refused: type
) -> Outcome:
    """Check that every booking is confirmed and listed once. Any design will do, as only the store's state is read."""

    def sell(clients: Mapping[str, list[Call]], fault: Fault, seed: int = 1) -> Outcome:
        create = partial(Simulation, {"east": seller, "store": store, "west": seller}, seed=seed, latency=0.01)
        return simulate(create, partial(_judge, clients, fault))

    def buy(name: str, at: str, after: float = 0) -> list[Call]:
        return [Call(at, book(name), after=after, timeout=60)]

    def lost_reply_and_outage(seats: int, world: Simulation) -> None:
        """Keep east from learning of its write until west has sold some more seats."""
        lost_reply(world)
        world.later(0.05, lambda: world.later(seats * SALE_SECONDS, world.link("east", "store", loss=1).end))

    lost_reply = methodcaller("drop", stored, "store", "east")
    lost_refusal = methodcaller("drop", refused, "store", "west")
    ada = {"ada": buy("Ada", "east")}
    crowd = {"ada": buy("Ada", "east") * 3, "bob": (buy("Bob", "west") + buy("Ada", "west")) * 2}
    runs: list[tuple[dict[str, list[Call]], Fault]] = [
        (ada, lost_reply),
        (ada | {"bob": buy("Bob", "west", 0.05)}, lost_reply),  # Bob's sale comes between the write and its retry.
        (ada | {"bob": buy("Bob", "west", 0.005)}, lost_refusal),
        ({"ada": buy("Ada", "east") * 2}, lost_reply),
        (ada | {"ada_phone": buy("Ada", "west", 0.005)}, lost_refusal),
        (ada, lambda world: world.later(5, world.link("east", "store", loss=1).end)),
        *[(crowd, methodcaller("link", "store", "*", loss=0.2))] * 10,
        *[
            (ada | {"bob": buy("Bob", "west", 0.05) + buy("Bob", "west") * more}, partial(lost_reply_and_outage, more))
            for more in (3, 10, 60)
        ],
    ]
    return first_unsolved(sell(*run, seed) for seed, run in enumerate(runs)) or sell(ada, lost_reply)


def _judge(clients: Mapping[str, list[Call]], fault: Fault, world: Simulation) -> CheckResult:
    fault(world)
    history = world.run(clients)
    lost = world.trace.filter(kinds=["drop"]).events[:1]
    last_read = world.trace.filter(kinds=["deliver"], types=["Seats"]).events[-1:]
    buyers = [call.request.name for call in history]
    for name, call in zip(buyers, history, strict=True):
        if type(call.reply).__name__ != "Booked":
            return broken(f"{name} did not get `Booked` within a minute of booking.", about=[*last_read, call, *lost])
    for seconds in (0, 1):  # The second look finds a seller that keeps writing after it has confirmed.
        world.wait(seconds)
        entries = world.state("store")["names"]
        for name in sorted(set(buyers)):
            if (listed := sum(name in entry for entry in entries)) != buyers.count(name):
                problem = f"{name} bought {counted(buyers.count(name), 'seat')}, but has {listed} on the store's list"
                return broken(f"{problem}, which is `{list(entries)}`.", about=[*last_read, *lost])
    return holds("Every sale was confirmed and recorded exactly once, in each run with lost messages.")
