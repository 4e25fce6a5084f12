"""The configurations in which the adversary tests a whole cluster."""

from __future__ import annotations

from random import Random

from ds101.labs.lab13.given import Reply, Request
from ds101.labs.lab13.harness.nodes import NO_COMPACTION, Timing
from ds101.trials import Service

DEADLINE = 60.0  # In simulated seconds. This is five times the lab's limit for a recovery of the whole cluster.
TIMING = Timing(0.3, 0.6, 0.1)  # The model allows no fewer heartbeats per timeout, and they are most of a trial's cost.


def store(random: Random, compacts: bool = False) -> Service:
    """A cluster of three to five nodes. If they compact their logs, they do so after very few entries."""
    most_entries = random.choice((1, 1, 2, 3, 5)) if compacts else NO_COMPACTION
    return Service(
        nodes=random.choices((3, 4, 5), weights=(6, 1, 3))[0],
        unit=TIMING.max_timeout,
        write=lambda client, number, key, value: Request(client, number, key, value),
        read=lambda client, number, key: Request(client, number, key),
        replies=[Reply],
        settings=TIMING.settings(most_entries),
        deadline=DEADLINE,
    )
