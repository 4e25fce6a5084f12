"""Canonical values as bytes, such that equal states encode to equal bytes in every process.

Classes and functions are referenced by name, because the numbers that a `Codec` assigns are local to its process.

>>> to_bytes({"b": {3, 1}, "a": 0.5}) == to_bytes({"a": 0.5, "b": {1, 3}})
True
>>> from_bytes(to_bytes({"b": {3, 1}, "a": (1, 2)}))
{'a': (1, 2), 'b': {1, 3}}
"""

import importlib
import types
from types import CodeType, FunctionType
from typing import Any

import msgspec

from ds101.canonical.encoding import Codec
from ds101.canonical.form import CanonicalValue
from ds101.canonical.snapshot import SnapshotEncoder
from ds101.errors import Mistake
from ds101.introspection.bytecode import nested_code
from ds101.introspection.state import is_self_contained

encode_form = msgspec.msgpack.Encoder().encode
# Classes such as NoneType claim to be in `builtins`, but only `types` has a name for them.
_UNEXPORTED = {
    cls.__name__: cls for cls in vars(types).values() if isinstance(cls, type) and cls.__module__ == "builtins"
}
_decode = msgspec.msgpack.Decoder().decode


class ByName:
    """References by name. Definitions that were pickled by value are registered here, and all others are imported."""

    def __init__(self) -> None:
        self.sentinels: dict[int, str] = {}  # The name of each sentinel, by `id`.
        self._own: dict[str, Any] = {}
        self._imported: dict[str, Any] = {}  # A cache of imported objects.
        self._names: dict[int, tuple[Any, str]] = {}  # Keyed by `id`. Holding each object keeps its `id` unique.
        self._by_class: dict[type, str] = {}
        self._by_code: dict[CodeType, str] = {}

    def learn_sentinel(self, sentinel: Any) -> None:
        """Register an object that the student's code compares with `is`."""
        name = self.sentinels[id(sentinel)] = f"__main__:sentinel {len(self.sentinels)}"
        self._own[name] = sentinel

    def learn(self, definition: type | FunctionType) -> None:
        """Register a student's class, or a function and its nested functions, which may be `defaultdict` factories."""
        if isinstance(definition, type):
            name = _name_of(definition)
            if name in self._own:  # Two classes may have the same name.
                name += f", class {len(self._by_class)}"
            self._own[name], self._by_class[definition] = definition, name
            return
        for code in nested_code(definition.__code__):
            if code not in self._by_code and not code.co_freevars:
                name = self._by_code[code] = f"__main__:{code.co_qualname}, function {len(self._by_code)}"
                self._own[name] = FunctionType(code, definition.__globals__)

    def refer(self, obj: Any) -> str:
        """Return the name under which `find` will return this object."""
        if id(obj) in self._names:
            return self._names[id(obj)][1]
        if is_self_contained(obj) and obj.__code__ in self._by_code:
            return self._by_code[obj.__code__]
        if isinstance(obj, type) and obj in self._by_class:
            return self._by_class[obj]
        if id(obj) in self.sentinels:
            return self.sentinels[id(obj)]
        name = _name_of(obj)
        if name.startswith("__main__:"):
            self._own[name] = obj
        else:
            self._names[id(obj)] = obj, name
        return name

    def find(self, reference: str) -> Any:
        """Return the class, function or sentinel with this name.

        Raises:
            Mistake: If the name belongs to `__main__` but has not been registered.
        """
        if reference in self._own:
            return self._own[reference]
        if reference in self._imported:
            return self._imported[reference]
        module, _, path = reference.partition(":")
        if module == "__main__":
            raise Mistake(f"The class {path} is not part of the submission.")
        if module == "builtins" and path in _UNEXPORTED:
            return _UNEXPORTED[path]
        obj: Any = importlib.import_module(module)
        for part in path.split("."):
            obj = getattr(obj, part)
        self._imported[reference] = obj
        return obj


def _name_of(obj: Any) -> str:
    """Return a name of the form `module:qualname`."""
    if obj is ...:
        return "builtins:Ellipsis"
    module, name = getattr(obj, "__module__", "") or "", getattr(obj, "__qualname__", "")
    if not name:
        raise Mistake(f"A node can't keep {obj!r}, because it has no name under which it can be imported.")
    return f"{'__main__' if '<locals>' in name else module}:{name}"


names = ByName()
_codecs = {keeps_order: Codec(keeps_order, names, perturbs_sets=False) for keeps_order in (False, True)}


def to_bytes(value: Any, keeps_order: bool = False) -> bytes:
    """Return the canonical bytes of a value. With `keeps_order`, the order of dict items is significant.

    Raises:
        Mistake: If the value cannot be copied.
    """
    return _pack(_codecs[keeps_order].encode(value))


def snapshot(value: Any) -> tuple[bytes, bool]:
    """Return the bytes of a value as `SnapshotEncoder` encodes it, and whether a copy will have the same set orders.

    Raises:
        Mistake: If the value cannot be copied.
    """
    encoder = SnapshotEncoder(names)
    return _pack(encoder.encode(value)), encoder.is_exact


def _pack(form: CanonicalValue) -> bytes:
    try:
        return encode_form(form)
    except OverflowError:
        return encode_form(_with_large_numbers(form))


def from_bytes(data: bytes, perturbed: bool = False, keeps_order: bool = False) -> Any:
    """Build a fresh value from its canonical bytes.

    With `perturbed`, its dicts iterate in a different order, unless `keeps_order` is true.
    """
    return _codecs[keeps_order].decode(_decode(data), perturbed)


def _with_large_numbers(form: CanonicalValue) -> CanonicalValue:
    """Replace the integers that do not fit into MessagePack's 64 bits with tagged strings."""
    if type(form) is int and not -(2**63) <= form < 2**64:
        return ("i", str(form))
    return tuple(map(_with_large_numbers, form)) if type(form) is tuple else form
