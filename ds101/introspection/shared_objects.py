"""The objects of libraries that nodes share, such as a global queue, and the clocks that such objects call.

We know nothing about their classes, so we compare the bytes that `pickle` writes for them. That includes the data of
compiled classes, and leaves out what a class itself regards as a cache.

>>> from queue import Queue
>>> objects = SharedObjects(Reach(jobs := Queue()))
>>> states = objects.states(is_thorough=True)
>>> jobs.put("job")
>>> changes(states, is_thorough=True)
['a value that the nodes share']
"""

import copyreg
import gc
import io
import pickle
import threading
from annotationlib import Format, get_annotations
from collections.abc import Callable, Hashable, Iterator
from functools import cached_property, lru_cache, partial
from itertools import islice
from types import BuiltinMethodType, FunctionType, MappingProxyType, MethodWrapperType, ModuleType
from typing import Any

from ds101.introspection.real_inputs import LOGGERS, RealInput, name_of
from ds101.introspection.shared_files import FileUses, path_of
from ds101.introspection.shared_variables import Reach, Variable, is_special
from ds101.introspection.state import IMMUTABLE, has_identity
from ds101.introspection.substitutes import Substitute, Substitution, input_of, is_generator
from ds101.introspection.user_code import is_third_party, is_user_class

type States = list[tuple[Any, str, bytes]]  # Each object, its name and its state.

SMALL = 16_384  # Bytes. A larger object is compared only in thorough checks.
MAX_PARTS = 20_000  # The number of an object's parts among which we look for code.
# The objects of these modules only record what happens, or have a watch of their own, as `os.environ` has.
_IGNORED = LOGGERS | {"unittest.mock", "_csv", "os", "ds101"}
# Nothing that changes in the objects of these modules affects a result.
_CONSTANT = frozenset({
    "re", "pathlib", "decimal", "fractions", "datetime", "uuid", "enum", "_abc", "_struct", "_json", "annotationlib",
    "functools", "msgspec.json", "msgspec.msgpack", "pydantic.type_adapter", "pydantic_core",
})  # fmt: skip
_INTERFACES = ("abc", "collections.abc", "typing")  # Their classes add no state to a subclass.
_CODE = (type, FunctionType, ModuleType)
_VIEWS: tuple[type, ...] = (MappingProxyType, type({}.keys()), type({}.values()), type({}.items()))
_LOCKS = (threading.Lock, type(threading.RLock()))


class SharedObjects:
    """The library objects within a reach, to which this adds the user's code that they hold.

    Args:
        reach: What the nodes can reach.
        is_replaced: Returns whether the runtime has a substitute for an object, which then needs no watching.

    Attributes:
        doubt: An object that cannot be examined, or a clock that cannot be simulated, if the nodes can reach one.
        files: The files that the nodes use.
        watched: Each object that can change, with its name and whether it is small.
    """

    def __init__(self, reach: Reach, is_replaced: Callable[[Any], bool] = is_generator) -> None:
        self.doubt: RealInput | None = None
        self.watched: list[tuple[Any, str, bool]] = []
        self.files = FileUses()
        self._reach = reach
        self._is_replaced = is_replaced
        self._copies: dict[Variable, Any] = {}  # For a class's compiled attribute, a copy that holds substitutes.
        self.update()

    def update(self) -> None:
        """Take over the objects that the reach has found since the last call."""
        while self._reach.unexamined:
            value, name = self._reach.unexamined.popleft()
            try:
                if isinstance(value, type):
                    self._add_class(value)
                elif _is_output(value) and not value.closed and (path := path_of(getattr(value, "name", None))):
                    self.files.note_write(path)
                elif not _is_ignored(value) and not self._is_replaced(value):
                    self._add_object(value, name)
            except Exception:
                self.doubt = RealInput("object", f"{name} (of type {type(value).__name__})", None)

    def add_substitutes(self, substitution: Substitution) -> None:
        """Let a substitution also reach the clocks in the defaults of classes."""
        for variable, copy in self._copies.items():
            substitution.pairs[variable] = {"value": (variable.read()["value"], copy)}

    def states(self, *, is_thorough: bool, start: int = 0) -> States:
        """Return the present state of the small objects, or of all, beginning at an index."""
        watched = self.watched[start:]
        return [(value, name, _state(value)) for value, name, is_small in watched if is_small or is_thorough]

    def _add_object(self, value: Any, name: str) -> None:
        self._refuse_inputs(value, name)
        if not _is_constant(value):
            self.watched.append((value, name, len(_dump(value)) <= SMALL))

    def _add_class(self, cls: type) -> None:
        """Look at what a library has compiled from the body of a user's class, such as the factories of defaults."""
        name = f"the class {cls.__name__}"
        members = {key: value for key, value in vars(cls).items() if is_special(key)}
        compiled = [key for key, value in members.items() if is_third_party(type(value).__module__)]
        replaced = [key for key in compiled if self._inputs_in(members[key], name)]
        for key in replaced:
            variable = Variable(name, partial(_read_member, cls, key), partial(_write_member, cls, key))
            self._copies[variable] = _with_substitutes(members[key])
        # A metaclass may compile the defaults later, or keep them where nothing can replace them.
        if is_third_party(type(cls).__module__) and not replaced:
            hidden = [part for part in gc.get_referents(cls) if type(part) is tuple]
            self._refuse_inputs([members, hidden, get_annotations(cls, format=Format.FORWARDREF)], name)

    def _refuse_inputs(self, value: Any, name: str) -> None:
        for function in self._inputs_in(value, name):
            self.doubt = RealInput("default", f"{name_of(function)} in {name}", None)

    def _inputs_in(self, value: Any, name: str) -> list[Any]:
        """Return the built-in clocks and generators in an object. No monitor sees compiled code call them."""
        parts = list(islice(_parts(value), MAX_PARTS))
        for part in parts:
            if type(part) in (FunctionType, MethodWrapperType) or (isinstance(part, type) and is_user_class(part)):
                self._reach.add(part, f"a value in {name}")
        return list(filter(_is_built_in_input, parts))


def changes(states: States, *, is_thorough: bool) -> list[str]:
    """Return the names of the small objects, or of all, that are no longer in these states."""
    return [name for value, name, state in states if (is_thorough or len(state) <= SMALL) and _state(value) != state]


def _state(value: Any) -> bytes:
    try:
        return _dump(value)
    except Exception:  # It could be examined at first, so it has changed.
        return b""


def _dump(value: Any) -> bytes:
    _StatePickler(buffer := io.BytesIO()).dump(value)
    return buffer.getvalue()


class _StatePickler(pickle.Pickler):
    """A pickler whose output is only compared, and never loaded."""

    def reducer_override(self, obj: Any) -> Any:
        kind = type(obj)
        if obj is tuple:
            return NotImplemented
        if kind in _LOCKS:
            return tuple, (obj.locked(),)
        if kind in _VIEWS:
            return tuple, tuple(gc.get_referents(obj))
        if issubclass(kind, _CODE) or _is_ignored(obj):
            return tuple, (id(obj),)
        reduced: Any
        try:
            reduced = copyreg.dispatch_table[kind](obj) if kind in copyreg.dispatch_table else obj.__reduce_ex__(4)
        except Exception:
            # By convention, an object is immutable if it is its own copy, or if its hash follows from its value.
            if _is_constant(obj) or (hasattr(kind, "__copy__") and obj.__copy__() is obj):
                return tuple, (id(obj),)
            if has_identity(obj):
                raise
            return tuple, (hash(obj),)
        if type(reduced) is str:
            return tuple, (reduced,)
        if len(reduced) > 2 and type(reduced[2]) is dict:
            state = {key: value for key, value in reduced[2].items() if not _is_cache(obj, key)}
            return *reduced[:2], state or None, *reduced[3:]
        return reduced


def _is_cache(owner: Any, key: Any) -> bool:
    if type(key) is not str or key not in getattr(owner, "__dict__", ()):
        return False
    return is_special(key) or isinstance(getattr(type(owner), key, None), cached_property)


@lru_cache(1_024)
def _modules_of(kind: type) -> frozenset[str]:
    """Return the modules and packages of the library classes that give an object its state."""
    bases = (base for base in kind.__mro__[:-1] if not is_user_class(base) and base.__module__ not in _INTERFACES)
    return frozenset(name for base in bases for name in (base.__module__, base.__module__.partition(".")[0]))


def _is_output(value: Any) -> bool:
    return issubclass(type(value), io.IOBase) and (value.closed or not value.readable())


def _is_ignored(value: Any) -> bool:
    kind: type = type(value)
    is_message = hasattr(kind, "__ds101_value__")
    return _is_output(value) or not (is_message or _modules_of(kind).isdisjoint(_IGNORED))


def _is_constant(value: Any) -> bool:
    """Return whether no change can hide in an object. The attributes of the user's own classes are variables."""
    kind: type = type(value)
    modules = _modules_of(kind)
    if modules <= {"builtins", "types"} and not has_identity(value) and issubclass(kind, Hashable):
        return kind not in (*_VIEWS, memoryview, MethodWrapperType)  # These lead to another object.
    is_own = not modules or hasattr(kind, "__ds101_value__") or issubclass(kind, threading.local)
    return is_own or hasattr(kind, "__get__") or not modules.isdisjoint(_CONSTANT)


def _parts(root: Any) -> Iterator[Any]:
    """Yield the objects that an object refers to at any depth, without looking inside code."""
    pending, seen = [root], {id(root)}
    for value in pending:
        yield value
        if not issubclass(type(value), _CODE) and not _is_ignored(value):
            parts = {id(part): part for part in gc.get_referents(value) if type(part) not in IMMUTABLE}
            pending += (part for identity, part in parts.items() if identity not in seen)
            seen.update(parts)


def _is_built_in_input(value: Any) -> bool:
    return type(value) is BuiltinMethodType and input_of(value) is not None


def _with_substitutes(value: Any) -> Any:
    """Return a copy of a library's object that holds substitutes for its built-in clocks, and the same code."""
    kept: list[Any] = []

    def keep(part: Any) -> int | None:
        if not (isinstance(part, _CODE) or _is_built_in_input(part)):
            return None
        kept.append(Substitute(part, "") if _is_built_in_input(part) else part)
        return len(kept) - 1

    pickler = pickle.Pickler(buffer := io.BytesIO())
    pickler.persistent_id = keep  # type: ignore[method-assign]  # pickle supports this.
    pickler.dump(value)
    unpickler = pickle.Unpickler(io.BytesIO(buffer.getvalue()))
    unpickler.persistent_load = kept.__getitem__  # type: ignore[method-assign]  # The same.
    return unpickler.load()


def _read_member(cls: type, key: str) -> dict[str, Any]:
    return {"value": vars(cls)[key]}


def _write_member(cls: type, key: str, contents: dict[str, Any]) -> None:
    type.__setattr__(cls, key, contents["value"])
