"""A fixed source of fault schedules for tests and benchmarks. The schedule that a seed produces must not change.

`draw_faults` takes a list of fault kinds, and generates one fault for each entry:

>>> schedule = draw_faults(Random(4), ("n1", "n2", "n3"), 2.0, [kill, cut])
>>> for step in schedule.steps:
...     print(step)
0.49 s  crash n1
0.77 s  partition ['n1'] | ['n2', 'n3']
0.93 s  heal
1.09 s  restart n1

Every fault ends within its schedule, so liveness can be checked afterward.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import combinations
from random import Random

from ds101.trials.fault_actions import Outage, Recovery
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.units import Seconds

OUTAGE = 0.05  # Seconds that each node is down during a rolling restart.


# Fault kinds. Each takes a random generator, the node names and the length of the schedule, and yields events.


FaultKind = Callable[[Random, Sequence[str], Seconds], Iterator[FaultEvent]]


def cut(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Partition the nodes into two sides that cannot reach each other."""
    return begin_and_end(*random_interval(random, seconds), "partition", *_sides(random, nodes))


def one_way_cut(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Partition the nodes so that one side cannot send to the other, but still receives from it."""
    return begin_and_end(*random_interval(random, seconds), "one-way partition", *_sides(random, nodes))


def cut_either_way(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Partition the nodes, in only one direction with probability 1/4."""
    begin, end = random_interval(random, seconds)
    if len(nodes) > 1:
        sides = _sides(random, nodes)
        yield from begin_and_end(begin, end, "partition" if random.random() < 0.75 else "one-way partition", *sides)


def flapping(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Partition and heal the network repeatedly, with new sides each time."""
    at, end = random_interval(random, seconds)
    while at < end:
        verb = random.choice(["partition", "one-way partition"])
        sides = _sides(random, nodes)
        duration = random.uniform(0.02, 0.15)
        yield from begin_and_end(at, min(at + duration, end), verb, *sides)
        at += duration + random.uniform(0.01, 0.1)


def kill(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Crash one node, and restart it later."""
    node = random.choice(nodes)
    return begin_and_end(*random_interval(random, seconds), "crash", node)


def stop(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Pause one node, and resume it later."""
    node = random.choice(nodes)
    return begin_and_end(*random_interval(random, seconds), "pause", node)


def rolling_restart(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Crash and restart each node in turn."""
    at = random.uniform(0.2, 0.5) * seconds
    for number, node in enumerate(random.sample(nodes, len(nodes)), start=1):
        yield from begin_and_end(at, at + OUTAGE, "crash", node, number=number)
        at += OUTAGE + random.uniform(0.0, 0.05)


def bad_links(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Make some of the links between nodes lose, duplicate, delay and reorder messages."""
    begin, end = random_interval(random, seconds)
    pairs = list(combinations(nodes, 2))
    for number, pair in enumerate(random.sample(pairs, len(pairs) * 2 // 3 or len(pairs)), start=1):
        effects = (
            ("jitter", round(random.uniform(0, 0.01), 4)),
            ("loss", random.choice([0.0, 0.0, 0.3])),
            ("duplicate", random.choice([0.0, 0.5])),
            ("reorder", random.choice([0.0, 0.3])),
        )
        yield from begin_and_end(begin, end, "one link", *pair, *effects, number=number)


def noise(random: Random, nodes: Sequence[str], seconds: Seconds) -> Iterator[FaultEvent]:
    """Make every link, including those to clients, occasionally lose, duplicate, delay and reorder messages."""
    begin, end = random_interval(random, seconds)
    effects = (
        ("jitter", round(random.uniform(0, 0.02), 4)),
        ("loss", round(random.uniform(0, 0.3), 2)),
        ("duplicate", round(random.uniform(0, 0.2), 2)),
        ("reorder", round(random.uniform(0, 0.2), 2)),
    )
    return begin_and_end(begin, end, "link", *effects)


KINDS: tuple[FaultKind, ...] = (cut, one_way_cut, flapping, kill, rolling_restart, bad_links)


# Generating schedules


def draw_faults(
    random: Random, nodes: Sequence[str], seconds: Seconds, kinds: Iterable[FaultKind], down: int | None = None
) -> FaultSchedule:
    """Generate a schedule from a list of fault kinds, and give each fault a unique number.

    Args:
        random: The source of randomness.
        nodes: The names of the nodes.
        seconds: The length of the schedule.
        kinds: The fault kinds to generate. List a kind several times to get several such faults.
        down: The maximum number of nodes that may be crashed or paused at once, or None for no limit. A fault that
            would exceed it is left out.

    Returns:
        The schedule, with its events in time order.
    """
    steps: list[FaultEvent] = []
    last = 0
    for kind in kinds:
        drawn = list(kind(random, nodes, seconds))
        for number in sorted({step.fault for step in drawn}):
            last += 1
            fault = [replace(event, fault=last) for event in drawn if event.fault == number]
            if _within_down_limit([*steps, *fault], len(nodes) if down is None else down):
                steps += fault
    return FaultSchedule(tuple(sorted(steps, key=lambda step: (step.at, step.fault))), seconds)


@dataclass(frozen=True)
class FaultBudget:
    """The number of faults of each kind in a schedule. At most `down` nodes are crashed or paused at once."""

    crashes: int = 2
    pauses: int = 1
    partitions: int = 2
    links: int = 1
    down: int = 1


def draw_fault_schedule(
    nodes: Sequence[str], seed: int, seconds: Seconds, budget: FaultBudget | None = None
) -> FaultSchedule:
    """Generate a schedule of crashes, pauses, partitions and lossy links from a seed.

    Args:
        nodes: The names of the nodes.
        seed: The seed, which determines the schedule.
        seconds: The length of the schedule.
        budget: The maximum number of faults of each kind. The default is `FaultBudget()`.

    Returns:
        The schedule.
    """
    # Changing this string would change the schedule that every existing seed produces.
    random = Random(f"bad day {seed}")
    budget = budget or FaultBudget()
    cuts = [cut_either_way] * budget.partitions
    noises = [noise] * budget.links
    kinds = [*[kill] * budget.crashes, *[stop] * budget.pauses, *cuts, *noises]
    return draw_faults(random, nodes, seconds, kinds, budget.down)


def random_interval(random: Random, seconds: Seconds) -> tuple[Seconds, Seconds]:
    """Return random start and end times for a fault, within a schedule of this length."""
    begin = random.uniform(0, 0.8 * seconds)
    return begin, min(begin + random.uniform(0.05, 0.4) * seconds, seconds)


def _sides(random: Random, nodes: Sequence[str]) -> tuple[list[str], list[str]]:
    shuffled = sorted(nodes, key=lambda _: random.random())
    size = random.randrange(1, len(nodes))
    return sorted(shuffled[:size]), sorted(shuffled[size:])


def _within_down_limit(steps: Sequence[FaultEvent], max_down: int) -> bool:
    """Return whether at most `max_down` nodes are ever down at once, and no two faults overlap on one node."""
    down: dict[str, int] = {}
    for step in sorted(steps, key=lambda step: (step.at, step.fault)):
        if isinstance(step.action, Outage):
            if step.action.node in down or len(down) == max_down:
                return False
            down[step.action.node] = step.fault
        elif isinstance(step.action, Recovery):
            down.pop(step.action.node, None)
    return True
