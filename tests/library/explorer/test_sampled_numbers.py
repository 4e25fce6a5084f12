"""A number that the search only samples supports "holds" only if it reaches nothing but a delay or a log line."""

import json
import linecache
import math
import sys
from textwrap import indent

import pytest

from ds101 import Verdict, explore

PROGRAM = """
import datetime, decimal, io, json, logging, math, struct, sys
from collections import defaultdict
from math import sqrt
from ds101 import Node, Timer, on

logger = logging.Logger("sampled")
logger.addHandler(logging.StreamHandler())
RARE = (0, 0, 0, 1, 0, 0, 0, 0)

class Tick(Timer):
    name: str = "random"

class Box:
    def __init__(self, value): self.value = value
    def __str__(self): return f"{self.value:.1f}"

kept = Box([])

def stamp(node): return f"[{node.now():.1f}]"

class Subject(Node):
    def note(self, text): self.log(f"{self.id}: {text}")
    def info(self, text): self.bad = text.count("0.4")
    def wait(self, delay): self.set_timer(Tick(), delay)

    @on(Tick)
    def tick(self, timer): self.fired.append(timer.name)

    def start(self):
        self.bad = 0
        self.fired = []
        random = self.random
        x = random.random()
"""


def load(body, has_source=True):
    text = PROGRAM + indent(body, " " * 8) + "\n"
    filename = f"sampled_{abs(hash(body))}.py" if has_source else "<string>"
    if has_source:
        linecache.cache[filename] = (len(text), None, text.splitlines(keepends=True), filename)
    names = {"__name__": "sampled"}
    exec(compile(text, filename, "exec"), names)
    return names


def search(body, invariant=lambda view: not view.state("n1")["bad"]):
    return explore(load(body)["Subject"], 1, invariants=invariant)


@pytest.mark.parametrize(
    "body",
    [
        "self.bad = RARE[int(x * 8)]",
        "self.bad = RARE[math.floor(x * 8)]",
        "self.bad = RARE[random.randrange(800) // 100]",
        "self.bad = RARE[random.getrandbits(256) >> 253]",
        "self.bad = {77: 1}.get(random.randint(0, 999), 0)",
        "self.bad = {0.4: 1}.get(round(x, 1), 0)",
        "self.bad = {77: 1}.get(int(self.now()), 0)",
        "self.bad = Box(self.now()).value > 1.5e9",
        "self.bad = 0.4 < Box(x).value < 0.41",
        "self.bad = math.isclose(Box(x).value, 0.4, abs_tol=0.01)",
        "self.bad = max(0, 0.01 - abs(x - 0.4))",
        "self.bad = random.binomialvariate(1, 0.001)",
        "self.bad = math.fmax(0, 0.01 - abs(x - 0.4))",
        "self.bad = math.signbit(math.fma(x, x, -0.16)) and x > 0.39",
        "self.bad = random.choices([0] * 70 + [1] + [0] * 129)[0]",
        "self.bad = isinstance(Box(x).value, float) and RARE[int(x * 8)]",
        "self.bad = RARE[int(x * 8)] if type(x) is float else 0",
        "self.bad = f'{x:.1f}'.count('4')",
        "self.bad = ('%.1f' % x).count('4')",
        "self.bad = str(Box(x)).count('4')",
        "self.bad = json.dumps(x).count('0.4')",
        "self.bad = stamp(self).count('[77.')",
        "text = str(x)\nself.log(text)\nself.storage['rare'] = text.count('0.4')",
        "self.info(f'{x}')",
        "kept.value.append((self.id, Box(x)))",
        "out = io.StringIO()\nprint(x, file=out)\nself.bad = out.getvalue().count('0.4')",
        "self.set_timer(Tick('a' * RARE[int(x * 8)]), 1)",
        "try: self.bad = RARE[int(x * 8)]\nexcept BaseException: pass",
        "try: self.bad = RARE[int(decimal.Decimal(x) * 8)]\nexcept Exception: pass",
        "try: 1 / (random.randrange(999) - 77)\nexcept ZeroDivisionError: self.bad = 1",
        "self.log(1 / (int(x * 8) - 3))",
        "self.log(math.log(abs(x - 0.4) - 0.01))",
        "self.wait(abs(x - 0.4) - 0.01)",
        "self.wait((0.01, abs(x - 0.4)))",
        "self.wait(abs(x - 0.4))\nself.set_timer(Tick('fixed'), 0.05)",
        "self.set_timer(Tick('fixed'), 2)\nself.wait(1 + 5 * RARE[int(x * 8)])",
    ],
)
def test_an_effect_that_every_sample_misses_is_inconclusive(body):
    result = search(body)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.needs_clock_or_draw


@pytest.mark.parametrize(
    "delay",
    [
        "max(0.2, min(5, 2**3 * (0.5 + x)))",
        "2 ** random.uniform(0, 3)",
        "random.expovariate(2)",
        "random.gauss(5, 0.1)",
        "random.triangular(1, 3)",
        "int(random.uniform(150, 300)) / 1000",
        "float(random.randrange(0, 9000, 5)) / 1000",
        "math.exp(x) + sqrt(x) + math.pow(2, x) + math.ceil(x)",
        "random.getrandbits(32) % 150 / 1000",
        "(random.getrandbits(32) & 255) / 1000",
        "(x - 0.4) ** 2",
        "(x, 2 * x)",
        "Box(x).value",
    ],
)
def test_a_computed_delay_holds(delay):
    body = f"delay = {delay}\nself.log(f'{{delay}}')\nself.wait(delay)\nself.set_timer(Tick('late'), 99)"
    assert search(body, lambda view: view.state("n1")["fired"][:1] != ["late"]).verdict is Verdict.HOLDS


@pytest.mark.parametrize(
    "body",
    [
        "self.log(f'{x:.2f} {x!r} {round(x, 2)} {int(x * 1000)} {x=}')",
        "self.log(f'a {x:.2f}'\n  f' b {x}'\n  ' c')",
        "self.log('%.2f %d %s' % (x, x * 1000, x))",
        "self.log('in {:.1f}'\n  .format(x) + str(x))",
        "print('in', x, [x], file=sys.stderr)",
        "sys.stdout.write(f'{x}')",
        "logger.warning('in %.2f', x)",
        "logging.getLogger('quiet').debug(f'{x}')",
        "text = f'{x}'\ntext += f'{self.now()}'\nself.note(text)",
        "parts = []\nparts.append(str(x))\nprint(' '.join(parts))",
        "print(', '.join(f'{value:.1f}' for value in (x, 1)))",
        "def show(text: Undefined) -> Undefined: print(text)\nshow(f'{x}')",
        "def show(text: str, end='', *, sep=''): print(text, self.id)\nshow(f'{x}')",
        "print([f'{value:.1f}' for value in (x, 1)])",
        "self.log(stamp(self) + ' started')",
        "self.log(Box(x))",
        "print(datetime.datetime.fromtimestamp(10**6 + x).isoformat())",
        "kept.value.append(self.id)\nself.log(f'{type(self).__name__} {int(x * 999)}')",
        "self.log('long' if x > 0.5 else 'short')",
        "self.log(json.dumps({'at': self.now(), 'delay': x}))",
        "self.log(datetime.timedelta(seconds=self.now()))",
        "self.log(f'{random.getrandbits(64):016x}'[:8])",
        "began = self.now()\nelapsed = self.now() - began\nassert elapsed >= 0\nprint(elapsed)",
        "self.votes = defaultdict(int)\nself.wait(random.expovariate(1))",
        "try: {}['missing']\nexcept KeyError: print(x)",
    ],
)
def test_a_delay_that_is_also_logged_holds(body):
    assert search(f"{body}\nself.wait(x)").verdict is Verdict.HOLDS


def test_a_violation_is_found_after_a_draw_that_cannot_support_holds():
    body = "self.bad = RARE[int(x * 8)]\nself.wait(1)"
    assert search(body, lambda view: not view.state("n1")["fired"]).verdict is Verdict.BROKEN
    result = explore(load(body)["Subject"], 1, network="fifo", eventually=lambda view: not view.state("n1"))
    assert result.verdict is Verdict.BROKEN


def test_the_reason_names_the_draw_that_matters():
    assert "randrange(800)" in search("self.wait(x)\nself.bad = RARE[random.randrange(800) // 100]\nself.now()").why


def test_a_search_leaves_the_program_usable():
    names = load("kept.value.append(x)\nself.wait(int(1000 * math.exp(sqrt(x))))\nprint(json.dumps(x))")
    before = (dict(names), math.exp, json.dumps, sys.gettrace())
    explore(names["Subject"], 1)
    assert (names, math.exp, json.dumps, sys.gettrace()) == before
    assert {type(number) for number in names["kept"].value} == {float}


@pytest.mark.parametrize(
    ("body", "verdict"),
    [
        ("self.log(f'{self.now():.1f}: {x!r} in {self.id.upper()}')", Verdict.HOLDS),
        ("print('%.2f' % x + str(x), '{}'.format(x), x)", Verdict.HOLDS),
        ("logger.warning(f'{x}')", Verdict.HOLDS),
        ("self.info(f'{x}')", Verdict.INCONCLUSIVE),
        ("self.log(text := f'{x:.1f}')\nself.bad = text == '0.4'", Verdict.INCONCLUSIVE),
        ("self.bad = 0.4 < x < 0.41", Verdict.INCONCLUSIVE),
        ("self.bad = str(x).startswith('0.4')", Verdict.INCONCLUSIVE),
        ("out = io.StringIO()\nprint(x, file=out)\nself.bad = '0.4' in out.getvalue()", Verdict.INCONCLUSIVE),
    ],
)
def test_code_without_source_may_log_a_number_directly(body, verdict):
    assert explore(load(f"{body}\nself.wait(x)", has_source=False)["Subject"], 1).verdict is verdict
