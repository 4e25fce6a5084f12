"""The numbers in the lab's system model, and the clients and keys that all scenarios share."""

from __future__ import annotations

from functools import cache
from itertools import count, islice
from random import Random

from ds101.labs.lab14.given import Replica, Reply, Request, shard_of
from ds101.trials.workload import RetriedCall
from ds101.units import Seconds

UNIT = Replica.ELECTION_TIMEOUT[1]  # The trials time their faults for nodes that keep the default timeouts.
DEADLINE = 60.0  # In simulated seconds. Even a slow design recovers long before, so only a stuck one misses it.
AUDITOR = "auditor"  # The client that makes the final requests.
COMPACTION_THRESHOLDS = (1, 1, 2, 3, 5, 20)  # Most bugs in snapshots need a snapshot within a trial's few requests.
GROUP_SIZE = 3
KEYS_PER_SHARD = 3
PAUSE = 1e-4  # A request that began at the instant of a reply would count as concurrent with it.


def retried(
    request: Request, node: str, *, at: Seconds = 0.0, timeout: Seconds = 1.0, deadline: Seconds = DEADLINE
) -> RetriedCall:
    """Return the call of a client that tries each node in turn, beginning with `node` if none has replied before."""
    return RetriedCall(node, request, timeout, after=PAUSE, at=at, replies=(Reply.__name__,), deadline=deadline)


def grouped_nodes(groups: str) -> tuple[str, ...]:
    """Return the names of the nodes, given a letter for each group.

    >>> grouped_nodes("ab")
    ('a1', 'a2', 'a3', 'b1', 'b2', 'b3')
    """
    return tuple(f"{group}{number}" for group in groups for number in range(1, GROUP_SIZE + 1))


def draw_grouped_nodes(random: Random) -> tuple[str, ...]:
    """Draw the nodes of two or three groups. Two are faster to simulate, and they are enough for most bugs."""
    # There is no group c, because generated trials name their clients c1, c2 and so on.
    return grouped_nodes(random.choice(("ab", "ab", "abd")))


@cache
def keys_of(shard: int) -> tuple[str, ...]:
    """Return a few keys of a shard. They begin with its number, which helps the reader of a report.

    >>> all(key.startswith("s4-") and shard_of(key) == 4 for key in keys_of(4))
    True
    """
    candidates = (f"s{shard}-{number}" for number in count())
    return tuple(islice((key for key in candidates if shard_of(key) == shard), KEYS_PER_SHARD))


def administrator_of(shard: int) -> str:
    """Return the name of the client that moves a shard. Since there is only one, a shard's moves never overlap."""
    return f"admin{shard}"
