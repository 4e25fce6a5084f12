"""Trials with a steady stream of requests, for behavior that shows only over many requests."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from random import Random

from ds101.history import Call
from ds101.labs.lab04.given import Request
from ds101.labs.lab04.harness.backend import BALANCER
from ds101.labs.lab04.scenarios.systems import CLIENT_TIMEOUT
from ds101.trials import Trial
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.planning import with_faults
from ds101.trials.trial import Settings, TimedCall

STALL = (1.0, 4.0)  # The interval in which the backends of `stalled_backends` stall, in seconds.
RECOVERED_AT = 16.0  # seconds
KEYS = 300  # The number of keys in `growing_cluster`.
JOIN_AT = 3.5  # The time at which its fourth backend joins, in seconds.
KEY_PATTERNS = ("user{}", "/restaurants/downtown/lunch/menus/{}/dishes/today/index.html")


def stream(keys: Sequence[str], rate: float, begin: float, first_id: int = 1) -> dict[str, list[Call]]:
    """Return one client per key, at `rate` requests per second."""
    workload: dict[str, list[Call]] = {}
    for index, key in enumerate(keys):
        number = first_id + index
        at = round(begin + index / rate, 6)
        workload[f"c{number}"] = [TimedCall(BALANCER, Request(number, key), CLIENT_TIMEOUT, at=at)]
    return workload


def _trial(random: Random, workload: dict[str, list[Call]], settings: Settings) -> Trial:
    return Trial(None, random.randrange(2**31), workload=workload, settings=settings)


def one_slow_backend(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which one of four backends is 25 times as slow as the others."""
    for _ in range(size):
        settings = {"PERIOD": 0.4, "TIMEOUT": 1.0, "service": random.sample((0.5, 0.02, 0.02, 0.02), 4)}
        yield _trial(random, stream(["home"] * 120, rate=40, begin=0.7), settings)


def flood(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which hundreds of requests are outstanding at once, so that every counter grows large."""
    for _ in range(size):
        backends = random.choice((3, 7))
        service = [random.choice((0.03, 0.05, 0.2)) for _ in range(backends)]
        workload = stream(["home", "menu", "home"] * 90, rate=300, begin=0.7)
        settings = {"PERIOD": 0.4, "TIMEOUT": 1.6, "service": service}
        yield _trial(random, workload, settings)


def lost_pings(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which a backend misses a run of health checks while it works through its queue."""
    cases = [  # The service time of each backend, and the number of pings that n2 misses at first.
        ((0.7,), 9),
        ((0.7, 0.65), 9),
        ((0.3, 0.65), 4),
        ((0.04,), 1),
        ((0.04, 0.3), 9),
    ]
    for service, lost in cases * size:
        settings = {"PERIOD": 0.1, "TIMEOUT": 0.8, "service": service}
        workload = stream(["home"], rate=1, begin=0.19)
        workload |= stream(["home"] * 24, rate=14.3, begin=0.33, first_id=2)
        trial = _trial(random, workload, settings)
        first_loss = begin_and_end(0.18, 1.1, "drop", "Ping", BALANCER, "n2", lost)
        second_loss = begin_and_end(1.25, 2.0, "drop", "Ping", BALANCER, "n2", random.choice((1, 2, 7)))
        yield with_faults(trial, [list(first_loss), list(second_loss)])


def short_outages(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which backends are considered dead and then recover while attempts are still outstanding."""
    for _ in range(6 * size):
        service = [random.choice((0.05, 0.2, 0.3)) for _ in range(2)]
        settings = {"PERIOD": 0.1, "TIMEOUT": 0.8, "service": service}
        # The slower backend may get no requests at all, depending on how the balancer breaks ties.
        faster = "n2" if service[0] <= service[1] else "n3"
        yield _with_outages(random, settings, faster)


def total_outages(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which a small retry budget is in use while the only backend comes and goes."""
    for _ in range(10 * size):
        cost = random.choice((2, 3, 5))
        timeout = random.choice((0.1, 0.2))
        settings = {
            "PERIOD": 0.1,
            "TIMEOUT": timeout,
            "service": (1.2 * timeout,),
            "MAX_ATTEMPTS": random.randint(2, 4),
            "BACKOFF": timeout,
            "MAX_BACKOFF": 3 * timeout,
            "RETRY_COST": cost,
            "MAX_TOKENS": 3 * cost,
        }
        yield _with_outages(random, settings, "n2")


def _with_outages(random: Random, settings: Settings, node: str) -> Trial:
    trial = _trial(random, stream(["home"] * 30, rate=11.3, begin=0.03), settings)
    begins = [round(random.uniform(low, low + 0.3), 3) for low in (0.4, 1.5)]
    outages = []
    for begin in begins:
        end = round(begin + random.uniform(0.3, 0.75), 3)
        verb = random.choice(("crash", "pause"))
        outages.append(list(begin_and_end(begin, end, verb, node)))
    return with_faults(trial, outages)


def endless_timeouts(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which every request uses all of its attempts."""
    settings = {
        "PERIOD": 0.4,
        "TIMEOUT": 0.2,
        "service": (30.0,),
        "MAX_ATTEMPTS": 6,
        "BACKOFF": 0.05,
        "MAX_BACKOFF": 0.6,
        "RETRY_COST": 1,
        "MAX_TOKENS": 300,
    }
    for _ in range(size):
        yield _trial(random, stream(["home"] * 72, rate=40, begin=0.7), settings)


def stalled_backends(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which backends that are busy 60% of the time all stall for three seconds."""
    settings = {
        "PERIOD": 0.4,
        "TIMEOUT": 1.0,
        "service": (0.2, 0.2),
        "stall": STALL,
        "MAX_ATTEMPTS": 4,
        "BACKOFF": 0.1,
        "MAX_BACKOFF": 1.0,
        "RETRY_COST": 10,
        "MAX_TOKENS": 50,
    }
    for _ in range(size):
        yield _trial(random, stream(["home"] * 110, rate=6, begin=0.7), settings)


def growing_cluster(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials that request many keys from three of eight backends, and again after a fourth has joined."""
    settings = {"PERIOD": 0.4, "TIMEOUT": 1.0, "service": (0.001,) * 8}
    for index in range(1 + size):
        first = random.randint(2, 7)
        absent = [f"n{number}" for number in range(2, 10) if not first <= number < first + 3]
        random.shuffle(absent)
        joining, *others = absent
        crashes = [list(begin_and_end(0.0, JOIN_AT, "crash", joining))]
        crashes += [list(begin_and_end(0.0, 5.0, "crash", node)) for node in others]
        pattern = KEY_PATTERNS[index % len(KEY_PATTERNS)]
        keys = [pattern.format(number) for number in random.sample(range(10**4), KEYS)]
        before = stream(keys, rate=500, begin=2.5)
        after = stream(keys, rate=500, begin=JOIN_AT + 0.7, first_id=KEYS + 1)
        yield with_faults(_trial(random, before | after, settings), crashes)
