"""The pictures of lab04: a request to a dead backend, and the throughput and latency of balancing policies."""

from collections.abc import Sequence
from math import ceil

from ds101.cluster.cluster import Cluster
from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.draw.plots import bars, curve
from ds101.history import History
from ds101.labs.lab04.given import Failed, Forward, Frontend, Ping, Pong, Request, Response, Result
from ds101.labs.lab04.harness import behind
from ds101.labs.lab04.scenarios import stream
from ds101.model.messages import Message
from ds101.trace import Trace
from ds101.trials import TraceBuilder, Trial

BAD = "Without health checks: it is n2's turn, and Ada's request times out"
GOOD = "With health checks: n2 does not answer, so n1 skips it"
SETTINGS = {"PERIOD": 0.1, "TIMEOUT": 1.0, "service": (0.02, 0.02, 0.02, 0.1)}
WARM_UP = 0.2  # The first health checks take place in this many seconds.


def dead_backend() -> Picture:
    """Draw a run in which a request goes to a crashed backend, above one in which health checks prevent that."""
    return stack_diagrams({BAD: _scene(checks_health=False), GOOD: _scene(checks_health=True)})


def _scene(*, checks_health: bool) -> Trace:
    run = TraceBuilder(("ada", "n1", "n2", "n3"))
    run.event("crash", "n2")

    def lose(message: Message) -> None:
        sent = run.message("n1", "n2", message, arrives=False)
        run.event("drop", "n2", cause=sent, src="n1", dst="n2", type=type(message).__name__, detail="n2 is down")

    if checks_health:
        lose(Ping())
        run.message("n1", "n3", Ping())
        run.message("n3", "n1", Pong())
    run.message("ada", "n1", Request(1, "menu"))
    if checks_health:
        run.message("n1", "n3", Forward(1, 1, "menu"))
        run.message("n3", "n1", Result(1, 1, "soup"))
    else:
        lose(Forward(1, 1, "menu"))
        run.event("log", "n1", at=1.04, detail="timeout")
    run.message("n1", "ada", Response("soup") if checks_health else Failed())
    return run.trace()


def _measure(balancer: type[Frontend], rate: float, seconds: float, *, real: bool = False) -> History:
    trial = Trial(None, 1, workload=stream(["menu"] * ceil(rate * seconds), rate, WARM_UP))
    run = trial.run(behind(balancer, SETTINGS), Cluster if real else None, watch=False)
    if run.error is not None:
        raise run.error
    return run.history


def throughput(balancers: Sequence[type[Frontend]], rates: Sequence[float]) -> Picture:
    """Simulate balancers in front of three fast backends and a slow one, and plot how many requests succeed.

    Args:
        balancers: The node classes to compare. Each gets one curve.
        rates: The numbers of requests per second to try. Each is offered for three seconds, and the last is measured.

    Returns:
        A chart of the successful responses per second against the requests per second.
    """

    def responses(balancer: type[Frontend], rate: float) -> float:
        served = [call for call in _measure(balancer, rate, 3) if isinstance(call.reply, Response)]
        return sum(2 <= (call.ended or 0) - WARM_UP < 3 for call in served)

    series = {balancer.__name__: {rate: responses(balancer, rate) for rate in rates} for balancer in balancers}
    return curve(series, x="requests per second", y="responses per second", title="Throughput (simulation)")


def latencies(balancers: Sequence[type[Frontend]], rate: float, *, real: bool = False) -> Picture:
    """Send one second of requests to three fast backends and a slow one, and plot percentiles of the latency.

    Args:
        balancers: The node classes to compare.
        rate: The number of requests per second.
        real: Whether to use real processes instead of a simulation.

    Returns:
        A bar chart. A request that fails counts with the time until its `Failed` reply.
    """
    waits = {balancer.__name__: sorted(_measure(balancer, rate, 1, real=real).waits) for balancer in balancers}
    values = {
        f"p{percentile}, {name}": round(1000 * times[ceil(len(times) * percentile / 100) - 1])
        for percentile in (50, 80, 99)
        for name, times in waits.items()
        if times
    }
    return bars(
        values, "ms", title=f"Latency at {rate:g} requests per second ({'real processes' if real else 'simulation'})"
    )
