"""What a property receives means what a report prints, for every kind of value and every way to query or change it.

The model is plain Python: the same expression on a value that was built directly, with "ada" in place of an address.
"""

import heapq
import json
import pickle
from abc import ABC
from collections import Counter, OrderedDict, defaultdict, deque
from copy import deepcopy
from dataclasses import dataclass, replace
from random import Random
from typing import Any, NamedTuple

import pytest

from ds101 import Call, Cluster, Message, Node, Simulation, Timer, explore, on
from ds101.checks import within_budget
from ds101.errors import Mistake, Timeout
from ds101.trace import Trace
from ds101.trials import Counterexample, System, TrialGenerator, first_failure
from ds101.trials.fault_types import message_loss
from ds101.verdict import Verdict


class Ask(Message):
    tags: list[str]


class Reply(Message, ABC):
    count: int
    owners: list[str]
    by_owner: dict[str, int]


class LateReply(Reply):
    delay: int


class Pair(NamedTuple):
    owner: str
    items: list[str]


@dataclass
class Job:
    owner: str
    items: list[str]


class Slotted:
    __slots__ = ("items", "owner")

    def __init__(self, owner):
        self.owner = owner
        self.items = [owner]


class Table:
    def __init__(self, owner):
        self.rows = {owner: self}


def increment(counts, key):
    counts[key] += 1


TEXT = [lambda v, name: v == name, lambda v, name: v in (name, "eve"), lambda v, name: str(v) == name]
SEQUENCE = [lambda v, name: name in v, lambda v, name: v[0] == name, lambda v, name: v.count(name)]
SET = [
    lambda v, name: name in v,
    lambda v, name: v == {name},
    lambda v, name: v != {name},
    lambda v, name: v <= {name, "eve"},
    lambda v, name: len(v - {name}),
    lambda v, name: len(v & {name}),
    lambda v, name: v.isdisjoint([name]),
]
DICT = [
    lambda v, name: name in v,
    lambda v, name: v.get(name),
    lambda v, name: name in v.keys(),  # noqa: SIM118
    lambda v, name: v != {name: 2},
    lambda v, name: name in v and v[name],
    lambda v, name: v == {name: 1},
    lambda v, name: list(v) == [name],
]
RECORD = [lambda v, name: v.owner == name, lambda v, name: v.owner != name, lambda v, name: v.items == [name]]

# For each kind of value: how a node builds it from an address, the ways to query it, and the ways to change it.
KINDS = {
    "str": (lambda a: a, TEXT, []),
    "list": (lambda a: [a], SEQUENCE, [list.clear, heapq.heappop, lambda v: v.append("eve")]),
    "tuple": (lambda a: (a, 1), SEQUENCE, []),
    "deque": (lambda a: deque([a]), SEQUENCE, [deque.popleft]),
    "set": (lambda a: {a}, SET, [lambda v: v.pop()]),
    "frozenset": (lambda a: frozenset({a}), SET, []),
    "dict": (lambda a: {a: 1}, DICT, [lambda v: v.popitem()]),
    "frozendict": (lambda a: frozendict({a: 1}), DICT, []),
    "Counter": (lambda a: Counter([a]), DICT, [lambda v: increment(v, "bob")]),
    "OrderedDict": (lambda a: OrderedDict({a: 1}), DICT, [lambda v: v.popitem()]),
    "defaultdict": (lambda a: defaultdict(int, {a: 1}), DICT, [lambda v: v["bob"]]),
    "bytearray": (lambda a: bytearray(b"x"), [lambda v, name: len(v)], [bytearray.clear]),
    "named tuple": (lambda a: Pair(a, [a]), RECORD, [lambda v: v.items.clear()]),
    "dataclass": (lambda a: Job(a, [a]), RECORD, [lambda v: setattr(v, "owner", "bob"), lambda v: v.items.pop()]),
    "slots": (Slotted, RECORD, [lambda v: setattr(v, "owner", "bob")]),
    "cycle": (Table, [lambda v, name: v.rows.get(name) is v], [lambda v: v.rows.clear()]),
    "message": (lambda a: Ask([a]), [lambda v, name: v == Ask([name])], [lambda v: v.tags.clear()]),
    "tuple keys": (lambda a: {(a, 7)}, [lambda v, name: (name, 7) in v], [lambda v: v.clear()]),
}  # fmt: skip
NESTINGS = {
    "alone": (lambda v: v, lambda v: v),
    "in_a_dict": (lambda v: {"x": [v], "y": 0}, lambda v: v["x"][0]),
    "in_an_object": (lambda v: Job("", deque([v])), lambda v: v.items[0]),
}
ONE_CALL = {"ada": [Call("n1", Ask(["b", "a"]))]}
TWO_CALLS = {"ada": [Call("n1", Ask(["b", "a"]))] * 2}


def trials(workload, **options):
    return TrialGenerator(lambda _: System(nodes=1, unit=0.1, fixed_workload=workload, **options), 2)(Random(1))


def in_a_search(node, checks, workload=TWO_CALLS):
    return explore(node, 1, clients=workload, network="fifo", invariants=checks)


def in_trials(node, checks, workload=TWO_CALLS):
    return first_failure(node, checks, trials(workload))


def after_each_event(node, checks, workload=TWO_CALLS):
    return first_failure(node, lambda run: True, trials(workload), invariants=checks)


def keeper_of(build):
    class Keeper(Node):
        @on(Ask)
        def ask(self, request, client):
            for name, (wrap, _) in NESTINGS.items():
                setattr(self, name, wrap(build(client)))
                self.storage[name] = wrap(build(client))
            self.send(client, Reply(1, [], {}))

    return Keeper


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("search", [in_a_search, in_trials, after_each_event])
def test_a_kept_value_answers_as_in_plain_python_whatever_another_property_did_to_it(search, kind):
    build, queries, changes = KINDS[kind]
    answers = set()

    def values_in(view):
        places = [view.states["n1"]] if hasattr(view, "states") else [view.state("n1"), view.storage("n1")]
        return [unwrap(place[name]) for place in places for name, (_, unwrap) in NESTINGS.items() if name in place]

    def changing(change):
        def changes_values(view):
            for value in values_in(view):
                change(value)
            return True

        return changes_values

    def asks(view):
        for value in values_in(view):
            for name in ("ada", "ada.1", "bob"):
                answers.update((index, name, query(value, name)) for index, query in enumerate(queries))
        return True

    checks = [check for change in changes for check in (changing(change), asks)] or [asks]
    result = search(keeper_of(build), checks, ONE_CALL)
    assert result.verdict is Verdict.HOLDS
    models = {"ada": build("ada"), "ada.1": build("ada.1"), "bob": build("ada")}
    assert answers == {
        (index, name, query(model, name)) for name, model in models.items() for index, query in enumerate(queries)
    }


class Server(Node):
    def start(self):
        self.counts = {}

    @on(Ask)
    def ask(self, request, client):
        self.counts[client] = 1
        reply = Reply(1, [client], {client: 1}) if len(self.counts) == 1 else LateReply(2, [client], {}, 5)
        self.send(client, reply)


def matched(record):
    match record:
        case LateReply(count=1):
            return "wrong count"
        case LateReply(2, ["ada"], delay=5):
            return "late"
        case Reply():
            return "reply"
    return "other"


def client_of(address):
    match address:
        case "ada":
            return "ada"
    return "other"


# Each of these is true of the record that carries the second reply.
ABOUT_MESSAGE = [
    lambda record: isinstance(record, LateReply),
    lambda record: isinstance(record, Reply | Timer),
    lambda record: not isinstance(record, Timer),
    lambda record: matched(record) == "late",
    lambda record: record == LateReply(2, ["ada"], {}, 5),
    lambda record: LateReply(2, ["ada.2"], {}, 5) in [record],
    lambda record: record != LateReply(3, ["ada"], {}, 5),
    lambda record: record == Reply and record != Timer,
    lambda record: (record.count, record.owners) == (2, ["ada"]),
    lambda record: deepcopy(record) == record == pickle.loads(pickle.dumps(record)) == replace(record),
]
ABOUT_ADDRESS = [
    lambda record: record.dst == "ada" and record.dst != "bob" and not record.dst != "ada",  # noqa: SIM202
    lambda record: record.dst in ("ada", "bob") and record.dst in {"ada"} and {"ada": 1}[record.dst] == 1,
    lambda record: record.dst == "ada.2" and record.dst != "ada.1" and record.dst.startswith("ada."),
    lambda record: Ask([record.dst]) == Ask(["ada"]),
    lambda record: client_of(record.dst) == "ada" and record.src == "n1",
    lambda record: f"{record.dst}" == "ada.2" and json.dumps(record.dst) == '"ada.2"',
]
ABOUT_EVENT = [
    lambda event: event.type == LateReply and event.type == Reply and event.type != Ask,
    lambda event: event.type in (Ask, Reply) and event.type in {"LateReply"} and event.type != "Reply",
    lambda event: event.body["owners"] == ["ada"],
]


def untrue(claims, record):
    return [index for index, claim in enumerate(claims) if not claim(record)]


@pytest.mark.parametrize("search", [in_a_search, in_trials, after_each_event])
def test_messages_and_operations_mean_what_a_report_prints_whatever_another_property_did_to_them(search):
    seen = []

    def changes(view):
        for item in view.sent(Reply):
            item.body.owners.clear()
        for operation in view.history:
            operation.request.tags.sort()
            operation.outcome = "fail"
            if operation.reply:
                operation.reply.owners.clear()
        for event in getattr(view, "trace", ()):
            event.body.get("owners", []).clear()
        return True

    def asks(view):
        if len(view.history.waits) == 2:
            first, second = view.sent(Reply)
            late, early = (first, second) if first.count == 2 else (second, first)
            seen.append(untrue([*ABOUT_MESSAGE, *ABOUT_ADDRESS], late) + untrue(ABOUT_MESSAGE, view.history[1]))
            assert early.dst != late.dst
            assert early.by_owner["ada"] == 1
            assert list(view.sent(Reply, delay=5)) == list(view.sent("Reply", owners=["ada"], count=2)) == [late]
            assert Ask(["b", "a"]) in view.history
            assert isinstance(view.history[0], Ask)
            assert all(event.body["owners"] for event in getattr(view, "trace", ()) if event.type == Reply)
        return True

    assert search(Server, [changes, asks]).verdict is Verdict.HOLDS
    assert seen
    assert not any(seen)


class Countdown(Node):
    def start(self):
        self.count = 12

    @on(Ask)
    def ask(self, request, client):
        self.count -= 1
        self.send(client, Reply(self.count, [], {}))


def counts_rise(view):
    counts = [item.count for item in view.sent(Reply)]
    return counts == sorted(counts)


def counts_fall(view):
    counts = [item.count for item in view.sent(Reply)]
    return counts == sorted(counts, reverse=True)


@pytest.mark.parametrize("search", [in_trials, after_each_event])
def test_a_trial_lists_the_messages_in_the_order_in_which_they_were_sent(search):
    workload = {"ada": ONE_CALL["ada"] * 11}  # The address ada.10 would be sorted before ada.2.
    assert search(Countdown, counts_fall, workload).verdict is Verdict.HOLDS
    assert search(Countdown, counts_rise, workload).verdict is Verdict.BROKEN


@pytest.mark.parametrize("invariant", [counts_rise, counts_fall])
def test_the_model_checker_refuses_a_property_that_depends_on_the_order_of_the_messages(invariant):
    with pytest.raises(Mistake, match=f"{invariant.__name__} depends on the order of view.sent"):
        in_a_search(Countdown, invariant)


REPLIES = frozenset({Reply, LateReply})


def test_a_set_of_classes_refuses_the_type_of_an_event_instead_of_missing_it():
    with Simulation(Server, n=1) as world:
        world.run(TWO_CALLS)
    [_, late] = world.trace.filter(types=[Reply], kinds=["send"])
    labels = {LateReply: "late"}
    for claim in (lambda: late.type in {Ask, LateReply}, lambda: late.type in REPLIES, lambda: late.type in labels):
        with pytest.raises(Mistake, match="Use a tuple"):
            claim()
    names = {"LateReply"}
    assert late.type in names
    assert late.type in {Ask.__name__, LateReply.__name__}
    assert Counter(event.type for event in world.trace if event.kind == "send")["LateReply"] == 1


@pytest.mark.parametrize("runtime", [Simulation, Cluster])
def test_the_events_of_a_trace_mean_what_a_report_prints(runtime, tmp_path):
    with runtime(Server, n=1) as world:
        world.run(TWO_CALLS)
        trace = world.trace
        addresses = [event.dst for event in trace if event.type == Reply]
        assert world.call("n1", Ask(addresses)).count == 2
    [_, late] = trace.filter(types=[Reply], kinds=["send"])
    assert untrue([*ABOUT_MESSAGE[:-1], *ABOUT_ADDRESS, *ABOUT_EVENT], late) == []
    assert [event.count for event in trace.filter(types=["Reply"], kinds=["send"])] == [1]
    assert within_budget(trace, 1, types=[Reply], clients=True).verdict is Verdict.BROKEN
    assert Ask(["b", "a"]) in world.history
    assert late in reversed(trace)

    assert trace.with_events(list(trace)).digest() == trace.digest()
    trace.save(tmp_path / "trace.json")
    [_, loaded] = Trace.load(tmp_path / "trace.json").filter(types=[Reply], kinds=["send"])
    assert untrue(ABOUT_ADDRESS, loaded) == []


@pytest.mark.parametrize("search", [in_a_search, in_trials, after_each_event])
@pytest.mark.parametrize(
    ("check", "error"),
    [
        (lambda view: Counter(item.dst for item in view.sent(Reply))["ada"] <= 1, "matches several keys"),
        (lambda view: {item.dst: item.count for item in view.sent(Reply)}.get("ada") != 7, "matches several keys"),
        (lambda view: (view.states["n1"] if hasattr(view, "states") else view.state("n1"))["counts"].get("ada") != 7,
         "matches several keys"),
        (lambda view: not any(item.dst in {"ada.2"} for item in view.sent(Reply)), "cannot find the call 'ada.2'"),
        (lambda view: "ada.2" not in {item.dst for item in view.sent(Reply)}, "cannot find the call 'ada.2'"),
        (lambda view: not view.sent(Reply, dellay=5), "no field of LateReply or Reply named 'dellay'"),
    ],
)  # fmt: skip
def test_a_lookup_that_cannot_be_right_is_a_mistake(search, check, error):
    with pytest.raises(Mistake, match=error):
        search(Server, check)


@pytest.mark.parametrize("runtime", [Simulation, Cluster])
@pytest.mark.parametrize("fault", ["drop", "crash"])
def test_a_fault_for_a_base_class_includes_its_subclasses(runtime, fault):
    with runtime(Server, n=1) as world:
        ada = world.client("ada")
        ada.call("n1", Ask([]))
        if fault == "drop":
            world.drop(Reply, "n1", "ada")
        else:
            world.crash("n1", before=Reply)
        with pytest.raises(Timeout):
            ada.call("n1", Ask([]), timeout=0.3)
        if fault == "drop":  # The subclass has used up the one drop.
            assert ada.call("n1", Ask([])).count == 2


def test_message_loss_includes_subclasses_and_its_trial_is_replayed():
    class Beat(Timer):
        pass

    class Beater(Node):
        def start(self):
            self.set_timer(Beat(), 0.05)

        @on(Beat)
        def beat(self, timer):
            self.broadcast(LateReply(1, [], {}, 0))
            self.set_timer(timer, 0.05)

        @on(Reply)
        def hear(self, reply, sender):
            pass

    def loses_nothing(run):
        return all(event.type != LateReply for event in run.trace if event.kind == "drop")

    found = first_failure(Beater, loses_nothing, System(nodes=2, unit=0.1, faults=[message_loss(Reply)]))
    assert found.verdict is Verdict.BROKEN
    line = found.trial.line()
    assert Counterexample.replay(line, Beater, loses_nothing).answer.verdict is Verdict.BROKEN


@pytest.mark.parametrize("search", [in_a_search, after_each_event])
@pytest.mark.parametrize(
    ("key", "is_misspelled"),
    [
        *((key, True) for key in ("trem", "Term", "terms", "entyr 0", "enrty 7", "Entry 0")),
        *((key, False) for key in ("term", "entry 0", "entry 30", "vote bob", "bob term", "term 2", "snapshot", "ada")),
    ],
)
def test_a_key_that_nearly_matches_a_stored_one_is_a_mistake_although_others_are_computed(search, key, is_misspelled):
    class Voter(Node):
        @on(Ask)
        def ask(self, request, client):
            self.storage["term"] = self.storage[f"entry {len(request.tags) - 2}"] = 1
            self.storage[f"vote {self.id}"] = self.storage[f"{self.id} term"] = self.storage[f"term {self.id}"] = 1
            self.storage[client] = 1
            self.send(client, Reply(1, [], {}))

    def reads_key(view: Any):
        return view.storage("n1").get(key) != 2

    if is_misspelled:
        with pytest.raises(Mistake, match=f"There is no storage key {key!r}"):
            search(Voter, reads_key, ONE_CALL)
    else:
        assert search(Voter, reads_key, ONE_CALL).verdict is Verdict.HOLDS
