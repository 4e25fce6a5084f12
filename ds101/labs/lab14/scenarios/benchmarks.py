"""The three benchmarks of task 2.

Each is one trial with a fixed seed, so a solution has the same figures in the notebook and in grading.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from random import Random

from ds101.history import Call
from ds101.labs.lab14.given import Get, Put, Replica, Request
from ds101.labs.lab14.scenarios.model import retried
from ds101.trials import Trial
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.units import Seconds

DELAY: Seconds = 0.005  # Every message takes this long, so a student can work out the figures by hand.
CLIENT_TIMEOUT: Seconds = 0.05
CLIENT_DEADLINE: Seconds = 5.0
WARM_UP_AT: Seconds = 2.0  # By now, the nodes have had time to elect a leader.
BEGIN_AT: Seconds = 4.0  # Nothing before this time is measured.

READS = 50
LOAD_CLIENTS = 32
LOAD_REQUESTS = 12  # For each client.
LOAD_KEYS = 8
IDLE_UNTIL: Seconds = 9.0
CRASHES = 30
CRASH_INTERVAL: Seconds = 2.0
OUTAGE: Seconds = 0.7


def read_benchmark(_random: Random, _size: int) -> Iterator[Trial]:
    """Yield a trial in which one client reads one key from three nodes."""
    calls = [_call(Put("ada", 1, "x", "v1"), at=WARM_UP_AT)]
    calls += [_call(Get("ada", 2 + index, "x"), at=BEGIN_AT) for index in range(READS)]
    yield _benchmark(3, {"ada": calls})


def load_benchmark(_random: Random, _size: int) -> Iterator[Trial]:
    """Yield a trial in which many clients alternate between reads and writes at five nodes."""
    workload: dict[str, list[Call]] = {}
    for index in range(LOAD_CLIENTS):
        client = f"c{index + 1}"
        key = f"k{index % LOAD_KEYS}"
        # Clients that all began at one instant would keep sending together, which would batch for the store.
        begin = round(BEGIN_AT + 4 * DELAY * index / LOAD_CLIENTS, 6)
        workload[client] = [_call(Get(client, 1, key), at=WARM_UP_AT)]
        for number in range(2, LOAD_REQUESTS + 2):
            request: Request = Get(client, number, key)
            if (index + number) % 2:
                request = Put(client, number, key, f"{client}.{number}")
            workload[client].append(_call(request, at=begin))
    yield _benchmark(5, workload)


def recovery_benchmark(_random: Random, _size: int) -> Iterator[Trial]:
    """Yield a trial in which three nodes are idle for a while, and then take turns at crashing.

    Only the design knows which node matters most, so every node gets its turns.
    """
    times = [WARM_UP_AT]
    events: list[FaultEvent] = []
    for index in range(CRASHES):
        crash_at = IDLE_UNTIL + (index + 0.5) * CRASH_INTERVAL
        node = f"n{index // 2 % 3 + 1}"  # Each node crashes twice in a row, in case a restart makes it the leader.
        events += begin_and_end(crash_at, crash_at + OUTAGE, "crash", node, number=index)
        # The first write finds a node that replies. The second one ends just before the crash, which is the worst case
        # for a timeout. The third one is measured.
        times += [crash_at - 0.5, crash_at - 6 * DELAY, crash_at + DELAY / 5]
    calls = [_call(Put("ada", number, "x", f"v{number}"), at=round(at, 6)) for number, at in enumerate(times, start=1)]
    yield _benchmark(3, {"ada": calls}, events)


def _call(request: Request, at: Seconds) -> Call:
    return retried(request, "n1", at=at, timeout=CLIENT_TIMEOUT, deadline=CLIENT_DEADLINE)


def _benchmark(nodes: int, workload: Mapping[str, Sequence[Call]], events: Sequence[FaultEvent] = ()) -> Trial:
    return Trial(
        n=nodes,
        seed=1,
        workload=workload,
        latency=(DELAY, DELAY),
        faults=FaultSchedule(tuple(events), max((event.at for event in events), default=0.0)),
        settings={"MOST_ENTRIES": Replica.MOST_ENTRIES, "benchmark": True},
    )
