"""The conditions under which a step ran: how its message or timer relates to the state of the node.

A weakened guard runs the same lines in passing and failing runs, so only the data can tell such steps apart. A field is
compared with an attribute only if their names match or the user's code compares them. Comparing every pair would
produce so many conditions that some would match the failing runs by chance.
"""

import ast
import linecache
from collections.abc import Iterable, Iterator
from functools import cache, lru_cache
from typing import Any

from ds101.debugger.state_summary import COLLECTIONS, Summary, compare
from ds101.introspection.cell_syntax import parse_executed

SENDER = "sender"
RELATIONS = {"==": "equal to", "!=": "different from", "<": "less than", ">": "greater than"}
Pairs = frozenset[tuple[str, str]]  # The name of a field or a variable, and the name of an attribute.


def conditions_of(fields: Summary, sender: str, state: Summary, compared: Pairs) -> Iterator[str]:
    """Describe a step's input.

    Args:
        fields: The summary of the message or timer.
        sender: The sender of the message, or an empty string.
        state: The summary of the node's attributes before the step.
        compared: The names that the user's code compares.
    """
    keys = {name: value for name, value in {**fields, SENDER: sender}.items() if value and isinstance(value, str)}
    for field, value in fields.items():
        if value is None or isinstance(value, bool):
            yield f"the field `{field}` was {value}"
        elif isinstance(value, COLLECTIONS) or (isinstance(value, int) and "id" not in _words(field)):
            # The value of an identifier is arbitrary, so only its relation to the state can matter.
            yield f"the field `{field}` was {'not ' if value else ''}{0 if isinstance(value, int) else 'empty'}"
        for attribute in _related(field, tuple(state), compared):
            yield from _comparisons(f"the field `{field}`", value, attribute, state[attribute], keys)
    if not sender:
        return
    for attribute, held in state.items():
        if isinstance(held, dict | frozenset | tuple) and held and isinstance(next(iter(held)), str):
            yield f"the sender was {'' if sender in held else 'not '}in `self.{attribute}`"
        elif held == sender:
            yield f"the sender was `self.{attribute}`"
        elif isinstance(held, str) and held.rstrip("0123456789") == sender.rstrip("0123456789"):
            yield f"the sender was not `self.{attribute}`"


def _comparisons(subject: str, value: Any, attribute: str, held: Any, keys: dict[str, str]) -> Iterator[str]:
    if isinstance(held, dict) and not isinstance(value, dict):
        for name, key in keys.items():
            if key in held and key != value:
                entry = held[key]
                entry = entry[0] if isinstance(entry, tuple) and entry and not isinstance(value, tuple) else entry
                yield from _comparisons(subject, value, f"{attribute}[{name}]", entry, {})
    if isinstance(value, COLLECTIONS):
        if isinstance(held, COLLECTIONS):
            yield f"the length of {subject} was {RELATIONS[compare(len(value), len(held))]} that of `self.{attribute}`"
    elif isinstance(held, list | tuple) and type(value) is int:
        yield f"{subject} was {RELATIONS[compare(value, len(held))]} `len(self.{attribute})`"
    elif isinstance(held, COLLECTIONS):
        yield f"{subject} was {'' if value in held else 'not '}in `self.{attribute}`"
    elif type(held) is type(value) or held is None:
        yield f"{subject} was {RELATIONS[compare(value, held)]} `self.{attribute}`"


@lru_cache(maxsize=4096)
def _related(field: str, attributes: tuple[str, ...], compared: Pairs) -> list[str]:
    name = field.rpartition(".")[2]
    return [
        attribute
        for attribute in attributes
        if _words(name) & _words(attribute) or any((name, part) in compared for part in attribute.split("."))
    ]


@cache
def _words(name: str) -> frozenset[str]:
    return frozenset(word.removesuffix("s") for word in name.replace(".", "_").split("_") if word)


def compared_names(files: Iterable[str]) -> Pairs:
    """Return the pairs of a field and an attribute that appear together in a comparison in these files."""
    pairs: set[tuple[str, str]] = set()
    for file in files:
        tree = parse_executed("".join(linecache.getlines(file)))
        for function in ast.walk(tree):
            if isinstance(function, ast.FunctionDef):
                pairs.update(_compared_in(function))
    return frozenset(pairs)


def _compared_in(function: ast.FunctionDef) -> Iterator[tuple[str, str]]:
    """Yield the names that a function compares. A local variable stands for the names that were assigned to it."""
    assigned: dict[str, list[ast.Attribute]] = {}

    def members_in(expression: ast.AST) -> list[ast.Attribute]:
        nodes = list(ast.walk(expression))
        indirect = [member for node in nodes if isinstance(node, ast.Name) for member in assigned.get(node.id, ())]
        return list(dict.fromkeys([*(node for node in nodes if isinstance(node, ast.Attribute)), *indirect]))

    for node in ast.walk(function):
        if isinstance(node, ast.Assign):
            for name in ast.walk(node.targets[0]):
                if isinstance(name, ast.Name) and isinstance(name.ctx, ast.Store):
                    assigned[name.id] = members_in(node.value)
    for node in ast.walk(function):
        is_extremum = isinstance(node, ast.Call) and ast.unparse(node.func) in ("min", "max")
        if isinstance(node, ast.Compare) or is_extremum:
            members = members_in(node)
            attributes = [member.attr for member in members if ast.unparse(member.value) == "self"]
            fields = [member.attr for member in members if not ast.unparse(member).startswith("self.")]
            yield from ((field, attribute) for field in fields for attribute in attributes)
