"""Predicates and handlers see each dict in its real order, and code that ignores the order adds no states."""

from collections import Counter, defaultdict
from dataclasses import dataclass, field

import pytest

from ds101 import Call, Message, Node, Verdict, explore, on


class Command(Message):
    name: str


@dataclass
class Table:
    rows: dict = field(default_factory=dict)


def replica(create, rows=lambda value: value):
    class Replica(Node):
        def start(self):
            self.applied = create()
            for node in (self.id, *self.peers):
                self.send(node, Command(self.id))

        @on(Command)
        def apply(self, command, sender):
            rows(self.applied)[command.name] = 1

    return Replica


CONTAINERS = {
    "dict": (dict, lambda value: value),
    "defaultdict": (lambda: defaultdict(int), lambda value: value),
    "Counter": (Counter, lambda value: value),
    "inside a list": (lambda: [{}], lambda value: value[0]),
    "inside an object": (Table, lambda value: value.rows),
}
ORDERS = {
    "list": list,
    "items": lambda rows: tuple(rows.items()),
    "first": lambda rows: next(iter(rows)),
    "tie": lambda rows: max(rows, key=rows.get),
    "copy": lambda rows: list({**rows}),
    "text": str,
}


@pytest.mark.parametrize("order", ORDERS)
@pytest.mark.parametrize("container", CONTAINERS)
def test_an_invariant_sees_that_two_replicas_have_different_orders(container, order):
    create, rows = CONTAINERS[container]

    def same_order(view):
        first, second = (rows(view.state(node)["applied"]) for node in view.nodes)
        return len(first) < 2 or len(second) < 2 or ORDERS[order](first) == ORDERS[order](second)

    assert explore(replica(create, rows), 2, network="multiset", invariants=same_order).verdict is Verdict.BROKEN


@pytest.mark.parametrize("container", CONTAINERS)
def test_an_invariant_that_iterates_but_ignores_the_order_adds_no_states(container):
    create, rows = CONTAINERS[container]
    model = {"nodes": replica(create, rows), "n": 3, "network": "multiset"}
    result = explore(**model, invariants=lambda view: sum(rows(view.state("n1")["applied"]).values()) <= 3)
    assert result.verdict is Verdict.HOLDS
    assert result.states == explore(**model).states


KEYS = list("dafbec")  # No rotation or reversal of the sorted keys gives this order.


class Fixed(Node):
    def start(self):
        self.table = self.storage["table"] = dict.fromkeys(KEYS)


@pytest.mark.parametrize("part", ["state", "storage"])
def test_the_sorted_order_causes_no_false_result(part):
    def has_real_order(view):
        return list(getattr(view, part)("n1")["table"]) == KEYS

    assert explore(Fixed, 1, invariants=has_real_order).verdict is Verdict.HOLDS
    assert explore(Fixed, 1, goals=lambda view: not has_real_order(view)).verdict is Verdict.BROKEN


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        (lambda node: list(node.first)[1], "a"),
        (lambda node: list(node.storage["table"])[1], "a"),
        (lambda node: str(list(node.first) == list(node.second)), "False"),
    ],
    ids=["middle key", "stored middle key", "two dicts"],
)
def test_a_handler_sees_an_order_that_reversing_every_dict_would_not_reveal(answer, expected):
    class Server(Node):
        def start(self):
            self.first = dict.fromkeys("bac")
            self.second = dict.fromkeys("abc")
            self.storage["table"] = self.first

        @on(Command)
        def reply(self, _, client):
            self.send(client, Command(answer(self)))

    def is_expected(view):
        return all(operation.reply in (None, Command(expected)) for operation in view.history)

    assert explore(Server, 1, clients={"ada": [Call("n1", Command(""))]}, invariants=is_expected)
