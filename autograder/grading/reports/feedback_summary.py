"""Name the tasks in the summary of a feedback page, where nbgrader writes only "Test cell" or "Comment"."""

from __future__ import annotations

import re
from collections import Counter
from html import escape, unescape
from typing import Any

from nbconvert.exporters import HTMLExporter
from nbformat import NotebookNode

from autograder.grading.reports.feedback_comments import CommentFormatter

SUMMARY = re.compile(r'<div id="toc">.*?</div>', re.DOTALL)
LINK = re.compile(r'<a href="#(?P<target>[^"]*)">(?P<kind>[^<]*)</a>')
HEADING = re.compile(r"^#{1,6}[ \t]+(.{1,200})$", re.MULTILINE)
CODE_BLOCK = re.compile(r"^```.*?^```", re.DOTALL | re.MULTILINE)


class FeedbackExporter(HTMLExporter):
    """An exporter that changes the summary after rendering, because nbgrader's template has no block for it."""

    _formats_comments = False

    def from_notebook_node(  # type: ignore[override]
        self, nb: NotebookNode, resources: dict[str, Any] | None = None, **kwargs: Any
    ) -> tuple[str, dict[str, Any]]:
        if not self._formats_comments:  # It must follow the preprocessor with which nbgrader adds the comments.
            self.register_preprocessor(CommentFormatter, enabled=True)
            self._formats_comments = True
        titles = task_titles(nb)
        page, resources = super().from_notebook_node(nb, resources, **kwargs)

        def named_link(link: re.Match[str]) -> str:
            is_comment = link["kind"] == "Comment"
            name = link["target"].removeprefix("comment-") if is_comment else link["target"]
            title = escape(titles.get(name, name))
            return f'<a href="#{link["target"]}">{"Comment on " if is_comment else ""}{title}</a>'

        return SUMMARY.sub(lambda summary: LINK.sub(named_link, summary[0]), page, count=1), resources


def task_titles(notebook: NotebookNode) -> dict[str, str]:
    """Return a title for each of nbgrader's cells, by its ID.

    The title is the heading above the cell. The ID is added if several cells with points share that heading.
    """
    heading, headings, graded = "", {}, Counter[str]()
    for cell in notebook.cells:
        settings = cell.metadata.get("nbgrader", {})
        if cell.cell_type == "markdown" and not settings.get("solution"):
            own_headings = HEADING.findall(CODE_BLOCK.sub("", cell.source))
            heading = unescape(own_headings[-1]).replace("`", "").strip("#* \t") if own_headings else heading
        if name := settings.get("grade_id"):
            headings[name] = heading
            graded[heading] += bool(settings.get("grade") or settings.get("task"))
    titles = {}
    for name, heading in headings.items():
        detail = name.removeprefix(f"{heading.casefold()}-")  # as in reflection-limit, under "Reflection"
        titles[name] = f"{heading}: {detail}" if heading and graded[heading] > 1 else heading or name
    return titles
