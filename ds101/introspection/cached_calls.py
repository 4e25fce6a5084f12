"""The calls that a `functools.lru_cache` remembers. All nodes in one process share its results.

>>> from functools import cache
>>> @cache
... def members(group):
...     return []
>>> members("admins").append("ada")
>>> [(call.arguments, call.was_modified()) for call in cached_calls(members)]
[(('admins',), True)]
"""

import gc
from enum import Enum
from inspect import getattr_static
from itertools import islice
from typing import Any, NamedTuple

from ds101.introspection.pickler import dumps
from ds101.introspection.state import has_identity
from ds101.introspection.user_code import is_user_class

MAX_CACHED_CALLS = 32  # The number of calls of each cache that are watched.


class CachedCall(NamedTuple):
    """An entry of a cache. The names and values of any keyword arguments follow a marker in `arguments`."""

    cache: Any
    arguments: tuple[Any, ...]
    result: Any

    @property
    def name(self) -> str:
        """The description of the result in messages."""
        return f"a cached result of {getattr(self.cache, '__name__', 'a function')}"

    @property
    def owners(self) -> list[Any]:
        """The arguments that are compared by identity, although their attributes can change, as those of `self` do."""
        return list(filter(is_keyed_by_identity, self.arguments))

    def was_modified(self) -> bool:
        """Return whether the function now returns something else. Its first caller may have modified the result."""
        try:
            fresh = self.cache.__wrapped__(*self.arguments)
            return fresh != self.result and dumps(fresh) != dumps(self.result)  # Many objects equal only themselves.
        except Exception:  # The call had keywords, or its result cannot be copied. Any later change is still seen.
            return False


def is_keyed_by_identity(value: Any) -> bool:
    """Return whether a value is an object of the user's whose copy would not find its entry in a cache or a dict."""
    if not is_user_class(type(value)) or isinstance(value, Enum | type):  # Enum members and classes are never copied.
        return False
    return has_identity(value) or getattr_static(value, "__hash__") is object.__hash__


def cached_calls(cache: Any) -> list[CachedCall]:
    """Return the oldest entries of a cache."""
    # Only the garbage collector can list them. It sees the cache's type, a key, a result and a type for each entry of a
    # bounded cache, the table, and then the function. The table of an unbounded cache holds the results itself.
    referents = gc.get_referents(cache)
    _, *entries, table = referents[: [id(referent) for referent in referents].index(id(cache.__wrapped__))]
    results = dict(zip(map(id, entries[::3]), entries[1::3], strict=True))
    return [
        CachedCall(cache, key if type(key) is tuple else (key,), results.get(id(key), value))
        for key, value in islice(table.items(), MAX_CACHED_CALLS)
    ]
