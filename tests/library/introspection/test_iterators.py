"""A node can keep an `itertools.count` or an `itertools.cycle`, although Python itself cannot copy them."""

import pickle
import sys
from copy import deepcopy
from fractions import Fraction
from itertools import chain, count, cycle, islice, repeat, tee

import pytest

from ds101 import Call, Cluster, Message, Mistake, Node, Simulation, Verdict, explore, on
from ds101.canonical.binary import from_bytes, to_bytes
from ds101.introspection.state import check_copyable

ITERATORS = {
    "count": count,
    "negative": lambda: count(-3),
    "step": lambda: count(1, 2),
    "float": lambda: count(0.1, 0.1),
    "fraction": lambda: count(Fraction(1, 3)),
    "overflow": lambda: count(sys.maxsize - 2),
    "cycle": lambda: cycle(["n1", "n2", "n3"]),
    "equal items": lambda: cycle("aab"),
    "empty": lambda: cycle([]),
    "endless source": lambda: cycle(count()),
    "nested": lambda: cycle(cycle("ab")),
}


def take(iterator, length=8):
    return list(islice(iterator, length))


@pytest.mark.parametrize("name", ITERATORS)
def test_a_copy_continues_at_the_same_position_and_the_original_does_not_move(name):
    for position in range(8):
        original, untouched = ITERATORS[name](), ITERATORS[name]()
        assert take(original, position) == take(untouched, position)
        encoded = to_bytes(original)
        copies = [deepcopy(original), pickle.loads(pickle.dumps(original)), from_bytes(encoded)]
        assert [to_bytes(copy) for copy in copies] == [encoded] * 3
        assert [take(iterator) for iterator in (original, *copies)] == [take(untouched)] * 4


def test_a_cycle_returns_to_the_same_state_after_each_round():
    turns = cycle("abc")
    take(turns, 4)
    states = [to_bytes(turns) for _ in islice(turns, 9)]
    assert len(set(states)) == 3


class Ask(Message):
    pass


class Ticket(Message):
    text: str


class Dispatcher(Node):
    def start(self):
        self.numbers = count(1)
        self.turns = cycle("ab")

    @on(Ask)
    def ask(self, request, client):
        numbers, turns = self.storage.get("durable", (count(1), cycle("xyz")))
        text = f"{next(self.numbers)}{next(self.turns)} {next(numbers)}{next(turns)}"
        self.storage["durable"] = numbers, turns
        self.latest = text
        self.send(client, Ticket(text))


@pytest.mark.parametrize("runtime", [Simulation, Cluster])
def test_a_node_keeps_them_in_its_attributes_and_in_storage(runtime):
    with runtime(Dispatcher, n=1) as world:
        assert [world.call("n1", Ask()).text for _ in range(4)] == ["1a 1x", "2b 2y", "3a 3z", "4b 4x"]
        assert "turns" in world.state("n1")
        assert world.call("n1", Ask()).text == "5a 5y"
        world.crash("n1")
        world.restart("n1")
        assert world.call("n1", Ask()).text == "1a 6z"


def test_the_model_checker_restores_their_positions():
    class Checked(Dispatcher):
        @on(Ask)
        def ask(self, request, client):
            super().ask(request, client)
            assert self.latest in ("1a 1x", "2b 2y", "3a 3z", "4b 4x", "5a 5y")

    def verdict(calls):
        return explore(Checked, 1, clients={"ada": [Call("n1", Ask())] * calls}, network="fifo").verdict

    assert (verdict(5), verdict(6)) == (Verdict.HOLDS, Verdict.BROKEN)


@pytest.mark.parametrize(
    ("name", "iterator"),
    [("chain", chain("a")), ("repeat", repeat(1)), ("tee", tee("a")[0]), ("cycle", cycle(x for x in "a"))],
)
def test_the_error_for_another_iterator_says_what_to_keep_instead(name, iterator):
    with pytest.raises(Mistake, match=rf"^self\.items holds an itertools\.{name}, which a node can't keep.*in a list"):
        check_copyable("self.items", iterator)
