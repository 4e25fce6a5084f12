"""A node may read mutable globals and class attributes in every runtime, but may not change them."""

from collections import defaultdict, deque
from copy import deepcopy
from typing import ClassVar

import pytest

from ds101 import Call, Cluster, Message, Mistake, Node, NodeError, Simulation, on
from ds101.explorer import explore


class Ask(Message):
    change: bool


class Answer(Message):
    size: int


def node_with(constant, change):
    class Reader(Node):
        TABLE = constant

        @on(Ask)
        def answer(self, ask, sender):
            if ask.change:
                change(self.TABLE)
            self.send(sender, Answer(len(self.TABLE)))

    return Reader


CONSTANTS = {
    "list": (lambda: [1], lambda table: table.append(2)),
    "dict": (lambda: {"a": [1]}, lambda table: table["a"].append(2)),
    "set": (lambda: {1}, lambda table: table.add(2)),
    "deque": (lambda: deque([1]), lambda table: table.append(2)),
    "bytearray": (lambda: bytearray(1), lambda table: table.append(2)),
    "defaultdict": (lambda: defaultdict(int, a=1), lambda table: table["b"]),
}
REFUSAL = r"A node can't change Reader\.TABLE, because all nodes in a process would share that change"


@pytest.mark.parametrize("kind", CONSTANTS)
def test_a_simulation_reports_and_undoes_a_change_to_a_class_attribute(kind):
    create, change = CONSTANTS[kind]
    reader = node_with(create(), change)
    with Simulation(reader, n=1) as world:
        assert world.call("n1", Ask(False)) == Answer(1)
        with pytest.raises(Mistake, match=REFUSAL):
            world.call("n1", Ask(True))
    assert create() == reader.TABLE


@pytest.mark.parametrize("kind", CONSTANTS)
def test_the_model_checker_reports_a_change_to_a_class_attribute(kind):
    create, change = CONSTANTS[kind]
    assert explore(node_with(create(), change), 1, clients={"c1": [Call("n1", Ask(False))]}).violation is None
    with pytest.raises(Mistake, match=REFUSAL):
        explore(node_with(create(), change), 1, clients={"c1": [Call("n1", Ask(True))]})


@pytest.mark.cluster
def test_a_class_attribute_is_read_only_in_a_node_process():
    create, change = CONSTANTS["dict"]
    with Cluster(node_with(create(), change), n=1) as world:
        assert world.call("n1", Ask(False)) == Answer(1)
        with pytest.raises(NodeError, match=REFUSAL):
            world.call("n1", Ask(True))


def test_a_constant_may_hold_values_that_do_not_equal_their_copies():
    class Phase:
        pass

    with Simulation(node_with([Phase(), float("nan"), (Phase(),)], None), n=1) as world:
        assert world.call("n1", Ask(False)) == Answer(3)


@pytest.mark.parametrize("kind", CONSTANTS)
@pytest.mark.parametrize("is_nested", [False, True])
def test_the_model_checker_reports_a_change_through_an_attribute_that_refers_to_a_constant(kind, is_nested):
    create, change = CONSTANTS[kind]

    class Reader(Node):
        TABLE = {"part": create()} if is_nested else create()

        def start(self):
            self.tables = dict(self.TABLE) if is_nested else {"part": self.TABLE}

        @on(Ask)
        def answer(self, ask, sender):
            if ask.change:
                change(self.tables["part"])
            self.send(sender, Answer(len(self.tables["part"])))

    assert explore(Reader, 1, clients={"c1": [Call("n1", Ask(False))]})
    with pytest.raises(Mistake, match=REFUSAL):
        explore(Reader, 1, network="fifo", clients={"c1": [Call("n1", Ask(True))]})


def test_the_model_checker_lets_a_node_change_a_constant_that_was_sent_or_stored():
    class Table(Message):
        rows: list[int]

    class Copier(Node):
        ROWS: ClassVar = [1]
        WEIGHTS: ClassVar = {"c": 1, "a": 2, "b": 3}

        def start(self):
            self.weights = self.WEIGHTS
            self.storage["rows"] = self.ROWS
            self.send(self.id, Table(self.ROWS))

        @on(Table)
        def extend(self, table, sender):
            self.rows = deepcopy(self.storage["rows"])
            self.rows += table.rows
            self.first = next(iter(self.weights))

    def keeps_the_order(view):
        return view.state("n1").get("first", "c") == "c"

    assert explore(Copier, 1, network="fifo", invariants=keeps_the_order)
    assert (Copier.ROWS, list(Copier.WEIGHTS)) == ([1], ["c", "a", "b"])
