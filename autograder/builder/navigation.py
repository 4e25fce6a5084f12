"""The text that is generated from the course map: each notebook's first and last cell, the paths and the tables."""

import posixpath
import re
from collections.abc import Mapping, Sequence
from typing import Any

from nbformat import NotebookNode
from nbformat.v4 import new_markdown_cell

from autograder.builder.afternoon import with_notes
from ds101.build_metadata import GENERATED_KEY, Generated, generated_in
from ds101.course_map import Unit, afternoon_duration, range_of_hours, total_hours, weekend_path

COURSE_README = "course/README.md"
LABS_README = "labs/README.md"
# Earlier releases kept the table in the top-level README, and an instructor's clone may still have it there.
# The student guide, which becomes a bundle's README, has only the paths.
TABLE_PAGES = (COURSE_README, LABS_README, "README.md", "docs/students.md")
EMPTY_TABLE = "<!-- course map -->\n<!-- end of course map -->\n"
README_TABLE = re.compile(r"(?<=<!-- course map -->\n).*?(?=<!-- end of course map -->)", re.S)
PATHS = re.compile(r"(?<=<!-- course paths -->\n).*?(?=<!-- end of course paths -->)", re.S)
END_OF_COURSE = "You have reached the end of the course."
OPTIONAL = "Optional. "
OPTIONAL_LAB = "Optional unless it has a due date. "  # On a hub, labs reach students without `ds101 release`.
GLOSSARY_LINK = " Look up terms in the [glossary](glossary.md)."
LAST_HINT = re.compile(r"<summary>Hint 3\b.*?(?=\s*</details>)", re.S)
STILL_STUCK = (
    "\n\n**Still stuck?** Print your variables, run the check again, and find the first event on its card that you did "
    'not expect. "Studying alone" in the student guide says what to try after that.'
)


def add_navigation(notebook: NotebookNode, name: str, units: Mapping[str, Unit]) -> None:
    """Add the header, the notes and the "next" cell to a notebook, unless it is not in the map or has its own title."""
    unit = units.get(name.partition("-")[0])
    if unit is None or unit.name != name or _has_title(notebook):
        return
    for cell in notebook.cells:
        if cell.cell_type == "markdown":
            cell.source, hints = LAST_HINT.subn(lambda hint: hint[0] + STILL_STUCK, with_paths(cell.source, units))
            if hints:
                cell.metadata[GENERATED_KEY] = Generated(guidance=[STILL_STUCK])
    last = new_markdown_cell(footer(unit, units), metadata={GENERATED_KEY: Generated(is_footer=True)})
    notebook.cells = with_notes([_header(unit, units), *notebook.cells, last], unit, units)


def without_guidance(cell: Mapping[str, Any]) -> str:
    """Return a cell's text without the generated advice and estimates, which an upgrade may change."""
    record = generated_in(cell)
    text = PATHS.sub("", "".join(cell["source"]))
    for passage in (*record.get("guidance", ()), record.get("afternoon", "")):
        text = text.replace(passage, "")
    return text


def with_paths(text: str, units: Mapping[str, Unit]) -> str:
    """Return a text that offers the paths between its two course paths comments, or nothing if there is only one."""
    paths = []
    if afternoon := [unit for unit in units.values() if unit.afternoon]:
        paths.append(
            f"- **The afternoon path** ({afternoon_duration(units)}) teaches the essentials "
            f"in sections of chapters {_ranges(afternoon)}.\n"
        )
    weekend = weekend_path(units)
    if 0 < len(weekend) < len(units):
        paths.append(
            f"- **The weekend path** (about {range_of_hours(weekend)} hours) teaches the fundamentals "
            f"in chapters {_ranges(weekend)}.\n"
        )
    offer = ""
    if paths:
        labs = sum(unit.is_lab for unit in units.values())
        offer = (
            f"\nThere are {'two' if len(paths) == 1 else 'three'} paths through the course, "
            f"and each chapter says where yours continues:\n\n{''.join(paths)}"
            f"- **The full course** (about {total_hours(units.values())} hours) has all {len(units) - labs} chapters"
            f"{' and adds labs in which you build the protocols yourself' if labs else ''}.\n\n"
        )
    return PATHS.sub(lambda _: offer, text)


def with_course_table(readme: str, units: Mapping[str, Unit], path: str = "README.md") -> str:
    """Return a README with up-to-date paths and an up-to-date table, if it has the comments that mark their places.

    Args:
        readme: The text of the README.
        units: The chapters and labs to list.
        path: The README's path in the course, to which the links are relative. The table in `labs/` has only labs.
    """
    weekend = weekend_path(units)
    rows = ["| Notebook | Title | Contents | Requires | Estimated time |", "|---|---|---|---|---|"]
    for unit in units.values():
        if path == LABS_README and not unit.is_lab:
            continue
        marks = {
            "afternoon path": bool(unit.afternoon),
            "weekend path": unit in weekend,
            "advanced": unit.advanced,
            "optional": unit.optional,
        }
        note = ", ".join(mark for mark, applies in marks.items() if applies)
        title = f"{unit.title} ({note})" if note else unit.title
        link = f"[{unit.short}]({_relative_path(unit, path)})"
        cells = (link, title, unit.topic, ", ".join(unit.prerequisites), unit.duration)
        rows.append("| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |")
    table = "\n" + "\n".join(rows) + "\n\n" if units else ""
    return README_TABLE.sub(lambda _: table, with_paths(readme, units))


def footer(unit: Unit, units: Mapping[str, Unit]) -> str:
    """Return the text of a notebook's last cell, which says where each path continues."""
    later = _after(unit, list(units.values()))
    paragraphs = ["## Next"]
    if labs := [lab for lab in later if lab.is_lab and unit.short in lab.prerequisites and not unit.is_lab]:
        paragraphs.append("This chapter prepares you for:")
        paragraphs.append("\n".join(f"- {_titled_link(unit, lab)} ({_effort(lab)}): {lab.topic}" for lab in labs))

    weekend = weekend_path(units)
    if unit in weekend[-1:]:
        paragraphs.append(_end_of_weekend(unit, units))
    if not later:
        return "\n\n".join([*paragraphs, END_OF_COURSE])

    later_in_weekend = _after(unit, weekend)
    if later_in_weekend[:1] == later[:1]:
        link = _titled_link(unit, later[0])
        return "\n\n".join([*paragraphs, f"The **weekend path** and the **full course** both continue with {link}."])
    if later_in_weekend:
        paragraphs.append(f"The **weekend path** continues with {_titled_link(unit, later_in_weekend[0])}.")
    return "\n\n".join([*paragraphs, _full_course(unit, later, already_linked=later_in_weekend[:1])])


def _end_of_weekend(unit: Unit, units: Mapping[str, Unit]) -> str:
    """Say that the weekend path is over, and point to the first chapter and the first lab that it left out."""
    skipped = [other for other in units.values() if not other.weekend]
    sentences = ["**The weekend path ends here.** Congratulations!"]
    if chapter := next((other for other in skipped if not other.is_lab), None):
        sentences.append(f"To learn more, read {_titled_link(unit, chapter)}.")
    if lab := next((other for other in skipped if other.is_lab), None):
        sentences.append(f"To build protocols yourself, start the labs with {_titled_link(unit, lab)}.")
    return " ".join(sentences)


def _full_course(unit: Unit, later: Sequence[Unit], already_linked: Sequence[Unit]) -> str:
    following = later[0]
    note = ", which is optional" if following.optional else ""
    text = f"The **full course** continues with {_titled_link(unit, following)}{note}."
    chapter = next((other for other in later if not other.is_lab), None)
    if not unit.is_lab and chapter and chapter not in (following, *already_linked):
        text += f" If you are skipping the labs, its next chapter is {_titled_link(unit, chapter)}."
    return text


def _after(unit: Unit, path: Sequence[Unit]) -> Sequence[Unit]:
    return path[path.index(unit) + 1 :] if unit in path else []


def _effort(unit: Unit) -> str:
    return f"{'optional, ' if unit.optional else ''}about {unit.duration}"


def _ranges(units: Sequence[Unit]) -> str:
    """List the short names of units, with consecutive chapters as a range, as in `00 to 07 and 09 to 11`."""
    runs: list[list[str]] = []
    for unit in units:
        if runs and not unit.is_lab and runs[-1][-1] == f"{int(unit.short) - 1:02}":
            runs[-1].append(unit.short)
        else:
            runs.append([unit.short])
    *others, last = (run[0] if len(run) == 1 else f"{run[0]} to {run[-1]}" for run in runs)
    return f"{', '.join(others)} and {last}" if others else last


def _relative_path(target: Unit, page: str) -> str:
    return posixpath.relpath(f"/{target.path}", posixpath.dirname(f"/{page}"))


def _link(source: Unit, target: Unit, text: str) -> str:
    """Return a Markdown link from one unit's notebook to another's."""
    return f"[{text}]({_relative_path(target, source.path)})"


def _has_title(notebook: NotebookNode) -> bool:
    return any(cell.cell_type == "markdown" and cell.source.startswith("# ") for cell in notebook.cells[:1])


def _header(unit: Unit, units: Mapping[str, Unit]) -> NotebookNode:
    required = [units[short] for short in unit.prerequisites]
    prerequisites = ", ".join(
        _titled_link(unit, other) if other.is_lab else _link(unit, other, other.label) for other in required
    )
    advanced = "Advanced topic. " if unit.advanced else ""
    optional = (OPTIONAL_LAB if unit.is_lab else OPTIONAL) if unit.optional else ""
    estimate = f"Estimated time: {unit.duration}"
    objectives = "\n".join(f"- {objective}" for objective in unit.objectives)
    text = (
        f"# {unit.short} · {unit.title}\n\n"
        f"*{advanced}{optional}{estimate}. "
        f"Prerequisites: {prerequisites or 'basic Python'}.*{'' if unit.is_lab else GLOSSARY_LINK}\n\n"
        f"After this {'lab' if unit.is_lab else 'chapter'}, you will be able to:\n\n{objectives}"
    )
    record = Generated(unit=unit.short, optional=optional, guidance=[estimate, GLOSSARY_LINK])
    header: NotebookNode = new_markdown_cell(text, metadata={GENERATED_KEY: record})
    return header


def _titled_link(source: Unit, target: Unit) -> str:
    return _link(source, target, f"{target.label} · {target.title}")
