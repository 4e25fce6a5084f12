"""Helpers for the instructor's HTML pages: render a template, and read a class's graded notebooks."""

from __future__ import annotations

from collections.abc import Iterator
from glob import escape
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader
from nbformat import NotebookNode

from autograder.grading.course import Course, CourseError
from autograder.notebooks.parse import read_job, without_outputs


def write_page(template: str, path: Path, **values: Any) -> Path:
    """Render a template to `path`, and return the path.

    Raises:
        CourseError: The file cannot be written.
    """
    environment = Environment(loader=FileSystemLoader(Path(__file__).parent), autoescape=True)
    try:
        path.write_text(environment.get_template(template).render(values), encoding="utf-8", errors="replace")
    except OSError as error:
        raise CourseError(f"Cannot write {path} ({error.strerror}). Choose another file with --output.") from error
    return path


def graded_notebooks(course: Course, lab: str, name: str) -> Iterator[tuple[str, NotebookNode]]:
    """Yield each student's graded notebook of this name, without outputs. An unreadable notebook has no cells."""
    for path in sorted(course.folder("autograded").glob("*/" + escape(f"{lab}/{name}.ipynb"))):
        try:
            content = without_outputs(path.read_bytes())
        except OSError:
            content = b""
        yield path.parents[1].name, read_job(content)[0]
