"""The pictures of lab03: a false alarm, the speed of detection, and a crash on real processes."""

from collections.abc import Sequence
from typing import Any

from ds101.cluster.cluster import Cluster
from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.draw.plots import curve
from ds101.labs.lab03.analysis.timeline import verdict_of
from ds101.labs.lab03.given import SUSPECTS, Detector
from ds101.simulation import Simulation
from ds101.trials import TraceBuilder

BAD = "Direct probe only: one bad link makes n1 suspect a healthy node"
GOOD = "Indirect probe: n2 reaches n3 on behalf of n1"


def false_alarm() -> Picture:
    """Draw a run in which a bad link causes a false suspicion, above one in which a helper prevents it."""
    runs = {BAD: TraceBuilder(), GOOD: TraceBuilder()}
    probe, request = {"origin": "n1", "number": 7}, {"target": "n3", "number": 7}
    for run in runs.values():
        fields: dict[str, Any] = {"src": "n1", "dst": "n3", "type": "Ping", "body": probe}
        run.event("drop", "n3", cause=run.event("send", "n1", **fields), detail="lost", **fields)
    runs[BAD].event("log", "n1", at=0.06, detail=SUSPECTS + "n3")
    for src, dst, name in (("n1", "n2", "PingRequest"), ("n2", "n3", "Ping"), ("n3", "n2", "Ack"), ("n2", "n1", "Ack")):
        fields = {"src": src, "dst": dst, "type": name, "body": request if name == "PingRequest" else probe}
        runs[GOOD].event("deliver", dst, cause=runs[GOOD].event("send", src, **fields), **fields)
    runs[GOOD].event("log", "n1", detail="still trusts n3")
    return stack_diagrams({title: run.trace() for title, run in runs.items()})


def detection_times(detectors: Sequence[type[Detector]], n: int, seed: int = 1) -> Picture:
    """Simulate a crash, and plot the number of nodes that suspect the crashed node after each round.

    Args:
        detectors: The node classes to compare. Each gets one curve, whose label includes its message rate.
        n: The number of nodes.
        seed: The seed of the simulations.

    Returns:
        A chart that covers `n` rounds.
    """
    series: dict[str, dict[float, float]] = {}
    for detector in detectors:
        with Simulation(detector, n=n, seed=seed, watch=False) as world:
            world.wait(2.5 * detector.PERIOD)
            world.crash(f"n{n // 2 + 1}")
            world.wait(n * detector.PERIOD)
            trace = world.trace
        node_rounds = 2.5 * n + n * (n - 1)  # One node is down after the first 2.5 rounds.
        rate = sum(event.kind == "send" for event in trace) / node_rounds
        alarms = [event for event in trace if verdict_of(event) == (f"n{n // 2 + 1}", True)]
        series[f"{detector.__name__}: {rate:.0f} messages"] = {
            rounds: len({alarm.node for alarm in alarms if alarm.at <= (2.5 + rounds) * detector.PERIOD})
            for rounds in range(n + 1)
        }
    title = f"Detecting a crash among {n} nodes, with the messages per node and round"
    return curve(series, x="rounds since the crash", y="nodes that suspect the crashed node", title=title)


def crash_and_restart(detector: type[Detector]) -> None:
    """Run four real processes, kill one and restart it, and print each change of verdict."""
    with Cluster(detector, n=4) as world:
        world.wait(2 * detector.PERIOD)
        world.crash("n4")
        world.wait(7 * detector.PERIOD)
        world.restart("n4")
        world.wait(7 * detector.PERIOD)
        trace = world.trace
    for event in trace:
        if verdict := verdict_of(event):
            print(f"{event.at:.2f} s  {event.node} {'suspects' if verdict[1] else 'trusts'} {verdict[0]}")
        elif event.kind in ("crash", "restart"):
            print(f"{event.at:.2f} s  {event.node} {'is killed' if event.kind == 'crash' else 'restarts'}")
