"""A handler that reads a real clock or generator through a library cannot pass."""

import copy
import cProfile
import gc
import io
import logging
import random
import sched
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from types import MethodType, ModuleType

import numpy as np
import pytest

from ds101 import Call, Message, Mistake, Node, Simulation, explore, on
from ds101.introspection import real_inputs
from ds101.model.mode import LAB_MODE
from ds101.trials import System, TrialGenerator, first_failure
from ds101.verdict import Verdict

LIBRARY = """
import datetime, functools, os, random, time, uuid
import numpy
from time import monotonic as renamed
OWN, SEEDED, NUMPY = random.Random(), random.Random(1), numpy.random.default_rng(1)
class Lease:
    def __init__(self, timer=time.monotonic):
        self.timer = timer
        self.until = self.read() + 60
    def read(self):
        return self.timer()
    def __bool__(self):
        return self.read() < self.until
def limited(handler):
    @functools.wraps(handler)
    def wrapper(*arguments):
        time.time()
        return handler(*arguments)
    return wrapper
def call(function): return function()
def clock(): return renamed()
def wrapped(): return functools.partial(time.time_ns)()
def date(): return datetime.datetime.now()
def calendar(): return time.strftime("%Y")
def default(): return random.choice("ab")
def own(): return OWN.random()
def shared(): return SEEDED.uniform(0, 1)
def unseeded(): return random.Random().random()
def system(): return os.urandom(4)
def identifier(): return uuid.uuid4()
def legacy(): return numpy.random.rand()
def modern(): return NUMPY.random()
def fresh(): return numpy.random.default_rng().random()
def seeded(): return random.Random(7).random()
def pick(generator): return generator.choice("ab")
def converts(): return time.strftime("%Y", time.gmtime(0)), uuid.uuid5(uuid.NAMESPACE_DNS, "a")
"""
READINGS = {
    "clock": "time.monotonic()",
    "wrapped": "time.time_ns()",
    "date": "datetime.now()",
    "calendar": "time.strftime()",
    "default": "random.choice()",
    "own": "Random.random()",
    "shared": "Random.uniform()",
    "unseeded": "Random.random()",
    "system": "os.urandom()",
    "identifier": "uuid.uuid4()",
    "legacy": "RandomState.rand()",
    "modern": "Generator.random()",
    "fresh": "default_rng()",
}


def installed(name, source):
    module = ModuleType(name)
    module.__file__ = f"/venv/site-packages/{name}.py"
    exec(compile(source, module.__file__, "exec"), vars(module))
    return module


library = installed("tiny_library", LIBRARY)
loguru = installed("loguru", "import time\ndef info(): time.time()\ndef catch_wrapper(function): function()")
logger = logging.Logger("nodes")
logger.addHandler(logging.StreamHandler(io.StringIO()))


@pytest.fixture(autouse=True)
def _importable(monkeypatch):
    monkeypatch.setitem(sys.modules, "tiny_library", library)
    monkeypatch.setitem(sys.modules, "loguru", loguru)


class Go(Message):
    pass


class Done(Message):
    pass


def worker(action):
    class Worker(Node):
        def start(self):
            self.count = 0

        @on(Go)
        def go(self, request, client):
            action(self)
            self.send(client, Done())

    return Worker


def simulate(node, calls=1):
    with Simulation(node, n=1) as world:
        for _ in range(calls):
            world.call("n1", Go())


def search(node):
    system = System(nodes=1, unit=1.0, max_operations=2, operations=[lambda turn: Go()])
    return first_failure(node, lambda run: True, TrialGenerator(lambda _: system, 10)(random.Random(1)))


def model_check(node):
    return explore(node, 1, clients={"ada": [Call("n1", Go())]}, invariants=lambda view: True, states=1_000)


@pytest.mark.parametrize(("function", "call"), READINGS.items())
def test_no_runtime_passes_a_reading_inside_a_library(function, call):
    node = worker(lambda _: getattr(library, function)())
    named = f"{call} inside tiny_library.{function}"
    with pytest.raises(Mistake, match=r"self\.(now|random)") as refusal:
        simulate(node)
    assert named in str(refusal.value)
    found, result = search(node), model_check(node)
    assert found.verdict is result.verdict is Verdict.INCONCLUSIVE
    assert named in found.answer.headline
    assert named in result.why


@pytest.mark.parametrize(
    "action",
    [
        lambda _: np.random.rand(),
        lambda _: sched.scheduler().timefunc(),
        lambda _: loguru.catch_wrapper(library.clock),
        lambda node: setattr(node, "kept", str(library.identifier())),
        library.limited(lambda _: None),
    ],
)
def test_a_reading_is_noticed_however_the_handler_reaches_it(action):
    assert search(worker(action)).verdict is model_check(worker(action)).verdict is Verdict.INCONCLUSIVE


def keeps_generators(node):
    if not hasattr(node, "generators"):
        node.generators = [random.Random(1), np.random.default_rng(1)]
    for generator in copy.deepcopy(node.generators):
        generator.random()


def collects_garbage(_):
    def on_collection(*_):
        library.clock()

    gc.callbacks.append(on_collection)
    gc.collect(0)
    gc.callbacks.remove(on_collection)


@pytest.mark.parametrize(
    "action",
    [
        lambda _: (logger.error("a line"), loguru.info()),
        lambda _: (library.seeded(), library.converts()),
        lambda node: library.pick(node.random),
        lambda node: node.log(f"{time.time()} {random.SystemRandom().random()}"),
        lambda _: threading.Event().wait(0),
        keeps_generators,
        collects_garbage,
    ],
)
def test_logging_and_harmless_libraries_hold(action):
    assert search(worker(action))
    assert model_check(worker(action))


def test_a_library_follows_the_simulation_if_it_gets_the_clock_that_the_message_suggests():
    def renew(node):
        node.count += not getattr(node, "lease", None)
        node.lease = library.Lease(timer=time.monotonic)

    with Simulation(worker(renew), n=1) as world:
        for pause in (59, 61, 0):
            world.call("n1", Go())
            world.wait(pause)
        assert world.state("n1")["count"] == 2


def at_call(number, usual, rare):
    def action(node):
        node.count += 1
        (rare if node.count >= number else usual)(node)

    return worker(action)


def test_one_reading_late_in_a_run_is_noticed_even_at_a_line_that_has_called_another_clock():
    node = at_call(500, lambda node: library.call(node.now), lambda _: library.Lease())
    with pytest.raises(Mistake, match="Lease"):
        simulate(node, calls=500)
    node = at_call(500, lambda node: library.Lease(node.now), lambda _: library.Lease())
    with pytest.raises(Mistake, match="Lease"):
        simulate(node, calls=500)


def test_a_line_that_has_called_something_harmless_is_sampled_again():
    node = at_call(50, lambda _: library.call(int), lambda _: library.call(library.renamed))
    with pytest.raises(Mistake, match="monotonic"):
        simulate(node, calls=50 + real_inputs.SAMPLE_INTERVAL)


def test_the_script_and_other_threads_may_read_the_real_clock():
    with Simulation(worker(lambda _: None), n=1) as world:
        world.later(1, library.clock)
        world.wait(2)
    with ThreadPoolExecutor(2) as pool:
        found = pool.map(search, [worker(lambda _: library.clock()), worker(lambda _: library.seeded())])
    assert [each.verdict for each in found] == [Verdict.INCONCLUSIVE, Verdict.HOLDS]


def test_a_profiler_and_the_watch_both_see_a_handler():
    with cProfile.Profile() as profile, pytest.raises(Mistake):
        simulate(worker(lambda _: library.clock()))
    assert library.clock.__code__ in [entry.code for entry in profile.getstats()]


def test_monitoring_ends_by_itself_and_begins_again():
    node = worker(lambda _: library.clock())
    for _ in range(2):
        with pytest.raises(Mistake):
            simulate(node)
        for _ in range(real_inputs.MAX_IDLE_EVENTS + 1):
            library.clock()
        assert not sys.monitoring.get_events(real_inputs.MONITOR._tool)


def test_monitoring_never_makes_a_later_call_fail():
    class Hostile:
        def __call__(self, *_):
            return "called"

        def __getattr__(self, name):
            raise RuntimeError(name)

    def in_a_module():
        return "called"

    in_a_module.__module__ = sys  # psutil's compiled functions have a module here, instead of its name.
    with real_inputs.RealInputWatch(object()):
        assert real_inputs.input_of(in_a_module) is None
        assert eval("function()", {"__name__": "library", "function": MethodType(Hostile(), 1)}) == "called"


def test_a_lab_accepts_any_library():
    node = worker(lambda _: library.clock())
    with LAB_MODE.applied():
        assert search(node)
        assert model_check(node)


def test_the_probe_for_the_order_of_sets_keeps_the_simulated_date():
    def action(node):
        node.seen = {"a", "b"}
        node.year = max(datetime.now().year + len(name) for name in node.seen) + len(list(node.seen))
        node.draw = library.pick(node.random)

    node = worker(action)
    simulate(node)
    assert search(node)
    simulate(node)
