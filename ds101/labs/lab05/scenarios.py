"""The operations, value domains and permitted faults of each task."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from random import Random

from ds101.history import Call
from ds101.labs.lab05.given import Say
from ds101.labs.lab05.harness import Sort, Work, Write
from ds101.labs.lab_system import LabSystem
from ds101.trials import FullTrials, Trial, Turn
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import (
    DELAY,
    DUPLICATION,
    REORDERING,
    STALE_MESSAGES_WITHOUT_LOSS,
    FaultType,
    Window,
    link_fault,
)
from ds101.trials.scales import log_int, log_uniform, similar_strings
from ds101.trials.shrinking.reductions import with_smaller_field
from ds101.trials.system import node_names
from ds101.trials.trial import TimedCall
from ds101.world.faults import ANY_NODE

UNIT = 0.01  # seconds
REAL_UNIT = 0.02  # seconds
CLIENT_TIMEOUT = 5.0  # seconds
MAX_SKEW = 300.0  # seconds
MAX_BATCHING = 0.1  # The longest time for which a solution may hold a post back, in seconds.
MAX_POSTS = 150  # A correct solution may deliver a whole hold-back queue recursively, so this must stay modest.
# Counters pass these values during a trial. A correct clock may catch up one step at a time, which rules out 2**32.
BOUNDARIES = (10, 10, 100, 2**8, 1000, 2**16, 10**6)
UNUSUAL_POSTS = ("", " yes ", "n1: yes", "yes\nno", "yes " * 70)
LONG_DELAY = 100.0  # seconds. Periodic timers would make a much longer trial too expensive.

BURST_CHANCE = 0.15  # A node may have many local events in a row instead of one.
UNUSUAL_POSTS_CHANCE = 0.2  # A chat may use `UNUSUAL_POSTS`.

# Messages are delayed for a long time, while those that are sent after the fault overtake them.
STRAGGLERS = link_fault(
    lambda random, window: {
        "delay": (0.0, window.unit * log_uniform(random, 0.3, 40)),
        "reorder": 1.0,
        "duplicate": random.choice((0.0, 0.0, 0.5, 1.0)),
    }
)


def _nodes(random: Random, n: int) -> LabSystem:
    return LabSystem(
        nodes=n or random.choices((1, 2, 3), weights=(1, 4, 15))[0],
        unit=UNIT,
        timeout=CLIENT_TIMEOUT,
        faults=(STRAGGLERS, STRAGGLERS, DUPLICATION, REORDERING, DELAY, STALE_MESSAGES_WITHOUT_LOSS),
        max_faults=5,
        max_outage=20,
        max_clients=8,
        settle=MAX_BATCHING,
    )


def _skews(random: Random, system: LabSystem) -> list[FaultEvent]:
    offsets = {node: round(random.uniform(-MAX_SKEW, MAX_SKEW), 1) for node in system.names}
    return [FaultEvent(0.0, "skew", (node, ("offset", offset))) for node, offset in offsets.items()]


def _head_starts(random: Random, boundaries: tuple[int, ...]) -> list[int]:
    """Draw the initial value of each counter, which is either zero or just below a boundary."""
    head_start_chance = random.choice((0, 0.5, 1))
    boundary = random.choice(boundaries)
    starts = []
    for _ in range(3):
        if random.random() < head_start_chance:
            starts.append(boundary - random.randint(1, 6))
        else:
            starts.append(0)
    return starts


def _event_nodes(random: Random, n: int, max_burst: int) -> LabSystem:
    """Nodes that send each other messages and have local events, sometimes many in a row."""
    system = _nodes(random, n)

    def write(turn: Turn) -> Write | Work:
        peers = [node for node in system.names if node != turn.node]
        if not peers:
            return Work()
        return Write(random.choice(peers))

    def work(_: Turn) -> Work:
        if random.random() < BURST_CHANCE:
            return Work(log_int(random, 1, max_burst))
        return Work(1)

    return replace(system, operations=[write, write, work])


def clocks(random: Random, n: int = 0) -> LabSystem:
    """Nodes with the student's clock, some of whose peers have already counted far ahead."""
    system = _event_nodes(random, n, max_burst=1100)
    head_starts = _head_starts(random, BOUNDARIES)
    head_starts[random.randrange(len(system.names))] = 0  # At least one node must use the student's clock.
    return replace(system, settings={"HEAD_STARTS": tuple(head_starts)}, max_operations=100)


def comparisons(random: Random, n: int = 0) -> LabSystem:
    """Nodes that compare small and very large vectors."""
    head_starts = tuple(_head_starts(random, (*BOUNDARIES, 2**32, 2**53)))
    system = _event_nodes(random, n, max_burst=12)
    return replace(system, settings={"HEAD_STARTS": head_starts}, max_operations=30)


def logs(random: Random, n: int = 0) -> LabSystem:
    """Nodes that sort their logs. Their wall clocks may agree exactly, be minutes apart, stop, or move backward."""
    system = _event_nodes(random, n, max_burst=120)
    skew = random.choice((0, 0, 0.01, 5, MAX_SKEW))
    steps = random.choices((0.0, 0.001, 0.001, 1.0, -0.001), k=2)
    wall_clocks = []
    for _ in range(3):
        start = round(1000 + random.uniform(-skew, skew), 4)
        wall_clocks.append((start, random.choice(steps)))
    head_starts = _head_starts(random, BOUNDARIES[:5])
    return replace(
        system,
        settings={"HEAD_STARTS": tuple(head_starts), "WALL_CLOCKS": tuple(wall_clocks)},
        operations=[*system.operations, lambda _: Sort()],
        max_operations=50,
        audit={"auditor": [Call(node, Sort(), CLIENT_TIMEOUT) for node in system.names]},
    )


def far_ahead(random: Random, system: LabSystem) -> LabSystem:
    """Let one of a system's three counters begin just below the largest timestamp that the lab allows."""
    head_starts = random.sample((0, 0, max(BOUNDARIES) - 2), 3)
    return replace(system, settings={**system.settings, "HEAD_STARTS": tuple(head_starts)}, max_operations=30)


def chats(random: Random, n: int = 0) -> LabSystem:
    """Chat nodes whose posts have unique strings, or strings that repeat and are easy to confuse."""
    system = _nodes(random, n)
    strings = similar_strings(random)
    posts = [
        lambda turn: Say(f"post {turn.number}"),
        lambda _: Say(random.choice(strings)),
    ]
    if random.random() < UNUSUAL_POSTS_CHANCE:
        posts.append(lambda _: Say(random.choice(UNUSUAL_POSTS)))
    operations = random.sample(posts, random.randint(1, len(posts)))
    return replace(system, operations=operations, max_operations=60, fixed_faults=_skews(random, system))


def _clock_corrections(random: Random, nodes: Sequence[str], window: Window) -> Iterator[FaultEvent]:
    """Set a wall clock forward or backward, and do so again at the end of the window."""
    node = random.choice(nodes)
    for number, at in enumerate((window.begin, window.end)):
        offset = random.choice((-1, 1)) * log_uniform(random, window.unit, MAX_SKEW)
        yield FaultEvent(at, "skew", (node, ("offset", offset)), number)


def chats_with_clock_corrections(random: Random) -> LabSystem:
    """Chat nodes whose wall clocks may agree at first, and jump while the chat is in progress."""
    system = chats(random)
    return replace(
        system,
        faults=(*system.faults, *[FaultType(_clock_corrections)] * 4),
        fixed_faults=random.choice(((), system.fixed_faults)),
        max_operations=30,
    )


def slow_chats(random: Random) -> LabSystem:
    """Chat nodes whose messages take up to several minutes, which outlasts any plausible timeout."""
    return replace(chats(random, n=3), unit=3.0, max_operations=12, max_outage=5)


def backlogs(random: Random) -> LabSystem:
    """A long chat whose last post reaches one node first, and whose first post reaches it last.

    Meanwhile, another node gets duplicates of old posts.
    """
    author, bystander, receiver = random.sample(node_names(3), 3)

    def delayed(sender: str, until: float, delay: float, number: int) -> Iterator[FaultEvent]:
        yield from begin_and_end(
            0.0, until, "one link", sender, receiver, ("delay", delay), ("reorder", 1.0), number=number
        )

    first_sent = MAX_BATCHING + UNIT  # By this time, even a solution that batches its posts has sent the first one.
    last_written = 60 * UNIT
    backlog_delay = last_written + 2 * first_sent
    system = _nodes(random, 3)
    return replace(
        system,
        operations=[lambda turn: Say(f"post {turn.number}")],
        servers=[author, bystander] * 4 + [receiver],
        max_operations=MAX_POSTS - 2,
        faults=(),
        warm_up=first_sent + UNIT,
        fixed_workload={
            "first": [Call(author, Say("post 0"), CLIENT_TIMEOUT)],
            "last": [Call(author, Say("last post"), CLIENT_TIMEOUT, after=last_written)],
        },
        fixed_faults=[
            *delayed(author, first_sent, backlog_delay, number=1),  # The delays of overlapping faults add up.
            *delayed(author, last_written, backlog_delay, number=2),
            *delayed(bystander, last_written, backlog_delay, number=3),
            FaultEvent(0.0, "stale", (author, bystander, ("stale", 1.0)), 4),
        ],
    )


def _scattered(system: LabSystem, ends: Sequence[str], max_delay: float) -> LabSystem:
    """Let two copies of each message of a link's first second arrive, each after a delay of its own."""
    link = (*ends, ("delay", (0.0, max_delay)), ("reorder", 1.0), ("duplicate", 1.0))
    faults = [*system.fixed_faults, *begin_and_end(0.0, 1.0, "one link", *link, number=5)]
    return replace(system, faults=(), fixed_faults=faults)


def _dialogues(random: Random) -> LabSystem:
    """A backlog in which only the first post is delayed, so that it certainly arrives last."""
    system = backlogs(random)
    return replace(system, fixed_faults=system.fixed_faults[:2])


def _monologues(random: Random) -> LabSystem:
    """A backlog with one author. The latency is constant, so two clients post each text at the same instant."""
    system = _dialogues(random)
    strings = random.choices((*UNUSUAL_POSTS, "oui, ça va"), k=system.max_operations // 2)
    calls = [TimedCall(system.servers[0], Say(text), CLIENT_TIMEOUT, at=system.warm_up) for text in strings]
    workload = {**system.fixed_workload, "ada": calls, "bob": calls}
    system = replace(system, operations=(), fixed_workload=workload, latency=(0.0005, 0.0005))
    return _scattered(system, system.servers[:2], 30 * UNIT)  # The link between the author and the bystander.


def _late_chats(random: Random) -> LabSystem:
    return _scattered(replace(chats(random, n=3), max_operations=20), (ANY_NODE, ANY_NODE), LONG_DELAY)


def extreme_chats(random: Random, size: int) -> Iterator[Trial]:
    """Yield two brief chats with long queues, and one with long delays, which a solution's heartbeats may overflow."""
    for system in _monologues, _dialogues, _late_chats:
        yield from FullTrials(system)(random, size)


def for_processes(random: Random, system: LabSystem) -> LabSystem:
    """Scale a system down to about a second of real time, with real wall clocks and the student's clock everywhere."""
    unreliable = (ANY_NODE, ANY_NODE, ("jitter", REAL_UNIT / 2), ("duplicate", 0.2), ("reorder", 0.4))
    return replace(
        system,
        unit=REAL_UNIT,
        settings={},
        max_operations=20,
        faults=(),
        fixed_faults=[*_skews(random, system), FaultEvent(0.0, "one link", unreliable, 1)],
        settle=15 * REAL_UNIT,
    )


def smaller_counts(trial: Trial) -> Iterator[Trial]:
    """Yield trials in which a counter starts lower, or a burst of local events is shorter."""
    settings = dict(trial.settings)
    starts = settings.get("HEAD_STARTS", ())
    candidates = [0, *(boundary - 1 for boundary in sorted(set(BOUNDARIES)))]
    for index, start in enumerate(starts):
        for lower in candidates:
            if lower < start:
                lowered = {**settings, "HEAD_STARTS": (*starts[:index], lower, *starts[index + 1 :])}
                yield replace(trial, settings=tuple(lowered.items()))
    yield from with_smaller_field(trial, Work, "count", (1, 2, 10, 100))
