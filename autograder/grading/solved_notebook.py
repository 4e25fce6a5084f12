"""Print a lab's notebook as a student with the reference solution would submit it. `make sample` runs this."""

import re
import sys
from pathlib import Path

import nbformat
from nbformat import NotebookNode

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.source import Source, open_source
from autograder.grading.course import open_course

MARKER = re.compile(r"^.*(?:BEGIN|END) SOLUTION.*\n?", re.MULTILINE)


def solved_notebook(source: Source) -> NotebookNode:
    """Fill in the answer cells of the released notebook, and return it."""
    for cell in source.notebook.cells:
        if cell.metadata.get("nbgrader", {}).get("solution"):
            source.released_cells[name_of(cell)].source = MARKER.sub("", cell.source)
    return source.released


if __name__ == "__main__":
    with open_source(open_course(Path.cwd()), sys.argv[1]) as lab:
        sys.stdout.buffer.write(nbformat.writes(solved_notebook(lab)).encode())
