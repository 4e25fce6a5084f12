"""A trace does not depend on the memory address of an object that defines no repr."""

from collections import defaultdict, deque
from dataclasses import dataclass

import pytest

from ds101 import Cluster, Message, Node, Simulation, on
from ds101.explorer import replay
from ds101.model.state import stable_repr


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
