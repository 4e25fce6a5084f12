"""A `msgspec.Struct` from a script or a notebook works in every runtime."""

from typing import ClassVar

import msgspec
import pytest

from ds101 import Call, Cluster, Message, Node, Simulation, explore, on


class Describe(Message):
    pass


class Description(Message):
    lines: list[str]


def define():
    class Entry(msgspec.Struct, frozen=True, order=True, cache_hash=True):
        FIRST_TERM: ClassVar[int] = 1
        term: int
        command: str = "noop"

        def following(self):
            return Entry(self.term + Entry.FIRST_TERM)

    class Record(msgspec.Struct, kw_only=True, rename="camel", tag=True, omit_defaults=True):
        entries: list[Entry] = []  # msgspec copies it.
        leader_name: str
        votes: dict[str, int] = msgspec.field(default_factory=lambda: {"n1": Record.__name__.count("R")})

        def __post_init__(self):
            self.leader_name = self.leader_name.upper()

    class Snapshot(Record):
        last_index: int
        previous: Snapshot | None = None

        def __post_init__(self):
            super().__post_init__()
            self.last_index = max(self.last_index, 2)

        @property
        def size(self):
            return len(self.entries)

    class Box[T](msgspec.Struct, array_like=True, dict=True, weakref=True):
        item: T

    pair = msgspec.defstruct("Pair", [("left", int), ("right", int, 2)], module=__name__)

    def describe(entry, snapshot):
        encoded = msgspec.json.encode(snapshot)
        try:
            entry.term = 9
        except AttributeError as error:
            refusal = error
        decoded = msgspec.json.decode(encoded, type=Snapshot)
        facts = [entry.following(), entry < Entry(2), entry in {Entry(1)}, refusal, snapshot.size, encoded, decoded]
        return list(map(repr, [*facts, msgspec.json.encode(Box(pair(1))), Snapshot(1, leader_name="bob")]))

    def snapshot():
        return Snapshot(1, Snapshot(0, leader_name="ada"), leader_name="ada", entries=[Entry(3, "put")])

    class Store(Node):
        def start(self):
            self.entry = Entry(1)
            self.storage.setdefault("snapshot", snapshot())

        @on(Describe)
        def describe(self, _, client):
            self.send(client, Description(describe(self.entry, self.storage["snapshot"])))

    return Store, Entry(1), lambda: Description(describe(Entry(1), snapshot()))


@pytest.mark.parametrize("runtime", [Simulation, Cluster])
def test_a_struct_keeps_its_fields_options_and_methods(runtime):
    store, entry, expected = define()
    with runtime(store, n=1) as world:
        world.crash("n1")
        world.restart("n1")
        assert world.call("n1", Describe()) == expected()
        assert world.state("n1")["entry"] == entry


def test_a_struct_works_in_the_model_checker():
    store, _, expected = define()
    lines = expected().lines
    assert explore(
        store,
        1,
        clients={"ada": [Call("n1", Describe())]},
        invariants=lambda view: all(list(sent.body.lines) == lines for sent in view.sent(Description)),
    )
