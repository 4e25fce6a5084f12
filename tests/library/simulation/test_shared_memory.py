"""A simulation refuses a change to a variable that its nodes share, and a search with one is inconclusive."""

import functools
import itertools
from collections import OrderedDict, deque
from random import Random

import pytest

from ds101 import Call, Message, Node, Simulation, on
from ds101.errors import Mistake
from ds101.model.mode import LAB_MODE
from ds101.trials import Counterexample, System, Trial, TrialGenerator, first_failure
from ds101.verdict import Verdict


class Add(Message):
    pass


class Total(Message):
    value: int


def server(add):
    class Server(Node):
        @on(Add)
        def add(self, _, client):
            self.send(client, Total(add(self)))

    return Server


def shared_table_server():
    class Table:
        rows = []  # noqa: RUF012 (this is the bug)

    def add(_):
        Table().rows.append(1)
        return len(Table.rows)

    return server(add)


def totals(node_class, calls=2):
    with Simulation(node_class, n=2) as world:
        return [world.call(world.nodes[call % 2], Add()).value for call in range(calls)]


def search(node_class, check=lambda run: True):
    system = System(nodes=2, unit=0.1, operations=[lambda turn: Add()], max_operations=5)
    return first_failure(node_class, check, TrialGenerator(lambda random: system, 10)(Random(1)))


def test_the_refusal_names_the_variable_and_the_remedy():
    with pytest.raises(Mistake, match=r"`Table.rows`. On real processes, each node .* self.storage"):
        totals(shared_table_server())


def test_a_single_trial_is_refused_and_its_replay_is_inconclusive():
    trial = Trial(2, workload={"ada": [Call("n1", Add())]})
    with pytest.raises(Mistake, match=r"Table\.rows"):
        trial.run(shared_table_server())
    replayed = Counterexample.replay(trial.line(), shared_table_server(), lambda run: True)
    assert replayed.explain().verdict is Verdict.INCONCLUSIVE


def test_a_failure_is_inconclusive_and_names_the_variable():
    found = search(shared_table_server(), lambda run: not run.sent(Total, value=3))
    assert found.verdict is Verdict.INCONCLUSIVE
    assert "Table.rows" in found.answer.headline


def test_the_remedies_are_accepted():
    @functools.cache
    def square(number):
        return number * number

    def add(node):
        node.calls = getattr(node, "calls", 0) + 1
        node.log(node.calls)
        return square(node.calls)

    assert totals(server(add), calls=4) == [1, 1, 4, 4]
    assert search(server(add))


@pytest.mark.parametrize("cache", [functools.cache, functools.lru_cache])
@pytest.mark.parametrize("first_change", [1, 2])
def test_a_change_to_a_cached_result_is_refused(cache, first_change):
    @cache
    def registry(name):
        return {"totals": {}}

    def add(node):
        totals = registry("main")["totals"]
        return totals.setdefault("all", 1) if node.id == f"n{first_change}" else 0

    with pytest.raises(Mistake, match="a cached result of registry"):
        totals(server(add))


@pytest.mark.parametrize("cache", [functools.cache, functools.lru_cache])
def test_a_cached_result_is_accepted_if_it_is_only_read_or_belongs_to_one_node(cache):
    class Settings:
        def __init__(self):
            self.step = 1

    @cache
    def settings():
        return {"default": Settings()}

    @cache
    def log_of(node):
        return []

    def add(node):
        node.last = settings()["default"].step
        log_of(node).append(node.last)
        return sum(log_of(node))

    assert totals(server(add), calls=4) == [1, 1, 2, 2]
    settings.cache_clear()
    settings()["default"].step = 2
    assert totals(server(add), calls=4) == [2, 2, 4, 4]


def test_a_helper_that_is_fixed_in_a_later_cell_is_accepted():
    numbers = itertools.count()

    def helper():
        return next(numbers)

    node_class = server(lambda _: helper())
    assert search(node_class).verdict is Verdict.INCONCLUSIVE

    def helper():  # noqa: F811 (as a notebook's cell would)
        return 0

    assert search(node_class)


def test_a_lab_accepts_shared_variables():
    with LAB_MODE.applied():
        assert search(shared_table_server())


@pytest.mark.parametrize(
    ("shared", "change"),
    [
        (itertools.count(), next),
        (iter(range(9)), next),
        (Random(1), Random.random),
        (deque([1], maxlen=1), lambda recent: recent.append(2)),
        ({"n1": [set()]}, lambda nested: nested["n1"][0].add(1)),
        (dict.fromkeys(range(1_000)), lambda table: table.update({500: 1})),
        ([0] * 20_000, lambda events: events.append(1)),
    ],
    ids=["counter", "iterator", "generator", "bounded", "nested", "large", "huge"],
)
def test_a_change_is_noticed_in_any_kind_of_value(shared, change):
    def add(_, *, value=shared):
        change(value)
        return 0

    with pytest.raises(Mistake, match="the default argument `value` of add"):
        totals(server(add))


def test_a_single_change_late_in_a_run_is_noticed():
    seen = []

    def add(node):
        node.calls = getattr(node, "calls", 0) + 1
        if node.calls == 50:
            seen.append(node.id)
        return 0

    with pytest.raises(Mistake, match="`seen`"):
        totals(server(add), calls=100)


def test_a_collection_that_the_script_has_replaced_is_watched():
    seen = []
    node_class = server(lambda node: seen.append(node.id) or 0)
    totals(node_class, calls=0)
    seen = []
    with pytest.raises(Mistake, match="`seen`"):
        totals(node_class)


def test_every_search_is_inconclusive_even_if_the_variable_already_has_its_value():
    cache = {}
    node_class = server(lambda _: cache.setdefault("key", 7))
    for _ in range(2):
        found = search(node_class)
        assert found.verdict is Verdict.INCONCLUSIVE
        assert found.evidence.shared_variables == ("the nonlocal variable `cache`",)


def test_watching_calls_no_method_of_a_shared_object():
    class Cache(OrderedDict):
        def __getitem__(self, other):
            pytest.fail("The simulation called a method of the cache.")

        __eq__ = __getitem__
        __hash__ = None

    cache = Cache(key=Cache())
    with pytest.raises(Mistake, match="`cache`"):
        totals(server(lambda _: cache.update(key=Cache()) or 0))


def test_a_setting_that_the_script_changes_is_not_blamed_on_the_nodes():
    class Settings:
        value = 1

    def client():
        yield Call("n1", Add())
        Settings.value = 4
        yield Call("n1", Add())

    with Simulation(server(lambda _: Settings.value), n=2) as world:
        assert world.call("n1", Add()) == Total(1)
        Settings.value = 2
        assert world.call("n2", Add()) == Total(2)
        world.client("ada").start("n1", Add())
        world.later(1, lambda: setattr(Settings, "value", 3))
        world.wait(2)
        world.run({"bob": client()})
