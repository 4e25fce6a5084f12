"""The model checker accepts correct nodes that use a set, their clock or a random delay in a harmless way."""

import threading
from weakref import WeakKeyDictionary

import pytest

from ds101 import Message, Mistake, Node, Timer, Verdict, explore, on


class Hello(Message):
    at: float = 0.0


class Tick(Timer):
    name: str = ""


def node_that(action):
    class Greeter(Node):
        def start(self):
            self.missing = set(self.peers)
            self.fired = []
            self.set_timer(Tick("first"), 1)

        @on(Tick)
        def tick(self, timer):
            self.fired.append(timer.name)
            if timer.name == "first":
                action(self)

        @on(Hello)
        def hello(self, hello, sender):
            self.missing.discard(sender)

    return Greeter


def greet_missing(node):
    for peer in node.missing:
        node.send(peer, Hello())


@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
def test_a_node_may_send_to_each_member_of_a_set(network):
    greeter = node_that(greet_missing)
    assert explore(greeter, 3, network=network).verdict is Verdict.HOLDS
    result = explore(greeter, 3, network=network, invariants=lambda view: bool(view.state("n1")["missing"]))
    assert result.violation.view.state("n1")["missing"] == set()


def test_the_order_of_a_set_still_matters_on_one_connection_and_before_a_crash():
    def send_all_to_one(node):
        for peer in node.missing:
            node.send("n1", Hello(int(peer[1:])))

    with pytest.raises(Mistake, match="order of a set"):
        explore(node_that(send_all_to_one), 3, network="fifo")
    with pytest.raises(Mistake, match="order of a set"):
        explore(node_that(greet_missing), 3, network="fifo", crashes=1)


def log_if_late(node):
    if node.now() > 5:
        print("late")


@pytest.mark.parametrize(
    "action",
    [lambda node: node.log(f"{node.now():.3f}"), lambda node: node.log(node.random.random()), log_if_late],
    ids=["time", "draw", "condition"],
)
def test_a_number_that_is_only_logged_changes_nothing(action):
    result = explore(node_that(action), 2)
    assert (result.verdict, result.states) == (Verdict.HOLDS, explore(node_that(lambda _: None), 2).states)


DELAYS = {
    "uniform": lambda random: random.uniform(2, 4),
    "arithmetic": lambda random: round(2 * (1 + random.random()), 3),
    "milliseconds": lambda random: random.randint(2_000, 4_000) / 1_000,
    "capped": lambda random: min(4, random.uniform(2, 8)),
    "two draws": lambda random: 3 + random.random() - random.random(),
}


@pytest.mark.parametrize("delay", DELAYS)
@pytest.mark.parametrize(("fixed", "orders"), [(1, {"fixed"}), (3, {"fixed", "random"}), (5, {"random"})])
def test_a_random_delay_allows_the_same_orders_as_its_range(delay, fixed, orders):
    def set_timers(node):
        node.set_timer(Tick("random"), DELAYS[delay](node.random))
        node.set_timer(Tick("fixed"), fixed)

    goals = {name: lambda view, name=name: view.state("n1")["fired"][1:] == [name] for name in ("fixed", "random")}
    result = explore(node_that(set_timers), 1, goals=goals, invariants=lambda view: True)
    assert result.exhausted
    assert set(result.reached) == orders


def act_at_one_moment(node):
    if int(node.now()) == 12_345:
        node.fired.append("rare")


def set_related_timers(node):
    delay = node.random.uniform(1, 3)
    node.set_timer(Tick("early"), delay)
    node.set_timer(Tick("late"), 2 * delay)


@pytest.mark.parametrize(
    "action",
    [
        lambda node: node.fired.append(node.now()),
        lambda node: node.send("n1", Hello(node.now())),
        lambda node: node.storage.update(at=node.now() // 60),
        lambda node: node.set_timer(Tick(), 1 + node.now()),
        lambda node: node.set_timer(Tick(str(node.random.random())), 1),
        lambda node: node.log(1 / node.now()),
        act_at_one_moment,
        set_related_timers,
    ],
)
def test_a_number_with_any_other_effect_is_inconclusive(action):
    result = explore(node_that(action), 1)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.needs_clock_or_draw


class Index:
    def __init__(self):
        self.find = self.scan

    def scan(self):
        pass


@pytest.mark.parametrize(
    ("create", "expected"),
    [(threading.Lock, " holds a lock"), (lambda: lambda: 0, " holds a function"), (Index, ".find holds a method")],
)
def test_an_unsupported_attribute_is_a_mistake_and_not_a_counterexample(create, expected):
    with pytest.raises(Mistake, match=f"self.index{expected}"):
        explore(node_that(lambda node: setattr(node, "index", create())), 1)


class Tally:
    def __init__(self):
        self.count = 0


class TallyWithoutState(Tally):
    def __getstate__(self):
        return {}

    def __setstate__(self, state):
        self.count = 0


class TallyThatResets(Tally):
    def __setstate__(self, state):
        self.count = 0


class TallyThatIsRebuilt(Tally):
    def __reduce__(self):
        return type(self), ()


class SlottedTally:
    __slots__ = ("count",)
    __init__ = Tally.__init__
    __getstate__ = TallyWithoutState.__getstate__
    __setstate__ = TallyWithoutState.__setstate__


@pytest.mark.parametrize("tally", [TallyWithoutState, TallyThatResets, TallyThatIsRebuilt, SlottedTally])
def test_an_object_keeps_the_attributes_that_its_class_does_not_pickle(tally):
    class Counting(Node):
        def start(self):
            self.tally = tally()
            self.set_timer(Tick(), 1)

        @on(Tick)
        def tick(self, timer):
            self.tally.count += 1
            if self.tally.count < 2:
                self.set_timer(timer, 1)

    result = explore(Counting, 1, invariants=lambda view: view.state("n1")["tally"].count < 2)
    assert result.verdict is Verdict.BROKEN


@pytest.mark.parametrize("table", [dict, WeakKeyDictionary])
@pytest.mark.parametrize("is_set_at_start", [False, True])
@pytest.mark.parametrize("expected", [{"first": 1, "second": 1}, {"first": 1, "second": 2}])
def test_a_descriptor_that_keeps_its_values_outside_the_node_is_inconclusive(table, is_set_at_start, expected):
    class Count:
        def __init__(self):
            self.values = table()

        def __get__(self, node, owner):
            return self if node is None else self.values.get(node, 0)

        def __set__(self, node, value):
            self.values[node] = value

    class Counting(Node):
        count = Count()

        def start(self):
            if is_set_at_start:
                self.count = 0
            self.set_timer(Tick("first"), 1)
            self.set_timer(Tick("second"), 2)

        @on(Tick)
        def tick(self, timer):
            self.count += 1
            assert self.count == expected[timer.name]

    result = explore(Counting, 1)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "`values` of the class attribute `Counting.count`" in result.why
