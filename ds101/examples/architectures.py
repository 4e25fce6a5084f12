"""Workloads and measurements for the five architectures of chapter 09, and the check of the reader's gateway.

>>> len(photo_requests(20, seed=1))
20
"""

from collections.abc import Sequence
from functools import partial
from itertools import chain
from math import ceil
from random import Random
from typing import TYPE_CHECKING

from ds101.checks.result import CheckResult, broken, holds
from ds101.event import Event
from ds101.examples.exercise import Outcome, first_unsolved, simulate
from ds101.examples.fleet import Job, Worker
from ds101.examples.orders import Here, Order, Packed, Packer, Queue
from ds101.examples.pages import SERVICES, Page, Shown, shop
from ds101.history import Call, History, Operation, Workload, crowd
from ds101.model.messages import Message
from ds101.model.node import Node, on
from ds101.simulation.simulation import Simulation
from ds101.text import join_names

if TYPE_CHECKING:
    from ds101.trace import Trace
    from ds101.world import World

SHORT_SECONDS, LONG_SECONDS = 0.005, 0.2
PHOTOS = 100
ROUND_SECONDS = 0.05
MAX_ROUNDS = 60
REVIEWS_PAUSE = (0.2, 0.7)
DEADLINE_SECONDS, MAX_PAGE_SECONDS = 0.04, 0.1


class Customer(Node):
    """A customer who requests another page as soon as the previous one arrives."""

    def start(self) -> None:
        self.pages_seen = 0
        self.send("gateway", Page())

    @on(Shown)
    def next_page(self, _: Shown, gateway: str) -> None:
        self.pages_seen += 1
        self.send(gateway, Page())


def browsing() -> Workload:
    """Return a workload in which three customers request twelve pages each."""
    return crowd(3, [Call("gateway", Page(), after=0.05)] * 12)


def degrades_gracefully(gateway: type[Node]) -> Outcome:
    """Check that a gateway replies once and in time to each request, with the parts that have arrived."""
    create = partial(Simulation, shop() | {"gateway": gateway}, seed=1)
    without_reviews = simulate(create, partial(_request_page, ["reviews"]))
    trials = (partial(_request_page, ["photos", "reviews"]), _browse, _overlap, partial(_request_page, SERVICES))
    others = (simulate(create, trial) for trial in trials)
    return first_unsolved(chain([without_reviews], others)) or without_reviews


def _request_page(paused: Sequence[str], world: Simulation) -> CheckResult:
    for service in paused:
        world.pause(service)
    (call,) = world.run({"ada": [Call("gateway", Page())]})
    situation = f"With {join_names(paused)} paused"
    expected = Shown(len(SERVICES) - len(paused))
    if call.outcome != "ok":
        # The request's last message went to a handler that was given, whereas the reader wrote that of the deadline.
        deadlines = [event for event in world.trace if event.kind == "fire" and event.node == "gateway"]
        headline = f"{situation}, Ada got no reply, but she should have gotten `{expected}`."
        return broken(headline, about=[*deadlines[:1], call])
    if call.reply != expected:
        return broken(f"{situation}, Ada got `{call.reply}`, but she should have gotten `{expected}`.", about=call)
    return holds(f"{situation}, Ada still got a page with {expected.parts} parts after {_milliseconds(call)}.")


def _browse(world: Simulation) -> CheckResult:
    world.later(REVIEWS_PAUSE[0], lambda: world.pause("reviews"))
    world.later(REVIEWS_PAUSE[1], lambda: world.resume("reviews"))
    history = world.run(browsing())
    if unanswered := [call for call in history if call.outcome != "ok"]:
        return broken("A customer got no reply, but every request should get a page.", about=unanswered[0])
    slowest = max(history, key=_wait)
    took = f"The slowest page took {_milliseconds(slowest)}"
    if _wait(slowest) > MAX_PAGE_SECONDS:
        return broken(f"{took}, but it should have been sent at its deadline.", about=slowest)
    sizes = {len(SERVICES) - 1, len(SERVICES)}
    if {call.reply.parts for call in history} != sizes:
        wrong = next((call for call in history if call.reply.parts not in sizes), history[0])
        rule = "a page should have two parts during the pause, and three otherwise"
        return broken(f"A customer got `{wrong.reply}`, but {rule}.", about=wrong)
    replies = world.trace.filter(types=[Shown], kinds=["send"])
    if len(replies) > len(history):
        first: dict[str, Event] = {}
        for reply in replies:  # Each call has its own address.
            if first.setdefault(reply.dst, reply) is not reply:
                break
        headline = "The gateway replied twice to the same request, but a customer should get only one page."
        # The handler that replied first should have prevented the second reply.
        triggers = [event for event in world.trace if event.id == first[reply.dst].cause]
        return broken(headline, about=[*triggers, first[reply.dst], reply])
    return holds(f"{took}.")


def _overlap(world: Simulation) -> CheckResult:
    """Let the deadlines of a complete page and of an incomplete one pass while a later page still has time."""
    world.later(0.015, lambda: world.pause("reviews"))
    starts = {"ada": 0, "bob": 0.02, "cy": 0.045}
    for call in world.run({name: [Call("gateway", Page(), after=start)] for name, start in starts.items()}):
        if call.outcome != "ok":
            return broken("A customer got no reply, but every request should get a page.", about=call)
        if call.reply.parts < len(SERVICES) and _wait(call) < DEADLINE_SECONDS:
            early = f"A customer got `{call.reply}` after only {_milliseconds(call)}"
            return broken(f"{early}, but an incomplete page should wait for its own deadline.", about=call)
    return holds()


def _wait(call: Operation) -> float:
    return (call.ended or call.began) - call.began


def _milliseconds(call: Operation) -> str:
    return f"{1000 * _wait(call):.0f} ms"


def job_latencies(balancer: type[Node]) -> dict[str, list[float]]:
    """Simulate 150 jobs on four workers, and return the latencies of the "short" and the "long" jobs in ms.

    Sixty jobs arrive per second, and about one in ten is long. Every balancer gets the same jobs.
    """
    random = Random(3)
    jobs = [Job(LONG_SECONDS if random.random() < 0.1 else SHORT_SECONDS) for _ in range(150)]
    with Simulation({"balancer": balancer} | dict.fromkeys(["w1", "w2", "w3", "w4"], Worker), seed=1) as world:
        history = world.run(crowd(len(jobs), lambda n: [Call("balancer", jobs[n - 1], after=n / 60)]), timeout=60)
    return {
        kind: [1000 * wait for wait in History(job for job in history if job.request.seconds == seconds).waits]
        for kind, seconds in (("short", SHORT_SECONDS), ("long", LONG_SECONDS))
    }


class GetPhoto(Message):
    """A request for a photo. A cache that forwards the request adds the customer's address."""

    name: str
    customer: str = ""


class Photo(Message):
    """The reply to `GetPhoto`."""

    name: str
    customer: str = ""


class Origin(Node):
    """The server that has every photo."""

    @on(GetPhoto)
    def serve(self, request: GetPhoto, sender: str) -> None:
        self.send(sender, Photo(request.name, request.customer))


def photo_requests(count: int, seed: int) -> list[Call]:
    """Return calls to the node "edge" for random photos, a few of which are far more popular than the rest."""
    numbers = Random(seed).choices(range(PHOTOS), [0.9**rank for rank in range(PHOTOS)], k=count)
    return [Call("edge", GetPhoto(f"photo {number}")) for number in numbers]


def orders_packed(trace: "Trace") -> int:
    """Count the orders that were packed completely."""
    return len(trace.filter(types=[Packed], kinds=["fire"]))


def backlog(trace: "Trace") -> dict[float, int]:
    """Return the number of orders in the queue at the end of each tenth of a second."""
    waiting, lengths = 0, {0.0: 0}
    for event in trace.filter(nodes=["queue"], types=[Order, Here]):
        waiting += {("deliver", "Order"): 1, ("send", "Here"): -1}.get((event.kind, event.type), 0)
        lengths[ceil(10 * event.at) / 10] = waiting
    return lengths


def backlog_during_sale(max_packers: int) -> dict[float, int]:
    """Simulate 200 orders per second for 1.5 seconds, and return the length of the queue by time.

    One packer runs at first. Another starts whenever more than 20 orders per running packer are waiting.
    """
    packers, running, lengths = [f"p{number}" for number in range(1, max_packers + 1)], 1, {}
    with Simulation({"queue": Queue} | dict.fromkeys(packers, Packer), seed=1) as world:
        world.wait(0.01)
        for packer in packers[1:]:
            world.pause(packer)
        for step in range(200):
            waiting = lengths[step / 50] = world.state("queue")["orders"]
            if waiting > 20 * running and running < max_packers:
                world.resume(packers[running])
                running += 1
            for _ in range(4 if step < 75 else 0):
                world.send("queue", Order())
            world.wait(0.02)
    return lengths


def spread(world: "World") -> dict[int, int]:
    """Run gossip until every running node is informed, and return how many are informed after each round.

    The nodes must have an attribute `informed` and send once every `ROUND_SECONDS`. The run ends after `MAX_ROUNDS`
    rounds at the latest.
    """
    counts = {}
    world.wait(ROUND_SECONDS / 2)  # Count between two rounds, when no messages are in flight.
    for number in range(MAX_ROUNDS + 1):
        informed = [world.state(node)["informed"] for node in world.nodes if world.condition(node) == "running"]
        counts[number] = sum(informed)
        if all(informed):
            break
        world.wait(ROUND_SECONDS)
    return counts
