"""The command `ds101 coverage`. Its imports are lazy, so that `ds101 --help` stays fast."""

import typer

from autograder.installation import IS_INSTALLED
from ds101.errors import Ds101Error
from ds101.output.cli_help import Command
lazy from autograder.builder.coverage import coverage as topic_coverage
lazy from autograder.builder.sources import project
lazy from ds101.labs.own_labs import enclosing_course


def add_coverage_command(app: typer.Typer) -> None:
    """Add `ds101 coverage`, which the help lists only in a clone."""
    app.command(cls=Command, hidden=IS_INSTALLED, rich_help_panel="For course maintainers")(coverage)


def coverage() -> None:
    """List the syllabus topics and check that the chapters' visible text names each one.

    The exit status is 1 if a finished chapter is missing one of its topics.
    """
    if IS_INSTALLED or enclosing_course():
        raise Ds101Error("This command is for the maintainers of ds101, and works only in its source repository.")
    topics = topic_coverage(project())
    for topic in topics:
        typer.echo(topic)
    missing = [topic for topic in topics if topic.missing]
    covered = sum(topic.is_covered for topic in topics)
    typer.echo(f"Topics covered: {covered} of {len(topics)}. Missing from finished chapters: {len(missing)}.")
    raise typer.Exit(code=1 if missing else 0)
