"""A change to a value from storage is stored, kept or refused, in the same way in every runtime."""

import bisect
import copy
import heapq
import pickle
from array import array
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass, field
from functools import cached_property
from itertools import product
from random import Random
from typing import NamedTuple

import pytest

from ds101 import Call, Cluster, Message, Mistake, Node, NodeError, Simulation, Timer, explore, on
from ds101.model.storage import Storage, key_order

LOST = "A change to the value from self.storage['key'] would be lost."


class Go(Message):
    case: int = 0


class Size(Message):
    size: int


@dataclass
class Job:
    tries: int = 0

    @cached_property
    def history(self):
        return [0] * self.tries


@dataclass(frozen=True)
class Batch:
    items: list = field(default_factory=list)


class Pair(NamedTuple):
    items: list


class Tally:
    count = 0

    def add(self):
        self.count += 1


class Slotted:
    __slots__ = ("items",)

    def __init__(self):
        self.items = []


def retry(job):
    job.tries += 1


# Each kind has a constructor, a change that adds one to a value's size, and the size.
KINDS = {
    "list": (list, lambda value: value.append(1), len),
    "heap": (list, lambda value: heapq.heappush(value, 1), len),
    "sorted list": (list, lambda value: bisect.insort(value, 1), len),
    "dict": (dict, lambda value: value.update({len(value): 1}), len),
    "set": (set, lambda value: value.add(len(value)), len),
    "bytearray": (bytearray, lambda value: value.append(1), len),
    "array": (lambda: array("i"), lambda value: value.append(1), len),
    "deque": (deque, lambda value: value.append(1), len),
    "Counter": (Counter, lambda value: value.update("a"), lambda value: value["a"]),
    "defaultdict": (lambda: defaultdict(list), lambda value: value["a"].append(1), lambda value: len(value["a"])),
    "OrderedDict": (OrderedDict, lambda value: value.setdefault(len(value)), len),
    "dataclass": (Job, retry, lambda value: value.tries),
    "own class": (Tally, Tally.add, lambda value: value.count),
    "slots": (Slotted, lambda value: value.items.append(1), lambda value: len(value.items)),
    "frozen dataclass": (Batch, lambda value: value.items.append(1), lambda value: len(value.items)),
    "named tuple": (lambda: Pair([]), lambda value: value.items.append(1), lambda value: len(value.items)),
    "nested": (lambda: {"a": (Job(),)}, lambda value: retry(value["a"][0]), lambda value: value["a"][0].tries),
}


def read_default(storage, new):
    del storage["key"]
    return storage.get("key", new())


def read_new_key(storage, new):
    del storage["key"]
    return storage.setdefault("key", new())


def read_often(storage, _):
    for _ in range(200):
        storage["key"]
    return storage["key"]


READS = {
    "index": lambda storage, _: storage["key"],
    "get": lambda storage, _: storage.get("key"),
    "default": read_default,
    "setdefault": read_new_key,
    "values": lambda storage, _: next(iter(storage.values())),
    "items": lambda storage, _: dict(storage.items())["key"],
    "often": read_often,
}


# Each use changes the value, and returns it from wherever it ends up.
def assign(node, value, change):
    change(value)
    node.storage["key"] = value
    return node.storage["key"]


def assign_twice(node, value, change):
    assign(node, value, change)
    return assign(node, value, change)


def assign_derived(node, value, change):
    change(value)
    node.storage["key"] = copy.deepcopy(value)
    return node.storage["key"]


def store_elsewhere(node, value, change):
    change(value)
    node.storage["other"] = {"inside": [value]}
    return node.storage["other"]["inside"][0]


def keep(node, value, change):
    node.kept = {"inside": value}
    change(value)
    return value


def delete(node, value, change):
    change(value)
    node.storage["key"] = None
    del node.storage["key"]
    return value


def scratch(node, value, change):
    change(copy.deepcopy(value))
    return value


def drop(node, value, change):
    change(value)
    return value


def change_after_assigning(node, value, change):
    node.storage["key"] = value
    return drop(node, value, change)


def change_after_storing_elsewhere(node, value, change):
    node.storage["other"] = value
    return drop(node, value, change)


def assign_another_read(node, value, change):
    node.storage["key"] = node.storage.setdefault("key", copy.deepcopy(value))
    change(value)
    node.storage["key"] = node.storage["key"]
    return value


ALLOWED = (assign, assign_twice, assign_derived, store_elsewhere, keep, delete, scratch)
REFUSED = (drop, change_after_assigning, change_after_storing_elsewhere, assign_another_read)
CASES = list(product(KINDS, READS, ALLOWED + REFUSED))


def run_case(node, number):
    kind, read, use = CASES[number]
    new, change, size = KINDS[kind]
    node.storage.clear()
    node.storage["key"] = new()
    return size(use(node, READS[read](node.storage, new), change))


class Cases(Node):
    @on(Go)
    def go(self, request, client):
        self.send(client, Size(run_case(self, request.case)))


class PlainNode:
    def __init__(self):
        self.storage = {}


def expected(number):
    return LOST if CASES[number][2] in REFUSED else run_case(PlainNode(), number)


def outcome(world, number):
    try:
        return world.call("n1", Go(number)).size
    except NodeError as error:
        world.restart("n1")
        return error.crash.message[: len(LOST)]


def explored_outcome(number):
    clients = {"ada": [Call("n1", Go(number))]}
    violation = explore(
        Cases, 1, clients=clients, network="fifo", invariants=lambda view: not view.sent(Size)
    ).violation
    sent = [event.body["size"] for event in violation.trace if event.kind == "send" and event.type == "Size"]
    return LOST if LOST in violation.why and not sent else sent[0]


def test_a_simulation_agrees_with_plain_python_or_refuses(count):
    with Simulation(Cases, n=1) as world:
        for number in Random(0).sample(range(len(CASES)), count(400, len(CASES))):
            assert outcome(world, number) == expected(number), CASES[number]


def test_the_model_checker_agrees_with_plain_python_or_refuses(count):
    for number in Random(1).sample(range(len(CASES)), count(12, len(CASES))):
        assert explored_outcome(number) == expected(number), CASES[number]


@pytest.mark.cluster
def test_a_cluster_agrees_with_plain_python_or_refuses(count):
    with Cluster(Cases, n=1) as world:
        for number in Random(2).sample(range(len(CASES)), count(20, len(CASES))):
            assert outcome(world, number) == expected(number), CASES[number]


def handle(value, code):
    """Run code as a handler that finds a value in its storage, and return the storage."""
    storage, node = Storage({}.__setitem__), PlainNode()
    storage["key"] = value
    exec(code, {"storage": storage, "self": node})
    storage.end_loans(vars(node))
    return storage


@pytest.mark.parametrize(
    ("value", "code"),
    [
        (defaultdict(int), "storage['key']['missing']"),
        (defaultdict(lambda: defaultdict(list)), "storage['key']['a']['b']"),
        ([Job(2)], "storage['key'][0].history"),
        (["ab", "ab"], "storage['key'][1] = ''.join('ab')"),
        ({0, 8}, "names = storage['key']; names.remove(0); names.update(range(99)); names &= {0, 8}"),
        ({"a": 1, "b": float("nan")}, "table = storage['key']; table['a'] = table.pop('a')"),
        ([{Tally()}, defaultdict(int)], "storage['key'][1][0]"),
        ([1], "log = storage['key']; log.append(2); log.pop()"),
        ([1], "storage.pop('key').append(2)"),
        ([1], "log = storage['key']; log.append(2); storage['key'] = tuple(log[-1:])"),
        ([1], "log = storage['key']; log.append(2); storage['key'] = [len(storage['key']), *log]"),
        ([1], "old = storage['key']; log = storage['key']; log.append(2); storage['key'] = log; assert old == [1]"),
        ({"a": []}, "self.log = storage['key']['a']; self.log.append(1); assert storage['key'] == {'a': []}"),
        ({"a": []}, "self.state = dict(storage['key']); self.state['a'].append(1)"),
        ({"a": []}, "log = storage['key']['a']; log.append(1); storage['other'] = log"),
        ({}, "state = storage['key']; self.log = state['a'] = []; storage['key'] = state; self.log.append(1)"),
        ([1], "self.log = storage.get('other', {'a': []})['a']; self.log.append(1)"),
        ([1], "empty = []; self.log = storage.get('other', empty); self.log.append(1); assert empty == []"),
        ([1], "missing = object(); assert storage.get('other', missing) is missing"),
        ([1], "storage.get('other', (item for item in ()))"),
    ],
)
def test_code_that_loses_nothing_is_accepted(value, code):
    handle(value, code)


@pytest.mark.parametrize(
    ("value", "code"),
    [
        ({"a": [], "b": []}, "state = storage['key']; self.a = state['a']; state['b'].append(1)"),
        ({"a": []}, "self.log = [1]; storage['key']['a'] = self.log"),
        ([[1]], "self.first = storage['key'].pop()"),
        ([1], "storage['key'].append(2); storage['key'] = storage['key'] + [3]"),
        ([1], "log = storage['key']; log.append(2); storage['count'] = len(log)"),
        ([1], "log = storage['key']; log.append(2); storage['key'] = log; log.pop()"),
        ([1], "first, second = storage['key'], storage['key']; first += [2]; second += [3]; storage['key'] = first"),
        ([1], "storage['key'][0] = True"),
        ([1], "storage['key'].append(item for item in ())"),
        ([2, 1], "storage['key'].sort()"),
        ({"a": 1}, "table = storage['key']; table['b'] = table.pop('a')"),
        ({Tally()}, "next(iter(storage['key'])).add()"),
        (OrderedDict(a=1, b=2), "storage['key'].move_to_end('a')"),
        (defaultdict(int), "storage['key']['a'] += 1"),
        (Random(1), "storage['key'].random()"),
        ([[0] for _ in range(2000)], "for index in range(2000): storage['key'][index][0] += index == 1500"),
    ],
)
def test_code_that_loses_a_change_is_refused(value, code):
    with pytest.raises(Mistake, match=r"self\.storage\['key'\] would be lost"):
        handle(value, code)


class Due(Timer):
    pass


class InStart(Node):
    def start(self):
        self.storage.get("key", []).append(1)


class InTimer(Node):
    def start(self):
        self.set_timer(Due(), 1)

    @on(Due)
    def fire(self, timer):
        self.storage.get("key", []).append(1)


@pytest.mark.parametrize("node_class", [InStart, InTimer])
def test_the_error_shows_the_key_both_remedies_and_the_line(node_class):
    with pytest.raises(NodeError) as raised, Simulation(node_class, n=1) as world:
        world.wait(2)
    for message in str(raised.value), explore(node_class, 1).violation.why:
        assert LOST in message
        assert "assign it back after the change, as in `self.storage['key'] = value`" in message
        assert "copy.deepcopy(...)" in message
        assert 'self.storage.get("key", []).append(1)' in message


def test_a_handlers_own_exception_is_reported_instead():
    class Failing(Node):
        @on(Go)
        def go(self, request, client):
            self.storage.get("key", []).append(1)
            raise ValueError

    with Simulation(Failing, n=1) as world, pytest.raises(NodeError, match="ValueError"):
        world.call("n1", Go())


def test_copies_in_attributes_are_independent_and_can_change_in_later_handlers():
    class Keeper(Node):
        def start(self):
            self.first = self.storage.setdefault("key", [])
            self.second = self.storage["key"]

        @on(Go)
        def go(self, request, client):
            self.first.append(1)
            self.send(client, Size(len(self.first) + len(self.second) + len(self.storage["key"])))

    with Simulation(Keeper, n=1) as world:
        assert [world.call("n1", Go()).size for _ in range(3)] == [1, 2, 3]


@pytest.mark.parametrize(
    "loop",
    [
        "entries = [storage['key'][index] for index in range(2000)]",
        "for index in range(2000): log = storage['key']; log[index]",
    ],
)
def test_a_loop_over_a_large_value_loads_it_only_a_few_times(loop, monkeypatch):
    loads = []
    monkeypatch.setattr(Storage, "_decode", lambda _, data: loads.append(1) or pickle.loads(data))
    handle([{"term": term} for term in range(2000)], loop)
    assert len(loads) < 10


def test_keys_iterate_with_digits_ordered_as_numbers():
    keys = ["", "2", "10", "9" * 5000, "a", "a 2 b 9", "a 2 b 10", "a 09", "a 9", "a ٩", "a 10", "a ١١", "b", "²"]
    shuffled = Random(1).sample(keys, len(keys))
    assert sorted(shuffled, key=key_order) == keys
    storage = Storage({}.__setitem__)
    for key in shuffled:
        storage[key] = 1
        assert list(storage) == [present for present in keys if present in storage]
    for key in shuffled:
        del storage[key]
        assert list(storage) == [present for present in keys if present in storage]
