"""Reading the notebooks in autograded/."""

from collections.abc import Iterator
from glob import escape

from nbformat import NotebookNode

from autograder.grading.course import Course
from autograder.notebooks.parse import read_job, without_outputs


def graded_notebooks(course: Course, lab: str, name: str) -> Iterator[tuple[str, NotebookNode]]:
    """Yield each student's graded notebook of this name, without outputs. An unreadable notebook has no cells."""
    for path in sorted(course.folder("autograded").glob("*/" + escape(f"{lab}/{name}.ipynb"))):
        try:
            content = without_outputs(path.read_bytes())
        except OSError:
            content = b""
        yield path.parents[1].name, read_job(content)[0]
