"""The construction of one random trial from a `System`: first the faults, and then operations around them."""

import re
from collections.abc import Iterable, Iterator, Sequence, Set
from dataclasses import replace
from random import Random
from typing import NamedTuple

from ds101.history import Call
from ds101.trials.fault_actions import Crash, FaultKindName, Restart
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule
from ds101.trials.fault_types import CRASH_FOREVER, FaultType, Window
from ds101.trials.faults.lasting_crashes import doomed_nodes, made_to_last
from ds101.trials.generation.head_start import Assignment, head_start_assignments, head_start_sizes
from ds101.trials.generation.resume_order import with_resume_order
from ds101.trials.scales import log_uniform, subset
from ds101.trials.system import Operation, System, Turn
from ds101.trials.trial import ANY_FAULT, Declaration, TimedCall, Trial
from ds101.units import Seconds
from ds101.world.faults import ANY

NAMES = ("ada", "bob", "eve")
PREFIX_NAMES = ("c1", "c10", "c11")
USUAL_OUTAGE = (0.3, 12.0)  # The range for all faults but a trial's longest, in units.
CRASH_POINT_LEAD = (0.1, 10.0)  # How much earlier than planned a node may crash inside a handler, in units.
CRASH_POINT_EFFECTS = (1, 1, 1, 2, 2, 3, 4, 6)  # The number of writes and sends that complete before such a crash.

KEEP_OPERATION_CHANCE = 0.75  # A trial uses each operation other than the first with this probability.
FEWER_SERVERS_CHANCE = 0.3  # The clients of a trial call only a random subset of the servers.
PLAIN_NAMES_CHANCE = 0.7  # Otherwise, one client's name is a prefix of the others'.
BACKGROUND_CHANCE = 0.4  # A link fault lasts for the whole trial.
CRASH_POINT_CHANCE = 0.5  # A crash is brought forward into a handler, if one runs shortly before it.
OVERLAP_CHANCE = 0.3  # A fault is timed from the beginning of the previous one, so that they may overlap.
LONG_GAP_CHANCE = 0.3  # The gap before a fault is at least one unit.
BURST_CHANCES = (0.1, 0.3, 0.7)  # An operation closely follows the previous one. Each trial uses one of these values.
NEAR_FAULT_CHANCE = 0.65  # An operation outside a burst is close to the beginning or the end of a fault.


class Size(NamedTuple):
    """The dimensions of a trial. `outage` is the duration of its longest fault, in units."""

    operations: int
    clients: int
    faults: int
    outage: float
    has_head_start: bool = False


def swarm(random: Random, system: System) -> System:
    """Restrict a system to random subsets of its operations and servers.

    One feature can hide a bug in another. For example, a trial with many removals never builds a large set. Leaving
    out some features in each trial therefore finds more bugs (Groce et al., "Swarm Testing", 2012).
    """
    enabled = list(system.operations[:1])
    for operation in system.operations[1:]:
        if random.random() < KEEP_OPERATION_CHANCE:
            enabled.append(operation)
    weighted: list[Operation] = []
    for operation in enabled:
        weight = random.choice((1, 1, 3))
        weighted += [operation] * weight
    servers = system.servers or system.names
    if random.random() < FEWER_SERVERS_CHANCE:
        servers = subset(random, servers)
    return replace(system, operations=weighted, servers=servers)


def plan_trial(random: Random, system: System, size: Size, types: Sequence[FaultType]) -> Trial:
    """Generate a trial that has one fault of each of `types`."""
    background: list[FaultType] = []
    for kind in types:
        if kind.on_links and random.random() < BACKGROUND_CHANCE and kind not in background:
            background.append(kind)
    episodes = [kind for kind in types if kind not in background]
    windows = _windows(random, system, len(episodes), size.outage)
    faults = [kind.draw(random, system.names, window) for kind, window in zip(episodes, windows, strict=True)]
    fixed = protected(system, system.fixed_faults)
    faults = _within_max_dead(system, fixed, episodes, [protected(system, events) for events in faults])

    edges = [step.at for fault in faults for step in fault]
    end = _end_time(random, system, size.operations, edges)
    whole_trial = Window(system.warm_up, end, system.unit)
    faults += [kind.draw(random, system.names, whole_trial) for kind in background]

    if system.crashable is None:
        faults = [protected(system, _with_crash_points(random, system, events)) for events in faults]

    workload = _workload(random, system, size, edges, end)
    trial = Trial(
        n=system.nodes if isinstance(system.nodes, int) else None,
        seed=random.randrange(2**31),
        seconds=end,
        workload={**workload, **system.fixed_workload},
        latency=system.latency,
        settings=system.settings,
        settle=system.settling_time,
        audit=system.audit,
        declared=_declaration(system),
    )
    return with_resume_order(with_faults(trial, [fixed, *faults]))


def protected(system: System, events: Iterable[FaultEvent]) -> list[FaultEvent]:
    """Return a group of events whose crashes without a restart last, whatever the trial's other faults are."""
    return made_to_last(events) if system._infers_lasting_crashes else list(events)


def exceeds_max_dead(system: System, kind: FaultType, events: Iterable[FaultEvent], dead: Set[str]) -> bool:
    """Return whether a fault is a `CRASH_FOREVER` that cannot kill a further node."""
    return kind.events is CRASH_FOREVER.events and (len(dead) >= system.max_dead or doomed_nodes(events) <= dead)


def _within_max_dead(
    system: System, fixed: Sequence[FaultEvent], kinds: Sequence[FaultType], faults: Sequence[list[FaultEvent]]
) -> list[list[FaultEvent]]:
    """Leave out the faults of type `CRASH_FOREVER` for which the others leave no room."""
    drawn = list(zip(kinds, faults, strict=True))
    dead = doomed_nodes(fixed)
    dead.update(*(doomed_nodes(events) for kind, events in drawn if kind.events is not CRASH_FOREVER.events))
    kept = []
    for kind, events in drawn:
        if not exceeds_max_dead(system, kind, events, dead):
            kept.append(events)
            dead |= doomed_nodes(events)
    return kept


def _with_crash_points(random: Random, system: System, events: Iterable[FaultEvent]) -> Iterator[FaultEvent]:
    """Precede some crashes with a crash point, which the crash itself ends if no handler has reached it.

    Unlike a systematic crash point, this adds no fault and needs no earlier run. It therefore suits every type of
    fault, such as a crash without a restart, as well as lists of trials and real processes.
    """
    earliest: dict[str, Seconds] = {}  # A crash point must not precede its node's previous restart.
    for event in events:
        if isinstance(event.action, Restart):
            earliest[event.action.node] = event.at
        elif isinstance(event.action, Crash) and random.random() < CRASH_POINT_CHANCE:
            node = event.action.node
            lead = system.unit * log_uniform(random, *CRASH_POINT_LEAD)
            at = max(round(event.at - lead, 6), earliest.get(node, system.warm_up))
            if at < event.at:
                yield FaultEvent(at, "crash during", (node, ANY, random.choice(CRASH_POINT_EFFECTS)), event.fault)
        yield event


def _declaration(system: System) -> Declaration:
    # A lab's system is used even if it is invalid, so its lists may hold anything.
    kinds = {getattr(fault_type, "kind", None) or ANY_FAULT for fault_type in system.faults or ()}
    crashable = system.crashable_nodes
    if crashable:
        kinds.add(FaultKindName.CRASH_IN_HANDLER)
    return Declaration(tuple(sorted(map(str, kinds))), tuple(name for name in system.names if name in crashable))


def renumbered(events: Iterable[FaultEvent], offset: int) -> list[FaultEvent]:
    """Add an offset to the fault numbers of some events, so that they can join a schedule that has other faults."""
    return [event.with_number(offset + event.fault) for event in events]


def with_faults(trial: Trial, faults: Iterable[Sequence[FaultEvent]]) -> Trial:
    """Add groups of fault events to a trial, giving each fault an unused number."""
    steps = list(trial.faults.steps)
    for events in faults:
        first = 1 + max((step.fault for step in steps), default=0)
        steps += renumbered(events, first)
    steps.sort(key=lambda step: step.at)
    last_step = max((step.at for step in steps), default=0.0)
    end = max(trial.faults.seconds, last_step)
    schedule = FaultSchedule(tuple(steps), end)
    return replace(trial, faults=schedule, seconds=max(trial.seconds, end))


def calls_of(operation: Operation, turn: Turn, system: System, at: Seconds) -> list[Call]:
    """Generate the calls of an operation, the first of which is made no earlier than `at`."""
    steps = operation(turn)
    if not isinstance(steps, Sequence):
        steps = [steps]
    default_timeout = 4 * system.unit if system.timeout is None else system.timeout
    calls: list[Call] = []
    for step in steps:
        call = step if isinstance(step, Call) else Call(turn.node, step)
        timeout = default_timeout if call.timeout is None else call.timeout
        if isinstance(call, TimedCall):  # This keeps the fields of a subclass.
            calls.append(replace(call, timeout=timeout, at=at))
        else:
            calls.append(TimedCall(call.node, call.request, timeout, call.after, at))
    return calls


def _windows(random: Random, system: System, count: int, outage: float) -> list[Window]:
    """Lay out faults so that some overlap, some follow each other at once, and some are far apart."""
    longest = random.randrange(count or 1)
    windows: list[Window] = []
    for index in range(count):
        begin = round(_next_begin(random, system, windows), 6)
        duration = outage
        if index != longest:
            duration = min(system.max_outage, log_uniform(random, *USUAL_OUTAGE))
        end = round(begin + system.unit * duration, 6)
        windows.append(Window(begin, end, system.unit))
    return windows


def _next_begin(random: Random, system: System, earlier: Sequence[Window]) -> Seconds:
    """Draw the time at which a fault begins, given the windows of the earlier faults."""
    if not earlier:
        return system.warm_up + system.unit * log_uniform(random, 0.3, 8)
    reference = max(window.end for window in earlier)
    if random.random() < OVERLAP_CHANCE:
        reference = earlier[-1].begin
    gap = log_uniform(random, 0.01, 8)
    if random.random() < LONG_GAP_CHANCE:
        gap = random.uniform(1, 6)
    return reference + system.unit * gap


def _end_time(random: Random, system: System, operations: int, edges: Sequence[Seconds]) -> Seconds:
    """Draw a duration for the trial that leaves room for its operations and outlasts its faults."""
    stretch = max(1, operations / 8) ** 0.7  # This grows less than linearly, so that larger trials are also busier.
    after_operations = system.warm_up + system.unit * log_uniform(random, 1, 4) * stretch
    after_faults = max(edges, default=0) + system.unit * log_uniform(random, 0.5, 5)
    end: Seconds = max(after_operations, after_faults)
    return round(end, 6)


def _workload(
    random: Random, system: System, size: Size, edges: Sequence[Seconds], end: Seconds
) -> dict[str, list[Call]]:
    """Generate the calls of each client. `edges` holds the times at which faults begin or end."""
    if size.has_head_start and system.operations:
        early, later = head_start_sizes(random, system, size.operations)
        assignments = head_start_assignments(random, system, early, size.clients)
    else:
        early = 0
        later = size.operations
        assignments = _assignments(random, system, _client_names(random, size.clients))
    times = early * [system.warm_up] + _times(random, system, later, edges, end)
    workload: dict[str, list[Call]] = {}
    for number, at in enumerate(times, start=1):
        client, server, operation = next(assignments)
        calls = workload.setdefault(client, [])
        turn = Turn(client, server, number, tuple(calls))
        calls += calls_of(operation, turn, system, at)
    return workload


def _assignments(random: Random, system: System, clients: Sequence[str]) -> Iterator[Assignment]:
    """Yield operations that are spread evenly over the clients and the servers."""
    while True:
        yield random.choice(clients), random.choice(system.servers or system.names), random.choice(system.operations)


def _times(random: Random, system: System, count: int, edges: Sequence[Seconds], end: Seconds) -> list[Seconds]:
    """Choose the times of operations: in bursts, just before or after a fault begins or ends, or anywhere."""
    burst_chance = random.choice(BURST_CHANCES)
    if not system.operations:
        return []
    times: list[Seconds] = []
    for _ in range(count):
        offset = system.unit * log_uniform(random, 0.005, 4)
        if times and random.random() < burst_chance:
            at = times[-1] + random.choice((0, offset / 10, offset))
        elif edges and random.random() < NEAR_FAULT_CHANCE:
            at = random.choice(edges) + random.choice((-offset, offset))
        else:
            at = random.uniform(system.warm_up, end)
        at = min(end, max(system.warm_up, at))
        times.append(round(at, 6))
    return sorted(times)


def is_generated_client(name: str) -> bool:
    """Return whether a generated trial can have a client with this name."""
    return name in NAMES or re.fullmatch(r"c[1-9]\d*", name) is not None


def _client_names(random: Random, count: int) -> Sequence[str]:
    if count > len(NAMES):
        return [f"c{number}" for number in range(1, count + 1)]
    if random.random() < PLAIN_NAMES_CHANCE:
        return NAMES[:count]
    return PREFIX_NAMES[:count]
