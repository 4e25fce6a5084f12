"""The configurations in which the adversaries test a store."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random

from ds101.labs.lab14.given import CompareAndSet, Get, Put, Reply
from ds101.labs.lab14.scenarios.model import COMPACTION_THRESHOLDS, DEADLINE, UNIT, draw_grouped_nodes
from ds101.trials import Service


def one_group(random: Random) -> Service:
    """A single group of three to five nodes."""
    return Service(
        nodes=random.choices((3, 4, 5), weights=(6, 1, 3))[0],
        unit=UNIT,
        write=partial(Put),  # A service takes functions, and not classes.
        read=partial(Get),
        compare_and_set=partial(CompareAndSet),
        replies=[Reply],
        settings={"MOST_ENTRIES": random.choice(COMPACTION_THRESHOLDS)},
        deadline=DEADLINE,
    )


def several_groups(random: Random) -> Service:
    """Two or three groups of three nodes."""
    service = one_group(random)
    names = draw_grouped_nodes(random)
    return replace(service, nodes=names, settings={**service.settings, "names": names})
