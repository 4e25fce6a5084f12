"""Faults and their effect on single messages, tested without a real network or clock."""

from itertools import pairwise
from random import Random

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ds101 import Mistake
from ds101.world.faults import ANY, CrashPoint, Drop, Fault, Link, Partition
from ds101.world.network import Network

N1_FROM_N2 = Partition((("n1",), ("n2",)))
TOO_FEW_SIDES = 'A partition needs at least two non-empty sides, as in partition(["n1", "n2"], ["n3"]).'


def network_with(*faults, seed=1):
    network = Network(Random(seed))
    network.set_faults({f"f{index}": fault for index, fault in enumerate(faults)})
    return network


def plans(network, count, src="n1", dst="n2", size=100, every=0.0):
    """Return the plans for `count` messages that are sent `every` seconds apart."""
    return [network.plan(src, dst, "Ping", size, index * every) for index in range(count)]


# Partitions


def test_a_partition_blocks_both_directions_between_different_sides():
    cut = Partition((("n1", "n2"), ("n3", "ada"), ("n5",)))
    for src, dst in (("n1", "n3"), ("n3", "n1"), ("n2", "ada.7"), ("ada.7", "n2"), ("n5", "n1"), ("n3", "n5")):
        assert cut.blocks(src, dst), (src, dst)
    for src, dst in (("n1", "n2"), ("n3", "ada.1"), ("n1", "n1"), ("n1", "n4"), ("n4", "n3"), ("n4", "bob.1")):
        assert not cut.blocks(src, dst), (src, dst)


def test_the_name_of_a_client_covers_its_calls_and_no_other_name():
    cut = Partition((("c1",), ("n1",)))
    assert cut.blocks("c1.7", "n1")
    assert cut.blocks("n1", "c1.7")
    assert not cut.blocks("c11.7", "n1")
    assert not cut.blocks("c1.7", "n11")


def test_a_one_way_partition_lets_the_first_side_receive_but_not_send():
    cut = Partition((("n1",), ("n2", "n3")), one_way=True)
    assert cut.blocks("n1", "n2")
    assert not cut.blocks("n2", "n1")
    assert not cut.blocks("n2", "n3")


def test_overlapping_partitions_combine_and_end_independently():
    network = network_with(N1_FROM_N2, Partition((("n1",), ("n2", "n3"))))
    assert plans(network, 1) == plans(network, 1, dst="n3") == ["partition"]
    network.set_faults({"f0": N1_FROM_N2})
    assert plans(network, 1) == ["partition"]
    assert plans(network, 1, dst="n3") == [(0.0,)]
    network.set_faults({})
    assert plans(network, 1) == [(0.0,)]


@pytest.mark.parametrize(
    ("sides", "one_way", "expected"),
    [
        ((("n1",),), False, TOO_FEW_SIDES),
        ((("n1",), ()), False, TOO_FEW_SIDES),
        ((("n1", "n2"), ("n2",)), False, "n2 is on two sides of the partition. Put it on at most one."),
        (
            (("n1",), ("n2",), ("n3",)),
            True,
            "A one-way partition needs exactly two sides, of which the first can't reach the second.",
        ),
    ],
)
def test_an_invalid_partition_is_rejected(sides, one_way, expected):
    with pytest.raises(Mistake) as raised:
        Partition(sides, one_way)
    assert str(raised.value) == expected


# Links


def test_a_link_is_clear_unless_a_fault_applies_to_it():
    network = network_with(Link("n1", "n2", loss=0.1, one_way=True), Drop("Ping", "n3", "n1"), N1_FROM_N2)
    clear = {(a, b) for a in ("n1", "n2", "n3") for b in ("n1", "n2", "n3") if network.is_clear(a, b) and a != b}
    assert clear == {("n1", "n3"), ("n2", "n3"), ("n3", "n2")}
    network.set_faults({})
    assert network.is_clear("n1", "n2")


def test_the_route_cache_is_bounded():
    network = network_with(Link("ada", "n1", loss=1.0))
    assert plans(network, 1, src="bob.1", dst="n1") == [(0.0,)]
    for number in range(5_000):
        assert network.plan(f"ada.{number}", "n1", "Ping", 100, 0.0) == "lost"
    assert len(network._routes) <= 1_000


def test_a_link_works_both_ways_unless_it_is_one_way_and_covers_a_clients_calls():
    two_way, one_way = Link("n1", "ada", loss=1.0), Link("n1", "ada", loss=1.0, one_way=True)
    assert two_way.applies_to("n1", "ada.3")
    assert two_way.applies_to("ada.3", "n1")
    assert one_way.applies_to("n1", "ada.3")
    assert not one_way.applies_to("ada.3", "n1")
    assert not two_way.applies_to("n1", "n2")


def test_the_wildcard_matches_all_nodes_and_clients():
    link = Link("n1", ANY, loss=1.0)
    assert link.applies_to("n1", "n2")
    assert link.applies_to("ada.3", "n1")
    assert not link.applies_to("n2", "n3")
    assert Link(ANY, ANY, loss=1.0).applies_to("n2", "ada.1")


@pytest.mark.parametrize("probability", [0.0, 0.1, 0.5, 1.0])
def test_a_link_loses_messages_with_the_given_probability(probability):
    lost = plans(network_with(Link("n1", "n2", loss=probability)), 4_000).count("lost")
    assert lost == pytest.approx(4_000 * probability, abs=150)
    assert (lost == 4_000) == (probability == 1.0)
    assert (lost == 0) == (probability == 0.0)


@pytest.mark.parametrize("probability", [0.0, 0.3, 1.0])
def test_a_link_duplicates_messages_with_the_given_probability(probability):
    network = network_with(Link("n1", "n2", duplicate=probability))
    copies = [len(plan) for plan in plans(network, 4_000)]
    assert set(copies) <= {1, 2}
    assert copies.count(2) == pytest.approx(4_000 * probability, abs=150)


def test_a_delay_is_fixed_or_drawn_from_a_range_and_adds_up_across_faults():
    assert plans(network_with(Link("n1", "n2", delay=0.25), Link(ANY, "n2", delay=0.5)), 1) == [(0.75,)]
    drawn = [due for (due,) in plans(network_with(Link("n1", "n2", delay=(0.1, 0.3))), 500, every=1.0)]
    delays = [due - index for index, due in enumerate(drawn)]
    assert 0.1 <= min(delays) < 0.12
    assert 0.28 < max(delays) <= 0.3


@given(
    st.lists(st.floats(0, 0.02), max_size=40),
    st.sampled_from([{"jitter": 0.05}, {"delay": (0.0, 0.1)}, {"delay": 0.01, "jitter": 0.1, "bandwidth": 9_000.0}]),
    st.integers(0, 99),
)
def test_delay_and_jitter_never_change_the_order(gaps, effects, seed):
    network, now, arrivals = network_with(Link("n1", "n2", **effects), seed=seed), 0.0, []
    for gap in gaps:
        now += gap
        (due,) = network.plan("n1", "n2", "Ping", 100, now)
        assert due >= now
        arrivals.append(due)
    assert arrivals == sorted(arrivals)


def test_delay_keeps_the_order_of_a_clients_calls_too():
    network = network_with(Link("ada", "n1", delay=(0.0, 1.0)))
    arrivals = [network.plan(f"ada.{number}", "n1", "Ping", 100, number / 100)[0] for number in range(50)]
    assert arrivals == sorted(arrivals)


def test_a_message_sent_after_a_delay_ends_does_not_overtake_delayed_ones():
    network = network_with(Link("n1", "n2", delay=1.0))
    assert network.plan("n1", "n2", "Ping", 100, 0.0) == (1.0,)
    network.set_faults({})
    assert network.plan("n1", "n2", "Ping", 100, 0.5) == (1.0,)
    assert not network.is_clear("n1", "n2")
    assert network.plan("n1", "n2", "Ping", 100, 1.5) == (1.5,)
    assert network.is_clear("n1", "n2")


def test_the_network_keeps_no_state_for_finished_calls():
    network = network_with(Link("ada", "n1", delay=0.1))
    for number in range(100):
        network.plan(f"ada.{number}", "n1", "Ping", 100, number)
        network.plan("n1", f"ada.{number}", "Pong", 100, number)
    network.set_faults({})
    network.plan("ada.100", "n1", "Ping", 100, 200)
    network.plan("n1", "ada.100", "Pong", 100, 200)
    assert network.is_clear("ada.101", "n1")
    assert network.link_states == {}


def test_reordering_lets_later_messages_overtake():
    arrivals = [due for (due,) in plans(network_with(Link("n1", "n2", delay=0.1, reorder=0.3)), 500, every=0.01)]
    overtaken = sum(later < earlier for earlier, later in pairwise(arrivals))
    assert 50 < overtaken < 250
    assert all(due >= index * 0.01 + 0.1 for index, due in enumerate(arrivals))


def test_messages_queue_up_on_a_link_with_limited_bandwidth():
    network = network_with(Link("n1", "n2", bandwidth=1_000))
    assert [round(due, 6) for (due,) in plans(network, 3, size=100)] == [0.1, 0.2, 0.3]
    assert network.plan("n2", "n1", "Pong", 100, 0.0) == (0.1,), "each direction has its own bandwidth"
    assert network.plan("n1", "n2", "Ping", 100, 10.0) == (10.1,), "an idle link does not accumulate bandwidth"


def test_the_calls_of_a_client_share_its_bandwidth():
    network = network_with(Link("ada", "n1", bandwidth=1_000))
    arrivals = [network.plan(f"ada.{number}", "n1", "Ping", 100, 0.0)[0] for number in (1, 2, 3)]
    assert [round(due, 6) for due in arrivals] == [0.1, 0.2, 0.3]


BAD_DELAY = "is not valid. Use a non-negative number of seconds or a range (low, high)."
BAD_BANDWIDTH = "is not valid. Use a positive number of bytes per second, or partition() to block the link."


@pytest.mark.parametrize(
    ("effects", "expected"),
    [
        ({"loss": 1.5}, "loss=1.5 is not a probability. Use a number from 0 to 1."),
        ({"duplicate": -0.1}, "duplicate=-0.1 is not a probability. Use a number from 0 to 1."),
        ({"reorder": "often"}, "reorder='often' is not a probability. Use a number from 0 to 1."),
        ({"loss": None}, "loss=None is not a probability. Use a number from 0 to 1."),
        ({"delay": -1}, f"delay=-1 {BAD_DELAY}"),
        ({"delay": (0.2, 0.1)}, f"delay=(0.2, 0.1) {BAD_DELAY}"),
        ({"delay": "1s"}, f"delay='1s' {BAD_DELAY}"),
        ({"delay": float("inf")}, f"delay=inf {BAD_DELAY}"),
        ({"jitter": (0, 1)}, "jitter=(0, 1) is not valid. Use a non-negative number of seconds."),
        ({"jitter": -1}, "jitter=-1 is not valid. Use a non-negative number of seconds."),
        ({"bandwidth": 0}, f"bandwidth=0 {BAD_BANDWIDTH}"),
        ({"bandwidth": "slow"}, f"bandwidth='slow' {BAD_BANDWIDTH}"),
    ],
)
def test_an_invalid_link_is_rejected(effects, expected):
    with pytest.raises(Mistake) as raised:
        Link("n1", "n2", **effects)
    assert str(raised.value) == expected


# Targeted drops


def test_a_drop_affects_only_matching_messages():
    network = network_with(Drop("Ping", "n1", "n2", times=2))
    assert network.plan("n2", "n1", "Ping", 100, 0.0) == (0.0,)
    assert network.plan("n1", "n2", "Pong", 100, 0.0) == (0.0,)
    assert plans(network, 4) == ["chosen", "chosen", (0.0,), (0.0,)]


def test_a_drop_keeps_its_count_when_other_faults_change():
    drop = Drop("Ping", "n1", "n2", times=2)
    network = network_with(drop)
    assert plans(network, 1) == ["chosen"]
    network.set_faults({"f0": drop, "f1": Link("n1", "n2", delay=0.5)})
    assert plans(network, 2) == ["chosen", (0.5,)]


def test_a_drop_does_not_count_messages_that_a_partition_blocks():
    drop = Drop("Ping", "n1", "n2")
    network = network_with(drop, N1_FROM_N2)
    assert plans(network, 3) == ["partition"] * 3
    network.set_faults({"f0": drop})
    assert plans(network, 2) == ["chosen", (0.0,)]


def test_a_drop_for_a_client_applies_to_all_its_calls():
    network = network_with(Drop("Moved", "n1", "ada"))
    assert network.plan("n1", "ada.3", "Moved", 100, 0.0) == "chosen"
    assert network.plan("n1", "ada.4", "Moved", 100, 0.0) == (0.0,)


@pytest.mark.parametrize("times", [0, -1, 1.5, "once"])
def test_a_drop_needs_a_positive_count(times):
    with pytest.raises(Mistake) as raised:
        Drop("Ping", "n1", "n2", times)
    assert str(raised.value) == f"times={times!r} is not valid. Give the number of messages to drop, at least 1."


# Value semantics

FAULTS = [
    Link("n1", "n2", delay=(0.1, 0.2), jitter=0.01, loss=0.1, duplicate=0.2, reorder=0.3, bandwidth=1e4, one_way=True),
    Partition((("n1",), ("n2", "c1")), one_way=True),
    Drop("Ping", "n1", "n2", times=3),
    CrashPoint("n1", "Ping", "before"),
]


@pytest.mark.parametrize("fault", FAULTS)
def test_faults_are_immutable_values_that_survive_repr_and_encoding(fault):
    assert eval(repr(fault)) == fault
    assert hash(fault) == hash(eval(repr(fault)))
    assert msgspec.msgpack.decode(msgspec.msgpack.encode(fault), type=Fault) == fault
    with pytest.raises(AttributeError):
        fault.one_way = False


def test_the_same_seed_gives_the_same_plans():
    link = Link("n1", "n2", delay=(0.1, 0.2), jitter=0.1, loss=0.2, duplicate=0.2, reorder=0.2)
    assert plans(network_with(link), 200) == plans(network_with(link), 200)
    assert plans(network_with(link), 200) != plans(network_with(link, seed=2), 200)
