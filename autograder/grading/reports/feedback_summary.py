"""Name the tasks in the summary of a feedback page, where nbgrader writes only "Test cell" or "Comment"."""

import re
from collections import Counter
from dataclasses import dataclass
from html import escape, unescape
from typing import Any

from nbconvert.exporters import HTMLExporter
from nbformat import NotebookNode

SUMMARY = re.compile(r'<div id="toc">.*?</div>', re.DOTALL)
LINK = re.compile(r'<a href="#(?P<target>[^"]*)">(?P<kind>[^<]*)</a>')
HEADING = re.compile(r"^(#{1,6})[ \t]+(.{1,200})$", re.MULTILINE)
NUMBERED = re.compile(r"(task|question|problem|exercise|q)\W*\d", re.IGNORECASE)
CODE_BLOCK = re.compile(r"^```.*?^```", re.DOTALL | re.MULTILINE)


class FeedbackExporter(HTMLExporter):
    """An exporter that changes the summary after rendering, because nbgrader's template has no block for it."""

    def from_notebook_node(  # type: ignore[override]
        self, nb: NotebookNode, resources: dict[str, Any] | None = None, **kwargs: Any
    ) -> tuple[str, dict[str, Any]]:
        titles = task_titles(nb)
        page, resources = super().from_notebook_node(nb, resources, **kwargs)

        def named_link(link: re.Match[str]) -> str:
            is_comment = link["kind"] == "Comment"
            name = link["target"].removeprefix("comment-") if is_comment else link["target"]
            title = escape(titles.get(name, name))
            return f'<a href="#{link["target"]}">{"Comment on " if is_comment else ""}{title}</a>'

        return SUMMARY.sub(lambda summary: LINK.sub(named_link, summary[0]), page, count=1), resources


@dataclass(frozen=True, eq=False)
class Heading:
    """A Markdown heading. Two headings with the same text are different, because they begin different sections."""

    level: int
    text: str


Outline = tuple[Heading, ...]  # the headings of the sections that contain a cell, outermost first


def task_titles(notebook: NotebookNode) -> dict[str, str]:
    """Return a title for each of nbgrader's cells, by its ID.

    The title is the heading of the cell's task. The ID is added if several cells with points share that heading.
    """
    outlines, graded = _outlines(notebook)
    distinguishing = _distinguishing_headings([outlines[name] for name in graded])
    headings = {name: _task_heading(outline, distinguishing) for name, outline in outlines.items()}
    counts = Counter(headings[name] for name in graded)
    titles = {}
    for name, heading in headings.items():
        detail = name.removeprefix(f"{heading.casefold()}-")  # as in reflection-limit, under "Reflection"
        titles[name] = f"{heading}: {detail}" if heading and counts[heading] > 1 else heading or name
    return titles


def _outlines(notebook: NotebookNode) -> tuple[dict[str, Outline], list[str]]:
    """Return the outline of each of nbgrader's cells by its ID, and the IDs of the cells with points."""
    outline: Outline = ()
    outlines, graded = {}, []
    for cell in notebook.cells:
        settings = cell.metadata.get("nbgrader", {})
        if cell.cell_type == "markdown" and not settings.get("solution"):
            for marker, text in HEADING.findall(CODE_BLOCK.sub("", cell.source)):
                heading = Heading(len(marker), unescape(text).replace("`", "").strip("#* \t"))
                outline = (*(outer for outer in outline if outer.level < heading.level), heading)
        if name := settings.get("grade_id"):
            outlines[name] = outline
            if settings.get("grade") or settings.get("task"):
                graded.append(name)
    return outlines, graded


def _distinguishing_headings(graded: list[Outline]) -> set[Heading]:
    """Return the headings whose section has some, but not all, of the graded cells in the section around it."""
    counts = Counter(heading for outline in graded for heading in outline)
    distinguishing = set()
    for outline in graded:
        outer_count = len(graded)
        for heading in outline:
            if counts[heading] < outer_count:
                distinguishing.add(heading)
            outer_count = counts[heading]
    return distinguishing


def _task_heading(outline: Outline, distinguishing: set[Heading]) -> str:
    """Choose the heading that names a cell's task.

    No fixed level works: a lab has "### What to write" within a task, and other courses use ### for their questions.
    """
    if len(outline) > 1 and outline[0].level == 1 and outline[0] not in distinguishing:
        outline = outline[1:]  # This is the title of the notebook.
    if numbered := [heading for heading in outline if NUMBERED.match(heading.text)]:
        task = numbered[-1]
        parts = [heading for heading in outline if heading.level > task.level and heading in distinguishing]
        return ": ".join(heading.text for heading in (task, *parts))
    task_levels = {heading.level for heading in distinguishing}
    candidates = [heading for heading in outline if heading.level in task_levels] or outline[:1]
    return candidates[-1].text if candidates else ""
