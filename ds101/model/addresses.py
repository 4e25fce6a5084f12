"""The addresses of clients' calls, as a property sees them.

Each call has its own address, such as `ada.2`, but a report usually prints only `ada`. A property may use either.

>>> first, second = with_addresses(["ada.1", "ada.2"], clients={"ada"})
>>> first == "ada", first in {"ada"}, first == "ada.1", first == second
(True, True, True, False)

A value has only one hash, which is that of the client's name. The rest of this module keeps a set or a dict from giving
a wrong answer because of that. Nodes and the library work with plain strings.
"""

import io
import pickle
import re
import sys
from collections import Counter, OrderedDict, defaultdict
from collections.abc import Callable, Collection, KeysView, Mapping
from functools import cache, lru_cache
from itertools import pairwise
from types import CodeType, FrameType, FunctionType
from typing import Any

from ds101.errors import Mistake
from ds101.introspection.bytecode import instructions_of
from ds101.introspection.state import contents_of, frozendict, sentinel
from ds101.model.frozen import ReorderableFrozendict

_CALL = re.compile(r"([^.]+)\.\d+")
_TABLES = (dict, defaultdict, Counter, OrderedDict, frozendict, set, frozenset)
_SET_OPERATIONS = (
    "__eq__", "__ne__", "__le__", "__lt__", "__ge__", "__gt__", "__and__", "__rand__", "__sub__", "__rsub__",
    "issubset", "issuperset", "isdisjoint", "intersection", "difference",
)  # fmt: skip
_last_hashed: list[object] = [None]  # The key that a set or a dict is looking for, as opposed to those that it holds.


class Address(str):
    """The address of one call, which also equals the name of its client."""

    _shares_table = False  # Whether a set or a dict has compared it with another call of the same client.

    def __eq__(self, other: object) -> bool:
        if type(other) is Address:
            is_same = str.__eq__(self, other)
            self._shares_table |= not is_same and other is _last_hashed[0]
            return is_same
        if not isinstance(other, str):
            return NotImplemented
        if other != self.partition(".")[0]:
            return str.__eq__(self, other)
        if self._shares_table and self is not _last_hashed[0] and _is_looking_up(sys._getframe(1)):
            raise _ambiguous(other)
        return True

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __hash__(self) -> int:
        if str.__str__(self) in _addresses_in(sys._getframe(1).f_code):
            raise Mistake(
                f"A set or a dict cannot find the call {self!r} by that string. "
                "Compare it with ==, use a list or a tuple, or use the name of the client."
            )
        _last_hashed[0] = self
        return hash(self.partition(".")[0])

    def __str__(self) -> str:
        return self


def _is_looking_up(frame: FrameType) -> bool:
    """Return whether a frame is reading the value of a key, and not merely testing for it."""
    *_, running = (step for step in instructions_of(frame.f_code) if step.offset <= frame.f_lasti)
    return running.argrepr == "[]" or (running.opname == "CALL" and "get" in frame.f_code.co_names)


def _ambiguous(key: object) -> Mistake:
    return Mistake(
        f"{key!r} matches several keys, because each call of a client has its own address. Loop over the items "
        "and compare each key, or build the dict by client, with `address.partition('.')[0]` as the key."
    )


@lru_cache(1024)
def _addresses_in(code: CodeType) -> frozenset[str]:
    """Return the addresses that some code spells out, other than in a comparison, and so may use as keys."""
    steps = pairwise(instructions_of(code))
    constants = (step.argval for step, following in steps if following.opname != "COMPARE_OP")
    parts = (constant if type(constant) is frozenset else [constant] for constant in constants)
    return frozenset(part for group in parts for part in group if type(part) is str and _CALL.fullmatch(part))


@cache
def searched_by_equality(base: Any) -> Any:
    """Return a subclass of a set or dict class that finds an address by either of its names."""

    def matches(table: Any, key: Any) -> list[Any]:
        return [key] if type(key) is Address else [held for held in table if held == key] or [key]

    def only_match(table: Any, key: Any) -> Any:
        match, *others = matches(table, key)
        if others:
            raise _ambiguous(key)
        return match

    def with_keys(table: Any, other: Any) -> Any:
        if isinstance(other, set | frozenset | list | tuple):
            return type(other)(match for key in other for match in matches(table, key))
        return other

    def has_same_items(table: Any, other: Any) -> Any:
        if not isinstance(other, Mapping):
            return NotImplemented
        items = {only_match(table, key): other[key] for key in other}
        if base in (Counter, OrderedDict) and isinstance(other, base):  # These have their own rules.
            return base.__eq__(table, base(items))
        return dict(table.items()) == items

    def translating(name: str, translate: Callable[[Any, Any], Any]) -> Callable[..., Any]:
        return lambda table, first, *rest: getattr(base, name)(table, translate(table, first), *rest)

    members: dict[str, Any]
    if issubclass(base, set | frozenset):
        members = {name: translating(name, with_keys) for name in _SET_OPERATIONS}
    else:
        members = {name: translating(name, only_match) for name in ("__getitem__", "get")}
        members |= {"__eq__": has_same_items, "__ne__": object.__ne__, "keys": lambda table: KeysView(table)}
    members["__contains__"] = translating("__contains__", lambda table, key: matches(table, key)[0])
    members["__hash__"] = base.__hash__
    return type(base.__name__, (base,), members)


def address_of(text: str, clients: Collection[str]) -> str:
    """Return an `Address` if a string is the address of a call by one of these clients, and otherwise the string."""
    match = _CALL.fullmatch(text) if "." in text else None
    return Address(text) if match and match[1] in clients else text


def plain_address(value: Any) -> str:
    """Return an `Address` as a plain string. This is the `enc_hook` with which `msgspec` can send one."""
    if type(value) is not Address:
        raise TypeError(f"Encoding objects of type {type(value).__name__} is unsupported")
    return str.__str__(value)


def _has_address(value: Any, clients: Collection[str]) -> bool:
    for part in contents_of(value):
        if type(part) is str and "." in part and address_of(part, clients) is not part:
            return True
        if isinstance(part, set | frozenset) and _has_address(list(part), clients):
            return True
    return False


def with_addresses(value: Any, clients: Collection[str], is_shared: Callable[[Any], bool] | None = None) -> Any:
    """Return a value, or else a copy in which each address of these clients is an `Address`, at any depth.

    `is_shared` selects the objects that must keep their identity, such as the sentinels of a search.
    """
    if not clients or not _has_address(value, clients):
        return value
    kept: list[Any] = []
    tables: dict[int, tuple[Any, Any]] = {}  # The original is kept too, so that its ID is not used again.

    def substitute(part: Any) -> Any:
        """Return the index of an object in `kept`, a table to copy instead of this part, or None to copy the part."""
        kind: Any = type(part)
        if kind in _TABLES and _has_address(list(part), clients):
            factory = [part.default_factory] if kind is defaultdict else []
            return tables.setdefault(id(part), (part, searched_by_equality(kind)(*factory, part)))[1]
        if kind is str and (address := address_of(part, clients)) is not part:
            kept.append(address)
        elif kind is ReorderableFrozendict:  # Pickling would fix its order.
            kept.append(searched_by_equality(kind)(with_addresses(part.order, clients, is_shared)))
        elif kind in (object, sentinel, FunctionType) or issubclass(kind, type) or (is_shared and is_shared(part)):
            kept.append(part)
        else:
            return None
        return str(len(kept) - 1)

    # Unlike `deepcopy`, `pickle` lets us replace each string, in an object of any class.
    file = io.BytesIO()
    pickler = pickle.Pickler(file)
    pickler.persistent_id = substitute  # type: ignore[method-assign]
    pickler.dump(value)
    unpickler = pickle.Unpickler(io.BytesIO(file.getvalue()))
    unpickler.persistent_load = lambda key: kept[int(key)] if type(key) is str else key  # type: ignore[method-assign]
    return unpickler.load()
