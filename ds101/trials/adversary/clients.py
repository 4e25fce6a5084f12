"""The requests that the adversary's clients choose."""

from __future__ import annotations

from random import Random

from ds101.trials.adversary.service import Service
from ds101.trials.script import Send
from ds101.trials.script_player import Request, ScriptPlayer

KEY_COUNTS = (1, 3, 100, 100)  # With many keys, no later write hides the loss of an earlier one.
RETRY_CHANCES = (0.0, 0.2, 0.4)
SAME_CLIENT_CHANCE = 0.7
LATEST_KEY_CHANCE = 0.6
LATEST_KEYS, OTHER_KEYS = 2, 2  # The numbers of keys that an audit reads.


class Clients:
    """The clients of one trial. Every write has a value of its own, so a read shows which write it saw."""

    def __init__(self, service: Service, random: Random, player: ScriptPlayer) -> None:
        self._service, self._random, self._player = service, random, player
        self._key_count = random.choice(KEY_COUNTS)
        self._retry_chance = random.choice(RETRY_CHANCES)
        self._writes: list[tuple[Request, str]] = []  # Each has its key.

    @property
    def requests(self) -> list[Request]:
        """The requests so far, oldest first."""
        return list(self._player.requests.values())

    def acknowledged_keys(self) -> list[str]:
        """Return the keys of the acknowledged writes, beginning with the most recent one."""
        writes = [(request.answered_at, key) for request, key in self._writes if request.answered_at is not None]
        return list(dict.fromkeys(key for _, key in sorted(writes, reverse=True)))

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

    def write(self, node: str) -> Request:
        """Send a node a new write."""
        count = len(self._writes) + 1
        key = f"k{count % self._key_count}"
        client, number = self._next_number()
        request = self._send(Send(node, client, number, self._service.write(client, number, key, f"v{count}")))
        self._writes.append((request, key))
        return request

    def read(self, node: str, key: str) -> Request:
        """Send a node a new read."""
        client, number = self._next_number()
        return self._send(Send(node, client, number, self._service.read(client, number, key)))

    def retry(self, node: str, request: Request) -> Request:
        """Send a node an earlier request again."""
        return self._send(Send(node, request.client, request.number, request.message))

    def retry_any(self, node: str) -> Request | None:
        """Perhaps send a node a recent request without a reply, or a write that must not be executed again."""
        random = self._random
        unanswered = [request for request in self.requests if request.answered_at is None]
        candidates = random.choice((unanswered[-4:], [request for request, _ in self._writes], []))
        return self.retry(node, random.choice(candidates)) if candidates else None

    def read_acknowledged_keys(self, node: str) -> list[Request]:
        """Send a node reads of the keys that were written last, and of a few others."""
        keys = self.acknowledged_keys() or ["k0"]
        latest, others = keys[:LATEST_KEYS], keys[LATEST_KEYS:]
        chosen = latest + self._random.sample(others, min(OTHER_KEYS, len(others)))
        return [self.read(node, key) for key in chosen]

    def _send(self, step: Send) -> Request:
        self._player.perform(step)
        return self._player.requests[step.client, step.number]

    def _next_number(self) -> tuple[str, int]:
        """Choose a client that is not waiting for a reply, and return it with the number of its next request."""
        latest = {request.client: request for request in self.requests}
        idle = [request for request in latest.values() if request.answered_at is not None]
        if idle and self._random.random() < SAME_CLIENT_CHANCE:
            previous = self._random.choice(idle)
            return previous.client, previous.number + 1
        return f"c{len(latest) + 1}", 1
