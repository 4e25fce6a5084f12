"""The systems from which trials with random faults are generated, for the simulation and for real processes.

The adversaries keep the links within a majority reliable. These trials add what they lack: loss, reordering, pauses,
one-way partitions, and values that are easy to mistake for a missing one.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from random import Random

from ds101.history import Call
from ds101.labs.lab14.given import SHARDS, CompareAndSet, Get, Move, Put, Request, groups_among, initial_owner
from ds101.labs.lab14.scenarios.model import (
    AUDITOR,
    COMPACTION_THRESHOLDS,
    UNIT,
    administrator_of,
    draw_grouped_nodes,
    grouped_nodes,
    keys_of,
    retried,
)
from ds101.trials import System, Turn
from ds101.trials import fault_types as faults
from ds101.trials.scales import similar_strings
from ds101.trials.system import node_names
from ds101.units import Seconds
from ds101.world.faults import ANY

LATENCY = (0.002, 0.008)
CLIENT_DEADLINE = 12 * UNIT  # Only the auditor has to get its replies, so the other clients give up sooner.
UNUSUAL_VALUE_CHANCE = 0.2
UNUSUAL_VALUES = ("", "", "None")
FAULTS = (
    *faults.CRASHES,
    faults.CRASH_BUSIEST,
    faults.ISOLATE_BUSIEST,
    faults.ISOLATE_BUSIEST,
    faults.PAUSE,
    *faults.PARTITIONS,
    *faults.UNRELIABLE_LINKS,
    faults.LOSS.between((ANY, ANY)),  # These two also affect the clients.
    faults.DUPLICATION.between((ANY, ANY)),
)


def one_group(random: Random) -> System:
    """A single group of three to five nodes."""
    names = node_names(random.choice((3, 3, 4, 5)))
    system = _system(random, names, similar_strings(random, max_count=3))
    return replace(system, nodes=len(names))


def several_groups(random: Random, names: Sequence[str] = ()) -> System:
    """Two or three groups, between which two shards move while clients use them."""
    names = names or draw_grouped_nodes(random)
    shards = random.sample(range(SHARDS), 2)
    system = _system(random, names, [key for shard in shards for key in keys_of(shard)[:2]])
    moves = {administrator_of(shard): _moves(random, shard, names) for shard in shards}
    return replace(system, settings={**system.settings, "names": tuple(names)}, fixed_workload=moves)


def one_group_of_processes(random: Random) -> System:
    """Three real processes."""
    system = _system(random, node_names(3), ["x", "y"])
    return _for_processes(replace(system, nodes=3))


def two_groups_of_processes(random: Random) -> System:
    """Six real processes."""
    return _for_processes(several_groups(random, grouped_nodes("ab")))


def _system(random: Random, names: Sequence[str], keys: Sequence[str]) -> System:
    timeout = UNIT * random.choice((0.05, 0.3, 1))  # With the shortest one, many retries overlap their originals.
    written: dict[str, list[str | None]] = {key: [None] for key in keys}

    def call(turn: Turn, request: Request) -> Call:
        return retried(request, turn.node, timeout=timeout, deadline=CLIENT_DEADLINE)

    def new_value(turn: Turn, key: str) -> str:
        value = f"v{turn.number}"
        if random.random() < UNUSUAL_VALUE_CHANCE:
            value = random.choice(UNUSUAL_VALUES)
        written[key].append(value)
        return value

    def put(turn: Turn) -> Call:
        key = random.choice(keys)
        return call(turn, Put(turn.client, _next_number(turn), key, new_value(turn, key)))

    def get(turn: Turn) -> Call:
        return call(turn, Get(turn.client, _next_number(turn), random.choice(keys)))

    def compare_and_set(turn: Turn) -> Call:
        key = random.choice(keys)
        latest = written[key][-1]
        expected = random.choice((latest, latest, None, "", random.choice(written[key])))
        return call(turn, CompareAndSet(turn.client, _next_number(turn), key, expected, new_value(turn, key)))

    def repeat(turn: Turn) -> Call:
        if not turn.earlier:
            return put(turn)
        return call(turn, turn.earlier[-1].request)

    audit: list[Request] = [Get(AUDITOR, number, key) for number, key in enumerate(keys, start=1)]
    audit.append(Put(AUDITOR, len(keys) + 1, keys[0], "last"))
    return System(
        nodes=names,
        unit=UNIT,
        settings={"MOST_ENTRIES": random.choice(COMPACTION_THRESHOLDS)},
        operations=[put, get, compare_and_set, repeat],
        max_clients=5,
        max_operations=28,
        faults=FAULTS,
        max_faults=4,
        max_outage=6,
        crashable=names,
        warm_up=UNIT,
        settle=UNIT / 10,
        audit={AUDITOR: [retried(request, random.choice(names), timeout=UNIT / 2) for request in audit]},
        latency=LATENCY,
    )


def _next_number(turn: Turn) -> int:
    return 1 + max((call.request.number for call in turn.earlier), default=0)


def _moves(random: Random, shard: int, names: Sequence[str]) -> list[Call]:
    """Draw the calls that move one shard several times."""
    calls: list[Call] = []
    owner = initial_owner(shard, names)
    at: Seconds = UNIT
    for number in range(1, random.randint(2, 4) + 1):
        owner = random.choice([group for group in groups_among(names) if group != owner])
        at = round(at + random.uniform(0, 3) * UNIT, 6)
        move = Move(administrator_of(shard), number, shard, owner)
        calls.append(retried(move, random.choice(names), at=at, timeout=UNIT / 3, deadline=CLIENT_DEADLINE))
    return calls


def _for_processes(system: System) -> System:
    """Scale a system down, so that a trial takes a few seconds even if the store never replies."""
    audit = [replace(call, deadline=CLIENT_DEADLINE) for call in system.audit[AUDITOR]]  # type: ignore[call-arg]
    return replace(
        system,
        unit=UNIT / 6,  # This brings the faults closer together.
        max_operations=12,
        faults=(faults.CRASH, faults.PAUSE, faults.PARTITION),
        max_faults=3,
        audit={AUDITOR: audit},
    )
