"""Trials in which a follower needs a snapshot, but the network loses it or a crash interrupts its installation."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from random import Random

from ds101.history import Call
from ds101.labs.lab13.given import InstallSnapshot, Request
from ds101.labs.lab13.harness.forced_election import ExpireElectionTimer
from ds101.labs.lab13.harness.nodes import FAST
from ds101.labs.lab13.scenarios.systems import AUDITOR, INSPECTOR, RECOVERY_TIMEOUTS
from ds101.labs.numbered_requests import AGAIN, NEXT
from ds101.trials import Trial
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.planning import with_faults
from ds101.trials.system import node_names
from ds101.units import Seconds
from ds101.world.faults import ANY_NODE

LOST_SNAPSHOT_TRIALS = 4
MAX_EFFECTS = 5  # An installation is interrupted after each number of storage writes and sends up to this one.
UNIT = FAST.max_timeout
LATENCY = (FAST.heartbeat / 5, FAST.heartbeat / 3)


def _at_each(nodes: Sequence[str], request: Request) -> list[Call]:
    first, *rest = nodes
    retry = replace(request, number=AGAIN)
    return [Call(first, request, 2 * UNIT), *(Call(node, retry, 2 * UNIT) for node in rest)]


def _writes(nodes: Sequence[str], keys: Sequence[str]) -> tuple[list[Call], Seconds]:
    """Return one write per key, starting after the first election, and a time by which they have usually ended."""
    writes: list[Call] = []
    for number, key in enumerate(keys):
        writes += _at_each(nodes, Request("ada", NEXT, key, f"v{number}"))
    writes[0] = replace(writes[0], after=3 * UNIT)
    return writes, 3 * UNIT + 1.5 * len(writes) * FAST.heartbeat


def lost_snapshot_trials(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which a follower is down during some compactions, and then misses a few more snapshots.

    A new term or another compaction would make the leader start over. The follower therefore crashes, because it would
    raise its term in a partition, and the writes end before it returns.
    """
    for _ in range(size * LOST_SNAPSHOT_TRIALS):
        names = node_names(3)
        lagging, *running = random.sample(names, len(names))
        writes, back = _writes(running, ["x"] * random.randint(5, 10))
        outages = [list(begin_and_end(0.0, back, "crash", lagging))]
        if lost := random.choice((0, 1, 2)):
            for node in running:
                drop = InstallSnapshot.__name__, node, ANY_NODE, lost
                outages.append(list(begin_and_end(back, back + UNIT, "drop", *drop)))
        trial = Trial(
            n=len(names),
            seed=random.randrange(2**31),
            seconds=0.0,
            workload={"ada": writes},
            latency=LATENCY,
            settings=FAST.settings(random.choice((1, 2))),
            settle=(RECOVERY_TIMEOUTS + 1) * UNIT,
            audit={AUDITOR: _at_each(names, Request(AUDITOR, NEXT, "x"))},
        )
        yield with_faults(trial, outages)


def interrupted_snapshot_trials(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which a follower crashes while it installs a snapshot, and then leads and serves every key.

    In random trials, a later write or snapshot usually repairs the follower's state before anything reads it.
    """
    for effects in [*range(1, MAX_EFFECTS + 1)] * size:
        names = node_names(3)
        lagging, *running = random.sample(names, len(names))
        keys = [f"k{number}" for number in range(random.randint(5, 7))]
        writes, back = _writes(running, keys)
        armed = back + LATENCY[0] / 2  # No message can have arrived yet.
        outages = [
            list(begin_and_end(0.0, back, "crash", lagging)),
            list(begin_and_end(armed, back + UNIT, "crash during", lagging, InstallSnapshot.__name__, effects)),
        ]
        reads = [Call(lagging, Request(INSPECTOR, NEXT, key), UNIT) for key in keys]
        reads[0] = replace(reads[0], after=FAST.heartbeat)
        trial = Trial(
            n=len(names),
            seed=random.randrange(2**31),
            seconds=0.0,
            workload={"ada": writes},
            latency=LATENCY,
            settings=FAST.settings(random.choice((1, 2)), inspected=True),
            settle=2 * UNIT,
            audit={INSPECTOR: [Call(lagging, ExpireElectionTimer(), UNIT), *reads]},
        )
        yield with_faults(trial, outages)
