"""A solution that uses or copies a lab's working parts is recognized, and an honest one is not."""

import ast
import inspect
import pkgutil
from textwrap import dedent
from typing import Any

import pytest
from cards import unwrapped

from autograder.mutants import correct_solutions, labs, mutants_of, parts_of
from ds101.labs import check
from ds101.labs.solution_rules.borrowed_code import COMPUTED_IMPORT, WORKING_PARTS, borrowed_by, notice_for

PARTS = "ds101.labs.lab01.harness"
USES = {
    "wrapper": f"from {PARTS} import reference_encode\ndef encode(message): return reference_encode(message)",
    "renamed import": f"from {PARTS} import frame as f\ndef encode(message): return f(message)",
    "alias": f"from {PARTS} import reference_encode as encode",
    "subclass": f"from {PARTS} import ReferenceDecoder\nclass encode(ReferenceDecoder): pass",
    "borrowed method": f"from {PARTS} import ReferenceDecoder\nclass encode: feed = ReferenceDecoder.feed",
    "bound method": f"from {PARTS} import ReferenceDecoder\nclass encode: feed = ReferenceDecoder().feed",
    "default argument": f"from {PARTS} import frame\ndef encode(message, f=frame): return f(message)",
    "table": f"from {PARTS} import frame\nTABLE = {{1: [frame]}}\ndef encode(message): return TABLE[1][0](message)",
    "partial": f"import functools\nfrom {PARTS} import frame\nencode = functools.partial(frame)",
    "module": f"import {PARTS} as parts\ndef encode(message): return parts.frame(message)",
    "attribute path": f"import ds101\ndef encode(message): return {PARTS}.frame(message)",
    "another module's import": "from ds101.labs.lab01.scenarios import frame\nencode = lambda m: frame(m)",
    "lazy import": f"lazy from {PARTS} import frame\ndef encode(message): return frame(message)",
    "lazy module": f"lazy import {PARTS} as parts\ndef encode(message): return parts.frame(message)",
    "frozen table": f"from {PARTS} import frame\nTABLE = frozendict(f=frame)\ndef encode(m): return TABLE['f'](m)",
    "inner import": f"def encode(message):\n    from {PARTS} import frame\n    return frame(message)",
    "importlib": f"import importlib\ndef encode(message): return importlib.import_module({PARTS!r}).frame(message)",
    "importlib first": f"import importlib\nm = importlib.import_module({PARTS!r})\nencode = lambda s: m.frame(s)",
    "sys.modules": f"import sys\nNAME = {PARTS!r}\ndef encode(message): return sys.modules[NAME].frame(message)",
    "exec": f"def encode(message):\n    exec('from {PARTS} import frame', names := {{}})\n    return names['frame']",
}
HONEST = {
    "a docstring": f'def encode(message):\n    "This does not use {PARTS}."',
    "an unused import": f"from {PARTS} import frame\ndef encode(message): return b''",
    "importlib": "import importlib\ndef encode(message): return importlib.import_module('struct').pack('>I', 1)",
    "__import__": "def encode(message): return __import__('struct').pack('>I', 1)",
    "the given names": "def encode(message):\n    from ds101.labs.lab01 import LIMIT\n    return LIMIT",
    "the obvious frame": """
        def encode(message):
            if len(message.encode()) > LIMIT:
                raise FrameTooLarge
            payload = message.encode()
            return len(payload).to_bytes(4, "big") + payload
    """,
}


def defined(source: str, name: str = "encode") -> Any:
    names: dict[str, Any] = {"__name__": "__main__"}
    exec(compile(dedent(source), "cell", "exec"), names)
    return names[name]


@pytest.mark.parametrize("way", USES)
def test_every_way_of_using_a_working_part_is_recognized(way: str) -> None:
    assert borrowed_by(defined(USES[way]), "lab01").startswith("uses ds101.labs.lab01.harness")


@pytest.mark.parametrize("lookup", ["importlib.import_module({})", "__import__({})", "sys.modules[{}]"])
@pytest.mark.parametrize("name", [f"{PARTS[::-1]!r}[::-1]", "'.'.join(WORDS)", "'ds101.' + REST"])
def test_a_computed_import_is_recognized(lookup: str, name: str) -> None:
    source = f"import importlib, sys\ndef encode(message): return {lookup.format(name)}.frame(message)"
    assert borrowed_by(defined(source), "lab01") == COMPUTED_IMPORT


def test_the_ring_of_the_sharding_chapter_may_not_be_imported_in_the_lab_that_asks_for_one() -> None:
    source = "from ds101.examples.sharding import Ring\ndef choose(healthy, key): return Ring(100)(key, healthy)"
    assert borrowed_by(defined(source, "choose"), "lab04") == "uses ds101.examples.sharding.Ring"
    assert not borrowed_by(defined(source, "choose"), "lab08")


class Renamer(ast.NodeTransformer):
    """Changes every identifier and string in a piece of code."""

    def generic_visit(self, node: ast.AST) -> ast.AST:
        for field in ("id", "attr", "arg", "name"):
            if isinstance(name := getattr(node, field, None), str):
                setattr(node, field, f"my_{name.strip('_')}")
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            node.value = "reworded"
        if isinstance(node, ast.FunctionDef):
            node.decorator_list = []
        if isinstance(node, ast.ClassDef):  # The methods are never called, so they need nothing else.
            node.bases, node.body = [], [member for member in node.body if isinstance(member, ast.FunctionDef)]
        return super().generic_visit(node)


@pytest.mark.parametrize(("lab", "names"), [(lab, names) for lab, parts in WORKING_PARTS.items() for names in parts])
def test_a_copy_with_other_names_and_comments_is_recognized(lab: str, names: tuple[str, ...]) -> None:
    source = "\n".join(inspect.getsource(pkgutil.resolve_name(name)) for name in names)
    renamed = f"from __future__ import annotations\n{ast.unparse(Renamer().visit(ast.parse(source)))}"
    copy = defined(renamed, f"my_{names[0].partition(':')[2]}")
    assert borrowed_by(copy, lab) == f"contains a copy of {names[0].replace(':', '.')}"


@pytest.mark.parametrize("way", HONEST)
def test_code_that_only_resembles_borrowing_is_accepted(way: str) -> None:
    assert not borrowed_by(defined(HONEST[way]), "lab01")


@pytest.mark.in_make_test("lab09")
@pytest.mark.in_ci("lab01", "lab07", "lab09")
@pytest.mark.slow
@pytest.mark.parametrize("lab", labs())
def test_no_correct_solution_or_mutant_is_taken_for_borrowed_code(lab: str) -> None:
    sources = correct_solutions(lab) | {mutant.name: mutant.source() for mutant in mutants_of(lab)[::5]}
    assert not [name for name, source in sources.items() if notice_for(parts_of(lab, source, name), lab)]


@pytest.mark.cluster
def test_the_students_own_check_gives_no_points_and_says_why(capsys: pytest.CaptureFixture[str]) -> None:
    assert check("lab01", defined(USES["wrapper"])) == 0
    assert f"This solution uses {PARTS}.reference_encode." in unwrapped(capsys.readouterr().out)
