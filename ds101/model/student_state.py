"""The part of a node's state that a student sees: their own names, and the names that the lab's API introduces.

An underscore does not decide whose name it is, because students have private attributes too. The code that assigns the
name decides. A lab's class can show one of its hidden names under a public one, as in
`__ds101_shown_as__ = {"_suspected": "is_suspected"}`.
"""

from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property, lru_cache
from types import FunctionType
from typing import Any, NamedTuple

from ds101.introspection.bytecode import names_used_by, nested_code, stored_attributes
from ds101.introspection.user_code import is_user_code
from ds101.model.node import Node, attributes_of, handler_for
from ds101.model.stable_text import members_of
from ds101.text import stored_name

LAB_PACKAGE = "ds101.labs."
SHOWN_AS = "__ds101_shown_as__"


class Ownership(NamedTuple):
    """The owners of the names in one node class.

    Attributes:
        is_harness: Whether the class does not extend any class of the student's.
        hidden_attributes: The attributes that only the lab assigns, apart from the public ones of a given base class.
        hidden_keys: The storage keys that only the lab names.
        shown_as: The public name of each hidden attribute or key that has one.
        mentioned: The names that the student's methods use, and the names of the types that they handle.
    """

    is_harness: bool
    hidden_attributes: frozenset[str]
    hidden_keys: frozenset[str]
    shown_as: Mapping[str, str]
    mentioned: frozenset[str]


@lru_cache(maxsize=4096)
def is_own_code(file: str, module: str) -> bool:
    """Return whether the code in this file and module belongs to the protocol under test."""
    if module.startswith(LAB_PACKAGE):  # An instructor's own lab is outside the library's folder.
        return False
    is_generated = file.startswith("<string>")  # A message's `__init__` has no source to show.
    return is_user_code(file) or (module.startswith("ds101.examples.") and not is_generated)


def shown_attributes(node: Node) -> dict[str, Any]:
    """Return the attributes that a student sees. For a harness node, these are those of the student's object in it."""
    attributes = attributes_of(node)
    shown = shown_part(type(node), attributes)
    if not ownership_of(type(node)).is_harness:
        return shown
    objects = [value for value in attributes.values() if _is_own_object(value)]
    if len(objects) == 1:
        return shown | members_of(objects[0])
    return shown | {f"{type(value).__name__} {number}": value for number, value in enumerate(objects, start=1)}


def shown_part(cls: type[Node], attributes: Mapping[str, Any]) -> dict[str, Any]:
    """Return the entries for the attributes of a node class that a student sees, under the names that they know.

    As in a `change` event, the entries may include storage keys under their `stored_name`.
    """
    owners = ownership_of(cls)
    hidden = owners.hidden_attributes.union(map(stored_name, owners.hidden_keys))
    shown_as = {stored_name(key): stored_name(shown) for key, shown in owners.shown_as.items()}
    return _without(attributes, attributes if owners.is_harness else hidden, {**owners.shown_as, **shown_as})


def shown_storage(node: Node) -> dict[str, Any]:
    """Return the entries of a node's storage that a student sees."""
    owners = ownership_of(type(node))
    return _without(node.storage, node.storage if owners.is_harness else owners.hidden_keys, owners.shown_as)


def is_handled_publicly(cls: type[Node], event: type) -> bool:
    """Return whether a student's node has a handler for an event type, other than a private one of the lab's."""
    name = handler_for(cls, event)
    if name is None or ownership_of(cls).is_harness:
        return False
    handler = getattr(cls, name)
    return not (name.startswith("_") and isinstance(handler, FunctionType) and _is_lab_method(handler))


def _without(values: Mapping[str, Any], hidden: Iterable[str], shown_as: Mapping[str, str]) -> dict[str, Any]:
    hidden = frozenset(hidden)
    renamed = {shown_as[name]: values[name] for name in values if name in hidden and name in shown_as}
    return {name: values[name] for name in values if name not in hidden} | {
        name: value for name, value in renamed.items() if name in hidden or name not in values
    }


def ownership_of(cls: type) -> Ownership:
    """Find the owners of the names in a node class."""
    return _ownership_of(cls)


@lru_cache(maxsize=256)
def _ownership_of(cls: type) -> Ownership:
    # Each method is judged by its own module, because the harness's subclasses pose as the student's class.
    bases = [base for base in cls.__mro__ if base not in Node.__mro__]
    methods = {base: list(_methods_of(base)) for base in bases}
    own = [method for base in bases for method in methods[base] if _is_own_method(method)]
    # Without any code of the student's to compare with, as in the grader, every name could be theirs.
    labs = [method for base in bases for method in methods[base] if own and _is_lab_method(method)]
    extended = {parent for base in bases if any(map(_is_own_method, methods[base])) for parent in base.__mro__}
    given = _assigned(method for base in bases if base in extended for method in methods[base])
    public = {name for name in given if not name.startswith("_")}
    students = _assigned(own)
    storing = (method for method in labs if "storage" in _mentioned([method]))
    handled = (event.__name__ for method in own for event in getattr(method, "__ds101_events__", ()))
    return Ownership(
        is_harness=all(base.__module__.startswith(LAB_PACKAGE) for base in bases),
        hidden_attributes=frozenset(_assigned(labs) - public - students),
        hidden_keys=frozenset(_strings(storing) - _strings(own)),
        shown_as={name: shown for base in reversed(bases) for name, shown in vars(base).get(SHOWN_AS, {}).items()},
        mentioned=frozenset((*_mentioned(own), *handled)),
    )


def _methods_of(cls: type) -> Iterator[FunctionType]:
    functions: list[object]
    for member in vars(cls).values():
        if isinstance(member, property):
            functions = [member.fget, member.fset]
        elif isinstance(member, cached_property):
            functions = [member.func]
        elif isinstance(member, FunctionType | staticmethod | classmethod):
            functions = [member, getattr(member, "__wrapped__", None)]  # A decorator keeps the original there.
        else:
            continue
        yield from (function for function in functions if isinstance(function, FunctionType))


def _is_own_method(method: FunctionType) -> bool:
    return is_own_code(method.__code__.co_filename, _module_of(method))


def _is_lab_method(method: FunctionType) -> bool:
    return _module_of(method).startswith(LAB_PACKAGE)


def _module_of(method: FunctionType) -> str:
    return method.__globals__.get("__name__") or ""


def _is_own_object(value: object) -> bool:
    kind: type = type(value)
    return _is_own_class(kind)


@lru_cache(maxsize=256)
def _is_own_class(cls: type) -> bool:
    return any(_is_own_method(method) for base in cls.__mro__ for method in _methods_of(base))


def _assigned(methods: Iterable[FunctionType]) -> set[str]:
    """Return the attributes that these methods may assign. A string counts, because of `setattr`."""
    methods = list(methods)
    stored = (stored_attributes(code) for method in methods for code in nested_code(method.__code__))
    return _strings(methods).union(*stored)


def _mentioned(methods: Iterable[FunctionType]) -> set[str]:
    return {name for method in methods for name in names_used_by(method.__code__)}


def _strings(methods: Iterable[FunctionType]) -> set[str]:
    """Return the string literals of these methods, and the strings in the globals that they use."""
    values: list[object] = []
    for method in methods:
        for code in nested_code(method.__code__):
            values += code.co_consts
            values += (method.__globals__.get(name) for name in code.co_names)
    return {value for value in values if isinstance(value, str)}
