"""The systems from which the trials of lab04 are generated."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import chain, count, groupby
from random import Random
from typing import Any

from ds101.history import Call
from ds101.labs.hash_seeds import RESEEDS_HASH
from ds101.labs.lab04.given import Request, stable_hash
from ds101.labs.lab04.harness import BALANCER
from ds101.labs.lab_system import LabSystem
from ds101.trials import Trial
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import CRASH, CRASHES, DUPLICATION, PARTITIONS, PAUSE, UNRELIABLE_LINKS, FaultType
from ds101.trials.generation.planning import with_faults
from ds101.trials.scales import similar_strings
from ds101.trials.system import node_names
from ds101.trials.trial import Settings, TimedCall

# The settings, requests and permitted faults of the generated trials.

Trials = Callable[[Random, int], Iterator[Trial]]

CLIENT_TIMEOUT = 60.0  # This is longer than any request may take, in seconds.
LATE_START = FaultType(lambda random, nodes, window: begin_and_end(0.0, window.end, "crash", random.choice(nodes)))


def _system(random: Random, settings: dict[str, Any], keys: list[str]) -> LabSystem:
    period = settings["PERIOD"]
    names = node_names(1 + len(settings["service"]))
    ids = count(random.choice((0, 0, 8)))
    scramble = random.choice((0, 0, 5))  # IDs are unique, but they need not increase.

    def requests(number: int, gap: float) -> list[Call]:
        calls = []
        for index in range(number):
            request = Request(next(ids) ^ scramble, random.choice(keys))
            calls.append(Call(BALANCER, request, after=round(index * gap * period, 6)))
        return calls

    backend_faults = [fault.among(*names[1:]) for fault in (CRASH, *CRASHES, PAUSE, LATE_START)]
    return LabSystem(
        nodes=names,
        unit=period,
        settings=settings,
        operations=[
            lambda _: requests(random.randint(4, 10), gap=random.uniform(0.2, 1.5)),
            lambda _: requests(random.randint(2, 12), gap=0.01),
            lambda _: requests(1, gap=0),
        ],
        timeout=CLIENT_TIMEOUT,
        max_operations=12,
        faults=(*backend_faults, *PARTITIONS, *UNRELIABLE_LINKS, DUPLICATION),
        max_faults=8,
        max_outage=120,
        settle=period,
    )


def _settings(random: Random, backends: int, timeouts: tuple[float, ...]) -> dict[str, Any]:
    period = random.choice((0.05, 0.1, 0.4))
    timeout = period * random.choice(timeouts)
    speeds = random.choice(((0.02, 0.1, 0.3), (0.02, 0.1, 0.3, 0.7, 1.2), (0.3, 0.7, 1.2, 1.6)))
    service = tuple(round(timeout * random.choice(speeds), 6) for _ in range(backends))
    return {"PERIOD": period, "TIMEOUT": timeout, "service": service}


def _retries(attempts: int, backoff: tuple[float, float], cost: int, tokens: int) -> Settings:
    """Return the settings for retries. `backoff` holds the first limit of a wait and the highest one."""
    names = ("MAX_ATTEMPTS", "BACKOFF", "MAX_BACKOFF", "RETRY_COST", "MAX_TOKENS")
    return dict(zip(names, (attempts, *backoff, cost, tokens), strict=True))


def forwarding(random: Random) -> LabSystem:
    """A balancer that makes one attempt per request, in front of backends of different speeds."""
    backends = random.choice((1, 2, 2, 2, 3, 3, 3, 4, 4, 8))
    settings = _settings(random, backends, timeouts=(0.5, 1, 2, 4, 8))
    return _system(random, settings, similar_strings(random))


def retrying(random: Random, backends: int = 0, timeouts: tuple[float, ...] = (0.5, 1, 2)) -> LabSystem:
    """A balancer whose retries are limited sometimes by the budget and sometimes by the number of attempts."""
    settings = _settings(random, backends or random.choice((1, 2, 2, 3)), timeouts)
    backoff = settings["TIMEOUT"] * random.choice((0.125, 0.25, 1))
    cost = random.choice((1, 2, 3, 7, 10))
    settings |= {
        "MAX_ATTEMPTS": random.choice((1, 2, 3, 4, 5, 6)),
        "BACKOFF": backoff,
        "MAX_BACKOFF": backoff * random.choice((1, 3, 5, 16)),
        "RETRY_COST": cost,
        "MAX_TOKENS": cost * random.choice((1, 2, 3, 10, 30)) + random.choice((0, 0, 1)),
    }
    system = _system(random, settings, similar_strings(random))
    return replace(system, max_operations=6, max_outage=40)


def hashing(random: Random) -> LabSystem:
    """A balancer that sees the same few keys while backends come and go, and that may restart."""
    backends = random.choice((1, 2, 3, 3, 3, 4, 4, 5))
    settings = _settings(random, backends, timeouts=(0.5, 2, 4))
    system = _system(random, settings, similar_strings(random, max_count=8))
    backend_faults = [fault for fault in system.faults if fault.targets]  # Listing these twice doubles their weight.
    restarts = [CRASH.among(BALANCER)] * 4
    return replace(system, faults=(*backend_faults, *system.faults, *restarts), max_outage=30)


def wide_hashing(random: Random) -> LabSystem:
    """A balancer with enough backends that a key's third or fourth choice matters."""
    backends = random.choice((3, 3, 4, 4, 5, 8))
    settings = _settings(random, backends, timeouts=(0.5, 2))
    return _system(random, settings, ["home"])


def mixed_faults(random: Random, *, retries: bool = False, restarts: bool = False) -> LabSystem:
    """A short run with any number of backends and many kinds of fault. It is meant for `FullTrials`."""
    timeouts = (0.5, 1, 2, 4, 8)
    if retries:  # The other trials of retries have at most three backends.
        system = retrying(random, random.choice((2, 4, 4, 4, 5, 8)), timeouts)
    else:
        backends = random.choice((1, 2, 3, 4, 4, 5, 8))
        system = _system(random, _settings(random, backends, timeouts), random.sample(UNUSUAL_KEYS, 3))
    outages = [fault.among(*system.names[1:]) for fault in (random.choice((*CRASHES, LATE_START)), PAUSE)]
    faults = [*outages, *PARTITIONS, *UNRELIABLE_LINKS]
    if restarts:  # A crashed balancer never replies, so its clients must not wait for long.
        faults.append(CRASH.among(BALANCER))
        system = replace(system, timeout=system.settings["TIMEOUT"] + system.unit)
    return replace(system, faults=faults, max_faults=5, max_operations=random.randint(2, 5), max_outage=7)


def for_processes(random: Random) -> LabSystem:
    """A second of real time, with a crash, a pause, and a backend that is slower than the timeout."""
    settings = {
        "PERIOD": 0.05,
        "TIMEOUT": 0.1,
        "service": (0.005, 0.02, 0.15),
        "margin": 0.5,
        **_retries(attempts=2, backoff=(0.04, 0.04), cost=2, tokens=6),
    }
    system = _system(random, settings, list("abcdef"))
    faults = (CRASH.among("n2"), PAUSE.among("n3"))
    return replace(system, unit=0.02, faults=faults, max_operations=4, max_outage=15, timeout=3.0)


def open_loop(source: Trials) -> Trials:
    """Give each request its own client, so that requests keep arriving however slow the replies are."""

    def trials(random: Random, size: int) -> Iterator[Trial]:
        for trial in source(random, size):
            calls = [call for _, calls in trial.workload for call in calls if isinstance(call, TimedCall)]
            timed = [replace(call, at=round(call.at + call.after, 6), after=0.0) for call in calls]
            timed.sort(key=lambda call: call.at)
            workload = tuple((f"c{number}", (call,)) for number, call in enumerate(timed, start=1))
            yield trial.with_workload(workload)

    return trials


# Trials in which the set of reachable backends changes in phases, each long enough for a backend to count as dead.

PHASES = 6
PHASE = 7.5  # The length of a phase, in periods.
UNUSUAL_KEYS = ("", "0", "home", "Home", " home ", "menü", "a/b:c", "page/" * 30)

DUPLICATION_CHANCE = 0.4  # The link to one backend duplicates messages for the whole trial.
RESTART_CHANCE = 0.5  # The balancer restarts once, if the stage permits that.


def churn(system: Callable[[Random], LabSystem], count: int, *, restarts: bool = False) -> Trials:
    """Return `count` trials with the system's settings. If `restarts` is true, the balancer may restart, too."""

    def trials(random: Random, size: int) -> Iterator[Trial]:
        for index in range(count * size):
            yield _churn_trial(random, system(random), restarts, rolling=index % 3 == 0)

    return trials


def _churn_trial(random: Random, system: LabSystem, restarts: bool, *, rolling: bool) -> Trial:
    """Return one trial. In a rolling one, backends replace each other while no requests arrive."""
    settings = _churn_settings(random, system)
    period = settings["PERIOD"]
    backends = [f"n{number}" for number, _ in enumerate(settings["service"], start=2)]
    length = PHASE * period
    faults = list(_outages(random, backends, length, rolling))
    if random.random() < DUPLICATION_CHANCE:
        backend = random.choice(backends)
        jitter = period * random.choice((0.2, 2))
        link = (BALANCER, backend, ("duplicate", 0.5), ("jitter", jitter))
        faults.append(list(begin_and_end(0.0, PHASES * length, "one link", *link)))
    if restarts and random.random() < RESTART_CHANCE:
        crash_at = round(random.uniform(2, PHASES - 1) * length, 4)
        restart_at = round(crash_at + period * random.choice((0.1, 1)), 4)
        faults.append(list(begin_and_end(crash_at, restart_at, "crash", BALANCER)))

    client_timeout = system.timeout or 0.0
    if restarts:  # A crashed balancer never replies.
        client_timeout = settings["TIMEOUT"] + period
    workload = _workload(random, period, client_timeout, rolling)
    trial = Trial(None, random.randrange(2**31), workload=workload, settings=settings)
    return with_faults(trial, faults)


def _churn_settings(random: Random, system: LabSystem) -> dict[str, Any]:
    """Return the system's settings, sometimes with a longer timeout, and with no backend slower than the timeout."""
    settings = dict(system.settings)
    min_timeout = settings["PERIOD"] * random.choice((0, 0, 8))
    timeout = max(settings["TIMEOUT"], min_timeout)
    settings["TIMEOUT"] = timeout
    settings["service"] = [round(timeout * random.choice((0.01, 0.1, 0.1, 0.3, 0.9)), 6) for _ in settings["service"]]
    if "BACKOFF" in settings:
        factor = max(1.0, timeout / 8 / settings["BACKOFF"])
        settings["BACKOFF"] *= factor
        settings["MAX_BACKOFF"] *= factor
    return settings


def _workload(random: Random, period: float, timeout: float, rolling: bool) -> dict[str, list[Call]]:
    """Return one client for each request. The requests use a few keys in turn."""
    keys = random.sample(UNUSUAL_KEYS, 5)
    first_id, step = random.choice(((0, 1), (0, 2**16), (20, -1), (10**12, 1)))  # IDs are unique, but follow no rule.
    workload: dict[str, list[Call]] = {}
    for index, at in enumerate(_arrivals(random, rolling)):
        request = Request(first_id + index * step, keys[index % len(keys)])
        workload[f"c{index + 1}"] = [TimedCall(BALANCER, request, timeout, at=round(at * period, 6))]
    return workload


def _arrivals(random: Random, rolling: bool) -> Iterator[float]:
    """Yield times in periods. Each phase ends with a burst, and in some, requests also arrive while health changes."""
    for phase in range(PHASES):
        early_count = 0 if rolling else random.choice((0, 12))
        early = [random.uniform(0, 6.5) for _ in range(early_count)]
        late = [random.uniform(6.6, PHASE) for _ in range(random.randint(5, 9))]
        yield from sorted(phase * PHASE + at for at in early + late)


def _outages(random: Random, backends: Sequence[str], length: float, rolling: bool) -> Iterator[list[FaultEvent]]:
    """Return the faults of all phases. Often, as many backends recover as fail at the same moment."""
    down = []  # The backends that are down in each phase.
    count = random.randrange(len(backends))
    for _ in range(PHASES):
        count = random.choice((count, count, random.randint(0, len(backends))))
        down.append(random.sample(backends, count))
    if rolling:
        count = max(1, len(backends) // 3)
        down = [[]]
        down += [random.sample(backends, count) for _ in range(PHASES - 1)]
    return _faults_for(random, backends, down, length)


def _faults_for(
    random: Random, backends: Sequence[str], down: Sequence[Sequence[str]], length: float
) -> Iterator[list[FaultEvent]]:
    """Yield crashes, pauses and runs of lost pings, given the backends that are down in each phase of this length."""
    for node in backends:
        states = [node in nodes for nodes in down]
        for is_down, group in groupby(range(len(down)), states.__getitem__):
            if not is_down:
                continue
            phases = list(group)
            begin = round(phases[0] * length, 4)
            end = round((phases[-1] + 1) * length, 4)
            lost_pings = ("drop", "Ping", BALANCER, node, 1000)
            fault = random.choice((("crash", node), ("pause", node), lost_pings, lost_pings))
            yield list(begin_and_end(begin, end, *fault))


# Trials with a steady stream of requests, for behavior that shows only over many requests.

STALL = (1.0, 4.0)  # The interval in which the backends of `stalled_backends` stall, in seconds.
RECOVERED_AT = 16.0  # seconds


def stream(keys: Sequence[str], rate: float, begin: float, first_id: int = 1) -> dict[str, list[Call]]:
    """Return one client per key, at `rate` requests per second."""
    workload: dict[str, list[Call]] = {}
    for index, key in enumerate(keys):
        number = first_id + index
        at = round(begin + index / rate, 6)
        workload[f"c{number}"] = [TimedCall(BALANCER, Request(number, key), CLIENT_TIMEOUT, at=at)]
    return workload


def _steady_trial(random: Random, workload: dict[str, list[Call]], settings: Settings) -> Trial:
    return Trial(None, random.randrange(2**31), workload=workload, settings=settings)


def one_slow_backend(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which one of four backends is 25 times as slow as the others."""
    for _ in range(size):
        settings = {"PERIOD": 0.4, "TIMEOUT": 1.0, "service": random.sample((0.5, 0.02, 0.02, 0.02), 4)}
        yield _steady_trial(random, stream(["home"] * 120, rate=40, begin=0.7), settings)


def flood(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which hundreds of requests are outstanding at once, so that every counter grows large."""
    for _ in range(size):
        backends = random.choice((3, 7))
        service = [random.choice((0.03, 0.05, 0.2)) for _ in range(backends)]
        workload = stream(["home", "menu", "home"] * 90, rate=300, begin=0.7)
        settings = {"PERIOD": 0.4, "TIMEOUT": 1.6, "service": service}
        yield _steady_trial(random, workload, settings)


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
        trial = _steady_trial(random, workload, settings)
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
    for _ in range(8 * size):
        cost = random.choice((2, 3, 5))
        timeout = random.choice((0.1, 0.2))
        settings = {
            "PERIOD": 0.1,
            "TIMEOUT": timeout,
            "service": (1.2 * timeout,),
            **_retries(attempts=random.randint(2, 4), backoff=(timeout, 3 * timeout), cost=cost, tokens=3 * cost),
        }
        yield _with_outages(random, settings, "n2")


def _with_outages(random: Random, settings: Settings, node: str) -> Trial:
    trial = _steady_trial(random, stream(["home"] * 30, rate=11.3, begin=0.03), settings)
    begins = [round(random.uniform(low, low + 0.3), 3) for low in (0.4, 1.5)]
    outages = []
    for begin in begins:
        end = round(begin + random.uniform(0.3, 0.75), 3)
        verb = random.choice(("crash", "pause"))
        outages.append(list(begin_and_end(begin, end, verb, node)))
    return with_faults(trial, outages)


def lasting_outages(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which one of two backends, or both, lose a burst of attempts and are dead when those time out.

    No other attempt times out, so ordinary backoffs cannot hide how the balancer treats these.
    """
    for failing, tokens in ((("n2",), 8), (("n2", "n3"), 301)) * size:
        settings = {
            "PERIOD": 0.1,
            "TIMEOUT": 0.8,
            "service": (0.01, 0.01),
            **_retries(attempts=6, backoff=(0.1, 0.4), cost=1, tokens=tokens),
        }
        workload = stream(["home"] * (20 // len(failing)), rate=5000, begin=0.26)
        workload |= stream(["home"], rate=1, begin=0.15, first_id=0)
        crashes = [list(begin_and_end(0.25, 1.4, "crash", node)) for node in failing]
        yield with_faults(_steady_trial(random, workload, settings), crashes)


def endless_timeouts(random: Random, size: int, *, max_backoff: float = 0.8, requests: int = 73) -> Iterator[Trial]:
    """Yield trials in which the backend stalls after one request, so that the others use all of their attempts."""
    settings = {
        "PERIOD": 0.4,
        "TIMEOUT": 0.2,
        "service": (0.01,),
        "stall": (0.72, 30.0),
        **_retries(attempts=6, backoff=(0.05, max_backoff), cost=1, tokens=301),
    }
    for _ in range(size):
        yield _steady_trial(random, stream(["home"] * requests, rate=40, begin=0.7), settings)


def stalled_backends(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which backends that are busy 60% of the time all stall for three seconds."""
    settings = {
        "PERIOD": 0.4,
        "TIMEOUT": 1.0,
        "service": (0.2, 0.2),
        "stall": STALL,
        **_retries(attempts=4, backoff=(0.1, 1.0), cost=10, tokens=50),
    }
    for _ in range(size):
        yield _steady_trial(random, stream(["home"] * 110, rate=6, begin=0.7), settings)


# Trials in which the largest number of backends keep failing and returning.

EIGHT_BACKENDS = node_names(9)[1:]
MANY_PHASES = 9
SHORT_PHASE = 6  # periods
SETTLED = 5.1  # This many periods into a phase, every backend that is down counts as dead.
KEY_COUNT = 300  # The requests for all keys have the IDs from 1 to this number.
FIRST_KEYS, SAMPLED_KEYS = 48, 8  # This many of those keys are requested before the outages, and during each.
KEY_PATTERNS = ("user{}", "/restaurants/downtown/lunch/menus/{}/dishes/today/index.html")
# The number of backends among which each trial divides the keys, and whether they are neighbors. If they are, a backend
# that inherits the keys of the dead ones next to it gets too many.
SURVIVORS = ((3, True), (8, True), (4, True), (2, False), (5, True), (6, False), (7, False))


def _repeated_outages(random: Random, survivors: Sequence[str], period: float) -> Iterator[list[FaultEvent]]:
    """Return faults that leave only the survivors up. Before that, one fails four times, and one for 42 periods."""
    flapping, absent = random.sample(survivors, 2)
    others = [node for node in EIGHT_BACKENDS if node not in (flapping, absent)]
    down: list[list[str]] = [[]]
    for phase in range(1, MANY_PHASES - 1):
        failing = [absent, flapping] if phase % 2 else [absent]
        down.append(failing + random.sample(others, random.randint(0, 5)))
    down.append([node for node in others if node not in survivors])
    return _faults_for(random, EIGHT_BACKENDS, down, SHORT_PHASE * period)


def repeated_outages(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which attempts are lost in outage after outage, until all eight backends are up again."""
    period = 0.1
    for timeout in (8 * period, period / 2) * 3 * size:
        settings = {
            "PERIOD": period,
            "TIMEOUT": timeout,
            "service": [period * random.choice((0.02, 0.1, 0.6)) for _ in EIGHT_BACKENDS],
            **_retries(attempts=6, backoff=(timeout / 8, 2 * timeout), cost=10, tokens=50),
        }
        workload: dict[str, list[Call]] = {}
        for phase in range(MANY_PHASES):
            # The early requests can go to backends that have just failed. The later ones occupy all backends at once.
            for offset, number, rate in ((0.1, 3, 20), (SETTLED, 8, 5000)):
                begin = (phase * SHORT_PHASE + offset) * period
                workload |= stream(["home"] * number, rate=rate, begin=begin, first_id=len(workload) + 1)
        yield with_faults(_steady_trial(random, workload, settings), _repeated_outages(random, EIGHT_BACKENDS, period))


def keys_during_outages(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials that request a few keys in each phase of repeated outages, and all keys in the last phase."""
    period = 0.4
    settings = {"PERIOD": period, "TIMEOUT": 1.0, "service": (0.0002,) * len(EIGHT_BACKENDS)}
    for index, (number, are_neighbors) in enumerate(SURVIVORS * size):
        first = random.randint(0, len(EIGHT_BACKENDS) - number)
        survivors = EIGHT_BACKENDS[first : first + number] if are_neighbors else random.sample(EIGHT_BACKENDS, number)
        pattern = KEY_PATTERNS[index % len(KEY_PATTERNS)]
        keys = [pattern.format(page) for page in random.sample(range(10**4), KEY_COUNT)]
        *earlier, last = ((phase * SHORT_PHASE + SETTLED) * period for phase in range(MANY_PHASES))
        # These requests take less than half a period, so no Pong becomes too old, even if Results replace the pings.
        workload = stream(keys, rate=2000, begin=last)
        for phase, begin in enumerate(earlier):
            sample = keys[: SAMPLED_KEYS if phase else FIRST_KEYS]
            random.shuffle(sample)
            workload |= stream(sample, rate=160, begin=begin, first_id=len(workload) + 1)
        yield with_faults(_steady_trial(random, workload, settings), _repeated_outages(random, survivors, period))


# Trials in which many backends fail together, or the balancer restarts in a new interpreter.


def mass_outages(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which at least half of eight backends fail at once, and again just after they have recovered."""
    for index in range(6 * size):
        period = random.choice((0.05, 0.1))
        settings = {"PERIOD": period, "TIMEOUT": period, "service": (period / 50,) * len(EIGHT_BACKENDS)}
        workload = stream(["home"], rate=1, begin=1.9 * period)
        outages = []
        begin = random.uniform(2, 3) * period
        for failing in (len(EIGHT_BACKENDS) - index % 2, random.randint(4, 8)):
            end = begin + 7 * period
            verb = random.choice(("crash", "pause"))
            for node in random.sample(EIGHT_BACKENDS, failing):
                outages.append(list(begin_and_end(round(begin, 4), round(end, 4), verb, node)))
            # Earlier requests would give a balancer that updates its list for each request time to catch up.
            first_at = begin + (5.05 if index % 4 < 2 else 4.2) * period
            workload |= stream(["home"] * 12, rate=6 / period, begin=first_at, first_id=len(workload) + 1)
            begin = end + random.uniform(1, 2) * period
        yield with_faults(_steady_trial(random, workload, settings), outages)


EXTREMES = (  # The number of backends, PERIOD, TIMEOUT and the settings for retries, each at an end of its range.
    (1, 0.05, 0.4, _retries(attempts=1, backoff=(0.4, 0.4), cost=1, tokens=301)),
    (1, 0.05, 0.025, _retries(attempts=6, backoff=(0.0025, 0.04), cost=1, tokens=1)),
    (8, 0.4, 3.2, _retries(attempts=6, backoff=(3.2, 51.2), cost=10, tokens=301)),
)


def extreme_settings(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which all backends are busy, crash until the largest bucket is empty, and then recover."""
    for backends, period, timeout, retries in EXTREMES * size:
        settings = {"PERIOD": period, "TIMEOUT": timeout, "service": (0.3 * timeout,) * backends, **retries}
        workload: dict[str, list[Call]] = {}
        for index, key in enumerate(UNUSUAL_KEYS * 14):
            request = Request((index - 1) * 2**32, f"{key}{index}" if index % 3 == 2 else key)
            at = round((2 + index / 6) * period, 6)
            workload[f"c{index + 1}"] = [TimedCall(BALANCER, request, CLIENT_TIMEOUT, at=at)]
        begin = round(random.uniform(8, 9) * period, 4)
        crashes = [list(begin_and_end(begin, 16 * period, "crash", node)) for node in node_names(1 + backends)[1:]]
        yield with_faults(_steady_trial(random, workload, settings), crashes)


def _spread_keys(random: Random, slots: int) -> list[str]:
    """Return one key for each slot of a ring of this size. As many random keys would miss a third of the slots."""
    by_slot: dict[int, str] = {}
    while len(by_slot) < slots:
        key = f"user{random.randrange(10**6)}"
        by_slot.setdefault(stable_hash(key) % slots, key)
    return list(by_slot.values())


def shrinking_cluster(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials that request many keys from eight backends and then from five, to find the few that move needlessly.

    The first backends fail, because their points displace the others in a ring that resolves collisions by probing.
    """
    all_keys = [key for _ in range(size) for key in _spread_keys(random, 512)]
    trials = 8 * size  # One large trial would be too slow to shrink.
    settings = {"PERIOD": 0.4, "TIMEOUT": 0.2, "service": (0.001,) * 8}
    crashes = [list(begin_and_end(1.1, 3.6, "crash", node)) for node in EIGHT_BACKENDS[:3]]
    for index in range(trials):
        calls: list[Call] = []
        for begin in (0.65, 3.15):
            # Requests that overlap would interleave differently after each removal, which stalls shrinking.
            requests = stream(all_keys[index::trials], rate=160, begin=begin, first_id=len(calls) + 1)
            calls += chain.from_iterable(requests.values())
        # One client makes all requests for a key, so shrinking can remove every other client at little cost.
        workload = {f"c{client + 1}": calls[client::8] for client in range(8)}
        yield with_faults(_steady_trial(random, workload, settings), crashes)


def new_interpreter(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials that request the same keys before and after a restart, during which a backend may be down."""
    for index in range(3 * size):
        backends = node_names(1 + (random.randint(3, 6) if index else 8))[1:]
        settings = {"PERIOD": 0.1, "TIMEOUT": 0.1, "service": (0.001,) * len(backends), RESEEDS_HASH: True}
        keys = [f"page {number}" for number in random.sample(range(100), 12)]
        before = stream(keys, rate=200, begin=0.2)
        after = stream(random.sample(keys, len(keys)), rate=200, begin=1.0, first_id=len(keys) + 1)
        faults = [list(begin_and_end(0.4, round(random.uniform(0.41, 0.5), 3), "crash", BALANCER))]
        if index % 3:
            faults.append(list(begin_and_end(0.4, random.choice((0.8, 1.2)), "crash", random.choice(backends))))
        yield with_faults(_steady_trial(random, before | after, settings), faults)
