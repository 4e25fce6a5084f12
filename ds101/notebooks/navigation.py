"""The text that is generated from the course map: each notebook's first and last cell, and the course table."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Mapping

from nbformat import NotebookNode
from nbformat.v4 import new_markdown_cell

from ds101.course_map import Unit

COURSE_README = "course/README.md"
# Earlier releases kept the table in the top-level README, and an instructor's clone may still have it there.
TABLE_PAGES = (COURSE_README, "README.md")
EMPTY_TABLE = "<!-- course map -->\n<!-- end of course map -->\n"
README_TABLE = re.compile(r"(?<=<!-- course map -->\n).*?(?=<!-- end of course map -->)", re.S)


def add_navigation(notebook: NotebookNode, name: str, units: Mapping[str, Unit]) -> None:
    """Add the header and the "next" cell to a notebook, unless it is not in the map or has a title of its own."""
    unit = units.get(name.partition("-")[0])
    if unit is None or unit.name != name or _has_title(notebook):
        return
    first, last = (new_markdown_cell(text) for text in (_header(unit, units), _footer(unit, units)))  # type: ignore[no-untyped-call]
    notebook.cells = [first, *notebook.cells, last]


def with_course_table(readme: str, units: Mapping[str, Unit], path: str = "README.md") -> str:
    """Return a README with an up-to-date table between its two course map comments, if it has them.

    Args:
        readme: The text of the README.
        units: The chapters and labs to list.
        path: The README's path in the course, to which the links are relative.
    """
    rows = ["| Notebook | Title | Contents | Requires | Estimated time |", "|---|---|---|---|---|"]
    for unit in units.values():
        title = f"{unit.title} (advanced)" if unit.advanced else unit.title
        link = f"[{unit.short}]({_relative_path(unit, path)})"
        cells = (link, title, unit.topic, ", ".join(unit.prerequisites), unit.duration)
        rows.append("| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |")
    table = "\n" + "\n".join(rows) + "\n\n" if units else ""
    return README_TABLE.sub(lambda _: table, readme)


def _relative_path(target: Unit, page: str) -> str:
    return posixpath.relpath(f"/{target.path}", posixpath.dirname(f"/{page}"))


def _link(source: Unit, target: Unit, text: str) -> str:
    """Return a Markdown link from one unit's notebook to another's."""
    return f"[{text}]({_relative_path(target, source.path)})"


def _has_title(notebook: NotebookNode) -> bool:
    return any(cell.cell_type == "markdown" and cell.source.startswith("# ") for cell in notebook.cells[:1])


def _header(unit: Unit, units: Mapping[str, Unit]) -> str:
    prerequisites = ", ".join(_link(unit, units[short], units[short].label) for short in unit.prerequisites)
    objectives = "\n".join(f"- {objective}" for objective in unit.objectives)
    return (
        f"# {unit.short} · {unit.title}\n\n"
        f"*{'Advanced topic. ' if unit.advanced else ''}Estimated time: {unit.duration}. "
        f"Prerequisites: {prerequisites or 'basic Python'}.*\n\n"
        f"After this {'lab' if unit.is_lab else 'chapter'}, you will be able to:\n\n{objectives}"
    )


def _footer(unit: Unit, units: Mapping[str, Unit]) -> str:
    order = list(units.values())
    later = order[order.index(unit) + 1 :]
    paragraphs = ["## Next"]
    if labs := [lab for lab in later if lab.is_lab and unit.short in lab.prerequisites and not unit.is_lab]:
        paragraphs.append("This chapter prepares you for:")
        paragraphs.append("\n".join(f"- {_titled_link(unit, lab)} (about {lab.duration}): {lab.topic}" for lab in labs))
    if not later:
        return "\n\n".join([*paragraphs, "You have reached the end of the course."])
    following = later[0]
    recommendation = f"The next notebook in the recommended order is {_titled_link(unit, following)}."
    if unit.is_lab and not following.is_lab:
        # In a clone, `course` holds the chapters with their results, which would give away the predictions.
        copy = f"../../my-chapters/{following.name}.ipynb"
        recommendation += f" If you have a `my-chapters` folder, open [your own copy]({copy}) instead."
    elif not unit.is_lab and following.is_lab and (chapters := [other for other in later if not other.is_lab]):
        recommendation += f" If you are reading only the chapters, continue with {_titled_link(unit, chapters[0])}."
    return "\n\n".join([*paragraphs, recommendation])


def _titled_link(source: Unit, target: Unit) -> str:
    return _link(source, target, f"{target.label} · {target.title}")
