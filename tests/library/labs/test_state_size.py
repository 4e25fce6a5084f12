"""A failure of bounded state names the part of the state that has grown."""

import pytest

from ds101 import Message, Node, Simulation, on
from ds101.labs.stages.analysis.state_size import Measure, growth_sentence, measurable


class Add(Message):
    place: str
    number: int


class Helper:
    def __init__(self):
        self.log, self.peers = [], ["n1", "n2"]


class Keeper(Node):
    def start(self):
        self.constant, self.learned, self.helper = "x" * 5_000, {}, Helper()
        self.storage["term"] = 1

    @on(Add)
    def add(self, add, sender):
        value = f"value {add.number}"
        if "attribute" in add.place:
            self.learned[add.number] = value
        if "helper" in add.place:
            self.helper.log.append(value.upper())
        if "numbered" in add.place:
            self.storage[f"slot {add.number}"] = value
        if "arbitrary" in add.place:
            self.storage["k" * add.number] = value
        self.send(sender, add)


@pytest.mark.parametrize(
    ("place", "named"),
    [
        ("attribute", "`self.learned`"),
        ("helper", "`self.helper.log`"),
        ("attribute and helper", "`self.learned` and `self.helper.log`"),
        ("numbered keys", "`self.storage['slot …']`"),
        ("arbitrary keys", "`self.storage`"),
    ],
)
def test_the_part_that_grows_is_named_and_a_larger_constant_is_not(place, named):
    with Simulation(measurable(Keeper), n=1) as world:
        early = world.call("n1", Measure())
        for number in range(20):
            world.call("n1", Add(place, number))
        lines = growth_sentence(early, world.call("n1", Measure())).splitlines()
    assert lines[0] == f"It grew most in {named}."


def test_the_oldest_values_of_the_part_that_grows_are_shown():
    with Simulation(measurable(Keeper), n=1) as world:
        early = world.call("n1", Measure())
        for number in range(20):
            world.call("n1", Add("attribute", number))
        lines = growth_sentence(early, world.call("n1", Measure())).splitlines()
    assert lines[1:] == ["`self.learned` has 20 items: {0: 'value 0', 1: 'value 1', …}"]
