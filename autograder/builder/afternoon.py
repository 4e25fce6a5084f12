"""The generated notes that lead a reader from each stop of the afternoon path to the next."""

import copy
import re
import sys
from collections.abc import Mapping
from functools import cache
from typing import Any

from nbformat import NotebookNode
from nbformat.v4 import new_markdown_cell

from ds101.build_metadata import generated_in
from ds101.course_map import FILE, Stop, Unit, afternoon_path, heading_fragment, unit_after_path
from ds101.sections import NOTE_TAG, Position, bounds, headings, located
from ds101.student_copy.stored_notebooks import afternoon_note

# A break introduces the sections that follow it, so it is not part of a stop that ends there.
CLOSING_BREAK = re.compile(r"^> \*\*This is a good place for a break\..*\s*\Z", re.M)


def is_note(cell: Mapping[str, Any]) -> bool:
    """Return whether a cell is the generated end of a stop."""
    return NOTE_TAG in cell.get("metadata", {}).get("tags", ())


def with_notes(cells: list[NotebookNode], unit: Unit, units: Mapping[str, Unit]) -> list[NotebookNode]:
    """Return a chapter's cells with the notes for this map, in place of any that they had.

    Args:
        cells: All cells, from the generated header to the "Next" cell. Those that need no change are reused.
        unit: The chapter.
        units: The course map.
    """
    titles = {heading.title for heading in headings(cells)}
    edges = [title for stop in unit.afternoon for title in (stop.start, stop.before) if title]
    for title in (*edges, *unit.optional_sections):
        if title not in titles:
            _warn_once(f'{FILE} names the heading "{title}", which {unit.name} does not have, so it is ignored.')

    header, *body = (cell for cell in cells if not is_note(cell))
    if header.cell_type == "markdown":
        header = _with_header_note(header, _header_note(unit, cells))
    cells = [header, *body]
    for stop in unit.afternoon:
        _, end = bounds(cells, located(cells, stop))
        note = new_markdown_cell(_note(unit, stop, units), metadata={"tags": [NOTE_TAG]})
        _insert(cells, min(end, Position(len(cells) - 1)), note)
    return cells


def _with_header_note(header: NotebookNode, note: str) -> NotebookNode:
    text, record = "".join(header.source), generated_in(header)
    former = record.get("afternoon", "") if record else afternoon_note(text)
    header = _with_text(header, text.replace(former, "") + note)
    if record and note != former:
        generated_in(header)["afternoon"] = note
    return header


def _insert(cells: list[NotebookNode], position: Position, note: NotebookNode) -> None:
    """Insert a note, and split the cell at that position if necessary."""
    cell = cells[position.cell]
    text = "".join(cell.source)
    closing_break = CLOSING_BREAK.search(text[: position.offset])
    offset = closing_break.start() if closing_break else position.offset
    cells[position.cell : position.cell + 1] = [note, _with_text(cell, text[offset:])]
    if above := text[:offset].rstrip("\n"):
        cells.insert(position.cell, _with_text(cell, above))


def _with_text(cell: NotebookNode, text: str) -> NotebookNode:
    if text != "".join(cell.source):
        cell = copy.deepcopy(cell)
        cell.source = text
    return cell


def _header_note(unit: Unit, cells: list[NotebookNode]) -> str:
    stops = (located(cells, stop) for stop in unit.afternoon)
    ranges = [f"{_linked_extent(unit, stop)} (about {stop.duration})" for stop in stops if stop.extent]
    if not ranges:
        return ""
    ends = "A note marks the end." if len(ranges) == 1 else "A note marks the end of each part."
    return (
        f"\n\n> On the **afternoon path**, read this chapter {' and '.join(ranges)}. "
        f"{ends} You need only the path's earlier stops, and not the prerequisites of the whole chapter."
    )


def _linked_extent(unit: Unit, stop: Stop) -> str:
    return f"[{stop.extent}]({unit.name}.ipynb{stop.fragment})" if stop.start else stop.extent


def _note(unit: Unit, stop: Stop, units: Mapping[str, Unit]) -> str:
    path = afternoon_path(units)
    number = path.index((unit, stop)) + 1
    if number == len(path):
        text = f"**The afternoon path is complete.** Congratulations!{_next_step(units)}"
    else:
        chapter, following = path[number]
        label = f"{chapter.label} · {following.start or chapter.title}"
        text = (
            f"**Stop {number} of {len(path)} ends here.** The **afternoon path** continues with "
            f"[{label}]({chapter.name}.ipynb{following.fragment}) (about {following.duration})."
        )
    return f"> {text}" + ("\n>\n> If you are on a longer path, keep reading below." if stop.before else "")


def _next_step(units: Mapping[str, Unit]) -> str:
    """Link to where the home page's button leads a student who has done the afternoon path and nothing else."""
    unit = unit_after_path([unit for unit in units.values() if all(stop.extent for stop in unit.afternoon)])
    if unit is None:
        return ""
    label = f"{unit.label} · {unit.title}"
    if unit.is_lab:
        return f" Your next step is your first lab, [{label}](../{unit.path})."
    if not unit.afternoon:
        return f" Your next step is [{label}]({unit.name}.ipynb)."
    unread = ""
    for stop in unit.afternoon:
        if stop.start == unread:  # This stop leaves no gap after the previous one.
            unread = stop.before
    return f" Your next step is [the rest of {label}]({unit.name}.ipynb{heading_fragment(unread)})."


@cache
def _warn_once(message: str) -> None:
    print(f"Warning: {message}", file=sys.stderr)
