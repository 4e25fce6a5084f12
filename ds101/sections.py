"""The sections of a chapter: which of its cells are optional, and which belong to a stop of the afternoon path.

Sections are found by their headings, which also works in a copy that a student has kept from an earlier release.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ds101.course_map import Stop, Unit

OPTIONAL_PREFIX = "Optional: "
NOTE_TAG = "afternoon-note"  # This marks the generated cell at the end of a stop.
# Fenced code is matched too, so that a comment in it is not taken for a heading.
FENCE_OR_HEADING = re.compile(r"^(`{3,}|~{3,})(?s:.*?)^\1|^(?P<level>#{1,6}) +(?P<title>.*)", re.M)
# Chapter 11 had its stop near its end until release 1.3.0. These are the stop's headings then and now.
FORMER_LAST_STOP = ("Making the decision", "Your turn: survive a partition")
LAST_STOP = ("Making the decision", "One process against four")
# The headings before which stops end, and those before which they ended until release 1.5.0 or 2.0.0.
FORMER_ENDS = {
    "System models": "The election on a slow network",
    "Your turn: improve the desk": "A rush order",
    "Your turn: close the gap": "One at a time",
    "When a replica crashes": "In real systems",
    "One at a time": "Your turn: close the gap",
}


class Position(NamedTuple):
    """A place in a notebook, given by the index of a cell and an offset in its text."""

    cell: int
    offset: int = 0


class Heading(NamedTuple):
    """A Markdown heading, whose level is its number of `#` signs."""

    title: str
    level: int
    position: Position


def headings[Cell: Mapping[str, Any]](cells: Sequence[Cell]) -> Iterator[Heading]:
    """Yield the headings of a notebook in order."""
    for index, cell in enumerate(cells):
        if cell["cell_type"] == "markdown":
            for match in FENCE_OR_HEADING.finditer("".join(cell["source"])):
                if match["level"]:
                    yield Heading(match["title"].strip(), len(match["level"]), Position(index, match.start()))


def located[Cell: Mapping[str, Any]](cells: Sequence[Cell], stop: Stop) -> Stop:
    """Return a stop as this copy of its chapter has it, because the copy and the map may be from different releases."""
    positions = {heading.title: heading.position for heading in headings(cells)}
    decision, experiment = map(positions.get, LAST_STOP)
    if decision and experiment:
        if decision < experiment and (stop.start, stop.before) == FORMER_LAST_STOP:
            return Stop(stop.minutes, *LAST_STOP)
        if experiment < decision and stop.before == LAST_STOP[1]:
            return Stop(stop.minutes, *FORMER_LAST_STOP)
    former_end = FORMER_ENDS.get(stop.before, "")
    if former_end in positions and _follows_note(cells, positions[former_end]):
        return Stop(stop.minutes, stop.start, former_end)
    return stop


def _follows_note[Cell: Mapping[str, Any]](cells: Sequence[Cell], position: Position) -> bool:
    """Return whether the cell above a position tells the reader that a stop ends there."""
    return NOTE_TAG in cells[position.cell - 1].get("metadata", {}).get("tags", ())


def bounds[Cell: Mapping[str, Any]](cells: Sequence[Cell], stop: Stop) -> tuple[Position, Position]:
    """Return where a stop begins and ends. If an edit has removed a heading, the chapter's edge takes its place."""
    outline = list(headings(cells))
    start = next((heading.position for heading in outline if heading.title == stop.start != ""), Position(0))
    ends = (heading.position for heading in outline if heading.title == stop.before != "")
    return start, next((end for end in ends if end > start), Position(len(cells)))


def required_code[Cell: Mapping[str, Any]](
    cells: Sequence[Cell], unit: Unit | None, stop: Stop | None = None
) -> list[Cell]:
    """Return the code cells of a chapter, or of one of its stops, except for those in optional sections."""
    start, end = bounds(cells, stop) if stop else (Position(0), Position(len(cells)))
    indexes = set(range(start.cell, end.cell))
    for first, last in optional_bounds(cells, unit):
        indexes -= set(range(first.cell, last.cell))
    return [cells[index] for index in sorted(indexes) if cells[index]["cell_type"] == "code"]


def first_unread[Cell: Mapping[str, Any]](
    cells: Sequence[Cell], unit: Unit | None, finished: Iterable[Stop], pending: Sequence[Cell]
) -> str:
    """Return the heading at which a student continues a chapter, or "" for its top.

    Args:
        cells: The student's copy of the chapter.
        unit: The chapter.
        finished: The stops that the student has completed.
        pending: The code cells that the student has yet to run or solve.
    """
    skipped = [*optional_bounds(cells, unit), *(bounds(cells, stop) for stop in finished)]

    def is_open(position: Position) -> bool:
        return not any(start <= position < end for start, end in skipped)

    code = [index for index, cell in enumerate(cells) if cell["cell_type"] == "code"]
    target = next((index for index in code if cells[index] in pending and is_open(Position(index))), None)
    if target is None:
        return ""
    previous = max((index for index in code if index < target and cells[index] not in pending), default=None)
    if previous is None:
        return ""
    above = [heading for heading in headings(cells) if heading.position.cell < target and is_open(heading.position)]
    # Sections without code may lie between the two cells. If there is no heading, the student stopped in mid-section.
    unread = [heading for heading in above if heading.position.cell > previous] or above[-1:]
    return unread[0].title if unread else ""


def optional_bounds[Cell: Mapping[str, Any]](
    cells: Sequence[Cell], unit: Unit | None
) -> Iterator[tuple[Position, Position]]:
    """Yield where each optional section begins and ends. A section includes its subsections."""
    listed = unit.optional_sections if unit else ()
    outline = list(headings(cells))
    for index, heading in enumerate(outline):
        if heading.title.startswith(OPTIONAL_PREFIX) or heading.title in listed:
            ends = (later.position for later in outline[index + 1 :] if later.level <= heading.level)
            yield heading.position, next(ends, Position(len(cells)))
