"""Detect a solution that uses or copies the code with which the labs are checked.

Some checks need a working part, such as a correct peer for the student's node, and students have that code because the
checks run on their computers. A solution may therefore use nothing from a lab's checks, and may not copy a working
part. This is an inspection of the solution's code, so a thorough rewrite gets past it.

>>> def encode(message):
...     from ds101.labs.lab01.harness import frame
...     return frame(message)
>>> borrowed_by(encode, "lab01")
'uses ds101.labs.lab01.harness'
"""

import pkgutil
import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any

from ds101.introspection.bytecode import global_names, has_computed_argument, nested_code
from ds101.introspection.code_shapes import Shape, shapes_of
from ds101.introspection.code_transfer import walk
from ds101.introspection.user_code import is_user_code
from ds101.model.messages import Message, Timer

NOTICE = (
    "This solution {}. Library code that solves a task earns no points, and the grader holds such a solution for "
    "manual review. Write the task yourself, with the names in the lab's API table."
)
BUILT_IN_LABS = tuple(sorted(folder.name for folder in Path(__file__).parents[1].glob("lab[0-9][0-9]")))
CHECKING_ROLES = ("harness", "analysis", "properties", "scenarios", "stages", "pictures")  # modules in a lab's package
# The library code that earns points in a lab, by itself or with a thin wrapper. The definitions in a tuple belong
# together. `tests/library/labs/test_no_import_solves_a_task.py` looks for code that is missing here.
WORKING_PARTS: dict[str, tuple[tuple[str, ...], ...]] = {
    "lab01": (
        ("ds101.labs.lab01.harness:reference_encode", "ds101.labs.lab01.harness:frame"),
        ("ds101.labs.lab01.harness:ReferenceDecoder",),
    ),
    "lab05": (("ds101.labs.lab05.harness:next_vector",),),
    "lab06": (("ds101.labs.lab06.harness:ErraticService",),),
    "lab07": (("ds101.labs.lab07.harness:RoundRobinCoordinator",),),
    "lab12": (("ds101.labs.lab12.harness:HarnessPeer",),),
    "lab13": (("ds101.labs.lab13.harness:FollowerModel",), ("ds101.labs.lab13.harness:Rival",)),
}
# Code outside the labs that earns points. It is short, or a chapter teaches it, so students may write it again.
NOT_IMPORTABLE = {
    "lab04": ("ds101.examples.sharding.Ring", "ds101.examples.sharding.ring_points"),
    "lab05": ("ds101.canonical.form.in_order",),
}
COPIED_SHARE = 0.8  # A solution with this share of the shapes of a working part has copied it.
MIN_SHAPES = 40  # A shorter method is compared only as part of its class, because honest solutions can be identical.
IMPORTERS = {"import_module", "__import__", "resolve_name"}
INTERPRETERS = {"exec", "eval"}
COMPUTED_IMPORT = "imports a module by a computed name, which hides whether it is library code"


def notice_for(parts: Iterable[Any], lab: str) -> str:
    """Return the notice for a solution that uses or copies library code, or an empty string."""
    return next((NOTICE.format(phrase) for part in parts if (phrase := borrowed_by(part, lab))), "")


def borrowed_by(part: Any, lab: str) -> str:
    """Describe the library code that a part uses or copies, as a phrase for `NOTICE`, or return an empty string."""
    if lab not in BUILT_IN_LABS:
        return ""
    reached = [reference.value for reference in walk(part)]
    functions = [value for value in reached if isinstance(value, FunctionType) and _is_own(value)]
    code = [nested for function in functions for nested in nested_code(function.__code__)]
    for name in (*_definitions(reached), *_spelled_names(lab, _words(functions, code, reached))):
        if _is_restricted(name, lab):
            return f"uses {name}"
    if any(map(_computes_an_import, code)):
        return COMPUTED_IMPORT
    return _copied(lab, code)


def _is_own(function: FunctionType) -> bool:
    return is_user_code(function.__code__.co_filename) or function.__code__.co_filename == "<string>"


def _is_restricted(name: str, lab: str) -> bool:
    match name.split("."):
        case ["ds101", "labs", package, role, *_] if package in BUILT_IN_LABS:
            return role in CHECKING_ROLES
    return ".".join(name.split(".")[:4]) in NOT_IMPORTABLE.get(lab, ())


def _definitions(reached: Sequence[Any]) -> Iterator[str]:
    """Yield the full names of the classes and functions among these values, and of the other values' classes."""
    for value in reached:
        definition = value if callable(value) and hasattr(value, "__qualname__") else type(value)
        if not (isinstance(definition, type) and issubclass(definition, Message | Timer)):
            yield f"{getattr(definition, '__module__', '')}.{definition.__qualname__}"
        if isinstance(value, FunctionType):  # An alias may have been given another name and module.
            yield f"{value.__globals__.get('__name__')}.{value.__code__.co_qualname}"


def _words(functions: Sequence[FunctionType], code: Sequence[CodeType], reached: Sequence[Any]) -> set[str]:
    """Return every word from which the code could form a module's path: its names, modules and strings."""
    names = {name for each in code for name in each.co_names}
    used = [each.__globals__.get(name) for each in functions for name in global_names(each.__code__)]
    modules = [value.__name__ for value in (*reached, *used) if isinstance(value, ModuleType)]
    constants = [constant for each in code for constant in each.co_consts]
    strings = [value for value in (*reached, *constants) if isinstance(value, str)]
    if not names & INTERPRETERS:
        strings = [string for string in strings if " " not in string]  # Docstrings and messages import nothing.
    return set(re.findall(r"\w+", " ".join((*names, *modules, *strings))))


def _spelled_names(lab: str, words: set[str]) -> Iterator[str]:
    """Yield the restricted modules and definitions whose whole paths consist of these words."""
    modules = (f"ds101.labs.{package}.{role}" for package in BUILT_IN_LABS for role in CHECKING_ROLES)
    return (name for name in (*modules, *NOT_IMPORTABLE.get(lab, ())) if words.issuperset(name.split(".")))


def _computes_an_import(code: CodeType) -> bool:
    """Return whether code looks up a module by anything other than a string literal."""
    lookups = IMPORTERS | ({"modules"} if "sys" in code.co_names else set())
    if lookups.isdisjoint(code.co_names):
        return False
    return has_computed_argument(code, lookups)


def _copied(lab: str, code: Sequence[CodeType]) -> str:
    originals = _originals(lab)
    shapes = {shape for each in code for shape in shapes_of(each)} if originals else set()
    copies = (name for name, original in originals if len(original & shapes) >= COPIED_SHARE * len(original))
    return next((f"contains a copy of {name}" for name in copies), "")


@cache
def _originals(lab: str) -> list[tuple[str, set[Shape]]]:
    """Return the name and the shapes of each working part, and of each of its longer methods."""
    originals: list[tuple[str, set[Shape]]] = []
    for names in WORKING_PARTS.get(lab, ()):
        functions = [shapes_of(code) for name in names for code in _code_of(pkgutil.resolve_name(name))]
        units = [set().union(*functions), *(shapes for shapes in functions if len(shapes) >= MIN_SHAPES)]
        originals += [(names[0].replace(":", "."), shapes) for shapes in units]
    return originals


def _code_of(definition: Any) -> list[CodeType]:
    """Return the code of a function, or of the methods that are written in a class."""
    members = vars(definition).values() if isinstance(definition, type) else [definition]
    functions = [member for member in members if isinstance(member, FunctionType)]
    return [each.__code__ for each in functions if each.__globals__.get("__name__") == definition.__module__]
