"""The settings, operations and permitted faults of each task."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from random import Random
from typing import Any

from ds101.history import Call
from ds101.labs.lab06.given import LOCK, STORE, Read, Save, Write
from ds101.labs.lab_system import LabSystem
from ds101.labs.stages.fault_series import fault_series
from ds101.model.messages import Message
from ds101.trials import FullTrials, Trial, Turn
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import (
    CRASH,
    CRASH_BUSIEST,
    CRASH_LOOP,
    PARTITIONS,
    PAUSE,
    PAUSE_TIMERS_FIRST,
    UNRELIABLE_LINKS,
    FaultType,
    Window,
)
from ds101.trials.scales import log_uniform, similar_strings
from ds101.trials.shrinking.reductions import requests_of, with_requests
from ds101.units import Seconds
from ds101.world.faults import ANY_NODE

HOLDERS = ("n1", "n2", "n3", "n4", "n10", "n11", "n5", "n6", "n7", "n12")
AUDITOR = "audit"  # The client that uses the system at the end. Earlier replay lines contain this name.
RECOVERY_LEASES = 4
FIRST_TOKENS = (1, 1, 8, 98, 2**53)
REFUSED_TOKEN = 2  # `ErraticStore` refuses the writes with this token, and accepts those with the next two.
MIN_RENEWAL = 0.05  # seconds
PROCESS_TIMING = {"LEASE": 0.5, "DRIFT": 1.1, "RENEWAL": 0.1}
# LEASE, DRIFT and RENEWAL at the ends of their ranges: the shortest lease, and the longest with few or many renewals.
LIMITS = ((0.2, 1.33, MIN_RENEWAL), (8, 2, 1.333), (8, 1, 2.666), (8, 1, MIN_RENEWAL))
STOPS = (CRASH, CRASH_LOOP, PAUSE, PAUSE_TIMERS_FIRST)
FAULTY_LEASES = 12  # The length of a series of faults.
LONG_WAIT = 60.0  # seconds. In a longer time, a solution that polls could exceed the limit on events.


def _timing(random: Random, max_drift: float = 2.0, min_requests: int = 3) -> dict[str, float]:
    """Draw the lab's settings. A holder sends at least `min_requests` requests in `LEASE / DRIFT` seconds."""
    lease = random.choices((0.4, 1, 2, 8), weights=(3, 2, 2, 1))[0]
    drift = min(max_drift, random.choice((1, 1.02, 1.1, 1.25, 1.6, 2)))
    requests = random.choice((min_requests, min_requests, min_requests + 0.5, 5, 9))
    renewal_ms = int(1000 * lease / drift / requests)
    return {"LEASE": lease, "DRIFT": drift, "RENEWAL": max(MIN_RENEWAL, renewal_ms / 1000)}


def _clocks(random: Random, nodes: Sequence[str], drift: float, offsets: Sequence[Seconds]) -> Iterator[FaultEvent]:
    """Skew the clocks at time 0. A node is down while its clock is set ahead, so that it never sees the clock jump."""
    for number, node in enumerate(nodes):
        offset = random.choice(offsets)
        rate = random.choice((1.0, drift))
        skew = FaultEvent(0.0, "skew", (node, ("offset", offset), ("rate", rate)), number)
        if offset:
            crash, restart = begin_and_end(0.0, 0.0, "crash", node, number=number)
            yield from (crash, skew, restart)
        else:
            yield skew


def _quick_restarts(random: Random, nodes: Sequence[str], window: Window) -> Iterator[FaultEvent]:
    """Restart a node a few times, so quickly that nearly all of the current lease is left."""
    begin = window.begin
    for number in range(3):
        end = round(begin + log_uniform(random, 0.001, 0.05) * window.unit, 6)
        yield from begin_and_end(begin, end, "crash", random.choice(nodes), number=number)
        begin = round(end + random.uniform(1, 2.5) * window.unit, 6)


def _system(random: Random, tested: Sequence[str], peers: Sequence[str], timing: dict[str, float]) -> LabSystem:
    """Return a system without clients, in which only the student's nodes crash."""
    quick_restarts = FaultType(_quick_restarts)
    kinds = (CRASH, CRASH_LOOP, CRASH_LOOP, PAUSE, quick_restarts, quick_restarts)
    crashes = [kind.among(*tested) for kind in kinds]
    is_brief = timing["LEASE"] > 2  # A solution that polls at a fixed interval needs many events for each long lease.
    return LabSystem(
        nodes=(*tested, *peers),
        unit=timing["LEASE"],
        settings=timing,
        timeout=timing["LEASE"] / 4,
        faults=(*crashes, *PARTITIONS, *UNRELIABLE_LINKS),
        max_faults=2 if is_brief else 6,
        max_outage=2 if is_brief else 40,
        crashable=tested,
        fixed_faults=list(_clocks(random, tested, timing["DRIFT"], offsets=(0.0, 0.0, 0.0, 7.5, 1e6))),
    )


def stores(random: Random) -> LabSystem:
    """A store whose clients write with slowly rising tokens, many of which are stale."""
    strings = similar_strings(random)
    first_token = random.choice(FIRST_TOKENS)
    turns_per_token = random.choice((1, 2, 5))

    def write(turn: Turn, text: str, shift: int) -> Write:
        token = max(1, first_token + turn.number // turns_per_token + shift)
        request = Write(text, token, turn.client)
        if any(call.request == request for call in turn.earlier):  # A store may discard an exact duplicate.
            return Write(text, token, f"{turn.client}{turn.number}")
        return request

    final_requests = (Read(), Write("last", first_token, AUDITOR), Read())
    return replace(
        _system(random, [STORE], [], _timing(random)),
        operations=[
            lambda turn: [write(turn, f"text {turn.number}", random.randint(-2, 2)), Read()],
            lambda turn: write(turn, random.choice(strings), random.randint(-2, 2)),
            lambda turn: [write(turn, random.choice(strings), random.choice((0, 1, 20))), Read()],
            lambda turn: [Read(), write(turn, f"stale {turn.number}", -random.choice((1, 3, turn.number)))],
        ],
        max_clients=4,
        max_operations=40,
        faults=(CRASH, CRASH_LOOP),
        max_outage=300,
        audit={AUDITOR: [Call(STORE, request, 1.0) for request in final_requests]},
    )


def lock_services(random: Random, timing: dict[str, float] | None = None) -> LabSystem:
    """A lock service whose contenders take many short turns or a few long ones."""
    count = random.choices((1, 2, 3, 4, 6, 10), weights=(2, 8, 8, 3, 1, 1))[0]
    holders = HOLDERS[:count]
    system = _system(random, [LOCK], holders, timing or _timing(random))
    behavior = {
        "HOLDERS": len(holders),
        "FIRST_REQUEST": random.choice(((0.0, 0.0), (0.0, 1.0), (0.0, 1.0), (0.0, 6.0))),
        "MAX_HOLD": random.choice((0.05, 0.5, 1.5, 2.5, 2.5, 40.0)),
        "MAX_IDLE": random.choice((0.0, 1.0, 3.0, 8.0)),
        "SILENT": tuple(random.sample(holders, random.randint(0, len(holders)))),
        "GAP_CHANCE": random.choice((0.0, 0.1, 0.3)),
        "GAP": random.choice(((0.9, 1.0), (0.5, 1.5), (0.5, 4.0))),
        "REPLAY_CHANCE": random.choice((0.0, 0.1, 0.4)),
    }
    offsets = []
    for node in holders[::2]:
        offset = random.choice((3.0, 500.0))
        offsets.append(FaultEvent(0.0, "skew", (node, ("offset", offset)), 1))
    settle_leases = random.choices((3, 10, 40), weights=(12, 3, 1))[0]
    return replace(
        system,
        settings={**system.settings, **behavior},
        max_operations=20,  # Without clients, this only limits the length of a trial.
        fixed_faults=[*system.fixed_faults, *offsets],
        settle=system.unit * min(1 + system.max_outage, settle_leases),
    )


def _saves(random: Random, nodes: Sequence[str], max_gap: Seconds, strings: Sequence[str], turn: Turn) -> list[Call]:
    """Return a call to each of the nodes, with short pauses between them."""
    text = random.choice([*strings, f"text {turn.number}"])
    return [Call(node, Save(text), after=round(random.uniform(0, max_gap), 6)) for node in nodes]


def holders(random: Random, timing: dict[str, float] | None = None) -> LabSystem:
    """One holder, whose clients keep writing while its leases begin and expire."""
    timing = timing or _timing(random)
    strings = similar_strings(random)
    system = _system(random, ["n1"], [LOCK, STORE], timing)
    behavior = {
        "PHASES": (*random.choices((0.0, 0.0, 0.3, 1.5, 5.0), k=2), None),
        "PHASE_SCALE": log_uniform(random, 0.2, 1.5),
        "FIRST_TOKEN": random.choice(FIRST_TOKENS[:-1]),
        "MAX_REPLY_DELAY": random.choice((0.0, 0.0, 0.2, 4.0)),
    }
    return replace(
        system,
        settings={**timing, **behavior},
        operations=[
            partial(_saves, random, ["n1"] * 6, system.unit / 3, strings),
            lambda _: Save(random.choice(strings)),
        ],
        servers=["n1"],
        max_clients=4,
        max_operations=40,
        fixed_workload={"early": [Call("n1", Save("first"), system.timeout, timing["RENEWAL"] / 2)]},
    )


def with_extreme_timing(build: Callable[[Random, dict[str, float]], LabSystem], random: Random) -> LabSystem:
    """A system with the settings that `_timing` leaves out: the shortest lease, or dozens of renewals per lease."""
    lease = random.choice((0.2, 1.5, 3))
    max_drift = min(2, lease / MIN_RENEWAL / 3)
    drift = round(random.uniform(1, max_drift), 2)
    system = build(random, {"LEASE": lease, "DRIFT": drift, "RENEWAL": MIN_RENEWAL})
    # Frequent renewals are expensive, so these trials last only a few leases.
    return replace(system, max_operations=20, max_faults=2, max_outage=2, settle=min(system.settle, 3 * lease))


def _steady_saves(node: str, count: int, gap: Seconds) -> list[Call]:
    return [Call(node, Save(f"v{number}"), gap, gap) for number in range(count)]


def _with_outages(system: LabSystem, begin: Seconds, *outages: tuple[Any, ...]) -> LabSystem:
    """Replace the generated faults and operations with outages in a row. Each begins with its length in leases."""
    faults = list(system.fixed_faults)
    for number, (leases, *fault) in enumerate(outages, start=len(system.names)):
        faults += begin_and_end(begin, begin + leases * system.unit, *fault, number=number)
        begin += (leases + 1) * system.unit  # The system recovers for one lease.
    # The small unit lets the outages alone decide the trial's length.
    return replace(system, unit=system.unit / 10, operations=(), faults=(), fixed_faults=faults)


def full_queues(random: Random, timing: dict[str, float]) -> LabSystem:
    """Ten contenders that are all waiting, while a lease expires and then while the service restarts."""
    behavior = {"HOLDERS": len(HOLDERS), "FIRST_REQUEST": (0.0, 0.3), "MAX_HOLD": 0.1, "MAX_IDLE": 0.0}
    behavior |= {"GAP_CHANCE": 0.1, "GAP": (0.2, 0.5)}  # Regular retries would restore a lost position in the queue.
    # After its recovery period, even a service that delays each grant serves every contender in this time.
    rotation = 2 * timing["LEASE"] + len(HOLDERS) * timing["RENEWAL"]
    system = replace(_system(random, [LOCK], HOLDERS, timing), settings={**timing, **behavior}, settle=rotation)
    return _with_outages(system, rotation, (1.2, "partition", [LOCK], list(HOLDERS)), (0.1, "crash", LOCK))


def busy_holders(random: Random, timing: dict[str, float]) -> LabSystem:
    """One holder with a write at every age of a lease that it cannot renew, and after a restart."""
    system = _system(random, ["n1"], [LOCK, STORE], timing)
    saves = _steady_saves("n1", 175, system.unit / 50)
    system = replace(system, settings={**timing, "PHASES": (0.0,)}, fixed_workload={"ada": saves})
    return _with_outages(system, system.unit / 2, (1.2, "partition", [LOCK], ["n1"]), (0.1, "crash", "n1"))


def _with_series(random: Random, system: LabSystem, kinds: Sequence[FaultType], leases: float) -> LabSystem:
    """Replace the generated faults and operations with faults that follow each other for this many leases."""
    lease = system.unit
    period = Window(1.5 * lease, (1.5 + leases) * lease, lease)  # The first turn has begun by then.
    series = fault_series(random, kinds, system.names, period, length=(0.05, 1.5), gap=(0.1, 1.5))
    return _with_outages(replace(system, fixed_faults=[*system.fixed_faults, *series]), period.end)


def troubled_queues(random: Random, timing: dict[str, float]) -> LabSystem:
    """Ten contenders, some of which never release the lock, while the service keeps stopping or is cut off."""
    system = replace(_system(random, [LOCK], HOLDERS, timing), settle=3 * timing["LEASE"])
    settings = {**full_queues(random, timing).settings, "SILENT": HOLDERS[::3]}
    kinds = [*(kind.among(LOCK) for kind in STOPS), *PARTITIONS]
    return _with_series(random, replace(system, settings=settings), kinds, FAULTY_LEASES)


def waiting_holders(random: Random, timing: dict[str, float]) -> LabSystem:
    """One holder that keeps stopping, then gets no grant for a long time, and finally has to write again."""
    system = _system(random, ["n1"], [LOCK, STORE], timing)
    lease = system.unit
    leases = FAULTY_LEASES / 3
    saves = _steady_saves("n1", 30, lease / 5)
    system = replace(system, settings={**timing, "PHASES": (0.0,)}, fixed_workload={"ada": saves}, settle=lease)
    system = _with_series(random, system, [kind.among("n1") for kind in STOPS], leases)
    begin = max(event.at for event in system.fixed_faults) + lease
    wait = begin_and_end(begin, begin + LONG_WAIT, "partition", [LOCK], ["n1"], number=len(system.names))
    return replace(system, fixed_faults=[*system.fixed_faults, *wait], audit={AUDITOR: saves[:2]})


def at_limits(build: Callable[..., LabSystem], random: Random, size: int, count: int = 1) -> Iterator[Trial]:
    """Yield `count` trials for each of `LIMITS`."""
    for lease, drift, renewal in count * LIMITS:
        yield from FullTrials(partial(build, timing={"LEASE": lease, "DRIFT": drift, "RENEWAL": renewal}))(random, size)


def late_refusals(random: Random) -> LabSystem:
    """One holder with a steady stream of writes, whose refusals arrive after it has acquired a new lease."""
    system = holders(random)
    behavior = {"PHASES": (0.0, None), "PHASE_SCALE": 0.8, "FIRST_TOKEN": REFUSED_TOKEN, "MAX_REPLY_DELAY": 4.0}
    return replace(
        system,
        settings={**system.settings, **behavior},
        operations=(),
        faults=(),
        crashable=(),
        fixed_workload={"ada": _steady_saves("n1", 60, system.unit / 16)},
    )


def _handover(lease: Seconds, random: Random, nodes: Sequence[str], window: Window) -> Iterator[FaultEvent]:
    """Cut all holders but one off from the lock service, and delay their writes until the lock has moved on."""
    others = sorted(random.sample(nodes, len(nodes) - 1))
    end = round(window.begin + (len(nodes) + 1) * lease, 6)
    yield from begin_and_end(window.begin, end, "partition", others, [LOCK], number=0)
    delay = ("delay", len(nodes) * lease)
    delay_end = round(window.begin + lease, 6)
    for number, node in enumerate(others, start=1):
        yield from begin_and_end(window.begin, delay_end, "one link", node, STORE, delay, number=number)


def whole_systems(random: Random, timing: dict[str, float] | None = None, n: int = 0) -> LabSystem:
    """The student's store, lock service and holders together."""
    # With these settings, even the latest legal grant leaves the most cautious legal holder some time to write.
    timing = timing or _timing(random, max_drift=1.25, min_requests=4)
    n = n or random.choice((2, 2, 3, 4))
    nodes = HOLDERS[:n]
    lease = timing["LEASE"]
    system = _system(random, [LOCK, *nodes, STORE], [], timing)
    handover = FaultType(partial(_handover, lease)).among(*nodes)
    pause = timing["RENEWAL"] / 3 / len(nodes)
    return replace(
        system,
        settings={**timing, "HOLDERS": len(nodes)},
        operations=[partial(_saves, random, nodes * 2, lease / 4, ())],
        servers=nodes,
        max_clients=3,
        max_operations=20,
        faults=(handover, handover, *system.faults),
        max_outage=min(15, system.max_outage),
        warm_up=lease,
        settle=RECOVERY_LEASES * lease,
        audit={AUDITOR: [Call(node, Save("audit"), lease, pause) for node in nodes * 4]},
    )


def four_holders(random: Random) -> LabSystem:
    """The largest system, in which each holder gets a turn. Then each kind of node stops, and old writes arrive."""
    system = whole_systems(random, PROCESS_TIMING, n=4)
    saves = {f"c{number}": _steady_saves(node, 100, system.unit / 4) for number, node in enumerate(system.servers, 1)}
    expiries = [(1.2, "partition", [LOCK], list(system.servers))] * 3
    stops = [(1.2, verb, node) for verb in ("pause", "crash") for node in (LOCK, "n1", STORE)]
    old_writes = (1.2, "stale", ANY_NODE, STORE, ("stale", 20.0))
    return _with_outages(replace(system, fixed_workload=saves), 2 * system.unit, *expiries, *stops, old_writes)


def troubled_systems(random: Random) -> LabSystem:
    """The largest system with the tightest timing, in which the service and the node that writes keep failing."""
    system = whole_systems(random, {"LEASE": 0.4, "DRIFT": 1.25, "RENEWAL": 0.08}, n=4)
    saves = {f"c{number}": _steady_saves(node, 24, system.unit / 2) for number, node in enumerate(system.servers, 1)}
    writer_crashes = 3 * [CRASH_BUSIEST.among(*system.servers)]
    kinds = [*(kind.among(LOCK) for kind in STOPS), *writer_crashes, *PARTITIONS]
    return _with_series(random, replace(system, fixed_workload=saves), kinds, FAULTY_LEASES)


def on_processes(random: Random) -> LabSystem:
    """The whole system, scaled down to a few seconds of real time."""
    system = whole_systems(random, PROCESS_TIMING, n=3)
    handover = system.faults[0]
    return replace(
        system,
        unit=0.1,
        max_operations=12,
        faults=(handover, CRASH.among(LOCK), CRASH.among(STORE), PAUSE),
        max_outage=8,
        fixed_faults=list(_clocks(random, system.names, PROCESS_TIMING["DRIFT"], offsets=(0.0,))),
        settle=system.settle + 0.5,  # A process takes some time to restart.
    )


def smaller_tokens(trial: Trial) -> Iterator[Trial]:
    """Yield trials whose tokens begin at 1 and keep their order."""
    settings = dict(trial.settings)
    if "FIRST_TOKEN" in settings:
        yield replace(trial, settings=tuple({**settings, "FIRST_TOKEN": 1}.items()))
    tokens = sorted({request.token for request in requests_of(trial) if isinstance(request, Write)})

    def renumbered(request: Message) -> Message:
        if isinstance(request, Write):
            return replace(request, token=1 + tokens.index(request.token))
        return request

    yield with_requests(trial, renumbered)
