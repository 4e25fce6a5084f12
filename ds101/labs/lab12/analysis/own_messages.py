"""What the checks of both Raft labs can tell about the message types that a student defines.

>>> highest_number({"round": [3, {"term": 7}], "granted": True})
7
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ds101.trials import Run


def own_types(run: Run) -> set[str]:
    """Return the names of the message and timer types that the student defined."""
    return {name for name, kind in run.types.items() if not kind.__module__.startswith("ds101.")}


def highest_number(body: Any) -> int:
    """Return the highest integer in a message's fields, or 0. The message cannot carry a higher term than that."""
    if isinstance(body, Mapping):
        body = list(body.values())
    if isinstance(body, list):
        return max(map(highest_number, body), default=0)
    return body if type(body) is int else 0
