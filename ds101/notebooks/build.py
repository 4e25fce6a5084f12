"""Build the notebooks that are out of date, or report which ones are.

Measurements differ on every run, so outputs are not compared. A notebook is up to date if its cells match its source,
it has been run, and its widgets are the current version. To refresh its outputs, use `ds101 notebooks --force`.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator
from functools import cache
from pathlib import Path

import nbformat
from nbformat import NotebookNode

from ds101.course_map import FILE as MAP_FILE
from ds101.course_map import course_map, needs_servers, replaced_chapters
from ds101.debugger import Debugger, Recording
from ds101.errors import NotebookError
from ds101.labs.points import cell_points
from ds101.notebooks.convert import as_text, convert
from ds101.notebooks.navigation import TABLE_PAGES, with_course_table
from ds101.notebooks.release import release_labs
from ds101.notebooks.run import execute
from ds101.notebooks.sources import Source, chosen, sources
from ds101.practice import practice
from ds101.puzzles import LEVELS, play_level
from ds101.trace import Trace
from ds101.widgets import predict

SCRIPT = re.compile(r"<script>.*?</script>", re.S)
REBUILD_HINT = "Run `make notebooks`."


def build(root: Path, names: Iterable[str] = (), *, anew: bool = False) -> Iterator[Path]:
    """Build the notebooks that are out of date, and release the labs among them.

    Args:
        root: The root folder of the project.
        names: The full or short names of the notebooks to build. By default, all notebooks are built.
        anew: Whether to also rebuild notebooks that are up to date.

    Yields:
        The path of each file that was written or removed.

    Raises:
        NotebookError: If a name is unknown, a cell fails, or nbgrader rejects a lab.
    """
    selected = chosen(root, names)
    for name, text in _updated_tables(root):
        yield from _write(root / name, text.encode(errors="surrogateescape"))
    for source in selected:
        expected = _convert(source)
        if anew or _difference(source.notebook, expected):
            executed = execute(expected, source.notebook, root)
            yield from _write(source.notebook, as_text(executed).encode())
    for lab, files in _releases(root, selected).items():
        folder = root / "labs" / lab
        for name, content in files.items():
            yield from _write(folder / name, content)
        for stray in sorted(_existing_files(folder) - files.keys()):
            (folder / stray).unlink()
            yield folder / stray


def stale(root: Path, only: Collection[str] | None = None, *, hint: str = REBUILD_HINT) -> Iterator[str]:
    """Find the built files that do not match their sources.

    Args:
        root: The root folder of the project.
        only: The full names of the sources to check. By default, all sources and the course table are checked.
        hint: The sentence that says how to rebuild a file.

    Yields:
        A message for each outdated or orphaned file, which says how to fix it.
    """
    all_sources = sources(root)
    selected = [source for source in all_sources if only is None or source.name in only]
    for source in selected:
        difference = _difference(source.notebook, _convert(source))
        if difference:
            notebook, text = source.notebook.relative_to(root), source.text.relative_to(root)
            yield f"{notebook} does not match {text} ({difference}). {hint}"
    for lab, files in _releases(root, selected).items():
        folder = root / "labs" / lab
        for name in sorted(_existing_files(folder) | files.keys()):
            path = folder / name
            if not path.is_file() or path.read_bytes() != files.get(name):
                yield f"{path.relative_to(root)} does not match solutions/{lab}. {hint}"
    yield from _orphans(root, all_sources)
    if only is None:
        for name, _ in _updated_tables(root):
            yield f"The table in {name} does not match {MAP_FILE}. {hint}"
    for name in sorted({unit.name for unit in course_map(root).values()} - {source.name for source in all_sources}):
        yield f"{MAP_FILE} lists {name}, which has no text source. Remove it from the map, or add a source."


def _updated_tables(root: Path) -> Iterator[tuple[str, str]]:
    """Yield the relative path and the new text of each README whose course table is out of date."""
    for name in TABLE_PAGES:
        path = root / name
        # An instructor's own README may have any encoding.
        readme = path.read_text(encoding="utf-8", errors="surrogateescape") if path.is_file() else ""
        updated = with_course_table(readme, course_map(root), name)
        if updated != readme:
            yield name, updated


def _convert(source: Source) -> NotebookNode:
    """Convert a text source, and give each check cell the points of its properties.

    Raises:
        NotebookError: If the source sets different points on a check cell.
    """
    notebook = convert(source.text)
    for cell in notebook.cells:
        settings = cell.metadata.get("nbgrader", {})
        is_check = cell.cell_type == "code" and settings.get("grade") and not settings.get("solution")
        if not is_check or (points := cell_points(cell.source)) is None:
            continue
        if settings.get("points", points) != points:
            raise NotebookError(
                f'{source.text.name}: the cell {settings["grade_id"]} sets "points": {settings["points"]}, but its '
                f'properties add up to {points}. Remove "points" from the cell. To change what the check is worth, '
                "set c.Ds101.points in my_course.py, or edit points= on its properties if you wrote the lab."
            )
        settings["points"] = points
    return notebook


def _difference(path: Path, expected: NotebookNode) -> str:
    """Describe how a built notebook differs from the expected one, or return "" if it is up to date."""
    if not path.is_file():
        return "it has not been built"
    try:
        built = nbformat.read(path, as_version=nbformat.NO_CONVERT)  # type: ignore[no-untyped-call]
    except (ValueError, AttributeError, nbformat.ValidationError):  # For example, a merge left conflict markers in it.
        return "it is damaged"
    if len(built.cells) != len(expected.cells):
        return f"{len(built.cells)} cells instead of {len(expected.cells)}"
    for number, (actual_cell, expected_cell) in enumerate(zip(built.cells, expected.cells, strict=True), start=1):
        if any(actual_cell.get(key) != expected_cell.get(key) for key in ("cell_type", "id", "source", "metadata")):
            return f"cell {number} differs"
        should_run = actual_cell.cell_type == "code" and actual_cell.source and not needs_servers(actual_cell)
        if should_run and actual_cell.execution_count is None:
            return f"cell {number} has not been run"
        if any(script not in scripts() for script in _scripts_in(actual_cell)):
            return f"cell {number} shows an older version of the widgets"
    return "its metadata differs" if built.metadata != expected.metadata else ""


@cache
def scripts() -> frozenset[str]:
    """Return the current scripts of the widgets, the trace player, the live view and the debugger."""
    player = Trace([]).play()
    debugger = Debugger(Recording(Trace([]), (), {}))
    widgets = (predict("?", 1, 2), play_level(LEVELS[0]), practice(chapter=2))
    pages = [widget._repr_mimebundle_()["text/html"] for widget in widgets]
    pages += [player.html(), player.html("live"), debugger.html()]
    return frozenset(script for html in pages for script in SCRIPT.findall(html))


def _scripts_in(cell: NotebookNode) -> list[str]:
    pages = (output.get("data", {}).get("text/html", "") for output in cell.get("outputs", []))
    return [script for html in pages for script in SCRIPT.findall(html)]


def _releases(root: Path, selected: list[Source]) -> dict[str, dict[str, bytes]]:
    """Generate the student versions of the labs among these sources."""
    return release_labs(root, {source.name: as_text(_convert(source)) for source in selected if source.is_lab})


def _orphans(root: Path, all_sources: list[Source]) -> Iterator[str]:
    """Yield a message for each notebook or released lab that has no source."""
    expected = {source.notebook for source in all_sources}
    expected |= {root / "course" / f"{name}.ipynb" for name in replaced_chapters(root)}
    # An assignment that was made in formgrader has no text source, and lacks the metadata that `convert` adds.
    handmade = {path for path in root.glob("solutions/*/*.ipynb") if b'"checks_version"' not in path.read_bytes()}
    for path in sorted([*root.glob("course/*.ipynb"), *root.glob("solutions/*/*.ipynb")]):
        if path not in expected and path not in handmade:
            yield f"{path.relative_to(root)} has no text source. Remove it, or add a source."
    labs = {source.name for source in all_sources if source.is_lab} | {path.parent.name for path in handmade}
    for folder in sorted(path for path in root.glob("labs/*") if path.is_dir()):
        if folder.name not in labs:
            yield f"{folder.relative_to(root)} has no text source. Remove it, or add a source."


def _write(path: Path, content: bytes) -> Iterator[Path]:
    """Write a file and yield its path, unless it already has this content."""
    if path.is_file() and path.read_bytes() == content:
        return
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)
    yield path


def _existing_files(folder: Path) -> set[str]:
    """Return the files in a folder, except for the temporary files that running a notebook creates."""
    paths = (path.relative_to(folder) for path in folder.rglob("*") if path.is_file())
    temporary = {".ipynb_checkpoints", "__pycache__", ".ds101-counterexamples"}
    return {path.as_posix() for path in paths if not temporary & set(path.parts)}
