"""Finding out whether a predicate or a handler depends on the order of a dict in a node's state.

By default, a state does not record that order, so user code receives each dict with sorted keys. Recording the order
whenever the code iterates would be simpler, but `sum(votes.values())` would then multiply the number of states for
nothing. Instead, the code is called again with the keys in other orders. If its result changes, the search starts
again with states that do record the order.
"""

from collections import OrderedDict
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import islice, permutations
from typing import Any

from ds101.canonical import CanonicalValue, Codec
from ds101.explorer.handlers.handler_runner import StoredValues
from ds101.introspection.state import objects_within

MAX_PERMUTED_KEYS = 4  # A larger dict is only reversed and rotated.
MAX_ROTATIONS = 8
MAX_ROTATED_DICTS = 8  # Per local state.
FREE_REPEATS = 20_000  # After this many, a predicate gets one repeat per call on average, unless the keys are new.

Dicts = dict[int, dict[Any, Any]]  # By ID, because a dict is not hashable.


def _noting_use(method: Callable[..., Any]) -> Callable[..., Any]:
    def noted(self: WatchedDict) -> Any:
        self.used[id(self)] = self
        return method(self)

    return noted


class WatchedDict(dict[Any, Any]):
    """A dict that adds itself to `used` whenever it reveals the order of its keys."""

    used: Dicts
    # Once `__iter__` is overridden, the interpreter also copies and merges the dict by way of `keys`.
    __iter__ = _noting_use(dict.__iter__)
    __reversed__ = _noting_use(dict.__reversed__)
    __repr__ = _noting_use(dict.__repr__)
    keys = _noting_use(dict.keys)
    values = _noting_use(dict.values)
    items = _noting_use(dict.items)
    popitem = _noting_use(dict.popitem)

    def __reduce_ex__(self, protocol: Any) -> Any:
        return dict, (dict(self),)

    def reduce_unnoticed(self) -> Any:
        """Return the form for `pickle` without counting that as a use."""
        return tuple, (list(dict.items(self)),)


def watch_dicts(values: dict[str, Any], used: Dicts) -> Dicts:
    """Replace the dicts in some fresh values with ones that add themselves to `used`, and return the remaining ones."""

    def watched(value: Any) -> Any:
        if type(value) in (list, tuple):
            return type(value)(map(watched, value))
        if type(value) is not dict:
            return value
        items = {key: watched(item) for key, item in value.items()}
        if len(items) < 2:
            return items
        copy = WatchedDict(items)
        copy.used = {}  # The search below is not a use.
        return copy

    values.update({name: watched(value) for name, value in values.items()})
    unwatched: Dicts = {}
    for value in _dicts_within(values.values()):
        if type(value) is WatchedDict:
            value.used = used
        else:  # This is a subclass such as `defaultdict`, or a dict inside one of the user's objects.
            unwatched[id(value)] = value
    return unwatched


def _dicts_within(values: Iterable[Any]) -> list[Any]:
    """Return the dicts that could have another order. A state always records the order of an `OrderedDict`."""
    dicts = (obj for obj in objects_within(list(values)) if isinstance(obj, dict))
    return [mapping for mapping in dicts if len(mapping) > 1 and not isinstance(mapping, OrderedDict)]


def with_one_dict_rotated(
    codec: Codec, attributes: CanonicalValue, storage: StoredValues
) -> Iterator[tuple[CanonicalValue, StoredValues]]:
    """Yield variants of a local state, in each of which the first key of one dict has moved to the end.

    The usual repeat of a handler reverses all dicts. That neither moves a middle key nor makes two equal orders differ.
    """
    decoded = codec.decode_for_probes(attributes)
    stored = {key: codec.decode_for_probes(form) for key, form in storage}
    dicts = _dicts_within([*decoded.values(), *stored.values()])
    dicts = [mapping for mapping in dicts if not codec.is_shared(mapping)]  # A constant's order is always the same.
    if sum(map(len, dicts)) <= 2:  # Rotating is then the same as reversing.
        return
    for mapping in dicts[:MAX_ROTATED_DICTS]:
        items = list(mapping.items())
        _refill(mapping, items[1:] + items[:1])
        yield codec.encode_in_order(decoded), tuple((key, codec.encode_in_order(stored[key])) for key in stored)
        _refill(mapping, items)


class DictOrderProbe:
    """The repeats of one predicate."""

    def __init__(self) -> None:
        self.has_used_dicts = False
        self._repeats_left = FREE_REPEATS
        self._probed_keys: set[int] = set()

    def changes(self, result: object, repeat: Callable[[], object], dicts: Sequence[dict[Any, Any]]) -> bool:
        """Return whether `repeat` has another result if any one of the dicts has another order."""
        self.has_used_dicts = True
        self._repeats_left += 1
        keys = hash(tuple(tuple(dict.keys(mapping)) for mapping in dicts))
        if self._repeats_left <= 0 and keys in self._probed_keys:
            return False
        self._probed_keys.add(keys)
        for mapping in dicts:
            items = list(dict.items(mapping))
            try:
                for reordered in _other_orders(items):
                    self._repeats_left -= 1
                    _refill(mapping, reordered)
                    if repeat() != result:
                        return True
            finally:
                _refill(mapping, items)
        return False


def _other_orders(items: list[Any]) -> Iterator[Sequence[Any]]:
    if len(items) <= MAX_PERMUTED_KEYS:
        yield from islice(permutations(items), 1, None)
        return
    yield items[::-1]
    for first in range(1, min(len(items), MAX_ROTATIONS)):
        yield items[first:] + items[:first]


def _refill(mapping: dict[Any, Any], items: Sequence[Any]) -> None:
    dict.clear(mapping)
    dict.update(mapping, items)
