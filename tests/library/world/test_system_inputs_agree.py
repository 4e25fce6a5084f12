"""A handler that uses the system's clocks, UUIDs or a cached property works alike on processes and in a simulation."""

import datetime as dates
import functools
import time
import uuid
from dataclasses import dataclass
from datetime import datetime

import msgspec
import pytest

from ds101 import Call, Cluster, Message, Mistake, Node, Simulation, on
from ds101.model.mode import LAB_MODE

STARTED, STARTED_NS, BORN, BIRTHDAY = time.monotonic(), time.perf_counter_ns(), time.time(), datetime.now()
THIRD, TIMEOUT = 100 / 3, 300.0


@dataclass(frozen=True)
class Config:
    nodes: int

    @functools.cached_property
    def quorum(self):
        return self.nodes // 2 + 1


CONFIG = Config(3)


def in_order(make, key):
    values = [key(make()) for _ in range(9)]
    return values == sorted(values)


FACTS = (
    lambda: [make().version for make in (uuid.uuid1, uuid.uuid4, uuid.uuid6, uuid.uuid7)] == [1, 4, 6, 7],
    lambda: in_order(uuid.uuid1, lambda each: each.time) and in_order(uuid.uuid6, int) and in_order(uuid.uuid7, int),
    lambda: abs(uuid.uuid7().time / 1e3 - time.time()) < 60,
    lambda: (uuid.uuid1(5, 6).node, uuid.uuid6(clock_seq=6).clock_seq) == (5, 6),
    lambda: msgspec.json.decode(msgspec.json.encode([datetime.now()]), type=list[datetime])[0].__class__ is datetime,
    lambda: 0 <= time.monotonic() - STARTED < 20_000 and 0 <= time.perf_counter_ns() - STARTED_NS < 2e13,
    lambda: 0 <= time.time() - BORN < 20_000 and 0 <= (datetime.now() - BIRTHDAY).total_seconds() < 20_000,
    lambda: (THIRD * 3, TIMEOUT) == (100, 300),
    lambda: CONFIG.quorum == 2,
)


class Ask(Message):
    pass


class Answer(Message):
    values: list[float]


class Witness(Node):
    @on(Ask)
    def answer(self, request, client):
        self.send(client, Answer([float(fact()) for fact in FACTS]))


class Clocks(Node):
    def start(self):
        self.clock = time.time

    @on(Ask)
    def answer(self, request, client):
        from time import time_ns

        kind = dates.datetime
        readings = [time.time(), self.clock(), time_ns() / 1e9, kind.now().timestamp(), time.mktime(time.localtime())]
        self.send(client, Answer([*readings, time.monotonic()]))


def leads(world):
    ahead, true = (world.call(node, Ask()).values for node in ("n1", "n2"))
    return [round(first - second, -3) for first, second in zip(ahead, true, strict=True)]


@pytest.mark.parametrize("runtime", [Simulation, Cluster])
def test_the_same_facts_hold(runtime):
    with runtime(Witness, n=1) as world:
        assert world.call("n1", Ask()).values == [1.0] * len(FACTS)


@pytest.mark.parametrize("runtime", [Simulation, Cluster])
def test_a_skew_moves_the_wall_clock_but_not_the_monotonic_one(runtime):
    with runtime(Clocks, n=2) as world:
        world.skew("n1", 10_000)
        assert leads(world) == [10_000] * 5 + [0]
        world.crash("n1")
        world.restart("n1")
        assert leads(world) == [10_000] * 5 + [0]


@pytest.mark.parametrize("runtime", [Simulation, Cluster])
def test_a_lab_leaves_the_system_clock_alone(runtime):
    with LAB_MODE.applied(), runtime(Clocks, n=2) as world:
        world.skew("n1", 10_000)
        assert leads(world) == [0] * 6


def test_an_assignment_to_a_cached_property_is_still_a_change():
    config = Config(5)

    class Reconfiguring(Node):
        @on(Ask)
        def answer(self, request, client):
            vars(config)["quorum"] = config.quorum + 1
            self.send(client, Answer([]))

    with Simulation(Reconfiguring, n=1) as world, pytest.raises(Mistake, match="quorum"):
        world.run({"ada": [Call("n1", Ask())] * 2})
