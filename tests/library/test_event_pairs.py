"""Pairing each fault with its end, and each send with its delivery or drop."""

from math import inf
from random import Random
from typing import Any

import pytest

from ds101.event import Event
from ds101.event_pairs import fault_intervals, messages
from ds101.live.trace_columns import tape
from ds101.trace import Trace

NODES = ("n1", "n2", "n3")


def events_from(*lines: str) -> list[Event]:
    """Build one event a second from lines such as "crash n1", "heal p1" or "deliver 0", where 0 is a send's index."""
    events = []
    for index, line in enumerate(lines):
        kind, _, subject = line.partition(" ")
        node = ""
        cause = None
        body: dict[str, Any] = {}
        if subject in NODES:
            node = subject
        elif subject.isdigit():
            cause = subject
        elif subject:
            body["fault"] = subject
        if kind == "partition":
            body["sides"] = [["n1"], ["n2"]]
        events.append(Event(str(index), kind, float(index), node, 0, cause, body=body))
    return events


def intervals_in(*lines: str, kind: str | None = None) -> list[tuple[float, float]]:
    return [(fault.begin.at, fault.ended_at) for fault in fault_intervals(events_from(*lines), kind)]


def flights_in(*lines: str) -> list[tuple[float, float]]:
    return [(send.at, end.at) for send, end in messages(events_from(*lines))]


def test_overlapping_partitions_each_end_at_their_own_heal() -> None:
    assert intervals_in("partition a", "partition b", "heal b", "heal a") == [(0, 3), (1, 2)]


def test_a_heal_without_a_name_ends_every_network_fault_but_no_crash() -> None:
    assert intervals_in("partition a", "link b", "crash n1", "heal") == [(0, 3), (1, 3), (2, inf)]


def test_a_name_that_is_used_again_begins_a_new_fault() -> None:
    assert intervals_in("partition a", "heal a", "partition a", "heal a") == [(0, 1), (2, 3)]


def test_a_restart_ends_only_the_crash_of_its_own_node() -> None:
    assert intervals_in("crash n1", "crash n2", "restart n2") == [(0, inf), (1, 2)]


def test_a_crash_ends_a_pause_even_if_only_pauses_are_asked_for() -> None:
    lines = ("pause n1", "crash n1", "restart n1", "pause n1", "resume n1")
    assert intervals_in(*lines) == [(0, 1), (1, 2), (3, 4)]
    assert intervals_in(*lines, kind="pause") == [(0, 1), (3, 4)]


def test_an_end_whose_beginning_was_filtered_out_is_ignored() -> None:
    assert intervals_in("partition b", "heal a", "restart n1", "resume n2") == [(0, inf)]
    assert flights_in("deliver 7", "drop 8") == []


def test_messages_come_in_the_order_of_their_ends_with_one_pair_for_each_copy() -> None:
    assert flights_in("send n1", "send n1", "deliver 1", "drop 0", "deliver 1") == [(1, 2), (0, 3), (1, 4)]


def test_neither_a_message_in_flight_nor_a_timer_has_a_pair() -> None:
    assert flights_in("send n1", "set n1", "fire 1", "log 0") == []


def test_the_player_shows_both_partitions_of_a_name_that_is_used_twice() -> None:
    trace = Trace(events_from("partition a", "heal a", "partition a", "heal a"), NODES)
    assert [cut[:2] for cut in tape(trace, ())["cuts"]] == [[0, 1], [2, 3]]


@pytest.mark.parametrize("seed", range(20))
def test_any_slice_of_a_random_run_has_the_pairs_that_its_generator_made(seed: int) -> None:
    random = Random(seed)
    lines = ["send n1"]
    sends = [0]
    flights = []
    ends: dict[int, float] = {}  # The index at which each fault ends, by the index at which it begins.
    active: dict[str, int] = {}  # The index at which each active fault began, by its node or its name.
    for index in range(1, 120):
        subject = random.choice([*NODES, "a", "b", "send", "arrival"])
        if subject == "send":
            sends.append(index)
            lines.append("send n1")
        elif subject == "arrival":
            send = random.choice(sends)
            flights.append((send, index))
            lines.append(f"{random.choice(['deliver', 'drop'])} {send}")
        else:
            kinds = ["partition", "link"]
            if subject in NODES:
                kinds = ["crash", "pause"]
            if subject in active:
                begin = active.pop(subject)
                ends[begin] = index
                began_with = lines[begin].split()[0]
                kinds = {"crash": ["restart"], "pause": ["resume", "crash"]}.get(began_with, ["heal"])
            kind = random.choice(kinds)
            lines.append(f"{kind} {subject}")
            if kind not in ("restart", "resume", "heal"):
                active[subject] = index
                ends[index] = inf

    kept = range(random.randrange(40), random.randrange(80, 121))
    events = events_from(*lines)[kept.start : kept.stop]
    expected_faults = [(begin, end if end in kept else inf) for begin, end in ends.items() if begin in kept]
    expected_flights = [(send, end) for send, end in flights if send in kept and end in kept]
    assert [(fault.begin.at, fault.ended_at) for fault in fault_intervals(events)] == expected_faults
    assert [(send.at, end.at) for send, end in messages(events)] == expected_flights
