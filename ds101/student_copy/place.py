"""The cell at which a student continues a chapter or lab that they have begun.

`workbench/src/workbench.ts` records the cursor in the notebook. Execution counts cannot say which cell ran last,
because every kernel starts counting at 1.
"""

import re
from contextlib import suppress

from ds101.checking.cell_definitions import definitions_in
from ds101.errors import Mistake
from ds101.labs.specification import find_lab
from ds101.sections import bounds, headings, required_code
from ds101.student_copy.paths import FULL, Journey
from ds101.student_copy.progress import Cell, Part, pending_code


def place_in(part: Part, journey: Journey) -> str:
    """Return the ID of the cell at which the student continues, or "" for the heading `part.start`."""
    cells, cursor = part.cells, part.cursor
    if not part.saved_at and cursor is None:
        return ""
    with suppress(ValueError, LookupError, TypeError, AttributeError, Mistake):  # The file may be malformed.
        # Run All leaves the cursor below all work. A changed task comes before the experiments and the questions.
        is_work = _is_check if part.is_outdated else _is_work
        if part.unit != "points" and not part.is_done:
            index = _place_in_chapter(cells, cursor, part, journey)
        elif cursor is not None and any(map(is_work, cells[cursor:])):
            index = cursor
        else:
            index = _task_heading(cells, part.name, part.next_task) if part.next_task else None
        return "" if index is None else str(cells[index]["id"])
    return ""


def _place_in_chapter(cells: list[Cell], cursor: int | None, part: Part, journey: Journey) -> int | None:
    """Return the cursor if work remains below it, or else the place that the outputs suggest."""
    end = bounds(cells, part.stop)[1].cell if part.stop else None
    if part.has_cursor and any(map(_is_work, cells[cursor:end])) and not _has_moved_on(part, journey):
        return cursor
    required = [cells.index(cell) for cell in required_code(cells, journey.units.get(part.name), part.stop)]
    pending = sorted(set(required) & set(map(cells.index, pending_code(cells))))
    executed = [index for index in required if cells[index].get("execution_count")]
    if part.is_partly_read or not (pending and executed):
        return None
    target = next((index for index in pending if index > executed[-1]), pending[0])
    previous = max((index for index in required if index < target), default=None)
    if previous is None:
        return None
    # An unsolved check follows its answer. Any other cell is introduced by the text above it.
    return previous if target in executed else previous + 1


def _task_heading(cells: list[Cell], lab_name: str, number: int) -> int | None:
    """Find the heading with a task's number, or else the last one between the previous answer and the task's own."""
    titles = [(heading.title, heading.position.cell) for heading in headings(cells)]
    for title, index in titles:
        if re.match(rf"Task {number}\b", title):
            return index
    lab, previous = find_lab(lab_name), 0
    names = {name for name in lab.parts if lab.task_number(name) == number}
    for answer, cell in enumerate(cells):
        if cell["cell_type"] == "code" and _role(cell).get("solution"):
            if names.intersection(definitions_in("".join(cell["source"]))):
                return max((index for _, index in titles if previous <= index < answer), default=answer)
            previous = answer
    return None


def _has_moved_on(part: Part, journey: Journey) -> bool:
    """Return whether the cursor is in a completed stop, after which the student went on to another notebook."""
    is_in_finished = any(stop.is_done and stop.has_cursor for stop in part.stops)
    return is_in_finished and any(other.saved_at > part.saved_at for other in journey.paths[FULL])


def _is_work(cell: Cell) -> bool:
    return cell["cell_type"] == "code" or bool(_role(cell).get("grade"))


def _is_check(cell: Cell) -> bool:
    return cell["cell_type"] == "code" and bool(_role(cell).get("grade"))


def _role(cell: Cell) -> Cell:
    return dict(cell.get("metadata", {}).get("nbgrader", {}))
