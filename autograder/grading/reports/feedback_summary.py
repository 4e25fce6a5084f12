"""Name the tasks on a feedback page after the notebook's headings."""

import re
from collections import Counter
from dataclasses import dataclass
from html import unescape
from itertools import pairwise

from nbformat import NotebookNode

from autograder.grading.assignments.edits import name_of

LEAD = re.compile(r"^\*\*(\d+\. [^*\n]{1,80}?)\.?\*\*", re.MULTILINE)  # as in "**2. No reply.** Suppose that"
HEADING = re.compile(r"^(#{1,6})[ \t]+(.{1,200})$", re.MULTILINE)
NUMBERED = re.compile(r"(task|question|problem|exercise|q)\W*\d", re.IGNORECASE)
CODE_BLOCK = re.compile(r"^```.*?^```", re.DOTALL | re.MULTILINE)


@dataclass(frozen=True, eq=False)
class Heading:
    """A Markdown heading. Two headings with the same text are different, because they begin different sections."""

    level: int
    text: str


Outline = tuple[Heading, ...]  # the headings of the sections that contain a cell, outermost first


def task_titles(notebook: NotebookNode) -> dict[str, str]:
    """Return a title for each of nbgrader's cells, by its ID.

    The title is the heading of the cell's task. If several cells with points share it, a bold lead or the ID is added.
    """
    outlines, graded = _outlines(notebook)
    distinguishing = _distinguishing_headings([outlines[name] for name in graded])
    headings = {name: _task_heading(outline, distinguishing) for name, outline in outlines.items()}
    counts = Counter(headings[name] for name in graded)
    leads = {name_of(cell): LEAD.findall(above.source) for above, cell in pairwise(notebook.cells)}
    titles = {}
    for name, heading in headings.items():
        detail = name.removeprefix(f"{heading.casefold()}-")  # as in reflection-limit, under "Reflection"
        detail = (leads.get(name) or [detail])[-1].replace("`", "")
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
