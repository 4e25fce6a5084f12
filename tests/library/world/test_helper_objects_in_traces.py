"""A trace does not depend on the memory address of an object, or on the order of a set inside it."""

from collections import OrderedDict, defaultdict, deque, namedtuple
from dataclasses import dataclass, field
from itertools import permutations
from types import SimpleNamespace

import pytest
from seed_determinism import first_difference

from ds101 import Cluster, Message, Node, Simulation, on
from ds101.debugger import record
from ds101.explorer import replay
from ds101.model.stable_text import stable_repr
from ds101.world.state_changes import Watcher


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


CREATION = ["–", "Helper()"]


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


@pytest.mark.parametrize("wrap", CONTAINERS.values(), ids=CONTAINERS)
def test_a_nested_set_is_shown_in_sorted_order(wrap):
    # 0 and 8 collide in a small hash table, so the order of insertion decides their order.
    first, second = wrap(frozenset([0, 8])), wrap(frozenset([8, 0]))
    assert repr(first) != repr(second)
    assert stable_repr(first) == stable_repr(second)
    assert "{0, 8}" in stable_repr(second)


def test_only_sets_are_sorted():
    value = Box(["{2, 1}", {2: 0, 1: 0}, set(), {4, 3}])
    assert stable_repr(value) == "Box(content=['{2, 1}', {2: 0, 1: 0}, set(), {3, 4}])"


def test_an_object_that_is_a_member_of_its_own_set_can_be_shown():
    group = Group(set())
    group.members.add(group)
    assert stable_repr(group) == "Group(members={...})"


@pytest.mark.subprocess
def test_watching_a_nested_set_does_not_make_a_node_nondeterministic():
    class Collector(Node):
        def start(self):
            self.acks = defaultdict(set, first=set(self.peers))

    assert first_difference(lambda seed: Simulation(Collector, n=5, seed=seed, watch=True), seed=1) is None


class Peer:
    def __init__(self, acked=0):
        self.acked = acked


class Slotted:
    __slots__ = ("acked",)

    def __init__(self):
        self.acked = 0


class Secretive(Peer):
    def __repr__(self):
        return "<peer 0 of 1>"


class Open(Peer):
    def __repr__(self):
        return f"<acked {self.acked}>"


class Numbered(Peer):
    def __repr__(self):
        return f"<{id(self)} acked {self.acked}>"


class Failing(Peer):
    def __repr__(self):
        raise ValueError


class Log(list):
    acked = 0


@dataclass
class Quiet:
    acked: int = field(default=0, repr=False, compare=False)


HELPERS = {
    Peer: "Peer(acked=1)",
    Slotted: "Slotted(acked=1)",
    Secretive: "Secretive(acked=1)",
    Open: "<acked 1>",
    Numbered: "Numbered(acked=1)",
    Failing: "Failing(acked=1)",
    Quiet: "Quiet(acked=1)",
}


def cyclic(helper):
    parent = Box([helper, *range(300)])
    parent.content.append(Box(parent))
    return parent


PLACES = {
    "alone": lambda helper: helper,
    "dataclass": Box,
    "custom repr": lambda helper: Group([helper]),
    "named tuple": lambda helper: namedtuple("Pair", "helper")(helper),
    "namespace": lambda helper: SimpleNamespace(helper=helper),
    "defaultdict": lambda helper: defaultdict(list, n2=[helper]),
    "large list": lambda helper: [*range(300), helper, *range(300)],
    "large object": lambda helper: Box(Group({"log": list(range(300)), "helper": helper})),
    "cycle": cyclic,
}


@pytest.mark.parametrize("place", PLACES.values(), ids=PLACES)
@pytest.mark.parametrize("kind", HELPERS)
def test_a_change_inside_a_helper_object_is_recorded_in_the_debuggers_words(kind, place):
    helper, watcher = kind(), Watcher()
    state = {"value": place(helper)}
    watcher.changes(state, None)
    assert watcher.changes(state, None) == {}
    helper.acked += 1
    _, new = watcher.changes(state, None)["value"]
    assert HELPERS[kind] in new
    assert HELPERS[kind] in stable_repr(state["value"])
    assert watcher.changes(state, None) == {}


@pytest.mark.parametrize("size", [1, 300])
@pytest.mark.parametrize("collection", [set, dict.fromkeys])
def test_a_change_inside_a_key_is_recorded(collection, size):
    helper, watcher = Peer(), Watcher()
    state = {"value": collection([*range(size), helper])}
    watcher.changes(state, None)
    helper.acked = 7
    assert "acked=7" in watcher.changes(state, None)["value"][1]


def test_a_collection_is_shown_with_its_own_attributes():
    log = Log([1])
    assert stable_repr(log) == "[1]"
    log.acked = 1
    assert stable_repr(log) == "Log([1], acked=1)"


def test_only_the_changed_part_of_a_large_helper_object_is_recorded():
    peer, watcher = Peer(list(range(1_000))), Watcher()
    watcher.changes({"peer": peer}, None)
    peer.acked.append(7)
    assert watcher.changes({"peer": peer}, None)["peer"] == [
        "Peer(acked=[…1,000 items])",
        "Peer(acked=[…1,000 items, 7])",
    ]


def test_the_order_of_a_set_does_not_decide_where_a_shared_object_is_listed():
    class Ordered(set):
        def __iter__(self):
            return iter(order)

    shared = Peer([1])
    peers = [Peer([Peer(number), shared]) for number in range(3)]
    reprs = set()
    for order in permutations(peers):
        reprs.add(stable_repr(Ordered(order)))
    assert len(reprs) == 1


def test_the_head_of_a_long_chain_is_shown():
    chain = None
    for number in range(2_000):
        chain = Peer((number, chain))
    assert stable_repr(chain).startswith("Peer(acked=(1999, Peer(acked=(1998, ")


class Acknowledger(Node):
    def start(self):
        self.known = {"n2": Secretive()}
        self.send(self.id, Ping())

    @on(Ping)
    def count(self, ping, sender):
        self.known["n2"].acked += 1


ACKNOWLEDGED = ["{'n2': Secretive(acked=0)}", "{'n2': Secretive(acked=1)}"]


def watched_trace(runtime):
    with runtime(Acknowledger, n=1, watch=True) as world:
        world.wait_until(lambda: world.state("n1")["known"]["n2"].acked)
        return world.trace


@pytest.mark.parametrize(
    "run",
    [
        pytest.param(lambda: watched_trace(Simulation), id="simulation"),
        pytest.param(lambda: watched_trace(Cluster), id="cluster", marks=pytest.mark.cluster),
        pytest.param(lambda: replay(Acknowledger, "n1>n1.Ping", n=1).trace, id="explorer"),
    ],
)
def test_every_runtime_records_a_change_as_the_debugger_shows_it(run):
    assert [event.body["known"] for event in run() if event.kind == "change"][-1] == ACKNOWLEDGED
    assert list(record(lambda: watched_trace(Simulation)).steps[-1].attributes["known"]) == ACKNOWLEDGED


def test_a_helper_that_holds_the_nodes_generator_does_not_show_the_runtime():
    class Gambler(Node):
        def start(self):
            self.box = Box(self.random)

    (change,) = (event for event in replay(Gambler, "").trace if event.kind == "change")
    assert change.detail.endswith("Random object>)")
