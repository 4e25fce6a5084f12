"""Apply `c.Ds101.points` to notebooks, to the student bundle and to `ds101 check`. Sources are never changed."""

import json
from collections.abc import Mapping
from pathlib import Path

import nbformat
from nbformat import NotebookNode
from nbgrader.utils import compute_checksum

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.point_settings import (
    SETTING,
    Overrides,
    graded_cells,
    overrides_of,
    parse_notebook,
    point_table,
)
from autograder.grading.course import Course, CourseError, short_name
from autograder.installation import MATERIAL
from ds101.labs import own_labs
from ds101.labs.course_points import FILE

BUNDLED_TABLE = f"ds101/labs/{FILE.name}"


def set_points(notebook: NotebookNode, name: str, points: Mapping[tuple[str, str], float]) -> bool:
    """Set the points of a notebook's cells in place, and return whether any changed.

    Args:
        notebook: A source or a released notebook. The checksums, which cover the points, are kept valid.
        name: The notebook's name, without .ipynb.
        points: The points by notebook name and cell ID. Other cells stay as they are.
    """
    changed = False
    for cell in notebook.cells:
        wanted = points.get((name, name_of(cell)))
        if wanted is not None and wanted != cell.metadata.nbgrader.get("points"):
            cell.metadata.nbgrader.points, changed = wanted, True
            if "checksum" in cell.metadata.nbgrader:
                cell.metadata.nbgrader.checksum = compute_checksum(cell)
    return changed


def all_overrides(course: Course) -> dict[str, Overrides]:
    """Validate the whole setting, and return the overrides of each assignment that it names.

    Raises:
        CourseError: The setting is invalid.
    """
    return {lab: overrides_of(course, lab) for lab in point_table(course)}


def with_points(files: dict[str, bytes], course: Course) -> dict[str, bytes]:
    """Return the files of a student bundle with the course's points, in the notebooks and in the library.

    Raises:
        CourseError: The setting is invalid, or it gives one property different points in two assignments.
    """
    configured, result = all_overrides(course), dict(files)
    labs = [lab for lab in course.labs() if any(path.startswith(f"labs/{lab}/") for path in files)]
    overrides = {lab: configured.get(lab, Overrides()) for lab in labs}
    for lab in labs:
        if lab not in configured and _has_text_source(course, lab):
            continue
        # A generated notebook may still have an override that has since been removed, so the defaults are set too.
        points = {(cell.notebook, cell.grade_id): cell.points for cell in graded_cells(course, lab)}
        for name in course.notebook_names(lab):
            if (path := f"labs/{lab}/{name}.ipynb") in files:
                result[path] = _with_cell_points(files[path], name, points | overrides[lab].cells)
    if table := _library_table(course, overrides):
        result[BUNDLED_TABLE] = json.dumps(table, indent=1, sort_keys=True).encode() + b"\n"
    return result


def update_generated(course: Course, lab: str, folder: Path) -> None:
    """Give the course's points to the notebooks that `nbgrader generate_assignment` has written to a folder.

    A lab that is built from a text source keeps its defaults there, because its notebooks must match that source.
    """
    if _has_text_source(course, lab):
        return
    points = overrides_of(course, lab).cells
    for name in {name for name, _ in points}:
        if (path := folder / f"{name}.ipynb").is_file():
            mode = path.stat().st_mode
            path.chmod(mode | 0o200)  # nbgrader can be configured to make its output read-only.
            path.write_bytes(_with_cell_points(path.read_bytes(), name, points))
            path.chmod(mode)


def property_points(course: Course, lab: str) -> dict[str, int]:
    """Return the overrides of a lab's properties by title, preferring those of the lab's own assignment."""
    table = point_table(course)
    own = [name for name in course.labs() if short_name(name) == lab]
    return next(filter(None, (overrides_of(course, name).of_lab(lab) for name in own or table)), {})


def _has_text_source(course: Course, lab: str) -> bool:
    folders = (course.folder("source"), course.root / own_labs.SOLUTIONS, MATERIAL / "solutions")
    return any((folder / f"{lab.replace('-', '_')}.py").is_file() for folder in folders)


def _with_cell_points(content: bytes, name: str, points: Mapping[tuple[str, str], float]) -> bytes:
    try:
        notebook = parse_notebook(content)
    except ValueError, AttributeError, nbformat.ValidationError:
        return content  # The checks of the bundle report a damaged notebook, with the command that replaces it.
    return f"{nbformat.v4.writes(notebook)}\n".encode() if set_points(notebook, name, points) else content


def _library_table(course: Course, overrides: Mapping[str, Overrides]) -> dict[str, dict[str, int]]:
    """Return the overrides by lab and title. Students have one library, so all assignments must agree on them."""
    owners = {key: lab for lab, own in overrides.items() for key in own.properties}
    table: dict[str, dict[str, int]] = {}
    for (name, title), lab in owners.items():
        table.setdefault(name, {})[title] = overrides[lab].properties[name, title]
    if not table:
        return {}
    for lab, own in overrides.items():
        cells = [cell for cell in graded_cells(course, lab) if cell.check and short_name(cell.check.lab) in table]
        for prop in (prop for cell in cells for prop in cell.properties):
            if own.points_of(prop) != table[prop.lab].get(prop.title, prop.points):
                raise CourseError(
                    f"{owners[prop.lab, prop.title]} and {lab} both check {prop.display_name!r}, and students' "
                    f"reports can show only one value. Give it the same points for both in {SETTING}."
                )
    return table
