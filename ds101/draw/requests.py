"""A to-scale timeline of client requests, which shows when each was answered and which ones never were.

>>> from ds101.history import History, Operation
>>> requests(History([
...     Operation("ada", "n1", "Read()", 0.0, 0.1, "ok", "A1"),
...     Operation("bob", "n2", "Read()", 0.1, 0.5, "info"),
... ]))
0 s                                                    0.5 s
├───────────┤                                                · ada
            ├──────────────────────────────────────────────┤ · bob
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Literal

from ds101.draw.picture import Picture
from ds101.draw.timeline import Bar, timeline
from ds101.errors import Mistake
from ds101.history import History, Operation


def requests(
    history: History,
    *,
    by: Literal["client", "node"] = "client",
    wrong: Collection[Operation] = (),
    spans: Mapping[str, tuple[float, float]] | None = None,
    title: str = "",
) -> Picture:
    """Draw each request in a history as a bar.

    A bar is dashed if the request got no reply, and crossed out if it failed or is listed in `wrong`.

    Args:
        history: The operations to draw.
        by: Group the bars into lanes by `"client"` or by `"node"`.
        wrong: Operations to mark as incorrect.
        spans: Named intervals to shade, each with its start and end in seconds.
        title: The heading of the picture.

    Returns:
        The timeline.

    Raises:
        Mistake: If `by` is not valid, or if `wrong` is not a collection of operations.
    """
    if not all(hasattr(operation, str(by)) for operation in history):
        raise Mistake(f"by={by!r} is not valid. Use 'client' or 'node'.")
    if not isinstance(wrong, Collection) or any(isinstance(item, str) for item in wrong):
        raise Mistake(
            f"wrong={wrong!r} is not valid. Use a list of the history's operations, such as history.of('ada')."
        )

    def look(operation: Operation) -> str:
        if operation in wrong or operation.outcome == "fail":
            return "bad"
        return "ok" if operation.outcome == "ok" else "open"

    first = min((operation.began for operation in history), default=0.0)
    last = max((operation.ended or operation.began for operation in history), default=first)
    bars = [
        Bar(
            getattr(operation, by),
            operation.began,
            operation.ended or last,
            "",
            look(operation),
            tooltip=repr(operation),
        )
        for operation in history
    ]
    return timeline(bars, title=title, to_scale=True, spans=spans)
