"""What a node's attributes may hold: values that every world can copy, compare and show.

Numbers, text, bytes, enums, messages, the built-in containers, and objects of your own classes made of these. A
function, a lock, an open file or a thread is none of them; but a `defaultdict` may have a function that uses nothing
from around it.
"""

from __future__ import annotations

import pickle
import re
from collections import defaultdict, deque
from collections.abc import Iterator, Mapping
from enum import Enum
from threading import Thread
from types import FunctionType, GeneratorType, LambdaType, MethodType, ModuleType
from typing import Any, TypeGuard

from ds101.errors import Mistake

IMMUTABLE = frozenset({type(None), bool, int, float, str, bytes})
MUTABLE = (list, dict, set, bytearray, deque)
_CONTAINERS = (*MUTABLE, tuple, frozenset)
_SIMPLE = (type(None), bool, int, float, complex, str, bytes, bytearray, range, Enum, type)
_CODE = (FunctionType, LambdaType, MethodType, GeneratorType, ModuleType)
_ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")


def check_carriable(where: str, value: Any) -> None:
    """Raises `Mistake` that names the place and the part of the value that no world can carry."""
    culprit = _first_uncarriable(value)
    if isinstance(culprit, defaultdict):
        raise Mistake(
            f"{where} holds a defaultdict whose function uses variables from around it, which no copy would have. "
            "Write  defaultdict(int)  or the like, or read it with .get(key, default)."
        )
    if _is_node(culprit):
        raise Mistake(f"{where} holds a node, which no node can keep. Hand it to the method that needs it.")
    if culprit is not None:
        kind = type(culprit).__name__
        raise Mistake(
            f"{where} holds {'an' if kind[0] in 'aeiou' else 'a'} {kind}, which a node can't keep: it can't be copied, "
            "compared or sent. Keep the data that it stands for (numbers, text, lists, dicts, messages)."
        )


def _first_uncarriable(value: Any) -> Any:
    todo, seen = [value], set()
    records: set[type] = set()  # kinds of which each object is as good as its attributes
    while todo:
        one = todo.pop()
        kind = type(one)
        if kind in IMMUTABLE or id(one) in seen:
            continue
        seen.add(id(one))
        if kind in records:
            todo += one.__dict__.values()
        elif kind is dict:
            todo += one
            todo += one.values()
        elif kind in _CONTAINERS:
            todo += () if kind is bytearray else one
        elif not isinstance(one, _SIMPLE):
            if _is_uncarriable(one):
                return one
            if hasattr(one, "__dict__") and not isinstance(one, (*_CONTAINERS, Mapping)):
                records.add(kind)
            todo += _parts(one)
    return None


def _is_uncarriable(one: Any) -> bool:
    """Whether it is, whatever it holds."""
    if isinstance(one, defaultdict) and isinstance(one.default_factory, _CODE):
        return not stands_alone(one.default_factory)
    return isinstance(one, _CODE) or _is_node(one) or not _is_known(one)


def not_copied(error: Exception) -> Mistake:
    """What to say of an object that `pickle` can't make again."""
    return Mistake(
        f"A node keeps an object of which no copy can be made ({error}). Let its class have no __getattr__, and "
        "inherit from no Counter, defaultdict or OrderedDict: keep one in an attribute."
    )


def stands_alone(function: Any) -> TypeGuard[FunctionType]:
    """Whether it is a function that uses nothing from around it but globals: its code is all that there is to copy."""
    return type(function) is FunctionType and not (
        function.__closure__ or function.__defaults__ or function.__kwdefaults__
    )


def is_sentinel(value: Any) -> bool:
    """Whether an object has no value but its identity, as `NOBODY = object()`: code may ask  `x is NOBODY`."""
    equals: Any = type(value).__eq__
    if equals is not object.__eq__ or isinstance(value, (type, *_CODE)):
        return False
    return type(value) is object or getattr(value, "__dict__", None) == {}


def _is_node(one: Any) -> bool:
    return hasattr(type(one), "__ds101_handlers__")


def _is_known(one: Any) -> bool:
    if isinstance(one, (*_SIMPLE, *_CONTAINERS)) or hasattr(one, "__dict__"):
        return not hasattr(type(one), "fileno") and not isinstance(one, Thread)
    try:
        pickle.dumps(one)
    except Exception:
        return False
    return True


def _parts(one: Any) -> Iterator[Any]:
    if isinstance(one, dict) or (hasattr(one, "keys") and isinstance(one, Mapping)):
        yield from one.keys()
        yield from one.values()
    elif isinstance(one, (list, tuple, set, frozenset, deque)):
        yield from one
    yield from getattr(one, "__dict__", {}).values()


def shares_with_another(attributes: Mapping[str, Any], name: str, value: Any) -> str | None:
    """The other attribute that holds the very same changeable object, if one does."""
    if isinstance(value, MUTABLE):
        for other, held in attributes.items():
            if held is value and other != name:
                return other
    return None


def without_addresses(text: str) -> str:
    """Text of an object that says where in memory it stands, which differs from run to run."""
    return _ADDRESS.sub("", text)


def stable_repr(value: Any) -> str:
    """Like `repr`, but with sets in order, so that equal values look alike in every run.

    >>> stable_repr({"b": {"n2", "n1"}})
    "{'b': {'n1', 'n2'}}"
    """
    if isinstance(value, set | frozenset):
        return f"{{{', '.join(sorted(map(stable_repr, value)))}}}" if value else "{}"
    if type(value) is dict:
        return f"{{{', '.join(f'{stable_repr(key)}: {stable_repr(item)}' for key, item in value.items())}}}"
    if type(value) in (list, tuple):
        inside = ", ".join(map(stable_repr, value))
        comma = "," if type(value) is tuple and len(value) == 1 else ""
        return f"[{inside}]" if type(value) is list else f"({inside}{comma})"
    return repr(value)
