"""A search never holds if a handler depends on a clock, an unseeded generator or a changing global."""

import importlib
import random
import runpy
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from ds101 import Node, Simulation, Timer, Verdict, explore, on
from ds101.explorer import Exploration
from ds101.explorer.probes.readings import HIGHEST, Readings
from ds101.introspection.substitutes import substitute_for
from ds101.model.mode import LAB_MODE


class Tick(Timer):
    pass


def ticker(action: Any, ticks: int = 3) -> type[Node]:
    """Return a node that calls `action(self)` at each tick, and fails if that returns true."""

    class Ticker(Node):
        def start(self):
            self.ticks, self.failed = 0, False
            self.set_timer(Tick(), 1)

        @on(Tick)
        def tick(self, _):
            self.ticks += 1
            self.failed = bool(action(self))
            if self.ticks < ticks:
                self.set_timer(Tick(), 1)

    return Ticker


def search(action: Any, ticks: int = 3) -> Exploration:
    return explore(ticker(action, ticks), 1, invariants=lambda view: not view.state("n1")["failed"])


def compiled(setup: str, body: str) -> Any:
    """Return a function of `self` with this body, from a cell of its own."""
    namespace: dict[str, Any] = {"__name__": "__main__"}
    lines = body.replace("\n", "\n    ")
    exec(compile(f"{setup}\ndef action(self):\n    {lines}", "cell.py", "exec"), namespace)
    return namespace["action"]


@pytest.fixture(autouse=True)
def seeded_global_generator():
    state = random.getstate()
    random.seed(1)
    yield
    random.setstate(state)


CLOCKS = [
    ("import time; BEGAN = time.time()", "return time.time() - BEGAN > 3600", "time.time()"),
    ("import time as t; END = t.monotonic() + 99", "return t.monotonic() > END", "time.monotonic()"),
    ("from time import time_ns as now; BEGAN = now()", "return now() - BEGAN > 10**12", "time.time_ns()"),
    ("from time import perf_counter as now", "began = now()\nreturn now() - began > 50", "time.perf_counter()"),
    ("from time import time; BEGAN = time()", "return 300 < time() - BEGAN < 400", "time.time()"),
    ("from time import time; BEGAN = time() - 5", "return time() - BEGAN < 0.001", "time.time()"),
    ("import time", "return int(time.time()) % 3600 == 77", "time.time()"),
    ("import time", "return time.localtime().tm_year > 2200", "time.localtime()"),
    ("import time", "return time.strftime('%Y') > '2200'", "time.strftime()"),
    ("from datetime import datetime", "return datetime.now() > datetime(2200, 1, 1)", "datetime.now()"),
    ("import datetime; M = datetime.date.today().month", "return datetime.date.today().month == M % 12 + 1", "today()"),
    ("import datetime; now = datetime.datetime.now", "return now().year > 2200", "datetime.now()"),
    ("", "from datetime import date\nreturn date.today().year > 2200", "date.today()"),
    ("", "import time\nreturn time.time() > 7e9", "time.time()"),
    ("import time\ndef late(clock=time.time): return clock() > 7e9", "return late()", "time.time()"),
    ("import time\ndef late(*, clock=time.time): return clock() > 7e9", "return late()", "time.time()"),
    ("import time\nclass Clock: now = staticmethod(time.time)", "return Clock().now() > 7e9", "time.time()"),
    ("import time; CLOCKS = {'wall': time.time}", "return CLOCKS['wall']() > 7e9", "time.time()"),
    ("import time, functools\n@functools.cache\ndef now(): return time.time()\nnow()", "return now() > 7e9", "time()"),
    ("import time", "if self.ticks == 1: self.clock = time.time\nelse: return self.clock() > 7e9", "time.time()"),
    ("import time, timeit; END = time.perf_counter() + 99", "return timeit.default_timer() > END", "perf_counter()"),
    (
        "import time, dataclasses\n@dataclasses.dataclass\n"
        "class Stamp: at: float = dataclasses.field(default_factory=time.time)",
        "return Stamp().at > 7e9",
        "time.time()",
    ),
]
DRAWS = [
    ("import random", "return random.random() < 1e-6", "random.random()"),
    ("import random", "return random.random() > 0.999999", "random.random()"),
    ("import random", "return 0.4 < random.random() < 0.400001", "random.random()"),
    ("import random", "return random.randint(1, 10**6) == 4242", "random.randint()"),
    ("from random import choice", "return choice(range(10**6)) == 77", "random.choice()"),
    ("from random import uniform", "return uniform(0, 1e6) < 1", "random.uniform()"),
    ("import random; RNG = random.Random(5)", "return RNG.random() < 1e-6", "random() of the global `RNG`"),
    ("import random; draw = random.Random().random", "return draw() < 1e-9", "the global `draw`"),
    ("from random import Random", "return Random().random() < 1e-9", "an unseeded Random()"),
    ("import random", "return random.SystemRandom().random() < 1e-9", "SystemRandom()"),
    ("import uuid", "return uuid.uuid4().hex.startswith('00000000')", "uuid.uuid4()"),
    ("import uuid", "return uuid.uuid8().hex.startswith('00000000')", "uuid.uuid8()"),
    ("import uuid", "return uuid.uuid8(1, c=2).hex[13:16] == 'fff'", "uuid.uuid8()"),
    ("import secrets", "return secrets.randbelow(10**9) == 5", "secrets.randbelow()"),
    ("from secrets import token_hex", "return token_hex(4) == 'ffffffff'", "secrets.token_hex()"),
    ("import os", "return os.urandom(4) == bytes(4)", "os.urandom()"),
    ("import random, functools; roll = functools.partial(random.randrange, 10**6)", "return roll() == 0", "randrange"),
]
VARIABLES = [
    ("import itertools; IDS = itertools.count()", "return next(IDS) == 5000", "the global `IDS`"),
    ("import itertools; IDS = itertools.count()", "return next(IDS) == 1", "the global `IDS`"),
    ("import itertools; new_id = itertools.count().__next__", "return new_id() == 5000", "the global `new_id`"),
    ("def ids():\n    yield from range(10**6)\nIDS = ids()", "return next(IDS) > 5000", "the global `IDS`"),
    ("import itertools; TURNS = itertools.cycle('a' * 999 + 'b')", "return next(TURNS) == 'b'", "the global `TURNS`"),
    ("N, LIMIT = 0, 5000", "global N\nN += 1\nreturn N == LIMIT", "the global `N`"),
    ("N = 0", "globals()['N'] += 1\nreturn globals()['N'] > 5000", "the global `N`"),
    ("TICKETS = iter(range(500))", "return next(TICKETS, None) is None", "the global `TICKETS`"),
    ("LEFT = 5000", "global LEFT\nLEFT -= 1\nreturn LEFT == 0", "the global `LEFT`"),
    ("SEEN = False", "global SEEN\nif self.ticks == 1: return SEEN\nSEEN = True", "the global `SEEN`"),
    (
        "def counter():\n    n = 0\n    def step():\n        nonlocal n\n        n += 1\n        return n\n"
        "    return step\nstep = counter()",
        "return step() == 5000",
        "the nonlocal variable `n`",
    ),
    (
        "def note(seen=[]):\n    seen.append(1)\n    return len(seen)",
        "return note() == 5000",
        "argument `seen` of note",
    ),
    ("def note(seen=set()):\n    seen.add(len(seen))\n    return len(seen)", "return note() > 5000", "`seen` of note"),
    ("def note(seen={}):\n    seen[len(seen)] = 1\n    return len(seen)", "return note() > 5000", "`seen` of note"),
    ("class Ids: last = 0", "Ids.last += 1\nreturn Ids.last % 5000 == 0", "the class attribute `Ids.last`"),
    ("", "cls = type(self)\ncls.n = getattr(cls, 'n', 0) + 1\nreturn cls.n > 5000", "the class attribute `Ticker.n`"),
    ("class Stats: pass\nS = Stats(); S.n = 0", "S.n += 1\nreturn S.n > 5000", "the attribute `n` of the global `S`"),
    ("class Stats: __slots__ = ('n',)\nS = Stats(); S.n = 0", "S.n += 1\nreturn S.n > 5000", "the attribute `n`"),
    ("import types; S = types.SimpleNamespace(n=0)", "S.n += 1\nreturn S.n > 5000", "the attribute `n`"),
    ("def f(): pass\nf.calls = 0", "f.calls += 1\nreturn f.calls > 5000", "the function attribute `f.calls`"),
    ("import collections; Q = collections.deque()", "Q.append(1)\nreturn len(Q) > 5000", "the global `Q`"),
    (
        "import functools\n@functools.cache\ndef registry(): return []",
        "registry().append(1)\nreturn len(registry()) > 5000",
        "a cached result of registry",
    ),
    (
        "import functools\n@functools.lru_cache\ndef totals(): return {'n': 0}",
        "totals()['n'] += 1\nreturn totals()['n'] > 5000",
        "a cached result of totals",
    ),
    (
        "import functools, itertools; IDS = itertools.count()\n@functools.cache\ndef id_of(name): return next(IDS)",
        "return id_of(self.id) == 5000",
        "the global `IDS`",
    ),
    ("import functools\n@functools.cache\ndef ticks(node): return node.ticks", "ticks(self)", "cached_property"),
    (
        "import functools\n@functools.cache\ndef firsts(): return {}",
        "return firsts().setdefault('tick', self.ticks) == 3",
        "a cached result of firsts",
    ),
    (
        "import contextvars; FIRST = contextvars.ContextVar('first')",
        "FIRST.set(FIRST.get(self.ticks))\nreturn FIRST.get() == 3",
        "the global `FIRST`",
    ),
]


@pytest.mark.parametrize(("setup", "body", "cause"), [*CLOCKS, *DRAWS, *VARIABLES])
def test_a_rare_dependence_makes_the_search_inconclusive_and_is_named(setup: str, body: str, cause: str):
    result = search(compiled(setup, body))
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.why.startswith("Ticker.tick depends on ")
    assert cause in result.why


HARMLESS = [
    ("import time", "self.log(time.time())"),
    ("import time; BEGAN = time.time()", "print(f'{time.time() - BEGAN:.2f}', int(time.monotonic()), time.ctime())"),
    ("from time import perf_counter as now", "began = now()\nif now() - began > 1: self.log('slow')"),
    ("from datetime import datetime", "self.log(datetime.now().isoformat())"),
    ("import logging, time", "logging.getLogger('quiet').debug('%s', time.time())"),
    ("import time", "began = time.perf_counter()\nwhile time.perf_counter() - began < 1e-5: pass"),
    ("import time; TOTAL = 0.0", "global TOTAL\nbegan = time.time()\nTOTAL += time.time() - began"),
    ("import time", "return time.gmtime(0).tm_year != 1970"),
    ("", "from datetime import datetime\nself.log(datetime.now().strftime('%H:%M'))"),
    ("import time; BEGAN = time.monotonic()", "assert time.monotonic() >= BEGAN"),
    ("import datetime", "return type(datetime.date(2020, 1, 1)) is not datetime.date"),
    ("import random", "draws = random.Random()\ndraws.seed(1)\nself.value = draws.randrange(99), draws.random()"),
    ("import uuid", "self.log(uuid.uuid4())"),
    ("import uuid", "self.value = uuid.uuid8(0, 2, c=3).hex\nreturn self.value.startswith('f')"),
    ("import random", "return random.Random(1).random() > 0.5"),
    ("import random", "random.seed(1)\nreturn random.random() > 0.5"),
    ("import random", "return not isinstance(self.random, random.Random)"),
    ("import random", "if self.ticks == 1: self.rng = random.Random(1)\nreturn self.rng.random() > 2"),
    ("import os", "return os.path.join('a', 'b') == ''"),
    (
        "from datetime import datetime",
        "self.storage['day'] = self.day = datetime(2020, 1, 1)\nreturn not isinstance(self.day, datetime)",
    ),
    ("import functools\n@functools.lru_cache\ndef double(n): return [2 * n]", "return double(self.ticks) == [7]"),
    (
        "import functools\nclass Limits: most = 7\nLIMITS = Limits()\n@functools.cache\ndef most(of): return of.most",
        "return self.ticks > most(LIMITS)",
    ),
    ("import contextvars; TICK = contextvars.ContextVar('tick')", "with TICK.set(self.ticks): return TICK.get() > 7"),
    ("def double(n, memo={}): return memo.setdefault(n, 2 * n)", "return double(self.ticks) == 7"),
    ("CALLS = 0", "global CALLS\nCALLS += 1\nself.log(1 / CALLS)"),
    ("import itertools; LINES = itertools.count(1)", "self.log(f'line {next(LINES)}')"),
    ("import itertools; LINES = itertools.count(1)", "self.log(1 / next(LINES))"),
    ("TABLE = None", "global TABLE\nTABLE = TABLE or (1, 2)\nreturn TABLE[0] == 2"),
]


@pytest.mark.parametrize(("setup", "body"), HARMLESS)
def test_an_input_that_does_not_affect_the_node_changes_no_verdict(setup: str, body: str):
    result = search(compiled(setup, body))
    assert (result.verdict, result.states, result.handler_runs) == (Verdict.HOLDS, 4, 4)


def search_file(folder: Path, body: str) -> Exploration:
    """Search with an action whose source is available, as it is in a script or a notebook."""
    lines = body.replace("\n", "\n    ")
    path = folder / "action.py"
    path.write_text(f"{HELPERS}\ndef action(self):\n    {lines}\n", encoding="utf-8")
    return search(runpy.run_path(str(path))["action"])


HELPERS = """
import random, time
from datetime import date, datetime
def roll(): return int(random.random() * 1000)
def is_unlucky(number): return number * 7 == 3500
def note(node, text): node.log(text)
def logged(node, at, value):
    node.log(at)
    return value
"""


@pytest.mark.parametrize(
    "body",
    [
        "return int(random.random() * 1000) == 500",
        "return time.strftime('%H:%M:%S') == '03:17:05'",
        "return (datetime\n.now()\n.isoformat()).startswith('2077-03-05')",
        "return is_unlucky(number=roll())",
        "if roll() != 500: return\nself.value = 1",
        "first, second = roll(), 1\nif first == 500: self.cancel_timer(None)",
        "rolls = [roll() for _ in range(2)]\nreturn 500 in rolls",
        "assert roll() != 500",
        "match roll():\n    case 500: return True",
        "day = datetime(2200, 1, 1)\nreturn type(day) is datetime and datetime.now() > day",
    ],
)
def test_a_condition_on_a_computed_reading_makes_the_search_inconclusive(tmp_path: Path, body: str):
    result = search_file(tmp_path, body)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "action.py, line" in result.why


@pytest.mark.parametrize(
    "body",
    [
        "if roll() == 500: note(self, 'sampled')",
        "if roll() != 500: return\nself.log('sampled')",
        "note(self, 'late' if time.time() > 7e9 else 'early')",
        "words = ['tick']\nif time.time() > 7e9: words.append('late')\nself.log(' '.join(words))",
        "value = time.time()\nself.log(value)\nvalue = self.ticks\nreturn value == 7",
        "return logged(self, time.time(), self.ticks) == 7",
        "began = time.monotonic()\nassert time.monotonic() >= began",
        "self.log(datetime.now())\nreturn type(date(2020, 1, 1)) is not date or type(int) is not type",
        "match datetime.now():\n    case datetime(): self.log('a date')",
        "class Day(date): pass\nself.log(date.today())\nself.kind = date\nreturn Day(2020, 1, 1).year != 2020",
    ],
)
def test_a_condition_that_only_decides_what_is_logged_changes_no_verdict(tmp_path: Path, body: str):
    assert search_file(tmp_path, body).verdict is Verdict.HOLDS


def test_the_reason_names_the_line_and_the_remedy():
    def is_late(node: Node) -> bool:
        node.log(time.monotonic())
        return time.time() > 7e9

    why = search(is_late).why
    assert "in is_late:  return time.time() > 7e9" in why
    assert "use timers instead" in why


@pytest.mark.parametrize(
    ("setup", "body"),
    [
        ("import random", "return self.ticks == 1_101 and random.random() < 1e-6"),
        ("import itertools; IDS = itertools.count()", "return self.ticks == 1_101 and next(IDS) == 5000"),
    ],
)
def test_a_dependence_is_found_after_many_runs_without_one(setup: str, body: str):
    assert search(compiled(setup, body), ticks=1_102).verdict is Verdict.INCONCLUSIVE


def test_a_dependence_in_a_helper_module_is_found(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    (tmp_path / "lease_helpers.py").write_text(
        "from time import time\ndef expired(): return time() > 7e9\nUSES = 0\n", encoding="utf-8"
    )
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setitem(sys.modules, "lease_helpers", importlib.import_module("lease_helpers"))
    assert "lease_helpers.py, line 2" in search(compiled("import lease_helpers as h", "return h.expired()")).why
    assert "`USES`" in search(compiled("import lease_helpers as h", "h.USES += 1\nreturn h.USES > 999")).why


def test_a_class_from_an_anonymous_namespace_is_searched_too():
    namespace: dict[str, Any] = {}
    exec("import time\nclass Lease:\n    def expired(self): return time.time() > 7e9", namespace)
    lease = namespace["Lease"]()
    assert "time.time()" in search(lambda _: lease.expired()).why


@pytest.mark.needs("numpy")
def test_a_draw_from_numpy_is_reported():
    assert "NumPy's rand()" in search(compiled("import numpy as np", "return np.random.rand() < 1e-9")).why
    seeded = compiled("import numpy as np", "return np.random.default_rng(1).random() < 1e-9")
    assert search(seeded).verdict is Verdict.HOLDS


def test_a_violation_is_reported_despite_a_dependence():
    result = search(lambda node: random.random() < 1e-9 or node.ticks == 3)
    assert result.verdict is Verdict.BROKEN


def test_a_search_leaves_the_real_objects_and_no_forced_value_behind():
    action = compiled("import time; CALLS = 0", "global CALLS\nCALLS += 1\nself.log(time.time())")
    assert search(action).verdict is Verdict.HOLDS
    assert action.__globals__["time"] is time
    assert action.__globals__["CALLS"] < 20

    action = compiled("import time", "self.log(time.time())")  # A simulation refuses a global that changes.
    assert search(action).verdict is Verdict.HOLDS
    with Simulation(ticker(action), 1) as world:
        world.wait(5)
        assert world.state("n1")["ticks"] == 3


def test_a_forced_draw_reaches_the_end_of_a_range_that_is_not_a_power_of_two():
    with Readings(forced=HIGHEST):
        assert substitute_for(random).randrange(10**9) == 10**9 - 1


def test_a_substitute_reads_the_real_clock_in_another_thread():
    clock = substitute_for(time)
    with Readings(forced=HIGHEST) as readings, ThreadPoolExecutor(1) as other_thread:
        assert other_thread.submit(clock.time).result() < HIGHEST < clock.time()
    assert len(readings.taken) == 1


def test_a_lab_accepts_a_solution_that_rarely_depends_on_an_outside_input():
    with LAB_MODE.applied():
        assert search(lambda node: random.random() < 1e-9 or time.time() > 7e9).verdict is Verdict.HOLDS
