"""Values of different types are different in every check, although Python says that 1 == 1.0 == True."""

import pickle
from dataclasses import dataclass
from decimal import Decimal
from enum import IntEnum, StrEnum
from itertools import combinations
from typing import Any

import pytest

from ds101 import Message, Verdict
from ds101.checks import (
    REFUSED,
    Counter,
    Map,
    Model,
    Named,
    Queue,
    Read,
    Register,
    Write,
    causally_consistent,
    converged,
    converges,
    fresh,
    linearizable,
    read_your_writes,
    sequentially_consistent,
)
from ds101.checks.fields import hashable
from ds101.history import Operation


class Level(IntEnum):
    ONE = 1


class Color(StrEnum):
    RED = "red"


class Box(Message):
    content: int | bool


@dataclass
class Mutable:
    content: Any


LOOKALIKES = [
    *combinations([1, 1.0, True, "1", Decimal(1), Level.ONE], 2),
    (0, False), ("red", Color.RED), ([1], [True]), ({"a": [1]}, {"a": [1.0]}), ({1: "a"}, {True: "a"}),
    ({1}, {True}), ({"a": 1}, {("a", 1)}), ({}, set()), (Box(1), Box(True)),
]  # fmt: skip


def serial(*calls: tuple[str, Any, tuple[Any, ...], Any]) -> list[Operation]:
    """Build one client's history from (name, key, arguments, reply) rows."""
    return [
        Operation("ada", "n1", Named(name, key, arguments), 2 * index, 2 * index + 1, "ok", reply)
        for index, (name, key, arguments, reply) in enumerate(calls)
    ]


def verdicts(written: Any, read: Any) -> set[Verdict]:
    """Return the verdicts of every check on reading `read` where `written` was stored."""
    # A reply that is a message stands for its only field, so the values are wrapped in a list.
    written, read = [written], [read]
    history = serial(("write", "x", (written,), None), ("read", "x", (), read))
    custom = Register(meaning=lambda ask, reply: (Write(*ask.arguments), None) if ask.arguments else (Read(), reply))
    results = [
        check(history, model)
        for check in (linearizable, sequentially_consistent, read_your_writes, causally_consistent)
        for model in (Register(), Map(), custom)
    ]
    results += [
        linearizable(history[1:], Register(initial=written)),
        read_your_writes(history[1:], Map(initial={"x": written})),
        linearizable(serial(("cas", "x", (read, 2), True)), Register(initial=written)),
        linearizable(serial(("enqueue", None, (written,), None), ("dequeue", None, (), read)), Queue()),
        linearizable(serial(("write", written, (5,), None), ("read", read, (), 5)), Register()),
        linearizable([history[0], *serial(("all", None, (), {"x": read}))], Map(snapshot="all")),
        converged({"n1": written, "n2": read}),
        converged({"n1": {"x": Mutable(written)}, "n2": {"x": Mutable(read)}}),
        converges([(5.0, {"n1": written, "n2": read})], healed=4.5, within=0.5),
    ]
    return {result.verdict for result in results}


@pytest.mark.parametrize(("first", "second"), LOOKALIKES, ids=repr)
def test_lookalike_values_differ_in_every_check(first: Any, second: Any) -> None:
    assert verdicts(first, second) == verdicts(second, first) == {Verdict.BROKEN}
    assert verdicts(first, first) == verdicts(second, second) == {Verdict.HOLDS}


@pytest.mark.parametrize("value", [float("nan"), [True, {"a": {1.5}}], Box(True)], ids=repr)
def test_a_key_is_stable_under_repetition_and_pickling(value: Any) -> None:
    key = hashable(value)
    assert len({key, hashable(key), pickle.loads(pickle.dumps(key))}) == 1


def test_staleness_does_not_confuse_a_write_of_true_with_a_write_of_one() -> None:
    writes = [("write", "x", (1,), None), ("write", "x", (True,), None)]
    assert fresh(serial(*writes, ("read", "x", (), True)), Register(), versions=0).verdict is Verdict.HOLDS
    assert fresh(serial(*writes, ("read", "x", (), 1)), Register(), versions=0).verdict is Verdict.BROKEN


@pytest.mark.parametrize(
    ("amount", "count", "holds"), [(1, 1, True), (1, True, False), (1, 1.0, False), (0.5, 0.5, True)]
)
def test_a_count_has_the_type_of_its_sum(amount: Any, count: Any, holds: bool) -> None:
    assert bool(linearizable(serial(("add", None, (amount,), None), ("read", None, (), count)), Counter())) is holds


def test_the_search_does_not_merge_states_or_replies_that_a_custom_model_tells_apart() -> None:
    class Cell(Model):
        def step(self, state: Any, request: Any, reply: Any) -> Any:
            return request.arguments[0] if request.arguments else state if reply is state else REFUSED

    start = [("write", None, (1,), None), ("read", None, (), 1), ("write", None, (True,), None)]
    assert linearizable(serial(*start, ("read", None, (), True)), Cell()).verdict is Verdict.HOLDS
    assert linearizable(serial(*start, ("read", None, (), 1)), Cell()).verdict is Verdict.BROKEN
