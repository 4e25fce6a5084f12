"""The HTML that a notebook shows for a trace: its diagram and its text view."""

from collections.abc import Mapping
from html import escape
from typing import Any

from ds101.draw.picture import Picture
from ds101.draw.spacetime import spacetime
from ds101.draw.text_view import as_text
from ds101.event import Events
from ds101.gc_pause import gc_paused

MAX_TEXT_LINES = 200


@gc_paused()
def as_html(trace: Events, **options: Any) -> str:
    """Render a trace as a space-time diagram with a collapsed text view below it.

    Args:
        trace: The run to render.
        **options: The options of `spacetime`.

    Returns:
        HTML that contains no scripts. Everything that comes from nodes (names, logs and messages) is escaped.
    """
    picture = spacetime(trace, in_page=True, **options)
    window = {name: options[name] for name in ("first", "last", "after", "before", "fold") if name in options}
    text_view = as_text(trace, at_most=MAX_TEXT_LINES, **window)
    return (
        f'<div style="overflow-x:auto">{picture}</div>\n'
        f'<details style="margin:4px 0"><summary>Text view</summary><pre>{escape(text_view)}</pre></details>\n'
    )


def stack_diagrams(runs: Mapping[str, Events]) -> Picture:
    """Draw several runs one below the other, such as a failing and a correct one, using the keys as titles."""
    svg = "".join(spacetime(run, title=title, in_page=True) for title, run in runs.items())
    return Picture(svg, tuple(line for title, run in runs.items() for line in (title, *as_text(run).splitlines())))
