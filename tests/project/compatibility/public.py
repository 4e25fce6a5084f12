"""An inventory of the public interface: names with their parameters, and the `ds101` commands with their options."""

from __future__ import annotations

import ast
import enum
import importlib
import inspect
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import typer
from paths import ROOT
from supported_modules import SUPPORTED, is_supported, modules_matching

DOCUMENTS = ("*.md", "docs/**/*.md", "autograder/README.md", "course/source/*.md", "solutions/*.py")
COURSE_MATERIAL = ("course/source/*.md", "autograder/slides/decks/*.md", "solutions/*.py")
EXAMPLES = "ds101.examples"
MENTION = re.compile(r"from ((?:ds101|autograder)[\w.]*) import (\([^)]*\)|.*)|\b((?:ds101|autograder)(?:\.\w+)+)")


def public_names(root: Path) -> set[str]:
    """Return `module:name` for every name that `docs/api.md` supports."""
    names = set()
    for pattern, description in SUPPORTED.items():
        for module in modules_matching(pattern):
            is_restricted = description.startswith(": only ")
            offered = re.findall(r"`(\w+)`", description) if is_restricted else _offered_names(module)
            names |= {f"{module}:{name}" for name in offered}
    for path in (path for pattern in DOCUMENTS for path in root.glob(pattern)):
        names |= {name for name in _mentioned_names(path) if is_supported(name.partition(":")[0])}
    # A mention in the manual does not make an example's helper public.
    names = {name for name in names if not name.startswith(EXAMPLES)}
    names.update(name for name in _used_or_recorded_names(root) if name.startswith(EXAMPLES))
    names.update(_mentioned_names(root / "nbgrader_config.py"))
    return {name for name in names if _exists(name)}


def _used_or_recorded_names(root: Path) -> Iterator[str]:
    """Yield `module:name` for each name that the course material uses or that a release has recorded."""
    for path in (path for pattern in COURSE_MATERIAL for path in root.glob(pattern)):
        text = path.read_text(encoding="utf-8")
        for name in _mentioned_names(path):
            yield name
            # A chapter can import a whole module, as in `from ds101.examples import printing`.
            package, _, module = name.partition(":")
            yield from (f"{package}.{module}:{used}" for used in re.findall(rf"\b{module}\.(\w+)", text))
    for path in root.glob("tests/project/compatibility/format*/names.txt"):
        yield from re.findall(r"^[\w.]+:\w+", path.read_text(encoding="utf-8"), re.MULTILINE)


def _offered_names(module_name: str) -> list[str]:
    """Return a module's `__all__`, or else the public names that it defines itself."""
    module = importlib.import_module(module_name)
    if hasattr(module, "__all__"):
        return list(module.__all__)
    names = []
    for statement in ast.parse(inspect.getsource(module)).body:
        match statement:
            case ast.FunctionDef(name) | ast.ClassDef(name) | ast.AnnAssign(ast.Name(name)):
                names.append(name)
            case ast.Assign(targets):
                names += [node.id for target in targets for node in ast.walk(target) if isinstance(node, ast.Name)]
    return [name for name in names if not name.startswith("_")]


def _mentioned_names(path: Path) -> Iterator[str]:
    """Yield `module:name` for each name that a file imports from the project, or spells out with its module."""
    for module, imported, dotted in MENTION.findall(path.read_text(encoding="utf-8")):
        if dotted:
            yield ":".join(dotted.rsplit(".", 1))
        else:
            yield from (f"{module}:{name}" for name in re.findall(r"\w+", re.sub(r"#.*| as \w+", "", imported)))


def _exists(name: str) -> bool:
    with suppress(ImportError, AttributeError):
        find(name)
        return True
    return False


def find(name: str) -> Any:
    """Resolve `module:name` or `module:Class.member`. Raise ImportError or AttributeError if it does not exist."""
    module, _, path = name.partition(":")
    outer, _, member = path.partition(".")
    target = getattr(__import__(module, fromlist=[outer]), outer)
    if member in _annotated_attributes(target):
        return getattr(target, member, None)
    return getattr(target, member) if member else target


def describe(names: set[str]) -> Iterator[str]:
    """Yield a line with the parameters of each name, and of each public member that a ds101 class defines."""
    seen = set()
    # Sorting by depth lists a class's members only once, under its shortest name.
    for name in sorted(names, key=lambda name: (name.count("."), name)):
        target = find(name)
        yield name + parameters(target)
        if inspect.isclass(target) and target not in seen:
            seen.add(target)
            bases = [base for base in target.__mro__ if base.__module__.startswith("ds101")]
            for member in sorted({member for base in bases for member in vars(base)} | _annotated_attributes(target)):
                if not member.startswith("_"):
                    yield f"{name}.{member}{parameters(getattr(target, member, None))}"


def _annotated_attributes(target: Any) -> set[str]:
    """Return the attributes that a class annotates, which may exist only on its instances."""
    return {name for base in getattr(target, "__mro__", ()) for name in inspect.get_annotations(base)}


def parameters(target: Any) -> str:
    """Return a signature without annotations and with `None` for every default, or "" if `target` is not callable."""
    with suppress(TypeError, ValueError):
        if callable(target) and not (isinstance(target, type) and issubclass(target, enum.Enum)):
            plain = [
                param.replace(annotation=param.empty, default=param.empty if param.default is param.empty else None)
                for param in inspect.signature(target).parameters.values()
            ]
            return str(inspect.Signature(plain))
    return ""


def commands() -> dict[str, str]:
    """Return the options of each `ds101` command, and the positions of its positional arguments."""
    from ds101.cli import app
    from ds101.maelstrom.options import parser

    # `ds101 maelstrom` only forwards its arguments to the parser of its one subcommand.
    subcommands = typer.main.get_command(app).commands | {"maelstrom test": typer.main.get_command(parser)}
    options = {name: " ".join(_options(command.params)) for name, command in sorted(subcommands.items())}
    return options | {"autograder.mutants": " ".join(_options_of_mutants_command())}


def _options_of_mutants_command() -> Iterator[str]:
    """Yield the options of `python -m autograder.mutants`, whose parser exists only while the command runs."""
    for node in ast.walk(ast.parse((ROOT / "autograder/mutants/__main__.py").read_text(encoding="utf-8"))):
        match node:
            case ast.Call(ast.Attribute(attr="add_argument"), arguments):
                yield from (argument.value for argument in arguments if argument.value.startswith("-"))


def _options(params: list[Any]) -> Iterator[str]:
    for position, param in enumerate(params, start=1):
        yield from (*param.opts, *param.secondary_opts) if param.opts[0].startswith("-") else [str(position)]
