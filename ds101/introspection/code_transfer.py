"""Sending a notebook's functions and classes to another process.

cloudpickle pickles a class from `__main__` by value, along with the helpers, constants, imports, enums and dataclasses
that it uses. The user's own modules are pickled by value too, so the receiving process needs no copy of their files.
Installed packages are imported by name. If the code uses something that cannot be pickled, such as a lock, an open file
or a running cluster, the error names it before any process starts.
"""

import io
import os
import pickle
import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, suppress
from contextvars import ContextVar
from enum import Enum
from functools import (
    cached_property,
    partial,
    partialmethod,
    singledispatchmethod,
)
from itertools import chain
from types import CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple

import cloudpickle
from cloudpickle.cloudpickle import _class_setstate, _get_or_create_tracker_id

from ds101.errors import Mistake
from ds101.introspection.bytecode import first_use_of_global, global_names, names_used_by
from ds101.introspection.course_packages import is_course_module
from ds101.introspection.module_names import Payload, imported_inside, is_defined_in_main, resolved_global
from ds101.introspection.pickler import CACHES, Pickler, find_class, is_pickled_by_value
from ds101.introspection.records import field_types, is_record
from ds101.introspection.source_location import format_line_of, format_location
from ds101.introspection.state import IMMUTABLE, LRU_CACHE, MUTABLE, frozendict, has_identity, sentinel
from ds101.introspection.user_code import is_installed, is_local, is_mocked
from ds101.introspection.world_advice import advice_on_use, is_world

OPEN_FILES = (io.TextIOWrapper, io.BufferedReader, io.BufferedWriter, io.BufferedRandom, io.FileIO)
_NEVER_SENTINELS = (FunctionType, type, tuple, frozenset, frozendict, *MUTABLE, *IMMUTABLE, Enum)
# A class and its pickled copy must lead to the same values, but only one of them may have a cache or lazy annotations.
# The names in `__static_attributes__` would pass for strings that the code contains.
NOT_WALKED = {*CACHES, "__annotate_func__", "__annotations_cache__", "__static_attributes__"}
_by_value_lock = threading.RLock()


def pickle_call(function: Callable[..., Any], *arguments: Any) -> bytes:
    """Pickle a function and its arguments for `ds101.processes.child`.

    Raises:
        Mistake: If the function or an argument uses something that cannot be pickled.
    """
    return pickle.dumps((sys.path, os.getcwd(), dump((function, arguments))))


def dump(
    value: Any,
    modules: Sequence[ModuleType] = (),
    sentinels: Sequence[Any] = (),
    *,
    has_labs: bool = False,
    classes: Sequence[type] = (),
) -> bytes:
    """Pickle a value so that `cloudpickle.loads` can load it in any process.

    Args:
        value: The value, which may include the user's functions and classes.
        modules: User modules that must be importable in a process that does not have their files.
        sentinels: Objects that are written as their index, for which `load` substitutes its own. See `is_sentinel`.
        has_labs: Whether the receiver imports an instructor's own lab. Its classes are then sent by name, because
            its checks would not recognize copies of them.
        classes: Classes that the receiver must have even if the value does not refer to them.

    Raises:
        Mistake: If the value uses something that cannot be pickled.
    """
    buffer = io.BytesIO()
    pickler = _Pickler(buffer, (value, classes), sentinels, has_labs)
    pickler.definitions += classes
    try:
        # The value must come first, because pickling it fills `definitions`.
        pickler.dump(Payload(value, pickler.definitions, modules))
    except (TypeError, pickle.PicklingError, AttributeError, RecursionError) as error:
        if use_of_world := _describe_use_of_world(pickler.root):
            raise Mistake(use_of_world) from None
        if isinstance(error, Mistake):
            raise
        raise Mistake(
            _describe_unpicklable(pickler.root) or f"This value can't be sent to another process: {error}."
        ) from None
    return buffer.getvalue()


class _Pickler(Pickler):
    """A pickler that also sends the user's modules by value."""

    def __init__(self, file: io.BytesIO, root: Any, sentinels: Sequence[Any] = (), has_labs: bool = False) -> None:
        super().__init__(file)
        self.has_labs = has_labs
        self.sentinels = {id(value): index for index, value in enumerate(sentinels)}
        self.root = root
        self.by_value: list[ModuleType] = []
        self.definitions: list[Any] = []  # The classes and functions for the receiver's `__main__`.

    def dump(self, obj: Any) -> None:
        # cloudpickle keeps one registry of by-value modules for all threads, and clusters may start concurrently.
        with _by_value_lock:
            try:
                super().dump(obj)
            finally:
                for module in self.by_value:
                    cloudpickle.unregister_pickle_by_value(module)

    @cached_property
    def used(self) -> set[str]:
        """The names that occur anywhere in the pickled code."""
        return {"__file__", *chain.from_iterable(map(names_used_by, code_in(self.root)))}

    def reducer_override(self, obj: Any) -> Any:
        if id(obj) in self.sentinels:
            return _sentinel_at, (self.sentinels[id(obj)],)
        if isinstance(obj, OPEN_FILES):  # cloudpickle would silently send the file's contents instead.
            raise TypeError("an open file belongs to the process that opened it")
        if isinstance(obj, type | FunctionType):
            if is_defined_in_main(obj):
                self.definitions.append(obj)
            module = sys.modules.get(obj.__module__ or "")
            if (
                module is not None
                and _is_sent_by_value(module)
                and not (self.has_labs and is_course_module(module.__name__))
                and module.__name__ not in cloudpickle.list_registry_pickle_by_value()
            ):
                cloudpickle.register_pickle_by_value(module)
                self.by_value.append(module)
        if is_record(obj) and is_pickled_by_value(obj):
            with suppress(Mistake):  # Resolve the annotations now, because the receiving process cannot.
                field_types(obj)
        if isinstance(obj, ModuleType) and _is_sent_by_value(obj):  # For `import helpers`, send only the used names.
            return ModuleType, (obj.__name__,), {name: vars(obj)[name] for name in sorted(self.used & set(vars(obj)))}
        return super().reducer_override(obj)


def _is_sent_by_value(module: ModuleType) -> bool:
    # An installed protocol is imported instead, because it may hold a lock or a compiled module.
    return is_local(module) and not is_installed(module)


def _sentinel_at(index: int) -> Any:
    raise pickle.UnpicklingError(f"Sentinel {index} can be loaded only by `load`, which replaces this function.")


def copy_of(value: Any, sentinels: Sequence[Any] = ()) -> Any:
    """Return the same copy of a value as `dump` and `load`, without the cost of pickling the user's classes.

    Raises:
        Mistake: If the value uses something that cannot be pickled.
    """
    try:
        data = dump_without_classes(value, sentinels)
    except TypeError, pickle.PicklingError, AttributeError, RecursionError:
        return load(dump(value))  # This raises an error that says which part of the value is to blame.
    return load(data, sentinels)


def dump_without_classes(value: Any, sentinels: Sequence[Any] = ()) -> bytes:
    """Pickle a value without the definitions of its classes, so that only this process can load it."""
    buffer = io.BytesIO()
    _CopyingPickler(buffer, value, sentinels).dump(value)
    return buffer.getvalue()


class _CopyingPickler(_Pickler):
    """A pickler that writes each of the user's classes as its cloudpickle tracking ID."""

    def reducer_override(self, obj: Any) -> Any:
        if isinstance(obj, type) and is_pickled_by_value(obj) and obj.__module__ != "builtins":
            return find_class, (_get_or_create_tracker_id(obj), b"")
        return super().reducer_override(obj)


def load(data: bytes, sentinels: Sequence[Any] = ()) -> Any:
    """Load the output of `dump`, leaving any classes that this process already has unchanged."""
    return _Unpickler(data, sentinels).load()


class _Unpickler(pickle.Unpickler):
    """An unpickler that keeps cloudpickle from replacing the attributes of an existing class with copies."""

    def __init__(self, data: bytes, sentinels: Sequence[Any]) -> None:
        super().__init__(io.BytesIO(data))
        self.sentinels = sentinels

    def find_class(self, module: str, name: str) -> Any:
        obj = super().find_class(module, name)
        if obj is _sentinel_at:
            return self.sentinels.__getitem__
        return _complete if obj is _class_setstate else obj


def _complete(cls: type, state: tuple[dict[str, Any], dict[str, Any]]) -> type:
    """Set the attributes of a class, unless it already has all of them."""
    is_complete = set(state[0]) <= set(vars(cls))
    return cls if is_complete else _class_setstate(cls, state)


def local_modules(value: Any) -> list[ModuleType]:
    """Return the user's modules that the functions and classes in `value` are defined in or import."""
    modules: dict[ModuleType, None] = {}
    for reference in walk(value):
        if isinstance(reference.value, type | FunctionType):
            module = sys.modules.get(reference.value.__module__ or "")
            if module is not None and is_local(module):
                modules[module] = None
        if isinstance(reference.value, FunctionType) and is_pickled_by_value(reference.value):
            modules |= dict.fromkeys(imported_inside(reference.value))
    return list(filter(_is_sent_by_value, modules))


def _describe_use_of_world(value: Any) -> str:
    """Return the error for a node whose code refers to a world, or else an empty string."""
    classes = [reference.value for reference in walk(value) if isinstance(reference.value, type)]
    nodes = [cls for cls in classes if hasattr(cls, "__ds101_handlers__")]
    for reference in walk(nodes):
        if not is_world(reference.value):
            continue
        if reference.function is None:  # It is in a closure or a class attribute.
            return advice_on_use("")
        code = reference.function.__code__
        line, member = first_use_of_global(code, reference.name)
        place = format_location((code.co_filename, line, code.co_name))
        return f"{advice_on_use(member)} The global {reference.name!r} is used in {place}"
    return ""


def _describe_unpicklable(value: Any) -> str | None:
    for reference in walk(value):
        if reference.function is None or isinstance(reference.value, type | FunctionType):
            continue
        try:
            _Pickler(io.BytesIO(), reference.value).dump(reference.value)
        except Mistake as mistake:
            return str(mistake)
        except Exception:
            kind = type(reference.value).__name__
            return (
                f"The global {reference.name!r} (of type {kind}) can't be sent to another process. "
                "Create it inside the node or function that needs it. "
                f"It is used in {format_line_of(reference.function.__code__)}"
            )
    return None


class Reference(NamedTuple):
    """A value that is reachable from code. A reference to a global also records its name and the function using it."""

    value: Any
    name: str = ""
    function: Any = None


# Each class or function by its ID, with its references in reverse order.
KnownReferences = dict[int, tuple[Any, list[Reference]]]
_known_references: ContextVar[KnownReferences | None] = ContextVar("known_references", default=None)
MAX_KNOWN_REFERENCES = 2_000  # Each trial creates a few classes, which must not be kept forever.


def assuming_unchanged_code(known: KnownReferences) -> AbstractContextManager[object]:
    """Let `walk` analyze each class and function only once, across all blocks that are given the same dict."""
    if len(known) > MAX_KNOWN_REFERENCES:
        known.clear()
    return _known_references.set(known)


def walk(value: Any) -> Iterator[Reference]:
    """Yield every global, class and closure variable that is reachable from `value`, in a deterministic order."""
    known = _known_references.get()
    seen: set[int] = set()
    stack = [Reference(value)]
    while stack:
        reference = stack.pop()
        reached = reference.value
        identity = id(reached)
        if identity in seen:
            continue
        seen.add(identity)
        yield reference
        if known is not None and identity in known:
            _, known_references = known[identity]
            stack += known_references
        elif type(reached) not in IMMUTABLE:
            references = list(_reached_from(reached))[::-1]
            if known is not None and not isinstance(reached, (tuple, *MUTABLE)):
                known[identity] = reached, references
            stack += references


def code_in(value: Any) -> Iterator[CodeType]:
    """Yield the code object of every function that is reachable from `value`."""
    for reference in walk(value):
        if isinstance(reference.value, FunctionType):
            yield reference.value.__code__


def is_sentinel(value: Any) -> bool:
    """Return whether a reachable value must keep its identity when a node's state is copied.

    Code may compare such a constant with `is`. Examples are `NOBODY = object()` and `LEADER = Role("leader")`.
    """
    if isinstance(value, _NEVER_SENTINELS):
        return False
    if type(value) in (object, sentinel):
        return True
    # The order matters. Looking up a `MagicMock`'s `__eq__` creates another mock, which `walk` would find in turn.
    is_empty = getattr(value, "__dict__", None) == {} and has_identity(value)
    return is_empty or (_is_ordinary_class(type(value)) and is_pickled_by_value(type(value)))


def _is_ordinary_class(cls: type) -> bool:
    """Return whether a class is neither a message type nor one of the interpreter's, which are not importable."""
    return cls.__module__ not in sys.stdlib_module_names and not hasattr(cls, "__ds101_value__")


def _reached_from(obj: Any) -> Iterator[Reference]:
    if isinstance(obj, tuple | list):
        yield from map(Reference, obj)
    elif isinstance(obj, dict | frozendict):
        yield from map(Reference, obj.values())
    elif isinstance(obj, type) and is_pickled_by_value(obj):
        yield from map(Reference, obj.__mro__[1:])
        for name, member in sorted(vars(obj).items()):
            if member is not None and name not in NOT_WALKED:
                yield Reference(_unwrap(member))
    elif isinstance(obj, FunctionType) and is_pickled_by_value(obj) and not is_mocked(obj):
        names = names_used_by(obj.__code__)
        for name in sorted(global_names(obj.__code__) & obj.__globals__.keys()):
            value = resolved_global(obj.__globals__, name, names)
            if isinstance(value, ModuleType):
                yield from map(Reference, _used_members(value, names))
            else:
                yield Reference(value, name, obj)
        for module in imported_inside(obj):
            yield from map(Reference, _used_members(module, names))
        yield from (Reference(cell.cell_contents) for cell in obj.__closure__ or () if _is_filled(cell))
        yield from map(Reference, (obj.__defaults__ or (), obj.__kwdefaults__ or ()))
    elif isinstance(obj, LRU_CACHE) and is_pickled_by_value(obj):
        yield Reference(obj.__wrapped__)
    elif isinstance(obj, partial | partialmethod):
        yield from map(Reference, (obj.func, obj.args, obj.keywords))
    elif not isinstance(obj, type | FunctionType) and is_pickled_by_value(type(obj)):  # An instance of a user class.
        yield from map(Reference, (type(obj), getattr(obj, "__dict__", {})))


def _used_members(module: ModuleType, names: set[str]) -> Iterator[Any]:
    """Yield the members of a user module and its submodules whose names are in `names`."""
    if not is_local(module):
        return
    for name in sorted(names & set(vars(module))):
        member = resolved_global(vars(module), name, names)
        if isinstance(member, ModuleType):
            yield from _used_members(member, names - {name})
        else:
            yield member


def _unwrap(member: Any) -> Any:
    """Return the function inside a static method, class method or property."""
    if isinstance(member, staticmethod | classmethod):
        return member.__func__
    if isinstance(member, singledispatchmethod):
        return member.dispatcher
    if isinstance(member, cached_property):
        return member.func
    return member.fget if isinstance(member, property) else member


def _is_filled(cell: Any) -> bool:
    try:
        return cell.cell_contents is not None
    except ValueError:
        return False
