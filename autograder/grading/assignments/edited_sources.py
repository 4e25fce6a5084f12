"""Find the text sources that have been edited since their notebooks were built."""

import json
import os
import re
import shutil
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from autograder.grading.assignments.release_checks import lab_text_sources
from autograder.grading.assignments.selection import Selection
from autograder.grading.course import Course
from autograder.installation import MATERIAL
from ds101.build_metadata import generated_in
from ds101.course_map import FILE as MAP_FILE
from ds101.errors import Ds101Error
from ds101.student_copy.stored_notebooks import without_stored_guidance
lazy from autograder.builder import Source, sources
lazy from autograder.builder.afternoon import is_note
lazy from autograder.builder.convert import convert
lazy from autograder.builder.navigation import without_guidance

OBJECTIVES = re.compile(r"After this chapter, you will be able to:\n(?:\n- .*)*")
GLOSSARY_ENTRY = re.compile(r"^- \*\*.+?\*\*: .*\n?", re.M)


def edited_sources(tree: Path, root: Path, selection: Selection) -> Iterator[str]:
    """Yield a message for each released chapter or lab whose notebook lacks the changes to its text source.

    Args:
        tree: The folder with all of the course's material.
        root: The course's own folder. Only its sources can have been edited.
        selection: What is being released.
    """
    for source in sources(tree):
        is_withheld = source.name in selection.withheld_chapters | selection.withheld_labs
        if not is_withheld and (problem := _unbuilt(source, tree, root)):
            yield problem


def unbuilt_edit(course: Course, lab: str) -> str:
    """Return a message if a lab's notebook lacks changes to the code or the points in its text source."""
    root = course.root
    own = [] if course.is_ordinary else [source for source in sources(root) if source.is_lab and source.name == lab]
    try:
        return _unbuilt(own[-1], root, root, ignore_prose=True) if own else ""
    except Ds101Error as error:
        return str(error)


def _unbuilt(source: Source, tree: Path, root: Path, *, ignore_prose: bool = False) -> str:
    text, notebook = source.text.relative_to(tree), source.notebook.relative_to(tree)
    if not (root / text).is_file():
        return ""
    rebuild = f"Run `ds101 notebooks {source.name}`."
    if not source.notebook.is_file():
        return "" if source.is_lab else f"{text} has not been built. {rebuild}"  # `release_problems` reports the labs.
    # A lab's notebook may have been edited in formgrader, and a clone's chapter in JupyterLab.
    may_be_ahead = source.is_lab or tree == root
    if may_be_ahead and source.notebook.stat().st_mtime > source.text.stat().st_mtime:
        return ""
    with with_all_lab_sources(tree, root):
        difference = _difference(source, has_own_map=(root / MAP_FILE).is_file(), ignore_prose=ignore_prose)
    return difference and f"{notebook} does not match {text} ({difference}). {rebuild}"


@contextmanager
def with_all_lab_sources(tree: Path, root: Path) -> Iterator[None]:
    """Add the text sources that a merged course lacks because their labs were edited in formgrader.

    The glossary links to the labs that introduce its terms, and it finds them by their text sources.
    """
    originals = MATERIAL.glob("solutions/lab[0-4][0-9]_*.py") if tree != root else ()
    present = {name[:5] for name in lab_text_sources(tree)}
    with ExitStack() as cleanup:
        for path in originals:
            if path.name[:5] not in present:
                cleanup.callback(os.unlink, shutil.copyfile(path, tree / "solutions" / path.name))
        yield


def _difference(source: Source, *, has_own_map: bool, ignore_prose: bool) -> str:
    try:
        converted = convert(source.text).cells
        expected = [without_guidance(cell) for cell in converted if not is_note(cell)]
    except Ds101Error:
        raise
    except Exception as error:  # Jupytext's parsers have no common exception.
        return f"the source cannot be read: {error}"
    try:
        built = json.loads(source.notebook.read_bytes())["cells"]
        actual = [without_guidance(cell) for cell in built if not is_note(cell)]
        if not any(map(generated_in, built)):
            actual, expected = ([without_stored_guidance(text) for text in cells] for cells in (actual, expected))
        if not _points(converted) <= _points(built):  # The build adds the points of the check cells.
            return "their points differ"
        if ignore_prose:
            return "" if _code(built) == _code(converted) else "their code or graded cells differ"
    except ValueError, LookupError, TypeError, AttributeError:
        return "the notebook is damaged"
    if b"```{glossary}" in source.text.read_bytes():  # An upgrade adds terms, which is not an edit of this source.
        actual, expected = ([GLOSSARY_ENTRY.sub("", text) for text in cells] for cells in (actual, expected))
    if not has_own_map:  # An upgrade also changes the objectives in the built-in map.
        actual, expected = ([OBJECTIVES.sub("", text) for text in cells] for cells in (actual, expected))
    if not source.is_lab:  # A note splits a cell that is whole in a chapter that was built with another map.
        actual, expected = (re.split(r"\n+", "\n".join(cells)) for cells in (actual, expected))
    return "" if actual == expected else "their cells differ"


def _code(cells: list[Any]) -> list[tuple[str, str]]:
    """Return the nbgrader ID and the code of each cell that has either."""
    named = ((cell["metadata"].get("nbgrader", {}).get("grade_id", ""), cell) for cell in cells)
    contents = ((name, "".join(cell["source"]) if cell["cell_type"] == "code" else "") for name, cell in named)
    return [content for content in contents if any(content)]


def _points(cells: list[Any]) -> set[tuple[str, float]]:
    settings = (cell["metadata"].get("nbgrader", {}) for cell in cells)
    return {(cell.get("grade_id"), cell["points"]) for cell in settings if "points" in cell}
