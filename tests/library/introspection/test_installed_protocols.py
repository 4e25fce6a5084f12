"""A protocol has the same verdicts in a source folder and after `pip install .`."""

import importlib
import sys
from random import Random

import pytest

from ds101 import Call, Cluster, Mistake, Simulation, explore
from ds101.introspection import user_code
from ds101.introspection.user_code import is_user_code
from ds101.trials import System, TrialGenerator, first_failure
from ds101.verdict import Verdict

HELPER = """
import itertools, time
COUNTER = itertools.count()
def next_id():
    return next(COUNTER)
def clock():
    return time.monotonic()
"""
NODE = """
from ds101 import Message, Node, on
{top}
class Ask(Message):
    pass
class Tell(Message):
    pass
class Answer(Message):
    value: float
class Server({bases}):
    @on(Ask)
    def count(self, request, client):
        {inside}
        self.send(client, Answer({owner}next_id()))
    @on(Tell)
    def tell(self, request, client):
        {inside}
        self.send(client, Answer({owner}clock()))
"""
MIXIN = HELPER + "class Mixin:\n    def next_id(self): return next_id()\n    def clock(self): return clock()\n"


def node(top="", inside="pass", owner="helpers.", bases="Node"):
    return NODE.format(top=top, inside=inside, owner=owner, bases=bases)


PACKAGE = {"acme/__init__.py": "", "acme/helpers.py": HELPER}
# Each layout lists its distributions. The first file holds the node.
LAYOUTS = {
    "one module": [{"acme.py": node(HELPER, owner="")}],
    "a name like ours": [{"ds101_acme.py": node(HELPER, owner="")}],
    "two modules": [{"acme.py": node("import acme_helpers as helpers"), "acme_helpers.py": HELPER}],
    "a subpackage": [{"acme/sub/nodes.py": node("from .. import helpers"), "acme/sub/__init__.py": "", **PACKAGE}],
    "a late import": [{"acme/nodes.py": node(inside="from acme import helpers"), **PACKAGE}],
    "a late relative import": [
        {"acme/nodes.py": node(inside="from .helpers import next_id, clock", owner=""), **PACKAGE}
    ],
    "a lazy import": [{"acme/nodes.py": node("lazy import acme.helpers", owner="acme.helpers."), **PACKAGE}],
    "a namespace package": [
        {"acme/nodes.py": node("import acme.helpers", owner="acme.helpers.")},
        {"acme/helpers.py": HELPER},
    ],
    "a base from another package": [
        {"acme.py": node("from acme_base import Mixin", owner="self.", bases="Mixin, Node")},
        {"acme_base.py": MIXIN},
    ],
}


@pytest.fixture
def install(tmp_path, monkeypatch):
    monkeypatch.setattr(user_code, "_protocols", set())

    def write(distributions, folder="site-packages", has_records=True):
        root = tmp_path / folder
        for number, files in enumerate(distributions):
            record = {f"part{number}-1.0.dist-info/RECORD": "".join(f"{name},,\n" for name in files)}
            for name, text in (files | record if has_records else files).items():
                (root / name).parent.mkdir(parents=True, exist_ok=True)
                (root / name).write_text(text, encoding="utf-8")
        monkeypatch.syspath_prepend(root)
        return importlib.import_module(next(iter(distributions[0])).removesuffix(".py").replace("/", "."))

    yield write
    for name in [name for name in sys.modules if "acme" in name]:
        del sys.modules[name]


@pytest.mark.parametrize(("folder", "has_records"), [("src", False), ("site-packages", True), ("dist-packages", False)])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_every_runtime_examines_the_protocol_wherever_it_is(install, layout, folder, has_records):
    protocol = install(LAYOUTS[layout], folder, has_records)
    with Simulation(protocol.Server, n=1) as world:
        before = world.call("n1", protocol.Tell()).value
        world.wait(60)
        assert world.call("n1", protocol.Tell()).value - before > 60
        with pytest.raises(Mistake, match="COUNTER"):
            world.call("n1", protocol.Ask())

    system = System(nodes=1, unit=1.0, max_operations=3, operations=[lambda turn: protocol.Ask()])
    found = first_failure(protocol.Server, lambda run: True, TrialGenerator(lambda _: system, 5)(Random(1)))
    assert found.verdict is Verdict.INCONCLUSIVE
    assert "COUNTER" in found.answer.headline
    with pytest.raises(Mistake, match="COUNTER"):
        explore(protocol.Server, 1, clients={"ada": [Call("n1", protocol.Ask())]}, invariants=lambda view: True)


def test_the_libraries_of_an_installed_protocol_remain_libraries(install):
    protocol = install([{"acme.py": node("import acme_library as helpers")}, {"acme_library.py": HELPER}])
    assert is_user_code(protocol.__file__)
    assert not is_user_code(protocol.helpers.__file__)


def test_a_cluster_imports_an_installed_protocol_instead_of_pickling_it(install):
    top = "import threading\nLOCK = threading.Lock()\n" + HELPER
    protocol = install([{"acme.py": node(top, inside="LOCK.locked()", owner="")}])
    with Cluster(protocol.Server, n=1) as world:
        assert world.call("n1", protocol.Ask()).value == 0
