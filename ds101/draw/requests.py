"""A to-scale timeline of client requests, which shows when each was answered and which ones never were.

>>> from ds101.history import History, Operation
>>> requests(History([
...     Operation("ada", "n1", "Read()", 0.0, 0.1, "ok", "A1"),
...     Operation("bob", "n2", "Read()", 0.1, 0.5, "info"),
... ]))
0 s                                                    0.5 s
├───────────┤                                                · ada  successful Read
            ├╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌┤ · bob  no reply
"""

import re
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

    Each type of request has its own symbol. A bar is dashed if the request got no reply, has a slashed circle if it
    was refused and so had no effect, and has a red cross if it is listed in `wrong`. A legend names the symbols.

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

    return timeline(request_bars(history, by, wrong), title=title, to_scale=True, spans=spans)


def request_bars(
    history: History, by: str, wrong: Collection[Operation], wrong_kind: str = "wrong result"
) -> list[Bar]:
    """Return a bar for each request. The legend calls those that are listed in `wrong` by the name `wrong_kind`."""
    last = max((operation.ended or operation.began for operation in history), default=0.0)
    bars = []
    for operation in history:
        if operation in wrong:
            look, kind = "bad", wrong_kind
        elif operation.outcome == "ok":
            look, kind = "ok", f"successful {_type_name(operation.request)}"
        elif operation.outcome == "fail":
            look, kind = "refused", "refused"
        else:
            look, kind = "open", "no reply"
        ended = last if operation.ended is None else operation.ended
        bars.append(Bar(getattr(operation, by), operation.began, ended, "", look, tooltip=repr(operation), kind=kind))
    return bars


def _type_name(request: object) -> str:
    """Return `Put` for a `Put` message or for the string `"Put(1)"`, and `request` for plain data such as a dict."""
    name = re.match(r"\w+(?=\(|$)", request if isinstance(request, str) else repr(request))
    return name[0] if name else "request"
