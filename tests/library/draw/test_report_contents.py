"""What reports show of storage writes, of the types in messages, and of the addresses of calls."""

import pickle
from dataclasses import dataclass, field
from enum import Enum
from typing import NamedTuple

import pytest
from pydantic import BaseModel

from ds101 import Call, Cluster, Message, Node, Simulation, Timer, Trace, explore, on
from ds101.debugger import record
from ds101.debugger.stops import stops_of
from ds101.draw import steps_of
from ds101.draw.changes import changed
from ds101.draw.sketch import sketch
from ds101.errors import NodeError, Timeout
from ds101.model.stable_text import stable_repr

WORLDS = [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)]


class Status(Enum):
    ALIVE = 1
    DEAD = 2


@dataclass
class Job:
    tries: int = 0
    status: Status = Status.ALIVE


@dataclass
class Table:
    jobs: dict[str, Job] = field(default_factory=dict)


class Ballot(NamedTuple):
    number: int


class Ask(Message):
    pass


class Release(Message):
    pass


class Done(Message):
    pass


class Note(Message):
    client: str


class Due(Timer):
    slot: tuple[int, int] = (1, 2)


# Storage


class Saver(Node):
    def start(self):
        self.term = 0
        self.storage["boots"] = self.storage.get("boots", 0) + 1

    @on(Ask)
    def save(self, request, client):
        self.storage["tries"] = [7]
        self.term = self.storage["term"] = self.term + 1
        self.send(client, Done())

    @on(Release)
    def delete(self, request, client):
        del self.storage["tries"]
        self.send(client, Done())


@pytest.mark.parametrize("world_class", WORLDS)
def test_a_watched_run_shows_each_write_once_and_never_as_forgotten(world_class):
    with world_class(Saver, n=1, watch=True) as world:
        for request in (Ask(), Ask(), Release()):
            world.call("n1", request)
        world.crash("n1")
        world.restart("n1")
    text = world.trace.text()
    for change in ("storage['boots'] → 1", "storage['tries'] → [7]", "term 1 → 2 (stored)", "del storage['tries']"):
        assert text.count(change) == 1
        assert change in world.trace.svg().replace("&#x27;", "'")
    assert "storage['term']" not in text
    assert "restarts" in text.splitlines()[-2]
    assert text.endswith("  storage['boots'] 1 → 2")


@pytest.mark.parametrize("watch", [False, ("term",)])
def test_storage_is_watched_only_together_with_everything_else(watch):
    with Simulation(Saver, n=1, watch=watch) as world:
        world.call("n1", Ask())
    assert "stor" not in world.trace.text()


@pytest.mark.parametrize("world_class", WORLDS)
def test_an_interrupted_handler_shows_only_the_writes_that_happened(world_class):
    with world_class(Saver, n=1, watch=True) as world:
        world.crash("n1", during=Ask, effects=1)
        with pytest.raises(Timeout):
            world.call("n1", Ask(), timeout=0.3)
        world.wait_until(lambda: world.trace.filter(kinds=["crash"]))
    *_, change, crash = world.trace.filter(kinds=["change", "crash"])
    assert (change.body, crash.kind) == ({"storage['tries']": ["–", "[7]"]}, "crash")


def test_a_handler_that_raises_shows_its_writes():
    class Failing(Node):
        @on(Ask)
        def save(self, request, client):
            self.storage["job"] = 1
            raise ValueError("too late")

    with Simulation(Failing, n=1, watch=True) as world, pytest.raises(NodeError):
        world.call("n1", Ask())
    explored = explore(Failing, 1, clients={"ada": [Call("n1", Ask())]}, invariants=lambda view: True)
    assert "storage['job'] → 1" in world.trace.text()
    assert "storage['job'] → 1" in str(explored)


def test_a_counterexample_shows_the_write_before_a_crash_but_not_the_one_after_it():
    def is_atomic(view):
        return ("tries" in view.storage("n1")) == ("term" in view.storage("n1"))

    result = explore(Saver, 1, clients={"ada": [Call("n1", Ask())]}, crashes=1, invariants=is_atomic)
    assert "storage['tries'] → [7]" in str(result)
    assert "(stored)" not in str(result)


def test_many_changes_displace_no_write_and_a_large_value_shows_its_changed_part():
    class Busy(Node):
        @on(Ask)
        def save(self, request, client):
            for number in range(9):
                setattr(self, f"attribute_{number}", len(self.storage))
            self.storage["log"] = [*self.storage.get("log", range(1_000)), "new"]
            self.send(client, Done())

        @on(Release)
        def fill(self, request, client):
            self.storage.update({f"entry {number}": number for number in range(100)})
            self.send(client, Done())

    with Simulation(Busy, n=1, watch=True) as world:
        for request in (Ask(), Ask(), Release()):
            world.call("n1", request)
    for text in (world.trace.text(), "\n".join(steps_of(world.trace))):
        assert "storage['log']: added 'new'" in text
        assert "… 89 more writes in this event …" in text


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"c": Job(0, Status.DEAD)}, "table.jobs['c'].status Status.ALIVE → Status.DEAD"),
        ({"b": Job(1), "c": Job(2)}, "table.jobs['b'].tries 0 → 1, table.jobs['c'].tries 0 → 2"),
        ({"c": Job(1), "d": 5}, "table.jobs['c'].tries 0 → 1, table.jobs['d'] – → 5"),
        ({"x: <(": 5}, "table.jobs: added 'x: <(': 5"),
    ],
)
def test_a_change_inside_a_helper_object_names_its_path(change, expected):
    jobs = {name: Job() for name in "abc"}
    assert changed("table", stable_repr(Table(jobs)), stable_repr(Table(jobs | change))) == expected


def test_the_path_into_a_large_value_counts_the_items_that_the_trace_omits():
    old, new = (f"Log(…, entries=[…1,200 items, {job}, …3 items])" for job in (Job(1), Job(2)))
    assert changed("log", old, new) == "log.entries[1200].tries 1 → 2"


# The types in messages


@pytest.mark.parametrize(
    ("annotation", "value", "expected"),
    [
        (Table, Table(), "Table(jobs={})"),
        (Status, Status.DEAD, "Status.DEAD"),
        (tuple[int, str], (1, "n1"), "(1, 'n1')"),
        (list[Ballot], [Ballot(3)], "[Ballot(number=3)]"),
        (dict[int, set[str]], {1: {"b", "a"}}, "{1: {'a', 'b'}}"),
        (Ballot | Status | None, Ballot(3), "Ballot(number=3)"),
        (object, (1, {2}), "(1, {2})"),
        (bytes, b"hi", "b'hi'"),
    ],
)
def test_a_message_is_shown_as_its_handler_receives_it(annotation, value, expected):
    put = type("Put", (Message,), {"__annotations__": {"value": annotation}})

    class Store(Node):
        @on(put)
        def store(self, request, client):
            self.send(client, Done())

    with Simulation(Store, n=1) as world:
        world.call("n1", put(value))
    explored = explore(Store, 1, clients={"ada": [Call("n1", put(value))]}, invariants=lambda view: not view.sent(Done))
    for text in (world.trace.text(), world.trace.filter(types=[put]).text(), str(explored)):
        assert f"Put(value={expected})" in text


def test_a_trace_without_its_classes_shows_the_json_form(tmp_path):
    class Sleeper(Node):
        def start(self):
            self.set_timer(Due(), 1)

        @on(Due)
        def wake(self, timer):
            pass

    with Simulation(Sleeper, n=1) as world:
        world.wait(2)
    world.trace.save(tmp_path / "run.json")
    assert "Due(slot=(1, 2))" in world.trace.text()
    for trace in (Trace.load(tmp_path / "run.json"), pickle.loads(pickle.dumps(world.trace))):
        assert "Due(slot=[1, 2])" in trace.text()


# The addresses of calls


class Keeper(Node):
    @on(Ask)
    def ask(self, request, client):
        self.note(client)
        self.send(client, Done())

    def note(self, client):
        self.holder = client

    @on(Note)
    def ignore(self, note, sender):
        pass


class StorageKeeper(Keeper):
    def note(self, client):
        self.storage[client] = True


class PrivateKeeper(Keeper):
    def note(self, client):
        self._holder = client


class Teller(Keeper):
    def note(self, client):
        self.send("n2", Note(client))


class Comparer(Node):
    _holder = None

    @on(Ask)
    def ask(self, request, client):
        if client != self._holder:
            self._holder = client
        self.send(client, Done())


class LateReplier(Node):
    @on(Ask)
    def ask(self, request, client):
        self.waiting = client
        if len(client.split()) == 1:
            self.set_timer(Due(), 0.01)

    @on(Due)
    def reply(self, timer):
        self.send(self.waiting, Done())


class Forwarder(Node):
    @on(Ask)
    def ask(self, request, client):
        self.send("n2", Note(client))

    @on(Note)
    def reply(self, note, sender):
        self.send(note.client, Done())


def two_calls(node, watch=True):
    with Simulation(node, n=2, watch=watch) as world:
        world.run({"ada": [Call("n1", Ask()), Call("n1", Ask())]})
    return world.trace


@pytest.mark.parametrize(("node", "watch"), [(Keeper, True), (StorageKeeper, True), (Teller, False), (Comparer, False)])
def test_a_report_names_each_call_if_a_node_may_depend_on_its_address(node, watch):
    trace = two_calls(node, watch)
    last_reply = trace.filter(types=[Done], kinds=["deliver"])[-1]
    assert "ada.1 → n1" in trace.text()
    assert "n1 → ada.2" in "\n".join(steps_of(trace))
    assert "← ada.2" in trace.svg()
    assert "Done() (ada.2)" in sketch(trace, about=[last_reply.id]).svg


@pytest.mark.parametrize("node", [LateReplier, Forwarder, Saver])
def test_a_report_names_only_the_client_if_the_address_is_merely_for_the_reply(node):
    trace = two_calls(node)
    assert trace.text().count("ada → n1") == 2
    assert "← ada" not in trace.svg()


@pytest.mark.parametrize(("node", "sender"), [(PrivateKeeper, "ada.2"), (LateReplier, "ada")])
def test_the_debugger_names_the_calls_by_the_same_rule(node, sender):
    recording = record(lambda: two_calls(node, watch=False))
    assert f"n1 receives Ask from {sender}" in [stop.title for stop in stops_of(recording)]


def test_a_librarys_bookkeeping_does_not_crowd_out_the_fields_of_a_record():
    class Order(BaseModel):
        number: int

    assert stable_repr([Order(number=1)]) == "[Order(number=1)]"
