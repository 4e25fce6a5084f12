"""Helpers for the instructor's HTML pages: render a template, and read a class's graded notebooks."""

from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader

from autograder.grading.files.folders import replacing


def write_page(template: str, path: Path, **values: Any) -> Path:
    """Render a template to `path`, and return the path.

    Raises:
        FolderError: The file cannot be written.
    """
    environment = Environment(loader=FileSystemLoader(Path(__file__).parent), autoescape=True)
    page = environment.get_template(template).render(values)
    with replacing(path) as temporary:
        temporary.write_text(page, encoding="utf-8", errors="replace")
    return path
