"""The requests that the adversary's clients choose."""

from random import Random
from typing import NamedTuple

from ds101.trials.adversary.service import Service
from ds101.trials.scripts.script import Send
from ds101.trials.scripts.script_player import Request, ScriptPlayer

KEY_COUNTS = (1, 3, 100, 100)  # With many keys, no later write hides the loss of an earlier one.
RETRY_CHANCES = (0.0, 0.2, 0.4)
SAME_CLIENT_CHANCE = 0.7
COMPARE_AND_SET_CHANCE = 0.25
CLIENT_PREFIX = "c"
LATEST_KEY_CHANCE = 0.6
RECENT_REQUESTS = 4
LATEST_KEYS = 2  # An audit reads this many of the latest keys.
OTHER_KEYS = 2  # It also reads this many of the others.


class Write(NamedTuple):
    """A request that writes a value."""

    request: Request
    key: str
    value: str


class Clients:
    """The clients of one trial. Every write has a value of its own, so a read shows which write it saw."""

    def __init__(self, service: Service, random: Random, player: ScriptPlayer) -> None:
        self._service = service
        self._random = random
        self._player = player
        self._key_count = random.choice(KEY_COUNTS)
        self._retry_chance = random.choice(RETRY_CHANCES)
        self._writes: list[Write] = []

    @property
    def requests(self) -> list[Request]:
        """The requests so far, oldest first."""
        return list(self._player.requests.values())

    def unanswered(self) -> list[Request]:
        """Return the requests that have no reply, oldest first. Each is the latest one of its client."""
        return [request for request in self.requests if request.answered_at is None]

    def acknowledged_keys(self) -> list[str]:
        """Return the keys of the acknowledged writes, beginning with the most recent one."""
        writes = [(request.answered_at, key) for request, key, _ in self._writes if request.answered_at is not None]
        return list(dict.fromkeys(key for _, key in sorted(writes, reverse=True)))

    @property
    def latest_value(self) -> str:
        """The value of the most recent write, or an empty string if there is none."""
        return self._writes[-1].value if self._writes else ""

    def send_any(self, node: str, read_chance: float) -> None:
        """Send a node a write, a read, or an earlier request, whether or not that one has had its reply."""
        random = self._random
        keys = self.acknowledged_keys()
        if self.requests and random.random() < self._retry_chance:
            self.retry(node, random.choice(self.requests))
        elif keys and random.random() < read_chance:
            self.read(node, keys[0] if random.random() < LATEST_KEY_CHANCE else random.choice(keys))
        else:
            self.write(node)

    def write(self, node: str, key: str = "") -> Request:
        """Send a node a new write, which may be conditional. By default, the keys take turns."""
        client, number = self._next_number()
        key = key or f"k{len(self._writes) % self._key_count}"
        compare_and_set = self._service.compare_and_set
        if compare_and_set is None or self._random.random() >= COMPARE_AND_SET_CHANCE:
            return self._write(node, client, number, key)
        # The latest value is the likeliest to match. An earlier one matches only if a later write was lost or is late.
        values = [None, *(write.value for write in self._writes if write.key == key)]
        expected = self._random.choice((values[-1], values[-1], self._random.choice(values)))
        value = self._new_value()
        request = self._send(Send(node, client, number, compare_and_set(client, number, key, expected, value)))
        self._writes.append(Write(request, key, value))
        return request

    def _write(self, node: str, client: str, number: int, key: str) -> Request:
        value = self._new_value()
        request = self._send(Send(node, client, number, self._service.write(client, number, key, value)))
        self._writes.append(Write(request, key, value))
        return request

    def _new_value(self) -> str:
        return f"v{len(self._writes) + 1}"

    def read(self, node: str, key: str) -> Request:
        """Send a node a new read."""
        client, number = self._next_number()
        return self._send(Send(node, client, number, self._service.read(client, number, key)))

    def retry(self, node: str, request: Request) -> Request:
        """Send a node an earlier request again."""
        return self._send(Send(node, request.client, request.number, request.message))

    def retry_unanswered(self, node: str) -> Request | None:
        """Send a node one of the latest requests that have no reply, if there are any."""
        unanswered = self.unanswered()
        return self.retry(node, self._random.choice(unanswered[-RECENT_REQUESTS:])) if unanswered else None

    def overwrite(self, node: str) -> Request | None:
        """Let a new client overwrite an acknowledged write, and return that write. A copy of it must have no effect."""
        acknowledged = [(request, key) for request, key, _ in self._writes if request.answered_at is not None]
        if not acknowledged:
            return None
        # A store that has seen a later request of the same client would recognize the copy by its number alone.
        latest = self._player.latest
        preferred = [(request, key) for request, key in acknowledged if latest[request.client] is request]
        request, key = self._random.choice(preferred or acknowledged)
        self._write(node, self._new_client(), 1, key)
        return request

    def read_acknowledged_keys(self, node: str) -> list[Request]:
        """Send a node reads of the keys that were written last, and of a few others."""
        keys = self.acknowledged_keys() or ["k0"]  # Even a store without data must reply.
        latest = keys[:LATEST_KEYS]
        others = keys[LATEST_KEYS:]
        chosen = latest + self._random.sample(others, min(OTHER_KEYS, len(others)))
        return [self.read(node, key) for key in chosen]

    def _send(self, step: Send) -> Request:
        self._player.perform(step)
        return self._player.requests[step.client, step.number]

    def _next_number(self) -> tuple[str, int]:
        """Choose a client that is not waiting for a reply, and return it with the number of its next request."""
        # A director may have clients of its own, such as an administrator.
        latest = [request for client, request in self._player.latest.items() if client.startswith(CLIENT_PREFIX)]
        idle = [request for request in latest if request.answered_at is not None]
        if idle and self._random.random() < SAME_CLIENT_CHANCE:
            previous = self._random.choice(idle)
            return previous.client, previous.number + 1
        return self._new_client(), 1

    def _new_client(self) -> str:
        return f"{CLIENT_PREFIX}{len(self._player.latest) + 1}"
