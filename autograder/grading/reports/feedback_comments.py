"""Show a grader's comment in the feedback as the grader meant it.

The grading page shows a comment as plain text, so the student gets plain text too. A comment from formgrader is
Markdown, as in any nbgrader course.
"""

from __future__ import annotations

from html import escape
from typing import Any

from nbformat import NotebookNode
from nbgrader.preprocessors import NbGraderPreprocessor
from sqlalchemy import create_engine, inspect
from sqlalchemy.orm import Session

from autograder.grading.gradebook.database import IMPORTED_GRADES
from autograder.grading.gradebook.grader_records import questions_with_imported_comments
from autograder.notebooks.sanitize import escape_unknown_tags

# These would end the block of HTML, or start a formula in it.
ENTITIES = {ord(character): f"&#{ord(character)};" for character in "\n$\\"}
FORMATTED = "ds101_comments_formatted"  # Both `ds101 feedback` and the exporter add this preprocessor.


class CommentFormatter(NbGraderPreprocessor):
    """A preprocessor that prepares the comments for the feedback's template, which renders them as Markdown."""

    def preprocess(self, nb: NotebookNode, resources: Any) -> tuple[NotebookNode, Any]:
        commented = [cell.metadata.nbgrader for cell in nb.cells if cell.metadata.get("nbgrader", {}).get("comment")]
        if commented and not nb.metadata.get(FORMATTED):
            nb.metadata[FORMATTED] = True
            from_page = _questions_from_page(resources["nbgrader"])
            for settings in commented:
                convert = _as_plain_text if settings.grade_id in from_page else escape_unknown_tags
                settings.comment = convert(settings.comment)
        return nb, resources


def _as_plain_text(comment: str) -> str:
    text = escape(comment.replace("\r\n", "\n"), quote=False).translate(ENTITIES)
    return f'<div style="white-space: pre-wrap">{text}</div>'


def _questions_from_page(names: dict[str, str]) -> set[str]:
    engine = create_engine(names["db_url"])
    try:
        if not inspect(engine).has_table(IMPORTED_GRADES.name):  # Only nbgrader's own commands have used this course.
            return set()
        with Session(engine) as session:
            return questions_with_imported_comments(session, names["assignment"], names["student"], names["notebook"])
    finally:
        engine.dispose()
