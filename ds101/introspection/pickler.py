"""A cloudpickle pickler under which a class or function behaves in another process as it does in its notebook.

It also keeps each function's filename, so errors in other processes name the cell and line. cloudpickle 3.1.3 replaces
the filename with `<dynamic-code>`, so that equal functions pickle to equal bytes.

>>> def greet(): return "hello"
>>> cloudpickle.loads(dumps(greet)).__code__.co_filename == greet.__code__.co_filename
True
"""

import io
import os
import pickle
import sys
from collections.abc import Callable
from dataclasses import MISSING, is_dataclass
from enum import Enum
from functools import (
    cached_property,
    lru_cache,
    partialmethod,
    reduce,
    singledispatch,
    singledispatchmethod,
)
from operator import getitem, or_
from struct import Struct
from threading import RLock
from types import CodeType, FunctionType
from typing import Any, ForwardRef, NewType, ParamSpec, TypeAliasType, TypeVar, TypeVarTuple
from weakref import WeakKeyDictionary

import cloudpickle
from cloudpickle.cloudpickle import (
    _DYNAMIC_CLASS_TRACKER_BY_ID,
    _class_setstate,
    _get_or_create_tracker_id,
    _should_pickle_by_reference,
)

from ds101.errors import CopyError, HandlerTimeout
from ds101.introspection.annotations import evaluate_annotations
from ds101.introspection.bytecode import global_names, names_used_by
from ds101.introspection.course_packages import is_course_module
from ds101.introspection.module_names import LazyImport, resolved_global
from ds101.introspection.state import LRU_CACHE, is_plain_object, own_slots, sentinel
from ds101.introspection.user_code import is_user_module

CACHES = {"__msgspec_cache__", "__ds101_kinds__", "__slotnames__"}  # These are rebuilt on demand.
_CODE = (type, FunctionType, CodeType, ForwardRef, LazyImport, sentinel)  # The only types that need `reducer_override`.
_PICKLING_METHODS = {"__reduce__", "__reduce_ex__", "__getstate__", "__getnewargs__", "__getnewargs_ex__"}
# The file name precedes the code's name among the arguments of `CodeType`. `inspect.signature` would slow the import.
_FILENAME = cloudpickle.Pickler.dispatch_table[CodeType](compile("", "", "exec"))[1].index("<module>") - 1
TYPING_CONSTRUCTS = (NewType, ParamSpec, TypeVarTuple, TypeAliasType)

# Python 3.14 can raise Ctrl-C or the watchdog's exception between a lock's `__enter__` and the body of its `with`
# statement, which leaves the lock held (CPython issue 148874). With cloudpickle's plain lock, the thread would then
# block forever on the next class that it pickles. Deferring Ctrl-C instead would not hold back the watchdog.
cloudpickle.cloudpickle._DYNAMIC_CLASS_TRACKER_LOCK = RLock()


def _reduce_typing_construct(construct: Any) -> Any:
    """Return how to rebuild one of the `TYPING_CONSTRUCTS`, which pickle would only refer to by name."""
    if isinstance(construct, NewType):
        return NewType, (construct.__name__, construct.__supertype__)
    if isinstance(construct, ParamSpec | TypeVarTuple):
        return type(construct), (construct.__name__,)
    try:
        value = construct.__value__
    except Exception:  # Like an annotation, an alias may use undefined names.
        value = Any
    # An alias may contain itself, so it has to exist before its value is loaded.
    parameters = [parameter.__name__ for parameter in construct.__type_params__]
    return _empty_alias, (construct.__name__, parameters), [value], None, None, _fill_alias


def _empty_alias(name: str, parameters: list[str]) -> Any:
    """Return an alias whose value is looked up later, which only a `type` statement can create."""
    namespace = {"__name__": "__main__"}
    brackets = f"[{', '.join(parameters)}]" if parameters else ""
    exec(f"type {name}{brackets} = __values__[0]", namespace)
    return namespace[name]


def _fill_alias(alias: Any, values: list[Any]) -> None:
    alias.evaluate_value.__globals__["__values__"] = values


def _reduce_lazy_import(lazy: Any) -> Any:
    """Return how to rebuild what a lazy import stands for. One that fails stays lazy, because it may never be used."""
    try:
        return getitem, ([lazy.resolve()], 0)
    except ImportError:
        return _import_lazily, (repr(lazy).split("'")[1],)  # No attribute has the module's name.


def _import_lazily(module: str) -> Any:
    namespace: dict[str, Any] = {}
    exec(f"lazy import {module} as value", namespace)
    return namespace["value"]


# Like its classes, the user's sentinels have tracking IDs. Pickle would look for a global with the sentinel's name.
_sentinel_ids: dict[Any, str] = {}
_sentinels: dict[str, Any] = {}


def _reduce_sentinel(value: Any) -> Any:
    tracking_id = _sentinel_ids.setdefault(value, os.urandom(16).hex())
    _sentinels[tracking_id] = value
    return _find_sentinel, (tracking_id, value.__name__, repr(value))


def _find_sentinel(tracking_id: str, name: str, text: str) -> Any:
    value = _sentinels.setdefault(tracking_id, sentinel(name, repr=text))
    _sentinel_ids[value] = tracking_id
    return value


class Pickler(cloudpickle.Pickler):  # type: ignore[misc]  # cloudpickle has no types
    """A pickler whose output `cloudpickle.loads` can read."""

    def reducer_override(self, obj: Any) -> Any:
        if isinstance(obj, CodeType):
            make, arguments = self.dispatch_table[CodeType](obj)
            return make, (*arguments[:_FILENAME], obj.co_filename, *arguments[_FILENAME + 1 :])
        if isinstance(obj, ForwardRef):  # By default, it would be pickled with all the globals of its module.
            return ForwardRef, (obj.__forward_arg__,)
        if isinstance(obj, TYPING_CONSTRUCTS) and is_pickled_by_value(obj):
            return _reduce_typing_construct(obj)
        if isinstance(obj, TypeVar):
            try:
                _ = obj.__bound__, obj.__constraints__
            except Exception:  # These are evaluated lazily, so they may use undefined names.
                return TypeVar, (obj.__name__,)
        if type(obj) is LazyImport:
            return _reduce_lazy_import(obj)
        if type(obj) is sentinel and (obj in _sentinel_ids or is_user_module(obj.__module__ or "")):
            return _reduce_sentinel(obj)
        if obj is MISSING:  # `dataclasses` compares defaults with this object by identity.
            return "MISSING"
        if isinstance(obj, Struct):
            return Struct, (obj.format,)
        if isinstance(obj, type | FunctionType) and not _should_pickle_by_reference(obj):
            evaluate_annotations(obj)
            if isinstance(obj, FunctionType):  # cloudpickle sends only the submodules that have been imported.
                names = names_used_by(obj.__code__)
                for name in sorted(global_names(obj.__code__)):
                    resolved_global(obj.__globals__, name, names)
        reduced = _reduce_decorated(obj) or super().reducer_override(obj)
        if isinstance(reduced, tuple) and reduced[-1] is _class_setstate:
            return _complete_definition(obj, reduced)
        return reduced


def _complete_definition(cls: type, reduced: tuple[Any, ...]) -> tuple[Any, ...]:
    """Add what cloudpickle leaves out of a class: its qualified name, its slots, and its enum members' attributes.

    The caches are removed from cloudpickle's copy of the class dictionary. Deleting them from the class itself would
    race with other threads that use or pickle it.
    """
    make, arguments, (attributes, unused_state), *_ = reduced
    for name in CACHES:
        attributes.pop(name, None)
    if issubclass(cls, Enum):
        unused_state["members"] = _MemberAttributes(cls)
        return reduced
    namespace = arguments[3]  # The class body, from which the class is created before its attributes are set.
    namespace["__qualname__"] = cls.__qualname__
    if hasattr(cls, "__ds101_value__"):
        namespace["__dataclass_fields__"] = {}  # Otherwise, the empty class would be given methods, which is slow.
    if "__slots__" in vars(cls) and not issubclass(cls, tuple):
        special = [name for name in ("__dict__", "__weakref__") if name in vars(cls)]
        slots = own_slots(cls)
        namespace["__slots__"] = (*slots, *special)
        for name in slots:
            attributes.pop(name, None)
    if hasattr(cls, "__struct_config__"):
        from ds101.introspection.structs import struct_maker  # A new supervisor need not import msgspec.

        namespace.pop("__slots__", None)  # A struct makes its own from its fields.
        return make, (struct_maker(cls), *arguments[1:]), *reduced[2:]
    return reduced


class _MemberAttributes:
    """An object that, when it is unpickled, gives an enum's members the attributes that `__init__` assigned."""

    def __init__(self, cls: type[Enum]) -> None:
        self.cls = cls

    def __reduce__(self) -> tuple[Any, ...]:
        attributes = {member.name: vars(member) for member in self.cls}
        return _set_member_attributes, (self.cls, attributes)


def _set_member_attributes(cls: type[Enum], attributes: dict[str, dict[str, Any]]) -> None:
    for name, values in attributes.items():
        current = vars(cls[name])
        for attribute, value in values.items():
            # A process that already has the enum keeps its own values. A mixin's `__init__` may have set a wrong one.
            if attribute not in current or type(current[attribute]) is not type(value):
                current[attribute] = value


def _reduce_decorated(obj: Any) -> Any:
    """Return how to reapply a functools decorator, whose caches, locks and weak references cannot be pickled.

    A `partialmethod` can be pickled, but then it cannot be loaded, because its `__new__` requires the function.
    """
    if isinstance(obj, LRU_CACHE) and is_pickled_by_value(obj):
        return _cached, (obj.__wrapped__, obj.cache_parameters())
    if isinstance(obj, FunctionType) and obj.__code__ is _SINGLEDISPATCH_WRAPPER_CODE and is_pickled_by_value(obj):
        return _dispatching, (singledispatch, obj.__wrapped__, dict(obj.registry))  # type: ignore[attr-defined]
    if isinstance(obj, singledispatchmethod):
        return _dispatching, (singledispatchmethod, obj.func, dict(obj.dispatcher.registry))
    if isinstance(obj, cached_property):
        return cached_property, (obj.func,), {"attrname": obj.attrname}
    if isinstance(obj, partialmethod):
        return object.__new__, (type(obj),), vars(obj)
    return None


_SINGLEDISPATCH_WRAPPER_CODE = singledispatch(len).__code__  # type: ignore[attr-defined]


def _cached(function: Callable[..., Any], parameters: dict[str, Any]) -> Any:
    return lru_cache(**parameters)(function)


def _dispatching(decorator: Any, function: Callable[..., Any], registry: dict[type, Callable[..., Any]]) -> Any:
    dispatcher = decorator(function)
    for kind, implementation in registry.items():
        dispatcher.register(kind, implementation)
    return dispatcher


def is_pickled_by_value(obj: Any) -> bool:
    """Return whether a class or function is pickled by value, along with everything that it refers to.

    The code of a registered course package is importable, but it is treated the same way so that `walk` follows it.
    """
    name = obj.__module__ or ""
    if is_user_module(name) or is_course_module(name):
        return True
    importable: Any = sys.modules.get(name)
    for part in getattr(obj, "__qualname__", "").split("."):  # An `lru_cache` around a `partial` has no name.
        importable = getattr(importable, part, None)
    return importable is not obj  # Anything defined in a function, a doctest or a console cannot be imported.


class _ValuePickler(Pickler):
    """A pickler that writes each user class as its cloudpickle tracking ID, plus its definition as a fallback.

    The loading process nearly always has the class already, and defining it again would take 2 ms per value.
    """

    def __init__(self, file: io.BytesIO) -> None:
        # Flatten the ChainMap, because looking an object up in it takes longer than pickling the object.
        self.dispatch_table = reduce(or_, reversed(Pickler.dispatch_table.maps))
        super().__init__(file)

    def reducer_override(self, obj: Any) -> Any:
        if not isinstance(obj, _CODE):
            return NotImplemented
        if isinstance(obj, type) and not _should_pickle_by_reference(obj):
            return _reduce_user_class(obj)
        return super().reducer_override(obj)


_definitions: WeakKeyDictionary[type, bytes] = WeakKeyDictionary()


def _reduce_user_class(cls: type) -> Any:
    if cls not in _definitions:
        _definitions[cls] = _dump_with(Pickler, cls)
    return find_class, (_get_or_create_tracker_id(cls), _definitions[cls])


def find_class(tracking_id: str, definition: bytes) -> type:
    """Return the class with this tracking ID, loading its definition only if this process does not have it."""
    known: type | None = _DYNAMIC_CLASS_TRACKER_BY_ID.get(tracking_id)
    return cloudpickle.loads(definition) if known is None else known


def dumps(value: Any) -> bytes:
    """Pickle a value so that `cloudpickle.loads` can read it."""
    return _dump_with(_ValuePickler, value)


def load_code(data: bytes) -> Any:
    """Load classes and functions in the process that is to run them.

    Raises:
        CopyError: If they cannot be loaded.
    """
    try:
        return cloudpickle.loads(data)
    except Exception as error:
        raise CopyError(
            f"ds101 could not copy your code into another process ({type(error).__name__}: {error}). "
            "Write the class or the constant that this error names in a simpler way."
        ) from error


class _NotPlainData(Exception):
    """A value contains something other than built-in data and plain dataclasses."""


class _PlainDataPickler(pickle.Pickler):
    """A pickler that accepts only data that a node can certainly keep, so that no separate check is needed."""

    accepts_user_classes = False
    _needs_find_class = False

    def reducer_override(self, obj: Any) -> Any:
        """Reject everything but a plain dataclass or an instance of one. `pickle` handles built-in data by itself."""
        kind: type = type(obj)
        if _is_plain_dataclass(kind):
            return NotImplemented
        if kind is type and _is_plain_dataclass(obj):
            if _should_pickle_by_reference(obj):
                return NotImplemented
            if self.accepts_user_classes:
                self._needs_find_class = True
                return _reduce_user_class(obj)
        if obj is find_class and self._needs_find_class:
            return NotImplemented
        raise _NotPlainData


@lru_cache(256)
def _is_plain_dataclass(cls: type) -> bool:
    """Return whether this is a dataclass whose instances are pickled as their whole `__dict__`."""
    customizes_pickling = any(_PICKLING_METHODS & vars(base).keys() for base in cls.__mro__[:-1])
    return is_dataclass(cls) and is_plain_object(cls) and not customizes_pickling


def dumps_if_plain(value: Any, *, user_classes: bool = False) -> bytes | None:
    """Return the same bytes as `dumps` for built-in data and plain dataclasses, and otherwise None.

    The dataclasses must be importable, unless `user_classes` is true.
    """
    buffer = io.BytesIO()
    pickler = _PlainDataPickler(buffer, cloudpickle.DEFAULT_PROTOCOL)
    pickler.accepts_user_classes = user_classes
    try:
        pickler.dump(value)
    except HandlerTimeout:  # The watchdog can interrupt a handler here too.
        raise
    except Exception:  # The usual validation reports the problem, if there really is one.
        return None
    return buffer.getvalue()


def _dump_with(pickler: type[Pickler], value: Any) -> bytes:
    buffer = io.BytesIO()
    pickler(buffer).dump(value)
    return buffer.getvalue()
