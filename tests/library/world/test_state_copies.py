"""`world.state` copies a global object that the nodes change, and keeps the identity of one that they do not."""

import pytest

from ds101 import Cluster, Message, Node, Simulation, on
from ds101.model.mode import LAB_MODE


class Count(Message):
    pass


@pytest.mark.parametrize("runtime", [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def test_a_state_shows_the_counts_at_the_time_that_it_was_taken(runtime):
    class Meter:
        def __init__(self):
            self.value = 0

        def add(self):
            self.value += 1

    class Record:
        def __init__(self, **fields):
            vars(self).update(fields)

    meter, stats, latest, leader = Meter(), Record(calls=0), Record(last=0), Record(value="leader")

    class Counting(Node):
        def start(self):
            self.meter, self.stats, self.latest, self.role = meter, stats, latest, leader
            self.value = 0

        @on(Count)
        def count(self, request, client):
            self.meter.add()
            self.stats.calls += 1
            self.value += 1
            self.latest.last = self.value
            self.send(client, request)

    with LAB_MODE.applied(), runtime(Counting, n=1) as world:  # Only a lab lets simulated nodes change these.
        before = world.state("n1")
        world.call("n1", Count())
        after = world.state("n1")
    for calls, state in enumerate([before, after]):
        assert [state["meter"].value, state["stats"].calls, state["latest"].last] == [calls] * 3
    assert after["role"] is leader
