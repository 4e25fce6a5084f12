"""A cache of the values that properties read, in which one property cannot change what another sees.

>>> values = PropertyValues()
>>> values.lend("queue", lambda: [1, 2]).pop()
2
>>> values.take_back(), values.lend("queue", lambda: [1, 2])
(True, [1, 2])

A copy for every call would be simpler, but copying takes many times as long as comparing bytes.
"""

import copyreg
import io
import pickle
from collections.abc import Callable, Collection, Hashable, Iterable, Mapping
from copy import deepcopy
from dataclasses import replace
from types import FunctionType, MappingProxyType
from typing import Any

from ds101.history import Operation
from ds101.introspection.state import sentinel
from ds101.model.addresses import with_addresses
from ds101.model.frozen import is_frozen
from ds101.model.mode import current_mode
from ds101.model.sent import Sent


class _Pickler(pickle.Pickler):
    """A pickler that also accepts local classes and lambdas, because its bytes are never loaded."""

    def reducer_override(self, obj: Any) -> Any:
        if obj is not int and issubclass(type(obj), (type, FunctionType, sentinel)):
            return int, (id(obj),)
        return NotImplemented


class PropertyValues:
    """Values that are built once, and built again only after a borrower has changed them.

    Args:
        reducers: Functions that replace the `__reduce__` of some classes when their bytes are compared.
    """

    def __init__(self, reducers: Mapping[type, Callable[[Any], Any]] | None = None) -> None:
        self._file = io.BytesIO()
        self._pickler = _Pickler(self._file)  # Creating one takes longer than pickling a small value.
        self._pickler.dispatch_table = {**copyreg.dispatch_table, **(reducers or {})}
        self._entries: dict[Hashable, tuple[Any, list[Any], object]] = {}  # A value, its mutable parts and their bytes.
        self._lent: set[Hashable] = set()
        self._compares = current_mode().adapts_queries

    def lend(self, key: Hashable, build: Callable[..., Any], *arguments: Any) -> Any:
        """Return the value for a key, which `build(*arguments)` creates if necessary. It must share nothing."""
        entry = self._entries.get(key)
        if entry is None:
            value = build(*arguments)
            mutable = [part for part in _parts_of(value) if not is_frozen(part)] if self._compares else []
            entry = self._entries[key] = value, mutable, mutable and self._bytes_of(mutable)
        if entry[1]:
            self._lent.add(key)
        return entry[0]

    def take_back(self) -> bool:
        """Discard the values that have changed since they were lent, and return whether there were any."""
        has_changed = False
        while self._lent:
            key = self._lent.pop()
            _, mutable, original = self._entries[key]
            if self._bytes_of(mutable) != original:
                del self._entries[key]
                has_changed = True
        return has_changed

    def _bytes_of(self, value: Any) -> object:
        self._file.seek(0)
        self._file.truncate()
        try:
            self._pickler.dump(value)
        except Exception:
            return object()  # This equals nothing, so the value counts as changed.
        finally:
            self._pickler.clear_memo()
        return self._file.getvalue()


def _parts_of(value: Any) -> Any:
    """Return what a borrower could change: the values of a read-only mapping, the body of a `Sent`, or the value."""
    if type(value) is MappingProxyType:
        return value.values()
    return [value.body if type(value) is Sent else value]


def own_operations(operations: Iterable[Operation], clients: Collection[str]) -> Iterable[Operation]:
    """Return copies of operations for one property, in which these clients' addresses equal their names."""
    if not current_mode().adapts_queries:
        return operations

    def own(message: Any) -> Any:
        return with_addresses(message if is_frozen(message) else deepcopy(message), clients)

    return [replace(operation, request=own(operation.request), reply=own(operation.reply)) for operation in operations]
