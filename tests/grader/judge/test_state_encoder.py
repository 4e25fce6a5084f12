"""The sandbox's faster encoding of states and stored values gives the same results as the general one."""

from collections import defaultdict, deque
from dataclasses import dataclass
from enum import Enum
from typing import Any, NamedTuple

import cloudpickle
import pytest
from hypothesis import given
from hypothesis import strategies as st

from autograder.inside.running_storage import PICKLE_PREFIX, RunningStorage
from autograder.inside.state_encoder import StateEncoder
from ds101 import Mistake
from ds101.canonical.binary import from_bytes, snapshot
from ds101.introspection.pickler import dumps
from ds101.labs.lab12 import HeartbeatDue, Vote
from ds101.model.frozen import freeze
from ds101.model.storage import Storage


class Role(Enum):
    LEADER = "leader"


class Pair(NamedTuple):
    left: Any
    right: Any


@dataclass(frozen=True)
class Entry:
    content: Any


@dataclass(slots=True)
class Slotted:
    content: Any


class Box:
    def __init__(self, content: Any) -> None:
        self.content = content


class Unrestorable:
    def __reduce__(self) -> Any:
        return Unrestorable, ("an unexpected argument",)


def containers_of(items: st.SearchStrategy[Any]) -> st.SearchStrategy[Any]:
    lists = st.lists(items, max_size=3)
    return st.one_of(
        lists,
        st.dictionaries(HASHABLE, items, max_size=3),
        *(lists.map(kind) for kind in (tuple, deque)),
        *(items.map(kind) for kind in (Entry, Slotted, Box)),
        items.map(lambda item: Pair(item, item)),
        items.map(lambda item: [item, item]),
        items.map(lambda item: defaultdict(list, key=item)),
        items.map(lambda item: freeze(item, "This is read-only.")),
    )


CONSTANTS = st.sampled_from([None, True, b"x", -0.0, 1.5, 2**70, Role.LEADER, Vote(1, True), HeartbeatDue(), Entry(1)])
HASHABLE = CONSTANTS | st.integers(0, 40) | st.text("ab", max_size=2)
VALUES = st.recursive(HASHABLE | st.sets(st.integers(0, 40), max_size=4), containers_of, max_leaves=8)


@given(VALUES)
def test_the_bytes_are_those_of_a_snapshot(value: Any) -> None:
    encoder = StateEncoder()
    assert (encoder.pack(value), encoder.is_exact) == snapshot(value)


@given(VALUES)
def test_a_stored_value_is_the_same_as_its_pickled_copy(value: Any) -> None:
    saved: dict[str, Any] = {}
    storage = RunningStorage(saved.__setitem__, {})
    storage.is_canonical = True
    storage["key"] = value
    copy = cloudpickle.loads(dumps(value))
    assert saved["key"].startswith(PICKLE_PREFIX) or saved["key"] == snapshot(copy)[0]
    assert snapshot(storage["key"]) == snapshot(Storage(saved.__setitem__, {"key": dumps(value)})["key"])


def test_a_log_of_records_is_stored_without_pickling() -> None:
    saved: dict[str, Any] = {}
    storage = RunningStorage(saved.__setitem__, {})
    storage.is_canonical = True
    storage["log"] = log = [Entry(Pair(Role.LEADER, Vote(1, True)))]
    assert from_bytes(saved["log"]) == storage["log"] == log


def test_a_value_that_cannot_be_copied_is_refused_with_the_usual_error() -> None:
    with pytest.raises(Mistake, match=r"self.storage\['log'\]\[0\].content holds a function"):
        RunningStorage(lambda *_: None, {})["log"] = [Entry(lambda: 0)]


def test_a_value_that_might_not_be_restored_is_not_simple() -> None:
    cycle, chain = Box(None), None
    cycle.content = {cycle}
    for _ in range(100):
        chain = Box(chain)
    for value in (cycle, chain, [Entry(Unrestorable())]):
        encoder = StateEncoder()
        encoder.pack(value)
        assert not encoder.is_simple
