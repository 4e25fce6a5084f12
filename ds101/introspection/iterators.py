"""Pickling and copying for `itertools.count` and `itertools.cycle`, which Python 3.14 removed.

Nodes often keep these two for request IDs and round robin, and every runtime has to copy a node's state. The reducers
are registered with `copyreg`, where `pickle`, `copy` and the canonical encoder all find them.

>>> from copy import deepcopy
>>> turns = cycle("abc")
>>> next(turns), next(deepcopy(turns)), next(turns)
('a', 'b', 'b')
"""

import copyreg
from collections.abc import Iterator
from gc import get_referents
from itertools import count, cycle, islice
from typing import Any


def register_reducers() -> None:
    """Make counters and cycles picklable in this process."""
    copyreg.pickle(count, _reduce_count)
    probe = cycle([0])
    next(islice(probe, 1, None))
    # A free-threaded Python keeps the exhausted source, so `_reduce_cycle` would lose the position.
    if get_referents(probe) == [cycle, [0]]:
        copyreg.pickle(cycle, _reduce_cycle)


def _reduce_count(counter: "count[Any]") -> tuple[Any, ...]:
    _, *arguments = get_referents(counter)
    if len(arguments) == 1:  # With a step of 1, the position is a C integer that only the `repr` shows.
        arguments = [int(repr(counter).removeprefix("count(").removesuffix(")"))]
    return count, tuple(arguments)


def _reduce_cycle(turns: "cycle[Any]") -> tuple[Any, ...]:
    _, *source, seen = get_referents(turns)
    if source:  # The cycle is still in its first round.
        return _rebuild_cycle, (*source, seen)
    # In later rounds, the position is hidden. One full round reveals the order, and ends where it began.
    upcoming = list(islice(turns, len(seen)))
    return _rebuild_cycle, (iter(()), upcoming)


def _rebuild_cycle(source: Iterator[Any], seen: list[Any]) -> "cycle[Any]":
    """Return a cycle that has already taken some items from its source."""
    turns = cycle(source)
    get_referents(turns)[-1].extend(seen)
    return turns
