"""Build the notebooks that are out of date, or report which ones are.

Measurements differ on every run, so a notebook keeps its saved outputs unless its code, a file that it reads, or a
widget's markup or data format has changed. To refresh its outputs, use `ds101 notebooks --force`.
"""

import json
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from nbformat import NotebookNode, from_dict

from autograder.builder.built_files import HOW_TO_REPLACE, RECORD, BuiltFiles
from autograder.builder.convert import as_text, convert
from autograder.builder.glossary import with_glossary
from autograder.builder.navigation import TABLE_PAGES, with_course_table
from autograder.builder.release import release_labs
from autograder.builder.reuse import with_new_outputs, with_saved_outputs
from autograder.builder.sources import Source, chosen, sources
from ds101.checking.loading.released_cells import opening_picture
from ds101.checking.points import cell_points
from ds101.course_map import FILE as MAP_FILE
from ds101.course_map import GLOSSARY_PAGE, course_map, replaced_chapters
from ds101.errors import NotebookError
from ds101.text import join_names

REBUILD_HINT = "Run `make notebooks`."


def build(
    root: Path, names: Iterable[str] = (), *, force: bool = False, files: BuiltFiles | None = None
) -> Iterator[Path]:
    """Build the notebooks that are out of date, and release the labs among them.

    Only files that a build wrote, and that nobody has changed since, are replaced or removed.

    Args:
        root: The root folder of the project.
        names: The full or short names of the notebooks to build. By default, all notebooks are built.
        force: Whether to also run the notebooks that could keep their saved outputs.
        files: Where the notebooks and the labs are written. The default is under `root`.

    Yields:
        The path of each file that was written or removed.

    Raises:
        NotebookError: If a name is unknown, a cell fails, or nbgrader rejects a lab. Also if a file had to be kept,
            after all others have been built.
    """
    selected = chosen(root, names)
    files = files or BuiltFiles(root)
    for name, text in _updated_pages(root):
        (root / name).write_bytes(text.encode(errors="surrogateescape"))
        yield root / name
    for source in selected:
        yield from _build_notebook(source, files, force)
    for lab, contents in _releases(root, selected).items():
        for name, content in contents.items():
            yield from files.write(f"labs/{lab}/{name}", content)
        for name in sorted(_existing_files(files.root / "labs" / lab) - contents.keys()):
            yield from files.remove(f"labs/{lab}/{name}")
    if files.kept:
        listing = "".join(f"  {name}\n" for name in files.kept)
        raise NotebookError(
            f"These files were kept, because they may have been edited or run since they were built:\n{listing}"
            f"Everything else was built. {HOW_TO_REPLACE} Then repeat this command."
        )


def _build_notebook(source: Source, files: BuiltFiles, force: bool) -> Iterator[Path]:
    name = source.notebook.relative_to(source.root).as_posix()
    expected = _convert(source)
    difference, notebook = with_saved_outputs(source, expected)
    # A notebook that matches its source can differ from the record only in its outputs, for example after a merge.
    if not difference and not (force and files.recorded(name)):
        files.record(name)
    if not (force or difference):
        return
    if files.has_work(name):  # `write` would find this too, but only after the notebook has run.
        files.kept.append(name)
        return
    if force or notebook is None:
        notebook = with_new_outputs(source, expected)
    yield from files.write(name, as_text(notebook).encode())


def stale(
    root: Path, only: Collection[str] | None = None, *, hint: str = REBUILD_HINT, files: BuiltFiles | None = None
) -> Iterator[str]:
    """Find the built files that do not match their sources.

    Args:
        root: The root folder of the project.
        only: The full names of the sources to check. By default, all sources and the course table are checked.
        hint: The sentence that says how to rebuild a file.
        files: The record of the built files. The default is that of `root`.

    Yields:
        A message for each outdated or orphaned file, which says how to fix it.
    """
    all_sources = sources(root)
    selected = [source for source in all_sources if only is None or source.name in only]
    files = files or BuiltFiles(root)
    current = []

    def advice(name: str) -> str:
        kept = f"It may have been edited or run since it was built, so a build keeps it. {HOW_TO_REPLACE}"
        return kept if files.has_work(name) else hint

    for source in selected:
        name = source.notebook.relative_to(root).as_posix()
        difference, _ = with_saved_outputs(source, _convert(source))
        if difference:
            yield f"{name} does not match {source.text.relative_to(root)} ({difference}). {advice(name)}"
        else:
            current.append(name)
    for lab, contents in _releases(root, selected).items():
        for file in sorted(_existing_files(root / "labs" / lab) | contents.keys()):
            name = f"labs/{lab}/{file}"
            if (root / name).is_file() and (root / name).read_bytes() == contents.get(file):
                current.append(name)
            elif file in contents or not files.has_work(name):  # Any other file is a student's own.
                yield f"{name} does not match solutions/{lab}. {advice(name)}"
    yield from _orphans(root, all_sources)
    if only is None:
        if unrecorded := [name for name in current if not files.is_recorded(name)]:
            yield f"{RECORD} does not match {join_names(unrecorded)}. {hint}"
        for name, _ in _updated_pages(root):
            if name == GLOSSARY_PAGE:
                yield f"{name} does not match course/glossary.toml and the chapters. {hint}"
            else:
                yield f"The table in {name} does not match {MAP_FILE}. {hint}"
    for name in sorted({unit.name for unit in course_map(root).values()} - {source.name for source in all_sources}):
        yield f"{MAP_FILE} lists {name}, which has no text source. Remove it from the map, or add a source."


def _updated_pages(root: Path) -> Iterator[tuple[str, str]]:
    """Yield the relative path and the new text of each page whose course table or glossary is out of date."""
    for name in (*TABLE_PAGES, GLOSSARY_PAGE):
        path = root / name
        # An instructor's own README may have any encoding.
        page = path.read_text(encoding="utf-8", errors="surrogateescape") if path.is_file() else ""
        updated = with_glossary(with_course_table(page, course_map(root), name), root / "course")
        if updated != page:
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


def _releases(root: Path, selected: list[Source]) -> dict[str, dict[str, bytes]]:
    """Generate the student versions of the labs among these sources."""
    return release_labs(root, {source.name: as_text(_with_picture(source)) for source in selected if source.is_lab})


def _with_picture(source: Source) -> NotebookNode:
    """Convert a lab's source, and add the opening picture from its built notebook."""
    notebook = _convert(source)
    cell, _ = opening_picture(notebook.cells)
    with suppress(OSError, ValueError, LookupError, TypeError, AttributeError):  # `stale` reports such a notebook.
        _, images = opening_picture(json.loads(source.notebook.read_bytes())["cells"])
        cell["outputs"] = from_dict(images)
    return notebook


def _orphans(root: Path, all_sources: list[Source]) -> Iterator[str]:
    """Yield a message for each notebook or released lab that has no source."""
    expected = {source.notebook for source in all_sources}
    expected |= {root / "course" / f"{name}.ipynb" for name in replaced_chapters(root)}
    # An assignment that was made in formgrader has no text source, and lacks the metadata that `convert` adds.
    handmade = {path for path in root.glob("solutions/*/*.ipynb") if b'"checks_version"' not in path.read_bytes()}
    for path in sorted([*root.glob("course/*.ipynb"), *root.glob("solutions/*/*.ipynb")]):
        if path not in expected and path not in handmade:
            yield f"{path.relative_to(root)} has no text source. Move it elsewhere, or add a source."
    labs = {source.name for source in all_sources if source.is_lab} | {path.parent.name for path in handmade}
    for folder in sorted(path for path in root.glob("labs/*") if path.is_dir()):
        if folder.name not in labs:
            yield f"{folder.relative_to(root)} has no text source. Move it elsewhere, or add a source."


def _existing_files(folder: Path) -> set[str]:
    """Return the files in a folder, except for the temporary files that running a notebook creates."""
    paths = (path.relative_to(folder) for path in folder.rglob("*") if path.is_file())
    temporary = {".ipynb_checkpoints", "__pycache__", ".ds101-counterexamples"}
    return {path.as_posix() for path in paths if not temporary & set(path.parts)}
