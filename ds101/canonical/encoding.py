"""Conversion of values to their canonical form, and `Codec`, which converts in both directions."""

import copyreg
import struct
import sys
from collections import defaultdict
from collections.abc import Collection, Container, Iterable
from dataclasses import is_dataclass
from enum import Enum
from functools import lru_cache
from itertools import chain
from operator import itemgetter
from types import BuiltinFunctionType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any, Protocol

from ds101.canonical.decoding import Decoder, ProbeDecoder, has_own_pickling
from ds101.canonical.form import ATOMS, TAGS, CanonicalValue, in_order
from ds101.canonical.set_history import ORIGINAL_CODE, ReorderedSet, Reordering, SetHistory
from ds101.errors import Mistake
from ds101.introspection.state import frozendict, is_self_contained

_reducers: dict[type, Any] = copyreg.dispatch_table  # For types that cannot reduce themselves, such as `re.Pattern`.
_SHARED = object()  # Takes the place of a form that has not been computed yet.


class References(Protocol):
    """A scheme for referring to classes, functions and sentinels, which are compared by identity."""

    @property
    def sentinels(self) -> Container[int]:
        """The `id` of each object that must keep its identity, because code tests it with `is`."""

    def refer(self, thing: Any) -> int | str:
        """Return the reference for an object."""

    def find(self, reference: Any) -> Any:
        """Return the object for a reference."""


class ByNumber:
    """References by number, which are short and need no names, but are valid only within one codec.

    Args:
        sentinels: Objects that must keep their identity when they are encoded and decoded.
    """

    def __init__(self, sentinels: Iterable[Any] = ()) -> None:
        self.sentinels = {id(sentinel): sentinel for sentinel in sentinels}
        self._objects: list[Any] = []
        self._numbers: dict[int, int] = {}
        # The first function seen for each module and code object.
        self._first_functions: dict[tuple[str, CodeType], FunctionType] = {}

    def refer(self, thing: Any) -> int:
        number = self._numbers.get(id(thing))
        if number is None:
            # A handler may create an equivalent function on every run, as in `defaultdict(lambda: 0)`.
            if is_self_contained(thing):
                code = ORIGINAL_CODE.get(thing.__code__, thing.__code__)
                thing = self._first_functions.setdefault((thing.__module__, code), thing)
            number = self._numbers.setdefault(id(thing), len(self._objects))
            if number == len(self._objects):
                self._objects.append(thing)
        return number

    def find(self, reference: int) -> Any:
        return self._objects[reference]


class Codec:
    """A converter between values and their canonical forms.

    Args:
        keeps_order: If true, dicts with the same items in a different order have different forms.
        references: How to refer to classes, functions and sentinels. The default is `ByNumber`.
        perturbs_sets: Whether a perturbed copy has its sets in another order, and not only its dicts.

    Attributes:
        set_history: What the codec has seen of sets whose order depends on their history, if it perturbs sets.
    """

    def __init__(
        self, keeps_order: bool = False, references: References | None = None, perturbs_sets: bool = True
    ) -> None:
        self.keeps_order, self._perturbs_sets = keeps_order, perturbs_sets
        self._references = references or ByNumber()
        self.set_history = SetHistory()

    def encode(self, value: Any) -> CanonicalValue:
        """Convert a value to its canonical form.

        Args:
            value: Anything that a node's attributes may hold.

        Returns:
            A hashable value that is equal for equal states.

        Raises:
            Mistake: If the value cannot be copied.
        """
        if type(value) in ATOMS:
            return value
        set_history = self.set_history if self._perturbs_sets else None
        return Encoder(self._references, self.keeps_order, set_history).encode(value)

    def encode_in_order(self, value: Any) -> CanonicalValue:
        """Return a form that `decode` turns into a value whose dicts have this one's order. It is not canonical."""
        return Encoder(self._references, keeps_order=True).encode(value)

    def decode(self, form: CanonicalValue, perturbed: bool = False, reordering: Reordering | None = None) -> Any:
        """Build a fresh value from its canonical form.

        Args:
            form: A result of `encode`.
            perturbed: If true, change the order of sets and dicts, which exposes code that depends on it.
            reordering: If given, the order in which all sets iterate.

        Returns:
            A new value that equals the encoded one.
        """
        reverses_dicts = perturbed and not self.keeps_order
        perturbs_sets = perturbed and self._perturbs_sets
        return Decoder(self._references.find, reverses_dicts, perturbs_sets, reordering).decode(form)

    def is_shared(self, value: Any) -> bool:
        """Return whether `decode` returns this very object, instead of a copy."""
        return id(value) in self._references.sentinels

    def decode_for_probes(self, form: CanonicalValue) -> Any:
        """Build a fresh value in which even the frozen dicts can be given another order."""
        return ProbeDecoder(self._references.find, reverses_dicts=False, perturbs_sets=False).decode(form)


class Encoder:
    """An encoder for one value. It remembers the mutable objects that it has seen, to preserve aliasing."""

    def __init__(self, references: References, keeps_order: bool, set_history: SetHistory | None = None) -> None:
        self.references, self.keeps_order, self.set_history = references, keeps_order, set_history
        self.seen: dict[int, int] = {}
        self.alive: list[Any] = []  # Keeping these objects alive prevents their ids from being reused.

    def encode(self, value: Any) -> CanonicalValue:
        kind = type(value)
        if kind in ATOMS:
            return value
        if kind is bool:
            return ("b", int(value))
        if kind is float:
            # NaN does not equal itself, and 0.0 equals -0.0, so those values are compared by their bits.
            return ("f", value) if value == value and value else ("f", struct.pack(">d", value))
        if kind is tuple:
            return ("t", *map(self.encode, value))
        tag = TAGS.get(kind)
        if id(value) in self.references.sentinels or (tag is None and _is_code(value)):
            return ("c", self.references.refer(value))
        if self.tracks(kind):
            if id(value) in self.seen:
                return ("=", self.seen[id(value)])
            self.seen[id(value)] = len(self.seen)
            self.alive.append(value)
        if tag is None:
            return self._object(value)
        parts: Iterable[CanonicalValue]
        if tag in "dD":
            parts = self._pairs(value.items(), self.keeps_order)
        elif tag in "lL":
            parts = self.in_sequence(value)
        else:
            parts = self.elements(value)
        return (tag, value.reason, *parts) if tag.isupper() else (tag, *parts)

    def in_sequence(self, values: Collection[Any]) -> Iterable[CanonicalValue]:
        """Encode values in their order. If all of them are atoms, they are returned unchanged."""
        return values if ATOMS.issuperset(map(type, values)) else map(self.encode, values)

    def tracks(self, kind: type) -> bool:
        """Return whether two references to one object of this type must still share it in a copy."""
        return _is_mutable(kind)

    def elements(self, value: Collection[Any]) -> Iterable[CanonicalValue]:
        """Encode the elements of a set."""
        if self.set_history is not None:
            self.set_history.note(value)
        return [self.encode(element) if form is _SHARED else form for form, element in self._sorted(value)]

    def _pairs(self, items: Iterable[tuple[Any, Any]], keeps_order: bool) -> Iterable[CanonicalValue]:
        if keeps_order:
            return [part if type(part) in ATOMS else self.encode(part) for part in chain.from_iterable(items)]
        values = dict(items)
        forms = []
        for form, key in self._sorted(values):
            forms.append(self.encode(key) if form is _SHARED else form)
            value = values[key]
            forms.append(value if type(value) in ATOMS else self.encode(value))
        return forms

    def _sorted(self, keys: Iterable[Any]) -> list[tuple[CanonicalValue, Any]]:
        """Sort dict keys or set elements by their forms, and return each one with its form.

        Mutable objects are numbered in the order of their appearance, so a key that contains one has to be encoded
        again in its final position. Its form is then `_SHARED`.
        """
        known = len(self.seen)
        triples = []
        for key in keys:
            form = key if type(key) in ATOMS else self.encode(key)
            triples.append((form, _SHARED if len(self.seen) > known else form, key))
            while len(self.seen) > known:
                self.seen.popitem()
        return [(form, key) for _, form, key in in_order(triples, itemgetter(0))]

    def _object(self, value: Any) -> CanonicalValue:
        """Encode any other object through the reduce protocol that `pickle` uses."""
        if isinstance(value, FunctionType | MethodType | ModuleType | BuiltinFunctionType):
            raise Mistake(
                f"A node can't keep {value!r}, because it can't be copied or compared. Keep plain data instead."
            )
        try:
            reduced = _reducers.get(type(value), _reduce)(value)
        except Exception:
            raise Mistake(
                f"A node can't keep {value!r}, because it can't be copied. Keep plain data instead."
            ) from None
        if isinstance(reduced, str):
            return ("c", self.references.refer(value))
        constructor, arguments, state, items, pairs = (*reduced, None, None, None)[:5]
        kind: type = type(value)
        if has_own_pickling(kind):
            state = object.__getstate__(value)
        ordered = hasattr(value, "move_to_end")  # The order of an OrderedDict is part of its value.
        is_tracked = self.tracks(kind)
        if type(state) is dict and not is_tracked:
            state = dict(state)  # Otherwise, a second reference to the object would make its state an alias.
        pairs_tag = "k" if ordered else "d"
        return (
            "O" if is_tracked else "o",
            self.references.refer(constructor),
            self._arguments(value, arguments or ()),
            self.encode(state),
            None if items is None else ("t", *map(self.encode, items)),
            None if pairs is None else (pairs_tag, *self._pairs(pairs, ordered or self.keeps_order)),
        )

    def _arguments(self, value: Any, arguments: tuple[Any, ...]) -> CanonicalValue:
        """Encode the constructor arguments that rebuild an object."""
        if len(arguments) == 1 and arguments[0] is type(value):  # Most objects are created empty and then filled in.
            return ("t", ("c", self.references.refer(type(value))))
        if isinstance(value, defaultdict) and is_self_contained(value.default_factory):
            return ("t", ("c", self.references.refer(value.default_factory)))
        if isinstance(value, set | frozenset):  # A subclass reduces to a list of its elements, in arbitrary order.
            return ("t", ("z", *self.elements(value)))
        return self.encode(tuple(arguments))


def _is_code(value: Any) -> bool:
    if isinstance(value, BuiltinFunctionType):  # This is true of `len`, but also of methods such as `[].append`.
        return isinstance(value.__self__, ModuleType)
    return isinstance(value, type)


def _reduce(value: Any) -> Any:
    return value.__reduce_ex__(4)


@lru_cache(maxsize=1_000)
def _is_mutable(kind: type) -> bool:
    """Return whether aliasing matters for objects of this type. A user's class can be both hashable and mutable."""
    if kind in TAGS:
        return kind in (list, dict, set, ReorderedSet)
    if issubclass(kind, Enum):
        return False
    equals: Any = kind.__eq__
    if kind.__hash__ is None or equals is object.__eq__:
        return True
    if is_dataclass(kind):
        return not kind.__dataclass_params__.frozen  # type: ignore[attr-defined]
    is_standard = kind.__module__.partition(".")[0] in sys.stdlib_module_names
    return not (is_standard or issubclass(kind, tuple | frozenset | frozendict | str | bytes | int | float))
