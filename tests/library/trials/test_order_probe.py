"""A search does not pass a handler that depends on the order of a set, and still passes a harmless loop."""

import os
import subprocess
import sys
from importlib import import_module
from random import Random
from textwrap import dedent, indent

import pytest

from ds101 import Call, Message, Node, explore, on
from ds101.model.mode import LAB_MODE
from ds101.trials import System, Trial, TrialGenerator, first_failure
from ds101.trials.fault_types import CRASH
from ds101.verdict import Verdict

TEMPLATE = """
import enum, graphlib, heapq, itertools, random, time, uuid
from collections import defaultdict
from ds101 import Message, Node, Timer, on

class Go(Message):
    names: frozenset[str]
    anything: object = None
class Note(Message):
    value: object = None
class Reply(Message):
    value: object
class Retry(Timer):
    peer: str
class Color(enum.Enum):
    RED = 1
    BLUE = 2
NAMES = frozenset({"ada", "bob"})

def first(items):
    return next(iter(items))

def visit(name, visited):
    visited.add(name)

class Protocol(Node):
    def start(self):
        self.members, self.table, self.count = set(self.peers), dict.fromkeys(self.peers, 0), 0
        self.groups = {"all": [set(self.peers)]}
        self.storage["members"] = set(self.peers)
    @on(Note)
    def note(self, note, sender):
        pass
    @on(Retry)
    def retry(self, timer):
        pass
    @on(Go)
    def go(self, request, client):
        self.count += 1
        value = None
BODY
        self.send(client, Reply(value))
"""
DEPENDENT = [
    "value = next(iter(set(self.peers)))",
    "value = next(iter(self.members))",
    "value = list(self.groups['all'][0])[0]",
    "value = tuple(request.names)",
    "value = first(self.storage['members'])",
    "value = first({peer for peer in self.peers})",
    "value = [*NAMES][0]",
    "value, _ = {*self.peers}",
    "value = (self.table.keys() - {'n9'}).pop()",
    "left = set(self.peers)\nleft.pop()\nvalue = sorted(left)",
    "value = max(self.members, key=self.table.get)",
    "value = ','.join(self.members)",
    "value = f'{self.members}'",
    "value = first({Color.RED, Color.BLUE}).name",
    "value = hash(self.id) % 2",
    "for peer in self.members:\n    self.send(peer, Note())\n    break",
    "for name in NAMES:\n    self.send(self.peers[0], Note(name))",
    "self.storage['leader'] = first(self.members)",
    "self.queue = list(self.members)",
    "self.set_timer(Retry(first(self.members)), self.random.uniform(1, 2))",
    "if self.random.random() < 0.3:\n    value = first(self.members)",
    "if self.random.randrange(3) == 2:\n    value = first(self.members)",
    "self.began = time.time()\nvalue = first(self.members)",
    "if first(self.members) == 'n3':\n    value = 1",
    "value = list(graphlib.TopologicalSorter({'last': {'a', 'b', 'c'}}).static_order())",
]
LATE = [
    "if self.count == 1_500:\n    value = first(self.members)",
    "chosen = first(self.members)\nif self.count == 1_501:\n    value = chosen",
    "value = first(set(self.peers[: 1 + (self.count == 1_502)]))",
]
HARMLESS = [
    "for peer in self.members:\n    self.send(peer, Note())",
    "for peer in set(self.peers):\n    self.send(peer, Note(1))\n    self.send(peer, Note(2))",
    "for peer in self.members:\n    self.table[peer] += 1\n    self.storage[peer] = 1\n    self.log(peer)",
    "for peer in self.members:\n    self.set_timer(Retry(peer), self.random.uniform(1, 2))",
    "for peer in self.members:\n    self.table[peer] = time.time(), str(uuid.uuid4()), self.now(), random.random()",
    "for peer in self.members:\n    if self.random.random() < 0.5:\n        self.send(peer, Note())",
    "left = set(self.peers)\nwhile left:\n    self.send(left.pop(), Note())",
    "value = sorted(self.members), min(request.names), len(NAMES), sum(len(name) for name in NAMES)",
    "value = self.members, request.names, {peer: 1 for peer in self.members}",
    "value = self.random.choice(list(self.members)), random.choice(list(NAMES))",
    "value = self.random.sample(list(self.members), 1), self.random.randrange(10), self.random.getrandbits(99)",
    "value = self.random.choices(list(NAMES), k=2), self.random.gauss(0, 1), self.random.choice(range(10**12))",
    "value = first({8, 0, self.count}), [peer for peer in sorted(self.members) if peer in self.members]",
    "self.numbers = getattr(self, 'numbers', set()) | {8 * self.count}\nvalue = list(self.numbers), set(list(NAMES))",
    "visited = set(NAMES)\nfor peer in self.members:\n    visit(peer, visited)\nvalue = sorted(visited)",
    "print(self.members)\nself.log(f'{self.members}')",
    "assert self.count\nvalue = type(self.members) is set, isinstance(set(self.peers), set), set(list(NAMES))",
]


def source_of(body):
    return TEMPLATE.replace("BODY", indent(body, 8 * " "))


@pytest.fixture
def load(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(tmp_path)

    def load_module(body):
        (tmp_path / "ordered.py").write_text(source_of(body), encoding="utf-8")
        return import_module("ordered")

    yield load_module
    sys.modules.pop("ordered", None)


def search(module, check=lambda run: True):
    operations = [lambda turn: module.Go(frozenset({"x", "y"}))]
    system = System(nodes=3, unit=0.1, operations=operations, faults=[CRASH], max_operations=8)
    return first_failure(module.Protocol, check, TrialGenerator(lambda _: system, 6)(Random(1)))


@pytest.mark.parametrize("body", DEPENDENT)
def test_a_dependence_is_inconclusive(load, body):
    found = search(load(body))
    assert found.verdict is Verdict.INCONCLUSIVE
    assert "Protocol.go depends on the order of a set" in found.answer.headline


@pytest.mark.parametrize("body", LATE)
def test_a_dependence_in_one_late_handler_is_found(load, body):
    module = load(body)
    trial = Trial(3, workload={"ada": 1_600 * [Call("n1", module.Go(frozenset()))]})
    assert (
        "Protocol.go depends on the order" in first_failure(module.Protocol, lambda run: True, [trial]).answer.headline
    )


@pytest.mark.parametrize("body", HARMLESS)
def test_a_harmless_use_holds(load, body):
    assert search(load(body))


@pytest.mark.parametrize(
    ("body", "verdict"),
    [
        ("value = next(iter(set(self.peers)))", Verdict.INCONCLUSIVE),
        ("value = {peer for peer in self.peers}.pop()", Verdict.INCONCLUSIVE),
        ("value = first(NAMES)", Verdict.INCONCLUSIVE),
        ("for peer in set(self.peers):\n    self.send(peer, Note())", Verdict.HOLDS),
        ("value = self.random.choice(list(set(self.peers)))", Verdict.HOLDS),
        ("for peer in set(self.peers):\n    self.log(f'{peer} {self.now()}')", Verdict.HOLDS),
        ("for peer in set(self.peers):\n    self.set_timer(Retry(peer), self.random.uniform(1, 2))", Verdict.HOLDS),
    ],
)
def test_the_model_checker_agrees_about_a_set_that_no_node_keeps(load, body, verdict):
    module = load(body)
    clients = {"ada": [Call("n1", module.Go(frozenset()))]}
    result = explore(module.Protocol, 3, clients=clients, invariants=lambda view: True, network="fifo", states=1_000)
    assert result.verdict is verdict
    assert verdict is Verdict.HOLDS or "order of a set" in result.why


def test_a_violation_is_still_reported(load):
    module = load(DEPENDENT[0])
    assert search(module, lambda run: not run.sent(module.Reply)).verdict is Verdict.BROKEN


def test_a_lab_accepts_any_order(load):
    with LAB_MODE.applied():
        assert search(load(DEPENDENT[0]))


def test_probing_changes_neither_the_run_nor_the_functions(load, capsys):
    module = load("for peer in self.members:\n    self.send(peer, Note(random.random()))\nprint('handled')")
    code = module.Protocol.go.__code__
    trial = Trial(3, workload={"ada": 3 * [Call("n1", module.Go(frozenset()))]})
    digest = trial.run(module.Protocol).trace.digest()
    assert first_failure(module.Protocol, lambda run: run.trace.digest() == digest, [trial])
    assert capsys.readouterr().out.count("handled") == 6
    assert module.Protocol.go.__code__ is code


@pytest.mark.parametrize(("body", "verdict"), [(DEPENDENT[0], Verdict.INCONCLUSIVE), (HARMLESS[0], Verdict.HOLDS)])
def test_the_loaded_code_counts_if_its_file_has_changed(load, tmp_path, body, verdict):
    module = load(body)
    (tmp_path / "ordered.py").write_text(source_of("raise ValueError"), encoding="utf-8")
    assert search(module).verdict is verdict
    assert "set" not in vars(module)


def test_a_set_that_only_a_client_provides_is_probed():
    class Pick(Message):
        options: object

    class Picked(Message):
        option: str

    class Picker(Node):
        @on(Pick)
        def pick(self, request, client):
            self.send(client, Picked(next(iter(request.options))))

    trial = Trial(1, workload={"ada": [Call("n1", Pick({"x", "y"}))]})
    assert first_failure(Picker, lambda run: True, [trial]).verdict is Verdict.INCONCLUSIVE


@pytest.mark.parametrize(("hash_seed", "arguments"), [("0", ["-"]), ("4", ["-"]), ("1", ["-c"]), ("5", ["-c"])])
def test_no_hash_seed_passes_a_program_that_is_not_in_a_file(hash_seed, arguments):
    program = source_of(DEPENDENT[0]) + dedent("""
        from ds101 import Call
        from ds101.trials import Trial, first_failure
        trial = Trial(3, workload={"ada": [Call("n1", Go(frozenset()))]})
        print(first_failure(Protocol, lambda run: not run.sent(Reply, value="n2"), [trial]).verdict.value)
    """)
    command = [sys.executable, *arguments, program]
    output = subprocess.check_output(command, input=program, env=os.environ | {"PYTHONHASHSEED": hash_seed}, text=True)
    assert output.strip() in ("broken", "inconclusive")
