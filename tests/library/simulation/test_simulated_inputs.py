"""What a simulated handler gets from the system clock and the global random generator."""

import datetime
import itertools
import os
import random
import secrets
import time
import uuid
from datetime import datetime as moment
from time import monotonic
from types import ModuleType

import pytest

from ds101 import Message, Node, Simulation, Timer, on
from ds101.model.mode import LAB_MODE
from ds101.trials import System, first_failure
from ds101.verdict import Verdict


class Ask(Message):
    pass


class Answer(Message):
    value: float | str


class Expire(Timer):
    pass


def reader(read):
    class Reader(Node):
        @on(Ask)
        def answer(self, _, client):
            self.send(client, Answer(read()))

    return Reader


def imported_inside():
    import time as clock

    return clock.time()


CLOCKS = {
    "time": lambda: time.time(),
    "nanoseconds": lambda: time.time_ns() / 1e9,
    "imported name": lambda: monotonic(),
    "perf_counter": lambda: time.perf_counter(),
    "default argument": lambda clock=time.time: clock(),
    "imported inside": imported_inside,
    "datetime": lambda: moment.now().timestamp(),
    "with a zone": lambda: datetime.datetime.now(datetime.UTC).timestamp(),
    "calendar": lambda: time.mktime(time.localtime()),
}
DRAWS = {
    "random": lambda: random.random(),
    "unseeded": lambda: random.Random().random(),
    "system": lambda: random.SystemRandom().random(),
    "uuid": lambda: str(uuid.uuid4()),
    "uuid8": lambda: str(uuid.uuid8()),
    "partial uuid8": lambda: str(uuid.uuid8(1, None)),
    "token": lambda: secrets.token_hex(),
    "urandom": lambda: os.urandom(8).hex(),
}


@pytest.mark.parametrize("clock", CLOCKS)
def test_every_clock_follows_simulated_time(clock):
    with Simulation(reader(CLOCKS[clock]), n=1, latency=0) as world:
        before = world.call("n1", Ask()).value
        world.wait(7200)
        assert world.call("n1", Ask()).value - before == pytest.approx(7200, abs=1e-3)


def test_a_jump_of_the_clock_moves_only_the_time_of_day():
    with Simulation({"wall": reader(CLOCKS["time"]), "steady": reader(CLOCKS["imported name"])}, latency=0) as world:
        jumps = {}
        for node in world.nodes:
            before = world.call(node, Ask()).value
            world.skew(node, offset=-60)
            jumps[node] = round(world.call(node, Ask()).value - before)
    assert jumps == {"wall": -60, "steady": 0}


@pytest.mark.parametrize("draw", DRAWS)
def test_draws_depend_only_on_the_seed_and_differ_between_processes(draw):
    def values(seed):
        with Simulation(reader(DRAWS[draw]), n=2, seed=seed) as world:
            drawn = [world.call(node, Ask()).value for node in ("n1", "n1", "n2")]
            world.crash("n1")
            world.restart("n1")
            return [*drawn, world.call("n1", Ask()).value]

    assert values(1) == values(1)
    assert len({*values(1), *values(2)}) == 8


def test_uuid8_keeps_the_blocks_that_it_is_given():
    with Simulation(reader(lambda: f"{uuid.uuid8(0, 2, c=3)} {uuid.uuid8(b=0xABC)}"), n=1) as world:
        complete, partial = world.call("n1", Ask()).value.split()
    assert complete == str(uuid.uuid8(0, 2, 3))
    assert partial.split("-")[2] == "8abc"


def test_nodes_that_seed_the_global_generator_alike_draw_alike_as_real_processes_do():
    class Unlucky(reader(DRAWS["random"])):
        def start(self):
            random.seed(42)

    state = random.getstate()
    with Simulation(Unlucky, n=2) as world:
        assert {world.call(node, Ask()).value for node in world.nodes} == {random.Random(42).random()}
    assert random.getstate() == state


@pytest.mark.parametrize("pause", [lambda: None, lambda: time.sleep(0.001)], ids=["spinning", "sleeping"])
def test_a_loop_that_polls_the_clock_ends(pause):
    def wait():
        began = time.time()
        while time.time() < began + 0.003:
            pause()
        return time.time() - began

    assert Simulation(reader(wait), n=1).call("n1", Ask()).value >= 0.003


def test_a_timer_fires_after_a_deadline_on_the_system_clock():
    class Lease(Node):
        def start(self):
            self.deadline = time.time() + 0.5
            self.set_timer(Expire(), 0.5)

        @on(Expire)
        def expire(self, _):
            self.has_expired = time.time() > self.deadline

    world = Simulation(Lease, n=1)
    world.wait(1)
    assert world.state("n1")["has_expired"]


def test_the_script_and_a_lab_keep_the_real_clock():
    readings = []
    began = time.time()
    with Simulation(reader(CLOCKS["time"]), n=1) as world:
        world.later(7200, lambda: readings.append(time.time()))
        world.wait(7200)
    with LAB_MODE.applied(), Simulation(reader(CLOCKS["time"]), n=1) as world:
        readings.append(world.call("n1", Ask()).value)
    assert type(time) is ModuleType
    assert began <= readings[0] <= readings[1] <= time.time()


@pytest.mark.parametrize(("seconds", "verdict"), [(50, Verdict.BROKEN), (101, Verdict.HOLDS)])
def test_a_lease_on_the_system_clock_is_judged_by_its_length(seconds, verdict):
    class Lock(Node):
        def start(self):
            self.until = 0.0

        @on(Ask)
        def acquire(self, _, client):
            is_free = time.time() >= self.until
            if is_free:
                self.until = time.time() + seconds
            self.send(client, Answer("granted" if is_free else "refused"))

    def is_exclusive(run):
        times = [grant.event.at for grant in run.sent(Answer, value="granted")]
        return all(later - earlier >= 100 for earlier, later in itertools.pairwise(times))

    system = System(nodes=1, unit=30, operations=[lambda turn: Ask()], max_operations=20)
    assert first_failure(Lock, is_exclusive, system).verdict is verdict
