"""The `ds101 slides` command. It imports the rest of the package when it runs, so that `ds101 --help` stays fast."""

from pathlib import Path
from typing import Annotated

import typer

lazy from autograder.builder import project
lazy from autograder.course_folder.building import complete_course
lazy from autograder.course_folder.copies import outdated_names
lazy from autograder.slides.writing import write_decks
lazy from ds101.labs.own_labs import COURSE_RECORD


def slides(
    chapters: Annotated[
        list[str] | None,
        typer.Argument(metavar="CHAPTER", help="Chapters to build, such as 08.", show_default="all"),
    ] = None,
    output: Annotated[
        Path | None,
        typer.Option(metavar="FOLDER", help="Folder for the decks.", show_default="build/slides in the course folder"),
    ] = None,
) -> None:
    """Build lecture slides, as one HTML file per chapter that works offline."""
    root = project()
    folder = output or root / "build/slides"
    if not (root / COURSE_RECORD).is_file():
        write_decks(root, root, chapters or [], folder)
        return
    with complete_course(root) as tree:
        write_decks(root, tree, chapters or [], folder, outdated_names(root))
