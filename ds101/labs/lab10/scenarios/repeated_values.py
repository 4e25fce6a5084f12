"""Trials in which the writes repeat a few values, so that replicas hold equal values with different tags."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from itertools import combinations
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

# An interrupted write has time for only one message over a link with this delay. Its round therefore ends in phase 2,
# even if the store waits for a timer before it sends its messages.
SLOW_HOP = 12 * HOP

INTERRUPTED_WRITE_CHANCE = 0.9  # A further write is in phase 2 when a round of writes ends.
RESTART_CHANCE = 0.8  # Its node then restarts. Otherwise, a store that retransmits would soon complete the write.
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
    end = 0.0  # The end of the latest round.

    def connect(majority: Sequence[str], seconds: float = ROUND) -> float:
        """Add a round in which only this majority is connected, and return the time at which it begins."""
        nonlocal end
        begin, end = end, round(end + seconds, 6)
        minority = [node for node in nodes if node not in majority]
        faults.extend(begin_and_end(begin, end, "partition", list(majority), minority, number=len(faults)))
        return begin

    def call(client: str, node: str, request: Read | Write, at: float) -> None:
        workload[client].append(TimedCall(node, request, CLIENT_TIMEOUT, at=round(at, 6)))

    def interrupt(client: str, node: str, write: Write) -> None:
        begin = round(end - 2 * SLOW_HOP, 6)
        call(client, node, write, begin)
        slow_link = node, ANY_NODE, ("delay", SLOW_HOP), ("one_way", True)
        faults.extend(begin_and_end(begin, end, "one link", *slow_link, number=len(faults)))
        if random.random() < RESTART_CHANCE:
            crash, restart = round(end - HOP, 6), round(end + HOP, 6)
            faults.extend(begin_and_end(crash, restart, "crash", node, number=len(faults)))

    for number in range(random.randint(3, 6)):
        writers, second, third = random.sample(majorities, 3)
        begin = connect(writers, ROUND + SLOW_HOP)
        for client in random.choice((["ada"], ["ada"], ["ada"], ["ada", "ada"], ["ada", "bob"])):
            write = Write(key, next_value(key))
            call(client, random.choice(writers), write, begin + 3 * HOP)
        if random.random() < INTERRUPTED_WRITE_CHANCE:
            write = Write(key, next_value(key))
            interrupt(f"w{number}", random.choice(writers), write)
        request = write if random.random() < RETRY_CHANCE else Read(key)
        call("ada", random.choice(second), request, connect(second) + 3 * HOP)
        call("ada", random.choice(third), Read(key), connect(third) + 3 * HOP)
    return System(nodes=len(nodes), unit=PERIOD, fixed_workload=workload, fixed_faults=faults)
