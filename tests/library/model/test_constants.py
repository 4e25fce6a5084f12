"""A node may read mutable globals and class attributes in every runtime, but may not change them."""

from collections import defaultdict, deque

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
