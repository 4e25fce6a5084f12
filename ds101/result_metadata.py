"""What a saved output records about its result, so that no reader depends on the wording."""

import time
from collections.abc import Mapping
from typing import Any

from ds101.host import notebook_display

SOLVED_KEY = "ds101_solved"  # Only the finished check of an exercise has this key.
TIME_KEY = "ds101_checked_at"  # The value is in seconds since the epoch.


def with_time(metadata: Mapping[str, Any]) -> dict[str, Any]:
    """Return a result's metadata with the current time."""
    return {**metadata, TIME_KEY: time.time()}


def record_verdict(*, is_solved: bool) -> None:
    """Record the verdict of an exercise that has no card."""
    record_hidden(with_time({SOLVED_KEY: is_solved}))


def record_hidden(metadata: dict[str, Any]) -> None:
    """Save metadata in an output that shows nothing. Printed text has no metadata of its own."""
    if display := notebook_display():
        display(_HiddenOutput(metadata))


class _HiddenOutput:
    def __init__(self, metadata: dict[str, Any]) -> None:
        self._metadata = metadata

    def _repr_mimebundle_(self, **_: object) -> tuple[dict[str, str], dict[str, Any]]:
        return {"text/html": "", "text/plain": ""}, self._metadata


def solved_in(cell: Mapping[str, Any]) -> bool | None:
    """Return whether a cell's saved check solved its exercise, or None if its outputs do not record that."""
    return next((verdict is True for verdict in _recorded(cell, SOLVED_KEY)), None)


def checked_at(cell: Mapping[str, Any]) -> float:
    """Return the time of a cell's saved result, or 0 if it has none."""
    return max((value for value in _recorded(cell, TIME_KEY) if isinstance(value, int | float)), default=0)


def check_order(cell: Mapping[str, Any]) -> tuple[float, int]:
    """Order cells by the time of their results. Execution counts only break ties, because a restart resets them."""
    return checked_at(cell), execution_count(cell)


def execution_count(cell: Mapping[str, Any]) -> int:
    """Return the number of a cell's last execution, or 0 if it has none."""
    count = cell.get("execution_count")
    return count if isinstance(count, int) else 0


def _recorded(cell: Mapping[str, Any], key: str) -> list[Any]:
    try:
        return [output["metadata"][key] for output in cell.get("outputs", ()) if key in output.get("metadata", {})]
    except TypeError, AttributeError:  # A malformed cell must not hide the results of the others.
        return []
