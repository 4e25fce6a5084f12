"""Recognize the notebook of another lab, which a student has submitted by mistake.

A notebook with any sign of work on the right lab is graded as usual, whichever file the student started from.
"""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress

from nbformat import NotebookNode

from autograder.grading.assignments.edits import collapse_whitespace
from autograder.grading.assignments.source import Source
from autograder.grading.course import short_name
from autograder.grading.submissions.notebook_matching import features_of
from autograder.judge.interruptions import global_names
from autograder.notebooks.parse import UnreadableNotebook, read_notebook
from ds101.errors import Mistake
from ds101.labs.specification import find_lab

CHECKED_LAB = re.compile(r"""^check\(\s*["'](lab[0-9]{2})\b""", re.MULTILINE)
COURSE_IMPORT = re.compile(r"^from ds101\S* import (?:\([^()]*\)|.*)", re.MULTILINE)


class OtherLab(UnreadableNotebook):
    """A notebook belongs to another lab."""


def refuse_other_lab(notebook: NotebookNode, source: Source) -> None:
    """Raise `OtherLab` if a submitted notebook clearly belongs to another lab."""
    code = [cell.source for cell in notebook.cells if cell.cell_type == "code"]
    checked = {lab for text in code for lab in CHECKED_LAB.findall(text)}
    expected = {lab for cell in source.released.cells for lab in CHECKED_LAB.findall(cell.source)}
    graded = {collapse_whitespace(source.released_cells[question.grade_id].source) for question in source.questions}
    if checked & expected or (any(graded) and graded <= set(map(collapse_whitespace, code))):
        return
    features = features_of(source.released)
    if checked and 2 * len(features & features_of(notebook)) > len(features):
        return  # The student only added a check of another lab.
    asked = {part for check in source.checks for part in check.parts}
    tasks = (cell for cell in source.notebook.cells if cell.metadata.get("nbgrader", {}).get("solution"))
    asked |= _defined(tasks) if source.tests else set()
    solved, own = asked & _defined(notebook.cells), short_name(source.lab)
    candidates = _checked_labs(checked) if checked else _similar_labs(notebook, source)
    for lab, names in candidates:
        if solved <= names and lab != own:  # Two labs can ask for the same name, such as Server.
            raise OtherLab(f"This is {lab}'s notebook. The notebook for {own} needs to be submitted instead.")


def _checked_labs(labs: set[str]) -> Iterator[tuple[str, set[str]]]:
    """Yield each lab with its parts. This needs no other notebook, so it also works on Gradescope."""
    for lab in sorted(labs):
        parts = set()
        with suppress(Mistake):  # The course may not have this lab.
            parts = set(find_lab(lab).parts)
        yield lab, parts


def _similar_labs(notebook: NotebookNode, source: Source) -> Iterator[tuple[str, set[str]]]:
    """Yield each lab that the notebook matches wherever it differs from the right one, with the names it defines."""
    submitted, own = features_of(notebook), features_of(source.released)
    if submitted <= own:
        return
    for path in sorted(source.course.folder("source").glob("[!.]*/[!.]*.ipynb")):
        try:
            other = read_notebook(path.read_bytes())
        except OSError, UnreadableNotebook:
            continue
        # Students receive another text for a cell that has a solution or a hidden test.
        features = {(kind, text) for kind, text in features_of(other) if "BEGIN " not in text}
        distinctive = features - own
        if 2 * len(submitted & distinctive) >= len(distinctive) > 0 and not submitted & (own - features):
            yield short_name(path.parent.name), _defined(other.cells)


def _defined(cells: Iterable[NotebookNode]) -> set[str]:
    """Return the global names that these cells bind. One lab may import from ds101 a name that another asks for."""
    code = (COURSE_IMPORT.sub("", cell.source) for cell in cells if cell.cell_type == "code")
    return {name for text in code for name in global_names(text)[0]}
