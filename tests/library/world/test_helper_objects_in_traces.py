"""A trace does not depend on the memory address of an object, or on the order of a set inside it."""

from collections import OrderedDict, defaultdict, deque, namedtuple
from dataclasses import dataclass

import pytest

from ds101 import Cluster, Message, Node, Simulation, on
from ds101.debugger.values import readable
from ds101.explorer import replay
from ds101.model.stable_text import stable_repr
from ds101.simulation.determinism import first_difference


class Helper:
    pass


@dataclass
class Box:
    content: object


class Ping(Message):
    pass


class Holder(Node):
    def start(self):
        self.helper = Helper()
        self.pings = 0
        for peer in self.peers:
            self.send(peer, Ping())

    @on(Ping)
    def count(self, ping, sender):
        self.pings += 1


def changes_to_helper(trace):
    return [event.body["helper"] for event in trace if event.kind == "change" and "helper" in event.body]


CREATION = ["–", f"<{__name__}.Helper object>"]


def test_the_model_checker_does_not_report_a_copy_of_an_object_as_a_change():
    trace = replay(Holder, "n1>n2.Ping n2>n1.Ping", n=2).trace
    assert changes_to_helper(trace) == [CREATION, CREATION]


@pytest.mark.parametrize("runtime", [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def test_a_watched_object_is_shown_without_its_address(runtime):
    with runtime(Holder, n=1, watch=True) as world:
        assert changes_to_helper(world.trace) == [CREATION]


@pytest.mark.parametrize(
    "wrap",
    [Box, lambda item: deque([item]), lambda item: {item}, lambda item: defaultdict(lambda: 0, key=item)],
    ids=["dataclass", "deque", "set", "defaultdict"],
)
def test_a_nested_object_is_shown_without_its_address(wrap):
    first, second = wrap(Helper()), wrap(Helper())
    assert stable_repr(first) == stable_repr(second)


@pytest.mark.parametrize("value", ["<block at 0x10>", Box("a write at 0x10")])
def test_text_that_mentions_an_address_is_kept(value):
    assert stable_repr(value) == repr(value)


class Votes(Message):
    voters: frozenset[int]


class Group:
    def __init__(self, members):
        self.members = members

    def __repr__(self):
        return f"<group of {self.members}>"


CONTAINERS = {
    "dataclass": Box,
    "message": Votes,
    "custom repr": Group,
    "named tuple": namedtuple("Round", "voters"),
    "deque": lambda items: deque([items, items | {16}]),
    "defaultdict": lambda items: defaultdict(set, key=set(items)),
    "OrderedDict key": lambda items: OrderedDict({items: 1}),
    "set of sets": lambda items: Box({items, "}"}),
}


@pytest.mark.parametrize("show", [stable_repr, readable])
@pytest.mark.parametrize("wrap", CONTAINERS.values(), ids=CONTAINERS)
def test_a_nested_set_is_shown_in_sorted_order(wrap, show):
    # 0 and 8 collide in a small hash table, so the order of insertion decides their order.
    first, second = wrap(frozenset([0, 8])), wrap(frozenset([8, 0]))
    assert repr(first) != repr(second)
    assert show(first) == show(second)
    assert "{0, 8}" in show(second)


def test_only_sets_are_sorted():
    value = Box(["{2, 1}", {2: 0, 1: 0}, set(), {4, 3}])
    assert stable_repr(value) == "Box(content=['{2, 1}', {2: 0, 1: 0}, set(), {3, 4}])"


def test_an_object_that_is_a_member_of_its_own_set_can_be_shown():
    group = Group(set())
    group.members.add(group)
    assert stable_repr(group) == repr(group)


@pytest.mark.subprocess
def test_watching_a_nested_set_does_not_make_a_node_nondeterministic():
    class Collector(Node):
        def start(self):
            self.acks = defaultdict(set, first=set(self.peers))

    assert first_difference(lambda seed: Simulation(Collector, n=5, seed=seed, watch=True), seed=1) is None
