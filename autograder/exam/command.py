"""The `ds101 exam` command. It imports the generators only when it is called, so that `ds101 --help` stays fast."""

import re
import secrets
from pathlib import Path
from typing import Annotated

import typer

lazy from autograder.exam.folder import FORMATS, read_record, write_exam
lazy from autograder.exam.questions import EDITIONS, LATEST_EDITION
lazy from autograder.exam.variants import draw_exam, numbered_students, read_students, select_types
lazy from ds101.text import counted

MAX_TEXT_LENGTH = 100
RANDOM_SEED = re.compile(r"[0-9a-f]{32}")  # The form of the default seeds. A long phrase can still be guessed.


def exam(
    class_list: Annotated[
        Path | None, typer.Argument(metavar="CLASS_LIST", help="Class list, in any format that `ds101 students` reads.")
    ] = None,
    count: Annotated[
        int | None, typer.Option("--count", "-n", metavar="N", help="Generate N numbered exams without a class list.")
    ] = None,
    question: Annotated[
        list[str] | None,
        typer.Option(
            metavar="NAME", help="Include this question type. Can be repeated.", show_default="all generated types"
        ),
    ] = None,
    chapter: Annotated[
        list[str] | None, typer.Option(metavar="NUMBER", help="Include this chapter's question types. Can be repeated.")
    ] = None,
    written: Annotated[
        bool, typer.Option("--written", help="Also include the chapters' design and proof questions.")
    ] = False,
    formats: Annotated[
        list[str] | None,
        typer.Option(
            "--format", metavar="FORMAT", help="html, moodle or canvas. Can be repeated.", show_default="html"
        ),
    ] = None,
    seed: Annotated[
        str | None,
        typer.Option(
            metavar="TEXT",
            help="Secret that determines the variants.",
            show_default="the folder's seed, or a random one",
        ),
    ] = None,
    edition: Annotated[
        int | None,
        typer.Option(metavar="N", help="Edition of the questions.", show_default="the folder's edition, or the latest"),
    ] = None,
    title: Annotated[str, typer.Option(metavar="TEXT", help="Title of the exam.")] = "Distributed systems exam",
    output: Annotated[Path, typer.Option("--output", "-o", metavar="FOLDER", help="Folder to write.")] = Path("exams"),
    force: Annotated[bool, typer.Option("--force", help="Replace a different exam in the folder.")] = False,
    list_types: Annotated[bool, typer.Option("--list", help="List the question types and exit.")] = False,
) -> None:
    """Generate a different exam for each student, with an answer key.

    Running the command again keeps the folder's seed, so every student keeps the same exam.
    """
    if edition is not None and edition not in EDITIONS:
        raise typer.BadParameter(f"Choose from {', '.join(map(str, EDITIONS))}.", param_hint="--edition")
    if list_types:
        edition = edition or LATEST_EDITION
        for kind in select_types(question or (), chapter or (), edition, written=edition > 1):
            typer.echo(f"{kind.name:<19}chapter {kind.chapter:02}  {kind.title}")
        return
    if (class_list is None) == (count is None):
        raise typer.BadParameter("Give either a class list or --count, as in `ds101 exam --count 30`.")
    if not set(formats or ()) <= FORMATS.keys():
        raise typer.BadParameter(f"Choose from {', '.join(FORMATS)}.", param_hint="--format")
    for option, text in (("--seed", seed), ("--title", title)):
        if text is not None and not _is_short_line(text):
            raise typer.BadParameter(f"Use one line of 1 to {MAX_TEXT_LENGTH} printable characters.", param_hint=option)
    students, warnings = read_students(class_list) if class_list else (numbered_students(count or 0), [])
    earlier = read_record(output, seed, force=force)
    edition = edition or (earlier.edition if earlier and seed in (None, earlier.seed) else LATEST_EDITION)
    types = select_types(question or (), chapter or (), edition, written=written)
    if seed is None and earlier:
        typer.echo(f"Reusing the seed of the exam in {output}. For a new exam, choose another folder with --output.")
    seed = seed or (earlier.seed if earlier else secrets.token_hex(16))
    drawn = draw_exam(title, seed, types, students, edition)
    for path in write_exam(output, drawn, formats or ["html"], earlier, force=force):
        typer.echo(f"Wrote {path}")
    typer.echo(f"{counted(len(students), 'exam')} with {counted(len(types), 'question')} each.")
    if not RANDOM_SEED.fullmatch(seed):
        warnings.append(
            "Students could guess a seed that you chose, and they have the generators. "
            "For a real exam, use a new folder and omit --seed."
        )
    warnings += [f"These exams are identical: {', '.join(ids)}. Add question types." for ids in drawn.duplicates()]
    for warning in warnings:
        typer.echo(warning, err=True)


def _is_short_line(text: str) -> bool:
    """Return whether the text is short, is not blank, and has no characters that XML forbids."""
    return 0 < len(text.strip()) <= MAX_TEXT_LENGTH and min(text) >= " " and "".join(text.split()).isprintable()
