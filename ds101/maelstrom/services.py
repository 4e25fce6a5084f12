"""The services that a program can send requests to: three key-value stores and a timestamp oracle.

The weak stores exhibit their anomalies often, because a store that is rarely stale would pass incorrect programs.

>>> store = SERVICES["seq-kv"](Random(0))
>>> store.handle("n0", Body("write", key="x", value=1))
write_ok()
>>> [store.handle("n1", Body("read", key="x")).get("value") for _ in range(3)]
[None, None, None]
"""

import json
from abc import ABC, abstractmethod
from collections import defaultdict, deque
from collections.abc import Callable
from dataclasses import dataclass, field
from random import Random
from typing import Any, NamedTuple

from ds101.maelstrom.body import Body

NOT_SUPPORTED = 10
MALFORMED_REQUEST = 12
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22

MIN_STALE_READS = 3  # How many stale replies a client of seq-kv gets before it has a chance to see the latest change.
MAX_VERSIONS_BEHIND = 32  # How many changes a client of seq-kv can lag behind.
LWW_REPLICAS = (
    3  # With more, a program that retries a read a few times would miss a value more often than in Maelstrom.
)
MAX_CLOCK_SKEW = 4  # How far the clock of an lww-kv replica can be ahead. Clocks tick once per request.
MAX_TIMESTAMP_STEP = 10


class Service(ABC):
    """A service, without any I/O.

    Attributes:
        random: The source of all random choices.
    """

    def __init__(self, random: Random) -> None:
        self.random = random

    @abstractmethod
    def handle(self, client: str, request: Body) -> Body:
        """Execute a request from the node named `client`, and return the reply, which may be an error."""


def _encode(value: Any) -> str:
    """Return canonical JSON. Unlike Python's values, it is hashable and immutable, and 1, 1.0 and true differ."""
    return json.dumps(value, sort_keys=True)


def _execute(request: Body, value: str | None) -> tuple[Body, str | None]:
    """Return the reply to a request and the key's new value. Values are encoded, and None is a missing key.

    As in Maelstrom, a missing `value`, `from` or `to` is null. Some JSON libraries omit empty fields.
    """
    if request.type == "write":
        return Body("write_ok"), _encode(request.get("value"))
    if value is None and not (request.type == "cas" and request.get("create_if_not_exists")):
        return Body("error", code=KEY_DOES_NOT_EXIST, text="key does not exist"), None
    if value is not None and request.type == "read":
        return Body("read_ok", value=json.loads(value)), value
    expected = _encode(request.get("from"))
    if value in (None, expected):
        return Body("cas_ok"), _encode(request.get("to"))
    return Body("error", code=PRECONDITION_FAILED, text=f"current value {value} is not {expected}"), value


class KeyValueStore(Service):
    """A store with `read`, `write` and `cas`. Each subclass decides which value of the key a request sees."""

    def handle(self, client: str, request: Body) -> Body:
        if request.type not in ("read", "write", "cas"):
            text = f"a key-value service supports read, write and cas, but not {request.type}"
            return Body("error", code=NOT_SUPPORTED, text=text)
        if "key" not in request.fields:
            return Body("error", code=MALFORMED_REQUEST, text=f'a {request.type} request needs the field "key"')
        return self._access(client, _encode(request["key"]), request)

    @abstractmethod
    def _access(self, client: str, key: str, request: Body) -> Body:
        """Execute a well-formed request on an encoded key."""


class LinearizableStore(KeyValueStore):
    """lin-kv: every request sees the latest value."""

    def __init__(self, random: Random) -> None:
        super().__init__(random)
        self._values: dict[str, str] = {}

    def _access(self, client: str, key: str, request: Body) -> Body:
        reply, value = _execute(request, self._values.get(key))
        if value is not None:
            self._values[key] = value
        return reply


@dataclass
class _Session:
    """What a client of seq-kv has seen.

    Attributes:
        version: The version of the store that its last request saw.
        missed: The versions that were the latest when it got its last few stale replies.
    """

    version: int = 0
    missed: deque[int] = field(default_factory=lambda: deque(maxlen=MIN_STALE_READS))

    @property
    def is_overdue(self) -> bool:
        """Whether all of the last few stale replies missed a change that the client still has not seen."""
        return len(self.missed) == MIN_STALE_READS and self.version < self.missed[0]


class SequentialStore(KeyValueStore):
    """seq-kv: each change makes a new version of the whole store, and each client moves forward through the versions.

    As in Maelstrom, a request runs on a random version that is at least as new as the client's last one. It stays there
    if it changes nothing, like a read, a failed `cas` or a `cas` from x to x. Otherwise it runs again on the latest
    version. Unlike in Maelstrom, the first few reads after a change never see the latest version. Staleness does not
    depend on time, so polling helps a program and waiting does not.
    """

    def __init__(self, random: Random) -> None:
        super().__init__(random)
        self._values: dict[str, str] = {}
        self._version = 0
        self._undo_log: deque[tuple[str, str | None]] = deque(maxlen=MAX_VERSIONS_BEHIND)  # The newest comes first.
        self._sessions: defaultdict[str, _Session] = defaultdict(_Session)

    def _access(self, client: str, key: str, request: Body) -> Body:
        session = self._sessions[client]
        latest = self._values.get(key)
        session.version = self._choose_version(session, request)
        old = self._value_at(session.version, key)
        reply, value = _execute(request, old)
        if value == old:
            if old != latest and not session.is_overdue:
                session.missed.append(self._version)
            return reply
        reply, value = _execute(request, latest)
        if value is not None and value != latest:
            self._values[key] = value
            self._undo_log.appendleft((key, latest))
            self._version += 1
        session.version = self._version
        return reply

    def _choose_version(self, session: _Session, request: Body) -> int:
        oldest = max(session.version, self._version - len(self._undo_log))
        # Forcing a `cas` into the past would cost a correct program more retries than in Maelstrom.
        if request.type == "cas" or session.is_overdue or oldest == self._version:
            return self.random.randint(oldest, self._version)
        return self.random.randrange(oldest, self._version)

    def _value_at(self, version: int, key: str) -> str | None:
        value = self._values.get(key)
        for changed_key, previous in list(self._undo_log)[: self._version - version]:
            if changed_key == key:
                value = previous
        return value


class _Copy(NamedTuple):
    """A replica's copy of a key in lww-kv. The greater copy wins."""

    timestamp: int
    value: str | None


class LastWriteWinsStore(KeyValueStore):
    """lww-kv: each request goes to a random replica, and the write with the highest timestamp eventually wins.

    Before each request, one random replica learns the key's winning value. The replicas' clocks are skewed, so a write
    can lose even to one that was acknowledged before it began.
    """

    def __init__(self, random: Random) -> None:
        super().__init__(random)
        self._copies: dict[str, list[_Copy]] = {}
        self._time = 0

    def _access(self, client: str, key: str, request: Body) -> Body:
        self._time += 1
        copies = self._copies.get(key) or [_Copy(0, None)] * LWW_REPLICAS
        copies[self.random.randrange(LWW_REPLICAS)] = max(copies)
        replica = self.random.randrange(LWW_REPLICAS)
        reply, value = _execute(request, copies[replica].value)
        if reply.type in ("write_ok", "cas_ok"):
            clock = self._time + self.random.randint(0, MAX_CLOCK_SKEW)
            copies[replica] = _Copy(max(clock, copies[replica].timestamp + 1), value)
            self._copies[key] = copies
        return reply


class TimestampOracle(Service):
    """lin-tso: timestamps increase, but they are not consecutive."""

    def __init__(self, random: Random) -> None:
        super().__init__(random)
        self._next = 0

    def handle(self, client: str, request: Body) -> Body:
        if request.type != "ts":
            return Body("error", code=NOT_SUPPORTED, text=f"lin-tso supports ts, but not {request.type}")
        timestamp = self._next
        self._next += self.random.randint(1, MAX_TIMESTAMP_STEP)
        return Body("ts_ok", ts=timestamp)


SERVICES: dict[str, Callable[[Random], Service]] = {
    "lin-kv": LinearizableStore,
    "seq-kv": SequentialStore,
    "lww-kv": LastWriteWinsStore,
    "lin-tso": TimestampOracle,
}
