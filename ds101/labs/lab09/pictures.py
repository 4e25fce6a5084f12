"""The pictures and experiments of lab09: a lost write, the outage during a failover, and failovers on processes."""

from collections.abc import Sequence

from ds101.cluster.cluster import Cluster
from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.draw.plots import curve
from ds101.history import Call
from ds101.labs.lab09.given import VIEW_SERVICE, Server
from ds101.labs.lab09.harness import AUDITOR, GATEWAY, Perform
from ds101.labs.lab09.stages import cluster_of
from ds101.model.messages import Message
from ds101.simulation import Simulation
from ds101.trace import Trace
from ds101.trials import TraceBuilder

BAD = "Replying first: Ada's booking is lost in the failover"
GOOD = "Waiting for the backup: the booking survives"
CRASH_AT, DURATION, STEP, LATENCY = 0.4, 1.2, 0.02, 0.002  # seconds


class Book(Message):
    """A request for a seat."""

    name: str


class Seat(Message):
    """The name of the customer who has the seat."""

    owner: str


class Stored(Message):
    """The backup's acknowledgment."""


def sold_twice() -> Picture:
    """Draw a failover that loses an acknowledged write, above one that preserves it."""
    return stack_diagrams({BAD: _run(is_replicated=False), GOOD: _run(is_replicated=True)})


def _run(*, is_replicated: bool) -> Trace:
    run = TraceBuilder(("ada", "primary", "backup", "bob"))
    run.message("ada", "primary", Book("Ada"))
    if is_replicated:
        run.message("primary", "backup", Book("Ada"))
        run.message("backup", "primary", Stored())
    run.message("primary", "ada", Seat("Ada"))
    run.event("crash", "primary")
    run.event("log", "backup", detail="takes over")
    run.message("bob", "backup", Book("Bob"))
    run.message("backup", "bob", Seat("Ada" if is_replicated else "Bob"))
    return run.trace()


def plot_failover(server: type[Server], timeouts: Sequence[int]) -> Picture:
    """Simulate a client that writes continuously to two servers, and crash the primary after 0.4 seconds.

    Args:
        server: The class of the servers.
        timeouts: The view service's timeouts to try, in periods. Each gets one curve.

    Returns:
        A chart of the number of acknowledged writes over time.
    """
    series = {f"timeout of {timeout} periods": _writes_by_time(server, timeout) for timeout in timeouts}
    return curve(series, x="time (s)", y="acknowledged writes", title="The primary crashes at 0.4 s")


def _writes_by_time(server: type[Server], timeout: int) -> dict[float, float]:
    nodes = cluster_of(server, {"SERVERS": ("n3", "n4"), "BACKUPS": "first", "TIMEOUT": timeout})
    with Simulation(nodes, seed=1, latency=LATENCY, watch=False) as world:
        world.later(CRASH_AT, lambda: world.crash("n3"))
        write = Call(GATEWAY, Perform("put", "seat", "Ada"), timeout=4 * Server.PERIOD)
        history = world.run({"ada": (write for _ in range(1000) if world.now < DURATION)})
    ends = [call.ended for call in history if call.outcome == "ok" and call.ended is not None]
    times = [round(step * STEP, 2) for step in range(round(DURATION / STEP) + 1)]
    return {time: sum(end <= time for end in ends) for time in times}


def kill_primaries(server: type[Server], names: Sequence[str]) -> None:
    """Append names to a key on real processes, and kill and restart the primary between any two of them.

    Args:
        server: The class of the three servers.
        names: The strings to append. The reply to each is printed.
    """
    # A long timeout keeps a busy machine from causing further view changes. A restart is detected without it.
    with Cluster(cluster_of(server, {"SERVERS": ("n3", "n4", "n5"), "TIMEOUT": 100})) as world:
        for number, name in enumerate(names):
            if number:
                world.wait_until(lambda: world.state(VIEW_SERVICE)["is_ready"], timeout=10)
                primary = world.state(VIEW_SERVICE)["view"].primary
                world.crash(primary)
                world.restart(primary)
                print(f"Killed the primary, {primary}, and restarted it with an empty memory.")
            (call,) = world.run({AUDITOR: [Call(GATEWAY, Perform("append", "guests", f"{name};"), timeout=5)]})
            print(f"Appended {name}: {call.reply.value if call.reply else 'no reply'}")
