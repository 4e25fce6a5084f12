"""Trials in which the writes repeat a few values, so that replicas hold equal values with different tags."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from itertools import combinations, count
from random import Random

from ds101.history import Call
from ds101.labs.lab10.given import PERIOD, Read, Write
from ds101.labs.lab10.scenarios.systems import CLIENT_TIMEOUT, HOP, ROUND
from ds101.trials import System
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.scales import repeating_values, similar_strings
from ds101.trials.system import node_names
from ds101.trials.trial import TimedCall
from ds101.world.faults import ANY_NODE

INTERRUPTED_WRITE_CHANCE = 0.9  # A further write is in phase 2 when a round of writes ends.
# The time from that write to the end of the round, in hops. A store that batches its messages needs the longer range.
LEAD_TIMES = ((2.8, 3.6), (2.8, 3.6), (2.8, 3.6), (3.6, 10.0))
RETRY_CHANCE = 0.25  # The first of the other majorities receives the latest write again, instead of a read.


def audited_writes(random: Random) -> System:
    """Rounds of writes through one bare majority, each followed by reads through two others.

    A stale read shows only until its value is written again, so a round has few writes. Each majority of three nodes
    has just one node in common with the next, which makes that size the most productive.
    """
    nodes = node_names(random.choices((3, 4, 5), weights=(10, 1, 1))[0])
    majorities = list(combinations(nodes, len(nodes) // 2 + 1))
    key = similar_strings(random)[0]
    next_value = repeating_values(random)
    faults = [FaultEvent(0.0, "one link", (ANY_NODE, ANY_NODE, ("delay", HOP)))]
    workload = defaultdict[str, list[Call]](list)
    rounds = count()

    def connect(majority: Sequence[str]) -> float:
        """Add a round in which only this majority is connected, and return the time at which it begins."""
        begin = round(next(rounds) * ROUND, 6)
        end = round(begin + ROUND, 6)
        minority = [node for node in nodes if node not in majority]
        faults.extend(begin_and_end(begin, end, "partition", list(majority), minority, number=len(faults)))
        return begin

    def call(client: str, majority: Sequence[str], request: Read | Write, at: float) -> None:
        workload[client].append(TimedCall(random.choice(majority), request, CLIENT_TIMEOUT, at=round(at, 6)))

    for number in range(random.randint(3, 6)):
        writers, second, third = random.sample(majorities, 3)
        begin = connect(writers)
        for client in random.choice((["ada"], ["ada"], ["ada"], ["ada", "ada"], ["ada", "bob"])):
            write = Write(key, next_value(key))
            call(client, writers, write, begin + 3 * HOP)
        if random.random() < INTERRUPTED_WRITE_CHANCE:
            write = Write(key, next_value(key))
            lead_time = random.uniform(*random.choice(LEAD_TIMES)) * HOP
            call(f"w{number}", writers, write, begin + ROUND - lead_time)
        request = write if random.random() < RETRY_CHANCE else Read(key)
        call("ada", second, request, connect(second) + 3 * HOP)
        call("ada", third, Read(key), connect(third) + 3 * HOP)
    return System(nodes=len(nodes), unit=PERIOD, fixed_workload=workload, fixed_faults=faults)
