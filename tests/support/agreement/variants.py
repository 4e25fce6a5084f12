"""Rewrite a sample in ways that must not change its verdict, and run the result in a process of its own."""

import ast
import json
import os
import subprocess
import sys
from random import Random
from typing import NamedTuple

from paths import SUPPORT

from agreement.samples import Sample

SCRIPT = """
from agreement.engines import make_lab, report
from ds101 import Call
from ds101.trials.fault_types import CRASHES, PAUSE
SUBJECT = {0.nodes}, {0.check}, dict({0.search}), dict({0.system})
LAB = make_lab(*SUBJECT)
if __name__ == "__main__":
    report(*SUBJECT, in_list={1.in_list}, order={1.hash_seed})
"""
SPECIFICATION = {"my-labs/specifications/lab50/__init__.py": "from __main__ import LAB\n"}


class Variant(NamedTuple):
    sample: Sample
    is_installed: bool = False
    has_helpers: bool = False  # whether the bodies of the nodes' methods are in another module
    subclass: int | None = None  # which of the messages that the nodes create is replaced by a subclass
    in_list: bool = False
    hash_seed: int = 0


def draw(sample: Sample, random: Random) -> Variant:
    is_installed, has_helpers, in_list = (random.random() < 0.5 for _ in range(3))
    subclass = random.randrange(100) if random.random() < 0.3 else None
    return Variant(sample, is_installed, has_helpers, subclass, in_list, random.randrange(1000))


def verdicts(variant: Variant, folder) -> dict[str, str]:
    """Write a variant's files to an empty folder, and return the verdict of each engine."""
    library = folder / "site-packages"
    for name, text in _files(variant).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    path = os.pathsep.join(map(str, [library, SUPPORT]))
    environment = os.environ | {"PYTHONPATH": path, "PYTHONHASHSEED": str(variant.hash_seed), "DS101_COURSE": "."}
    done = subprocess.run([sys.executable, "main.py"], cwd=folder, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout.splitlines()[-1])


def _files(variant: Variant) -> dict[str, str]:
    statements = ast.parse((SUPPORT / "gallery" / f"{variant.sample.module}.py").read_text(encoding="utf-8")).body
    messages, nodes = _subclasses(statements, "Message"), _subclasses(statements, "Node")
    functions = [each for each in statements if isinstance(each, ast.FunctionDef)]
    definitions = [each for each in statements if each not in (*nodes, *functions)]
    if variant.subclass is not None:
        definitions.append(_substitute_subclass(nodes, messages, variant.subclass))
    package, prefix = ("site-packages/sample/", "sample.") if variant.is_installed else ("", "")
    files, header = {}, _source(definitions)
    if variant.has_helpers:
        files[f"{package}definitions.py"], header = header, f"from {prefix}definitions import *\n"
        files[f"{package}helpers.py"] = header + _source(_extract_helpers(nodes))
        header += f"import {prefix}helpers as helpers\n"
    protocol, script = header + _source([*nodes, *functions]), SCRIPT.format(variant.sample, variant)
    if variant.is_installed:
        files |= {f"{package}__init__.py": "", f"{package}protocol.py": protocol}
        protocol = "from sample.protocol import *\n"
    return files | SPECIFICATION | {"main.py": protocol + script}


def _source(statements) -> str:
    return "".join(f"{ast.unparse(statement)}\n" for statement in statements)


def _subclasses(statements, base: str) -> list[ast.ClassDef]:
    found = {base: None}
    for statement in statements:
        if isinstance(statement, ast.ClassDef) and any(ast.unparse(each) in found for each in statement.bases):
            found[statement.name] = statement
    return list(filter(None, found.values()))


def _substitute_subclass(nodes, messages, choice: int) -> ast.stmt:
    """Make the nodes send a subclass of one type of message, and return its definition."""
    names = {message.name for message in messages}
    calls = [part for node in nodes for part in ast.walk(node) if isinstance(part, ast.Call)]
    created = [call.func for call in calls if ast.unparse(call.func) in names]
    base = created[choice % len(created)].id
    for name in created:
        if name.id == base:
            name.id = f"Special{base}"
    return ast.parse(f"class Special{base}({base}): pass").body[0]


def _extract_helpers(nodes) -> list[ast.FunctionDef]:
    """Replace the body of each method with a call, and return the functions that have the bodies."""
    helpers = []
    for node in nodes:
        for method in node.body:
            if isinstance(method, ast.FunctionDef) and "super()" not in ast.unparse(method):
                name, parameters = f"{node.name}_{method.name}", ast.unparse(method.args)
                helpers.append(ast.parse(f"def {name}({parameters}): pass").body[0])
                helpers[-1].body = method.body
                method.body = ast.parse(f"return helpers.{name}({parameters})").body
    return helpers
