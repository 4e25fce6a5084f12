"""Lazy imports, frozen dicts and lazy annotations meet the same checks as the older features that they resemble."""

import ast
import subprocess
import sys

import cloudpickle
import pytest

from ds101 import Call, Message, Mistake, Simulation, Verdict, explore
from ds101.canonical.binary import to_bytes
from ds101.checking.cell_definitions import definitions_in
from ds101.checking.loading import missing_packages
from ds101.checking.loading.statement_names import statements_in
from ds101.introspection.bytecode import calls_receiving, constants_in, instructions_of
from ds101.introspection.code_shapes import shapes_of
from ds101.introspection.code_transfer import dump
from ds101.model.arguments import accepts_arguments
from ds101.model.attribute_names import AttributeNames
from ds101.model.field_codecs import codec_of
from ds101.model.storage import Storage
from ds101.trials.hash_order import may_depend_on_hashes

NODE = """
from ds101 import Message, Node, on
{header}

class Ask(Message):
    pass

class Answer(Message):
    text: str

class Server(Node):
    @on(Ask)
    def ask(self, request, client):
        self.latest = repr({expression})
        self.send(client, Answer(self.latest))
"""


def defined(source):
    names = {"__name__": "__main__"}
    exec(compile(source, "<cell>", "exec"), names)
    return names


def outcomes(header, expression):
    """Return what a simulation and the model checker make of a node that evaluates an expression."""
    names = defined(NODE.format(header=header, expression=expression))
    try:
        with Simulation(names["Server"], n=2, seed=1) as world:
            simulated = [world.call(node, names["Ask"]()).text for node in world.nodes]
    except Mistake as error:
        simulated = str(error)
    names = defined(NODE.format(header=header, expression=expression))
    try:
        result = explore(names["Server"], 2, clients={"ada": [Call(node, names["Ask"]()) for node in ("n1", "n2")]})
    except Mistake as error:
        return simulated, str(error)
    return simulated, result.verdict, result.states


@pytest.mark.parametrize(
    ("statement", "expression"),
    [
        ("import time", "time.time()"),
        ("from time import monotonic", "monotonic()"),
        ("from random import random", "random()"),
        ("from datetime import datetime", "datetime.now()"),
        ("from time import sleep", "sleep(0.01)"),
    ],
)
def test_a_lazy_import_of_an_outside_input_is_treated_like_an_ordinary_one(statement, expression):
    assert outcomes(f"lazy {statement}", expression) == outcomes(statement, expression)


@pytest.mark.parametrize(
    ("statement", "variable"), [("import tally", "tally.SEEN"), ("from tally import SEEN", "SEEN")]
)
def test_nodes_cannot_share_a_variable_through_a_lazy_import(statement, variable, tmp_path, monkeypatch):
    (tmp_path / "tally.py").write_text("SEEN = []", encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    results = []
    for header in (statement, f"lazy {statement}"):
        results.append(outcomes(header, f"{variable}.append(1) or len({variable})"))
        del sys.modules["tally"]
    assert results[0] == results[1]
    assert "SEEN" in results[0][0]


def test_a_lazy_import_that_has_never_been_used_works_in_another_process():
    source = "lazy import xml.dom.minidom\nlazy import wsgiref.util\nlazy import wsgiref.headers\n"
    function = defined(source + "def f(): return xml.dom.minidom.Node, wsgiref.util, wsgiref.headers")["f"]
    load = "import pickle, sys; pickle.load(sys.stdin.buffer)()"
    assert subprocess.run([sys.executable, "-c", load], input=dump(function)).returncode == 0


def test_a_lazy_import_of_a_missing_package_fails_in_a_copy_only_when_it_is_used():
    function = defined("lazy from not_installed import plot\ndef f(is_used): return is_used and plot()")["f"]
    copy = cloudpickle.loads(dump(function))
    assert copy(False) is False
    with pytest.raises(ModuleNotFoundError, match="not_installed"):
        copy(True)


@pytest.mark.parametrize("statement", ["lazy import not_installed as plot", "lazy from not_installed import plot"])
def test_the_grader_reports_a_missing_package_that_is_imported_lazily(statement, capsys):
    tree = missing_packages._ImportGuard().visit(ast.parse(f"{statement}\nlazy from math import pi"))
    names = {missing_packages.HOOK_NAME: missing_packages.bind_placeholders}
    exec(compile(tree, "<cell>", "exec"), names)
    assert missing_packages.WARNING_PATTERN.findall(capsys.readouterr().err) == ["not_installed"]
    assert isinstance(names["plot"], missing_packages.MissingPackage)
    assert names["pi"] > 3


def test_equal_frozen_dicts_are_equal_states():
    first, second = frozendict(a=1, b=(2,)), frozendict(b=(2,), a=1)
    assert to_bytes([first, first, {first}]) == to_bytes([first, second, {second}])
    assert to_bytes(first) != to_bytes(dict(first))


ARRIVALS = """
from ds101 import Message, Node, on

class Hello(Message):
    pass

class Greeter(Node):
    def start(self):
        self.seen = frozendict()
        if self.id != "n1":
            self.send("n1", Hello())

    @on(Hello)
    def hello(self, message, sender):
        self.seen |= {sender: 1}
"""


def test_the_model_checker_tells_the_orders_of_a_frozen_dict_apart_only_if_they_matter():
    frozen, plain = (defined(ARRIVALS.replace("frozendict", kind))["Greeter"] for kind in ("frozendict", "dict"))

    def is_small(view):
        return sum(view.state("n1")["seen"].values()) <= 2

    assert explore(frozen, 3, invariants=[is_small]).states == explore(plain, 3, invariants=[is_small]).states == 4
    result = explore(frozen, 3, invariants=[lambda view: list(view.state("n1")["seen"]) != ["n3", "n2"]])
    assert result.verdict is Verdict.BROKEN


def test_a_lost_change_to_a_list_inside_a_stored_frozen_dict_is_refused():
    storage = Storage({}.__setitem__)
    storage["logs"] = frozendict(n1=[])
    storage["logs"]["n1"].append(1)
    with pytest.raises(Mistake, match="would be lost"):
        storage.end_loans({})


def test_a_field_holds_only_the_kind_of_dict_that_it_names():
    assert not codec_of(frozendict[str, int]).accepts({"a": 1})
    assert not codec_of(dict[str, int]).accepts(frozendict(a=1))


def test_a_mapping_field_delivers_a_frozen_dict_as_the_equal_dict():
    header = "from collections.abc import Mapping\nclass Table(Message):\n    rows: Mapping[str, int]"
    names = defined(NODE.format(header=header, expression="request").replace("@on(Ask)", "@on(Table)"))
    with Simulation(names["Server"], n=1) as world:
        assert world.call("n1", names["Table"](frozendict(a=1))).text == "Table(rows={'a': 1})"


def test_a_sentinel_is_refused_as_the_type_of_a_field():
    class Vote(Message):
        candidate: str | NOBODY

    with pytest.raises(Mistake, match="A message field can't have the type NOBODY"):
        Vote("n1")


NOBODY = sentinel("NOBODY")


def test_a_function_with_an_undefined_annotation_has_a_signature():
    function = defined("def holds(view: NeverDefined, limit: int = 1): ...")["holds"]
    assert [accepts_arguments(function, count) for count in range(4)] == [False, True, True, False]


def test_a_set_behind_an_alias_makes_a_run_depend_on_hashes():
    source = "type Peers = set[str]\nclass Members(Message):\n    peers: Peers\n    LIMIT: 'ClassVar[int]' = 1"
    assert may_depend_on_hashes(
        [defined(f"from typing import ClassVar\nfrom ds101 import Message\n{source}")["Members"]]
    )


def test_the_name_of_an_attribute_does_not_count_as_a_string_in_the_code():
    names = AttributeNames([defined(NODE.format(header="", expression="1"))["Server"]])
    assert names.complete
    assert "latest" not in names.strings


def test_annotations_add_neither_shapes_nor_constants_to_a_function():
    function = defined("def outer():\n    def inner(a: int, b: list[str]) -> float:\n        return a * 7, -1")
    code = function["outer"].__code__
    assert {constant for constant in constants_in(code) if type(constant) is int} == {7, -1}
    assert not any(name == "RAISE_VARARGS" for shape in shapes_of(code) for name, _ in shape)


def test_a_method_of_the_empty_string_is_named_like_that_of_any_other():
    code = compile("''.join(read())", "<cell>", "eval")
    call = next(instruction for instruction in instructions_of(code) if instruction.opname == "CALL")
    assert calls_receiving(code, call.offset) == ["read", "str.join"]


def test_a_type_statement_defines_its_name_and_reads_its_value_later():
    source = "type Log[T] = list[Entry[T]]"
    (statement,) = statements_in(source)
    assert (statement.defines, statement.reads, list(definitions_in(source))) == ({"Log"}, set(), ["Log"])
    assert "Entry" in statement.reads_later
