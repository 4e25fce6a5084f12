"""Experiments and pictures for timeouts, failure detectors, retry policies and overload.

Every experiment is a seeded simulation, so its result is the same on any machine:

>>> len(rush_hour(lambda failures, random: 0, phones=QUEUE_LIMIT))
8
"""

from collections import Counter
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from contextlib import suppress
from itertools import count, pairwise
from random import Random
from typing import Any, Protocol

from ds101.draw import Bar, curve, timeline
from ds101.draw.picture import Picture
from ds101.errors import Timeout
from ds101.examples.failed_call_pictures import Load, draw_load
from ds101.history import Call, History, Steps, crowd
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation import Simulation

QUEUE_LIMIT, SERVICE_TIME, CALL_TIMEOUT = 8, 0.02, 0.2
HEARTBEAT_INTERVAL, CRASH_TIME = 0.02, 2.0
USERS_PER_SECOND = 30
PAUSE, OUTAGE = (1.0, 2.0), (1.0, 13.5)

RetryPolicy = Callable[[int, Random], float]  # From the number of failures so far to the delay before the next attempt.


class Breaker(Protocol):
    """A circuit breaker, as `outage` uses it."""

    def allows(self, now: float) -> bool: ...
    def record(self, succeeded: bool, now: float) -> None: ...


class Request(Message):
    """A request to a `BoundedServer`."""


class Reply(Message):
    """The reply to `Request`."""


class Heartbeat(Message):
    """A sign that the sender is running."""


class Tick(Timer):
    """The timer for a node's next unit of work."""


class BoundedServer(Node):
    """A server that serves one request at a time, and drops requests while its queue is full."""

    def start(self) -> None:
        self.queue: list[str] = []

    @on(Request)
    def enqueue(self, _: Request, client: str) -> None:
        if len(self.queue) < QUEUE_LIMIT:
            self.queue.append(client)
            if len(self.queue) == 1:
                self.set_timer(Tick(), after=SERVICE_TIME)

    @on(Tick)
    def serve(self, tick: Tick) -> None:
        self.send(self.queue.pop(0), Reply())
        if self.queue:
            self.set_timer(tick, after=SERVICE_TIME)


class HeartbeatSender(Node):
    """A node that broadcasts heartbeats."""

    def start(self) -> None:
        self.beat(Tick())

    @on(Tick)
    def beat(self, tick: Tick) -> None:
        self.broadcast(Heartbeat())
        self.set_timer(tick, after=HEARTBEAT_INTERVAL)


class HeartbeatReceiver(Node):
    """A node that receives heartbeats."""

    @on(Heartbeat)
    def receive(self, heartbeat: Heartbeat, sender: str) -> None:
        """Do nothing: the trace records the time of arrival."""


def outcomes(history: History) -> Picture:
    """Draw each call in a lane that names the node that was called and the outcome."""
    styles = {"ok": ("reply", "ok"), "fail": ("unreachable", "refused")}
    bars = []
    for call in history:
        outcome, look = styles.get(call.outcome, ("timeout", "open"))
        bars.append(Bar(f"{call.node}: {outcome}", call.began, call.ended, "", look, kind=outcome))
    return timeline(bars, title="How long each call took, and how it ended", to_scale=True)


def total_over_lossy_link(bank: type[Node], requests: Iterable[Message], retries: int) -> int:
    """Send requests one at a time over a link that loses 10% of its messages, and return the bank's `total`."""
    with Simulation(bank, n=1, seed=1) as world:
        world.link("lena", "n1", loss=0.1)
        for request in requests:
            with suppress(Timeout):
                world.client("lena").call("n1", request, timeout=0.1, retries=retries)
        return int(world.state("n1")["total"])


def suspicions(timeout_ms: float) -> Picture:
    """Draw when a failure detector with this timeout suspects a node that sends heartbeats over a lossy link."""
    with Simulation({"bank": HeartbeatSender, "monitor": HeartbeatReceiver}, seed=1) as world:
        world.link("bank", "monitor", delay=0.005, jitter=0.02, loss=0.2)
        world.wait(CRASH_TIME)
        world.crash("bank")
    heard = [event.at for event in world.trace.filter(types=[Heartbeat], kinds=["deliver"])]
    timeout = timeout_ms / 1000
    alarms = [(last + timeout, following) for last, following in pairwise(heard) if following - last > timeout]
    bars = [Bar("bank", 0, CRASH_TIME, "running")]
    bars += [Bar("false alarms", start, end, "", "bad", kind="suspected while running") for start, end in alarms]
    bars.append(Bar("true alarm", heard[-1] + timeout, CRASH_TIME + 0.5, "suspected"))
    delay = 1000 * max(0.0, heard[-1] + timeout - CRASH_TIME)
    return timeline(bars, title=f"False alarms: {len(alarms)}. Crash detected after {delay:.0f} ms.", to_scale=True)


def served_in_time(server: type[Node], customer: Callable[[float], Steps]) -> dict[float, float]:
    """Simulate five seconds of customers at a server that is paused from second 1 to second 2.

    Args:
        server: The class of the server, which is named n1.
        customer: A function from a customer's arrival time to that customer's calls.

    Returns:
        For each half second, the percentage of the customers who arrived then and had a reply within one second.
    """
    with Simulation(server, n=1, seed=1) as world:
        return percent_served(run_with_pause(world, customer))


def percent_served(history: History) -> dict[float, float]:
    """Compute the result of `served_in_time` from the calls that `run_with_pause` returns."""
    served = [calls[-1].outcome == "ok" and calls[-1].ended - calls[0].began < 1 for calls in history.clients.values()]
    group = USERS_PER_SECOND // 2
    return {
        first / USERS_PER_SECOND: 100 * sum(served[first : first + group]) / group
        for first in range(0, len(served), group)
    }


def measure_load(server: type[Node], customer: Callable[[float], Steps]) -> Load:
    """Measure the requests, the server's `queue` and the replies during the simulation of `served_in_time`."""
    queues: dict[float, int] = {}
    length = 0

    def sample() -> None:
        nonlocal length
        if not PAUSE[0] <= world.now < PAUSE[1]:  # A paused node can't report its state, which doesn't change.
            length = len(world.state("n1")["queue"])
        queues[world.now] = length

    with Simulation(server, n=1, seed=1) as world:
        for index in range(round(5 / CALL_TIMEOUT)):
            world.later((index + 0.5) * CALL_TIMEOUT, sample)
        history = run_with_pause(world, customer)
    clients = history.clients.values()

    def rates(times: Iterable[float]) -> list[float]:
        counts = Counter(int(time / CALL_TIMEOUT + 1e-6) for time in times)  # The margin absorbs rounding errors.
        return [counts[index] / CALL_TIMEOUT for index in range(len(queues))]

    def unread(now: float) -> int:
        return sum(PAUSE[0] <= call.began <= now < PAUSE[1] for call in history)

    return Load(
        step=CALL_TIMEOUT,
        pause=PAUSE,
        capacity=1 / SERVICE_TIME,
        first_attempts=rates(calls[0].began for calls in clients),
        retries=rates(call.began for calls in clients for call in calls[1:]),
        timely_replies=rates(call.ended for call in history if call.outcome == "ok" and call.ended is not None),
        waiting=[length + unread(now) for now, length in queues.items()],
    )


def load_over_time(server: type[Node], customer: Callable[[float], Steps]) -> Picture:
    """Draw the result of `measure_load`."""
    return draw_load(measure_load(server, customer), f"{server.__name__} before, during and after a one-second pause")


def run_with_pause(world: Simulation, customer: Callable[[float], Steps]) -> History:
    """Let customers arrive for five seconds, pause n1 from second 1 to second 2, and return their calls."""
    world.later(PAUSE[0], lambda: world.pause("n1"))
    world.later(PAUSE[1], lambda: world.resume("n1"))
    return world.run(crowd(5 * USERS_PER_SECOND, lambda number: customer(number / USERS_PER_SECOND)))


def queue_lengths(server: type[Node], sender: type[Node]) -> dict[float, float]:
    """Simulate a sender and a server named "bank", and return the length of the server's `queue` over time."""
    lengths: dict[float, float] = {}
    with Simulation({"bank": server, "sender": sender}, seed=1) as world:
        for sample in range(45):
            lengths[sample / 20] = len(world.state("bank")["queue"])
            world.wait(0.05)
    return lengths


def rush_hour(policy: RetryPolicy, phones: int = 50) -> list[float]:
    """Simulate phones that all call a `BoundedServer` at once and retry until they succeed.

    Returns:
        The time at which each request was sent, in seconds.
    """
    random = Random(1)

    def phone(_: int) -> Generator[Call, Any]:
        for failures in count():
            delay = policy(failures, random) if failures else 0
            if (yield Call("n1", Request(), timeout=CALL_TIMEOUT, after=delay)) is not None:
                return

    with Simulation(BoundedServer, n=1, seed=1) as world:
        return [call.began for call in world.run(crowd(phones, phone))]


def request_times(runs: Mapping[str, Sequence[float]]) -> Picture:
    """Plot the running total of requests for several results of `rush_hour`."""
    end = max(max(times) for times in runs.values())
    moments = [step / 25 for step in range(int(25 * end) + 2)]
    totals = {
        f"{name}: {len(times)}": {moment: sum(time < moment for time in times) for moment in moments}
        for name, times in runs.items()
    }
    return curve(totals, x="time (s)", y="requests sent so far")


def outage(breaker: Breaker) -> Picture:
    """Draw a client's calls to a server that hangs for a while, without and with a circuit breaker."""
    lanes = [_calls_during_outage("no breaker", None), _calls_during_outage("with breaker", breaker)]
    before, after = (sum((bar.ended or 0) - bar.began for bar in lane if bar.look == "open") for lane in lanes)
    title = f"Time lost to timeouts: {before:.1f} s without the breaker, {after:.1f} s with it"
    return timeline([*lanes[0], *lanes[1]], title=title, to_scale=True, spans={"the bank hangs": OUTAGE})


def _calls_during_outage(lane: str, breaker: Breaker | None) -> list[Bar]:
    bars = []
    with Simulation(BoundedServer, n=1, seed=1) as world:
        world.later(OUTAGE[0], lambda: world.pause("n1"))
        world.later(OUTAGE[1], lambda: world.resume("n1"))
        while (began := world.now) < 16:
            look, kind = "refused", "rejected by the breaker"
            if breaker is None or breaker.allows(began):
                (call,) = world.run({"shop": [Call("n1", Request(), timeout=0.5)]})
                look, kind = ("ok", "reply") if call.outcome == "ok" else ("open", "timeout")
                if breaker is not None:
                    breaker.record(look == "ok", world.now)
            bars.append(Bar(lane, began, world.now, "", look, kind=kind))
            world.wait(0.26)
    return bars
