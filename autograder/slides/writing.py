"""Choosing each chapter's deck, and writing its HTML file."""

import re
from collections.abc import Collection
from pathlib import Path

import typer

from autograder.builder import Source, sources
from autograder.grading.files.folders import replacing
from autograder.installation import DECKS, OWN_DECKS
from autograder.slides.chapter import Chapter
from autograder.slides.deck import DeckError
from autograder.slides.layout import build_slides
from autograder.slides.page import render_deck
from ds101.course_map import Unit, course_map
from ds101.errors import NotebookError


def write_decks(root: Path, tree: Path, names: list[str], folder: Path, outdated: Collection[str] = ()) -> None:
    """Write the slides of some chapters, and print the path of each file.

    Args:
        root: The root of the course, which may have decks of its own.
        tree: The root of a folder with all of the course's chapters. In a clone, this is `root`.
        names: The short or full names of the chapters. If there are none, all chapters with a deck are selected.
        folder: The folder to write to.
        outdated: The chapters whose text or deck the course copied from an earlier release. The two may no longer
            match, which must not keep an instructor from building the rest of the deck.

    Raises:
        NotebookError: If a name is unknown, a deck has a mistake, or a file cannot be written.
    """
    units = {unit.name: unit for unit in course_map(tree).values()}
    chapters = [source for source in sources(tree) if not source.is_lab]
    if not chapters:
        raise NotebookError(f"{root} has no chapters. For ds101's slides, create a course with `ds101 init FOLDER`.")
    selected = [_find(chapters, name) for name in names] or chapters
    for path in sorted(root.glob(f"{OWN_DECKS}/[!.]*.md")):
        if path.stem.upper() != "README" and all(path.stem != source.name for source in chapters):
            known = ", ".join(f"{source.name}.md" for source in chapters)
            typer.echo(f"{path} is not used, because a deck must be named after its chapter: {known}.", err=True)
    for source in selected:
        own, built_in = (decks / f"{source.name}.md" for decks in (root / OWN_DECKS, DECKS))
        if not own.is_file() and not built_in.is_file():
            problem = f"Chapter {source.short} has no deck. Write one in {own}."
            if names:
                raise NotebookError(problem)
            typer.echo(problem, err=True)
            continue
        unit = units.get(source.name) or _unit(source)
        try:
            _write_deck(own if own.is_file() else built_in, source, unit, folder, source.name in outdated)
        except NotebookError as error:
            if root != tree and str(error).startswith(str(built_in)):
                advice = f"To adapt the built-in deck to your chapter, run `ds101 copy {source.short} --deck`."
                raise NotebookError(f"{error} {advice}") from None
            raise


def _find(chapters: list[Source], name: str) -> Source:
    for source in chapters:
        if name.zfill(2) in (source.short, source.name):
            return source
    known = ", ".join(source.short for source in chapters)
    raise NotebookError(f"There is no chapter named {name!r}. Available chapters: {known}.")


def _unit(source: Source) -> Unit:
    """Describe a chapter that is not in the course map, and therefore begins with its own title."""
    title = re.match(r"\s*# (.+)", source.text.read_text(encoding="utf-8-sig", errors="replace"))
    return Unit(source.name, title[1] if title else source.name, topic="", minutes=1, prerequisites=(), objectives=())


def _write_deck(markdown: Path, source: Source, unit: Unit, folder: Path, is_outdated: bool) -> None:
    chapter = Chapter(source.notebook)
    if chapter.is_older_than(source.text):
        typer.echo(f"{source.text.name} has changed. Run `ds101 notebooks` to get the changes on the slides.", err=True)
    missing: list[DeckError] = []
    deck = build_slides(markdown, unit, chapter, missing if is_outdated else None)
    for error in missing:
        typer.echo(f"{markdown}, {error} It was left out.", err=True)
    if missing:
        typer.echo("Your copy of this deck or its chapter has a newer original. Run `ds101 status`.", err=True)
    path = folder / f"{source.name}.html"
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise NotebookError(f"Cannot write {path}: {error.strerror}.") from None
    with replacing(path) as temporary:
        temporary.write_text(render_deck(f"{unit.label}: {unit.title}", deck), encoding="utf-8")
    typer.echo(f"Wrote {path} ({len(deck)} slides)")
