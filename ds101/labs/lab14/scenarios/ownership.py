"""The groups that a shard may depend on, which follow from the administrator's requests alone."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from ds101.labs.lab14.given import initial_owner


class MoveStatus(NamedTuple):
    """A move that the administrator has requested."""

    target: str
    has_reply: bool


def responsible_groups(shard: int, nodes: Iterable[str], moves: Iterable[MoveStatus]) -> list[str]:
    """Return the shard's owner, followed by the target of its unfinished move if that is another group.

    >>> responsible_groups(0, ["a1", "b1", "c1"], [MoveStatus("b", True), MoveStatus("c", False)])
    ['b', 'c']
    """
    groups = [initial_owner(shard, nodes)]
    for move in moves:
        if move.has_reply:
            groups = [move.target]
        elif move.target not in groups:
            groups.append(move.target)
    return groups
