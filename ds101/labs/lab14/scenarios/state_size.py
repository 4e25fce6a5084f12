"""The trials that look at the nodes' state: whether it grows with each request, and whether it keeps a moved shard."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from random import Random

from ds101.history import Call
from ds101.labs.lab14.given import CompareAndSet, Get, Move, Put, Replica, Request, groups_among
from ds101.labs.lab14.harness.nodes import SearchState
from ds101.labs.lab14.scenarios.model import UNIT, administrator_of, grouped_nodes, keys_of, retried
from ds101.labs.stages.student_nodes import Measure
from ds101.trials import Trial
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.trials.system import node_names
from ds101.units import Seconds
from ds101.world.faults import ANY_NODE

SETTINGS = {"MOST_ENTRIES": Replica.MOST_ENTRIES, "inspected": True}
LATENCY = (0.001, 0.002)
WINDOW = 100  # A node has to compact its state at least once in this many requests.
MEASUREMENT_INTERVAL = 11  # In requests. This does not divide the usual number of requests between two compactions.

MOVED_SHARD, KEPT_SHARD = 0, 2  # Group a begins with both.
SECRET = "moved value"  # No reply contains such a value before the search, so no cached reply can.
MOVE_AT: Seconds = 3.0
FAULTS_END_AT: Seconds = 5.0
DELETION_TIME: Seconds = 10.0


def growth_trials(random: Random, _size: int) -> Iterator[Trial]:
    """Yield trials in which two clients use two keys, and the nodes report their size early and late.

    The first trial is short, because a log that is never compacted makes the second one slow. In it, n3 is down.
    """
    crash = FaultEvent(0.0, "crash", ("n3",))
    for total, running, events in ((4 * WINDOW, 2, (crash,)), (10 * WINDOW, 3, ())):
        yield Trial(
            n=3,
            seed=random.randrange(2**31),
            workload={"c1": _growth_calls(total, node_names(running))},
            latency=LATENCY,
            faults=FaultSchedule(events, 0.0),
            settings=SETTINGS,
        )


def _growth_calls(total: int, running: Sequence[str]) -> list[Call]:
    calls: list[Call] = []
    for number in range(1, total + 1):
        calls.append(retried(_ordinary_request(number, ("x", "y")), "n1"))
        if number % 10 == 3:  # The reply was lost.
            calls.append(calls[-1])
        is_in_window = number <= WINDOW or number > total - WINDOW
        if is_in_window and number % MEASUREMENT_INTERVAL == 0:
            calls += [Call(node, Measure(), 1.0) for node in running]
    return calls


def _ordinary_request(number: int, keys: Sequence[str]) -> Request:
    """Return one request of a steady mix. All values have the same length, so the data itself never grows."""
    client = ("ada", "bob")[number % 2]
    key = keys[number % 2]
    if number % 5 == 0:
        return Get(client, number, key)
    if number % 5 == 3:
        return CompareAndSet(client, number, key, f"{number - 2:05}", f"{number:05}")
    return Put(client, number, key, f"{number:05}")


def deletion_trials(random: Random, _size: int) -> Iterator[Trial]:
    """Yield trials in which group a gives a shard away during a fault, and is later searched for its values."""
    names = grouped_nodes("ab")
    source, target = groups_among(names).values()
    during_move = round(MOVE_AT + random.uniform(0.004, 0.012), 6)
    blackout = [
        event
        for number, node in enumerate(source)
        for event in begin_and_end(during_move, FAULTS_END_AT, "crash", node, number=number)
    ]
    absent = random.choice(source)
    # A report shows no run for this check, so it describes the fault in these words.
    faults = {
        # The administrator hears that the shard has arrived, and so stops retrying.
        "while the messages from b to a were lost": begin_and_end(
            MOVE_AT, FAULTS_END_AT, "one-way partition", target, source
        ),
        f"while {absent} was down": begin_and_end(MOVE_AT - UNIT, FAULTS_END_AT, "crash", absent),
        "while the network lost some messages": begin_and_end(
            MOVE_AT, FAULTS_END_AT, "one link", ANY_NODE, ANY_NODE, ("loss", 0.3)
        ),
        "in a move during which all of a crashed": blackout,
    }
    for description, events in faults.items():
        yield Trial(
            n=None,
            seed=random.randrange(2**31),
            workload={"c1": _deletion_calls(source)},
            latency=LATENCY,
            faults=FaultSchedule(tuple(sorted(events, key=lambda event: event.at)), FAULTS_END_AT),
            settings={**SETTINGS, "names": names, "fault": description},
        )


def _deletion_calls(source: Sequence[str]) -> list[Call]:
    keys = keys_of(MOVED_SHARD)
    writes = [Put("ada", number, key, f"{SECRET} {number}") for number, key in enumerate(keys, start=1)]
    calls: list[Call] = [retried(write, source[0]) for write in writes]
    move = Move(administrator_of(MOVED_SHARD), 1, MOVED_SHARD, "b")
    calls.append(retried(move, source[0], at=MOVE_AT, timeout=UNIT / 4))
    # The values may remain in a log until further requests cause its compaction.
    kept_key = keys_of(KEPT_SHARD)[0]
    later_writes = [Put("ada", len(keys) + number, kept_key, "kept") for number in range(1, WINDOW + 2)]
    after_faults, after_wait, *others = (retried(write, source[0]) for write in later_writes)
    calls.append(replace(after_faults, at=FAULTS_END_AT))
    calls.append(replace(after_wait, after=DELETION_TIME))
    calls += others
    calls += [Call(node, SearchState(SECRET), 1.0, after=UNIT) for node in source]
    return calls + [retried(Get("bob", number, key), source[0]) for number, key in enumerate(keys, start=1)]
