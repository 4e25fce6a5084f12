"""Each service keeps its guarantee, and exhibits the anomalies that the guarantee allows."""

import tracemalloc
from functools import cache
from itertools import pairwise
from random import Random

import pytest

from ds101.maelstrom.body import Body
from ds101.maelstrom.services import MAX_VERSIONS_BEHIND, MIN_STALE_READS, SERVICES

STORES = ["lin-kv", "seq-kv", "lww-kv"]
NODES = ["n0", "n1", "n2"]


def read(key):
    return Body("read", key=key)


def write(key, value):
    return Body("write", key=key, value=value)


def cas(key, old, new, **options):
    return Body("cas", key=key, to=new, **{"from": old}, **options)


def outcome(reply):
    return reply["code"] if reply.type == "error" else (reply.type, reply.get("value"))


def settled(store, key):
    """Return the outcome of a read after enough other reads for any store to converge."""
    return [outcome(store.handle("n0", read(key))) for _ in range(60)][-1]


def random_history(name, seed, length=14):
    random = Random(seed)
    store = SERVICES[name](Random(f"{seed}/store"))
    history = []
    for _ in range(length):
        client, key, old, new = random.choice(NODES), random.choice("xy"), random.randrange(3), random.randrange(3)
        swap = cas(key, old, new, create_if_not_exists=random.random() < 0.5)
        request = random.choice([read(key), read(key), write(key, new), swap])
        history.append((client, request, outcome(store.handle(client, request))))
    return history


def has_valid_order(*sessions):
    """Try every interleaving of the sessions on a dictionary."""

    def step(values, request):
        key = request["key"]
        if request.type == "write":
            return ("write_ok", None), values | {key: request["value"]}
        if key not in values and not request.get("create_if_not_exists"):
            return 20, values
        if request.type == "read":
            return ("read_ok", values[key]), values
        if key in values and values[key] != request["from"]:
            return 22, values
        return ("cas_ok", None), values | {key: request["to"]}

    @cache
    def search(positions, state):
        waiting = [index for index, session in enumerate(sessions) if positions[index] < len(session)]
        for index in waiting:
            _, request, observed = sessions[index][positions[index]]
            expected, values = step(dict(state), request)
            advanced = (*positions[:index], positions[index] + 1, *positions[index + 1 :])
            if observed == expected and search(advanced, frozenset(values.items())):
                return True
        return not waiting

    return search((0,) * len(sessions), frozenset())


def is_sequentially_consistent(history):
    return has_valid_order(*([entry for entry in history if entry[0] == client] for client in NODES))


@pytest.mark.parametrize(
    ("name", "linearizable", "sequential"),
    [("lin-kv", {True}, {True}), ("seq-kv", {True, False}, {True}), ("lww-kv", {True, False}, {True, False})],
)
def test_a_store_is_exactly_as_consistent_as_its_name_says(name, linearizable, sequential, count):
    histories = [random_history(name, seed) for seed in range(count(300, 20_000))]
    assert {has_valid_order(history) for history in histories} == linearizable
    assert {is_sequentially_consistent(history) for history in histories} == sequential


@pytest.mark.parametrize("name", STORES)
def test_keys_and_values_are_any_json_and_types_differ(name):
    store = SERVICES[name](Random(0))
    values = [1, 1.0, True, "1", None, "null", [1], [True], {"a": 1}, {"a": True}, 10**30]
    for value in values:
        store.handle("n0", write(value, value))
    for value in values:
        assert repr(settled(store, value)) == repr(("read_ok", value))
        matches = [other for other in values if store.handle("n0", cas(value, other, value)).type == "cas_ok"]
        assert repr(matches) == repr([value])


def test_the_order_of_an_objects_fields_does_not_matter():
    store = SERVICES["lin-kv"](Random(0))
    store.handle("n0", write({"a": 1, "b": 2}, {"c": 3, "d": 4}))
    assert store.handle("n0", cas({"b": 2, "a": 1}, {"d": 4, "c": 3}, 5)).type == "cas_ok"


@pytest.mark.parametrize("name", STORES)
def test_cas_creates_a_key_only_on_request(name):
    store = SERVICES[name](Random(0))
    assert outcome(store.handle("n0", cas("x", None, 1))) == 20
    assert settled(store, "x") == 20
    assert store.handle("n0", cas("x", 7, 1, create_if_not_exists=True)).type == "cas_ok"
    assert settled(store, "x") == ("read_ok", 1)
    assert outcome(store.handle("n0", cas("x", 7, 2, create_if_not_exists=True))) == 22


def test_an_omitted_value_is_null():
    store = SERVICES["lin-kv"](Random(0))
    store.handle("n0", Body("write", key="x"))
    assert settled(store, "x") == ("read_ok", None)
    assert store.handle("n0", Body("cas", key="x", to=1)).type == "cas_ok"


@pytest.mark.parametrize(
    ("name", "request_body", "code", "text"),
    [
        ("lin-kv", Body("delete", key="x"), 10, "supports read, write and cas, but not delete"),
        ("seq-kv", Body("write", value=1), 12, 'a write request needs the field "key"'),
        ("lin-tso", read("x"), 10, "supports ts, but not read"),
    ],
)
def test_a_bad_request_gets_a_definite_error(name, request_body, code, text):
    reply = SERVICES[name](Random(0)).handle("n0", request_body)
    assert reply.is_definite_error
    assert reply["code"] == code
    assert text in reply["text"]


def counter_is_correct(seed, before_read):
    """Run a counter that adds with a cas loop on seq-kv, and compare each node's final read with the total."""
    random = Random(seed)
    store = SERVICES["seq-kv"](Random(f"{seed}/store"))

    def value(node):
        return store.handle(node, read("sum")).get("value", 0)

    def add(node, delta):
        old = value(node)
        return store.handle(node, cas("sum", old, old + delta, create_if_not_exists=True)).type == "cas_ok"

    def read_counter(node):
        before_read(store, node, random)
        return value(node)

    total = 0
    for _ in range(30):
        node, delta = random.choice(NODES), random.randrange(5)
        if random.random() < 0.5:
            read_counter(node)
            continue
        total += delta
        assert any(add(node, delta) for _ in range(30))
    return all(read_counter(node) == total for node in NODES)


def test_seq_kv_nearly_always_exposes_a_counter_that_only_reads():
    assert sum(counter_is_correct(seed, lambda *_: None) for seed in range(200)) <= 10


@pytest.mark.parametrize(
    "before_read",
    [
        lambda store, node, random: store.handle(node, write("barrier", random.random())),
        lambda store, node, _: [store.handle(node, read("sum")) for _ in range(30)],
    ],
    ids=["write", "poll"],
)
def test_seq_kv_lets_a_counter_catch_up(before_read):
    assert all(counter_is_correct(seed, before_read) for seed in range(50))


def test_a_cas_that_changes_nothing_may_see_an_old_state():
    outcomes = set()
    for seed in range(50):
        store = SERVICES["seq-kv"](Random(seed))
        store.handle("n0", write("x", 1))
        store.handle("n1", write("x", 2))
        outcomes.add((outcome(store.handle("n0", cas("x", 1, 1))), outcome(store.handle("n2", cas("x", 2, 3)))))
    assert {same for same, _ in outcomes} == {("cas_ok", None), 22}
    assert {change for _, change in outcomes} == {("cas_ok", None), 20, 22}


def test_no_fixed_number_of_reads_is_certain_to_catch_up():
    def last_read(seed):
        store = SERVICES["seq-kv"](Random(seed))
        store.handle("n0", write("x", 1))
        return [store.handle("n1", read("x")).get("value") for _ in range(MIN_STALE_READS + 3)][-1]

    assert {last_read(seed) for seed in range(100)} == {None, 1}


def test_seq_kv_can_order_a_repeated_write_in_the_past():
    store = SERVICES["seq-kv"](Random(0))
    store.handle("n1", write("x", 1))
    store.handle("n2", cas("x", 1, 2))
    assert store.handle("n1", write("x", 1)).type == "write_ok"
    assert settled(store, "x") == ("read_ok", 2)


def test_a_client_of_seq_kv_keeps_up_with_continuous_writes():
    store = SERVICES["seq-kv"](Random(0))
    for number in range(200):
        store.handle("n0", write("x", number))
        assert number - 12 <= store.handle("n1", read("x")).get("value", -1) <= number
    assert 199 - MAX_VERSIONS_BEHIND <= store.handle("n2", read("x"))["value"] < 199


def test_lww_kv_loses_updates_and_serves_stale_values_but_converges():
    winners = set()
    both_swapped = went_back = False
    for seed in range(100):
        store = SERVICES["lww-kv"](Random(seed))
        replies = [store.handle(node, cas("x", None, node, create_if_not_exists=True)) for node in ("n0", "n1")]
        values = [store.handle("n0", read("x")).get("value") for _ in range(60)]
        assert len(set(values[40:])) == 1
        went_back |= any(earlier is not None and later is None for earlier, later in pairwise(values))
        if replies[1].type == "cas_ok":
            both_swapped = True
            winners.add(values[-1])
        else:
            assert values[-1] == "n0"
    assert both_swapped
    assert went_back
    assert winners == {"n0", "n1"}


def test_timestamps_increase_with_gaps():
    oracle = SERVICES["lin-tso"](Random(0))
    timestamps = [oracle.handle(node, Body("ts"))["ts"] for node in NODES * 30]
    steps = [later - earlier for earlier, later in pairwise(timestamps)]
    assert 1 <= min(steps) < max(steps)


@pytest.mark.parametrize("name", STORES)
def test_memory_does_not_grow_with_overwrites_or_reads_of_missing_keys(name):
    store = SERVICES[name](Random(0))
    tracemalloc.start()
    try:
        for number in range(400):
            store.handle("n0", write("x", f"{number:10000}"))
            store.handle("n1", read(f"{number:10000}"))
        retained, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert retained < 1_000_000  # The requests contained 8 MB.
