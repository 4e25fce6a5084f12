"""`ds101 copy` and `ds101 notebooks`. They import what they need when they run, so that `ds101 --help` stays fast."""

from contextlib import suppress
from typing import Annotated

import typer

from ds101.errors import Ds101Error
lazy from autograder.builder import build, project, sources, stale
lazy from autograder.course_folder.building import build_notebooks, stale_notebooks
lazy from autograder.course_folder.copies import find_original, make_copy, mark_reviewed
lazy from autograder.course_folder.record import is_course_folder
lazy from autograder.grading.assignments.check_coverage import coverage_problems
lazy from autograder.grading.course import open_course
lazy from autograder.grading.plugins.generation import reference_warnings
lazy from ds101.labs.own_labs import COURSE_RECORD


def copy(
    name: Annotated[
        str,
        typer.Argument(
            metavar="NAME", help="Chapter or lab, such as 07 or lab01, or else map, references or glossary."
        ),
    ],
    deck: Annotated[bool, typer.Option("--deck", help="Copy the chapter's slides instead of the chapter.")] = False,
    reviewed: Annotated[
        bool, typer.Option("--reviewed", help="Copy nothing. Record that you have dealt with a newer original.")
    ] = False,
) -> None:
    """Copy a built-in chapter, lab or deck into your course folder for editing.

    Existing files are never overwritten. To return to the built-in version, delete the copy's text source.
    """
    root = project()
    if not is_course_folder(root):
        raise Ds101Error(
            f"{root} was not created by `ds101 init`, so edit its files where they are. "
            "To keep your changes apart from ds101's files, create a course folder with `ds101 init FOLDER`."
        )
    original = find_original(name, deck=deck)
    if reviewed:
        mark_reviewed(root, original)
        typer.echo(f"Recorded that your copy of {original.name} is up to date with the installed original.")
        return
    for path, is_new in make_copy(root, original).items():
        typer.echo(f"{'Wrote' if is_new else 'Kept'} {path.relative_to(root)}")
    rebuild = {"deck": f"slides {original.short}", "file": "notebooks"}.get(
        original.kind, f"notebooks {original.short}"
    )
    typer.echo(f"Edit {original.text}, and then run `ds101 {rebuild}`.")


def notebooks(
    names: Annotated[
        list[str] | None,
        typer.Argument(metavar="NAME", help="Chapters or labs to build, such as 00 or lab01.", show_default="all"),
    ] = None,
    check: Annotated[
        bool,
        typer.Option("--check", help="Build nothing. List all outdated notebooks, and exit with 1 if there are any."),
    ] = False,
    force: Annotated[bool, typer.Option("--force", help="Run the notebooks and replace their outputs.")] = False,
) -> None:
    """Rebuild the notebooks whose text sources have changed.

    Saved outputs are kept unless the code, a file that it reads, or the format of a widget has changed.

    A notebook that has been edited or run since it was built is kept, even with --force, and the exit status is then 1.

    In a course folder, this builds only your own chapters and labs, and those that you have copied.
    """
    root = project()
    if (root / COURSE_RECORD).is_file():
        problems = stale_notebooks(root) if check else []
        paths = build_notebooks(root, names or [], force=force) if not check else ()
        advice = "Create one with `ds101 copy` or `ds101 new-lab`."
    else:
        problems = list(stale(root)) if check else []
        paths = build(root, names or [], force=force) if not check else ()
        advice = "To release an ordinary notebook, run `nbgrader generate_assignment`."
    written = set()
    for path in paths:
        written.add(path)
        typer.echo(f"{'wrote' if path.exists() else 'removed'} {path.relative_to(root)}")
    for source in sources(root):
        is_selected = check or not names or source.name in names or source.short in names
        if source.is_lab and is_selected and source.notebook.is_file():
            problems += coverage_problems(source.notebook.parent)
        if source.is_lab and source.notebook in written:
            with suppress(Ds101Error):  # Building does not depend on the settings, which may be invalid.
                for warning in reference_warnings(open_course(root).config, source.name):
                    typer.echo(f"Warning: {warning}", err=True)
    if not sources(root):
        typer.echo(f"This course has no text sources to build. {advice}")
    for problem in problems:
        typer.echo(problem, err=True)
    raise typer.Exit(code=1 if problems else 0)
