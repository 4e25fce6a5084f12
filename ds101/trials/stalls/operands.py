"""Read the values in an expression from a running frame.

Evaluating the expression could change the run, because any call, property or subscript may have an effect. So only
variables, plain attributes and the items of built-in collections are read. The tracer sees the results of the calls.
"""

import ast
from collections import deque
from collections.abc import Iterator
from inspect import getattr_static
from types import FrameType, MemberDescriptorType, ModuleType
from typing import Any

from ds101.model.node import Node
from ds101.model.stable_text import stable_repr
from ds101.text import plain, truncate

MAX_VALUE = 60  # characters
UNKNOWN: Any = object()


def operands(expression: ast.AST, frame: FrameType) -> Iterator[tuple[str, str]]:
    """Yield the source code and the value of each of the largest parts of an expression that can be read."""
    value = UNKNOWN if isinstance(expression, ast.Constant) else _value_of(expression, frame)
    if value is not UNKNOWN:
        if not callable(value) and not isinstance(value, Node | ModuleType):
            yield label_of(expression), short_text(value)
    elif isinstance(expression, ast.Attribute):
        return  # It is a property, whose result says more than the object that has it.
    elif isinstance(expression, ast.Call) and isinstance(expression.func, ast.Attribute):
        for part in (expression.func.value, *expression.args):
            yield from operands(part, frame)
    else:
        for child in ast.iter_child_nodes(expression):
            yield from operands(child, frame)


def label_of(expression: ast.AST) -> str:
    """Return the source code of an expression, without `self`."""
    return ast.unparse(expression).replace("self.", "")


def short_text(value: object) -> str:
    """Return the beginning of a value's text."""
    return plain(truncate(f"{value:.6g}" if type(value) is float else stable_repr(value), MAX_VALUE))


def _value_of(expression: ast.AST, frame: FrameType) -> Any:
    match expression:
        case ast.Constant(value=value):
            return value
        case ast.Name(id=name):
            return frame.f_locals.get(name, frame.f_globals.get(name, UNKNOWN))
        case ast.Attribute(value=owner, attr=name):
            return _attribute(_value_of(owner, frame), name)
        case ast.Subscript(value=collection, slice=key):
            return _item(_value_of(collection, frame), _value_of(key, frame))
        case ast.Call(func=ast.Name(id="len"), args=[collection]):
            value = _value_of(collection, frame)
            return len(value) if type(value) in (list, tuple, deque) else UNKNOWN  # A set's members are informative.
    return UNKNOWN


def _attribute(owner: Any, name: str) -> Any:
    if owner is UNKNOWN:
        return UNKNOWN
    value = getattr_static(owner, name, UNKNOWN)
    is_field = isinstance(value, MemberDescriptorType) or name in getattr_static(type(owner), "_fields", ())
    if is_field:
        return getattr(owner, name, UNKNOWN)
    return UNKNOWN if hasattr(type(value), "__get__") else value


def _item(collection: Any, key: Any) -> Any:
    if isinstance(collection, dict) and isinstance(key, str | int):
        return dict.get(collection, key, UNKNOWN)  # A `defaultdict` must not gain an entry.
    if type(collection) in (list, tuple) and isinstance(key, int) and -len(collection) <= key < len(collection):
        return collection[key]
    return UNKNOWN
