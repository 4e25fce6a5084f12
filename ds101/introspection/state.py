"""The values that a node's attributes may hold, which every runtime must be able to copy, compare and display.

Numbers, strings, bytes, enums, messages and the built-in containers are allowed, as are user objects made of them.
Functions, locks, open files and threads are not. As an exception, a `defaultdict` may have a factory function, provided
that it is not a closure.
"""

import builtins
import pickle
from collections import defaultdict, deque
from collections.abc import Iterator, Mapping
from enum import Enum
from functools import lru_cache
from random import Random
from threading import Thread
from types import FunctionType, GeneratorType, LambdaType, MemberDescriptorType, MethodType, ModuleType
from typing import Any, TypeGuard

from ds101.errors import CopyError, Mistake
from ds101.introspection.failed_code import is_node
from ds101.introspection.iterators import register_reducers
from ds101.introspection.world_advice import advice_on_use, is_world

# The website's Python 3.14 lacks these types, so it gets classes that have no instances.
frozendict: Any = getattr(builtins, "frozendict", type("frozendict", (), {}))
sentinel: Any = getattr(builtins, "sentinel", type("sentinel", (), {}))

IMMUTABLE = frozenset({type(None), bool, int, float, str, bytes})
MUTABLE = (list, dict, set, bytearray, deque)
LRU_CACHE = type(lru_cache(len))  # The type of a cached function has no public name.
UNCOPYABLE = "uncopyable value"  # The `subject` of the error for a value that no runtime supports.
_CONTAINERS = (*MUTABLE, tuple, frozenset, frozendict)
_COLLECTIONS = frozenset({list, tuple, set, frozenset, deque})
_SIMPLE = (type(None), bool, int, float, complex, str, bytes, bytearray, range, Enum, type, Random, sentinel)
_CODE = (FunctionType, LambdaType, MethodType, GeneratorType, ModuleType)

register_reducers()


def check_copyable(where: str, value: Any) -> None:
    """Raise `Mistake` if any part of a value cannot be copied. The error message refers to the value as `where`."""
    if type(value) in IMMUTABLE:
        return
    culprit = _first_uncopyable(value)
    if culprit is not None:
        path, culprit = _path_to(culprit, value)
        raise Mistake(f"{where}{path} holds {_describe_uncopyable(culprit)}", subject=UNCOPYABLE)


def _path_to(culprit: Any, value: Any) -> tuple[str, Any]:
    """Return the shortest path to a part of a value, such as `.rules[0].pick`, and the part to blame.

    No expression names a set's member or a dict's key, so the path to one of those ends at its container. A world or a
    node's storage is blamed as a whole, because the locks, threads and methods inside it mean nothing to the user.
    """
    queue = deque([("", value)])
    seen = {id(value): value}
    container = ""
    while queue:
        path, obj = queue.popleft()
        if obj is culprit or is_world(obj) or _is_storage(obj):
            return path, obj
        if isinstance(obj, _SIMPLE) or _is_uncopyable(obj):
            continue
        if isinstance(obj, set | frozenset | Mapping) and _first_uncopyable(list(obj)) is culprit:
            container = path
        for name, part in _named_parts(obj):
            if id(part) not in seen:
                seen[id(part)] = part
                queue.append((path + name, part))
    return container, culprit


def _named_parts(obj: Any) -> Iterator[tuple[str, Any]]:
    if isinstance(obj, Mapping):
        yield from ((f"[{key!r}]", part) for key, part in obj.items())
    elif isinstance(obj, tuple) and hasattr(obj, "_fields"):
        yield from ((f".{name}", getattr(obj, name)) for name in obj._fields)
    elif isinstance(obj, list | tuple | deque):
        yield from ((f"[{index}]", part) for index, part in enumerate(obj))
    yield from ((f".{name}", part) for name, part in getattr(obj, "__dict__", {}).items())
    yield from ((f".{name}", getattr(obj, name, None)) for name in _slots_of(type(obj)))


def _describe_uncopyable(culprit: Any) -> str:
    if isinstance(culprit, defaultdict):
        return (
            "a defaultdict whose factory uses variables from an enclosing scope, so it can't be copied. "
            "Use a simple factory, as in `defaultdict(int)`, or use a dict and `.get(key, default)`."
        )
    if is_world(culprit):
        return f"a {type(culprit).__name__}. {advice_on_use('')}"
    if _is_storage(culprit):
        return "the node's storage, which can't be kept in its state. Pass `self.storage` to the method that needs it."
    if is_node(culprit):
        return "a node, which a node can't keep in its state. Pass the node as an argument to the method that needs it."
    if type(culprit).__module__ == "itertools":
        return (
            f"an itertools.{type(culprit).__name__.lstrip('_')}, which a node can't keep because it can't be copied. "
            "Keep its items in a list, as in `iter(list(...))`. If it is endless, use `itertools.count`, "
            "`itertools.cycle` with a list of plain data, or a number that you update yourself."
        )
    return (
        f"{_with_article(culprit)}, which a node can't keep because it can't be copied, compared or sent. "
        "Keep plain data instead, such as numbers, strings, lists, dicts and messages."
    )


def _is_storage(value: Any) -> bool:
    return hasattr(type(value), "__ds101_storage__")  # This layer cannot import the class.


def _with_article(value: Any) -> str:
    kind = type(value).__name__
    return f"{'an' if kind[0].lower() in 'aeiou' else 'a'} {kind}"


def _first_uncopyable(value: Any) -> Any:
    stack = [value]
    seen = set()
    while stack:
        obj = stack.pop()
        kind: Any = type(obj)
        if kind in IMMUTABLE or id(obj) in seen:
            continue
        seen.add(id(obj))
        if kind in _COLLECTIONS:
            parts = obj
        elif kind is dict:
            parts = [*obj, *obj.values()]
        elif is_plain_object(kind):
            parts = obj.__dict__.values()
        elif isinstance(obj, _SIMPLE):
            continue
        elif _is_uncopyable(obj):
            return obj
        else:
            parts = list(_parts(obj))
        if not IMMUTABLE.issuperset(map(type, parts)):  # This runs in C, so it is much faster than visiting each part.
            stack += parts
    return None


@lru_cache(256)
def is_plain_object(kind: type) -> bool:
    """Return whether an instance of this class can be copied if the values in its `__dict__` can."""
    if issubclass(kind, (*_SIMPLE, *_CODE, *_CONTAINERS, Mapping, Thread)):
        return False
    if hasattr(kind, "fileno") or hasattr(kind, "__ds101_handlers__") or _slots_of(kind):
        return False
    return any("__dict__" in vars(base) for base in kind.__mro__)


def _is_uncopyable(obj: Any) -> bool:
    """Return whether the object itself cannot be copied, regardless of its contents."""
    if isinstance(obj, defaultdict) and isinstance(obj.default_factory, _CODE):
        return not is_self_contained(obj.default_factory)
    return isinstance(obj, _CODE) or is_node(obj) or not _is_known(obj)


def load_value(data: bytes) -> Any:
    """Load a value that a node has stored.

    Raises:
        CopyError: If an object in it cannot be reconstructed.
    """
    try:
        return pickle.loads(data)
    except (TypeError, RecursionError) as error:
        raise copy_error(error) from None


def copy_error(error: Exception) -> CopyError:
    """Return the error for an object that `pickle` cannot reconstruct."""
    return CopyError(
        f"A node holds an object that can't be copied ({error}). Its class must not define __getattr__ or __new__, or "
        "inherit from Counter, defaultdict or OrderedDict. Keep such a collection in an attribute instead."
    )


def is_self_contained(function: Any) -> TypeGuard[FunctionType]:
    """Return whether this is a function with no closure and no defaults, so that its code fully describes it."""
    return type(function) is FunctionType and not (
        function.__closure__ or function.__defaults__ or function.__kwdefaults__
    )


def has_identity(value: Any) -> bool:
    """Return whether a value equals only itself."""
    equals: Any = type(value).__eq__
    return equals is object.__eq__


def _is_known(obj: Any) -> bool:
    if isinstance(obj, (*_SIMPLE, *_CONTAINERS)) or hasattr(obj, "__dict__") or hasattr(obj, "__slots__"):
        return not hasattr(type(obj), "fileno") and not isinstance(obj, Thread)
    try:
        pickle.dumps(obj)
    except Exception:
        return False
    return True


def _parts(obj: Any) -> Iterator[Any]:
    if isinstance(obj, dict) or (hasattr(obj, "keys") and isinstance(obj, Mapping)):
        yield from obj.keys()
        yield from obj.values()
    elif isinstance(obj, (list, tuple, set, frozenset, deque)):
        yield from obj
    yield from getattr(obj, "__dict__", {}).values()
    yield from (getattr(obj, name, None) for name in _slots_of(type(obj)))


def _slots_of(kind: type) -> list[str]:
    return [name for base in kind.__mro__ for name in own_slots(base)]


def own_slots(cls: type) -> list[str]:
    """Return the attribute names that a class's own `__slots__` created, with private names mangled."""
    if "__slots__" not in vars(cls):
        return []
    return [name for name, member in vars(cls).items() if isinstance(member, MemberDescriptorType)]


def sets_within(value: Any) -> Iterator[set[Any] | frozenset[Any]]:
    """Yield the sets that a value contains at any depth, except for those inside another set."""
    return (obj for obj in objects_within(value) if isinstance(obj, set | frozenset))


def objects_within(value: Any) -> Iterator[Any]:
    """Yield the containers and other compound objects in a value, including itself, without looking inside sets."""
    stack = [value]
    seen = set()
    while stack:
        obj = stack.pop()
        if isinstance(obj, (_SIMPLE, _CODE)) or id(obj) in seen:
            continue
        seen.add(id(obj))
        yield obj
        if not isinstance(obj, set | frozenset):
            stack += _parts(obj)


def contents_of(value: Any) -> Iterator[Any]:
    """Yield a value and everything that it contains at any depth, including numbers and strings."""
    yield value
    for obj in objects_within(value):
        yield from _parts(obj)
