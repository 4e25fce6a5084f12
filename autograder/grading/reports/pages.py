"""Render the templates of the HTML pages."""

from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader

from autograder.grading.files.folders import replacing

TEMPLATES = Environment(loader=FileSystemLoader(Path(__file__).parent), autoescape=True)


def write_page(template: str, path: Path, **values: Any) -> Path:
    """Render a template to `path`, and return the path.

    Raises:
        FolderError: The file cannot be written.
    """
    page = TEMPLATES.get_template(template).render(values)
    with replacing(path) as temporary:
        temporary.write_text(page, encoding="utf-8", errors="replace")
    return path
