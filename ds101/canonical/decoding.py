"""Building fresh values from canonical ones, optionally in a perturbed order that exposes order dependence."""

import struct
from collections.abc import Callable, Iterable
from functools import lru_cache
from types import FunctionType
from typing import Any

from ds101.canonical.form import ATOMS, READ_ONLY, CanonicalValue
from ds101.canonical.set_history import Reordering
from ds101.canonical.set_order import perturbed_set
from ds101.introspection.state import copy_error, frozendict
from ds101.introspection.user_code import belongs_to_user, is_user_class
from ds101.model.frozen import ReorderableFrozendict


class Decoder:
    """A decoder for one canonical value. It remembers the mutable objects that it builds, to restore aliasing."""

    def __init__(
        self,
        find: Callable[[Any], Any],
        reverses_dicts: bool,
        perturbs_sets: bool,
        reordering: Reordering | None = None,
    ) -> None:
        self.find, self.reverses_dicts, self.perturbs_sets = find, reverses_dicts, perturbs_sets
        self.reordering = reordering
        self.seen: list[Any] = []

    def decode(self, form: CanonicalValue) -> Any:
        if type(form) in ATOMS:
            return form
        tag, *parts = form
        if tag == "t":
            return tuple(map(self.decode, parts))
        if tag == "b":
            return bool(parts[0])
        if tag == "f":
            return struct.unpack(">d", parts[0])[0] if isinstance(parts[0], bytes) else parts[0]
        if tag == "c":
            return self.find(parts[0])
        if tag == "=":
            return self.seen[parts[0]]
        if tag == "i":
            return int(parts[0])
        return self._object(tag, *parts) if tag in "oO" else self._container(tag, parts)

    def _container(self, tag: str, parts: list[CanonicalValue]) -> Any:
        if tag in "ld":
            container: Any = [] if tag == "l" else {}
            self.seen.append(container)  # Register it first, because its contents may refer to it.
            (container.extend if tag == "l" else container.update)(self._contents(tag, parts))
        elif tag == "z":
            contents = self._contents(tag, parts)
            container = contents if self.reordering else frozenset(contents)
        elif tag == "s":
            index, container = len(self.seen), set()
            self.seen.append(container)
            contents = self._contents(tag, parts)
            if self.perturbs_sets or self.reordering:
                container = self.seen[index] = contents  # Copying this set could undo its perturbation.
            else:
                container.update(contents)
        else:
            container = READ_ONLY[tag](self._contents(tag, parts[1:]))
            container.reason = parts[0]
        return container

    def _contents(self, tag: str, parts: list[CanonicalValue]) -> Any:
        if tag in "dD":
            return self._items(parts)
        elements = parts if ATOMS.issuperset(map(type, parts)) else list(map(self.decode, parts))
        if tag in "lL":
            return elements
        if self.reordering:
            return self.reordering.build(elements, frozenset if tag == "z" else set)
        return perturbed_set(elements) if self.perturbs_sets else elements

    def _items(self, parts: list[CanonicalValue], ordered: bool = False) -> Iterable[tuple[Any, Any]]:
        items = [
            (key if type(key) is str else self.decode(key), value if type(value) in ATOMS else self.decode(value))
            for key, value in zip(parts[::2], parts[1::2], strict=True)
        ]
        return reversed(items) if self.reverses_dicts and not ordered else items

    def _object(
        self,
        tag: str,
        constructor: Any,
        arguments: CanonicalValue,
        state: CanonicalValue,
        items: CanonicalValue,
        pairs: CanonicalValue,
    ) -> Any:
        index = len(self.seen)
        if tag == "O":
            self.seen.append(None)
        constructor, arguments = self.find(constructor), self.decode(arguments)
        try:
            obj = constructor(*arguments)
        except TypeError as error:
            raise copy_error(error) from None
        if tag == "O":
            self.seen[index] = obj
        _set_state(obj, self.decode(state))
        if items is not None:
            for item in map(self.decode, items[1:]):
                obj.append(item)
        if pairs is not None:
            for key, value in self._items(list(pairs[1:]), pairs[0] == "k"):
                obj[key] = value
        return obj


class ProbeDecoder(Decoder):
    """A decoder whose frozen dicts can be given another order."""

    def _object(self, tag: str, *parts: CanonicalValue) -> Any:
        obj = super()._object(tag, *parts)
        return ReorderableFrozendict(obj) if type(obj) is frozendict else obj


@lru_cache(maxsize=1_000)
def has_own_pickling(kind: type) -> bool:
    """Return whether the user's code decides which attributes of an instance are pickled.

    Such code often leaves out a cache or a counter. A running node is never pickled, so a copy must bypass that code.
    """
    if any("__setstate__" in vars(base) and not is_user_class(base) for base in kind.__mro__):
        return False  # Only this library knows how to restore its part of the object.
    hooks = (getattr(kind, name, None) for name in ("__getstate__", "__setstate__", "__reduce__", "__reduce_ex__"))
    return any(type(hook) is FunctionType and belongs_to_user(hook.__code__, hook.__globals__) for hook in hooks)


def _set_state(obj: Any, state: Any) -> None:
    """Restore an object's state as `pickle` does. See the documentation of `object.__reduce__`."""
    if state is None:
        return
    kind: type = type(obj)  # Ask the type, since `__getattr__` may rely on state that is not set yet.
    if hasattr(kind, "__setstate__") and not has_own_pickling(kind):
        obj.__setstate__(state)
        return
    attributes, slots = state if isinstance(state, tuple) and len(state) == 2 else (state, None)
    if attributes:
        vars(obj).update(attributes)
    for name, value in (slots or {}).items():
        object.__setattr__(obj, name, value)
