"""Make the course map, the READMEs, the glossary and the links of a bundle match its chapters and labs."""

import json
import posixpath
import re
from collections.abc import Container, Mapping
from dataclasses import asdict, replace
from pathlib import Path
from urllib.parse import quote, unquote

import msgspec
import nbformat
from nbformat import NotebookNode

from autograder.grading.assignments.bundle_contents import LINKED_PAGES
from autograder.grading.assignments.edits import is_pristine, name_of
from autograder.grading.assignments.selection import Selection
from autograder.grading.course import CourseError
from autograder.grading.parsing.spreadsheet import decode_text
from ds101.build_metadata import generated_in
from ds101.course_map import FILE as MAP_FILE
from ds101.course_map import GLOSSARY_PAGE, Unit, course_map, weekend_path
from ds101.student_copy.stored_notebooks import looks_like_footer, optional_notice
lazy from autograder.builder.afternoon import with_notes
lazy from autograder.builder.convert import name_cells
lazy from autograder.builder.glossary import with_glossary
lazy from autograder.builder.navigation import (
    COURSE_README,
    EMPTY_TABLE,
    END_OF_COURSE,
    README_TABLE,
    TABLE_PAGES,
    footer,
    with_course_table,
    with_paths,
)

LINK = re.compile(r"(?<!!)\[([^\[\]]*)\]\(([^)\s#]+)(?:#[^)\s]*)?\)")
NOTEBOOK = re.compile(r"(?:course|labs/[^/]+)/[^/]+\.ipynb")
# Students keep the notebooks that they have run, so this must still be true after the next release.
END_OF_RELEASE = (
    "When this notebook was released, it was the last one in the recommended order. "
    "The course's `README.md` lists the chapters and labs that you have now."
)


def with_navigation(
    root: Path, files: Mapping[str, bytes], selection: Selection, due: Container[str] = ()
) -> dict[str, bytes]:
    """Return the files of a bundle, changed so that nothing leads to a notebook that it lacks.

    The labs whose short names are in `due` have a deadline, so they are no longer called optional.

    Raises:
        CourseError: A notebook cannot be read.
        NotebookError: The course map is invalid.
    """
    all_units = course_map(root)
    all_units |= {short: replace(unit, optional=False) for short, unit in all_units.items() if short in due}
    units = _released_units(all_units, selection)
    readmes = _readmes(files, units)
    changed = {**files, **readmes}
    if GLOSSARY_PAGE in files:
        changed[GLOSSARY_PAGE] = with_glossary(_decode(files[GLOSSARY_PAGE]), root / "course").encode()
    # An instructor's map can differ from the one with which the built-in notebooks were built, so even a complete
    # bundle may need other links.
    for name in filter(NOTEBOOK.fullmatch, files):
        changed[name] = _notebook(name, files[name], units, _footer(name, all_units, units), selection)
    if not selection.is_partial:
        return changed
    if "README.md" in files:
        changed["README.md"] = _with_contents(_decode(readmes["README.md"]), files).encode()
    if MAP_FILE in files:
        changed[MAP_FILE] = _map_text(units).encode()
    for name in files:
        if name in (*readmes, GLOSSARY_PAGE, *LINKED_PAGES):
            changed[name] = _without_dangling_links(_decode(changed[name]), name, selection).encode()
    return changed


def _readmes(files: Mapping[str, bytes], units: Mapping[str, Unit]) -> dict[str, bytes]:
    """Return the bundle's READMEs, with a course table that lists these units."""
    pages = {name: _decode(files[name]).replace("\r\n", "\n") for name in TABLE_PAGES if name in files}
    # An instructor's own course/README.md replaces ours, but students still need the table.
    if COURSE_README in pages and not README_TABLE.search(pages[COURSE_README]):
        pages[COURSE_README] += f"\n\n{EMPTY_TABLE}"
    return {name: with_course_table(text, units, name).encode() for name, text in pages.items()}


def _decode(page: bytes) -> str:
    """Decode a page as an instructor saved it. The bundle gets it in UTF-8, which is all that JupyterLab can open."""
    return decode_text(page)[0]


def _released_units(units: Mapping[str, Unit], selection: Selection) -> dict[str, Unit]:
    kept = {short: unit for short, unit in units.items() if not selection.withholds(unit.path)}
    weekend = weekend_path(units)
    has_weekend = bool(weekend) and all(unit.short in kept for unit in weekend)  # A path with holes is not offered.
    has_afternoon = all(short in kept for short, unit in units.items() if unit.afternoon)
    return {
        short: replace(
            unit,
            prerequisites=tuple(name for name in unit.prerequisites if name in kept),
            weekend=unit.weekend and has_weekend,
            afternoon=unit.afternoon if has_afternoon else (),
        )
        for short, unit in kept.items()
    }


def _map_text(units: Mapping[str, Unit]) -> str:
    lines = ["# The released chapters and labs, in the recommended order. `minutes` is an estimate."]
    for unit in units.values():
        fields = asdict(unit)
        lines += ["", f"[{json.dumps(fields.pop('name'), ensure_ascii=False)}]"]
        lines += [f"{key} = {_toml(value)}" for key, value in fields.items()]
    return "\n".join(lines) + "\n"


def _toml(value: object) -> str:
    # With this separator, the map's strings, numbers, lists and inline tables are written alike in JSON and in TOML.
    return json.dumps(msgspec.to_builtins(value), ensure_ascii=False, separators=(", ", " = "))


def _with_contents(readme: str, files: Mapping[str, bytes]) -> str:
    """List the released notebooks before the student guide, which also mentions the others."""
    paths = sorted(filter(NOTEBOOK.fullmatch, files))
    items = "".join(f"- [{path.removesuffix('.ipynb').split('/')[1]}]({quote(path)})\n" for path in paths)
    section = (
        "## What this copy includes\n\n"
        "Your instructor has released the following notebooks. The rest of this page describes the whole course, "
        f"so skip any chapter or lab that is not listed here.\n\n{items}\n"
    )
    introduction, separator, rest = readme.partition("\n## ")
    return f"{introduction}\n{section}{separator.lstrip()}{rest}"


def _footer(path: str, all_units: Mapping[str, Unit], units: Mapping[str, Unit]) -> str | None:
    """Return the text of a notebook's "Next" cell in this release, or None if the notebook is not in the map."""
    unit = next((unit for unit in units.values() if unit.path == path), None)
    if unit is None:
        return None
    text = footer(unit, units)
    return text if unit.short == list(all_units)[-1] else text.replace(END_OF_COURSE, END_OF_RELEASE)


def _notebook(path: str, content: bytes, units: Mapping[str, Unit], footer: str | None, selection: Selection) -> bytes:
    try:
        notebook: NotebookNode = nbformat.from_dict(json.loads(content))
        # nbgrader has a checksum of each cell with an ID, and would take a change for the student's.
        cells = [cell for cell in notebook.cells if cell.cell_type == "markdown" and not name_of(cell)]
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise CourseError(f"{path} is not a valid notebook, so the bundle was not written.") from error
    has_navigation = any(map(_is_footer, cells))
    is_changed, renamed = False, []
    for cell in cells:
        cell.source = original = "".join(cell.source)
        text = with_paths(original, units)
        if any(unit.path == path and not unit.optional for unit in units.values()):
            text = text.replace(_optional_notice(cell), "", 1)
        if footer and _is_footer(cell) and is_pristine(cell):
            text = footer
        text = _without_dangling_links(text, path, selection)
        if text != original and is_pristine(cell):
            renamed.append(cell)
        is_changed |= text != original
        cell.source = text
    # The grader tells our text from a student's by its ID, which is derived from the text.
    name_cells(NotebookNode(cells=renamed))
    for cell in cells:
        cell.source = cell.source.splitlines(keepends=True)
    chapter = next((unit for unit in units.values() if unit.path == path and not unit.is_lab), None)
    # A chapter without a generated footer is an instructor's own, which gets no navigation.
    if chapter and has_navigation:
        is_changed |= _update_notes(notebook, chapter, units)
    return (json.dumps(notebook, indent=1, ensure_ascii=False) + "\n").encode() if is_changed else content


def _is_footer(cell: NotebookNode) -> bool:
    record = generated_in(cell)
    return record.get("is_footer", False) if record else looks_like_footer("".join(cell.source))


def _optional_notice(cell: NotebookNode) -> str:
    record = generated_in(cell)
    return record.get("optional", "") if record else optional_notice("".join(cell.source))


def _update_notes(notebook: NotebookNode, chapter: Unit, units: Mapping[str, Unit]) -> bool:
    """Make a chapter's notes match the afternoon path of this release, and return whether that changed them."""
    cells = with_notes(notebook.cells, chapter, units)
    if ["".join(cell.source) for cell in cells] == ["".join(cell.source) for cell in notebook.cells]:
        return False
    name_cells(NotebookNode(cells=[cell for cell in cells if cell not in notebook.cells]))
    notebook.cells = cells
    return True


def _without_dangling_links(text: str, path: str, selection: Selection) -> str:
    """Replace each link to an unreleased notebook with its text, so that a prerequisite is still named."""

    def kept(link: re.Match[str]) -> str:
        target = posixpath.normpath(posixpath.join(posixpath.dirname(path), unquote(link[2])))
        return link[1] if selection.withholds(target) else link[0]

    return LINK.sub(kept, text)
