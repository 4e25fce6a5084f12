"""A solution's objects survive the trip to a sandbox and back, however they are represented."""

import importlib
from collections import Counter, defaultdict
from enum import StrEnum
from pathlib import Path
from typing import Any

import pytest
from unusual_clocks import CLOCKS, SeenBy

from ds101 import Call, Mistake, Node, Simulation, on
from ds101.explorer import explore
from ds101.labs import judge
from ds101.labs.lab05 import Room
from ds101.labs.lab10 import Read, Value, Write
from ds101.trials.generator import GeneratedTrials, TrialGenerator

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("bubblewrap"), pytest.mark.usefixtures("few_fresh_processes")]


def test_subclasses_of_dict_and_str_are_accepted_as_return_values(pool: Any) -> None:
    class Relation(StrEnum):
        BEFORE = "before"

    class VectorClock:
        def __init__(self, me: str, nodes: tuple[str, ...]) -> None:
            self.me, self.seen = me, Counter(dict.fromkeys(nodes, 0))

        def tick(self) -> Counter[str]:
            self.seen[self.me] += 1
            return self.seen.copy()

    def relation(_: Any, __: Any) -> Any:
        return Relation.BEFORE

    for definition in (Relation, VectorClock, relation):
        definition.__module__ = "__main__"
    parts = pool("lab05", VectorClock, relation)
    assert parts["relation"]({}, {}) == "before"
    assert parts["VectorClock"]("n1", ("n1", "n2")).tick() == {"n1": 1, "n2": 0}


def test_a_students_log_line_still_differs_from_the_labs_after_the_trip(pool: Any) -> None:
    class CausalBroadcast(Room):
        def start(self) -> None:
            self.log("shows n1: Hello")
            self.deliver("n1", "Hello")

    CausalBroadcast.__module__ = "__main__"
    with Simulation(pool("lab05", CausalBroadcast)["CausalBroadcast"], n=1) as world:
        world.wait(0.01)
    lines = [event.detail for event in world.trace if event.kind == "log"]
    assert lines == ["note: shows n1: Hello", "shows n1: Hello"]


@pytest.mark.in_ci("LamportClock", "VectorClock1")
@pytest.mark.extended
@pytest.mark.parametrize("clock", CLOCKS)
def test_an_object_may_use_any_representation(pool: Any, clock: type, monkeypatch: pytest.MonkeyPatch) -> None:
    # A few trials are enough to show that the state survives the trip to the sandbox and back.
    monkeypatch.setattr(TrialGenerator, "__call__", lambda self, random, _: GeneratedTrials(self, random, 5))
    for cls in (clock, SeenBy):
        monkeypatch.setattr(cls, "__module__", "__main__")  # This pickles it by value, as in a notebook.
    stub = pool("lab05", clock)[clock.__name__]
    report = judge("lab05", stub, worlds=frozenset({"orders", "simulation"}))
    assert report.points == report.max_points > 0, report.text()


KINDS = """
from collections import namedtuple
from enum import Enum

Mode = Enum("Mode", "IDLE BUSY")
IDLE, BUSY = Mode
Count = namedtuple("Pair", "node number")
Mark = namedtuple("Pair", "mode place")
NOTHING = object()
"""
CLOCK = """
import re
from collections import OrderedDict

import kinds_beside as kinds
from kinds_beside import Count

class Tally:
    pass

def new_tally(kind=Tally):
    return kind()

del Tally

class VectorClock:
    def __init__(self, me, nodes):
        self.me, self.mark, self.name = me, kinds.Mark(kinds.IDLE, ...), re.compile("n[0-9]")
        self.latest, self.tally = kinds.NOTHING, new_tally()
        self.counts = OrderedDict((node, Count(node, 0)) for node in nodes if self.name.match(node))

    def tick(self):
        return self.receive({})

    def receive(self, vector):
        self.events = 1 if self.latest is kinds.NOTHING else self.events + 1
        self.mark, self.latest = self.mark._replace(mode=kinds.BUSY), vector
        for node, number in {**vector, self.me: max(vector.get(self.me, 0), self.counts[self.me].number) + 1}.items():
            self.counts[node] = Count(node, max(self.counts[node].number, number))
        return {node: count.number for node, count in self.counts.items()}

    send = tick
"""


def test_an_object_may_use_classes_and_constants_from_modules_next_to_the_notebook(
    pool: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "kinds_beside.py").write_text(KINDS, encoding="utf-8")
    (tmp_path / "clock_beside.py").write_text(CLOCK, encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    clock = importlib.import_module("clock_beside").VectorClock
    report = judge("lab05", pool("lab05", clock)["VectorClock"], worlds=frozenset({"orders"}))
    assert report.points == report.max_points > 0, report.text()


class Seen:
    """An object whose repr contains its address and a set, and so varies between processes and runs."""

    def __init__(self) -> None:
        self.names: set[str] = set()

    def __repr__(self) -> str:
        return f"{object.__repr__(self)} {self.names}"


class AvailableStore(Node):
    """A node that holds an object and `defaultdict`s whose factories are lambdas on one line, one of them nested."""

    def start(self) -> None:
        self.seen = Seen()
        self.data: Any = (defaultdict(lambda: [0]), defaultdict(lambda: defaultdict(lambda: 7)))
        self.learned: list[Any] = []

    @on(Read)
    def answer(self, read: Read, client: str) -> None:
        self.seen.names |= {client, "ape", "bee", "cat", "dog", "eel"}
        lists, numbers = self.data
        lists[read.key].append(numbers[read.key]["x"])
        self.send(client, Value(str(lists[read.key])))

    @on(Write)
    def learn(self, _: Write, client: str) -> None:
        self.learned.append(lambda: client)


for kept in (Seen, AvailableStore):
    kept.__module__ = "__main__"


def test_objects_and_defaultdicts_with_lambdas_work_in_the_explorer_and_the_simulation(pool: Any) -> None:
    store = pool("lab10", AvailableStore)["AvailableStore"]
    clients = {"ada": [Call("n1", Read("x"))], "bob": [Call("n1", Read("x"))]}
    local, sandboxed = (explore(node, 1, clients=clients, network="fifo") for node in (AvailableStore, store))
    assert (sandboxed.states, sandboxed.verdict) == (local.states, local.verdict)
    with Simulation(store, n=1, seed=5) as world:
        assert [world.call("n1", Read("x")).value for _ in range(2)] == ["[0, 7]", "[0, 7, 7]"]
        assert "data" in world.state("n1")
        world.client("ada").send("n1", Write("x", "1"))
        world.wait(0.1)
        with pytest.raises(Mistake, match=r"self\.learned\[0\] holds a function, which a node can't keep"):
            world.state("n1")
