"""The map model, which stores values by key and supports snapshots of all keys.

>>> Map().step(frozenset(), Write(1, key="x"), None)
frozenset({('x', 1)})
"""

from collections.abc import Hashable
from dataclasses import dataclass
from typing import Any, ClassVar

from ds101.checks.fields import format_value, key_of, reply_value
from ds101.checks.message_mapping import MappedModel, Reader, RequestTypes, keyed
from ds101.checks.model import ANY, DEPENDS, REFUSED, SAME, Effect
from ds101.checks.registers import READ, Cas, Read, Write, cas_of, write_of
from ds101.checks.unknown import UNKNOWN
from ds101.checks.values import FrozenMap
from ds101.errors import Mistake


@dataclass(frozen=True)
class Delete:
    """The removal of a key from a map. The reply has no value."""

    key: Hashable = None


@dataclass(frozen=True)
class Snapshot:
    """A read of the whole map. The reply is a mapping."""

    key: Hashable = None
    asks: ClassVar[bool] = True


def _delete(request: Any, reply: Any, field: str) -> tuple[Any, Any]:
    return Delete(key_of(request, field)), None


def _pairs(value: Any) -> Any:
    return frozenset(value) if isinstance(value, FrozenMap) else value


@dataclass(frozen=True, kw_only=True)
class Map(MappedModel):
    """A key-value map with read, write, delete, compare-and-set and snapshot operations.

    Messages follow the same conventions as for `Register`. Reading a missing key returns None, and the reply to a
    snapshot contains a mapping. A snapshot involves every key, so if `snapshot` is given, the keys cannot be checked
    separately and the check takes longer.
    """

    read: RequestTypes = ("get", "read")
    write: RequestTypes = ("put", "write")
    delete: RequestTypes = "delete"
    cas: RequestTypes = "cas"
    snapshot: RequestTypes = ()
    initial: Any = frozenset()  # The state is a set of (key, value) pairs.
    READERS: ClassVar[dict[str, Reader]] = {
        "read": READ,
        "write": write_of,
        "delete": _delete,
        "cas": cas_of,
        "snapshot": keyed(Snapshot, reply_value),
    }

    def __post_init__(self) -> None:
        super().__post_init__()
        object.__setattr__(self, "initial", _pairs(self.initial))

    def key(self, request: Any) -> Hashable:
        """Return the request's key, or None if snapshots require checking all keys together."""
        return super().key(request) if self.snapshot == () and not isinstance(request, Snapshot) else None

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        current = dict(state).get(request.key)
        match request:
            case Snapshot():
                return state if _pairs(reply) == state else REFUSED
            case Read():
                return state if reply == current else REFUSED
            case Write(value):
                return _with(state, request.key, value)
            case Delete():
                return _with(state, request.key, None)
            case Cas(old, new):
                after = _with(state, request.key, new) if current == old else state
                return after if reply == (current == old) else REFUSED
        raise Mistake(f"A map supports read, write, delete, compare-and-set and snapshot, but not {request!r}.")

    def effect(self, request: Any, reply: Any) -> Effect:
        """Return the same effect as a register, unless snapshots require checking all keys together."""
        if self.snapshot != ():
            return Effect(DEPENDS, SAME if isinstance(request, Read | Snapshot) else DEPENDS)

        def holding(value: Any) -> Any:
            return _with(self.initial, request.key, value)

        match request, reply:
            case Read(), _:
                return Effect(holding(reply), SAME) if reply is not UNKNOWN else Effect(ANY, SAME)
            case Write(value), _:
                return Effect(ANY, holding(value))
            case Delete(), _:
                return Effect(ANY, holding(None))
            case Cas(), False:
                return Effect(DEPENDS, SAME)
            case Cas(old, new), _:
                return Effect(holding(old), holding(new))
        return Effect()

    def describe(self, state: Any) -> str:
        pairs = sorted(state, key=repr)
        return "; ".join(f"{format_value(key)} is {format_value(value)}" for key, value in pairs) or "the map is empty"


def _with(state: frozenset[Any], key: Hashable, value: Any) -> frozenset[Any]:
    rest = frozenset(pair for pair in state if pair[0] != key)
    return rest if value is None else rest | {(key, value)}
