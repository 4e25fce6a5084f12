"""The messages, the base class and the client helper that students import for lab08."""

import zlib
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from ds101.labs.numbered_requests import AGAIN, request_with_retries, with_number
from ds101.model.messages import Message, Timer
from ds101.model.node import Node

if TYPE_CHECKING:
    from ds101.world import World

CONTROLLER = "n9"
"""The address of the controller."""

FIRST = "n1"
"""The server that initially has all the shards."""


class Member(Node):
    """The base class of the controller and the servers. The checks vary its settings."""

    SHARDS = 8
    RETRY_INTERVAL = 0.05  # seconds
    OPENING_BALANCE = 100  # for every account

    @classmethod
    def shard_of(cls, account: str) -> int:
        """Return an account's shard, a number from 0 to SHARDS - 1 that is the same on every node."""
        return zlib.crc32(account.encode()) % cls.SHARDS


# Between an operator, the controller and the servers


class Join(Message):
    """A request to add a server. The reply is a `Configuration`."""

    server: str


class Leave(Message):
    """A request to remove a server. The reply is a `Configuration`."""

    server: str


class GetConfiguration(Message):
    """A request for the latest `Configuration`."""


class Configuration(Message):
    """A shard map that assigns shard `i` to `owners[i]`. A later assignment has a higher number."""

    number: int
    owners: list[str]


# Between clients and servers


class Update(Message):
    """A request to add amounts to accounts, either to all of them or to none. An amount of 0 reads an account.

    It names at least one account. The reply is `Balances`, `Refused` or `NotMine`. A client numbers its requests from
    1, and retries each one until it receives `Balances` or `Refused`.
    """

    client: str
    number: int
    amounts: dict[str, int]

    def informed(self, told: Sequence[tuple[Any, Any]]) -> Update:
        """Return the request to send, given the client's earlier calls.

        In a workload, the number may be `NEXT` or `AGAIN`. The number `AGAIN - k` stands for a delayed duplicate of the
        request that came `k` before the latest one.
        """
        if self.number > 0:
            return self
        requests: dict[int, Update] = {}
        exchanges = []
        for request, reply in told:
            if isinstance(request, Update) and request.client == self.client and request.number >= len(requests):
                requests[request.number] = request
                exchanges.append((request, reply))
        if self.number < AGAIN and requests:
            return requests[max(1, len(requests) + self.number - AGAIN)]
        update: Update = with_number(self, exchanges, is_answer)
        return update


class Balances(Message):
    """The update was executed, and these are the new balances of its accounts."""

    balances: dict[str, int]


class Refused(Message):
    """A balance would have become negative, so nothing was changed."""


class NotMine(Message):
    """The client should try another server."""


REPLIES = {Update: (Balances, Refused, NotMine)}
"""The types that may answer each of the clients' requests."""


def is_answer(reply: Any) -> bool:
    """Return whether a reply completes a request."""
    return isinstance(reply, Balances | Refused)


# Among servers


class InstallShard(Message):
    """A shard's content, sent to its new owner. `version` counts the shard's migrations."""

    shard: int
    version: int
    content: Any


class ShardInstalled(Message):
    """The acknowledgment of the `InstallShard` with the same shard and version."""

    shard: int
    version: int


class Lock(Message):
    """A request to lock the next shard of an update. `found` has the balances of the accounts locked so far."""

    request: Update
    found: dict[str, int]


class Decided(Message):
    """The update was decided and applied in `shard`. `balances` has the new balances, or None if it was refused."""

    request: Update
    shard: int
    balances: dict[str, int] | None


class RetryDue(Timer):
    """The timer for retrying everything that has not been answered."""


def ask(world: "World", request: Update) -> Balances | Refused:
    """Send an update to one server after another until one of them completes it.

    Args:
        world: The cluster or simulation.
        request: The update to send.

    Returns:
        The reply that completed the request.

    Raises:
        Timeout: If no server completes the request.
    """
    servers = [node for node in world.nodes if node != CONTROLLER]
    answer: Balances | Refused = request_with_retries(world, servers, request, is_answer)[1]
    return answer
